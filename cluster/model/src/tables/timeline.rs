//! The replicated state that orders sales, receipts and stock counts in time: each row's latest count, and a window of recent sales
//! and receipts for which the store stated a time.
//!
//! A row's stock can change between the leader's ledger look-up for a past count and `apply`, including by commands in the count's
//! own batch. Changes in that gap without a stated time occurred after the count. For those with a stated time, the window tells
//! `apply` which occurred before the count.
//!
//! Except on restore, every mutation updates `sum`, the part of the state digest that covers the timeline. A timeline that was
//! never written adds nothing to the digest or to a snapshot, so states from before model version 3 keep their digests.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::row_times::RowTimesTable;
use super::rows::RowNames;
use super::{DigestKind, RowSlot, digest};
use crate::{CountTime, Original, Seq, UtcMillis, codec};

/// The number of recent sales and receipts with a store-reported time that the timeline keeps: more than three full batches, in 1
/// MiB. If a stock count's ledger look-up is older than this window, the leader repeats the look-up.
pub const WINDOW_CHANGES: usize = 1 << 15;

/// A buffer size, in bytes, that fits the encoding of any record in this module.
const RECORD_BYTES: usize = 128;

/// The times of a row's latest stock count and of its latest sale or receipt with a store-reported time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RowTimes {
    /// It leaves out the entries of agreements, which `Inventory::latest_count` includes.
    pub latest_count: Option<CountTime>,
    /// The latest time that a store reported for any sale or receipt on this row.
    pub newest_stated: Option<UtcMillis>,
    /// The number of the row's last [`StatedChange`], counted from 1 in commit order over all rows, or 0 if the row has none.
    pub(super) last_stated: u64,
}

impl RowTimes {
    pub fn digest(&self, names: RowNames) -> u128 {
        digest_unless_default(DigestKind::RowTimes, self, (names.store, names.item))
    }
}

/// A sale or receipt for which the store reported when it occurred. These changes are numbered from 1 in commit order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedChange {
    seq: Seq,
    occurred_at: UtcMillis,
    /// 0 for a barrier. See [`Timeline::push_barrier`].
    delta: i64,
    /// The number of the previous `StatedChange` on the same row, or 0 if there is none.
    previous: u64,
}

impl StatedChange {
    fn digest(&self, number: u64) -> u128 {
        digest_unless_default(DigestKind::StatedChange, self, number)
    }
}

/// Records how much history is gone: the sales and receipts evicted from the timeline's window, and when the ledger was last trimmed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Horizon {
    evicted_changes: u64,
    last_evicted: Seq,
    /// When the ledger was last trimmed. No trimmed record is newer.
    trimmed_at: Option<UtcMillis>,
}

impl Horizon {
    fn digest(&self) -> u128 {
        digest_unless_default(DigestKind::Horizon, self, ())
    }
}

/// Hashes a record with its `id`. A default record hashes to 0, so that it is the same as an absent one.
fn digest_unless_default<T: Default + PartialEq + Serialize>(
    kind: DigestKind,
    record: &T,
    id: impl Serialize,
) -> u128 {
    if *record == T::default() {
        return 0;
    }
    digest::hash(kind, codec::encode_in(&(id, record), &mut [0; RECORD_BYTES]))
}

/// Updates the digest `sum` after a record changed: subtracts the record's `old` hash and adds its `new` one.
fn replace(sum: &mut u128, old: u128, new: u128) {
    *sum = sum.wrapping_sub(old).wrapping_add(new);
}

/// The error for a stock count whose ledger look-up is too old: sales or receipts committed since then have already been evicted
/// from the timeline's window, or one of them is a barrier.
pub struct BeyondWindow;

#[derive(Clone, Default)]
pub struct Timeline {
    rows: RowTimesTable,
    window: VecDeque<StatedChange>,
    horizon: Horizon,
}

impl Timeline {
    pub fn of_row(&self, row: RowSlot) -> RowTimes {
        self.rows.get(row)
    }

    fn set_row(&mut self, sum: &mut u128, (row, names): (RowSlot, RowNames), times: RowTimes) {
        replace(sum, self.rows.get(row).digest(names), times.digest(names));
        self.rows.set(row, times);
    }

    pub fn set_latest_count(
        &mut self,
        sum: &mut u128,
        row: (RowSlot, RowNames),
        time: impl Into<Option<CountTime>>,
    ) {
        self.set_row(sum, row, RowTimes { latest_count: time.into(), ..self.of_row(row.0) });
    }

    /// Copies the times of the row `old` to a new row that continues its history.
    pub fn inherit(&mut self, sum: &mut u128, row: (RowSlot, RowNames), old: RowSlot) {
        self.set_row(sum, row, self.of_row(old));
    }

    /// Clears a removed row's recorded times, so that the row has no previous stock count if it is created again.
    pub fn clear_row(&mut self, sum: &mut u128, row: (RowSlot, RowNames)) {
        self.set_row(sum, row, RowTimes::default());
    }

