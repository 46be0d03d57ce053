//! The context that command handlers receive, and the mutations that they share.
//!
//! Each mutation updates the digest and the undo log together with the record. Orders alone are hashed at the end of the entry.
//! An *agreement entry* is an imported count that changed nothing: see `agreed_counts`.

use std::sync::Arc;

use super::notices::Notice;
use crate::commands::prelude::*;
use crate::dedup::{DedupRecord, StoredOutcome};
use crate::state::Body;
use crate::tables::arrivals::Paperwork;
use crate::tables::rows::Number;
use crate::tables::transfers::ItemSums;
use crate::tables::{DigestKind, Hold};
use crate::types::values::signal::StockLevel;
use crate::{ArchivedRecord, Description, Movement, MovementDetail, QtyCounts, Request};

/// The context of the entry that is being applied, and its output so far.
#[derive(Default)]
pub struct Step {
    pub records: Vec<Record>,
    pub trim_before: Option<Seq>,
    /// Whether there is no entry, and the leader only asks whether a basket would be refused. See [`Inventory::refuse_unlogged`].
    pub(crate) is_trial: bool,
    /// The records that the leader found in the archive for this entry.
    pub(crate) found: BTreeMap<ArchiveId, ArchivedRecord>,
    /// The movements of the current command that took their row across a threshold.
    pub(crate) crossings: Vec<Crossing>,
    /// The latest list of stores in the entry, and the caller that it restricts.
    pub(crate) scope: Option<(Option<Actor>, Arc<[StoreId]>)>,
    /// The events that the entry voids, each with its movements once the entry has booked it.
    pub(crate) voided: BTreeMap<u128, Option<Vec<Original>>>,
    /// The notices that the current command raises or closes, which wait until it cannot be rolled back.
    pub(crate) notices: Vec<Notice>,
    /// The rows that the current command has created, while any item is under a stop-sale.
    pub(crate) new_rows: Vec<RowSlot>,
    /// The current command's input for [`Inventory::update_receipt_notices`].
    pub(crate) arrival_changes: Vec<(RowSlot, ArrivalChange)>,
}

/// A change that can make two bookings of a row look like one delivery, or end that doubt.
pub enum ArrivalChange {
    /// A receipt, a count or a reversal, by its position in [`Step::records`].
    Movement { record: usize, reporter: Option<Reporter> },
    /// An adjustment that adds units, from staff or from a till.
    Gain { record: usize },
    /// Pairing has found that these movements are one delivery, of which each reporter has told its total.
    Tallied { movements: Vec<Seq>, totals: [u64; 3], paperwork: Paperwork },
}

/// A movement that changed its row's stock level.
pub struct Crossing {
    /// A slot would not do: an atomic batch can remove a row and create it again, and the two must not be netted.
    pub row: Number,
    pub record: usize,
    pub before: StockLevel,
    pub after: StockLevel,
}

impl Step {
    /// Stores the list of stores that restricts a request's caller. Later requests in the entry may refer to it, even if this is a retry.
    #[inline]
    pub fn note_scope(&mut self, request: &Request) {
        if let Some(stores) = request.command.listed_scope() {
            self.scope = Some((request.actor.clone(), Arc::clone(stores)));
        }
    }

    /// The stores that a restricted caller may use. The list is empty if the entry's latest one belongs to another caller.
    pub(crate) fn scope_of(&self, actor: Option<&Actor>) -> &[StoreId] {
        self.scope.as_ref().filter(|(owner, _)| owner.as_ref() == actor).map_or(&[], |(_, stores)| stores)
    }

    /// Attaches stock signals, such as low stock, to each row's last movement that crossed a threshold in this command. Only the net change
    /// counts, so a command that releases units and reserves them again signals nothing.
    #[inline]
    pub fn mark_signals(&mut self) {
        if !self.crossings.is_empty() {
            self.mark_net_crossings();
        }
    }

