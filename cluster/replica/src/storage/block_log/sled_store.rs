//! The `Store` of a ledger that an earlier release wrote, until its `migration`: a sled database, plus the fsyncs that sled omits.
//!
//! Consecutive blocks are written as one group, which makes batches about 13 % faster and single reservations on a few
//! connections about 9 % faster.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::ops::RangeInclusive;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_model::Seq;
use parking_lot::Mutex;

use super::packed::{Group, pack, unpack};
use super::store::{Blocks, Store, StoreLocation, is_corrupt};
use crate::types::Blob;

/// The size of sled's page cache, in bytes.
const CACHE_BYTES: u64 = 64 << 20;

/// New ledger blocks are buffered until they reach this many bytes, and are then written as one database value (a group). The size
/// is a trade-off, because looking up a single record reads its whole group.
const GROUP_BYTES: usize = 12 << 10;

/// How many times to try sled's file lock, and the pause between tries: 2 s in total. sled's background threads release the
/// lock shortly after its last handle is dropped, and a killed process shortly after the signal.
pub(super) const LOCK_TRIES: u32 = 200;
pub(super) const LOCK_PAUSE: Duration = Duration::from_millis(10);

/// A marker file in the database's directory, written when corruption is found at run time. A marked database is never opened
/// again.
const CORRUPTION_MARKER: &str = "found-damaged";