    /// Records that movement `seq` changed a row's on hand by `delta` at a time that the store stated. A full window evicts its oldest.
    pub fn push_change(
        &mut self,
        sum: &mut u128,
        row: (RowSlot, RowNames),
        seq: Seq,
        occurred_at: UtcMillis,
        delta: i64,
    ) {
        if self.window.len() == WINDOW_CHANGES
            && let Some(oldest) = self.window.pop_front()
        {
            let evicted_changes = self.horizon.evicted_changes + 1;
            replace(sum, oldest.digest(evicted_changes), 0);
            self.set_horizon(sum, Horizon { evicted_changes, last_evicted: oldest.seq, ..self.horizon });
        }
        let times = self.of_row(row.0);
        let change = StatedChange { seq, occurred_at, delta, previous: times.last_stated };
        self.window.push_back(change);
        let last_stated = self.horizon.evicted_changes + self.window.len() as u64;
        replace(sum, 0, change.digest(last_stated));
        // A barrier has a delta of 0 and no real time, so it must not become the row's newest stated time.
        let newest_stated = times.newest_stated.max((delta != 0).then_some(occurred_at));
        self.set_row(sum, row, RowTimes { newest_stated, last_stated, ..times });
    }

    /// Records that movement `seq` reversed a change without a stated time. Only the ledger can tell on which side of a late count
    /// that change falls, so an earlier look-up on the row must be repeated.
    pub fn push_barrier(&mut self, sum: &mut u128, row: (RowSlot, RowNames), seq: Seq) {
        self.push_change(sum, row, seq, UtcMillis(0), 0);
    }

    /// The net change of the row that was committed after the leader's look-up at `read_at`, but occurred at or before `time`. A count at
    /// `time` includes it although the look-up missed it. Fails if the window cannot tell, so that the look-up must be repeated.
    pub fn stated_since(&self, row: RowSlot, read_at: Seq, time: UtcMillis) -> Result<i128, BeyondWindow> {
        // Walks the row's changes from the newest back to the look-up.
        let mut number = self.of_row(row).last_stated;
        let mut sum = 0;
        while let Some(change) = self.change(number) {
            if change.seq <= read_at {
                return Ok(sum);
            }
            let is_barrier = change.delta == 0;
            if is_barrier {
                return Err(BeyondWindow);
            }
            if change.occurred_at <= time {
                sum += i128::from(change.delta);
            }
            number = change.previous;
        }
        let may_have_missed_change = number != 0 && self.horizon.last_evicted > read_at;
        if may_have_missed_change { Err(BeyondWindow) } else { Ok(sum) }
    }

    /// The change with this number, or `None` if it has been evicted or the number is 0.
    fn change(&self, number: u64) -> Option<&StatedChange> {
        let position = number.checked_sub(self.horizon.evicted_changes + 1)?;
        self.window.get(usize::try_from(position).ok()?)
    }

    pub fn trimmed_at(&self) -> Option<UtcMillis> {
        self.horizon.trimmed_at
    }

    pub fn note_trim(&mut self, sum: &mut u128, now: UtcMillis) {
        self.set_horizon(sum, Horizon { trimmed_at: Some(now), ..self.horizon });
    }

    fn set_horizon(&mut self, sum: &mut u128, horizon: Horizon) {
        replace(sum, self.horizon.digest(), horizon.digest());
        self.horizon = horizon;
    }
}

/// The parts of the timeline that one command on one row can change.
pub struct TimelineMark {
    row: RowSlot,
    times: RowTimes,
    horizon: Horizon,
    window_len: usize,
    oldest: Option<StatedChange>,
}

/// Rolling back a transaction. The caller restores the digest.
impl Timeline {
    /// Captures the timeline before a command on `row`.
    pub fn mark(&self, row: RowSlot) -> TimelineMark {
        let (window_len, oldest) = (self.window.len(), self.window.front().copied());
        TimelineMark { row, times: self.of_row(row), horizon: self.horizon, window_len, oldest }
    }

    /// Undoes the one command that ran after `mark` was taken.
    pub fn roll_back(&mut self, mark: &TimelineMark) {
        // If the command pushed a change into a full window, that change goes and the one that it evicted comes back.
        if self.horizon.evicted_changes > mark.horizon.evicted_changes
            && let Some(oldest) = mark.oldest
        {
            self.window.pop_back();
            self.window.push_front(oldest);
        }
        self.window.truncate(mark.window_len);
        self.horizon = mark.horizon;
        self.rows.set(mark.row, mark.times);
    }
}

/// Freezing, digesting and restoring the timeline for snapshots.
impl Timeline {
    /// A copy of the timeline that can only be read, for a snapshot of the state.
    pub fn frozen(&self) -> Self {
        Self { rows: self.rows.frozen(), window: self.window.clone(), horizon: self.horizon }
    }

