//! An in-memory disk with fault injection. A simulated crash loses data that was not fsynced.

#![allow(dead_code, reason = "the integration tests and the simulator each use only part of this module")]

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use holdfast_replica::host::disk::{Disk, DiskFile, Job, Lane};
use parking_lot::Mutex;

/// An in-memory [`Disk`]. Clones share the same files.
#[derive(Clone, Default)]
pub struct MemoryDisk(Arc<Mutex<Inner>>);

#[derive(Default)]
struct Inner {
    names: BTreeMap<String, Arc<Mutex<Content>>>,
    /// The directory's entries as of its last fsync. In the worst case, a crash reverts `names` to these.
    durable_names: BTreeMap<String, Arc<Mutex<Content>>>,
    /// The directory changes since its last fsync.
    unsynced: Vec<Renaming>,
    /// The number of mutating operations that succeed before all further ones fail.
    changes_left: Option<u64>,
    /// The number of file fsyncs that succeed before one injected failure.
    syncs_left: Option<u64>,
    are_removals_refused: bool,
    during_sync: Option<Job>,
    before_create: Option<Watcher>,
    /// The free space in bytes, or `None` for unlimited.
    room: Option<usize>,
    syncs: u64,
    appends: u64,
    largest_read: usize,
    /// The pending jobs, while `hold_lanes` has paused the disk job queues.
    held: Option<VecDeque<Job>>,
    /// Whether `Disk::run` is blocked.
    is_stalled: bool,
    run_delay: Option<Duration>,
}

/// A callback that receives the name of each file about to be created.
type Watcher = Arc<dyn Fn(&str) + Send + Sync>;

#[derive(Clone)]
enum Renaming {
    Made(String, Arc<Mutex<Content>>),
    Renamed(String, String),
    Removed(String),
}

/// A file's contents, and how much of them is durable.
#[derive(Default)]
struct Content {
    bytes: Vec<u8>,
    synced: usize,
    /// Byte ranges that a failed fsync marked clean in the page cache without writing them. No later fsync writes them.
    lost: Vec<Range<usize>>,
}

/// Describes what a simulated power loss does to data that was not fsynced.
#[derive(Debug, Clone, Copy)]
pub struct Crash {
    /// The fraction of each file's unsynced bytes, and of the unsynced directory changes, that survives: 0 is none, 255 is all.
    pub kept: u8,
    /// Whether files keep their full length, with the lost bytes reading as zeros.
    pub zeros: bool,
}

/// Reports the data loss that a crash caused.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Lost {
    /// Whether any file data or directory change was lost.
    pub is_any: bool,
    /// Whether a write was torn: only a prefix of a file's unsynced bytes survived.
    pub is_torn: bool,
    /// Whether a file's lost bytes read as zeros.
    pub is_zeroed: bool,
}

impl MemoryDisk {
    /// Lets `changes` more mutating operations succeed, and fails all later ones.
    pub fn die_after(&self, changes: u64) {
        self.0.lock().changes_left = Some(changes);
    }

    /// Lets `syncs` more fsyncs succeed, then fails one. Later fsyncs succeed, but never write the data of the failed one.
    pub fn fail_sync_after(&self, syncs: u64) {
        self.0.lock().syncs_left = Some(syncs);
    }

    /// Sets the free space to `bytes`. `None` removes the limit.
    pub fn limit_room(&self, bytes: Option<usize>) {
        self.0.lock().room = bytes;
    }

    /// Returns the number of file fsyncs so far, including failed ones.
    pub fn syncs(&self) -> u64 {
        self.0.lock().syncs
    }

    /// Returns the number of appends so far.
    pub fn appends(&self) -> u64 {
        self.0.lock().appends
    }

    /// Runs the callback during the next file fsync.
    pub fn during_next_sync(&self, what: impl FnOnce() + Send + 'static) {
        self.0.lock().during_sync = Some(Box::new(what));
    }

    /// Calls `watcher` with the name of each file just before the file is created.
    pub fn before_create(&self, watcher: impl Fn(&str) + Send + Sync + 'static) {
        self.0.lock().before_create = Some(Arc::new(watcher));
    }

    /// Returns the size of the largest single read so far, in bytes.
    pub fn largest_read(&self) -> usize {
        self.0.lock().largest_read
    }

    /// Makes every later file removal fail.
    pub fn refuse_removals(&self) {
        self.0.lock().are_removals_refused = true;
    }

    /// Returns whether mutating operations still succeed, that is, the limit set by [`Self::die_after`] has not been reached.
    pub fn is_alive(&self) -> bool {
        self.0.lock().changes_left != Some(0)
    }

    /// Pauses all disk job queues until [`Self::release_lanes`] is called.
    pub fn hold_lanes(&self) {
        self.0.lock().held = Some(VecDeque::new());
    }

