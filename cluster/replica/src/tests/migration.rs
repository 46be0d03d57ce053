//! Tests the migration of a ledger from sled to segments, and opening a directory that holds both formats.

use std::fs;
use std::ops::Range;
use std::path::Path;

use holdfast_model::{Record, Seq};
use tempfile::TempDir;

use super::inventory;
use super::segments::copy_dir;
use crate::storage::block_log::SledLocation;
use crate::storage::ledger::Ledger;

fn open(dir: &Path) -> Ledger {
    let (ledger, aside) = Ledger::open(dir).unwrap();
    assert_eq!(aside, None);
    ledger
}

fn open_as_earlier_release(dir: &Path) -> Ledger {
    Ledger::open_at(&SledLocation::new(dir)).unwrap().0
}

fn append(ledger: &Ledger, entries: &[Vec<Record>]) {
    entries.iter().for_each(|records| ledger.append(records).unwrap());
}

fn assert_has(ledger: &Ledger, entries: &[Vec<Record>], range: Range<usize>) {
    let found = ledger.movements(Seq(range.start as u64), range.len()).unwrap();
    assert!(found == entries[range.clone()].concat(), "{} records of {range:?}", found.len());
}

fn names(dir: &Path) -> Vec<String> {
    let entries = fs::read_dir(dir).unwrap();
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect()
}

#[test]
fn a_migration_survives_a_crash_after_any_step() {
    let entries = inventory(2000).1;
    for tree in ["blocks", "packed-blocks"] {
        let root = TempDir::new().unwrap();
        let dir = root.path().join("ledger");
        drop(sled::open(&dir).unwrap().open_tree(tree).unwrap());
        let ledger = open(&dir);
        append(&ledger, &entries[..1200]);
        ledger.trim(Seq(11)).unwrap();
        let (mut written, mut has_more) = (1200, true);
        while has_more {
            ledger.flush().unwrap();
            has_more = ledger.migrate().unwrap();
            let crashed = root.path().join(written.to_string());
            copy_dir(&dir, &crashed);
            let recovered = open(&crashed);
            assert_has(&recovered, &entries, 10..written);
            while recovered.migrate().unwrap() {}
            assert_has(&recovered, &entries, 10..written);
            assert_eq!((recovered.start(), recovered.gap()), (Seq(11), None));
            assert_eq!(names(&crashed), ["segments"]);
            append(&ledger, &entries[written..written + 20]);
            written += 20;
        }
        assert!(written >= 1300, "the migration takes several steps");
        drop(ledger);
        assert_has(&open(&dir), &entries, 10..written);
        assert_eq!(names(&dir), ["segments"]);
    }
}

#[test]
fn a_crash_between_the_switch_and_the_deletion_of_sled_keeps_later_appends() {
    let (root, entries) = (TempDir::new().unwrap(), inventory(20).1);
    let (dir, crashed) = (root.path().join("ledger"), root.path().join("crashed"));
    drop(open_as_earlier_release(&dir));
    let ledger = open(&dir);
    append(&ledger, &entries[..10]);
    ledger.flush().unwrap();
    assert!(ledger.migrate().unwrap() && ledger.migrate().unwrap());
    append(&ledger, &entries[10..]);
    ledger.flush().unwrap();
    copy_dir(&dir, &crashed);
    assert!(crashed.join("db").exists());
    assert_has(&open(&crashed), &entries, 0..20);
    assert_eq!(names(&crashed), ["segments"]);
}

#[test]
fn fills_and_removals_between_steps_reach_the_segments() {
    let (root, entries) = (TempDir::new().unwrap(), inventory(2000).1);
    let dir = root.path().join("ledger");
    let peer = open(&root.path().join("peer"));
    append(&peer, &entries);
    drop(open_as_earlier_release(&dir));
    let ledger = open(&dir);
    append(&ledger, &entries[..100]);
    ledger.note_snapshot(Seq(200), Seq(1)).unwrap();
    append(&ledger, &entries[200..]);
    (0..3).for_each(|_| assert!(ledger.migrate().unwrap()));
    ledger.fill(&peer.blocks(Seq(100), Seq(150), usize::MAX).unwrap()).unwrap();
    ledger.trim(Seq(51)).unwrap();
    ledger.drop_trimmed().unwrap();
    ledger.drop_after(Seq(300)).unwrap();
    while ledger.migrate().unwrap() {}
    drop(ledger);
    let ledger = open(&dir);
    assert_eq!((ledger.start(), ledger.gap()), (Seq(51), Some((Seq(150), Seq(200)))));
    assert_eq!((ledger.block_upto(Seq(50)).unwrap(), ledger.last_seq().unwrap()), (None, Seq(300)));
    assert_has(&ledger, &entries, 50..150);
    assert_has(&ledger, &entries, 200..300);
}

#[test]
fn records_that_an_earlier_release_wrote_beside_segments_are_merged() {
    let (dir, entries) = (TempDir::new().unwrap(), inventory(40).1);
    append(&open(dir.path()), &entries[..20]);
    let earlier = open_as_earlier_release(dir.path());
    earlier.note_snapshot(Seq(30), Seq(1)).unwrap();
    append(&earlier, &entries[30..]);
    earlier.flush().unwrap();
    drop(earlier);
    let ledger = open(dir.path());
    assert_eq!((ledger.start(), ledger.gap()), (Seq(1), Some((Seq(20), Seq(30)))));
    assert_has(&ledger, &entries, 0..20);
    assert_has(&ledger, &entries, 30..40);
    assert_eq!(names(dir.path()), ["segments"]);
}

#[test]
fn segments_that_conflict_with_an_earlier_releases_records_are_set_aside() {
    let (dir, entries) = (TempDir::new().unwrap(), inventory(20).1);
    let ledger = open(dir.path());
    append(&ledger, &entries[..10]);
    ledger.append(&entries[10..].concat()).unwrap();
    drop(ledger);
    let earlier = open_as_earlier_release(dir.path());
    append(&earlier, &entries[..15]);
    earlier.flush().unwrap();
    drop(earlier);
    assert_eq!(open(dir.path()).last_seq().unwrap(), Seq(15));
    assert!(dir.path().join("segments.damaged-1").exists());
}
