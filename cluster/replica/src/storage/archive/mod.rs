//! The archive: the holds, orders, transfers, event ids and idempotency keys that the state has evicted.
//!
//! Its records are in a [`BlockLog`], so they are flushed, repaired, backed up and trimmed like the ledger's. A background task adds
//! them to an [`Index`] in order. The index stops at a gap, so an id that it lacks is new only if [`Archive::indexed`] has reached
//! the position that the caller needs.

pub mod block;
mod index;
mod lsm_index;

use std::io;
use std::ops::Deref;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use holdfast_model::{
    ArchiveBounds, ArchiveId, ArchivedRecord, ClusterTime, Inventory, OrderId, ReferenceKey, Seq,
};
use parking_lot::{Mutex, RwLock, RwLockReadGuard};

use self::block::BlockHeader;
pub use self::index::{Index, MemoryIndex};
pub use self::lsm_index::LsmIndex;
use super::block_log::{BlockFormat, BlockLog, DirLocation, StoreLocation, damaged, is_corrupt};
use super::{ARCHIVE_DIR, ARCHIVE_INDEX_DIR};
use crate::types::{ArchiveError, ArchiveStatus, LedgerError};

/// The approximate size limit of a block, in bytes. Reading one record decodes its whole block. Members exchange whole blocks, so
/// every release must split records alike.
const BLOCK_BYTES: usize = 8 << 10;

/// The size of the blocks that one step adds to the index, in bytes.
const INDEX_STEP_BYTES: usize = 1 << 20;

/// A cheaply cloneable handle to one member's archive.
#[derive(Clone)]
pub struct Archive {
    log: BlockLog,
    shared: Arc<Shared>,
}

struct Shared {
    /// Look-ups hold the read lock, so that the index cannot be cleared between their check of its position and their result.
    index: RwLock<Arc<dyn Index>>,
    is_index_corrupt: AtomicBool,
    /// The first and last position of the part of the gap that no member has.
    lost: Mutex<Option<(Seq, Seq)>>,
    hits: AtomicU64,
    misses: AtomicU64,
}

impl Deref for Archive {
    type Target = BlockLog;

    fn deref(&self) -> &BlockLog {
        &self.log
    }
}

impl Archive {
    /// Opens the archive and its index in a data directory. See [`Self::open_at`].
    ///
    /// # Errors
    /// See [`Self::open_at`].
    pub fn open(data_dir: &Path) -> Result<(Self, Option<String>), LedgerError> {
        let index = LsmIndex::open(&data_dir.join(ARCHIVE_INDEX_DIR)).map_err(damaged)?;
        Self::open_at(&DirLocation::new(&data_dir.join(ARCHIVE_DIR)), Arc::new(index))
    }

    /// Opens an archive. A corrupt one is quarantined and replaced by an empty one, and the returned string then says where it was
    /// moved and why.
    ///
    /// # Errors
    /// Fails if the archive does not open for another reason, or if its replacement cannot be created.
    pub fn open_at(
        place: &dyn StoreLocation,
        index: Arc<dyn Index>,
    ) -> Result<(Self, Option<String>), LedgerError> {
        let (log, aside) =
            BlockLog::open(place, BlockFormat { last_of: block::last_of, end_of: block::end_of })?;
        let shared = Shared {
            index: RwLock::new(index),
            is_index_corrupt: AtomicBool::new(false),
            lost: Mutex::default(),
            hits: AtomicU64::new(0),
            misses: AtomicU64::new(0),
        };
        Ok((Self { log, shared: Arc::new(shared) }, aside))
    }

    /// Writes the records that the last entry evicted, without making them durable. `after` is the archive's last position before
    /// that entry.
    ///
    /// # Errors
    /// Fails if the archive cannot be written.
    pub fn append(&self, inventory: &Inventory, after: Seq) -> Result<(), LedgerError> {
        let mut records = inventory.archived_after(after).peekable();
        while let Some(first) = records.next() {
            let (mut block, mut size) = (vec![first], first.size_bytes());
            while let Some(next) = records.next_if(|next| size + next.size_bytes() <= BLOCK_BYTES) {
                size += next.size_bytes();
                block.push(next);
            }
            let (first, last) = (first.position(), block[block.len() - 1].position());
            let header = BlockHeader { first, last, ledger_seq: inventory.last_seq(), at: inventory.now() };
            self.write(first..=last, &header.encode(&block))?;
        }
        Ok(())
    }

