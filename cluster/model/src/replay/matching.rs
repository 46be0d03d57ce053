//! How model version 8 settles the events that wait for a document: one at a time, each by booking it again.

use crate::commands::events::matching::changed_documents;
use crate::commands::prelude::*;
use crate::tables::recent::Class;
use crate::tables::recent::events::EventKind;
use crate::tables::recent::keys::ReferenceMatch;

/// Settling an event reads its whole order, so one command settles at most this many events times lines of the order. That is all
/// that can wait for an order of up to 390 lines. The others settle at the order's next change.
const MAX_SETTLING_WORK: usize = 100_000;

impl Inventory {
    /// Settles the events that wait for any document that `step.records[first..]` have changed.
    pub(crate) fn settle_tracked_after(&mut self, step: &mut Step, first: usize) {
        // No event waits for a document, and no hand-over of a prepaid order may need a new date.
        if !self.recent.has_pending() && self.recent.weight(Class::Prepaid) == 0 {
            return;
        }
        self.redate_for_counts(step, first);
        if self.recent.has_pending() {
            for document in changed_documents(step, first) {
                self.settle_tracked(step, document);
            }
        }
    }

    /// After a void, rebooks the reports that were paired with the voided one, and then those that wait for `document`.
    pub(crate) fn settle_tracked_after_void(&mut self, step: &mut Step, document: ArchiveId) {
        if let ArchiveId::Order(order) = document {
            self.review_pairs(step, order);
        }
        self.settle_tracked(step, document);
    }

    /// Rebooks the events that wait for `document` and that it can cover: sales first, and otherwise in order of occurrence.
    fn settle_tracked(&mut self, step: &mut Step, document: ArchiveId) {
        let mut keys = vec![IndexKey::document(document)];
        // A receipt may name a transfer by its reference instead of its id.
        if let ArchiveId::Transfer(id) = document
            && let Some(transfer) = self.transfers.find(id).map(|ix| self.transfers.get(ix))
            && let Some(reference) = &transfer.tagged.reference
        {
            let RowKey { store, item } = self.row_key(transfer.to);
            keys.push(ReferenceMatch::Exact.index_key(&store, &item, reference));
        }
        // Goods leave before they come back, whatever the clocks of two stores say.
        let rank = |(id, event): (u128, &TrackedEvent)| {
            let report = event.report.as_ref().filter(|_| event.is_pending)?;
            let tie = (report.event.clone(), event.booked.first().map(|it| it.seq));
            Some((!matches!(report.what, EventKind::Sale(_)), report.occurred_at, tie, id))
        };
        let order = if let ArchiveId::Order(id) = document { self.orders.find(id) } else { None };
        let lines = order.map_or(0, |ix| self.holds.get(self.hold_of(ix)).lines.len());
        let mut work = 0;
        let waiting = keys.into_iter().flat_map(|key| self.recent.events_under(key));
        for (.., id) in set_of(waiting.filter_map(rank)) {
            let first = step.records.len();
            self.settle_tracked_event(step, id);
            step.link_movements(first);
            // Only an event that has booked something counts as work.
            work += if step.records.len() > first { lines } else { 0 };
            if work >= MAX_SETTLING_WORK {
                break;
            }
        }
    }

    /// Rebooks a waiting event if its document can cover any more of its units. For a void, checks whether its conflict is over.
    pub(crate) fn settle_tracked_event(&mut self, step: &mut Step, id: u128) {
        let Some(event @ TrackedEvent { report: Some(report), .. }) = self.recent.events().get(id) else {
            return;
        };
        if let EventKind::Void(_, Some(order)) = report.what {
            return self.settle_void(step, id, order);
        }
        let current_row = |it: &RowKey| self.find_row(&it.store, &self.stocked_as(&it.store, &it.item));
        let rows = Vec::from_iter(event.uncovered().filter_map(|it| current_row(&it.row)));
        if self.can_cover(report, &rows) {
            self.rebook_events(step, &[id]);
        }
    }
}
