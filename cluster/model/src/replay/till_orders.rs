//! How model version 8 handles web orders that are *rung up*, or sold, on a till. A sale with an order's reference is its hand-over.
//!
//! Staff may also report the hand-over itself, before or after they ring it up. The two reports then describe the same goods, so
//! the later one is *paired* with the earlier one and books nothing.

use crate::commands::booking::lines::part_of;
use crate::commands::prelude::*;
use crate::tables::recent::events::{EventKind, Report, Sender};

/// The most reports of one order that a return or a void considers. It bounds their work.
const MAX_PAIRED_REPORTS: usize = 256;

/// By row, what an order's events have reported, unless they were voided.
#[derive(Default)]
struct TillTally {
    rung_up: BTreeMap<RowSlot, u64>,
    paired: BTreeMap<RowSlot, u64>,
}

fn units_on(units: &BTreeMap<RowSlot, u64>, row: RowSlot) -> u64 {
    units.get(&row).copied().unwrap_or(0)
}

fn add_units(units: &mut BTreeMap<RowSlot, u64>, row: RowSlot, qty: u64) {
    units.insert(row, units_on(units, row).saturating_add(qty));
}

impl Inventory {
    /// Makes a sale the hand-over of the oldest order with its reference that has units of its goods left to ring up, and a
    /// return that order's return.
    pub(crate) fn with_rung_up_order(&self, report: Report) -> Report {
        let reporter = |order: Option<OrderId>| order.map_or(Sender::Document, |_| Sender::Till);
        if report.what == EventKind::Return(None) && report.event.is_some() {
            let order = self.order_of_return(&report, report.reference.as_ref());
            return Report { what: EventKind::Return(order), reporter: reporter(order), ..report };
        }
        if report.what != EventKind::Sale(None) || report.event.is_none() {
            return report;
        }
        let has_units_left = |ix| {
            let (ordered, tally) = (self.ordered_units(ix), self.till_tally(self.orders.get(ix).id, &report));
            let mut rows = report.goods.iter().filter_map(|(item, _)| self.row_slot(&report.store, item));
            rows.any(|row| units_on(&ordered, row) > units_on(&tally.rung_up, row))
        };
        let order = self.oldest_order(&report.store, report.reference.as_ref(), has_units_left);
        Report { what: EventKind::Sale(order), reporter: reporter(order), ..report }
    }

    /// The oldest order with `reference` that `fits`. The choice must not depend on which orders have been archived.
    pub(super) fn oldest_order(
        &self,
        store: &StoreId,
        reference: Option<&Reference>,
        fits: impl Fn(OrderSlot) -> bool,
    ) -> Option<OrderId> {
        let ids = self.orders_for_till_reference(store, reference).into_iter();
        let orders =
            ids.filter_map(|id| self.orders.find(id)).filter(|&ix| fits(ix)).map(|ix| self.orders.get(ix));
        orders.min_by_key(|order| (order.created_at(), order.id)).map(|order| order.id)
    }

    /// Splits a report into the lines that it must book, and the units by row that another report has already booked.
    pub(super) fn without_paired(&self, report: &Report) -> (Vec<Line>, Vec<(RowSlot, u64)>) {
        let lines = report.lines();
        if let EventKind::Return(Some(order)) = report.what {
            return self.pair_return(order, report.reporter, report.stated_store(), &lines);
        }
        let EventKind::Sale(Some(order)) = report.what else { return (lines, Vec::new()) };
        let tally = self.till_tally(order, report);
        // A sale pairs only if a till has rung the order up, in this report or another.
        let involves_till = report.is_rung_up() || !tally.rung_up.is_empty();
        let Some(ix) = self.orders.find(order).filter(|_| involves_till) else {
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
            let pairable = if report.is_rung_up() {
                // If 3 have been handed over and 1 was rung up before, up to 2 of this sale are the same goods.
                gone.saturating_sub(rung_up)
            } else {
                // Whoever reports a hand-over sees the order, so the open units come first.
                let unpaired = rung_up.min(gone).saturating_sub(units_on(&tally.paired, row));
                unpaired.min(reported.saturating_sub(open))
            };
            let qty = pairable.saturating_sub(units_on(&paired, row)).min(line.qty.get());
            add_units(&mut paired, row, qty);
            rest.extend(part_of(&line, line.qty.get() - qty));
        }
        (rest, paired.into_iter().filter(|(_, qty)| *qty > 0).collect())
    }

    /// The standing reports of an order that are or may be paired.
    pub(super) fn pairable_reports(
        &self,
        order: OrderId,
    ) -> impl Iterator<Item = (u128, &TrackedEvent, &Report)> {
        let events = self.recent.events_under(IndexKey::pairing(order)).take(MAX_PAIRED_REPORTS);
        events.filter(|(_, it)| it.voids == 0).filter_map(|(id, it)| Some((id, it, it.report.as_ref()?)))
    }

    /// Books the reports of an order that were paired with one which has been voided or reversed.
    pub(crate) fn review_pairs(&mut self, step: &mut Step, order: OrderId) {
        let paired = self.pairable_reports(order).filter(|(_, event, _)| !event.paired.is_empty());
        let rank = |(id, _, it): (u128, &TrackedEvent, &Report)| {
            (matches!(it.what, EventKind::Return(_)), it.occurred_at, id)
        };
        for (.., id) in set_of(paired.map(rank)) {
            self.rebook_events(step, &[id]);
        }
    }

    /// Sums what the order's other sales in the report's store have rung up and paired. Leaves out `report`, which may be being rebooked.
    fn till_tally(&self, order: OrderId, report: &Report) -> TillTally {
        let mut tally = TillTally::default();
        for (_, event) in self.recent.events_under(IndexKey::pairing(order)) {
            let TrackedEvent { report: Some(other), voids: 0, paired, .. } = event else { continue };
            let is_sale_here = other.what == EventKind::Sale(Some(order)) && other.store == report.store;
            if !is_sale_here || other.event == report.event {
                continue;
            }
            paired.iter().for_each(|&(row, qty)| add_units(&mut tally.paired, self.current_slot(row), qty));
            for (item, qty) in other.goods.iter().filter(|_| other.is_rung_up()) {
                if let Some(row) = self.row_slot(&other.store, item) {
                    add_units(&mut tally.rung_up, self.current_slot(row), qty.get());
                }
            }
        }
        tally
    }

    /// By row, the units that an order has reserved or sold.
    pub(super) fn ordered_units(&self, ix: OrderSlot) -> BTreeMap<RowSlot, u64> {
        let hold = self.holds.get(self.hold_of(ix));
        let mut units = map_of(hold.reserved_lines());
        for line in hold.lines.iter().filter(|line| line.confirmed > 0) {
            let qty = units.entry(line.row).or_default();
            *qty = qty.saturating_add(line.confirmed);
        }
        units
    }
}
