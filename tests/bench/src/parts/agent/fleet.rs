//! A cluster with many stores, whose agents are clients in this process.

use holdfast_sdk::Client;
use holdfast_sdk::api::Heartbeat;
use holdfast_sdk::model::{Reference, StoreId};

use super::sales::{Store, now};
use super::until_idle;
use crate::failure::{During, Result};
use crate::holdfast::Holdfast;
use crate::parts::peers::ROWS;
use crate::room::RunConfig;

/// The rows of each store. With 200 stores, the cluster has as many as the real agent's store.
const STORE_ROWS: u64 = 250;

pub struct Fleet {
    pub cluster: Holdfast,
    pub stores: Vec<Store>,
}

impl Fleet {
    /// Starts a cluster with `count` stores, besides the rows that checkouts reserve.
    pub async fn start(config: &RunConfig, count: usize) -> Result<Self> {
        let cluster = Holdfast::start(config, 1, ROWS).await?;
        let (client, mut stores) = (cluster.client()?, Vec::new());
        for number in 0..count {
            stores.push(Store::create(&client, &format!("STORE-{number}"), STORE_ROWS).await?);
        }
        Ok(Self { cluster, stores })
    }

    /// Waits until the cluster has a leader and is idle.
    pub async fn until_idle(&mut self) -> Result<()> {
        until_idle(&self.cluster.processes().into_iter().map(|(_, pid)| pid).collect::<Vec<_>>()).await;
        self.cluster.find_leader().await
    }

    /// Verifies every store and the cluster.
    pub async fn check(&self) -> Result<[String; 2]> {
        let client = self.cluster.client()?;
        for store in &self.stores {
            store.check(&client).await?;
        }
        let (stores, sales) = (self.stores.len(), self.stores.iter().map(|store| store.sales).sum::<u64>());
        let sold = format!("{sales} sales of {stores} simulated agents: every row has sold what was sent");
        Ok([sold, self.cluster.check().await?])
    }
}

/// Reads the store's status and sends a heartbeat, as an agent without a backlog does every five seconds.
pub async fn report(client: &Client, store: &StoreId) -> Result<()> {
    client.store_status(store).await.during("a store's status")?;
    let mut heartbeat = Heartbeat::new(now());
    heartbeat.agent_id = Some(Reference::new(format!("back-office/{store}")).during("an agent's id")?);
    client.heartbeat(store, heartbeat).await.during("a heartbeat").map(drop)
}
