//! Finds the order that a sale or a return names by its reference, such as the order number on a till receipt. References are not unique,
//! so the candidates are ranked by how well they match the reported goods.

use std::cmp::Reverse;

use crate::commands::prelude::*;
use crate::tables::recent::events::{EventKind, Report, Sender};

/// How much older than its order a receipt may seem, because the till's clock is behind.
const CLOCK_TOLERANCE_MS: i64 = 60 * 60_000;

/// Up to this age, an older receipt may still be the order's, from a till with a wrong time zone.
const ZONE_TOLERANCE_MS: i64 = 14 * 60 * 60_000;

/// How well an order matches a report that has its reference. The variants are ordered from best to worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// The order has units of the goods that this reporter has not reported yet. For a return, it has fulfilled units of them.
    UnreportedUnits,
    SameRow,
    /// The goods may be a substitute.
    SameStore,
    SameItem,
    None,
}

impl Inventory {
    /// Links a sale or a return to the order that it refers to, if any. An explicit `order_reference` matches any order with that
    /// reference. A plain receipt number may coincide by accident, so its order must also match the store (sale) or the item (return).
    pub(crate) fn with_named_order(&self, by: Attribution<'_>, mut report: Report) -> Report {
        if !self.rules().filed_reports {
            return self.with_rung_up_order(report);
        }

        let with_order = match (&report.what, by.order_reference, &report.reference) {
            (EventKind::Sale(None), Some(reference), _) => self.named_sale(&report, reference),
            (EventKind::Sale(None), None, Some(receipt)) => {
                EventKind::Sale(self.best_order(&report, receipt, Fit::SameStore, CLOCK_TOLERANCE_MS))
            }
            (EventKind::Return(None), Some(reference), _) => {
                EventKind::Return(self.find_return_order(&report, reference))
            }
            (EventKind::Return(None), None, Some(receipt)) => {
                EventKind::Return(self.best_order(&report, receipt, Fit::SameItem, CLOCK_TOLERANCE_MS))
            }
            _ => return report,
        };
        if with_order != report.what {
            report.what = with_order;
            report.reporter = by.reporter.map_or(Sender::Till, Sender::Stated);
        }
        report
    }

    /// Resolves the `reference` of a sale to an order, or else parses it as an order id. `NamedSale` means that neither has worked.
    pub(super) fn named_sale(&self, report: &Report, reference: &Reference) -> EventKind {
        let found = self.best_order(report, reference, Fit::None, i64::MAX);
        let order = found.or_else(|| reference.as_str().trim().parse().ok());
        order.map_or_else(|| EventKind::NamedSale(reference.clone()), |order| EventKind::Sale(Some(order)))
    }

    /// Finds the order of a return by its `reference`, whichever store the goods left from.
    pub(crate) fn find_return_order(&self, report: &Report, reference: &Reference) -> Option<OrderId> {
        if !self.rules().filed_reports {
            return self.order_of_return(report, Some(reference));
        }
        self.best_order(report, reference, Fit::None, i64::MAX)
    }

    /// Picks the best match among the orders with `reference`. Skips those that fit worse than `worst_fit`, or were placed more than
    /// `tolerance_ms` after the report occurred. The choice must not depend on which orders have been archived.
    fn best_order(
        &self,
        report: &Report,
        reference: &Reference,
        worst_fit: Fit,
        tolerance_ms: i64,
    ) -> Option<OrderId> {
        let candidates = self.orders_for_till_reference(&report.store, Some(reference));
        let is_return = matches!(report.what, EventKind::Return(_));
        let ranked = candidates.into_iter().filter_map(|id| {
            let ix = self.orders.find(id)?;
            let placed = self.orders.get(ix).created_at();
            let before_order_ms =
                placed.zip(report.occurred_at).map_or(0, |(placed, sold)| placed.0.saturating_sub(sold.0));
            let fit = self.fit(ix, report);
            // An order that ended long ago comes last. Among those that wait for the goods, the oldest wins, and otherwise the newest.
            let is_waiting = fit == Fit::UnreportedUnits || is_return;
            let is_stale = !is_return && self.ended_long_before(ix, report);
            let rank = (is_stale, fit, placed.filter(|_| is_waiting), Reverse(placed), id);
            (fit <= worst_fit && before_order_ms <= tolerance_ms).then_some(rank)
        });
        ranked.min().map(|(.., id)| id)
    }

    /// Whether a deferred order ended so long before the report that a wrong time zone cannot explain the gap.
    fn ended_long_before(&self, ix: OrderSlot, report: &Report) -> bool {
        let (now, offset_ms) = self.clock.utc();
        let order = self.orders.get(ix);
        let ended = order.ended_at.filter(|_| order.is_deferred()).map(|at| at.to_utc(offset_ms));
        ended.is_some_and(|at| report.occurred_at.unwrap_or(now).0.saturating_sub(at.0) > ZONE_TOLERANCE_MS)
    }

    /// Grades how well the order `ix` matches the goods of `report`. Units that the order once had, but has moved or removed, count too.
    fn fit(&self, ix: OrderSlot, report: &Report) -> Fit {
        let tags = &self.orders.get(ix).tagged;
        let items = self.items_of_order(ix);
        let has_item = report.goods.iter().any(|(item, _)| items.contains(self.final_id(item)));
        if has_item && matches!(report.what, EventKind::Return(_)) {
            let returnable = self.by_item(&self.order_units(ix, |line| line.confirmed));
            let has_left = report.goods.iter().any(|(item, _)| returnable.of(self.final_id(item)) > 0);
            return if has_left { Fit::UnreportedUnits } else { Fit::SameRow };
        }
        let reporter = if let Sender::Stated(reporter) = report.reporter { reporter } else { Reporter::Till };
        let mut unreported = self.order_units(ix, |line| line.reserved + line.confirmed);
        for total in tags.rare.reported.iter().filter(|it| it.reporter == reporter) {
            unreported.take(&total.row, total.qty);
        }
        let mut once_had = self.order_units(ix, |line| line.granted);
        let removed = self.orders.get(ix).progress().edits.iter().flat_map(|edit| &edit.removed);
        for line in tags.rare.moved_out.iter().chain(removed) {
            once_had.add(&self.current_row(&row_of(line)), line.qty.get());
        }
        let rows = Vec::from_iter(report.lines().iter().map(row_of));
        if rows.iter().any(|row| unreported.of(row) > 0) {
            Fit::UnreportedUnits
        } else if rows.iter().any(|row| once_had.of(row) > 0) {
            Fit::SameRow
        } else if once_had.iter().any(|(row, _)| row.store == report.store) {
            Fit::SameStore
        } else if has_item {
            Fit::SameItem
        } else {
            Fit::None
        }
    }

    /// Raises a notice if a plain sale would be an order's hand-over, except that it is dated 1 to 14 hours before the order.
    pub(crate) fn review_plain_sale(&self, step: &mut Step, report: &Report) {
        if self.rules().filed_reports
            && report.what == EventKind::Sale(None)
            && let Some(receipt) = &report.reference
            && let Some(order) = self.best_order(report, receipt, Fit::UnreportedUnits, ZONE_TOLERANCE_MS)
            && let Some((item, _)) = report.goods.first()
        {
            let text = "has the number of a receipt from hours before it, which was booked as a plain sale. Check the till's clock";
            let document = ArchiveId::Order(order);
            self.notify_about(step, "sale_before_order", document, (&report.store, item), text);
        }
    }
}
