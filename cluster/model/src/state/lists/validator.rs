//! Detects whether a store's list may have changed, without reading it. The node validates its cached responses with this.

use std::collections::BTreeSet;

use crate::collections::slot::Slot;
use crate::tables::list_index::{ListIndex, Revision};
use crate::{Inventory, OrderView, StoreId};

/// A cache validator for one list. It is taken before the list is read, so a change during the read invalidates it too.
#[derive(Debug)]
pub struct ListValidator {
    model_version: u32,
    orders: Dependency,
    transfers: Dependency,
    short_rows: Dependency,
    has_deadline: bool,
    /// An order shows its stopped units, and the stop-sale of a kit changes no row.
    stopped_digest: u128,
}

/// The stores in which an index must not have changed since `revision`.
#[derive(Debug)]
struct Dependency {
    revision: Revision,
    stores: BTreeSet<StoreId>,
}

impl Dependency {
    fn on(index: &ListIndex<u64, impl Slot>, store: Option<&StoreId>) -> Self {
        Self { revision: index.revision(), stores: store.into_iter().cloned().collect() }
    }

    fn add(&mut self, store: &StoreId) {
        if !self.stores.contains(store) {
            self.stores.insert(store.clone());
        }
    }
}

impl ListValidator {
    /// Adds the dependencies of the listed `orders`: the oversold rows that determine their backorders, and the transfers that determine
    /// when those arrive. An order with a deadline shows its remaining time, so it makes the list uncacheable.
    pub fn add_orders<'a>(&mut self, orders: impl IntoIterator<Item = &'a OrderView>) {
        for order in orders {
            self.has_deadline |= order.hold.expires_at.is_some();
            for line in &order.hold.lines {
                self.short_rows.add(&line.row.store);
            }
            for waiting in order.detail.iter().flat_map(|detail| &detail.backorders) {
                self.transfers.add(&waiting.row.store);
            }
        }
    }

    /// The number of store ids in the validator, as a measure of its memory.
    #[must_use]
    pub fn store_count(&self) -> usize {
        self.orders.stores.len() + self.transfers.stores.len() + self.short_rows.stores.len()
    }
}

impl Inventory {
    /// A validator for a list of the orders that await fulfillment in `store`. Complete it with [`ListValidator::add_orders`].
    #[must_use]
    pub fn pick_list_validator(&self, store: &StoreId) -> ListValidator {
        self.list_validator(Some(store), None)
    }

    /// A validator for a list of transfers to `store`.
    #[must_use]
    pub fn deliveries_validator(&self, store: &StoreId) -> ListValidator {
        self.list_validator(None, Some(store))
    }

    fn list_validator(&self, orders_in: Option<&StoreId>, transfers_to: Option<&StoreId>) -> ListValidator {
        ListValidator {
            model_version: self.model_version(),
            orders: Dependency::on(&self.orders.lists, orders_in),
            transfers: Dependency::on(&self.transfers.lists, transfers_to),
            short_rows: Dependency::on(&self.oversold, None),
            has_deadline: false,
            stopped_digest: self.catalog.stopped_digest,
        }
    }

    /// Whether reading the list again is certain to give the same result.
    #[must_use]
    pub fn is_list_unchanged(&self, validator: &ListValidator) -> bool {
        !validator.has_deadline
            && validator.stopped_digest == self.catalog.stopped_digest
            && validator.model_version == self.model_version()
            && self.is_index_unchanged(&self.orders.lists, &validator.orders)
            && self.is_index_unchanged(&self.transfers.lists, &validator.transfers)
            && self.is_index_unchanged(&self.oversold, &validator.short_rows)
    }

    fn is_index_unchanged(&self, index: &ListIndex<u64, impl Slot>, dependency: &Dependency) -> bool {
        let stores = dependency.stores.iter().filter_map(|store| self.stores.find(store.as_str()));
        index.is_unchanged(&dependency.revision, stores)
    }
}
