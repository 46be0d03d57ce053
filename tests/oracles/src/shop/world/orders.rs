//! Carts and orders: which goods are set aside for a customer, and which the customer has at home.

use super::act::{Act, Cancellation, OrderAct, Purchase, PurchaseKind, RefundTerms, Reporting, Supply};
use super::books::{Announced, ShownOrder};
use super::money::{Account, PRICE};
use super::promises::goods_of;
use super::provider::Provider;
use super::units::{ITEMS, Product, SHELVES, STORES, Units};
use super::{Checked, Shop, ensure};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Stage {
    #[default]
    Cart,
    Placed,
    /// Paid or committed, with units to hand over.
    Open,
    Fulfilled,
    Cancelled,
    Expired,
}

#[derive(Debug, Default)]
pub struct Order {
    pub stage: Stage,
    pub is_cart: bool,
    pub is_immediate: bool,
    pub may_expire: bool,
    /// Whether the shop has chosen the deadline, so that a deposit does not remove it.
    pub is_extended: bool,
    pub may_reroute: bool,
    /// Whether the buyer has agreed to wait for a delivery, and whether the order surely does.
    pub may_wait: bool,
    pub is_preorder: bool,
    /// Whether an item's total has risen while the order was unpaid.
    pub has_grown: bool,
    /// Whether a payment is known to be revoked, and no payment or commit has taken its place.
    pub is_withheld: bool,
    /// The number of its cancellations, hand-overs and edits.
    pub changes: u64,
    pub reporting: Reporting,
    pub open: Units,
    pub picked: Units,
    /// Everything that the customer has ever taken home, by the shelf that it came from, and what has not come back.
    pub collected: Units,
    pub at_home: Units,
    pub returned_at_ms: Option<i64>,
    /// The units that were moved away or cancelled. A store that has missed the change may still hand them over.
    pub moved: Units,
    pub cancelled: Units,
    /// The number of units that were cancelled, and have left all the same.
    pub overtaken: u64,
    /// The collected units that each reporter has kept quiet about.
    pub untold: [Units; 3],
    pub has_reports: bool,
    pub has_substitute: bool,
    pub is_edited: bool,
    pub has_forced_line: bool,
    /// Whether a request has restated the lines, which can end the order's rerouting.
    pub has_new_lines: bool,
    /// Whether `moved` has only the last of several moves.
    pub has_moved_twice: bool,
    /// Whether the goods do not tell which store's line a report belongs to, so that only a person can reconcile the order.
    pub is_disputed: bool,
    /// The turn at which the order joined the queue of each shelf, and at which it was placed.
    pub queued: [u64; SHELVES],
    pub placed: u64,
    /// How often a store has come to have all of its open units picked.
    pub times_ready: u64,
    pub account: Account,
    pub provider: Provider,
    pub announced: Announced,
    /// What Holdfast showed last.
    pub shown: ShownOrder,
}

impl Order {
    pub const fn has_ended(&self) -> bool {
        matches!(self.stage, Stage::Fulfilled | Stage::Cancelled | Stage::Expired)
    }

    /// The units of a shelf that nobody else may be promised.
    pub fn claim(&self, shelf: usize) -> u64 {
        if self.is_disputed { self.shown.open[shelf] } else { self.open[shelf] }
    }

    /// Whether no reporter has told everything about a shelf's line.
    pub fn has_gap(&self, shelf: usize) -> bool {
        self.untold.iter().all(|untold| untold[shelf] > 0)
    }

