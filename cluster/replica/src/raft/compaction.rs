//! Background tasks that reclaim disk space: log compaction, deletion of trimmed blocks, and the migration of the ledger out of sled.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{ARCHIVE_VERSION, Inventory};
use openraft::AsyncRuntime;

use super::RaftNode;
use crate::host::Host;
use crate::host::disk::Disk as _;
use crate::types::LedgerError;

/// How often an idle task checks for work.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The pause after a failed deletion or migration, which most likely lacked disk space.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);

/// A member that is restarted before every regular snapshot still compacts its log once that is this many times the usual growth.
const MAX_DEFERRED_LOGS: u64 = 4;

/// Runs log compaction. Takes a snapshot when the log written since the last one is larger than both that snapshot and
/// `min_log_bytes`, and purges the log up to the older of the two retained snapshots.
pub async fn compaction_loop<H: Host>(node: Arc<RaftNode<H>>, min_log_bytes: u64) {
    while node.stop.reason().is_none() {
        H::Runtime::sleep(POLL_INTERVAL).await;
        if node.state.is_shutting_down.load(std::sync::atomic::Ordering::Relaxed) {
            continue;
        }
        node.service.drop_stale_incoming().await;
        let newest = node.files.snapshots.newest();
        // A snapshot that failed its check is repeated no sooner than one that passed.
        let failed_bytes = node.files.snapshots.failed_check().map_or(0, |failure| failure.size_bytes);
        let outgrown = newest.map_or(0, |file| file.size_bytes).max(failed_bytes).max(min_log_bytes);
        if node.state.log_bytes_since_snapshot() > outgrown && node.raft.trigger().snapshot().await.is_err() {
            return;
        }
        let floor = node.files.snapshots.purge_floor().filter(|_| {
            !node.files.snapshots.is_purge_deferred()
                || node.files.log.size_bytes() / MAX_DEFERRED_LOGS > outgrown
        });
        if let Some(floor) = floor.filter(|floor| Some(*floor) > node.files.log.last_purged())
            && node.raft.trigger().purge_log(floor.index).await.is_err()
        {
            return;
        }
    }
}

/// Deletes trimmed ledger and archive blocks from disk.
pub async fn drop_trimmed<H: Host>(node: Arc<RaftNode<H>>) {
    while node.stop.reason().is_none() {
        let state = node.state.clone();
        let step = move || Ok::<_, LedgerError>(state.ledger.drop_trimmed()? | state.archive.drop_trimmed()?);
        match node.files.disk.run(step).await {
            Ok(true) => {}
            Ok(false) => H::Runtime::sleep(POLL_INTERVAL).await,
            Err(error) => {
                tracing::warn!(%error, "cannot delete trimmed blocks; retrying later");
                H::Runtime::sleep(RETRY_INTERVAL).await;
            }
        }
    }
}

/// Moves a ledger that an earlier release wrote into segment files, once the model version rules out a downgrade.
pub async fn migrate_ledger<H: Host>(node: Arc<RaftNode<H>>) {
    while node.stop.reason().is_none() {
        if node.read(Inventory::model_version) < ARCHIVE_VERSION {
            H::Runtime::sleep(POLL_INTERVAL).await;
            continue;
        }
        let ledger = node.state.ledger.clone();
        match node.files.disk.run(move || ledger.migrate()).await {
            Ok(true) => {}
            Ok(false) => return,
            Err(error) => {
                tracing::warn!(%error, "cannot move the ledger into segment files; retrying later");
                H::Runtime::sleep(RETRY_INTERVAL).await;
            }
        }
    }
}
