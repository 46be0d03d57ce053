//! Records a payment provider's report, such as a success, a deposit or a failure. See also `captures` and `revocations`.

use crate::PaymentOutcome;
use crate::commands::booking::terms::GoodsChecks;
use crate::commands::holds::deadlines::NewDeadline;
use crate::commands::prelude::*;
use crate::commands::refunds::whole_payments::unpayable_cause;
use crate::tables::orders::OrderPayment;

#[derive(Clone, Copy)]
pub struct Pay<'a> {
    pub order: OrderId,
    pub payment: &'a PaymentId,
    pub outcome: PaymentOutcome,
    pub amount: Option<Amount>,
    /// Whether the payment is only a part of the price, and so sells nothing.
    pub is_deposit: bool,
    /// Whether an expired order reserves its stock again.
    pub reacquire: bool,
    /// The hold that the buyer saw, if the report names one.
    pub hold: Option<HoldId>,
    pub taking: Taking,
    pub checks: GoodsChecks<'a>,
    /// Whether the reports of the payment may arrive in any order, and only some of them with its amount.
    pub merge: bool,
}

impl<'a> Handler<'a> for Pay<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.payment.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let usual = scale.once().plus(scale.checking(self.checks.expected));
        let movements = if self.outcome == PaymentOutcome::Revoked { 2 } else { usual.movements };
        Work {
            movements,
            is_deposit: self.is_deposit,
            unrefusable: scale.supplying(ArchiveId::Order(self.order), None),
            ..usual
        }
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.payment(self.payment).is_some_and(|known| known.payment.state != PaymentState::Failed)
            && self.outcome != PaymentOutcome::Revoked
            && !order.is_uncaptured(self.payment)
    }

    /// A report is a retry unless it advances the payment (see the table in the parent module) or has a better amount. A captured amount is
    /// better than an authorized one, and a higher authorization is better than a lower one.
    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let Some(OrderPayment { payment, seq }) = order.payment(self.payment) else {
            return retry_if(self.outcome == PaymentOutcome::Pending, ix, 0);
        };
        let rare = &order.tagged.rare;
        let is_uncaptured = order.is_uncaptured(&payment.id);
        let has_authorized_amount = is_uncaptured || rare.authorized_amounts.contains(&payment.id);
        let has_failed = payment.state == PaymentState::Failed;
        let exists = Refusal::PaymentExists { payment: payment.id.clone(), state: payment.state };
        match self.outcome {
            _ if order.is_revoked(&payment.id) => return retry_if(true, ix, *seq),
            PaymentOutcome::Revoked => return Ok(None),
            PaymentOutcome::Pending => return retry_if(true, ix, *seq),
            PaymentOutcome::Failed => {
                let is_same = has_failed && payment.amount == self.amount;
                return retry_or(self.merge || is_uncaptured || is_same, ix, *seq, exists);
            }
            // A failed payment may succeed later.
            PaymentOutcome::Authorized | PaymentOutcome::Succeeded if has_failed && !is_uncaptured => {
                return Ok(None);
            }
            PaymentOutcome::Authorized | PaymentOutcome::Succeeded => {}
        }
        // Two reports of one payment must agree on its kind and currency. A final payment that became a deposit still counts as final.
        let is_deposit =
            order.progress().deposits.contains(&payment.id) && !rare.former_finals.contains(&payment.id);
        let has_other_currency =
            payment.amount.zip(self.amount).is_some_and(|(known, new)| known.currency() != new.currency());
        if is_deposit != self.is_deposit || has_other_currency {
            return Err(exists);
        }
        // A new capture is never a retry. Any other report is one, unless it improves the amount or contradicts the final one.
        let (known, new) = (payment.amount, self.amount);
        if self.outcome == PaymentOutcome::Authorized {
            let has_final_amount = known.is_some() && !has_authorized_amount;
            retry_if(new <= known || has_final_amount, ix, *seq)
        } else if has_authorized_amount {
            retry_if(!is_uncaptured && new.is_none(), ix, *seq)
        } else if self.merge && known.is_none() && new.is_some() {
            Ok(None)
        } else {
            retry_or(known == new || (new.is_none() && self.merge), ix, *seq, exists)
        }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let known = order.payment(self.payment).map(|known| &known.payment);
        let has_effect = known.is_some_and(|known| known.state != PaymentState::Failed);
        let is_uncaptured = order.is_uncaptured(self.payment);
        let is_full = order.payments.len() as u64 >= state.config.max_order_payments;
        match self.outcome {
            PaymentOutcome::Revoked => state.revoke_payment(step, cx.by, ix, self.payment),
            PaymentOutcome::Succeeded if is_uncaptured && has_effect => state.capture(step, cx.by, ix, self),
            // An immediate order has waited for this capture, and only now takes its goods.
            PaymentOutcome::Succeeded if is_uncaptured => {
                let amount = self.amount.or(known.and_then(|known| known.amount));
                state.change_order(ix, |order| order.mark_captured(self.payment, self.amount));
                state.take_payment(step, cx.by, ix, &Pay { amount, ..*self });
            }
            // The payment is known and does not advance, so `retry` has found that the report has a better amount.
            PaymentOutcome::Succeeded | PaymentOutcome::Authorized if has_effect || is_uncaptured => {
                state.restate_amount(step, cx.by, ix, self);
            }
            PaymentOutcome::Succeeded => state.take_payment(step, cx.by, ix, self),
            PaymentOutcome::Authorized => {
                state.change_order_tags(ix, |tags| tags.rare.uncaptured.push(self.payment.clone()));
                state.take_payment(step, cx.by, ix, self);
            }
            // Only failures are limited, because any other payment may involve money. With `merge`, the excess ones are ignored.
            PaymentOutcome::Failed if is_full && !self.merge => {
                return Err(Refusal::TooManyPayments { limit: state.config.max_order_payments });
            }
            PaymentOutcome::Failed if !is_full => {
                debug_assert!(known.is_none(), "a failure does not replace a known payment");
                // With `merge`, the amount is dropped so that the result does not depend on the order of the reports.
                let amount = self.amount.filter(|_| !self.merge);
                let payment = Payment { amount, ..self.in_state(PaymentState::Failed) };
                state.record_payment(step, cx.by, ix, payment, OrderEventKind::PaymentFailed);
            }
            PaymentOutcome::Failed | PaymentOutcome::Pending => {
                return Ok(Success::unchanged(ix, Seq(0)));
            }
        }
        Ok(Success::applied(ix))
    }
}

