use std::fs;
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use holdfast_model::{Reference, codec};
use tempfile::TempDir;
use uuid::Uuid;

use super::*;
use crate::storage::archive::MemoryIndex;

/// Enough records for several flushes and a compaction.
const RECORDS: u64 = 24_000;

fn order(number: u64) -> OrderId {
    OrderId::from_uuid(Uuid::from_u128(
        u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835),
    ))
}

fn id(number: u64) -> ArchiveId {
    ArchiveId::Order(order(number))
}

/// Returns the index key for one of 100 distinct order references, chosen by `number`.
fn reference(number: u64, cursor: u64) -> ReferenceKey {
    ReferenceKey::new(&Reference::new(format!("R{}", number % 100)).unwrap(), cursor)
}

/// Builds an archived record with an empty body, since the index ignores the body.
fn record(position: u64, number: u64) -> ArchivedRecord {
    let fields = (Seq(position), id(number), None::<u8>, Some(reference(number, number)), Vec::<u8>::new());
    codec::decode(&codec::encode(&fields)).unwrap()
}

/// Adds the records at `positions`. Their order numbers repeat after `orders`.
fn add(index: &dyn Index, positions: RangeInclusive<u64>, orders: u64) {
    let records: Vec<_> = positions.map(|position| record(position, (position - 1) % orders + 1)).collect();
    for batch in records.chunks(250) {
        index.add(batch, batch[batch.len() - 1].position()).unwrap();
    }
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(dir).unwrap().map(|file| file.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

fn bytes_on_disk(dir: &Path) -> u64 {
    files(dir).iter().filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
}

fn eventually(what: &str, condition: impl Fn() -> bool) {
    let began = Instant::now();
    while !condition() {
        assert!(began.elapsed() < Duration::from_secs(30), "timed out: {what}");
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Writes an index with one table, closes it, and returns its directory.
fn stored(records: u64) -> TempDir {
    let dir = TempDir::new().unwrap();
    let index = LsmIndex::open(dir.path()).unwrap();
    add(&index, 1..=records, records);
    index.flush().unwrap();
    dir
}

#[test]
fn the_lsm_index_matches_the_in_memory_index_across_flushes_compactions_and_restarts() {
    let (dir, expected, orders) = (TempDir::new().unwrap(), MemoryIndex::default(), 5000);
    for first in (1..RECORDS).step_by(3000) {
        let index = LsmIndex::open(dir.path()).unwrap();
        add(&index, index.indexed().0 + 1..=first + 2999, orders);
        add(&expected, first..=first + 2999, orders);
        assert_eq!(index.indexed(), expected.indexed());
        for number in 1..=orders + 100 {
            assert_eq!(index.position(id(number)).unwrap(), expected.position(id(number)).unwrap());
        }
        for (cursor, limit) in [(0, 1000), (0, 3), (2007, 7), (u64::MAX, 1)] {
            let after = reference(7, cursor);
            assert_eq!(index.orders(after, limit).unwrap(), expected.orders(after, limit).unwrap());
        }
    }
}

#[test]
fn a_crash_loses_only_a_suffix() {
    let dir = TempDir::new().unwrap();
    let index = LsmIndex::open(dir.path()).unwrap();
    add(&index, 1..=3000, RECORDS);
    index.buffer.write().clear();
    drop(index);
    let index = LsmIndex::open(dir.path()).unwrap();
    let indexed = index.indexed().0;
    assert!((1..3000).contains(&indexed), "{indexed}");
    for number in 1..=3000 {
        assert_eq!(index.position(id(number)).unwrap(), (number <= indexed).then_some(Seq(number)));
    }
}

#[test]
fn a_small_index_has_no_files_and_a_cleared_one_stays_empty() {
    let dir = TempDir::new().unwrap();
    let index = LsmIndex::open(dir.path()).unwrap();
    add(&index, 1..=100, RECORDS);
    assert_eq!((index.position(id(7)).unwrap(), files(dir.path())), (Some(Seq(7)), Vec::new()));
    add(&index, 101..=3000, RECORDS);
    assert!(index.size_bytes() > 0);
    index.clear().unwrap();
    assert_eq!((index.indexed(), index.position(id(7)).unwrap(), index.size_bytes()), (Seq(0), None, 0));
    drop(index);
    assert_eq!(LsmIndex::open(dir.path()).unwrap().indexed(), Seq(0));
}

#[test]
fn a_trim_frees_disk_space_without_further_writes() {
    let dir = stored(RECORDS);
    let (index, before) = (LsmIndex::open(dir.path()).unwrap(), bytes_on_disk(dir.path()));
    let start = RECORDS - 999;
    index.trim(Seq(start));
    eventually("the disk space is freed", || bytes_on_disk(dir.path()).max(index.size_bytes()) < before / 10);
    drop(index);
    let index = LsmIndex::open(dir.path()).unwrap();
    assert_eq!(index.indexed(), Seq(RECORDS));
    assert_eq!(
        [start - 1, start].map(|number| index.position(id(number)).unwrap()),
        [None, Some(Seq(start))]
    );
    assert_eq!(index.orders(reference(1, 0), 1).unwrap(), [(start, order(start))]);
}

#[test]
fn a_bit_flip_never_makes_a_known_id_look_new() {
    let original = stored(300);
    let (mut emptied, mut refused) = (0, 0);
    for corrupt_file in files(original.path()) {
        let length = usize::try_from(corrupt_file.metadata().unwrap().len()).unwrap();
        for offset in (0..length).step_by(length.div_ceil(24)) {
            let dir = TempDir::new().unwrap();
            for file in files(original.path()) {
                let (copy, mut bytes) =
                    (dir.path().join(file.strip_prefix(original.path()).unwrap()), fs::read(&file).unwrap());
                if file == corrupt_file {
                    bytes[offset] ^= 1;
                }
                fs::create_dir_all(copy.parent().unwrap()).unwrap();
                fs::write(copy, bytes).unwrap();
            }
            let index = LsmIndex::open(dir.path()).unwrap();
            emptied += u64::from(index.indexed() == Seq(0));
            for number in 1..=index.indexed().0 {
                match index.position(id(number)) {
                    Ok(position) => assert_eq!(position, Some(Seq(number)), "{corrupt_file:?} at {offset}"),
                    Err(error) => {
                        assert_eq!(error.kind(), io::ErrorKind::InvalidData);
                        refused += 1;
                    }
                }
            }
        }
    }
    assert!(emptied > 0 && refused > 0, "{emptied} emptied, {refused} refused");
}

#[test]
fn a_failed_flush_loses_nothing_and_its_files_are_removed() {
    let dir = stored(300);
    let index = LsmIndex::open(dir.path()).unwrap();
    add(&index, 301..=800, RECORDS);
    *index.compactor.lock() = None;
    // A directory in place of the next manifest fails the flush after its table is written.
    let version = u64::from_le_bytes(*fs::read(dir.path().join("current")).unwrap().first_chunk().unwrap());
    let (blocker, tables) = (dir.path().join(format!("v{}", version + 1)), dir.path().join("tables"));
    fs::create_dir(&blocker).unwrap();
    let more: Vec<_> = (801..=900).map(|number| record(number, number)).collect();
    assert!(index.add(&more, Seq(900)).is_err());
    assert_eq!((index.indexed(), index.position(id(800)).unwrap()), (Seq(800), Some(Seq(800))));
    assert_eq!(files(&tables).len(), 2);
    fs::remove_dir(blocker).unwrap();
    index.tables().unwrap().compact_once().unwrap();
    assert_eq!(files(&tables).len(), 1);
    index.add(&more, Seq(900)).unwrap();
    assert!((1..=900).all(|number| index.position(id(number)).unwrap() == Some(Seq(number))));
}

#[test]
fn an_error_that_is_not_corruption_fails_the_open_and_keeps_the_index() {
    let (dir, aside) = (stored(2000), TempDir::new().unwrap());
    // Opening deletes the manifests that the engine no longer needs.
    drop(LsmIndex::open(dir.path()).unwrap());
    for file in files(dir.path()) {
        // A symbolic link to itself cannot be opened even by root, and says nothing about the file's contents.
        let saved = aside.path().join("saved");
        fs::rename(&file, &saved).unwrap();
        std::os::unix::fs::symlink(&file, &file).unwrap();
        let opened = LsmIndex::open(dir.path()).map(|index| index.indexed());
        assert!(!matches!(opened, Ok(Seq(0))), "{file:?} made the index start empty");
        _ = fs::remove_file(&file);
        fs::rename(&saved, &file).unwrap();
        assert_eq!(
            LsmIndex::open(dir.path()).unwrap().position(id(2000)).unwrap(),
            Some(Seq(2000)),
            "{file:?}"
        );
    }
}
