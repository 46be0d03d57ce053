//! An order's payments: the one that buys it, deposits, failures and their refunds. Also commits an order without a payment.

use super::refunds::{NewRefund, unused_refund_id};
use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::booking::success::{Decision, OutcomeRef, Success};
use crate::inventory::commands::op::content::hash_of;
use crate::inventory::commands::op::requests::{Conditions, PaymentReport};
use crate::inventory::state::Inventory;
use crate::inventory::tables::slots::OrderSlot;
use crate::{OrderEventKind, OrderStatus, Owed, Payment, PaymentId, PaymentOutcome, PaymentState, Refusal};

impl PaymentReport<'_> {
    fn in_state(&self, state: PaymentState) -> Payment {
        Payment { id: self.payment.clone(), state, amount: self.amount }
    }
}

impl Inventory {
    pub(in crate::inventory::commands) fn pay_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) -> Decision {
        match paying.outcome {
            PaymentOutcome::Succeeded if paying.is_deposit => self.record_deposit(step, by, ix, paying),
            PaymentOutcome::Succeeded => self.record_successful_payment(step, by, ix, paying),
            PaymentOutcome::Failed => self.record_failed_payment(step, by, ix, paying)?,
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Sells or commits the order's goods, or marks the payment for a refund if it cannot. It never refuses, because the buyer has
    /// already paid.
    fn record_successful_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) {
        let hold = self.hold_of(ix);
        let order = self.orders.get(ix);
        let is_deferred = order.is_deferred();
        #[cfg(feature = "planted-bugs")]
        let is_deferred = is_deferred && !crate::planted::is(crate::planted::Bug::DeferredSoldAtPayment);
        let (status, timing) = (order.status, paying.taking.timing);
        let is_outdated = paying.hold.is_some_and(|seen| seen != order.hold);
        let has_deposits = !order.progress().deposits.is_empty();
        let is_sold = match status {
            // The buyer gets committed goods whatever happens to this payment, even if they have been moved since.
            OrderStatus::Committed => true,
            OrderStatus::Fulfilled => !order.is_paid(),
            _ if is_outdated => false,
            // The deposits were given back, so the rest of the price cannot buy the order.
            OrderStatus::Expired if has_deposits => false,
            OrderStatus::Placed if self.reserve_sold_units(step, ix).is_err() => false,
            OrderStatus::Placed if is_deferred => true,
            OrderStatus::Expired if is_deferred && paying.reacquire => {
                self.reopen(step, by, hold, timing).is_ok()
            }
            OrderStatus::Placed => self.sell_parts(step, by, hold, None, paying.taking).is_ok(),
            OrderStatus::Expired if paying.reacquire => self.reacquire(step, by, hold, None, timing).is_ok(),
            OrderStatus::Expired | OrderStatus::Paid | OrderStatus::Cancelled => false,
        };
        if is_sold {
            if is_deferred && matches!(status, OrderStatus::Placed | OrderStatus::Expired) {
                self.commit(step, by, hold);
            }
            if status == OrderStatus::Expired {
                self.queue_order(ix, |_| true);
            }
            let paid_at = self.rules().fixed_creation_times.then(|| self.clock.utc().0);
            let payment = paying.in_state(PaymentState::Accepted);
            debug_assert!(!self.orders.get(ix).is_paid(), "a second payment is refunded");
            let (now, seq) = (self.clock.now, self.clock.last_seq.next());
            self.change_order(ix, |order| {
                if status == OrderStatus::Fulfilled {
                    order.ended_at = Some(now);
                } else {
                    order.set_status(OrderStatus::Paid, now, seq);
                    order.ended_at.take_if(|_| is_deferred);
                }
                if paid_at.is_some() {
                    order.extension.get_or_insert_default().paid_at = paid_at;
                }
                order.upsert_payment(payment.clone(), seq);
            });
            self.emit_order_event(step, by, ix, OrderEventKind::Paid, Some(&payment));
        } else {
            if self.rules().derived_refund_keys {
                self.claim_payment_key(step, ix, paying.payment);
            }
            let payment = paying.in_state(PaymentState::RefundDue);
            self.record_payment(step, by, ix, payment, OrderEventKind::RefundDue);
        }
    }

    fn record_failed_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) -> Result<(), Refusal> {
        debug_assert!(
            self.orders.get(ix).payment(paying.payment).is_none(),
            "a failure does not replace a known payment"
        );
        let limit = self.config.max_order_payments;
        if self.orders.get(ix).payments.len() as u64 >= limit {
            return Err(Refusal::TooManyPayments { limit });
        }
        let payment = paying.in_state(PaymentState::Failed);
        self.record_payment(step, by, ix, payment, OrderEventKind::PaymentFailed);
        Ok(())
    }

    pub(in crate::inventory::commands) fn refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: &PaymentId,
    ) -> Decision {
        let (id, known) = (self.orders.get(ix).id, self.orders.get(ix).payment(payment));
        let known = known.ok_or_else(|| Refusal::UnknownPayment { order: id, payment: payment.clone() })?;
        if known.payment.state != PaymentState::RefundDue {
            return Err(Refusal::RefundNotDue { payment: payment.clone(), state: known.payment.state });
        }
        let refunded = Payment { state: PaymentState::Refunded, ..known.payment.clone() };
        let now = self.clock.now;
        self.record_payment(step, by, ix, refunded, OrderEventKind::Refunded);
        self.note_if_withdrawn(step, ix, &Owed::Payment(payment.clone()));
        self.change_order(ix, |order| order.ended_at = order.ended_at.map(|_| now));
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Adds or updates a payment and emits its event.
    fn record_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: Payment,
        kind: OrderEventKind,
    ) {
        let seq = self.clock.last_seq.next();
        self.change_order(ix, |order| order.upsert_payment(payment.clone(), seq));
        if kind != OrderEventKind::RefundDue || !self.hold_payment(step, ix, &payment.id) {
            self.emit_order_event(step, by, ix, kind, Some(&payment));
        }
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
        let is_accepted = !matches!(order.status, OrderStatus::Cancelled | OrderStatus::Expired);
        self.change_order(ix, |order| {
            order.progress_mut().deposits.push(paying.payment.clone());
            order.ended_at = order.ended_at.map(|_| now);
        });
        if is_accepted {
            self.record_payment(
                step,
                by,
                ix,
                paying.in_state(PaymentState::Accepted),
                OrderEventKind::PartlyPaid,
            );
            if self.rules().payment_accounts && self.orders.get(ix).has_unpriced_cancellation() {
                self.notify_of_cap(step, ix);
            }
        } else {
            self.refund_deposit(step, by, ix, paying.in_state(PaymentState::RefundDue));
        }
    }

    /// Makes what is left of the deposits of an order due for a refund, because it has ended unpaid.
    pub(in crate::inventory::commands) fn refund_deposits(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
    ) {
        if !self.rules().payment_accounts {
            return self.refund_deposits_before_accounts(step, by, ix);
        }
        for deposit in Vec::from_iter(self.orders.get(ix).refundable().cloned()) {
            self.refund_rest_of_deposit(step, by, ix, deposit);
        }
    }

    pub(in crate::inventory::commands) fn refund_rest_of_deposit(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        deposit: Payment,
    ) {
        let order = self.orders.get(ix);
        let rest = order.account(&deposit).rest;
        if order.refunds().iter().all(|refund| refund.payment != deposit.id) {
            self.refund_deposit(step, by, ix, Payment { state: PaymentState::RefundDue, ..deposit });
        } else if rest.is_none_or(|rest| rest.minor_units() > 0) {
            let content = hash_of(&deposit.id);
            let id = unused_refund_id(order, content);
            let shares = vec![(deposit.id, rest)];
            self.record_refunds(step, by, ix, NewRefund { id, content, lines: Vec::new(), shares });
        }
    }

    /// A deposit's refund always has a key of its own. An expiry has no look-up that could tell whether another order has used its id.
    fn refund_deposit(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, deposit: Payment) {
        debug_assert!(
            self.orders.get(ix).progress().deposits.contains(&deposit.id),
            "the payment is a deposit"
        );
        self.assign_refund_key(ix, Owed::Payment(deposit.id.clone()), 0);
        self.record_payment(step, by, ix, deposit, OrderEventKind::RefundDue);
    }

    /// Commits a deferred order without a payment.
    pub(in crate::inventory::commands) fn commit_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        conditions: Conditions,
    ) -> Decision {
        let (order, hold) = (self.orders.get(ix), self.hold_of(ix));
        if order.status != OrderStatus::Placed || !order.is_deferred() {
            return Err(order.conflict());
        }
        self.check_conditions(conditions, hold, None)?;
        self.reserve_sold_units(step, ix)?;
        self.commit(step, by, hold);
        let (seq, (now, _)) = (self.clock.last_seq.next(), self.clock.utc());
        self.change_order(ix, |order| {
            (order.status, order.status_seq) = (OrderStatus::Committed, seq.0);
            order.progress_mut().committed_at = Some(now);
        });
        self.emit_order_event(step, by, ix, OrderEventKind::Committed, None);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }
}
