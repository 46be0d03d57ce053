//! The ended orders that stay in memory past their retention window, because their payment is due.
//!
//! A shop need not report its payments, so these orders have a memory limit. Beyond it, the oldest order of the store that has the most is
//! archived, so that one store cannot displace the unpaid orders of the others.

use std::collections::{BTreeMap, BTreeSet};

use crate::StoreId;
use crate::tables::{Order, OrderSlot};

#[derive(Default)]
pub struct UnpaidOrders {
    /// Each store's orders, in creation order.
    by_store: BTreeMap<StoreId, BTreeSet<(u64, OrderSlot)>>,
    /// The accounted memory of the orders with their holds, and of the holds alone.
    pub bytes: u64,
    pub hold_bytes: u64,
}

impl UnpaidOrders {
    pub(super) fn add(&mut self, ix: OrderSlot, order: &Order) {
        let Some((store, hold_bytes)) = order.kept_unpaid() else { return };
        self.by_store.entry(store.clone()).or_default().insert((order.made_seq, ix));
        self.bytes += order.accounted_bytes() + hold_bytes;
        self.hold_bytes += hold_bytes;
    }

    pub(super) fn remove(&mut self, ix: OrderSlot, order: &Order) {
        let Some((store, hold_bytes)) = order.kept_unpaid() else { return };
        self.by_store.entry(store.clone()).or_default().remove(&(order.made_seq, ix));
        self.bytes -= order.accounted_bytes() + hold_bytes;
        self.hold_bytes -= hold_bytes;
    }

    /// The order to archive when the memory limit is exceeded: the oldest one of the store with the most unpaid orders.
    pub fn next_to_evict(&self) -> Option<OrderSlot> {
        self.by_store.values().max_by_key(|orders| orders.len())?.first().map(|&(_, ix)| ix)
    }
}
