//! Records the reports of an order's payments: the one that buys it, deposits and failures. `captures` and `revocations` have the later
//! steps of a payment.

use crate::commands::holds::deadlines::NewDeadline;
use crate::commands::op::requests::PaymentReport;
use crate::commands::refunds::whole_payments::closing_cause;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::OrderSlot;
use crate::{
    Inventory, OrderEventKind, OrderStatus, Payment, PaymentOutcome, PaymentState, RefundCause, Refusal, Seq,
};

impl PaymentReport<'_> {
    fn in_state(&self, state: PaymentState) -> Payment {
        Payment { id: self.payment.clone(), state, amount: self.amount }
    }
}

impl Inventory {
    pub(crate) fn pay_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) -> Decision {
        let order = self.orders.get(ix);
        let known = order.payment(paying.payment).map(|known| &known.payment);
        let has_effect = known.is_some_and(|known| known.state != PaymentState::Failed);
        let is_uncaptured = order.is_uncaptured(paying.payment);
        let is_full = order.payments.len() as u64 >= self.config.max_order_payments;
        match paying.outcome {
            PaymentOutcome::Revoked => self.revoke_payment(step, by, ix, paying.payment),
            PaymentOutcome::Succeeded if is_uncaptured && has_effect => self.capture(step, by, ix, paying),
            PaymentOutcome::Succeeded if is_uncaptured => {
                let amount = paying.amount.or(known.and_then(|known| known.amount));
                self.change_order(ix, |order| order.mark_captured(paying.payment, paying.amount));
                self.take_payment(step, by, ix, &PaymentReport { amount, ..*paying });
            }
            PaymentOutcome::Succeeded | PaymentOutcome::Authorized if has_effect || is_uncaptured => {
                self.restate_amount(step, by, ix, paying);
            }
            PaymentOutcome::Succeeded => self.take_payment(step, by, ix, paying),
            PaymentOutcome::Authorized => {
                self.change_order_tags(ix, |tags| tags.rare.uncaptured.push(paying.payment.clone()));
                self.take_payment(step, by, ix, paying);
            }
            PaymentOutcome::Failed if is_full && !paying.merge => {
                return Err(Refusal::TooManyPayments { limit: self.config.max_order_payments });
            }
            PaymentOutcome::Failed if !is_full => self.record_failed_payment(step, by, ix, paying),
            PaymentOutcome::Failed | PaymentOutcome::Pending => {
                return Ok(Success::unchanged(OutcomeRef::Order(ix), Seq(0)));
            }
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Decides what a new authorization or success does for its order.
    fn take_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) {
        let order = self.orders.get(ix);
        let is_authorization = paying.outcome == PaymentOutcome::Authorized;
        if paying.is_deposit {
            return self.record_deposit(step, by, ix, paying);
        }
        // Its goods would be sold for good, so an immediate order waits for the money.
        if is_authorization && !order.is_deferred() && closing_cause(order).is_none() {
            let payment = paying.in_state(PaymentState::Failed);
            return self.record_payment(step, by, ix, payment, OrderEventKind::PaymentAuthorized);
        }
        let was_committed = matches!(order.status, OrderStatus::Committed | OrderStatus::Fulfilled);
        if let Err(cause) = self.buy_goods(step, by, ix, paying) {
            return self.reject_payment(step, by, ix, paying, cause);
        }
        debug_assert!(!self.orders.get(ix).is_paid(), "a second payment is refunded");
        let (payment, seq) = (paying.in_state(PaymentState::Accepted), self.clock.last_seq.next());
        self.change_order(ix, |order| {
            order.upsert_payment(payment.clone(), seq);
            order.clear_to_leave();
        });
        if !is_authorization {
            self.mark_paid(step, by, ix, &payment);
            self.void_waiting_authorizations(step, by, ix);
        } else if was_committed {
            let now = self.clock.now;
            self.change_order(ix, |order| order.renew_retention(now));
            self.emit_order_event(step, by, ix, OrderEventKind::PaymentAuthorized, Some(&payment));
        } else {
            self.mark_committed(step, by, ix, Some(&payment));
        }
    }

    /// Follows the arrival of the money that has bought an order.
    pub(super) fn mark_paid(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: &Payment,
    ) {
        let is_deferred = self.commits_at_payment(ix);
        let paid_at = self.rules().fixed_creation_times.then(|| self.clock.utc().0);
        let (now, seq) = (self.clock.now, self.clock.last_seq.next());
        self.change_order(ix, |order| {
            if order.status == OrderStatus::Fulfilled {
                order.ended_at = Some(now);
            } else {
                order.set_status(OrderStatus::Paid, now, seq);
                order.ended_at.take_if(|_| is_deferred);
            }
            if let Some(paid_at) = paid_at {
                order.extension.get_or_insert_default().paid_at.get_or_insert(paid_at);
            }
        });
        self.emit_order_event(step, by, ix, OrderEventKind::Paid, Some(payment));
    }

    fn reject_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
        cause: RefundCause,
    ) {
        if self.rules().derived_refund_keys {
            self.claim_payment_key(step, ix, paying.payment);
        }
        self.record_refund_due(step, by, ix, paying.in_state(PaymentState::RefundDue), cause);
    }

    fn record_failed_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) {
        debug_assert!(
            self.orders.get(ix).payment(paying.payment).is_none(),
            "a failure does not replace a known payment"
        );
        let amount = paying.amount.filter(|_| !paying.merge);
        let payment = Payment { amount, ..paying.in_state(PaymentState::Failed) };
        self.record_payment(step, by, ix, payment, OrderEventKind::PaymentFailed);
    }

    /// Records a partial payment. It is accepted after the final payment too, because reports arrive in any order. It sells
    /// nothing, so it does not matter which lines the buyer saw.
    fn record_deposit(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) {
        debug_assert!(
            !self.orders.get(ix).progress().deposits.contains(paying.payment),
            "a deposit counts once"
        );
        let (order, now) = (self.orders.get(ix), self.clock.now);
        let is_accepted = !order.is_undone();
        self.change_order(ix, |order| {
            order.progress_mut().deposits.push(paying.payment.clone());
            order.renew_retention(now);
        });
        if is_accepted {
            // A buyer who has paid a part will come back, and no default can know when.
            let deadline = NewDeadline::of(self.holds.get(self.hold_of(ix)));
            if deadline.is_default && deadline.at.is_some() {
                self.set_deadline(step, by, self.hold_of(ix), NewDeadline { at: None, ..deadline });
            }
            let kind = match paying.outcome {
                PaymentOutcome::Authorized => OrderEventKind::PaymentAuthorized,
                _ => OrderEventKind::PartlyPaid,
            };
            self.record_payment(step, by, ix, paying.in_state(PaymentState::Accepted), kind);
            if self.rules().payment_accounts && self.orders.get(ix).has_unpriced_cancellation() {
                self.notify_of_cap(step, ix);
            }
        } else {
            self.refund_deposit(step, by, ix, paying.in_state(PaymentState::RefundDue));
        }
    }
}
