//! Draws the requests that place and change carts and orders.

use super::reporters::sole_channel;
use super::{Discipline, OrderTopic, Step, StockTopic, Traffic, UNKNOWN_ID};
use crate::shop::world::ALL_STORES;
use crate::shop::world::act::{
    Act, OrderAct, PaymentStatus, Purchase, PurchaseKind, Reporting, Supply, Tender, Wanted,
};
use crate::shop::world::money::PRICE;
use crate::shop::world::orders::{Order, Stage};
use crate::shop::world::reports::Channel;
use crate::shop::world::units::{ITEMS, Product, SHELVES, STORES, Units, shelf_of};

/// Acts go to this many of the newest orders that fit, so that an order sees several.
const BUSY_ORDERS: usize = 5;

impl Traffic {
    pub(super) fn draw_on_orders(&mut self, topic: OrderTopic) -> Option<()> {
        let is_placed = |it: &Order| it.stage == Stage::Placed;
        match topic {
            OrderTopic::Cart => self.request(Act::Place(self.purchase(PurchaseKind::Cart))),
            OrderTopic::ChangeCart => {
                let act = match self.dice.below(6) {
                    0..3 => OrderAct::EditCart(self.lines()),
                    3..5 => OrderAct::CheckOut,
                    _ => OrderAct::DropCart,
                };
                self.request_on(self.agreed_order(&|it| it.stage == Stage::Cart)?, act)
            }
            OrderTopic::Pickup => self.pickup(),
            OrderTopic::Place => self.request(Act::Place(self.purchase(self.order_kind()))),
            OrderTopic::PlaceAndPay => self.place_and_pay(),
            OrderTopic::Extend => {
                let ttl_ms = self.day.ttl_ms.unwrap_or(60_000) * self.dice.between(1, 2);
                self.request_on(self.agreed_order(&is_placed)?, OrderAct::Extend { ttl_ms })
            }
            OrderTopic::ReplaceLines => self.replace_lines(),
            OrderTopic::Reroute => self.reroute(),
            OrderTopic::Commit => {
                let id = self.agreed_order(&|it| (is_placed(it) || it.is_withheld) && !it.is_immediate)?;
                self.request_on(id, OrderAct::Commit)
            }
            OrderTopic::Deposit => self.pay(true),
            OrderTopic::Pay => self.pay(false),
            OrderTopic::StartCharge => self.start_charge(),
            OrderTopic::ContinueCharge => self.continue_charge(),
            OrderTopic::FailCapture => self.fail_capture(),
            OrderTopic::StaffRefund => self.refund_at_dashboard(),
            OrderTopic::FailRefund => self.fail_refund(),
            OrderTopic::Webhook => self.deliver_any_webhook(),
            OrderTopic::Cancel => self.cancel(false),
            OrderTopic::CancelUnpriced => self.cancel(true),
            OrderTopic::Edit => self.edit(),
            OrderTopic::Substitute => self.substitute(),
            OrderTopic::Pick => self.pick(),
            OrderTopic::HandOver => self.hand_over(),
            OrderTopic::Return => self.take_back(),
            OrderTopic::Refund => self.refund(),
            OrderTopic::Chargeback => {
                let id = self.order(&|it| !it.account.payments.is_empty())?;
                self.request_on(id, OrderAct::Chargeback { payment: self.any_payment(id)? })
            }
            OrderTopic::SendRefund => self.send_refund(self.order(&|it| !it.shown.due.is_empty())?),
            OrderTopic::RecordRefund => self.record_any_refund(),
            OrderTopic::DecideHeldRefund => {
                self.decide_held_refund(self.order(&|it| !it.shown.held.is_empty())?)
            }
            OrderTopic::PassDeadline => {
                self.shop.now_ms += 3 * self.day.ttl_ms?.cast_signed();
                self.steps.push(Step::Wait);
                Some(())
            }
        }
    }

    pub(super) fn request_on(&mut self, id: u64, act: OrderAct) -> Option<()> {
        let is_mistyped = !self.day.has_one_order() && self.dice.one_in(30);
        self.request(Act::OnOrder(if is_mistyped { UNKNOWN_ID } else { id }, act))
    }

