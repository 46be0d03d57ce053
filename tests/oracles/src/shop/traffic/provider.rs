//! Draws what happens at the payment provider, and delivers its webhooks late, twice and in any order.

use super::Traffic;
use crate::shop::world::act::PaymentStatus::{Authorized, Captured, Declined, Pending, Revoked};
use crate::shop::world::act::{Act, OrderAct, Tender};
use crate::shop::world::money::PRICE;
use crate::shop::world::orders::Order;
use crate::shop::world::provider::Payout;

/// Whether the money of a payment has arrived, and its buyer's bank has not taken it back.
fn has_money(order: &Order, charge: &Tender) -> bool {
    charge.status == Captured && order.account.find(charge.payment).is_none_or(|it| !it.is_charged_back)
}

impl Traffic {
    pub(super) fn start_charge(&mut self) -> Option<()> {
        let (id, tender) = self.tender(self.dice.one_in(6))?;
        let status = *self.dice.choose(&[Pending, Declined, Authorized, Authorized, Authorized, Captured])?;
        self.advance(id, Tender { status, ..tender })
    }

    /// Takes a payment whose money has not arrived one step further. A buyer may try again after a decline.
    pub(super) fn continue_charge(&mut self) -> Option<()> {
        let (id, charge) = self.any_charge(&|_, it| matches!(it.status, Pending | Declined | Authorized))?;
        match charge.status {
            Authorized => self.end_authorization(id, charge),
            Pending if self.dice.one_in(3) => self.advance(id, Tender { status: Declined, ..charge }),
            _ => self.advance(id, Tender { status: Authorized, ..charge }),
        }
    }

    pub(super) fn end_authorization(&mut self, id: u64, charge: Tender) -> Option<()> {
        if self.dice.one_in(5) {
            self.shop.situations.note("authorization lapsed", true);
            return self.advance(id, Tender { status: Revoked, ..charge });
        }
        let amount = match self.dice.below(4) {
            _ if self.shop.orders[&id].account.hides_amounts => charge.amount,
            0 if charge.amount > PRICE => charge.amount - PRICE,
            1 => charge.amount * self.dice.between(1, 9) / 10,
            _ => charge.amount,
        };
        self.advance(id, Tender { status: Captured, amount, ..charge })
    }

    pub(super) fn fail_capture(&mut self) -> Option<()> {
        let (id, charge) = self.any_charge(&has_money)?;
        // Holdfast has no place for a refund of a payment that it knows to be revoked.
        let is_staff_refund = |it: &OrderAct| matches!(it, OrderAct::Refund { .. });
        (!self.shop.orders[&id].provider.undelivered().any(is_staff_refund)).then_some(())?;
        // While a hand-over is unreported, the goods do not tell whether the order must become unpaid.
        (self.shop.is_agreed(id) && self.can_judge_payment(id) && !self.shop.is_at_version_10)
            .then_some(())?;
        self.shop.situations.note("capture failed", true);
        let revoked = Tender { status: Revoked, ..charge };
        if !self.day.has_races() {
            return self.advance(id, revoked);
        }
        self.shop.order_mut(id).provider.advance(revoked);
        self.request_all(vec![Act::OnOrder(id, OrderAct::Pay(revoked))], false)
    }

    /// Holdfast can fit the due refunds only into a payment whose amount it knows.
    pub(super) fn refund_at_dashboard(&mut self) -> Option<()> {
        let (id, Tender { payment, .. }) = self.any_charge(&|order, it| {
            has_money(order, it) && !order.account.hides_amounts && order.provider.rest(it.payment) > 0
        })?;
        let amount = self.amount().min(self.shop.orders[&id].provider.rest(payment));
        let refund = self.number_in(id);
        self.shop.order_mut(id).provider.refund_at_dashboard(refund, payment, amount);
        self.deliver_soon(id)
    }

    pub(super) fn fail_refund(&mut self) -> Option<()> {
        let id = self.order(&|it| it.provider.payouts.iter().any(|it| it.amount > 0 && !it.has_failed))?;
        let Order { provider, account, .. } = &*self.shop.orders[&id];
        // A refund by staff that fails before Holdfast has heard of it need never be recorded.
        let is_told = |it: &Payout| it.key.is_some() || provider.undelivered().next().is_none();
        let may_fail = |it: &Payout| it.amount > 0 && !it.has_failed && is_told(it);
        let positions: Vec<_> =
            (0..provider.payouts.len()).filter(|&it| may_fail(&provider.payouts[it])).collect();
        // Without a cap, a later refund would take the money of the one that has failed.
        let position = *self.dice.choose(&positions).filter(|_| !account.hides_amounts)?;
        self.shop.order_mut(id).provider.fail_payout(position);
        self.deliver_soon(id)
    }

    pub(super) fn deliver_any_webhook(&mut self) -> Option<()> {
        if !self.dice.one_in(5) {
            return self.deliver_webhook(self.order(&|it| it.provider.undelivered().next().is_some())?);
        }
        let id = self.order(&|it| !it.provider.webhooks.is_empty())?;
        self.send_webhook(id, self.dice.choose(&self.shop.orders[&id].provider.webhooks)?.act.clone())
    }

    /// Delivers any of an order's webhooks that Holdfast has yet to accept.
    pub(super) fn deliver_webhook(&mut self, id: u64) -> Option<()> {
        let acts: Vec<_> = self.shop.orders[&id].provider.undelivered().cloned().collect();
        self.send_webhook(id, self.dice.choose(&acts)?.clone())
    }

    fn send_webhook(&mut self, id: u64, act: OrderAct) -> Option<()> {
        self.can_judge_payment(id).then_some(())?;
        self.request_on(id, act)
    }

    fn any_charge(&self, fits: &dyn Fn(&Order, &Tender) -> bool) -> Option<(u64, Tender)> {
        let id = self.order(&|order| order.provider.charges.iter().any(|it| fits(order, it)))?;
        let order = &*self.shop.orders[&id];
        let charges: Vec<_> = order.provider.charges.iter().copied().filter(|it| fits(order, it)).collect();
        Some((id, *self.dice.choose(&charges)?))
    }

    fn advance(&mut self, id: u64, charge: Tender) -> Option<()> {
        let hides_amount = self.shop.orders[&id].account.hides_amounts && self.dice.one_in(2);
        self.shop.order_mut(id).provider.advance(Tender { hides_amount, ..charge });
        self.deliver_soon(id)
    }

    /// Half of the events are followed by a delivery at once.
    fn deliver_soon(&mut self, id: u64) -> Option<()> {
        if self.dice.one_in(2) {
            self.deliver_webhook(id);
        }
        Some(())
    }
}
