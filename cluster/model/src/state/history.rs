//! Reads records that are either in memory or in the archive, whose newest records (the *tail*) are in memory too.
//!
//! The model does no I/O. A [`History`] therefore records each id that may be on disk. Its caller fetches those and reads again.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Deref;

use super::{Body, StoredHold};
use crate::collections::btree::map_of;
use crate::dedup::StoredOutcome;
use crate::tables::{Hold, Order, Transfer, holds};
use crate::{
    ArchiveId, ArchivedRecord, HoldId, HoldView, Inventory, Key, OrderId, OrderQuery, OrderView, Reference,
    ReferenceKey, RerouteSearches, Seq, TransferFilter, TransferId, TransferView,
};

/// The results of archive look-ups. `None` means that the archive does not have the id.
pub type Fetched = BTreeMap<ArchiveId, Option<ArchivedRecord>>;

/// The inventory plus records that were fetched from the archive. Results are valid only if [`Self::into_missing`] is empty.
pub struct History<'a> {
    inventory: &'a Inventory,
    fetched: &'a Fetched,
    missing: RefCell<Vec<ArchiveId>>,
}

impl Deref for History<'_> {
    type Target = Inventory;

    fn deref(&self) -> &Inventory {
        self.inventory
    }
}

impl Inventory {
    /// A view of this state and the `fetched` archived records.
    #[must_use]
    pub fn history<'a>(&'a self, fetched: &'a Fetched) -> History<'a> {
        History { inventory: self, fetched, missing: RefCell::default() }
    }

    /// The cursors and ids of the first `limit` orders after `after` that may have `reference`, from the order table and the archive tail.
    /// Matches by hash need verifying, and the caller finds older orders in the archive's index.
    #[must_use]
    pub fn orders_with_reference(
        &self,
        reference: &Reference,
        after: u64,
        limit: usize,
    ) -> BTreeMap<u64, OrderId> {
        let from = ReferenceKey::new(reference, after);
        let recent = self.orders.with_reference_after(reference, after).take(limit);
        let recent = recent.map(|(cursor, ix)| (cursor, self.orders.get(ix).id));
        let tail = self.archive.after(Seq(0)).filter_map(ArchivedRecord::reference);
        let tail = tail.filter(|(key, _)| key.hash == from.hash && key.cursor > after);
        let all: BTreeMap<u64, OrderId> = map_of(recent.chain(tail.map(|(key, order)| (key.cursor, order))));
        all.into_iter().take(limit).collect()
    }
}

