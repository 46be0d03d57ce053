//! Records that the provider has paid back a whole payment, which had bought nothing.

use super::mark_paid::sent_refund_payment;
use crate::commands::prelude::*;
use crate::tables::orders::attempts::RefundAttempt;

pub struct MarkPaymentRefunded<'a> {
    pub order: OrderId,
    pub payment: &'a PaymentId,
    /// The key under which the provider was asked to pay, if the request names one.
    pub key: Option<&'a RefundId>,
}

impl<'a> Handler<'a> for MarkPaymentRefunded<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.payment.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { movements: 0, ..scale.once() }
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let id = self.payment;
        let Some(known) = order.payment(id) else { return Ok(None) };
        if order.is_revoked(id) {
            return retry_if(true, ix, known.seq);
        }
        let earlier = order.earlier_attempt_with_key(&Owed::Payment(id.clone()), self.key)?;
        // A split payment is stored as `Refunded` although the refund of its rest is unpaid.
        let is_refunded =
            || known.payment.state == PaymentState::Refunded && order.split_payment(id).is_none();
        let is_reached = earlier.is_some_and(|attempt| attempt.has_ended) || is_refunded();
        retry_if(is_reached, ix, known.seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { payment: id, key, .. } = *self;
        let ix = cx.order(self.order)?;
        let (order, owed) = (state.orders.get(ix), Owed::Payment(id.clone()));
        let payment = sent_refund_payment(order, &owed)?;
        // Refuse a key that this refund has never had.
        order.earlier_attempt_with_key(&owed, key)?;
        // The payment was split while this payout was in flight, so the payout settles the refund of its rest.
        if let Some((attempt, rest)) = order.split_payment(id) {
            let success = state.mark_refund_paid(step, cx.by, ix, &rest, None, None)?;
            state.change_order(ix, |order| order.keep_attempt(RefundAttempt { has_ended: true, ..attempt }));
            return Ok(success);
        }
        let refunded = Payment { state: PaymentState::Refunded, ..payment.clone() };
        state.record_payment(step, cx.by, ix, refunded, OrderEventKind::Refunded);
        state.reconcile_payout(step, ix, &owed);
        state.renew_order(ix);
        Ok(Success::applied(ix))
    }
}
