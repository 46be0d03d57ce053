//! Payments that the buyer's bank has taken back. Nothing is refunded from them afterwards.

use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::booking::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::orders::Order;
use crate::inventory::tables::slots::OrderSlot;
use crate::{OrderEventKind, Owed, PaymentId, PaymentState, Refund, Refusal};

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
        self.change_order(ix, |order| {
            order.progress_mut().charged_back.push(id.clone());
            order.ended_at = order.ended_at.map(|_| now);
        });
        self.emit_order_event(step, by, ix, OrderEventKind::ChargedBack, Some(&payment));
        self.withdraw_refunds(step, by, ix, id);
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
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::RefundNotWithdrawn) {
            return;
        }
        let order = self.orders.get(ix);
        let Some(payment) = order.payment(id).map(|known| known.payment.clone()) else { return };
        let (due, paid): (Vec<_>, Vec<_>) =
            order.refunds().iter().filter(|refund| refund.payment == *id).cloned().partition(Refund::is_due);
        let is_due = payment.state == PaymentState::RefundDue;
        if is_due {
            self.emit_order_event(step, by, ix, OrderEventKind::RefundWithdrawn, Some(&payment));
        }
        for refund in &due {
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

    /// Follows the payment of a refund, which may have been on its way when it was withdrawn.
    pub(crate) fn note_if_withdrawn(&mut self, step: &mut Step, ix: OrderSlot, paid: &Owed) {
        if self.orders.get(ix).tagged.withdrawn.contains(paid) {
            self.change_order(ix, |order| order.tagged.withdrawn.retain(|owed| owed != paid));
            self.notify_of_double_refund(step, ix);
        }
    }

    fn notify_of_double_refund(&self, step: &mut Step, ix: OrderSlot) {
        let text = "has a payment that was both refunded and charged back. Dispute the chargeback with the payment provider";
        self.notify(step, ix, "refunded_and_charged_back", text);
    }
}

/// Those of the `named` payments that the order does not know to be charged back.
pub fn new_chargebacks(order: &Order, named: &[PaymentId]) -> Result<Vec<PaymentId>, Refusal> {
    let mut new = Vec::new();
    for payment in named {
        match order.payment(payment).map(|known| known.payment.state) {
            None => return Err(Refusal::UnknownPayment { order: order.id, payment: payment.clone() }),
            _ if new.contains(payment) || order.progress().charged_back.contains(payment) => {}
            Some(PaymentState::Accepted) => new.push(payment.clone()),
            Some(state) => return Err(Refusal::PaymentExists { payment: payment.clone(), state }),
        }
    }
    Ok(new)
}
