//! The [`Inventory`] struct, which owns every table, and the methods that only read it.
//!
//! `apply` and `commands` mutate its fields, and `snapshot` copies and restores them. Nothing in this folder changes the state.
//!
//! A *slot*, usually called `ix`, is a record's position in its table. Rows refer to their store and item by *interned* numbers.

mod agreements;
mod aliases;
mod api_keys;
mod archived;
mod availability;
mod capped_tables;
mod catalog;
mod history;
mod letter_rooms;
mod lists;
pub mod lookup;
mod memory;
mod off_sale;
pub mod orders;
mod prefetch;
mod read;
mod renaming;
mod run_changes;
mod stocktakes;
mod store_copy;
mod stores;
mod usage;

pub use archived::{Body, StoredHold};
pub use availability::PairAvailability;
pub use capped_tables::CappedTable;
pub use catalog::{CatalogFilter, FrozenCatalog, components_of, is_same_name, name_key};
pub use history::{Fetched, History};
pub(crate) use lists::OrderIndex;
pub use lists::{
    HoldCursor, HoldFilter, LetterGroupQuery, LetterGroupView, ListStart, ListValidator, OrderQuery,
    OrderSelection, RowFilter, Scan, SearchText, TransferFilter,
};
pub use lookup::agreement::AgreementQuery;
pub use lookup::count::{CountQuery, MAX_LOOKUP_MOVEMENTS};
pub use lookup::reversal::{ReversalQuery, RowHead};
pub use orders::rerouting::RerouteSearches;
pub use prefetch::PREFETCH_REQUESTS;
pub use read::{Page, Stats};
pub use stocktakes::{LineQuery, LineScan, PlannedCount, early_count_time};

use crate::collections::interner::{Interner, hash_of};
use crate::collections::slab::Slab;
use crate::dedup::{DedupRecord, DedupTable};
use crate::tables::agreements::Agreements;
use crate::tables::api_keys::ApiKeys;
use crate::tables::archive_tail::ArchiveTail;
use crate::tables::catalog::Catalog;
use crate::tables::clock::Clock;
use crate::tables::digest::Sums;
use crate::tables::groups::Groups;
use crate::tables::holds::{BlockReason, Holds};
use crate::tables::list_index::ListIndex;
use crate::tables::monitors::Monitors;
use crate::tables::orders::Orders;
use crate::tables::orders::claims::Claims;
use crate::tables::recent::RecentTable;
use crate::tables::registry::{DeadLetter, RegistryTable, Subscription};
use crate::tables::rows::extras::RowExtras;
use crate::tables::rows::{RowNames, Rows, spread};
use crate::tables::stocktakes::Stocktakes;
use crate::tables::store_records::StoreRecords;
use crate::tables::store_spellings::StoreSpellings;
use crate::tables::timeline::Timeline;
use crate::tables::transfers::Transfers;
use crate::tables::undo::UndoLog;
use crate::tables::{Hold, Order, Row, RowSlot, Transfer, rows};
use crate::version::Rules;
use crate::{ClusterTime, Config, GroupId, HoldId, ItemId, OrderId, StoreId, TransferId};

/// The replicated state, which is the same on every member that has applied the same entries.
#[derive(Default)]
pub struct Inventory {
    pub(crate) clock: Clock,
    pub(crate) config: Config,
    pub(crate) stores: Interner<StoreId>,
    pub(crate) items: Interner<ItemId>,
    pub(crate) rows: Rows,
    pub(crate) extras: RowExtras,
    pub(crate) oversold: ListIndex<u64, RowSlot>,
    pub(crate) holds: Holds,
    pub(crate) blocks: Slab<BlockReason>,
    pub(crate) groups: Groups,
    /// Interns the groups of reroutable orders for the list index. It is not part of the replicated state.
    pub(crate) rerouting_groups: Interner<GroupId>,
    pub(crate) monitors: Monitors,
    pub(crate) store_records: StoreRecords,
    pub(crate) store_spellings: StoreSpellings,
    pub(crate) stocktakes: Stocktakes,
    pub(crate) transfers: Transfers,
    pub(crate) orders: Orders,
    pub(crate) claims: Claims,
    pub(crate) catalog: Catalog,
    pub(crate) recent: RecentTable,
    pub(crate) subscriptions: RegistryTable<Subscription>,
    pub(crate) letters: RegistryTable<DeadLetter>,
    pub(crate) api_keys: ApiKeys,
    pub(crate) keys: DedupTable,
    pub(crate) events: DedupTable,
    pub(crate) timeline: Timeline,
    pub(crate) agreements: Agreements,
    pub(crate) archive: ArchiveTail,
    pub(crate) sums: Sums,
    pub(crate) undo: UndoLog,
}

impl Inventory {
    /// The state before the first entry.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    #[inline]
    pub(crate) const fn rules(&self) -> Rules {
        Rules::for_version(self.clock.model_version)
    }

    /// The hashes of a row's store id and item id. Digests use them to identify the row.
    pub(crate) fn row_names(&self, ix: RowSlot) -> RowNames {
        rows::names(self.rows.get(ix), &self.stores, &self.items)
    }

    pub(crate) fn hold_digest(&self, hold: &Hold) -> u128 {
        hold.digest(|row| self.row_names(row))
    }

    pub(crate) fn transfer_digest(&self, transfer: &Transfer) -> u128 {
        transfer.digest(|row| self.row_names(row))
    }

    pub(crate) fn find_row(&self, store: &StoreId, item: &ItemId) -> Option<RowSlot> {
        self.row_slot(store, item).filter(|&ix| !self.rows.get(ix).removed)
    }

    /// Like `find_row`, by the interned numbers of the store and the item. It is faster where they are reused for many rows.
    #[inline]
    pub(crate) fn find_interned_row(&self, store: u32, item: u32) -> Option<RowSlot> {
        self.rows.find(spread(store, self.items.hash(item)), |row| {
            (row.store, row.item) == (store, item) && !row.removed
        })
    }

    /// The slot of a row, even if the row has been removed.
    pub(crate) fn row_slot(&self, store: &StoreId, item: &ItemId) -> Option<RowSlot> {
        let store = self.stores.find(store.as_str())?;
        let is_same = |row: &Row| row.store == store && self.items.text(row.item) == item;
        self.rows.find(spread(store, hash_of(item.as_str())), is_same)
    }

    /// The slots of a store's rows, in creation order.
    fn slots_in_store(&self, store: &StoreId) -> &[RowSlot] {
        self.stores.find(store.as_str()).map_or_default(|store| self.rows.of_store(store))
    }

    fn store_of(&self, row: RowSlot) -> &StoreId {
        self.stores.text(self.rows.get(row).store)
    }

    fn item_on(&self, row: RowSlot) -> &ItemId {
        self.items.text(self.rows.get(row).item)
    }

    fn hold_record(&self, id: HoldId) -> Option<&Hold> {
        self.holds.find(id).map(|ix| self.holds.get(ix))
    }

    fn order_record(&self, id: OrderId) -> Option<&Order> {
        self.orders.find(id).map(|ix| self.orders.get(ix))
    }

    fn transfer_record(&self, id: TransferId) -> Option<&Transfer> {
        self.transfers.find(id).map(|ix| self.transfers.get(ix))
    }

    pub(crate) fn is_past_window(&self, at: ClusterTime, window_ms: u64) -> bool {
        self.clock.now.since(at) > window_ms
    }

    pub(crate) fn is_within_key_window(&self, key: &DedupRecord) -> bool {
        !self.is_past_window(key.at, self.config.key_window_ms)
    }
}
