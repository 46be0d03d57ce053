//! The ledger: every movement and order event, in sequence order. The applied state appends to it, and history queries, the
//! feed and backups read it. It is a [`BlockLog`] whose blocks each hold records of one log entry.

/// Returns the last sequence number of a block, or `None` unless it decodes to consecutive records that start at `first`.
fn end_of(first: Seq, bytes: &[u8]) -> Option<Seq> {
    let records = block(bytes).ok()?;
    let follows = |(place, record): (u64, &Record)| record.seq().0 == first.0 + place;
    (0..).zip(&records).all(follows).then(|| records.last().map(Record::seq)).flatten()
}

#[cfg(test)]
mod fuzz;
pub mod index;

use std::ops::Deref;
use std::path::Path;

use bytes::Bytes;
use holdfast_model::{
    Actor, Line, MAX_ID_BYTES, Movement, OrderEvent, PaymentId, Reason, Record, Reference, Seq, codec,
};

use super::block_log::{BlockFormat, BlockLog, DirLocation, StoreLocation, damaged};
use crate::types::LedgerError;

/// The approximate size limit of a block, in bytes. Members exchange whole blocks, so every release must split records alike.
const BLOCK_BYTES: usize = 7 << 10;

/// An upper bound on the encoded size of a record without its strings, in bytes.
const RECORD_BYTES: usize = 160;

/// An upper bound on the encoded size of one line of an order event without its IDs, in bytes.
const LINE_BYTES: usize = 16;

/// An upper bound on the encoded size of a record's detail without any lines, in bytes. It allows for one ID of the maximum length.
const DETAIL_BYTES: usize = 128 + MAX_ID_BYTES;

/// A cheaply cloneable handle to one member's ledger.
#[derive(Clone)]
pub struct Ledger(BlockLog);

impl Deref for Ledger {
    type Target = BlockLog;

    fn deref(&self) -> &BlockLog {
        &self.0
    }
}

impl Ledger {
    /// Opens the ledger in `dir`. See [`Self::open_at`].
    ///
    /// # Errors
    /// See [`Self::open_at`].
    pub fn open(dir: &Path) -> Result<(Self, Option<String>), LedgerError> {
        Self::open_at(&DirLocation::new(dir))
    }

    /// Opens a ledger. A corrupt one is quarantined and replaced by an empty one, and the returned string then says where it
    /// was moved and why.
    ///
    /// # Errors
    /// Fails if the ledger does not open for another reason, such as a full disk or a lock held by another process, or if its
    /// replacement cannot be created.
    pub fn open_at(place: &dyn StoreLocation) -> Result<(Self, Option<String>), LedgerError> {
        let (log, aside) = BlockLog::open(place, BlockFormat { last_of, end_of })?;
        Ok((Self(log), aside))
    }

