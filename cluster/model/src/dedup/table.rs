//! The dedup table: a FIFO queue of 64-byte records with a hash index.
//!
//! The state has one table for idempotency keys and one for store events. `apply` looks up, appends and evicts records.

use std::collections::VecDeque;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::StoredOutcome;
use crate::collections::index::Index;
use crate::tables::{DigestKind, digest};
use crate::{ClusterTime, Command, codec, fingerprint};

/// The size of one record, which is what counts against a table's size limit.
pub const RECORD_BYTES: u64 = 64;

const _: () = assert!(size_of::<DedupRecord>() as u64 == RECORD_BYTES);

/// The number of records in a page. A page is shared with snapshots until it is next written.
const PAGE: usize = 256;

/// One idempotency key or store event, with its stored reply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DedupRecord {
    pub id: u128,
    pub fingerprint: u64,
    pub at: ClusterTime,
    pub outcome: StoredOutcome,
}

impl DedupRecord {
    /// The record's contribution to the digest.
    pub fn digest(&self, kind: DigestKind) -> u128 {
        if self.outcome.heap_bytes() > 0 {
            return digest::hash(kind, &codec::encode(self));
        }
        // A variable-length integer can take one byte more than its in-memory size.
        let mut buffer = [0; RECORD_BYTES as usize + 16];
        digest::hash(kind, codec::encode_in(self, &mut buffer))
    }
}

/// Records in insertion order, with an index by id. Records are numbered consecutively.
#[derive(Clone, Default)]
pub struct DedupTable {
    pages: VecDeque<Arc<Vec<DedupRecord>>>,
    /// The number of the first record in the first page, which may already have been evicted.
    first: u64,
    /// The number of the oldest retained record.
    head: u64,
    /// The number that the next record will get.
    next: u64,
    /// Maps an id to the low 32 bits of its record's number. That is unambiguous, because fewer than 2^32 records are retained.
    index: Index,
    heap_bytes: u64,
}

#[expect(clippy::cast_possible_truncation, reason = "keys' ids are hashes, so their low half spreads well")]
fn index_hash(id: u128) -> u64 {
    id as u64
}

#[expect(clippy::cast_possible_truncation, reason = "keeps the low 32 bits on purpose")]
fn low_bits(number: u64) -> u32 {
    number as u32
}

impl DedupTable {
    #[expect(clippy::cast_possible_truncation, reason = "an offset into in-memory pages fits in usize")]
    fn at(&self, number: u64) -> &DedupRecord {
        let offset = (number - self.first) as usize;
        &self.pages[offset / PAGE][offset % PAGE]
    }

    /// Probes the hash index for `id` without reading a record. Prefetching uses it to warm the cache.
    pub fn glance(&self, id: u128) -> Option<u32> {
        self.index.glance(index_hash(id))
    }

    pub fn find(&self, id: u128) -> Option<&DedupRecord> {
        // The index stores only the low 32 bits of a record's number. Their distance from those of `head` restores the rest.
        let record = |ix: u32| self.at(self.head + u64::from(ix.wrapping_sub(low_bits(self.head))));
        self.index.find(index_hash(id), |ix| record(ix).id == id).map(record)
    }

    pub fn bytes(&self) -> u64 {
        self.len() * RECORD_BYTES + self.heap_bytes
    }

    /// The sum of the retained outcomes' [`StoredOutcome::heap_bytes`].
    pub const fn heap_bytes(&self) -> u64 {
        self.heap_bytes
    }

    /// Whether one more record would exceed the size limit.
    pub fn is_full(&self, cap_bytes: u64) -> bool {
        (self.len() + 1) * RECORD_BYTES > cap_bytes || self.len() >= u64::from(u32::MAX)
    }

    /// How many more records fit within the size limit.
    pub fn free_slots(&self, cap_bytes: u64) -> u64 {
        (cap_bytes / RECORD_BYTES).saturating_sub(self.len())
    }

    /// Appends a record. Its id must be new, and it must not be older than the last record.
    pub fn push(&mut self, record: DedupRecord) {
        let id = record.id;
        self.heap_bytes += record.outcome.heap_bytes();
        match self.pages.back_mut() {
            Some(page) if page.len() < PAGE => Arc::make_mut(page).push(record),
            _ => {
                let mut page = Vec::with_capacity(PAGE);
                page.push(record);
                self.pages.push_back(Arc::new(page));
            }
        }
        let number = self.next;
        self.next += 1;
        self.index.insert(index_hash(id), low_bits(number));
    }

