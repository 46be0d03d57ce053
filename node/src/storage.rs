//! Notices that a disk runs out of room before it is full: then this node takes nothing new, but what is held can still be
//! sold and given back. It clears itself when there is room.
//!
//! A disk that is really full stops the node, since nothing can be acknowledged any more. What is left at the limit is for
//! the next snapshot, and for ending what has begun.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use holdfast_replica::Replica;

/// Between two looks. Nobody writes as much as is kept free in that time.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// There is room again when a quarter more than the limit is free, or a tenth less than the most is used: not to go to and
/// fro.
const CLEAR_FREE_PERCENT: u64 = 125;
const CLEAR_USED_PERCENT: u64 = 90;

/// How long handing over leadership may take.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

/// Between two times that leadership is handed over: where nobody has room it is not to go round and round.
const TRANSFER_INTERVAL: Duration = Duration::from_secs(300);

/// What a node may take.
#[derive(Debug, Clone)]
pub struct Quota {
    /// The data directory.
    pub dir: PathBuf,
    /// Bytes that must stay free beside room for a snapshot; 0 when it does not matter.
    pub min_free_bytes: u64,
    /// Bytes that log, snapshots and ledger may take; none when it does not matter.
    pub max_data_bytes: Option<u64>,
}

/// How it stands.
#[derive(Debug, Clone, Copy)]
struct DiskUsage {
    free_bytes: u64,
    /// What the next snapshot will take, as far as is known, beside what there is of it already.
    snapshot_bytes: u64,
    used_bytes: u64,
}

/// Whether there is room. Cheap to clone: a handle.
#[derive(Debug, Clone, Default)]
pub struct Storage(Arc<AtomicBool>);

impl Storage {
    /// Whether too little room is left for anything new.
    #[must_use]
    pub fn is_low(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    /// Looks for as long as the replica runs.
    pub async fn watch(self, replica: Replica, quota: Quota) {
        if quota.min_free_bytes == 0 && quota.max_data_bytes.is_none() {
            return;
        }
        let mut handed_over = None::<Instant>;
        loop {
            match measure(&replica, &quota) {
                Ok(space) => self.update(&quota, space),
                // It cannot be known now; the disk itself tells when it is full.
                Err(error) => tracing::warn!(%error, "cannot determine the free disk space"),
            }
            let is_time = handed_over.is_none_or(|at| at.elapsed() >= TRANSFER_INTERVAL);
            if self.is_low() && replica.leads() && is_time {
                handed_over = Some(Instant::now());
                // One of the others may have room.
                if let Err(error) = replica.transfer_leadership(None, TRANSFER_TIMEOUT).await {
                    tracing::warn!(%error, "leadership transfer failed");
                }
            }
            tokio::select! {
                () = tokio::time::sleep(POLL_INTERVAL) => {}
                _ = replica.stopped() => return,
            }
        }
    }

    fn update(&self, quota: &Quota, space: DiskUsage) {
        let DiskUsage { free_bytes, used_bytes, .. } = space;
        let (was_low, is_low) = (self.is_low(), quota.is_low(space, self.is_low()));
        self.0.store(is_low, Ordering::Relaxed);
        match (was_low, is_low) {
            (false, true) => tracing::error!(
                free_bytes,
                used_bytes,
                "disk space is low: writes that create something are rejected until space is freed"
            ),
            (true, false) => tracing::info!(free_bytes, used_bytes, "disk space has recovered"),
            _ => {}
        }
    }
}

fn measure(replica: &Replica, quota: &Quota) -> std::io::Result<DiskUsage> {
    let found = rustix::fs::statvfs(&quota.dir)?;
    let status = replica.status();
    Ok(DiskUsage {
        free_bytes: found.f_bavail.saturating_mul(found.f_frsize),
        snapshot_bytes: status.snapshot_size_bytes.saturating_sub(partial_snapshot_bytes(&quota.dir)?),
        used_bytes: status.log_size_bytes + 2 * status.snapshot_size_bytes + status.ledger_size_bytes,
    })
}

/// How much there is of a snapshot that is being written.
fn partial_snapshot_bytes(dir: &Path) -> std::io::Result<u64> {
    let mut bytes = 0;
    for file in std::fs::read_dir(dir)? {
        let file = file?;
        let name = file.file_name();
        let name = name.to_string_lossy();
        if name.starts_with("snapshot-") && name.ends_with(".partial") {
            // It may have got its name meanwhile.
            bytes += file.metadata().map_or(0, |found| found.len());
        }
    }
    Ok(bytes)
}

impl Quota {
    fn is_low(&self, space: DiskUsage, was_low: bool) -> bool {
        let percent = |bytes: u64, percent: u64| bytes / 100 * percent + bytes % 100 * percent / 100;
        let (free, used) = if was_low { (CLEAR_FREE_PERCENT, CLEAR_USED_PERCENT) } else { (100, 100) };
        let needed = self.min_free_bytes.saturating_add(space.snapshot_bytes);
        let is_full = self.min_free_bytes > 0 && space.free_bytes < percent(needed, free);
        let is_over = self.max_data_bytes.is_some_and(|most| space.used_bytes > percent(most, used));
        is_full || is_over
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIB: u64 = 1 << 20;

    fn quota(min_free: u64, max_data: Option<u64>) -> Quota {
        let max_data_bytes = max_data.map(|most| most * MIB);
        Quota { dir: PathBuf::new(), min_free_bytes: min_free * MIB, max_data_bytes }
    }

    fn space(free: u64, snapshot: u64, used: u64) -> DiskUsage {
        DiskUsage { free_bytes: free * MIB, snapshot_bytes: snapshot * MIB, used_bytes: used * MIB }
    }

    #[test]
    fn room_is_kept_for_the_next_snapshot() {
        let quota = quota(100, None);
        assert!(!quota.is_low(space(150, 50, 1000), false));
        assert!(quota.is_low(space(149, 50, 1000), false));
        assert!(!quota.is_low(space(100, 0, 1000), false));
    }

    #[test]
    fn it_takes_a_little_more_to_be_clear_again() {
        let free = quota(100, None);
        assert!(free.is_low(space(120, 0, 0), true));
        assert!(!free.is_low(space(125, 0, 0), true));
        let used = quota(0, Some(100));
        assert!(!used.is_low(space(0, 0, 100), false));
        assert!(used.is_low(space(0, 0, 101), false));
        assert!(used.is_low(space(0, 0, 91), true));
        assert!(!used.is_low(space(0, 0, 90), true));
    }
}
