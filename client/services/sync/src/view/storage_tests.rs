//! Tests what a view stores: compaction, recovery from a crash, corruption, and the conversion of a released view.

use std::collections::BTreeMap;
use std::fs;

use holdfast_sdk::model::{ItemId, StoreId};
use tempfile::TempDir;

use super::record::encode;
use super::storage::database::FILE_NAME;
use super::storage::released;
use super::tests::{OUTBOX, all, entries, epoch, movement, row, sales, store, subscription, view_at};
use super::*;
use crate::config::Outbox;

fn sqlite(dir: &TempDir) -> rusqlite::Connection {
    rusqlite::Connection::open(dir.path().join("view-1").join(FILE_NAME)).unwrap()
}

/// A random feed that creates, changes and removes up to 300 rows in three stores, and sends transfers to some of them.
struct Feed {
    random: fastrand::Rng,
    seq: u64,
    last_seqs: BTreeMap<(u8, u8), u64>,
}

impl Feed {
    fn new() -> Self {
        Self { random: fastrand::Rng::with_seed(7), seq: 1, last_seqs: BTreeMap::new() }
    }

    fn write(&mut self, view: &Generation, count: usize) {
        let mut records = Vec::new();
        while records.len() < count {
            let row = (self.random.u8(..3), self.random.u8(..100));
            let mut record = self.record(row, "COUNTED");
            if row.1 < 10 {
                let in_transit = InTransit { qty: self.random.u64(..3), expected_at: None };
                let to = StoreId::new(format!("S{}", row.0)).unwrap();
                record.incoming =
                    Some(Incoming { transfer: format!("T{}", self.random.u8(..3)), to, in_transit });
            }
            records.push(record);
            if row.1 >= 10 && self.random.u8(..10) == 0 {
                records.extend([self.record(row, "RETIRED"), self.record(row, "RETIRED")]);
                self.last_seqs.remove(&row);
            }
        }
        view.write(&records, Outbox { keep: 150, max: 150 }, all).unwrap();
    }

    fn record(&mut self, row: (u8, u8), kind: &str) -> FeedRecord {
        self.seq += 1;
        let prev_seq = self.last_seqs.insert(row, self.seq).unwrap_or(0);
        let mut record = movement(self.seq, prev_seq, kind, self.random.i64(0..500));
        let body = record.movement.as_mut().unwrap();
        (body.store_id, body.item_id) = (format!("S{}", row.0), format!("I{}", row.1));
        record
    }
}

/// Everything that can be read from a view that a [`Feed`] has written.
fn contents(view: &Generation) -> impl PartialEq + std::fmt::Debug + use<> {
    let of_store = |store: StoreId| {
        let head = view.head(&store).unwrap();
        let read = |after, limit| match view.entries(&store, after, limit, usize::MAX).unwrap() {
            Entries::Next(entries) => Some(entries),
            Entries::Missed => None,
        };
        let oldest = Vec::from_iter(0..=view.seq()).partition_point(|&after| read(after, 1).is_none());
        let outbox = read(oldest as u64, 1000).unwrap();
        assert_eq!(outbox.len() as u64, head.count);
        let items = (0..10).map(|item| ItemId::new(format!("I{item}")).unwrap()).collect();
        let incoming =
            view.availability(items, std::slice::from_ref(&store), &Default::default(), None).unwrap();
        (view.rows(&store, None, 1000).unwrap().rows, incoming, head, outbox)
    };
    let stores: Vec<_> = std::iter::successors(view.store_after(None), |store| view.store_after(Some(store)))
        .map(of_store)
        .collect();
    (view.mark(), stores, [1, 2].map(|number| view.position(subscription(number))))
}

#[test]
fn a_crash_at_any_stage_of_compaction_restores_the_last_flush() {
    let ((mut dir, mut views), mut feed) = (view_at(1), Feed::new());
    views.current().unwrap().set_position(subscription(1), Position::At(1));
    for _ in 0..70 {
        let view = views.current().unwrap();
        feed.write(&view, 26);
        view.set_position(subscription(2), Position::At(view.seq()));
        let expected = contents(&view);
        view.flush().unwrap();
        view.forget_position(subscription(2));
        let crashed = tempfile::tempdir().unwrap();
        fs::create_dir(crashed.path().join("view-1")).unwrap();
        for name in ["view-1/view.db", "view-1/view.db-wal"] {
            fs::copy(dir.path().join(name), crashed.path().join(name)).unwrap();
        }
        drop(view);
        views = Views::open(crashed.path()).unwrap().0;
        dir = crashed;
        assert_eq!(contents(&views.current().unwrap()), expected);
    }
    let first: u64 = sqlite(&dir).query_row("SELECT min(key) FROM journal", [], |row| row.get(0)).unwrap();
    assert!(first > 40, "compaction has only reached record {first}");
}

