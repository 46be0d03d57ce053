//! The typed tables over the storage of recent records. Each has one type of key and one type of value, and the list below is the only
//! place that connects a key with a stored value.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::keys::HashedKey;
use super::launches::LaunchBasket;
use super::shares::Owner;
use super::{Class, Recent, RecentTable};
use crate::codec::tagged::tagged;
use crate::tables::arrivals::Arrivals;
use crate::tables::catalog::Components;
use crate::tables::reports::Review;
use crate::tables::undo::UndoLog;
use crate::tables::{RowSlot, TrackedEvent, Undo};
use crate::types::stores::period::AverageCost;
use crate::{
    ArchiveId, ClusterTime, CountTime, HoldId, ItemId, LetterBody, MergeBalances, OrderId, Quantity,
    Reference, RunId, Seq, StoreId, TransferId, UtcMillis,
};

/// Declares each table as `name(key) -> value = variant of StoredValue, id of the record`.
macro_rules! tables {
    ($($(#[$doc:meta])* $name:ident $(<$life:lifetime>)? ($key:ty) -> $value:ty = $variant:ident, $id:expr;)*) => {
        impl RecentTable {$(
            $(#[$doc])*
            #[inline]
            pub fn $name$(<$life>)?(&self) -> Table<'_, $key, $value> {
                Table {
                    storage: self,
                    id_of: $id,
                    unpack: |stored| if let StoredValue::$variant(value) = stored { Some(value) } else { None },
                }
            }
        )*}

        impl<'a> RecentWriter<'a> {$(
            $(#[$doc])*
            #[inline]
            pub fn $name$(<$life>)?(self) -> TableMut<'a, $key, $value> {
                TableMut { writer: self, id_of: $id, pack: |value| StoredValue::$variant(value.into()) }
            }
        )*}
    };
}

tables! {
    // Store events.

    /// By its id, an event whose booking may have to change.
    events(u128) -> TrackedEvent = Event, |id| id;

    // The catalog.

    /// A code's earlier items, each with its end time, oldest first.
    past_codes<'k>(&'k str) -> Vec<(UtcMillis, (ItemId, Quantity))> = Code, |code| HashedKey::Code(code).hash();
    /// A kit's earlier components, each with their end time, oldest first.
    past_kits<'k>(&'k ItemId) -> Vec<(UtcMillis, Components)> = Kit, |kit| HashedKey::Kit(kit).hash();
    /// By its store and item, a row that a merge has removed.
    merges<'k>((&'k StoreId, &'k ItemId)) -> MergedRow = Merge, |(store, item)| HashedKey::Merge(store, item).hash();
    /// The rows that were merged into a row.
    merged_rows(RowSlot) -> Vec<RowSlot> = Rows, |row| HashedKey::MergedRows(row).hash();

    // Rows.

    /// By a row's creation number, the last ledger record at which a count was booked or withdrawn without changing the latest one.
    idle_counts(u64) -> Seq = Mark, |number| HashedKey::IdleCount(number).hash();
    /// A row's latest count, if a step back of the clock has moved it.
    #[allow(dead_code, reason = "the rules read this table only whole, through `redated_counts`")]
    redated(RowSlot) -> RedatedCount = Redated, |row| HashedKey::Redated(row).hash();
    /// A row's latest receipts and count differences.
    arrivals(RowSlot) -> Arrivals = Arrivals, |row| HashedKey::Arrivals(row).hash();

    // Carts.

    /// The kits as they were when a cart was filled.
    cart_kits(HoldId) -> Vec<(ItemId, Components)> = Cart, |cart| HashedKey::Cart(cart).hash();
    /// For those kits, how many more of each the cart's other goods would make up, if any.
    cart_loose_sets(HoldId) -> Vec<(ItemId, u64)> = LooseSets, |cart| HashedKey::LooseSets(cart).hash();
    /// For a cart that took incoming units of a row, the row's total of arrived units beyond which arrivals supply it.
    preorder_places((HoldId, RowSlot)) -> i64 = Preorder, |(cart, row)| HashedKey::PreorderLine(cart, row).hash();

    // Orders.

    /// When the fulfillment or return with this order event occurred.
    part_times(Seq) -> UtcMillis = Time, |seq| HashedKey::Part(seq).hash();
    /// When the payment of an immediate order occurred.
    payment_times(OrderId) -> UtcMillis = Time, |order| HashedKey::Payment(order).hash();
    /// The archived orders with a reference. A store has a list of its own only for the orders that do not fit the cluster's.
    archived_orders<'k>((Option<&'k StoreId>, &'k Reference)) -> Vec<OrderId> = Orders,
        |(store, reference)| HashedKey::OrderReference(store, reference).hash();
    /// The notice about a document's reports that is not due yet.
    reviews(ArchiveId) -> Review = Review, |document| HashedKey::Review(document).hash();

    // Launches.

    /// By its [`super::keys::DerivedId::LaunchBasket`], what a cart or an order counts against launches.
    launch_baskets(u128) -> LaunchBasket = LaunchBasket, |id| id;
    /// The ids of the ended launches that baskets may still have, oldest first.
    ended_launches(()) -> Vec<u64> = EndedLaunches, |()| HashedKey::EndedLaunches.hash();

    // Transfers.

    /// When the goods of a transfer left.
    departure_times(TransferId) -> UtcMillis = Time, |transfer| HashedKey::Departure(transfer).hash();
    /// The blocked transfers to a row with a reference. They are not incoming, so their row does not list them.
    blocked_transfers<'k>((&'k StoreId, &'k ItemId, &'k Reference)) -> Vec<TransferId> = Blocked,
        |(store, item, reference)| HashedKey::Reference(store, item, reference).hash();
    /// The archived transfers to a row whose reference has a [`crate::spelling_key`], each after its creation number, newest first.
    archived_deliveries<'k>((RowSlot, &'k str)) -> Vec<(u64, TransferId)> = Deliveries,
        |(row, spelling)| HashedKey::Deliveries(row, spelling).hash();
    /// The destination and the reference of an archived transfer that shares both with others.
    shared_references(TransferId) -> (RowSlot, Reference) = Reference,
        |transfer| HashedKey::SharedReference(transfer).hash();

    // Periods.
    /// The chain's time zone and periods.
    books(()) -> crate::Books = Books, |()| HashedKey::Books.hash();
    /// By a period's position, a store's totals.
    period_totals<'k>((u32, &'k StoreId)) -> crate::StoreTotals = Totals,
        |(period, store)| HashedKey::PeriodTotals(period, store).hash();
    /// By a period's position, a numbered part of its average costs.
    average_costs((u32, u32)) -> Vec<AverageCost> = Averages, |(period, part)| HashedKey::AverageCosts(period, part).hash();

    // Lots.

    /// For an item whose lots a request has named, whether any had a date. `None` stands for any item.
    lot_items<'k>(Option<&'k ItemId>) -> bool = LotItem, |item| HashedKey::LotItem(item).hash();
    /// The lots that are under a stop-sale.
    stopped_lots(()) -> Vec<crate::StoppedLot> = StoppedLots, |()| HashedKey::StoppedLots.hash();
    /// By its id, an event with lots whose goods another report may book.
    lot_events(u128) -> LotEvent = LotEvent, |event| HashedKey::LotEvent(event).hash();

    // Runs.

    /// The first and the last movement of a run.
    runs(RunId) -> (Seq, Seq) = Run, |run| HashedKey::Run(run).hash();
    /// By its number, from 1, an encoded [`crate::RunChange`], which takes a fifth of the memory of a decoded one.
    run_changes((RunId, u64)) -> LetterBody = RunChange, |(run, number)| HashedKey::RunChange(run, number).hash();
    /// The number of a run's changes. It outlasts them, so that an undo can say what it has missed.
    run_change_counts(RunId) -> u64 = RunChanges, |run| HashedKey::RunChanges(run).hash();
}

