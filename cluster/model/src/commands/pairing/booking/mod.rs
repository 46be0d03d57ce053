//! Books each filed report's *share*: its units that no earlier report accounts for. When a share changes, the report's old movements are
//! reversed and new ones are booked. Both are dated at the time of the report, so that counts in between stay correct.

mod cover;
pub mod deliveries;
pub mod moved;
mod orders;
mod unannounced;

use super::file::{DocumentSlot, OpenFile};
use super::shares::changed_shares;
use crate::EventId;
use crate::commands::booking::units::line_of;
use crate::commands::prelude::*;
use crate::commands::reversals::reopening::Reopening;
use crate::commands::reversals::reversal::{OnReturned, Planned};
use crate::commands::reversals::tracking::{MATCHED, MATCHED_REASON};
use crate::tables::recent::events::EventKind;
use crate::tables::reports::{Act, FiledReport, Share, Shares};
use crate::wire::key::filed_record_id;

/// Why a report's booking is taken back.
#[derive(Clone, Copy)]
pub enum Unbooking<'a> {
    /// Its share has changed.
    Match,
    Void(Attribution<'a>, &'a EventId),
}

impl Inventory {
    /// Changes the shares of the reports of `act` to `wanted`. Reverses the changed reports newest first, then books them oldest first.
    fn rebook_reports(&mut self, step: &mut Step, file: &mut OpenFile, act: Act, mut wanted: Vec<Shares>) {
        let document = file.document;
        let is_reversible = |report: &FiledReport| self.check_can_unbook(step, report).is_ok();
        let mut changed = changed_shares(&file.content.reports, act, &mut wanted, &is_reversible);
        changed.sort_by_key(|&position| (file.content.reports[position].occurred_at_ms, position));
        let is_displacing = changed.iter().any(|&position| !file.content.reports[position].booked.is_empty());
        let picks = self.suspend_picks(document, is_displacing && act == Act::HandOver);
        for &position in changed.iter().rev() {
            self.unbook_report(step, document, &mut file.content.reports[position], Unbooking::Match);
        }
        for position in changed {
            let report = &mut file.content.reports[position];
            // The first booking of the command's own report takes the request's time, and supplies the record for the response.
            let incoming = file.incoming.as_mut().filter(|it| it.id == report.id && it.last.is_none());
            let time = incoming.as_ref().map_or(Some(UtcMillis(report.occurred_at_ms)), |it| it.occurred_at);
            let before = self.clock.last_seq;
            report.shares = std::mem::take(&mut wanted[position]);
            let has_waited = incoming.is_none();
            self.book_shares(step, document, report, time, has_waited);
            if let Some(incoming) = incoming.filter(|_| self.clock.last_seq > before) {
                incoming.last = Some(self.clock.last_seq);
            }
        }
        self.resume_picks(step, picks);
    }

    /// Checks that all movements that are booked for `report` can be reversed.
    pub(crate) fn check_can_unbook(&self, step: &Step, report: &FiledReport) -> Result<(), Refusal> {
        reversible_groups(report.act, &report.booked)
            .try_for_each(|originals| self.plan_reversals(step, originals, OnReturned::Reopen).map(drop))
    }

