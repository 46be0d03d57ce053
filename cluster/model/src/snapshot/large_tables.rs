//! Where the restorer puts the records of the largest tables. A load keeps them, and a check keeps only their ids and digests.

use crate::dedup::{DedupRecord, DedupTable};
use crate::tables::catalog::EntryContent;
use crate::tables::holds::terms::HoldTerms;
use crate::tables::rows::RowsBuilder;
use crate::tables::stocktakes::StocktakeRecord;
use crate::tables::timeline::RowTimes;
use crate::tables::{Hold, Order, Row, RowSlot, Transfer};
use crate::{HoldId, HoldKind, Inventory, ItemId, OrderId, StocktakeId, TransferId};

/// The destination of records that the restorer has validated. `at` is the state that is being restored.
///
/// An `add` method returns false for a duplicate, unless duplicates are detected after the last chunk. A `complete` method sets
/// fields that a snapshot stores apart from their record, and returns false if there is no such record.
pub(super) trait LargeTables {
    fn add_row(&mut self, hash: u64, row: Row);
    fn add_row_times(&mut self, at: &mut Inventory, row: RowSlot, times: RowTimes) -> bool;
    fn add_hold(&mut self, at: &mut Inventory, hold: Hold) -> bool;
    fn hold(&self, at: &Inventory, id: HoldId) -> Option<HoldLink>;
    fn complete_hold(&mut self, at: &mut Inventory, id: HoldId, kind: HoldKind) -> bool;
    fn set_hold_terms(&mut self, at: &mut Inventory, id: HoldId, terms: HoldTerms) -> bool;
    fn force_hold(&mut self, at: &mut Inventory, id: HoldId) -> bool;
    fn add_transfer(&mut self, at: &mut Inventory, transfer: Transfer) -> bool;
    fn complete_transfer(
        &mut self,
        at: &mut Inventory,
        id: TransferId,
        set: impl FnOnce(&mut Transfer),
    ) -> bool;
    fn add_order(&mut self, at: &mut Inventory, order: Order) -> bool;
    fn complete_order(&mut self, at: &mut Inventory, id: OrderId, set: impl FnOnce(&mut Order)) -> bool;
    fn add_key(&mut self, at: &mut Inventory, record: DedupRecord) -> bool;
    fn add_event(&mut self, at: &mut Inventory, record: DedupRecord) -> bool;
    fn add_catalog_entry(&mut self, at: &mut Inventory, id: &ItemId, item: EntryContent<'_>) -> bool;
    fn add_stocktake_record(&mut self, at: &mut Inventory, id: StocktakeId, record: StocktakeRecord) -> bool;
}

/// The fields of a hold against which later records are validated.
#[derive(Clone, Copy)]
pub(super) struct HoldLink {
    pub kind: HoldKind,
    /// The order whose current hold this is.
    pub retained_by: Option<OrderId>,
}

impl HoldLink {
    pub fn of(hold: &Hold) -> Self {
        Self { kind: hold.kind, retained_by: hold.order.filter(|_| hold.is_retained_by_order()) }
    }
}

/// Keeps every record. The rows join the state after the last chunk.
#[derive(Default)]
pub(super) struct FullTables {
    pub rows: RowsBuilder,
}

impl LargeTables for FullTables {
    #[inline]
    fn add_row(&mut self, hash: u64, row: Row) {
        self.rows.push(hash, row);
    }

    fn add_row_times(&mut self, at: &mut Inventory, row: RowSlot, times: RowTimes) -> bool {
        at.timeline.restore_row(row, times)
    }

    fn add_hold(&mut self, at: &mut Inventory, hold: Hold) -> bool {
        at.holds.find(hold.id).is_none().then(|| at.holds.insert(hold)).is_some()
    }

    fn hold(&self, at: &Inventory, id: HoldId) -> Option<HoldLink> {
        at.holds.find(id).map(|ix| HoldLink::of(at.holds.get(ix)))
    }

    fn complete_hold(&mut self, at: &mut Inventory, id: HoldId, kind: HoldKind) -> bool {
        at.holds.find(id).map(|ix| at.holds.change(ix, |hold| hold.kind = kind)).is_some()
    }

    fn set_hold_terms(&mut self, at: &mut Inventory, id: HoldId, terms: HoldTerms) -> bool {
        at.holds.find(id).map(|ix| at.holds.change(ix, |hold| hold.terms = terms)).is_some()
    }

    fn force_hold(&mut self, at: &mut Inventory, id: HoldId) -> bool {
        at.holds.find(id).map(|ix| at.holds.change(ix, |hold| hold.is_forced = true)).is_some()
    }

    fn add_transfer(&mut self, at: &mut Inventory, transfer: Transfer) -> bool {
        at.transfers.find(transfer.id).is_none().then(|| at.transfers.insert(transfer)).is_some()
    }

    fn complete_transfer(
        &mut self,
        at: &mut Inventory,
        id: TransferId,
        set: impl FnOnce(&mut Transfer),
    ) -> bool {
        at.transfers.find(id).map(|ix| at.transfers.change(ix, set)).is_some()
    }

    fn add_order(&mut self, at: &mut Inventory, order: Order) -> bool {
        at.orders.find(order.id).is_none().then(|| at.orders.insert(order)).is_some()
    }

    fn complete_order(&mut self, at: &mut Inventory, id: OrderId, set: impl FnOnce(&mut Order)) -> bool {
        at.orders.find(id).map(|ix| at.orders.change(ix, set)).is_some()
    }

    fn add_key(&mut self, at: &mut Inventory, record: DedupRecord) -> bool {
        push_new(&mut at.keys, record)
    }

    fn add_event(&mut self, at: &mut Inventory, record: DedupRecord) -> bool {
        push_new(&mut at.events, record)
    }

    fn add_stocktake_record(&mut self, at: &mut Inventory, id: StocktakeId, record: StocktakeRecord) -> bool {
        at.stocktakes.put(id, record)
    }

    fn add_catalog_entry(&mut self, at: &mut Inventory, id: &ItemId, item: EntryContent<'_>) -> bool {
        at.catalog.slot(id).is_none().then(|| at.catalog.set(id, item)).is_some()
    }
}

/// Appends a record, or returns false if its id is already present.
fn push_new(table: &mut DedupTable, record: DedupRecord) -> bool {
    table.find(record.id).is_none().then(|| table.push(record)).is_some()
}