/// The value of a record of any table. The position of each variant and its fields are part of the storage format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum StoredValue {
    Event(Box<TrackedEvent>),
    Code(Vec<(UtcMillis, (ItemId, Quantity))>),
    Kit(Vec<(UtcMillis, Components)>),
    Mark(Seq),
    Run((Seq, Seq)),
    Preorder(i64),
    Time(UtcMillis),
    Blocked(Vec<TransferId>),
    Cart(Vec<(ItemId, Components)>),
    Orders(Vec<OrderId>),
    Merge(Box<MergedRow>),
    Redated(Box<RedatedCount>),
    Deliveries(Vec<(u64, TransferId)>),
    Rows(Vec<RowSlot>),
    Review(Box<Review>),
    Reference((RowSlot, Reference)),
    RunChange(LetterBody),
    RunChanges(u64),
    Arrivals(Box<Arrivals>),
    LaunchBasket(Box<LaunchBasket>),
    EndedLaunches(Vec<u64>),
    /// A value that does not name its store itself.
    Owned(Owner, Box<Self>),
    LooseSets(Vec<(ItemId, u64)>),
    Books(Box<crate::Books>),
    Totals(Box<crate::StoreTotals>),
    Averages(Vec<AverageCost>),
    LotItem(bool),
    StoppedLots(Vec<crate::StoppedLot>),
    LotEvent(Box<LotEvent>),
}

