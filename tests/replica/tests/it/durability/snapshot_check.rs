//! Tests that nothing relies on a snapshot that would not load, and that a quarantined one that does load is used again.

use holdfast_replica::host::disk::Disk;
use holdfast_replica::storage::identity::Identity;
use holdfast_replica::storage::snapshot::{SnapshotHead, Snapshots};
use holdfast_replica::types::{LogIdRecord, MembershipRecord};
use holdfast_replica::{AdminError, Replica};
use tempfile::TempDir;

use super::member::{HOUSEKEEPING, TIMEOUT, corrupt_newest_snapshot, start};
use super::wired::run_in_virtual_time;
use super::{InMemory, MemoryDisk, create, inventory, partial_files};

fn snapshots(disk: &MemoryDisk) -> Vec<String> {
    disk.list().unwrap().into_iter().filter(|name| name.contains("snapshot-")).collect()
}

async fn write_and_snapshot(replica: &Replica<InMemory>) -> Result<u64, AdminError> {
    replica.read_barrier(TIMEOUT).await.unwrap();
    replica.submit(&mut vec![create(replica.applied_seq().0 + 1)], TIMEOUT).await.unwrap();
    let taken = replica.snapshot(TIMEOUT).await;
    tokio::time::sleep(HOUSEKEEPING).await;
    taken
}

/// Changes the last byte of the last chunk of every new snapshot, and keeps its checksum valid.
fn spoil_new_snapshots(disk: &MemoryDisk) {
    let watched = disk.clone();
    disk.before_create(move |name| {
        if !name.starts_with("snapshot-") {
            return;
        }
        let (disk, name) = (watched.clone(), name.to_owned());
        watched.during_next_sync(move || {
            let (mut bytes, mut bodies, mut end) = (disk.get(&name), Vec::new(), 0);
            while let Some(length) = bytes[end..].first_chunk() {
                let start = end + 8;
                end = start + u32::from_le_bytes(*length) as usize;
                bodies.push(start..end);
            }
            let body = bodies[bodies.len() - 2].clone();
            bytes[body.end - 1] ^= 1;
            let crc = crc32fast::hash(&bytes[body.clone()]);
            bytes[body.start - 4..body.start].copy_from_slice(&crc.to_le_bytes());
            disk.put(&name, &bytes);
        });
    });
}

#[test]
fn a_failed_check_keeps_the_log_and_the_good_snapshots_until_one_passes() {
    for good in 0..=2 {
        let (disk, dir) = (MemoryDisk::default(), TempDir::new().unwrap());
        run_in_virtual_time(async {
            let replica = start(&disk, &dir.path().join("ledger")).await.unwrap();
            for _ in 0..good {
                write_and_snapshot(&replica).await.unwrap();
            }
            let kept = || (snapshots(&disk), replica.status().snapshot_index, replica.status().purged_index);
            let before = kept();
            spoil_new_snapshots(&disk);
            for _ in 0..3 {
                let error = write_and_snapshot(&replica).await.unwrap_err();
                assert!(matches!(error, AdminError::SnapshotCheck(_)), "{error}");
                assert!(replica.has_snapshot_check_failed());
                assert_eq!(kept(), before);
                assert_eq!(partial_files(&disk), [""; 0]);
            }
            disk.before_create(|_| ());
            tokio::time::sleep(TIMEOUT).await;
            assert_eq!(kept(), before, "an idle member does not try again by itself");

            let passed = replica.snapshot(TIMEOUT).await.unwrap();
            assert!(!replica.has_snapshot_check_failed());
            write_and_snapshot(&replica).await.unwrap();
            assert_eq!(replica.status().purged_index, passed);
        });
    }
}

#[test]
fn snapshots_that_an_earlier_release_quarantined_are_used_if_they_load() {
    let (disk, dir) = (MemoryDisk::default(), TempDir::new().unwrap());
    let ledger = dir.path().join("ledger");
    run_in_virtual_time(async {
        let replica = start(&disk, &ledger).await.unwrap();
        for _ in 0..2 {
            write_and_snapshot(&replica).await.unwrap();
        }
    });
    let names = snapshots(&disk);
    for name in &names {
        disk.rename(name, &format!("damaged-{name}")).unwrap();
    }
    run_in_virtual_time(async { assert_eq!(start(&disk, &ledger).await.unwrap().applied_seq().0, 2) });
    assert_eq!(snapshots(&disk), names);
}

/// Writes a snapshot with the log id that a restore gives it, and returns its name.
fn write_restored(disk: &MemoryDisk) -> String {
    let (frozen, membership) = (inventory(3).freeze(), MembershipRecord::default());
    let last = Some(LogIdRecord { term: 0, index: 90 });
    let head = SnapshotHead { last, membership, seq: frozen.last_seq(), digest: frozen.digest() };
    Snapshots::open(disk.clone()).unwrap().write(head, frozen).unwrap().name
}

fn assert_never_starts(disk: &MemoryDisk, dir: &TempDir) {
    for _ in 0..2 {
        let error = run_in_virtual_time(start(disk, &dir.path().join("ledger"))).err().unwrap();
        assert!(error.0.contains("restore the backup again"), "{error}");
    }
}

#[test]
fn a_restored_member_whose_snapshot_does_not_load_refuses_to_start_empty() {
    let (disk, dir) = (MemoryDisk::default(), TempDir::new().unwrap());
    Identity::open_or_create(disk.clone(), 1, 7).unwrap();
    write_restored(&disk);
    corrupt_newest_snapshot(&disk);
    assert_never_starts(&disk, &dir);
}

#[test]
fn a_quarantined_snapshot_is_not_combined_with_the_log_of_another_history() {
    let (disk, dir) = (MemoryDisk::default(), TempDir::new().unwrap());
    run_in_virtual_time(async {
        let replica = start(&disk, &dir.path().join("ledger")).await.unwrap();
        replica.submit(&mut vec![create(1)], TIMEOUT).await.unwrap();
    });
    let name = write_restored(&disk);
    disk.rename(&name, &format!("damaged-{name}")).unwrap();
    assert_never_starts(&disk, &dir);
}
