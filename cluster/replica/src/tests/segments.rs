//! Tests the segment store on real files against an in-memory model, with crashes and corruption.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::{Record, Seq};
use tempfile::TempDir;

use super::inventory;
use crate::storage::block_log::{DirLocation, Store, StoreLocation};
use crate::storage::ledger::Ledger;
use crate::types::LedgerError;

fn open(dir: &Path) -> Arc<dyn Store> {
    DirLocation::new(dir).open().unwrap()
}

/// Copies a directory that is in use, which yields the files as `kill -9` leaves them.
pub(super) fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        let to = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_dir(&entry.path(), &to);
        } else {
            fs::copy(entry.path(), to).unwrap();
        }
    }
}

fn files(dir: &Path, extension: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(dir.join("segments")).unwrap().map(|entry| entry.unwrap().path());
    let mut paths: Vec<_> =
        paths.filter(|path| path.extension().is_some_and(|its| its == extension)).collect();
    paths.sort();
    paths
}

fn length(path: &Path) -> u64 {
    fs::metadata(path).unwrap().len()
}

fn truncate(path: &Path, length: u64) {
    File::options().write(true).open(path).unwrap().set_len(length).unwrap();
}

fn flip(path: &Path, at: u64) {
    let mut bytes = fs::read(path).unwrap();
    bytes[usize::try_from(at).unwrap()] ^= 4;
    fs::write(path, bytes).unwrap();
}

/// Returns the first sequence number and the contents of block `number`. The block spans three records, and its incompressible
/// contents depend only on `number`.
fn block(number: u64) -> (Seq, Bytes) {
    let mut random = fastrand::Rng::with_seed(number);
    let mut bytes = vec![0; if number % 17 == 3 { 40_000 } else { random.usize(1..5000) }];
    random.fill(&mut bytes);
    (Seq(3 * number + 1), bytes.into())
}

fn insert(store: &dyn Store, number: u64) -> (Seq, Bytes) {
    let (first, bytes) = block(number);
    store.insert(first..=Seq(first.0 + 2), &bytes).unwrap();
    (first, bytes)
}

#[derive(Clone, Default)]
struct Model {
    blocks: BTreeMap<Seq, Bytes>,
    note: Option<Bytes>,
}

impl Model {
    fn check(&self, store: &dyn Store, seq: Seq) {
        let owned = |(first, bytes): (&Seq, &Bytes)| (*first, bytes.clone());
        assert_eq!(store.first().unwrap(), self.blocks.keys().next().copied());
        assert_eq!(store.note("note").unwrap(), self.note);
        assert!(store.upto(seq).unwrap() == self.blocks.range(..=seq).next_back().map(owned), "upto {seq}");
        assert!(store.from(seq).map(Result::unwrap).eq(self.blocks.range(seq..).map(owned)), "from {seq}");
    }

    /// Reads everything, and replaces whatever the store reports as damaged. Returns the number of blocks replaced.
    fn repair(&self, store: &dyn Store) -> usize {
        let mut replaced = 0;
        while store.from(Seq(0)).any(|entry| entry.is_err()) {
            let lost = store.damaged().unwrap();
            assert!(store.upto(*lost.start()).is_err() && store.upto(*lost.end()).is_err());
            store.remove(lost.clone()).unwrap();
            for (first, _) in self.blocks.range(lost) {
                insert(store, first.0 / 3);
                replaced += 1;
            }
        }
        assert_eq!(store.damaged(), None);
        replaced
    }
}

