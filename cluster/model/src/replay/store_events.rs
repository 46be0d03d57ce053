//! How model versions 7 and 8 book a store's report of goods.
//!
//! A report is *tracked* while its booking may still change. Its *document* is the order, transfer or block that it names. Units are
//! *covered* if the document accepts them, and *paired* if another reporter has already booked them.

use super::documents::Cover;
use crate::Conflict;
use crate::commands::booking::lines::part_of;
use crate::commands::prelude::*;
use crate::commands::reversals::documents::{WASTE, plain_movement};
use crate::tables::recent::events::{EventKind, Report};
use crate::tables::recent::keys::DerivedId;
use crate::types::ledger::reversal::Document;
use crate::wire::key::event_id;

impl Inventory {
    /// Books a new report, and tracks it if its booking may have to change. Model version 7 never revises a booking, so it tracks nothing.
    pub(crate) fn book_and_track(
        &mut self,
        step: &mut Step,
        report: Report,
    ) -> Result<Option<Conflict>, Refusal> {
        self.check_new_report(&report)?;
        let has_waited = false;
        if !self.rules().pending_matches {
            return Ok(self.book_report(step, report, has_waited)?.1);
        }
        let unnamed = DerivedId::FirstMovement(self.clock.last_seq.next());
        let id = report.event.as_ref().map_or_else(|| unnamed.get(), |event| event_id(&report.store, event));
        let (event, conflict) = self.book_report(step, report, has_waited)?;
        let may_change = event.is_pending || !event.handed_over.is_empty() || event.pairing_order().is_some();
        if may_change || self.recent.events().get(id).is_some() {
            self.track_event(step, id, event.with_first_booking(self.clock.last_seq));
            self.prefer_first_return(step, id);
        }
        Ok(conflict)
    }

    /// Books a tracked event again after its booking was reversed, and returns its conflict.
    pub(crate) fn book_tracked_again(
        &mut self,
        step: &mut Step,
        id: u128,
        event: TrackedEvent,
    ) -> Option<Conflict> {
        let has_waited = true;
        let (booked, conflict) =
            self.book_report(step, event.report?, has_waited).expect("the report has been checked");
        self.track_event(step, id, TrackedEvent { first_booked: event.first_booked, ..booked });
        conflict
    }

    /// Books a validated report: skips its paired units, lets its document cover what it can, and books the rest as plain movements.
    /// Returns the event to track and its conflict. `has_waited` means that the report arrived before the current command.
    fn book_report(
        &mut self,
        step: &mut Step,
        mut report: Report,
        has_waited: bool,
    ) -> Result<(TrackedEvent, Option<Conflict>), Refusal> {
        // An item may have been merged while the report waited.
        report.goods.iter_mut().for_each(|(item, _)| *item = self.stocked_as(&report.store, item));
        let (lines, paired) = self.without_paired(&report);
        let first = step.records.len();
        let (now, _) = self.clock.utc();
        let merged =
            if lines.is_empty() && !paired.is_empty() { Default::default() } else { merge_lines(&lines)? };
        let cover = match self.cover(step, &report, &merged) {
            // The earlier booking has already been reversed, so the goods must be booked even if the document refuses them.
            Err(_) if has_waited => Cover::default(),
            cover => cover?,
        };
        let covered = cover.units.iter().chain(std::iter::repeat(&0));
        let rest = self.resolve_kits_and_aliases(
            merged.iter().zip(covered).filter_map(|(it, units)| part_of(it.line, it.qty - units)).collect(),
        )?;
        let waste = matches!(report.what, EventKind::Waste(_)).then(|| Reason::new(WASTE).ok()).flatten();
        for Line { store, item, qty } in &rest {
            let by = Attribution { reason: report.reason.as_ref().or(waste.as_ref()), ..report.by() };
            let row = self.row_or_create(step, report.by(), RowName { store, item });
            self.book(step, by, row, plain_movement(&report.what, qty.get()));
        }
        if let Some(occurred_at) = report.occurred_at {
            // A time that was accepted once stands, even if UTC has stepped back since.
            let accepted = Some(occurred_at).filter(|time| has_waited || *time <= now);
            self.date_movements_at(step, first, report.event.as_ref(), accepted);
            self.note_occurrence(step, first, occurred_at.min(now));
        }
        // Describe the booking for the tracker. `SoldAtPayment` is a conflict even if every unit is covered.
        let mut event = TrackedEvent { paired, ..TrackedEvent::default() };
        let conflict =
            cover.conflict.filter(|conflict| !rest.is_empty() || *conflict == Conflict::SoldAtPayment);
        if self.rules().pending_matches {
            report.occurred_at = Some(report.occurred_at.map_or(now, |time| time.min(now)));
            event.booked = self.originals_in(step, first, self.clock.last_seq);
            if let Some(order) = cover.prepaid {
                event.handed_over =
                    self.date_prepaid(step, &report, order, (&merged, &cover.units), has_waited);
            }
            let may_match = report.what == EventKind::Delivery(None) && report.reference.is_some();
            // What a delivery could not take waits for that delivery, and not for the next with its reference.
            if may_match
                && merged.len() == 1
                && let Some(Document::Transfer(id)) = event.booked[0].document
            {
                report.what = EventKind::Delivery(Some(id));
            }
            event.is_pending = !rest.is_empty() && (may_match || conflict.is_some());
            event.is_settled = rest.is_empty();
            event.report = Some(report);
        }
        Ok((event, conflict))
    }
}
