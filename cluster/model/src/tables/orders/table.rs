//! Stores the orders, and keeps the indexes that serve the paginated order lists.

use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::{Mutex, MutexGuard};

use super::unpaid::UnpaidOrders;
use crate::collections::paged::Paged;
use crate::collections::slab::Slab;
use crate::tables::list_index::ListIndex;
use crate::tables::{Order, OrderSlot};
use crate::{ClusterTime, OrderId, OrderStatus, Reference};

const NOT_POISONED: &str = "no reader panics while it indexes orders";

#[derive(Default)]
pub struct Orders {
    orders: Slab<Order, OrderSlot>,
    /// The lists of the orders that await work, which `apply` keeps current. Its `changed` slots are those of all orders.
    pub lists: ListIndex<u64, OrderSlot>,
    /// The lists of the others, unpaid ones and then ended ones. The readers that need them update them, so a change only sets a bit.
    lazy_lists: [Mutex<ListIndex<u64, OrderSlot>>; 2],
    /// The numbers of orders of each status, and of those that await payment or fulfillment.
    by_status: [u64; OrderStatus::Committed as usize + 1],
    open: u64,
    refund_held: u64,
    refund_to_pay: u64,
    /// The orders with a refund due, in creation order. A rule needs them, and `lists` is current only between entries.
    refund_due: BTreeSet<(u64, OrderSlot)>,
    /// The orders that have a reference, by its hash and then in creation order.
    by_reference: BTreeSet<(u64, u64, OrderSlot)>,
    ended: BTreeSet<(ClusterTime, u64, OrderSlot)>,
    pub unpaid: UnpaidOrders,
    ended_bytes: u64,
    /// By slot, the hash that [`Self::rehash`] last computed, and the sum of them all.
    hashes: Vec<u128>,
    digest: u128,
}

impl Orders {
    pub fn find(&self, id: OrderId) -> Option<OrderSlot> {
        self.orders.find(id.uuid())
    }

    pub fn slot(&self, ix: OrderSlot) -> Option<&Order> {
        self.orders.slot(ix)
    }

    pub fn get(&self, ix: OrderSlot) -> &Order {
        self.orders.get(ix)
    }

    /// Adds an order with a new id and returns its slot.
    pub fn insert(&mut self, order: Order) -> OrderSlot {
        let made_seq = order.made_seq;
        let reference = order.reference.as_ref().map(hash_of);
        let ix = self.orders.insert(order);
        self.by_reference.extend(reference.map(|hash| (hash, made_seq, ix)));
        self.add_to_indexes(ix);
        ix
    }

    /// Changes an order and updates every index.
    pub fn change(&mut self, ix: OrderSlot, change: impl FnOnce(&mut Order)) {
        self.remove_from_indexes(ix);
        change(self.orders.get_mut(ix));
        self.add_to_indexes(ix);
    }

    /// Increments the order's version. No index depends on it, so this is cheaper than [`Self::change`].
    pub fn increment_version(&mut self, ix: OrderSlot) {
        self.lists.changed.insert(ix);
        self.orders.get_mut(ix).tagged.changes += 1;
    }

    /// Marks a slot as outdated in both lazy indexes.
    pub fn mark_for_readers(&mut self, ix: OrderSlot) {
        for lists in &mut self.lazy_lists {
            lists.get_mut().expect(NOT_POISONED).changed.insert(ix);
        }
    }

    /// Locks the two lazy indexes. The caller must refresh the `changed` slots of one before reading it.
    pub fn lazy_lists(&self) -> [MutexGuard<'_, ListIndex<u64, OrderSlot>>; 2] {
        self.lazy_lists.each_ref().map(|lists| lists.lock().expect(NOT_POISONED))
    }

    /// Hashes a slot that has changed, and returns the digest of all orders. The slots in `lists.changed` are hashed once at the end
    /// of an entry, however often they have changed in it.
    pub fn rehash(&mut self, ix: OrderSlot) -> u128 {
        let position = u32::from(ix) as usize;
        self.hashes.resize(self.hashes.len().max(position + 1), 0);
        let hash = self.orders.slot(ix).map_or(0, Order::digest);
        let old = std::mem::replace(&mut self.hashes[position], hash);
        self.digest = self.digest.wrapping_sub(old).wrapping_add(hash);
        self.digest
    }

    pub fn evict(&mut self, ix: OrderSlot) -> Order {
        self.remove_from_indexes(ix);
        let order = self.orders.remove(ix);
        if let Some(reference) = &order.reference {
            self.by_reference.remove(&(hash_of(reference), order.made_seq, ix));
        }
        order
    }

    fn add_to_indexes(&mut self, ix: OrderSlot) {
        let order = self.orders.get(ix);
        self.lists.changed.insert(ix);
        self.by_status[order.status as usize] += 1;
        self.open += u64::from(order.ended_at.is_none());
        self.refund_held += u64::from(order.has_held_refund());
        self.refund_to_pay += u64::from(order.has_refund_to_pay());
        self.unpaid.add(ix, order);
        self.refund_due.extend(order.is_refund_due().then_some((order.made_seq, ix)));
        if let Some(at) = order.retention_start() {
            self.ended.insert((at, order.made_seq, ix));
            self.ended_bytes += order.accounted_bytes();
        }
    }

    fn remove_from_indexes(&mut self, ix: OrderSlot) {
        let order = self.orders.get(ix);
        self.lists.changed.insert(ix);
        self.by_status[order.status as usize] -= 1;
        self.open -= u64::from(order.ended_at.is_none());
        self.refund_held -= u64::from(order.has_held_refund());
        self.refund_to_pay -= u64::from(order.has_refund_to_pay());
        self.unpaid.remove(ix, order);
        self.refund_due.remove(&(order.made_seq, ix));
        if let Some(at) = order.retention_start() {
            self.ended.remove(&(at, order.made_seq, ix));
            self.ended_bytes -= order.accounted_bytes();
        }
    }

