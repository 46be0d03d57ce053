//! Keeps the stopped items, the stores that are not open and the starts of launches, for stock reads and resets.
//!
//! The follower passes on each movement that changes them before the view shows it, so they are never behind the rows. Neither a
//! snapshot nor the feed has all of them, since a kit has no row and a launch no movement, so a task that `run` spawns also polls the cluster. A file keeps them
//! across a restart during an outage.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use holdfast_api::routes::CatalogRoute;
use holdfast_api::{Availability, Movement, OffSale};
use holdfast_sdk::model::{ItemId, ReasonCode, StoreId, TradingState, UtcMillis};
use holdfast_sdk::{Client, Error, Relay};
use holdfast_service::successful_body;
use parking_lot::{MappedRwLockReadGuard, RwLock, RwLockReadGuard};
use serde::{Deserialize, Serialize};
use tokio::sync::{Mutex, Notify};
use tokio::time::sleep;

use crate::caches::cache_file;
use crate::caches::kits::Kits;

/// The name of the file in the service's directory.
const FILE: &str = "off-sale.json";
/// How long a launch or the stop-sale of a kit, which no movement announces, can go unnoticed.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest pause between two polls. A stop-sale has a movement in every store, and each asks for one.
const MIN_POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The time limit for one poll. It outlasts an election.
const READ_TIMEOUT: Duration = Duration::from_secs(3);

/// What is off sale whatever its stock.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct OffSaleLists {
    /// The lists include every movement up to this one.
    seq: u64,
    items: BTreeSet<String>,
    stores: BTreeMap<StoreId, TradingState>,
    #[serde(default)]
    starts: BTreeMap<ItemId, UtcMillis>,
}

impl OffSaleLists {
    /// Whether the sale of a row's item is stopped.
    pub fn is_stopped(&self, item: &str) -> bool {
        self.items.contains(item)
    }

    /// The state of a store, unless it is open.
    pub fn trading_state(&self, store: &StoreId) -> Option<TradingState> {
        self.stores.get(store).copied()
    }

    /// Marks what is off sale in a response. A movement names only the item of its row, so `kits` supplies its aliases and kits.
    pub fn apply_to(&self, availability: Availability, kits: &Kits) -> Availability {
        let is_listed = |item: &ItemId| {
            self.is_stopped(item.as_str())
                || kits.merge_targets(item).any(|target| self.is_stopped(target.as_str()))
        };
        let is_stopped = |item: &&ItemId| {
            is_listed(item)
                || kits.components(item).unwrap_or_default().iter().any(|(part, _)| is_listed(part))
        };
        let stopped =
            availability.items.iter().map(|item| &item.item_id).filter(is_stopped).cloned().collect();
        let now = UtcMillis(crate::clock::now_ms());
        availability
            .with_off_sale(&stopped, &self.stores)
            .with_starts(|item| self.starts.get(item).copied().filter(|&at| at > now))
    }

    fn apply(&mut self, movement: &Movement, code: ReasonCode) {
        // The feed is replayed after a restart, and a poll can be ahead of it.
        if movement.seq <= self.seq {
            return;
        }
        let Ok(store) = StoreId::new(&movement.store_id) else { return };
        self.seq = movement.seq;
        match code {
            ReasonCode::SaleStopped => _ = self.items.insert(movement.item_id.clone()),
            ReasonCode::SaleResumed => _ = self.items.remove(&movement.item_id),
            ReasonCode::StorePaused => _ = self.stores.insert(store, TradingState::Paused),
            ReasonCode::StoreClosed => _ = self.stores.insert(store, TradingState::Closed),
            _ => _ = self.stores.remove(&store),
        }
    }
}

impl From<OffSale> for OffSaleLists {
    fn from(body: OffSale) -> Self {
        let stores = body.stores.into_iter().map(|store| (store.store_id, store.trading_state));
        Self {
            seq: body.seq,
            items: body.item_ids.iter().map(ToString::to_string).collect(),
            stores: stores.collect(),
            starts: body.upcoming.into_iter().map(|it| (it.item_id, it.starts_at.get())).collect(),
        }
    }
}

/// The reason of a movement that takes goods off sale, or puts them back.
fn announcement(movement: &Movement) -> Option<ReasonCode> {
    use ReasonCode::{SaleResumed, SaleStopped, StoreClosed, StoreOpened, StorePaused};
    let name = movement.reason_code.as_deref()?;
    [SaleStopped, SaleResumed, StorePaused, StoreClosed, StoreOpened]
        .into_iter()
        .find(|code| code.name() == name)
}

/// The last known lists.
pub struct OffSaleCache {
    path: PathBuf,
    state: RwLock<CacheState>,
    /// Held during a read of the cluster, so that an older response never replaces a newer one.
    read_turn: Mutex<()>,
    /// Requests a poll ahead of its interval.
    wanted: Notify,
}

struct CacheState {
    lists: OffSaleLists,
    /// The last announcement that has arrived since the latest read began, or 0.
    announced_seq: u64,
}

