//! Rebuilds the stock rows and the open quantity of every hold from the ledger alone. The caller of an audit feeds it every
//! record that the ledger retains.
//!
//! It shares no code with `commands`, which wrote the records, except for the row type, its digest and the containers. An audit
//! that compares the two therefore finds bugs in either.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use super::report::Violation;
use crate::collections::index::Index;
use crate::collections::interner::Interner;
use crate::collections::paged::Paged;
use crate::collections::u56::{TooLarge, U56};
use crate::inventory::tables::rows::{self, Number, Row};
use crate::{
    Cause, HoldId, ItemId, Movement, MovementKind, OrderEvent, OrderEventKind, OrderId, OrderStatus,
    PaymentId, Record, Seq, StoreId,
};

/// Rows and open quantities as the ledger tells them.
///
/// A ledger that was trimmed tells less of rows and holds that are older than its start: where they stand, from their
/// first movement on, but not how they came there.
pub struct Replay {
    first: Seq,
    last_seq: Seq,
    /// The number of the row that is made next; right only when the ledger begins with the first.
    next_number: Number,
    /// Names in the order in which the ledger first has them.
    stores: Interner<StoreId>,
    items: Interner<ItemId>,
    /// Rows in the order in which the ledger first tells of them; those that are gone are marked as removed.
    rows: Paged<ReplayedRow>,
    /// Their places by their names.
    places: Index,
    /// By hold and place of the row.
    open: BTreeMap<(HoldId, u32), OpenQuantity>,
    shortfalls: BTreeMap<ItemId, u64>,
    /// Orders that may be paid.
    placed: BTreeSet<OrderId>,
    /// Payments that are owed to their buyers.
    due: BTreeSet<(OrderId, PaymentId)>,
}

/// A row as far as the ledger tells of it.
#[derive(Clone)]
pub(super) struct ReplayedRow {
    pub row: Row,
    /// The ledger has the row's first movement.
    pub whole: bool,
    /// The last movement was the only retirement that the ledger has of a row that is older: either the row was retired,
    /// or it is gone.
    pub maybe_gone: bool,
}

/// What is open of one line of a hold, as far as the ledger tells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OpenQuantity {
    /// So much.
    Exactly(u64),
    /// So much less than at the ledger's start.
    Less(u64),
}

impl Default for Replay {
    fn default() -> Self {
        Self::starting_at(Seq(1))
    }
}

impl Replay {
    /// Before the first record of a ledger that starts at `first`: 1 unless it was trimmed.
    #[must_use]
    pub fn starting_at(first: Seq) -> Self {
        let last_seq = Seq(first.0.saturating_sub(1));
        let next_number = Number::default();
        let (stores, items) = (Interner::default(), Interner::default());
        let (rows, places) = (Paged::default(), Index::default());
        let (open, shortfalls) = (BTreeMap::new(), BTreeMap::new());
        let (placed, due) = (BTreeSet::new(), BTreeSet::new());
        Self { first, last_seq, next_number, stores, items, rows, places, open, shortfalls, placed, due }
    }

    /// The first record of the ledger.
    #[must_use]
    pub fn first_seq(&self) -> Seq {
        self.first
    }

    /// The last record taken; the one before the first when there was none yet.
    #[must_use]
    pub fn last_seq(&self) -> Seq {
        self.last_seq
    }

    /// Whether it began no later than at `start`, and so knows all of a ledger that starts there.
    pub(super) fn covers(&self, start: Seq) -> bool {
        self.first <= start
    }

    /// All rows that are there, or may be.
    pub(super) fn rows(&self) -> impl Iterator<Item = &ReplayedRow> {
        self.rows.iter().filter(|told| !told.row.removed)
    }

    /// The row in a place; none when it is gone.
    pub(super) fn row(&self, place: u32) -> Option<&ReplayedRow> {
        Some(self.rows.get(place)).filter(|told| !told.row.removed)
    }

    /// The place of a row that the ledger tells of.
    pub(super) fn slot_of(&self, store: &StoreId, item: &ItemId) -> Option<u32> {
        let (store, item) = (self.stores.find(store.as_str())?, self.items.find(item.as_str())?);
        self.places.find(self.row_hash((store, item)), |place| self.rows.get(place).names() == (store, item))
    }

    /// The hash that a row is found by.
    fn row_hash(&self, (store, item): (u32, u32)) -> u64 {
        rows::spread(store, self.items.hash(item))
    }