    /// The subject of the order in the coverage counters.
    pub const fn state(&self) -> &'static str {
        match (self.stage, self.account.is_paid) {
            (Stage::Cart, _) => "Cart",
            (Stage::Placed, _) => "Placed",
            (Stage::Open, false) => "Committed",
            (Stage::Open, true) => "Paid",
            (Stage::Fulfilled, _) if self.is_immediate => "Paid and immediate",
            (Stage::Fulfilled, false) => "Fulfilled and unpaid",
            (Stage::Fulfilled, true) => "Fulfilled",
            (Stage::Cancelled, _) => "Cancelled",
            (Stage::Expired, _) => "Expired",
        }
    }

    pub(super) fn unforced_growth(&self, open: Units, forced: Option<usize>) -> Units {
        (open - self.open).map(&|shelf, qty| if forced == Some(shelf) { 0 } else { qty })
    }

    /// Follows a request that is about to give the order the `open` units.
    fn restate(&mut self, open: Units, is_at_version_10: bool) {
        let has_more = (0..ITEMS).any(|item| open.of_item(item).total() > self.open.of_item(item).total());
        self.has_grown |= has_more && self.stage == Stage::Placed && !is_at_version_10;
        self.has_new_lines = true;
    }

    /// Takes a hand-over from the open units, or else from those that the store does not know it has lost.
    fn take(&mut self, shelf: usize, qty: u64) {
        let own = qty.min(self.open[shelf]);
        self.open[shelf] -= own;
        let mut rest = qty - own;
        self.is_disputed |= rest > 0 && self.has_moved_twice;
        if rest > 0 && self.moved[shelf] > 0 {
            let elsewhere = self.open.of_item(shelf % ITEMS).lines();
            self.is_disputed |= elsewhere.len() != 1 || !self.cancelled.is_empty();
            for (other, open) in elsewhere {
                let taken = rest.min(open).min(self.moved[shelf]);
                self.open[other] -= taken;
                self.moved[shelf] -= taken;
                rest -= taken;
            }
        }
        self.cancelled[shelf] = self.cancelled[shelf].saturating_sub(rest);
        self.overtaken += rest;
    }
}

/// The stores that have picked all of their open units.
pub(super) fn ready_stores(open: Units, picked: Units) -> [bool; STORES] {
    std::array::from_fn(|store| !open.in_store(store).is_empty() && picked.covers(open.in_store(store)))
}

impl Shop {
    pub(in crate::shop) fn order_mut(&mut self, id: u64) -> &mut Order {
        self.orders.get_mut(&id).expect("the order exists")
    }

    pub(super) fn place(&mut self, id: u64, purchase: &Purchase, open: Units) -> Checked {
        let &Purchase { kind, ref lines, accept_until_ms, may_reroute, hides_amounts, reporting } = purchase;
        self.check_sourcing(lines, open)?;
        self.check_promise(open, accept_until_ms)?;
        let is_short =
            |&(shelf, qty): &(usize, u64)| self.is_known(shelf) && self.unpromised(shelf) < qty.cast_signed();
        let is_preorder = open.lines().iter().any(is_short);
        ensure(
            !(is_preorder && self.can_supply(lines, None, Units::NONE)),
            "an order waits, although a store has the goods",
        )?;
        let is_kit = lines[0].product == Product::Kit;
        self.situations.note("pre-order", is_preorder);
        self.situations.note("kit pre-ordered", is_preorder && is_kit);
        self.situations.note("kit from a group", is_kit && matches!(lines[0].from, Supply::Group { .. }));
        let is_cart = kind == PurchaseKind::Cart;
        for (index, shelf) in self.shelves.iter_mut().enumerate() {
            shelf.takes_preorders |= accept_until_ms.is_some();
            shelf.has_mixed_queue |= is_cart && open[index] > 0;
        }
        let order = Order {
            stage: if is_cart { Stage::Cart } else { Stage::Placed },
            is_cart,
            is_immediate: kind == PurchaseKind::Immediate,
            may_expire: true,
            may_reroute,
            may_wait: accept_until_ms.is_some(),
            is_preorder,
            reporting,
            open,
            queued: [self.turn; SHELVES],
            placed: self.turn,
            account: Account { price: open.total() * PRICE, hides_amounts, ..Account::default() },
            ..Order::default()
        };
        self.orders.insert(id, Box::new(order));
        Ok(())
    }

    /// Ends a cart or an order that Holdfast has let expire.
    pub(in crate::shop) fn expire(&mut self, id: u64) -> Checked {
        let order = self.orders.get_mut(&id).ok_or("an unknown order expired")?;
        ensure(order.may_expire, "an order expired, although it was paid for or had no deadline")?;
        if order.is_cart && order.has_ended() {
            return Ok(());
        }
        ensure(!order.has_ended(), "an order expired after it had ended")?;
        order.stage = Stage::Expired;
        order.is_preorder = false;
        order.cancelled = std::mem::take(&mut order.open);
        order.account.cancel(0, RefundTerms::Unpriced, true);
        self.contested.insert(id);
        self.situations.note("reservation expired", true);
        self.situations.note("deposit of an expired order", order.account.taken() > 0);
        Ok(())
    }

