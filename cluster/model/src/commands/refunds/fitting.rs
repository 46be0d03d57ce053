//! Keeps the refunds of a payment within what it brought, when that turns out to be less, or when the provider has paid some of it back.
//!
//! A provider refuses a refund that exceeds the rest of its payment, and would refuse it for ever. So what has been paid stands, and the
//! due refunds shrink.

use super::sharing::{PaymentShare, share_out, total_in};
use crate::commands::{Attribution, Step};
use crate::tables::orders::held::RefundHold;
use crate::tables::{Order, OrderSlot};
use crate::{Amount, Inventory, OrderEventKind, Owed, Payment, PaymentId, PaymentState, RefundId, Refusal};

/// Takes an amount that the provider has paid back from the order's payments, or from the `only` one, whatever is due from them.
pub(super) fn share_paid(
    order: &Order,
    amount: Amount,
    only: Option<&PaymentId>,
) -> Result<Vec<PaymentShare>, Refusal> {
    let has_money = |payment: &&Payment| match payment.state {
        PaymentState::Accepted | PaymentState::RefundDue => true,
        PaymentState::Refunded => order.refunds().iter().any(|refund| refund.payment == payment.id),
        PaymentState::Failed => false,
    };
    let payments = order.payments.iter().rev().map(|known| &known.payment).filter(has_money);
    let mut payments = Vec::from_iter(payments.filter(|it| only.is_none_or(|only| *only == it.id)));
    payments
        .sort_by_key(|it| (it.state != PaymentState::Accepted, order.progress().deposits.contains(&it.id)));
    if let [Payment { id, amount: None, .. }] = payments[..] {
        return Ok(vec![(id.clone(), Some(amount))]);
    }
    let rests = Vec::from_iter(payments.into_iter().map(|it| (it.id.clone(), order.unrefunded(it))));
    let currency = rests.iter().find_map(|(_, rest)| *rest).unwrap_or(amount).currency();
    share_out(amount, &rests)
        .ok_or_else(|| Refusal::RefundExceedsPayment { remaining: total_in(&rests, currency) })
}

impl Order {
    /// A payment's unpaid refunds that take money from it, oldest first: those with an amount, and those without.
    pub(crate) fn shrinkable_refunds(&self, payment: &PaymentId) -> (Vec<(RefundId, Amount)>, Vec<RefundId>) {
        let unpaid = || self.standing_refunds().filter(|it| it.payment == *payment && it.is_due());
        (
            unpaid().filter_map(|it| Some((it.id.clone(), it.amount?))).collect(),
            unpaid().filter(|it| it.amount.is_none()).map(|it| it.id.clone()).collect(),
        )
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
        // What the provider has paid back may or may not have been meant for those refunds.
        if excess > 0 && self.orders.get(ix).accounts().iter().any(|account| !account.is_empty()) {
            self.notify_of_shortfall(step, ix);
        }
    }

    /// Takes `excess` minor units off `refunds` in turn, and returns those that are left.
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

    /// Lowers an unpaid refund to `amount`. With 0, it counts as paid.
    pub(crate) fn shrink_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        id: &RefundId,
        amount: Amount,
    ) {
        let (owed, order) = (Owed::Refund(id.clone()), self.orders.get(ix));
        let was_payable = order.is_payable(&owed);
        // A refund that awaits its capture has never been sent.
        if !order.awaits_capture(&owed) {
            self.renew_refund_key(ix, &owed, Some(amount), false);
        }
        if was_payable {
            self.announce_withdrawn(step, by, ix, &owed);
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

    /// Prepares a payment that is due as a whole for the record that the provider has `paid` some of it back. The payment counts as
    /// refunded, and a refund of its own has the rest.
    pub(super) fn split_due_payment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: &PaymentId,
        paid: Amount,
    ) {
        let (owed, order) = (Owed::Payment(payment.clone()), self.orders.get(ix));
        if !order.is_unpaid(&owed) {
            return;
        }
        let rest = order.amount_of(&owed).map(|amount| amount.less(paid.minor_units()));
        let is_owed = !order.tagged.withdrawn.contains(&owed)
            && order.hold_of(&owed) != Some(RefundHold::Dismissed)
            && rest.is_none_or(|rest| rest.minor_units() > 0);
        if order.is_payable(&owed) {
            self.announce_withdrawn(step, by, ix, &owed);
        }
        // The provider cannot have paid the whole amount besides, and cannot void what it has refunded.
        let has_failed = rest.is_some() || self.orders.get(ix).is_uncaptured(payment);
        self.renew_refund_key(ix, &owed, rest, has_failed);
        self.change_order(ix, |order| {
            order.payment_mut(payment).into_iter().for_each(|it| it.state = PaymentState::Refunded);
            order.set_hold(&owed, None);
            order.tagged.withdrawn.retain(|known| *known != owed);
        });
        if is_owed {
            self.give_back(step, by, ix, payment.clone(), rest);
        }
    }
}