#[test]
fn the_database_stops_growing_under_repeated_imports() {
    let ((dir, views), mut feed) = (view_at(1), Feed::new());
    let view = views.current().unwrap();
    let mut pages_after = |nights| -> u64 {
        for _ in 0..nights {
            feed.write(&view, 300);
            view.flush().unwrap();
        }
        sqlite(&dir).query_row("PRAGMA page_count", [], |row| row.get(0)).unwrap()
    };
    let (early, late) = (pages_after(15), pages_after(60));
    assert!(late <= early + early / 4, "{early} pages grew to {late}");
}

#[test]
fn flushing_an_idle_view_writes_nothing() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let size_bytes = view.size_bytes();
    view.flush().unwrap();
    assert_eq!(view.size_bytes(), size_bytes);
}

#[test]
fn a_corrupt_or_missing_record_is_found_on_open() {
    for (damage, note) in [
        ("UPDATE journal SET value = zeroblob(length(value))", "checksum"),
        ("UPDATE manifest SET size = 1 << 60", "checksum"),
        ("DELETE FROM journal", "missing"),
    ] {
        let (dir, views) = view_at(1);
        drop(views);
        sqlite(&dir).execute_batch(damage).unwrap();
        let (views, notes) = Views::open(dir.path()).unwrap();
        assert!(views.current().is_none() && notes.len() == 1 && notes[0].contains(note), "{notes:?}");
        assert!(dir.path().join("view-1.damaged-1").exists());
    }
}

#[test]
fn a_gap_or_a_corrupt_block_in_the_outbox_is_detected() {
    let (dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&sales(400), OUTBOX, all).unwrap();
    view.flush().unwrap();
    assert_eq!(entries(&view, 1), Some((2..=400).collect()));
    sqlite(&dir).execute_batch("DELETE FROM blocks WHERE key = 257").unwrap();
    assert_eq!((entries(&view, 1), entries(&view, 257)), (None, Some((258..=400).collect())));
    sqlite(&dir).execute_batch("UPDATE blocks SET value = x'00'").unwrap();
    assert!(matches!(view.entries(&store(), 257, 1, 1), Err(ViewError::Damaged(_))));
}

#[test]
fn after_a_failed_flush_the_view_stays_readable_and_stores_nothing_more() {
    let (dir, views) = view_at(1);
    let view = views.current().unwrap();
    let fail = "CREATE TRIGGER fail BEFORE INSERT ON blocks BEGIN SELECT RAISE(ROLLBACK, 'full'); END";
    sqlite(&dir).execute_batch(fail).unwrap();
    for last in [200, 201] {
        view.write(&sales(last), OUTBOX, all).unwrap();
        assert!(view.flush().is_err());
        assert_eq!(entries(&view, 1), Some((2..=last).collect()));
    }
    drop((view, views));
    assert_eq!(Views::open(dir.path()).unwrap().0.current().unwrap().seq(), 1);
}

/// Writes a view of release 0.3 whose checksum is off by `error`, beside the remains of an interrupted conversion.
fn released_view(row: &Row, error: u128) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    let db = sled::open(dir.path().join("view-1")).unwrap();
    let mut sum = error;
    for (key, value) in [
        ("rS1\0A", row.encode()),
        ("tS1\0A\0T-1", encode(&InTransit { qty: 4, expected_at: None })),
        ("sS1", encode(&Head { last: 300, count: 291 })),
        ("d", encode(&())),
    ] {
        sum = sum.wrapping_add(released::checksum(key.as_bytes(), &value));
        db.insert(key, value).unwrap();
    }
    for seq in 10..=300_u64 {
        let value = [&[1][..], &(seq - 1).to_be_bytes(), b"{}"].concat();
        db.insert([&b"oS1\0"[..], &seq.to_be_bytes()].concat(), value).unwrap();
    }
    db.insert([&b"p"[..], &1_u128.to_be_bytes()].concat(), encode(&Position::At(20))).unwrap();
    db.insert("c", encode(&(epoch(), 300_u64, 7_i64, 1_u64, 1_u64, sum))).unwrap();
    db.flush().unwrap();
    fs::write(dir.path().join("view-1").join(FILE_NAME), "interrupted").unwrap();
    dir
}

#[test]
fn a_released_view_is_converted_with_its_transfers_outboxes_and_positions() {
    let stored =
        Row { last_seq: 300, detail: RowDetail { incoming: 4, ..RowDetail::default() }, ..Row::default() };
    let dir = released_view(&stored, 0);
    for _ in 0..2 {
        let view = Views::open(dir.path()).unwrap().0.current().unwrap();
        assert_eq!(view.mark(), Mark { epoch: epoch(), seq: 300, at_ms: 7, base: 1, details_level: 5 });
        assert_eq!(row(&view).as_ref(), Some(&stored));
        assert_eq!(view.state.read().rows.transfer(&store(), &"A".parse().unwrap(), "T-1").unwrap().qty, 4);
        assert_eq!((entries(&view, 8), entries(&view, 9)), (None, Some((10..=300).collect())));
        assert_eq!(view.position(subscription(1)), Some(Position::At(20)));
        assert!(!dir.path().join("view-1/db").exists());
    }
    let (_, notes) = Views::open(released_view(&stored, 1).path()).unwrap();
    assert!(notes.len() == 1 && notes[0].contains("checksum"), "{notes:?}");
}