    /// Checks, long after the last act, that no cart or unpaid order has kept its goods.
    pub(in crate::shop) fn check_deadline(&self, id: u64) -> Checked {
        let order = &self.orders[&id];
        let is_overdue = order.may_expire && !order.is_extended && !order.has_ended();
        ensure(!is_overdue || self.is_at_version_10, "it was abandoned, and has not expired")
    }

    /// Performs act number `number` on order `id`.
    pub(super) fn act_on_order(
        &mut self,
        number: u64,
        id: u64,
        act: &OrderAct,
        granted: Option<Units>,
    ) -> Checked {
        // A reported hand-over that has fitted no line takes the units of a move at once.
        let may_have_stray_report = self.orders[&id].is_disputed || self.has_mistake(id);
        let order = self.orders.get_mut(&id).expect("the order exists");
        let was_ready = ready_stores(order.open, order.picked);
        let state = order.state();
        let reserved = granted.unwrap_or_default();
        let is_repeat = order.provider.is_acknowledged(act);
        ensure(!is_repeat || matches!(act, OrderAct::Pay(_)), "a webhook took effect twice")?;
        order.shown.version = None;
        match *act {
            OrderAct::EditCart(ref lines) | OrderAct::ReplaceLines(ref lines) => {
                order.restate(reserved, self.is_at_version_10);
                if !may_have_stray_report || reserved.total() >= goods_of(lines).total() {
                    self.check_sourcing(lines, reserved)?;
                }
                self.replace_lines(id, reserved)?;
            }
            OrderAct::Reroute if reserved == order.shown.open => {}
            OrderAct::Reroute => {
                let is_taken = may_have_stray_report && reserved.total() < order.shown.open.total();
                ensure(
                    order.may_reroute && (is_taken || reserved.has_same_items(order.shown.open)),
                    "a reroute changed the goods",
                )?;
                ensure(reserved.covers(order.shown.picked), "picked units were rerouted")?;
                let left = order.shown.open - reserved;
                self.situations.note("rerouted", true);
                self.situations.note("order leaves a closed store", self.has_closed(left));
                self.replace_lines(id, reserved)?;
            }
            OrderAct::DropCart if order.has_ended() => {}
            OrderAct::DropCart => {
                order.open = Units::NONE;
                order.stage = Stage::Cancelled;
            }
            OrderAct::CheckOut => {
                order.is_cart = false;
                order.stage = Stage::Placed;
                self.situations.note("cart checked out", true);
            }
            OrderAct::Pickup(units) => {
                order.stage = Stage::Fulfilled;
                self.hand_over(id, units)?;
            }
            OrderAct::Extend { .. } => order.is_extended |= order.may_expire,
            OrderAct::Commit => order.release_goods(),
            OrderAct::Pay(tender) => self.hear_of_payment(id, tender)?,
            OrderAct::Cancel(cancellation) => self.cancel(id, cancellation, reserved),
            OrderAct::Edit { open, forced, accept_until_ms, refund, .. } => {
                order.restate(open, self.is_at_version_10);
                order.may_wait |= accept_until_ms.is_some();
                order.account.promise(refund.unwrap_or(0));
                let more = order.unforced_growth(open, forced);
                self.check_promise(more, accept_until_ms)?;
                self.edit(id, open, forced);
                self.situations.note("edit with a refund", refund.is_some());
            }
            OrderAct::Substitute { ordered, packed } => {
                order.open = order.open - Units::on(ordered.0, ordered.1) + Units::on(packed.0, packed.1);
                order.has_substitute = true;
                // If its hand-over arrives first, that takes the units which have moved away from the same shelf.
                order.is_disputed |= order.moved[packed.0] > 0;
                self.situations
                    .note(if ordered.0 == packed.0 { "weight stated" } else { "substitute packed" }, true);
            }
            OrderAct::Pick(None) => {
                order.picked = order.open;
                self.situations.note("pick", true);
            }
            OrderAct::Pick(Some((shelf, qty))) => {
                self.situations.note("pick put back", qty < order.picked[shelf]);
                order.picked[shelf] = qty;
            }
            OrderAct::HandOver { units, .. } => {
                let units = units.unwrap_or(order.open);
                self.situations.note("partial fulfillment", !units.covers(order.open));
                self.situations.note("handover before payment", state == "Committed");
                self.situations.note("ring-up before payment", state == "Placed");
                self.situations
                    .note("handover of moved units", !(units - order.open).capped_at(order.moved).is_empty());
                self.hand_over(id, units)?;
            }
            OrderAct::Return { origin, to, qty, is_damaged } => {
                order.at_home[origin] -= qty;
                order.returned_at_ms = Some(self.now_ms);
                // An event does not say which store its goods came from.
                order.is_disputed |=
                    granted.is_none() && order.collected.of_item(origin % ITEMS).lines().len() > 1;
                self.shelves[to].receive(qty);
                if is_damaged {
                    self.quarantine(number, to, qty);
                }
                self.situations.note(if is_damaged { "damaged return" } else { "return" }, true);
            }
            OrderAct::Refund { amount, payment: Some(payment), is_paid: true, .. } => {
                order.account.add_staff_refund(payment, amount);
                self.situations.note("refund by staff", true);
            }
            OrderAct::Refund { amount, .. } => order.account.promise(amount),
            OrderAct::Chargeback { payment } => self.charge_back(id, payment),
            OrderAct::RecordRefund { ref debt, ref key, .. } => {
                let was_recorded =
                    order.provider.payout(debt, key.as_deref()).is_some_and(|it| it.is_recorded);
                self.situations.note_of(state, "amount recorded afterwards", was_recorded);
            }
            OrderAct::FailRefund { ref debt, ref key } => {
                let was_recorded =
                    order.provider.payout(debt, key.as_deref()).is_some_and(|it| it.is_recorded);
                order.account.is_feed_inexact = true;
                self.situations.note(
                    if was_recorded { "recorded refund failed" } else { "refund failed before its record" },
                    true,
                );
            }
            OrderAct::ReleaseRefund { .. } => {
                order.account.has_release = true;
                self.situations.note("held refund released", true);
            }
            OrderAct::DismissRefund(_) => {
                order.account.has_dismissal = true;
                self.situations.note("held refund dismissed", true);
            }
        }
        let order = self.order_mut(id);
        if order.stage == Stage::Open && order.open.is_empty() {
            order.stage = if order.collected.is_empty() { Stage::Cancelled } else { Stage::Fulfilled };
        }
        if order.stage == Stage::Cancelled || order.account.is_paid {
            order.account.payments.iter_mut().for_each(|it| it.is_waiting = false);
        }
        // Units that the order no longer wants go back on the shelf.
        order.picked = order.picked.capped_at(order.open);
        let is_ready = ready_stores(order.open, order.picked);
        let newly_ready = (0..STORES).filter(|&store| is_ready[store] && !was_ready[store]).count();
        order.times_ready += newly_ready as u64;
        self.situations.note("order ready", newly_ready > 0);
        Ok(())
    }

