//! Tests the view's committed, blocked and incoming quantities, their backfill, and availability reads.

use holdfast_sdk::model::{ItemId, StoreId, UtcMillis};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::tests::{OUTBOX, all, entries, epoch, movement, row, snapshot_row, store, subscription, view_at};
use super::*;
use crate::caches::kits::Kits;

const DAY_MS: i64 = 86_400_000;

fn item() -> ItemId {
    ItemId::new("A").unwrap()
}

/// A transfer to S1, expected on the given day of January 1970.
fn incoming(transfer: &str, qty: u64, day: Option<i64>) -> Incoming {
    let expected_at = day.map(|day| UtcMillis((day - 1) * DAY_MS));
    Incoming { transfer: transfer.to_owned(), to: store(), in_transit: InTransit { qty, expected_at } }
}

fn in_s2(mut record: FeedRecord) -> FeedRecord {
    "S2".clone_into(&mut record.movement.as_mut().unwrap().store_id);
    record
}

fn with(record: FeedRecord, incoming: Incoming) -> FeedRecord {
    FeedRecord { incoming: Some(incoming), ..record }
}

fn dated(view: &Generation) -> Value {
    json!(
        view.availability(vec![item()], &[store()], &Kits::default(), None).unwrap().items[0].stores[0]
            .incoming
    )
}

/// Flushes the view and opens it again.
fn reopen(dir: &TempDir, views: Views) -> Views {
    views.current().unwrap().flush().unwrap();
    drop(views);
    let (views, notes) = Views::open(dir.path()).unwrap();
    assert!(notes.is_empty(), "{notes:?}");
    views
}

#[test]
fn a_movement_replaces_committed_blocked_and_the_low_stock_level() {
    let (dir, views) = view_at(1);
    let mut blocked = movement(2, 1, "BLOCKED", 5);
    let body = blocked.movement.as_mut().unwrap();
    (body.reserved, body.committed, body.blocked, body.low_stock_at) = (5, Some(2), Some(3), Some(0));
    views.current().unwrap().write(&[blocked], OUTBOX, all).unwrap();
    let views = reopen(&dir, views);
    let view = views.current().unwrap();
    let expected = RowDetail { committed: 2, blocked: 3, low_stock_at: Some(0), ..RowDetail::default() };
    assert_eq!(row(&view).unwrap().detail, expected);
    view.write(&[movement(3, 2, "WRITTEN_OFF", 5)], OUTBOX, all).unwrap();
    assert!(!row(&view).unwrap().has_detail());
}

#[test]
fn a_transfer_counts_at_its_destination_until_nothing_is_left() {
    let (dir, views) = view_at(1);
    let records = [
        in_s2(movement(2, 0, "CREATED", 20)),
        with(in_s2(movement(3, 2, "TRANSFER_OUT", 16)), incoming("T-1", 4, None)),
        with(in_s2(movement(4, 3, "TRANSFER_OUT", 11)), incoming("T-2", 5, Some(9))),
        with(movement(5, 1, "EXPECTED", 10), incoming("T-3", 6, Some(2))),
        with(movement(6, 5, "EXPECTED", 10), incoming("T-4", 1, Some(9))),
        movement(7, 6, "SOLD", 9),
    ];
    views.current().unwrap().write(&records, OUTBOX, all).unwrap();
    let views = reopen(&dir, views);
    let view = views.current().unwrap();
    let (second, ninth) = ("1970-01-02T00:00:00.000Z", "1970-01-09T00:00:00.000Z");
    assert_eq!(row(&view).unwrap().detail.incoming, 16);
    assert_eq!(
        dated(&view),
        json!([{"qty": 6, "expectedAt": second}, {"qty": 6, "expectedAt": ninth}, {"qty": 4}])
    );
    let records = [
        with(movement(8, 7, "TRANSFER_IN", 12), incoming("T-1", 1, None)),
        with(in_s2(movement(9, 4, "TRANSFER_IN", 16)), incoming("T-2", 0, Some(9))),
        with(movement(10, 8, "RECEIVED", 18), incoming("T-3", 0, Some(2))),
    ];
    view.write(&records, OUTBOX, all).unwrap();
    assert_eq!(row(&view).unwrap().detail.incoming, 2);
    assert_eq!(dated(&view), json!([{"qty": 1, "expectedAt": ninth}, {"qty": 1}]));
    drop(view);
    assert_eq!(reopen(&dir, views).current().unwrap().row_count(), 2);
}

#[test]
fn transfers_from_a_snapshot_stay_with_their_own_row() {
    let dir = tempfile::tempdir().unwrap();
    let (views, _) = Views::open(dir.path()).unwrap();
    let view = views.begin(epoch(), 1, 0).unwrap();
    let rows = [("A", "T-1", 3), ("AB", "T-2", 8)].map(|(item, transfer, qty)| {
        let detail = RowDetail { incoming: u128::from(qty), ..RowDetail::default() };
        let row = snapshot_row("S1", item, Row { last_seq: 1, detail, ..Row::default() });
        SnapshotRow { transfers: vec![incoming(transfer, qty, None)], ..row }
    });
    view.load(&rows).unwrap();
    view.finish().unwrap();
    views.switch(view);
    let views = reopen(&dir, views);
    let view = views.current().unwrap();
    assert_eq!(dated(&view), json!([{"qty": 3}]));
    view.write(&[with(movement(2, 1, "SHORTFALL", 0), incoming("T-1", 0, None))], OUTBOX, all).unwrap();
    assert_eq!((dated(&view), row(&view).unwrap().has_detail()), (json!([]), false));
}

