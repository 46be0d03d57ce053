//! The archive's index on disk: a log-structured merge tree (the `lsm-tree` crate) behind a write buffer.
//!
//! There is no write-ahead log, because the archive's blocks are one. Each flush stores the position that it reaches atomically
//! with its entries, and the records after that position are indexed again after a crash.

mod buffer;
mod compactor;
mod entry;
mod tables;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_model::{ArchiveId, ArchivedRecord, OrderId, ReferenceKey, Seq};
use parking_lot::{Mutex, RwLock};

use self::buffer::WriteBuffer;
use self::compactor::Compactor;
use self::entry::Entry;
use self::tables::Tables;
use super::Index;
use crate::storage::block_log::is_corrupt;
use crate::storage::lsm_engine as engine;

/// The most entries in the write buffer. They just fit a hash table of 2^19 slots, which takes 13 MiB. A smaller one
/// makes more runs, so that compaction rewrites each entry more often.
const MAX_BUFFERED_ENTRIES: usize = 448 << 10;

/// The size of the first flush. The buffer then grows with the index, so that a small archive takes little memory.
const MIN_BUFFERED_ENTRIES: usize = 1 << 10;

/// The approximate size of an entry on disk, in bytes.
const ENTRY_BYTES: u64 = 32;

/// An [`Index`] whose memory is bounded, whatever its size. It has no files and no thread until its first flush.
pub struct LsmIndex {
    dir: PathBuf,
    indexed: AtomicU64,
    /// The oldest position whose entries must be kept.
    start: Arc<AtomicU64>,
    /// Entries leave it only after they have reached the tables, so a reader must consult it first.
    buffer: RwLock<WriteBuffer>,
    stored: RwLock<Option<Arc<Tables>>>,
    compactor: Mutex<Option<Compactor>>,
}

impl LsmIndex {
    /// Opens the index in `dir`. One that is corrupt is deleted, and starts empty.
    ///
    /// # Errors
    /// Fails if the files cannot be used for another reason, such as their permissions or a limit on open files. The index is then
    /// kept, because rebuilding a large one takes hours.
    pub fn open(dir: &Path) -> io::Result<Self> {
        let index = Self {
            dir: dir.to_owned(),
            indexed: AtomicU64::new(0),
            start: Arc::new(AtomicU64::new(1)),
            buffer: RwLock::default(),
            stored: RwLock::default(),
            compactor: Mutex::default(),
        };
        let recovered = match Tables::recover(dir, &index.start) {
            Err(error) if is_corrupt(&error) => {
                tracing::warn!(%error, "cannot open the archive index; deleting it and rebuilding it from the archive");
                None
            }
            recovered => recovered?,
        };
        match recovered {
            Some(tables) => index.indexed.store(index.attach(tables)?.flushed().0, Ordering::Release),
            None => engine::reset(dir)?,
        }
        Ok(index)
    }

    fn attach(&self, tables: Tables) -> io::Result<Arc<Tables>> {
        let tables = Arc::new(tables);
        *self.compactor.lock() = Some(Compactor::spawn(tables.clone())?);
        *self.stored.write() = Some(tables.clone());
        Ok(tables)
    }

    fn tables(&self) -> Option<Arc<Tables>> {
        self.stored.read().clone()
    }

    fn start(&self) -> Seq {
        Seq(self.start.load(Ordering::Relaxed))
    }

    fn buffer_limit(&self) -> usize {
        let stored = usize::try_from(self.size_bytes() / ENTRY_BYTES).unwrap_or(usize::MAX);
        stored.clamp(MIN_BUFFERED_ENTRIES, MAX_BUFFERED_ENTRIES)
    }

    /// Moves the write buffer to disk. Look-ups continue meanwhile, and a failure leaves the buffer as it was.
    fn flush(&self) -> io::Result<()> {
        let entries = self.buffer.read().sorted_entries(self.start());
        let tables = match self.tables() {
            Some(tables) => tables,
            None => self.attach(Tables::create(&self.dir, &self.start)?)?,
        };
        tables.flush(entries, self.indexed())?;
        self.buffer.write().clear();
        Ok(())
    }
}

impl Index for LsmIndex {
    fn indexed(&self) -> Seq {
        Seq(self.indexed.load(Ordering::Acquire))
    }

    fn add(&self, records: &[ArchivedRecord], upto: Seq) -> io::Result<()> {
        self.tables().map_or(Ok(()), |tables| tables.check_intact())?;
        let entries: Vec<Entry> = records.iter().flat_map(Entry::all_of).collect();
        // Flushing first keeps the buffer bounded while the disk is full.
        let buffered = self.buffer.read().len();
        if buffered > 0 && buffered + entries.len() > self.buffer_limit() {
            self.flush()?;
        }
        self.buffer.write().extend(entries);
        self.indexed.store(upto.0, Ordering::Release);
        Ok(())
    }

    fn position(&self, id: ArchiveId) -> io::Result<Option<Seq>> {
        let key = id.to_bytes();
        if let Some(position) = self.buffer.read().position(&key) {
            return Ok(Some(position));
        }
        self.stored.read().as_ref().map_or(Ok(None), |tables| tables.position(&key))
    }

    fn orders(&self, after: ReferenceKey, limit: usize) -> io::Result<Vec<(u64, OrderId)>> {
        let (keys, start) = (entry::keys_after(after), self.start());
        let buffered = self.buffer.read().orders(keys, start, limit);
        let stored = self.tables().map_or(Ok(Vec::new()), |tables| tables.orders(keys, start, limit))?;
        let merged: BTreeMap<u64, OrderId> = stored.into_iter().chain(buffered).collect();
        Ok(merged.into_iter().take(limit).collect())
    }

    fn trim(&self, start: Seq) {
        if self.start.fetch_max(start.0, Ordering::Relaxed) < start.0
            && let Some(tables) = self.tables()
        {
            tables.request_compaction();
        }
    }

    fn clear(&self) -> io::Result<()> {
        self.indexed.store(0, Ordering::Release);
        *self.compactor.lock() = None;
        *self.stored.write() = None;
        *self.buffer.write() = WriteBuffer::default();
        engine::reset(&self.dir)
    }

    fn size_bytes(&self) -> u64 {
        self.stored.read().as_ref().map_or(0, |tables| tables.size_bytes())
    }
}

impl Drop for LsmIndex {
    fn drop(&mut self) {
        *self.compactor.get_mut() = None;
        // A smaller buffer is rebuilt faster than it is flushed.
        if self.buffer.get_mut().len() >= MIN_BUFFERED_ENTRIES
            && let Err(error) = self.flush()
        {
            tracing::debug!(%error, "cannot flush the archive index; the next start catches up from the archive");
        }
    }
}
