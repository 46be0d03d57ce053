//! The ledger on real files: what it gives, what it lacks, and what becomes of one that is damaged.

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

/// Like `filled`, in the format of earlier releases.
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
fn the_ledger_gives_ranges_and_survives_a_reopening_and_a_replay() {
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
        // Only the model can construct a detail.
        detail: Some(codec::decode(&codec::encode(&detail)).unwrap()),
    });
    let dir = TempDir::new().unwrap();
    let ledger = filled(&dir, 20);
    ledger.append(std::slice::from_ref(&event)).unwrap();
    ledger.flush().unwrap();
    drop(ledger);
    assert!(filled(&dir, 0).movements(Seq(20), 10).unwrap() == [event]);
}

/// What is done to a database of blocks.
#[derive(Debug, Clone)]
enum Step {
    Insert(u64, usize),
    Remove(RangeInclusive<u64>),
    Reopen,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    const LARGE: usize = 5000;
    // Most blocks come after all others.
    let next = || (1..10_u64, 1..LARGE).prop_map(|(after, bytes)| Step::Insert(1000 + after, bytes));
    let any = (0..400_u64, 1..LARGE).prop_map(|(first, bytes)| Step::Insert(first, bytes));
    let remove = (0..400_u64, 0..100_u64).prop_map(|(first, count)| Step::Remove(first..=first + count));
    proptest::collection::vec(prop_oneof![6 => next(), 2 => any, 1 => remove, 1 => Just(Step::Reopen)], 1..60)
}

proptest! {
    #![proptest_config(cases(16))]

    #[test]
    fn blocks_are_found_one_by_one_however_they_are_grouped(steps in steps()) {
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
fn a_ledger_of_the_release_before_is_read_and_stays_as_that_reads_it() {
    // It writes blocks as they are, and may not have let go of the lock yet when the next one opens the database.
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
fn a_large_entry_leaves_nothing_where_a_flush_does_not_reach() {
    let dir = TempDir::new().unwrap();
    let ledger = filled_in_sled(&dir, 0);
    let movements: Vec<_> = inventory(10_000).1.into_iter().flatten().collect();
    ledger.append(&movements).unwrap();
    ledger.flush().unwrap();
    // sled keeps large pages in files of their own, and syncs none of them.
    let apart = std::fs::read_dir(dir.path().join("ledger").join("blobs")).map_or(0, Iterator::count);
    assert_eq!(apart, 0);
    assert_eq!(ledger.movements(Seq(0), 20_000).unwrap(), movements);
    assert_eq!(ledger.history(Seq(9_999), 3).unwrap().len(), 1);
    assert_eq!(ledger.last_seq().unwrap(), Seq(10_000));
}

#[test]
fn what_is_missing_is_told_and_filled() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let whole = filled(&other, 30);
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(10), Seq(30))));
    assert!(matches!(ledger.movements(Seq(5), 10), Err(LedgerError::Rebuilding { .. })));
    assert_eq!(seqs(&ledger.movements(Seq(5), 5).unwrap()), [6, 7, 8, 9, 10]);
    drop(ledger);
    // It knows after a restart, and goes on block by block.
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    let mut steps = 0;
    while let Some((after, upto)) = ledger.gap() {
        ledger.fill(&whole.blocks(after, upto, 300).unwrap()).unwrap();
        assert!(ledger.gap().is_none_or(|(next, _)| next > after));
        steps += 1;
    }
    assert!(steps > 1);
    assert_eq!(ledger.movements(Seq(0), 100).unwrap(), whole.movements(Seq(0), 100).unwrap());
}

#[test]
fn what_does_not_follow_is_refused_and_what_does_is_taken() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let whole = filled(&other, 30);
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    let block = |seq: u64| whole.blocks(Seq(seq - 1), Seq(seq), 1).unwrap().remove(0);
    let empty = (Seq(11), Bytes::from(codec::encode(&Vec::<Record>::new())));
    let nonsense = (Seq(11), Bytes::from_static(b"nonsense"));
    let under_another_name = (Seq(11), block(12).1);
    for blocks in [
        vec![],
        vec![block(12)],
        vec![block(10)],
        vec![empty],
        vec![nonsense.clone()],
        vec![under_another_name],
    ] {
        assert!(ledger.fill(&blocks).is_err(), "{blocks:?}");
        assert_eq!(ledger.gap(), Some((Seq(10), Seq(30))));
    }
    // A hole in what is sent, and damage, cost nothing of what comes before.
    ledger.fill(&[block(11), block(12), block(14)]).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(12), Seq(30))));
    ledger.fill(&[block(13), (Seq(14), nonsense.1)]).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(13), Seq(30))));
    assert_eq!(seqs(&ledger.movements(Seq(10), 3).unwrap()), [11, 12, 13]);
}

