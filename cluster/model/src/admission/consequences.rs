//! Estimates the work that a command causes indirectly. A *report* is a store event or request that says that goods have moved, and its
//! *document* is the order or transfer that it names. A report that arrives first waits for its document, and is booked again when that
//! appears. Other limits bound this work, so it can fill an entry but never refuses a single command.

use super::work::{HISTORY, SCANNED};
use crate::tables::recent::keys::ReferenceMatch;
use crate::tables::{IndexKey, Order};
use crate::{
    Admission, ArchiveId, Command, FactKind, ItemRef, OrderAction, QtyCounts, QtyRule, Quantity, ReceiptKind,
    RowKey, StoreEventKind, Target,
};

/// Storing one line of an event whose booking may have to change.
const TRACKED: u64 = 6000;
/// Reversing one line of such an event, and booking it again.
const REBOOKED: u64 = 4 * TRACKED;

/// About the size of one booked line in the reports of a document.
const FILED_LINE_BYTES: u64 = 100;

impl Admission<'_> {
    /// Estimates all indirect work of a command. `rows` counts the rows of its own lines, and `change` is the work of changing its record.
    #[inline]
    pub(super) fn consequent_work(&mut self, command: &Command, rows: u64, change: u64) -> u64 {
        match command.plain() {
            Command::Reserve { .. } | Command::Confirm { .. } | Command::Release { .. } => 0,
            _ => {
                self.settling_work(command, change)
                    + self.tracking_work(command, rows)
                    + self.filing_work(command, rows, change)
                    + self.voiding_work(command)
            }
        }
    }

    /// Counts the events, and their lines, that may be waiting under `key` when the next request is applied, including those in flight.
    fn waiting_under(&self, key: IndexKey) -> (u64, u64) {
        let known = self.inventory.recent.events_under(key).map(|(_, event)| (1, event.lines() as u64));
        let admitted = self.pending().filter_map(|entry| entry.waiting.get(&key).copied());
        known.chain(admitted).fold((0, 0), |sum, more| (sum.0 + more.0, sum.1 + more.1))
    }

    /// Estimates the work of booking the reports that wait for the document which this command creates or changes.
    fn settling_work(&self, command: &Command, change: u64) -> u64 {
        let inventory = self.inventory;
        let is_edit = matches!(command.plain(), Command::StoreEvent(event) if matches!(event.kind, StoreEventKind::Substitution { .. }));
        let is_report = command.event().is_some() && command.voided_event().is_none() && !is_edit;
        let is_none_in_flight = || self.pending().all(|entry| entry.waiting.is_empty());
        if is_report || (!inventory.recent.has_pending() && is_none_in_flight()) {
            return 0;
        }
        let keys = inventory.needed_records(command).map(IndexKey::document);
        let waiting = keys.chain(self.reference_of_transfer(command)).map(|key| self.waiting_under(key));
        let is_transfer =
            matches!(command.properties().target, Target::NewTransfer { .. } | Target::Transfer(_));
        let per_line = if is_transfer { SCANNED } else { HISTORY };
        waiting.map(|(events, lines)| lines * REBOOKED + events * (change + lines * per_line)).sum()
    }

    /// Estimates the work on the reports that are stored with the command's documents. Any change reads them, and adding or removing one
    /// may book them all again. If the command is itself a report, this adds it to the footprint.
    fn filing_work(&mut self, command: &Command, rows: u64, change: u64) -> u64 {
        let inventory = self.inventory;
        let is_report = command.event().is_some()
            || command.fact().is_some()
            || matches!(
                command.plain(),
                Command::ReceiveTransfer { .. }
                    | Command::Order { action: OrderAction::Fulfil { .. } | OrderAction::Return(_), .. }
            );
        let markers = inventory.document_markers(command).into_iter();
        let marked = markers.filter_map(|marker| inventory.events.find(marker)?.outcome.refers_to());
        let mut work = 0;
        for id in inventory.needed_records(command).chain(marked) {
            let bytes = match id {
                ArchiveId::Order(_) => {
                    self.read_record(id, |_, order| order.map_or(0, expanded_report_bytes))
                }
                ArchiveId::Transfer(_) => {
                    inventory.find_document(id).map(|slot| inventory.packed_reports(slot).bytes())
                }
                ArchiveId::Hold(_) | ArchiveId::Key(_) | ArchiveId::Event(_) => continue,
            };
            let stored = bytes.unwrap_or(0) as u64 / FILED_LINE_BYTES;
            if !is_report && stored == 0 && self.pending().all(|entry| entry.waiting.is_empty()) {
                continue;
            }
            let key = IndexKey::reports_in_flight(id);
            let (events, lines) = self.waiting_under(key);
            work += (stored + lines) * REBOOKED + (stored + events) * change;
            if is_report {
                work += rows * TRACKED;
                let (events, lines) = self.footprint.waiting.entry(key).or_default();
                *events += 1;
                *lines += rows.max(1);
            }
        }
        // The void of an event that is still in flight names no document yet, so it counts like the costliest of them.
        let costliest = IndexKey::costliest_report();
        if command.voided_event().is_some() && work == 0 {
            let pending = self.pending().filter_map(|entry| Some(entry.waiting.get(&costliest)?.1));
            return pending.max().unwrap_or(0);
        }
        if command.event().is_some() && work > 0 {
            let (_, most) = self.footprint.waiting.entry(costliest).or_default();
            *most = work.max(*most);
        }
        work
    }

    /// Returns the index key under which receipts wait for the command's transfer, if that transfer has a reference.
    fn reference_of_transfer(&self, command: &Command) -> Option<IndexKey> {
        let matching = ReferenceMatch::under(self.inventory.rules());
        if let Command::Ship { to, item, reference, .. } | Command::Transfer { to, item, reference, .. } =
            command.plain()
        {
            return Some(matching.index_key(to, item, reference.as_ref()?));
        }
        let Target::Transfer(id) = command.properties().target else { return None };
        let transfer = self.inventory.transfers.get(self.inventory.transfers.find(id)?);
        let RowKey { store, item } = self.inventory.row_key(transfer.to);
        Some(matching.index_key(&store, &item, transfer.tagged.reference.as_ref()?))
    }

    /// Estimates the work of storing a report that may have to wait for its document. It also adds the report to the footprint, so that a
    /// later command on that document is charged for settling it.
    fn tracking_work(&mut self, command: &Command, rows: u64) -> u64 {
        let awaited = self.awaited_by(command).unwrap_or_default();
        let mut work = if awaited.is_empty() { 0 } else { (1 + rows) * TRACKED };
        for key in awaited {
            work += self.waiting_under(key).1 * SCANNED;
            let (events, lines) = self.footprint.waiting.entry(key).or_default();
            (*events, *lines) = (*events + 1, *lines + rows);
        }
        work
    }

    /// Returns the index keys under which the command may wait: its document's, or for a delivery receipt one for each item and reference.
    fn awaited_by(&self, command: &Command) -> Option<Vec<IndexKey>> {
        let (store, named, kind, reference) = match command.plain() {
            Command::StoreEvent(event) => match &event.kind {
                StoreEventKind::Scan { code, kind } => {
                    (&event.store, ItemRef::Code(code.clone()), *kind, event.reference.as_ref()?)
                }
                _ => return Some(vec![IndexKey::document(event.document()?)]),
            },
            _ => {
                let fact = command.fact().filter(|_| command.options().tagged.run.is_none())?;
                (fact.store, fact.item.clone().into(), fact.kind, fact.reference?)
            }
        };
        let FactKind::Receipt(_, ReceiptKind::Delivery) = kind else { return None };
        let rule = QtyRule::Stated(QtyCounts::Units);
        let goods = self.inventory.goods_of(&named, Quantity::ONE, rule, command.occurred_at(), None).ok()?;
        let matching = ReferenceMatch::under(self.inventory.rules());
        Some(goods.iter().map(|(item, _)| matching.index_key(store, item, reference)).collect())
    }

    /// Estimates the work of a void, which updates a chain of voids and then reverses or rebooks the original event. That event may still
    /// be in flight, so the estimate uses at least the lines of the largest pending event.
    fn voiding_work(&mut self, command: &Command) -> u64 {
        let Some(voided) = command.voided_event() else { return 0 };
        let recent = &self.inventory.recent;
        let known: usize = recent.chain(voided).filter_map(|id| Some(recent.events().get(id)?.lines())).sum();
        let known = known.max(command.originals().len()) as u64;
        let lines = self.pending().fold(known, |most, entry| most.max(entry.largest_event));
        self.footprint.largest_event = lines;
        (1 + lines) * 2 * TRACKED
    }
}

/// Returns the size of an order's reports, counting its last fulfillment in full. That is stored condensed, but is no less work.
fn expanded_report_bytes(order: &Order) -> usize {
    let stored = order.tagged.reports.bytes();
    let lines = order.fulfillments().last().filter(|_| stored > 0).map_or(0, |last| last.lines.len());
    stored.max(lines * FILED_LINE_BYTES as usize)
}
