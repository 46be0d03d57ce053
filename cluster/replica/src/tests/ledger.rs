//! Tests the ledger on real files: reads, trims, gaps and recovery from corruption.

use std::collections::BTreeMap;
use std::io;
use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_fuzz::cases;
use holdfast_model::{
    ClusterTime, Entry, HoldId, Inventory, Line, MAX_ID_BYTES, OrderEvent, OrderEventKind, OrderId,
    OrderPart, OrderStatus, Quantity, Record, Seq, UtcMillis, codec,
};
use proptest::prelude::*;
use tempfile::TempDir;

use super::{entry, inventory};
use crate::storage::applied_state::{At, State};
use crate::storage::archive::{Archive, MemoryIndex};
use crate::storage::block_log::{Blocks, DirLocation, SledLocation, Store, StoreLocation};
use crate::storage::ledger::Ledger;
use crate::types::{LedgerError, LogIdRecord, MembershipRecord};

fn filled(dir: &TempDir, count: u64) -> Ledger {
    let (ledger, aside) = Ledger::open(&dir.path().join("ledger")).unwrap();
    assert_eq!(aside, None);
    for movements in inventory(count).1 {
        ledger.append(&movements).unwrap();
    }
    ledger
}

/// Like `filled`, but stores the ledger in sled, the format of earlier releases.
fn filled_in_sled(dir: &TempDir, count: u64) -> Ledger {
    drop(SledLocation::new(&dir.path().join("ledger")).open().unwrap());
    filled(dir, count)
}

fn state_with(ledger: Ledger, dir: &TempDir) -> State {
    let location = DirLocation::new(&dir.path().join("archive"));
    let (archive, _) = Archive::open_at(&location, Arc::new(MemoryIndex::default())).unwrap();
    State::new(At::new(Inventory::new(), None, MembershipRecord::default()), ledger, archive, None)
}

fn seqs(records: &[Record]) -> Vec<u64> {
    records.iter().map(|record| record.seq().0).collect()
}

#[test]
fn the_ledger_serves_ranges_after_a_reopen_a_replay_and_a_trim() {
    let dir = TempDir::new().unwrap();
    let ledger = filled(&dir, 20);
    assert_eq!(seqs(&ledger.movements(Seq(5), 4).unwrap()), [6, 7, 8, 9]);
    assert_eq!(seqs(&ledger.movements(Seq(18), 9).unwrap()), [19, 20]);
    assert_eq!(ledger.movement(Seq(7)).unwrap().unwrap().seq(), Seq(7));
    assert_eq!(ledger.movement(Seq(21)).unwrap(), None);
    ledger.flush().unwrap();
    drop(ledger);
    let ledger = filled(&dir, 25);
    assert_eq!(ledger.last_seq().unwrap(), Seq(25));
    assert_eq!(ledger.movements(Seq(0), 100).unwrap().len(), 25);
    ledger.trim(Seq(10)).unwrap();
    assert!(matches!(ledger.movements(Seq(3), 1), Err(LedgerError::Compacted { oldest: Seq(10) })));
    assert_eq!(seqs(&ledger.movements(Seq(9), 2).unwrap()), [10, 11]);
}

#[test]
fn the_largest_order_event_survives_a_reopening() {
    let line = |number: u32| {
        let id = format!("{number:0MAX_ID_BYTES$}");
        Line { store: id.parse().unwrap(), item: id.parse().unwrap(), qty: Quantity::new(1).unwrap() }
    };
    let detail =
        (OrderPart::Fulfillment("parcel".parse().unwrap()), (0..10_000).map(line).collect::<Vec<_>>());
    let event = Record::Order(OrderEvent {
        stores: Vec::new(),
        seq: Seq(21),
        at: ClusterTime(21),
        at_utc: UtcMillis(21),
        kind: OrderEventKind::Fulfilled,
        order: OrderId::from_uuid(uuid::Uuid::from_u128(1)),
        status: OrderStatus::Fulfilled,
        hold: HoldId::from_uuid(uuid::Uuid::from_u128(2)),
        payment: None,
        amount: None,
        actor: None,
        reason: None,
        reference: None,
        // Only the model crate can construct an event's detail, so the test decodes one from its fields.
        detail: Some(codec::decode(&codec::encode(&detail)).unwrap()),
    });
    let dir = TempDir::new().unwrap();
    let ledger = filled(&dir, 20);
    ledger.append(std::slice::from_ref(&event)).unwrap();
    ledger.flush().unwrap();
    drop(ledger);
    assert!(filled(&dir, 0).movements(Seq(20), 10).unwrap() == [event]);
}

