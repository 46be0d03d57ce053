//! Stores the [`RowTimes`] of the timeline in 20 bytes per row. After an import every row has them, and most share their count's time.

use std::collections::BTreeMap;

use xxhash_rust::xxh3::xxh3_64;

use super::RowSlot;
use super::timeline::RowTimes;
use crate::collections::index::Index;
use crate::collections::paged::Paged;
use crate::{CountTime, UtcMillis, codec};

/// A buffer size, in bytes, that fits the encoding of a count's time.
const COUNT_BYTES: usize = 64;

/// Added to a time, so that 0 can stand for none. The 48 bits then reach over 4,000 years to each side of 1970.
const TIME_BIAS: i64 = 1 << 47;

/// In place of a count's number, it says that the row's times are in [`RowTimesTable::oversized`].
const OVERSIZED: u32 = u32::MAX;

/// In place of a count's number, it says that the row has times or once had some, but no count.
const NO_COUNT: u32 = u32::MAX - 1;

/// All zeros stand for a row that has never had times.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct PackedTimes {
    /// The count's position in [`RowTimesTable::counts`], plus one.
    count: u32,
    newest_stated: [u8; 6],
    last_stated: [u8; 6],
}

impl PackedTimes {
    /// The position of the row's latest count in [`RowTimesTable::counts`], or `None` if it has no count or is oversized.
    fn count_position(self) -> Option<u32> {
        self.count.checked_sub(1).filter(|_| self.count < NO_COUNT)
    }
}

// The sizing page gives this figure.
const _: () = assert!(size_of::<PackedTimes>() + size_of::<RowSlot>() == 20);

/// `number` in six bytes, or `None` if it does not fit.
pub(super) fn narrow(number: u64) -> Option<[u8; 6]> {
    let [0, 0, bytes @ ..] = number.to_be_bytes() else { return None };
    Some(bytes)
}

pub(super) fn widen(bytes: [u8; 6]) -> u64 {
    let mut wide = [0; 8];
    wide[2..].copy_from_slice(&bytes);
    u64::from_be_bytes(wide)
}

/// Packs an optional time into six bytes, where zero stands for no time. Returns `None` if the time is out of range.
fn narrow_time(time: Option<UtcMillis>) -> Option<[u8; 6]> {
    let Some(time) = time else { return Some([0; 6]) };
    narrow(u64::try_from(time.0.checked_add(TIME_BIAS)?).ok().filter(|&biased| biased > 0)?)
}

#[derive(Clone, Copy)]
struct SharedCount {
    time: CountTime,
    rows: u32,
}

fn hash_of(time: CountTime) -> u64 {
    xxh3_64(codec::encode_in(&time, &mut [0; COUNT_BYTES]))
}

#[derive(Clone, Default)]
pub struct RowTimesTable {
    /// By row slot. With the reference counts, 255 records fill 4 KiB.
    rows: Paged<PackedTimes, 255, RowSlot>,
    /// The rows in the order in which they first got times, which is their order in a snapshot.
    order: Paged<RowSlot, 1020>,
    /// The distinct times of the rows' latest counts.
    counts: Paged<SharedCount, 102>,
    count_index: Index,
    free_counts: Vec<u32>,
    /// The times that do not fit into 48 bits.
    oversized: BTreeMap<RowSlot, RowTimes>,
}

impl RowTimesTable {
    fn packed(&self, row: RowSlot) -> PackedTimes {
        if row.index() < self.rows.len() { *self.rows.get(row) } else { PackedTimes::default() }
    }

    pub fn get(&self, row: RowSlot) -> RowTimes {
        let packed @ PackedTimes { count, newest_stated, last_stated } = self.packed(row);
        if count == OVERSIZED {
            return self.oversized[&row];
        }
        let biased = widen(newest_stated).cast_signed();
        RowTimes {
            latest_count: packed.count_position().map(|position| self.counts.get(position).time),
            newest_stated: (biased > 0).then(|| UtcMillis(biased - TIME_BIAS)),
            last_stated: widen(last_stated),
        }
    }

