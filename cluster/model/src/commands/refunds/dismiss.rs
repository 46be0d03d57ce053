//! Dismisses a held or due refund: a person has decided that it is not owed.

use super::held::check_undecided;
use super::sharing::{is_given_back, requested_refund};
use crate::commands::prelude::*;
use crate::tables::orders::held::RefundHold;
use crate::types::orders::held::REFUND_DISMISSED;

pub struct DismissRefund<'a> {
    pub order: OrderId,
    pub owed: &'a Owed,
}

impl<'a> Handler<'a> for DismissRefund<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.owed.as_str());
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.all_money(self.order)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(4 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        retry_if(state.orders.get(ix).hold_of(self.owed) == Some(RefundHold::Dismissed), ix, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        let owed = self.owed;
        let order = state.orders.get(ix);
        let is_due =
            order.is_unpaid(owed) && !order.is_suspended(owed) && !order.tagged.withdrawn.contains(owed);
        if !(is_due && state.rules().refunds_follow_provider) {
            check_undecided(order, owed)?;
        }
        // A later cancellation of the order has deducted this refund from its own, so the buyer may still be owed the amount.
        let earlier = requested_refund(order, owed)
            .filter(|refund| is_due && order.is_cancelled_or_expired() && refund.seq.0 < order.status_seq);
        let freed = earlier.map(|refund| (refund.payment.clone(), refund.amount));
        let was_given_back = earlier.is_some_and(|refund| is_given_back(order, &refund.payment));
        // Other refunds may have shrunk to 0 to make room for this one.
        let has_shrunk_others = is_due && !order.tagged.rare.settled.is_empty();
        state.set_hold(ix, owed, Some(RefundHold::Dismissed));
        if state.rules().refunds_explained {
            let reason = Reason::new(REFUND_DISMISSED).ok();
            let by = Attribution { reason: reason.as_ref(), ..cx.by };
            state.announce_owed(step, by, ix, owed, OrderEventKind::RefundWithdrawn);
        } else {
            state.raise_version(ix);
        }
        if was_given_back && let Some((payment, amount @ Some(_))) = freed {
            state.give_back(step, cx.by, ix, payment, amount);
        } else if freed.is_some() || has_shrunk_others {
            state.notify_of_shortfall(step, ix);
        }
        Ok(Success::applied(ix))
    }
}
