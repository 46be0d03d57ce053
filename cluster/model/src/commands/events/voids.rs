//! A *void* is a store event that cancels another event. It *stands* unless it is voided itself, and an event is booked exactly while no
//! void stands against it, in whatever order they arrive.
//!
//! Voids form a *chain*. If V1 voids sale S, then S is reversed. If V2 then voids V1, S loses its only void and is *reinstated*.

use super::reports::scanned_fact;
use crate::commands::booking::notices::notice_cause;
use crate::commands::booking::originals::irreversible;
use crate::commands::prelude::*;
use crate::commands::reversals::tracking::MATCHED;
use crate::dedup::StoredOutcome;
use crate::tables::recent::events::{EventKind, MAX_VOID_CHAIN, Report};
use crate::types::stores::fact::FactRef;
use crate::wire::key::{event_id, reversal_id};
use crate::{
    Conflict, DeadLetterId, Event, EventId, FactCause, FactKind, Irreversible, ReversalLookup, StoreEvent,
    StoreEventKind,
};

/// The reason of a void that states none.
pub const VOIDED: &str = "voided";

/// The notice for an event that conflicts when it is reinstated. Its sender already has its response, so it cannot raise one itself.
fn reinstated_conflict(letter: DeadLetterId, store: StoreId, seq: Seq) -> Notice {
    let reason = format!(
        "reinstated_conflict: the event at ledger record {seq} is no longer voided, and its document does not cover it"
    );
    let body = format!(r#"{{"notice":"reinstated_conflict","seq":{seq}}}"#);
    let reason = Reason::new(reason).expect("the text is a valid reason");
    Notice::raise(letter, store, notice_cause("reinstated_conflict"), reason, body)
}

impl Inventory {
    /// Applies `void` to the event `voided`, and reverses or reinstates the event at the end of the chain. Returns a conflict if that
    /// leaves an order with more units returned than fulfilled.
    pub(super) fn void(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        void: &StoreEvent,
        voided: &EventId,
    ) -> Result<Option<Conflict>, Refusal> {
        if !self.rules().pending_matches {
            return self.void_permanently(step, by, void, voided);
        }
        let void_id = event_id(&void.store, &void.event.id);
        let id = event_id(&void.store, voided);
        let chain = Vec::from_iter(self.recent.chain(id));
        // Refuse a void that would close a cycle, or make the chain too long.
        if chain.contains(&void_id) || chain.len() > MAX_VOID_CHAIN {
            return Err(irreversible(Irreversible::Kind));
        }
        let mut report = self.report_of_event(by, void, false)?;
        let default_reason = Reason::new(VOIDED).ok();
        let reason = by.reason.or(default_reason.as_ref());
        let by = Attribution { reason, code: Some(ReasonCode::Voided), ..by };
        // Along the chain, events alternately gain and lose a void. Stop at the first that does not flip between standing and voided.
        let mut changed = Vec::<(u128, TrackedEvent)>::new();
        let mut document = None;
        for (id, gains_void) in chain.into_iter().zip([true, false].into_iter().cycle()) {
            let mut event = match self.recent.events().get(id) {
                Some(event) => event.clone(),
                None if gains_void => {
                    let name = changed.last().map_or(Some(voided), |(_, last)| last.voided_id.as_ref());
                    self.start_tracking(step, by, void, id, name)?
                }
                None => return Err(irreversible(Irreversible::TooOld)),
            };
            event.voids =
                if gains_void { event.voids.saturating_add(1) } else { event.voids.saturating_sub(1) };
            // An event flips when it gains its first void or loses its last. Only one that has arrived and is no void has a booking.
            let flips = event.voids == u32::from(gains_void);
            if flips && event.voided_event().is_none() && !event.is_awaited() {
                document = event.document();
                if gains_void {
                    self.take_back_event(step, by, void, id, event)?;
                } else {
                    self.reinstate(step, void, id, event)?;
                }
                break;
            }
            changed
                .push((id, TrackedEvent { is_pending: false, is_settled: event.report.is_some(), ..event }));
            if !flips {
                break;
            }
        }
        for (id, event) in changed {
            if event.store().is_none() {
                // The event has not arrived yet, so only the void identifies the store that owns the record.
                let owner = self.store_as_owner(&void.store);
                self.recent_mut().events().set_for(owner, id, event);
            } else {
                self.track_event(step, id, event);
            }
        }
        // Settle explicitly, because voiding an immediate order's hand-over frees its units without writing a record.
        if let Some(document) = document {
            self.settle_document(step, document);
        }
        // Track the void itself. It stays pending while it leaves its order with more units returned than fulfilled.
        let order = if let Some(ArchiveId::Order(order)) = document { Some(order) } else { None };
        let order = order.filter(|&order| self.has_early_returns(order));
        report.what = EventKind::Void(id, order);
        let event = TrackedEvent {
            report: Some(report),
            voided_id: Some(voided.clone()),
            is_pending: order.is_some(),
            ..TrackedEvent::default()
        };
        self.track_event(step, void_id, event);
        Ok(order.map(|_| Conflict::VoidedAfterReturn))
    }

    /// Returns the movements of the voided event `id`. If it has not arrived, records its id as voided and returns `None`.
    pub(crate) fn voided_originals(
        &mut self,
        step: &Step,
        void: &StoreEvent,
        id: u128,
    ) -> Result<Option<Vec<Original>>, Refusal> {
        let Some(record) = self.known_event(step, id) else {
            self.remember_event(id, 0, StoredOutcome::voided());
            return Ok(None);
        };
        match (step.voided.get(&id), &void.lookup) {
            // The event wrote no record. Otherwise its movements come from this log entry, or from the leader's look-up.
            _ if record.outcome.records().1 == Seq(0) => Ok(Some(Vec::new())),
            (Some(Some(originals)), _)
            | (_, Some(ReversalLookup::Found(originals) | ReversalLookup::Tagged(originals))) => {
                Ok(Some(originals.clone()))
            }
            (_, Some(ReversalLookup::OutOfReach)) => Err(irreversible(Irreversible::TooOld)),
            (_, Some(ReversalLookup::NotYet | ReversalLookup::Absent(_)) | None) => Err(Refusal::StaleLookup),
        }
    }

    /// Builds the tracked record of an event that gets its first void, from its filed report or from the leader's ledger look-up.
    fn start_tracking(
        &mut self,
        step: &Step,
        by: Attribution<'_>,
        void: &StoreEvent,
        id: u128,
        voided: Option<&EventId>,
    ) -> Result<TrackedEvent, Refusal> {
        if let Some(filed) = self.filed_event(step, &void.store, id)? {
            return Ok(filed);
        }
        // If the chain has grown since the leader's look-ups, they have missed its end.
        let is_direct = matches!(&void.kind, StoreEventKind::Void { event } if Some(event) == voided);
        let last = self.known_event(step, id).map(|known| known.outcome.records().1);
        let has_missed = match &void.lookup {
            Some(ReversalLookup::Tagged(found)) => found.is_empty(),
            Some(ReversalLookup::Absent(end)) => *end != id,
            _ => false,
        };
        if has_missed && !is_direct && last != Some(Seq(0)) {
            return Err(Refusal::StaleLookup);
        }
        // It may be an early void that is no longer tracked, whose event would then stay voided unnoticed.
        if self.known_event(step, id).is_some_and(|known| known.outcome == StoredOutcome::wrote(Seq(0))) {
            return Err(irreversible(Irreversible::TooOld));
        }
        let Some(mut booked) = self.voided_originals(step, void, id)? else {
            return Ok(TrackedEvent::default());
        };
        for original in &mut booked {
            let marker = self.known_event(step, reversal_id(original.seq));
            // A match has booked these goods again, and without the event's record the new movements cannot be found.
            if marker.as_ref().is_some_and(|marker| marker.fingerprint == MATCHED) {
                return Err(irreversible(Irreversible::TooOld));
            }
            original.is_reversed |= marker.is_some();
        }
        let is_standing = booked.iter().any(|original| !original.is_reversed);
        let report = if is_standing {
            voided.and_then(|event| Report::of_originals(event, by.actor, &booked))
        } else {
            // Nothing is left to book again, so an empty sale stands in for the report.
            Some(Report::new(&void.store, None, by, EventKind::Sale(None)))
        };
        Ok(TrackedEvent { report, booked, ..TrackedEvent::default() }
            .with_first_booking(last.unwrap_or_default()))
    }

    /// Reverses an event that has got its first standing void. A count is withdrawn with the correction that the leader has computed.
    fn take_back_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        void: &StoreEvent,
        id: u128,
        mut event: TrackedEvent,
    ) -> Result<(), Refusal> {
        debug_assert_eq!(event.voids, 1, "only the first void takes an event back");
        if let [count @ Original { kind: MovementKind::Counted, is_reversed: false, .. }] =
            &mut event.booked[..]
        {
            self.row_of_original(count)?;
            let found = match &void.lookup {
                Some(ReversalLookup::Tagged(found)) => found.iter().find(|it| it.seq == count.seq),
                Some(ReversalLookup::OutOfReach) => return Err(irreversible(Irreversible::TooOld)),
                _ => None,
            };
            let (found, withdrawal) =
                found.and_then(|it| Some((it, it.withdrawal.as_ref()?))).ok_or(Refusal::StaleLookup)?;
            self.withdraw_count(step, by, found, withdrawal, 0)?;
            step.change_last_movement(|movement| {
                movement.set_fact(FactCause::new(Some(void.event.id.clone()), None, None, None));
            });
            count.is_reversed = true;
        }
        self.unfile_event(step, (by, &void.event.id), id, &mut event)
    }

    /// Books an event whose last void has been voided.
    fn reinstate(
        &mut self,
        step: &mut Step,
        void: &StoreEvent,
        id: u128,
        mut event: TrackedEvent,
    ) -> Result<(), Refusal> {
        let report = event.report.as_ref().ok_or(irreversible(Irreversible::TooOld))?;
        if let EventKind::Count { ref item, counted, as_of_seq, .. } = report.what {
            let by = report.by();
            let first = step.records.len();
            self.check_lookup_row(&report.store, item, void.count_lookup)?;
            let occurred_at = report.occurred_at.unwrap_or(void.event.occurred_at);
            let named = report.event.clone().map(|id| Event { id, occurred_at });
            let fact = FactRef {
                occurred_at: report.occurred_at,
                event: named.as_ref(),
                ..scanned_fact(void, item, FactKind::Count { counted, as_of_seq })
            };
            let may_match = false;
            self.report_fact(step, by, &fact, may_match)?;
            event.booked = self.originals_in(step, first, self.clock.last_seq);
        } else if !report.goods.is_empty() {
            self.check_report(report)?;
            let store = report.store.clone();
            let letter = event.reinstated_notice();
            if let Some(letter) = self.book_again(step, id, event).and(letter) {
                step.notices.push(reinstated_conflict(letter, store, self.clock.last_seq));
            }
            return Ok(());
        }
        self.track_event(step, id, event);
        Ok(())
    }

    /// Stores, without booking it, the `report` of an event that arrives after its void, in case that void is voided later. If the event is
    /// itself a void, `voided_id` is the event that it names.
    pub(crate) fn set_aside(
        &mut self,
        id: u128,
        mut report: Report,
        voided_id: Option<EventId>,
    ) -> Result<(), Refusal> {
        self.check_hold_limits(report.goods.len(), None)?;
        if let Some(event) = self.recent.events().get(id) {
            report.occurred_at = report.occurred_at.min(Some(self.clock.utc().0));
            let event = TrackedEvent { report: Some(report), voided_id, ..event.clone() };
            self.recent_mut().events().set(id, event);
        }
        Ok(())
    }

    /// Saves the movements of a newly booked event if a void needs them: either a void later in the same log entry, for which the leader
    /// could not look them up, or a void that arrived before the event and was itself voided.
    pub(crate) fn note_booked_event(
        &mut self,
        step: &mut Step,
        id: u128,
        (first, last): (usize, Seq),
        (event, actor): (&EventId, Option<&Actor>),
    ) {
        if step.voided.contains_key(&id) {
            step.voided.insert(id, Some(self.originals_in(step, first, last)));
        }
        if self.recent.events().get(id).is_some_and(TrackedEvent::is_awaited) {
            let booked = self.originals_in(step, first, last);
            let report = Report::of_originals(event, actor, &booked);
            let tracked = TrackedEvent { report, booked, ..TrackedEvent::default() };
            self.track_event(step, id, tracked.with_first_booking(last));
        }
    }
}
