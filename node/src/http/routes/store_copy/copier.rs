//! Reads from the state what a store's copy lacks. Each call does a bounded amount of work, because it holds the state's lock.

use std::collections::HashMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::slice;
use std::str::FromStr;

use holdfast_api::{CopyPart, Problem, Stocktake};
use holdfast_model::{
    CatalogItem, HoldFilter, HoldId, HoldKind, HoldView, Inventory, ItemId, OrderId, OrderQuery,
    OrderSelection, OrderView, RowFilter, RowView, ScaleLabel, Scan, TransferFilter, TransferId,
    TransferStatus, TransferView,
};

use super::position::{List, Load, Position, Selection, invalid_token};
use super::touched::{Id, Touched};
use crate::http::routes::stocktakes;

/// The records, or lines of records, that one call reads. As many rows take a fifth of a second at 1 Mbit/s.
pub const STEP_RECORDS: usize = 1000;

/// The contents of one line of the stream.
#[derive(Default)]
pub struct Batch {
    pub rows: Changes<RowView, ItemId>,
    pub items: Changes<CatalogItem, ItemId>,
    pub orders: Changes<OrderView, OrderId>,
    pub transfers: Changes<(u64, TransferView), TransferId>,
    pub blocks: Changes<HoldView, HoldId>,
    pub stocktakes: Option<Vec<Stocktake>>,
    pub catalog_digest: Option<u128>,
    pub scale_labels: Vec<ScaleLabel>,
    pub requests_changed: bool,
    pub store_changed: bool,
}

/// The records to put into one list, and the ids to remove from it.
pub struct Changes<T, Id> {
    pub put: Vec<T>,
    pub removed: Vec<Id>,
}

impl<T, Id> Default for Changes<T, Id> {
    fn default() -> Self {
        Self { put: Vec::new(), removed: Vec::new() }
    }
}

impl<T, Id> Changes<T, Id> {
    fn set(&mut self, id: Id, record: Option<T>) {
        match record {
            Some(record) => self.put.push(record),
            None => self.removed.push(id),
        }
    }

    fn len(&self) -> usize {
        self.put.len() + self.removed.len()
    }
}

impl Batch {
    /// The number of records and of their lines, which is 0 if there is nothing to send.
    pub fn weight(&self) -> usize {
        let holds = self.orders.put.iter().map(|order| &order.hold).chain(&self.blocks.put);
        let lists =
            [self.rows.len(), self.items.len(), self.orders.len(), self.transfers.len(), self.blocks.len()];
        holds.map(|hold| hold.lines.len()).chain(lists).sum::<usize>()
            + self.stocktakes.as_ref().map_or(0, |stocktakes| 1 + stocktakes.len())
            + usize::from(self.catalog_digest.is_some() || self.requests_changed || self.store_changed)
    }
}

/// The progress of reading the records that a run of the ledger has touched.
#[derive(Default)]
pub struct Refresh {
    pub touched: Touched,
    /// Whether no further ledger records are waiting.
    pub is_current: bool,
    /// The ledger records up to this one are being skipped, so a row cannot wait for one of them.
    pub skipped_through: u64,
    /// The number of records and lines that have been read.
    pub work: usize,
    /// How many of the touched ids have been read.
    done: usize,
    /// The cursor within the queue that is being read.
    queue_after: Option<u64>,
}

pub struct Copier {
    pub selection: Selection,
    pub position: Position,
    catalog_digest: Option<u128>,
    /// For each open order that this stream has sent, a hash of what it was waiting for.
    backorders: HashMap<OrderId, u64>,
}

impl Copier {
    pub fn new(selection: Selection, position: Position) -> Self {
        Self { selection, position, catalog_digest: None, backorders: HashMap::new() }
    }

