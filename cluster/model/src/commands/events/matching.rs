//! Pending matches. A fact that arrives before its document is ready books its goods at once, and waits under the document's id.
//!
//! When the document can take its units, one command reverses the booking and repeats it on the document. Both occur at the time of
//! the fact, so on hand stays as it is, and the row's totals and the document end as if the reports had arrived in order.

use std::collections::BTreeSet;

use super::reversal::OnReturned;
use crate::collections::btree::{map_of, set_of};
use crate::commands::booking::notices::Notice;
use crate::commands::op::Op;
use crate::commands::op::subject::Subject;
use crate::commands::pairing::file::DocumentSlot;
use crate::commands::{Attribution, Step};
use crate::tables::recent::Class;
use crate::tables::recent::events::{EventKind, Sender};
use crate::tables::recent::keys::{ReferenceMatch, awaited_keys};
use crate::tables::{IndexKey, RowSlot, TrackedEvent};
use crate::{
    ArchiveId, Cause, Conflict, EventId, Inventory, Movement, MovementKind, OrderId, Original, Reason,
    ReasonCode, Record, Reference, Refusal, Reporter, Seq,
};

/// The most events and lines that wait for one document. They bound the work of the command that settles them. A further event
/// is booked all the same, and its notice stays for a person.
const MAX_WAITING_EVENTS: usize = 256;
const MAX_WAITING_LINES: usize = 2000;

/// What marks a movement as reversed by a match, where a caller's reversal has the hash of its reason.
pub const MATCHED: u64 = 1;
pub const MATCHED_REASON: &str = "matched with its document";

impl Inventory {
    /// Stores an event, and closes its notice if its conflict is over.
    pub(crate) fn track_event(&mut self, step: &mut Step, id: u128, mut event: TrackedEvent) {
        debug_assert!(
            !event.is_pending || (event.report.is_some() && event.voids == 0),
            "only a standing report waits: {event:?}"
        );
        debug_assert!(
            event.voids == 0 || event.standing().next().is_none(),
            "a voided event has nothing booked: {event:?}"
        );
        let has_room = |key| {
            let others = self.recent.events_under(key).filter(|(other, it)| *other != id && it.is_pending);
            let (events, lines) =
                others.fold((0, event.lines()), |(events, lines), (_, it)| (events + 1, lines + it.lines()));
            events == 0 || (events < MAX_WAITING_EVENTS && lines <= MAX_WAITING_LINES)
        };
        let awaited = |report| awaited_keys(report, ReferenceMatch::under(self.rules()));
        event.is_pending = event.is_pending && event.report.iter().flat_map(awaited).all(has_room);
        if event.is_settled {
            step.notices
                .extend(event.notice().into_iter().chain(event.reinstated_notice()).map(Notice::Close));
        }
        self.recent_mut().events().set(id, event);
    }

    /// Books what a command, whose records start at position `first`, has made possible for earlier reports.
    #[inline]
    pub(crate) fn settle_after(&mut self, step: &mut Step, first: usize, op: &Op<'_>, subject: Subject) {
        if !self.rules().filed_reports {
            return self.settle_tracked_after(step, first, op, subject);
        }
        if self.recent.weight(Class::Prepaid) > 0 {
            self.date_missed_goods(step, first);
        }
        match (op, subject) {
            // A report has been reconciled with the others already.
            _ if op.is_report() => {}
            (Op::Ship(shipment), _) => {
                if let Some(ix) =
                    self.transfers.find(shipment.id).filter(|&ix| !self.transfers.get(ix).is_request())
                {
                    self.review_deliveries(step, ix);
                }
            }
            (_, Subject::Order(ix)) => self.review_reports(step, DocumentSlot::Order(ix)),
            (_, Subject::Transfer(ix)) if self.transfers.get(ix).is_request() => {}
            (_, Subject::Transfer(ix)) => self.review_deliveries(step, ix),
            _ if self.recent.has_pending() || matches!(op, Op::Reverse(_) | Op::Action(..)) => {
                for document in changed_documents(step, first) {
                    self.settle_document(step, document);
                }
            }
            _ => {}
        }
    }

