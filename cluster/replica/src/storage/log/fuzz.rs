//! Fuzz tests for log recovery: a corrupt segment or vote must yield only data that was really written, or an error.

use holdfast_fuzz::{anything, cases, damaged, edits, peak_bytes};
use openraft::EntryPayload;
use openraft::alias::EntryOf;
use openraft::entry::RaftEntry;
use openraft::storage::{RaftLogReader, RaftLogStorage};
use proptest::prelude::*;
use tempfile::TempDir;

use super::record::{self, Head, Kind};
use super::{Log, segment_name, vote};
use crate::host::ProductionHost;
use crate::host::disk::Disk;
use crate::host::file_disk::FileDisk;
use crate::types::{LogIdRecord, Proposal, Types, VoteRecord};

/// The number of entries in the test segment.
const ENTRIES: u64 = 12;

/// The memory limit for recovery, in bytes. It needs a read buffer, copies of the last segment, and little else.
const MEMORY_BYTES: u64 = 8 << 20;

const VOTE: VoteRecord = VoteRecord { term: 3, node: 1, committed: true };

fn entry(index: u64) -> EntryOf<Types<ProductionHost>> {
    let bytes = format!("entry {index}, and some zeros\0\0\0").into_bytes().into();
    RaftEntry::new(
        LogIdRecord { term: 3, index }.log_id::<ProductionHost>(),
        EntryPayload::Normal(Proposal { bytes, entry: None }),
    )
}

fn segment() -> Vec<u8> {
    let mut bytes = Vec::new();
    let head = Head { segment: 1, purged: None, committed: None, last: None };
    record::write_value(Kind::Head, &head, &mut bytes);
    for index in 0..ENTRIES {
        record::write_entry::<ProductionHost>(&entry(index), &mut bytes);
        if index == ENTRIES / 2 {
            record::write_value(Kind::Committed, &Some(LogIdRecord { term: 3, index }), &mut bytes);
        }
    }
    bytes
}

/// Opens a log whose only segment is `bytes` and checks that it holds a prefix of the entries written. Returns the length of
/// that prefix, or `None` if the log does not open.
fn kept(bytes: &[u8]) -> Option<usize> {
    let dir = TempDir::new().unwrap();
    let disk = FileDisk::open(dir.path()).unwrap();
    vote::save(&disk, VOTE).unwrap();
    std::fs::write(dir.path().join(segment_name(1)), bytes).unwrap();
    let (opened, peak) = peak_bytes(|| Log::<ProductionHost>::open(disk.clone()));
    assert!(peak < MEMORY_BYTES, "{peak} bytes of memory");
    // Opening may fail, leaving the files untouched, if the bytes look like another release's format.
    let mut log = opened.ok()?;
    let reading = async {
        let state = log.get_log_state().await.unwrap();
        let end = state.last_log_id.map_or(0, |last| last.index() + 1);
        let found = log.get_log_reader().await.try_get_log_entries(0..end).await.unwrap();
        assert_eq!(
            log.get_log_reader()
                .await
                .read_vote()
                .await
                .unwrap()
                .map(|vote| VoteRecord::of::<ProductionHost>(&vote)),
            Some(VOTE)
        );
        found
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let found = runtime.block_on(reading);
    let written: Vec<_> = (0..found.len() as u64).map(entry).collect();
    assert_eq!(found, written);
    Some(found.len())
}

proptest! {
    #![proptest_config(cases(2))]

    #[test]
    fn a_corrupt_segment_recovers_a_prefix_of_its_entries(edits in edits()) {
        kept(&damaged(&segment(), &edits));
    }

    #[test]
    fn arbitrary_bytes_recover_no_entries(bytes in anything()) {
        prop_assert!(kept(&bytes).is_none_or(|kept| kept == 0));
    }

    #[test]
    fn a_corrupt_record_is_rejected(edits in edits()) {
        let mut intact = Vec::new();
        record::write_value(Kind::Vote, &VOTE, &mut intact);
        let bytes = damaged(&intact, &edits);
        prop_assert!(bytes == intact || record::read(&bytes).is_err());
    }

    #[test]
    fn a_corrupt_vote_is_repaired_or_rejected(first in edits(), second in edits(), both in any::<bool>()) {
        let dir = TempDir::new().unwrap();
        let disk = FileDisk::open(dir.path()).unwrap();
        vote::save(&disk, VOTE).unwrap();
        let [a, b] = vote::FILES.map(|name| dir.path().join(name));
        let intact = std::fs::read(&a).unwrap();
        std::fs::write(&a, damaged(&intact, &first)).unwrap();
        if both {
            std::fs::write(&b, damaged(&intact, &second)).unwrap();
        }
        match vote::load(&disk) {
            Ok(found) => prop_assert_eq!(found, Some(VOTE)),
            Err(error) => prop_assert!(both || error.to_string().contains("release"), "{}", error),
        }
        prop_assert!(disk.list().unwrap().iter().all(|name| vote::FILES.contains(&name.as_str())));
    }
}

#[test]
fn an_intact_segment_recovers_every_entry() {
    assert_eq!(kept(&segment()), Some(usize::try_from(ENTRIES).unwrap()));
}
