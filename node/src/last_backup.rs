//! Remembers when a backup from this node was last completed, for the backup routes and the metrics.
//!
//! The time is kept in a file in the data directory, so it survives restarts. It is not replicated: each node knows only of the
//! backups that it served, and alerts take the maximum across nodes.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use parking_lot::Mutex;

/// The file holds one line: the cluster ID and the Unix time in seconds.
const FILE: &str = "last-backup";

/// The time of the last completed backup. The default value has no file and forgets it on restart.
#[derive(Debug, Default)]
pub struct LastBackup {
    /// The lock serializes writes. It is separate from `latest`, so that a scrape never waits for the disk.
    file: Mutex<Option<PathBuf>>,
    /// The cluster that was backed up, and when. `recover` starts a new cluster in the same directory, which has no backup yet.
    latest: Mutex<Option<(String, u64)>>,
}

impl LastBackup {
    /// Reads the time from the data directory `dir`. A missing or corrupt file counts as no backup.
    pub fn open(dir: &Path) -> Self {
        let path = dir.join(FILE);
        let latest = fs::read_to_string(&path).ok().and_then(|line| parse(&line));
        Self { file: Mutex::new(Some(path)), latest: Mutex::new(latest) }
    }

    /// The Unix time in seconds of the last completed backup of `cluster`, or 0 if there was none.
    pub fn unix_seconds(&self, cluster: &str) -> u64 {
        self.latest.lock().as_ref().filter(|(id, _)| id == cluster).map_or(0, |(_, seconds)| *seconds)
    }

    /// Records that a backup of `cluster` was completed just now. Does blocking I/O. A failure to save the time is only logged,
    /// because the backup itself is intact.
    pub fn record(&self, cluster: &str) {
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

/// Replaces the file atomically. A power failure may leave the previous time, which only makes the backup look older.
fn replace(path: &Path, line: &str) -> io::Result<()> {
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
        last.record("a");
        assert!(last.unix_seconds("a") > 0);
        let reopened = LastBackup::open(dir.path());
        assert_eq!((reopened.unix_seconds("a"), reopened.unix_seconds("b")), (last.unix_seconds("a"), 0));
        fs::write(dir.path().join(FILE), "a 17").unwrap();
        assert_eq!(LastBackup::open(dir.path()).unix_seconds("a"), 0);
    }
}