    /// Books what a change of a document has made possible for its other reports.
    pub(super) fn settle_document(&mut self, step: &mut Step, document: ArchiveId) {
        if !self.rules().filed_reports {
            return self.settle_tracked_after_void(step, document);
        }
        if let Some(slot) = self.find_document(document) {
            return self.review_reports(step, slot);
        }
        let waiting = self.recent.events_under(IndexKey::document(document));
        let turn = |(id, event): (u128, &TrackedEvent)| {
            event.report.as_ref().map(|it| (it.occurred_at, it.event.clone(), id))
        };
        for (.., id) in set_of(waiting.filter_map(turn)) {
            let first = step.records.len();
            self.settle_event(step, id);
            step.link_movements(first);
        }
    }

    /// Books waiting waste on its block, or a waiting receipt on its delivery.
    pub(crate) fn settle_event(&mut self, step: &mut Step, id: u128) {
        if !self.rules().filed_reports {
            return self.settle_tracked_event(step, id);
        }
        let Some(event @ TrackedEvent { report: Some(report), .. }) = self.recent.events().get(id) else {
            return;
        };
        if let EventKind::Waste(Some(block)) = report.what {
            let Some(block) = self.named_block(block).map(|ix| self.holds.get(ix)) else { return };
            let is_blocked =
                |it: &Original| self.row_of_original(it).is_ok_and(|row| block.reserved_on(row.slot()) > 0);
            if event.uncovered().any(is_blocked) {
                self.rebook_events(step, &[id]);
            }
        } else if let Some(DocumentSlot::Transfer(ix)) =
            self.documents_of_event(event).into_iter().find_map(|id| self.find_document(id))
        {
            self.review_deliveries(step, ix);
        }
    }

    pub(crate) fn settle_void(&mut self, step: &mut Step, id: u128, order: OrderId) {
        if let Some(ix) = self.orders.find(order) {
            self.review_returns(ix);
        }
        if let Some(event) = self.recent.events().get(id).filter(|_| !self.has_early_returns(order)) {
            self.track_event(step, id, TrackedEvent { is_pending: false, is_settled: true, ..event.clone() });
        }
    }

