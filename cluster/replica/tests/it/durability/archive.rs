//! An archived id keeps its one effect through restarts, lost files, snapshot installation and changes of leader.

use std::time::Duration;

use holdfast_model::{Seq, Setting};
use holdfast_replica::backup::BackupError;
use holdfast_replica::transport::message::{PeerRequest, PeerResponse, Refused};
use holdfast_replica::{ArchiveError, SubmitError};

use super::archiving::{
    Stopped, TIMEOUT, configure, has_hold, line, release, reserve, reserve_lines, submit,
};
use super::wired::{Exchange, Interceptor, Three, live, member, until};

/// A hold that no test has archived.
const NEW: u64 = 1_000_000;

#[test]
fn a_retry_is_recognised_after_a_restart_with_or_without_the_index() {
    let stopped = Stopped::new();
    stopped.delete("archive-index-1");
    live(async {
        let three = stopped.start(Exchange::default()).await;
        for id in 1..=3 {
            three.leading().await.transfer_leadership(Some(id), TIMEOUT).await.unwrap();
            until("it leads", || three.members.iter().all(|one| one.leads() == (one.me().id == id))).await;
            three.assert_remembers(id).await;
            three.assert_remembers(Stopped::IN_SNAPSHOT + id).await;
        }
        let before = three.leading().await.applied_seq();
        assert_eq!(three.apply(vec![reserve(NEW)]).await, before.next());
    });
}

#[test]
fn a_member_that_installs_a_snapshot_fetches_the_archive() {
    live(async {
        let mut three = Three::archiving().await;
        let behind = (three.leader().await + 1) % 3;
        three.exchange().away.insert(member(behind as u64 + 1).peer);
        three.archive_holds(1..=300).await;
        // `leave_one_behind` expects one ledger record for each row.
        three.rows = three.leading().await.applied_seq().0;
        assert_eq!(three.leave_one_behind().await, behind);
        assert_eq!(three.members[behind].archive_status().bounds.last, Seq(0));

        three.exchange().away.clear();
        let member = &three.members[behind];
        until("it has the archive", || member.archive_status().indexed == Seq(300)).await;
        assert!(member.status().snapshot_index > 0);
        assert_eq!(member.archive_status().gap, None);
        three.assert_remembers(1).await;
        three.assert_remembers(300).await;
    });
}

#[test]
fn a_leader_with_a_gap_refuses_unknown_ids_and_backups_and_hands_over() {
    let stopped = Stopped::new();
    stopped.delete("archive-1");
    stopped.delete("archive-index-1");
    let refuse_blocks: Interceptor = Box::new(|_, envelope| {
        let refusal = PeerResponse::Refused(Refused::Invalid("withheld".to_owned()));
        matches!(envelope.ask, PeerRequest::ArchiveBlocks { .. }).then_some((Duration::ZERO, refusal))
    });
    live(async {
        let three = stopped.start(Exchange { interceptor: Some(refuse_blocks), ..Exchange::default() }).await;
        let incomplete = &three.members[0];
        three.leading().await.transfer_leadership(Some(1), TIMEOUT).await.unwrap();
        until("it leads", || incomplete.leads()).await;
        let refused = submit(incomplete, vec![reserve(1)], Duration::from_millis(300)).await;
        assert!(matches!(refused, Err(SubmitError::Archive(ArchiveError::CatchingUp { .. }))), "{refused:?}");
        assert!(matches!(incomplete.backup(None), Err(BackupError::Archive(_))));

        until("it has handed over", || !incomplete.leads()).await;
        three.leading().await.read_barrier(TIMEOUT).await.unwrap();
        let before = three.leading().await.applied_seq();
        assert_eq!(before, Seq(2 + 2 * (Stopped::IN_SNAPSHOT + 10)));
        assert_eq!(three.apply(vec![reserve(1)]).await, before);
        assert_eq!(incomplete.archive_status().lost, None);

        three.exchange().interceptor = None;
        three.assert_remembers(2).await;
        assert!(incomplete.backup(None).is_ok());
    });
}

#[test]
fn records_that_no_member_has_block_new_ids_until_their_loss_is_accepted() {
    let stopped = Stopped::new();
    live(async {
        let three = stopped.start_after_loss().await;
        let (first, last) = (Seq(1), Seq(Stopped::IN_SNAPSHOT));
        let lost = ArchiveError::Lost { first, last };
        let refused = submit(three.leading().await, vec![reserve(NEW)], TIMEOUT).await;
        assert!(matches!(&refused, Err(SubmitError::Archive(error)) if *error == lost), "{refused:?}");
        assert!(matches!(three.members[0].backup(None), Err(BackupError::Archive(error)) if error == lost));

        let follower = &three.members[(three.leader().await + 1) % 3];
        assert_eq!(follower.accept_archive_loss().await, Ok(Some((first, last))));
        until("every member has accepted it", || {
            three.members.iter().all(|one| one.archive_status().gap.is_none())
        })
        .await;
        let before = three.leading().await.applied_seq();
        assert_eq!(three.apply(vec![reserve(NEW), release(NEW)]).await, Seq(before.0 + 2));
        three.assert_remembers(Stopped::IN_SNAPSHOT + 1).await;
        assert!(!has_hold(follower, 1).await);
    });
}

#[test]
fn a_batch_that_names_too_many_archived_bytes_is_refused_and_a_smaller_one_is_applied() {
    live(async {
        let mut three = Three::archiving().await;
        three.write(1000).await;
        three.apply(vec![configure(Setting::MaxHoldLines, 1000)]).await;
        three.apply(vec![reserve_lines(1, (1..=1000).map(line).collect()), release(1)]).await;
        three.drain_memory().await;

        let leader = three.leading().await;
        let before = leader.applied_seq();
        let batch = std::iter::once(reserve(NEW)).chain(vec![release(1); 9000]).collect();
        let refused = submit(leader, batch, TIMEOUT).await.map(|submitted| submitted.applied_seq);
        assert!(matches!(refused, Err(SubmitError::Archive(ArchiveError::TooLarge { .. }))), "{refused:?}");
        assert_eq!(three.apply(vec![release(1); 2]).await, before);
    });
}
