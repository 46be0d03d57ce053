//! Summarises the stores that send heartbeats, for `holdfast top`.

use holdfast_sdk::api::StoreStatus;
use holdfast_sdk::model::StoreId;
use serde::Serialize;

/// The number of monitored stores, and those that need attention.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Heartbeats {
    pub monitored: usize,
    /// The longest silence comes first.
    pub silent: Vec<StoreStatus>,
    pub duplicate_agents: Vec<StoreId>,
}

impl Heartbeats {
    pub fn of(mut stores: Vec<StoreStatus>) -> Self {
        let monitored = stores.len();
        let duplicated = stores.iter().filter(|store| store.duplicate_agents);
        let duplicate_agents = duplicated.map(|store| store.store_id.clone()).collect();
        stores.retain(|store| store.silent);
        // The cluster's times are in UTC, so they sort as text.
        stores.sort_by(|a, b| a.silent_since.cmp(&b.silent_since));
        Self { monitored, silent: stores, duplicate_agents }
    }
}
