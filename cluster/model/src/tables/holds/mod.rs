//! The table of holds: open ones ordered by deadline, and ended ones until their retention window is over.
//!
//! The reserve, hold, order and expiry commands change it. An open hold is *overdue* from its deadline until a log entry expires it.

pub mod expiry_index;
pub mod lines;
pub mod terms;

use std::sync::{Mutex, MutexGuard};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use self::expiry_index::ExpiryIndex;
pub use self::expiry_index::HoldSortKey;
pub use self::lines::{HoldLine, HoldLines};
use self::terms::{HoldTerms, WaitingUnits};
use super::clock::Clock;
use super::digest::DigestInput;
use super::list_index::ListIndex;
use super::rows::RowNames;
use super::{DigestKind, HoldSlot, RowSlot, digest};
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::collections::sorted::SortedSet;
use crate::{
    ClusterTime, HoldDetail, HoldId, HoldKind, HoldLineView, HoldStatus, HoldView, OrderId, Owner, Reason,
    RowKey, codec,
};

/// The action that ended a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum EndedBy {
    Confirm = 1,
    Release,
    Expiry,
    /// The lines of the hold's order were replaced, and another hold reserves the new ones.
    Replacement,
}

/// A hold's optional deadline, packed to avoid padding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Option<ClusterTime>", into = "Option<ClusterTime>")]
#[repr(Rust, packed)]
pub struct Deadline {
    is_set: bool,
    at: ClusterTime,
}

impl From<Option<ClusterTime>> for Deadline {
    fn from(deadline: Option<ClusterTime>) -> Self {
        Self { is_set: deadline.is_some(), at: deadline.unwrap_or_default() }
    }
}

impl From<Deadline> for Option<ClusterTime> {
    fn from(deadline: Deadline) -> Self {
        deadline.is_set.then_some(deadline.at)
    }
}

