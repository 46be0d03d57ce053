//! Tests that a retry with an archived ID stays idempotent across restarts, lost files, snapshot installation and leader changes.

use std::time::Duration;

use holdfast_model::{Seq, Setting};
use holdfast_replica::backup::BackupError;
use holdfast_replica::transport::message::{PeerRequest, PeerResponse, Refused};
use holdfast_replica::{ArchiveError, SubmitError};

use super::archiving::{
    Stopped, TIMEOUT, configure, has_hold, line, release, reserve, reserve_lines, submit,
};
use super::wired::{Cluster, Interceptor, NetworkState, member, run_in_virtual_time, wait_until};

/// The number of a hold (a stock reservation) that no test creates beforehand, so its ID is not in the archive.
const NEW: u64 = 1_000_000;

#[test]
fn a_retry_is_recognised_after_a_restart_with_or_without_the_index() {
    let stopped = Stopped::new();
    stopped.delete("archive-index-1");
    run_in_virtual_time(async {
        let cluster = stopped.start(NetworkState::default()).await;
        for id in 1..=3 {
            cluster.leader_replica().await.transfer_leadership(Some(id), TIMEOUT).await.unwrap();
            wait_until("the target member is the leader", || {
                cluster.members.iter().all(|one| one.leads() == (one.me().id == id))
            })
            .await;
            cluster.assert_remembers(id).await;
            cluster.assert_remembers(Stopped::IN_SNAPSHOT + id).await;
        }
        let before = cluster.leader_replica().await.applied_seq();
        assert_eq!(cluster.apply(vec![reserve(NEW)]).await, before.next());
    });
}

#[test]
fn a_member_that_installs_a_snapshot_fetches_the_archive() {
    run_in_virtual_time(async {
        let mut cluster = Cluster::archiving().await;
        let behind = (cluster.leader().await + 1) % 3;
        cluster.network().partitioned.insert(member(behind as u64 + 1).peer);
        cluster.archive_holds(1..=300).await;
        // `leave_one_behind` assumes that `cluster.rows` equals the number of ledger records.
        cluster.rows = cluster.leader_replica().await.applied_seq().0;
        assert_eq!(cluster.leave_one_behind().await, behind);
        assert_eq!(cluster.members[behind].archive_status().bounds.last, Seq(0));

        cluster.network().partitioned.clear();
        let member = &cluster.members[behind];
        wait_until("the member has fetched and indexed the archive", || {
            member.archive_status().indexed == Seq(300)
        })
        .await;
        assert!(member.status().snapshot_index > 0);
        assert_eq!(member.archive_status().gap, None);
        cluster.assert_remembers(1).await;
        cluster.assert_remembers(300).await;
    });
}

#[test]
fn a_leader_with_an_archive_gap_refuses_unknown_ids_and_backups_and_transfers_leadership() {
    let stopped = Stopped::new();
    stopped.delete("archive-1");
    stopped.delete("archive-index-1");
    let refuse_blocks: Interceptor = Box::new(|_, envelope| {
        let refusal = PeerResponse::Refused(Refused::Invalid("withheld".to_owned()));
        matches!(envelope.ask, PeerRequest::ArchiveBlocks { .. }).then_some((Duration::ZERO, refusal))
    });
    run_in_virtual_time(async {
        let cluster =
            stopped.start(NetworkState { interceptor: Some(refuse_blocks), ..NetworkState::default() }).await;
        let incomplete = &cluster.members[0];
        cluster.leader_replica().await.transfer_leadership(Some(1), TIMEOUT).await.unwrap();
        wait_until("the target member is the leader", || incomplete.leads()).await;
        let refused = submit(incomplete, vec![reserve(1)], Duration::from_millis(300)).await;
        assert!(matches!(refused, Err(SubmitError::Archive(ArchiveError::CatchingUp { .. }))), "{refused:?}");
        assert!(matches!(incomplete.backup(None), Err(BackupError::Archive(_))));

        wait_until("the member has transferred leadership", || !incomplete.leads()).await;
        cluster.leader_replica().await.read_barrier(TIMEOUT).await.unwrap();
        let before = cluster.leader_replica().await.applied_seq();
        assert_eq!(before, Seq(2 + 2 * (Stopped::IN_SNAPSHOT + 10)));
        assert_eq!(cluster.apply(vec![reserve(1)]).await, before);
        assert_eq!(incomplete.archive_status().lost, None);

        cluster.network().interceptor = None;
        cluster.assert_remembers(2).await;
        assert!(incomplete.backup(None).is_ok());
    });
}

#[test]
fn records_that_no_member_has_block_new_ids_until_their_loss_is_accepted() {
    let stopped = Stopped::new();
    run_in_virtual_time(async {
        let cluster = stopped.start_after_loss().await;
        let (first, last) = (Seq(1), Seq(Stopped::IN_SNAPSHOT));
        let lost = ArchiveError::Lost { first, last };
        let refused = submit(cluster.leader_replica().await, vec![reserve(NEW)], TIMEOUT).await;
        assert!(matches!(&refused, Err(SubmitError::Archive(error)) if *error == lost), "{refused:?}");
        assert!(matches!(cluster.members[0].backup(None), Err(BackupError::Archive(error)) if error == lost));

        let follower = &cluster.members[(cluster.leader().await + 1) % 3];
        assert_eq!(follower.accept_archive_loss().await, Ok(Some((first, last))));
        wait_until("every member has accepted the loss", || {
            cluster.members.iter().all(|one| one.archive_status().gap.is_none())
        })
        .await;
        let before = cluster.leader_replica().await.applied_seq();
        assert_eq!(cluster.apply(vec![reserve(NEW), release(NEW)]).await, Seq(before.0 + 2));
        cluster.assert_remembers(Stopped::IN_SNAPSHOT + 1).await;
        assert!(!has_hold(follower, 1).await);
    });
}

#[test]
fn a_batch_that_loads_too_many_archived_bytes_is_refused_and_a_smaller_one_is_applied() {
    run_in_virtual_time(async {
        let mut cluster = Cluster::archiving().await;
        cluster.write(1000).await;
        cluster.apply(vec![configure(Setting::MaxHoldLines, 1000)]).await;
        cluster.apply(vec![reserve_lines(1, (1..=1000).map(line).collect()), release(1)]).await;
        cluster.drain_memory().await;

        let leader = cluster.leader_replica().await;
        let before = leader.applied_seq();
        let batch = std::iter::once(reserve(NEW)).chain(vec![release(1); 9000]).collect();
        let refused = submit(leader, batch, TIMEOUT).await.map(|submitted| submitted.applied_seq);
        assert!(matches!(refused, Err(SubmitError::Archive(ArchiveError::TooLarge { .. }))), "{refused:?}");
        assert_eq!(cluster.apply(vec![release(1); 2]).await, before);
    });
}
