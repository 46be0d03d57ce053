//! Keeps the refunds of a payment within what it brought, when that turns out to be less, or when the provider has paid some of it back.
//!
//! A provider always rejects a refund that exceeds what is left of its payment. Paid refunds therefore stand, and unpaid ones shrink. For
//! example, if staff refund 10 of a payment of 50 at the provider, a due refund of 50 shrinks to 40.

use super::keys::AttemptOutcome;
use super::sharing::{PaymentShare, may_be_nonzero, share_out, total_in};
use crate::commands::prelude::*;
use crate::tables::orders::held::RefundHold;

/// Splits an `amount` that the provider has already refunded among the order's payments, or takes it from the `only` one. Unlike
/// `share_amount`, it ignores unpaid refunds, which the caller then shrinks to fit.
pub(super) fn share_paid(
    order: &Order,
    amount: Amount,
    only: Option<&PaymentId>,
) -> Result<Vec<PaymentShare>, Refusal> {
    let has_money = |payment: &&Payment| match payment.state {
        PaymentState::Accepted | PaymentState::RefundDue => true,
        // A `Refunded` payment that has refund records was split by `split_due_payment`, and may have money left.
        PaymentState::Refunded => order.refunds().iter().any(|refund| refund.payment == payment.id),
        PaymentState::Failed => false,
    };
    let payments = order.payments.iter().rev().map(|known| &known.payment).filter(has_money);
    let mut payments = Vec::from_iter(payments.filter(|payment| only.is_none_or(|only| *only == payment.id)));
    // Draw on accepted payments before the others, on final payments before deposits, and otherwise on the newest first.
    payments.sort_by_key(|payment| {
        (payment.state != PaymentState::Accepted, order.progress().deposits.contains(&payment.id))
    });
    // A sole payment of unknown amount cannot be checked.
    if let [Payment { id, amount: None, .. }] = payments[..] {
        return Ok(vec![(id.clone(), Some(amount))]);
    }
    let rests =
        Vec::from_iter(payments.into_iter().map(|payment| (payment.id.clone(), order.unrefunded(payment))));
    let currency = rests.iter().find_map(|(_, rest)| *rest).unwrap_or(amount).currency();
    share_out(amount, &rests)
        .ok_or_else(|| Refusal::RefundExceedsPayment { remaining: total_in(&rests, currency) })
}

impl Order {
    /// Returns the unpaid refunds that draw on a payment, oldest first, in two lists: those with an amount, and those without.
    pub(crate) fn shrinkable_refunds(&self, payment: &PaymentId) -> (Vec<(RefundId, Amount)>, Vec<RefundId>) {
        let unpaid =
            || self.standing_refunds().filter(|refund| refund.payment == *payment && refund.is_due());
        let priced = unpaid().filter_map(|refund| Some((refund.id.clone(), refund.amount?)));
        let unpriced = unpaid().filter(|refund| refund.amount.is_none()).map(|refund| refund.id.clone());
        (priced.collect(), unpriced.collect())
    }
}

impl Inventory {
    /// Shrinks the newest unpaid refunds of a payment until all of its refunds fit into it.
    pub(crate) fn fit_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: &PaymentId,
    ) {
        let order = self.orders.get(ix);
        let rest = order.payment(payment).and_then(|known| order.unrefunded(&known.payment));
        let Some(rest) = rest.filter(|_| self.rules().refunds_follow_provider) else { return };
        let (mut priced, _) = order.shrinkable_refunds(payment);
        let owed = priced.iter().fold(0, |sum: u64, (_, amount)| sum.saturating_add(amount.minor_units()));
        priced.reverse();
        let excess = owed.saturating_sub(rest.minor_units());
        self.shrink_refunds(step, by, ix, priced, excess);
        // The provider's payout may not have been meant for the shrunk refunds. If money is left, a person must check what is owed.
        if excess > 0 && self.orders.get(ix).accounts().iter().any(|account| !account.is_empty()) {
            self.notify_of_shortfall(step, ix);
        }
    }

    /// Deducts `excess` minor units from `refunds`, in the given order. Returns the part of `excess` that they could not absorb.
    pub(crate) fn shrink_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        refunds: Vec<(RefundId, Amount)>,
        mut excess: u64,
    ) -> u64 {
        for (id, amount) in refunds {
            let taken = excess.min(amount.minor_units());
            if taken > 0 {
                self.shrink_refund(step, by, ix, &id, amount.less(taken));
                excess -= taken;
            }
        }
        excess
    }

    /// Lowers an unpaid refund to `amount`, which the feed shows as a withdrawal and a new due refund. A refund of 0 counts as paid.
    pub(crate) fn shrink_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &RefundId,
        amount: Amount,
    ) {
        let owed = Owed::Refund(id.clone());
        let order = self.orders.get(ix);
        let was_payable = order.is_payable(&owed);
        // The provider would answer the old key with its old response. A refund that awaits its capture has never been sent.
        if !order.awaits_capture(&owed) {
            self.renew_refund_key(ix, &owed, Some(amount), AttemptOutcome::Unknown);
        }
        if was_payable {
            self.announce_owed(step, by, ix, &owed, OrderEventKind::RefundWithdrawn);
        }
        let (seq, now) = (self.clock.last_seq.next(), self.clock.now);
        let is_settled = amount.minor_units() == 0;
        self.change_order(ix, |order| {
            if let Some(refund) = order.refund_mut(id) {
                (refund.amount, refund.refunded_seq) = (Some(amount), is_settled.then_some(seq));
            }
            if is_settled {
                order.set_hold(&owed, None);
                order.tagged.withdrawn.retain(|known| *known != owed);
                order.tagged.rare.settled.push(id.clone());
                order.renew_retention(now);
            }
        });
        if is_settled {
            self.announce_owed(step, by, ix, &owed, OrderEventKind::LinesRefunded);
        } else if was_payable {
            self.announce_due(step, by, ix, &owed);
        }
    }

    /// Splits a payment that is due as a whole, because the provider has already `paid` part of it back. The payment is marked as refunded,
    /// and the rest becomes a separate refund. The caller then records the paid part.
    pub(super) fn split_due_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: &PaymentId,
        paid: Amount,
    ) {
        let owed = Owed::Payment(payment.clone());
        let order = self.orders.get(ix);
        if !order.is_unpaid(&owed) {
            return;
        }
        let rest = order.amount_of(&owed).map(|amount| amount.less(paid.minor_units()));
        let is_owed = !order.tagged.withdrawn.contains(&owed)
            && order.hold_of(&owed) != Some(RefundHold::Dismissed)
            && may_be_nonzero(rest);
        self.withdraw_if_payable(step, by, ix, &owed);
        // The attempt to refund the whole payment must have failed: the provider neither exceeds a payment nor voids a refunded one.
        let has_failed = rest.is_some() || self.orders.get(ix).is_uncaptured(payment);
        let outcome = if has_failed { AttemptOutcome::Failed } else { AttemptOutcome::Unknown };
        self.renew_refund_key(ix, &owed, rest, outcome);
        self.change_order(ix, |order| {
            order.payment_mut(payment).into_iter().for_each(|known| known.state = PaymentState::Refunded);
            order.set_hold(&owed, None);
            order.tagged.withdrawn.retain(|known| *known != owed);
        });
        if is_owed {
            self.give_back(step, by, ix, payment.clone(), rest);
        }
    }
}
