//! Records that the provider has paid a refund.
//!
//! An *attempt* is one request to the provider to pay a refund. A refund that shrinks or fails starts a new attempt, under a new key.

use super::records::unused_refund_id;
use super::request::RefundRequest;
use super::sharing::exceeds;
use crate::Refund;
use crate::commands::prelude::*;
use crate::tables::orders::attempts::RefundAttempt;

pub struct MarkRefundPaid<'a> {
    pub order: OrderId,
    pub refund: &'a RefundId,
    /// What was paid, for a refund that had no amount.
    pub amount: Option<Amount>,
    /// The key under which the provider was asked to pay, if the request names one.
    pub key: Option<&'a RefundId>,
}

impl<'a> Handler<'a> for MarkRefundPaid<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.refund.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { movements: 0, ..scale.once() }
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let Some(known) = order.refund(self.refund) else { return Ok(None) };
        if let Some(attempt) = order.earlier_attempt_with_key(&Owed::Refund(self.refund.clone()), self.key)? {
            return retry_if(attempt.has_ended, ix, 0);
        }
        let seq = known.refunded_seq.filter(|_| self.amount.is_none() || self.amount == known.amount);
        Ok(seq.map(|seq| Success::unchanged(ix, seq)))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        state.mark_refund_paid(step, cx.by, cx.order(self.order)?, self.refund, self.amount, self.key)
    }
}

/// Returns the payment that `owed` draws on. Refuses if the refund is unknown, or cannot have been sent to the provider yet.
pub fn sent_refund_payment<'a>(order: &'a Order, owed: &Owed) -> Result<&'a Payment, Refusal> {
    let payment = order.payment_of(owed).ok_or_else(|| match owed {
        Owed::Payment(id) => Refusal::UnknownPayment { order: order.id, payment: id.clone() },
        Owed::Refund(id) => Refusal::UnknownRefund { refund: id.clone() },
    })?;
    let is_sent = match owed {
        Owed::Payment(_) => matches!(payment.state, PaymentState::RefundDue | PaymentState::Refunded),
        Owed::Refund(_) => !order.awaits_capture(owed),
    };
    if is_sent {
        Ok(payment)
    } else {
        Err(Refusal::RefundNotDue { payment: payment.id.clone(), state: payment.state })
    }
}

impl Inventory {
    /// Records that a refund has been paid. If the refund has no amount, stores `paid`, which a later call may also supply. If `key` or
    /// `paid` identifies an earlier attempt, from before the refund shrank, the refund gets that attempt's amount back.
    pub(super) fn mark_refund_paid(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &RefundId,
        paid: Option<Amount>,
        key: Option<&RefundId>,
    ) -> Decision {
        let order = self.orders.get(ix);
        let owed = Owed::Refund(id.clone());
        let payment = sent_refund_payment(order, &owed)?;
        let known = order.refund(id).ok_or_else(|| Refusal::UnknownRefund { refund: id.clone() })?;
        // Find out whether the provider has paid an earlier attempt instead of the current one.
        let matches_paid =
            |attempt: &&RefundAttempt| !attempt.has_ended && paid.is_some() && attempt.amount == paid;
        let earlier = order
            .earlier_attempt_with_key(&owed, key)?
            .or_else(|| order.earlier_attempts(&owed).find(matches_paid).cloned());
        let expected = earlier.as_ref().map_or(known.amount, |attempt| attempt.amount);
        let is_paid_twice = earlier.is_some() && !known.is_due() && !order.tagged.rare.settled.contains(id);
        let exists = || Refusal::PartExists { part: OrderPart::Refund(id.clone()) };
        if expected.zip(paid).is_some_and(|(expected, paid)| expected != paid) {
            return Err(exists());
        }
        let amount = expected.or(paid);
        if is_paid_twice {
            // Only a key proves a second payout. An equal amount alone may be a wrong report.
            let (attempt, amount) = earlier.filter(|_| key.is_some()).zip(amount).ok_or_else(exists)?;
            return self.record_second_payout(step, by, ix, attempt, &payment.id.clone(), amount);
        }
        let cap = if self.rules().refunds_follow_provider {
            order.unrefunded(payment)
        } else {
            order.account(payment).rest
        };
        // The refund's own amount was checked when it was recorded, so only a new one must fit.
        if let Some(remaining) = cap
            && amount != known.amount
            && exceeds(amount, cap)
        {
            return Err(Refusal::RefundExceedsPayment { remaining });
        }
        let was_due = known.is_due();
        let refunded_seq = known.refunded_seq.or(Some(self.clock.last_seq.next()));
        let refund = Refund { amount, refunded_seq, ..known.clone() };
        self.change_and_renew_order(ix, |order| {
            if let Some(attempt) = earlier {
                // The paid attempt becomes the current one again.
                order.keep_attempt(order.current_attempt(&owed));
                order.set_key(&owed, attempt.hash);
                order.tagged.rare.settled.retain(|known| known != id);
            }
            order.refund_mut(id).into_iter().for_each(|known| *known = refund.clone());
        });
        let payment = refund.payment.clone();
        if was_due {
            self.emit_refund_event(step, by, ix, OrderEventKind::LinesRefunded, refund);
        } else {
            self.raise_version(ix);
        }
        // The payout may contradict a hold, leave too little for other refunds, or make the rest of its payment known.
        self.reconcile_payout(step, ix, &owed);
        self.fit_refunds(step, by, ix, &payment);
        self.refund_rests(step, by, ix);
        Ok(Success::applied(ix))
    }

    /// Records an old `attempt` as a separate paid refund and raises a notice, because the provider has paid both it and the new one.
    fn record_second_payout(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        attempt: RefundAttempt,
        payment: &PaymentId,
        amount: Amount,
    ) -> Decision {
        let id = &unused_refund_id(self.orders.get(ix), content_hash(&attempt));
        let request = RefundRequest { id, amount, payment: Some(payment), is_paid: true };
        let success = self.request_refund(step, by, ix, request)?;
        self.change_order(ix, |order| order.keep_attempt(RefundAttempt { has_ended: true, ..attempt }));
        self.notify_of_needless_refund(step, ix);
        Ok(success)
    }
}