/// The names of a database's two sled trees: one for ledger blocks and one for metadata values.
type Trees = [&'static str; 2];
const TREES: Trees = ["packed-blocks", "packed-notes"];
/// The tree names in a database created by the previous release. Such a database keeps its uncompressed format, so that the
/// previous release can read it after a downgrade. If that release opens a new-format database, it sees an empty ledger and fetches
/// all of it from peers.
const LEGACY_TREES: Trees = ["blocks", "notes"];

/// The directory of a sled ledger database.
pub struct SledLocation(PathBuf);

impl SledLocation {
    /// Refers to the database in `dir` without opening it.
    #[must_use]
    pub fn new(dir: &Path) -> Self {
        Self(dir.to_owned())
    }
}

#[derive(Clone)]
struct SledStore {
    dir: PathBuf,
    db: sled::Db,
    blocks: sled::Tree,
    notes: sled::Tree,
    /// The write buffer. Its lock also serialises block writes.
    newest: Arc<Mutex<WriteBuffer>>,
    /// Whether this database stores several ledger blocks per compressed value, rather than using the legacy uncompressed format.
    is_packed: bool,
    /// The blob files that were fsynced. sled never changes one after writing it.
    synced_blobs: Arc<Mutex<BTreeSet<PathBuf>>>,
}

/// Buffers the newest ledger blocks until there are enough to write as one database value (see `GROUP_BYTES`).
#[derive(Default)]
struct WriteBuffer {
    /// The blocks that are not yet in the database.
    open: Group,
    /// An upper bound on the first sequence number of every block in the database.
    written: Option<Seq>,
}

fn failed(error: sled::Error) -> io::Error {
    let text = format!("sled: {error}");
    match error {
        sled::Error::Io(error) => io::Error::new(error.kind(), text),
        _ => io::Error::new(io::ErrorKind::InvalidData, text),
    }
}

/// Runs a sled operation and converts a panic into an error, because sled panics on some kinds of corruption. Each panic is
/// logged, to explain the alarming line that the panic hook has already printed.
///
/// # Errors
/// Returns sled's error. A panic counts as corruption.
pub fn catch_panic<T>(work: impl FnOnce() -> sled::Result<T>) -> io::Result<T> {
    let done = std::panic::catch_unwind(AssertUnwindSafe(work));
    let panicked = |_| {
        tracing::warn!("a panic of sled was caught: its files are corrupt or cannot be written");
        io::Error::new(io::ErrorKind::InvalidData, "sled panicked")
    };
    done.map_err(panicked)?.map_err(failed)
}

fn key(seq: Seq) -> [u8; 8] {
    seq.0.to_be_bytes()
}

impl StoreLocation for SledLocation {
    fn open(&self) -> io::Result<Arc<dyn Store>> {
        if self.0.join(CORRUPTION_MARKER).exists() {
            return Err(io::Error::new(
                io::ErrorKind::InvalidData,
                "it was found damaged while it was in use",
            ));
        }
        let config = sled::Config::new().path(&self.0).cache_capacity(CACHE_BYTES).flush_every_ms(None);
        let opened = catch_panic(|| {
            let db = open_unlocked(&config)?;
            let [old, _] = LEGACY_TREES;
            let is_packed = !db.tree_names().iter().any(|name| name == old.as_bytes());
            let [blocks, notes] = if is_packed { TREES } else { LEGACY_TREES };
            let (blocks, notes) = (db.open_tree(blocks)?, db.open_tree(notes)?);
            // Reading both ends detects a database that opens but cannot be read.
            blocks.first()?;
            Ok(SledStore {
                dir: self.0.clone(),
                db,
                blocks,
                notes,
                newest: Arc::default(),
                is_packed,
                synced_blobs: Arc::default(),
            })
        })?;
        let last = opened.group_upto(Seq(u64::MAX))?;
        opened.newest.lock().written = last.and_then(|(_, group)| group.last().map(|(first, _)| *first));
        Ok(Arc::new(opened))
    }

    fn set_aside(&self) -> io::Result<String> {
        let aside = free_name(&self.0);
        std::fs::rename(&self.0, &aside)?;
        Ok(aside.display().to_string())
    }
}

impl SledStore {
    /// Runs a database operation. If it reveals corruption, the database is marked so that the next start quarantines it.
    fn run<T>(&self, work: impl FnOnce(&Self) -> sled::Result<T>) -> io::Result<T> {
        self.mark_if_corrupt(catch_panic(|| work(self)))
    }

    fn mark_if_corrupt<T>(&self, done: io::Result<T>) -> io::Result<T> {
        if done.as_ref().is_err_and(is_corrupt)
            && let Err(error) = self.write_corruption_marker()
        {
            tracing::error!(%error, "cannot mark the ledger as damaged");
        }
        done
    }

    /// Decodes a sled entry into its key and its group of blocks.
    fn group(&self, (key, value): (sled::IVec, sled::IVec)) -> io::Result<(Seq, Group)> {
        let key = Seq(key.as_ref().try_into().map_or(0, u64::from_be_bytes));
        let alone = |value| vec![(key, Blob(Bytes::from_owner(value)))];
        Ok((key, if self.is_packed { self.mark_if_corrupt(unpack(key, &value))? } else { alone(value) }))
    }

    /// Returns the last database entry whose key is at or before `seq`, as that key and its group of ledger blocks. Every block in
    /// a group starts at or after the group's key, and before the next group's key.
    fn group_upto(&self, seq: Seq) -> io::Result<Option<(Seq, Group)>> {
        let last = self.run(|store| store.blocks.range(..=key(seq)).next_back().transpose())?;
        last.map(|entry| self.group(entry)).transpose()
    }

    /// Stores a group under the key `place`, or removes the key if the group is empty.
    fn put(&self, place: Seq, group: &[(Seq, Blob)]) -> io::Result<()> {
        let insert = |value: &[u8]| self.run(|store| store.blocks.insert(key(place), value)).map(drop);
        match group {
            [] => self.run(|store| store.blocks.remove(key(place))).map(drop),
            [(_, block)] if !self.is_packed => insert(&block.0),
            group => insert(&pack(group)),
        }
    }

    /// Writes the buffered blocks to sled. Call this before any other write, so that a crash loses only the newest writes.
    fn write_buffered(&self, newest: &mut WriteBuffer) -> io::Result<()> {
        if let [(first, _), ..] = newest.open[..] {
            self.put(first, &newest.open)?;
            newest.written = newest.open.pop().map(|(last, _)| last);
            newest.open.clear();
        }
        Ok(())
    }

    /// Fsyncs the new blob files, in which sled stores its large pages.
    fn sync_blobs(&self) -> io::Result<()> {
        let dir = self.dir.join("blobs");
        let blobs: BTreeSet<PathBuf> = match std::fs::read_dir(&dir) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            listed => listed?.map(|entry| entry.map(|entry| entry.path())).collect::<io::Result<_>>()?,
        };
        let mut synced = self.synced_blobs.lock();
        if blobs != *synced {
            blobs.difference(&synced).chain([&dir]).try_for_each(|path| sync(path))?;
            *synced = blobs;
        }
        Ok(())
    }

    fn write_corruption_marker(&self) -> io::Result<()> {
        File::create(self.dir.join(CORRUPTION_MARKER))?.sync_all()?;
        File::open(&self.dir)?.sync_all()
    }
}