#[test]
fn a_trim_into_a_gap_leaves_one_that_can_be_filled() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let whole = filled(&other, 30);
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    for ledger in [&whole, &ledger] {
        ledger.trim(Seq(20)).unwrap();
    }
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(19), Seq(30))), Seq(20)));
    assert!(matches!(ledger.movements(Seq(5), 1), Err(LedgerError::Compacted { oldest: Seq(20) })));
    assert!(matches!(ledger.at(Seq(5), Seq(5)), Err(LedgerError::Compacted { oldest: Seq(20) })));
    ledger.fill(&whole.blocks(Seq(19), Seq(30), 1 << 20).unwrap()).unwrap();
    assert_eq!(ledger.gap(), None);
    assert_eq!(seqs(&ledger.movements(Seq(19), 2).unwrap()), [20, 21]);

    // Beyond its end nothing of it needs to be fetched.
    let dir = TempDir::new().unwrap();
    let ledger = filled(&dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    ledger.trim(Seq(31)).unwrap();
    assert_eq!((ledger.gap(), ledger.start(), ledger.last_seq().unwrap()), (None, Seq(31), Seq(10)));
    ledger.drop_trimmed().unwrap();
    assert_eq!((ledger.gap(), ledger.start(), ledger.last_seq().unwrap()), (None, Seq(31), Seq(0)));
}

#[test]
fn what_is_trimmed_is_dropped_afterwards_and_never_all_at_once() {
    let dir = TempDir::new().unwrap();
    let ledger = filled_in_sled(&dir, 2_500);
    ledger.trim(Seq(2_401)).unwrap();
    assert!(matches!(ledger.movements(Seq(2_399), 1), Err(LedgerError::Compacted { oldest: Seq(2_401) })));
    // Whoever applies entries waits for a trim, and for one such step at most.
    let steps: Vec<bool> = std::iter::repeat_with(|| ledger.drop_trimmed().unwrap()).take(4).collect();
    assert_eq!(steps, [true, true, false, false]);
    assert_eq!(seqs(&ledger.movements(Seq(2_400), 1_000).unwrap()), (2_401..=2_500).collect::<Vec<_>>());
}

#[test]
fn a_snapshot_from_behind_a_trim_drops_what_came_before() {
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

/// A ledger with movements 1 to 10 and 31 to 40; those in between are missing.
fn with_a_gap(dir: &TempDir) -> Ledger {
    let ledger = filled(dir, 10);
    ledger.note_snapshot(Seq(30), Seq(1)).unwrap();
    for movements in inventory(40).1.into_iter().skip(30) {
        ledger.append(&movements).unwrap();
    }
    ledger
}

#[test]
fn a_snapshot_of_what_came_after_a_gap_does_not_widen_it() {
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    for seq in [35, 40] {
        ledger.note_snapshot(Seq(seq), Seq(1)).unwrap();
        assert_eq!(ledger.gap(), Some((Seq(10), Seq(30))));
    }
    // What is missing behind it as well is fetched along with it.
    ledger.note_snapshot(Seq(45), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(10), Seq(45))));
}

#[test]
fn what_no_member_has_is_given_up_and_the_ledger_starts_after_it() {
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
fn only_what_no_member_has_is_given_up() {
    let (dir, other) = (TempDir::new().unwrap(), TempDir::new().unwrap());
    let whole = filled(&other, 40);
    let ledger = with_a_gap(&dir);
    assert_eq!(ledger.abandon_gap(Some(Seq(21))).unwrap(), Some((Seq(11), Seq(20))));
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(20), Seq(30))), Seq(21)));
    ledger.fill(&whole.blocks(Seq(20), Seq(30), 1 << 20).unwrap()).unwrap();
    assert_eq!(ledger.movements(Seq(20), 100).unwrap(), whole.movements(Seq(20), 100).unwrap());

    // A gap that covers what is here loses nothing of that.
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    ledger.note_snapshot(Seq(45), Seq(1)).unwrap();
    assert_eq!(ledger.abandon_gap(None).unwrap(), Some((Seq(11), Seq(30))));
    assert_eq!((ledger.gap(), ledger.start()), (Some((Seq(40), Seq(45))), Seq(31)));
    assert_eq!(ledger.abandon_gap(None).unwrap(), Some((Seq(41), Seq(45))));
    assert_eq!((ledger.gap(), ledger.start(), ledger.last_seq().unwrap()), (None, Seq(46), Seq(0)));
}

#[test]
fn a_member_that_lacks_what_it_is_asked_for_says_what_it_has_after_it() {
    let dir = TempDir::new().unwrap();
    let ledger = with_a_gap(&dir);
    let firsts = |after, upto| {
        let blocks = ledger.blocks(Seq(after), Seq(upto), 1 << 20).unwrap();
        blocks.into_iter().map(|(first, _)| first.0).collect::<Vec<_>>()
    };
    assert_eq!(firsts(7, 40), [8, 9, 10], "not beyond the gap");
    assert_eq!(firsts(10, 32), [31, 32]);
    assert_eq!(firsts(15, 32), [31, 32]);
    assert_eq!(firsts(15, 30), [0; 0]);
    assert_eq!(firsts(40, 50), [0; 0]);
    ledger.abandon_gap(None).unwrap();
    assert_eq!(firsts(0, 32), [31, 32]);
}

