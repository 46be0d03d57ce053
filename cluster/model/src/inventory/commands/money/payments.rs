//! An order's payments: the one that buys it, deposits, failures and their refunds. Also commits an order without a payment.

use super::refunds::{NewRefund, unused_refund_id};
use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::booking::success::{Decision, OutcomeRef, Success};
use crate::inventory::commands::op::content::hash_of;
use crate::inventory::commands::op::requests::{Conditions, PaymentReport};
use crate::inventory::state::Inventory;
use crate::inventory::tables::slots::OrderSlot;
use crate::{
    OrderEventKind, OrderStatus, Owed, Payment, PaymentId, PaymentOutcome, PaymentState, RefundCause,
    Refusal, Seq, Target,
};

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
        let known = self.orders.get(ix).payment(paying.payment).map(|known| known.payment.state);
        let is_full = self.orders.get(ix).payments.len() as u64 >= self.config.max_order_payments;
        match paying.outcome {
            PaymentOutcome::Succeeded if known.is_some_and(|state| state != PaymentState::Failed) => {
                self.fill_in_amount(ix, paying);
            }
            PaymentOutcome::Succeeded if paying.is_deposit => self.record_deposit(step, by, ix, paying),
            PaymentOutcome::Succeeded => match self.buy_goods(step, by, ix, paying) {
                Ok(()) => self.accept_payment(step, by, ix, paying),
                Err(cause) => self.reject_payment(step, by, ix, paying, cause),
            },
            PaymentOutcome::Failed if is_full && paying.merge => {
                return Ok(Success::unchanged(OutcomeRef::Order(ix), Seq(0)));
            }
            PaymentOutcome::Failed if is_full => {
                return Err(Refusal::TooManyPayments { limit: self.config.max_order_payments });
            }
            PaymentOutcome::Failed => self.record_failed_payment(step, by, ix, paying),
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Records the amount that an earlier report of the same success lacked. The payment's refunds stay as they are.
    fn fill_in_amount(&mut self, ix: OrderSlot, paying: &PaymentReport<'_>) {
        self.change_order(ix, |order| {
            for known in order.payments.iter_mut().filter(|known| known.payment.id == *paying.payment) {
                debug_assert!(paying.merge && known.payment.amount.is_none(), "an amount never changes");
                known.payment.amount = paying.amount;
            }
        });
        self.raise_version(ix);
    }

    /// Sells or commits the goods of an order for its final payment. The error is no refusal, because the buyer has already paid.
    fn buy_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) -> Result<(), RefundCause> {
        let order = self.orders.get(ix);
        let is_outdated = || {
            paying.hold.is_some_and(|seen| seen != order.hold)
                || self.check_expected_hold(order.id, paying.checks.expected, self.hold_of(ix)).is_err()
        };
        let has_goods = match order.status {
            // The buyer gets committed goods whatever happens to this payment, even if they have been moved since.
            OrderStatus::Committed => true,
            OrderStatus::Fulfilled if !order.is_paid() => true,
            OrderStatus::Fulfilled | OrderStatus::Paid => return Err(RefundCause::AlreadyPaid),
            OrderStatus::Cancelled => return Err(RefundCause::OrderCancelled),
            // If it had deposits, they were given back, so the rest of the price cannot buy the order.
            OrderStatus::Expired if !paying.reacquire || !order.progress().deposits.is_empty() => {
                return Err(RefundCause::OrderExpired);
            }
            OrderStatus::Placed | OrderStatus::Expired if is_outdated() => {
                return Err(RefundCause::LinesChanged);
            }
            OrderStatus::Placed => self.take_reserved_goods(step, by, ix, paying).is_ok(),
            OrderStatus::Expired => {
                let have_left = paying.taking.timing.is_fact() && !order.is_deferred();
                let launches =
                    self.plan_reacquisition(step, self.hold_of(ix), None, have_left).map_err(|refusal| {
                        refusal
                            .launch()
                            .map_or(RefundCause::InsufficientStock, |it| RefundCause::Launch(it.cause))
                    })?;
                let has_goods = self.take_expired_goods(step, by, ix, paying);
                self.count_units(self.hold_of(ix), launches.filter(|_| has_goods));
                has_goods
            }
        };
        if has_goods {
            return Ok(());
        }
        let is_stopped = !self.stopped_items_of(Target::Order(self.orders.get(ix).id)).is_empty();
        Err(if is_stopped { RefundCause::SaleStopped } else { RefundCause::InsufficientStock })
    }

    fn take_reserved_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) -> Result<(), Refusal> {
        if paying.checks.refuses_short {
            self.supply_short_lines(step, by, ix)?;
        }
        self.reserve_sold_units(step, ix)?;
        if self.commits_at_payment(ix) {
            self.commit(step, by, self.hold_of(ix));
        } else {
            self.sell_parts(step, by, self.hold_of(ix), None, paying.taking)?;
        }
        Ok(())
    }

    /// Returns whether the goods were still there.
    fn take_expired_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) -> bool {
        let (hold, timing) = (self.hold_of(ix), paying.taking.timing);
        if !self.commits_at_payment(ix) {
            return self.reacquire(step, by, hold, None, timing).is_ok();
        }
        let is_reserved = self.reopen(step, by, hold, timing).is_ok()
            || (paying.checks.refuses_short && self.reacquire_from_group(step, by, ix));
        if is_reserved {
            self.commit(step, by, self.hold_of(ix));
        }
        is_reserved
    }

    fn commits_at_payment(&self, ix: OrderSlot) -> bool {
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::DeferredSoldAtPayment) {
            return false;
        }
        self.orders.get(ix).is_deferred()
    }

    fn accept_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &PaymentReport<'_>,
    ) {
        let (status, is_deferred) = (self.orders.get(ix).status, self.commits_at_payment(ix));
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

    fn record_refund_due(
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
        let is_expired = self.orders.get(ix).status == OrderStatus::Expired;
        let cause = if is_expired { RefundCause::OrderExpired } else { RefundCause::OrderCancelled };
        self.record_refund_due(step, by, ix, deposit, cause);
    }

    /// Commits a deferred order without a payment.
    pub(in crate::inventory::commands) fn commit_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        conditions: Conditions,
        refuses_short: bool,
    ) -> Decision {
        let (order, hold) = (self.orders.get(ix), self.hold_of(ix));
        if order.status != OrderStatus::Placed || !order.is_deferred() {
            return Err(order.conflict());
        }
        self.check_conditions(conditions, hold, None)?;
        if refuses_short {
            self.supply_short_lines(step, by, ix)?;
        }
        self.reserve_sold_units(step, ix)?;
        self.commit(step, by, self.hold_of(ix));
        let (seq, (now, _)) = (self.clock.last_seq.next(), self.clock.utc());
        self.change_order(ix, |order| {
            (order.status, order.status_seq) = (OrderStatus::Committed, seq.0);
            order.progress_mut().committed_at = Some(now);
        });
        self.emit_order_event(step, by, ix, OrderEventKind::Committed, None);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }
}