impl Store for SledStore {
    fn first(&self) -> io::Result<Option<Seq>> {
        Ok(self.from(Seq(0)).next().transpose()?.map(|(first, _)| first))
    }

    fn upto(&self, seq: Seq) -> io::Result<Option<(Seq, Bytes)>> {
        let last = |group: &[(Seq, Blob)]| group.iter().rfind(|(first, _)| *first <= seq).cloned();
        let mut found = last(&self.newest.lock().open);
        let mut place = Some(seq);
        // A group's first blocks may have been removed, so the block may be in an earlier group.
        while found.is_none()
            && let Some((key, group)) = place.map(|place| self.group_upto(place)).transpose()?.flatten()
        {
            found = last(&group);
            place = key.0.checked_sub(1).map(Seq);
        }
        Ok(found.map(|(first, block)| (first, block.0)))
    }

    fn from(&self, seq: Seq) -> Blocks {
        // Copy the buffer first: any block that leaves it from now on is found in the database.
        let newest = self.newest.lock().open.clone();
        let start = self.run(|store| store.blocks.range(..=key(seq)).next_back().transpose());
        let start = start.map(|found| found.map_or(sled::IVec::from(&key(seq)), |(key, _)| key));
        let mut entries = match start {
            Ok(start) => self.blocks.range(start..),
            Err(error) => return Box::new(std::iter::once(Err(error))),
        };
        let store = self.clone();
        let groups = std::iter::from_fn(move || {
            let entry = store.run(|_| entries.next().transpose()).transpose()?;
            Some(entry.and_then(|entry| store.group(entry)).map(|(_, group)| group))
        });
        let mut next = seq;
        let blocks = groups.chain([Ok(newest)]).flat_map(|group| match group {
            Ok(group) => group.into_iter().map(Ok).collect(),
            Err(error) => vec![Err(error)],
        });
        Box::new(blocks.filter_map(move |block| match block {
            Ok((first, _)) if first < next => None,
            Ok((first, block)) => {
                next = first.next();
                Some(Ok((first, block.0)))
            }
            Err(error) => Some(Err(error)),
        }))
    }

    fn insert(&self, seqs: RangeInclusive<Seq>, block: &[u8]) -> io::Result<()> {
        let first = *seqs.start();
        let mut newest = self.newest.lock();
        let block = (first, Blob(Bytes::copy_from_slice(block)));
        let last = newest.open.last().map(|(last, _)| *last).or(newest.written);
        if last.is_none_or(|last| last < first) {
            newest.open.push(block);
            let size: usize = newest.open.iter().map(|(_, block)| block.0.len()).sum();
            return if self.is_packed && size < GROUP_BYTES {
                Ok(())
            } else {
                self.write_buffered(&mut newest)
            };
        }
        // This is not an append: the block is being replayed after a crash, or fills a gap.
        self.write_buffered(&mut newest)?;
        let around = self.group_upto(first)?;
        let around = around.filter(|(_, group)| group.last().is_some_and(|(last, _)| *last >= first));
        let (key, mut group) = around.unwrap_or((first, Vec::new()));
        if upsert_block(&mut group, block) { self.put(key, &group) } else { Ok(()) }
    }

    fn remove(&self, firsts: RangeInclusive<Seq>) -> io::Result<()> {
        self.write_buffered(&mut self.newest.lock())?;
        let mut place = Some(*firsts.end());
        while let Some(seq) = place {
            // Lock per group, so that applying entries waits for one group and not for the whole removal. Blocks appended in
            // between are replayed from the log if a crash loses them.
            let _held = self.newest.lock();
            let Some((key, mut group)) = self.group_upto(seq)? else { break };
            if group.last().is_none_or(|(last, _)| last < firsts.start()) {
                break;
            }
            group.retain(|(first, _)| !firsts.contains(first));
            self.put(key, &group)?;
            place = key.0.checked_sub(1).map(Seq);
        }
        Ok(())
    }

