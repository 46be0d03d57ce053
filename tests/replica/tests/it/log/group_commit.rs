//! Tests group commit: appends queued while the disk is busy share one write and one fsync, and complete in order.

use futures_util::FutureExt;
use holdfast_replica::host::file_disk::FileDisk;
use holdfast_replica::storage::log::{Limits, Log};
use holdfast_replica::types::{LogIdRecord, VoteRecord};
use openraft::RaftLogReader;
use openraft::storage::RaftLogStorage;
use tempfile::TempDir;

use super::{
    InMemory, MemoryDisk, OnFiles, append, begin_append, content, entries, expected, id, log_id, opened,
};
use crate::memory_disk::Crash;

#[tokio::test]
async fn queued_appends_share_one_write_and_one_fsync() {
    let disk = MemoryDisk::default();
    let mut log = opened::<InMemory>(&disk, Limits::default()).await;
    append(&mut log, entries::<InMemory>(1, 0..1)).await.unwrap();
    let (syncs, appends) = (disk.syncs(), disk.appends());
    disk.hold_lanes();
    let mut waiting = Vec::new();
    for index in 1..500 {
        let entries = entries::<InMemory>(1, index..index + 1);
        waiting.push(begin_append(&mut log, entries).await.unwrap());
    }
    assert!(
        waiting.iter_mut().all(|completion| completion.try_recv().is_err()),
        "an append completed before it was durable"
    );
    disk.release_lanes();
    for completion in waiting {
        completion.await.unwrap().unwrap();
    }
    assert_eq!((disk.syncs() - syncs, disk.appends() - appends), (1, 1));
    disk.crash(Crash { kept: 0, zeros: false });
    assert_eq!(content(&mut opened::<InMemory>(&disk, Limits::default()).await).await, expected(1, 0..500));
}

#[tokio::test]
async fn entries_can_be_read_before_they_are_durable() {
    let disk = MemoryDisk::default();
    // With no cache, an entry stays in memory only until it is written.
    let mut log = opened::<InMemory>(&disk, Limits { cache_bytes: 0, ..Limits::default() }).await;
    disk.hold_lanes();
    let completion = begin_append(&mut log, entries::<InMemory>(1, 0..50)).await.unwrap();
    assert_eq!(content(&mut log).await, expected(1, 0..50));
    assert_eq!(log.get_log_state().await.unwrap().last_log_id, Some(log_id::<InMemory>(1, 49)));
    disk.release_lanes();
    completion.await.unwrap().unwrap();
    assert_eq!(content(&mut log).await, expected(1, 0..50));
}

#[tokio::test]
async fn the_commit_index_is_persisted_with_the_next_append() {
    let disk = MemoryDisk::default();
    let mut log = opened::<InMemory>(&disk, Limits::default()).await;
    append(&mut log, entries::<InMemory>(1, 0..5)).await.unwrap();
    let (syncs, appends) = (disk.syncs(), disk.appends());
    for index in 0..4 {
        log.save_committed(Some(log_id::<InMemory>(1, index))).await.unwrap();
    }
    assert_eq!(log.read_committed().await.unwrap(), Some(log_id::<InMemory>(1, 3)));
    assert_eq!(
        (disk.syncs(), disk.appends()),
        (syncs, appends),
        "saving the commit index caused a separate write"
    );
    append(&mut log, entries::<InMemory>(1, 5..6)).await.unwrap();
    assert_eq!((disk.syncs(), disk.appends()), (syncs + 1, appends + 1));
    disk.crash(Crash { kept: 0, zeros: false });
    let mut log = opened::<InMemory>(&disk, Limits::default()).await;
    assert_eq!(log.read_committed().await.unwrap(), Some(log_id::<InMemory>(1, 3)));
}

#[tokio::test]
async fn votes_and_entries_are_written_in_order() {
    let disk = MemoryDisk::default();
    let mut log = opened::<InMemory>(&disk, Limits::default()).await;
    let vote = VoteRecord { term: 2, node: 3, committed: true };
    let (before, saved, after) = {
        disk.hold_lanes();
        let before = begin_append(&mut log, entries::<InMemory>(1, 0..1)).await.unwrap();
        let mut other = log.clone();
        let saving = tokio::spawn(async move { other.save_vote(&vote.vote::<InMemory>()).await });
        tokio::task::yield_now().await;
        let after = begin_append(&mut log, entries::<InMemory>(2, 1..2)).await.unwrap();
        (before, saving, after)
    };
    // The vote must be saved between the two appends. The disk fails after the first append, before the vote is durable.
    disk.die_after(2);
    disk.release_lanes();
    assert!(before.await.unwrap().is_err() && saved.await.unwrap().is_err() && after.await.unwrap().is_err());
    disk.revive();
    let mut log = opened::<InMemory>(&disk, Limits::default()).await;
    assert_eq!(
        content(&mut log).await,
        expected(1, 0..1),
        "an entry queued after the vote was written without the vote"
    );
}

#[tokio::test(flavor = "current_thread")]
async fn appends_complete_in_order_on_real_files() {
    let dir = TempDir::new().unwrap();
    let disk = FileDisk::open(dir.path()).unwrap();
    let mut log = opened::<OnFiles>(&disk, Limits::default()).await;
    let mut waiting = Vec::new();
    for index in 0..2000 {
        let entries = entries::<OnFiles>(1, index..index + 1);
        waiting.push(begin_append(&mut log, entries).await.unwrap());
    }
    // Appends complete in order, so all earlier ones have completed once the last one has.
    let last = waiting.pop().unwrap();
    last.await.unwrap().unwrap();
    assert!(waiting.iter_mut().all(|completion| matches!(completion.try_recv(), Ok(Ok(())))));
    drop(log);
    let mut log = opened::<OnFiles>(&disk, Limits::default()).await;
    assert_eq!(content(&mut log).await, expected(1, 0..2000));
}

#[tokio::test]
async fn dropping_the_log_flushes_pending_appends() {
    let dir = TempDir::new().unwrap();
    let disk = FileDisk::open(dir.path()).unwrap();
    let mut log = opened::<OnFiles>(&disk, Limits::default()).await;
    let completion = begin_append(&mut log, entries::<OnFiles>(1, 0..10)).await.unwrap();
    // Dropping the last handle waits for pending writes, so that nothing touches the directory afterwards.
    drop(log);
    assert!(matches!(completion.now_or_never(), Some(Ok(Ok(())))));
    let mut log: Log<OnFiles> = opened(&disk, Limits::default()).await;
    let last = log.try_get_log_entries(9..).await.unwrap();
    assert_eq!(
        last.iter().map(|entry| LogIdRecord::of::<OnFiles>(&entry.log_id)).collect::<Vec<_>>(),
        [id(1, 9)]
    );
}
