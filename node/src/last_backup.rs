//! Remembers when a backup, and when a full one, was last completed from this node, for the backup routes and the metrics.
//!
//! The times are kept in the data directory, so they survive restarts. They are not replicated: each node knows only of the
//! backups that it served, and alerts take the maximum across nodes.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::SystemTime;

use parking_lot::Mutex;

/// Each file holds one line: the cluster ID and the Unix time in seconds.
const ANY_FILE: &str = "last-backup";
const FULL_FILE: &str = "last-full-backup";

/// The times of the last completed backups. The default value has no files and forgets them on restart.
#[derive(Debug, Default)]
pub struct LastBackup {
    any: Completion,
    full: Completion,
    /// Whether the latest download was a complete full backup that its client has not confirmed yet.
    is_full_unconfirmed: AtomicBool,
}

impl LastBackup {
    /// Reads the times from the data directory `dir`. A missing or corrupt file counts as no backup.
    pub fn open(dir: &Path) -> Self {
        let [any, full] = [ANY_FILE, FULL_FILE].map(|file| Completion::open(dir.join(file)));
        Self { any, full, is_full_unconfirmed: AtomicBool::new(false) }
    }

    /// The Unix time in seconds of the last completed backup of `cluster`, or 0 if there was none.
    pub fn unix_seconds(&self, cluster: &str) -> u64 {
        self.any.unix_seconds(cluster)
    }

    /// Like [`Self::unix_seconds`], for full backups alone.
    pub fn full_unix_seconds(&self, cluster: &str) -> u64 {
        self.full.unix_seconds(cluster)
    }

    /// Notes that a download has ended and that its client will confirm it. A confirmation does not name its backup, so it is
    /// taken to mean the latest one.
    pub fn await_confirmation(&self, is_full: bool) {
        self.is_full_unconfirmed.store(is_full, Ordering::Relaxed);
    }

    /// Takes a confirmation, and returns whether it is that of a full backup.
    pub fn take_confirmation(&self) -> bool {
        self.is_full_unconfirmed.swap(false, Ordering::Relaxed)
    }

    /// Records that a backup of `cluster` was completed just now. Does blocking I/O. A failure to save the time is only logged,
    /// because the backup itself is intact.
    pub fn record(&self, cluster: &str, is_full: bool) {
        self.any.record(cluster);
        if is_full {
            self.full.record(cluster);
        }
    }
}

/// When one kind of backup was last completed.
#[derive(Debug, Default)]
struct Completion {
    /// The lock serializes writes. It is separate from `latest`, so that a scrape never waits for the disk.
    file: Mutex<Option<PathBuf>>,
    /// The cluster that was backed up, and when. `recover` starts a new cluster in the same directory, which has no backup yet.
    latest: Mutex<Option<(String, u64)>>,
}

impl Completion {
    fn open(path: PathBuf) -> Self {
        let latest = fs::read_to_string(&path).ok().and_then(|line| parse(&line));
        Self { file: Mutex::new(Some(path)), latest: Mutex::new(latest) }
    }

    fn unix_seconds(&self, cluster: &str) -> u64 {
        self.latest.lock().as_ref().filter(|(id, _)| id == cluster).map_or(0, |(_, seconds)| *seconds)
    }

    fn record(&self, cluster: &str) {
        let file = self.file.lock();
        let seconds = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        *self.latest.lock() = Some((cluster.to_owned(), seconds));
        if let Some(path) = file.as_deref()
            && let Err(error) = replace(path, &format!("{cluster} {seconds}\n"))
        {
            tracing::warn!(%error, path = %path.display(), "cannot save the time of the last backup");
        }
    }
}

fn parse(line: &str) -> Option<(String, u64)> {
    let (cluster, seconds) = line.strip_suffix('\n')?.split_once(' ')?;
    Some((cluster.to_owned(), seconds.parse().ok()?))
}

/// Replaces the file atomically. A power failure may leave the previous content, which only makes a backup or a report look older.
pub fn replace(path: &Path, line: &str) -> io::Result<()> {
    let temporary = path.with_extension("new");
    let mut file = File::create(&temporary)?;
    file.write_all(line.as_bytes())?;
    file.sync_all()?;
    fs::rename(&temporary, path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_survives_a_restart_but_not_a_new_cluster_or_corruption() {
        let dir = tempfile::tempdir().unwrap();
        let last = LastBackup::open(dir.path());
        assert_eq!(last.unix_seconds("a"), 0);
        last.record("a", false);
        assert!(last.unix_seconds("a") > 0);
        assert_eq!(last.full_unix_seconds("a"), 0);
        last.record("a", true);
        assert!(LastBackup::open(dir.path()).full_unix_seconds("a") > 0);
        let reopened = LastBackup::open(dir.path());
        assert_eq!((reopened.unix_seconds("a"), reopened.unix_seconds("b")), (last.unix_seconds("a"), 0));
        fs::write(dir.path().join(ANY_FILE), "a 17").unwrap();
        assert_eq!(LastBackup::open(dir.path()).unix_seconds("a"), 0);
    }
}