#[test]
fn a_ledger_that_will_not_open_is_set_aside() {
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
fn a_ledger_that_is_let_go_of_a_moment_later_is_waited_for() {
    let dir = TempDir::new().unwrap();
    let held = filled(&dir, 10);
    held.flush().unwrap();
    let path = dir.path().join("ledger");
    let opening = std::thread::spawn(move || Ledger::open(&path).map(|(ledger, _)| ledger.last_seq()));
    // What is tested is that it is still held by then; the other order would pass as well.
    std::thread::sleep(std::time::Duration::from_millis(100));
    drop(held);
    assert_eq!(opening.join().unwrap().unwrap().unwrap(), Seq(10));
}

#[test]
fn a_ledger_that_opens_empty_after_damage_is_rebuilt() {
    let dir = TempDir::new().unwrap();
    drop(filled_in_sled(&dir, 10));
    let db = dir.path().join("ledger").join("db");
    let size = std::fs::metadata(&db).unwrap().len();
    std::fs::write(&db, vec![0x5a; usize::try_from(size).unwrap()]).unwrap();
    let (ledger, _) = Ledger::open(&dir.path().join("ledger")).unwrap();
    ledger.note_snapshot(Seq(10), Seq(1)).unwrap();
    assert_eq!(ledger.gap(), Some((Seq(0), Seq(10))));
}

/// sled cuts off what it cannot read: what is left must be the beginning, since the node asks the others for the rest.
#[test]
fn a_ledger_of_which_bits_have_turned_gives_its_beginning_or_an_error() {
    let dir = TempDir::new().unwrap();
    let whole = filled_in_sled(&dir, 1000);
    whole.flush().unwrap();
    let records = whole.movements(Seq(0), 1000).unwrap();
    drop(whole);
    let file = |name: &str| std::fs::read(dir.path().join("ledger").join(name)).unwrap();
    let (database, settings) = (file("db"), file("conf"));
    let mut shortened = 0;
    for seed in 0..40 {
        let mut random = fastrand::Rng::with_seed(seed);
        let path = dir.path().join(seed.to_string());
        std::fs::create_dir(&path).unwrap();
        let mut damaged = database.clone();
        for _ in 0..random.usize(1..20) {
            damaged[random.usize(..database.len())] ^= 1 << random.u8(..8);
        }
        std::fs::write(path.join("db"), damaged).unwrap();
        std::fs::write(path.join("conf"), &settings).unwrap();
        let (ledger, _) = Ledger::open(&path).unwrap();
        if let Ok(found) = ledger.movements(Seq(0), 1000) {
            assert!(records.starts_with(&found), "seed {seed}");
            shortened += u32::from(found.len() < 1000);
        }
    }
    assert!(shortened > 0, "no damage was seen");
}

#[test]
fn a_ledger_that_was_found_damaged_while_it_was_in_use_is_set_aside_at_the_next_start() {
    let dir = TempDir::new().unwrap();
    // Enough for several pages.
    const MANY: usize = 12_000;
    let ledger = filled_in_sled(&dir, MANY as u64);
    ledger.flush().unwrap();
    let path = dir.path().join("ledger");
    // sled reads a page when it needs it, once its memory has forgotten it.
    drop(ledger);
    let (ledger, _) = Ledger::open(&path).unwrap();
    let size = std::fs::metadata(path.join("db")).unwrap().len();
    std::fs::write(path.join("db"), vec![0x5a; usize::try_from(size).unwrap()]).unwrap();
    assert!(ledger.movements(Seq(0), MANY).is_err());
    drop(ledger);
    let (_, aside) = Ledger::open(&path).unwrap();
    assert!(aside.unwrap().contains("found damaged while it was in use"));
}

/// A database on a full disk.
struct Full;

fn full<T>() -> io::Result<T> {
    Err(io::ErrorKind::StorageFull.into())
}

impl StoreLocation for Full {
    fn open(&self) -> io::Result<Arc<dyn Store>> {
        Ok(Arc::new(Self))
    }

    fn set_aside(&self) -> io::Result<String> {
        full()
    }
}

impl Store for Full {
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

/// It is read until it has stopped.
#[test]
fn a_member_whose_ledger_fails_knows_how_far_its_state_is() {
    let (ledger, _) = Ledger::open_at(&Full).unwrap();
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
fn a_large_entry_is_in_the_same_blocks_though_it_was_written_in_parts() {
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
    assert_eq!(state.look(|at| at.fresh.after(Seq(0), usize::MAX)), records, "for whoever follows closely");
}
