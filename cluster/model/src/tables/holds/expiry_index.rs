//! An index, by row, of the holds that are overdue or soon will be.
//!
//! The hold table maintains it, and queries it for a command that lacks stock on a row.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::hint::black_box;

use crate::ClusterTime;
use crate::collections::sorted::SortedSet;
use crate::tables::{HoldSlot, RowSlot};

/// The number of buckets over which the expiry index spreads stock rows. A bucket's overhead equals five indexed hold lines, so
/// with holds spread over many rows, one bucket per row would use more memory than the holds. This many buckets keep each one short
/// enough for cheap inserts.
const BUCKETS: usize = 1 << 14;

/// The number of hold lines for which a bucket of the expiry index allocates memory at a time: 1 KiB.
const CHUNK_LINES: usize = 32;

/// The number of hold lines whose index buckets are prefetched together during a bulk insert.
const INSERT_BATCH_LINES: usize = 64;

/// Orders holds by deadline or end time, and breaks ties by creation order. It is packed, because there is one for each hold.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
#[repr(Rust, packed(4))]
pub struct HoldSortKey {
    pub at: ClusterTime,
    pub made_seq: u64,
    pub ix: HoldSlot,
}

impl HoldSortKey {
    /// The greatest key with time `at`, for use as an inclusive upper bound.
    pub const fn last_at(at: ClusterTime) -> Self {
        Self { at, made_seq: u64::MAX, ix: HoldSlot::MAX }
    }
}

/// Hold lines by row, in deadline order.
#[derive(Default)]
pub struct ExpiryIndex {
    lists: Vec<SortedSet<IndexedLine, CHUNK_LINES>>,
    /// Cached overdue totals of rows that were queried and have overdue lines. Each line is summed only once, however often a
    /// sold-out row is queried.
    sums: BTreeMap<RowSlot, OverdueTotal>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct IndexedLine {
    row: RowSlot,
    key: HoldSortKey,
    qty: u64,
}

/// A cached sum of the units that overdue holds reserve on one row. It covers the holds whose sort key is at most `upto`.
#[derive(Clone, Copy, Default)]
struct OverdueTotal {
    units: u64,
    upto: HoldSortKey,
}

impl ExpiryIndex {
    /// The units that overdue holds reserve on `row` at `now`, which must not decrease between calls. Only lines that became overdue since
    /// the last call are added to the cached total.
    pub fn units_due(&mut self, row: RowSlot, now: ClusterTime) -> u64 {
        let cached = self.sums.get(&row).copied().unwrap_or_default();
        let upto = HoldSortKey::last_at(now);
        let newly_due = self.after(row, cached.upto).take_while(|line| line.key <= upto);
        let units = cached.units + newly_due.map(|line| line.qty).sum::<u64>();
        if units > 0 {
            self.sums.insert(row, OverdueTotal { units, upto });
        }
        units
    }

    /// The key of the earliest indexed hold on a row, whether or not it is overdue.
    pub fn first(&self, row: RowSlot) -> Option<HoldSortKey> {
        self.after(row, HoldSortKey::default()).next().map(|line| line.key)
    }

    /// Adds a line that is not yet indexed.
    pub fn insert(&mut self, row: RowSlot, key: HoldSortKey, qty: u64) {
        let list = bucket_of(row);
        if self.lists.len() <= list {
            self.lists.resize_with(list + 1, SortedSet::default);
        }
        self.lists[list].insert(IndexedLine { row, key, qty });
        // `units_due` never revisits the keys that its cached total covers.
        if let Some(sum) = self.sums.get_mut(&row).filter(|sum| key <= sum.upto) {
            sum.units += qty;
        }
    }

    /// Adds lines that are not yet indexed, each as row, key and quantity. It prefetches their buckets so that cache misses overlap.
    pub fn extend(&mut self, mut lines: impl Iterator<Item = (RowSlot, HoldSortKey, u64)>) {
        let mut next = Vec::new();
        loop {
            next.extend(lines.by_ref().take(INSERT_BATCH_LINES));
            if next.is_empty() {
                return;
            }
            for &(row, ..) in &next {
                black_box(self.lists.get(bucket_of(row)).and_then(SortedSet::last).map(|line| line.row));
            }
            for (row, key, qty) in next.drain(..) {
                self.insert(row, key, qty);
            }
        }
    }

    pub fn remove(&mut self, row: RowSlot, key: HoldSortKey, qty: u64) {
        self.lists[bucket_of(row)].remove(&IndexedLine { row, key, qty });
        if let Entry::Occupied(mut sum) = self.sums.entry(row)
            && key <= sum.get().upto
        {
            sum.get_mut().units -= qty;
            if sum.get().units == 0 {
                sum.remove();
            }
        }
    }

    /// The indexed hold lines on `row` whose sort key is greater than `key`, in deadline order.
    fn after(&self, row: RowSlot, key: HoldSortKey) -> impl Iterator<Item = &IndexedLine> {
        let list = self.lists.get(bucket_of(row)).into_iter();
        let lines = list.flat_map(move |list| list.after(IndexedLine { row, key, qty: u64::MAX }));
        lines.take_while(move |line| line.row == row)
    }
}

fn bucket_of(row: RowSlot) -> usize {
    row.index() % BUCKETS
}

#[cfg(test)]
mod tests {
    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    #[test]
    fn the_expiry_index_matches_a_btree_map_under_random_changes_as_time_advances() {
        let (mut expiry_index, mut tree) = (ExpiryIndex::default(), BTreeMap::new());
        for step in 0..30_000_u32 {
            let (random, kind, now) =
                (xxh3_64(&step.to_le_bytes()), step % 10, ClusterTime((step / 50).into()));
            // Three or four rows share each bucket.
            let row = RowSlot::from(kind % 3 + kind / 3 * BUCKETS as u32);
            // Rows with few possible deadlines are often empty. The others have deadlines both before and after `now`.
            let sort_key = HoldSortKey::last_at(ClusterTime(random % (1 << kind)));
            if let Some(qty) = tree.remove(&(row, sort_key)) {
                expiry_index.remove(row, sort_key, qty);
            } else {
                tree.insert((row, sort_key), 1 + (random >> 60));
                expiry_index.insert(row, sort_key, 1 + (random >> 60));
            }
            let first = tree
                .range(
                    (row, HoldSortKey::default())
                        ..(RowSlot::from(u32::from(row) + 1), HoldSortKey::default()),
                )
                .next();
            assert_eq!(expiry_index.first(row), first.map(|((_, sort_key), _)| *sort_key));
            if step % 7 == 0 {
                let due = tree.range((row, HoldSortKey::default())..=(row, HoldSortKey::last_at(now)));
                assert_eq!(expiry_index.units_due(row, now), due.map(|(_, qty)| qty).sum::<u64>());
            }
        }
        for ((row, sort_key), qty) in tree.into_iter().rev() {
            expiry_index.remove(row, sort_key, qty);
        }
        assert!(expiry_index.sums.is_empty() && expiry_index.lists.iter().all(|list| list.len() == 0));
    }
}
