//! The reads with which a node keeps a device's copy of one store current. None depends on the number of stores.
//!
//! A store's *roster* lists every row that it has ever had. A row's position there never changes, so it serves as a cursor.

use crate::tables::Hold;
use crate::{
    CatalogItem, HoldId, HoldKind, HoldView, Inventory, ItemId, OrderId, OrderView, Scan, StoreId,
    TransferId, TransferStatus, TransferView,
};

impl Inventory {
    /// The number of a store's rows.
    #[must_use]
    pub fn store_row_count(&self, store: &StoreId) -> usize {
        self.slots_in_store(store).len()
    }

    /// Examines `limit` of the store's rows from position `from`, and returns the items of those that changed after record `since`, each
    /// with whether the row has committed units. Also returns the position at which to continue, if any.
    #[must_use]
    pub fn rows_changed_since(
        &self,
        store: &StoreId,
        since: crate::Seq,
        from: usize,
        limit: usize,
    ) -> (Vec<(ItemId, bool)>, Option<usize>) {
        let roster = self.stores.find(store.as_str()).map_or_default(|store| self.rows.roster(store));
        let changed =
            roster.iter().skip(from).take(limit).filter(|&&ix| self.rows.get(ix).last_seq > since.0);
        let items = changed.map(|&ix| (self.item_on(ix).clone(), self.extras.get(ix).committed > 0));
        (items.collect(), Some(from + limit).filter(|&next| next < roster.len()))
    }

    /// An order, if it has committed units in `store`.
    #[must_use]
    pub fn order_to_fulfil(&self, store: &StoreId, id: OrderId) -> Option<OrderView> {
        let order = self.order_record(id)?;
        let hold = self.hold_record(order.hold)?;
        (order.is_cleared_to_leave() && self.reserves_in(store, hold)).then(|| self.order_view(order))
    }

    /// A hold, if it blocks units in `store`.
    #[must_use]
    pub fn open_block(&self, store: &StoreId, id: HoldId) -> Option<HoldView> {
        let hold = self.hold_record(id)?;
        (hold.kind == HoldKind::Block && self.reserves_in(store, hold)).then(|| self.hold_view(hold))
    }

    /// Whether a hold is a block, or may have been one because it is no longer in memory.
    #[must_use]
    pub fn may_be_block(&self, id: HoldId) -> bool {
        self.hold_record(id).is_none_or(|hold| hold.kind == HoldKind::Block)
    }

    /// A transfer and its cursor in [`Self::scan_transfers`], if it has goods in transit to `store`.
    #[must_use]
    pub fn transfer_to(&self, store: &StoreId, id: TransferId) -> Option<(u64, TransferView)> {
        let transfer = self.transfer_record(id)?;
        let view = self.transfer_view(transfer);
        let is_in_transit = view.status == TransferStatus::Shipped && !view.is_request();
        (is_in_transit && view.to == *store).then_some((transfer.made_seq, view))
    }

    /// The item and the stock on hand of every row that a store has ever had, oldest first, from the position `from` on.
    pub fn past_and_present_rows(
        &self,
        store: &StoreId,
        from: usize,
    ) -> impl Iterator<Item = (&ItemId, i64)> + use<'_> {
        let roster = self.stores.find(store.as_str()).map_or_default(|store| self.rows.roster(store));
        roster.iter().skip(from).map(|&slot| (self.item_on(slot), self.rows.get(slot).on_hand()))
    }

    /// Like [`Self::past_and_present_rows`], with the units that other stores have shipped to each row and that have not arrived. Those
    /// include blocked ones.
    pub fn rows_with_shipments(
        &self,
        store: &StoreId,
        from: usize,
    ) -> impl Iterator<Item = (&ItemId, i64, i64)> + use<'_> {
        let roster = self.stores.find(store.as_str()).map_or_default(|store| self.rows.roster(store));
        roster.iter().skip(from).map(|&row| {
            let open = (self.transfers.in_transit_on(row) > 0).then(|| self.open_transfers_on(row));
            let open = open.into_iter().flatten().map(|ix| self.transfers.get(ix));
            let shipped = open.filter(|transfer| transfer.to == row && !transfer.is_delivery());
            let shipped =
                shipped.fold(0, |sum: i64, transfer| sum.saturating_add_unsigned(transfer.in_transit()));
            (self.item_on(row), self.rows.get(row).on_hand(), shipped)
        })
    }

    /// The stores that have a record or have ever had a row, in no particular order.
    pub fn past_and_present_stores(&self) -> impl Iterator<Item = &StoreId> {
        let stores = (0_u32..).take(self.stores.len()).map(|ix| (ix, self.stores.text(ix)));
        stores
            .filter(|&(ix, store)| !self.rows.roster(ix).is_empty() || self.store_record(store).is_some())
            .map(|(_, store)| store)
    }

    fn reserves_in(&self, store: &StoreId, hold: &Hold) -> bool {
        hold.reserved_lines().any(|(row, _)| self.store_of(row) == store)
    }

    /// A counter of the catalog's changes, from model version 8 on.
    #[must_use]
    pub fn catalog_revision(&self) -> u64 {
        self.catalog.revisions.latest()
    }

    /// The catalog entries among the `limit` slots that follow the slot `after`.
    #[must_use]
    pub fn scan_catalog(&self, after: Option<u64>, limit: usize) -> Scan<CatalogItem> {
        let start = after.map_or(0, |after| after.saturating_add(1));
        let end = start.saturating_add(limit.max(1) as u64).min(self.catalog.slot_count());
        let entry = |slot| Some((slot, self.catalog.entry(u32::try_from(slot).ok()?)?.view()?));
        Scan::new(
            (start..end).filter_map(entry).collect(),
            (end < self.catalog.slot_count()).then(|| end - 1),
        )
    }

    /// The items whose entries were put or deleted after `revision`, each with the revision of its last change, in that order.
    pub fn catalog_changes(&self, revision: u64) -> impl Iterator<Item = (u64, ItemId)> {
        let changes = self.catalog.revisions.after(revision);
        changes.filter_map(|(revision, slot)| Some((revision, self.catalog.entry(slot)?.item())))
    }
}
