//! Finds the ledger records of a few stores, or of one author, without reading the others. `Replica::scan_ledger` calls it.
//!
//! The index is a cache that readers build, one `Span` of the ledger at a time, so writes never touch it. It covers only applied
//! records, which never change, so nothing invalidates it. Where it cannot be built, a scan reads the ledger itself.

mod key;
mod span;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;

use holdfast_model::{Record, Seq, StoreId};
use parking_lot::Mutex;

pub use self::key::Author;
use self::key::IndexKey;
use self::span::{SPAN_RECORDS, Span};
use super::{Ledger, Reader};
use crate::storage::block_log::damaged;
use crate::types::LedgerError;

/// With more keys, merging their positions costs about as much as reading every record.
const MAX_MERGED_KEYS: usize = 100;

/// The records that are indexed before other readers get the lock.
const RECORDS_PER_STEP: u64 = 1024;

/// The direction in which the ledger is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScanOrder {
    /// By ascending sequence number.
    OldestFirst,
    /// By descending sequence number.
    NewestFirst,
}

/// A read of the ledger in bounded steps.
#[derive(Debug)]
pub struct LedgerScan<'a, K = StoreId> {
    /// The sequence numbers that the scan has not passed yet.
    pub remaining: Range<u64>,
    /// How many records the scan has added to the index.
    pub indexed: usize,
    keys: &'a [K],
    order: ScanOrder,
}

impl<'a, K> LedgerScan<'a, K> {
    /// Scans the applied records `seqs` for those of one of `keys`, or for all if there are no keys. A store has the records that
    /// [concern](Record::concerned_stores) it.
    #[must_use]
    pub const fn new(keys: &'a [K], seqs: Range<u64>, order: ScanOrder) -> Self {
        Self { remaining: seqs, indexed: 0, keys, order }
    }

    /// The next `count` sequence numbers, as far as they are in one span.
    fn next_seqs(&self, count: u64) -> Range<u64> {
        let Range { start, end } = self.remaining;
        match self.order {
            ScanOrder::OldestFirst => start..end.min(start + count.min(SPAN_RECORDS - start % SPAN_RECORDS)),
            ScanOrder::NewestFirst => start.max(end - count.min((end - 1) % SPAN_RECORDS + 1))..end,
        }
    }
}

/// One member's index of its ledger by one kind of key.
pub struct LedgerIndex<K>(Mutex<Spans<K>>);

impl<K> Default for LedgerIndex<K> {
    fn default() -> Self {
        Self(Mutex::new(Spans { by_number: BTreeMap::new(), reads: 0 }))
    }
}

struct Spans<K> {
    by_number: BTreeMap<u64, Span<K>>,
    reads: u64,
}

impl<K: IndexKey> LedgerIndex<K> {
    /// Advances `scan`, by at most one span, and returns up to `limit` records. Does blocking I/O.
    ///
    /// # Errors
    /// See [`Ledger::movements`].
    pub fn scan(
        &self,
        ledger: &Ledger,
        scan: &mut LedgerScan<'_, K>,
        limit: usize,
    ) -> Result<Vec<Record>, LedgerError> {
        if scan.remaining.is_empty() || limit == 0 {
            return Ok(Vec::new());
        }
        let mut passed = scan.next_seqs(SPAN_RECORDS);
        let mut records = if let Some(found) = self.find(ledger, scan, &passed, limit) {
            let mut reader = Reader::new(ledger);
            let records = found.into_iter().map(|(seq, copy)| copy.map_or_else(|| reader.read(Seq(seq)), Ok));
            records.collect::<Result<_, _>>()?
        } else {
            passed = scan.next_seqs(limit as u64);
            let mut records = read_exactly(ledger, &passed)?;
            if !scan.keys.is_empty() {
                records.retain(|record| K::of(record).any(|key| scan.keys.contains(&key)));
            }
            records
        };
        if records.len() == limit {
            passed = records[0].seq().0..records[limit - 1].seq().0 + 1;
        }
        match scan.order {
            ScanOrder::OldestFirst => scan.remaining.start = passed.end,
            ScanOrder::NewestFirst => {
                scan.remaining.end = passed.start;
                records.reverse();
            }
        }
        Ok(records)
    }

    /// Indexes the span of `seqs` as far as they reach, and calls [`Span::find`]. Returns `None` if the index cannot help. That is no
    /// error, since the span's unreadable records need not be among those that the scan reads.
    fn find(
        &self,
        ledger: &Ledger,
        scan: &mut LedgerScan<'_, K>,
        seqs: &Range<u64>,
        limit: usize,
    ) -> Option<Vec<(u64, Option<Record>)>> {
        if !(1..=MAX_MERGED_KEYS).contains(&scan.keys.len()) {
            return None;
        }
        loop {
            let mut spans = self.0.lock();
            let span = spans.containing(seqs.start);
            let Range { start, end } = span.seqs();
            if end >= seqs.end {
                return (start <= seqs.start).then(|| span.find(scan.keys, seqs, scan.order, limit));
            }
            match read_exactly(ledger, &(end..seqs.end.min(end + RECORDS_PER_STEP))) {
                Ok(records) => {
                    scan.indexed += records.len();
                    span.extend(&records);
                }
                Err(LedgerError::Compacted { oldest }) if oldest.0 <= seqs.start => {
                    *span = Span::starting_at(oldest.0);
                    continue;
                }
                Err(_) => return None,
            }
            spans.evict(ledger.start(), K::MAX_POSITION_BYTES, K::MAX_COPY_BYTES);
        }
    }
}

impl<K: IndexKey> Spans<K> {
    fn containing(&mut self, seq: u64) -> &mut Span<K> {
        let number = seq / SPAN_RECORDS;
        let first = (number * SPAN_RECORDS).max(1);
        let span = self.by_number.entry(number).or_insert_with(|| Span::starting_at(first));
        self.reads += 1;
        span.last_read = self.reads;
        span
    }

    /// Drops trimmed spans, and the least recently read ones beyond the budget. Copies are dropped oldest first instead: they are
    /// not rebuilt, so a reader of old history must not displace those that reconnecting devices need.
    fn evict(&mut self, ledger_start: Seq, max_position_bytes: usize, max_copy_bytes: usize) {
        let spans = &mut self.by_number;
        spans.retain(|_, span| span.seqs().end >= ledger_start.0);
        while spans.len() > 1
            && spans.values().map(Span::position_bytes).sum::<usize>() > max_position_bytes
            && let Some((&number, _)) = spans.iter().min_by_key(|(_, span)| span.last_read)
        {
            spans.remove(&number);
        }
        let mut copy_bytes = 0;
        for span in spans.values_mut().rev().filter(|span| span.copy_bytes() > 0) {
            copy_bytes += span.copy_bytes();
            if copy_bytes > max_copy_bytes {
                span.drop_copies();
            }
        }
    }
}

fn read_exactly(ledger: &Ledger, seqs: &Range<u64>) -> Result<Vec<Record>, LedgerError> {
    let count = (seqs.end - seqs.start) as usize;
    let records = ledger.movements(Seq(seqs.start - 1), count)?;
    if records.len() < count {
        // A repair or a trim may have dropped blocks during the read.
        let missing = Seq(seqs.start + records.len() as u64);
        ledger.check_kept(missing)?;
        ledger.check_gap(missing, missing)?;
        return Err(damaged(format!("record {missing} is missing")));
    }
    Ok(records)
}
