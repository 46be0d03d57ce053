//! Audits a short history from every possible trim point of its ledger, and with corrupt records and corrupt rows.

use super::*;
use crate::{
    ClusterTime, Command, Entry, HoldId, Inventory, ItemId, Line, Movement, MovementKind, OrderAction,
    OrderEvent, OrderEventKind, OrderId, OrderStatus, PaymentId, PaymentOutcome, Quantity, Reason, Record,
    Request, StoreId, TransferId,
};

fn store(name: &str) -> StoreId {
    StoreId::new(name).unwrap()
}

fn item() -> ItemId {
    ItemId::new("A").unwrap()
}

fn hold(number: u128) -> HoldId {
    HoldId::from_uuid(uuid::Uuid::from_u128(number))
}

fn line(name: &str, qty: u64) -> Line {
    Line { store: store(name), item: item(), qty: Quantity::new(qty).unwrap() }
}

fn reserve(number: u128, lines: Vec<Line>) -> Command {
    let (ttl_ms, owner) = (Some(100), None);
    Command::Reserve { hold: hold(number), lines, ttl_ms, allow_partial: false, owner }
}

fn retire(name: &str, remove: bool) -> Command {
    Command::RetireSku { store: store(name), item: item(), remove }
}

fn create(name: &str, opening: u64) -> Command {
    Command::CreateSku { store: store(name), item: item(), opening }
}

fn ship(number: u128, at_once: bool) -> Command {
    Command::Transfer {
        transfer: TransferId::from_uuid(uuid::Uuid::from_u128(number)),
        item: item(),
        from: store("S1"),
        to: store("S2"),
        qty: Quantity::new(3).unwrap(),
        at_once,
        reason: None,
        reference: None,
    }
}

/// Returns the test history as `(cluster time, command)` pairs. It removes and recreates rows, ends holds in every possible way
/// and leaves some open.
fn history() -> Vec<(u64, Command)> {
    let confirm = |number, lines, reacquire| Command::Confirm { hold: hold(number), lines, reacquire };
    let lost = Reason::new("lost").unwrap();
    vec![
        (0, create("S1", 20)),
        (0, create("S2", 5)),
        (0, create("S3", 0)),
        (0, retire("S3", false)),
        (1, reserve(1, vec![line("S1", 2), line("S2", 3)])),
        (1, reserve(2, vec![line("S1", 4)])),
        (2, confirm(1, Some(vec![line("S2", 1)]), false)),
        (3, Command::Extend { hold: hold(2), ttl_ms: 5000 }),
        (4, Command::Release { hold: hold(1), lines: Some(vec![line("S1", 1)]), reason: None }),
        (5, retire("S3", true)),
        (6, create("S3", 2)),
        (7, ship(1, true)),
        (8, ship(2, false)),
        (101, confirm(1, None, true)),
        (
            102,
            Command::CloseTransfer {
                transfer: TransferId::from_uuid(uuid::Uuid::from_u128(2)),
                reason: lost,
            },
        ),
        (103, Command::Confirm { hold: hold(2), lines: Some(vec![line("S1", 1)]), reacquire: false }),
        (104, reserve(3, vec![line("S3", 2), line("S1", 1)])),
    ]
    .into_iter()
    .chain(order_history())
    .chain(stock_history())
    .collect()
}

/// Commands that leave orders paid, cancelled, expired, amended and unpaid, with refunds both due and settled.
fn order_history() -> Vec<(u64, Command)> {
    let act =
        |number, action| Command::Order { order: OrderId::from_uuid(uuid::Uuid::from_u128(number)), action };
    let place = |number: u128, qty| {
        let (lines, ttl_ms) = (vec![line("S1", qty)], Some(100));
        let (hold, owner, reference) = (hold(100 + number), None, None);
        act(number, OrderAction::Place { hold, lines, ttl_ms, owner, reference })
    };
    let payment = |text| PaymentId::new(text).unwrap();
    let pay = |number, text, outcome| {
        let (payment, amount, reacquire) = (payment(text), None, false);
        act(number, OrderAction::Pay { payment, outcome, amount, reacquire })
    };
    vec![
        (105, place(1, 1)),
        (105, place(2, 1)),
        (105, place(3, 1)),
        (106, act(1, OrderAction::ReplaceLines { hold: hold(111), lines: vec![line("S2", 1)] })),
        (107, pay(1, "a", PaymentOutcome::Failed)),
        (108, pay(1, "b", PaymentOutcome::Succeeded)),
        (109, act(2, OrderAction::Cancel { reason: None })),
        (110, pay(2, "c", PaymentOutcome::Succeeded)),
        (210, pay(3, "d", PaymentOutcome::Succeeded)),
        (211, act(3, OrderAction::Refund { payment: payment("d") })),
        (212, place(4, 1)),
        (213, pay(1, "e", PaymentOutcome::Succeeded)),
    ]
}