    /// Writes the records of one entry without making them durable. Block boundaries depend only on the records, so replaying
    /// the entry writes the same bytes under the same keys.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    pub fn append(&self, records: &[Record]) -> Result<(), LedgerError> {
        let written = self.append_full_blocks(records)?;
        match records.get(written..) {
            Some(last @ [first, ..]) => self.write_block(first.seq(), last),
            _ => Ok(()),
        }
    }

    /// Writes as many of a log entry's `records` as fill complete blocks, whose contents later records cannot change, and returns
    /// the number of records written. The caller must append the rest together with the entry's later records.
    ///
    /// # Errors
    /// See [`Self::append`].
    pub fn append_full_blocks(&self, records: &[Record]) -> Result<usize, LedgerError> {
        let mut written = 0;
        while let Some(rest @ [first, ..]) = records.get(written..) {
            let len = block_len(rest);
            if len == rest.len() {
                break;
            }
            self.write_block(first.seq(), &rest[..len])?;
            written += len;
        }
        Ok(written)
    }

    fn write_block(&self, first: Seq, records: &[Record]) -> Result<(), LedgerError> {
        self.write(first..=records.last().map_or(first, Record::seq), &codec::encode_fast(records))
    }

    /// Returns up to `limit` records after `after`, oldest first.
    ///
    /// # Errors
    /// Fails if the records have been trimmed, are still being fetched from peers, or cannot be read.
    pub fn movements(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        self.check_kept(after.next())?;
        self.check_gap(after.next(), Seq(after.0.saturating_add(limit as u64)))?;
        let mut found = Vec::with_capacity(limit.min(index::SLICE_RECORDS as usize));
        let mut blocks = self.blocks_around(after.next())?;
        while found.len() < limit
            && let Some(entry) = blocks.next()
        {
            let (_, bytes) = entry?;
            let mut records = block(&bytes)?;
            records.retain(|record| record.seq() > after);
            records.truncate(limit - found.len());
            found.append(&mut records);
        }
        // A repair or a trim may have dropped blocks since the checks above, and the iterator skips them.
        let mut expected = after.next();
        for record in &found {
            if record.seq() != expected {
                self.check_kept(expected)?;
                self.check_gap(expected, expected)?;
                return Err(damaged(format!("record {expected} is missing")));
            }
            expected = expected.next();
        }
        Ok(found)
    }

    /// Returns the record `seq`, or `None` if it does not exist yet.
    ///
    /// # Errors
    /// See [`Self::movements`].
    pub fn movement(&self, seq: Seq) -> Result<Option<Record>, LedgerError> {
        if seq == Seq(0) {
            return Ok(None);
        }
        let found = self.movements(Seq(seq.0 - 1), 1)?;
        Ok(found.into_iter().next().filter(|record| record.seq() == seq))
    }

    /// Returns up to `limit` movements (stock changes) of one stock row, newest first. `from` is the sequence number of the first
    /// one to return, and selects the row. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if a movement cannot be read. Reaching the trimmed part of the ledger is not an error: the history ends there.
    pub fn history(&self, from: Seq, limit: usize) -> Result<Vec<Movement>, LedgerError> {
        let mut found: Vec<Movement> = Vec::new();
        let mut reader = Reader::new(self);
        let mut next = from;
        while found.len() < limit && next > Seq(0) {
            match reader.movement(next) {
                Ok(Some(movement)) => {
                    next = movement.prev_seq;
                    found.push(movement.clone());
                }
                Ok(None) | Err(LedgerError::Compacted { .. }) => break,
                Err(error) => return Err(error),
            }
        }
        Ok(found)
    }

    /// Returns a stock row's newest movement (stock change) at or before sequence number `seq`, by walking back from `last`, the
    /// row's latest movement. Returns `None` if the row was created after `seq`. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if a movement on the way has been trimmed, is still being fetched from peers, or cannot be read.
    pub fn at(&self, last: Seq, seq: Seq) -> Result<Option<Movement>, LedgerError> {
        let mut reader = Reader::new(self);
        let mut next = last;
        while next > Seq(0) {
            let Some(movement) = reader.movement(next)? else { return Ok(None) };
            if movement.seq <= seq {
                return Ok(Some(movement.clone()));
            }
            next = movement.prev_seq;
        }
        Ok(None)
    }

    /// Decodes the records of a block.
    ///
    /// # Errors
    /// Fails if the block is corrupt.
    pub fn records_in(bytes: &[u8]) -> Result<Vec<Record>, LedgerError> {
        block(bytes)
    }

    /// Returns the sequence number of a block's last record.
    ///
    /// # Errors
    /// Fails if the block is corrupt.
    pub fn last_in(bytes: &[u8]) -> Result<Seq, LedgerError> {
        last_of(bytes)
    }

    /// Re-encodes a block without the records after `upto`.
    ///
    /// # Errors
    /// Fails if the block is corrupt.
    pub fn cut(bytes: &[u8], upto: Seq) -> Result<Bytes, LedgerError> {
        let mut records = block(bytes)?;
        records.retain(|record| record.seq() <= upto);
        Ok(codec::encode_fast(&records).into())
    }
}

