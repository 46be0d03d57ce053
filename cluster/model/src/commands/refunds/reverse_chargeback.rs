//! Records that a dispute was won, so that the payment is back. The refunds that its chargeback withdrew are due again.

use super::charge_back::{DOUBLE_REFUND_NOTICE, known_payment};
use crate::commands::prelude::*;

pub struct ReverseChargeback<'a> {
    pub order: OrderId,
    pub payment: &'a PaymentId,
}

impl<'a> Handler<'a> for ReverseChargeback<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.payment.as_str());
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.all_money(self.order)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { unrefusable: scale.withdrawing(self.order), ..scale.once().plus(4 * RESERVATION) }
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let is_back = order.tagged.rare.disputes_won.contains(self.payment)
            && !order.progress().charged_back.contains(self.payment);
        retry_if(is_back || order.is_revoked(self.payment), ix, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        let id = self.payment;
        let order = state.orders.get(ix);
        let payment = known_payment(order, id)?;
        if !order.progress().charged_back.contains(id) {
            return Err(Refusal::PaymentExists { payment: id.clone(), state: payment.state });
        }
        let is_of_payment = |owed: &Owed| match owed {
            Owed::Payment(payment) => payment == id,
            Owed::Refund(refund) => order.refund(refund).is_some_and(|known| known.payment == *id),
        };
        let (restored, withdrawn): (Vec<_>, Vec<_>) =
            order.tagged.withdrawn.iter().cloned().partition(is_of_payment);
        // Cancellations during the chargeback refunded nothing from this payment, so a person must check whether it owes a refund.
        let has_cancelled = order.progress().cancellations.iter().any(|known| known.was_paid)
            || order.refunds().iter().any(|known| !known.lines.is_empty() && known.payment != *id)
            || order.is_cancelled_or_expired();
        let has_money = payment.state == PaymentState::Accepted && !order.account(payment).is_empty();
        state.change_and_renew_order(ix, |order| {
            order.progress_mut().charged_back.retain(|payment| payment != id);
            order.tagged.rare.disputes_won.retain(|payment| payment != id);
            order.tagged.rare.disputes_won.push(id.clone());
            order.tagged.withdrawn = withdrawn;
        });
        state.raise_version(ix);
        for owed in &restored {
            if !state.orders.get(ix).is_suspended(owed) {
                state.announce_due(step, cx.by, ix, owed);
            }
        }
        if state.orders.get(ix).progress().charged_back.is_empty() {
            state.close_order_notice(step, ix, DOUBLE_REFUND_NOTICE);
        }
        if has_cancelled && has_money {
            let text = "has its payment back, and cancelled units that this payment has not refunded. Request a refund if one is owed";
            state.notify(step, ix, "dispute_won", text);
        }
        Ok(Success::applied(ix))
    }
}