    /// For each row, compares the stock level before its first crossing with that after its last, and puts the signals on the last.
    fn mark_net_crossings(&mut self) {
        self.crossings.sort_by_key(|crossing| crossing.row);
        for of_row in self.crossings.chunk_by(|one, next| one.row == next.row) {
            let (first, last) = (&of_row[0], &of_row[of_row.len() - 1]);
            let signals = first.before.signals_to(last.after);
            if let Record::Movement(movement) = &mut self.records[last.record]
                && !signals.is_empty()
            {
                movement.detail.get_or_insert_default().signals = signals;
            }
        }
        self.crossings.clear();
    }

    /// Suppresses the stock signal of the movement that was just booked. For example, removing a row must not signal a restock.
    pub(crate) fn ignore_last_crossing(&mut self) {
        let records = self.records.len();
        self.crossings.pop_if(|crossing| crossing.record + 1 == records);
    }

    /// Discards the records after the first `records`, to roll back a transaction.
    pub fn truncate(&mut self, records: usize) {
        self.records.truncate(records);
        self.notices.clear();
        self.arrival_changes.clear();
        self.crossings.clear();
    }

    /// The counts and changes of on hand from position `first` up to record `last`, without automatic corrections and agreement entries.
    pub fn moved_goods(&self, first: usize, last: Seq) -> impl Iterator<Item = &Movement> {
        let records = self.records[first..].iter().take_while(move |record| record.seq() <= last);
        records.filter_map(Record::movement).filter(|movement| {
            let is_count =
                movement.kind == MovementKind::Counted && !movement.is_already_counted_correction();
            movement.goods_moved() != 0 || (is_count && !movement.has_agreed())
        })
    }

    /// Sets `first_seq` on a command's movements, from position `first` on, so that ledger readers can group them. Leading expiries and
    /// agreement entries are skipped, because the command only triggered them. Movements that only reserve or release get no link.
    #[inline]
    pub(crate) fn link_movements(&mut self, first: usize) {
        let mut own = self.records[first..].iter_mut().skip_while(|record| match record {
            Record::Movement(movement) => movement.kind == MovementKind::Expired || movement.has_agreed(),
            Record::Order(event) => event.kind == OrderEventKind::Expired,
        });
        let Some(first) = own.next() else { return };
        for record in own {
            if let Record::Movement(movement) = record
                && (movement.goods_moved() != 0
                    || matches!(movement.kind, MovementKind::Counted | MovementKind::Blocked))
            {
                movement.tagged_mut().first_seq.get_or_insert(first.seq());
            }
        }
    }

    /// Records the member of `staff` on the movements of `actor` from position `first` on, except for expiries and agreement entries.
    pub(crate) fn record_staff(&mut self, first: usize, actor: Option<&Actor>, staff: &Description) {
        for record in &mut self.records[first..] {
            if let Record::Movement(movement) = record
                && movement.actor.as_ref() == actor
                && movement.kind != MovementKind::Expired
                && !movement.has_agreed()
            {
                movement.tagged_mut().staff = Some(staff.clone());
            }
        }
    }

    /// Changes the detail of the movement that was just booked.
    pub(crate) fn annotate(&mut self, change: impl FnOnce(&mut MovementDetail)) {
        self.change_last_movement(|movement| change(movement.detail.get_or_insert_default()));
    }

    pub(crate) fn change_last_movement(&mut self, change: impl FnOnce(&mut Movement)) {
        if let Some(Record::Movement(movement)) = self.records.last_mut() {
            change(movement);
        }
    }
}

