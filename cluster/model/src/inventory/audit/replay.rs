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
use crate::inventory::tables::row_extras::RowExtra;
use crate::inventory::tables::rows::{self, Number, Row};
use crate::{
    Cause, HoldId, ItemId, Movement, MovementDetail, MovementKind, OrderEvent, OrderEventKind, OrderId,
    OrderPart, OrderStatus, PaymentId, Record, RefundId, Seq, StoreId,
};

/// The stock rows and open hold quantities, rebuilt from the ledger.
///
/// A trimmed ledger has less information about rows and holds that predate its start. It gives their balances from their first
/// retained movement on, but not their history.
pub struct Replay {
    first: Seq,
    last_seq: Seq,
    /// The hold that the first record concerns.
    first_hold: Option<HoldId>,
    /// The creation number of the next row. It is correct only if the ledger is untrimmed.
    next_number: Number,
    /// Store and item ids, in order of first appearance in the ledger.
    stores: Interner<StoreId>,
    items: Interner<ItemId>,
    /// Rows in order of first appearance in the ledger. Deleted rows stay, marked as removed.
    rows: Paged<ReplayedRow>,
    /// Maps a row's key to its slot in `rows`.
    places: Index,
    /// The quantity that each hold line still reserves, keyed by hold id and row slot.
    open: BTreeMap<(HoldId, u32), OpenQuantity>,
    shortfalls: BTreeMap<ItemId, u64>,
    /// Orders that await payment.
    placed: BTreeSet<OrderId>,
    /// Payments for which a refund is due.
    due: BTreeSet<(OrderId, PaymentId)>,
    /// Paid orders that have committed units.
    committed: BTreeSet<OrderId>,
    /// Refunds that are due for cancelled units.
    due_for_lines: BTreeSet<(OrderId, RefundId)>,
}

/// A row as rebuilt from the ledger.
#[derive(Clone)]
pub(super) struct ReplayedRow {
    pub row: Row,
    pub extra: RowExtra,
    /// Whether the ledger contains the row's first movement.
    pub whole: bool,
    /// Whether the row predates the ledger and its last movement is its only retained `Retired` movement. That movement may have
    /// retired the row or removed it.
    pub maybe_gone: bool,
}

/// The quantity that a hold line still reserves, as far as the ledger shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum OpenQuantity {
    /// The exact quantity.
    Exactly(u64),
    /// The exact quantity is unknown, but it has decreased by this many units since the start of the ledger.
    Less(u64),
}

impl Default for Replay {
    fn default() -> Self {
        Self::starting_at(Seq(1))
    }
}

impl Replay {
    /// An empty replay of a ledger that starts at `first`, which is 1 unless the ledger was trimmed.
    #[must_use]
    pub fn starting_at(first: Seq) -> Self {
        let last_seq = Seq(first.0.saturating_sub(1));
        let next_number = Number::default();
        let (stores, items) = (Interner::default(), Interner::default());
        let (rows, places) = (Paged::default(), Index::default());
        let (open, shortfalls) = (BTreeMap::new(), BTreeMap::new());
        let (placed, due) = (BTreeSet::new(), BTreeSet::new());
        Self {
            first,
            last_seq,
            first_hold: None,
            next_number,
            stores,
            items,
            rows,
            places,
            open,
            shortfalls,
            placed,
            due,
            committed: BTreeSet::new(),
            due_for_lines: BTreeSet::new(),
        }
    }

    /// The sequence number at which the replay starts.
    #[must_use]
    pub fn first_seq(&self) -> Seq {
        self.first
    }

    /// The sequence number of the last applied record, or the number before the first if none has been applied.
    #[must_use]
    pub fn last_seq(&self) -> Seq {
        self.last_seq
    }

    pub(super) fn first_hold(&self) -> Option<HoldId> {
        self.first_hold
    }

    /// Whether the replay starts at or before `start`.
    pub(super) fn covers(&self, start: Seq) -> bool {
        self.first <= start
    }

    /// All rows that exist or may exist.
    pub(super) fn rows(&self) -> impl Iterator<Item = &ReplayedRow> {
        self.rows.iter().filter(|told| !told.row.removed)
    }

