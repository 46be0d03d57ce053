//! Interrupts a snapshot transfer between members at each chunk in turn. The transfer must restart, the follower must catch up from
//! the snapshot, and no partial file may remain.

use std::time::Duration;

use holdfast_model::Seq;
use holdfast_replica::{AdminError, Replica};
use tokio::time::sleep;

use super::member::corrupt_newest_snapshot;
use super::partial_files;
use super::wired::{
    Cluster, Fault, LONG_TIMEOUT, NetworkState, TIMING, WiredHost, member, run_in_virtual_time, wait_until,
};

/// The number of stock rows, chosen so that a snapshot is sent in several chunks.
const ROWS: u64 = 30_000;

/// Starts a three-member cluster with [`ROWS`] stock rows.
async fn filled() -> Cluster {
    let mut cluster = Cluster::start(&Default::default(), 0, NetworkState::default()).await;
    cluster.write(ROWS).await;
    cluster
}

impl Cluster {
    /// Partitions a follower until the other members have purged the entries that it needs, and returns its index.
    pub async fn leave_one_behind(&mut self) -> usize {
        let leader = self.leader().await;
        let behind = (leader + 1) % 3;
        self.network().partitioned.insert(member(behind as u64 + 1).peer);
        let others: Vec<Replica<WiredHost>> =
            (0..3).filter(|&index| index != behind).map(|index| self.members[index].clone()).collect();
        for _ in 0..2 {
            self.write(1).await;
            for other in &others {
                wait_until("the other members have applied the write", || other.applied_seq().0 == self.rows)
                    .await;
                other.snapshot(LONG_TIMEOUT).await.unwrap();
            }
        }
        let last = self.members[behind].status().last_log_index;
        wait_until("the other members have purged their logs", || {
            others.iter().all(|other| other.status().purged_index > last)
        })
        .await;
        behind
    }

    /// Reconnects the follower, and injects `fault` into `times` messages on the bulk channel (snapshots and ledger blocks), starting
    /// with message number `from`.
    fn reconnect(&self, behind: usize, from: u64, fault: Fault, times: u64) {
        let mut network = self.network();
        network.bulk_messages = 0;
        network.fault = Some((from.., fault, times));
        network.partitioned.remove(&member(behind as u64 + 1).peer);
    }

    /// Asserts that the follower catches up from a snapshot, refills its ledger and keeps no partial file.
    async fn assert_catches_up(&self, behind: usize) {
        let member = &self.members[behind];
        wait_until("the follower has caught up", || member.applied_seq().0 == self.rows).await;
        let leader = &self.members[self.leader().await];
        assert!(
            member.status().snapshot_index >= leader.status().purged_index,
            "the follower was not sent a snapshot"
        );
        assert_eq!(member.status().digest, leader.status().digest);
        assert_eq!(partial_files(&self.disks[behind]), [""; 0]);
        wait_until("the follower's ledger is complete", || {
            member.movements(Seq(0), usize::MAX).is_ok_and(|records| records.len() as u64 == self.rows)
        })
        .await;
    }
}

/// Returns the number of chunks in which the member at index `of` sends its latest snapshot.
fn parts(cluster: &Cluster, of: usize) -> u64 {
    cluster.members[of].status().snapshot_size_bytes.div_ceil(1 << 20)
}

/// For each snapshot chunk in turn, injects `fault` into that chunk's message and into the first message of the retry.
fn interrupt_every_part(fault: Fault) {
    run_in_virtual_time(async {
        let mut cluster = filled().await;
        let mut at = 1;
        loop {
            let behind = cluster.leave_one_behind().await;
            let parts = parts(&cluster, cluster.leader().await);
            assert!(parts > 2, "{parts} parts");
            cluster.reconnect(behind, at, fault, 2);
            cluster.assert_catches_up(behind).await;
            // If only the response to the last chunk is lost, the follower has the whole snapshot and needs no retry.
            let is_complete = matches!(fault, Fault::DropResponse) && at == parts;
            let was_retried = cluster.network().bulk_messages >= at + parts;
            assert!(was_retried || is_complete, "{fault:?} at {at} of {parts}: the transfer was not retried");
            if at == parts {
                break;
            }
            at += 1;
        }
    });
}