    /// Reads the next page of the first load, which has at most `limit` records.
    pub fn load(&mut self, inventory: &Inventory, limit: usize) -> Result<Batch, Problem> {
        let (store, mut batch) = (&self.selection.store, Batch::default());
        let Some(Load(list, mut cursor)) = self.position.load.take() else { return Ok(batch) };
        match list {
            List::Rows => {
                let all = RowFilter::default();
                batch.rows.put = page(&mut cursor, |after| inventory.scan_rows(store, &all, after, limit))?;
            }
            List::Items => {
                batch.items.put =
                    page(&mut cursor, |after| inventory.scan_store_catalog(store, after, limit))?;
            }
            List::Catalog => {
                batch.items.put = page(&mut cursor, |after| inventory.scan_catalog(after, limit))?;
            }
            List::Orders => {
                batch.orders.put =
                    page(&mut cursor, |after| self.scan_orders(inventory, None, after, limit))?;
                batch.orders.put.iter().for_each(|order| _ = self.note_backorders(order));
            }
            List::Transfers => {
                batch.transfers.put = page(&mut cursor, |after| {
                    let Scan { items, resume, .. } = self.scan_transfers(inventory, after, limit);
                    Scan::new(items.into_iter().map(|item| (item.0, item)).collect(), resume)
                })?;
            }
            List::Blocks => {
                let mut filter = HoldFilter::default();
                (filter.stores, filter.kind) = (Some(slice::from_ref(store)), Some(HoldKind::Block));
                batch.blocks.put = page(&mut cursor, |after| inventory.scan_holds(&filter, after, limit))?;
            }
        }
        self.position.load = if cursor.is_some() {
            Some(Load(list, cursor))
        } else {
            Load::after(Some(list), &self.selection)
        };
        Ok(batch)
    }

    /// Whether the catalog or the stocktakes have changed. Neither writes to the ledger.
    pub fn has_unlogged_changes(&self, inventory: &Inventory) -> bool {
        self.has_catalog_changes(inventory) || self.stocktakes_digest(inventory) != self.position.stocktakes
    }

    fn has_catalog_changes(&self, inventory: &Inventory) -> bool {
        (self.selection.has(CopyPart::Items) || self.selection.has(CopyPart::Catalog))
            && (self.catalog_digest != Some(inventory.catalog_digest())
                || inventory.catalog_revision() > self.position.catalog_revision)
    }

    fn stocktakes_digest(&self, inventory: &Inventory) -> Option<u128> {
        self.selection.has(CopyPart::Stocktakes).then(|| inventory.stocktakes_digest(&self.selection.store))
    }

    /// Reads the stocktakes if they have changed, and the next changes of the catalog. Returns whether those were its last.
    pub fn read_unlogged(&mut self, inventory: &Inventory, batch: &mut Batch) -> bool {
        let (store, digest) = (&self.selection.store, self.stocktakes_digest(inventory));
        if std::mem::replace(&mut self.position.stocktakes, digest) != digest {
            batch.stocktakes = Some(stocktakes::of_store(inventory, store));
        }
        if !self.has_catalog_changes(inventory) {
            return true;
        }
        for (revision, item) in inventory.catalog_changes(self.position.catalog_revision).take(STEP_RECORDS) {
            self.position.catalog_revision = revision;
            let entry = inventory.catalog_item(&item);
            if entry.is_none()
                || self.selection.has(CopyPart::Catalog)
                || inventory.row(store, &item).is_some()
            {
                batch.items.set(item, entry);
            }
        }
        let is_current = self.position.catalog_revision >= inventory.catalog_revision();
        if is_current {
            self.catalog_digest = Some(inventory.catalog_digest());
            batch.catalog_digest = self.catalog_digest;
            batch.scale_labels = inventory.scale_labels().to_vec();
        }
        is_current
    }

    /// Reads some of the records that the ledger has touched up to the position's cursor. Returns whether they were the last.
    pub fn refresh(&mut self, inventory: &Inventory, refresh: &mut Refresh, batch: &mut Batch) -> bool {
        let limit = refresh.work + STEP_RECORDS;
        while refresh.work < limit {
            let Some(id) = refresh.touched.get(refresh.done) else { return true };
            refresh.work += 1 + self.read(inventory, id, refresh, batch);
            refresh.done += usize::from(refresh.queue_after.is_none());
        }
        false
    }