    /// The position up to which every retained record can be found by its ids.
    #[must_use]
    pub fn indexed(&self) -> Seq {
        self.indexed_in(&**self.shared.index.read())
    }

    /// Whether a look-up has found the index to be corrupt, and it has not been cleared yet.
    #[must_use]
    pub fn is_index_corrupt(&self) -> bool {
        self.shared.is_index_corrupt.load(Ordering::Acquire)
    }

    fn indexed_in(&self, index: &dyn Index) -> Seq {
        index.indexed().max(Seq(self.start().0 - 1))
    }

    /// Adds a limited number of the records up to `upto` to the index, and returns whether it advanced. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the blocks cannot be read or the index cannot be written.
    pub fn index_more(&self, upto: Seq) -> Result<bool, ArchiveError> {
        if self.is_index_corrupt() {
            tracing::warn!("the archive index is corrupt and is being rebuilt");
            self.clear_index()?;
        }
        let index = self.shared.index.read().clone();
        index.trim(self.start());
        let after = self.indexed_in(&*index);
        if after >= upto {
            return Ok(false);
        }
        let (mut reached, mut records) = (after, Vec::new());
        for (_, bytes) in self.blocks(after, upto, INDEX_STEP_BYTES)? {
            let (header, found) = block::decode(&bytes)?;
            if header.first > reached.next() {
                break;
            }
            records.extend(found.into_iter().filter(|record| record.position() > reached));
            reached = reached.max(header.last);
        }
        if reached > after {
            index.add(&records, reached).map_err(|error| self.index_failed(&error))?;
        }
        Ok(reached > after)
    }

    /// Empties the index, so that it is rebuilt from the blocks. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the index cannot be written.
    pub fn clear_index(&self) -> Result<(), ArchiveError> {
        self.shared.index.write().clear().map_err(|error| self.index_failed(&error))?;
        self.shared.is_index_corrupt.store(false, Ordering::Release);
        Ok(())
    }

    fn index_failed(&self, error: &io::Error) -> ArchiveError {
        self.shared.is_index_corrupt.fetch_or(is_corrupt(error), Ordering::AcqRel);
        ArchiveError::Unreadable(format!("its index: {error}"))
    }

