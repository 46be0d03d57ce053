//! Checks that a snapshot would load, without building a second state. A replica calls it for every snapshot that it writes.
//!
//! The chunks pass through the restorer, so the rules are those of a load. Of the large tables only the ids and the digest are kept.

use uuid::Uuid;

use super::large_tables::{HoldLink, LargeTables};
use super::restore::{Restorer, check, check_digest};
use crate::collections::interner::hash_of;
use crate::collections::slab::{Identified, Slab};
use crate::dedup::DedupRecord;
use crate::tables::catalog::{CatalogEntry, EntryContent};
use crate::tables::digest::Sums;
use crate::tables::holds::terms::HoldTerms;
use crate::tables::orders::OrderTags;
use crate::tables::rows::RowNames;
use crate::tables::stocktakes::StocktakeRecord;
use crate::tables::timeline::RowTimes;
use crate::tables::{DigestKind, Hold, Order, Row, RowSlot, Transfer};
use crate::{
    Frozen, HoldId, HoldKind, Inventory, ItemId, OrderId, OrderStatus, Piece, RestoreError, Seq, StocktakeId,
    TransferId,
};

impl Frozen {
    /// Checks that [`Inventory::restore`] would rebuild this state from `chunks`, in a fraction of the memory.
    /// It also fails if the chunks are those of another state.
    pub fn check_snapshot(&self, chunks: impl Iterator<Item = Vec<u8>>) -> Result<(), RestoreError> {
        let pieces = chunks.map(|chunk| Piece::read(&chunk));
        let (header, Restorer { mut inventory, mut tables, rows_digest, .. }) =
            Restorer::read(pieces, TableSummary::sized_for(self))?;
        // The digest of a row's extras needs the row, which `inventory` does not have. So take them out, and hash them here.
        for (row, extra) in std::mem::take(&mut inventory.extras).iter() {
            let digest = extra.digest(tables.names(&inventory, row));
            add(&mut tables.sums.stock, digest);
        }
        add(&mut tables.sums.stock, rows_digest);
        let sums = inventory.freeze().recomputed_with(tables.finish()?);
        check(inventory.digest() == self.digest(), "the header")?;
        check_digest(self, sums, &header)
    }
}

/// The ids of the large tables' records, and their part of the digest.
#[derive(Default)]
struct TableSummary {
    sums: Sums,
    /// The store and the item of each row slot.
    rows: Vec<(u32, u32)>,
    timed_rows: Vec<RowSlot>,
    holds: Slab<(Uuid, HoldLink)>,
    /// Whether each transfer has a detail.
    transfers: Slab<(Uuid, bool)>,
    orders: Slab<(Uuid, ())>,
    keys: Vec<u128>,
    events: Vec<u128>,
    catalog: Vec<u128>,
}

impl<T> Identified for (Uuid, T) {
    fn uuid(&self) -> Uuid {
        self.0
    }
}

impl TableSummary {
    /// An empty summary with capacity for the tables of `state`.
    fn sized_for(state: &Frozen) -> Self {
        let ids = |count: u64| Vec::with_capacity(usize::try_from(count).unwrap_or_default());
        Self {
            rows: Vec::with_capacity(state.rows.len()),
            keys: ids(state.keys.len()),
            events: ids(state.events.len()),
            catalog: Vec::with_capacity(state.catalog.len()),
            ..Self::default()
        }
    }

    /// The hashes of a row's store id and item id, which the digests of the records on that row include.
    fn names(&self, at: &Inventory, row: RowSlot) -> RowNames {
        let (store, item) = self.rows[row.index()];
        RowNames { store: at.stores.hash(store), item: at.items.hash(item) }
    }

    /// Checks for duplicate ids, which the `add` methods do not all detect, and returns the accumulated digests.
    fn finish(self) -> Result<Sums, RestoreError> {
        check(are_distinct(self.rows), "a row")?;
        check(are_distinct(self.timed_rows), "a row's timeline record")?;
        check(are_distinct(self.keys) && are_distinct(self.events), "a dedup record")?;
        check(are_distinct(self.catalog), "a catalog entry")?;
        Ok(self.sums)
    }
}

// Fields that are stored apart from their record are also hashed separately. So setting one on a blank record with the same id changes the
// digest by as much as on the real record, which need not be kept.
impl LargeTables for TableSummary {
    fn add_row(&mut self, _hash: u64, row: Row) {
        self.rows.push((row.store, row.item));
    }

    fn add_row_times(&mut self, at: &mut Inventory, row: RowSlot, times: RowTimes) -> bool {
        let digest = times.digest(self.names(at, row));
        add(&mut self.sums.keys, digest);
        self.timed_rows.push(row);
        true
    }

