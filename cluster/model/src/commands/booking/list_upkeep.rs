//! Brings the list indexes and the digest of orders up to date with the slots that have changed. Each entry and each restore ends with it.

use crate::commands::prelude::*;
use crate::state::OrderIndex;

impl Inventory {
    /// Reindexes the changed records. The order matters: a changed hold marks its order as changed, and an order marks its oversold rows.
    pub(crate) fn update_lists(&mut self) {
        while let Some(ix) = self.holds.lists.changed.pop() {
            // A listing of `None` takes the slot out of the lists. Carts and the holds of ended orders are indexed on demand instead.
            let hold = self.holds.slot(ix).filter(|hold| !hold.is_cart());
            if let Some(order) = hold.and_then(|hold| self.orders.find(hold.order?)) {
                self.orders.lists.changed.insert(order);
            }
            let listing = hold.filter(|hold| !hold.is_listed_lazily()).map(|hold| self.hold_listing(hold));
            self.holds.lists.set(ix, listing);
        }
        while let Some(ix) = self.orders.lists.changed.pop() {
            self.sums.orders = self.orders.rehash(ix);
            let order = self.orders.slot(ix);
            let found = order.and_then(|order| Some((order, self.holds.get(self.holds.find(order.hold)?))));
            // The listing of a row that is short depends on the orders that wait for it.
            for (row, _) in found.iter().flat_map(|(_, hold)| hold.reserved_lines()) {
                if self.rows.get(row).available < 0 {
                    self.oversold.changed.insert(row);
                }
            }
            if let Some(rerouting) = found.and_then(|(order, _)| order.progress().rerouting.as_ref()) {
                self.rerouting_groups.intern(&rerouting.group);
            }
            let listing = found.and_then(|(order, hold)| self.order_listing(order, hold, OrderIndex::Eager));
            self.orders.lists.set(ix, listing);
            self.orders.mark_for_readers(ix);
        }
        while let Some(ix) = self.oversold.changed.pop() {
            let listing = self.oversold_listing(ix);
            self.oversold.set(ix, listing);
            // Pre-orders wait on a row that is short without being oversold. A rollback may have removed the slot.
            if u64::from(ix) < self.rows.slot_count() {
                self.oversold.touch(self.rows.get(ix).store);
            }
        }
        while let Some(ix) = self.transfers.lists.changed.pop() {
            let listing = self.transfers.slot(ix).map(|transfer| self.transfer_listing(transfer));
            self.transfers.lists.set(ix, listing);
        }
    }
}