    /// The row in a slot, or `None` if it was removed.
    pub(super) fn row(&self, place: u32) -> Option<&ReplayedRow> {
        Some(self.rows.get(place)).filter(|told| !told.row.removed)
    }

    /// The slot of a row, if the row appears in the ledger.
    pub(super) fn slot_of(&self, store: &StoreId, item: &ItemId) -> Option<u32> {
        let (store, item) = (self.stores.find(store.as_str())?, self.items.find(item.as_str())?);
        self.places.find(self.row_hash((store, item)), |place| self.rows.get(place).names() == (store, item))
    }

    /// The row's hash in the index.
    fn row_hash(&self, (store, item): (u32, u32)) -> u64 {
        rows::spread(store, self.items.hash(item))
    }

    /// The quantity that each hold line still reserves, keyed by hold id and row slot.
    pub(super) fn open(&self) -> &BTreeMap<(HoldId, u32), OpenQuantity> {
        &self.open
    }

    /// Orders that await payment.
    pub(super) fn placed(&self) -> &BTreeSet<OrderId> {
        &self.placed
    }

    /// Payments for which a refund is due.
    pub(super) fn due(&self) -> &BTreeSet<(OrderId, PaymentId)> {
        &self.due
    }

    /// Refunds that are due for cancelled units.
    pub(super) fn due_for_lines(&self) -> &BTreeSet<(OrderId, RefundId)> {
        &self.due_for_lines
    }

    /// The total shortfall of an item's transfers since the start of the ledger.
    pub(super) fn shortfall(&self, item: &ItemId) -> u64 {
        self.shortfalls.get(item).copied().unwrap_or_default()
    }

    /// The digest of the rebuilt rows: equal to [`crate::Digest::stock`] of the state at the same sequence, unless the
    /// ledger was trimmed.
    #[must_use]
    pub fn stock_digest(&self) -> u128 {
        let digest = |told: &ReplayedRow| {
            let names = rows::names(&told.row, &self.stores, &self.items);
            told.row.digest(names).wrapping_add(told.extra.digest(names))
        };
        self.rows().fold(0, |sum, told| sum.wrapping_add(digest(told)))
    }

