//! Adds a store event's report to the file of its order or its deliveries (its *document*), and books it. Goods without a document are
//! booked at once as plain movements. If a document may still arrive, the event is *tracked* (kept in the state) and *pending* until then.

use super::file::{DocumentSlot, IncomingReport, OpenFile};
use crate::Conflict;
use crate::commands::prelude::*;
use crate::tables::recent::events::{EventKind, Report, Sender};
use crate::tables::reports::{Act, FiledReport, Share};

/// The result of booking a store's report.
#[derive(Default)]
pub struct EventResult {
    pub conflict: Option<Conflict>,
    /// For a filed report, the last record of its own booking, or 0. The records of other reports may follow.
    pub last: Option<Seq>,
}

impl Inventory {
    /// Books a report that has passed [`Self::check_report`]: on its document if it has one, and otherwise as plain movements.
    /// `first_booked` is set when the event is being booked again, which is never refused.
    pub(crate) fn file_event(
        &mut self,
        step: &mut Step,
        id: u128,
        mut report: Report,
        first_booked: Option<Vec<(Seq, Option<ItemId>)>>,
    ) -> Result<EventResult, Refusal> {
        let (now, _) = self.clock.utc();
        let is_rebooking = first_booked.is_some();
        // Ignore a time in the future. But a time that was accepted once stands, even if UTC has stepped back since.
        let mut time = report.occurred_at.filter(|time| is_rebooking || *time <= now);
        // A new receipt cannot predate its shipment, so its time is raised. `date_after_shipment` does so for one that has waited.
        if let EventKind::Delivery(Some(transfer)) = report.what
            && !is_rebooking
        {
            let shipped_at = self.transfers.find(transfer).and_then(|ix| self.shipped_at(ix));
            time = time.and(time.max(shipped_at));
        }
        report.occurred_at = report.occurred_at.map(|_| time.unwrap_or(now));
        let mut lines = self.current_lines(&report.lines());
        report.goods = lines.iter().map(|line| (line.item.clone(), line.qty)).collect();
        if let EventKind::NamedSale(reference) = &report.what {
            report.what = self.named_sale(&report, reference);
        }
        if let Some(ArchiveId::Order(order)) = report.what.document() {
            self.find_and_expire_order(step, order);
        }

        // File the report with the document that it names, or each of its lines with the deliveries that have its reference.
        let mut result = EventResult::default();
        let mut is_split = false;
        if let Some(mut filed) = FiledReport::of_event(id, &report, now) {
            let incoming = IncomingReport { id, occurred_at: time, last: None };
            filed.first_booked = first_booked.clone().unwrap_or_default();
            if let Some(document) = report.what.document().and_then(|id| self.find_document(id)) {
                filed.goods = std::mem::take(&mut lines);
                result = self.file_with_document(step, document, filed, incoming);
            } else if filed.is_by_reference {
                is_split = lines.len() > 1;
                lines.retain(|line| {
                    let part = FiledReport { goods: vec![line.clone()], is_split, ..filed.clone() };
                    let filed = self.file_by_reference(step, part, incoming);
                    result.last = result.last.max(filed.as_ref().and_then(|it| it.last));
                    filed.is_none()
                });
            }
        }

        // Book the lines that no document has taken.
        let mut event = TrackedEvent::default();
        if !lines.is_empty() {
            event.booked = self.book_unfiled(step, &report, &lines, time, is_rebooking)?;
            let is_covered = event.uncovered().next().is_none();
            result = EventResult { conflict: missing_document(&report).filter(|_| !is_covered), last: None };
            let may_get_delivery = report.what == EventKind::Delivery(None) && report.reference.is_some();
            event.is_pending = may_get_delivery || result.conflict.is_some();
            event = match first_booked {
                Some(first_booked) => TrackedEvent { first_booked, ..event },
                None => event.with_first_booking(self.clock.last_seq),
            };
        }
        // Track the event if it waits or conflicts, or if a void will need its reference to find the other deliveries with parts of it.
        // The list has a named delivery twice, so a third entry is another delivery.
        let shares_reference = self.with_related_deliveries(Vec::from_iter(report.what.document())).len() > 2;
        let needs_tracking = event.is_pending || result.conflict.is_some() || is_split || shares_reference;
        if needs_tracking || self.recent.events().get(id).is_some() {
            report.occurred_at.get_or_insert(now);
            let last = self.clock.last_seq;
            let is_settled = result.conflict.is_none();
            self.track_event(step, id, TrackedEvent { report: Some(report.clone()), is_settled, ..event });
            self.pair_unannounced(step, &report);
            // If pairing has written further records, the response must name the event's own last one.
            result.last = result.last.or((self.clock.last_seq > last).then_some(last));
        }
        Ok(result)
    }

