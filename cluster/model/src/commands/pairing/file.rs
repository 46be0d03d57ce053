//! Loads and stores the *file* of an order or a transfer (a *document*): all reports of its hand-overs, returns and receipts.
//!
//! A command calls `open_file`, adds or removes a report, calls `reconcile` to update the bookings, and ends with `close_file`. A *marker*
//! maps an event id or a ledger record to the document, so that a void or a reversal can find the file. [`super`] defines the other terms.

use super::shares::sum_by_row;
use crate::commands::prelude::*;
use crate::dedup::StoredOutcome;
use crate::tables::recent::events::{EventKind, Particulars, Report, Sender};
use crate::tables::reports::{Act, FiledReport, ReportFile};
use crate::types::stores::reporter::PackedReports;
use crate::wire::key::{filed_event_id, filed_record_id};

/// The most reports of one document, and the most lines in them. Each new report reads them all.
const MAX_REPORTS: usize = 256;
const MAX_REPORTED_LINES: usize = 20_000;

/// One report can displace all others, and booking each again reads its whole order. This bounds their number times the order's lines.
const MAX_REBOOKING_WORK: usize = 100_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum DocumentSlot {
    Order(OrderSlot),
    Transfer(TransferSlot),
}

/// The reports of a document while a command works on them.
pub struct OpenFile {
    pub document: DocumentSlot,
    pub content: ReportFile,
    /// The ids of the events that arrived before the document, and that `open_file` has added to `content`.
    pub adopted: Vec<u128>,
    pub incoming: Option<IncomingReport>,
    /// The last ledger record before the file was opened.
    pub opened_at: Seq,
    /// After reconciling, whether the reported sales account for all returns that the order does not cover.
    pub explains_returns: bool,
}

/// The report that the current command brings.
#[derive(Clone, Copy)]
pub struct IncomingReport {
    pub id: u128,
    /// The time of its movements, unless that is the commit time.
    pub occurred_at: Option<UtcMillis>,
    /// The last record of its own booking.
    pub last: Option<Seq>,
}

impl OpenFile {
    pub(super) fn reports_of(&self, act: Act) -> impl Iterator<Item = &FiledReport> + Clone {
        self.content.reports.iter().filter(move |it| it.act == act)
    }

    pub(super) fn reported_by(&self, reporter: Reporter, act: Act) -> Units {
        self.reported_from(reporter as usize, act)
    }

    /// Sums, by row, the goods in the reports of `act` from one [`FiledReport::source`].
    pub(super) fn reported_from(&self, source: usize, act: Act) -> Units {
        let goods = self.reports_of(act).filter(|it| it.source() == source).flat_map(|it| &it.goods);
        sum_by_row(goods.map(|line| (row_of(line), line.qty.get())))
    }

    /// Sums, by row, the reported units that are booked on the document itself and not as plain movements.
    pub fn covered(&self, act: Act) -> Units {
        sum_by_row(self.reports_of(act).flat_map(|it| &it.shares).map(|(row, share)| (row, share.covered)))
    }

    pub(super) fn report_mut(&mut self, id: u128) -> Option<&mut FiledReport> {
        self.content.reports.iter_mut().rfind(|report| report.id == id)
    }
}