    /// Applies the next ledger record.
    ///
    /// # Errors
    /// If the record is inconsistent with the preceding ones. The violation describes how.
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
        if let (MovementKind::Committed, Cause::Hold { order: Some(order), .. }) =
            (movement.kind, &movement.cause)
        {
            self.committed.insert(*order);
        }
        if movement.kind == MovementKind::Shortfall {
            let sum = self.shortfalls.entry(movement.item.clone()).or_default();
            *sum = sum.saturating_add(movement.qty.unsigned_abs());
        }
        Ok(())
    }

    /// Validates an order event, and tracks whether the order awaits payment and which refunds are due.
    fn replay_order(&mut self, event: &OrderEvent) -> Result<(), String> {
        let is_placed = event.status == OrderStatus::Placed;
        let may_be_placed = self.placed.contains(&event.order) || self.first > Seq(1);
        let may_be_committed = self.committed.contains(&event.order) || self.first > Seq(1);
        let is_possible = match event.kind {
            OrderEventKind::Placed => is_placed && !self.placed.contains(&event.order),
            OrderEventKind::LinesReplaced if event.status == OrderStatus::Paid => may_be_committed,
            OrderEventKind::LinesReplaced => is_placed && may_be_placed,
            OrderEventKind::Fulfilled | OrderEventKind::LinesCancelled => !is_placed && may_be_committed,
            OrderEventKind::LinesRefunded | OrderEventKind::Returned => !is_placed,
            // An expired order can still be paid.
            OrderEventKind::Paid => event.status == OrderStatus::Paid,
            OrderEventKind::Cancelled => {
                event.status == OrderStatus::Cancelled && (may_be_placed || may_be_committed)
            }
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
        if event.status != OrderStatus::Paid && event.detail.is_some() {
            self.committed.remove(&event.order);
        }
        self.replay_refund(event)
    }

    fn replay_refund(&mut self, event: &OrderEvent) -> Result<(), String> {
        let due = event.payment.clone().map(|payment| (event.order, payment));
        let for_lines = match event.detail.as_ref().map(|detail| &detail.part) {
            Some(OrderPart::Refund(refund)) => Some((event.order, refund.clone())),
            Some(OrderPart::Fulfillment(_) | OrderPart::Return(_)) | None => None,
        };
        let is_possible = match (event.kind, due) {
            (OrderEventKind::LinesCancelled, Some(_)) => {
                for_lines.is_some_and(|due| self.due_for_lines.insert(due))
            }
            (OrderEventKind::LinesRefunded, Some(_)) => {
                for_lines.is_some_and(|due| self.due_for_lines.remove(&due) || self.first > Seq(1))
            }
            (OrderEventKind::RefundDue, Some(due)) => self.due.insert(due),
            (OrderEventKind::Refunded, Some(due)) => self.due.remove(&due) || self.first > Seq(1),
            (OrderEventKind::Paid | OrderEventKind::PaymentFailed, Some(_)) => true,
            (
                OrderEventKind::Placed
                | OrderEventKind::LinesReplaced
                | OrderEventKind::Cancelled
                | OrderEventKind::Expired
                | OrderEventKind::Fulfilled
                | OrderEventKind::Returned,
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

    /// Applies a movement to its row and returns the row's slot.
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

    /// Allocates a slot for a row that has not appeared before.
    fn add_slot(&mut self, movement: &Movement) -> u32 {
        let (store, item) = (self.stores.intern(&movement.store), self.items.intern(&movement.item));
        let mut told = ReplayedRow::new((store, item), Number::default());
        told.row.removed = true;
        let place = self.rows.push(told);
        self.places.insert(self.row_hash((store, item)), place);
        place
    }

    /// Updates the quantity that the movement's hold still reserves on the row in slot `place`.
    fn replay_hold(&mut self, movement: &Movement, place: u32) -> Result<(), String> {
        let Cause::Hold { hold, .. } = movement.cause else { return Ok(()) };
        if movement.seq == self.first {
            self.first_hold = Some(hold);
        }
        let (qty, is_whole) = (movement.qty.unsigned_abs(), self.first == Seq(1));
        let entry = self.open.entry((hold, place));
        let told = match &entry {
            Entry::Occupied(told) => Some(*told.get()),
            Entry::Vacant(_) => None,
        };
        let now = match (movement.kind, told) {
            // A line is reserved on creation or on reacquisition. In both cases nothing of it is open beforehand.
            (MovementKind::Reserved | MovementKind::Blocked, None | Some(OpenQuantity::Less(_))) => {
                OpenQuantity::Exactly(qty)
            }
            (MovementKind::Extended | MovementKind::Committed, Some(OpenQuantity::Exactly(open)))
                if open != qty =>
            {
                return Err(format!(
                    "it extends a different quantity than the {open} that the hold reserves"
                ));
            }
            (MovementKind::Extended | MovementKind::Committed, None) if is_whole => {
                return Err("it extends a hold that reserves nothing".to_owned());
            }
            (MovementKind::Extended | MovementKind::Committed, _) => OpenQuantity::Exactly(qty),
            (
                MovementKind::Confirmed
                | MovementKind::Released
                | MovementKind::Expired
                | MovementKind::WrittenOff,
                told,
            ) => less(told, qty, is_whole).ok_or("it ends more units than the hold reserves")?,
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

/// Subtracts `qty` confirmed, released or expired units from `told`, the quantity that a hold line reserves according to the ledger
/// so far. Returns `None` if the line cannot have reserved that many. `is_whole` says that the ledger is untrimmed.
fn less(told: Option<OpenQuantity>, qty: u64, is_whole: bool) -> Option<OpenQuantity> {
    match told {
        Some(OpenQuantity::Exactly(open)) => open.checked_sub(qty).map(OpenQuantity::Exactly),
        Some(OpenQuantity::Less(less)) => less.checked_add(qty).map(OpenQuantity::Less),
        None if !is_whole => Some(OpenQuantity::Less(qty)),
        None => None,
    }
}

impl ReplayedRow {
    /// An empty row, ready for its `Created` movement.
    fn new(names: (u32, u32), number: Number) -> Self {
        Self { row: Row::new(names, number, 0), extra: RowExtra::default(), whole: true, maybe_gone: false }
    }

    /// The interned numbers of the row's store and item.
    fn names(&self) -> (u32, u32) {
        (self.row.store, self.row.item)
    }

    /// Reconstructs a row that predates the ledger, as it was before `movement`, its first retained movement.
    fn before(names: (u32, u32), movement: &Movement) -> Option<Self> {
        let (available, reserved) = effect(movement)?;
        let mut row = Row::new(names, Number::default(), 0);
        row.available = movement.available.checked_sub(available)?;
        row.reserved = movement.reserved.checked_add_signed(reserved.checked_neg()?)?;
        row.version = movement.version.checked_sub(1)?.try_into().ok()?;
        row.last_seq = movement.prev_seq.0;
        // The movement does not tell whether the units that it ends were committed or blocked, so assume that they were not.
        let mut extra = extra_after(movement);
        let qty = movement.qty.unsigned_abs();
        match movement.kind {
            MovementKind::Committed => extra.committed = extra.committed.checked_sub(qty)?,
            MovementKind::Blocked => extra.blocked = extra.blocked.checked_sub(qty)?,
            MovementKind::WrittenOff => extra.blocked = extra.blocked.checked_add(qty)?,
            _ => {}
        }
        Some(Self { row, extra, whole: false, maybe_gone: false })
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
        let before = std::mem::replace(&mut self.extra, extra_after(movement));
        if !is_possible_change(before, self.extra, movement) {
            return Err(format!(
                "it cannot follow {} committed, {} blocked and the low-stock level {:?}",
                before.committed, before.blocked, before.low_stock_at
            ));
        }
        self.maybe_gone = !self.whole && movement.kind == MovementKind::Retired;
        Ok(())
    }
}

/// The committed and blocked quantities and the low-stock level that a movement states for its row.
fn extra_after(movement: &Movement) -> RowExtra {
    let extra = |detail: &MovementDetail| RowExtra {
        committed: detail.committed,
        blocked: detail.blocked,
        low_stock_at: detail.low_stock_at,
    };
    movement.detail.as_deref().map(extra).unwrap_or_default()
}

/// Whether `movement` can change a row's committed and blocked quantities and its low-stock level from `before` to `after`.
fn is_possible_change(before: RowExtra, after: RowExtra, movement: &Movement) -> bool {
    let difference = |after: u64, before: u64| i128::from(after) - i128::from(before);
    let change = (difference(after.committed, before.committed), difference(after.blocked, before.blocked));
    let qty = i128::from(movement.qty);
    let possible: &[(i128, i128)] = match movement.kind {
        MovementKind::Committed => &[(qty, 0)],
        MovementKind::Blocked => &[(0, qty)],
        MovementKind::WrittenOff => &[(0, -qty)],
        MovementKind::Confirmed => &[(0, 0), (-qty, 0)],
        MovementKind::Released => &[(0, 0), (-qty, 0), (0, -qty)],
        _ => &[(0, 0)],
    };
    possible.contains(&change)
        && (before.low_stock_at == after.low_stock_at
            || matches!(movement.kind, MovementKind::Policy | MovementKind::Retired))
}

/// A movement's changes to the available and reserved quantities, or `None` if its quantity is invalid.
fn effect(movement: &Movement) -> Option<(i64, i64)> {
    let qty = movement.qty;
    let possible = match movement.kind {
        MovementKind::Adjusted | MovementKind::Counted | MovementKind::Expected => true,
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
        MovementKind::Reserved | MovementKind::Blocked => (-qty, qty),
        MovementKind::Confirmed | MovementKind::WrittenOff => (0, -qty),
        MovementKind::Released | MovementKind::Expired => (qty, -qty),
        MovementKind::Extended
        | MovementKind::Shortfall
        | MovementKind::Policy
        | MovementKind::Retired
        | MovementKind::Reactivated
        | MovementKind::Committed
        | MovementKind::Expected => (0, 0),
    })
}

/// Applies a movement to a row's balances and totals. Returns `None` if the movement is invalid.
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
        MovementKind::WrittenOff => row.adjusted.checked_sub(signed).map(|sum| row.adjusted = sum),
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
        | MovementKind::Shortfall
        | MovementKind::Committed
        | MovementKind::Blocked
        | MovementKind::Expected => Some(()),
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
