//! Tests that a data directory belongs to exactly one member of one cluster, despite concurrent bootstraps and crashes.

use std::sync::Barrier;

use holdfast_replica::host::file_disk::FileDisk;
use holdfast_replica::storage::identity::Identity;
use holdfast_replica::types::ClusterId;
use tempfile::TempDir;

use super::{CRASHES, MemoryDisk, partial_files};

/// Bootstraps two identities concurrently, each with its own cluster ID, and returns both results.
fn bootstrap_concurrently<'a>(
    [one, other]: [&'a Identity<FileDisk>; 2],
    clusters: [ClusterId; 2],
) -> [std::io::Result<()>; 2] {
    let barrier = Barrier::new(2);
    let found = |identity: &'a Identity<FileDisk>, cluster| {
        barrier.wait();
        identity.found(cluster)
    };
    std::thread::scope(|scope| {
        let first = scope.spawn(|| found(one, clusters[0]));
        let second = found(other, clusters[1]);
        [first.join().unwrap(), second]
    })
}

#[test]
fn exactly_one_of_two_concurrent_bootstraps_with_different_cluster_ids_succeeds() {
    for round in 0..200 {
        let dir = TempDir::new().unwrap();
        let disk = FileDisk::open(dir.path()).unwrap();
        let first = Identity::open_or_create(disk.clone(), 1, 7).unwrap();
        let second = Identity::open(disk.clone(), 1).unwrap();
        // Even rounds race two threads on one handle, and odd rounds race two independent handles.
        let identities = if round % 2 == 0 { [&first, &first] } else { [&first, &second] };
        let clusters = [ClusterId(1), ClusterId(2)];
        let bootstrapped = bootstrap_concurrently(identities, clusters);
        let winners: Vec<ClusterId> = clusters
            .into_iter()
            .zip(&bootstrapped)
            .filter(|(_, result)| result.is_ok())
            .map(|(id, _)| id)
            .collect();
        assert_eq!(winners.len(), 1, "round {round}: {bootstrapped:?}");
        let reopened = Identity::open(disk.clone(), 1).unwrap();
        assert_eq!((reopened.cluster(), reopened.incarnation()), (Some(winners[0]), 7));
        assert_eq!(partial_files(&disk), [""; 0]);
    }
}

#[test]
fn concurrent_bootstraps_with_the_same_cluster_id_both_succeed() {
    for _ in 0..100 {
        let dir = TempDir::new().unwrap();
        let disk = FileDisk::open(dir.path()).unwrap();
        let identity = Identity::open_or_create(disk, 1, 7).unwrap();
        let bootstrapped = bootstrap_concurrently([&identity; 2], [ClusterId(5); 2]);
        assert!(bootstrapped.iter().all(Result::is_ok), "{bootstrapped:?}");
    }
}

#[test]
fn a_bootstrap_respects_the_cluster_id_written_through_another_handle() {
    let disk = MemoryDisk::default();
    let first = Identity::open_or_create(disk.clone(), 1, 7).unwrap();
    let second = Identity::open(disk.clone(), 1).unwrap();
    first.found(ClusterId(1)).unwrap();
    let error = second.found(ClusterId(2)).unwrap_err().to_string();
    assert!(error.contains("belongs to cluster"), "{error}");
    second.found(ClusterId(1)).unwrap();
    assert_eq!(second.cluster(), Some(ClusterId(1)));
}

#[test]
fn a_bootstrap_that_failed_on_a_full_disk_can_be_retried() {
    let disk = MemoryDisk::default();
    let identity = Identity::open_or_create(disk.clone(), 1, 7).unwrap();
    disk.limit_room(Some(3));
    assert_eq!(identity.found(ClusterId(1)).unwrap_err().kind(), std::io::ErrorKind::StorageFull);
    assert_eq!((identity.cluster(), partial_files(&disk).len()), (None, 0));
    disk.limit_room(None);
    identity.found(ClusterId(1)).unwrap();
}

#[test]
fn a_crash_at_any_step_of_a_bootstrap_leaves_the_old_or_the_new_identity() {
    for crash in CRASHES {
        let mut steps = 0;
        loop {
            let disk = MemoryDisk::default();
            let identity = Identity::open_or_create(disk.clone(), 1, 7).unwrap();
            disk.die_after(steps);
            let bootstrapped = identity.found(ClusterId(5)).is_ok();
            disk.crash(crash);
            let reopened = Identity::open_or_create(disk.clone(), 1, 8).unwrap();
            assert_eq!(reopened.incarnation(), 7, "after {steps} steps, {crash:?}");
            assert!(
                reopened.cluster() == Some(ClusterId(5)) || (reopened.cluster().is_none() && !bootstrapped)
            );
            assert_eq!(partial_files(&disk), [""; 0]);
            reopened.found(ClusterId(5)).unwrap();
            if bootstrapped {
                break;
            }
            steps += 1;
        }
        assert!(steps > 4, "{steps}");
    }
}

#[test]
fn a_crash_while_creating_the_identity_leaves_it_complete_or_absent() {
    for crash in CRASHES {
        let mut steps = 0;
        loop {
            let disk = MemoryDisk::default();
            disk.die_after(steps);
            let created = Identity::open_or_create(disk.clone(), 1, 7).is_ok();
            disk.crash(crash);
            let reopened = Identity::open_or_create(disk.clone(), 1, 8).unwrap();
            assert!(reopened.incarnation() == 7 || (reopened.incarnation() == 8 && !created));
            assert_eq!(partial_files(&disk), [""; 0]);
            if created {
                break;
            }
            steps += 1;
        }
        assert!(steps > 4, "{steps}");
    }
}