#[test]
fn the_store_agrees_with_a_model_through_crashes_and_bit_flips() {
    let mut repaired = 0;
    for seed in 0..8 {
        let mut random = fastrand::Rng::with_seed(seed);
        let root = TempDir::new().unwrap();
        let mut dir = root.path().join("first");
        let mut store = open(&dir);
        let (mut model, mut flushed, mut flushed_lengths) =
            (Model::default(), Model::default(), BTreeMap::new());
        let mut end = 0;
        for step in 0..80 {
            let (seq, action) = (Seq(random.u64(..3 * end + 5)), random.u8(..14));
            match action {
                0..=5 => {
                    // Inserts a run of blocks: at the end (sometimes after a hole), or at a random position as a replay or gap fill
                    // does.
                    let first = if action < 4 { end + u64::from(action == 0) * 9 } else { seq.0 / 3 };
                    let numbers = first..first + random.u64(1..30);
                    end = end.max(numbers.end);
                    model.blocks.extend(numbers.map(|number| insert(&*store, number)));
                }
                6 | 7 => {
                    let firsts =
                        seq..=Seq(if random.u8(..4) == 0 { u64::MAX } else { seq.0 + random.u64(..40) });
                    store.remove(firsts.clone()).unwrap();
                    model.blocks.retain(|first, _| !firsts.contains(first));
                }
                8 => {
                    store.remove_before(Seq(seq.0 / 2)).unwrap().unwrap();
                    model.blocks.retain(|first, _| first.0 + 2 >= seq.0 / 2);
                }
                9 => {
                    store.put_notes(&[("note", vec![step])]).unwrap();
                    model.note = Some(vec![step].into());
                }
                10 => {
                    let after = root.path().join(step.to_string());
                    copy_dir(&dir, &after);
                    // A power loss tears and reorders the unflushed writes.
                    for path in files(&after, "seg") {
                        let durable = flushed_lengths.get(path.file_name().unwrap()).copied().unwrap_or(0);
                        if length(&path) > durable {
                            flip(&path, random.u64(durable..length(&path)));
                            truncate(&path, random.u64(durable..=length(&path)));
                        }
                    }
                    (store, dir, model) = (open(&after), after, flushed.clone());
                    assert_eq!(store.damaged(), None);
                }
                11 => {}
                _ => {
                    drop(store);
                    let mut victims = [files(&dir, "seg"), files(&dir, "idx")].concat();
                    victims.extend(["manifest-a", "manifest-b"].map(|name| dir.join("segments").join(name)));
                    let victim = random.choice(victims).unwrap();
                    flip(&victim, if random.bool() { 5 } else { random.u64(..length(&victim)) });
                    store = open(&dir);
                    repaired += model.repair(&*store);
                }
            }
            if action > 10 {
                store.flush().unwrap();
                flushed = model.clone();
                let name_and_length = |path: &PathBuf| (path.file_name().unwrap().to_owned(), length(path));
                flushed_lengths = files(&dir, "seg").iter().map(name_and_length).collect();
            }
            model.check(&*store, seq);
        }
        model.check(&*store, Seq(0));
    }
    assert!(repaired > 0);
}

#[test]
fn a_block_that_overlaps_stored_ones_keeps_those_with_other_keys() {
    let dir = TempDir::new().unwrap();
    let store = open(dir.path());
    let mut model = Model::default();
    model.blocks.extend([0, 1, 3, 9].map(|number| insert(&*store, number)));
    store.insert(Seq(4)..=Seq(27), b"accepted as lost").unwrap();
    model.blocks.insert(Seq(4), Bytes::from_static(b"accepted as lost"));
    (0..32).for_each(|seq| model.check(&*store, Seq(seq)));
}

#[test]
fn trimming_to_a_size_frees_disk_space() {
    let dir = TempDir::new().unwrap();
    let store = open(dir.path());
    (0..1500).for_each(|number| drop(insert(&*store, number)));
    store.flush().unwrap();
    let on_disk = || files(dir.path(), "seg").iter().map(|path| length(path)).sum::<u64>();
    let total_bytes = on_disk();
    assert_eq!((store.size_bytes(), store.start_within(total_bytes)), (total_bytes, None));
    let start = store.start_within(total_bytes / 2).unwrap();
    store.remove_before(start).unwrap().unwrap();
    store.reclaim().unwrap();
    assert!((total_bytes / 4..=total_bytes / 2).contains(&on_disk()), "{} of {total_bytes}", on_disk());
    assert_eq!((store.size_bytes(), store.first().unwrap()), (on_disk(), Some(start)));
    assert_eq!(store.start_within(total_bytes / 2), None);
    assert!(store.start_within(0).is_some_and(|newest| newest < block(1499).0));
}

