//! Tests how a view handles feed records, crashes, corruption and outbox trimming.

use holdfast_api::{Epoch, Movement};
use holdfast_sdk::model::{ItemId, StoreId, SubscriptionId};
use tempfile::TempDir;

use super::storage::database;
use super::*;
use crate::config::Outbox;

pub(super) const OUTBOX: Outbox = Outbox { keep: 1000, max: 1000 };

pub(super) fn store() -> StoreId {
    StoreId::new("S1").unwrap()
}

pub(super) fn subscription(number: u128) -> SubscriptionId {
    SubscriptionId::from_uuid(uuid::Uuid::from_u128(number))
}

pub(super) fn epoch() -> Epoch {
    "e".parse().unwrap()
}

/// Creates a view at sequence number `seq` in a new directory. Its only row, S1/A, has 10 available and was created by movement
/// 1.
pub(super) fn view_at(seq: u64) -> (TempDir, Views) {
    let dir = tempfile::tempdir().unwrap();
    let (views, notes) = Views::open(dir.path()).unwrap();
    assert!(notes.is_empty() && views.current().is_none());
    build(&views, seq);
    (dir, views)
}

pub(super) fn snapshot_row(store: &str, item: &str, row: Row) -> SnapshotRow {
    let (store, item) = (StoreId::new(store).unwrap(), ItemId::new(item).unwrap());
    SnapshotRow { store, item, row, transfers: Vec::new() }
}

fn build(views: &Views, seq: u64) {
    let view = views.begin(epoch(), seq, 0).unwrap();
    let row = Row { available: 10, version: 1, last_seq: 1, ..Row::default() };
    view.load(&[snapshot_row("S1", "A", row)]).unwrap();
    view.finish().unwrap();
    views.switch(view);
}

pub(super) fn movement(seq: u64, prev_seq: u64, kind: &str, available: i64) -> FeedRecord {
    let movement = serde_json::json!({
        "seq": seq, "at": "2026-11-24T13:05:00.250Z", "kind": kind, "storeId": "S1", "itemId": "A", "qty": 1, "available": available,
        "reserved": 0, "onHand": available, "version": seq, "prevSeq": prev_seq,
    });
    let movement: Movement = serde_json::from_value(movement).unwrap();
    FeedRecord { seq, at_ms: 7, movement: Some(Box::new(movement)), incoming: None }
}

/// Builds movements 2 to `last`, each of which sells one unit.
pub(super) fn sales(last: u64) -> Vec<FeedRecord> {
    (2..=last).map(|seq| movement(seq, seq - 1, "SOLD", 11 - i64::try_from(seq).unwrap())).collect()
}

pub(super) fn all(_: &StoreId) -> u64 {
    u64::MAX
}

pub(super) fn entries(view: &Generation, after: u64) -> Option<Vec<u64>> {
    match view.entries(&store(), after, 10_000, usize::MAX).unwrap() {
        Entries::Next(entries) => Some(entries.iter().map(|entry| entry.seq).collect()),
        Entries::Missed => None,
    }
}

pub(super) fn row(view: &Generation) -> Option<Row> {
    view.row(&store(), &ItemId::new("A").unwrap()).unwrap().0
}

#[test]
fn feed_records_update_rows_and_enter_the_outbox() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let written = view.write(&sales(4), OUTBOX, all).unwrap();
    assert_eq!(written.stores, [(store(), 4)]);
    assert_eq!(row(&view).map(|row| (row.available, row.last_seq)), Some((7, 4)));
    assert_eq!(
        (entries(&view, 1), entries(&view, 3), entries(&view, 4)),
        (Some(vec![2, 3, 4]), Some(vec![4]), Some(vec![]))
    );
    assert_eq!(entries(&view, 0), None, "movements before the snapshot are not kept");
    assert_eq!((view.mark().seq, view.mark().at_ms), (4, 7));
}

#[test]
fn records_that_were_already_applied_are_skipped() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&sales(4), OUTBOX, all).unwrap();
    view.write(&sales(6), OUTBOX, all).unwrap();
    assert_eq!((row(&view).map(|row| row.available), entries(&view, 4)), (Some(5), Some(vec![5, 6])));
}

