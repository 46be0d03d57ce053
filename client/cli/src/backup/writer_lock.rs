//! One writer of backups at a place at a time. In a directory that is a lock, which ends with its process. A bucket knows no
//! locks: there the writer writes a small object anew again and again, and one that stays as it is was left behind.
//!
//! Two that begin in a bucket at the same moment may both go on. That costs room and no backup: names tell which of them
//! belong together.

use std::fs::{File, TryLockError};
use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use super::names::BackupName;
use super::repository::Repository;
use crate::failure::Failure;

/// The lock, or the object.
const NAME: &str = "in-use";
/// How often the object is written.
const RENEWAL_INTERVAL: Duration = Duration::from_secs(20);
/// After so long without a change its writer is gone.
const LEASE_TIMEOUT: Duration = Duration::from_secs(70);

/// While it is held nobody else writes backups there.
pub struct WriterLock {
    _lock: Option<File>,
    object: Option<(Repository, JoinHandle<()>)>,
}

/// What was seen last of another writer to a bucket, and since when it has been as it is.
#[derive(Default)]
pub struct LeaseObserver(Option<(Bytes, Instant)>);

impl LeaseObserver {
    /// Claims the place for one writer.
    pub async fn claim(&mut self, place: &Repository) -> Result<WriterLock, Failure> {
        if let Some(dir) = place.dir() {
            return lock(dir).map(|lock| WriterLock { _lock: Some(lock), object: None });
        }
        if let Some(seen) = place.read_object(NAME).await? {
            let (_, since) = match self.0.take() {
                Some((before, since)) if before == seen => self.0.insert((before, since)),
                _ => self.0.insert((seen, Instant::now())),
            };
            if since.elapsed() < LEASE_TIMEOUT {
                return Err(place.failed(&"another process is writing backups to this destination"));
            }
        }
        let sign = || Some(fastrand::u64(..).to_string());
        place.set_object(NAME, sign()).await?;
        let renewed = place.clone();
        let renewing = tokio::spawn(async move {
            loop {
                sleep(RENEWAL_INTERVAL).await;
                // The writer itself notices when the store is gone for long.
                let _ = renewed.set_object(NAME, sign()).await;
            }
        });
        Ok(WriterLock { _lock: None, object: Some((place.clone(), renewing)) })
    }
}

impl WriterLock {
    /// Lets the next one in at once.
    pub async fn release(self) {
        if let Some((place, renewing)) = self.object {
            renewing.abort();
            // Otherwise the next one waits until it is known to be left behind.
            let _ = place.set_object(NAME, None).await;
        }
    }
}

/// Locks a directory, and removes what was being written there when a process was killed.
fn lock(dir: &Path) -> Result<File, Failure> {
    let path = dir.join(NAME);
    let failed = |error: std::io::Error| Failure::file(&path, &error);
    let file = File::create(&path).map_err(failed)?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => {
            return Err(Failure::file(dir, &"another process is writing backups to this destination"));
        }
        Err(TryLockError::Error(error)) => return Err(failed(error)),
    }
    for entry in std::fs::read_dir(dir).map_err(failed)? {
        let entry = entry.map_err(failed)?;
        let name = entry.file_name();
        if name.to_string_lossy().split_once('#').is_some_and(|(name, _)| BackupName::parse(name).is_some()) {
            std::fs::remove_file(entry.path()).map_err(failed)?;
        }
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_has_one_writer_who_clears_up_after_one_that_was_killed() {
        let dir = tempfile::tempdir().unwrap();
        let whole = "000001_2026-11-24T130500Z_full_7";
        for name in [whole, "000002_2026-11-24T130500Z_7_9#1", "mine#1"] {
            File::create(dir.path().join(name)).unwrap();
        }
        let held = lock(dir.path()).ok().unwrap();
        assert!(lock(dir.path()).err().unwrap().text().contains("another process"));
        drop(held);
        assert!(lock(dir.path()).is_ok());
        let left = std::fs::read_dir(dir.path()).unwrap().map(|entry| entry.unwrap().file_name());
        let mut left: Vec<_> = left.collect();
        left.sort();
        assert_eq!(left, [whole, NAME, "mine#1"]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_bucket_has_one_writer_until_that_is_gone() {
        let (place, mut others) = (Repository::in_memory(), LeaseObserver::default());
        let first = LeaseObserver::default().claim(&place).await.ok().unwrap();
        for _ in 0..10 {
            assert!(others.claim(&place).await.err().unwrap().text().contains("another process"));
            sleep(LEASE_TIMEOUT / 2).await;
        }
        first.release().await;
        let second = others.claim(&place).await.ok().unwrap();
        // It is killed.
        second.object.unwrap().1.abort();
        let mut third = LeaseObserver::default();
        assert!(third.claim(&place).await.is_err());
        sleep(LEASE_TIMEOUT).await;
        assert!(third.claim(&place).await.is_ok());
    }
}
