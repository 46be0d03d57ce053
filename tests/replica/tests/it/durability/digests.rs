//! Tests divergence detection. A member whose state digest differs from the majority's stops, and all members stop if there is no
//! majority.

use holdfast_model::{Command, Entry, ItemId, Key, Reason, Request, StoreId};
use holdfast_replica::Replica;
use holdfast_replica::storage::snapshot::Snapshots;

use super::MemoryDisk;
use super::wired::{Cluster, LONG_TIMEOUT, NetworkState, WiredHost, run_in_virtual_time, wait_until};

/// Makes a member's state diverge by adding an idempotency key to its newest snapshot. The snapshot file stays valid.
fn diverge_snapshot(disk: &MemoryDisk, key: u128) {
    let snapshots = Snapshots::open(disk.clone()).unwrap();
    let (mut head, mut inventory) = snapshots.load_newest().unwrap().expect("a snapshot");
    let command = Command::Adjust {
        store: StoreId::new("nowhere").unwrap(),
        item: ItemId::new("nothing").unwrap(),
        delta: 1,
        reason: Reason::new("a bit has turned").unwrap(),
        reference: None,
        expected_version: None,
    };
    let request = Request { command, key: Some(Key { id: key, fingerprint: 1 }), actor: None };
    let stamp = inventory.now();
    let applied = inventory.apply(&Entry { stamp, utc_offset_ms: None, requests: vec![request] });
    assert!(applied.records.is_empty());
    head.digest = inventory.digest();
    snapshots.write(head, inventory.freeze()).unwrap();
}

/// Returns the disks of three members that have snapshots of the same state.
fn disks() -> [MemoryDisk; 3] {
    let disks = [MemoryDisk::default(), MemoryDisk::default(), MemoryDisk::default()];
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&disks, 0, NetworkState::default()).await;
        cluster.write(5).await;
        let last = cluster.members[cluster.leader().await].applied_seq();
        for member in &cluster.members {
            member.wait_for(last).await;
            member.snapshot(LONG_TIMEOUT).await.unwrap();
        }
    });
    disks
}

fn stop_reason(member: &Replica<WiredHost>) -> Option<String> {
    member.status().stopped
}

#[test]
fn a_diverged_member_stops_and_reports_why() {
    let disks = disks();
    diverge_snapshot(&disks[1], 77);
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&disks, 5, NetworkState::default()).await;
        wait_until("the diverged member stops", || stop_reason(&cluster.members[1]).is_some()).await;
        let message = stop_reason(&cluster.members[1]).unwrap();
        assert!(message.contains("the state of member 2 differs from that of a majority"), "{message}");
        cluster.network().partitioned.insert(super::wired::member(2).peer);
        cluster.write(5).await;
        assert_eq!((stop_reason(&cluster.members[0]), stop_reason(&cluster.members[2])), (None, None));
    });
}

#[test]
fn every_member_stops_if_no_majority_has_the_same_digest() {
    let disks = disks();
    diverge_snapshot(&disks[0], 77);
    diverge_snapshot(&disks[1], 78);
    run_in_virtual_time(async {
        let cluster = Cluster::start(&disks, 5, NetworkState::default()).await;
        wait_until("every member stops", || {
            cluster.members.iter().all(|member| stop_reason(member).is_some())
        })
        .await;
        for member in &cluster.members {
            let message = stop_reason(member).unwrap();
            assert!(message.contains("no majority has the same state"), "{message}");
        }
    });
}

#[test]
fn members_with_equal_digests_keep_running() {
    let disks = disks();
    run_in_virtual_time(async {
        let mut cluster = Cluster::start(&disks, 5, NetworkState::default()).await;
        for _ in 0..20 {
            cluster.write(1).await;
            // Time is virtual, so waiting for a round of digest comparison takes no real time.
            tokio::time::sleep(super::wired::COMPARE_EVERY).await;
        }
        assert!(cluster.members.iter().all(|member| stop_reason(member).is_none()));
    });
}