    /// Removes the newest record, to roll back a transaction.
    pub fn pop(&mut self) {
        let Some(record) = self.pages.back_mut().and_then(|page| Arc::make_mut(page).pop()) else { return };
        self.next -= 1;
        self.heap_bytes -= record.outcome.heap_bytes();
        self.index.remove(index_hash(record.id), low_bits(self.next));
        if self.pages.back().is_some_and(|page| page.is_empty()) {
            self.pages.pop_back();
        }
    }

    pub fn oldest(&self) -> Option<&DedupRecord> {
        (self.head < self.next).then(|| self.at(self.head))
    }

    /// Removes the oldest record. Its memory is freed with its page, once all records of that page are evicted.
    pub fn evict_oldest(&mut self) {
        let Some(oldest) = self.oldest() else { return };
        let id = oldest.id;
        self.heap_bytes -= oldest.outcome.heap_bytes();
        self.index.remove(index_hash(id), low_bits(self.head));
        self.head += 1;
        if self.head == self.first + PAGE as u64 {
            self.pages.pop_front();
            self.first = self.head;
        }
    }

    pub fn len(&self) -> u64 {
        self.next - self.head
    }

    /// The retained records, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &DedupRecord> {
        (self.head..self.next).map(|number| self.at(number))
    }

    /// A copy of the records without the hash index, for a snapshot of the state.
    pub fn frozen(&self) -> Self {
        Self { pages: self.pages.clone(), index: Index::default(), ..*self }
    }
}

/// The hash that distinguishes a retried store event from a reuse of its id. It covers the command in the encoding that earlier
/// releases used, and excludes the leader's ledger look-up, which differs between retries.
pub fn event_fingerprint(command: &Command) -> u64 {
    if let Command::StoreEvent(event) = command.plain() {
        return fingerprint(
            &crate::StoreEvent { lookup: None, count_lookup: None, ..(**event).clone() }.into_command(),
        );
    }
    match command.fact() {
        Some(fact) => fingerprint(&fact.reported().into_command()),
        None => fingerprint(command),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(id: u64) -> DedupRecord {
        DedupRecord {
            id: u128::from(id) << 64 | u128::from(id),
            fingerprint: id,
            at: ClusterTime(id),
            outcome: StoredOutcome::default(),
        }
    }

    #[test]
    fn records_are_found_until_they_are_evicted() {
        // Start just below 2^32, so that the low 32 bits of the record numbers wrap around.
        let start = u64::from(u32::MAX) - 500;
        let mut table = DedupTable { first: start, head: start, next: start, ..DedupTable::default() };
        for id in 0..1000 {
            table.push(record(id));
        }
        let frozen = table.frozen();
        for id in 0..600 {
            assert_eq!(table.oldest(), Some(&record(id)));
            table.evict_oldest();
            assert_eq!(table.find(record(id).id), None);
        }
        assert_eq!((table.len(), frozen.len()), (400, 1000));
        assert!(table.iter().cloned().eq((600..1000).map(record)));
        for id in 600..1000 {
            assert_eq!(table.find(record(id).id), Some(&record(id)));
        }
    }

    #[test]
    fn a_table_is_full_when_one_more_record_would_pass_its_cap() {
        let mut table = DedupTable::default();
        assert!(table.is_full(63) && !table.is_full(64));
        table.push(record(1));
        assert!(table.is_full(127) && !table.is_full(128));
        table.evict_oldest();
        table.evict_oldest();
        assert!(!table.is_full(64));
    }

    #[test]
    fn a_record_digest_depends_on_the_record_and_the_digest_kind() {
        assert_ne!(record(1).digest(DigestKind::Key), record(2).digest(DigestKind::Key));
        assert_ne!(record(1).digest(DigestKind::Key), record(1).digest(DigestKind::Event));
    }

    #[test]
    fn popping_crosses_pages_and_leaves_a_snapshot_intact() {
        let page = PAGE as u64;
        for (evicted, kept) in [(0, 0), (5, 5), (5, page), (page, page), (page + 1, 2 * page - 1)] {
            let mut table = DedupTable::default();
            (0..3 * page).for_each(|id| table.push(record(id)));
            (0..evicted).for_each(|_| table.evict_oldest());
            let frozen = table.frozen();
            for id in (kept..3 * page).rev() {
                table.pop();
                assert_eq!(table.find(record(id).id), None);
            }
            (9000..9300).for_each(|id| table.push(record(id)));
            let ids = || (evicted..kept).chain(9000..9300);
            assert!(table.iter().cloned().eq(ids().map(record)));
            assert!(ids().all(|id| table.find(record(id).id) == Some(&record(id))));
            assert!(frozen.iter().cloned().eq((evicted..3 * page).map(record)));
        }
    }
}