    /// Runs the pending jobs and resumes all disk job queues.
    pub fn release_lanes(&self) {
        let held = self.0.lock().held.take();
        held.into_iter().flatten().for_each(|job| job());
    }

    /// Blocks or unblocks work submitted through [`Disk::run`], such as log reads. The disk job queues keep running.
    pub fn stall(&self, is_stalled: bool) {
        self.0.lock().is_stalled = is_stalled;
    }

    /// Delays the blocking jobs that start from now on. Jobs that have started keep their delay.
    pub fn delay_runs(&self, delay: Option<Duration>) {
        self.0.lock().run_delay = delay;
    }

    /// Returns a file's contents, including unsynced bytes.
    pub fn get(&self, name: &str) -> Vec<u8> {
        self.0.lock().content(name).unwrap().lock().bytes.clone()
    }

    /// Returns the fsynced contents of the files whose names start with `prefix`, sorted by name. This is what a power loss would
    /// leave of them in the worst case.
    pub fn durable(&self, prefix: &str) -> Vec<(String, Vec<u8>)> {
        let inner = self.0.lock();
        let files = inner.durable_names.iter().filter(|(name, _)| name.starts_with(prefix));
        let nothing = Crash { kept: 0, zeros: false };
        files.map(|(name, content)| (name.clone(), content.lock().crashed(nothing).bytes)).collect()
    }

    /// Creates or replaces a file durably, bypassing fault injection.
    pub fn put(&self, name: &str, bytes: &[u8]) {
        let content = Content { bytes: bytes.to_vec(), synced: bytes.len(), lost: Vec::new() };
        let content = Arc::new(Mutex::new(content));
        let mut inner = self.0.lock();
        inner.names.insert(name.to_owned(), Arc::clone(&content));
        inner.durable_names.insert(name.to_owned(), content);
    }

    /// Durably removes all files whose names start with `prefix`.
    pub fn remove_all(&self, prefix: &str) {
        let mut inner = self.0.lock();
        inner.names.retain(|name, _| !name.starts_with(prefix));
        inner.durable_names.retain(|name, _| !name.starts_with(prefix));
    }

    /// Simulates a process restart: clears the injected write, fsync and disk space failures. Unsynced data stays in the page
    /// cache.
    pub fn revive(&self) {
        let mut inner = self.0.lock();
        (inner.changes_left, inner.syncs_left, inner.room) = (None, None, None);
    }

    /// Simulates a power loss and a reboot, and reports what was lost.
    pub fn crash(&self, crash: Crash) -> Lost {
        let mut inner = self.0.lock();
        let mut names = inner.durable_names.clone();
        let through = share(inner.unsynced.len(), crash.kept);
        inner.unsynced.iter().take(through).for_each(|change| change.clone().make(&mut names));
        let mut lost = Lost { is_any: through < inner.unsynced.len(), ..Lost::default() };
        for content in names.values_mut() {
            let before = content.lock();
            let (crashed, kept) = (before.crashed(crash), before.kept(crash));
            let is_short = kept < before.bytes.len();
            lost.is_any |= is_short || !before.lost.is_empty();
            lost.is_torn |= is_short && kept > before.synced;
            lost.is_zeroed |= is_short && crash.zeros;
            drop(before);
            *content = Arc::new(Mutex::new(crashed));
        }
        *inner = Inner { durable_names: names.clone(), names, ..Inner::default() };
        lost
    }
}

fn share(of: usize, kept: u8) -> usize {
    of * usize::from(kept) / usize::from(u8::MAX)
}

impl Renaming {
    fn make(self, names: &mut BTreeMap<String, Arc<Mutex<Content>>>) {
        match self {
            Self::Made(name, content) => drop(names.insert(name, content)),
            Self::Removed(name) => drop(names.remove(&name)),
            Self::Renamed(from, to) => {
                if let Some(content) = names.remove(&from) {
                    names.insert(to, content);
                }
            }
        }
    }
}

impl Content {
    /// Returns how many of the file's bytes survive `crash`.
    fn kept(&self, crash: Crash) -> usize {
        self.synced + share(self.bytes.len() - self.synced, crash.kept)
    }

    fn crashed(&self, crash: Crash) -> Self {
        let mut bytes = self.bytes[..self.kept(crash)].to_vec();
        if crash.zeros {
            bytes.resize(self.bytes.len(), 0);
        }
        for range in &self.lost {
            let end = range.end.min(bytes.len());
            bytes[range.start.min(end)..end].fill(0);
        }
        Self { synced: bytes.len(), bytes, lost: Vec::new() }
    }
}

impl Inner {
    fn change(&mut self) -> io::Result<()> {
        match &mut self.changes_left {
            Some(0) => Err(io::Error::other("the disk has gone")),
            Some(left) => {
                *left -= 1;
                Ok(())
            }
            None => Ok(()),
        }
    }

