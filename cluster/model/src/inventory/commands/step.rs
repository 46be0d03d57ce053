//! The context that command handlers receive, and the mutations that they share.
//!
//! Each mutation updates the digest together with the record. [`Inventory::book`] also appends the movement to the entry's output.

use crate::inventory::state::{Inventory, PrefetchHint};
use crate::inventory::tables::holds::Hold;
use crate::inventory::tables::rows::Row;
use crate::inventory::tables::transfers::{ItemSums, Transfer};
use crate::{Actor, Cause, ItemId, Movement, MovementKind, Reason, Record, Reference, RowKey, Seq, StoreId};

/// What an entry has done so far.
#[derive(Default)]
pub struct Step {
    pub records: Vec<Record>,
    pub trim_before: Option<Seq>,
    /// Of the request that is decided now.
    pub hint: PrefetchHint,
}

/// Who asked for a movement, why, and what it belongs to.
#[derive(Default, Clone, Copy)]
pub struct Attribution<'a> {
    pub actor: Option<&'a Actor>,
    pub reason: Option<&'a Reason>,
    pub reference: Option<&'a Reference>,
}

/// The row that a command is about.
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
    /// Changes a row and writes down the movement that says so. The one way in which a row changes.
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
        // A row that is being made was not in the sum before.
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

    /// Changes a hold and its share of the digest.
    pub(super) fn change_hold(&mut self, ix: u32, change: impl FnOnce(&mut Hold)) {
        let before = self.hold_digest(self.holds.get(ix));
        self.holds.change(ix, change);
        let after = self.hold_digest(self.holds.get(ix));
        self.sums.holds = self.sums.holds.wrapping_sub(before).wrapping_add(after);
    }

    /// Changes a transfer and its share of the digest.
    pub(super) fn change_transfer(&mut self, ix: u32, change: impl FnOnce(&mut Transfer)) {
        let before = self.transfer_digest(self.transfers.get(ix));
        self.transfers.change(ix, change);
        let after = self.transfer_digest(self.transfers.get(ix));
        self.sums.transfers = self.sums.transfers.wrapping_sub(before).wrapping_add(after);
    }

    /// Changes the sums of an item and their share of the digest.
    pub(super) fn change_sums(&mut self, item: u32, change: impl FnOnce(&mut ItemSums)) {
        let name = self.items.hash(item);
        let mut sums = self.transfers.sums(item);
        let before = sums.digest(name);
        change(&mut sums);
        self.transfers.set_sums(item, sums);
        self.sums.transfers = self.sums.transfers.wrapping_sub(before).wrapping_add(sums.digest(name));
    }
}