    /// Returns the number of lines that it has read.
    fn read(&mut self, inventory: &Inventory, id: Id, refresh: &mut Refresh, batch: &mut Batch) -> usize {
        let (store, has) = (&self.selection.store, |part| self.selection.has(part));
        match id {
            Id::Row(item) => {
                let row = inventory.row(store, &item);
                row.iter().for_each(|row| refresh.touched.add_if_short(row));
                if row.is_none() && has(CopyPart::Items) {
                    batch.items.removed.push(item.clone());
                }
                // A catch-up sends each row once, with its last movement.
                let comes_later = !refresh.is_current
                    && row.as_ref().is_some_and(|row| {
                        row.last_seq.0 > self.position.cursor.seq.max(refresh.skipped_through)
                    });
                if has(CopyPart::Rows) && (row.is_none() || !has(CopyPart::Movements)) && !comes_later {
                    batch.rows.set(item, row);
                }
            }
            Id::Entry(item) if has(CopyPart::Items) && inventory.row(store, &item).is_some() => {
                batch.items.put.extend(inventory.catalog_item(&item));
            }
            Id::Transfer(id) if has(CopyPart::Transfers) => {
                batch.transfers.set(id, inventory.transfer_to(store, id));
            }
            Id::BlockedShipment(seq) => {
                for (_, view) in self.scan_transfers(inventory, seq.checked_sub(1), 1).items {
                    refresh.touched.insert(Id::Transfer(view.transfer));
                }
            }
            Id::Store => batch.store_changed = true,
            Id::Hold(id) if inventory.transfer(id.as_request()).is_some() => {
                batch.requests_changed = has(CopyPart::Transfers);
            }
            Id::Hold(id) if has(CopyPart::Blocks) && inventory.may_be_block(id) => {
                let block = inventory.open_block(store, id);
                let lines = block.as_ref().map_or(0, |block| block.lines.len());
                batch.blocks.set(id, block);
                return lines;
            }
            Id::Order(id) if has(CopyPart::Orders) => return self.read_order(inventory, id, refresh, batch),
            Id::Queue(item) if has(CopyPart::Orders) => {
                return self.read_queue(inventory, &item, refresh, batch);
            }
            Id::Entry(_) | Id::Transfer(_) | Id::Hold(_) | Id::Order(_) | Id::Queue(_) => {}
        }
        0
    }

    fn read_order(
        &mut self,
        inventory: &Inventory,
        id: OrderId,
        refresh: &mut Refresh,
        batch: &mut Batch,
    ) -> usize {
        let store = &self.selection.store;
        let Some(order) = inventory.order_to_fulfil(store, id) else {
            self.backorders.remove(&id);
            batch.orders.removed.push(id);
            return 0;
        };
        // A pick takes goods from other orders, without a movement.
        let own_lines = order.hold.lines.iter().filter(|line| line.row.store == *store);
        for row in own_lines.filter_map(|line| inventory.row(store, &line.row.item)) {
            refresh.touched.add_if_short(&row);
        }
        self.note_backorders(&order);
        let lines = order.hold.lines.len();
        batch.orders.put.push(order);
        lines
    }

    fn read_queue(
        &mut self,
        inventory: &Inventory,
        item: &ItemId,
        refresh: &mut Refresh,
        batch: &mut Batch,
    ) -> usize {
        let part = self.scan_orders(inventory, Some(item), refresh.queue_after, STEP_RECORDS);
        refresh.queue_after = part.resume;
        let lines = part.items.iter().map(|(_, order)| order.hold.lines.len()).sum();
        for (_, order) in part.items {
            // A touched order is read on its own, and one line must not both put and remove it.
            if !refresh.touched.has(&Id::Order(order.order)) && self.note_backorders(&order) {
                batch.orders.put.push(order);
            }
        }
        if part.resume.is_some() { STEP_RECORDS } else { lines }
    }

    fn scan_transfers(&self, inventory: &Inventory, after: Option<u64>, limit: usize) -> Scan<TransferView> {
        let mut filter = TransferFilter::default();
        (filter.to, filter.status) = (Some(&self.selection.store), Some(TransferStatus::Shipped));
        inventory.scan_transfers(&filter, after, limit)
    }

    fn scan_orders(
        &self,
        inventory: &Inventory,
        item: Option<&ItemId>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<OrderView> {
        let mut query = OrderQuery::default();
        (query.stores, query.item) = (Some(slice::from_ref(&self.selection.store)), item);
        query.selection = OrderSelection::AwaitingFulfillment;
        inventory.scan_orders(&query, after, limit)
    }

    /// Records what an order waits for in the store. Returns false if the device is known to have that already.
    fn note_backorders(&mut self, order: &OrderView) -> bool {
        let mut hasher = DefaultHasher::new();
        let all = order.detail.iter().flat_map(|detail| &detail.backorders);
        for waiting in all.filter(|waiting| waiting.row.store == self.selection.store) {
            (&waiting.row.item, waiting.qty, waiting.expected_at.map(|at| at.0)).hash(&mut hasher);
        }
        self.backorders.insert(order.order, hasher.finish()) != Some(hasher.finish())
    }
}

/// Reads the records after `cursor`, and advances it. It is `None` at both ends of the list.
fn page<T, C: FromStr + ToString>(
    cursor: &mut Option<String>,
    scan: impl FnOnce(Option<C>) -> Scan<T, C>,
) -> Result<Vec<T>, Problem> {
    let part = scan(cursor.as_deref().map(str::parse).transpose().map_err(|_| invalid_token())?);
    *cursor = part.resume.as_ref().map(C::to_string);
    Ok(part.items.into_iter().map(|(_, record)| record).collect())
}
