//! Background tasks that reclaim disk space: log compaction, deletion of trimmed blocks, and the migration of the ledger out of sled.

use std::sync::Arc;
use std::time::Duration;

use holdfast_model::{ARCHIVE_VERSION, Inventory};
use openraft::AsyncRuntime;

use super::RaftNode;
use crate::host::disk::Disk as _;
use crate::host::{Host, Moment};
use crate::types::LedgerError;

/// How often an idle task checks for work.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// The pause after a failed deletion or migration, which most likely lacked disk space.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);

/// A member that is restarted before every regular snapshot still compacts its log once that is this many times the usual growth.
const MAX_DEFERRED_LOGS: u64 = 4;

/// About how fast a busy member writes and checks a snapshot.
const SNAPSHOT_BYTES_PER_MS: u64 = 20_000;

/// Whether to begin a snapshot that has been due for `waited`, because the log exceeds `limit_bytes`. All members reach that limit at
/// the same entry, and would slow the whole quorum at once. Each therefore leaves time for the `earlier_members`, unless the log doubles.
fn is_snapshot_turn(log_bytes: u64, limit_bytes: u64, earlier_members: usize, waited: Duration) -> bool {
    let turn = Duration::from_millis(limit_bytes / SNAPSHOT_BYTES_PER_MS * earlier_members as u64);
    waited >= turn || log_bytes / 2 > limit_bytes
}

/// Runs log compaction. Takes a snapshot once the log written since the last one is larger than both that snapshot and
/// `min_log_bytes`, and purges the log up to the older of the two retained snapshots.
pub async fn compaction_loop<H: Host>(node: Arc<RaftNode<H>>, min_log_bytes: u64) {
    let mut due_since = Moment::<H>::now();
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
        let log_bytes = node.state.log_bytes_since_snapshot();
        let earlier_members =
            node.state.look(|at| at.membership.peers.range(..node.peers.me().member.id).count());
        // A mass expiry leaves little CPU time, and changes the pages that a snapshot would share.
        let allowed_bytes = if node.state.is_sweeping() { outgrown.saturating_mul(2) } else { outgrown };
        if log_bytes <= allowed_bytes {
            due_since = Moment::now();
        } else if is_snapshot_turn(log_bytes, outgrown, earlier_members, due_since.elapsed())
            && node.raft.trigger().snapshot().await.is_err()
        {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn members_begin_their_snapshots_in_turn_unless_the_log_doubles() {
        let begun = |log_mib: u64, seconds| {
            [0, 1, 2].map(|earlier| {
                is_snapshot_turn(log_mib << 20, 64 << 20, earlier, Duration::from_secs(seconds))
            })
        };
        assert_eq!(begun(65, 0), [true, false, false]);
        assert_eq!(begun(70, 4), [true, true, false]);
        assert_eq!(begun(75, 7), [true; 3]);
        assert_eq!(begun(129, 0), [true; 3]);
    }
}