/// An operation on a block store.
#[derive(Debug, Clone)]
enum Step {
    Insert(u64, usize),
    Remove(RangeInclusive<u64>),
    Reopen,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    const LARGE: usize = 5000;
    // Most inserts are appends. A key above 1000 stands for `key - 1000` past the last block.
    let next = || (1..10_u64, 1..LARGE).prop_map(|(after, bytes)| Step::Insert(1000 + after, bytes));
    let any = (0..400_u64, 1..LARGE).prop_map(|(first, bytes)| Step::Insert(first, bytes));
    let remove = (0..400_u64, 0..100_u64).prop_map(|(first, count)| Step::Remove(first..=first + count));
    proptest::collection::vec(prop_oneof![6 => next(), 2 => any, 1 => remove, 1 => Just(Step::Reopen)], 1..60)
}

proptest! {
    #![proptest_config(cases(16))]

    #[test]
    fn the_sled_store_matches_a_model_however_blocks_are_grouped(steps in steps()) {
        let dir = TempDir::new().unwrap();
        let open = || SledLocation::new(&dir.path().join("ledger")).open().unwrap();
        let (mut store, mut blocks) = (open(), BTreeMap::new());
        for step in steps {
            match step {
                Step::Insert(first, bytes) => {
                    let last = blocks.last_key_value().map_or(0, |(Seq(last), _)| *last);
                    let first = Seq(if first > 1000 { last + first - 1000 } else { first });
                    let block = Bytes::from(vec![first.0.to_le_bytes()[0]; bytes]);
                    store.insert(first..=first, &block).unwrap();
                    blocks.insert(first, block);
                }
                Step::Remove(firsts) => {
                    let firsts = Seq(*firsts.start())..=Seq(*firsts.end());
                    store.remove(firsts.clone()).unwrap();
                    blocks.retain(|first, _| !firsts.contains(first));
                }
                Step::Reopen => {
                    store.flush().unwrap();
                    drop(store);
                    store = open();
                }
            }
            let all = || blocks.iter().map(|(first, block)| (*first, block.clone()));
            prop_assert_eq!(store.first().unwrap(), all().next().map(|(first, _)| first));
            for seq in [0, 1, 50, 199, 400, u64::MAX].map(Seq) {
                prop_assert_eq!(store.upto(seq).unwrap(), all().rfind(|(first, _)| *first <= seq));
                let from: Vec<_> = store.from(seq).collect::<io::Result<_>>().unwrap();
                prop_assert_eq!(from, all().filter(|(first, _)| *first >= seq).collect::<Vec<_>>());
            }
        }
    }
}

#[test]
fn a_ledger_of_the_previous_release_is_read_and_keeps_its_format() {
    // The previous release stores blocks unpacked. Opening is retried because sled may not have released its lock yet.
    let blocks = |path: &std::path::Path| {
        let opened = (0..200).find_map(|_| {
            let db = sled::open(path);
            if db.is_err() {
                std::thread::sleep(std::time::Duration::from_millis(10));
            }
            db.ok()
        });
        opened.unwrap().open_tree("blocks").unwrap()
    };
    let (dir, movements) = (TempDir::new().unwrap(), inventory(2).1);
    let path = dir.path().join("ledger");
    let old = blocks(&path);
    old.insert(movements[0][0].seq().0.to_be_bytes(), codec::encode(&movements[0])).unwrap();
    old.flush().unwrap();
    drop(old);
    let (ledger, aside) = Ledger::open(&path).unwrap();
    assert_eq!((aside, ledger.movements(Seq(0), 9).unwrap()), (None, movements[0].clone()));
    ledger.append(&movements[1]).unwrap();
    ledger.flush().unwrap();
    drop(ledger);
    let (_, last) = blocks(&path).last().unwrap().unwrap();
    assert_eq!(codec::decode::<Vec<Record>>(&last).unwrap(), movements[1]);
}