#[test]
fn an_out_of_sequence_record_fails_the_whole_write() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    for out_of_sequence in [
        vec![movement(3, 1, "SOLD", 9)],
        vec![movement(2, 0, "SOLD", 9)],
        vec![movement(2, 1, "SOLD", 9), movement(3, 1, "SOLD", 8)],
    ] {
        assert!(
            matches!(view.write(&out_of_sequence, OUTBOX, all), Err(ViewError::Inconsistent(_))),
            "{out_of_sequence:?}"
        );
        assert_eq!((view.seq(), row(&view).unwrap().available, entries(&view, 1)), (1, 10, Some(vec![])));
    }
}

#[test]
fn a_second_retirement_removes_a_row_and_it_can_be_recreated() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&[movement(2, 1, "RETIRED", 10)], OUTBOX, all).unwrap();
    assert!(row(&view).unwrap().retired);
    view.write(&[movement(3, 2, "RETIRED", 0)], OUTBOX, all).unwrap();
    assert_eq!((row(&view), view.row_count()), (None, 0));
    view.write(&[movement(4, 0, "CREATED", 5)], OUTBOX, all).unwrap();
    assert!(row(&view).is_some_and(|row| !row.retired && row.available == 5));
}

#[test]
fn a_reactivated_row_survives_its_next_retirement() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&[movement(2, 1, "RETIRED", 10), movement(3, 2, "REACTIVATED", 10)], OUTBOX, all).unwrap();
    assert!(!row(&view).unwrap().retired);
    view.write(&[movement(4, 3, "RETIRED", 10)], OUTBOX, all).unwrap();
    assert!(row(&view).unwrap().retired);
}

#[test]
fn a_policy_stays_until_the_next_one() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let mut policy = movement(2, 1, "POLICY", 10);
    let body = policy.movement.as_mut().unwrap();
    (body.safety_stock, body.backorder_limit) = (Some(3), Some(4));
    view.write(&[policy, movement(3, 2, "SOLD", 9)], OUTBOX, all).unwrap();
    assert_eq!(row(&view).map(|row| (row.safety_stock, row.backorder_limit)), Some((3, 4)));
}

#[test]
fn the_outbox_trims_delivered_movements_and_undelivered_ones_only_beyond_its_limit() {
    let outbox = Outbox { keep: 10, max: 400 };
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let mut upto = 1;
    let mut write = |count: u64, delivered: u64| {
        let next: Vec<FeedRecord> =
            (upto + 1..=upto + count).map(|seq| movement(seq, seq - 1, "SOLD", 0)).collect();
        upto += count;
        view.write(&next, outbox, |_| delivered).unwrap();
    };
    write(300, 0);
    write(1, 0);
    assert_eq!(entries(&view, 1).map(|found| found.len()), Some(301), "undelivered movements are kept");
    // Delivered movements go in whole blocks, and the first block ends at 129.
    write(1, 140);
    assert_eq!((entries(&view, 128), entries(&view, 129).map(|found| found[0])), (None, Some(130)));
    write(300, 140);
    assert_eq!(entries(&view, 202), None, "undelivered movements beyond the limit are trimmed");
    let kept = entries(&view, 203).unwrap();
    assert_eq!((kept.len(), kept[0]), (400, 204));
}

#[test]
fn a_reopened_view_keeps_its_state_and_subscription_positions() {
    let (dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&sales(5), OUTBOX, all).unwrap();
    view.set_position(subscription(1), Position::At(3));
    view.flush().unwrap();
    let mark = view.mark();
    drop((view, views));
    let (views, notes) = Views::open(dir.path()).unwrap();
    let view = views.current().unwrap();
    assert_eq!((notes, view.mark()), (vec![], mark));
    assert_eq!(view.position(subscription(1)), Some(Position::At(3)));
    assert_eq!(view.position(subscription(2)), None);
    view.write(&sales(7), OUTBOX, all).unwrap();
    assert_eq!(entries(&view, 3), Some(vec![4, 5, 6, 7]));
}