/// The actor, reason and reference that are recorded on a ledger record.
#[derive(Default, Clone, Copy)]
pub struct Attribution<'a> {
    pub actor: Option<&'a Actor>,
    pub reason: Option<&'a Reason>,
    pub reference: Option<&'a Reference>,
    pub code: Option<ReasonCode>,
    /// Who reports the goods and for which order, if the request says so.
    pub reporter: Option<Reporter>,
    pub order_reference: Option<&'a Reference>,
    /// The reporter that movements record. Unlike `reporter`, it decides nothing, and a stored report has it when it is booked later.
    pub recorded_reporter: Option<Reporter>,
    /// What the sender says that the quantities beside its codes count.
    pub qty_counts: Option<QtyCounts>,
    /// How far a book entry is below 0.
    pub deficit: u64,
    /// Whether the caller is restricted to [`Step::scope_of`].
    pub is_scoped: bool,
    /// Whether a launch binds the request even if it says that its goods have left.
    pub within_launches: bool,
    /// Whether a receipt came on a row's route, and not as a store's event.
    pub is_row_receipt: bool,
    /// The invoice cost that `Received` movements record.
    pub cost: Option<&'a crate::Cost>,
}

impl<'a> Attribution<'a> {
    /// The attribution with the reason and the reference that a command states.
    pub fn with_note(self, reason: impl Into<Option<&'a Reason>>, reference: Option<&'a Reference>) -> Self {
        Self { reason: reason.into(), reference, ..self }
    }
}

/// A borrowed row key.
#[derive(Clone, Copy)]
pub struct RowName<'a> {
    pub store: &'a StoreId,
    pub item: &'a ItemId,
}

impl RowName<'_> {
    pub fn unknown(self) -> Refusal {
        Refusal::UnknownItem { rows: vec![self.key()], omitted: 0 }
    }

    pub fn key(self) -> RowKey {
        RowKey { store: self.store.clone(), item: self.item.clone() }
    }
}

impl Inventory {
    /// Looks up a store event's deduplication record, first in memory and then in the archive.
    pub(crate) fn known_event(&self, step: &Step, id: u128) -> Option<DedupRecord> {
        self.events.find(id).cloned().or_else(|| {
            let Body::Event(event) = self.archived(step, ArchiveId::Event(id))? else { return None };
            Some(event)
        })
    }

    /// Adds a record with a new id to the table of store events, and updates the digest.
    pub(crate) fn remember_event(&mut self, id: u128, fingerprint: u64, outcome: StoredOutcome) {
        debug_assert!(self.events.find(id).is_none(), "an event id is stored once");
        let record = DedupRecord { id, fingerprint, at: self.clock.now, outcome };
        self.sums.keys = self.sums.keys.wrapping_add(record.digest(DigestKind::Event));
        self.events.push(record);
        self.undo.push(|| Undo::EventAdded);
    }

    pub(crate) fn add_hold(&mut self, hold: Hold) -> HoldSlot {
        debug_assert!(self.holds.find(hold.id).is_none(), "a hold id is used once");
        debug_assert_hold(&hold);
        let ix = self.holds.insert(hold);
        self.undo.push(|| Undo::HoldAdded(ix));
        self.sums.holds = self.sums.holds.wrapping_add(self.hold_digest(self.holds.get(ix)));
        ix
    }

    pub(crate) fn add_transfer(&mut self, transfer: Transfer) -> TransferSlot {
        debug_assert!(self.transfers.find(transfer.id).is_none(), "a transfer id is used once");
        debug_assert_transfer(&transfer);
        self.sums.transfers = self.sums.transfers.wrapping_add(self.transfer_digest(&transfer));
        let ix = self.transfers.insert(transfer);
        self.undo.push(|| Undo::TransferAdded(ix));
        ix
    }

    /// Changes a hold, and clears the flags that only an open hold or an open reservation can have.
    pub(crate) fn change_hold(&mut self, ix: HoldSlot, change: impl FnOnce(&mut Hold)) {
        let before = self.hold_digest(self.holds.get(ix));
        self.undo.push(|| Undo::Hold(ix, self.holds.get(ix).clone()));
        self.holds.change(ix, |hold| {
            change(hold);
            let is_open_reservation = hold.ended_by.is_none() && hold.kind == HoldKind::Reservation;
            hold.is_forced &= is_open_reservation;
            hold.terms.has_default_deadline &= is_open_reservation;
            hold.terms.accepts_incoming &= hold.ended_by.is_none();
        });
        debug_assert_hold(self.holds.get(ix));
        let after = self.hold_digest(self.holds.get(ix));
        self.sums.holds = self.sums.holds.wrapping_sub(before).wrapping_add(after);
    }

