//! Records that the buyer's bank has taken a payment back. Nothing is refunded from it, unless the dispute is won.

use super::sharing::may_be_nonzero;
use crate::commands::prelude::*;
use crate::tables::orders::held::RefundHold;
use crate::{HoldCause, Refund};

pub const DOUBLE_REFUND_NOTICE: &str = "refunded_and_charged_back";

pub struct ChargeBack<'a> {
    pub order: OrderId,
    pub payment: &'a PaymentId,
}

impl<'a> Handler<'a> for ChargeBack<'a> {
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
        Work { unrefusable: scale.withdrawing(self.order), ..scale.once().plus(2 * RESERVATION) }
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.progress().charged_back.contains(self.payment)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        retry_if(self.is_recorded_in(order) || order.is_revoked(self.payment), ix, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        let id = self.payment;
        let order = state.orders.get(ix);
        let payment = known_payment(order, id)?.clone();
        if payment.state == PaymentState::Failed {
            return Err(Refusal::PaymentExists { payment: payment.id, state: payment.state });
        }
        debug_assert!(!order.progress().charged_back.contains(id), "a payment is charged back once");
        state.change_and_renew_order(ix, |order| order.progress_mut().charged_back.push(id.clone()));
        state.emit_order_event(step, cx.by, ix, OrderEventKind::ChargedBack, Some(&payment));
        state.withdraw_refunds(step, cx.by, ix, id);
        Ok(Success::applied(ix))
    }
}

impl Inventory {
    /// Withdraws a charged-back payment's unpaid refunds, so that the buyer is not paid twice. Raises a notice if one is already paid.
    pub(crate) fn withdraw_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
    ) {
        debug_assert!(
            self.orders.get(ix).progress().charged_back.contains(id),
            "only a chargeback withdraws refunds"
        );
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::RefundNotWithdrawn) {
            return;
        }
        let order = self.orders.get(ix);
        let Some(payment) = order.payment(id).map(|known| known.payment.clone()) else { return };
        let (due, paid): (Vec<_>, Vec<_>) =
            order.refunds().iter().filter(|refund| refund.payment == *id).cloned().partition(Refund::is_due);
        let is_due = payment.state == PaymentState::RefundDue;
        // The feed already shows a held or uncaptured refund as withdrawn, so it needs no second event.
        let is_announced = |refund: &&Refund| {
            !order.is_uncaptured(id) && !order.is_suspended(&Owed::Refund(refund.id.clone()))
        };
        // A refund that awaited its amount might have drawn on other payments too, so a person must check what is still owed.
        let is_unpriced =
            |refund: &Refund| order.refund_hold_of(refund) == Some(RefundHold::Held(HoldCause::AmountNeeded));
        if self.rules().refunds_follow_provider && due.iter().any(is_unpriced) {
            self.notify_refund_capped(step, ix);
        }
        let announced = Vec::from_iter(due.iter().filter(is_announced));
        if is_due && !order.is_suspended(&Owed::Payment(id.clone())) {
            self.emit_order_event(step, by, ix, OrderEventKind::RefundWithdrawn, Some(&payment));
        }
        for refund in announced {
            self.emit_refund_event(step, by, ix, OrderEventKind::RefundWithdrawn, refund.clone());
        }
        // Extend the list after emitting the events, because each event hashes the whole order.
        self.change_order(ix, |order| {
            order.tagged.withdrawn.extend(due.into_iter().map(|refund| Owed::Refund(refund.id)));
            order.tagged.withdrawn.extend(is_due.then(|| Owed::Payment(id.clone())));
            order.tagged.rests_owed.retain(|owed| owed != id);
        });
        if payment.state == PaymentState::Refunded || paid.iter().any(|refund| may_be_nonzero(refund.amount))
        {
            self.notify_of_double_refund(step, ix);
        }
    }

    /// If a refund that was just `paid` had been held or withdrawn while in flight, clears that state and raises the matching notice.
    pub(super) fn reconcile_payout(&mut self, step: &mut Step, ix: OrderSlot, paid: &Owed) {
        self.reconcile_held_payout(step, ix, paid);
        if self.orders.get(ix).tagged.withdrawn.contains(paid) {
            self.change_order(ix, |order| order.tagged.withdrawn.retain(|owed| owed != paid));
            self.notify_of_double_refund(step, ix);
        }
    }

    pub(super) fn notify_of_double_refund(&self, step: &mut Step, ix: OrderSlot) {
        let text = "has a payment that was both refunded and charged back. Dispute the chargeback with the payment provider";
        self.notify(step, ix, DOUBLE_REFUND_NOTICE, text);
    }
}

/// Returns the order's payment `id`, or refuses an unknown one.
pub(super) fn known_payment<'a>(order: &'a Order, id: &PaymentId) -> Result<&'a Payment, Refusal> {
    let unknown = || Refusal::UnknownPayment { order: order.id, payment: id.clone() };
    order.payment(id).map(|known| &known.payment).ok_or_else(unknown)
}

/// Returns the `named` payments that are not yet charged back or revoked. Refuses one that is unknown or was not accepted.
pub fn new_chargebacks(order: &Order, named: &[PaymentId]) -> Result<Vec<PaymentId>, Refusal> {
    let mut new = Vec::new();
    for payment in named {
        match known_payment(order, payment)?.state {
            _ if new.contains(payment) || order.progress().charged_back.contains(payment) => {}
            _ if order.is_revoked(payment) => {}
            PaymentState::Accepted => new.push(payment.clone()),
            state => return Err(Refusal::PaymentExists { payment: payment.clone(), state }),
        }
    }
    Ok(new)
}