#[test]
fn a_block_of_16_mib_survives_a_restart_that_continues_its_segment() {
    let dir = TempDir::new().unwrap();
    let large = Bytes::from(vec![7; 16 << 20]);
    open(dir.path()).insert(Seq(1)..=Seq(3), &large).unwrap();
    let store = open(dir.path());
    let next = insert(&*store, 1);
    assert!(store.from(Seq(0)).map(Result::unwrap).eq([(Seq(1), large), next]));
    assert_eq!(files(dir.path(), "seg").len(), 1);
}

#[test]
fn a_full_disk_is_reported_and_leaves_the_store_valid() {
    let dir = TempDir::new().unwrap();
    let store = open(dir.path());
    let kept = insert(&*store, 0);
    store.flush().unwrap();
    std::os::unix::fs::symlink("/dev/full", dir.path().join("segments/000000000001.seg")).unwrap();
    let error = store.insert(Seq(10)..=Seq(10), &[1; 20_000]).unwrap_err();
    assert_eq!(error.kind(), io::ErrorKind::StorageFull);
    assert_eq!(store.flush().unwrap_err().kind(), io::ErrorKind::StorageFull);
    drop(store);
    assert!(open(dir.path()).from(Seq(0)).map(Result::unwrap).eq([kept]));
}

/// Writes records 1 to 3000 in three segments.
fn ledger_in(dir: &Path, entries: &[Vec<Record>]) -> Ledger {
    let (ledger, _) = Ledger::open(dir).unwrap();
    for third in entries.chunks(1000).rev() {
        third.iter().for_each(|records| ledger.append(records).unwrap());
    }
    ledger
}

#[test]
fn only_the_corrupt_records_are_fetched_again() {
    let (root, entries) = (TempDir::new().unwrap(), inventory(3000).1);
    let peer = ledger_in(&root.path().join("peer"), &entries);
    type Corruption = fn(&Path);
    let corruptions: [(Corruption, u64); 3] = [
        (|path| flip(path, length(path) - 1), 500),
        (|path| truncate(path, length(path) - 1), 500),
        (|path| fs::remove_file(path).unwrap(), 1000),
    ];
    for (number, (corrupt, max_lost)) in corruptions.into_iter().enumerate() {
        for (segment, end) in [(0, 3000), (1, 2000)] {
            let dir = root.path().join(format!("{number}-{segment}"));
            drop(ledger_in(&dir, &entries));
            corrupt(&files(&dir, "seg")[segment]);
            let (ledger, aside) = Ledger::open(&dir).unwrap();
            assert_eq!(aside, None);
            ledger.note_snapshot(Seq(3000), Seq(1)).unwrap();
            assert!(ledger.movements(Seq(0), 3000).is_err());
            ledger.reopen_damaged().unwrap();
            let (after, upto) = ledger.gap().unwrap();
            assert!(upto == Seq(end) && upto.0 - after.0 <= max_lost, "{after} to {upto}");
            assert!(matches!(ledger.movement(upto), Err(LedgerError::Rebuilding { .. })));
            ledger.fill(&peer.blocks(after, upto, usize::MAX).unwrap()).unwrap();
            assert!(ledger.movements(Seq(0), 3000).unwrap() == entries.concat());
            ledger.trim(Seq(3001)).unwrap();
            ledger.drop_trimmed().unwrap();
            assert_eq!(
                (files(&dir, "seg").len(), files(&dir, "damaged").len()),
                (0, usize::from(max_lost < 1000))
            );
        }
    }
}

#[test]
fn segments_without_a_manifest_are_set_aside() {
    let root = TempDir::new().unwrap();
    let dir = root.path().join("ledger");
    drop(ledger_in(&dir, &inventory(10).1));
    for name in ["manifest-a", "manifest-b"] {
        flip(&dir.join("segments").join(name), 10);
    }
    let (ledger, aside) = Ledger::open(&dir).unwrap();
    assert!(aside.unwrap().contains("ledger.damaged-1"));
    assert_eq!(
        (ledger.last_seq().unwrap(), files(&root.path().join("ledger.damaged-1"), "seg").len()),
        (Seq(0), 1)
    );
}