impl OffSaleCache {
    /// Starts with the lists that are stored in `dir`, if any.
    pub fn open(dir: &Path) -> Self {
        let path = dir.join(FILE);
        let state = RwLock::new(CacheState { lists: cache_file::load(&path), announced_seq: 0 });
        Self { path, state, read_turn: Mutex::default(), wanted: Notify::new() }
    }

    /// The current lists. The follower waits while they are borrowed.
    pub fn lists(&self) -> MappedRwLockReadGuard<'_, OffSaleLists> {
        RwLockReadGuard::map(self.state.read(), |state| &state.lists)
    }

    /// Takes in the next movement of the feed.
    pub fn observe(&self, movement: &Movement) {
        let Some(code) = announcement(movement) else { return };
        let mut state = self.state.write();
        state.lists.apply(movement, code);
        state.announced_seq = movement.seq;
        self.wanted.notify_one();
    }

    /// Reads the lists linearizably.
    ///
    /// # Errors
    /// If the cluster does not respond or refuses the read. The last known lists stay.
    pub async fn refresh(&self, client: &Client) -> Result<(), Error> {
        let _turn = self.read_turn.lock().await;
        self.state.write().announced_seq = 0;
        let lists = read(client).await?;
        self.replace(lists);
        Ok(())
    }

    /// A response that the feed has overtaken is dropped. That movement has requested another poll.
    fn replace(&self, lists: OffSaleLists) {
        let mut state = self.state.write();
        if lists.seq >= state.announced_seq {
            state.lists = lists;
        }
    }

    /// Polls the cluster and stores the lists, until it is dropped.
    pub async fn run(&self, client: &Client) {
        let (mut stored, mut is_failing) = (self.lists().clone(), false);
        loop {
            // What the feed has announced must not wait for a poll that may time out.
            self.store_if_changed(&mut stored).await;
            let refreshed = self.refresh(client).await;
            if let (Err(error), false) = (&refreshed, is_failing) {
                tracing::warn!(%error, "cannot refresh the stop-sales and store states; using the last known ones");
            }
            is_failing = refreshed.is_err();
            self.store_if_changed(&mut stored).await;
            tokio::select! {
                () = sleep(POLL_INTERVAL) => {}
                () = self.wanted.notified() => {
                    self.store_if_changed(&mut stored).await;
                    sleep(MIN_POLL_INTERVAL).await;
                }
            }
        }
    }

    async fn store_if_changed(&self, stored: &mut OffSaleLists) {
        let lists = {
            let lists = self.lists();
            // After a restore, the stored sequence number would hide the movements of the new history.
            if (&lists.items, &lists.stores, &lists.starts) == (&stored.items, &stored.stores, &stored.starts)
                && lists.seq >= stored.seq
            {
                return;
            }
            lists.clone()
        };
        let path = self.path.clone();
        let saved =
            holdfast_task::spawn_blocking(move || cache_file::save(&path, &lists).map(|()| lists)).await;
        match saved.unwrap_or_else(|error| Err(error.into())) {
            Ok(lists) => *stored = lists,
            Err(error) => {
                tracing::warn!(path = %self.path.display(), %error, "cannot store what is off sale");
            }
        }
    }
}

async fn read(client: &Client) -> Result<OffSaleLists, Error> {
    let request = Relay::get(CatalogRoute::OffSale.access().path, READ_TIMEOUT);
    let body = successful_body(client.relay(&request).await?)?;
    serde_json::from_slice::<OffSale>(&body)
        .map(OffSaleLists::from)
        .map_err(|error| Error::Protocol(error.to_string()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn policy(seq: u64, code: &str) -> Movement {
        let movement = json!({"seq": seq, "at": "2027-01-05T09:00:00Z", "kind": "POLICY", "storeId": "S1", "itemId": "A",
            "qty": 0, "available": 1, "reserved": 0, "onHand": 1, "version": 1, "prevSeq": 0, "reasonCode": code});
        serde_json::from_value(movement).unwrap()
    }

    fn polled(seq: u64) -> OffSaleLists {
        OffSaleLists { seq, ..OffSaleLists::default() }
    }

    #[tokio::test]
    async fn the_newer_of_a_poll_and_a_movement_wins_and_survives_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let cache = OffSaleCache::open(dir.path());
        cache.observe(&policy(5, "SALE_STOPPED"));
        cache.replace(polled(4));
        assert!(cache.lists().is_stopped("A"));
        cache.replace(polled(9));
        cache.observe(&policy(7, "SALE_STOPPED"));
        assert!(!cache.lists().is_stopped("A"));

        cache.observe(&policy(10, "SALE_STOPPED"));
        cache.observe(&policy(11, "STORE_PAUSED"));
        cache.store_if_changed(&mut OffSaleLists::default()).await;
        let (cache, store) = (OffSaleCache::open(dir.path()), StoreId::new("S1").unwrap());
        cache.observe(&policy(8, "SALE_RESUMED"));
        assert!(cache.lists().is_stopped("A"));
        assert_eq!(cache.lists().trading_state(&store), Some(TradingState::Paused));
        cache.observe(&policy(12, "STORE_OPENED"));
        assert_eq!(cache.lists().trading_state(&store), None);
    }
}