    /// Takes back the bookings of some events, and then books them again in this order.
    pub(crate) fn rebook_events(&mut self, step: &mut Step, ids: &[u128]) {
        let (mut unbooked, reason) = (Vec::new(), Reason::new(MATCHED_REASON).ok());
        for &id in ids {
            let Some(event @ TrackedEvent { report: Some(report), .. }) = self.recent.events().get(id) else {
                continue;
            };
            let (mut event, report) = (event.clone(), report.clone());
            let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::Matched), ..report.by() };
            // Even for an undated fact, a count must absorb either both the reversal and the new booking or neither.
            event.booked.iter_mut().for_each(|it| it.occurred_at = report.occurred_at);
            if self.check_report(&report).is_ok() && self.unbook(step, by, id, &mut event, None).is_ok() {
                unbooked.push((id, event));
            }
        }
        for (id, event) in unbooked {
            self.book_again(step, id, event);
        }
    }

    /// Reverses an event's booking, for a `void` or else for a match. A refusal changes nothing.
    pub(crate) fn unbook(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: u128,
        event: &mut TrackedEvent,
        void: Option<&EventId>,
    ) -> Result<(), Refusal> {
        let planned = self.plan_reversals(step, &event.booked, OnReturned::Reopen)?;
        self.book_reversals(step, by, &planned, void, if void.is_some() { 0 } else { MATCHED });
        // The order shows no trace of an event that never happened, and the next booking takes the same id. The shop's own
        // return stays, so that its retry is recognised.
        if (void.is_some() || event.report.as_ref().is_some_and(|it| it.event.is_some()))
            && let Some(order) = planned.first().and_then(|it| self.remove_emptied_part(it.reopening))
        {
            self.review_returns(order);
        }
        event.booked.iter_mut().for_each(|original| original.is_reversed = true);
        event.paired.clear();
        self.undate_prepaid(step, event);
        (event.is_pending, event.is_settled) = (false, void.is_some());
        self.track_event(step, id, event.clone());
        Ok(())
    }

    /// Books an event that is not booked, and whose report has passed [`Self::check_report`].
    pub(super) fn book_again(&mut self, step: &mut Step, id: u128, event: TrackedEvent) -> Option<Conflict> {
        debug_assert_eq!(event.voids, 0, "a voided event is not booked");
        debug_assert!(event.standing().next().is_none(), "an event is booked once: {event:?}");
        if !self.rules().filed_reports {
            return self.book_tracked_again(step, id, event);
        }
        // Whatever a till sells beyond an order is an ordinary sale.
        let is_sale = event
            .report
            .as_ref()
            .is_some_and(|it| matches!(it.reporter, Sender::Till | Sender::Stated(Reporter::Till)));
        let result = self.file_event(step, id, event.report?, Some(event.first_booked));
        result.expect("the report has been checked").conflict.filter(|_| !is_sale)
    }

    /// Takes the movements that a caller has reversed out of their event, so that nothing books them again.
    pub(crate) fn drop_reversed(&mut self, step: &mut Step, reversed: &[Original]) {
        let seqs = set_of(reversed.iter().map(|it| it.seq));
        // The shop's return is tracked store by store.
        for id in set_of(seqs.iter().filter_map(|&seq| Some(self.recent.event_with(seq)?.0))) {
            let report = self.recent.events().get(id).and_then(|event| event.report.clone());
            self.drop_movements(step, id, &seqs);
            if let Some(report) = report {
                self.review_unannounced(step, &report);
            }
        }
    }

    fn drop_movements(&mut self, step: &mut Step, id: u128, seqs: &BTreeSet<Seq>) {
        let Some(mut event) = self.recent.events().get(id).cloned() else {
            debug_assert!(false, "the index has only stored events");
            return;
        };
        event.booked.iter_mut().for_each(|original| original.is_reversed |= seqs.contains(&original.seq));
        // A retry must not reach the rest of the event, if that is booked again.
        event.first_booked.retain(|(seq, _)| !seqs.contains(seq));
        let is_covered = event.uncovered().next().is_none();
        (event.is_settled, event.is_pending) = (is_covered, event.is_pending && !is_covered);
        let goods = self.reported_goods(&event);
        if let Some(report) = &mut event.report {
            report.goods = goods;
            if matches!(report.what, EventKind::Count { .. }) {
                report.what = EventKind::Sale(None);
            }
        }
        self.track_event(step, id, event);
    }

    /// Whether more has come back than the order's fulfillments say has left.
    pub(super) fn has_early_returns(&self, order: OrderId) -> bool {
        let Some(ix) = self.orders.find(order) else { return false };
        let mut left = map_of(
            self.holds.get(self.hold_of(ix)).lines.iter().map(|line| (Some(line.row), line.confirmed)),
        );
        self.orders.get(ix).returns().iter().flat_map(|known| &known.lines).any(|line| {
            let units = left.entry(self.row_slot(&line.store, &line.item)).or_default();
            units.checked_sub(line.qty.get()).map(|rest| *units = rest).is_none()
        })
    }

    /// The goods that have left for an order without being booked on it, whether they are filed or still wait.
    pub(crate) fn uncovered_hand_overs(
        &self,
        order: Option<OrderId>,
        reference: Option<&Reference>,
    ) -> impl Iterator<Item = (RowSlot, u64)> {
        let known = order.and_then(|order| self.orders.find(order)).into_iter();
        let filed = known.flat_map(|ix| &self.orders.get(ix).tagged.rare.uncovered).filter_map(|line| {
            Some((self.current_slot(self.row_slot(&line.store, &line.item)?), line.qty.get()))
        });
        let order = order.filter(|_| self.recent.weight(Class::Pending) > 0).into_iter();
        let events = order
            .flat_map(move |order| {
                reference
                    .map(IndexKey::named_order)
                    .into_iter()
                    .chain([IndexKey::document(ArchiveId::Order(order))])
            })
            .flat_map(|key| self.recent.events_under(key));
        let sales =
            events.flat_map(|(_, event)| event.uncovered()).filter(|it| it.kind == MovementKind::Sold);
        sales
            .filter_map(|it| Some((self.row_of_original(it).ok()?.slot(), it.delta.unsigned_abs())))
            .chain(filed)
    }
}

/// The documents that the records from position `first` on have changed.
pub fn changed_documents(step: &Step, first: usize) -> BTreeSet<ArchiveId> {
    set_of(step.records[first..].iter().filter_map(|record| match record {
        Record::Order(event) => Some(ArchiveId::Order(event.order)),
        Record::Movement(Movement { cause: Cause::Transfer { transfer }, .. }) => {
            Some(ArchiveId::Transfer(*transfer))
        }
        Record::Movement(Movement {
            kind: MovementKind::Blocked | MovementKind::Reversed,
            cause: Cause::Hold { hold, .. },
            ..
        }) => Some(ArchiveId::Hold(*hold)),
        Record::Movement(_) => None,
    }))
}
