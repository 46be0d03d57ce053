//! The hand-over of an immediate order, whose payment has taken the goods off the books already.
//!
//! It moves nothing, unless it occurred before the payment was reported. A count in between has then missed the goods, so the sale
//! moves back to the time of the hand-over.

use std::collections::BTreeMap;

use super::reopening::Reopening;
use super::reversal::Planned;
use crate::inventory::commands::booking::live_row::LiveRow;
use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::op::lines::MergedLine;
use crate::inventory::state::Inventory;
use crate::inventory::tables::followed::{Followed, Happening, Report};
use crate::inventory::tables::recent::Topic;
use crate::inventory::tables::rows::signed;
use crate::types::ledger::reversal::TaggedOriginal;
use crate::{Cause, MovementKind, Original, ReasonCode, Seq, UtcMillis};

impl Inventory {
    /// Returns [`Followed::handed_over`] for the covered `units` of `lines`.
    pub(crate) fn date_prepaid(
        &mut self,
        step: &mut Step,
        report: &Report,
        order: u32,
        (lines, units): (&[MergedLine<'_>], &[u64]),
        has_waited: bool,
    ) -> Vec<(u32, u64, Option<Original>)> {
        let hold = self.holds.get(self.hold_of(order));
        // The payment has sold the lines in turn, and nothing has changed the hold since.
        let sold = Vec::from_iter(hold.lines.iter().filter(|line| line.confirmed > 0).map(|line| line.row));
        let sales = BTreeMap::from_iter(sold.into_iter().rev().zip((0..=hold.last_seq).rev().map(Seq)));
        let times = report
            .occurred_at
            .zip(self.paid_at(order))
            .filter(|(left, paid)| left < paid || (has_waited && left == paid));
        let mut handed_over = Vec::new();
        for (MergedLine { line, .. }, &qty) in lines.iter().zip(units).filter(|(_, qty)| **qty > 0) {
            let slot = self.row_slot(&line.store, &line.item).expect("the order covers the line");
            let can_move = self.rows.get(slot).sold.get() >= qty && self.can_redate(slot, qty);
            let sale =
                times.zip(self.live_row(slot).filter(|_| can_move)).map(|((left_at, paid_at), row)| {
                    let sale = self.sell_at(step, report, row, qty, left_at);
                    let mut at_payment = Original {
                        seq: sales[&slot],
                        kind: MovementKind::Confirmed,
                        committed_at: paid_at,
                        occurred_at: self.recent.time(&Topic::Payment(self.orders.get(order).id)),
                        ..sale.clone()
                    };
                    at_payment.tagged.is_sale_on_books = true;
                    self.take_back_sale(step, report, row, &at_payment);
                    sale
                });
            handed_over.push((
                slot,
                qty,
                sale.map(|sale| Original { tagged: TaggedOriginal::default(), ..sale }),
            ));
        }
        handed_over
    }

    /// Undoes [`Self::date_prepaid`].
    pub(crate) fn undate_prepaid(&mut self, step: &mut Step, event: &mut Followed) {
        let Some(report @ Report { what: Happening::Sale(Some(order)), .. }) = &event.report else { return };
        let paid_at = self.orders.find(*order).and_then(|ix| self.paid_at(ix));
        for (slot, qty, sale) in event.handed_over.drain(..) {
            if let Some((sale, paid_at)) = sale.zip(paid_at)
                && let Ok(row) = self.row_of_original(&sale)
                && self.can_redate(slot, qty)
                && !self.is_reversed(step, &sale)
            {
                self.sell_at(step, report, row, qty, paid_at);
                self.take_back_sale(step, report, row, &sale);
            }
        }
    }

    /// Whether a row stays in range even if a count absorbs only one of a sale and its reversal.
    fn can_redate(&self, row: u32, qty: u64) -> bool {
        self.check_bookable(row, MovementKind::Sold, signed(qty)).is_ok()
            && self.check_overflow(row, signed(qty), 0).is_ok()
    }

    fn paid_at(&self, order: u32) -> Option<UtcMillis> {
        let order = self.orders.get(order);
        self.recent.time(&Topic::Payment(order.id)).or(order.extension.as_ref()?.paid_at)
    }

    fn sell_at(
        &mut self,
        step: &mut Step,
        report: &Report,
        row: LiveRow,
        qty: u64,
        time: UtcMillis,
    ) -> Original {
        let first = step.records.len();
        let by = Attribution { code: Some(ReasonCode::Matched), ..report.by() };
        self.book(step, by, row, (MovementKind::Sold, signed(qty), Cause::Row));
        self.date_movements(step, first, report.event.as_ref(), time);
        self.originals_in(step, first, self.clock.last_seq).remove(0)
    }

    fn take_back_sale(&mut self, step: &mut Step, report: &Report, row: LiveRow, original: &Original) {
        let by = Attribution { code: Some(ReasonCode::Matched), ..report.by() };
        if self.book_reversal(step, by, &Planned { original, row, reopening: Reopening::Nothing }, None) {
            self.cancel_counted(step, by, row, -original.delta);
        }
    }
}