impl FiledReport {
    pub(super) fn by(&self) -> Attribution<'_> {
        Attribution {
            actor: self.actor.as_ref(),
            reason: self.reason.as_ref(),
            reference: self.reference.as_ref(),
            recorded_reporter: self.is_stated.then_some(self.reporter),
            cost: self.cost.as_ref().or(self.paired_cost.as_ref()),
            ..Attribution::default()
        }
    }

    /// Converts a store event's report, leaving `goods` empty. Returns `None` for kinds that are never filed, such as counts.
    pub(super) fn of_event(id: u128, report: &Report, now: UtcMillis) -> Option<Self> {
        let (act, inferred_reporter) = match report.what {
            EventKind::Sale(_) | EventKind::NamedSale(_) => (Act::HandOver, Reporter::Staff),
            EventKind::Return(_) => (Act::Return, Reporter::System),
            EventKind::Delivery(Some(_)) => (Act::Receipt, Reporter::Staff),
            EventKind::Delivery(None) => (Act::Receipt, Reporter::Till),
            EventKind::Waste(_)
            | EventKind::Adjustment { .. }
            | EventKind::Count { .. }
            | EventKind::Void(..) => return None,
        };
        let reporter = match report.reporter {
            Sender::Document | Sender::Row => inferred_reporter,
            Sender::Till => Reporter::Till,
            Sender::Staff => Reporter::Staff,
            Sender::Stated(reporter) => reporter,
        };
        Some(Self {
            id,
            act,
            reporter,
            is_stated: matches!(report.reporter, Sender::Stated(_)),
            occurred_at_ms: report.occurred_at.unwrap_or(now).0,
            is_dated: report.occurred_at.is_some(),
            event: report.event.clone(),
            actor: report.actor.clone(),
            reason: report.reason.clone(),
            reference: report.reference.clone(),
            is_store_assumed: report.particulars == Particulars::StoreAssumed,
            cost: report.particulars.stated_cost(),
            paired_cost: report.particulars.paired_cost(),
            is_row_receipt: report.reporter == Sender::Row,
            is_by_reference: report.what == EventKind::Delivery(None),
            ..Self::default()
        })
    }

    /// The inverse of [`Self::of_event`].
    pub(super) fn as_event(&self, store: &StoreId, document: ArchiveId) -> Report {
        let kind = match (document, self.act) {
            (ArchiveId::Order(order), Act::Return) => EventKind::Return(Some(order)),
            (ArchiveId::Order(order), _) => EventKind::Sale(Some(order)),
            (ArchiveId::Transfer(transfer), _) if !self.is_by_reference => {
                EventKind::Delivery(Some(transfer))
            }
            _ => EventKind::Delivery(None),
        };
        let reporter = match self.reporter {
            reporter if self.is_stated => Sender::Stated(reporter),
            _ if self.is_row_receipt => Sender::Row,
            Reporter::Till => Sender::Till,
            Reporter::Staff => Sender::Staff,
            Reporter::System => Sender::Document,
        };
        Report {
            event: self.event.clone(),
            occurred_at: Some(UtcMillis(self.occurred_at_ms)),
            goods: self.goods.iter().map(|line| (line.item.clone(), line.qty)).collect(),
            reporter,
            particulars: Particulars::of_cost(self.cost.as_ref()),
            ..Report::new(store, None, self.by(), kind)
        }
    }
}

impl Inventory {
    /// Finds the order or the shipped transfer `id`. Other kinds of record have no file.
    pub(crate) fn find_document(&self, id: ArchiveId) -> Option<DocumentSlot> {
        match id {
            ArchiveId::Order(order) => self.orders.find(order).map(DocumentSlot::Order),
            // A receipt that overtakes the shipment of a request waits for it.
            ArchiveId::Transfer(transfer) => self
                .transfers
                .find(transfer)
                .filter(|&ix| !self.transfers.get(ix).is_request())
                .map(DocumentSlot::Transfer),
            ArchiveId::Hold(_) | ArchiveId::Key(_) | ArchiveId::Event(_) => None,
        }
    }

    pub(super) fn document_id(&self, document: DocumentSlot) -> ArchiveId {
        match document {
            DocumentSlot::Order(ix) => ArchiveId::Order(self.orders.get(ix).id),
            DocumentSlot::Transfer(ix) => ArchiveId::Transfer(self.transfers.get(ix).id),
        }
    }

    pub(crate) fn packed_reports(&self, document: DocumentSlot) -> &PackedReports {
        match document {
            DocumentSlot::Order(ix) => &self.orders.get(ix).tagged.reports,
            DocumentSlot::Transfer(ix) => &self.transfers.get(ix).tagged.reports,
        }
    }

