//! Draws what stores and customers do with an order's goods.

use super::reporters::sole_channel;
use super::{Discipline, Traffic};
use crate::shop::world::act::{Act, Diligence, Flow, OrderAct, Reporter, Reporting};
use crate::shop::world::orders::{Order, Stage};
use crate::shop::world::reports::{Channel, Report};
use crate::shop::world::units::{ITEMS, Units, shelf_of};

/// Nothing tells a ring-up this soon after a return from an exchange, so the till makes none.
const EXCHANGE_MS: i64 = 3_600_000;

impl Traffic {
    pub(super) fn pickup(&mut self) -> Option<()> {
        let is_waiting = |it: &Order| it.is_cart && !it.has_reports && it.stage != Stage::Cancelled;
        let id = self.order(&is_waiting)?;
        let cart = &self.shop.orders[&id];
        let units = cart.open + cart.cancelled;
        (is_waiting(cart) && self.shop.has_goods(units)).then_some(())?;
        let report =
            self.report(Act::OnOrder(id, OrderAct::Pickup(units)), units.lines()[0].0, Channel::Command);
        if units.lines().len() == 1 && self.dice.one_in(self.day.mistakes) {
            // Reversing a pickup does not reserve the goods again.
            self.perform(&Act::OnOrder(id, OrderAct::DropCart));
            self.file(Report { is_mistake: true, ..report });
        } else {
            self.perform(&report.act);
            self.file(report);
        }
        Some(())
    }

    pub(super) fn pick(&mut self) -> Option<()> {
        let id = self.order(&|it| it.stage == Stage::Open)?;
        let open = self.shop.orders[&id].open;
        let (shelf, qty) = self.any_line(open);
        let part = (!self.dice.one_in(3)).then(|| (shelf, self.dice.between(0, qty)));
        self.shop.has_goods(part.map_or(open, |(shelf, qty)| Units::on(shelf, qty))).then_some(())?;
        self.request_on(id, OrderAct::Pick(part))
    }

    pub(super) fn substitute(&mut self) -> Option<()> {
        let fits = |it: &Order| {
            it.stage == Stage::Open && !it.has_substitute && (it.collected + it.cancelled).is_empty()
        };
        let id = self.agreed_order(&fits).filter(|id| fits(&self.shop.orders[id]))?;
        let (shelf, open) = self.any_line(self.shop.orders[&id].open);
        let qty = self.dice.between(1, open);
        let (ordered, packed) = if self.dice.one_in(2) {
            ((shelf, qty), (shelf_of(shelf / ITEMS, (shelf + 1) % ITEMS), qty))
        } else {
            ((shelf, open), (shelf, if qty == open { open + 1 } else { qty }))
        };
        self.shop.has_goods(Units::on(packed.0, packed.1)).then_some(())?;
        let act = Act::OnOrder(id, OrderAct::Substitute { ordered, packed });
        self.perform(&act);
        self.file(self.report(act, packed.0, Channel::Event));
        Some(())
    }

    /// The units that some store believes it may hand over.
    fn collectable(&self, order: &Order, has_missed_change: bool) -> Units {
        let is_rung_up =
            matches!(order.reporting, Reporting::Several { diligence: [Diligence::Always, ..], .. });
        match order.stage {
            _ if order.is_cart || order.is_immediate => Units::NONE,
            Stage::Placed if is_rung_up && self.day.has_races() => order.open,
            Stage::Placed | Stage::Expired => Units::NONE,
            _ if has_missed_change && order.account.is_paid && !order.has_substitute && !order.is_edited => {
                order.cancelled
                    + order.moved.map(&|shelf, qty| qty.min((order.open.of_item(shelf % ITEMS)).total()))
            }
            _ => order.open,
        }
    }

