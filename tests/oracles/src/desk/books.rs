//! Compares what Holdfast shows of its rows and orders, and the refunds that it has announced, with the goods and the money.

use std::collections::BTreeMap;

use super::{Desk, SHELVES, STORES, Stage, Units};

#[derive(Debug, PartialEq, Eq)]
pub struct ShownRow {
    pub on_hand: i64,
    pub unpromised: i64,
    pub incoming: i64,
    /// What a customer who accepts any delivery can get.
    pub promisable: i64,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct ShownOrder {
    pub open: Units,
    pub picked: Units,
    pub is_ready: [bool; STORES],
    /// For each shelf, the units that wait for goods, and when the last of them arrives.
    pub waiting: [(u64, Option<i64>); SHELVES],
}

/// What a consumer of the feed has learnt about an order.
#[derive(Debug, Default)]
pub struct Announced {
    pub times_ready: u64,
    /// The refunds with an amount, by the number of their payment, and the units of those without one.
    pub refunds: BTreeMap<u64, u64>,
    pub unpriced: u64,
}

impl Desk {
    /// `short_by` is the number of promised units that Holdfast flags as being at risk.
    pub(super) fn check_row(&mut self, shelf: usize, shown: &ShownRow, short_by: u64) -> Result<(), String> {
        let (on_hand, unpromised) = (self.shelves[shelf].units, self.unpromised(shelf));
        let (incoming, promisable) = (self.incoming(shelf, |_| true), self.promisable(shelf, Some(i64::MAX)));
        let real = ShownRow { on_hand, unpromised, incoming, promisable };
        if *shown != real {
            return Err(format!("shelf {shelf} is booked as {shown:?}, and is {real:?}"));
        }
        let uncovered = -(unpromised + self.incoming(shelf, |due| due.is_some()));
        if short_by.cast_signed() < uncovered || (short_by > 0 && !self.shelves[shelf].has_setback) {
            return Err(format!("shelf {shelf} has {short_by} units flagged, and {uncovered} without goods"));
        }
        self.note("desk: pre-orders at risk", uncovered > 0);
        let has_late = self.incoming(shelf, |due| due.is_some_and(|due| due < self.now_ms)) > 0;
        self.note("desk: pre-order on a late delivery", unpromised < 0 && has_late);
        Ok(())
    }

    /// `shown` is `None` if Holdfast no longer has the order in memory.
    pub(super) fn check_order(
        &mut self,
        id: u64,
        shown: Option<ShownOrder>,
        announced: &Announced,
    ) -> Result<(), String> {
        let order = &self.orders[&id];
        let refunded: u64 = announced.refunds.values().sum();
        if (refunded, announced.unpriced) != (order.owed + order.surplus, order.unpriced)
            || order.owed > order.taken
        {
            return Err(format!("order {id} has wrong refunds: {announced:?} for {order:?}"));
        }
        if announced.times_ready != order.times_ready {
            return Err(format!(
                "order {id} was announced as ready {} times, and is {order:?}",
                announced.times_ready
            ));
        }
        let real = match order.stage {
            Stage::Fulfilled | Stage::Abandoned => ShownOrder::default(),
            Stage::Placed | Stage::Open => ShownOrder {
                open: order.open,
                picked: order.picked,
                is_ready: std::array::from_fn(|store| order.is_ready_in(store)),
                waiting: std::array::from_fn(|shelf| self.waiting(id, shelf)),
            },
        };
        let shown = shown.unwrap_or_default();
        if shown != real {
            return Err(format!("order {id} is shown as {shown:?}, and is {real:?}"));
        }
        self.note(
            "desk: refund from several payments",
            order.surplus == 0 && order.is_paid && announced.refunds.len() > 1,
        );
        self.note("desk: order waits for a delivery", real.waiting.iter().any(|(_, due)| due.is_some()));
        Ok(())
    }

    /// Hands out a shelf's goods: the picked units, and then to each order in turn. Then lets the dated deliveries arrive until order
    /// `id` has its units. Returns the units that it waited for, and until when.
    fn waiting(&self, id: u64, shelf: usize) -> (u64, Option<i64>) {
        let order = &self.orders[&id];
        let unpicked = order.open[shelf] - order.picked[shelf];
        if unpicked == 0 {
            return (0, None);
        }
        let served = self.orders.values().map(|other| {
            if other.queued[shelf] <= order.queued[shelf] { other.open[shelf] } else { other.picked[shelf] }
        });
        let mut left = self.shelves[shelf].units - served.sum::<u64>().cast_signed();
        if left >= 0 {
            return (0, None);
        }
        let qty = left.unsigned_abs().min(unpicked);
        let deliveries = self.deliveries.values().filter(|it| it.shelf == shelf);
        let mut arrivals: Vec<(i64, u64)> =
            deliveries.filter_map(|it| Some((it.due_ms?, it.in_transit))).collect();
        arrivals.sort_unstable();
        let last = arrivals.into_iter().find(|(_, units)| {
            left += units.cast_signed();
            left >= 0
        });
        (qty, last.map(|(due_ms, _)| due_ms))
    }
}
