//! Audits a short history from every possible trim point of its ledger, and with corrupt records.

#[path = "../../src/audit/tests/history.rs"]
mod history;

use holdfast_model::{
    self as model, Command, ItemId, Movement, MovementKind, OrderEvent, OrderEventKind, OrderId, OrderStatus,
    Record, Seq,
};

use self::history::{apply, apply_history, replay, starts, store, violations};

#[test]
fn the_compact_replay_detects_the_same_corrupt_movements_as_the_exact_one() {
    let (inventory, records) = apply_history();
    let frozen = inventory.freeze();
    let changes: [fn(&mut Movement); 13] = [
        |_| {},
        |movement| movement.qty += 1,
        |movement| movement.available += 1 << 32,
        |movement| movement.reserved += 1,
        |movement| movement.version += 1,
        |movement| movement.prev_seq = movement.prev_seq.next(),
        |movement| movement.store = store("S2"),
        |movement| movement.kind = MovementKind::Received,
        |movement| movement.kind = MovementKind::Retired,
        |movement| movement.kind = MovementKind::Created,
        |movement| movement.detail.get_or_insert_default().committed += 1,
        |movement| movement.detail.get_or_insert_default().blocked += 1,
        |movement| movement.detail.get_or_insert_default().low_stock_at = Some(77),
    ];
    for first in starts(&inventory) {
        assert_eq!(violations(&inventory, &frozen, first, &records), [[], []], "from {first}");
        // The replays never see a record before the trim point.
        let retained = &records[records.partition_point(|record| record.seq() < first)..];
        for (position, change) in
            (0..retained.len()).flat_map(|position| changes.map(|change| (position, change)))
        {
            let mut changed = retained.to_vec();
            let Record::Movement(movement) = &mut changed[position] else { continue };
            change(movement);
            let [exact, compact] = violations(&inventory, &frozen, first, &changed);
            assert_eq!(
                exact.is_empty(),
                compact.is_empty(),
                "from {first}: {exact:?}, {compact:?}, {:?}",
                changed[position]
            );
        }
    }
}

#[test]
fn the_audit_passes_from_every_trim_point() {
    let (mut inventory, records) = apply_history();
    for before in 1..=inventory.last_seq().0 + 1 {
        let before = Seq(before);
        apply(&mut inventory, 213, Command::TrimLedger { before }, 1000 + before.0);
        let replay = replay(before, &records).unwrap();
        let audit = inventory.freeze().audit_with(&replay);
        assert_eq!(audit.violations, [], "from {before}");
        assert_eq!(audit.movements, inventory.last_seq().0 + 1 - before.0);
    }
}

#[test]
fn the_audit_detects_every_altered_or_missing_record() {
    let (inventory, records) = apply_history();
    let frozen = inventory.freeze();
    let is_detected = |records: &[Record]| {
        violations(&inventory, &frozen, Seq(1), records).iter().all(|found| !found.is_empty())
    };
    assert!(!is_detected(&records));
    let changes: [fn(&mut Movement); 5] = [
        |movement| movement.qty += 1,
        |movement| movement.available += 1,
        |movement| movement.version += 1,
        |movement| movement.prev_seq = movement.prev_seq.next(),
        |movement| movement.item = ItemId::new("B").unwrap(),
    ];
    let order_changes: [fn(&mut OrderEvent); 3] = [
        |event| event.kind = other_kind(event.kind),
        |event| event.status = other_status(event.status),
        |event| event.order = OrderId::from_uuid(uuid::Uuid::from_u128(77)),
    ];
    for position in 0..records.len() {
        let (of_movement, of_order) = match records[position] {
            Record::Movement(_) => (changes.len(), 0),
            Record::Order(_) => (0, order_changes.len()),
        };
        for change in 0..of_movement + of_order {
            let mut changed = records.clone();
            match &mut changed[position] {
                Record::Movement(movement) => changes[change](movement),
                Record::Order(event) => order_changes[change](event),
            }
            assert!(is_detected(&changed), "{:?}", changed[position]);
        }
        let mut fewer = records.clone();
        fewer.remove(position);
        assert!(is_detected(&fewer), "without {:?}", records[position]);
    }
}

fn other_kind(kind: OrderEventKind) -> OrderEventKind {
    match kind {
        OrderEventKind::Placed => OrderEventKind::LinesReplaced,
        OrderEventKind::LinesReplaced | OrderEventKind::PaymentFailed => OrderEventKind::Placed,
        OrderEventKind::Paid => OrderEventKind::Cancelled,
        OrderEventKind::Cancelled => OrderEventKind::Expired,
        OrderEventKind::Expired => OrderEventKind::Paid,
        OrderEventKind::RefundDue => OrderEventKind::Refunded,
        OrderEventKind::Refunded => OrderEventKind::RefundDue,
        other => unreachable!("the history has no {other:?} event"),
    }
}

fn other_status(status: OrderStatus) -> OrderStatus {
    if status == OrderStatus::Placed { OrderStatus::Cancelled } else { OrderStatus::Placed }
}
