//! Captures an authorized payment, and corrects the amount of a known one.
//!
//! A refund is not sent before its payment is captured. Say that 50 is authorized and a unit is cancelled for 10. If the shop captures 40,
//! the buyer has kept those 10, so the refund is settled. If it captures 50, the refund is sent.
//!
//! A refund is *unpriced* if it lists lines but no amount.

use super::pay::Pay;
use crate::PaymentOutcome;
use crate::commands::prelude::*;
use crate::commands::refunds::sharing::is_given_back;

impl Order {
    /// Records a capture. If its report `stated` no amount, marks the amount as only authorized, so that a later report may correct it.
    pub(super) fn mark_captured(&mut self, id: &PaymentId, stated: Option<Amount>) {
        self.tagged.rare.uncaptured.retain(|known| known != id);
        self.tagged.rare.authorized_amounts.extend(stated.is_none().then(|| id.clone()));
    }
}

impl Inventory {
    /// Applies the capture of an authorization that has already affected its order. Updates the amount, marks the order as paid if this
    /// payment has bought it, and announces the refunds that waited for the capture.
    pub(super) fn capture(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, paying: &Pay<'_>) {
        let id = paying.payment;
        if let Some(amount) = paying.amount {
            self.set_amount(step, by, ix, id, amount);
        }
        self.change_and_renew_order(ix, |order| order.mark_captured(id, paying.amount));
        let order = self.orders.get(ix);
        let Some(payment) = order.payment(id).map(|known| known.payment.clone()) else { return };
        let whole = Owed::Payment(id.clone());
        match payment.state {
            PaymentState::Accepted if order.progress().deposits.contains(id) => {
                self.emit_order_event(step, by, ix, OrderEventKind::PartlyPaid, Some(&payment));
            }
            PaymentState::Accepted if !order.is_cancelled_or_expired() => {
                self.mark_paid(step, by, ix, &payment);
            }
            // The authorization was due for a void, or recorded as voided, but was captured after all. The money must be refunded.
            PaymentState::RefundDue if order.is_payable(&whole) => self.reissue_refund(step, by, ix, &whole),
            PaymentState::Refunded if order.refunds().iter().all(|refund| refund.payment != *id) => {
                self.reissue_refund(step, by, ix, &whole);
            }
            _ => self.raise_version(ix),
        }
        for owed in self.orders.get(ix).unpaid_refunds(id) {
            if self.orders.get(ix).is_payable(&owed) {
                self.announce_due(step, by, ix, &owed);
            }
        }
    }

    /// Stores a known payment's missing or final amount. It emits no `Paid` event, because that would look like a second payment.
    pub(super) fn restate_amount(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &Pay<'_>,
    ) {
        let (id, Some(amount)) = (paying.payment, paying.amount) else { return };
        self.set_amount(step, by, ix, id, amount);
        let order = self.orders.get(ix);
        // An authorization that is reported after the capture supplies only a provisional amount, which a later success may correct.
        let is_only_authorized = paying.outcome == PaymentOutcome::Authorized && !order.is_uncaptured(id);
        if order.tagged.rare.authorized_amounts.contains(id) != is_only_authorized {
            self.change_order_tags(ix, |tags| {
                tags.rare.authorized_amounts.retain(|known| known != id);
                tags.rare.authorized_amounts.extend(is_only_authorized.then(|| id.clone()));
            });
        }
        self.raise_version(ix);
    }

    /// Changes a payment's amount. A lower one shrinks its refunds. A higher one refunds the difference if it was refunded in full.
    fn set_amount(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
        amount: Amount,
    ) {
        let order = self.orders.get(ix);
        let Some(old) = order.payment(id).map(|known| known.payment.clone()) else { return };
        let was_given_back = is_given_back(order, id);
        self.change_order(ix, |order| {
            order.payment_mut(id).into_iter().for_each(|payment| payment.amount = Some(amount));
        });
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::RefundsExceedCapture) {
            return;
        }
        let before = old.amount.map_or(amount.minor_units(), Amount::minor_units);
        if before > amount.minor_units() && self.orders.get(ix).is_uncaptured(id) {
            self.settle_by_difference(step, by, ix, id, before - amount.minor_units());
        } else if before < amount.minor_units() && was_given_back {
            self.give_back(step, by, ix, id.clone(), Some(amount.less(before)));
        }
        self.fit_refunds(step, by, ix, id);
    }

    /// Deducts `difference`, the part of an authorization that was not captured, from its priced refunds, oldest first.
    ///
    /// Any remainder is assumed to settle the oldest unpriced refund. The shop may have deducted the later unpriced ones too, so they are
    /// held for a person. If the whole order was cancelled, the unpriced refunds stay due instead.
    fn settle_by_difference(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &PaymentId,
        difference: u64,
    ) {
        let (priced, unpriced) = self.orders.get(ix).shrinkable_refunds(id);
        let rest = self.shrink_refunds(step, by, ix, priced, difference);
        let order = self.orders.get(ix);
        let currency = order.payment(id).and_then(|known| known.payment.amount).map(Amount::currency);
        if rest > 0
            && !order.is_cancelled_or_expired()
            && let [oldest, later @ ..] = &unpriced[..]
            && let Some(Ok(zero)) = currency.map(|currency| Amount::new(0, currency))
        {
            self.shrink_refund(step, by, ix, oldest, zero);
            for refund in later {
                self.hold_until_priced(step, ix, refund);
            }
        }
    }
}
