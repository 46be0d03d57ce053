//! Records that the provider has failed to pay a refund, which is therefore due again.
//!
//! An *attempt* is one request to the provider to pay a refund. Each attempt has its own key.

use super::keys::AttemptOutcome;
use super::mark_paid::sent_refund_payment;
use super::records::MAX_REFUNDS;
use crate::commands::prelude::*;
use crate::tables::orders::attempts::RefundAttempt;
use crate::tables::orders::held::RefundHold;

pub struct MarkRefundFailed<'a> {
    pub order: OrderId,
    pub owed: Owed,
    /// The key under which the provider was asked to pay, if the request names one.
    pub key: Option<&'a RefundId>,
}

impl<'a> Handler<'a> for MarkRefundFailed<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.owed.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { movements: 0, ..scale.once() }
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let owed = &self.owed;
        // `apply` refuses an unknown refund.
        if order.payment_of(owed).is_none() {
            return Ok(None);
        }
        // There is nothing to record if the payment was revoked, the failure is known, or the refund need not be sent any more.
        let is_reached = matches!(owed, Owed::Payment(id) if order.is_revoked(id))
            || order.failed_attempt(owed, self.key)?.map_or(order.is_superseded(owed), |old| old.has_ended);
        retry_if(is_reached, ix, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { ref owed, key, .. } = *self;
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let payment = sent_refund_payment(order, owed)?.id.clone();
        if let Some(attempt) = order.failed_attempt(owed, key)? {
            // The failure is that of an earlier attempt. The refund already has a new key, so only record the outcome.
            state.change_order(ix, |order| order.keep_attempt(RefundAttempt { has_ended: true, ..attempt }));
        } else if order.tagged.rare.attempts.len() >= MAX_REFUNDS {
            return Err(Refusal::OrderHistoryFull);
        } else {
            state.reissue_refund(step, cx.by, ix, owed);
            // While this refund counted as paid, the provider may have paid its money out for another.
            state.fit_refunds(step, cx.by, ix, &payment);
        }
        Ok(Success::applied(ix))
    }
}

impl Inventory {
    /// Makes a failed refund due again under a new provider key, or withdraws it if its payment has been revoked or charged back.
    pub(crate) fn reissue_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        owed: &Owed,
    ) {
        let order = self.orders.get(ix);
        let Some(payment) = order.payment_of(owed).map(|payment| payment.id.clone()) else { return };
        self.renew_refund_key(ix, owed, order.amount_of(owed), AttemptOutcome::Failed);
        self.change_and_renew_order(ix, |order| {
            match owed {
                Owed::Payment(id) => {
                    order.payment_mut(id).into_iter().for_each(|known| known.state = PaymentState::RefundDue);
                }
                Owed::Refund(id) => order.refund_mut(id).into_iter().for_each(|own| own.refunded_seq = None),
            }
            if order.is_revoked(&payment) {
                order.set_hold(owed, Some(RefundHold::Revoked));
            } else if order.progress().charged_back.contains(&payment)
                && !order.tagged.withdrawn.contains(owed)
            {
                order.tagged.withdrawn.push(owed.clone());
            }
        });
        self.announce_owed(step, by, ix, owed, OrderEventKind::RefundFailed);
        if self.orders.get(ix).is_payable(owed) && !self.hold_if_goods_left(step, ix, owed) {
            self.announce_due(step, by, ix, owed);
        }
    }
}
