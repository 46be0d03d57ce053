//! Records what the provider has done with a refund: it was paid, or it has failed and is due again.

use super::records::{MAX_REFUNDS, unused_refund_id};
use crate::commands::op::content::content_hash;
use crate::commands::op::requests::RefundRequest;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::orders::attempts::RefundAttempt;
use crate::tables::orders::held::RefundHold;
use crate::tables::{Order, OrderSlot};
use crate::{
    Amount, Inventory, OrderEventKind, OrderPart, Owed, Payment, PaymentId, PaymentState, Refund, RefundId,
    Refusal,
};

/// The payment of a refund that can have been sent to the provider.
fn payment_of_sent<'a>(order: &'a Order, owed: &Owed) -> Result<&'a Payment, Refusal> {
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
    pub(crate) fn mark_payment_refunded(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
        key: Option<&RefundId>,
    ) -> Decision {
        let (order, owed) = (self.orders.get(ix), Owed::Payment(id.clone()));
        let payment = payment_of_sent(order, &owed)?;
        order.attempt_under(&owed, key)?;
        // The payment was split meanwhile, so what the provider has paid for it is its rest.
        if let Some((attempt, rest)) = order.split_payment(id) {
            let success = self.mark_refund_paid(step, by, ix, &rest, None, None)?;
            self.change_order(ix, |order| order.keep_attempt(RefundAttempt { has_ended: true, ..attempt }));
            return Ok(success);
        }
        let (refunded, now) = (Payment { state: PaymentState::Refunded, ..payment.clone() }, self.clock.now);
        self.record_payment(step, by, ix, refunded, OrderEventKind::Refunded);
        self.note_if_withdrawn(step, ix, &owed);
        self.change_order(ix, |order| order.renew_retention(now));
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Records that a refund has been paid. If it has no amount, stores `paid`, which a later call may supply. If it has shrunk since
    /// the attempt with that `key` or amount, it gets that attempt's amount back.
    pub(crate) fn mark_refund_paid(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &RefundId,
        paid: Option<Amount>,
        key: Option<&RefundId>,
    ) -> Decision {
        let (order, owed) = (self.orders.get(ix), Owed::Refund(id.clone()));
        let payment = payment_of_sent(order, &owed)?;
        let known = order.refund(id).ok_or_else(|| Refusal::UnknownRefund { refund: id.clone() })?;
        let has_amount = |it: &&RefundAttempt| !it.has_ended && paid.is_some() && it.amount == paid;
        let earlier = order
            .attempt_under(&owed, key)?
            .or_else(|| order.earlier_attempts(&owed).find(has_amount).cloned());
        let expected = earlier.as_ref().map_or(known.amount, |attempt| attempt.amount);
        let is_paid_twice = earlier.is_some() && !known.is_due() && !order.tagged.rare.settled.contains(id);
        let exists = || Refusal::PartExists { part: OrderPart::Refund(id.clone()) };
        if expected.zip(paid).is_some_and(|(expected, paid)| expected != paid) {
            return Err(exists());
        }
        let amount = expected.or(paid);
        if is_paid_twice {
            let (attempt, amount) = earlier.filter(|_| key.is_some()).zip(amount).ok_or_else(exists)?;
            return self.record_second_payout(step, by, ix, attempt, &payment.id.clone(), amount);
        }
        let cap = if self.rules().refunds_follow_provider {
            order.unrefunded(payment)
        } else {
            order.account(payment).rest
        };
        if let Some((amount, remaining)) = amount.zip(cap).filter(|_| amount != known.amount)
            && (amount.currency() != remaining.currency() || amount.minor_units() > remaining.minor_units())
        {
            return Err(Refusal::RefundExceedsPayment { remaining });
        }
        let (was_due, now) = (known.is_due(), self.clock.now);
        let refunded_seq = known.refunded_seq.or(Some(self.clock.last_seq.next()));
        let refund = Refund { amount, refunded_seq, ..known.clone() };
        self.change_order(ix, |order| {
            if let Some(attempt) = earlier {
                order.keep_attempt(order.current_attempt(&owed));
                order.set_key(&owed, attempt.hash);
                order.tagged.rare.settled.retain(|known| known != id);
            }
            order.refund_mut(id).into_iter().for_each(|known| *known = refund.clone());
            order.renew_retention(now);
        });
        let payment = refund.payment.clone();
        if was_due {
            self.emit_refund_event(step, by, ix, OrderEventKind::LinesRefunded, refund);
        } else {
            self.raise_version(ix);
        }
        self.note_if_withdrawn(step, ix, &owed);
        self.fit_refunds(step, by, ix, &payment);
        self.refund_rests(step, by, ix);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Records that a refund was paid under its old key and under its new one, so that the other refunds fit into what is really left.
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
        let success = self.request_refund(
            step,
            by,
            ix,
            RefundRequest { id, amount, payment: Some(payment), is_paid: true },
        )?;
        self.change_order(ix, |order| order.keep_attempt(RefundAttempt { has_ended: true, ..attempt }));
        self.notify_of_needless_refund(step, ix);
        Ok(success)
    }

    pub(crate) fn mark_refund_failed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        owed: &Owed,
        key: Option<&RefundId>,
    ) -> Decision {
        let order = self.orders.get(ix);
        payment_of_sent(order, owed)?;
        if let Some(attempt) = order.failed_attempt(owed, key)? {
            // The refund has a new key already.
            self.change_order(ix, |order| order.keep_attempt(RefundAttempt { has_ended: true, ..attempt }));
        } else if order.tagged.rare.attempts.len() >= MAX_REFUNDS {
            return Err(Refusal::OrderHistoryFull);
        } else {
            self.owe_again(step, by, ix, owed);
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Gives a refund that has not reached the buyer a new key, and makes it due unless its payment has gone since.
    pub(crate) fn owe_again(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, owed: &Owed) {
        let (order, now) = (self.orders.get(ix), self.clock.now);
        let Some(payment) = order.payment_of(owed).map(|payment| payment.id.clone()) else { return };
        self.renew_refund_key(ix, owed, order.amount_of(owed), true);
        self.change_order(ix, |order| {
            match owed {
                Owed::Payment(id) => {
                    order.payment_mut(id).into_iter().for_each(|it| it.state = PaymentState::RefundDue);
                }
                Owed::Refund(id) => order.refund_mut(id).into_iter().for_each(|it| it.refunded_seq = None),
            }
            if order.is_revoked(&payment) {
                order.set_hold(owed, Some(RefundHold::Revoked));
            } else if order.progress().charged_back.contains(&payment)
                && !order.tagged.withdrawn.contains(owed)
            {
                order.tagged.withdrawn.push(owed.clone());
            }
            order.renew_retention(now);
        });
        self.announce_owed(step, by, ix, owed, OrderEventKind::RefundFailed);
        if self.orders.get(ix).is_payable(owed) && !self.hold_if_goods_left(step, ix, owed) {
            self.announce_due(step, by, ix, owed);
        }
    }
}
