//! The interface of the archive's index, and an implementation in memory for the simulator and tests.

use std::collections::BTreeMap;
use std::io;
use std::ops::Bound;

use holdfast_model::{ArchiveId, ArchivedRecord, OrderId, ReferenceKey, Seq};
use parking_lot::RwLock;

/// Maps ids to positions in the archive. It is derived from the blocks, so a crash may lose any suffix of its updates, and it is
/// cleared and rebuilt if it is corrupt. Only one thread updates it. All methods but `indexed` may do blocking I/O.
pub trait Index: Send + Sync {
    /// The position up to which every record is in the index.
    fn indexed(&self) -> Seq;

    /// Adds the records that follow [`Self::indexed`], and advances it to `upto`. A record replaces earlier ones with its ids.
    ///
    /// # Errors
    /// Returns any I/O error.
    fn add(&self, records: &[ArchivedRecord], upto: Seq) -> io::Result<()>;

    /// Returns the position of the newest version of a record. It may have been trimmed.
    ///
    /// # Errors
    /// Returns any I/O error, and [`io::ErrorKind::InvalidData`] if the index is corrupt.
    fn position(&self, id: ArchiveId) -> io::Result<Option<Seq>>;

    /// Returns the cursors and ids of the first `limit` orders with the same reference hash as `after` and a higher cursor.
    ///
    /// # Errors
    /// As [`Self::position`].
    fn orders(&self, after: ReferenceKey, limit: usize) -> io::Result<Vec<(u64, OrderId)>>;

    /// Lets the index discard the entries of records before `start`, now or later.
    fn trim(&self, start: Seq);

    /// Removes every entry, durably.
    ///
    /// # Errors
    /// Returns any I/O error.
    fn clear(&self) -> io::Result<()>;

    /// The size on disk, in bytes.
    fn size_bytes(&self) -> u64;
}

/// An index that is never stored, and so is rebuilt after every start.
#[derive(Default)]
pub struct MemoryIndex(RwLock<Entries>);

#[derive(Default)]
struct Entries {
    indexed: Seq,
    positions: BTreeMap<ArchiveId, Seq>,
    references: BTreeMap<ReferenceKey, OrderId>,
}

impl Index for MemoryIndex {
    fn indexed(&self) -> Seq {
        self.0.read().indexed
    }

    fn add(&self, records: &[ArchivedRecord], upto: Seq) -> io::Result<()> {
        let mut entries = self.0.write();
        for record in records {
            entries.positions.extend(record.ids().map(|id| (id, record.position())));
            entries.references.extend(record.reference());
        }
        entries.indexed = upto;
        Ok(())
    }

    fn position(&self, id: ArchiveId) -> io::Result<Option<Seq>> {
        Ok(self.0.read().positions.get(&id).copied())
    }

    fn orders(&self, after: ReferenceKey, limit: usize) -> io::Result<Vec<(u64, OrderId)>> {
        let entries = self.0.read();
        let later = entries.references.range((Bound::Excluded(after), Bound::Unbounded));
        Ok(later
            .take_while(|(key, _)| key.hash == after.hash)
            .take(limit)
            .map(|(key, order)| (key.cursor, *order))
            .collect())
    }

    fn trim(&self, _start: Seq) {}

    fn clear(&self) -> io::Result<()> {
        *self.0.write() = Entries::default();
        Ok(())
    }

    fn size_bytes(&self) -> u64 {
        0
    }
}
