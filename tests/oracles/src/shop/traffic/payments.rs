//! Draws payments, cancellations and refunds, and plays the order service that pays the refunds out.

use super::{Discipline, OrderTopic, Traffic, UNKNOWN_ID};
use crate::shop::world::act::{Cancellation, Debt, OrderAct, PaymentStatus, RefundTerms, Tender};
use crate::shop::world::money::PRICE;
use crate::shop::world::orders::{Order, Stage};
use crate::shop::world::provider::{Payout, Provider};
use crate::shop::world::units::Units;

/// It is well below Holdfast's limit, which requests in flight must not reach.
const MAX_PAYMENTS: usize = 6;
const SMALLEST_PAYMENT: u64 = 100;
/// A refund so small that any payment covers all that one order can have.
const GESTURE: u64 = 3;

impl Traffic {
    /// Numbers restart in every order, to check that a refund's idempotency key is not derived from its id alone.
    pub(super) fn number_in(&mut self, id: u64) -> u64 {
        let account = &mut self.shop.order_mut(id).account;
        account.last_number += 1;
        account.last_number
    }

    pub(super) fn amount(&self) -> u64 {
        [100, 400, PRICE, 2500][self.dice.below(4)]
    }

    /// A payment whose money has arrived, as Holdfast knows.
    pub(super) fn any_payment(&self, id: u64) -> Option<u64> {
        let Order { account, provider, .. } = &*self.shop.orders[&id];
        self.dice
            .choose(&account.payments)
            .filter(|it| it.is_captured && provider.arrived(it.id) > 0)
            .map(|it| it.id)
    }

    /// The buyer pays at the checkout, which tells Holdfast at once.
    pub(super) fn pay(&mut self, is_deposit: bool) -> Option<()> {
        let (id, tender) = self.tender(is_deposit)?;
        self.can_judge_payment(id).then_some(())?;
        self.request_on(id, OrderAct::Pay(tender))
    }

    /// A new payment, and its order.
    pub(super) fn tender(&mut self, is_deposit: bool) -> Option<(u64, Tender)> {
        let is_late = self.dice.one_in(5);
        let id = self.order(&|it| {
            let is_over = it.stage == Stage::Cancelled || (it.stage == Stage::Expired && !is_late);
            !(it.is_cart || it.account.is_paid || is_over)
        })?;
        let payment = self.number_in(id);
        let Order { account, provider, is_cart, .. } = &*self.shop.orders[&id];
        if *is_cart || provider.charges.len() >= MAX_PAYMENTS {
            return None;
        }
        let rest = account.price.saturating_sub(account.taken());
        // A gift card may be reported after the payment of the rest.
        let is_part = is_deposit || (self.day.has_one_order() && self.dice.one_in(2));
        let amount = if is_part { rest * self.dice.between(1, 29) / 30 } else { rest }.max(SMALLEST_PAYMENT);
        let hides_amount = account.hides_amounts && self.dice.one_in(2);
        Some((id, Tender { payment, status: PaymentStatus::Captured, amount, is_deposit, hides_amount }))
    }

    /// Whether the goods tell what a payment must do now.
    pub(super) fn can_judge_payment(&self, id: u64) -> bool {
        let order = &self.shop.orders[&id];
        // While a hand-over is unreported, the order may seem cancelled, or its goods may move to another store.
        let depends_on_reports = order.overtaken > 0
            || (!self.shop.is_agreed(id) && (order.may_reroute || !order.cancelled.is_empty()));
        // The goods of an immediate order leave with the payment, so they must be there or be known to be gone.
        let units = order.open + order.cancelled;
        let are_known = units.lines().into_iter().all(|(shelf, _)| self.shop.is_known(shelf));
        let is_refusable = are_known && !order.has_forced_line;
        !depends_on_reports
            && (!order.is_immediate
                || order.stage == Stage::Cancelled
                || self.can_leave(units)
                || is_refusable)
    }

    pub(super) fn cancel(&mut self, is_unpriced: bool) -> Option<()> {
        let id = self.order_to_change()?;
        let number = self.number_in(id);
        let order = &self.shop.orders[&id];
        let open = self.shop.booked_open(id);
        let units = match self.dice.below(3) {
            _ if order.stage == Stage::Placed && !self.dice.one_in(3) => None,
            0 => None,
            1 => Some(self.part_of(open)),
            _ => Some(Units::on(self.any_line(open).0, 1)),
        };
        let price = RefundTerms::Priced(units.unwrap_or(open).total().max(1) * PRICE);
        // Only the shop knows the price of a substitute, and an orderly one does not leave a choice of payments open.
        let must_price =
            order.account.is_paid && (order.has_substitute || self.day.discipline == Discipline::Orderly);
        let terms = match self.dice.below(8) {
            _ if is_unpriced => RefundTerms::Unpriced,
            0..2 => RefundTerms::Waived,
            _ if must_price => price,
            2 if !order.account.hides_amounts => price,
            3 if !order.account.hides_amounts => RefundTerms::Priced(self.amount()),
            4 if self.day.draws_on_orders(OrderTopic::Chargeback) => {
                RefundTerms::ChargedBack { payment: self.any_payment(id)? }
            }
            _ => RefundTerms::Unpriced,
        };
        let refund = (!self.dice.one_in(4)).then_some(number);
        self.request_on(id, OrderAct::Cancel(Cancellation { units, refund, terms }))
    }