    /// The end time and slot of the next ended order to evict.
    pub fn first_ended(&self) -> Option<(ClusterTime, OrderSlot)> {
        self.ended.first().map(|&(at, _, ix)| (at, ix))
    }

    /// The creation number and slot of each order after number `after` that has a refund due.
    pub fn refund_due_after(&self, after: u64) -> impl Iterator<Item = (u64, OrderSlot)> {
        self.refund_due.range((Bound::Excluded((after, OrderSlot::MAX)), Bound::Unbounded)).copied()
    }

    /// Like `refund_due_after`, for the orders whose reference has the same hash as `reference`.
    pub fn with_reference_after(
        &self,
        reference: &Reference,
        after: u64,
    ) -> impl Iterator<Item = (u64, OrderSlot)> + use<'_> {
        let hash = hash_of(reference);
        let later =
            self.by_reference.range((Bound::Excluded((hash, after, OrderSlot::MAX)), Bound::Unbounded));
        later.take_while(move |entry| entry.0 == hash).map(|&(_, made_seq, ix)| (made_seq, ix))
    }

    /// Like `with_reference_after`, newest first.
    pub fn with_reference_before(
        &self,
        reference: &Reference,
        before: u64,
    ) -> impl Iterator<Item = (u64, OrderSlot)> + use<'_> {
        let hash = hash_of(reference);
        let earlier = self.by_reference.range(..(hash, before, OrderSlot::from(u32::MIN))).rev();
        earlier.take_while(move |entry| entry.0 == hash).map(|&(_, made_seq, ix)| (made_seq, ix))
    }

    /// The memory that evictable orders count against the limit on recent history, without their holds.
    pub fn ended_bytes(&self) -> u64 {
        self.ended_bytes
    }

    pub fn open_count(&self) -> u64 {
        self.open
    }

    pub fn count(&self, status: OrderStatus) -> u64 {
        self.by_status[status as usize]
    }

    pub fn len(&self) -> u64 {
        self.orders.len() as u64
    }

    pub fn refund_held_count(&self) -> u64 {
        self.refund_held
    }

    /// The number of orders with a refund that must be paid now. See [`Order::has_refund_to_pay`].
    pub fn refund_due_count(&self) -> u64 {
        self.refund_to_pay
    }

    /// A copy of the orders without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> Paged<Option<Order>> {
        self.orders.slots()
    }
}

fn hash_of(reference: &Reference) -> u64 {
    crate::ReferenceKey::new(reference, 0).hash
}

#[cfg(test)]
mod tests {
    use uuid::Uuid;

    use super::*;
    use crate::tables::orders::OrderTags;
    use crate::{HoldId, Payment, PaymentId, PaymentState, Seq};

    fn order(made_seq: u64, status: OrderStatus, ended_at: Option<u64>) -> Order {
        Order {
            id: OrderId::from_uuid(Uuid::from_u128(u128::from(made_seq))),
            content: 0,
            reference: None,
            hold: HoldId::from_uuid(Uuid::from_u128(u128::from(made_seq))),
            status,
            payments: Vec::new(),
            made_seq,
            status_seq: made_seq,
            ended_at: ended_at.map(ClusterTime),
            detail: None,
            extension: None,
            tagged: OrderTags::default(),
        }
    }

    fn pay(order: &mut Order, state: PaymentState) {
        let payment = Payment { id: PaymentId::new("p").unwrap(), state, amount: None };
        order.upsert_payment(payment, Seq(9));
    }

    #[test]
    fn an_order_is_not_evictable_while_a_refund_is_due() {
        let mut orders = Orders::default();
        let ix = orders.insert(order(4, OrderStatus::Expired, Some(7)));
        assert_eq!(orders.first_ended(), Some((ClusterTime(7), ix)));
        orders.change(ix, |order| pay(order, PaymentState::RefundDue));
        assert_eq!((orders.first_ended(), orders.refund_due_count()), (None, 1));
        assert!(orders.refund_due_after(0).eq([(4, ix)]));
        assert_eq!(orders.refund_due_after(4).next(), None);
        orders.change(ix, |order| pay(order, PaymentState::Refunded));
        assert_eq!((orders.first_ended(), orders.refund_due_count()), (Some((ClusterTime(7), ix)), 0));
    }

    #[test]
    fn the_store_with_the_most_unpaid_orders_loses_its_oldest() {
        let mut orders = Orders::default();
        let slots = [(1, "quiet"), (3, "busy"), (2, "busy")].map(|(made_seq, store)| {
            let mut kept = order(made_seq, OrderStatus::Fulfilled, Some(7));
            kept.tagged.rare.kept_unpaid = Some((store.parse().unwrap(), 176));
            orders.insert(kept)
        });
        assert_eq!((orders.first_ended(), orders.unpaid.next_to_evict()), (None, Some(slots[2])));
        for ix in slots {
            orders.evict(ix);
        }
        assert_eq!((orders.unpaid.next_to_evict(), orders.unpaid.bytes), (None, 0));
    }

    #[test]
    fn the_digest_depends_on_every_payment() {
        let mut one = order(1, OrderStatus::Paid, None);
        let empty = one.digest();
        pay(&mut one, PaymentState::Failed);
        let failed = one.digest();
        pay(&mut one, PaymentState::Accepted);
        assert!(empty != failed && failed != one.digest());
        assert_eq!(one.payments.len(), 1);
    }
}
