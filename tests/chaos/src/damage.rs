//! Corrupts the files of a stopped node with bit flips, as a failing disk would.
//!
//! A flip never produces a zero byte. At the end of the log, that would look like a torn write rather than corruption.

use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

const ARCHIVE_INDEX: &str = "archive-index";

/// The files to corrupt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Damage {
    /// The middle of the log's last segment.
    LogMiddle,
    /// The last bytes of the log.
    LogTail,
    /// One of the two copies of the vote.
    OneVote,
    /// Both copies of the vote.
    BothVotes,
    /// The newest snapshot.
    Snapshot,
    /// The ledger's segments, or its sled database.
    Ledger,
    /// The archive's segments.
    Archive,
    /// Every file of the archive's index.
    ArchiveIndex,
}

impl Damage {
    /// All kinds of corruption.
    pub const ALL: [Self; 8] = [
        Self::LogMiddle,
        Self::LogTail,
        Self::OneVote,
        Self::BothVotes,
        Self::Snapshot,
        Self::Ledger,
        Self::Archive,
        Self::ArchiveIndex,
    ];

    /// The message that the node must log at start-up. There is none if a redundant copy covers the damage, or for the ledger, the
    /// archive and its index, whose corruption is detected on read.
    #[must_use]
    pub const fn expected_log_message(self) -> Option<&'static str> {
        match self {
            Self::LogMiddle | Self::LogTail => Some("the log is damaged"),
            Self::OneVote | Self::Ledger | Self::Archive | Self::ArchiveIndex => None,
            Self::BothVotes => Some("the vote is damaged"),
            Self::Snapshot => Some("a snapshot is damaged"),
        }
    }
}

/// Chooses the offsets of the bytes to corrupt, given a file's contents.
type ChooseOffsets = fn(&[u8]) -> Vec<usize>;

/// The contents of a file before it was corrupted.
pub struct Backup {
    path: PathBuf,
    bytes: Vec<u8>,
}

impl Backup {
    /// Restores the original contents.
    ///
    /// # Errors
    /// Fails if the file cannot be written.
    pub fn restore(&self) -> io::Result<()> {
        write_durably(&self.path, &self.bytes)
    }
}

/// Corrupts a node's files and returns their backups. The result is empty if the node has no such file.
///
/// # Errors
/// Fails if a file cannot be read or written.
pub fn corrupt(dir: &Path, damage: Damage) -> io::Result<Vec<Backup>> {
    let newest = |prefix: &str| Ok::<_, io::Error>(files(dir, prefix)?.into_iter().next_back());
    let (paths, place): (Vec<PathBuf>, ChooseOffsets) = match damage {
        Damage::LogMiddle => (newest("log-")?.into_iter().collect(), middle),
        Damage::LogTail => (newest("log-")?.into_iter().collect(), tail),
        Damage::OneVote => (vec![dir.join("vote-a")], middle),
        Damage::BothVotes => (vec![dir.join("vote-a"), dir.join("vote-b")], middle),
        Damage::Snapshot => (newest("snapshot-")?.into_iter().collect(), middle),
        Damage::Ledger if has_sled_ledger(dir) => (vec![dir.join("ledger/db")], everywhere),
        Damage::Ledger => (segments(&dir.join("ledger"))?, everywhere),
        Damage::Archive => (segments(&dir.join("archive"))?, everywhere),
        Damage::ArchiveIndex => (files_under(&dir.join(ARCHIVE_INDEX))?, everywhere),
    };
    let mut backups = Vec::new();
    for path in paths {
        let before = fs::read(&path)?;
        let offsets = place(&before);
        if offsets.is_empty() {
            continue;
        }
        let mut after = before.clone();
        for place in offsets {
            // Flips a bit without making the byte zero.
            after[place] ^= if after[place] == 0x40 { 0x02 } else { 0x40 };
        }
        write_durably(&path, &after)?;
        backups.push(Backup { path, bytes: before });
    }
    if damage == Damage::Archive && !backups.is_empty() && dir.join(ARCHIVE_INDEX).exists() {
        // Deleting the index makes the node read its whole archive, and so detect the corruption. Otherwise repeated faults could
        // corrupt every member's copy of a record unnoticed, which cannot be repaired.
        fs::remove_dir_all(dir.join(ARCHIVE_INDEX))?;
        fs::File::open(dir)?.sync_all()?;
    }
    Ok(backups)
}

/// Whether the node's ledger is still in the format of earlier releases.
#[must_use]
pub fn has_sled_ledger(dir: &Path) -> bool {
    dir.join("ledger/db").exists()
}

fn segments(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = files_under(&dir.join("segments"))?;
    found.retain(|path| path.extension().is_some_and(|extension| extension == "seg"));
    Ok(found)
}

/// Lists the files in a directory and its subdirectories. A missing directory has none.
fn files_under(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    if dir.exists() {
        for entry in fs::read_dir(dir)? {
            let path = entry?.path();
            found.extend(if path.is_dir() { files_under(&path)? } else { vec![path] });
        }
    }
    Ok(found)
}

/// Writes and fsyncs a file, so that a later power loss does not undo the write.
fn write_durably(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let mut file = fs::File::create(path)?;
    file.write_all(bytes)?;
    file.sync_all()
}

/// The files whose names have this prefix and no extension, sorted by name.
fn files(dir: &Path, prefix: &str) -> io::Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let name = entry.file_name();
        let is_whole = name.to_str().is_some_and(|name| name.starts_with(prefix) && !name.contains('.'));
        if is_whole && entry.file_type()?.is_file() {
            found.push(entry.path());
        }
    }
    found.sort();
    Ok(found)
}

/// The length of a file without its trailing zeros, which a segment may have from preallocation.
fn written(bytes: &[u8]) -> usize {
    bytes.iter().rposition(|&byte| byte != 0).map_or(0, |last| last + 1)
}

fn middle(bytes: &[u8]) -> Vec<usize> {
    let end = written(bytes);
    if end == 0 { Vec::new() } else { vec![end / 2] }
}

fn tail(bytes: &[u8]) -> Vec<usize> {
    written(bytes).checked_sub(12).into_iter().collect()
}

/// Seven offsets spread evenly over the file.
fn everywhere(bytes: &[u8]) -> Vec<usize> {
    let end = written(bytes);
    (1..8).map(|part| end / 8 * part).filter(|&place| place < end).collect()
}