    /// Starts look-ups that must see every record up to `covered`.
    ///
    /// # Errors
    /// Fails if the index has not reached that position.
    pub fn finder(&self, covered: Seq) -> Result<Finder<'_>, ArchiveError> {
        let index = self.shared.index.read();
        let indexed = self.indexed_in(&**index);
        #[cfg(feature = "planted-bugs")]
        let indexed = if holdfast_model::planted::is(holdfast_model::planted::Bug::ArchiveGapIgnored) {
            covered
        } else {
            indexed
        };
        if indexed < covered {
            return Err(self.or_lost(ArchiveError::CatchingUp { indexed, needed: covered }));
        }
        Ok(Finder { archive: self, index, block: Vec::new() })
    }

    /// Replaces an error that waiting would resolve, if this member's gap cannot be filled.
    fn or_lost(&self, error: ArchiveError) -> ArchiveError {
        self.lost().map_or(error, |(first, last)| ArchiveError::Lost { first, last })
    }

    /// Returns the header of the block that contains `position`. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if that block is missing or cannot be read.
    pub fn header_at(&self, position: Seq) -> Result<BlockHeader, LedgerError> {
        BlockHeader::of(&self.block_at(position)?)
    }

    fn block_at(&self, position: Seq) -> Result<bytes::Bytes, LedgerError> {
        self.check_gap(position, position)?;
        let found = self
            .block_upto(position)?
            .filter(|bytes| block::last_of(bytes).is_ok_and(|last| position <= last));
        found.ok_or_else(|| damaged(format!("archived record {position} is missing")))
    }

    /// The first and last position of the records that no member has, if any.
    #[must_use]
    pub fn lost(&self) -> Option<(Seq, Seq)> {
        let lost = *self.shared.lost.lock();
        lost.filter(|&(first, _)| self.gap().is_some_and(|(after, _)| after.next() == first))
    }

    /// Records that no member has the start of the gap. `next` is the first later record that a peer has. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the archive cannot be read.
    pub fn mark_lost(&self, next: Option<Seq>) -> Result<(), LedgerError> {
        let Some((after, upto)) = self.gap() else { return Ok(()) };
        let here = self.from(after.next())?.next().transpose()?.map(|(first, _)| first);
        let kept = [here, next].into_iter().flatten().fold(upto.next(), Seq::min);
        *self.shared.lost.lock() = (kept > after.next()).then(|| (after.next(), Seq(kept.0 - 1)));
        Ok(())
    }

    /// Withdraws [`Self::mark_lost`], because a member that may have the records did not respond.
    pub fn unmark_lost(&self) {
        *self.shared.lost.lock() = None;
    }

    /// Replaces the lost records with an empty block, so that their ids count as new. Returns the positions that were given up. The
    /// block is dated `ledger_seq` and `at`, which must be current. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if the archive cannot be written.
    pub fn accept_loss(&self, ledger_seq: Seq, at: ClusterTime) -> Result<Option<(Seq, Seq)>, LedgerError> {
        let Some((first, last)) = self.lost() else { return Ok(None) };
        self.fill(&[(first, BlockHeader { first, last, ledger_seq, at }.encode(&[]).into())])?;
        Ok(Some((first, last)))
    }

    /// Reports this member's copy of an archive that has these `bounds`.
    #[must_use]
    pub fn status(&self, bounds: ArchiveBounds) -> ArchiveStatus {
        let index_size_bytes = self.shared.index.read().size_bytes();
        ArchiveStatus {
            bounds,
            indexed: self.indexed(),
            gap: self.gap(),
            lost: self.lost(),
            size_bytes: self.size_bytes(),
            index_size_bytes,
            hits: self.shared.hits.load(Ordering::Relaxed),
            misses: self.shared.misses.load(Ordering::Relaxed),
        }
    }
}

/// Looks up records in an index that is known to be complete enough. Its methods do blocking I/O.
pub struct Finder<'a> {
    archive: &'a Archive,
    index: RwLockReadGuard<'a, Arc<dyn Index>>,
    /// The block that was read last. Records that were archived together tend to be retried together.
    block: Vec<ArchivedRecord>,
}

impl Finder<'_> {
    /// Returns the newest version of a record, or `None` if the archive does not retain it.
    ///
    /// # Errors
    /// Fails if the index or the record's block cannot be read.
    pub fn find(&mut self, id: ArchiveId) -> Result<Option<ArchivedRecord>, ArchiveError> {
        let archive = self.archive;
        let position = self.index.position(id).map_err(|error| archive.index_failed(&error))?;
        let Some(position) = position.filter(|position| *position >= archive.start()) else {
            holdfast_metrics::one(&archive.shared.misses);
            return Ok(None);
        };
        holdfast_metrics::one(&archive.shared.hits);
        if self.block.binary_search_by_key(&position, ArchivedRecord::position).is_err() {
            let bytes = archive.block_at(position).map_err(|error| match error {
                LedgerError::Rebuilding { .. } => archive.or_lost(error.into()),
                error => error.into(),
            })?;
            (_, self.block) = block::decode(&bytes)?;
        }
        match self.block.iter().find(|record| record.position() == position) {
            Some(record) if !record.is_intact() => {
                Err(ArchiveError::Unreadable(format!("record {position} is corrupt")))
            }
            Some(record) if record.ids().any(|known| known == id) => Ok(Some(record.clone())),
            Some(_) => Err(archive
                .index_failed(&io::Error::new(io::ErrorKind::InvalidData, "an id leads to another record"))),
            // An operator has accepted the loss of this block.
            None => Ok(None),
        }
    }

    /// See [`Index::orders`].
    ///
    /// # Errors
    /// Fails if the index cannot be read.
    pub fn orders(&self, after: ReferenceKey, limit: usize) -> Result<Vec<(u64, OrderId)>, ArchiveError> {
        self.index.orders(after, limit).map_err(|error| self.archive.index_failed(&error))
    }
}
