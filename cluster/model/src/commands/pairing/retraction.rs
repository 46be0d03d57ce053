//! Removes a report from its document's file, for a void (which names an event) or a reversal (which names a ledger record). The file is
//! then reconciled, so that reports which were paired with the removed one book those units themselves. [`super`] defines the terms.

use super::booking::{Unbooking, reversible_groups};
use super::file::{DocumentSlot, OpenFile};
use crate::commands::booking::originals::irreversible;
use crate::commands::booking::units::line_of;
use crate::commands::prelude::*;
use crate::commands::reversals::reopening::REVERSED_CONTENT;
use crate::commands::reversals::reversal::OnReturned;
use crate::tables::reports::{Act, FiledReport, Retraction};
use crate::wire::key::{filed_event_id, filed_record_id};
use crate::{EventId, Irreversible, Reverse};

/// What a reversal takes out of one filed report.
struct Selection {
    position: usize,
    originals: Vec<Original>,
    /// The rows that are removed from the report entirely, including the units that were paired with other reports.
    rows: Vec<RowKey>,
}

impl Inventory {
    /// The stored files of those `documents` that are in memory, each once.
    fn files_of(&self, documents: &mut dyn Iterator<Item = ArchiveId>) -> Vec<OpenFile> {
        let slots = set_of(documents).into_iter().filter_map(|id| self.find_document(id));
        slots.map(|slot| self.stored_file(slot)).collect()
    }

    /// The files that contain a report of event `id`. A receipt may be split among several deliveries.
    fn files_with_event(&self, step: &Step, id: u128) -> Vec<OpenFile> {
        let tracked = self.recent.events().get(id).map_or_default(|event| self.documents_of_event(event));
        let mut files =
            self.files_of(&mut self.marked_document(step, filed_event_id(id)).into_iter().chain(tracked));
        files.retain_mut(|file| file.report_mut(id).is_some());
        files
    }

    /// Builds the tracked event that a void needs from the filed report of event `id`. Returns `None` if the event was never filed.
    pub(crate) fn filed_event(
        &self,
        step: &Step,
        store: &StoreId,
        id: u128,
    ) -> Result<Option<TrackedEvent>, Refusal> {
        let Some(document) = self.marked_document(step, filed_event_id(id)) else { return Ok(None) };
        let mut file = self.find_document(document).map(|slot| self.stored_file(slot));
        let report = file.as_mut().and_then(|file| file.report_mut(id)).filter(|report| !report.is_split);
        let report = report.ok_or(irreversible(Irreversible::TooOld))?;
        Ok(Some(TrackedEvent { report: Some(report.as_event(store, document)), ..TrackedEvent::default() }))
    }

