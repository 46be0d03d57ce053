//! Makes a whole payment due for a refund, because it has bought nothing or its order has ended unpaid.

use crate::commands::{Attribution, Step};
use crate::tables::orders::accounts::Account;
use crate::tables::{Order, OrderSlot};
use crate::{Inventory, OrderEventKind, OrderStatus, Owed, Payment, PaymentState, RefundCause};

impl Inventory {
    /// Adds or updates a payment and emits its event.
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
        if kind != OrderEventKind::RefundDue
            || !self.hold_if_goods_left(step, ix, &Owed::Payment(payment.id.clone()))
        {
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

    /// Makes what is left of the deposits of an order due for a refund, because it has ended unpaid.
    pub(crate) fn refund_deposits(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        if !self.rules().payment_accounts {
            return self.refund_deposits_before_accounts(step, by, ix);
        }
        for deposit in Vec::from_iter(self.orders.get(ix).refundable().cloned()) {
            self.refund_rest_of_deposit(step, by, ix, deposit);
        }
    }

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
            // The order was paid when that refund became due, and nobody knows yet what it leaves.
            if !order.tagged.rests_owed.contains(&deposit.id) {
                self.change_order(ix, |order| order.tagged.rests_owed.push(deposit.id));
            }
            self.refund_rests(step, by, ix);
        } else if rest.is_none_or(|rest| rest.minor_units() > 0) {
            self.give_back(step, by, ix, deposit.id, rest);
        }
    }

    /// A deposit's refund always has a key of its own. An expiry has no look-up that could tell whether another order has used its id.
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

    /// Makes the authorizations that an immediate order has only recorded due for a void, once no capture can buy it.
    pub(crate) fn void_waiting_authorizations(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
    ) {
        let order = self.orders.get(ix);
        let payments = order.payments.iter().map(|known| &known.payment);
        let waiting = payments.filter(|it| it.state == PaymentState::Failed && order.is_uncaptured(&it.id));
        for payment in Vec::from_iter(waiting.cloned()) {
            let Some(cause) = closing_cause(self.orders.get(ix)) else { return };
            // Only a report of this payment has the look-up that tells whether another order has used its id.
            self.assign_refund_key(ix, Owed::Payment(payment.id.clone()), 0);
            self.record_refund_due(
                step,
                by,
                ix,
                Payment { state: PaymentState::RefundDue, ..payment },
                cause,
            );
        }
    }
}

/// Why no payment can buy an order any more, whatever its goods.
pub fn closing_cause(order: &Order) -> Option<RefundCause> {
    match order.status {
        OrderStatus::Cancelled => Some(RefundCause::OrderCancelled),
        _ => order.is_paid().then_some(RefundCause::AlreadyPaid),
    }
}

/// Whether an expired order may reserve its goods again. If it had deposits, they are gone, so the rest of the price cannot buy it.
pub fn may_reacquire(order: &Order) -> bool {
    order.progress().deposits.is_empty()
}