#[test]
fn an_interrupted_rebuild_is_discarded_and_the_previous_view_is_used() {
    let (dir, views) = view_at(1);
    let unfinished = views.begin(epoch(), 9, 0).unwrap();
    drop((unfinished, views));
    let (views, notes) = Views::open(dir.path()).unwrap();
    assert_eq!(views.current().unwrap().seq(), 1);
    assert!(notes.len() == 1 && notes[0].contains("interrupted"), "{notes:?}");
    assert!(!dir.path().join("view-2").exists());
}

#[test]
fn a_replaced_view_is_deleted_when_its_last_reader_drops_it() {
    let (dir, views) = view_at(1);
    let reader = views.current().unwrap();
    build(&views, 5);
    assert_eq!((views.current().unwrap().seq(), row(&reader).unwrap().available), (5, 10));
    assert!(dir.path().join("view-1").exists());
    drop(reader);
    assert!(!dir.path().join("view-1").exists());
}

/// Asserts that a corrupt view either opens in a valid earlier state, or is discarded and can be rebuilt.
fn assert_consistent_or_discarded(dir: &TempDir, what: &str) {
    let (views, notes) = Views::open(dir.path()).unwrap();
    match views.current() {
        Some(view) => {
            let seq = view.seq();
            let row = row(&view).unwrap();
            assert_eq!((row.last_seq, row.available), (seq, 11 - i64::try_from(seq).unwrap()), "{what}");
            let kept = entries(&view, 1);
            assert!(kept.is_none_or(|kept| kept == (2..=seq).collect::<Vec<_>>()), "{what}");
        }
        None => {
            assert!(!notes.is_empty(), "{what}");
            build(&views, 3);
            assert_eq!(views.current().unwrap().seq(), 3);
        }
    }
}

#[test]
fn a_truncated_or_corrupt_database_is_consistent_or_discarded() {
    for round in 0..40_u64 {
        let random = &mut fastrand::Rng::with_seed(round);
        let (dir, views) = view_at(1);
        let view = views.current().unwrap();
        for upto in 2..40 {
            view.write(&sales(upto), OUTBOX, all).unwrap();
            if upto % 8 == 0 {
                view.flush().unwrap();
            }
        }
        drop((view, views));
        let file = dir.path().join("view-1").join(database::FILE_NAME);
        let mut bytes = std::fs::read(&file).unwrap();
        let used = bytes.iter().rposition(|&byte| byte != 0).unwrap();
        let offset = random.usize(..used);
        match round % 4 {
            0 => bytes.truncate(offset),
            1 => bytes[offset] ^= 1 << random.u8(..8),
            2 => bytes[offset..used].fill(0),
            _ => bytes[offset..used].fill_with(|| random.u8(..)),
        }
        std::fs::write(&file, bytes).unwrap();
        assert_consistent_or_discarded(&dir, &format!("round {round}, byte {offset} of {used}"));
    }
}

#[test]
fn a_view_path_that_is_not_a_database_is_quarantined() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("view-4"), b"a file").unwrap();
    let (views, notes) = Views::open(dir.path()).unwrap();
    assert!(views.current().is_none());
    assert!(notes.len() == 1 && notes[0].contains("view-4.damaged-1"), "{notes:?}");
    build(&views, 3);
    drop(views);
    assert_eq!(Views::open(dir.path()).unwrap().0.current().unwrap().seq(), 3);
}

#[test]
fn a_view_that_another_process_uses_is_left_alone() {
    let (dir, views) = view_at(1);
    let error = Views::open(dir.path()).map(|_| ()).unwrap_err();
    assert!(error.contains("cannot be opened"), "{error}");
    assert_eq!(row(&views.current().unwrap()).unwrap().available, 10);
}

#[test]
fn paging_returns_every_row_of_a_store_in_order() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let row = row(&view).unwrap();
    let items = ["B", "C", "C+", "D"].map(|name| snapshot_row("S1", name, row.clone()));
    view.load(&items).unwrap();
    let other = snapshot_row("S10", "A", row);
    view.load(&[other]).unwrap();
    let (mut found, mut after) = (Vec::new(), None);
    loop {
        let page = view.rows(&store(), after.as_ref(), 2).unwrap();
        found.extend(page.rows.into_iter().map(|(item, _)| item));
        match page.next {
            Some(next) => after = Some(ItemId::new(next).unwrap()),
            None => break,
        }
    }
    assert_eq!(found, ["A", "B", "C", "C+", "D"]);
}
