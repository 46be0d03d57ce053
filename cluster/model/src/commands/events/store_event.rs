//! The command that books a store event. The order, transfer or block that the event names takes as many of its units as it can. The rest
//! are booked as plain movements, and the response reports a conflict.

use super::reports::scanned_fact;
use crate::commands::pairing::events::EventResult;
use crate::commands::prelude::*;
use crate::commands::reversals::documents::plain_movement;
use crate::tables::recent::events::Report;
use crate::tables::recent::keys::DerivedId;
use crate::wire::key::event_id;
use crate::{Booked, Conflict, FactKind, ItemRef, ReversalLookup, StoreEvent, StoreEventKind};

pub struct BookEvent<'a> {
    pub event: &'a StoreEvent,
}

impl<'a> Handler<'a> for BookEvent<'a> {
    fn properties(&self) -> Properties<'a> {
        let target = Target::Store(&self.event.store);
        let base = Properties::new(Role::Stock, target);
        let usual = Properties { allows_floor_role: true, sequel: Sequel::Reconciled, ..base };
        let properties = match self.event.kind {
            StoreEventKind::Scan { kind, .. } => Properties {
                needs_lookup: matches!(kind, FactKind::Count { .. }),
                ..super::fact_properties(target, kind)
            },
            StoreEventKind::Void { .. } => Properties { needs_lookup: true, allows_till_role: true, ..usual },
            StoreEventKind::Return { .. } => Properties { allows_till_role: true, ..usual },
            StoreEventKind::Waste { .. } => Properties { corrected_rows: 1, ..usual },
            // The floor writes goods off as waste, which the report shows as a loss.
            StoreEventKind::Adjustment { .. } => {
                Properties { corrected_rows: 1, allows_floor_role: false, ..usual }
            }
            StoreEventKind::Fulfillment { .. }
            | StoreEventKind::Receipt { .. }
            | StoreEventKind::Substitution { .. }
            | StoreEventKind::TakeBack { .. } => usual,
        };
        Properties { idempotent: true, ..properties }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.event.event.id.as_str());
        for (named, _) in self.event.items() {
            if let ItemRef::Id(item) = named {
                visit(item.as_str());
            }
        }
        if let StoreEventKind::Substitution { replaced: (item, _), .. } = &self.event.kind {
            visit(item.as_str());
        }
        if let StoreEventKind::Void { event } = &self.event.kind {
            visit(event.as_str());
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let once = Work { movements: 0, ..scale.once() };
        match self.event.kind {
            StoreEventKind::Scan { .. } => once,
            StoreEventKind::Fulfillment { .. } => {
                Work { changes: scale.changes_for(1), is_recorded: true, ..once }
            }
            StoreEventKind::Substitution { .. } => Work { is_recorded: true, ..scale.replacing(1) },
            StoreEventKind::Void { .. } => {
                let originals = ReversalLookup::originals(self.event.lookup.as_ref());
                let is_part =
                    |it: &&Original| matches!(it.kind, MovementKind::Received | MovementKind::WrittenOff);
                let changes = originals.iter().filter(is_part).count() as u64;
                // The event may still be in flight, so that the look-up has not found it.
                let movements = (originals.len() as u64).max(scale.admission.largest_event());
                Work { changes, ..once.plus(scale.reversing(movements)) }
            }
            // The components of a kit are booked one by one.
            StoreEventKind::Return { .. }
            | StoreEventKind::TakeBack { .. }
            | StoreEventKind::Waste { .. }
            | StoreEventKind::Adjustment { .. }
            | StoreEventKind::Receipt { .. } => Work { changes: scale.lines.rows, is_recorded: true, ..once },
        }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let event = self.event;
        state.check_store(&event.store, None)?;
        let by = cx.by.with_note(&event.reason, event.reference.as_ref());
        let before = state.clock.last_seq;
        let mut last = None;
        let conflict = match &event.kind {
            StoreEventKind::Void { event: voided } => state.void(step, by, event, voided)?,
            StoreEventKind::Scan { code, kind } => {
                let (item, kind) = state.resolve_scan(by, event, code, *kind)?;
                // The code may have moved to another item since the leader looked the count up.
                state.check_lookup_row(&event.store, &item, event.count_lookup)?;
                let may_match = true;
                last = state.report_fact(step, by, &scanned_fact(event, &item, kind), may_match)?.last;
                let is_tracked =
                    || state.recent.events().get(event_id(&event.store, &event.event.id)).is_some();
                // A scan that has left no trace has only untracked goods.
                if last.is_none() && state.clock.last_seq == before && !is_tracked() {
                    return Ok(acknowledged());
                }
                None
            }
            StoreEventKind::Substitution { order, replaced: (item, qty), .. } => {
                let report = state.report_of_event(by, event, false)?;
                let item = state.stocked_as(&event.store, item);
                let replaced = Line { store: event.store.clone(), item, qty: *qty };
                state.substitute(step, &report, *order, &replaced).is_none().then_some(Conflict::ExceedsOrder)
            }
            _ => {
                let report = state.report_of_event(by, event, false)?;
                let is_untracked = report.goods.is_empty() && event.items().next().is_some();
                if is_untracked {
                    return Ok(acknowledged());
                }
                let is_kit = report.goods.len() > event.items().count();
                let result = state.book_new_report(step, report)?;
                last = result.last;
                if is_kit {
                    state.mark_end_of_kit(step, before, last);
                }
                result.conflict
            }
        };
        // A `last` of 0 means that the event has booked nothing itself, so any new records belong to other reports.
        let first_seq =
            if state.clock.last_seq > before && last != Some(Seq(0)) { before.next() } else { Seq(0) };
        Ok(Success { last, ..Success::applied(Outcome::Booked(Booked { first_seq, conflict })) })
    }
}

impl Inventory {
    /// Validates and books a report that has just arrived.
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

    /// Refuses items that no store has ever had, unless a fact may create their row, and goods that would take a total beyond its limit.
    pub(super) fn check_report(&self, report: &Report) -> Result<(), Refusal> {
        let lines = self.resolve_kits_and_aliases(report.lines())?;
        let merged = merge_lines(&lines)?;
        let is_unknown = |MergedLine { line, .. }: &&MergedLine<'_>| {
            self.items.find(line.item.as_str()).is_none() && !self.fact_creates_row(&line.store, &line.item)
        };
        let rows = Vec::from_iter(merged.iter().filter(is_unknown).map(MergedLine::key));
        if !rows.is_empty() {
            return Err(Refusal::UnknownItem { rows, omitted: 0 });
        }
        merged.iter().try_for_each(|MergedLine { line, qty }| {
            let (kind, qty, _) = plain_movement(&report.what, *qty);
            self.find_row(&line.store, &line.item).map_or(Ok(()), |ix| self.check_bookable(ix, kind, qty))
        })
    }
}

/// The result of an event that has only untracked goods. It is not `Booked`, because a later void would mistake a booking without records
/// for a void that arrived before its event.
fn acknowledged() -> Success {
    Success::applied(OutcomeRef::Ticked)
}