    /// Reverses a voided event and removes it from its files. Saves its goods in `event`, to book them again if the void is voided.
    pub(crate) fn unfile_event(
        &mut self,
        step: &mut Step,
        (by, void): (Attribution<'_>, &EventId),
        id: u128,
        event: &mut TrackedEvent,
    ) -> Result<(), Refusal> {
        let mut files = self.files_with_event(step, id);
        // Validate every part of the report before changing any, and collect its goods from all files.
        let mut goods = self.reported_goods(event);
        for report in files.iter().flat_map(|file| &file.content.reports).filter(|report| report.id == id) {
            self.check_can_unbook(step, report)?;
            goods.extend(report.goods.iter().map(|line| (line.item.clone(), line.qty)));
            if !report.first_booked.is_empty() {
                event.first_booked.clone_from(&report.first_booked);
            }
        }
        if let Some(report) = event.report.as_mut().filter(|_| !files.is_empty()) {
            report.goods = goods;
        }
        // Reverse what was booked without a document, and then each file's part.
        self.unbook(step, by, id, event, Some(void))?;
        for file in &mut files {
            let picks = self.suspend_picks(file.document, file.content.reports.len() > 1);
            for mut report in Vec::from_iter(file.content.reports.extract_if(.., |report| report.id == id)) {
                self.unbook_report(step, file.document, &mut report, Unbooking::Void(by, void));
            }
            self.reconcile(step, file);
            self.resume_picks(step, picks);
        }
        let at_ms = event.report.as_ref().and_then(|report| report.occurred_at).map_or(0, |time| time.0);
        self.close_after_retraction(step, files, at_ms);
        if let Some(report) = &event.report {
            self.pair_unannounced(step, report);
        }
        Ok(())
    }

    /// The files that may contain the report behind the ledger record `named`. `originals` are the movements that the leader found for it.
    fn files_with_record(&self, step: &Step, named: Seq, originals: &[Original]) -> Vec<OpenFile> {
        if !self.rules().filed_reports {
            return Vec::new();
        }
        let records = originals.iter().map(|it| it.seq).chain([named]);
        let marked = records.filter_map(|seq| self.marked_document(step, filed_record_id(seq)));
        self.files_of(&mut originals.iter().filter_map(Original::archive_id).chain(marked))
    }

    /// The filed reports that a reversal would change, each with only the goods concerned.
    pub(crate) fn reports_named(&self, step: &Step, named: Seq, originals: &[Original]) -> Vec<FiledReport> {
        let files = self.files_with_record(step, named, originals);
        let reports = files.iter().filter_map(|file| {
            let selection = self.select(file, named, originals)?;
            let mut report = file.content.reports[selection.position].clone();
            report.goods.retain(|line| selection.rows.contains(&row_of(line)));
            Some(report)
        });
        reports.collect()
    }

    /// Determines which report of `file`, and which of its movements and rows, a reversal of the record `named` removes. `found` are the
    /// movements that the leader looked up.
    fn select(&self, file: &OpenFile, named: Seq, found: &[Original]) -> Option<Selection> {
        let reports = &file.content.reports;
        let found = set_of(found.iter().map(|it| it.seq));
        let is_found = |original: &Original| found.contains(&original.seq);
        let Some(position) = reports.iter().position(|report| report.booked.iter().any(is_found)) else {
            return self.select_by_first_booking(reports, |seq| *seq == named || found.contains(seq));
        };
        let report = &reports[position];
        // The record in a request's response, or its order event, stands for the whole request, including the uncovered units.
        let names_all = !found.contains(&named) || report.first_booked.contains(&(named, None));
        let is_taken = |original: &Original| is_found(original) || (names_all && report.part.is_some());
        let (originals, rest): (Vec<_>, Vec<_>) = report.booked.iter().cloned().partition(is_taken);
        let is_whole = rest.is_empty() && names_all;
        let touched = set_of(originals.iter().map(|it| self.current_row(&it.row)));
        let staying = set_of(rest.iter().map(|it| self.current_row(&it.row)));
        // A covered share without a movement on the document is that of an immediate order, whose payment has sold the goods.
        let is_prepaid = |row: &RowKey| {
            report.booked.iter().all(|it| it.document.is_none())
                && report.shares.get(row).is_some_and(|it| it.covered > 0)
        };
        let is_removed =
            |row: &RowKey| (is_whole || touched.contains(row)) && !staying.contains(row) && !is_prepaid(row);
        let rows = report.goods.iter().map(row_of).filter(is_removed).collect();
        Some(Selection { position, originals, rows })
    }

    /// Selects from a report that has been rebooked since, or has never booked anything, by the records that its sender knows.
    fn select_by_first_booking(
        &self,
        reports: &[FiledReport],
        is_named: impl Fn(&Seq) -> bool,
    ) -> Option<Selection> {
        let position =
            reports.iter().position(|report| report.first_booked.iter().any(|(seq, _)| is_named(seq)))?;
        let report = &reports[position];
        let named_records = report.first_booked.iter().filter(|(seq, _)| is_named(seq));
        let items = set_of(named_records.map(|(_, item)| item.as_ref().map(|item| self.final_id(item))));
        // A record without an item stands for the whole report.
        let is_selected =
            |row: &RowKey| items.contains(&None) || items.contains(&Some(self.final_id(&row.item)));
        let rows = Vec::from_iter(report.goods.iter().map(row_of).filter(is_selected));
        let originals = report.booked.iter().filter(|it| is_selected(&it.row)).cloned().collect();
        (!rows.is_empty()).then_some(Selection { position, originals, rows })
    }

    /// Applies a reversal whose record belongs to a filed report, or recognises its retry. Returns `None` for any other record.
    pub(crate) fn reverse_filed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &Reverse,
        found: &[Original],
    ) -> Option<Decision> {
        let files = self.files_with_record(step, request.seq, found);
        if let Some(earlier) =
            files.iter().flat_map(|it| &it.content.retractions).find(|it| it.named == request.seq)
        {
            // The record is already reversed. A request with the same reason is a retry, and gets the same response.
            let row = earlier.row.as_ref().map(|row| self.current_row(row));
            let row = row.and_then(|row| self.find_row(&row.store, &row.item));
            let row = row.filter(|_| earlier.content == content_hash(&request.reason));
            let retried = row.map(|row| Success::unchanged(row, earlier.last));
            return Some(retried.ok_or(Refusal::AlreadyReversed));
        }
        let selected =
            files.into_iter().filter_map(|file| Some((self.select(&file, request.seq, found)?, file)));
        let selected = Vec::from_iter(selected);
        (!selected.is_empty()).then(|| self.reverse_selected(step, by, request, found, selected))
    }

