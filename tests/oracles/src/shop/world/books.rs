//! Compares what Holdfast shows and announces with the goods and the money.

use std::collections::BTreeMap;

use super::act::Debt;
use super::orders::{Order, ready_stores};
use super::provider::DueRefund;
use super::units::{ITEMS, SHELVES, STORES, Units};
use super::{Checked, Shop, Totals, ensure};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShownRow {
    pub on_hand: i64,
    pub sellable: i64,
    pub committed: u64,
    pub blocked: u64,
    pub incoming: u64,
}

#[derive(Debug, Default)]
pub struct ShownOrder {
    pub open: Units,
    pub has_goods: bool,
    /// `None` if the order has changed since it was shown.
    pub version: Option<u64>,
    pub picked: Units,
    pub is_ready: [bool; STORES],
    /// For each shelf, the units that wait for goods, and when the last of them arrives.
    pub waiting: [(u64, Option<i64>); SHELVES],
    pub due: Vec<DueRefund>,
    pub held: Vec<HeldRefund>,
    /// The payment and the amount of each refund, withdrawn or not.
    pub shares: Vec<(u64, Option<u64>)>,
}

#[derive(Debug)]
pub struct HeldRefund {
    pub debt: Debt,
    pub units: u64,
    /// Otherwise it is held because goods have left.
    pub needs_amount: bool,
}

/// What a consumer of the feed has learnt about an order.
#[derive(Debug, Default)]
pub struct Announced {
    pub times_ready: u64,
    /// The refunds with an amount, by their payment, and the units of those without one.
    pub refunds: BTreeMap<u64, u64>,
    pub unpriced_units: u64,
}

/// A shelf's state according to the signals in the feed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Alerts {
    pub is_out: bool,
    pub is_low: bool,
}

#[derive(Debug, Clone, Copy)]
pub enum Alert {
    OutOfStock(bool),
    LowStock(bool),
}

impl Shop {
    pub fn check_row(&self, index: usize, shown: ShownRow) -> Checked {
        if !self.has_agreed_documents(index) {
            return Ok(());
        }
        let shelf = &self.shelves[index];
        let unreported = if self.is_known(index) { 0 } else { shelf.units - shown.on_hand };
        let real = ShownRow {
            on_hand: shelf.units - unreported,
            sellable: if self.is_stopped[index % ITEMS] { 0 } else { self.unpromised(index) - unreported },
            committed: self.committed(index),
            blocked: shelf.quarantined,
            incoming: self.incoming(index, &|_| true).cast_unsigned(),
        };
        if shown == real {
            Ok(())
        } else {
            Err(format!("shelf {index} is booked as {shown:?}, and is {real:?}"))
        }
    }

    /// Checks a row that has all of its reports. Only the units that a document still shows as open may be missing from its totals.
    pub(in crate::shop) fn check_totals(&self, index: usize, on_hand: i64, mut shown: Totals) -> Checked {
        for order in self.orders.values().filter(|it| it.has_gap(index)) {
            shown.sold += (order.shown.open - order.open)[index];
        }
        for delivery in self.deliveries.values().filter(|it| it.shipment.to == index && it.has_gap()) {
            let total = if delivery.shipment.from.is_some() {
                &mut shown.transferred_in
            } else {
                &mut shown.received
            };
            *total += delivery.shown - delivery.in_transit;
        }
        let shelf = &self.shelves[index];
        // The totals of a renamed item start afresh.
        if on_hand == shelf.units && (shown == shelf.totals || self.is_renamed[index % ITEMS]) {
            return Ok(());
        }
        Err(format!("shelf {index} is booked as {on_hand} with {shown:?}, and is {shelf:?}"))
    }

    /// Checks a known row's signals, what it offers to a customer who accepts any delivery, and the units that it flags as oversold.
    pub(in crate::shop) fn check_outlook(&mut self, index: usize, promisable: i64, short_by: u64) -> Checked {
        let shelf = &self.shelves[index];
        let free = self.unpromised(index);
        let is_stopped = self.is_stopped[index % ITEMS];
        let alerts = Alerts {
            is_out: is_stopped || free <= 0,
            is_low: !is_stopped && shelf.level.is_some_and(|level| free <= level.cast_signed()),
        };
        let offer = if self.is_on_sale(index) { free + self.due_in_time(index, Some(i64::MAX)) } else { 0 };
        let uncovered = -(free + self.incoming(index, &|due| due.is_some()));
        let may_be_short = shelf.has_setback || shelf.has_mixed_queue;
        if promisable != offer
            || (alerts != shelf.alerts && !self.is_renamed[index % ITEMS])
            || short_by.cast_signed() < uncovered
            || (short_by > 0 && !may_be_short)
        {
            return Err(format!(
                "shelf {index} offers {promisable} and flags {short_by}, with {free} free: {shelf:?}"
            ));
        }
        let is_late = free < 0 && self.incoming(index, &|due| due.is_some_and(|due| due < self.now_ms)) > 0;
        self.situations.note("stopped goods on a shelf", is_stopped && free > 0);
        self.situations.note("pre-orders at risk", uncovered > 0);
        self.situations.note("pre-order on a late delivery", is_late);
        Ok(())
    }

    pub(in crate::shop) fn signal(&mut self, shelf: usize, alert: Alert) -> Checked {
        self.situations.note("signal", true);
        let (state, is_on) = match alert {
            Alert::OutOfStock(is_on) => (&mut self.shelves[shelf].alerts.is_out, is_on),
            Alert::LowStock(is_on) => (&mut self.shelves[shelf].alerts.is_low, is_on),
        };
        ensure(std::mem::replace(state, is_on) != is_on, "a shelf gave the same signal twice in a row")
    }

