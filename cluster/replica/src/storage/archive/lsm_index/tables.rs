//! The part of the index that is on disk. The indexer flushes to it, the compactor merges it, and any thread reads it.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread::{self, Thread};
use std::time::{Duration, Instant};

use holdfast_model::{OrderId, Seq};
use lsm_tree::{AbstractTree, AnyTree, Guard, SeqNo, SequenceNumberCounter};
use parking_lot::RwLock;

use super::compactor::TrimFilter;
use super::entry::{self, Entry, FLUSHED, Key, KeyRange, PURGED};
use crate::storage::lsm_engine::{self as engine, call, corrupt};

/// The size of the block cache. Bloom filters take 10 bits for each entry, so it holds those of about 20 million.
const CACHE_BYTES: u64 = 32 << 20;

/// The index uses no snapshots: reads see the newest version of a key, and compactions keep only that.
const LATEST: SeqNo = SeqNo::MAX;

/// The most flushed runs that wait for compaction. Each one slows every look-up, so further flushes wait.
const MAX_UNMERGED_RUNS: usize = 24;

/// How long a flush waits for compaction before it fails. The limit keeps a shutdown from waiting for a long compaction.
const BACKPRESSURE_TIMEOUT: Duration = Duration::from_secs(2);

/// How often a waiting flush checks for progress.
const BACKPRESSURE_POLL: Duration = Duration::from_millis(10);

/// The whole tree is rewritten once one in this many of its positions is trimmed.
const PURGE_RATIO: u64 = 4;

pub struct Tables {
    dir: PathBuf,
    tree: AnyTree,
    versions: SequenceNumberCounter,
    pub filter: TrimFilter,
    /// The values of the markers [`FLUSHED`] and [`PURGED`].
    flushed: AtomicU64,
    purged: AtomicU64,
    size_bytes: AtomicU64,
    /// Held for writing while orphaned files are deleted, and for reading by look-ups and flushes.
    files: RwLock<()>,
    has_orphans: AtomicBool,
    /// The corruption that a compaction found.
    corruption: OnceLock<String>,
    compaction_thread: OnceLock<Thread>,
}

impl Tables {
    /// Opens the tree in `dir`, if there is one with a completed flush.
    pub fn recover(dir: &Path, start: &Arc<AtomicU64>) -> io::Result<Option<Self>> {
        if !engine::has_intact_manifest(dir)? {
            return Ok(None);
        }
        let tables = Self::open(dir, start)?;
        let Some((flushed, purged)) = tables.position(FLUSHED)?.zip(tables.position(PURGED)?) else {
            return Ok(None);
        };
        tables.flushed.store(flushed.0, Ordering::Relaxed);
        tables.purged.store(purged.0, Ordering::Relaxed);
        Ok(Some(tables))
    }

    /// Creates an empty tree in `dir`, in place of anything that a failed attempt left.
    pub fn create(dir: &Path, start: &Arc<AtomicU64>) -> io::Result<Self> {
        engine::reset(dir)?;
        Self::open(dir, start)
    }

    fn open(dir: &Path, start: &Arc<AtomicU64>) -> io::Result<Self> {
        let filter = TrimFilter { start: start.clone(), is_stopping: Arc::default() };
        let versions = SequenceNumberCounter::default();
        let tree = engine::open(dir, CACHE_BYTES, &versions, Some(Arc::new(filter.clone())))?;
        Ok(Self {
            dir: dir.to_owned(),
            size_bytes: AtomicU64::new(tree.disk_space()),
            tree,
            versions,
            filter,
            flushed: AtomicU64::new(0),
            purged: AtomicU64::new(start.load(Ordering::Relaxed)),
            files: RwLock::default(),
            has_orphans: AtomicBool::new(false),
            corruption: OnceLock::new(),
            compaction_thread: OnceLock::new(),
        })
    }

    pub fn flushed(&self) -> Seq {
        Seq(self.flushed.load(Ordering::Relaxed))
    }

    pub fn size_bytes(&self) -> u64 {
        self.size_bytes.load(Ordering::Relaxed)
    }

    /// Fails if a compaction has found corruption.
    pub fn check_intact(&self) -> io::Result<()> {
        self.corruption.get().map_or(Ok(()), |why| Err(corrupt(why)))
    }

    pub fn position(&self, key: &[u8]) -> io::Result<Option<Seq>> {
        let _files = self.files.read();
        call(|| self.tree.get(key, LATEST))?.map(|value| entry::position_in(&value)).transpose()
    }