    /// Validates all selections, then reverses them and reconciles their files. Each file records the reversal, to recognise a retry.
    fn reverse_selected(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &Reverse,
        found: &[Original],
        mut selected: Vec<(Selection, OpenFile)>,
    ) -> Decision {
        // Validate. The response shows the last of the affected rows that still exists.
        let mut response_row = None;
        for (selection, file) in &selected {
            self.check_retractable(step, file, selection)?;
            let rows = selection.rows.iter().chain(selection.originals.iter().map(|it| &it.row));
            let rows = rows.map(|row| self.current_row(row));
            response_row =
                rows.filter_map(|row| self.find_row(&row.store, &row.item)).next_back().or(response_row);
        }
        let response_row = response_row.ok_or(irreversible(Irreversible::RowRemoved))?;
        // Some components of a kit may still wait for their deliveries. They are in no file, so reverse them separately.
        let is_waiting = |original: &&Original| {
            let tracked = self.recent.event_with(original.seq);
            tracked.is_some_and(|(_, event)| event.standing().any(|it| it.seq == original.seq))
        };
        let waiting = Vec::from_iter(found.iter().filter(is_waiting).cloned());
        let planned = self.plan_reversals(step, &waiting, OnReturned::Refuse)?;
        let content = content_hash(&request.reason);
        let before = self.clock.last_seq;
        self.book_reversals(step, by, &planned, None, content);
        self.drop_reversed(step, &waiting);
        // Take each selection out of its report, and let the other reports book the units that were paired with it.
        let mut last = Seq(0);
        for (selection, file) in &mut selected {
            let picks = self.suspend_picks(file.document, file.content.reports.len() > 1);
            self.retract(step, by, file, selection, content);
            if self.clock.last_seq > before {
                last = self.clock.last_seq;
            }
            let first_booked = &mut file.content.reports[selection.position].first_booked;
            first_booked.retain(|(seq, _)| *seq != request.seq && found.iter().all(|it| it.seq != *seq));
            self.reconcile(step, file);
            self.resume_picks(step, picks);
        }
        let (selection, file) = &selected[0];
        let at_ms = file.content.reports[selection.position].occurred_at_ms;
        for (_, file) in &mut selected {
            let row = Some(self.row_key(response_row));
            file.content.retractions.push(Retraction { named: request.seq, content, last, row });
        }
        self.close_after_retraction(step, selected.into_iter().map(|(_, file)| file).collect(), at_ms);
        Ok(Success { last: Some(last), ..Success::applied(response_row) })
    }