    /// The units that Holdfast takes to be open.
    pub(in crate::shop) fn booked_open(&self, id: u64) -> Units {
        if self.is_agreed(id) { self.orders[&id].open } else { self.orders[&id].shown.open }
    }

    pub(super) fn replace_lines(&mut self, id: u64, granted: Units) -> Checked {
        let booked = self.booked_open(id);
        // A customer may keep units on a shelf that has since run short, so only the growth is checked.
        self.check_promise(granted - booked, None)?;
        for (shelf, _) in (booked + granted).lines() {
            self.shelves[shelf].has_mixed_queue = true;
        }
        // Until its return is reported, a replacement looks like an open unit, which then stays behind.
        let has_return = self.orders[&id].reporting.has_till()
            && self.has_outstanding(id, &|it| matches!(it.act, Act::OnOrder(_, OrderAct::Return { .. })));
        let has_mistake = self.has_mistake(id);
        let is_agreed = self.is_agreed(id);
        let order = self.order_mut(id);
        order.is_preorder = false;
        let unreported = booked - std::mem::replace(&mut order.open, granted);
        if order.stage == Stage::Cart || order.stage == Stage::Placed {
            order.account.price = granted.total() * PRICE;
            return Ok(());
        }
        order.is_disputed |= has_mistake || !(is_agreed || (order.moved.is_empty() && order.overtaken == 0));
        order.has_moved_twice |= !order.moved.is_empty();
        order.is_disputed |= has_return;
        order.moved = booked - granted;
        for (shelf, qty) in unreported.lines() {
            order.take(shelf, qty);
        }
        self.contested.insert(id);
        self.situations.note("paid order moved", true);
        Ok(())
    }

