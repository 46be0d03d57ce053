//! Estimates the work that a command causes beyond what it names: tracking an event, and settling pending matches.
//! Their own limits bound it, so it refuses no single command.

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
    /// `rows` are those of the command's own lines, and `change` is the work of changing its record once.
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

    /// The events and lines that may wait under an index key when the next request is applied.
    fn waiting_under(&self, key: IndexKey) -> (u64, u64) {
        let known = self.inventory.recent.events_under(key).map(|(_, event)| (1, event.lines() as u64));
        let admitted = self.pending().filter_map(|it| it.waiting.get(&key).copied());
        known.chain(admitted).fold((0, 0), |sum, more| (sum.0 + more.0, sum.1 + more.1))
    }

    fn settling_work(&self, command: &Command, change: u64) -> u64 {
        let inventory = self.inventory;
        let is_edit = matches!(command.plain(), Command::StoreEvent(it) if matches!(it.kind, StoreEventKind::Substitution { .. }));
        let is_report = command.event().is_some() && command.voided_event().is_none() && !is_edit;
        if is_report || (!inventory.recent.has_pending() && self.pending().all(|it| it.waiting.is_empty())) {
            return 0;
        }
        let keys = inventory.needed_records(command).map(IndexKey::document);
        let waiting = keys.chain(self.reference_of_transfer(command)).map(|key| self.waiting_under(key));
        let is_transfer =
            matches!(command.properties().target, Target::NewTransfer { .. } | Target::Transfer(_));
        let per_line = if is_transfer { SCANNED } else { HISTORY };
        waiting.map(|(events, lines)| lines * REBOOKED + events * (change + lines * per_line)).sum()
    }

    /// Any change of a document reads its reports, and one that brings or removes a report may book them all again.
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
            if !is_report && stored == 0 && self.pending().all(|it| it.waiting.is_empty()) {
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
            return self.pending().filter_map(|it| Some(it.waiting.get(&costliest)?.1)).max().unwrap_or(0);
        }
        if command.event().is_some() && work > 0 {
            let (_, most) = self.footprint.waiting.entry(costliest).or_default();
            *most = work.max(*most);
        }
        work
    }

    /// The index key of the receipts that name the command's transfer by its reference.
    fn reference_of_transfer(&self, command: &Command) -> Option<IndexKey> {
        if let Command::Ship { to, item, reference, .. } | Command::Transfer { to, item, reference, .. } =
            command.plain()
        {
            return Some(ReferenceMatch::under(self.inventory.rules()).index_key(
                to,
                item,
                reference.as_ref()?,
            ));
        }
        let Target::Transfer(id) = command.properties().target else { return None };
        let transfer = self.inventory.transfers.get(self.inventory.transfers.find(id)?);
        let RowKey { store, item } = self.inventory.row_key(transfer.to);
        Some(ReferenceMatch::under(self.inventory.rules()).index_key(
            &store,
            &item,
            transfer.tagged.reference.as_ref()?,
        ))
    }

    /// The work of a report that may have to wait for its document, which is noted for the command that would settle it.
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

    /// The index keys under which a report may wait.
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
        let goods = self
            .inventory
            .goods_of(&named, Quantity::ONE, QtyRule::Stated(QtyCounts::Units), command.occurred_at(), None)
            .ok()?;
        let matching = ReferenceMatch::under(self.inventory.rules());
        Some(goods.iter().map(|(item, _)| matching.index_key(store, item, reference)).collect())
    }

    /// A void changes each event of its chain, and takes back or books again the last, whose lines its look-up may not list.
    fn voiding_work(&mut self, command: &Command) -> u64 {
        let Some(voided) = command.voided_event() else { return 0 };
        let recent = &self.inventory.recent;
        let known: usize = recent.chain(voided).filter_map(|id| Some(recent.events().get(id)?.lines())).sum();
        let lines = self
            .pending()
            .fold(known.max(command.originals().len()) as u64, |most, it| most.max(it.largest_event));
        self.footprint.largest_event = lines;
        (1 + lines) * 2 * TRACKED
    }
}

/// The size of an order's reports. A condensed fulfillment is as much work as one that is stored in full.
fn expanded_report_bytes(order: &Order) -> usize {
    let stored = order.tagged.reports.bytes();
    let lines = order.fulfillments().last().filter(|_| stored > 0).map_or(0, |it| it.lines.len());
    stored.max(lines * FILED_LINE_BYTES as usize)
}