    pub fn rows(&self) -> impl Iterator<Item = (RowSlot, RowTimes)> + Send {
        self.rows.iter()
    }

    pub fn changes(&self) -> impl Iterator<Item = StatedChange> + Send {
        self.window.iter().copied()
    }

    /// The record of evicted and trimmed history for a snapshot, or `None` if there is nothing to store.
    pub fn horizon(&self) -> Option<Horizon> {
        Some(self.horizon).filter(|horizon| *horizon != Horizon::default())
    }

    /// The timeline's contribution to the digest, computed from every record.
    pub fn digest(&self, names: impl Fn(RowSlot) -> RowNames) -> u128 {
        let rows = self.rows().map(|(row, times)| times.digest(names(row)));
        let numbers = (1..).map(|position| self.horizon.evicted_changes.wrapping_add(position));
        let changes = self.changes().zip(numbers).map(|(change, number)| change.digest(number));
        rows.chain(changes).fold(self.horizon.digest(), u128::wrapping_add)
    }

    /// Adds the recorded times of a row. Returns false if `times` is empty or the row already has a record.
    pub fn restore_row(&mut self, row: RowSlot, times: RowTimes) -> bool {
        let is_new = times != RowTimes::default() && self.rows.get(row) == RowTimes::default();
        if is_new {
            self.rows.set(row, times);
        }
        is_new
    }

    /// Appends a change from a snapshot to the window. Returns false if it is out of order or the window overflows.
    pub fn restore_change(&mut self, change: StatedChange) -> bool {
        let last = self.window.back().map_or(Seq(0), |last| last.seq);
        self.window.push_back(change);
        change.seq > last && self.window.len() <= WINDOW_CHANGES
    }

    /// Restores from a snapshot the record of how much history was evicted or trimmed. Returns false if it was already set.
    pub fn restore_horizon(&mut self, horizon: Horizon) -> bool {
        std::mem::replace(&mut self.horizon, horizon) == Horizon::default()
    }
}

impl CountTime {
    /// The count's UTC time as it was recorded, without any correction for a wall clock that was ahead.
    pub(crate) const fn recorded_utc(self) -> UtcMillis {
        match self {
            Self::Stated(time)
            | Self::Committed { at_utc: time, .. }
            | Self::Placed { at: time, .. }
            | Self::Seen { at: time, .. } => time,
        }
    }

    /// The stock count's UTC time, for comparison with store-reported times, given the cluster's current UTC time and offset.
    ///
    /// A commit time in the future shows that the leader's wall clock was ahead and has been corrected since. The UTC time is then
    /// derived again from cluster time, because every sale until that future time would otherwise be treated as already counted.
    pub(crate) fn utc(self, (now, offset_ms): (UtcMillis, i64)) -> UtcMillis {
        match self {
            Self::Committed { at, at_utc, .. } if at_utc > now => at.to_utc(offset_ms),
            Self::Committed { .. } | Self::Stated(_) | Self::Placed { .. } | Self::Seen { .. } => {
                self.recorded_utc()
            }
        }
    }

    /// Recovers the fields of the count's request: its time, its `as_of_seq`, and whether that is only the last record its sender saw.
    pub(crate) fn as_stated(self) -> (Option<UtcMillis>, Option<Seq>, bool) {
        match self {
            Self::Stated(at) => (Some(at), None, false),
            Self::Committed { seq, .. } => (None, Some(seq), false),
            Self::Placed { at, through, is_named } => (Some(at), is_named.then_some(through), false),
            Self::Seen { at, seen, .. } => (Some(at), Some(seen), true),
        }
    }

    /// Whether the count already reflects the movement `original`. A movement with a stated time is compared by that time. One without is
    /// compared by sequence number or commit time, depending on what the count's sender stated.
    pub(crate) fn includes(self, original: &Original, clock: (UtcMillis, i64)) -> bool {
        match (self, original.occurred_at) {
            (Self::Committed { seq, .. }, _) if original.seq <= seq => true,
            (_, Some(time)) => time <= self.utc(clock),
            (Self::Committed { .. }, None) => false,
            (Self::Placed { at, through, is_named }, None) => {
                original.seq <= through && (is_named || original.committed_at <= at)
            }
            (Self::Seen { at, seen, through }, None) => {
                // A sale that was only booked has left its goods on the shelf, where the counter still saw them.
                let has_moved = original.committed_at <= at && !original.tagged.is_sale_on_books;
                original.seq <= seen || (has_moved && original.seq <= through)
            }
            (Self::Stated(at), None) => original.committed_at <= at,
        }
    }

    /// Whether this count occurred before `latest`. Two counts without a stated time are ordered by sequence, never by the clock.
    pub(crate) fn is_before(self, latest: Self, clock: (UtcMillis, i64)) -> bool {
        match (self, latest) {
            (Self::Committed { seq, .. }, Self::Committed { seq: latest, .. }) => seq < latest,
            _ => self.utc(clock) < latest.utc(clock),
        }
    }
}