    /// Usually an order that `fits`, and sometimes any order.
    pub(super) fn order(&self, fits: &dyn Fn(&Order) -> bool) -> Option<u64> {
        let is_stray = self.dice.one_in(self.day.strays);
        let found = self.shop.orders.iter().rev().filter(|(_, it)| is_stray || fits(it)).map(|(&id, _)| id);
        let ids: Vec<u64> = found.take(if self.dice.one_in(3) { usize::MAX } else { BUSY_ORDERS }).collect();
        self.dice.choose(&ids).copied()
    }

    pub(super) fn agreed_order(&self, fits: &dyn Fn(&Order) -> bool) -> Option<u64> {
        self.order(fits).filter(|&id| self.shop.is_agreed(id))
    }

    /// An order that head office takes to have open units. On a day with races, their hand-over may be on its way.
    pub(super) fn order_to_change(&self) -> Option<u64> {
        let id = self.order(&|it| !it.is_cart && !(it.open + it.shown.open).is_empty())?;
        self.can_change(id).then_some(id)
    }

    fn can_change(&self, id: u64) -> bool {
        let order = &self.shop.orders[&id];
        let has_witness = order.reporting != Reporting::Once || sole_channel(id).is_some();
        let may_race = self.day.has_races() && has_witness && !order.has_substitute;
        !order.reporting.may_have_gaps() && (may_race || self.shop.is_agreed(id))
    }

    fn order_kind(&self) -> PurchaseKind {
        if self.dice.one_in(self.day.immediate_orders) {
            PurchaseKind::Immediate
        } else {
            PurchaseKind::Deferred
        }
    }

    fn purchase(&self, kind: PurchaseKind) -> Purchase {
        let mut purchase = Purchase { kind, lines: self.lines(), ..Purchase::default() };
        purchase.hides_amounts = self.day.horizon_ms.is_none() && self.dice.one_in(6);
        if self.day.has_one_order() {
            purchase.lines = vec![Wanted { product: Product::Item(0), from: Supply::Store(0), qty: 3 }];
            return purchase;
        }
        if kind != PurchaseKind::Cart {
            purchase.reporting = self.reporting();
        }
        if kind == PurchaseKind::Deferred {
            purchase.accept_until_ms = self.patience();
            purchase.may_reroute = self.day.draws_on_orders(OrderTopic::Reroute)
                && purchase.lines.iter().all(|line| matches!(line.from, Supply::Group { .. }));
        }
        purchase
    }

    fn patience(&self) -> Option<i64> {
        Some(self.due_time()? + self.day.horizon_ms?.cast_signed() / 2)
    }

    fn lines(&self) -> Vec<Wanted> {
        let is_scarce = self.day.horizon_ms.is_some();
        let line = |product| {
            let most = if !is_scarce && self.dice.one_in(5) { 20 } else { 4 };
            Wanted { product, from: self.supply(), qty: self.dice.between(1, most) }
        };
        if is_scarce && self.dice.one_in(4) {
            return vec![line(Product::Kit)];
        }
        let first = self.dice.below(ITEMS);
        let count = if self.dice.one_in(if is_scarce { 6 } else { 2 }) { ITEMS } else { 1 };
        (first..first + count).map(|item| line(Product::Item(item % ITEMS))).collect()
    }

    fn supply(&self) -> Supply {
        if self.dice.below(5) < 2 {
            return Supply::Store(self.dice.below(STORES));
        }
        let group = if self.day.draws(StockTopic::Group) { self.dice.below(ALL_STORES) } else { ALL_STORES };
        Supply::Group { group, may_split: self.dice.one_in(2) }
    }

    fn place_and_pay(&mut self) -> Option<()> {
        let mut purchase = self.purchase(self.order_kind());
        if purchase.kind == PurchaseKind::Immediate {
            // The goods leave with the payment, so they must be there.
            let store = self.dice.below(STORES);
            for line in &mut purchase.lines {
                line.from = Supply::Store(store);
                self.can_leave(line.product.units(store, line.qty)).then_some(())?;
            }
        }
        let amount = purchase.lines.iter().map(|line| line.product.units(0, line.qty).total() * PRICE).sum();
        let id = self.next_id();
        let tender = Tender {
            payment: 0,
            status: PaymentStatus::Captured,
            amount,
            is_deposit: false,
            hides_amount: purchase.hides_amounts,
        };
        self.request_all(vec![Act::Place(purchase), Act::OnOrder(id, OrderAct::Pay(tender))], true)
    }