fn apply(inventory: &mut Inventory, at: u64, command: Command, key: u64) -> Vec<Record> {
    let key = Some(crate::Key { id: u128::from(key), fingerprint: 0 });
    let requests = vec![Request { command, key, actor: None }];
    let applied = inventory.apply(&Entry { stamp: ClusterTime(at), utc_offset_ms: None, requests });
    assert!(applied.replies[0].result.is_ok(), "{:?}", applied.replies[0]);
    applied.records
}

/// Commands that change policies, low-stock levels, blocked quantities and the remaining lifetime totals.
fn stock_history() -> Vec<(u64, Command)> {
    let reason = || Reason::new("damaged").unwrap();
    let policy = |name, low_stock_at, safety_stock| Command::SetLowStock {
        store: store(name),
        item: item(),
        low_stock_at,
        safety_stock,
        backorder_limit: None,
        expected_version: None,
    };
    let unblock = |write_off| Command::Unblock {
        hold: hold(50),
        lines: Some(vec![line("S1", 1)]),
        write_off,
        reason: Some(reason()),
        reference: None,
    };
    let commands = [
        Command::RaiseModelVersion { to: crate::FULFILLMENT_VERSION },
        policy("S1", Some(3), Some(1)),
        Command::Block { hold: hold(50), lines: vec![line("S1", 3)], reason: reason(), reference: None },
        unblock(false),
        unblock(true),
        Command::Adjust {
            store: store("S1"),
            item: item(),
            delta: -2,
            reason: reason(),
            reference: None,
            expected_version: None,
        },
        Command::Count {
            store: store("S2"),
            item: item(),
            counted: 1,
            as_of: None,
            reason: None,
            reference: None,
            event: None,
        },
        policy("S1", None, Some(2)),
        create("S4", 0),
        policy("S4", Some(1), None),
        retire("S4", false),
        Command::ReactivateSku { store: store("S4"), item: item() },
        retire("S4", false),
        retire("S4", true),
    ];
    commands.into_iter().map(|command| (213, command)).collect()
}

fn apply_history() -> (Inventory, Vec<Record>) {
    let mut inventory = Inventory::new();
    let mut records = Vec::new();
    for (key, (at, command)) in (0..).zip(history()) {
        records.extend(apply(&mut inventory, at, command, key));
    }
    (inventory, records)
}

fn replay(first: Seq, records: &[Record]) -> Result<Replay, Violation> {
    let mut replay = Replay::starting_at(first);
    for record in records.iter().filter(|record| record.seq() >= first) {
        replay.apply(record)?;
    }
    Ok(replay)
}

/// The violations that the exact and the compact replay find.
fn violations(inventory: &Inventory, frozen: &Frozen, first: Seq, records: &[Record]) -> [Vec<Violation>; 2] {
    let mut compact = CompactReplay::starting_at(first);
    let mut retained = records.iter().filter(|record| record.seq() >= first);
    let applied = retained.try_for_each(|record| compact.apply(record, inventory.row_slot_of(record)));
    let exact = replay(first, records).map(|replay| frozen.audit_from(first, &replay));
    [exact, applied.map(|()| frozen.audit_with_compact(&compact))]
        .map(|audit| audit.map_or_else(|violation| vec![violation], |audit| audit.violations))
}

fn starts(inventory: &Inventory) -> impl Iterator<Item = Seq> + use<> {
    (1..=inventory.last_seq().0 + 1).map(Seq)
}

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
        for (position, change) in
            (0..records.len()).flat_map(|position| changes.map(|change| (position, change)))
        {
            let mut changed = records.clone();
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
fn the_compact_replay_detects_every_corrupt_row_that_the_exact_one_does() {
    let (inventory, records) = apply_history();
    let changes: [fn(&mut Row); 9] = [
        |row| row.version += 1,
        |row| row.last_seq += 1,
        |row| (row.available, row.adjusted) = (row.available + 1, row.adjusted + 1),
        |row| (row.counted, row.adjusted) = (row.counted + (1 << 32), row.adjusted - (1 << 32)),
        |row| [&mut row.received, &mut row.sold].into_iter().for_each(|total| *total += 1),
        |row| row.safety_stock += 1,
        |row| row.retired ^= true,
        |row| row.removed ^= true,
        |row| row.number = row.number.next(),
    ];
    for (slot, change) in (0..3).flat_map(|slot| changes.map(|change| (slot, change))) {
        let mut frozen = inventory.freeze();
        change(frozen.rows.get_mut(slot));
        // A bug in a command would update the digest too.
        frozen.sums = frozen.recomputed();
        for first in starts(&inventory) {
            let found = violations(&inventory, &frozen, first, &records);
            let [exact, compact] = found.each_ref().map(|found| found.iter().any(|one| one.invariant == 4));
            assert!(compact || !exact, "from {first}: {found:?}");
            assert!(compact || first > Seq(1), "{:?}", frozen.rows.get(slot));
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