    /// Plans reversals that were validated earlier in this command. Returns `None` if the bookings since then have taken a row's total to
    /// its limit. The movements then stay, and the next count corrects the row.
    pub(crate) fn plan_checked_reversals<'a>(
        &self,
        step: &Step,
        originals: &'a [Original],
    ) -> Option<Vec<Planned<'a>>> {
        let planned = self.plan_reversals(step, originals, OnReturned::Reopen);
        debug_assert!(
            matches!(planned, Ok(_) | Err(Refusal::QuantityOutOfRange { .. })),
            "a checked booking stays reversible: {:?}",
            planned.as_ref().err()
        );
        planned.ok()
    }

    /// Reverses all movements of a report and clears its shares. The report must have passed [`Self::check_can_unbook`].
    pub(crate) fn unbook_report(
        &mut self,
        step: &mut Step,
        document: DocumentSlot,
        report: &mut FiledReport,
        cause: Unbooking<'_>,
    ) {
        let first = step.records.len();
        let mut booked = std::mem::take(&mut report.booked);
        if std::mem::take(&mut report.shares).is_empty() {
            debug_assert!(booked.is_empty(), "only a share has movements");
            return;
        }
        let reason = Reason::new(MATCHED_REASON).ok();
        let (by, void, content) = match cause {
            Unbooking::Void(by, void) => (by, Some(void), 0),
            Unbooking::Match => {
                // Even for an undated report, a count must absorb either both the reversal and the new booking or neither.
                for original in &mut booked {
                    original.occurred_at = Some(UtcMillis(report.occurred_at_ms));
                }
                let code = Some(ReasonCode::Matched);
                (Attribution { reason: reason.as_ref(), code, ..report.by() }, None, MATCHED)
            }
        };
        for originals in reversible_groups(report.act, &booked) {
            let Some(planned) = self.plan_checked_reversals(step, originals) else { continue };
            self.book_reversals(step, by, &planned, void, content);
            // Remove the emptied fulfillment or return, unless a request's retry must still find it under its id.
            match planned.first().map(|it| it.reopening) {
                Some(reopening)
                    if report.part.is_none() && (report.event.is_some() || reopening.reserves()) =>
                {
                    self.remove_emptied_part(reopening);
                }
                Some(Reopening::Fulfillment { order, .. } | Reopening::Return { order, .. }) => {
                    self.keep_request_id(order, report);
                }
                _ => {}
            }
        }
        if matches!(document, DocumentSlot::Order(_)) {
            self.untrack_prepaid(step, report.id);
        }
        if void.is_none() {
            step.link_movements(first);
        }
    }

    /// Books a report's shares at `time`: first on the document, and the rest as plain movements. Lowers each `covered` to what the
    /// document has accepted. `has_waited` means that the report arrived before the current command.
    pub(crate) fn book_shares(
        &mut self,
        step: &mut Step,
        document: DocumentSlot,
        report: &mut FiledReport,
        time: Option<UtcMillis>,
        has_waited: bool,
    ) {
        debug_assert!(report.booked.is_empty(), "the earlier booking has been taken back");
        let first = step.records.len();
        let lines_with = |report: &FiledReport, qty_of: fn(&Share) -> u64| {
            let rows = report.goods.iter().map(row_of);
            Vec::from_iter(rows.filter_map(|row| line_of(&row, qty_of(report.shares.get(&row)?))))
        };
        let covered = self.cover_lines(step, document, report, &lines_with(report, |share| share.covered));
        for (row, share) in &mut report.shares {
            debug_assert!(covered.of(row) <= share.covered, "a document takes at most what it is offered");
            share.covered = covered.of(row);
        }
        let plain_kind = match report.act {
            Act::HandOver => EventKind::Sale(None),
            Act::Return => EventKind::Return(None),
            Act::Receipt => EventKind::Delivery(None),
        };
        let uncovered = lines_with(report, |share| share.units - share.covered);
        self.book_plain(step, report.by(), &plain_kind, uncovered);
        if let DocumentSlot::Transfer(ix) = document {
            self.tag_receipts(step, first, ix);
        }
        self.date_report(step, first, report, time);
        // Only plain movements need a marker, because the others name their document in the ledger.
        for original in report.booked.iter().filter(|it| it.document.is_none()) {
            self.mark_document(filed_record_id(original.seq), document);
        }
        if let DocumentSlot::Order(ix) = document
            && report.act == Act::HandOver
            && !self.orders.get(ix).is_deferred()
        {
            self.date_prepaid_share(step, ix, report, &covered, has_waited);
        }
        step.link_movements(first);
    }

    /// Dates the movements from position `first` on, and records them as the booking of `report`.
    pub(crate) fn date_report(
        &mut self,
        step: &mut Step,
        first: usize,
        report: &mut FiledReport,
        time: Option<UtcMillis>,
    ) {
        if let (Act::Receipt, Some(time)) = (report.act, time) {
            self.date_found_goods(step, first, time);
        }
        self.date_movements_at(step, first, report.event.as_ref(), time);
        if report.is_dated {
            self.note_occurrence(step, first, UtcMillis(report.occurred_at_ms));
        }
        report.booked = self.originals_in(step, first, self.clock.last_seq);
    }
}

/// Splits a booking into groups that are each reversed together. A receipt's movements go one by one, last (the excess) first.
pub(super) fn reversible_groups(act: Act, booked: &[Original]) -> impl Iterator<Item = &[Original]> {
    booked.rchunks(if act == Act::Receipt { 1 } else { usize::MAX })
}
