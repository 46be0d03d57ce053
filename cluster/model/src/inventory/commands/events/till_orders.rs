//! Web orders that are rung up on a till. A sale with an order's reference is that order's hand-over.
//!
//! Staff may also report the hand-over itself, before or after they ring it up. The two reports then describe the same goods, so
//! the later one is *paired* with the earlier one and books nothing.

use std::collections::{BTreeMap, BTreeSet};

use crate::inventory::commands::op::lines::part_of;
use crate::inventory::state::Inventory;
use crate::inventory::tables::followed::{Followed, Happening, Report};
use crate::inventory::tables::recent::{MAX_ORDERS_PER_REFERENCE, Memo, Topic};
use crate::{Line, OrderId};

/// By row, what the standing events of an order have reported.
#[derive(Default)]
struct TillTally {
    rung_up: BTreeMap<u32, u64>,
    paired: BTreeMap<u32, u64>,
}

fn units_on(units: &BTreeMap<u32, u64>, row: u32) -> u64 {
    units.get(&row).copied().unwrap_or(0)
}

fn add_units(units: &mut BTreeMap<u32, u64>, row: u32, qty: u64) {
    units.insert(row, units_on(units, row).saturating_add(qty));
}

impl Inventory {
    /// Makes a sale the hand-over of the oldest order with its reference that has units of its goods left to ring up.
    pub(crate) fn with_rung_up_order(&self, report: Report) -> Report {
        if report.what != Happening::Sale(None) || report.event.is_none() {
            return report;
        }
        let has_units_left = |order: &OrderId| {
            let Some(ix) = self.orders.find(*order) else { return false };
            let (ordered, tally) = (self.ordered_units(ix), self.till_tally(*order, &report));
            let mut rows = report.goods.iter().filter_map(|(item, _)| self.row_slot(&report.store, item));
            rows.any(|row| units_on(&ordered, row) > units_on(&tally.rung_up, row))
        };
        let order =
            self.orders_to_ring_up(&report.store, report.reference.as_ref()).into_iter().find(has_units_left);
        Report { what: Happening::Sale(order), is_rung_up: order.is_some(), ..report }
    }

    /// Splits a report into the lines that it must book, and [`Followed::paired`].
    pub(crate) fn without_paired(&self, report: &Report) -> (Vec<Line>, Vec<(u32, u64)>) {
        let lines = report.lines();
        let Happening::Sale(Some(order)) = report.what else { return (lines, Vec::new()) };
        let tally = self.till_tally(order, report);
        let Some(ix) = self.orders.find(order).filter(|_| report.is_rung_up || !tally.rung_up.is_empty())
        else {
            return (lines, Vec::new());
        };
        let (ordered, mut reported) = (self.ordered_units(ix), BTreeMap::new());
        let open = self
            .units_to_hand_over(ix)
            .unwrap_or_else(|| self.holds.get(self.hold_of(ix)).reserved_lines().collect());
        let (mut paired, mut rest) = (BTreeMap::new(), Vec::new());
        for line in lines {
            let Some(row) = self.row_slot(&line.store, &line.item) else {
                rest.push(line);
                continue;
            };
            add_units(&mut reported, row, line.qty.get());
            let [ordered, open, reported, rung_up] =
                [&ordered, &open, &reported, &tally.rung_up].map(|units| units_on(units, row));
            let gone = ordered.saturating_sub(open);
            let pairable = if report.is_rung_up {
                gone.saturating_sub(rung_up)
            } else {
                // Whoever reports a hand-over sees the order, so the open units come first.
                rung_up
                    .min(gone)
                    .saturating_sub(units_on(&tally.paired, row))
                    .min(reported.saturating_sub(open))
            };
            let qty = pairable.saturating_sub(units_on(&paired, row)).min(line.qty.get());
            add_units(&mut paired, row, qty);
            rest.extend(part_of(&line, line.qty.get() - qty));
        }
        (rest, paired.into_iter().filter(|(_, qty)| *qty > 0).collect())
    }

    /// Keeps the reference of an order that is about to be archived, for each store that has sold its goods.
    pub(crate) fn keep_order_reference(&mut self, ix: u32) {
        let order = self.orders.get(ix);
        let (id, Some(reference)) =
            (order.id, order.reference.clone().filter(|_| self.rules().sales_match_orders))
        else {
            return;
        };
        for store in
            BTreeSet::from_iter(self.ordered_units(ix).into_keys().map(|row| self.row_key(row).store))
        {
            let topic = Topic::OrderReference(&store, &reference);
            let mut orders = self.recent.archived_orders(&topic).to_vec();
            if !orders.contains(&id) && orders.len() < MAX_ORDERS_PER_REFERENCE {
                orders.push(id);
                self.set_memo(topic.id(), Some(Memo::Orders(orders)));
            }
        }
    }

    /// By row, the units that an order has reserved or sold.
    fn ordered_units(&self, ix: u32) -> BTreeMap<u32, u64> {
        let hold = self.holds.get(self.hold_of(ix));
        let mut units = BTreeMap::from_iter(hold.reserved_lines());
        hold.lines
            .iter()
            .filter(|line| line.confirmed > 0)
            .for_each(|line| add_units(&mut units, line.row, line.confirmed));
        units
    }

    /// Leaves out `report` itself, which may be about to be booked again.
    fn till_tally(&self, order: OrderId, report: &Report) -> TillTally {
        let mut tally = TillTally::default();
        for (_, event) in self.recent.events_of(Topic::RungUp(order).id()) {
            let Followed { report: Some(other), voids: 0, paired, .. } = event else { continue };
            if other.store != report.store || other.event == report.event {
                continue;
            }
            paired.iter().for_each(|&(row, qty)| add_units(&mut tally.paired, self.current_slot(row), qty));
            for (item, qty) in other.goods.iter().filter(|_| other.is_rung_up) {
                if let Some(row) = self.row_slot(&other.store, item) {
                    add_units(&mut tally.rung_up, self.current_slot(row), qty.get());
                }
            }
        }
        tally
    }
}