    /// What is open of each hold, by the place of the row.
    pub(super) fn open(&self) -> &BTreeMap<(HoldId, u32), OpenQuantity> {
        &self.open
    }

    /// Orders that may be paid.
    pub(super) fn placed(&self) -> &BTreeSet<OrderId> {
        &self.placed
    }

    /// Payments that are owed to their buyers.
    pub(super) fn due(&self) -> &BTreeSet<(OrderId, PaymentId)> {
        &self.due
    }

    /// What fell short of an item's transfers since the ledger's start.
    pub(super) fn shortfall(&self, item: &ItemId) -> u64 {
        self.shortfalls.get(item).copied().unwrap_or_default()
    }

    /// The digest of the rebuilt rows: equal to [`crate::Digest::stock`] of the state at the same sequence, unless the
    /// ledger was trimmed.
    #[must_use]
    pub fn stock_digest(&self) -> u128 {
        let digest = |told: &ReplayedRow| told.row.digest(rows::names(&told.row, &self.stores, &self.items));
        self.rows().fold(0, |sum, told| sum.wrapping_add(digest(told)))
    }

    /// Takes the next record.
    ///
    /// # Errors
    /// A record that does not follow from those before it, in words.
    pub fn apply(&mut self, record: &Record) -> Result<(), Violation> {
        let seq = record.seq();
        let fault = |detail: String| Violation { invariant: 4, detail: format!("record {seq}: {detail}") };
        if seq != self.last_seq.next() {
            return Err(fault(format!("out of sequence after record {}", self.last_seq)));
        }
        match record {
            Record::Movement(movement) => self.replay_movement(movement),
            Record::Order(event) => self.replay_order(event),
        }
        .map_err(fault)?;
        self.last_seq = seq;
        Ok(())
    }

    fn replay_movement(&mut self, movement: &Movement) -> Result<(), String> {
        let place = self.replay_row(movement)?;
        self.replay_hold(movement, place)?;
        if movement.kind == MovementKind::Shortfall {
            let sum = self.shortfalls.entry(movement.item.clone()).or_default();
            *sum = sum.saturating_add(movement.qty.unsigned_abs());
        }
        Ok(())
    }

    /// Keeps whether the order may be paid, and what is owed for it.
    fn replay_order(&mut self, event: &OrderEvent) -> Result<(), String> {
        let is_placed = event.status == OrderStatus::Placed;
        let may_be_placed = self.placed.contains(&event.order) || self.first > Seq(1);
        let is_possible = match event.kind {
            OrderEventKind::Placed => is_placed && !self.placed.contains(&event.order),
            OrderEventKind::LinesReplaced => is_placed && may_be_placed,
            // It may be paid for after it was over.
            OrderEventKind::Paid => event.status == OrderStatus::Paid,
            OrderEventKind::Cancelled => event.status == OrderStatus::Cancelled && may_be_placed,
            OrderEventKind::Expired => event.status == OrderStatus::Expired && may_be_placed,
            OrderEventKind::PaymentFailed | OrderEventKind::RefundDue | OrderEventKind::Refunded => {
                self.first > Seq(1) || self.placed.contains(&event.order) == is_placed
            }
        };
        if !is_possible {
            return Err(format!(
                "event {:?} with status {:?} is not a valid transition",
                event.kind, event.status
            ));
        }
        if is_placed {
            self.placed.insert(event.order);
        } else {
            self.placed.remove(&event.order);
        }
        self.replay_refund(event)
    }

    fn replay_refund(&mut self, event: &OrderEvent) -> Result<(), String> {
        let due = event.payment.clone().map(|payment| (event.order, payment));
        let is_possible = match (event.kind, due) {
            (OrderEventKind::RefundDue, Some(due)) => self.due.insert(due),
            (OrderEventKind::Refunded, Some(due)) => self.due.remove(&due) || self.first > Seq(1),
            (OrderEventKind::Paid | OrderEventKind::PaymentFailed, Some(_)) => true,
            (
                OrderEventKind::Placed
                | OrderEventKind::LinesReplaced
                | OrderEventKind::Cancelled
                | OrderEventKind::Expired,
                None,
            ) => true,
            _ => false,
        };
        if is_possible {
            Ok(())
        } else {
            Err("the event is inconsistent with the payment's refund state".to_owned())
        }
    }