impl Pay<'_> {
    fn in_state(&self, state: PaymentState) -> Payment {
        Payment { id: self.payment.clone(), state, amount: self.amount }
    }
}

impl Inventory {
    /// Applies a new authorization or success. It becomes a deposit, buys the order's goods, or is made due for a refund if it cannot.
    fn take_payment(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, paying: &Pay<'_>) {
        let order = self.orders.get(ix);
        let is_authorization = paying.outcome == PaymentOutcome::Authorized;
        if paying.is_deposit {
            return self.record_deposit(step, by, ix, paying);
        }
        // An immediate order's sale is final, so it waits for the capture. Until then the payment is stored as `Failed`.
        if is_authorization && !order.is_deferred() && unpayable_cause(order).is_none() {
            let payment = paying.in_state(PaymentState::Failed);
            return self.record_payment(step, by, ix, payment, OrderEventKind::PaymentAuthorized);
        }
        let was_committed = matches!(order.status, OrderStatus::Committed | OrderStatus::Fulfilled);
        if let Err(cause) = self.buy_goods(step, by, ix, paying) {
            // A payment that can buy nothing is refunded rather than refused, because the buyer has already been charged.
            if self.rules().derived_refund_keys {
                self.claim_payment_key(step, ix, paying.payment);
            }
            return self.record_refund_due(step, by, ix, paying.in_state(PaymentState::RefundDue), cause);
        }
        debug_assert!(!self.orders.get(ix).is_paid(), "a second payment is refunded");
        let payment = paying.in_state(PaymentState::Accepted);
        let seq = self.clock.last_seq.next();
        self.change_order(ix, |order| {
            order.upsert_payment(payment.clone(), seq);
            order.clear_to_leave();
        });
        if !is_authorization {
            self.mark_paid(step, by, ix, &payment);
            self.void_waiting_authorizations(step, by, ix);
        } else if was_committed {
            self.renew_order(ix);
            self.emit_order_event(step, by, ix, OrderEventKind::PaymentAuthorized, Some(&payment));
        } else {
            self.mark_committed(step, by, ix, Some(&payment));
        }
    }

    /// Marks the order as paid, and emits `Paid`. A fulfilled order keeps its status. A deferred one stays open until it is fulfilled.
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

    /// Records a partial payment, which is refunded at once if the order is cancelled or expired. It is accepted after the final payment
    /// too, because reports arrive in any order. It sells nothing, so the lines that the buyer saw are not checked.
    fn record_deposit(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, paying: &Pay<'_>) {
        debug_assert!(
            !self.orders.get(ix).progress().deposits.contains(paying.payment),
            "a deposit counts once"
        );
        let is_refunded = self.orders.get(ix).is_cancelled_or_expired();
        self.change_and_renew_order(ix, |order| order.progress_mut().deposits.push(paying.payment.clone()));
        if is_refunded {
            return self.refund_deposit(step, by, ix, paying.in_state(PaymentState::RefundDue));
        }
        // Remove a default deadline, because a buyer who has paid a deposit will come back at an unknown time.
        let deadline = NewDeadline::of(self.holds.get(self.hold_of(ix)));
        if deadline.is_default && deadline.at.is_some() {
            self.set_deadline(step, by, self.hold_of(ix), NewDeadline { at: None, ..deadline });
        }
        let kind = match paying.outcome {
            PaymentOutcome::Authorized => OrderEventKind::PaymentAuthorized,
            _ => OrderEventKind::PartlyPaid,
        };
        self.record_payment(step, by, ix, paying.in_state(PaymentState::Accepted), kind);
        // An earlier refund without an amount was capped by the payments known then, so it may have been too small.
        if self.rules().payment_accounts && self.orders.get(ix).has_unpriced_cancellation() {
            self.notify_refund_capped(step, ix);
        }
    }
}