#[test]
fn a_large_entry_creates_no_unsynced_sled_blob_files() {
    let dir = TempDir::new().unwrap();
    let ledger = filled_in_sled(&dir, 0);
    let movements: Vec<_> = inventory(10_000).1.into_iter().flatten().collect();
    ledger.append(&movements).unwrap();
    ledger.flush().unwrap();
    // sled stores large pages as separate blob files, which it never fsyncs.
    let blob_files = std::fs::read_dir(dir.path().join("ledger").join("blobs")).map_or(0, Iterator::count);
    assert_eq!(blob_files, 0);
    assert_eq!(ledger.movements(Seq(0), 20_000).unwrap(), movements);
    assert_eq!(ledger.history(Seq(9_999), 3).unwrap().len(), 1);
    assert_eq!(ledger.last_seq().unwrap(), Seq(10_000));
}

#[test]
fn a_gap_is_reported_survives_a_restart_and_is_filled() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let complete = filled(&other, 30);
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(10), Seq(30))));
    assert!(matches!(ledger.movements(Seq(5), 10), Err(LedgerError::Rebuilding { .. })));
    assert_eq!(seqs(&ledger.movements(Seq(5), 5).unwrap()), [6, 7, 8, 9, 10]);
    drop(ledger);
    // The ledger's gap (its range of missing records) survives a restart, and is then filled a few blocks at a time.
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    let mut steps = 0;
    while let Some((after, upto)) = ledger.gap() {
        ledger.fill(&complete.blocks(after, upto, 300).unwrap()).unwrap();
        assert!(ledger.gap().is_none_or(|(next, _)| next > after));
        steps += 1;
    }
    assert!(steps > 1);
    assert_eq!(ledger.movements(Seq(0), 100).unwrap(), complete.movements(Seq(0), 100).unwrap());
}

#[test]
fn filling_a_gap_accepts_only_valid_contiguous_blocks() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let complete = filled(&other, 30);
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    let block = |seq: u64| complete.blocks(Seq(seq - 1), Seq(seq), 1).unwrap().remove(0);
    let empty = (Seq(11), Bytes::from(codec::encode(&Vec::<Record>::new())));
    let garbage = (Seq(11), Bytes::from_static(b"nonsense"));
    let wrong_key = (Seq(11), block(12).1);
    for blocks in
        [vec![], vec![block(12)], vec![block(10)], vec![empty], vec![garbage.clone()], vec![wrong_key]]
    {
        assert!(ledger.fill(&blocks).is_err(), "{blocks:?}");
        assert_eq!(ledger.gap(), Some((Seq(10), Seq(30))));
    }
    // If a peer's response skips a block or has a corrupt one, the valid blocks before that point are still accepted.
    ledger.fill(&[block(11), block(12), block(14)]).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(12), Seq(30))));
    ledger.fill(&[block(13), (Seq(14), garbage.1)]).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(13), Seq(30))));
    assert_eq!(seqs(&ledger.movements(Seq(10), 3).unwrap()), [11, 12, 13]);
}

#[test]
fn a_trim_into_a_gap_leaves_a_smaller_gap_that_can_be_filled() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let complete = filled(&other, 30);
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    for ledger in [&complete, &ledger] {
        ledger.trim(Seq(20)).unwrap();
    }
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(19), Seq(30))), Seq(20)));
    assert!(matches!(ledger.movements(Seq(5), 1), Err(LedgerError::Compacted { oldest: Seq(20) })));
    assert!(matches!(ledger.at(Seq(5), Seq(5)), Err(LedgerError::Compacted { oldest: Seq(20) })));
    ledger.fill(&complete.blocks(Seq(19), Seq(30), 1 << 20).unwrap()).unwrap();
    assert_eq!(ledger.gap(), None);
    assert_eq!(seqs(&ledger.movements(Seq(19), 2).unwrap()), [20, 21]);

    // Trimming the ledger past the end of its missing range leaves nothing to fetch from peers.
    let dir = TempDir::new().unwrap();
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    ledger.trim(Seq(31)).unwrap();
    assert_eq!((ledger.gap(), ledger.start(), ledger.last_seq().unwrap()), (None, Seq(31), Seq(10)));
    ledger.drop_trimmed().unwrap();
    assert_eq!((ledger.gap(), ledger.start(), ledger.last_seq().unwrap()), (None, Seq(31), Seq(0)));
}

