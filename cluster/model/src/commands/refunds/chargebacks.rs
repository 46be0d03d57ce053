//! Payments that the buyer's bank has taken back. Nothing is refunded from them, unless the dispute is won.

use crate::commands::booking::notices::Notice;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::orders::held::RefundHold;
use crate::tables::{Order, OrderSlot};
use crate::{
    HoldCause, Inventory, OrderEventKind, Owed, PaymentId, PaymentState, Refund, Refusal, notice_id,
};

const DOUBLE_REFUND_NOTICE: &str = "refunded_and_charged_back";

impl Inventory {
    pub(crate) fn charge_back(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
    ) -> Decision {
        let (order, now) = (self.orders.get(ix), self.clock.now);
        let unknown = || Refusal::UnknownPayment { order: order.id, payment: id.clone() };
        let payment = order.payment(id).ok_or_else(unknown)?.payment.clone();
        if payment.state == PaymentState::Failed {
            return Err(Refusal::PaymentExists { payment: payment.id, state: payment.state });
        }
        debug_assert!(!order.progress().charged_back.contains(id), "a payment is charged back once");
        self.change_order(ix, |order| {
            order.progress_mut().charged_back.push(id.clone());
            order.ended_at = order.ended_at.map(|_| now);
        });
        self.emit_order_event(step, by, ix, OrderEventKind::ChargedBack, Some(&payment));
        self.withdraw_refunds(step, by, ix, id);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Records that a payment has come back after its chargeback.
    pub(crate) fn reverse_chargeback(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
    ) -> Decision {
        let order = self.orders.get(ix);
        let unknown = || Refusal::UnknownPayment { order: order.id, payment: id.clone() };
        let state = order.payment(id).ok_or_else(unknown)?.payment.state;
        if !order.progress().charged_back.contains(id) {
            return Err(Refusal::PaymentExists { payment: id.clone(), state });
        }
        let is_of_payment = |owed: &Owed| match owed {
            Owed::Payment(payment) => payment == id,
            Owed::Refund(refund) => order.refund(refund).is_some_and(|it| it.payment == *id),
        };
        let (restored, withdrawn): (Vec<_>, Vec<_>) =
            order.tagged.withdrawn.iter().cloned().partition(is_of_payment);
        // Nothing was refunded from the payment while it was gone.
        let has_cancelled = order.progress().cancellations.iter().any(|known| known.was_paid)
            || order.refunds().iter().any(|known| !known.lines.is_empty() && known.payment != *id)
            || order.is_undone();
        let has_money = order
            .payment(id)
            .is_some_and(|it| state == PaymentState::Accepted && !order.account(&it.payment).is_empty());
        let now = self.clock.now;
        self.change_order(ix, |order| {
            order.progress_mut().charged_back.retain(|payment| payment != id);
            order.tagged.rare.disputes_won.retain(|payment| payment != id);
            order.tagged.rare.disputes_won.push(id.clone());
            order.tagged.withdrawn = withdrawn;
            order.ended_at = order.ended_at.map(|_| now);
        });
        self.raise_version(ix);
        for owed in &restored {
            if !self.orders.get(ix).is_suspended(owed) {
                self.announce_due(step, by, ix, owed);
            }
        }
        if self.orders.get(ix).progress().charged_back.is_empty() {
            step.notices
                .push(Notice::Close(notice_id(DOUBLE_REFUND_NOTICE, &self.orders.get(ix).id.to_string())));
        }
        if has_cancelled && has_money {
            let text = "has its payment back, and cancelled units that this payment has not refunded. Request a refund if one is owed";
            self.notify(step, ix, "dispute_won", text);
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Withdraws the refunds that are due from a payment which has been charged back.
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
        // The feed has been told of a held refund's withdrawal already.
        let is_announced =
            |it: &&Refund| !order.is_uncaptured(id) && !order.is_suspended(&Owed::Refund(it.id.clone()));
        let is_unpriced =
            |it: &Refund| order.hold_of_refund(it) == Some(RefundHold::Held(HoldCause::AmountNeeded));
        if self.rules().refunds_follow_provider && due.iter().any(is_unpriced) {
            self.notify_of_cap(step, ix);
        }
        let announced = Vec::from_iter(due.iter().filter(is_announced));
        if is_due && !order.is_suspended(&Owed::Payment(id.clone())) {
            self.emit_order_event(step, by, ix, OrderEventKind::RefundWithdrawn, Some(&payment));
        }
        for refund in announced {
            self.emit_refund_event(step, by, ix, OrderEventKind::RefundWithdrawn, refund.clone());
        }
        // This follows the events, each of which would otherwise hash the whole list.
        self.change_order(ix, |order| {
            order.tagged.withdrawn.extend(due.into_iter().map(|refund| Owed::Refund(refund.id)));
            order.tagged.withdrawn.extend(is_due.then(|| Owed::Payment(id.clone())));
            order.tagged.rests_owed.retain(|owed| owed != id);
        });
        if payment.state == PaymentState::Refunded
            || paid.iter().any(|refund| refund.amount.is_none_or(|it| it.minor_units() > 0))
        {
            self.notify_of_double_refund(step, ix);
        }
    }

    /// Follows the payment of a refund, which may have been on its way when it was withdrawn or held.
    pub(super) fn note_if_withdrawn(&mut self, step: &mut Step, ix: OrderSlot, paid: &Owed) {
        self.note_if_held(step, ix, paid);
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

/// Those of the `named` payments that the order does not know to be charged back.
pub fn new_chargebacks(order: &Order, named: &[PaymentId]) -> Result<Vec<PaymentId>, Refusal> {
    let mut new = Vec::new();
    for payment in named {
        match order.payment(payment).map(|known| known.payment.state) {
            None => return Err(Refusal::UnknownPayment { order: order.id, payment: payment.clone() }),
            _ if new.contains(payment) || order.progress().charged_back.contains(payment) => {}
            _ if order.is_revoked(payment) => {}
            Some(PaymentState::Accepted) => new.push(payment.clone()),
            Some(state) => return Err(Refusal::PaymentExists { payment: payment.clone(), state }),
        }
    }
    Ok(new)
}