impl History<'_> {
    /// The ids that were read but must first be fetched from the archive.
    #[must_use]
    pub fn into_missing(self) -> Vec<ArchiveId> {
        self.missing.into_inner()
    }

    /// Looks up a hold.
    #[must_use]
    pub fn hold(&self, hold: HoldId) -> Option<HoldView> {
        self.inventory.hold(hold).or_else(|| match self.archived(ArchiveId::Hold(hold))? {
            Body::Hold(stored) | Body::Order(_, stored) => Some(self.view_of_hold(stored)),
            Body::Transfer(_) | Body::Key(_) | Body::Event(_) => None,
        })
    }

    /// Looks up an order.
    #[must_use]
    pub fn order(&self, order: OrderId) -> Option<OrderView> {
        self.order_if(order, |_, _| true)
    }

    /// Looks up an order if it matches `query` and has this list cursor. The cursor tells apart orders that reuse a trimmed id.
    #[must_use]
    pub fn order_at(&self, cursor: u64, order: OrderId, query: &OrderQuery<'_>) -> Option<OrderView> {
        let matches = self.order_test(query);
        self.order_if(order, |order, hold| {
            order.made_seq == cursor && matches(order, hold, &mut RerouteSearches::default())
        })
    }

    /// Those of `orders` that match `query`, each with its list cursor.
    #[must_use]
    pub fn matching_orders(&self, orders: &[OrderId], query: &OrderQuery<'_>) -> Vec<(u64, OrderId)> {
        let matches = self.order_test(query);
        let select = |order: &Order, hold: &Hold| {
            matches(order, hold, &mut RerouteSearches::default()).then_some((order.made_seq, order.id))
        };
        let look_up = |&id: &OrderId| {
            if let Some(order) = self.order_record(id) {
                return select(order, self.hold_record(order.hold)?);
            }
            let Body::Order(order, stored) = self.archived(ArchiveId::Order(id))? else { return None };
            select(&order, &stored.hold)
        };
        orders.iter().filter_map(look_up).collect()
    }

    /// Those of `transfers` that match `filter`, each with its list cursor.
    #[must_use]
    pub fn matching_transfers(
        &self,
        transfers: &[TransferId],
        filter: &TransferFilter<'_>,
    ) -> Vec<(u64, TransferView)> {
        let matches = self.transfer_test(filter);
        let select = |transfer: &Transfer| {
            matches(transfer).then(|| (transfer.made_seq, self.transfer_view(transfer)))
        };
        let look_up = |&id: &TransferId| {
            if let Some(transfer) = self.transfer_record(id) {
                return select(transfer);
            }
            let Body::Transfer(transfer) = self.archived(ArchiveId::Transfer(id))? else { return None };
            select(&transfer)
        };
        transfers.iter().filter_map(look_up).collect()
    }

    /// The units of an item or a kit in an order, on each row that has any.
    #[must_use]
    pub fn units_in_order(&self, order: OrderId, item: &crate::ItemId) -> Vec<crate::ItemUnits> {
        if let Some(order) = self.order_record(order) {
            let hold = self.hold_record(order.hold).expect("an order keeps its hold");
            return self.item_units(order, hold, item);
        }
        let Some(Body::Order(order, stored)) = self.archived(ArchiveId::Order(order)) else {
            return Vec::new();
        };
        self.item_units(&order, &stored.hold, item)
    }

    /// The order that the movement `seq` was reported for, if the movement does not name it, as when the order could not take the goods.
    /// The link is stored in a marker, which is an entry in the store events' dedup table.
    #[must_use]
    pub fn order_of_sale(&self, seq: Seq) -> Option<OrderId> {
        let marker = self.event_outcome(crate::wire::key::filed_record_id(seq))?;
        if let ArchiveId::Order(order) = marker.refers_to()? { Some(order) } else { None }
    }

    /// Looks up an order in memory or in the archive, and builds its view only if it `matches`.
    fn order_if(&self, order: OrderId, matches: impl Fn(&Order, &Hold) -> bool) -> Option<OrderView> {
        if let Some(order) = self.order_record(order) {
            return matches(order, self.hold_record(order.hold)?).then(|| self.order_view(order));
        }
        let Body::Order(order, stored) = self.archived(ArchiveId::Order(order))? else { return None };
        matches(&order, &stored.hold).then(|| {
            let hold = holds::view(&stored.hold, stored.block_reason, &self.clock, |row| self.row_key(row));
            self.with_stopped_units(order.view(hold, self.rules()), &order, &stored.hold)
        })
    }

    /// Looks up a transfer.
    #[must_use]
    pub fn transfer(&self, transfer: TransferId) -> Option<TransferView> {
        self.inventory.transfer(transfer).or_else(|| {
            let Body::Transfer(transfer) = self.archived(ArchiveId::Transfer(transfer))? else { return None };
            Some(self.transfer_view(&transfer))
        })
    }

    /// Whether `key` is still remembered, in memory or in the archive. The request that it was stored with is not compared.
    #[must_use]
    pub fn has_idempotency_key(&self, key: Key) -> bool {
        self.inventory.has_idempotency_key(key)
            || matches!(self.archived(ArchiveId::Key(key.id)), Some(Body::Key(record)) if self.now().since(record.at) <= self.config.key_window_ms)
    }

    /// The stored outcome of a store event or a marker, if it is known.
    pub(super) fn event_outcome(&self, id: u128) -> Option<StoredOutcome> {
        if let Some(record) = self.events.find(id) {
            return Some(record.outcome.clone());
        }
        let Body::Event(record) = self.archived(ArchiveId::Event(id))? else { return None };
        Some(record.outcome)
    }

    fn view_of_hold(&self, StoredHold { hold, block_reason, .. }: StoredHold) -> HoldView {
        holds::view(&hold, block_reason, &self.clock, |row| self.row_key(row))
    }

    /// Decodes a record from the archive tail or from `fetched`. If it may be on disk and was not fetched, adds its id to `missing`.
    fn archived(&self, id: ArchiveId) -> Option<Body> {
        let bounds = self.archive.bounds();
        let record = match (self.archive.find(id), self.fetched.get(&id)) {
            (Some(record), _) => record,
            (None, Some(fetched)) => fetched.as_ref().filter(|record| record.position >= bounds.start)?,
            (None, None) => {
                let has_records_on_disk = bounds.start <= bounds.covered;
                if has_records_on_disk && !self.archive.is_newer_than_all(id) {
                    self.missing.borrow_mut().push(id);
                }
                return None;
            }
        };
        Body::of(record, self.rows.slot_count())
    }
}
