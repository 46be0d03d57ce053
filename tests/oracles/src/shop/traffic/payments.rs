//! Draws payments, cancellations and refunds, and plays the order service that pays the refunds out.

use super::{Discipline, OrderTopic, Traffic, UNKNOWN_ID};
use crate::shop::world::act::{Cancellation, Debt, OrderAct, RefundTerms, Tender};
use crate::shop::world::money::PRICE;
use crate::shop::world::orders::{Order, Stage};
use crate::shop::world::provider::Payout;
use crate::shop::world::units::Units;

/// It is well below Holdfast's limit, which requests in flight must not reach.
const MAX_PAYMENTS: usize = 6;
const SMALLEST_PAYMENT: u64 = 100;
/// A refund so small that any payment covers all that one order can have.
const GESTURE: u64 = 3;

impl Traffic {
    /// Numbers restart in every order, to check that a refund's idempotency key is not derived from its id alone.
    fn number_in(&mut self, id: u64) -> u64 {
        let account = &mut self.shop.order_mut(id).account;
        account.last_number += 1;
        account.last_number
    }

    pub(super) fn amount(&self) -> u64 {
        [100, 400, PRICE, 2500][self.dice.below(4)]
    }

    pub(super) fn any_payment(&self, id: u64) -> Option<u64> {
        self.dice.choose(&self.shop.orders[&id].account.payments).map(|it| it.id)
    }

    pub(super) fn pay(&mut self, is_deposit: bool) -> Option<()> {
        let id = self.order(&|it| {
            !it.is_cart && !it.account.is_paid && !matches!(it.stage, Stage::Cancelled | Stage::Expired)
        })?;
        let payment = self.number_in(id);
        let order = &self.shop.orders[&id];
        let account = &order.account;
        // Whether such a payment buys anything depends on which reports have arrived.
        let may_seem_cancelled =
            order.overtaken > 0 || (!self.shop.is_agreed(id) && !order.cancelled.is_empty());
        if account.payments.len() >= MAX_PAYMENTS
            || may_seem_cancelled
            || (order.is_immediate && !self.can_leave(order.open))
        {
            return None;
        }
        let rest = account.price.saturating_sub(account.taken());
        // A gift card may be reported after the payment of the rest.
        let is_part = is_deposit || (self.day.has_one_order() && self.dice.one_in(2));
        let amount = if is_part { rest * self.dice.between(1, 29) / 30 } else { rest }.max(SMALLEST_PAYMENT);
        // An order's first hold has the order's number, so a payment for it is outdated if the lines were replaced.
        let names_hold = self.day.draws_on_orders(OrderTopic::ChangeCart) || self.dice.one_in(4);
        let hold = names_hold.then(|| if self.dice.one_in(2) { id } else { order.hold });
        let hides_amount = account.hides_amounts && self.dice.one_in(2);
        // Goods that a till has rung up must not move to another store while its report is on its way.
        let must_stay = order.may_reroute && !self.shop.is_agreed(id);
        let accepts_short = self.day.may_accept_short && (must_stay || self.next_id().is_multiple_of(6));
        self.request_on(
            id,
            OrderAct::Pay(Tender { payment, amount, is_deposit, hides_amount, accepts_short, hold }),
        )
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
                },
            );
        }
        (account.unpriced_units == 0 && !account.is_owed_everything).then_some(())?;
        self.request_on(id, OrderAct::Refund { refund, amount: GESTURE, payment: Some(payment?) })
    }

    /// Sends a due refund to the provider, perhaps not for the first time.
    pub(super) fn send_refund(&mut self, id: u64) -> Option<()> {
        let Order { account, shown, .. } = &*self.shop.orders[&id];
        // Without a cap, only the order of the refunds keeps one without an amount from taking what an earlier one was promised.
        let refund =
            if account.hides_amounts { shown.due.first() } else { self.dice.choose(&shown.due) }?.clone();
        if let Err(violation) = self.shop.pay_out(id, refund) {
            self.violation = Some(violation);
        }
        Some(())
    }

    pub(super) fn record_any_refund(&mut self) -> Option<()> {
        let is_incomplete = |it: &Payout| !it.is_recorded || it.is_amount_untold;
        let id = self.order(&|it| it.account.payouts.iter().any(is_incomplete))?;
        if self.dice.one_in(6) {
            return self.request_on(
                id,
                OrderAct::RecordRefund { debt: Debt::Refund(UNKNOWN_ID.to_string()), amount: None },
            );
        }
        self.record_refund(id, &is_incomplete)
    }

    /// If the provider has priced a refund, its amount is told at once, afterwards or never.
    fn record_refund(&mut self, id: u64, fits: &dyn Fn(&Payout) -> bool) -> Option<()> {
        let payouts: Vec<_> = self.shop.orders[&id].account.payouts.iter().filter(|it| fits(it)).collect();
        let payout = self.dice.choose(&payouts)?;
        let tells_amount =
            payout.is_amount_untold && matches!(payout.debt, Debt::Refund(_)) && self.dice.one_in(2);
        let act = OrderAct::RecordRefund {
            debt: payout.debt.clone(),
            amount: tells_amount.then_some(payout.amount),
        };
        self.request_on(id, act)
    }

    pub(super) fn decide_held_refund(&mut self, id: u64) -> Option<()> {
        let order = &self.shop.orders[&id];
        let held = self.dice.choose(&order.shown.held)?;
        let debt = held.debt.clone();
        let act = match (held.needs_amount, self.dice.one_in(3)) {
            (true, false) => OrderAct::ReleaseRefund { debt, amount: Some(held.units * PRICE) },
            (false, true) => OrderAct::DismissRefund(debt),
            _ => OrderAct::ReleaseRefund { debt, amount: None },
        };
        self.request_on(id, act)
    }

    /// Draws the next step towards having no refund in flight, due or held.
    pub(super) fn close_accounts(&mut self) {
        let is_in_flight = |it: &Payout| !it.is_recorded;
        let is_open = |it: &Order| {
            it.shown.due.len() + it.shown.held.len() > 0 || it.account.payouts.iter().any(is_in_flight)
        };
        let Some((&id, _)) = self.shop.orders.iter().find(|(_, it)| is_open(it)) else { return };
        self.send_refund(id);
        if self.record_refund(id, &is_in_flight).or_else(|| self.decide_held_refund(id)).is_none() {
            self.violation
                .get_or_insert_with(|| format!("order {id}: a refund stays due after it was recorded"));
        }
    }
}