#[test]
fn a_removed_row_leaves_nothing_for_its_successor() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let mut retired = movement(2, 1, "RETIRED", 0);
    retired.movement.as_mut().unwrap().low_stock_at = Some(4);
    view.write(&[retired, movement(3, 2, "RETIRED", 0)], OUTBOX, all).unwrap();
    assert_eq!(view.availability(vec![item()], &[store()], &Kits::default(), None).unwrap().unknown.len(), 1);
    view.write(&[movement(4, 0, "CREATED", 5)], OUTBOX, all).unwrap();
    assert!(!row(&view).unwrap().has_detail());
}

#[test]
fn a_transfer_without_a_destination_row_is_inconsistent() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    let elsewhere = Incoming { to: StoreId::new("S9").unwrap(), ..incoming("T-1", 1, None) };
    let expected = with(movement(2, 1, "EXPECTED", 10), incoming("T-1", 1, None));
    for records in [
        vec![with(movement(2, 1, "TRANSFER_OUT", 9), elsewhere)],
        vec![expected, movement(3, 2, "RETIRED", 0), movement(4, 3, "RETIRED", 0)],
    ] {
        assert!(matches!(view.write(&records, OUTBOX, all), Err(ViewError::Inconsistent(_))), "{records:?}");
        assert_eq!((view.seq(), dated(&view)), (1, json!([])));
    }
}

#[test]
fn a_backfill_adds_older_transfers_and_keeps_outboxes_and_positions() {
    let (dir, views) = view_at(1);
    let view = views.current().unwrap();
    let records = [
        with(movement(2, 1, "TRANSFER_IN", 11), incoming("T-ended", 0, None)),
        with(movement(3, 2, "EXPECTED", 11), incoming("T-new", 2, None)),
    ];
    view.state.write().mark.details_level = 0;
    view.write(&records, OUTBOX, all).unwrap();
    view.set_position(subscription(1), Position::At(2));
    let detail = RowDetail { low_stock_at: Some(4), incoming: 9, ..RowDetail::default() };
    let complete = Row { detail, ..row(&view).unwrap() };
    let transfers = vec![incoming("T-new", 2, None), incoming("T-old", 7, None)];
    let rows = [SnapshotRow { transfers, ..snapshot_row("S1", "A", complete.clone()) }];

    assert!(matches!(view.backfill(4, &rows), Err(ViewError::Inconsistent(_))));
    let other = snapshot_row("S1", "A", Row { last_seq: 2, ..complete.clone() });
    assert!(matches!(view.backfill(3, &[other]), Err(ViewError::Inconsistent(_))));
    assert_eq!(view.mark().details_level, 0);

    view.backfill(3, &rows).unwrap();
    drop(view);
    let views = reopen(&dir, views);
    let view = views.current().unwrap();
    assert_eq!(view.mark().details_level, 7);
    assert_eq!((row(&view), dated(&view)), (Some(complete), json!([{"qty": 9}])));
    assert_eq!(entries(&view, 1), Some(vec![2, 3]));
    assert_eq!(view.position(subscription(1)), Some(Position::At(2)));
}

#[test]
fn an_availability_read_never_spans_two_writes() {
    let (_dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&[in_s2(movement(2, 0, "CREATED", 1000))], OUTBOX, all).unwrap();
    // The 198 stores without rows widen the race window between the reads of S1 and S2.
    let mut stores: Vec<StoreId> =
        (0..200).map(|number| StoreId::new(format!("X{number}")).unwrap()).collect();
    (stores[0], stores[199]) = (store(), StoreId::new("S2").unwrap());
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| {
            for moved in 1..=300_i64 {
                let seq = 2 * moved.unsigned_abs() + 1;
                let arrived = movement(seq, seq - 2, "TRANSFER_IN", 10 + moved);
                let left = in_s2(movement(seq + 1, seq - 1, "TRANSFER_OUT", 1000 - moved));
                view.write(&[arrived, left], OUTBOX, all).unwrap();
            }
        });
        loop {
            let is_last = writer.is_finished();
            let read = view.availability(vec![item()], &stores, &Kits::default(), None).unwrap();
            assert_eq!(read.items[0].total, 1010);
            assert_eq!(read.items[0].stores[0].sellable.unsigned_abs(), 9 + read.seq / 2);
            if is_last {
                break;
            }
        }
    });
}

#[test]
fn a_view_of_release_0_2_is_backfilled_with_preorders_and_the_signal_basis() {
    let (dir, views) = view_at(1);
    let view = views.current().unwrap();
    view.write(&[movement(2, 1, "RESERVED", -4)], OUTBOX, all).unwrap();
    view.state.write().mark.details_level = 5;
    let mut current = row(&view).unwrap();
    assert!(current.is_oversold());
    current.detail.promises = Promises { preordered: 4, signals_shelf: true };
    let found = SnapshotRow { store: store(), item: item(), row: current.clone(), transfers: Vec::new() };
    view.backfill(2, &[found]).unwrap();
    drop(view);
    let views = reopen(&dir, views);
    let view = views.current().unwrap();
    assert_eq!((view.mark().details_level, row(&view)), (7, Some(current.clone())));
    assert!(!current.is_oversold());
}
