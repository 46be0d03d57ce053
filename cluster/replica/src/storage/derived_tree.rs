//! An ordered key-value store for large data that is derived from the ledger, and is written in batches. The node keeps its books in one.
//!
//! Any thread may read it, and one at a time may change it. Corruption is reported as [`io::ErrorKind::InvalidData`].

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

use lsm_tree::{AbstractTree, AnyTree, Guard, SeqNo, SequenceNumberCounter};

use super::lsm_engine::{self as engine, call};

/// Its readers scan ranges that they seldom read again, so the cache is mainly for the tables' indexes.
const CACHE_BYTES: u64 = 4 << 20;

/// An LSM tree whose writes are atomic and durable.
pub struct DerivedTree {
    dir: PathBuf,
    tree: AnyTree,
    versions: SequenceNumberCounter,
}

impl DerivedTree {
    /// Opens or creates the tree in `dir`. With `is_new`, it first deletes what is there.
    ///
    /// # Errors
    /// Fails if the files cannot be read or written, or are corrupt.
    pub fn open(dir: &Path, is_new: bool) -> io::Result<Self> {
        if is_new || !engine::has_intact_manifest(dir)? {
            engine::reset(dir)?;
        }
        let versions = SequenceNumberCounter::default();
        Ok(Self { dir: dir.to_owned(), tree: engine::open(dir, CACHE_BYTES, &versions, None)?, versions })
    }

    /// Calls `visit` with the value of each key in `keys`, in their order.
    ///
    /// # Errors
    /// Fails if a table cannot be read, or if `visit` does.
    pub fn visit(
        &self,
        keys: RangeInclusive<Vec<u8>>,
        mut visit: impl FnMut(&[u8]) -> io::Result<()>,
    ) -> io::Result<()> {
        let mut entries = call(|| Ok(self.tree.range::<Vec<u8>, _>(keys, SeqNo::MAX, None)))?;
        while let Some(value) = call(|| entries.next().map(Guard::value).transpose())? {
            visit(&value)?;
        }
        Ok(())
    }

    /// Stores all of `entries`, or none.
    ///
    /// # Errors
    /// Fails if a table cannot be written.
    pub fn write(&self, entries: BTreeMap<Vec<u8>, Vec<u8>>) -> io::Result<()> {
        self.change(|| {
            let mut run = self.tree.ingestion()?;
            entries.into_iter().try_for_each(|(key, value)| run.write(key, value))?;
            run.finish()
        })
    }

    /// Runs the compactions that are due, and deletes the tables that have only keys in `obsolete`.
    ///
    /// # Errors
    /// Fails if a table cannot be read or written.
    pub fn compact(&self, obsolete: Option<std::ops::Range<Vec<u8>>>) -> io::Result<()> {
        obsolete.map_or(Ok(()), |keys| self.change(|| self.tree.drop_range(keys)))?;
        loop {
            let version = self.versions.get();
            self.change(|| self.tree.compact(engine::strategy(), SeqNo::MAX))?;
            if self.versions.get() == version {
                return Ok(());
            }
        }
    }

    fn change(&self, work: impl FnOnce() -> lsm_tree::Result<()>) -> io::Result<()> {
        // The first failure is the one to report.
        call(work).inspect_err(|_| _ = engine::remove_orphans(&self.dir, &self.tree))
    }
}