impl StoredValue {
    /// The value without its `Owned` wrapper, if it has one.
    pub(super) fn content(&self) -> &Self {
        if let Self::Owned(_, value) = self { value.content() } else { self }
    }
}

// Every archived order with a reference has a record, so a variant that is larger than this is boxed.
const _: () = assert!(size_of::<StoredValue>() <= 32);

tagged! {
    /// A row's latest count before and after the clock stepped back.
    pub struct RedatedCount {
        /// The row's slot.
        1 => pub row: RowSlot,
        2 => pub original: Option<CountTime>,
        3 => pub moved: Option<CountTime>,
    }
}

/// The rows on which an event has named lots, and whether the ledger has it as voided.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LotEvent {
    pub event: crate::EventId,
    pub rows: Vec<RowSlot>,
    pub is_voided: bool,
}

/// The history of a row that a merge has removed, kept for late reports.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MergedRow {
    /// When the row was merged, in the form that orders it with counts.
    pub time: CountTime,
    pub latest_count: Option<CountTime>,
    /// `None` if the target had no row.
    pub balances: Option<MergeBalances>,
}

/// Read access to one table.
pub struct Table<'a, K, V> {
    storage: &'a RecentTable,
    id_of: fn(K) -> u128,
    unpack: fn(&StoredValue) -> Option<&V>,
}

impl<'a, K, V> Table<'a, K, V> {
    #[inline]
    pub fn get(self, key: K) -> Option<&'a V> {
        (self.unpack)(self.storage.value((self.id_of)(key))?)
    }
}

impl<'a, K, T> Table<'a, K, Vec<T>> {
    /// Like `get`, with an empty list for a missing one.
    #[inline]
    pub fn list(self, key: K) -> &'a [T] {
        self.get(key).map_or(&[], Vec::as_slice)
    }
}

/// Write access to the tables. Each change also updates the digest and the undo log.
pub struct RecentWriter<'a> {
    storage: &'a mut RecentTable,
    digest: &'a mut u128,
    undo: &'a mut UndoLog,
    now: ClusterTime,
}

impl<'a> RecentWriter<'a> {
    pub const fn new(
        storage: &'a mut RecentTable,
        digest: &'a mut u128,
        undo: &'a mut UndoLog,
        now: ClusterTime,
    ) -> Self {
        Self { storage, digest, undo, now }
    }

    pub fn remove_oldest(self, class: Class) {
        if let Some(&(_, id)) = self.storage.by_age[class as usize].first() {
            self.replace(id, None);
        }
    }

    pub fn remove(self, id: u128) {
        self.replace(id, None);
    }

    /// Stores or removes a record, and updates the digest and the undo log.
    fn replace(self, id: u128, new: Option<Recent>) {
        let added = new.as_ref().map_or(0, Recent::digest);
        let old = self.storage.set(id, new);
        let removed = old.as_ref().map_or(0, Recent::digest);
        *self.digest = self.digest.wrapping_sub(removed).wrapping_add(added);
        self.undo.push(|| Undo::Recent(id, old));
    }
}

/// Write access to one table.
pub struct TableMut<'a, K, V> {
    writer: RecentWriter<'a>,
    id_of: fn(K) -> u128,
    pack: fn(V) -> StoredValue,
}

impl<K, V> TableMut<'_, K, V> {
    pub fn set(self, key: K, value: V) {
        let now = self.writer.now;
        self.set_since(key, value, now);
    }

    /// Like `set`, but the record counts against the per-store limit of `owner`, if there is one.
    pub fn set_for(self, owner: Option<Owner>, key: K, value: V) {
        let Some(owner) = owner else { return self.set(key, value) };
        let id = (self.id_of)(key);
        let at = self.writer.now;
        let value = Arc::new(StoredValue::Owned(owner, Box::new((self.pack)(value))));
        self.writer.replace(id, Some(Recent { id, at, value }));
    }

    /// Like `set`, but the record's age, which decides its eviction, counts from `at` instead of now.
    pub fn set_since(self, key: K, value: V, at: ClusterTime) {
        let id = (self.id_of)(key);
        self.writer.replace(id, Some(Recent { id, at, value: Arc::new((self.pack)(value)) }));
    }

    pub fn remove(self, key: K) {
        self.writer.replace((self.id_of)(key), None);
    }
}