#[test]
fn a_snapshot_transfer_restarts_after_any_request_fails() {
    interrupt_every_part(Fault::DropRequest);
}

#[test]
fn a_snapshot_transfer_restarts_after_any_response_is_lost() {
    interrupt_every_part(Fault::DropResponse);
}

#[test]
fn a_snapshot_transfer_restarts_after_any_request_times_out() {
    interrupt_every_part(Fault::Timeout);
}

#[test]
fn the_next_leader_sends_the_snapshot_if_the_sender_is_partitioned() {
    run_in_virtual_time(async {
        let mut cluster = filled().await;
        for at in 1..=3 {
            let behind = cluster.leave_one_behind().await;
            let sender = cluster.leader().await;
            cluster.reconnect(behind, at, Fault::PartitionSender, 1);
            wait_until("the sender is partitioned", || cluster.is_partitioned(sender)).await;
            cluster.write(1).await;
            assert_ne!(cluster.leader().await, sender);
            cluster.assert_catches_up(behind).await;
            cluster.network().partitioned.clear();
            let sender = cluster.members[sender].clone();
            wait_until("the former leader has caught up", || sender.applied_seq().0 == cluster.rows).await;
        }
    });
}

#[test]
fn a_member_cannot_be_removed_while_a_peer_may_need_its_ledger() {
    run_in_virtual_time(async {
        let mut cluster = filled().await;
        let behind = cluster.leave_one_behind().await;
        // The whole snapshot arrives, but every ledger fetch after it fails.
        let parts = parts(&cluster, cluster.leader().await);
        cluster.reconnect(behind, parts + 1, Fault::DropRequest, u64::MAX);
        wait_until("the follower has caught up", || cluster.members[behind].applied_seq().0 == cluster.rows)
            .await;
        let leader = cluster.leader().await;
        let other = member((3 - behind - leader) as u64 + 1).id;
        let error = cluster.members[leader].remove_member(other, LONG_TIMEOUT).await.unwrap_err();
        assert!(matches!(error, AdminError::LedgerNeeded(_)), "{error}");
        cluster.network().fault = None;
        cluster.assert_catches_up(behind).await;
        cluster.members[leader].remove_member(other, LONG_TIMEOUT).await.unwrap();
    });
}

#[test]
fn the_older_snapshot_is_sent_if_the_newest_is_corrupt() {
    run_in_virtual_time(async {
        let mut cluster = filled().await;
        let behind = cluster.leave_one_behind().await;
        let sender = cluster.leader().await;
        corrupt_newest_snapshot(&cluster.disks[sender]);
        cluster.reconnect(behind, 1, Fault::DropRequest, 0);
        cluster.assert_catches_up(behind).await;
        assert_eq!(cluster.leader().await, sender);
    });
}

#[test]
fn a_stalled_snapshot_transfer_times_out_and_frees_its_disk_space() {
    run_in_virtual_time(async {
        let mut cluster = filled().await;
        let behind = cluster.leave_one_behind().await;
        cluster.reconnect(behind, 2, Fault::Timeout, u64::MAX);
        let disk = cluster.disks[behind].clone();
        wait_until("the first part has arrived", || !partial_files(&disk).is_empty()).await;
        sleep(TIMING.bulk_timeout()).await;
        assert_eq!(
            partial_files(&disk).len(),
            1,
            "the partial file is kept while the sender may still retry"
        );
        sleep(TIMING.snapshot_part_timeout() - TIMING.bulk_timeout() + Duration::from_secs(1)).await;
        assert_eq!(partial_files(&disk), [""; 0]);
        cluster.reconnect(behind, 1, Fault::Timeout, 0);
        cluster.assert_catches_up(behind).await;
    });
}