#[test]
fn trimmed_blocks_are_deleted_later_in_bounded_steps() {
    let dir = TempDir::new().unwrap();
    let ledger = filled_in_sled(&dir, 2_500);
    ledger.trim(Seq(2_401)).unwrap();
    assert!(matches!(ledger.movements(Seq(2_399), 1), Err(LedgerError::Compacted { oldest: Seq(2_401) })));
    // Log entries cannot be applied while trimmed blocks are being deleted, so each call deletes only a limited number.
    let steps: Vec<bool> = std::iter::repeat_with(|| ledger.drop_trimmed().unwrap()).take(4).collect();
    assert_eq!(steps, [true, true, false, false]);
    assert_eq!(seqs(&ledger.movements(Seq(2_400), 1_000).unwrap()), (2_401..=2_500).collect::<Vec<_>>());
}

#[test]
fn a_snapshot_from_a_trimmed_peer_drops_the_earlier_records() {
    let dir = TempDir::new().unwrap();
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(20)).unwrap();
    assert_eq!(
        (ledger.gap(), ledger.start(), ledger.last_seq().unwrap()),
        (Some((Seq(19), Seq(30))), Seq(20), Seq(0))
    );
    drop(ledger);
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(19), Seq(30))), Seq(20)));
}

/// Creates a ledger with movements 1 to 10 and 31 to 40, and a gap between them.
fn with_a_gap(dir: &TempDir) -> Ledger {
    let ledger = filled(dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    for movements in inventory(40).1.into_iter().skip(30) {
        ledger.append(&movements).unwrap();
    }
    ledger
}

#[test]
fn a_snapshot_widens_a_gap_only_if_it_is_past_the_end_of_the_ledger() {
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    for seq in [35, 40] {
        ledger.note_snapshot(Seq(seq), Seq(1)).unwrap();
        assert_eq!(ledger.gap(), Some((Seq(10), Seq(30))));
    }
    // A snapshot past the ledger's end extends the gap, so that both missing ranges are fetched together.
    ledger.note_snapshot(Seq(45), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(10), Seq(45))));
}

#[test]
fn abandoning_a_gap_moves_the_ledger_start_past_it() {
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    assert_eq!(ledger.abandon_gap(None).unwrap(), Some((Seq(11), Seq(30))));
    assert_eq!((ledger.gap(), ledger.start()), (None, Seq(31)));
    assert_eq!(ledger.abandon_gap(None).unwrap(), None);
    drop(ledger);
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    ledger.note_snapshot(Seq(40), Seq(1)).unwrap();
    assert_eq!((ledger.gap(), ledger.start()), (None, Seq(31)));
    for after in [0, 10, 29] {
        let error = ledger.movements(Seq(after), 1);
        assert!(matches!(error, Err(LedgerError::Compacted { oldest: Seq(31) })), "{error:?}");
    }
    assert_eq!(seqs(&ledger.movements(Seq(30), 100).unwrap()), (31..=40).collect::<Vec<_>>());
}

#[test]
fn only_records_that_no_member_has_are_abandoned() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let complete = filled(&other, 40);
    let ledger = with_a_gap(&dir);
    assert_eq!(ledger.abandon_gap(Some(Seq(21))).unwrap(), Some((Seq(11), Seq(20))));
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(20), Seq(30))), Seq(21)));
    ledger.fill(&complete.blocks(Seq(20), Seq(30), 1 << 20).unwrap()).unwrap();
    assert_eq!(ledger.movements(Seq(20), 100).unwrap(), complete.movements(Seq(20), 100).unwrap());

    // Records 11 to 30 and 41 to 45 are missing. Giving up on the first range must keep records 31 to 40.
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    ledger.note_snapshot(Seq(45), Seq(1)).unwrap();
    assert_eq!(ledger.abandon_gap(None).unwrap(), Some((Seq(11), Seq(30))));
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(40), Seq(45))), Seq(31)));
    assert_eq!(ledger.abandon_gap(None).unwrap(), Some((Seq(41), Seq(45))));
    assert_eq!((ledger.gap(), ledger.start(), ledger.last_seq().unwrap()), (None, Seq(46), Seq(0)));
}

