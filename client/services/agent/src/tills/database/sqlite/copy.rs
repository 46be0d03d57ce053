//! Keeps a private copy of a till's SQLite database, without taking a lock or creating a file beside it.
//!
//! Even a read-only connection harms a till: its shared lock fails the commits of a till without a busy timeout, and in WAL mode it
//! creates `-wal` and `-shm` files that belong to the agent's user.
//!
//! The copy is what a crash of the till would have left, and SQLite recovers it in the same way. It is accepted only if the database,
//! its journal and the WAL's header did not change meanwhile, and a second pass finds the same bytes. The WAL may grow, because
//! its checksums end it at the last complete commit. While the till is idle, only the files' metadata and headers are read.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Read};
use std::os::unix::fs::{DirBuilderExt, FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};
use rustix::process::{Flock, FlockOffsetType, FlockType, fcntl_getlk};

/// How long to wait for a pause in the till's writes before the source reports an error.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
/// The unit of comparing and writing. A sale changes a few pages, so it costs the agent's disk a few chunks.
const CHUNK_BYTES: u64 = 64 << 10;
/// The disk space that a copy leaves for the outbox.
const RESERVED_BYTES: u64 = 64 << 20;
/// The first of the bytes on which SQLite holds a write lock while it changes the database file.
const EXCLUSIVE_LOCK_OFFSET: u64 = (1 << 30) + 2;
/// Covers the database's change counter, the WAL's salts, and the number of committed frames in the `-shm` file.
const HEADER_BYTES: u64 = 32;
/// The resolution of modification times on file systems with fractions of a second, and on those without.
const FINE_TICK: Duration = Duration::from_millis(20);
const COARSE_TICK: Duration = Duration::from_secs(2);

pub struct VerifiedCopy {
    path: PathBuf,
    /// The state of the till's files that the copy has, and a connection to the copy.
    current: Option<(State, Connection)>,
}

impl VerifiedCopy {
    pub const fn new(path: PathBuf) -> Self {
        Self { path, current: None }
    }

    /// Returns a connection to the copy of `live`. With `refresh`, it has all that the till has committed.
    pub fn open(&mut self, live: &Path, refresh: bool) -> Result<&Connection, String> {
        let is_current = |state: &State| state.is_settled && State::read(live).is_ok_and(|now| now == *state);
        let current = match self.current.take() {
            Some(current) if !refresh || is_current(&current.0) => current,
            outdated => {
                let previous = outdated.map(|(state, _connection)| state);
                let state = self
                    .update(live, previous)
                    .map_err(|error| format!("cannot copy the database: {error}"))?;
                (state, self.connect().map_err(|error| error.to_string())?)
            }
        };
        Ok(&self.current.insert(current).1)
    }

    /// Returns a connection that may change the copy, which is compared in full before its next use.
    pub fn take(&mut self, live: &Path) -> Result<Connection, String> {
        self.open(live, true)?;
        Ok(self.current.take().expect("the copy is open").1)
    }

    fn update(&self, live: &Path, mut previous: Option<State>) -> io::Result<State> {
        DirBuilder::new().recursive(true).mode(0o700).create(self.path.parent().unwrap_or(&self.path))?;
        remove(&with_suffix(&self.path, "-shm"))?;
        let deadline = Instant::now() + BUSY_TIMEOUT;
        while Instant::now() < deadline {
            let started = Instant::now();
            let state = State::read(live)?;
            if !state.is_being_written && self.copy(live, &state, previous.take())? {
                return Ok(state);
            }
            // The till may share this processor. The jitter avoids falling into step with its commits.
            std::thread::sleep(started.elapsed() + Duration::from_millis(fastrand::u64(1..=10)));
        }
        Err(io::Error::other("the till keeps it locked, or writes without a pause; WAL mode avoids that"))
    }

    /// Copies the files, and returns whether the copy is verified.
    fn copy(&self, live: &Path, state: &State, previous: Option<State>) -> io::Result<bool> {
        let copy = |suffix| mirror(&with_suffix(live, suffix), &with_suffix(&self.path, suffix));
        let is_unchanged = || State::read(live).map(|now| now.has_same_base(state));
        copy("-wal")?;
        if previous.is_some_and(|previous| previous.is_settled && previous.has_same_base(state)) {
            return is_unchanged();
        }
        copy("-journal")?;
        copy("")?;
        Ok(is_unchanged()? && !copy("")? && is_unchanged()?)
    }

