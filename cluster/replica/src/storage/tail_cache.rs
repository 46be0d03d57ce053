//! An in-memory cache of the newest ledger records, so that feed readers that are caught up need not read the ledger. The
//! applied state fills it, and `tail` reads it.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_model::{Record, Seq};

/// The most records cached. The records of the newest entry are always kept, even if they alone exceed this.
const MAX_RECORDS: usize = 512;

/// The cache stops storing ledger records after this many log entries are applied without a read. Unread records are better freed
/// at once, which is cheaper because they are still in the CPU cache.
const MAX_IDLE_ENTRIES: u32 = 64;

/// The ledger records of the most recent log entries, without gaps.
#[derive(Debug, Default)]
pub struct TailCache {
    entries: VecDeque<Vec<Record>>,
    count: usize,
    /// Whether the cache has been read since the last entry was applied.
    was_read: AtomicBool,
    /// The number of entries applied since the last read.
    idle_entries: u32,
}

impl TailCache {
    /// Returns whether the next entry's records should be cached, and clears the cache if it has been idle for too long. Call
    /// it once per entry.
    pub fn has_readers(&mut self) -> bool {
        self.idle_entries =
            if std::mem::take(self.was_read.get_mut()) { 0 } else { self.idle_entries.saturating_add(1) };
        if self.idle_entries > MAX_IDLE_ENTRIES {
            self.entries.clear();
            self.count = 0;
        }
        self.idle_entries <= MAX_IDLE_ENTRIES
    }

    /// Adds the records of the next entry and evicts the oldest entries beyond the limit.
    pub fn add(&mut self, records: Vec<Record>) {
        if records.is_empty() {
            return;
        }
        self.count += records.len();
        self.entries.push_back(records);
        while self.count > MAX_RECORDS && self.entries.len() > 1 {
            self.count -= self.entries.pop_front().map_or(0, |oldest| oldest.len());
        }
    }

    /// Returns up to `limit` records after `after`, oldest first. The result is empty if the next record is not cached.
    pub fn after(&self, after: Seq, limit: usize) -> Vec<Record> {
        self.was_read.store(true, Ordering::Relaxed);
        let first = self.entries.front().and_then(|oldest| oldest.first());
        if first.is_none_or(|first| first.seq() > after.next()) {
            return Vec::new();
        }
        let is_past = |records: &Vec<Record>| records.last().is_some_and(|last| last.seq() <= after);
        let entries = self.entries.range(self.entries.partition_point(is_past)..);
        entries.flatten().skip_while(|record| record.seq() <= after).take(limit).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use holdfast_model::{ClusterTime, Command, Entry, Inventory, Request};

    use super::*;

    /// Yields the ledger records of one log entry per element of `sizes`. Each entry creates that many rows.
    fn entries(sizes: &[usize]) -> impl Iterator<Item = Vec<Record>> {
        let (mut inventory, mut row) = (Inventory::new(), 0..);
        sizes.iter().map(move |&size| {
            let create = |row| Command::CreateSku {
                store: "S1".parse().unwrap(),
                item: format!("I{row}").parse().unwrap(),
                opening: 1,
            };
            let command = |row| Request { command: create(row), key: None, actor: None };
            let requests = row.by_ref().take(size).map(command).collect();
            inventory.apply(&Entry { stamp: ClusterTime(1), utc_offset_ms: None, requests }).records
        })
    }

    fn cache_with(sizes: &[usize]) -> TailCache {
        let mut cache = TailCache::default();
        entries(sizes).for_each(|records| cache.add(records));
        cache
    }

    const NONE: [u64; 0] = [];

    fn seqs(cache: &TailCache, after: u64, limit: usize) -> Vec<u64> {
        cache.after(Seq(after), limit).iter().map(|record| record.seq().0).collect()
    }

    #[test]
    fn a_read_returns_consecutive_records_across_entry_boundaries() {
        let cache = cache_with(&[2, 0, 3, 1]);
        assert_eq!(seqs(&cache, 0, 10), [1, 2, 3, 4, 5, 6]);
        assert_eq!(seqs(&cache, 1, 3), [2, 3, 4]);
        assert_eq!(seqs(&cache, 2, 1), [3]);
        assert_eq!(seqs(&cache, 5, 10), [6]);
        assert_eq!(seqs(&cache, 6, 10), NONE);
        assert_eq!(seqs(&cache, 9, 10), NONE);
        assert_eq!(seqs(&TailCache::default(), 0, 10), NONE);
    }

    #[test]
    fn caching_stops_without_readers_and_resumes_after_a_read() {
        let idle_entries = u64::from(MAX_IDLE_ENTRIES);
        let mut entries = entries(&[1; MAX_IDLE_ENTRIES as usize + 2]);
        let mut cache = TailCache::default();
        let mut add_next = |cache: &mut TailCache| {
            let records = entries.next().unwrap();
            if cache.has_readers() {
                cache.add(records);
            }
        };
        (0..MAX_IDLE_ENTRIES).for_each(|_| add_next(&mut cache));
        assert_eq!(cache.entries.len(), MAX_IDLE_ENTRIES as usize);
        add_next(&mut cache);
        assert_eq!(seqs(&cache, idle_entries, 10), NONE, "an idle cache stores nothing");
        add_next(&mut cache);
        assert_eq!(seqs(&cache, idle_entries + 1, 10), [idle_entries + 2], "a read resumes caching");
    }

    #[test]
    fn the_oldest_entries_are_evicted_but_the_newest_is_always_kept() {
        let few = cache_with(&[1, MAX_RECORDS - 1, 1]);
        assert_eq!(seqs(&few, 0, 10), NONE, "the first entry was evicted");
        assert_eq!(seqs(&few, 1, 2), [2, 3]);
        let last = MAX_RECORDS as u64 + 1;
        assert_eq!(seqs(&few, last - 1, 10), [last]);
        let many = cache_with(&[1, 2 * MAX_RECORDS]);
        assert_eq!(seqs(&many, 0, 1), NONE);
        assert_eq!(seqs(&many, 1, usize::MAX).len(), 2 * MAX_RECORDS);
    }
}