#[test]
fn a_block_request_inside_a_gap_returns_the_blocks_after_the_gap() {
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    let firsts = |after, upto| {
        let blocks = ledger.blocks(Seq(after), Seq(upto), 1 << 20).unwrap();
        blocks.into_iter().map(|(first, _)| first.0).collect::<Vec<_>>()
    };
    assert_eq!(firsts(7, 40), [8, 9, 10], "the response stops at the gap");
    assert_eq!(firsts(10, 32), [31, 32]);
    assert_eq!(firsts(15, 32), [31, 32]);
    assert_eq!(firsts(15, 30), [0; 0]);
    assert_eq!(firsts(40, 50), [0; 0]);
    ledger.abandon_gap(None).unwrap();
    assert_eq!(firsts(0, 32), [31, 32]);
}

#[test]
fn a_ledger_that_fails_to_open_is_set_aside() {
    let dir = TempDir::new().unwrap();
    let ledger = filled_in_sled(&dir, 10);
    ledger.flush().unwrap();
    drop(ledger);
    let path = dir.path().join("ledger");
    std::fs::remove_file(path.join("db")).unwrap();
    std::fs::create_dir(path.join("db")).unwrap();
    let (ledger, aside) = Ledger::open(&path).unwrap();
    assert!(aside.unwrap().contains("ledger.damaged-1"));
    assert_eq!(ledger.last_seq().unwrap(), Seq(0));
    ledger.note_snapshot(Seq(10), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(0), Seq(10))));
}

#[test]
fn a_ledger_that_is_in_use_is_not_set_aside() {
    let dir = TempDir::new().unwrap();
    let held = filled(&dir, 10);
    let path = dir.path().join("ledger");
    assert!(matches!(Ledger::open(&path), Err(LedgerError::Damaged(text)) if text.contains("lock")));
    assert_eq!(held.last_seq().unwrap(), Seq(10));
    assert!(path.exists() && !dir.path().join("ledger.damaged-1").exists());
}

#[test]
fn opening_waits_for_a_lock_that_is_released_soon() {
    let dir = TempDir::new().unwrap();
    let held = filled(&dir, 10);
    held.flush().unwrap();
    let path = dir.path().join("ledger");
    let opening = std::thread::spawn(move || Ledger::open(&path).map(|(ledger, _)| ledger.last_seq()));
    // The sleep lets the other thread find the ledger locked. If that thread starts late, the test still passes.
    std::thread::sleep(std::time::Duration::from_millis(100));
    drop(held);
    assert_eq!(opening.join().unwrap().unwrap().unwrap(), Seq(10));
}

#[test]
fn a_ledger_that_opens_empty_after_corruption_is_rebuilt() {
    let dir = TempDir::new().unwrap();
    drop(filled_in_sled(&dir, 10));
    let db = dir.path().join("ledger").join("db");
    let size = std::fs::metadata(&db).unwrap().len();
    std::fs::write(&db, vec![0x5a; usize::try_from(size).unwrap()]).unwrap();
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    ledger.note_snapshot(Seq(10), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(0), Seq(10))));
}

/// sled truncates its file where it finds corruption. The remaining records must be a prefix, because the node fetches the rest
/// from its peers.
#[test]
fn a_ledger_with_bit_flips_returns_a_prefix_or_an_error() {
    let dir = TempDir::new().unwrap();
    let complete = filled_in_sled(&dir, 1000);
    complete.flush().unwrap();
    let records = complete.movements(Seq(0), 1000).unwrap();
    drop(complete);
    let file = |name: &str| std::fs::read(dir.path().join("ledger").join(name)).unwrap();
    let (database, settings) = (file("db"), file("conf"));
    let mut shortened = 0;
    for seed in 0..40 {
        let mut random = fastrand::Rng::with_seed(seed);
        let path = dir.path().join(seed.to_string());
        std::fs::create_dir(&path).unwrap();
        let mut corrupt = database.clone();
        for _ in 0..random.usize(1..20) {
            corrupt[random.usize(..database.len())] ^= 1 << random.u8(..8);
        }
        std::fs::write(path.join("db"), corrupt).unwrap();
        std::fs::write(path.join("conf"), &settings).unwrap();
        let (ledger, _) = Ledger::open(&path).unwrap();
        if let Ok(found) = ledger.movements(Seq(0), 1000) {
            assert!(records.starts_with(&found), "seed {seed}");
            shortened += u32::from(found.len() < 1000);
        }
    }
    assert!(shortened > 0, "no bit flip truncated the ledger");
}