    /// Lets the movement's row follow; returns its place.
    fn replay_row(&mut self, movement: &Movement) -> Result<u32, String> {
        let place = self.slot_of(&movement.store, &movement.item).unwrap_or_else(|| self.add_slot(movement));
        let creates = movement.kind == MovementKind::Created;
        let told = self.rows.get_mut(place);
        if creates {
            if !told.row.removed && !told.maybe_gone {
                return Err("the row already exists".to_owned());
            }
            *told = ReplayedRow::new(told.names(), self.next_number);
            self.next_number = self.next_number.next();
        } else if told.row.removed {
            if movement.prev_seq == Seq(0) || movement.prev_seq >= self.first {
                return Err("the row does not exist".to_owned());
            }
            *told = ReplayedRow::before(told.names(), movement).ok_or("its quantity is invalid")?;
        }
        let was_retired = told.row.retired;
        told.follow(movement)?;
        told.row.removed = movement.kind == MovementKind::Retired && was_retired;
        Ok(place)
    }

    /// A place for a row that is not there yet.
    fn add_slot(&mut self, movement: &Movement) -> u32 {
        let (store, item) = (self.stores.intern(&movement.store), self.items.intern(&movement.item));
        let mut told = ReplayedRow::new((store, item), Number::default());
        told.row.removed = true;
        let place = self.rows.push(told);
        self.places.insert(self.row_hash((store, item)), place);
        place
    }

    /// Keeps what is open of the movement's hold on the row in `place`.
    fn replay_hold(&mut self, movement: &Movement, place: u32) -> Result<(), String> {
        let Cause::Hold { hold, .. } = movement.cause else { return Ok(()) };
        let (qty, is_whole) = (movement.qty.unsigned_abs(), self.first == Seq(1));
        let entry = self.open.entry((hold, place));
        let told = match &entry {
            Entry::Occupied(told) => Some(*told.get()),
            Entry::Vacant(_) => None,
        };
        let now = match (movement.kind, told) {
            // A line is reserved when it is made, or taken again: when nothing of it is open.
            (MovementKind::Reserved, None | Some(OpenQuantity::Less(_))) => OpenQuantity::Exactly(qty),
            (MovementKind::Extended, Some(OpenQuantity::Exactly(open))) if open != qty => {
                return Err(format!(
                    "it extends a different quantity than the {open} that the hold reserves"
                ));
            }
            (MovementKind::Extended, None) if is_whole => {
                return Err("it extends a hold that reserves nothing".to_owned());
            }
            (MovementKind::Extended, _) => OpenQuantity::Exactly(qty),
            (MovementKind::Confirmed | MovementKind::Released | MovementKind::Expired, told) => {
                less(told, qty, is_whole).ok_or("it ends more units than the hold reserves")?
            }
            _ => return Err("the hold reserves more than it was granted".to_owned()),
        };
        match (entry, now) {
            (Entry::Vacant(_), OpenQuantity::Exactly(0)) => {}
            (Entry::Occupied(told), OpenQuantity::Exactly(0)) => _ = told.remove(),
            (Entry::Occupied(mut told), now) => _ = told.insert(now),
            (Entry::Vacant(place), now) => _ = place.insert(now),
        }
        Ok(())
    }
}

/// What is open of a line when `qty` of it has ended, in a ledger that is whole or was trimmed.
fn less(told: Option<OpenQuantity>, qty: u64, is_whole: bool) -> Option<OpenQuantity> {
    match told {
        Some(OpenQuantity::Exactly(open)) => open.checked_sub(qty).map(OpenQuantity::Exactly),
        Some(OpenQuantity::Less(less)) => less.checked_add(qty).map(OpenQuantity::Less),
        None if !is_whole => Some(OpenQuantity::Less(qty)),
        None => None,
    }
}

impl ReplayedRow {
    /// A row that is about to be made.
    fn new(names: (u32, u32), number: Number) -> Self {
        Self { row: Row::new(names, number, 0), whole: true, maybe_gone: false }
    }

    /// The numbers of its store's and its item's names.
    fn names(&self) -> (u32, u32) {
        (self.row.store, self.row.item)
    }

    /// A row that is older than the ledger, as it stood before its first movement there.
    fn before(names: (u32, u32), movement: &Movement) -> Option<Self> {
        let (available, reserved) = effect(movement)?;
        let mut row = Row::new(names, Number::default(), 0);
        row.available = movement.available.checked_sub(available)?;
        row.reserved = movement.reserved.checked_add_signed(reserved.checked_neg()?)?;
        row.version = movement.version.checked_sub(1)?.try_into().ok()?;
        row.last_seq = movement.prev_seq.0;
        Some(Self { row, whole: false, maybe_gone: false })
    }

