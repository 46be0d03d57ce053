//! A sequence of numbered records, stored in blocks. The ledger and the archive are each one, with their own block format.
//!
//! Everything here can be recovered. Records applied after the last flush are replayed from the Raft log, and corrupt data is
//! fetched again from peers. Every member writes identical blocks under identical keys. The records are contiguous, except for at
//! most one gap that is being filled: see `missing`.

mod location;
mod migration;
mod missing;
mod packed;
mod segments;
mod sled_store;
mod store;

use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::Seq;
use parking_lot::Mutex;

pub use self::location::DirLocation;
use self::missing::MissingRanges;
pub use self::sled_store::{SledLocation, catch_panic};
pub use self::store::{Blocks, Store, StoreLocation, is_corrupt};
use crate::types::LedgerError;

/// How to read the extent of a block.
#[derive(Clone, Copy)]
pub(crate) struct BlockFormat {
    /// Returns the number of a block's last record.
    pub last_of: fn(&[u8]) -> Result<Seq, LedgerError>,
    /// Like `last_of` for a block from a peer. Returns `None` unless the whole block is valid and starts at the given number.
    pub end_of: fn(Seq, &[u8]) -> Option<Seq>,
}

/// A cheaply cloneable handle to one member's copy of a block log.
#[derive(Clone)]
pub struct BlockLog {
    store: Arc<dyn Store>,
    format: BlockFormat,
    missing: Arc<Mutex<MissingRanges>>,
    /// A mutex that serializes changes to `missing`. Readers do not take it, so they never wait for a change's I/O.
    changing: Arc<Mutex<()>>,
}

pub(crate) fn damaged(error: impl std::fmt::Display) -> LedgerError {
    LedgerError::Damaged(error.to_string())
}

/// Converts an error from the store, keeping a full disk distinct from other failures.
fn failed(error: io::Error) -> LedgerError {
    match error.kind() {
        io::ErrorKind::StorageFull => LedgerError::Full(error.to_string()),
        _ => damaged(error),
    }
}

impl BlockLog {
    /// Opens a store. A corrupt one is quarantined and replaced by an empty one, and the returned string then says where it was
    /// moved and why.
    pub(crate) fn open(
        place: &dyn StoreLocation,
        format: BlockFormat,
    ) -> Result<(Self, Option<String>), LedgerError> {
        let open = || {
            let store = place.open()?;
            let missing = Arc::new(Mutex::new(MissingRanges::read(&*store)?));
            Ok(Self { store, format, missing, changing: Arc::default() })
        };
        let (log, aside) = match open() {
            Ok(log) => (log, None),
            Err(error) if !is_corrupt(&error) => return Err(failed(error)),
            Err(error) => {
                let aside = place.set_aside().map_err(|second| damaged(format!("{error}; {second}")))?;
                (open().map_err(failed)?, Some(format!("{aside} ({error})")))
            }
        };
        // Start-up reads the last block, so corruption there has to become a gap first.
        while log.last_seq().is_err()
            && let Some(lost) = log.reopen_damaged()?
        {
            let (first, last) = (lost.start().0, lost.end().0);
            tracing::warn!(
                first,
                last,
                "stored records are corrupt and will be fetched from the other members"
            );
        }
        Ok((log, aside))
    }

    /// Writes the block with these records without making it durable.
    pub(crate) fn write(&self, seqs: RangeInclusive<Seq>, block: &[u8]) -> Result<(), LedgerError> {
        self.store.insert(seqs, block).map_err(failed)
    }

    /// Makes all writes durable. Does blocking I/O.
    ///
    /// # Errors
    /// Returns any I/O error. A failed flush is never retried.
    pub fn flush(&self) -> Result<(), LedgerError> {
        self.store.flush().map_err(failed)
    }

    /// Returns the number of the last stored record, or 0 if there is none.
    ///
    /// # Errors
    /// Fails if the store cannot be read.
    pub fn last_seq(&self) -> Result<Seq, LedgerError> {
        self.block_upto(Seq(u64::MAX))?.map_or(Ok(Seq(0)), |bytes| self.last_of(&bytes))
    }

    /// Returns the size on disk, in bytes.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        self.store.size_bytes()
    }

    /// Whether the store has found corrupt records. See [`Self::reopen_damaged`].
    #[must_use]
    pub fn has_damage(&self) -> bool {
        self.store.damaged().is_some()
    }

    /// See [`Store::start_within`].
    #[must_use]
    pub fn start_within(&self, max_bytes: u64) -> Option<Seq> {
        self.store.start_within(max_bytes)
    }

    /// See [`Store::migrate`].
    ///
    /// # Errors
    /// Fails if a block cannot be copied. The old store then stays in use.
    pub fn migrate(&self) -> Result<bool, LedgerError> {
        let _turn = self.changing.lock();
        self.store.migrate().map_err(failed)
    }

    /// Returns the last block that starts at or before `seq`.
    pub(crate) fn block_upto(&self, seq: Seq) -> Result<Option<Bytes>, LedgerError> {
        Ok(self.store.upto(seq).map_err(failed)?.map(|(_, bytes)| bytes))
    }

    fn last_of(&self, block: &[u8]) -> Result<Seq, LedgerError> {
        (self.format.last_of)(block)
    }

    /// Iterates over the blocks, starting with the one that contains `seq`.
    pub(crate) fn from(
        &self,
        seq: Seq,
    ) -> Result<impl Iterator<Item = Result<(Seq, Bytes), LedgerError>> + use<>, LedgerError> {
        let first = match self.store.upto(seq).map_err(failed)? {
            Some((first, bytes)) if self.last_of(&bytes)? >= seq => first,
            _ => seq,
        };
        Ok(self.store.from(first).map(|entry| entry.map_err(failed)))
    }

    /// Like [`Self::from`] without decoding the first block, which may therefore end before `seq`.
    pub(crate) fn blocks_around(
        &self,
        seq: Seq,
    ) -> Result<impl Iterator<Item = Result<(Seq, Bytes), LedgerError>> + use<>, LedgerError> {
        let first = self.store.upto(seq).map_err(failed)?.map_or(seq, |(first, _)| first);
        Ok(self.store.from(first).map(|entry| entry.map_err(failed)))
    }

    /// Fails with `Compacted` if `first` is before the oldest retained record.
    pub(crate) fn check_kept(&self, first: Seq) -> Result<(), LedgerError> {
        let start = self.start();
        let begin = if self.gap().is_some() { None } else { self.store.first().map_err(failed)? };
        let oldest = begin.map_or(start, |first| start.max(first));
        if first < oldest { Err(LedgerError::Compacted { oldest }) } else { Ok(()) }
    }

    /// Fails with `Rebuilding` if any record in `first..=last` is missing here and still has to be fetched from peers.
    pub(crate) fn check_gap(&self, first: Seq, last: Seq) -> Result<(), LedgerError> {
        match self.gap() {
            Some((after, upto)) if first <= upto && last > after => {
                Err(LedgerError::Rebuilding { after, upto })
            }
            _ => Ok(()),
        }
    }
}
