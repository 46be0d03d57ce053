//! Tests how `force_new_cluster` rebuilds the archive of the surviving member.

use holdfast_model::{
    ARCHIVE_VERSION, ArchiveId, Command, ConfigChange, Entry, Inventory, Key, Request, Seq, Setting,
};

use super::entry;
use super::recover::{recover, with_log};
use crate::storage::archive::Archive;

/// The number of idempotency keys per log entry. Two entries fill the index's first write buffer, so that the index has files.
const KEYS: u64 = 600;

/// Builds a log in which entry `n` stores the next `KEYS` idempotency keys, and moves the previous entry's keys to the archive.
fn log(last: u64) -> Vec<Entry> {
    let changes = vec![ConfigChange { setting: Setting::RecentHistoryBytes, value: 0 }];
    let setup = [Command::RaiseModelVersion { to: ARCHIVE_VERSION }, Command::Configure { changes }];
    let keyed = |number: u64| Request {
        key: Some(Key { id: number.into(), fingerprint: 0 }),
        ..entry(number).requests.remove(0)
    };
    std::iter::once(setup.map(|command| Request { command, key: None, actor: None }).to_vec())
        .chain((0..last).map(|index| (index * KEYS + 1..=(index + 1) * KEYS).map(keyed).collect()))
        .map(|requests| Entry { requests, ..Entry::default() })
        .collect()
}

fn index_all(archive: &Archive) {
    while archive.index_more(archive.last_seq().unwrap()).unwrap() {}
}

/// Asserts that the archive has the keys up to `last`, and no others.
fn assert_has_keys(archive: &Archive, last: u64) {
    index_all(archive);
    assert_eq!((archive.last_seq().unwrap(), archive.indexed(), archive.gap()), (Seq(last), Seq(last), None));
    let mut finder = archive.finder(Seq(last)).unwrap();
    for number in 1..=last + KEYS {
        assert_eq!(
            finder.find(ArchiveId::Key(number.into())).unwrap().is_some(),
            number <= last,
            "key {number}"
        );
    }
}

#[tokio::test]
async fn a_forced_cluster_archives_the_records_that_log_replay_evicts() {
    let dir = with_log(log(3)).await;
    recover(&dir).unwrap();
    assert_has_keys(&Archive::open(dir.path()).unwrap().0, 2 * KEYS);
}

#[tokio::test]
async fn a_forced_cluster_drops_archived_records_of_entries_missing_from_its_log() {
    let dir = with_log(log(2)).await;
    let (archive, _) = Archive::open(dir.path()).unwrap();
    let mut inventory = Inventory::new();
    for entry in log(4) {
        let after = inventory.archive_bounds().last;
        inventory.apply_unasked(&entry);
        archive.append(&inventory, after).unwrap();
    }
    archive.flush().unwrap();
    assert_has_keys(&archive, 3 * KEYS);
    drop(archive);

    recover(&dir).unwrap();
    assert_has_keys(&Archive::open(dir.path()).unwrap().0, KEYS);
}
