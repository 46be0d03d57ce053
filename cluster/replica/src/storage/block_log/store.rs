//! The storage interface below `BlockLog`: blocks keyed by their first sequence number, plus a few metadata values called notes.
//! Production uses segment files, and the simulator substitutes a store that loses and corrupts data.

use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::Seq;

/// An iterator over blocks in sequence order, each with its first sequence number.
pub type Blocks = Box<dyn Iterator<Item = io::Result<(Seq, Bytes)>> + Send>;

/// A database of ledger blocks and notes (named metadata values). A crash may lose writes made since the last flush, but only a
/// suffix of them.
pub trait Store: Send + Sync {
    /// Returns the sequence number at which the oldest block starts.
    ///
    /// # Errors
    /// Fails if the database cannot be read.
    fn first(&self) -> io::Result<Option<Seq>>;

    /// Returns the last block that starts at or before `seq`.
    ///
    /// # Errors
    /// Fails if the database cannot be read.
    fn upto(&self, seq: Seq) -> io::Result<Option<(Seq, Bytes)>>;

    /// Iterates over the blocks that start at or after `seq`, in order.
    fn from(&self, seq: Seq) -> Blocks;

    /// Inserts the block with the records `seqs`. A block that is already stored is identical, and may be kept instead.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    fn insert(&self, seqs: RangeInclusive<Seq>, block: &[u8]) -> io::Result<()>;

    /// Removes the blocks that start in a range. A crash leaves no gap after the earlier blocks.
    ///
    /// # Errors
    /// Fails if the database cannot be read or written.
    fn remove(&self, firsts: RangeInclusive<Seq>) -> io::Result<()>;

    /// Removes the blocks that end before `start`, without visiting each. Returns `None` if the store does not know where blocks
    /// end.
    fn remove_before(&self, _start: Seq) -> Option<io::Result<()>> {
        None
    }

    /// Frees the disk space of removed blocks, if that takes a flush. Does blocking I/O.
    ///
    /// # Errors
    /// See [`Self::flush`].
    fn reclaim(&self) -> io::Result<()> {
        Ok(())
    }

    /// Reads the metadata value (note) with this name, or returns `None` if there is none.
    ///
    /// # Errors
    /// Fails if the database cannot be read.
    fn note(&self, name: &str) -> io::Result<Option<Bytes>>;

    /// Writes several named metadata values (notes) atomically.
    ///
    /// # Errors
    /// Fails if the database cannot be written.
    fn put_notes(&self, notes: &[(&str, Vec<u8>)]) -> io::Result<()>;

    /// Makes all writes durable. Does blocking I/O.
    ///
    /// # Errors
    /// Returns any I/O error. A failed flush is never retried.
    fn flush(&self) -> io::Result<()>;

    /// Returns the size of the database on disk, in bytes.
    fn size_bytes(&self) -> u64;

    /// Returns records that were found to be corrupt or absent. They must be removed, and fetched again from peers.
    fn damaged(&self) -> Option<RangeInclusive<Seq>> {
        None
    }

    /// Returns the oldest record to keep so that at most about `max_bytes` stay on disk, or `None` if nothing need be removed.
    fn start_within(&self, _max_bytes: u64) -> Option<Seq> {
        None
    }

    /// Does one bounded step of moving the blocks out of a format that older releases read, and returns whether more steps remain.
    /// Call it only once the cluster can no longer be downgraded. Does blocking I/O.
    ///
    /// # Errors
    /// Fails if a block cannot be copied. The store then stays usable in its old format.
    fn migrate(&self) -> io::Result<bool> {
        Ok(false)
    }
}

/// The location of a member's ledger database.
pub trait StoreLocation: Send + Sync {
    /// Opens the database, creating it if it does not exist.
    ///
    /// # Errors
    /// The error's kind tells whether the database is corrupt (see `is_corrupt`) or may still be intact.
    fn open(&self) -> io::Result<Arc<dyn Store>>;

    /// Moves a corrupt database out of the way and returns its new path.
    ///
    /// # Errors
    /// Returns any I/O error.
    fn set_aside(&self) -> io::Result<String>;
}

/// Returns whether `error` means that the database is corrupt and should be rebuilt. Other errors, such as a full disk or
/// denied access, may leave it intact.
#[must_use]
pub fn is_corrupt(error: &io::Error) -> bool {
    use io::ErrorKind::{InvalidData, InvalidInput, IsADirectory, NotADirectory, NotFound, UnexpectedEof};
    matches!(
        error.kind(),
        InvalidData | InvalidInput | IsADirectory | NotADirectory | NotFound | UnexpectedEof
    )
}
