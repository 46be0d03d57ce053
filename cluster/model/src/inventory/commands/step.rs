//! The context that command handlers receive, and the mutations that they share.
//!
//! Each mutation updates the digest together with the record. [`Inventory::book`] also appends the movement to the entry's output.

use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::Hold;
use crate::inventory::tables::rows::Row;
use crate::inventory::tables::transfers::{ItemSums, Transfer};
use crate::{Actor, Cause, ItemId, Movement, MovementKind, Reason, Record, Reference, RowKey, Seq, StoreId};

/// The context of the entry that is being applied, and its output so far.
#[derive(Default)]
pub struct Step {
    pub records: Vec<Record>,
    pub trim_before: Option<Seq>,
}

/// The actor, reason and reference that are recorded on a ledger record.
#[derive(Default, Clone, Copy)]
pub struct Attribution<'a> {
    pub actor: Option<&'a Actor>,
    pub reason: Option<&'a Reason>,
    pub reference: Option<&'a Reference>,
}

/// A borrowed row key.
#[derive(Clone, Copy)]
pub struct RowName<'a> {
    pub store: &'a StoreId,
    pub item: &'a ItemId,
}

impl RowName<'_> {
    pub fn key(self) -> RowKey {
        RowKey { store: self.store.clone(), item: self.item.clone() }
    }
}

impl Inventory {
    /// Changes a row and emits the corresponding movement. Every change to a row's balances goes through this function.
    pub(super) fn book(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        (kind, qty, cause): (MovementKind, i64, Cause),
        change: impl FnOnce(&mut Row),
    ) {
        let seq = self.clock.last_seq.next();
        #[cfg(feature = "planted-bugs")]
        let seq = match crate::planted::is(crate::planted::Bug::SkippedSequence) && seq.0.is_multiple_of(40) {
            true => seq.next(),
            false => seq,
        };
        self.clock.last_seq = seq;
        let names = self.row_names(ix);
        let row = self.rows.get_mut(ix);
        let prev_seq = Seq(row.last_seq);
        // A new row is not yet part of the digest.
        let before = if prev_seq == Seq(0) { 0 } else { row.digest(names) };
        change(row);
        row.version += 1;
        row.last_seq = seq.0;
        self.sums.stock = self.sums.stock.wrapping_sub(before).wrapping_add(row.digest(names));
        let at = self.clock.now;
        step.records.push(Record::Movement(Movement {
            seq,
            at,
            at_utc: at.to_utc(self.clock.utc_offset_ms.unwrap_or_default()),
            kind,
            store: self.stores.text(row.store).clone(),
            item: self.items.text(row.item).clone(),
            qty,
            available: row.available,
            reserved: row.reserved,
            version: row.version.get(),
            prev_seq,
            cause,
            actor: by.actor.cloned(),
            reason: by.reason.cloned(),
            reference: by.reference.cloned(),
        }));
    }

    /// Changes a hold and updates the digest.
    pub(super) fn change_hold(&mut self, ix: u32, change: impl FnOnce(&mut Hold)) {
        let before = self.hold_digest(self.holds.get(ix));
        self.holds.change(ix, change);
        let after = self.hold_digest(self.holds.get(ix));
        self.sums.holds = self.sums.holds.wrapping_sub(before).wrapping_add(after);
    }

    /// Changes a transfer and updates the digest.
    pub(super) fn change_transfer(&mut self, ix: u32, change: impl FnOnce(&mut Transfer)) {
        let before = self.transfer_digest(self.transfers.get(ix));
        self.transfers.change(ix, change);
        let after = self.transfer_digest(self.transfers.get(ix));
        self.sums.transfers = self.sums.transfers.wrapping_sub(before).wrapping_add(after);
    }

    /// Changes an item's transfer totals and updates the digest.
    pub(super) fn change_sums(&mut self, item: u32, change: impl FnOnce(&mut ItemSums)) {
        let name = self.items.hash(item);
        let mut sums = self.transfers.sums(item);
        let before = sums.digest(name);
        change(&mut sums);
        self.transfers.set_sums(item, sums);
        self.sums.transfers = self.sums.transfers.wrapping_sub(before).wrapping_add(sums.digest(name));
    }
}
