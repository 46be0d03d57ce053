//! Makes a whole payment due for a refund, because it has bought nothing or its order has ended unpaid.
//!
//! A *deposit* is a partial payment. Its *rest* is its amount less its priced refunds.

use super::sharing::may_be_nonzero;
use crate::RefundCause;
use crate::commands::prelude::*;
use crate::tables::orders::accounts::Account;

impl Inventory {
    /// Adds or updates a payment, and emits an event of `kind`. A refund that would be due is held instead if its goods have left.
    pub(crate) fn record_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: Payment,
        kind: OrderEventKind,
    ) {
        let seq = self.clock.last_seq.next();
        self.change_order(ix, |order| order.upsert_payment(payment.clone(), seq));
        let is_held = kind == OrderEventKind::RefundDue
            && self.hold_if_goods_left(step, ix, &Owed::Payment(payment.id.clone()));
        if !is_held {
            self.emit_order_event(step, by, ix, kind, Some(&payment));
        }
    }

    pub(crate) fn record_refund_due(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: Payment,
        cause: RefundCause,
    ) {
        if self.rules().refunds_explained {
            self.change_order_tags(ix, |tags| tags.rare.refund_causes.push((payment.id.clone(), cause)));
        }
        self.record_payment(step, by, ix, payment, OrderEventKind::RefundDue);
    }

    /// Refunds what is left of each deposit of an order that has ended unpaid.
    pub(crate) fn refund_deposits(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        if !self.rules().payment_accounts {
            return self.refund_deposits_before_accounts(step, by, ix);
        }
        for deposit in Vec::from_iter(self.orders.get(ix).refundable().cloned()) {
            self.refund_rest_of_deposit(step, by, ix, deposit);
        }
    }

    /// Refunds one deposit: as a whole payment if no refund has drawn on it, and otherwise only its rest, as soon as that is known.
    pub(crate) fn refund_rest_of_deposit(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        deposit: Payment,
    ) {
        let order = self.orders.get(ix);
        let Account { rest, has_unpriced, .. } = order.account(&deposit);
        if order.refunds().iter().all(|refund| refund.payment != deposit.id) {
            self.refund_deposit(step, by, ix, Payment { state: PaymentState::RefundDue, ..deposit });
        } else if has_unpriced && !order.tagged.rare.revoked.is_empty() {
            // An unpriced refund dates from before a revocation, when the order was paid. The rest must wait for that refund's amount.
            if !order.tagged.rests_owed.contains(&deposit.id) {
                self.change_order(ix, |order| order.tagged.rests_owed.push(deposit.id));
            }
            self.refund_rests(step, by, ix);
        } else if may_be_nonzero(rest) {
            self.give_back(step, by, ix, deposit.id, rest);
        }
    }

    /// Makes a whole deposit due for a refund. It always gets a derived provider key, because an expiry has no archive look-up that could
    /// tell whether another order has used the payment's id.
    pub(crate) fn refund_deposit(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        deposit: Payment,
    ) {
        debug_assert!(
            self.orders.get(ix).progress().deposits.contains(&deposit.id),
            "the payment is a deposit"
        );
        self.assign_refund_key(ix, Owed::Payment(deposit.id.clone()), 0);
        let is_expired = self.orders.get(ix).status == OrderStatus::Expired;
        let cause = if is_expired { RefundCause::OrderExpired } else { RefundCause::OrderCancelled };
        self.record_refund_due(step, by, ix, deposit, cause);
    }

    /// Once an immediate order is cancelled or paid, makes its unused authorizations due, which tells the shop to void them. Such an
    /// authorization is stored as `Failed` and uncaptured.
    pub(crate) fn void_waiting_authorizations(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
    ) {
        let order = self.orders.get(ix);
        let payments = order.payments.iter().map(|known| &known.payment);
        let waiting = payments
            .filter(|payment| payment.state == PaymentState::Failed && order.is_uncaptured(&payment.id));
        for payment in Vec::from_iter(waiting.cloned()) {
            let Some(cause) = unpayable_cause(self.orders.get(ix)) else { return };
            // Use a derived key. Only a report of this payment has the look-up that tells whether another order has used its id.
            self.assign_refund_key(ix, Owed::Payment(payment.id.clone()), 0);
            let due = Payment { state: PaymentState::RefundDue, ..payment };
            self.record_refund_due(step, by, ix, due, cause);
        }
    }
}

/// Returns why a further payment must be refunded regardless of stock: the order is cancelled or already paid. Otherwise `None`.
pub fn unpayable_cause(order: &Order) -> Option<RefundCause> {
    match order.status {
        OrderStatus::Cancelled => Some(RefundCause::OrderCancelled),
        _ => order.is_paid().then_some(RefundCause::AlreadyPaid),
    }
}

/// Whether an expired order may reserve its goods again. Deposits are refunded at expiry, so the balance alone must not buy it.
pub fn may_reacquire(order: &Order) -> bool {
    order.progress().deposits.is_empty()
}