    fn edit(&mut self, id: u64, open: Units, forced: Option<usize>) {
        for (shelf, more) in (open - self.orders[&id].open).lines() {
            let waits = self.unpromised(shelf) < more.cast_signed();
            let order = self.orders.get_mut(&id).expect("the order exists");
            let is_new = order.open[shelf] == 0;
            self.shelves[shelf].takes_preorders = true;
            if forced == Some(shelf) {
                self.shelves[shelf].has_setback = true;
                self.situations.note("forced edit", waits);
                if is_new {
                    order.queued[shelf] = order.placed;
                }
            } else if is_new || waits {
                order.queued[shelf] = self.turn;
                self.situations.note("substitution", is_new && order.account.is_paid);
            }
        }
        let order = self.order_mut(id);
        order.open = open;
        order.moved = Units::NONE;
        order.is_edited = true;
        order.is_preorder = false;
        order.changes += 1;
        order.has_forced_line |= forced.is_some();
    }

    pub(super) fn hand_over(&mut self, id: u64, units: Units) -> Checked {
        for (index, qty) in units.lines() {
            let shelf = &mut self.shelves[index];
            shelf.sell(qty);
            ensure(
                shelf.intact() >= 0 || shelf.takes_preorders,
                "a unit was promised twice, and is not there",
            )?;
            self.order_mut(id).take(index, qty);
            // A pre-order that is collected early takes units that others expect from the shelf.
            let expected: u64 =
                self.orders.values().filter(|it| !it.is_preorder).map(|it| it.claim(index)).sum();
            let shelf = &mut self.shelves[index];
            shelf.has_setback |= shelf.intact() < expected.cast_signed();
        }
        let order = self.order_mut(id);
        order.changes += 1;
        order.picked = order.picked - units;
        order.collected = order.collected + units;
        order.at_home = order.at_home + units;
        Ok(())
    }

    fn cancel(&mut self, id: u64, Cancellation { units, mut terms, .. }: Cancellation, rest: Units) {
        if let RefundTerms::ChargedBack { payment } = terms {
            self.charge_back(id, payment);
        }
        let units = units.unwrap_or_else(|| self.booked_open(id));
        let is_agreed = self.is_agreed(id);
        let order = self.orders.get_mut(&id).expect("the order exists");
        if matches!(order.stage, Stage::Cancelled | Stage::Expired) && units.is_empty() {
            order.stage = Stage::Cancelled;
            return;
        }
        self.situations.note("cancellation before the cash", order.state() == "Committed");
        order.is_disputed |= !is_agreed && !order.moved.is_empty();
        order.changes += 1;
        order.overtaken += (units - order.open).total();
        order.cancelled = order.cancelled + units.capped_at(order.open);
        order.open = order.open - units;
        // The shop promises the refund by what it knows.
        let has_goods = if is_agreed { !order.collected.is_empty() } else { order.shown.has_goods };
        let is_total = order.stage == Stage::Placed || (rest.is_empty() && !has_goods);
        if order.stage == Stage::Placed {
            order.stage = Stage::Cancelled;
            // Nothing was bought, so the deposits go back whole.
            if let RefundTerms::Priced(_) = terms {
                terms = RefundTerms::Unpriced;
            }
        }
        let before = order.account.owed();
        order.account.cancel(units.total(), terms, is_total);
        let is_paid = order.account.is_paid;
        self.contested.insert(id);
        self.situations
            .note(if is_paid { "refund" } else { "deposit refunded" }, order.account.owed() > before);
        self.situations.note("paid units cancelled", is_paid);
        let case = match terms {
            RefundTerms::Priced(_) => "refund with an amount",
            RefundTerms::Unpriced | RefundTerms::ChargedBack { .. } => "refund without an amount",
            RefundTerms::Waived => "cancellation without a refund",
        };
        self.situations.note(case, is_paid);
    }
}