    pub(super) fn hand_over(&mut self) -> Option<()> {
        let has_missed_change = self.day.has_races() && self.dice.one_in(6);
        let id = self.order(&|it| !self.collectable(it, has_missed_change).is_empty())?;
        let order = &self.shop.orders[&id];
        let channel = sole_channel(id).filter(|_| self.day.has_races());
        if has_missed_change && order.reporting == Reporting::Once && channel.is_none() {
            return None;
        }
        let is_short = !self.shop.has_goods(order.open);
        self.shop.situations.note("short pick", is_short && order.stage == Stage::Open);
        if order.reporting == Reporting::Once
            && channel != Some(Channel::Event)
            && self.prefers_request()
            && self.shop.is_agreed(id)
        {
            let units =
                (is_short || !self.dice.one_in(3)).then(|| self.shop.findable(self.part_of(order.open)));
            (units != Some(Units::NONE)).then_some(())?;
            return self.request_on(id, OrderAct::HandOver { units, scope: None });
        }
        // A store sees that units are withheld. Only those of an unpaid order may still be rung up.
        (!order.is_withheld || order.stage == Stage::Placed).then_some(())?;
        let collectable = self.shop.findable(self.collectable(order, has_missed_change));
        let in_store = collectable.in_store(self.any_line(collectable).0 / ITEMS);
        let units = self.part_of(in_store).capped_at(in_store);
        let follows_return = order.returned_at_ms.is_some_and(|at| self.shop.now_ms - at <= EXCHANGE_MS);
        if units.is_empty() || (follows_return && order.reporting.has_till()) {
            return None;
        }
        let is_untouched = (order.collected + order.cancelled + order.moved).is_empty();
        let is_whole = is_untouched && !order.has_substitute && units == order.open;
        self.happen_on_document(order.reporting, units, is_whole, &|units| hand_over(id, units));
        Some(())
    }

    /// The goods of an immediate order leave with its payment, and the till and the staff may still tell of them.
    pub(super) fn report_immediate_orders(&mut self) {
        let is_untold = |it: &Order| {
            it.is_immediate
                && it.stage == Stage::Fulfilled
                && !it.has_reports
                && it.reporting != Reporting::Once
        };
        let Some((&id, order)) = self.shop.orders.iter_mut().find(|(_, it)| is_untold(it)) else { return };
        order.has_reports = true;
        let reporting = order.reporting;
        for (shelf, qty) in order.collected.lines() {
            for reporter in [Reporter::Till, Reporter::Staff] {
                if self.tells(reporting, reporter) {
                    self.tell(reporting, reporter, Units::on(shelf, qty), &|units| hand_over(id, units));
                }
            }
        }
    }

    pub(super) fn take_back(&mut self) -> Option<()> {
        let id = self.order(&|it| !it.is_cart && !it.collected.is_empty())?;
        let order = &self.shop.orders[&id];
        let reporting = order.reporting;
        // A customer may try to return anything that they collected, including units that they have already returned.
        let (origin, collected) = self.any_line(order.collected);
        let qty = self.dice.up_to(collected);
        let to = if !reporting.has_till() && self.dice.one_in(3) { self.elsewhere(origin) } else { origin };
        if reporting == Reporting::Once
            && self.prefers_request()
            && self.shop.is_agreed(id)
            && order.overtaken == 0
        {
            return self
                .request_on(id, OrderAct::Return { origin, to, qty, is_damaged: self.dice.one_in(3) });
        }
        let qty = qty.min(order.at_home[origin]);
        // A fulfillment cannot be reversed once its units have been returned.
        let awaits_reversal =
            self.shop.has_outstanding(id, &|it| it.is_mistake && it.channel == Channel::Command);
        let is_sold = !order.is_cart && matches!(order.stage, Stage::Open | Stage::Fulfilled);
        let is_ambiguous = order.collected.of_item(origin % ITEMS).lines().len() > 1;
        // Two returned units look like one if each has another reporter, so returns need a reporter who tells everything.
        if qty == 0
            || awaits_reversal
            || !is_sold
            || reporting.may_have_gaps()
            || (is_ambiguous && self.day.discipline == Discipline::Orderly)
        {
            return None;
        }
        let take_back = |units: Units| {
            Act::OnOrder(id, OrderAct::Return { origin, to, qty: units[to], is_damaged: false })
        };
        if self.happen_on_document(reporting, Units::on(to, qty), true, &take_back)
            && reporting.has_till()
            && self.dice.one_in(2)
        {
            self.shop.now_ms += 1;
            self.shop.order_mut(id).returned_at_ms = Some(self.shop.now_ms);
            let act = Act::Move { flow: Flow::Replacement { order: id }, shelf: to, qty };
            self.perform(&act);
            self.file(self.report_by(reporting, Reporter::Till, act, to));
            self.shop.situations.note("exchange", true);
        }
        Some(())
    }
}

const fn hand_over(id: u64, units: Units) -> Act {
    Act::OnOrder(id, OrderAct::HandOver { units: Some(units), scope: None })
}