    /// Decodes the reports that a document has stored. The rows of items that have been merged are replaced with their current rows.
    pub(super) fn stored_file(&self, document: DocumentSlot) -> OpenFile {
        let mut content = self.packed_reports(document).unpack();
        if let DocumentSlot::Order(ix) = document {
            self.expand(self.orders.get(ix).id, &mut content);
        }
        if self.catalog.has_aliases() {
            for report in &mut content.reports {
                report.goods = self.current_lines(&report.goods);
                for (row, share) in std::mem::take(&mut report.shares) {
                    let sum = report.shares.entry(self.current_row(&row)).or_default();
                    sum.units = sum.units.saturating_add(share.units);
                    sum.covered = sum.covered.saturating_add(share.covered);
                }
            }
        }
        OpenFile {
            document,
            content,
            adopted: Vec::new(),
            incoming: None,
            opened_at: self.clock.last_seq,
            explains_returns: false,
        }
    }

    /// Whether a file can take another report with this many lines.
    pub(super) fn has_room(&self, file: &OpenFile, lines: usize) -> bool {
        let reports = &file.content.reports;
        let document_lines = match file.document {
            DocumentSlot::Order(ix) => self.holds.get(self.hold_of(ix)).lines.len(),
            DocumentSlot::Transfer(_) => 1,
        };
        reports.len() < MAX_REPORTS
            && reports.len() * document_lines < MAX_REBOOKING_WORK
            && reports.iter().map(|report| report.goods.len()).sum::<usize>() + lines <= MAX_REPORTED_LINES
    }

    /// Recomputes every report's share, and rebooks those that have changed. The caller must close the file afterwards.
    pub(crate) fn reconcile(&mut self, step: &mut Step, file: &mut OpenFile) {
        self.finish_adoption(step, file);
        match file.document {
            DocumentSlot::Order(ix) => self.reconcile_order(step, ix, file),
            DocumentSlot::Transfer(ix) => self.reconcile_transfer(step, ix, file),
        }
        self.close_conflicts(step, file);
    }

    /// Reconciles a document's reports after the document has changed, for example by a payment, because it may cover other units.
    pub(crate) fn reconcile_file(&mut self, step: &mut Step, document: DocumentSlot) {
        let mut file = self.open_file(document);
        if file.content.if_any().is_some() {
            // A merge has not moved the lines that reserve nothing.
            if self.catalog.has_aliases() {
                self.repoint_record(self.document_id(document));
            }
            self.reconcile(step, &mut file);
            self.close_file(step, file);
        }
    }

    /// Stores a file with its document, and writes the incoming report's markers. Returns the last ledger record booked for that report.
    pub(crate) fn close_file(&mut self, step: &mut Step, mut file: OpenFile) -> Option<Seq> {
        debug_assert!(file.adopted.is_empty(), "an event is either filed or waiting");
        debug_assert!(file.content.reports.len() <= MAX_REPORTS, "a file stays within its limit");
        let document = file.document;
        if let Some(IncomingReport { id, last, .. }) = file.incoming
            && let Some(report) = file.report_mut(id)
        {
            // Remember the records by which the sender can reverse the report, even after a rebooking. `last` stands for all of it.
            if report.first_booked.is_empty() {
                let others = report.booked.iter().filter(|it| Some(it.seq) != last);
                report.first_booked = others.map(|it| (it.seq, Some(it.row.item.clone()))).collect();
                report.first_booked.extend(last.map(|last| (last, None)));
            }
            if report.event.is_some() {
                self.mark_document(filed_event_id(id), document);
            }
            // A reversal can find the document from a fulfillment's order event, but needs a marker for a `Ready` event or a plain
            // movement.
            let is_ready =
                |it: &Record| matches!(it, Record::Order(event) if event.kind == OrderEventKind::Ready);
            let ends_ready = step.records.iter().rfind(|it| Some(it.seq()) <= last).is_some_and(is_ready);
            let needs_marker = ends_ready || report.booked.iter().all(|it| it.document.is_none());
            if let Some(last) = last.filter(|_| needs_marker) {
                self.mark_document(filed_record_id(last), document);
            }
        }
        self.store_file(step, &file);
        file.incoming?.last
    }

    /// Records that `marker` belongs to `document`. It is stored in the table of event ids, so it is archived like the event's own id.
    pub(super) fn mark_document(&mut self, marker: u128, document: DocumentSlot) {
        if self.events.find(marker).is_none() {
            self.remember_event(marker, 0, StoredOutcome::pointing_to(self.document_id(document)));
        }
    }
}