    pub(crate) fn change_transfer(&mut self, ix: TransferSlot, change: impl FnOnce(&mut Transfer)) {
        let before = self.transfer_digest(self.transfers.get(ix));
        self.undo.push(|| Undo::Transfer(ix, self.transfers.get(ix).clone()));
        self.transfers.change(ix, change);
        debug_assert_transfer(self.transfers.get(ix));
        let after = self.transfer_digest(self.transfers.get(ix));
        self.sums.transfers = self.sums.transfers.wrapping_sub(before).wrapping_add(after);
    }

    /// Changes the totals by which the audit balances an item's transfers.
    pub(crate) fn change_sums(&mut self, item: u32, change: impl FnOnce(&mut ItemSums)) {
        let name = self.items.hash(item);
        let mut sums = self.transfers.sums(item);
        self.undo.push(|| Undo::ItemSums(item, sums));
        let before = sums.digest(name);
        change(&mut sums);
        self.transfers.set_sums(item, sums);
        self.sums.transfers = self.sums.transfers.wrapping_sub(before).wrapping_add(sums.digest(name));
    }

    /// The newest archived version of a record. The archive's in-memory tail wins over what the leader read from disk for this entry.
    pub(crate) fn archived(&self, step: &Step, id: ArchiveId) -> Option<Body> {
        Body::of(self.archive.find(id).or_else(|| step.found.get(&id))?, self.rows.slot_count())
    }

    /// An archived idempotency key that is within its window. Its stored reply never changes, so it is not moved back into memory.
    pub(crate) fn archived_key(&self, step: &Step, id: u128) -> Option<DedupRecord> {
        let Body::Key(key) = self.archived(step, ArchiveId::Key(id))? else { return None };
        self.is_within_key_window(&key).then_some(key)
    }

    /// The order or transfer on which a report was filed. `marker` is derived from the report, and is a key in the table of store events.
    pub(crate) fn marked_document(&self, step: &Step, marker: u128) -> Option<ArchiveId> {
        self.known_event(step, marker)?.outcome.refers_to()
    }
}

/// The invariants of a hold, which hold after every change, even within a command.
fn debug_assert_hold(hold: &Hold) {
    debug_assert!(
        hold.lines.iter().all(|line| line.is_consistent()),
        "a line uses at most what was granted: {hold:?}"
    );
    debug_assert!(hold.ended_by.is_none() || !hold.is_open(), "an ended hold reserves nothing: {hold:?}");
    debug_assert!(
        hold.kind == HoldKind::Reservation || hold.deadline().is_none(),
        "only a reservation expires: {hold:?}"
    );
    debug_assert!(
        hold.kind != HoldKind::Block || hold.order.is_none(),
        "a block belongs to no order: {hold:?}"
    );
}

/// The invariants of a transfer, which hold after every change, even within a command.
fn debug_assert_transfer(transfer: &Transfer) {
    debug_assert!(transfer.is_consistent(), "no more units end than were shipped: {transfer:?}");
    debug_assert!(transfer.excess() <= transfer.received, "an excess has been received: {transfer:?}");
    let is_open = transfer.status == TransferStatus::Shipped;
    debug_assert_eq!(
        is_open,
        transfer.ended_at.is_none(),
        "only an ended transfer has an end time: {transfer:?}"
    );
    debug_assert!(
        transfer.is_request() || is_open == (transfer.in_transit() > 0),
        "a shipment is open while it has units in transit: {transfer:?}"
    );
}