    /// Closes the files, then redistributes the receipts near `at_ms`, because the removed report may have freed room on a delivery.
    fn close_after_retraction(&mut self, step: &mut Step, files: Vec<OpenFile>, at_ms: i64) {
        let documents = Vec::from_iter(files.iter().map(|file| file.document));
        for file in files {
            self.close_file(step, file);
        }
        for document in documents {
            if let DocumentSlot::Transfer(ix) = document {
                self.review_deliveries_at(step, ix, at_ms);
            }
        }
    }

    /// Refuses the reversal of a hand-over that an immediate order's payment has sold, or of movements that cannot be reversed.
    fn check_retractable(&self, step: &Step, file: &OpenFile, selection: &Selection) -> Result<(), Refusal> {
        let report = &file.content.reports[selection.position];
        if let DocumentSlot::Order(ix) = file.document
            && report.act == Act::HandOver
            && !self.orders.get(ix).is_deferred()
            && selection.rows.iter().any(|row| report.shares.get(row).is_some_and(|share| share.covered > 0))
        {
            return Err(irreversible(Irreversible::SoldAtPayment));
        }
        reversible_groups(report.act, &selection.originals)
            .try_for_each(|originals| self.plan_reversals(step, originals, OnReturned::Refuse).map(drop))
    }

    /// Reverses the selected movements, and removes their units and the selected rows from the report's goods and shares.
    /// `content` identifies the request, so that [`Self::book_reversals`] can mark the movements for its retries.
    fn retract(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        file: &mut OpenFile,
        selection: &Selection,
        content: u64,
    ) {
        let report = &mut file.content.reports[selection.position];
        for originals in reversible_groups(report.act, &selection.originals) {
            if let Some(planned) = self.plan_checked_reversals(step, originals) {
                self.book_reversals(step, by, &planned, None, content);
            }
        }
        let reversed = set_of(selection.originals.iter().map(|it| it.seq));
        report.booked.retain(|it| !reversed.contains(&it.seq));
        let mut goods = self.units_in(&report.goods);
        for original in &selection.originals {
            let row = self.current_row(&original.row);
            let qty = goods.take(&row, original.delta.unsigned_abs());
            if let Some(share) = report.shares.get_mut(&row) {
                share.units = share.units.saturating_sub(qty);
                // Only a movement that names the document had units that it covered.
                share.covered =
                    share.covered.saturating_sub(original.document.map_or(0, |_| qty)).min(share.units);
            }
        }
        for row in &selection.rows {
            goods.take(row, u64::MAX);
        }
        report.shares.retain(|row, share| share.units > 0 && goods.of(row) > 0);
        report.goods =
            report.goods.iter().map(row_of).filter_map(|row| line_of(&row, goods.of(&row))).collect();
        // Reusing the id of a reversed request is a conflict, and not a retry.
        if let (DocumentSlot::Order(ix), Some((_, request_hash))) = (file.document, &mut report.part) {
            *request_hash = REVERSED_CONTENT;
            self.keep_request_id(ix, report);
        }
    }

    /// Marks movements that a caller has reversed in their tracked events, so that rebooking an event does not bring them back.
    pub(crate) fn drop_reversed(&mut self, step: &mut Step, reversed: &[Original]) {
        let seqs = set_of(reversed.iter().map(|it| it.seq));
        // The movements may belong to several events, because the shop's return is tracked as one event for each store.
        for id in set_of(seqs.iter().filter_map(|&seq| Some(self.recent.event_with(seq)?.0))) {
            let report = self.recent.events().get(id).and_then(|event| event.report.clone());
            self.drop_movements(step, id, &seqs);
            if let Some(report) = report {
                self.pair_unannounced(step, &report);
            }
        }
    }
}
