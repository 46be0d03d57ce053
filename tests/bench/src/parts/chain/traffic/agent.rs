//! Tills and light agents. These write through the SDK and the event code of the real agent, but store nothing.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use holdfast_kit::devices::{AGENT_COPY, OFF_SALE};
use holdfast_sdk::api::Heartbeat;
use holdfast_sdk::model::{Reference, StoreId};
use holdfast_sdk::{Client, Options};
use holdfast_service::events::{self, Destination};
use serde_json::json;
use serde_json::value::{RawValue, to_raw_value};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::follow::Connection;
use super::{Load, World, arrivals, timer};
use crate::failure::{Failure, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::chain::data::{item_id, now};
use crate::parts::chain::shelves::Shelves;
use crate::parts::chain::wire::{Caller, sdk_cause};
use crate::parts::chain::workload::{
    AGENT_CONNECT_TIMEOUT, AGENT_PROBE_INTERVAL, BASKET_INTERVAL, BASKET_LINES, HEARTBEAT_INTERVAL,
    RECALL_INTERVAL, Size,
};

/// Like a real agent, a light one has one request in flight, and sends the events that have waited in one batch.
struct Link {
    client: Mutex<Client>,
    outbox: Mutex<Vec<Box<RawValue>>>,
}

/// Starts the tills of all stores, and the agents of all but the last, within `ramp`.
pub fn start(cluster: &Holdfast, world: &Arc<World>, ramp: Duration) -> Result<Load> {
    let load = Load::new()?;
    for (number, store) in world.stores.iter().enumerate() {
        let (key, is_light) = (store.key.as_deref(), number + 1 < world.stores.len());
        let options = Options { connect_timeout: AGENT_CONNECT_TIMEOUT, ..Options::default() };
        let client = cluster.client_with_options(key, options)?;
        client.set_probe_interval(AGENT_PROBE_INTERVAL);
        let link = is_light.then(|| Arc::new(Link { client: client.into(), outbox: Mutex::default() }));
        if let Some(link) = &link {
            let caller = Caller { http: cluster.http_with(key)?, accepts_gzip: true };
            load.spawn(ramp, run(Connection::new(world, caller, number), link.clone()));
        }
        let world = world.clone();
        load.spawn(
            ramp,
            arrivals(BASKET_INTERVAL, move |due| sell(world.clone(), number, link.clone(), due)),
        );
    }
    Ok(load)
}

async fn run(agent: Arc<Connection>, link: Arc<Link>) {
    let (world, store) = (&agent.world, agent.store());
    let heartbeats = async {
        let mut timer = timer(HEARTBEAT_INTERVAL);
        loop {
            timer.tick().await;
            let client = link.client.lock().await;
            world.count("agent's status read", client.store_status(&store.id).await.map_err(sdk_cause));
            let mut heartbeat = Heartbeat::new(now());
            heartbeat.agent_id = Reference::new(format!("back-office/{}", store.id)).ok();
            heartbeat.checkpoint = Reference::new(format!("4711.{:016x}", fastrand::u64(..))).ok();
            world.count("heartbeat", client.heartbeat(&store.id, heartbeat).await.map_err(sdk_cause));
        }
    };
    let recalls = async {
        let mut timer = timer(RECALL_INTERVAL);
        loop {
            timer.tick().await;
            world.count("agent's recalled lots", agent.caller.get(&agent.url(OFF_SALE)).await);
        }
    };
    tokio::join!(heartbeats, recalls, agent.follow_copy("agent's copy", AGENT_COPY, &store.agent_token));
}

/// Takes a basket off a store's shelves, and returns the till's events.
pub fn basket(size: &Size, shelves: &Shelves, store: usize) -> Vec<Box<RawValue>> {
    let (receipt, at) = (fastrand::u64(..), now());
    let sale = |line| {
        let item = fastrand::usize(..size.items);
        shelves.add(store, item, -1);
        let id = format!("till-{receipt:016x}-{line}");
        let event =
            json!({"eventId": id, "type": "SALE", "itemId": item_id(item), "qty": 1, "occurredAt": at});
        to_raw_value(&event).expect("a value is JSON")
    };
    (0..BASKET_LINES).map(sale).collect()
}

/// Sells a basket through a light agent's link, or else through the real agent.
async fn sell(world: Arc<World>, store: usize, link: Option<Arc<Link>>, due: Instant) {
    if !world.is_open.load(Relaxed) {
        return;
    }
    let _writing = world.writes.read().await;
    let (id, events) = (&world.stores[store].id, basket(&world.size, &world.shelves, store));
    if let Some(link) = link {
        link.outbox.lock().await.extend(events);
        let client = link.client.lock().await;
        let events = std::mem::take(&mut *link.outbox.lock().await);
        if !events.is_empty() {
            world.write("basket", || deliver(&client, id, &events)).await;
        }
        world.time("basket", due);
    } else {
        let (url, body) = (format!("{}/stores/{id}/events", world.agent_url), json!(events));
        world.write("basket on the real agent", || world.till.post(&url, &body)).await;
    }
}

async fn deliver(client: &Client, store: &StoreId, events: &[Box<RawValue>]) -> Result<()> {
    let to = Destination { store, client, letters: client, is_backlog: false };
    let events: Vec<&RawValue> = events.iter().map(Box::as_ref).collect();
    let results =
        events::apply(to, &events).await.map_err(|problem| Failure(problem.code.as_str().to_owned()))?;
    results
        .into_iter()
        .find_map(|result| result.problem)
        .map_or(Ok(()), |problem| fail(problem.code.as_str()))
}
