//! Starts the whole product, and fills it with the chain as it was the evening before.

use std::sync::Arc;
use std::time::Instant;

use futures_util::{StreamExt, TryStreamExt, stream};
use holdfast_kit::devices::{AGENT_COPY, PHONE_COPY, Request};
use holdfast_sdk::Client;
use holdfast_sdk::api::{BatchCommand, BatchRequest};
use holdfast_sdk::model::{Command, ItemId, StoreId};
use holdfast_service::events;
use serde_json::{Value, json};

use super::data::{self, Delivery, OpenOrder, item_id, region_id, store_id, store_ids};
use super::shelves::Shelves;
use super::traffic::{Store, World, basket};
use super::wire::{Caller, catch_up};
use super::workload::{BLOCKS_PER_STORE, MISSED_BASKETS, REGION_STORES, Size};
use crate::failure::{During, Result};
use crate::holdfast::{Holdfast, Service};
use crate::http::eventually;
use crate::parts::trading::chain::check_replies;
use crate::report::figure;
use crate::room::RunConfig;

const BATCH_COMMANDS: usize = 2500;
const CONCURRENT_REQUESTS: usize = 3;

pub struct Site {
    // The services come first, so that they stop before the cluster removes their directories.
    pub agent: Service,
    pub sync: Service,
    pub cluster: Holdfast,
    pub client: Client,
    pub admin: Caller,
    pub world: Arc<World>,
    /// The feed's position before the last [`MISSED_BASKETS`] of every store. The devices' copies are from then.
    pub evening: String,
    /// How long the sync service took to build its view.
    pub view_seconds: f64,
}

impl Site {
    /// `add_history` runs once the rows exist, and must leave their quantities as they were.
    pub async fn start(
        config: &RunConfig,
        size: Size,
        add_history: impl AsyncFnOnce(&Client) -> Result<()>,
    ) -> Result<Self> {
        let began = Instant::now();
        let done = |what| eprintln!("  {} stores: {what} after {:.0?}", size.stores, began.elapsed());
        let mut cluster = Holdfast::start(config, 0, 1).await?;
        let (client, shelves) = (cluster.client()?, Shelves::new(&size));
        let admin = Caller { http: cluster.http(), accepts_gzip: false };
        create_rows(&client, &size, &shelves).await.during("rows")?;
        add_history(&client).await.during("the history")?;
        done("rows");
        create_open_work(&client, &size, &shelves).await.during("open work")?;
        done("open work");
        let evening = cursor(&client).await?;
        let stores = stream::iter(0..size.stores).map(|store| equip(&cluster, &admin, store, &evening));
        let stores: Vec<Store> = stores.buffered(CONCURRENT_REQUESTS).try_collect().await?;
        done("devices' copies");
        sell(&client, &size, &shelves, &stores).await.during("sales")?;
        let view_began = Instant::now();
        let sync = cluster.start_sync().await?;
        let view_seconds = view_began.elapsed().as_secs_f64();
        done("the sync service's view");
        let last = &stores.last().during("a store")?.id;
        let till = Caller { http: cluster.create_store_key(&[last]).await?, accepts_gzip: false };
        let agent = cluster.start_agent(last, &cluster.endpoints()).await?;
        let order = cluster.start_order().await?;
        let world = Arc::new(World {
            size,
            shelves,
            stores,
            nodes: cluster.members().map(|node| cluster.url(node, "")).collect(),
            order_url: format!("{}://{order}", cluster.scheme()),
            sync_url: sync.url.clone(),
            agent_url: agent.url.clone(),
            till,
            is_open: false.into(),
            writes: tokio::sync::RwLock::default(),
            catch_ups: tokio::sync::RwLock::default(),
            outcomes: std::sync::Mutex::default(),
        });
        Ok(Self { agent, sync, cluster, client, admin, world, evening, view_seconds })
    }

    /// Compares every row with the tally, once all traffic has stopped.
    pub async fn check(&self) -> Result<String> {
        let World { shelves, size, nodes, sync_url, agent_url, till, .. } = &*self.world;
        let (all, last) = (0..size.stores, size.stores - 1);
        eventually("the agent's backlog", async || {
            let status = till.http.get(&format!("{agent_url}/status")).await?;
            (status["backlog"] == 0).then_some(()).during(&status)
        })
        .await?;
        let on_node =
            |store: usize| format!("{}/inventory/{}/items", nodes[store % nodes.len()], store_id(store));
        shelves.check(&self.admin, all.clone(), on_node).await.during("the nodes")?;
        self.cluster.until_digests_agree().await?;
        let seq = self.cluster.status(0).await?["appliedSeq"].as_u64();
        let on_sync = |store| format!("{sync_url}/state/{}", store_id(store));
        eventually("the sync service", async || {
            (self.admin.http.get(&on_sync(0)).await?["seq"].as_u64() >= seq)
                .then_some(())
                .during("the last record")
        })
        .await?;
        shelves.check(&self.admin, all, on_sync).await.during("the sync service")?;
        let on_agent = |store| format!("{agent_url}/state/{}", store_id(store));
        eventually("the agent", async || shelves.check(till, last..size.stores, on_agent).await).await?;
        let rows = figure((size.stores * shelves.items()) as f64);
        Ok(format!(
            "{rows} rows match the tally on the nodes and the sync service, and one store's on its agent; digests equal"
        ))
    }
}

