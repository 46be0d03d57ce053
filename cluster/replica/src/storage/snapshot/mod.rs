//! Snapshot files, which the Raft state machine writes and installs, the transport sends, and backups read. A snapshot is
//! written under a temporary name, read back, and verified whenever it is loaded. The newest two are retained.
//!
//! ```text
//! record { magic, head } | record of each chunk of the state | record { count }
//! ```
//! Each record consists of a length, a CRC-32 and a body that starts with the codec's format byte. Records are streamed, so
//! writing or reading a snapshot needs little memory beyond the state itself.

mod incoming;
mod partial;
mod read_back;
mod records;
mod restore;
mod starting_point;

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use holdfast_model::{Digest, Frozen, Inventory, RestoreError, Seq, codec};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

pub use self::incoming::Incoming;
use self::partial::PartialFile;
pub use self::read_back::{FailedCheck, check_loadable};
pub use self::records::Chunks;
use self::records::put;
use crate::host::disk::{Disk, DiskFile};
use crate::types::{LogIdRecord, MembershipRecord};

const PREFIX: &str = "snapshot-";
const QUARANTINE_PREFIX: &str = "damaged-";
const MAGIC: &str = "holdfast snapshot";

/// The number of snapshots retained. The Raft log is kept back to the older snapshot, so nothing is lost if the newest is corrupt.
const RETAINED_SNAPSHOTS: usize = 2;

/// The approximate size of the write buffer, in bytes.
const WRITE_BYTES: usize = 1 << 20;

/// The metadata in a snapshot's first record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SnapshotHead {
    /// The last log entry that the snapshot includes.
    pub last: Option<LogIdRecord>,
    /// The cluster membership as of the snapshot's last log entry.
    pub membership: MembershipRecord,
    /// The sequence number of the last ledger record that the snapshot includes.
    pub seq: Seq,
    /// The digest of the state in the snapshot.
    pub digest: Digest,
}

/// A snapshot on disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SnapshotFile {
    /// The name of the snapshot file within the data directory.
    pub name: String,
    /// The metadata from the file's first record.
    pub head: SnapshotHead,
    /// The size of the snapshot file, in bytes.
    pub size_bytes: u64,
}

/// The snapshots in one data directory. Methods that touch a file do blocking I/O.
pub struct Snapshots<D: Disk> {
    disk: D,
    /// The retained snapshots, oldest first.
    files: Mutex<Vec<SnapshotFile>>,
    /// The state loaded from the most recently received snapshot, cached until it is installed.
    loaded: Mutex<Option<(SnapshotFile, Inventory)>>,
    /// Counts the transfers started, so that each gets its own temporary file name.
    received: AtomicU64,
    failed_check: Mutex<Option<Arc<FailedCheck>>>,
    /// See [`Self::defer_purge`].
    is_purge_deferred: AtomicBool,
}

/// Builds the error for an intact snapshot that an incompatible release wrote. Such a file is not quarantined.
fn unsupported(name: &str, what: impl std::fmt::Display) -> io::Error {
    let text = format!(
        "snapshot {name} was written by another release ({what}): start that release, or a later one"
    );
    io::Error::new(io::ErrorKind::Unsupported, text)
}

fn corrupt(name: &str, what: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("snapshot {name} is damaged: {what}"))
}

fn check_head(name: &str, head: &SnapshotHead, digest: Digest, seq: Seq) -> io::Result<()> {
    if digest != head.digest || seq != head.seq {
        return Err(corrupt(name, "its state does not match the digest and sequence number in its header"));
    }
    Ok(())
}