    fn rename(&mut self, change: Renaming) {
        change.clone().make(&mut self.names);
        self.unsynced.push(change);
    }

    fn content(&self, name: &str) -> io::Result<Arc<Mutex<Content>>> {
        let missing = || io::Error::new(io::ErrorKind::NotFound, format!("{name} does not exist"));
        self.names.get(name).cloned().ok_or_else(missing)
    }
}

/// An open file of a [`MemoryDisk`].
pub struct MemoryFile {
    disk: MemoryDisk,
    content: Arc<Mutex<Content>>,
}

impl Disk for MemoryDisk {
    type File = MemoryFile;
    type Lane = MemoryLane;

    fn create(&self, name: &str) -> io::Result<MemoryFile> {
        let watcher = self.0.lock().before_create.clone();
        watcher.into_iter().for_each(|watcher| watcher(name));
        let mut inner = self.0.lock();
        inner.change()?;
        let content = Arc::default();
        inner.rename(Renaming::Made(name.to_owned(), Arc::clone(&content)));
        Ok(MemoryFile { disk: self.clone(), content })
    }

    fn create_new(&self, name: &str) -> io::Result<MemoryFile> {
        let is_taken = self.0.lock().names.contains_key(name);
        if is_taken {
            return Err(io::Error::new(io::ErrorKind::AlreadyExists, format!("{name} already exists")));
        }
        self.create(name)
    }

    fn open(&self, name: &str) -> io::Result<MemoryFile> {
        Ok(MemoryFile { disk: self.clone(), content: self.0.lock().content(name)? })
    }

    fn list(&self) -> io::Result<Vec<String>> {
        Ok(self.0.lock().names.keys().cloned().collect())
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        let mut inner = self.0.lock();
        inner.content(name)?;
        inner.change()?;
        if inner.are_removals_refused {
            return Err(io::Error::other("it cannot be removed"));
        }
        inner.rename(Renaming::Removed(name.to_owned()));
        Ok(())
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut inner = self.0.lock();
        inner.content(from)?;
        inner.change()?;
        inner.rename(Renaming::Renamed(from.to_owned(), to.to_owned()));
        Ok(())
    }

    fn sync_dir(&self) -> io::Result<()> {
        let mut inner = self.0.lock();
        inner.change()?;
        inner.durable_names = inner.names.clone();
        inner.unsynced.clear();
        Ok(())
    }

    fn lane(&self) -> MemoryLane {
        MemoryLane(self.clone())
    }

    async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> T {
        let delay = self.0.lock().run_delay;
        if let Some(delay) = delay {
            tokio::time::sleep(delay).await;
        }
        while self.0.lock().is_stalled {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        work()
    }
}

/// A disk job queue that runs each job immediately on the caller's thread, unless [`MemoryDisk::hold_lanes`] has paused it.
pub struct MemoryLane(MemoryDisk);

impl Lane for MemoryLane {
    fn push(&self, job: Job) {
        let mut inner = self.0.0.lock();
        match &mut inner.held {
            Some(held) => held.push_back(job),
            None => {
                drop(inner);
                job();
            }
        }
    }
}

impl DiskFile for MemoryFile {
    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        let mut inner = self.disk.0.lock();
        inner.change()?;
        inner.appends += 1;
        let fitting = inner.room.map_or(bytes.len(), |room| room.min(bytes.len()));
        inner.room = inner.room.map(|room| room - fitting);
        self.content.lock().bytes.extend_from_slice(&bytes[..fitting]);
        if fitting < bytes.len() { Err(io::ErrorKind::StorageFull.into()) } else { Ok(()) }
    }

    fn sync(&mut self) -> io::Result<()> {
        let during = self.disk.0.lock().during_sync.take();
        during.into_iter().for_each(|what| what());
        let mut inner = self.disk.0.lock();
        inner.change()?;
        inner.syncs += 1;
        let mut content = self.content.lock();
        let unsynced = content.synced..content.bytes.len();
        content.synced = content.bytes.len();
        match &mut inner.syncs_left {
            Some(0) => {
                content.lost.push(unsynced);
                inner.syncs_left = None;
                return Err(io::Error::other("the disk did not take it"));
            }
            Some(left) => *left -= 1,
            None => {}
        }
        Ok(())
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let mut inner = self.disk.0.lock();
        inner.largest_read = inner.largest_read.max(buffer.len());
        drop(inner);
        let content = self.content.lock();
        let start = usize::try_from(offset).map_err(io::Error::other)?.min(content.bytes.len());
        let length = buffer.len().min(content.bytes.len() - start);
        buffer[..length].copy_from_slice(&content.bytes[start..start + length]);
        Ok(length)
    }

    fn size(&self) -> io::Result<u64> {
        Ok(self.content.lock().bytes.len() as u64)
    }
}