/// Reads individual ledger records. It caches the last block that it read, so neighbouring records cost one read.
pub struct Reader<'a> {
    ledger: &'a Ledger,
    block: Vec<Record>,
}

impl<'a> Reader<'a> {
    pub(crate) fn new(ledger: &'a Ledger) -> Self {
        Self { ledger, block: Vec::new() }
    }

    /// Reads the record `seq`, which this member must have applied. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the record is trimmed, still being fetched from a peer, or corrupt.
    pub fn read(&mut self, seq: Seq) -> Result<Record, LedgerError> {
        self.record(seq)?.cloned().ok_or_else(|| damaged(format!("record {seq} is missing")))
    }

    fn movement(&mut self, seq: Seq) -> Result<Option<&Movement>, LedgerError> {
        Ok(self.record(seq)?.and_then(Record::movement))
    }

    fn record(&mut self, seq: Seq) -> Result<Option<&Record>, LedgerError> {
        let is_here = self.block.first().is_some_and(|first| first.seq() <= seq)
            && self.block.last().is_some_and(|last| seq <= last.seq());
        if !is_here {
            self.ledger.check_gap(seq, seq)?;
            self.ledger.check_kept(seq)?;
            self.block = self.ledger.block_upto(seq)?.map_or(Ok(Vec::new()), |bytes| block(&bytes))?;
        }
        // A block that does not start where its key says is corrupt.
        let first = self.block.first().map_or(Ok(seq), |first| {
            if first.seq() <= seq {
                Ok(first.seq())
            } else {
                Err(damaged(format!("a block before {seq} begins after it")))
            }
        })?;
        Ok(usize::try_from(seq.0 - first.0).ok().and_then(|place| self.block.get(place)))
    }
}

/// Returns how many of `records` go into the next block: as many as fit, and at least one.
fn block_len(records: &[Record]) -> usize {
    let mut size = 0;
    let fits = records.iter().take_while(|record| {
        size += RECORD_BYTES + text_bytes(record) + detail_bytes(record);
        size <= BLOCK_BYTES
    });
    fits.count().max(1)
}

fn detail_bytes(record: &Record) -> usize {
    let line_bytes = |line: &Line| LINE_BYTES + line.store.as_str().len() + line.item.as_str().len();
    match record {
        Record::Movement(movement) => movement.detail.as_ref().map_or(0, |_| DETAIL_BYTES),
        Record::Order(event) => event
            .detail
            .as_ref()
            .map_or(0, |detail| DETAIL_BYTES + detail.lines.iter().map(line_bytes).sum::<usize>()),
    }
}

fn text_bytes(record: &Record) -> usize {
    let (names, Attribution { actor, reason, reference }) = match record {
        Record::Movement(Movement { store, item, actor, reason, reference, .. }) => {
            ([Some(store.as_str()), Some(item.as_str())], Attribution { actor, reason, reference })
        }
        Record::Order(OrderEvent { payment, actor, reason, reference, .. }) => {
            ([payment.as_ref().map(PaymentId::as_str), None], Attribution { actor, reason, reference })
        }
    };
    let texts = [
        actor.as_ref().map(Actor::as_str),
        reason.as_ref().map(Reason::as_str),
        reference.as_ref().map(Reference::as_str),
    ];
    names.into_iter().chain(texts).flatten().map(str::len).sum()
}

/// The optional actor, reason and reference strings of a ledger record. Both stock movements and order events have them.
struct Attribution<'a> {
    actor: &'a Option<Actor>,
    reason: &'a Option<Reason>,
    reference: &'a Option<Reference>,
}

fn block(bytes: &[u8]) -> Result<Vec<Record>, LedgerError> {
    codec::decode_fast(bytes).map_err(|error| damaged(format!("a block: {error}")))
}

/// Returns the sequence number of a block's last record.
fn last_of(bytes: &[u8]) -> Result<Seq, LedgerError> {
    Ok(block(bytes)?.last().map_or(Seq(0), Record::seq))
}
