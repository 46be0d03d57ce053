//! *Adoption*: events that arrived before their order or transfer wait in the table of recent records. Opening the document's file adds
//! them to it, together with their movements. Reports that model version 8 tracked in that table are adopted in the same way.

use super::file::{DocumentSlot, OpenFile};
use crate::commands::prelude::*;
use crate::tables::recent::keys::ReferenceMatch;
use crate::tables::reports::FiledReport;
use crate::wire::key::{filed_event_id, filed_record_id};

impl Inventory {
    /// Loads a document's stored reports, and adds the events that wait for it. [`Self::finish_adoption`] makes that permanent.
    pub(crate) fn open_file(&self, document: DocumentSlot) -> OpenFile {
        let mut file = self.stored_file(document);
        if !self.recent.has_indexed_events() {
            return file;
        }
        let events =
            self.index_keys_of_document(document).into_iter().flat_map(|it| self.recent.events_under(it));
        // Adopt in order of booking, so that of two reports with the same time, the one that has booked the goods keeps them.
        let rank = |event: &TrackedEvent| event.standing().next().map_or(u64::MAX, |original| original.seq.0);
        for ((_, id), event) in map_of(events.map(|(id, event)| ((rank(event), id), event))) {
            if let Some(report) = self.as_filed(id, event, document)
                && self.has_room(&file, report.goods.len())
            {
                file.content.reports.push(report);
                file.adopted.push(id);
            }
        }
        file
    }

    /// The keys under which events may wait for a document: its id, its reference, and an order's key for pairing in model version 8.
    fn index_keys_of_document(&self, document: DocumentSlot) -> Vec<IndexKey> {
        let mut keys = vec![IndexKey::document(self.document_id(document))];
        match document {
            DocumentSlot::Order(ix) => {
                let order = self.orders.get(ix);
                keys.push(IndexKey::pairing(order.id));
                keys.extend(order.reference.as_ref().map(IndexKey::named_order));
            }
            DocumentSlot::Transfer(ix) => {
                let transfer = self.transfers.get(ix);
                let RowKey { store, item } = self.row_key(transfer.to);
                let matching = ReferenceMatch::under(self.rules());
                keys.extend(transfer.tagged.reference.iter().map(|it| matching.index_key(&store, &item, it)));
            }
        }
        keys
    }

    /// Converts a waiting event to a report whose shares are what it has booked. Returns `None` if it is voided or not for `document`.
    fn as_filed(&self, id: u128, event: &TrackedEvent, document: DocumentSlot) -> Option<FiledReport> {
        let report = event.report.as_ref().filter(|_| event.voids == 0)?;
        let mut filed = FiledReport::of_event(id, report, self.clock.utc().0)?;
        filed.booked = event.standing().cloned().collect();
        let mut paired = event.paired.clone();
        match document {
            // The other components of a kit go on waiting for their own deliveries.
            DocumentSlot::Transfer(ix) if filed.is_by_reference && self.may_own_receipt(ix, &filed) => {
                let destination = self.row_key(self.transfers.get(ix).to);
                filed.booked.retain(|it| it.document.is_none() && self.current_row(&it.row) == destination);
                paired.retain(|(row, _)| self.current_slot(*row) == self.transfers.get(ix).to);
                filed.is_split = report.goods.len() > 1;
            }
            DocumentSlot::Transfer(_) if !matches!(report.what.document(), Some(ArchiveId::Transfer(_))) => {
                return None;
            }
            DocumentSlot::Order(_) | DocumentSlot::Transfer(_) => {}
        }
        // The event's shares are its movements and its hand-overs for an immediate order. Its goods also include the paired units.
        let booked =
            filed.booked.iter().map(|it| (it.row.clone(), it.delta.unsigned_abs(), it.document.is_some()));
        let prepaid = event.handed_over.iter().map(|line| (self.row_key(line.row), line.qty, true));
        let mut goods = Units::default();
        for (row, qty, is_covered) in booked.chain(prepaid) {
            let row = self.current_row(&row);
            goods.add(&row, qty);
            let share = filed.shares.entry(row).or_default();
            share.units += qty;
            share.covered += if is_covered { qty } else { 0 };
        }
        for line in paired.iter().filter_map(|&(row, qty)| self.line_on(row, qty)) {
            goods.add(&self.current_row(&row_of(&line)), line.qty.get());
        }
        filed.goods = goods.lines();
        filed.first_booked.clone_from(&event.first_booked);
        filed.has_conflict = event.is_pending && !filed.is_by_reference;
        (!filed.goods.is_empty()).then_some(filed)
    }

    /// Removes the adopted movements from their tracked events, and writes the markers by which a void or a reversal finds the file.
    pub(super) fn finish_adoption(&mut self, step: &mut Step, file: &mut OpenFile) {
        let document = file.document;
        for id in std::mem::take(&mut file.adopted) {
            let (Some(mut event), Some(report)) =
                (self.recent.events().get(id).cloned(), file.report_mut(id))
            else {
                debug_assert!(false, "an adopted event is both stored and filed");
                continue;
            };
            let adopted = set_of(report.booked.iter().map(|it| it.seq));
            for &seq in adopted.iter().chain(report.first_booked.iter().map(|(seq, _)| seq)) {
                self.mark_document(filed_record_id(seq), document);
            }
            self.mark_document(filed_event_id(id), document);
            if let Some(reported) = &event.report {
                self.track_prepaid(step, id, reported.clone(), std::mem::take(&mut event.handed_over));
            }
            // The event goes on waiting only with the goods that this document has not taken.
            event.booked.retain(|it| !it.is_reversed && !adopted.contains(&it.seq));
            let goods = self.units_in(&report.goods);
            event.paired.retain(|(row, _)| goods.of(&self.row_key(self.current_slot(*row))) == 0);
            event.first_booked.clear();
            event.is_pending &= !event.booked.is_empty() || !event.paired.is_empty();
            self.track_event(step, id, event);
        }
    }

    /// Closes the notice of each event that its document now covers.
    pub(super) fn close_conflicts(&mut self, step: &mut Step, file: &mut OpenFile) {
        let document = self.document_id(file.document);
        let reports = file.content.reports.iter_mut();
        for report in reports.filter(|it| it.has_conflict && !it.conflicts(file.explains_returns)) {
            report.has_conflict = false;
            // Tracking the event as settled closes its notice, whose id derives from the event's report.
            let mut event = self.recent.events().get(report.id).cloned().unwrap_or_default();
            if event.report.is_none() {
                event.report = report.goods.first().map(|line| report.as_event(&line.store, document));
            }
            if event.report.is_some() {
                self.track_event(step, report.id, TrackedEvent { is_settled: true, ..event });
            }
        }
    }
}