    /// Recovery needs write access. Apart from that, the copy must keep the till's bytes.
    fn connect(&self) -> rusqlite::Result<Connection> {
        let connection = Connection::open_with_flags(&self.path, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
        connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        connection.pragma_update(None, "query_only", true)?;
        Ok(connection)
    }
}

/// What can be seen of the till's files without reading them whole.
#[derive(PartialEq)]
struct State {
    database: Stamp,
    journal: Option<Stamp>,
    wal: Option<Stamp>,
    wal_index: Option<Stamp>,
    /// Whether the database file may have a part of a transaction. With `journal_mode = MEMORY` only the lock shows that.
    is_being_written: bool,
    /// Whether the next commit is certain to change the state. Within one tick of a write, it may keep the modification time.
    is_settled: bool,
}

impl State {
    fn read(live: &Path) -> io::Result<Self> {
        let now = SystemTime::now();
        let beside =
            |suffix| open_if_present(&with_suffix(live, suffix))?.as_ref().map(Stamp::read).transpose();
        let file = File::open(live)?;
        let (database, journal, wal, wal_index) =
            (Stamp::read(&file)?, beside("-journal")?, beside("-wal")?, beside("-shm")?);
        let probe = Flock {
            start: EXCLUSIVE_LOCK_OFFSET,
            length: 1,
            pid: None,
            typ: FlockType::ReadLock,
            offset_type: FlockOffsetType::Set,
        };
        let is_being_written = wal.is_none() && fcntl_getlk(&file, &probe)?.is_some();
        let is_settled = database.is_settled(now)
            && (wal_index.is_some() || wal.as_ref().is_none_or(|wal| wal.is_settled(now)));
        Ok(Self { database, journal, wal, wal_index, is_being_written, is_settled })
    }

    /// Whether the states differ only by frames that were appended to the WAL.
    fn has_same_base(&self, other: &Self) -> bool {
        (&self.database, &self.journal, self.is_being_written)
            == (&other.database, &other.journal, other.is_being_written)
            && self.wal.as_ref().map(|wal| &wal.header) == other.wal.as_ref().map(|wal| &wal.header)
    }
}

#[derive(PartialEq)]
struct Stamp {
    inode: u64,
    bytes: u64,
    modified: SystemTime,
    tick: Duration,
    header: Vec<u8>,
}

impl Stamp {
    fn read(file: &File) -> io::Result<Self> {
        let (metadata, mut header) = (file.metadata()?, Vec::new());
        file.take(HEADER_BYTES).read_to_end(&mut header)?;
        let tick = if metadata.mtime_nsec() == 0 { COARSE_TICK } else { FINE_TICK };
        Ok(Self {
            inode: metadata.ino(),
            bytes: metadata.len(),
            modified: metadata.modified()?,
            tick,
            header,
        })
    }

    fn is_settled(&self, now: SystemTime) -> bool {
        now.duration_since(self.modified).unwrap_or_else(|ahead| ahead.duration()) > self.tick
    }
}

/// Makes `to` equal to `from` by writing the chunks that differ, and returns whether any did.
fn mirror(from: &Path, to: &Path) -> io::Result<bool> {
    let Some(source) = open_if_present(from)? else { return remove(to) };
    let target = File::options().read(true).write(true).create(true).truncate(false).open(to)?;
    let (bytes, old_bytes) = (source.metadata()?.len(), target.metadata()?.len());
    let disk = rustix::fs::fstatvfs(&target)?;
    if bytes > old_bytes && disk.f_bavail.saturating_mul(disk.f_frsize) < bytes - old_bytes + RESERVED_BYTES {
        let needed_mib = (bytes - old_bytes + RESERVED_BYTES).div_ceil(1 << 20);
        return Err(io::Error::other(format!("{} needs {needed_mib} MiB of free disk space", to.display())));
    }
    target.set_len(bytes)?;
    let mut differs = bytes != old_bytes;
    let (mut wanted, mut found) = (vec![0; CHUNK_BYTES as usize], vec![0; CHUNK_BYTES as usize]);
    for offset in (0..bytes).step_by(CHUNK_BYTES as usize) {
        let length = CHUNK_BYTES.min(bytes - offset) as usize;
        let (wanted, found) = (&mut wanted[..length], &mut found[..length]);
        match source.read_exact_at(wanted, offset) {
            // The till has truncated the file.
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {
                return mirror(from, to).map(|_| true);
            }
            result => result?,
        }
        target.read_exact_at(found, offset)?;
        if wanted != found {
            target.write_all_at(wanted, offset)?;
            differs = true;
        }
    }
    Ok(differs)
}

fn open_if_present(path: &Path) -> io::Result<Option<File>> {
    match File::open(path) {
        Ok(file) => Ok(Some(file)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(io::Error::other(format!("{}: {error}", path.display()))),
    }
}

/// Returns whether the file existed.
fn remove(path: &Path) -> io::Result<bool> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        result => result.map(|()| true),
    }
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}
