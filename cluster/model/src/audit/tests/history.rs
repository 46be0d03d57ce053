//! A short history and its audits, for both the unit tests and the integration tests. Each imports the crate as `model`.

use super::model::{
    ClusterTime, Command, CompactReplay, Entry, FULFILLMENT_VERSION, Frozen, HoldId, Inventory, ItemId, Key,
    Line, OrderAction, OrderId, PaymentId, PaymentOutcome, Quantity, Reason, Record, Replay, Request, Seq,
    StoreId, TransferId, Violation,
};

pub fn store(name: &str) -> StoreId {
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

pub fn apply(inventory: &mut Inventory, at: u64, command: Command, key: u64) -> Vec<Record> {
    let key = Some(Key { id: u128::from(key), fingerprint: 0 });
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
        Command::RaiseModelVersion { to: FULFILLMENT_VERSION },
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

pub fn apply_history() -> (Inventory, Vec<Record>) {
    let mut inventory = Inventory::new();
    let mut records = Vec::new();
    for (key, (at, command)) in (0..).zip(history()) {
        records.extend(apply(&mut inventory, at, command, key));
    }
    (inventory, records)
}

pub fn replay(first: Seq, records: &[Record]) -> Result<Replay, Violation> {
    let mut replay = Replay::starting_at(first);
    for record in records.iter().filter(|record| record.seq() >= first) {
        replay.apply(record)?;
    }
    Ok(replay)
}

/// The violations that the exact and the compact replay find.
pub fn violations(
    inventory: &Inventory,
    frozen: &Frozen,
    first: Seq,
    records: &[Record],
) -> [Vec<Violation>; 2] {
    let mut compact = CompactReplay::starting_at(first);
    let mut retained = records.iter().filter(|record| record.seq() >= first);
    let applied = retained.try_for_each(|record| compact.apply(record, inventory.row_slot_of(record)));
    let exact = replay(first, records).map(|replay| frozen.audit_from(first, &replay));
    [exact, applied.map(|()| frozen.audit_with_compact(&compact))]
        .map(|audit| audit.map_or_else(|violation| vec![violation], |audit| audit.violations))
}

pub fn starts(inventory: &Inventory) -> impl Iterator<Item = Seq> + use<> {
    (1..=inventory.last_seq().0 + 1).map(Seq)
}
