//! Sixth invariant: an order's status agrees with its hold and with its events, and a payment that bought nothing stays due for a
//! refund until it is refunded.

use std::collections::{BTreeMap, BTreeSet};

use holdfast_model::{
    HoldStatus, Inventory, OrderEvent, OrderEventKind, OrderId, OrderStatus, OrderView, PaymentId,
    PaymentState, Record,
};

use super::ObservedState;

/// One order's state, rebuilt from its events.
#[derive(Default)]
struct ReplayedOrder {
    status: Option<OrderStatus>,
    payments: BTreeMap<PaymentId, PaymentState>,
}

/// The state of every order, rebuilt from the ledger.
#[derive(Default)]
pub struct Orders {
    replayed: BTreeMap<OrderId, ReplayedOrder>,
}

impl Orders {
    pub fn check(&mut self, observed: &ObservedState<'_>, inventory: &Inventory) {
        for record in observed.records {
            if let Record::Order(event) = record {
                self.take(event);
                check_stores(event, inventory);
            }
        }
        for order in &observed.orders {
            check_hold(order, inventory);
            self.check_against_events(order);
        }
        self.check_owed(&observed.orders);
        check_movements(observed);
    }

    fn take(&mut self, event: &OrderEvent) {
        let replayed = self.replayed.entry(event.order).or_default();
        let (status, state) = match event.kind {
            OrderEventKind::Placed => {
                // An order id can be reused once the earlier order has passed its retention window and been deleted.
                *replayed = ReplayedOrder::default();
                (Some(OrderStatus::Placed), None)
            }
            OrderEventKind::LinesReplaced => (Some(OrderStatus::Placed), None),
            OrderEventKind::Paid => (Some(OrderStatus::Paid), Some(PaymentState::Accepted)),
            OrderEventKind::Cancelled => (Some(OrderStatus::Cancelled), None),
            OrderEventKind::CancelledAfterExpiry => {
                assert_eq!(replayed.status, Some(OrderStatus::Expired), "sixth invariant: {event:?}");
                (Some(OrderStatus::Cancelled), None)
            }
            OrderEventKind::Expired => (Some(OrderStatus::Expired), None),
            OrderEventKind::PaymentFailed => (replayed.status, Some(PaymentState::Failed)),
            OrderEventKind::RefundDue => (replayed.status, Some(PaymentState::RefundDue)),
            OrderEventKind::Refunded => (replayed.status, Some(PaymentState::Refunded)),
            other => unreachable!("the generator draws no command that emits {other:?}"),
        };
        assert_eq!(status, Some(event.status), "sixth invariant: the status of {event:?}");
        assert_eq!(state.is_some(), event.payment.is_some(), "sixth invariant: the payment of {event:?}");
        replayed.status = status;
        if let (Some(payment), Some(state)) = (event.payment.clone(), state) {
            let before = replayed.payments.insert(payment, state);
            let follows = match state {
                PaymentState::Failed => before.is_none(),
                PaymentState::Accepted | PaymentState::RefundDue => {
                    matches!(before, None | Some(PaymentState::Failed))
                }
                PaymentState::Refunded => before == Some(PaymentState::RefundDue),
            };
            assert!(follows, "sixth invariant: {event:?} after {before:?}");
        }
    }

    fn check_against_events(&self, order: &OrderView) {
        let replayed = self.replayed.get(&order.order).expect("sixth invariant: the order has events");
        assert_eq!(replayed.status, Some(order.status), "sixth invariant: the replayed status of {order:?}");
        let payments: BTreeMap<PaymentId, PaymentState> =
            order.payments.iter().map(|payment| (payment.id.clone(), payment.state)).collect();
        assert_eq!(replayed.payments, payments, "sixth invariant: the payments of {order:?}");
        let accepted = payments.values().filter(|state| **state == PaymentState::Accepted).count();
        assert_eq!(accepted, usize::from(order.status == OrderStatus::Paid), "sixth invariant: {order:?}");
    }

    /// Checks that no order is deleted while it can still be paid or has a refund due.
    fn check_owed(&self, orders: &[OrderView]) {
        let known: BTreeSet<OrderId> = orders.iter().map(|order| order.order).collect();
        for (id, replayed) in &self.replayed {
            let is_owed = replayed.payments.values().any(|state| *state == PaymentState::RefundDue);
            let may_be_paid = replayed.status == Some(OrderStatus::Placed);
            assert!(known.contains(id) || !is_owed && !may_be_paid, "sixth invariant: {id} is forgotten");
        }
    }
}

fn check_hold(order: &OrderView, inventory: &Inventory) {
    let hold = inventory.hold(order.hold.hold).expect("sixth invariant: an order keeps its hold");
    assert_eq!(hold, order.hold, "sixth invariant: the hold of {order:?}");
    assert_eq!(hold.order, Some(order.order), "sixth invariant: the order of {hold:?}");
    let expected = match order.status {
        OrderStatus::Placed | OrderStatus::Committed => HoldStatus::Held,
        OrderStatus::Paid | OrderStatus::Fulfilled => HoldStatus::Confirmed,
        OrderStatus::Cancelled => HoldStatus::Released,
        OrderStatus::Expired => HoldStatus::Expired,
    };
    assert_eq!(hold.status, expected, "sixth invariant: {order:?}");
    let is_whole = hold.lines.iter().all(|line| line.granted == line.requested);
    assert!(is_whole, "sixth invariant: an order has all of its lines: {order:?}");
}

/// Checks that an event that names stores has each store of its hold, once and in order. Only replaced lines can add others.
fn check_stores(event: &OrderEvent, inventory: &Inventory) {
    let Some(hold) = inventory.hold(event.hold).filter(|_| !event.stores.is_empty()) else { return };
    let mut stores: BTreeSet<_> = hold.lines.iter().map(|line| &line.row.store).collect();
    if event.kind == OrderEventKind::LinesReplaced {
        stores.extend(&event.stores);
    }
    assert!(stores.into_iter().eq(&event.stores), "sixth invariant: the stores of {event:?}");
}

/// Checks that each new movement of an order's hold names that order.
fn check_movements(observed: &ObservedState<'_>) {
    for hold in observed.holds.iter().filter(|hold| hold.order.is_some()) {
        for movement in observed.new_movements {
            if let holdfast_model::Cause::Hold { hold: id, order, .. } = movement.cause
                && id == hold.hold
            {
                assert_eq!(order, hold.order, "sixth invariant: the order of {movement:?}");
            }
        }
    }
}
