//! Detects low disk space before the disk is full. `run` spawns the monitor, and the write path checks its flag. While space is
//! low, a leader rejects writes that create something, but holds can still be confirmed and released. The flag clears when space
//! is freed.
//!
//! A disk that is actually full stops the node, because no write can be acknowledged. The reserved space is for the next
//! snapshot and for completing operations that have already begun.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_replica::Replica;
use parking_lot::Mutex;

/// How often disk usage is measured. The interval is too short for a node to fill the reserved space between two measurements.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Hysteresis that keeps the low-space flag from flapping: the flag clears only when free space is 25 % above its minimum and
/// usage is 10 % below its maximum.
const CLEAR_FREE_PERCENT: u64 = 125;
const CLEAR_USED_PERCENT: u64 = 90;

/// The disk space limits of a node.
#[derive(Debug, Clone)]
pub struct Quota {
    /// The node's data directory. Free space is measured on the file system that contains it.
    pub dir: PathBuf,
    /// Bytes that must stay free in addition to the space for the next snapshot; 0 disables the check.
    pub min_free_bytes: u64,
    /// Bytes that the log, snapshots, ledger and archive may use, or `None` for no limit.
    pub max_data_bytes: Option<u64>,
}

#[derive(Debug, Clone, Copy)]
struct DiskUsage {
    /// The size of the file system.
    total_bytes: u64,
    free_bytes: u64,
    /// The estimated size of the next snapshot, minus the part that is already written.
    snapshot_bytes: u64,
    used_bytes: u64,
}

/// How far a node is from running low on disk space, for the metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Headroom {
    /// Bytes that can be written before space is low or, without limits, before the disk is full.
    pub bytes: u64,
    /// The size of the file system, or the limit on data if that is smaller.
    pub capacity_bytes: u64,
}

/// The latest measurement of disk space. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Storage(Arc<Measured>);

#[derive(Debug, Default)]
struct Measured {
    is_low: AtomicBool,
    headroom: Mutex<Option<Headroom>>,
}

impl Storage {
    /// Whether disk space is so low that the leader rejects writes that create something, such as a new hold.
    #[must_use]
    pub fn is_low(&self) -> bool {
        self.0.is_low.load(Ordering::Relaxed)
    }

    /// The remaining space, or `None` until it has been measured.
    #[must_use]
    pub fn headroom(&self) -> Option<Headroom> {
        *self.0.headroom.lock()
    }

    /// Monitors disk usage until the replica stops. The replica uses the result to keep leadership on a member that has space.
    pub async fn watch(self, replica: Replica, quota: Quota) {
        loop {
            match measure(&replica, &quota) {
                Ok(space) => self.update(&quota, space),
                // Keep the previous state. If the disk does fill up, the failing write reports it.
                Err(error) => tracing::warn!(%error, "cannot determine the free disk space"),
            }
            replica.set_low_on_space(self.is_low());
            tokio::select! {
                () = tokio::time::sleep(POLL_INTERVAL) => {}
                _ = replica.stopped() => return,
            }
        }
    }

    fn update(&self, quota: &Quota, space: DiskUsage) {
        let DiskUsage { free_bytes, used_bytes, .. } = space;
        let (was_low, is_low) = (self.is_low(), quota.is_low(space, self.is_low()));
        self.0.is_low.store(is_low, Ordering::Relaxed);
        *self.0.headroom.lock() = Some(quota.headroom(space));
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
    let (status, archive) = (replica.status(), replica.archive_status());
    let history_bytes = status.ledger_size_bytes + archive.size_bytes + archive.index_size_bytes;
    Ok(DiskUsage {
        total_bytes: found.f_blocks.saturating_mul(found.f_frsize),
        free_bytes: found.f_bavail.saturating_mul(found.f_frsize),
        snapshot_bytes: status.snapshot_size_bytes.saturating_sub(partial_snapshot_bytes(&quota.dir)?),
        used_bytes: status.log_size_bytes + 2 * status.snapshot_size_bytes + history_bytes,
    })
}

/// The total size of the snapshot files in `dir` that are still being written, in bytes.
fn partial_snapshot_bytes(dir: &Path) -> std::io::Result<u64> {
    let mut bytes = 0;
    for file in std::fs::read_dir(dir)? {
        let file = file?;
        let name = file.file_name();
        let name = name.to_string_lossy();
        if name.starts_with("snapshot-") && name.ends_with(".partial") {
            // The snapshot may have been completed and renamed since the directory was listed.
            bytes += file.metadata().map_or(0, |found| found.len());
        }
    }
    Ok(bytes)
}

impl Quota {
    fn headroom(&self, space: DiskUsage) -> Headroom {
        let reserved = match self.min_free_bytes {
            0 => 0,
            least => least.saturating_add(space.snapshot_bytes),
        };
        let most = self.max_data_bytes.unwrap_or(u64::MAX);
        Headroom {
            bytes: space.free_bytes.saturating_sub(reserved).min(most.saturating_sub(space.used_bytes)),
            capacity_bytes: space.total_bytes.min(most),
        }
    }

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
        DiskUsage {
            total_bytes: 2000 * MIB,
            free_bytes: free * MIB,
            snapshot_bytes: snapshot * MIB,
            used_bytes: used * MIB,
        }
    }

    #[test]
    fn disk_space_is_reserved_for_the_next_snapshot() {
        let quota = quota(100, None);
        assert!(!quota.is_low(space(150, 50, 1000), false));
        assert!(quota.is_low(space(149, 50, 1000), false));
        assert!(!quota.is_low(space(100, 0, 1000), false));
    }

    #[test]
    fn headroom_is_the_distance_to_the_nearest_limit() {
        let headroom = |quota: Quota| {
            let Headroom { bytes, capacity_bytes } = quota.headroom(space(400, 50, 1000));
            (bytes / MIB, capacity_bytes / MIB)
        };
        assert_eq!(headroom(quota(0, None)), (400, 2000));
        assert_eq!(headroom(quota(100, None)), (250, 2000));
        assert_eq!(headroom(quota(100, Some(1100))), (100, 1100));
        assert_eq!(headroom(quota(500, Some(900))), (0, 900));
    }

    #[test]
    fn the_low_disk_state_clears_with_hysteresis() {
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