/// Builds the public view of a hold. `reason` is that of a block, and `row_key` resolves a row's slot to its store and item.
pub fn view(
    hold: &Hold,
    reason: Option<Reason>,
    clock: &Clock,
    row_key: impl Fn(RowSlot) -> RowKey,
) -> HoldView {
    let lines = hold.lines.iter().map(|line| HoldLineView {
        row: row_key(line.row),
        requested: line.requested,
        granted: line.granted,
        reserved: line.reserved,
        confirmed: line.confirmed,
        released: line.released,
        expired: line.expired(),
    });
    let deadline = hold.deadline();
    let remaining_ms =
        |deadline: ClusterTime| if hold.ended_by.is_some() { 0 } else { deadline.since(clock.now) };
    HoldView {
        hold: hold.id,
        status: hold.status(),
        expires_at: deadline,
        expires_at_utc: deadline.map(|at| at.to_utc(clock.utc_offset_ms.unwrap_or_default())),
        expires_in_ms: deadline.map(remaining_ms),
        owner: hold.owner.clone(),
        order: hold.order,
        lines: lines.collect(),
        detail: HoldDetail { kind: hold.kind, reason },
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hold {
    pub id: HoldId,
    /// The hash of the request, which distinguishes a retry from a reuse of the id.
    pub content: u64,
    pub owner: Option<Owner>,
    /// The order that the hold belongs to. Only that order can confirm or release it.
    pub order: Option<OrderId>,
    /// The sequence number of the last of the movements that created the hold. It is unique, so it breaks ties between equal
    /// deadlines or end times.
    pub made_seq: u64,
    /// The sequence number of the hold's most recent movement.
    pub last_seq: u64,
    pub deadline: Deadline,
    /// The action that ended the hold, or `None` while it is open.
    pub ended_by: Option<EndedBy>,
    /// The start of the hold's retention window, or 0 while it is open.
    pub ended_at: ClusterTime,
    pub lines: HoldLines,
    /// A snapshot stores this and the following fields apart from the hold, whose encoding predates them.
    #[serde(skip)]
    pub kind: HoldKind,
    /// Whether the caller has the goods of a line in hand, so that no line counts as short. Only an open reservation has this.
    #[serde(skip)]
    pub is_forced: bool,
    #[serde(skip)]
    pub terms: HoldTerms,
}

impl Identified for Hold {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl Hold {
    /// The deadline, or `None` if the hold never expires.
    pub fn deadline(&self) -> Option<ClusterTime> {
        self.deadline.into()
    }

    pub fn is_open(&self) -> bool {
        self.lines.iter().any(|line| line.reserved > 0)
    }

    /// Whether the hold reserves nothing and has sold nothing. If it has not ended, it is a cart that can be filled again.
    pub fn is_emptied(&self) -> bool {
        self.lines.iter().all(|line| line.reserved + line.confirmed == 0)
    }

    /// The row slot and quantity of each line that still reserves stock.
    pub fn reserved_lines(&self) -> impl Iterator<Item = (RowSlot, u64)> {
        self.lines.iter().map(|line| (line.row, line.reserved)).filter(|&(_, qty)| qty > 0)
    }

    /// The quantity that the hold still reserves on a row.
    pub fn reserved_on(&self, row: RowSlot) -> u64 {
        self.lines.iter().find(|line| line.row == row).map_or(0, |line| line.reserved)
    }

    /// An ended hold is `Confirmed` if any unit was sold. Otherwise its status follows the action that ended it.
    pub fn status(&self) -> HoldStatus {
        let has_sold = self.lines.iter().any(|line| line.confirmed > 0);
        match self.ended_by {
            None => HoldStatus::Held,
            Some(_) if has_sold => HoldStatus::Confirmed,
            Some(EndedBy::Confirm) => HoldStatus::Confirmed,
            Some(EndedBy::Release | EndedBy::Replacement) => HoldStatus::Released,
            Some(EndedBy::Expiry) => HoldStatus::Expired,
        }
    }

    /// The hold's approximate memory with its index entries. It decides eviction, so changing it needs a new model version.
    pub fn accounted_bytes(&self) -> u64 {
        160 + 16 * self.lines.len() as u64
    }

    /// Whether this is a plain reservation, and neither a block nor the hold of an order.
    pub fn is_cart(&self) -> bool {
        self.order.is_none() && self.kind == HoldKind::Reservation
    }

    /// Whether the hold is in `Holds::lazy_lists`. Carts and the holds of ended orders are rarely listed, so they are indexed on demand.
    pub fn is_listed_lazily(&self) -> bool {
        self.is_cart() || (self.order.is_some() && self.ended_by.is_some())
    }

    /// The key by which hold lists are sorted: the end time, or the deadline while the hold is open, and then the creation order.
    pub fn list_key(&self) -> HoldListKey {
        let at = if self.ended_by.is_some() { self.ended_at } else { self.deadline().unwrap_or(NEVER) };
        (at, self.made_seq)
    }

    fn sort_key(&self, ix: HoldSlot) -> HoldSortKey {
        let (at, made_seq) = self.list_key();
        HoldSortKey { at, made_seq, ix }
    }

    /// Whether this is an order's current hold, which is evicted only together with the order.
    pub fn is_retained_by_order(&self) -> bool {
        self.order.is_some() && self.ended_by != Some(EndedBy::Replacement)
    }

    /// The part of a hold's digest that covers its kind. It is 0 for a plain reservation.
    #[inline]
    pub fn kind_digest(id: HoldId, kind: HoldKind) -> u128 {
        match kind {
            HoldKind::Reservation => 0,
            HoldKind::Committed | HoldKind::Block => DigestInput::new()
                .wide(id.uuid().as_u128())
                .numbers(&[kind as u64])
                .hash(DigestKind::HoldDetail),
        }
    }

    /// The term that a hold adds to its digest while `is_forced` is set.
    pub fn forced_digest(id: HoldId) -> u128 {
        DigestInput::new().wide(id.uuid().as_u128()).hash(DigestKind::ForcedHold)
    }

    /// The hold's contribution to the digest: one hash for the hold and one for each line.
    pub fn digest(&self, names: impl Fn(RowSlot) -> RowNames) -> u128 {
        let id = self.id.uuid().as_u128();
        let owner = self.owner.as_ref().map_or(0, |owner| xxh3_128(owner.as_str().as_bytes()));
        let order = self.order.map_or(0, |order| order.uuid().as_u128());
        let ended_by = self.ended_by.map_or(0, |by| by as u64);
        let head = DigestInput::new()
            .wide(id)
            .wide(owner)
            .wide(order)
            .numbers(&[u64::from(self.order.is_some())])
            .optional(self.deadline().map(|deadline| deadline.0))
            .numbers(&[self.content, self.made_seq, self.last_seq, ended_by, self.ended_at.0])
            .hash(DigestKind::Hold)
            .wrapping_add(Self::kind_digest(self.id, self.kind))
            .wrapping_add(if self.is_forced { Self::forced_digest(self.id) } else { 0 })
            .wrapping_add(self.terms.digest(self.id));
        (0_u64..).zip(self.lines.iter()).fold(head, |sum, (position, line)| {
            let row = names(line.row);
            let numbers =
                [position, line.requested, line.granted, line.reserved, line.confirmed, line.released];
            let mut line = DigestInput::new();
            line.wide(id).wide(row.store).wide(row.item).numbers(&numbers);
            sum.wrapping_add(line.hash(DigestKind::HoldLine))
        })
    }
}

/// The reason of a block. It is stored apart from the hold, so that other holds do not pay for the field.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockReason {
    pub hold: HoldId,
    pub reason: Reason,
}

impl Identified for BlockReason {
    fn uuid(&self) -> Uuid {
        self.hold.uuid()
    }
}

impl BlockReason {
    pub fn digest(&self) -> u128 {
        digest::hash(DigestKind::HoldDetail, &codec::encode(self))
    }
}

/// The maximum number of newly overdue holds that one log entry adds to the overdue-hold counter. Counting a million at once would
/// block `apply` for 25 ms.
const MAX_COUNTED_PER_ENTRY: usize = 4096;

/// The number of holds that may pass their deadline before they are added to the per-row expiry index. The first command that lacks
/// stock can index that many cheaply. A larger group is called a *burst* and is indexed in advance, because indexing a million
/// holds at once takes as long as an election timeout.
const BURST_THRESHOLD: usize = 512;

/// How many hold lines are added to the expiry index per elapsed millisecond ahead of a mass expiry, in addition to as many lines
/// as the previous log entry created. The budget depends on elapsed time, so that a node that applies many entries does not spend
/// more on indexing.
const INDEXED_LINES_PER_MS: usize = 60;

/// Sets how long before a mass expiry its holds start being added to the expiry index: one millisecond of lead time per this many
/// open hold lines. A million lines get 20 s, which is a fifth more than indexing them takes.
const LINES_PER_LEAD_MS: usize = 50;

/// The interval between ticks, in milliseconds, while holds are being added to the expiry index ahead of a mass expiry.
const INDEXING_TICK_MS: u64 = 10;
/// The most elapsed time, in milliseconds, that counts towards one log entry's budget for adding holds to the expiry index.
const MAX_STEP_MS: u64 = 50;

/// The time under which open holds without a deadline are sorted.
const NEVER: ClusterTime = ClusterTime(u64::MAX);

/// A [`HoldSortKey`] without its slot.
pub type HoldListKey = (ClusterTime, u64);

const NOT_POISONED: &str = "no reader panics while it indexes holds";

#[derive(Default)]
pub struct Holds {
    holds: Slab<Hold, HoldSlot>,
    /// The lists of blocks and of orders' open holds.
    pub lists: ListIndex<HoldListKey, HoldSlot>,
    /// The lists of the other holds, open ones and then ended ones. The readers that need them update them, so a change only sets a bit.
    lazy_lists: [Mutex<ListIndex<HoldListKey, HoldSlot>>; 2],
    /// Open holds that have a deadline.
    deadlines: SortedSet<HoldSortKey>,
    /// Open holds without a deadline.
    undated: SortedSet<HoldSortKey>,
    /// The total number of lines of the holds in `deadlines`. `lines_before` is its value when the clock last advanced.
    lines: usize,
    lines_before: usize,
    /// The time to which the table has advanced.
    now: ClusterTime,
    /// The number of overdue open holds counted so far: those in `deadlines` with a sort key up to and including `counted`.
    due: u64,
    /// The key up to which overdue holds have been counted.
    counted: HoldSortKey,
    /// The lines of open holds by row, for the holds with a sort key up to `listed`. How many holds are indexed affects no outcome.
    /// Most holds end long before their deadline and are never indexed.
    expiry_index: ExpiryIndex,
    listed: HoldSortKey,
    ended: SortedSet<HoldSortKey>,
    /// Ended holds that are retained by their orders.
    kept: SortedSet<HoldSortKey>,
    /// The number of ended holds by status: confirmed, released, expired.
    ended_as: [u64; 3],
    pub waiting: WaitingUnits,
    ended_bytes: u64,
}

impl Holds {
    pub fn find(&self, id: HoldId) -> Option<HoldSlot> {
        self.holds.find(id.uuid())
    }

    /// The probable slot of a hold, for prefetching. It reads only the hash index, so a collision can return another hold's slot.
    pub fn glance(&self, id: HoldId) -> Option<HoldSlot> {
        self.holds.glance(id.uuid())
    }

    pub fn slot(&self, ix: HoldSlot) -> Option<&Hold> {
        self.holds.slot(ix)
    }

    pub fn get(&self, ix: HoldSlot) -> &Hold {
        self.holds.get(ix)
    }

    /// Adds a hold with a new id and returns its slot.
    pub fn insert(&mut self, hold: Hold) -> HoldSlot {
        let ix = self.holds.insert(hold);
        self.add_to_indexes(ix);
        ix
    }

    /// Changes a hold and updates every index.
    pub fn change(&mut self, ix: HoldSlot, change: impl FnOnce(&mut Hold)) {
        self.remove_from_indexes(ix);
        change(self.holds.get_mut(ix));
        self.add_to_indexes(ix);
    }

    pub fn evict(&mut self, ix: HoldSlot) -> Hold {
        self.remove_from_indexes(ix);
        self.holds.remove(ix)
    }

    /// Marks the hold's list entries as stale. `lists` is told of every hold that is not a cart, because orders are listed by their holds.
    #[inline]
    fn mark_changed(&mut self, ix: HoldSlot) {
        let hold = self.holds.get(ix);
        if !hold.is_cart() {
            self.lists.changed.insert(ix);
        }
        if hold.is_listed_lazily() {
            let lists = &mut self.lazy_lists[usize::from(hold.ended_by.is_some())];
            lists.get_mut().expect(NOT_POISONED).changed.insert(ix);
        }
    }

    fn add_to_indexes(&mut self, ix: HoldSlot) {
        self.mark_changed(ix);
        let hold = self.holds.get(ix);
        self.waiting.add(hold);
        if let Some(status) = ended_as(hold) {
            self.ended_as[status] += 1;
            self.ended_bytes += hold.accounted_bytes();
        }
        let key = hold.sort_key(ix);
        if hold.ended_by.is_some() && hold.is_retained_by_order() {
            self.kept.insert(key);
        } else if hold.ended_by.is_some() {
            self.ended.insert(key);
        } else if hold.deadline().is_some() {
            self.deadlines.insert(key);
            self.lines += hold.lines.len();
            // The scans that count and index holds never revisit a key that they have passed.
            self.due += u64::from(key <= self.counted);
            if key <= self.listed {
                for (row, qty) in hold.reserved_lines() {
                    self.expiry_index.insert(row, key, qty);
                }
            }
        } else {
            self.undated.insert(key);
        }
    }

    fn remove_from_indexes(&mut self, ix: HoldSlot) {
        self.mark_changed(ix);
        let hold = self.holds.get(ix);
        self.waiting.remove(hold);
        if let Some(status) = ended_as(hold) {
            self.ended_as[status] -= 1;
            self.ended_bytes -= hold.accounted_bytes();
        }
        let key = hold.sort_key(ix);
        if hold.ended_by.is_some() && hold.is_retained_by_order() {
            self.kept.remove(&key);
        } else if hold.ended_by.is_some() {
            self.ended.remove(&key);
        } else if hold.deadline().is_some() {
            self.deadlines.remove(&key);
            self.lines -= hold.lines.len();
            self.due -= u64::from(key <= self.counted);
            if key <= self.listed {
                for (row, qty) in hold.reserved_lines() {
                    self.expiry_index.remove(row, key, qty);
                }
            }
        } else {
            self.undated.remove(&key);
        }
    }

    /// Advances the table's clock to `now`, which must not decrease. It counts newly overdue holds and, if many holds will expire
    /// soon, adds some of them to the expiry index.
    pub fn advance_to(&mut self, now: ClusterTime) {
        let step_ms = now.since(self.now).min(MAX_STEP_MS);
        self.now = now;
        self.count_overdue();
        let added_lines = self.lines.saturating_sub(self.lines_before);
        self.lines_before = self.lines;
        if self.burst_indexing_start().is_some_and(|at| at <= now) {
            let line_budget = step_ms as usize * INDEXED_LINES_PER_MS + added_lines;
            self.index_by_row(now.plus(self.lead_ms()), line_budget);
        }
    }

    /// Adds at most [`MAX_COUNTED_PER_ENTRY`] newly overdue holds to `due`. The next entry continues after the last of them.
    fn count_overdue(&mut self) {
        let last = HoldSortKey::last_at(self.now);
        let mut new = 0;
        if self.has_overdue() {
            let due = self.deadlines.after(self.counted).take_while(|key| **key <= last);
            for &key in due.take(MAX_COUNTED_PER_ENTRY) {
                new += 1;
                self.counted = key;
            }
        }
        self.due += new as u64;
        if new < MAX_COUNTED_PER_ENTRY {
            self.counted = last;
        }
    }

    /// How many milliseconds before a mass expiry its holds start being added to the expiry index.
    fn lead_ms(&self) -> u64 {
        (self.lines / LINES_PER_LEAD_MS) as u64
    }

    /// The time of the next tick that is needed to index holds ahead of a mass expiry, or `None` if none is needed.
    pub fn next_indexing_time(&self) -> Option<ClusterTime> {
        Some(self.burst_indexing_start()?.max(self.now.plus(INDEXING_TICK_MS)))
    }

    /// The time at which to start adding holds to the expiry index ahead of their deadlines, or `None` if at most `BURST_THRESHOLD`
    /// holds with a deadline are unindexed.
    fn burst_indexing_start(&self) -> Option<ClusterTime> {
        let burst_deadline = self.deadlines.after(self.listed).nth(BURST_THRESHOLD)?.at;
        Some(ClusterTime(burst_deadline.0.saturating_sub(self.lead_ms())))
    }

    /// The deadline and slot of the open hold that expires first.
    pub fn next_due(&self) -> Option<(ClusterTime, HoldSlot)> {
        self.deadlines.first().map(|key| (key.at, key.ix))
    }

    /// The units that overdue open holds still reserve on `row`. It takes `&mut self` because it first indexes all overdue holds.
    pub fn due_on(&mut self, row: RowSlot) -> u64 {
        self.index_by_row(self.now, usize::MAX);
        self.expiry_index.units_due(row, self.now)
    }

    /// The overdue open hold on `row` with the earliest deadline.
    pub fn next_due_on(&mut self, row: RowSlot) -> Option<HoldSlot> {
        self.index_by_row(self.now, usize::MAX);
        let first = self.expiry_index.first(row)?;
        (first <= HoldSortKey::last_at(self.now)).then_some(first.ix)
    }

    /// Adds open holds that are due by `until` to the per-row expiry index, earliest first, until the budget of `lines` is used up.
    fn index_by_row(&mut self, until: ClusterTime, mut lines: usize) {
        if self.next_due().is_none_or(|(deadline, _)| deadline > until) {
            return;
        }
        let holds = self.deadlines.after(self.listed).map_while(|&key| {
            if lines == 0 || key > HoldSortKey::last_at(until) {
                return None;
            }
            let hold = self.holds.get(key.ix);
            self.listed = key;
            lines = lines.saturating_sub(hold.lines.len());
            Some(hold.reserved_lines().map(move |(row, qty)| (row, key, qty)))
        });
        self.expiry_index.extend(holds.flatten());
    }

    /// The end time and slot of the next ended hold to evict. Holds that are retained with their order are excluded.
    pub fn first_ended(&self) -> Option<(ClusterTime, HoldSlot)> {
        self.ended.first().map(|key| (key.at, key.ix))
    }

    /// The memory that ended holds count against the limit on recent history.
    pub fn ended_bytes(&self) -> u64 {
        self.ended_bytes
    }

    pub fn open_count(&self) -> u64 {
        self.holds.len() as u64 - self.ended_count()
    }

    pub fn ended_count(&self) -> u64 {
        (self.ended.len() + self.kept.len()) as u64
    }

    /// The number of ended holds by status: confirmed, released, expired.
    pub fn ended_as(&self) -> [u64; 3] {
        self.ended_as
    }

    /// Locks the on-demand list index of open holds, or of ended ones. The caller must refresh its `changed` slots before reading it.
    pub fn lazy_lists(&self, of_ended: bool) -> MutexGuard<'_, ListIndex<HoldListKey, HoldSlot>> {
        self.lazy_lists[usize::from(of_ended)].lock().expect(NOT_POISONED)
    }

    /// The open holds after `key`, by deadline and then in creation order. Those without a deadline come last.
    pub fn open_after(&self, key: HoldSortKey) -> impl Iterator<Item = HoldSortKey> {
        self.deadlines.after(key).chain(self.undated.after(key)).copied()
    }

    /// The ended holds after `key`, by the start of their retention window and then in creation order.
    pub fn ended_after(&self, key: HoldSortKey) -> impl Iterator<Item = HoldSortKey> {
        let mut ended = self.ended.after(key).peekable();
        let mut kept = self.kept.after(key).peekable();
        // Merges the two sorted sets by always taking the smaller of their next keys.
        std::iter::from_fn(move || {
            let first_kept = kept.peek().copied();
            ended.next_if(|key| first_kept.is_none_or(|kept| *key < kept)).or_else(|| kept.next()).copied()
        })
    }

    /// Whether any open hold is past its deadline.
    pub fn has_overdue(&self) -> bool {
        self.next_due().is_some_and(|(deadline, _)| deadline <= self.now)
    }

    /// The row of each hold line that is overdue at `by`, which must not be in the past. `None` if there are more than `most` lines.
    pub fn overdue_rows_at(&self, by: ClusterTime, most: usize) -> Option<Vec<RowSlot>> {
        if self.due > most as u64 {
            return None;
        }
        let due = self.deadlines.iter().take_while(|key| **key <= HoldSortKey::last_at(by));
        let lines = due.flat_map(|key| self.holds.get(key.ix).lines.iter());
        let rows = Vec::from_iter(lines.map(|line| line.row).take(most + 1));
        (rows.len() <= most).then_some(rows)
    }

    /// The number of open holds that are past their deadline. It lags behind when many become overdue at once, because each log
    /// entry counts only a limited number.
    pub fn due_count(&self) -> u64 {
        self.due
    }

    /// A copy of the holds without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> Paged<Option<Hold>> {
        self.holds.slots()
    }
}

/// The index of the hold's status in the `Holds::ended_as` counters (confirmed, released, expired), or `None` if the hold is open.
fn ended_as(hold: &Hold) -> Option<usize> {
    match hold.status() {
        HoldStatus::Held => None,
        HoldStatus::Confirmed => Some(0),
        HoldStatus::Released => Some(1),
        HoldStatus::Expired => Some(2),
    }
}

#[cfg(test)]
mod tests;