#[test]
fn a_ledger_found_corrupt_at_runtime_is_set_aside_at_the_next_start() {
    let dir = TempDir::new().unwrap();
    // This many records fill several sled pages.
    const MANY: usize = 12_000;
    let ledger = filled_in_sled(&dir, MANY as u64);
    ledger.flush().unwrap();
    let path = dir.path().join("ledger");
    // Reopening empties sled's page cache, so that the read below goes to the corrupted file.
    drop(ledger);
    let (ledger, _) = Ledger::open(&path).unwrap();
    let size = std::fs::metadata(path.join("db")).unwrap().len();
    std::fs::write(path.join("db"), vec![0x5a; usize::try_from(size).unwrap()]).unwrap();
    assert!(ledger.movements(Seq(0), MANY).is_err());
    drop(ledger);
    let (_, aside) = Ledger::open(&path).unwrap();
    assert!(aside.unwrap().contains("found damaged while it was in use"));
}

/// A block store on a full disk: it is empty, and every write fails.
struct FullStore;

fn full<T>() -> io::Result<T> {
    Err(io::ErrorKind::StorageFull.into())
}

impl StoreLocation for FullStore {
    fn open(&self) -> io::Result<Arc<dyn Store>> {
        Ok(Arc::new(Self))
    }

    fn set_aside(&self) -> io::Result<String> {
        full()
    }
}

impl Store for FullStore {
    fn first(&self) -> io::Result<Option<Seq>> {
        Ok(None)
    }

    fn upto(&self, _: Seq) -> io::Result<Option<(Seq, Bytes)>> {
        Ok(None)
    }

    fn from(&self, _: Seq) -> Blocks {
        Box::new(std::iter::empty())
    }

    fn insert(&self, _: RangeInclusive<Seq>, _: &[u8]) -> io::Result<()> {
        full()
    }

    fn remove(&self, _: RangeInclusive<Seq>) -> io::Result<()> {
        full()
    }

    fn note(&self, _: &str) -> io::Result<Option<Bytes>> {
        Ok(None)
    }

    fn put_notes(&self, _: &[(&str, Vec<u8>)]) -> io::Result<()> {
        full()
    }

    fn flush(&self) -> io::Result<()> {
        full()
    }

    fn size_bytes(&self) -> u64 {
        0
    }
}

/// The member keeps serving reads until it has stopped, so its applied position must match its state.
#[test]
fn the_applied_position_matches_the_state_after_a_ledger_write_fails() {
    let (ledger, _) = Ledger::open_at(&FullStore).unwrap();
    let dir = TempDir::new().unwrap();
    let state = state_with(ledger, &dir);
    let last = LogIdRecord { term: 1, index: 1 };
    let applied = state.apply(last, &entry(1), (0, true));
    assert!(matches!(applied, Err(LedgerError::Full(_))), "{applied:?}");
    let (reached, seq, digest) =
        state.look(|at| (at.last, at.inventory.last_seq(), at.inventory.digest().total()));
    assert_eq!((reached, seq, state.digest_at(1)), (Some(last), Seq(1), Some(digest)));
}

#[test]
fn a_large_entry_yields_the_same_blocks_whether_written_at_once_or_in_parts() {
    const ROWS: u64 = 1000;
    let requests = (1..=ROWS).flat_map(|index| entry(index).requests).collect();
    let large = Entry { requests, ..Entry::default() };
    let dir = TempDir::new().unwrap();
    let open = |name: &str| Ledger::open(&dir.path().join(name)).unwrap().0;
    let (at_once, in_parts) = (open("at once"), open("in parts"));
    let records = Inventory::new().apply(&large).records;
    at_once.append(&records).unwrap();
    let state = state_with(in_parts, &dir);
    state.apply(LogIdRecord { term: 1, index: 1 }, &large, (0, false)).unwrap();
    let blocks = |ledger: &Ledger| ledger.blocks(Seq(0), Seq(ROWS), usize::MAX).unwrap();
    assert!(blocks(&at_once).len() > 10);
    assert_eq!(blocks(&state.ledger), blocks(&at_once));
    assert_eq!(
        state.look(|at| at.fresh.after(Seq(0), usize::MAX)),
        records,
        "the tail cache has every record"
    );
}
