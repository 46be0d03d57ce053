//! The ledger: every movement and order event, in sequence order. The applied state appends to it, and history queries, the
//! feed, backups and ledger repair read it. Records are stored in sled in small blocks, each holding records of one log entry
//! and keyed by its first sequence number.
//!
//! Everything here can be recovered. Records applied after the last flush are replayed from the Raft log, and a database that
//! does not open is quarantined and fetched again from peers. Every member writes identical blocks under identical keys. The
//! records are contiguous, except for at most one gap that is being filled: see `missing`.

#[cfg(test)]
mod fuzz;
mod missing;
mod packed;
mod sled_store;
mod store;

use std::io;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::{
    Actor, Line, MAX_ID_BYTES, Movement, OrderEvent, PaymentId, Reason, Record, Reference, Seq, codec,
};
use parking_lot::Mutex;

use self::missing::MissingRanges;
pub use self::sled_store::SledLocation;
use self::store::is_corrupt;
pub use self::store::{Blocks, Store, StoreLocation};
use crate::types::LedgerError;

/// The approximate size limit of a block, in bytes. sled stores pages above 128 KiB in separate files that it never fsyncs, so
/// blocks stay far below that. Only an order event with hundreds of lines is larger, and `sled_store` fsyncs its file.
const BLOCK_BYTES: usize = 7 << 10;

/// An upper bound on the encoded size of a record without its strings, in bytes.
const RECORD_BYTES: usize = 160;

/// An upper bound on the encoded size of one line of an order event without its IDs, in bytes.
const LINE_BYTES: usize = 16;

/// An upper bound on the encoded size of a record's detail without any lines, in bytes. It allows for one ID of the maximum length.
const DETAIL_BYTES: usize = 128 + MAX_ID_BYTES;

/// A cheaply cloneable handle to one member's ledger.
#[derive(Clone)]
pub struct Ledger {
    store: Arc<dyn Store>,
    missing: Arc<Mutex<MissingRanges>>,
    /// A mutex that serializes changes to `missing`. Readers do not take it, so they never wait for a change's I/O.
    changing: Arc<Mutex<()>>,
}

fn damaged(error: impl std::fmt::Display) -> LedgerError {
    LedgerError::Damaged(error.to_string())
}

/// Converts an error from the store, keeping a full disk distinct from other failures.
fn failed(error: io::Error) -> LedgerError {
    match error.kind() {
        io::ErrorKind::StorageFull => LedgerError::Full(error.to_string()),
        _ => damaged(error),
    }
}

impl Ledger {
    /// Opens the sled database in `dir`. See [`Self::open_at`].
    ///
    /// # Errors
    /// See [`Self::open_at`].
    pub fn open(dir: &Path) -> Result<(Self, Option<String>), LedgerError> {
        Self::open_at(&SledLocation::new(dir))
    }

    /// Opens a database. A corrupt one is quarantined and replaced by an empty one, and the returned string then says where it
    /// was moved and why.
    ///
    /// # Errors
    /// Fails if the database does not open for another reason, such as a full disk or a lock held by another process, or if its
    /// replacement cannot be created.
    pub fn open_at(place: &dyn StoreLocation) -> Result<(Self, Option<String>), LedgerError> {
        match place.open().and_then(Self::on) {
            Ok(ledger) => Ok((ledger, None)),
            Err(error) if !is_corrupt(&error) => Err(failed(error)),
            Err(error) => {
                let aside = place.set_aside().map_err(|second| damaged(format!("{error}; {second}")))?;
                let ledger = place.open().and_then(Self::on).map_err(failed)?;
                Ok((ledger, Some(format!("{aside} ({error})"))))
            }
        }
    }

    fn on(store: Arc<dyn Store>) -> io::Result<Self> {
        let missing = Arc::new(Mutex::new(MissingRanges::read(&*store)?));
        Ok(Self { store, missing, changing: Arc::default() })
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
        self.store.insert(first, &codec::encode_fast(records)).map_err(failed)
    }

    /// Makes all writes durable. Does blocking I/O.
    ///
    /// # Errors
    /// Returns any I/O error. A failed flush is never retried.
    pub fn flush(&self) -> Result<(), LedgerError> {
        self.store.flush().map_err(failed)
    }

    /// Returns the sequence number of the last stored record, or 0 if there is none.
    ///
    /// # Errors
    /// Fails if the database cannot be read.
    pub fn last_seq(&self) -> Result<Seq, LedgerError> {
        match self.store.upto(Seq(u64::MAX)).map_err(failed)? {
            Some((_, bytes)) => last_of(&bytes),
            None => Ok(Seq(0)),
        }
    }

    /// Returns up to `limit` records after `after`, oldest first.
    ///
    /// # Errors
    /// Fails if the records have been trimmed, are still being fetched from peers, or cannot be read.
    pub fn movements(&self, after: Seq, limit: usize) -> Result<Vec<Record>, LedgerError> {
        self.check_kept(after.next())?;
        self.check_gap(after.next(), Seq(after.0.saturating_add(limit as u64)))?;
        let mut found = Vec::new();
        for entry in self.from(after.next())? {
            if found.len() >= limit {
                break;
            }
            let (_, bytes) = entry?;
            found.extend(block(&bytes)?.into_iter().filter(|record| record.seq() > after));
        }
        found.truncate(limit);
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

    /// Returns the size of the database on disk, in bytes.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.store.size_bytes()
    }

    /// Iterates over the blocks, starting with the one that contains `seq`.
    fn from(
        &self,
        seq: Seq,
    ) -> Result<impl Iterator<Item = Result<(Seq, Bytes), LedgerError>> + use<>, LedgerError> {
        let first = match self.store.upto(seq).map_err(failed)? {
            Some((first, bytes)) if last_of(&bytes)? >= seq => first,
            _ => seq,
        };
        Ok(self.store.from(first).map(|entry| entry.map_err(failed)))
    }

    /// Fails with `Compacted` if `first` is before the start of the ledger.
    fn check_kept(&self, first: Seq) -> Result<(), LedgerError> {
        let start = self.start();
        let is_open = self.gap().is_some();
        let begin = if is_open { None } else { self.store.first().map_err(failed)? };
        let oldest = begin.map_or(start, |(first, _)| start.max(first));
        if first < oldest { Err(LedgerError::Compacted { oldest }) } else { Ok(()) }
    }

    /// Fails with `Rebuilding` if any record in `first..=last` is missing here and still has to be fetched from peers.
    fn check_gap(&self, first: Seq, last: Seq) -> Result<(), LedgerError> {
        match self.gap() {
            Some((after, upto)) if first <= upto && last > after => {
                Err(LedgerError::Rebuilding { after, upto })
            }
            _ => Ok(()),
        }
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
            let found = self.ledger.store.upto(seq).map_err(failed)?;
            self.block = found.map_or(Ok(Vec::new()), |(_, bytes)| block(&bytes))?;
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
