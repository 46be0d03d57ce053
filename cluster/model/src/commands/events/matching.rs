//! Pending matches. A fact that arrives before its *document* (order, transfer or block) is ready books its goods at once, and waits.
//!
//! When the document can take the units, the fact is *settled*: one command reverses the booking and repeats it on the document. Both are
//! dated at the time of the fact, so on hand is unchanged, and the end state is as if the reports had arrived in order.

use crate::commands::pairing::file::DocumentSlot;
use crate::commands::prelude::*;
use crate::commands::reversals::tracking::MATCHED_REASON;
use crate::tables::recent::Class;
use crate::tables::recent::events::{EventKind, Sender};
use crate::{Conflict, Movement};

impl Inventory {
    /// Runs after a command, whose records are `step.records[first..]`, and settles the reports that waited for the documents it changed.
    #[inline]
    pub(crate) fn settle_after(&mut self, step: &mut Step, first: usize, sequel: Sequel, document: Subject) {
        if !self.rules().filed_reports {
            return self.settle_tracked_after(step, first);
        }
        if self.recent.weight(Class::Prepaid) > 0 {
            self.redate_for_counts(step, first);
        }
        match document {
            _ if sequel == Sequel::Reconciled => {}
            Subject::Order(ix) => self.reconcile_file(step, DocumentSlot::Order(ix)),
            // A transfer that is only requested has shipped nothing, so its receipts go on waiting.
            Subject::Transfer(ix) if self.transfers.get(ix).is_request() => {}
            Subject::Transfer(ix) => self.review_deliveries(step, ix),
            _ if self.recent.has_pending() || sequel == Sequel::SettleChanged => {
                for document in changed_documents(step, first) {
                    self.settle_document(step, document);
                }
            }
            Subject::Hold(_) | Subject::Absent => {}
        }
    }

    /// Settles the reports that wait for `document` after it has changed, in the order in which they occurred.
    pub(super) fn settle_document(&mut self, step: &mut Step, document: ArchiveId) {
        if !self.rules().filed_reports {
            return self.settle_tracked_after_void(step, document);
        }
        if let Some(slot) = self.find_document(document) {
            return self.reconcile_file(step, slot);
        }
        let waiting = self.recent.events_under(IndexKey::document(document));
        let rank = |(id, event): (u128, &TrackedEvent)| {
            event.report.as_ref().map(|it| (it.occurred_at, it.event.clone(), id))
        };
        for (.., id) in set_of(waiting.filter_map(rank)) {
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

    /// Reverses the bookings of the events `ids`, then books them again in that order. Skips any that cannot be reversed or booked again.
    pub(crate) fn rebook_events(&mut self, step: &mut Step, ids: &[u128]) {
        let mut unbooked = Vec::new();
        let reason = Reason::new(MATCHED_REASON).ok();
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

    /// Books an event whose earlier booking was reversed, and returns its conflict. Its report must have passed [`Self::check_report`].
    pub(super) fn book_again(&mut self, step: &mut Step, id: u128, event: TrackedEvent) -> Option<Conflict> {
        debug_assert_eq!(event.voids, 0, "a voided event is not booked");
        debug_assert!(event.standing().next().is_none(), "an event is booked once: {event:?}");
        if !self.rules().filed_reports {
            return self.book_tracked_again(step, id, event);
        }
        // Whatever a till sells beyond an order is an ordinary sale, and so no conflict.
        let reporter = event.report.as_ref().map(|report| report.reporter);
        let is_sale = matches!(reporter, Some(Sender::Till | Sender::Stated(Reporter::Till)));
        let result = self.file_event(step, id, event.report?, Some(event.first_booked));
        result.expect("the report has been checked").conflict.filter(|_| !is_sale)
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