impl<D: Disk> Snapshots<D> {
    /// Opens the snapshots in a directory and deletes temporary files left by interrupted writes.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn open(disk: D) -> io::Result<Self> {
        let is_left = |name: &&String| name.starts_with(PREFIX) && name.ends_with(partial::SUFFIX);
        for name in disk.list()?.iter().filter(is_left) {
            disk.remove(name)?;
        }
        let (files, loaded) = (Mutex::default(), Mutex::default());
        Ok(Self {
            disk,
            files,
            loaded,
            received: AtomicU64::new(0),
            failed_check: Mutex::default(),
            is_purge_deferred: AtomicBool::new(false),
        })
    }

    /// Loads the newest intact snapshot, if there is one. Corrupt snapshots are quarantined under a `damaged-` name.
    ///
    /// # Errors
    /// Fails on an I/O error, or if an incompatible release wrote a snapshot.
    pub fn load_newest(&self) -> io::Result<Option<(SnapshotHead, Inventory)>> {
        let mut names: Vec<String> =
            self.disk.list()?.into_iter().filter(|name| name.starts_with(PREFIX)).collect();
        // Names sort by log index. Older snapshots are checksummed too, so that they are known to be usable as a fallback.
        let mut newest = None;
        while let Some(name) = names.pop() {
            let read = match &newest {
                None => self.load(&name).map(|(head, inventory)| (head, Some(inventory))),
                Some(_) => self.check(&name).map(|head| (head, None)),
            };
            match read {
                Ok((head, inventory)) => {
                    let size_bytes = self.disk.open(&name)?.size()?;
                    self.files.lock().insert(0, SnapshotFile { name, head: head.clone(), size_bytes });
                    newest = newest.or(inventory.map(|inventory| (head, inventory)));
                }
                Err(error) if error.kind() == io::ErrorKind::InvalidData => self.quarantine(&name, &error)?,
                Err(error) => return Err(error),
            }
        }
        Ok(newest)
    }

    fn quarantine(&self, name: &str, error: &io::Error) -> io::Result<()> {
        let aside = format!("{QUARANTINE_PREFIX}{name}");
        tracing::warn!(file = %name, %aside, %error, "a snapshot is damaged; an older one or the log is used");
        self.disk.rename(name, &aside)?;
        self.disk.sync_dir()
    }

    /// Verifies the snapshot `name` again after a peer has rejected it as corrupt. If it is corrupt and is the newest snapshot, it
    /// is quarantined and the older one becomes the newest. The only snapshot is never quarantined, because there must be one to
    /// send.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn reverify(&self, name: &str) -> io::Result<()> {
        let Err(error) = self.check(name) else { return Ok(()) };
        if error.kind() != io::ErrorKind::InvalidData {
            return Err(error);
        }
        let is_given_up = {
            let mut files = self.files.lock();
            let is_newest = files.len() > 1 && files.last().is_some_and(|file| file.name == name);
            is_newest && files.pop().is_some()
        };
        if is_given_up { self.quarantine(name, &error) } else { Ok(()) }
    }

    /// Loads a snapshot's metadata and state.
    ///
    /// # Errors
    /// Fails if the snapshot is corrupt or from an incompatible release, or on an I/O error.
    pub fn load(&self, name: &str) -> io::Result<(SnapshotHead, Inventory)> {
        let (head, mut chunks) = Chunks::open(&self.disk, name)?;
        let restored = restore::restore(chunks.by_ref());
        // Report a file error first, because it is the cause of any restore error.
        chunks.finish()?;
        let inventory = restored.map_err(|error| match error {
            RestoreError::Broken(_) => corrupt(name, error),
            RestoreError::Unknown(_) => unsupported(name, error),
        })?;
        check_head(name, &head, inventory.digest(), inventory.last_seq())?;
        Ok((head, inventory))
    }

    /// Verifies the checksum of every record in a snapshot without building its state.
    fn check(&self, name: &str) -> io::Result<SnapshotHead> {
        let (head, chunks) = Chunks::open(&self.disk, name)?;
        chunks.finish()?;
        Ok(head)
    }

    /// Returns a snapshot's state, from the cache if the snapshot was just received and from disk otherwise.
    ///
    /// # Errors
    /// See [`Self::load`].
    pub fn take_loaded(&self, file: &SnapshotFile) -> io::Result<(SnapshotHead, Inventory)> {
        let loaded = self.loaded.lock().take();
        match loaded.filter(|(loaded, _)| loaded == file) {
            Some((file, inventory)) => Ok((file.head, inventory)),
            None => self.load(&file.name),
        }
    }

    /// Drops the cached state of a snapshot that was received but not installed.
    pub fn forget_loaded(&self) {
        let loaded = self.loaded.lock().take();
        drop(loaded);
    }

    /// Returns the newest snapshot.
    pub fn newest(&self) -> Option<SnapshotFile> {
        self.files.lock().last().cloned()
    }

    /// Returns the oldest snapshot whose last entry satisfies `is_wanted`.
    pub fn oldest(&self, is_wanted: impl Fn(LogIdRecord) -> bool) -> Option<SnapshotFile> {
        self.files.lock().iter().find(|file| file.head.last.is_some_and(&is_wanted)).cloned()
    }

    /// Opens a snapshot and returns its metadata and an iterator over its chunks. The iterator stays valid even if a newer
    /// snapshot causes the file to be deleted.
    ///
    /// # Errors
    /// Fails if the first record is corrupt, or on an I/O error.
    pub fn chunks(&self, name: &str) -> io::Result<(SnapshotHead, Chunks<D::File>)> {
        Chunks::open(&self.disk, name)
    }

    /// Returns how far the log may be compacted: up to the last entry of the older of the two retained snapshots.
    pub fn purge_floor(&self) -> Option<LogIdRecord> {
        let files = self.files.lock();
        #[cfg(feature = "planted-bugs")]
        if holdfast_model::planted::is(holdfast_model::planted::Bug::PurgedBeyondOlderSnapshot) {
            return files.last()?.head.last;
        }
        if files.len() < RETAINED_SNAPSHOTS {
            None
        } else {
            files[files.len() - RETAINED_SNAPSHOTS].head.last
        }
    }

    /// Keeps the log as it is until the next snapshot. One that was taken for a restart may follow its predecessor closely, so
    /// compacting up to that would leave too little for lagging followers and for incremental backups.
    pub fn defer_purge(&self) {
        self.is_purge_deferred.store(true, Ordering::Relaxed);
    }

    /// Whether [`Self::defer_purge`] is in effect.
    pub fn is_purge_deferred(&self) -> bool {
        self.is_purge_deferred.load(Ordering::Relaxed)
    }

    /// Writes a snapshot durably, checks that it would load, and deletes all but the newest two.
    ///
    /// # Errors
    /// Returns any I/O error, or a [`FailedCheck`], after which the retained snapshots are unchanged.
    pub fn write(&self, head: SnapshotHead, mut state: Frozen) -> io::Result<SnapshotFile> {
        let name = name_of(&head);
        let mut partial = PartialFile::create(&self.disk, &name)?;
        let mut buffer = Vec::with_capacity(2 * WRITE_BYTES);
        put(&codec::encode(&(MAGIC, &head)), &mut buffer);
        let mut count = 0_u64;
        for chunk in state.draining_chunks() {
            put(&chunk, &mut buffer);
            count += 1;
            // When all cores are busy, this thread would hold one for milliseconds at a time. That delays requests, each of
            // which passes through several threads.
            std::thread::yield_now();
            if buffer.len() >= WRITE_BYTES {
                partial.append(&buffer)?;
                buffer.clear();
            }
        }
        put(&codec::encode(&count), &mut buffer);
        partial.append(&buffer)?;
        let size_bytes = partial.sync()?;
        let file = SnapshotFile { name, head, size_bytes };
        self.read_back(partial.name(), &file, &state)?;
        self.publish(file, partial)
    }

    /// Gives a finished file its final name and deletes the snapshots that are no longer retained.
    fn publish(&self, file: SnapshotFile, partial: PartialFile<D>) -> io::Result<SnapshotFile> {
        partial.persist(&file.name)?;
        *self.failed_check.lock() = None;
        self.is_purge_deferred.store(false, Ordering::Relaxed);
        self.note(file.clone());
        self.retain_newest(RETAINED_SNAPSHOTS)?;
        Ok(file)
    }

    /// Deletes all but the newest `count` snapshots.
    pub(crate) fn retain_newest(&self, count: usize) -> io::Result<()> {
        let old: Vec<SnapshotFile> = {
            let mut files = self.files.lock();
            let surplus = files.len().saturating_sub(count);
            files.drain(..surplus).collect()
        };
        // Delete outside the lock: removing a large file is slow, and other tasks read the list concurrently.
        old.iter().try_for_each(|old| self.disk.remove(&old.name))
    }

    /// Adds a snapshot that exists on disk to the list of retained snapshots.
    pub fn note(&self, file: SnapshotFile) {
        let mut files = self.files.lock();
        files.retain(|other| other.name != file.name);
        files.push(file);
        files.sort_by(|a, b| a.name.cmp(&b.name));
    }

    /// Opens a snapshot file for sending to a peer. The handle stays valid even if a newer snapshot causes the file to be
    /// deleted.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn open_to_send(&self, name: &str) -> io::Result<OutgoingSnapshot<D>> {
        self.disk.open(name).map(OutgoingSnapshot)
    }

    /// Starts receiving a snapshot.
    ///
    /// # Errors
    /// Fails if `name` is not a valid snapshot name, or if the temporary file cannot be created.
    pub fn receive(self: &Arc<Self>, name: &str) -> io::Result<Incoming<D>> {
        let is_plain = name.starts_with(PREFIX)
            && name[PREFIX.len()..].bytes().all(|byte| byte.is_ascii_digit() || byte == b'-');
        if !is_plain {
            return Err(io::Error::new(io::ErrorKind::InvalidInput, "not the name of a snapshot"));
        }
        let number = self.received.fetch_add(1, Ordering::Relaxed);
        let partial = PartialFile::create(&self.disk, &format!("{name}-received-{number}"))?;
        Ok(Incoming::new(self.clone(), name, partial))
    }
}

/// A snapshot file that is being sent to a peer. Its methods do blocking I/O.
pub struct OutgoingSnapshot<D: Disk>(D::File);

impl<D: Disk> OutgoingSnapshot<D> {
    /// Reads `max_bytes` bytes from `offset`, or fewer at the end of the file.
    ///
    /// # Errors
    /// Returns any I/O error.
    pub fn part(&self, offset: u64, max_bytes: usize) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; max_bytes];
        let read = self.0.read_at(offset, &mut bytes)?;
        bytes.truncate(read);
        Ok(bytes)
    }
}

fn name_of(head: &SnapshotHead) -> String {
    let (index, term) = head.last.map_or((0, 0), |last| (last.index, last.term));
    format!("{PREFIX}{index:020}-{term:020}")
}
