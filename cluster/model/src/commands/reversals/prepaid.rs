//! The hand-over of an immediate order, whose payment has already booked the sale.
//!
//! The hand-over normally books nothing. But if the goods leave at 10:00, the shelf is counted at 10:05 and the sale is booked at 10:10,
//! they are subtracted twice. So the sale is *redated* to the time of the hand-over if the goods left before the payment, or before a count
//! whose sender had not seen the payment.

use super::reopening::Reopening;
use super::reversal::Planned;
use crate::CountTime;
use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::tables::recent::events::{PrepaidLine, Report};
use crate::types::ledger::reversal::TaggedOriginal;

impl Inventory {
    /// Records the hand-over of the covered `units` of `lines` for [`TrackedEvent::handed_over`], and redates their sales where needed.
    pub(crate) fn date_prepaid(
        &mut self,
        step: &mut Step,
        report: &Report,
        order: OrderSlot,
        (lines, units): (&[MergedLine<'_>], &[u64]),
        has_waited: bool,
    ) -> Vec<PrepaidLine> {
        debug_assert!(
            !self.orders.get(order).is_deferred(),
            "only the payment of an immediate order sells its goods"
        );
        let hold = self.holds.get(self.hold_of(order));
        // The payment has sold the lines in turn, and nothing has changed the hold since. So three lines that end at record 9 have 7, 8, 9.
        let sold = Vec::from_iter(hold.lines.iter().filter(|line| line.confirmed > 0).map(|line| line.row));
        let sales = map_of(sold.into_iter().rev().zip((0..=hold.last_seq).rev().map(Seq)));
        let order = self.orders.get(order);
        let stated = self.recent.payment_times().get(order.id).copied();
        let paid_at = stated.or(order.extension.as_ref().and_then(|it| it.paid_at));
        // The goods left before the payment. If the times are equal, a report that arrived earlier counts as the first.
        let is_early = report.occurred_at < paid_at || (has_waited && report.occurred_at == paid_at);
        let mut handed_over = Vec::new();
        for (MergedLine { line, .. }, &qty) in lines.iter().zip(units).filter(|(_, qty)| **qty > 0) {
            let row = self.row_slot(&line.store, &line.item).expect("the order covers the line");
            let is_dated = stated.is_some();
            let mut line = PrepaidLine { row, qty, paid_seq: sales[&row], paid_at, is_dated, sale: None };
            if is_early || self.latest_count(row).is_some_and(|count| subtracts_twice(count, report, &line)) {
                line.sale = self.redate(step, report, &line);
            }
            handed_over.push(line);
        }
        handed_over
    }

    /// Redates the sales whose goods a new count in `step.records[first..]` would otherwise subtract twice.
    pub(crate) fn redate_for_counts(&mut self, step: &mut Step, first: usize) {
        let counts = Vec::from_iter(step.records[first..].iter().filter_map(|record| {
            let movement = record.movement()?;
            Some((movement.tagged()?.count?.time, self.find_row(&movement.store, &movement.item)?))
        }));
        for (count, row) in counts {
            let CountTime::Seen { seen, .. } = count else { continue };
            let missed = Vec::from_iter(self.recent.prepaid_after(row, seen).filter_map(|(id, event)| {
                let report = event.report.as_ref()?;
                let mut lines = event.handed_over.iter();
                let position =
                    lines.position(|line| line.row == row && subtracts_twice(count, report, line))?;
                Some((id, event.clone(), report.clone(), position))
            }));
            for (id, mut event, report, position) in missed {
                let first = step.records.len();
                event.handed_over[position].sale = self.redate(step, &report, &event.handed_over[position]);
                step.link_movements(first);
                self.track_event(step, id, event);
            }
        }
    }

    /// Replaces the payment's sale with one at the time of the hand-over. Returns the new sale, or `None` if it cannot be moved.
    fn redate(&mut self, step: &mut Step, report: &Report, line: &PrepaidLine) -> Option<Original> {
        let can_move = self.rows.get(line.row).sold.get() >= line.qty && self.can_redate(line.row, line.qty);
        let row = self.live_row(line.row).filter(|_| can_move)?;
        let paid_at = line.paid_at?;
        let sale = self.sell_at(step, report, row, line.qty, Some(report.occurred_at?));
        // The state does not keep the payment's movement, so reconstruct it in order to reverse it.
        let mut at_payment = Original {
            seq: line.paid_seq,
            kind: MovementKind::Confirmed,
            committed_at: paid_at,
            occurred_at: line.is_dated.then_some(paid_at),
            ..sale.clone()
        };
        at_payment.tagged.is_sale_on_books = true;
        self.take_back_sale(step, report, row, &at_payment);
        Some(Original { tagged: TaggedOriginal::default(), ..sale })
    }

    /// Undoes [`Self::redate`] for an event's hand-overs, and forgets them. A sale stays redated if its row is gone or at its limit.
    pub(crate) fn undo_redating(&mut self, step: &mut Step, event: &mut TrackedEvent) {
        let Some(report) = &event.report else { return };
        for line in event.handed_over.drain(..) {
            if let Some(sale) = &line.sale
                && let Ok(row) = self.row_of_original(sale)
                && self.can_redate(line.row, line.qty)
                && !self.is_reversed(step, sale)
            {
                // An undated sale follows the count, as the payment did.
                let is_unseen = self.latest_count(line.row).is_some_and(|count| subtracts_sale(count, &line));
                self.sell_at(step, report, row, line.qty, line.paid_at.filter(|_| !is_unseen));
                self.take_back_sale(step, report, row, sale);
            }
        }
    }

    /// Whether a row stays in range even if a count absorbs only one of a sale and its reversal.
    fn can_redate(&self, row: RowSlot, qty: u64) -> bool {
        self.check_bookable(row, MovementKind::Sold, signed(qty)).is_ok()
            && self.check_overflow(row, signed(qty), 0).is_ok()
    }

    /// Books a plain sale that is dated `time`, as one half of a redating, and returns its movement.
    fn sell_at(
        &mut self,
        step: &mut Step,
        report: &Report,
        row: LiveRow,
        qty: u64,
        time: Option<UtcMillis>,
    ) -> Original {
        let first = step.records.len();
        let by = Attribution { code: Some(ReasonCode::Matched), ..report.by() };
        self.book(step, by, row, (MovementKind::Sold, signed(qty), Cause::Row));
        let time = time.filter(|time| *time <= self.clock.utc().0);
        self.date_movements_at(step, first, report.event.as_ref(), time);
        self.originals_in(step, first, self.clock.last_seq).remove(0)
    }

    /// Reverses a sale, as the other half of a redating. If the latest count already includes the sale, on hand stays unchanged.
    fn take_back_sale(&mut self, step: &mut Step, report: &Report, row: LiveRow, original: &Original) {
        let by = Attribution { code: Some(ReasonCode::Matched), ..report.by() };
        if self.book_reversal(step, by, &Planned { original, row, reopening: Reopening::Nothing }, None) {
            self.cancel_already_counted(step, by, row, -original.delta, original.time());
        }
    }
}

/// Whether the sale at the payment is subtracted from a count, because its sender had not seen it.
fn subtracts_sale(count: CountTime, line: &PrepaidLine) -> bool {
    !line.is_dated && matches!(count, CountTime::Seen { seen, .. } if seen < line.paid_seq)
}

/// Whether the sale is subtracted from a count that already lacks the goods, because they had left before it.
fn subtracts_twice(count: CountTime, report: &Report, line: &PrepaidLine) -> bool {
    subtracts_sale(count, line) && report.occurred_at <= Some(count.recorded_utc())
}