    /// Adds a report to a document's file and reconciles it. The result has a conflict if the document does not cover the report's share.
    fn file_with_document(
        &mut self,
        step: &mut Step,
        document: DocumentSlot,
        report: FiledReport,
        incoming: IncomingReport,
    ) -> EventResult {
        let conflict = self.conflict_if_uncovered(document, &report);
        let mut file = self.open_file(document);
        if !self.has_room(&file, report.goods.len()) {
            let is_covered = self.book_unpaired(step, document, report, incoming);
            return EventResult { conflict: (!is_covered).then_some(conflict), last: None };
        }
        let at_ms = report.occurred_at_ms;
        file.content.reports.push(report);
        file.incoming = Some(incoming);
        let files: Vec<OpenFile> = match document {
            DocumentSlot::Order(_) => {
                self.reconcile(step, &mut file);
                vec![file]
            }
            DocumentSlot::Transfer(ix) => {
                self.reconcile_delivery(step, (ix, file), at_ms).into_iter().map(|(_, file)| file).collect()
            }
        };
        let mut result = EventResult::default();
        for mut file in files {
            let explains_returns = file.explains_returns;
            if let Some(report) = file.report_mut(incoming.id)
                && report.conflicts(explains_returns)
            {
                report.has_conflict = true;
                result.conflict = Some(conflict);
            }
            result.last = result.last.max(Some(self.close_file(step, file).unwrap_or_default()));
        }
        result
    }

    /// Files a receipt of one line with the deliveries that have its reference. Returns `None` if there is none.
    fn file_by_reference(
        &mut self,
        step: &mut Step,
        receipt: FiledReport,
        incoming: IncomingReport,
    ) -> Option<EventResult> {
        let Line { store, item, .. } = &receipt.goods[0];
        let row = self.find_row(store, item)?;
        let reference = receipt.reference.as_ref()?;
        let eligible =
            self.transfers.with_reference(row, reference).filter(|&ix| self.may_own_receipt(ix, &receipt));
        let newest = eligible.max_by_key(|&ix| self.transfers.get(ix).made_seq)?;
        let mut file = self.open_file(DocumentSlot::Transfer(newest));
        if !self.has_room(&file, 1) {
            self.book_unpaired(step, file.document, receipt, incoming);
            return Some(EventResult::default());
        }
        // File it with the newest delivery for now. Reconciling then divides it among all of them.
        file.content.reports.push(receipt.clone());
        let mut files = self.open_deliveries(step, (row, reference), (newest, file));
        for (_, file) in &mut files {
            file.incoming = Some(incoming);
        }
        self.reconcile_deliveries(step, &mut files, receipt.occurred_at_ms);
        let last = Some(self.close_deliveries(step, files).unwrap_or_default());
        Some(EventResult { conflict: None, last })
    }

    /// Books all of a report's goods without pairing, because the file is full. Returns whether the document has covered them.
    fn book_unpaired(
        &mut self,
        step: &mut Step,
        document: DocumentSlot,
        mut report: FiledReport,
        incoming: IncomingReport,
    ) -> bool {
        let limit = match document {
            DocumentSlot::Order(_) => u64::MAX,
            DocumentSlot::Transfer(ix) => self.transfers.get(ix).in_transit(),
        };
        for line in &report.goods {
            let units = line.qty.get();
            report.shares.insert(row_of(line), Share { units, covered: units.min(limit) });
        }
        let has_waited = false;
        self.book_shares(step, document, &mut report, incoming.occurred_at, has_waited);
        self.notify_of_full_file(step, document, &report);
        report.is_covered()
    }

    /// The conflict to respond with if the document turns out not to cover all of the report's share.
    fn conflict_if_uncovered(&self, document: DocumentSlot, report: &FiledReport) -> Conflict {
        match document {
            DocumentSlot::Order(_) if report.act == Act::Return => Conflict::OverReturn,
            DocumentSlot::Order(ix) => match self.orders.get(ix).status {
                OrderStatus::Paid | OrderStatus::Committed => Conflict::ExceedsOrder,
                status => Conflict::OrderStatus(status),
            },
            DocumentSlot::Transfer(ix) => {
                let destination = self.row_key(self.transfers.get(ix).to);
                let is_its_row = report.goods.iter().all(|line| row_of(line) == destination);
                if is_its_row { Conflict::OverReceipt } else { Conflict::OtherRow }
            }
        }
    }
}

/// The conflict of a report whose goods are booked without a document.
fn missing_document(report: &Report) -> Option<Conflict> {
    match report.what {
        EventKind::Sale(Some(_)) | EventKind::Return(Some(_)) | EventKind::NamedSale(_) => {
            Some(Conflict::UnknownOrder)
        }
        // `report_of_event` sets this sender on a return whose order reference has matched no order.
        EventKind::Return(None) if report.reporter == Sender::Staff => Some(Conflict::UnknownOrder),
        EventKind::Delivery(Some(_)) => Some(Conflict::UnknownTransfer),
        EventKind::Waste(Some(_)) => Some(Conflict::ExceedsBlock),
        _ => None,
    }
}
