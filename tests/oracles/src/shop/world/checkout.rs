//! Whether the goods of a cart or an unpaid order are still there when its buyer checks out or pays. The first buyer to pay gets them.
//!
//! Only a shelf whose reports have all arrived counts, because there the goods are what Holdfast has been told.

use super::act::{Act, OrderAct, PaymentStatus};
use super::expectation::Expectation;
use super::orders::{Order, Stage};
use super::units::{ITEMS, SHELVES, Units};
use super::{Checked, Shop, ensure};

const GONE: &str = "goods were bought that Holdfast knew to be gone";

impl Shop {
    /// The units of a shelf that belong to paid or committed orders.
    pub(super) fn committed(&self, shelf: usize) -> u64 {
        self.committed_to(shelf, &|_| true).cast_unsigned()
    }

    fn committed_to(&self, shelf: usize, counts: &dyn Fn(&Order) -> bool) -> i64 {
        let orders =
            self.orders.values().filter(|it| !matches!(it.stage, Stage::Cart | Stage::Placed) && counts(it));
        orders.map(|it| it.claim(shelf)).sum::<u64>().cast_signed()
    }

    /// What the next buyer finds on a shelf once the earlier ones have taken theirs.
    fn left_for_next_buyer(&self, shelf: usize) -> i64 {
        self.shelves[shelf].intact() - self.committed(shelf).cast_signed()
    }

    /// The most that `order` can get of a shelf after the earlier buyers. Dated deliveries serve only those who agreed to wait.
    fn obtainable(&self, order: &Order, shelf: usize) -> i64 {
        let left = self.left_for_next_buyer(shelf);
        let incoming = self.incoming(shelf, &|due| due.is_some());
        if order.may_wait || self.is_at_version_10 {
            left.max(-self.committed_to(shelf, &|it| it.is_preorder)) + incoming
        } else {
            left + incoming.min(self.committed_to(shelf, &|it| it.may_wait))
        }
    }

    /// Whether no buyer may get these units, whatever is on the shelves.
    fn is_barred(&self, units: Units) -> bool {
        self.has_stopped(units) || (self.has_closed(units) && !self.is_at_version_10)
    }

    /// Whether Holdfast must know that some open units of an order cannot be sold to its buyer.
    fn are_goods_gone(&self, id: u64) -> bool {
        let order = &self.orders[&id];
        let is_gone = |(shelf, qty): (usize, u64)| {
            self.is_known(shelf) && self.obtainable(order, shelf) < qty.cast_signed()
        };
        self.is_agreed(id) && (self.is_barred(order.open) || order.open.lines().into_iter().any(is_gone))
    }

    /// Whether Holdfast must know that all open units of an order are on their shelves, or on their way as promised.
    fn are_goods_there(&self, id: u64) -> bool {
        let is_there = |(index, qty): (usize, u64)| {
            let shelf = &self.shelves[index];
            let is_as_promised = !shelf.has_setback && !shelf.has_mixed_queue;
            self.is_known(index) && (is_as_promised || self.left_for_next_buyer(index) >= qty.cast_signed())
        };
        let open = self.orders[&id].open;
        self.is_agreed(id) && !self.is_barred(open) && open.lines().into_iter().all(is_there)
    }

    /// Whether an order has a single line, which another store of its group can surely supply.
    fn can_group_supply(&self, id: u64) -> bool {
        let order = &self.orders[&id];
        let [(own, qty)] = order.open.lines()[..] else { return false };
        let mut others = (own % ITEMS..SHELVES).step_by(ITEMS).filter(|&shelf| shelf != own);
        order.may_reroute
            && !order.has_new_lines
            && !order.has_reports
            && others.any(|shelf| self.can_promise(Units::on(shelf, qty), None, Units::NONE))
    }

    /// Whether a checkout, a commit or a payment must get the goods of a cart or an order.
    pub(super) fn expect_goods(&self, id: u64) -> Expectation {
        let order = &self.orders[&id];
        if order.stage == Stage::Expired {
            return Expectation::surely_if(
                self.is_agreed(id) && self.can_promise(order.cancelled, None, Units::NONE),
            );
        }
        if self.are_goods_gone(id) && !order.may_reroute && !order.has_forced_line {
            return Expectation::Refuse(GONE);
        }
        Expectation::surely_if(self.are_goods_there(id) || self.can_group_supply(id))
    }

    /// Checks an accepted commit or payment before it takes effect, and follows its move to the `granted` units.
    pub(super) fn check_goods_bought(&mut self, act: &Act, granted: Units) -> Checked {
        let id = match *act {
            Act::OnOrder(id, OrderAct::Commit) if self.orders[&id].stage != Stage::Open => id,
            Act::OnOrder(id, OrderAct::Pay(tender)) if self.orders[&id].is_bought_by(tender) => id,
            _ => return Ok(()),
        };
        let Order { stage, open, may_reroute, has_forced_line, .. } = *self.orders[&id];
        if stage == Stage::Expired {
            return self.reacquire(id, granted);
        }
        if may_reroute && self.is_agreed(id) && granted != open {
            ensure(!self.are_goods_there(id), "an order was moved without need")?;
            ensure(granted.has_same_items(open), "a move changed the goods")?;
            self.replace_lines(id, granted)?;
            self.situations.note("short order moved", true);
        }
        let is_gone = self.are_goods_gone(id);
        let is_contested = open.lines().into_iter().any(|(shelf, _)| self.shelves[shelf].is_flagged);
        self.situations.note("first buyer gets oversold goods", is_contested && self.are_goods_there(id));
        self.situations.note("gone goods bought by force", is_gone);
        ensure(!is_gone || has_forced_line, GONE)
    }

    /// Sets the goods of an expired order aside again. Its group may have supplied them.
    fn reacquire(&mut self, id: u64, granted: Units) -> Checked {
        let Order { cancelled, may_reroute, .. } = *self.orders[&id];
        let open = if may_reroute && self.is_agreed(id) { granted } else { cancelled };
        ensure(open.has_same_items(cancelled), "a move changed the goods")?;
        self.check_promise(open, None)?;
        self.situations.note("expired order gets its goods again", true);
        let turn = self.turn;
        let order = self.order_mut(id);
        order.stage = Stage::Placed;
        order.open = open;
        order.cancelled = Units::NONE;
        order.queued = [turn + 1; SHELVES];
        order.account.is_owed_everything = false;
        Ok(())
    }

    /// Checks and records the report of a payment that Holdfast gives back for lack of goods. Its order can still be paid.
    pub(super) fn refund_for_lack_of_goods(&mut self, act: &Act) -> Checked {
        let Act::OnOrder(id, OrderAct::Pay(tender)) = *act else { unreachable!("{act:?} is no payment") };
        self.order_mut(id).shown.version = None;
        let order = &self.orders[&id];
        if order.account.find(tender.payment).is_some_and(|it| it.is_surplus && !it.is_waiting) {
            return self.hear_of_payment(id, tender);
        }
        ensure(order.is_bought_by(tender), "a payment's goods were checked without cause")?;
        ensure(
            !matches!(self.expect_goods(id), Expectation::Accept),
            "a payment was refunded while its goods are there",
        )?;
        let case = match tender.status {
            _ if self.has_stopped(order.open) => "payment for stopped goods refunded",
            _ if self.has_closed(order.open) => "payment in a closed store refunded",
            PaymentStatus::Authorized => "authorization for gone goods given back",
            _ => "payment for gone goods refunded",
        };
        self.situations.note(case, self.are_goods_gone(id));
        self.order_mut(id).account.pay(tender, true, false);
        Ok(())
    }
}
