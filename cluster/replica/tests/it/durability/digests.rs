//! Members whose states have come apart: the one that differs takes itself out, and when nobody knows who is right all do.

use holdfast_model::{Command, Entry, ItemId, Key, Reason, Request, StoreId};
use holdfast_replica::Replica;
use holdfast_replica::storage::snapshot::Snapshots;

use super::MemoryDisk;
use super::wired::{Exchange, PATIENCE, Three, Wired, live, until};

/// Changes the state in the newest snapshot of a disk: it remembers a key that nobody gave. It is whole otherwise.
fn turn_a_bit(disk: &MemoryDisk, key: u128) {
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
    snapshots.write(head, &inventory.freeze()).unwrap();
}

/// Disks of three members that have snapshots of one state.
fn disks() -> [MemoryDisk; 3] {
    let disks = [MemoryDisk::default(), MemoryDisk::default(), MemoryDisk::default()];
    live(async {
        let mut three = Three::start(&disks, 0, Exchange::default()).await;
        three.write(5).await;
        let last = three.members[three.leader().await].applied_seq();
        for member in &three.members {
            member.wait_for(last).await;
            member.snapshot(PATIENCE).await.unwrap();
        }
    });
    disks
}

fn reason(member: &Replica<Wired>) -> Option<String> {
    member.status().stopped
}

#[test]
fn a_member_whose_state_differs_takes_itself_out_and_says_so() {
    let disks = disks();
    turn_a_bit(&disks[1], 77);
    live(async {
        let mut three = Three::start(&disks, 5, Exchange::default()).await;
        until("it takes itself out", || reason(&three.members[1]).is_some()).await;
        let said = reason(&three.members[1]).unwrap();
        assert!(said.contains("the state of member 2 differs from that of a majority"), "{said}");
        three.exchange().away.insert(super::wired::member(2).peer);
        three.write(5).await;
        assert_eq!((reason(&three.members[0]), reason(&three.members[2])), (None, None));
    });
}

#[test]
fn when_no_majority_agrees_all_stop() {
    let disks = disks();
    turn_a_bit(&disks[0], 77);
    turn_a_bit(&disks[1], 78);
    live(async {
        let three = Three::start(&disks, 5, Exchange::default()).await;
        until("all stop", || three.members.iter().all(|member| reason(member).is_some())).await;
        for member in &three.members {
            let said = reason(member).unwrap();
            assert!(said.contains("no majority has the same state"), "{said}");
        }
    });
}

#[test]
fn members_that_agree_go_on() {
    let disks = disks();
    live(async {
        let mut three = Three::start(&disks, 5, Exchange::default()).await;
        for _ in 0..20 {
            three.write(1).await;
            // Time is virtual here: a round of comparing passes at once.
            tokio::time::sleep(super::wired::COMPARE_EVERY).await;
        }
        assert!(three.members.iter().all(|member| reason(member).is_none()));
    });
}
