//! Books a store's report of goods. Its document takes as many of the units as it can, and the rest are booked without it.

use super::documents::Cover;
use super::reports::scanned_fact;
use crate::inventory::commands::booking::step::{Attribution, RowName, Step};
use crate::inventory::commands::booking::success::{Decision, OutcomeRef, Success};
use crate::inventory::commands::op::lines::{MergedLine, merge, part_of};
use crate::inventory::state::Inventory;
use crate::inventory::tables::followed::{Followed, Happening, Report};
use crate::inventory::tables::recent::Topic;
use crate::inventory::tables::rows::signed;
use crate::types::commands::key::event_id;
use crate::types::ledger::reversal::Document;
use crate::{
    Booked, Cause, Conflict, CountLookup, FactCause, ItemId, Line, MovementKind, Outcome, Reason,
    ReceiptKind, Refusal, Seq, StoreEvent, StoreEventKind, StoreId,
};

/// The reason of a waste event that states none.
const WASTE: &str = "waste";

impl Inventory {
    pub(crate) fn apply_store_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        event: &StoreEvent,
    ) -> Decision {
        let before = self.clock.last_seq;
        let conflict = match &event.kind {
            StoreEventKind::Void { event: voided } => self.void(step, by, event, voided)?,
            StoreEventKind::Scan { code, kind } => {
                let (item, kind) = self.resolve_scan(event, code, *kind)?;
                // The code may have moved to another item since the leader looked the count up.
                self.check_lookup_row(&event.store, &item, event.count_lookup)?;
                self.report_fact(step, by, &scanned_fact(event, &item, kind), true)?;
                if self.clock.last_seq == before
                    && self.recent.event(event_id(&event.store, &event.event.id)).is_none()
                {
                    return Ok(acknowledged());
                }
                None
            }
            StoreEventKind::Substitution { order, replaced: (item, qty), .. } => {
                let report = self.report_of_event(by, event, false)?;
                let replaced =
                    Line { store: event.store.clone(), item: self.stocked_as(&event.store, item), qty: *qty };
                self.substitute(step, &report, *order, &replaced).is_none().then_some(Conflict::ExceedsOrder)
            }
            _ => {
                let report = self.report_of_event(by, event, false)?;
                if report.goods.is_empty() && event.items().next().is_some() {
                    return Ok(acknowledged());
                }
                let is_kit = report.goods.len() > event.items().count();
                let conflict = self.book_and_follow(step, report)?;
                if is_kit && self.clock.last_seq > before {
                    self.tag_last(step, |tagged| tagged.ends_kit = true);
                }
                conflict
            }
        };
        let first_seq = if self.clock.last_seq > before { before.next() } else { Seq(0) };
        Ok(Success::applied(Outcome::Booked(Booked { first_seq, conflict })))
    }

    pub(crate) fn check_lookup_row(
        &self,
        store: &StoreId,
        item: &ItemId,
        lookup: Option<CountLookup>,
    ) -> Result<(), Refusal> {
        let row_number =
            self.find_row(store, &self.stocked_as(store, item)).map(|ix| self.rows.get(ix).number.get());
        if matches!(lookup, Some(CountLookup::Past(past)) if past.row_number != row_number) {
            Err(Refusal::StaleLookup)
        } else {
            Ok(())
        }
    }

    /// Books a new report, and follows it if its booking may have to change.
    pub(crate) fn book_and_follow(
        &mut self,
        step: &mut Step,
        report: Report,
    ) -> Result<Option<Conflict>, Refusal> {
        let lines = report.lines();
        self.check_hold_limits(merge(&lines)?.len(), None)?;
        self.check_report(&report)?;
        let unnamed = Topic::Movement(self.clock.last_seq.next());
        let id = report.event.as_ref().map_or_else(|| unnamed.id(), |event| event_id(&report.store, event));
        let (event, conflict) = self.book_report(step, report, false)?;
        if self.rules().pending_matches
            && (event.is_pending
                || !event.handed_over.is_empty()
                || event.pairing_order().is_some()
                || self.recent.event(id).is_some())
        {
            self.follow(step, id, event.first_booked_until(self.clock.last_seq));
            self.prefer_first_return(step, id);
        }
        Ok(conflict)
    }

    /// Refuses unknown items, and goods that would take a total of their row beyond the limit.
    pub(crate) fn check_report(&self, report: &Report) -> Result<(), Refusal> {
        let lines = self.without_kits(report.lines())?;
        let merged = merge(&lines)?;
        self.check_items_are_known(&merged)?;
        merged.iter().try_for_each(|MergedLine { line, qty }| {
            let (kind, qty, _) = plain_movement(&report.what, *qty);
            self.find_row(&line.store, &line.item).map_or(Ok(()), |ix| self.check_bookable(ix, kind, qty))
        })
    }

    /// Books a report that has passed [`Self::check_report`]. `has_waited` tells that it arrived before the current command.
    pub(crate) fn book_report(
        &mut self,
        step: &mut Step,
        mut report: Report,
        has_waited: bool,
    ) -> Result<(Followed, Option<Conflict>), Refusal> {
        // An item may have been merged while the report waited.
        report.goods.iter_mut().for_each(|(item, _)| *item = self.stocked_as(&report.store, item));
        let ((lines, paired), first, (now, _)) =
            (self.without_paired(&report), step.records.len(), self.clock.utc());
        let merged = if lines.is_empty() && !paired.is_empty() { Default::default() } else { merge(&lines)? };
        let cover = match self.cover(step, &report, &merged) {
            // Its goods have been taken back for this, and must be booked.
            Err(_) if has_waited => Cover::default(),
            cover => cover?,
        };
        let covered = cover.units.iter().chain(std::iter::repeat(&0));
        let rest = self.without_kits(
            merged.iter().zip(covered).filter_map(|(it, units)| part_of(it.line, it.qty - units)).collect(),
        )?;
        let waste = matches!(report.what, Happening::Waste(_)).then(|| Reason::new(WASTE).ok()).flatten();
        for Line { store, item, qty } in &rest {
            let (by, row) = (report.by(), self.row_or_create(step, report.by(), RowName { store, item }));
            self.book(
                step,
                Attribution { reason: by.reason.or(waste.as_ref()), ..by },
                row,
                plain_movement(&report.what, qty.get()),
            );
        }
        if let Some(occurred_at) = report.occurred_at {
            // A time that was accepted once stands, even if UTC has stepped back since.
            let accepted = Some(occurred_at).filter(|time| has_waited || *time <= now);
            self.date_movements_at(step, first, report.event.as_ref(), accepted);
            self.note_occurrence(step, first, occurred_at.min(now));
        }
        let mut event = Followed { paired, ..Followed::default() };
        let conflict =
            cover.conflict.filter(|conflict| !rest.is_empty() || *conflict == Conflict::SoldAtPayment);
        if self.rules().pending_matches {
            report.occurred_at = Some(report.occurred_at.map_or(now, |time| time.min(now)));
            event.booked = self.originals_in(step, first, self.clock.last_seq);
            if let Some(order) = cover.prepaid {
                event.handed_over =
                    self.date_prepaid(step, &report, order, (&merged, &cover.units), has_waited);
            }
            let may_match = report.what == Happening::Delivery(None) && report.reference.is_some();
            // What a delivery could not take waits for that delivery, and not for the next with its reference.
            if may_match
                && merged.len() == 1
                && let Some(Document::Transfer(id)) = event.booked[0].document
            {
                report.what = Happening::Delivery(Some(id));
            }
            event.is_pending = !rest.is_empty() && (may_match || conflict.is_some());
            event.is_settled = rest.is_empty();
            event.report = Some(report);
        }
        Ok((event, conflict))
    }
}

/// The result of an event that has only untracked goods. A booking without records would look like an early void to its own void.
fn acknowledged() -> Success {
    Success::applied(OutcomeRef::Ticked)
}

/// The movement for units that no document covers.
fn plain_movement(what: &Happening, qty: u64) -> (MovementKind, i64, Cause) {
    let receipt = |kind| {
        (MovementKind::Received, signed(qty), Cause::Fact(FactCause::new(None, None, Some(kind), None)))
    };
    match what {
        Happening::Sale(_) => (MovementKind::Sold, signed(qty), Cause::Row),
        Happening::Delivery(_) => receipt(ReceiptKind::Delivery),
        Happening::Return(_) => receipt(ReceiptKind::Return),
        Happening::Waste(_) | Happening::Count { .. } | Happening::Void(..) => {
            (MovementKind::Adjusted, -signed(qty), Cause::Row)
        }
    }
}