    fn note(&self, name: &str) -> io::Result<Option<Bytes>> {
        Ok(self.run(|store| store.notes.get(name))?.map(Bytes::from_owner))
    }

    fn put_notes(&self, notes: &[(&str, Vec<u8>)]) -> io::Result<()> {
        self.write_buffered(&mut self.newest.lock())?;
        let mut batch = sled::Batch::default();
        for (name, bytes) in notes {
            batch.insert(*name, bytes.as_slice());
        }
        self.run(|store| store.notes.apply_batch(batch))
    }

    /// Makes all writes durable. sled's own flush does not survive a power failure, so its files and directory are fsynced too.
    fn flush(&self) -> io::Result<()> {
        self.write_buffered(&mut self.newest.lock())?;
        self.run(|store| store.db.flush())?;
        self.sync_blobs()?;
        [self.dir.join("db"), self.dir.join("conf"), self.dir.clone()].iter().try_for_each(|path| sync(path))
    }

    fn size_bytes(&self) -> u64 {
        self.db.size_on_disk().unwrap_or_default()
    }
}

/// Whether `dir` has a database.
pub(super) fn exists(dir: &Path) -> io::Result<bool> {
    dir.join("db").try_exists()
}

/// Applies `dispose` to each of sled's files in `dir`. The main file goes first, so that a crash leaves all of the database or none.
fn dispose_of_files(dir: &Path, dispose: impl Fn(&Path) -> io::Result<()>) -> io::Result<()> {
    if exists(dir)? {
        dispose(&dir.join("db"))?;
        sync(dir)?;
    }
    for entry in std::fs::read_dir(dir)?.collect::<io::Result<Vec<_>>>()? {
        let is_of_sled =
            |name: &str| matches!(name, "conf" | "blobs" | CORRUPTION_MARKER) || name.starts_with("snap.");
        if entry.file_name().to_str().is_some_and(is_of_sled) {
            dispose(&entry.path())?;
        }
    }
    Ok(())
}

/// Deletes the database in `dir`, and leaves other files.
pub(super) fn delete_files(dir: &Path) -> io::Result<()> {
    dispose_of_files(dir, |path| {
        if path.is_dir() { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) }
    })
}

/// Moves the database in `dir` into a new subdirectory, and returns that.
pub(super) fn set_files_aside(dir: &Path) -> io::Result<PathBuf> {
    let aside = free_name(&dir.join("sled"));
    std::fs::create_dir(&aside)?;
    dispose_of_files(dir, |path| std::fs::rename(path, aside.join(path.file_name().unwrap_or_default())))?;
    Ok(aside)
}

/// Fsyncs a file or a directory, if it exists.
fn sync(path: &Path) -> io::Result<()> {
    match File::open(path).and_then(|file| file.sync_all()) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => {
            Err(io::Error::new(error.kind(), format!("cannot sync {}: {error}", path.display())))
        }
        _ => Ok(()),
    }
}

/// Inserts a block into a group, replacing any that starts at the same sequence number. Returns false if an identical block was
/// already there.
fn upsert_block(group: &mut Group, block: (Seq, Blob)) -> bool {
    match group.binary_search_by_key(&block.0, |(first, _)| *first) {
        Ok(at) if group[at] == block => return false,
        Ok(at) => group[at] = block,
        Err(at) => group.insert(at, block),
    }
    true
}

/// Opens a database, retrying while its lock is held elsewhere.
fn open_unlocked(config: &sled::Config) -> sled::Result<sled::Db> {
    let mut opened = config.open();
    for _ in 1..LOCK_TRIES {
        match &opened {
            Err(sled::Error::Io(error)) if error.to_string().contains("could not acquire lock") => {
                std::thread::sleep(LOCK_PAUSE);
                opened = config.open();
            }
            _ => break,
        }
    }
    opened
}

/// Returns an unused quarantine path next to `dir`.
fn free_name(dir: &Path) -> PathBuf {
    let name = |number: u32| dir.with_extension(format!("damaged-{number}"));
    (1..).map(name).find(|path| !path.exists()).unwrap_or_else(|| name(0))
}
