//! Whether the goods of a cart or an unpaid order are still there when its buyer checks out or pays. The first buyer to pay gets them.
//!
//! Only a shelf whose reports have all arrived counts, because there the goods are what Holdfast has been told.

use super::act::{Act, OrderAct, Tender};
use super::expectation::Expectation;
use super::orders::{Order, Stage};
use super::units::{ITEMS, SHELVES, Units};
use super::{Checked, Shop, ensure};

const GONE: &str = "goods were bought that Holdfast knew to be gone";

impl Order {
    /// Whether `tender` is the payment that must buy the goods.
    fn is_bought_by(&self, tender: Tender) -> bool {
        self.stage == Stage::Placed && !tender.is_deposit && tender.hold.is_none_or(|seen| seen == self.hold)
    }
}

impl Shop {
    /// The units of a shelf that belong to paid or committed orders.
    pub(super) fn committed(&self, shelf: usize) -> u64 {
        self.orders
            .values()
            .filter(|it| !matches!(it.stage, Stage::Cart | Stage::Placed))
            .map(|it| it.claim(shelf))
            .sum()
    }

    /// What the next buyer finds on a shelf once the earlier ones have taken theirs.
    fn left_for_next_buyer(&self, shelf: usize) -> i64 {
        self.shelves[shelf].intact() - self.committed(shelf).cast_signed()
    }

    /// Whether Holdfast must know that some open units of an order cannot be sold, even after every dated delivery.
    fn are_goods_gone(&self, id: u64) -> bool {
        let is_gone = |(shelf, qty): (usize, u64)| {
            self.is_known(shelf)
                && self.left_for_next_buyer(shelf) + self.incoming(shelf, &|due| due.is_some())
                    < qty.cast_signed()
        };
        let open = self.orders[&id].open;
        self.is_agreed(id) && (self.has_stopped(open) || open.lines().into_iter().any(is_gone))
    }

    /// Whether Holdfast must know that all open units of an order are on their shelves, or on their way as promised.
    fn are_goods_there(&self, id: u64) -> bool {
        let is_there = |(index, qty): (usize, u64)| {
            let shelf = &self.shelves[index];
            let is_as_promised = !shelf.has_setback && !shelf.has_mixed_queue;
            self.is_known(index) && (is_as_promised || self.left_for_next_buyer(index) >= qty.cast_signed())
        };
        let open = self.orders[&id].open;
        self.is_agreed(id) && !self.has_stopped(open) && open.lines().into_iter().all(is_there)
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
        if self.are_goods_gone(id) && !order.may_reroute && !order.has_forced_line {
            return Expectation::Refuse(GONE);
        }
        Expectation::surely_if(self.are_goods_there(id) || self.can_group_supply(id))
    }

    /// Checks an accepted commit or payment before it takes effect, and follows its move to the `granted` units.
    pub(super) fn check_goods_bought(&mut self, act: &Act, granted: Units) -> Checked {
        let (id, accepts_short) = match *act {
            Act::OnOrder(id, OrderAct::Commit) => (id, false),
            Act::OnOrder(id, OrderAct::Pay(tender)) if self.orders[&id].is_bought_by(tender) => {
                (id, tender.accepts_short)
            }
            _ => return Ok(()),
        };
        let Order { open, may_reroute, has_forced_line, .. } = *self.orders[&id];
        if may_reroute && self.is_agreed(id) && granted != open {
            ensure(!accepts_short && !self.are_goods_there(id), "an order was moved without need")?;
            ensure(granted.has_same_items(open), "a move changed the goods")?;
            self.replace_lines(id, granted)?;
            self.situations.note("short order moved", true);
        }
        let is_gone = self.are_goods_gone(id);
        let is_contested = open.lines().into_iter().any(|(shelf, _)| self.shelves[shelf].is_flagged);
        self.situations.note(
            "first buyer gets oversold goods",
            is_contested && !accepts_short && self.are_goods_there(id),
        );
        self.situations.note("gone goods bought on request", is_gone && accepts_short);
        self.situations.note("gone goods bought by force", is_gone && !accepts_short);
        ensure(!is_gone || accepts_short || has_forced_line, GONE)
    }

    /// Checks and records a payment that Holdfast gives back for lack of goods. Its order can still be paid.
    pub(super) fn refund_for_lack_of_goods(&mut self, act: &Act) -> Checked {
        let Act::OnOrder(id, OrderAct::Pay(tender)) = *act else { unreachable!("{act:?} is no payment") };
        ensure(
            self.orders[&id].is_bought_by(tender) && !tender.accepts_short,
            "a payment's goods were checked without cause",
        )?;
        ensure(
            !matches!(self.expect_goods(id), Expectation::Accept),
            "a payment was refunded while its goods are there",
        )?;
        let case = if self.has_stopped(self.orders[&id].open) {
            "payment for stopped goods refunded"
        } else {
            "payment for gone goods refunded"
        };
        self.situations.note(case, self.are_goods_gone(id));
        self.order_mut(id).account.pay(tender, true);
        Ok(())
    }
}