    fn follow(&mut self, movement: &Movement) -> Result<(), String> {
        let row = &mut self.row;
        if movement.prev_seq.0 != row.last_seq || movement.version != row.version.get() + 1 {
            return Err(format!(
                "it does not follow the row's movement {}, version {}",
                row.last_seq,
                row.version.get()
            ));
        }
        change(row, movement).ok_or("its quantity is invalid")?;
        if (row.available, row.reserved) != (movement.available, movement.reserved) {
            return Err(format!("replay gives {} available and {} reserved", row.available, row.reserved));
        }
        row.version = movement.version.try_into().map_err(|error: TooLarge| error.to_string())?;
        row.last_seq = movement.seq.0;
        self.maybe_gone = !self.whole && movement.kind == MovementKind::Retired;
        Ok(())
    }
}

/// By how much a movement changes available and reserved; none when its quantity is invalid.
fn effect(movement: &Movement) -> Option<(i64, i64)> {
    let qty = movement.qty;
    let possible = match movement.kind {
        MovementKind::Adjusted | MovementKind::Counted => true,
        MovementKind::Policy | MovementKind::Retired | MovementKind::Reactivated => qty == 0,
        _ => qty >= 0,
    };
    if !possible {
        return None;
    }
    Some(match movement.kind {
        MovementKind::Created
        | MovementKind::Received
        | MovementKind::Adjusted
        | MovementKind::Counted
        | MovementKind::TransferIn => (qty, 0),
        MovementKind::Sold | MovementKind::TransferOut => (-qty, 0),
        MovementKind::Reserved => (-qty, qty),
        MovementKind::Confirmed => (0, -qty),
        MovementKind::Released | MovementKind::Expired => (qty, -qty),
        MovementKind::Extended
        | MovementKind::Shortfall
        | MovementKind::Policy
        | MovementKind::Retired
        | MovementKind::Reactivated => (0, 0),
    })
}

/// What a movement does to its row; none when it is impossible.
fn change(row: &mut Row, movement: &Movement) -> Option<()> {
    let (available, reserved) = effect(movement)?;
    row.available = row.available.checked_add(available)?;
    row.reserved = row.reserved.checked_add_signed(reserved)?;
    let (signed, qty) = (movement.qty, movement.qty.unsigned_abs());
    let add = |sum: &mut U56| {
        *sum = sum.get().checked_add(qty)?.try_into().ok()?;
        Some(())
    };
    match movement.kind {
        MovementKind::Created => add(&mut row.opening),
        MovementKind::Confirmed | MovementKind::Sold => add(&mut row.sold),
        MovementKind::Received => add(&mut row.received),
        MovementKind::TransferOut => add(&mut row.transferred_out),
        MovementKind::TransferIn => add(&mut row.transferred_in),
        MovementKind::Adjusted => row.adjusted.checked_add(signed).map(|sum| row.adjusted = sum),
        MovementKind::Counted => row.counted.checked_add(signed).map(|sum| row.counted = sum),
        MovementKind::Policy => {
            let Cause::Policy(policy) = movement.cause else { return None };
            policy.is_possible().then(|| row.set_policy(policy))
        }
        MovementKind::Retired => {
            row.retired = true;
            Some(())
        }
        MovementKind::Reactivated => {
            row.retired = false;
            Some(())
        }
        MovementKind::Reserved
        | MovementKind::Released
        | MovementKind::Expired
        | MovementKind::Extended
        | MovementKind::Shortfall => Some(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Command, Inventory, Request};

    /// Else an audit takes as many times longer as there are stores.
    #[test]
    fn rows_of_stores_that_have_the_same_items_do_not_share_hashes() {
        let create = |number: u32| {
            let store = StoreId::new(format!("S{}", number / 100)).unwrap();
            let item = ItemId::new(format!("I{}", number % 100)).unwrap();
            Request { command: Command::CreateSku { store, item, opening: 1 }, key: None, actor: None }
        };
        let entry = crate::Entry { requests: (0..10_000).map(create).collect(), ..crate::Entry::default() };
        let mut replay = Replay::default();
        for record in Inventory::new().apply(&entry).records {
            replay.apply(&record).unwrap();
        }
        let hashes: BTreeSet<u64> = replay.rows().map(|told| replay.row_hash(told.names())).collect();
        assert_eq!(hashes.len(), 10_000);
    }
}
