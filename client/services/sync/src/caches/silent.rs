//! Keeps the set of silent stores for availability reads. Silence is not in the feed, so the set is polled from the cluster.

use std::collections::HashSet;
use std::time::Duration;

use holdfast_sdk::Client;
use holdfast_sdk::model::StoreId;
use parking_lot::RwLock;

/// A store becomes silent after minutes, so a second more makes no difference.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The stores that were silent when the cluster last responded.
#[derive(Default)]
pub struct SilentStores(RwLock<HashSet<StoreId>>);

impl SilentStores {
    pub fn contains(&self, store: &StoreId) -> bool {
        self.0.read().contains(store)
    }

    /// Polls until it is dropped.
    pub async fn run(&self, client: &Client) {
        loop {
            match client.store_statuses(true).await {
                Ok(stores) => *self.0.write() = stores.into_iter().map(|store| store.store_id).collect(),
                // The follower reports an outage.
                Err(error) => tracing::debug!(%error, "cannot list the silent stores"),
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}