    pub(super) fn refund(&mut self) -> Option<()> {
        let id = self.order(&|it| !it.account.payments.is_empty())?;
        let refund = self.number_in(id);
        let account = &self.shop.orders[&id].account;
        let payment = self.any_payment(id);
        if !account.hides_amounts {
            return self.request_on(
                id,
                OrderAct::Refund {
                    refund,
                    amount: self.amount(),
                    payment: payment.filter(|_| self.dice.one_in(2)),
                    is_paid: false,
                },
            );
        }
        (account.unpriced_units == 0 && !account.is_owed_everything).then_some(())?;
        self.request_on(
            id,
            OrderAct::Refund { refund, amount: GESTURE, payment: Some(payment?), is_paid: false },
        )
    }

    /// Sends a due refund to the provider, perhaps not for the first time.
    pub(super) fn send_refund(&mut self, id: u64) -> Option<()> {
        let Order { account, shown, .. } = &*self.shop.orders[&id];
        // Without a cap, only the order of the refunds keeps one without an amount from taking what an earlier one was promised.
        let refund =
            if account.hides_amounts { shown.due.first() } else { self.dice.choose(&shown.due) }?.clone();
        if let Err(violation) = self.shop.pay_out(id, &refund) {
            self.violation = Some(violation);
        }
        Some(())
    }

    pub(super) fn record_any_refund(&mut self) -> Option<()> {
        let is_incomplete = |it: &Payout| !it.is_recorded || it.is_amount_untold;
        let id = self.order(&|it| it.provider.payouts.iter().any(is_incomplete))?;
        if self.dice.one_in(6) {
            return self.request_on(
                id,
                OrderAct::RecordRefund {
                    debt: Debt::Refund(UNKNOWN_ID.to_string()),
                    key: None,
                    amount: None,
                },
            );
        }
        self.record_refund(id, &|_, payout| is_incomplete(payout))
    }

    /// If the provider has priced a refund, its amount is told at once, afterwards or never.
    fn record_refund(&mut self, id: u64, fits: &dyn Fn(&Provider, &Payout) -> bool) -> Option<()> {
        let provider = &self.shop.orders[&id].provider;
        let payouts: Vec<_> = provider.payouts.iter().filter(|it| fits(provider, it)).collect();
        let payout = self.dice.choose(&payouts)?;
        let tells_amount =
            payout.is_amount_untold && matches!(payout.debt, Debt::Refund(_)) && self.dice.one_in(2);
        let act = OrderAct::RecordRefund {
            debt: payout.debt.clone(),
            key: payout.key.clone(),
            amount: tells_amount.then_some(payout.amount),
        };
        self.request_on(id, act)
    }

    pub(super) fn decide_held_refund(&mut self, id: u64) -> Option<()> {
        let order = &self.shop.orders[&id];
        let held = self.dice.choose(&order.shown.held)?;
        let debt = held.debt.clone();
        let act = match (held.needs_amount, self.dice.one_in(3)) {
            (true, false) => OrderAct::ReleaseRefund { debt, amount: Some(held.units.max(1) * PRICE) },
            (false, true) => OrderAct::DismissRefund(debt),
            _ => OrderAct::ReleaseRefund { debt, amount: None },
        };
        self.request_on(id, act)
    }

    /// Draws the next step towards having no open authorization or webhook, and no refund in flight, due or held.
    pub(super) fn close_accounts(&mut self) {
        let authorization = |it: &Order| {
            it.provider.charges.iter().copied().find(|it| it.status == PaymentStatus::Authorized)
        };
        let is_open = |it: &Order| {
            it.shown.due.len() + it.shown.held.len() + it.provider.undelivered().count() > 0
                || it.provider.payouts.iter().any(|payout| it.provider.awaits_record(payout))
                || authorization(it).is_some()
        };
        let Some((&id, _)) = self.shop.orders.iter().find(|(_, it)| is_open(it)) else { return };
        self.send_refund(id);
        if let Some(charge) = authorization(&self.shop.orders[&id]) {
            self.end_authorization(id, charge);
        }
        if self.steps.is_empty()
            && self
                .deliver_webhook(id)
                .or_else(|| self.record_refund(id, &Provider::awaits_record))
                .or_else(|| self.decide_held_refund(id))
                .is_none()
        {
            let order = &self.shop.orders[&id];
            self.violation.get_or_insert_with(|| {
                format!("order {id}: a due refund is stuck at the provider: {order:?}")
            });
        }
    }
}