/// The feed's current position.
pub async fn cursor(client: &Client) -> Result<String> {
    let status = client.store_status(&StoreId::new(store_id(0)).during("a store")?).await;
    let position = status.during("a store's status")?.cluster.during("the cluster's position")?;
    Ok(format!("{}.{}", position.epoch, position.seq))
}

/// Applies the JSON commands of `POST /batch` in order, and fails if one is refused.
pub async fn apply(client: &Client, commands: impl IntoIterator<Item = Value>) -> Result<()> {
    let mut batches = stream::iter(commands).chunks(BATCH_COMMANDS);
    while let Some(commands) = batches.next().await {
        let batch: BatchRequest = serde_json::from_value(json!({"commands": commands})).during("a batch")?;
        check_replies(&client.batch(batch.commands).await.during("a batch")?, 0)?;
    }
    Ok(())
}

/// Applies commands that are harmless to repeat. A repeated one may be refused, so only the final check verifies them.
async fn apply_repeatable(client: &Client, commands: impl Iterator<Item = Command>) -> Result<()> {
    let commands = commands.map(|command| BatchCommand { command, idempotency_key: None });
    let send =
        async |batch: Vec<BatchCommand>| client.batch_repeatable(&batch).await.map(drop).during("a batch");
    stream::iter(commands).chunks(BATCH_COMMANDS).map(send).buffered(CONCURRENT_REQUESTS).try_collect().await
}

async fn create_rows(client: &Client, size: &Size, shelves: &Shelves) -> Result<()> {
    apply(client, (0..shelves.items()).map(data::catalog_entry)).await?;
    let regions = (0..size.stores).step_by(REGION_STORES).map(|first| {
        let stores = store_ids(first..size.stores.min(first + REGION_STORES));
        json!({"op": "setGroup", "groupId": region_id(first), "storeIds": stores})
    });
    apply(client, regions).await?;
    let items =
        Vec::from_iter((0..shelves.items()).map(|item| ItemId::new(item_id(item)).expect("a valid id")));
    let rows = (0..size.stores).flat_map(|store| {
        let id = StoreId::new(store_id(store)).expect("a valid id");
        items.iter().enumerate().map(move |(number, item)| Command::CreateSku {
            store: id.clone(),
            item: item.clone(),
            opening: shelves.on_hand(store, number).unsigned_abs().into(),
        })
    });
    apply_repeatable(client, rows).await
}

/// `count` pairs of a store and a number for every store. Stores take turns, so no store's records lie together.
fn in_turns(size: &Size, count: usize) -> impl Iterator<Item = (usize, usize)> {
    (0..count).flat_map(|number| (0..size.stores).map(move |store| (store, number)))
}

async fn create_open_work(client: &Client, size: &Size, shelves: &Shelves) -> Result<()> {
    let orders = in_turns(size, size.orders).flat_map(|(store, number)| {
        let order = OpenOrder::new(size, store, number);
        order.items.iter().for_each(|&item| shelves.reserve(item, 1));
        order.commands(store)
    });
    let deliveries = in_turns(size, size.deliveries);
    let deliveries = deliveries.map(|(store, number)| Delivery::new(size, store, number).command(store));
    let blocks = in_turns(size, BLOCKS_PER_STORE).map(|(store, item)| {
        shelves.reserve(item, 1);
        json!({"op": "block", "reason": "damaged", "lines": [data::line(store, item)]})
    });
    tokio::try_join!(apply(client, orders.chain(blocks)), apply(client, deliveries)).map(drop)
}

/// Gives a store its API key, and its devices the tokens of complete copies. Light devices keep no rows, so those are not loaded.
async fn equip(cluster: &Holdfast, admin: &Caller, store: usize, cursor: &str) -> Result<Store> {
    let id = store_id(store);
    let token = async |copy: Request| {
        let url = cluster.url(store % cluster.members().len(), &format!("{}&after={cursor}", copy.path(&id)));
        eventually("a device's copy", async || catch_up(admin, &url).await).await
    };
    let (key, agent, phone) =
        (cluster.create_device_key(&id).await?, token(AGENT_COPY).await?, token(PHONE_COPY).await?);
    Ok(Store::new(StoreId::new(&id).during("a store")?, key, agent, &phone))
}

async fn sell(client: &Client, size: &Size, shelves: &Shelves, stores: &[Store]) -> Result<()> {
    let sales = in_turns(size, MISSED_BASKETS).flat_map(|(store, _)| {
        let events = basket(size, shelves, store).into_iter();
        events.map(move |event| events::command(&stores[store].id, &event).expect("a valid event"))
    });
    apply_repeatable(client, sales).await
}