    /// The cursors and ids of the first `limit` orders in `keys` whose position is at least `start`.
    pub fn orders(&self, keys: KeyRange, start: Seq, limit: usize) -> io::Result<Vec<(u64, OrderId)>> {
        let _files = self.files.read();
        call(|| {
            let (mut entries, mut found) = (self.tree.range::<Key, _>(keys, LATEST, None), Vec::new());
            while found.len() < limit
                && let Some(next) = entries.next()
            {
                let (key, value) = next.into_inner()?;
                if entry::position_in(&value)? >= start {
                    found.push((entry::cursor_in(&key), entry::order_in(&value)?));
                }
            }
            Ok(found)
        })
    }

    /// Stores `entries`, which are in key order and complete the records up to `upto`. It is atomic and durable.
    pub fn flush(&self, entries: impl Iterator<Item = Entry>, upto: Seq) -> io::Result<()> {
        self.wait_for_compaction()?;
        let purged = self.purged.load(Ordering::Relaxed);
        let done = self.ingest(&[(FLUSHED, upto.0), (PURGED, purged)], entries);
        if done.is_ok() {
            self.flushed.store(upto.0, Ordering::Relaxed);
        }
        self.request_compaction();
        done
    }

    fn wait_for_compaction(&self) -> io::Result<()> {
        let began = Instant::now();
        while call(|| Ok(self.tree.l0_run_count()))? >= MAX_UNMERGED_RUNS {
            if began.elapsed() > BACKPRESSURE_TIMEOUT {
                return Err(io::Error::new(io::ErrorKind::TimedOut, "compaction is behind"));
            }
            thread::sleep(BACKPRESSURE_POLL);
        }
        Ok(())
    }

    fn ingest(&self, markers: &[(&[u8], u64)], entries: impl Iterator<Item = Entry>) -> io::Result<()> {
        let _files = self.files.read();
        self.change(|| {
            let mut run = self.tree.ingestion()?;
            for &(marker, position) in markers {
                run.write(marker, position.to_be_bytes())?;
            }
            for entry in entries {
                run.write(entry.key, entry.value())?;
            }
            run.finish()
        })
    }

    /// Runs an operation that writes tables.
    fn change(&self, work: impl FnOnce() -> lsm_tree::Result<()>) -> io::Result<()> {
        let size_bytes = call(|| work().map(|()| self.tree.disk_space()))
            .inspect_err(|_| self.has_orphans.store(true, Ordering::Release))?;
        self.size_bytes.store(size_bytes, Ordering::Relaxed);
        Ok(())
    }

    pub fn set_compaction_thread(&self, thread: Thread) {
        self.compaction_thread.get_or_init(|| thread).unpark();
    }

    pub fn request_compaction(&self) {
        if let Some(thread) = self.compaction_thread.get() {
            thread.unpark();
        }
    }

    /// Runs the most urgent compaction, and returns whether there was one. Only the compaction thread may call it.
    pub fn compact_once(&self) -> io::Result<bool> {
        self.check_intact()?;
        let version = self.versions.get();
        let done = self
            .change(|| self.tree.compact(engine::strategy(), LATEST))
            .and_then(|()| if self.versions.get() == version { self.purge_if_due() } else { Ok(()) });
        if let Err(error) = &done
            && error.kind() == io::ErrorKind::InvalidData
        {
            self.corruption.get_or_init(|| error.to_string());
        } else if self.has_orphans.swap(false, Ordering::AcqRel) {
            let _files = self.files.write();
            engine::remove_orphans(&self.dir, &self.tree)?;
        }
        done.map(|()| self.versions.get() != version)
    }

    /// Rewrites the tree if much of it is trimmed. Ordinary compactions reach the oldest tables rarely, and never on an idle cluster.
    fn purge_if_due(&self) -> io::Result<()> {
        let (purged, end) = (self.purged.load(Ordering::Relaxed), self.flushed().0 + 1);
        let start = self.filter.start.load(Ordering::Relaxed).min(end);
        if start <= purged || (start - purged) * PURGE_RATIO < end - purged {
            return Ok(());
        }
        // The old tables are deleted last. Filling the disk meanwhile would stop the member.
        let needed_bytes = self.size_bytes() / (end - purged) * (end - start);
        let disk = rustix::fs::statvfs(&self.dir)?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < needed_bytes.saturating_mul(2) {
            let text =
                format!("dropping its trimmed entries needs {} bytes of free disk space", needed_bytes * 2);
            return Err(io::Error::new(io::ErrorKind::StorageFull, text));
        }
        self.change(|| self.tree.major_compact(engine::TABLE_BYTES, LATEST))?;
        self.purged.store(start, Ordering::Relaxed);
        self.ingest(&[(PURGED, start)], std::iter::empty())
    }
}
