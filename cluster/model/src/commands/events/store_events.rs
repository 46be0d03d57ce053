//! Books a store's report of goods. Its document takes as many of the units as it can, and the rest are booked without it.

use super::reports::scanned_fact;
use crate::commands::booking::lines::{MergedLine, merge_lines};
use crate::commands::pairing::events::EventResult;
use crate::commands::reversals::documents::plain_movement;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::recent::events::Report;
use crate::tables::recent::keys::DerivedId;
use crate::wire::key::event_id;
use crate::{Booked, Conflict, Inventory, Line, Outcome, Refusal, RowKey, Seq, StoreEvent, StoreEventKind};

impl Inventory {
    pub(crate) fn apply_store_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        event: &StoreEvent,
    ) -> Decision {
        let before = self.clock.last_seq;
        let mut last = None;
        let conflict = match &event.kind {
            StoreEventKind::Void { event: voided } => self.void(step, by, event, voided)?,
            StoreEventKind::Scan { code, kind } => {
                let (item, kind) = self.resolve_scan(by, event, code, *kind)?;
                // The code may have moved to another item since the leader looked the count up.
                self.check_lookup_row(&event.store, &item, event.count_lookup)?;
                last = self.report_fact(step, by, &scanned_fact(event, &item, kind), true)?.last;
                if last.is_none()
                    && self.clock.last_seq == before
                    && self.recent.events().get(event_id(&event.store, &event.event.id)).is_none()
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
                let result = self.book_new_report(step, report)?;
                last = result.last;
                if is_kit
                    && last.is_none_or(|last| last == self.clock.last_seq)
                    && self.clock.last_seq > before
                {
                    self.tag_last(step, |tagged| tagged.ends_kit = true);
                }
                result.conflict
            }
        };
        let first_seq =
            if self.clock.last_seq > before && last != Some(Seq(0)) { before.next() } else { Seq(0) };
        Ok(Success { last, ..Success::applied(Outcome::Booked(Booked { first_seq, conflict })) })
    }

    pub(super) fn book_new_report(
        &mut self,
        step: &mut Step,
        report: Report,
    ) -> Result<EventResult, Refusal> {
        if !self.rules().filed_reports {
            return Ok(EventResult { conflict: self.book_and_track(step, report)?, last: None });
        }
        self.check_new_report(&report)?;
        let id = match &report.event {
            Some(event) => event_id(&report.store, event),
            // A paired report writes no ledger record from which an id could derive.
            None => DerivedId::Unnamed(self.next_number()).get(),
        };
        self.file_event(step, id, report, None)
    }

    pub(crate) fn check_new_report(&self, report: &Report) -> Result<(), Refusal> {
        self.check_hold_limits(merge_lines(&report.lines())?.len(), None)?;
        self.check_report(report)
    }

    /// Refuses unknown items, and goods that would take a total of their row beyond the limit.
    pub(super) fn check_report(&self, report: &Report) -> Result<(), Refusal> {
        let lines = self.without_kits(report.lines())?;
        let merged = merge_lines(&lines)?;
        self.check_items_are_known(&merged)?;
        merged.iter().try_for_each(|MergedLine { line, qty }| {
            let (kind, qty, _) = plain_movement(&report.what, *qty);
            self.find_row(&line.store, &line.item).map_or(Ok(()), |ix| self.check_bookable(ix, kind, qty))
        })
    }

    /// Refuses the lines of items that no store has ever had, unless the catalog vouches for them.
    fn check_items_are_known(&self, lines: &[MergedLine<'_>]) -> Result<(), Refusal> {
        let unknown = lines.iter().filter(|merged| {
            self.items.find(merged.line.item.as_str()).is_none()
                && !self.fact_creates_row(&merged.line.store, &merged.line.item)
        });
        let rows: Vec<RowKey> = unknown.map(MergedLine::key).collect();
        if rows.is_empty() { Ok(()) } else { Err(Refusal::UnknownItem { rows, omitted: 0 }) }
    }
}

/// The result of an event that has only untracked goods. A booking without records would look like an early void to its own void.
fn acknowledged() -> Success {
    Success::applied(OutcomeRef::Ticked)
}