    pub(in crate::shop) fn check_delivery(&mut self, id: u64, shown: u64) -> Checked {
        let is_reported = self.is_reported(self.deliveries[&id].shipment.reference);
        let delivery = self.deliveries.get_mut(&id).expect("the delivery exists");
        delivery.shown = shown;
        self.situations.note("document compared", is_reported);
        if !is_reported || shown == delivery.in_transit || (delivery.has_gap() && shown > delivery.in_transit)
        {
            return Ok(());
        }
        Err(format!("delivery {id} has other units in transit: {delivery:?}"))
    }

    /// Whether an order's view can change through what happens to others.
    pub(in crate::shop) fn is_queued(&self, order: &Order) -> bool {
        (0..SHELVES).any(|shelf| order.open[shelf] > 0 && !self.shelves[shelf].has_mixed_queue)
    }

    pub(in crate::shop) fn check_order(&mut self, id: u64, shown: ShownOrder) -> Checked {
        let order = self.order_mut(id);
        order.account.is_feed_inexact |= !shown.held.is_empty();
        order.shown = shown;
        let checked = self.check_lines(id).and_then(|()| self.check_refunds(id));
        checked.map_err(|why| format!("order {id}: {why}: {:?}", self.orders[&id]))
    }

    fn check_lines(&mut self, id: u64) -> Checked {
        let order = &self.orders[&id];
        let shown = &order.shown;
        ensure(shown.open.covers(shown.picked), "units are picked that are not open")?;
        ensure(shown.is_ready == ready_stores(shown.open, shown.picked), "the wrong stores are ready")?;
        self.situations.note("pick compared", shown.is_ready.contains(&true));
        if !self.is_reported(id) || order.is_disputed {
            return Ok(());
        }
        for shelf in 0..SHELVES {
            let stays_open = order.has_gap(shelf) && shown.open[shelf] > order.open[shelf];
            self.situations.note("untold units stay open", stays_open);
            ensure(stays_open || shown.open[shelf] == order.open[shelf], "other units are open")?;
            if !order.has_reports && !self.shelves[shelf].has_mixed_queue && !self.shelves[shelf].has_shrunk {
                ensure(shown.waiting[shelf] == self.waiting(order, shelf), "other units wait for goods")?;
                self.situations.note("order waits for a delivery", shown.waiting[shelf].1.is_some());
            }
        }
        // Picks are not dated, so they depend on when a report arrives.
        if !order.has_reports {
            ensure(shown.picked == order.picked, "other units are picked")?;
            ensure(
                order.announced.times_ready == order.times_ready,
                "it was not announced once each time it became ready",
            )?;
        }
        Ok(())
    }

    fn check_refunds(&mut self, id: u64) -> Checked {
        let order = &*self.orders[&id];
        let Order { account, announced, shown, .. } = order;
        let is_charged_back = shown.due.iter().any(|it| account.payment(it.payment).is_charged_back);
        ensure(!is_charged_back, "a refund would be sent after its chargeback")?;
        if !account.is_feed_inexact {
            let surplus = account.brought(&|it| it.is_surplus);
            let is_right = announced.refunds.values().sum::<u64>() == account.owed() + surplus
                && announced.unpriced_units == account.unpriced_units
                && announced
                    .refunds
                    .iter()
                    .all(|(&payment, &amount)| amount <= account.payment(payment).brought);
            ensure(is_right, "it has wrong refunds in the feed")?;
            self.situations.note(
                "refund from several payments",
                surplus == 0 && account.is_paid && announced.refunds.len() > 1,
            );
        }
        self.situations.note("refund held for its amount", shown.held.iter().any(|it| it.needs_amount));
        if !self.is_agreed(id) {
            return Ok(());
        }
        let is_held = shown.held.iter().any(|it| !it.needs_amount);
        let has_unpaid_goods = !account.is_paid && !order.collected.is_empty();
        ensure(
            !is_held || order.overtaken > 0 || has_unpaid_goods,
            "a refund is held, although its goods have not left",
        )?;
        self.situations.note(if account.is_paid { "refund held" } else { "deposit held" }, is_held);
        if account.has_release {
            return Ok(());
        }
        let returns_deposit = shown
            .due
            .iter()
            .any(|it| matches!(it.debt, Debt::Payment(id) if !account.payment(id).is_surplus));
        let due_units: u64 = shown.due.iter().filter(|it| it.amount != Some(0)).map(|it| it.units).sum();
        let returns_price = order.overtaken > 0 && !order.is_edited && due_units > order.cancelled.total();
        ensure(
            !(returns_price || (has_unpaid_goods && returns_deposit)),
            "a refund is due for goods that have left",
        )
    }

    /// Checks an order's money at the end of the day. `has_notice` tells whether the order has a notice with a code.
    pub(in crate::shop) fn check_account(&mut self, id: u64, has_notice: &dyn Fn(&str) -> bool) -> Checked {
        let Order { account, provider, shown, .. } = &*self.orders[&id];
        let is_charged_back = |payment| account.payment(payment).is_charged_back;
        if provider.paid_out(&|it| is_charged_back(it.payment)) > 0 {
            ensure(
                has_notice("refunded_and_charged_back"),
                "nobody is told of a refund that was charged back too",
            )?;
        }
        let shares =
            shown.shares.iter().filter(|it| is_charged_back(it.0) && !account.payment(it.0).is_surplus);
        let superseded = shares.filter_map(|it| it.1).sum();
        let case = account.judge(provider, superseded, has_notice("refund_capped"))?;
        self.situations.note(case, true);
        Ok(())
    }
}