    pub(super) fn can_leave(&self, units: Units) -> bool {
        self.shop.has_goods(units) && !self.shop.may_seem_blocked(units)
    }

    fn replace_lines(&mut self) -> Option<()> {
        let id = self.order_to_change()?;
        let order = &self.shop.orders[&id];
        let open = self.shop.booked_open(id);
        if order.stage == Stage::Placed || open.is_empty() {
            return if order.has_reports {
                None
            } else {
                self.request_on(id, OrderAct::ReplaceLines(self.lines()))
            };
        }
        let mut lines = Vec::new();
        for item in (0..ITEMS).filter(|&item| !open.of_item(item).is_empty()) {
            let qty = open.of_item(item).total() + u64::from(self.dice.one_in(8));
            lines.push(Wanted { product: Product::Item(item), from: self.supply(), qty });
        }
        let replace = OrderAct::ReplaceLines(lines);
        let store = open.lines()[0].0 / ITEMS;
        let can_race = self.day.has_races() && order.reporting == Reporting::Once && self.shop.is_agreed(id);
        if can_race
            && sole_channel(id) != Some(Channel::Event)
            && open.in_store(store) == open
            && self.shop.has_goods(open)
            && self.dice.one_in(2)
        {
            // The store was authorized to fulfil the whole order, and its request is applied right after the move.
            let fulfil = OrderAct::HandOver { units: None, scope: Some(store) };
            return self.request_all(vec![Act::OnOrder(id, replace), Act::OnOrder(id, fulfil)], false);
        }
        self.request_on(id, replace)
    }

    /// A picker finds an order's shelf empty and counts it. The count overtakes the store's other reports.
    fn reroute(&mut self) -> Option<()> {
        let id = self
            .order(&|it| it.may_reroute && it.stage != Stage::Placed && !it.shown.open.is_empty())
            .filter(|&id| self.can_change(id))?;
        let &(shelf, _) = self.dice.choose(&self.shop.orders[&id].shown.open.lines())?;
        if self.dice.one_in(3) {
            self.shop.shelves[shelf].units -= self.shop.shelves[shelf].intact();
            self.count(shelf, true);
            self.steps.push(Step::Deliver(vec![self.shop.reports[&self.last_id].clone()]));
            self.steps.push(Step::Wait);
        }
        self.request_on(id, OrderAct::Reroute)
    }

    fn edit(&mut self) -> Option<()> {
        let id = self.agreed_order(&|it| !it.has_ended())?;
        let order = &self.shop.orders[&id];
        if order.account.hides_amounts
            || order.has_substitute
            || (order.stage == Stage::Placed && order.has_reports)
        {
            return None;
        }
        let mut open = order.open;
        let (shelf, _) = self.any_line(open);
        let mut forced = None;
        let grown = match self.dice.below(5) {
            // Weighed goods come to a little more than was ordered.
            0..2 => *forced.insert(shelf),
            2 => self.dice.below(SHELVES),
            _ => {
                open[shelf] = 0;
                shelf_of(shelf / ITEMS, (shelf + 1) % ITEMS)
            }
        };
        open[grown] += self.dice.between(1, 2);
        let has_refund =
            self.day.discipline != Discipline::Orderly && self.dice.one_in(self.day.strays.min(4));
        let accept_until_ms = self.patience().filter(|_| !order.is_immediate);
        let refund = has_refund.then(|| self.amount());
        let seen_changes = order.changes;
        let version = order.shown.version.filter(|_| seen_changes > 0 || order.has_reports);
        self.request_on(id, OrderAct::Edit { open, forced, accept_until_ms, refund, seen_changes, version })
    }

    /// One of the lines of `units`, or else a unit of the first shelf.
    pub(super) fn any_line(&self, units: Units) -> (usize, u64) {
        self.dice.choose(&units.lines()).copied().unwrap_or((0, 1))
    }

    /// Some of `units`, and occasionally too many.
    pub(super) fn part_of(&self, units: Units) -> Units {
        let (shelf, qty) = self.any_line(units);
        let mut part = units.map(&|_, qty| if self.dice.one_in(2) { self.dice.up_to(qty) } else { 0 });
        part[shelf] = self.dice.up_to(qty);
        part
    }
}