    fn add_hold(&mut self, at: &mut Inventory, hold: Hold) -> bool {
        let digest = hold.digest(|row| self.names(at, row));
        add(&mut self.sums.holds, digest);
        insert_new(&mut self.holds, hold.id.uuid(), HoldLink::of(&hold))
    }

    fn hold(&self, _: &Inventory, id: HoldId) -> Option<HoldLink> {
        self.holds.find(id.uuid()).map(|ix| self.holds.get(ix).1)
    }

    fn complete_hold(&mut self, _: &mut Inventory, id: HoldId, kind: HoldKind) -> bool {
        add(&mut self.sums.holds, Hold::kind_digest(id, kind));
        self.holds.find(id.uuid()).map(|ix| self.holds.get_mut(ix).1.kind = kind).is_some()
    }

    fn set_hold_terms(&mut self, _: &mut Inventory, id: HoldId, terms: HoldTerms) -> bool {
        add(&mut self.sums.holds, terms.digest(id));
        self.holds.find(id.uuid()).is_some()
    }

    fn force_hold(&mut self, _: &mut Inventory, id: HoldId) -> bool {
        add(&mut self.sums.holds, Hold::forced_digest(id));
        self.holds.find(id.uuid()).is_some()
    }

    fn add_transfer(&mut self, at: &mut Inventory, transfer: Transfer) -> bool {
        let digest = transfer.digest(|row| self.names(at, row));
        add(&mut self.sums.transfers, digest);
        insert_new(&mut self.transfers, transfer.id.uuid(), false)
    }

    /// Adds the change in digest that `set` causes. It measures that on a blank transfer, because the real one was not kept.
    fn complete_transfer(
        &mut self,
        _: &mut Inventory,
        id: TransferId,
        set: impl FnOnce(&mut Transfer),
    ) -> bool {
        let Some(ix) = self.transfers.find(id.uuid()) else { return false };
        let (_, has_detail) = self.transfers.get_mut(ix);
        let names = |_| RowNames { store: 0, item: 0 };
        let mut blank = Transfer::shipped((id, 0), (RowSlot::default(), RowSlot::default()), 0, Seq(0));
        blank.detail = has_detail.then(Box::default);
        let before = blank.digest(names);
        set(&mut blank);
        *has_detail = blank.detail.is_some();
        add(&mut self.sums.transfers, blank.digest(names).wrapping_sub(before));
        true
    }

    fn add_order(&mut self, _: &mut Inventory, order: Order) -> bool {
        add(&mut self.sums.orders, order.digest());
        insert_new(&mut self.orders, order.id.uuid(), ())
    }

    /// Adds the change in digest that `set` causes. It measures that on a blank order, because the real one was not kept.
    fn complete_order(&mut self, _: &mut Inventory, id: OrderId, set: impl FnOnce(&mut Order)) -> bool {
        let mut blank = Order {
            id,
            content: 0,
            reference: None,
            hold: HoldId::from_uuid(Uuid::nil()),
            status: OrderStatus::Placed,
            payments: Vec::new(),
            made_seq: 0,
            status_seq: 0,
            ended_at: None,
            detail: None,
            extension: None,
            tagged: OrderTags::default(),
        };
        let before = blank.digest();
        set(&mut blank);
        add(&mut self.sums.orders, blank.digest().wrapping_sub(before));
        self.orders.find(id.uuid()).is_some()
    }

    fn add_key(&mut self, _: &mut Inventory, record: DedupRecord) -> bool {
        add(&mut self.sums.keys, record.digest(DigestKind::Key));
        self.keys.push(record.id);
        true
    }

    fn add_event(&mut self, _: &mut Inventory, record: DedupRecord) -> bool {
        add(&mut self.sums.keys, record.digest(DigestKind::Event));
        self.events.push(record.id);
        true
    }

    fn add_stocktake_record(&mut self, at: &mut Inventory, id: StocktakeId, record: StocktakeRecord) -> bool {
        if matches!(record, StocktakeRecord::Header(_)) {
            return at.stocktakes.put(id, record);
        }
        add(&mut self.sums.registry, record.digest(id));
        at.stocktakes.get(id).is_some()
    }

    fn add_catalog_entry(&mut self, _: &mut Inventory, id: &ItemId, item: EntryContent<'_>) -> bool {
        add(&mut self.sums.registry, CatalogEntry::new(id, item).digest());
        self.catalog.push(hash_of(id.as_str()));
        true
    }
}

fn add(sum: &mut u128, digest: u128) {
    *sum = sum.wrapping_add(digest);
}

/// Inserts a record, or returns false if its id is already present.
fn insert_new<T: Clone>(table: &mut Slab<(Uuid, T)>, id: Uuid, value: T) -> bool {
    table.find(id).is_none().then(|| table.insert((id, value))).is_some()
}

fn are_distinct<T: Ord>(mut ids: Vec<T>) -> bool {
    ids.sort_unstable();
    ids.is_sorted_by(|one, next| one < next)
}