    /// Stores a row's times: packed if they fit in 48 bits, and otherwise in `oversized`. Rows with the same count time share one copy.
    pub fn set(&mut self, row: RowSlot, times: RowTimes) {
        let old = self.packed(row);
        let has_never_had_times = old == PackedTimes::default();
        if has_never_had_times {
            if times == RowTimes::default() {
                return;
            }
            self.order.push(row);
        } else if old.count == OVERSIZED {
            self.oversized.remove(&row);
        }
        let old_count = old.count_position();
        let new = if let Some(newest_stated) = narrow_time(times.newest_stated)
            && let Some(last_stated) = narrow(times.last_stated)
        {
            let count = times.latest_count.map_or(NO_COUNT, |time| self.share(time, old_count) + 1);
            PackedTimes { count, newest_stated, last_stated }
        } else {
            self.oversized.insert(row, times);
            PackedTimes { count: OVERSIZED, ..PackedTimes::default() }
        };
        if let Some(position) = old_count
            && new.count != old.count
        {
            self.release(position);
        }
        // A write may copy a page that a snapshot shares, so an unchanged row is not written.
        if new != old {
            self.rows.grow_to(row.index() + 1);
            *self.rows.get_mut(row) = new;
        }
    }

    /// Interns a count time and returns its position. Takes a reference to it, unless the row already has one at `current`.
    fn share(&mut self, time: CountTime, current: Option<u32>) -> u32 {
        if let Some(position) = current.filter(|&position| self.counts.get(position).time == time) {
            return position;
        }
        let hash = hash_of(time);
        if let Some(position) = self.count_index.find(hash, |position| self.counts.get(position).time == time)
        {
            self.counts.get_mut(position).rows += 1;
            return position;
        }
        let count = SharedCount { time, rows: 1 };
        let position = if let Some(free) = self.free_counts.pop() {
            *self.counts.get_mut(free) = count;
            free
        } else {
            self.counts.push(count)
        };
        self.count_index.insert(hash, position);
        position
    }

    /// Drops one row's reference to an interned count time, and frees the position with the last reference.
    fn release(&mut self, position: u32) {
        let count = self.counts.get_mut(position);
        count.rows -= 1;
        if count.rows == 0 {
            self.count_index.remove(hash_of(count.time), position);
            self.free_counts.push(position);
        }
    }

    /// The rows that have times.
    pub fn iter(&self) -> impl Iterator<Item = (RowSlot, RowTimes)> + Send {
        self.order.iter().map(|&row| (row, self.get(row))).filter(|(_, times)| *times != RowTimes::default())
    }

    /// A copy that can only be read, for a snapshot of the state.
    pub fn frozen(&self) -> Self {
        Self {
            rows: self.rows.clone(),
            order: self.order.clone(),
            counts: self.counts.clone(),
            oversized: self.oversized.clone(),
            ..Self::default()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn times(count: Option<i64>, stated: Option<i64>, last_stated: u64) -> RowTimes {
        let latest_count = count.map(|at| CountTime::Stated(UtcMillis(at)));
        RowTimes { latest_count, newest_stated: stated.map(UtcMillis), last_stated }
    }

    #[test]
    fn every_value_reads_back_after_every_other() {
        let stated = [i64::MIN, -TIME_BIAS, 1 - TIME_BIAS, 0, TIME_BIAS - 1, TIME_BIAS, i64::MAX];
        let mut values = vec![RowTimes::default(), times(Some(1), None, 1 << 48), times(Some(2), None, 7)];
        values.extend(stated.map(|at| times(Some(1), Some(at), 3)));
        let (mut table, row, other) = (RowTimesTable::default(), RowSlot::from(20_000), RowSlot::from(3));
        table.set(other, times(Some(1), None, 0));
        for &first in &values {
            for &second in &values {
                table.set(row, first);
                let frozen = table.frozen();
                table.set(row, second);
                assert_eq!((frozen.get(row), table.get(row)), (first, second));
                assert_eq!(table.iter().next(), Some((other, times(Some(1), None, 0))));
            }
        }
    }

    #[test]
    fn a_count_time_is_stored_once_and_freed_with_its_last_row() {
        let mut table = RowTimesTable::default();
        for night in 0..10 {
            RowSlot::all().take(1000).for_each(|row| table.set(row, times(Some(night), None, 0)));
        }
        assert_eq!((table.counts.len(), table.free_counts.len(), table.iter().count()), (2, 1, 1000));
    }
}
