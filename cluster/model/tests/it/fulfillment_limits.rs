//! The limits of model version 5, and the rollbacks and lists that are too large for a script or a random sequence.

use holdfast_model::{
    Checkout, ClusterTime, Command, Entry, Event, FulfillmentMode, Goods, HoldFilter, HoldId, Inventory, Key,
    Line, MAX_GROUPS, MAX_RECORDED_LINES, MODEL_VERSION, OrderAction, OrderId, OrderStatus, PaymentOutcome,
    Quantity, Refusal, Reply, Request, RowFilter, UtcMillis,
};
use uuid::Uuid;

/// The capacity of the model's in-memory window of recent stock changes, in timestamped sales.
const WINDOW_CHANGES: u64 = 1 << 15;

fn entry(commands: impl IntoIterator<Item = Command>) -> Entry {
    let requests = commands.into_iter().map(|command| Request { command, key: None, actor: None }).collect();
    Entry { stamp: ClusterTime(1000), utc_offset_ms: Some(0), requests }
}

fn apply_all(inventory: &mut Inventory, commands: impl IntoIterator<Item = Command>) {
    assert_eq!(inventory.apply_unasked(&entry(commands)).replies, []);
}

fn apply_with_key(inventory: &mut Inventory, command: &Command, id: u128) -> Reply {
    let mut entry = entry([command.clone()]);
    entry.requests[0].key = Some(Key { id, fingerprint: 0 });
    inventory.apply(&entry).replies.remove(0)
}

fn line(store: u64, item: u64, qty: u64) -> Line {
    let (store, item) = (format!("S{store}").parse().unwrap(), format!("I{item}").parse().unwrap());
    Line { store, item, qty: Quantity::new(qty).unwrap() }
}

fn create(store: u64, item: u64) -> Command {
    let Line { store, item, .. } = line(store, item, 1);
    Command::CreateSku { store, item, opening: 100 }
}

fn hold(number: u64) -> HoldId {
    HoldId::from_uuid(Uuid::from_u128(number.into()))
}

fn reserve(number: u64, line: Line) -> Command {
    Command::Reserve {
        hold: hold(number),
        lines: vec![line],
        ttl_ms: None,
        allow_partial: false,
        owner: None,
    }
}

fn sale(store: u64, item: u64, event: u64) -> Command {
    let Line { store, item, qty } = line(store, item, 1);
    let event = Some(Event { id: format!("e{event}").parse().unwrap(), occurred_at: UtcMillis(500) });
    Command::RecordSale { store, item, qty, reason: None, reference: None, event }
}

/// A state at the newest model version, with `items` rows in store 0.
fn with_rows(items: u64) -> Inventory {
    let mut inventory = Inventory::new();
    apply_all(&mut inventory, [Command::RaiseModelVersion { to: MODEL_VERSION }]);
    apply_all(&mut inventory, (0..items).map(|item| create(0, item)));
    inventory
}

#[test]
fn a_rollback_across_pages_and_a_full_window_of_changes_restores_every_byte() {
    let build = || {
        let mut inventory = with_rows(30);
        apply_all(&mut inventory, (0..WINDOW_CHANGES - 100).map(|event| sale(0, event % 30, event)));
        inventory
    };
    let (mut live, mut twin) = (build(), build());
    // Adding 1,200 rows, stores, items, holds, idempotency keys and events makes every paged table grow past one group of pages.
    let new = 1..=1200;
    let commands = new.flat_map(|n| {
        [
            create(n, 100 + n),
            reserve(n, line(n, 100 + n, 1)),
            sale(n, 100 + n, n),
            sale(0, 0, WINDOW_CHANGES + n),
        ]
    });
    let commands: Vec<Command> = commands.collect();
    let batch = |last: Command| {
        let marker = Command::Atomic { commands: commands.len() as u32 + 1 };
        let mut entry = entry([marker].into_iter().chain(commands.clone()).chain([last]));
        for (request, id) in entry.requests[1..].iter_mut().zip(0..commands.len() as u128) {
            request.key = Some(Key { id: id.wrapping_mul(0x9e37_79b9_7f4a_7c15), fingerprint: 0 });
        }
        entry
    };

    let frozen = live.freeze();
    let aborted = live.apply(&batch(create(0, 0)));
    assert!(aborted.records.is_empty());
    let (last, others) = aborted.replies.split_last().unwrap();
    assert!(matches!(last.result, Err(Refusal::SkuExists { .. })));
    assert!(others.iter().all(|reply| reply.result == Err(Refusal::BatchAborted)));
    assert!(live.freeze().chunks().eq(twin.freeze().chunks()));

    let applied = live.apply(&batch(create(0, 99)));
    assert!(applied.replies.iter().all(|reply| reply.result.is_ok() && !reply.replayed));
    assert!(frozen.chunks().eq(twin.freeze().chunks()), "an earlier snapshot sees neither batch");
    assert!(applied == twin.apply(&batch(create(0, 99))));
    assert_eq!(live.digest(), twin.digest());
    assert_eq!(live.freeze().audit().violations, []);
}

#[test]
fn the_number_of_groups_is_limited_and_a_retry_gets_the_same_refusal() {
    let set = |number: u64, store: u64| Command::SetGroup {
        group: format!("G{number}").parse().unwrap(),
        stores: vec![line(store, 0, 1).store],
    };
    let mut inventory = with_rows(0);
    apply_all(&mut inventory, (0..MAX_GROUPS).map(|number| set(number, 0)));
    assert_eq!(apply_with_key(&mut inventory, &set(MAX_GROUPS, 0), 1).result, Err(Refusal::GroupsFull));
    apply_all(&mut inventory, [set(0, 1), Command::DeleteGroup { group: "G1".parse().unwrap() }]);
    assert_eq!(apply_with_key(&mut inventory, &set(MAX_GROUPS, 0), 1).result, Err(Refusal::GroupsFull));
    assert!(apply_with_key(&mut inventory, &set(MAX_GROUPS, 0), 2).result.is_ok());
}

#[test]
fn an_order_with_a_full_history_can_still_be_completed() {
    const LINES: u64 = 1000;
    let order = OrderId::from_uuid(Uuid::from_u128(1));
    let act = |action| Command::Order { order, action };
    let lines = |qty| (0..LINES).map(move |item| line(0, item, qty));
    let fulfil = |number: u64, lines| {
        act(OrderAction::Fulfil { fulfillment: format!("f{number}").parse().unwrap(), lines })
    };
    let checkout = Checkout::new(
        Goods::Lines { hold: hold(1), lines: lines(50).map(Into::into).collect() },
        FulfillmentMode::Deferred,
    );
    let pay = OrderAction::Pay {
        payment: "p".parse().unwrap(),
        outcome: PaymentOutcome::Succeeded,
        amount: None,
        reacquire: false,
    };

    let mut inventory = with_rows(LINES);
    apply_all(&mut inventory, [act(OrderAction::Checkout(Box::new(checkout))), act(pay)]);
    apply_all(
        &mut inventory,
        (0..MAX_RECORDED_LINES / LINES).map(|number| fulfil(number, Some(lines(1).collect()))),
    );
    for is_retry in [false, true] {
        let reply = apply_with_key(&mut inventory, &fulfil(98, Some(vec![line(0, 0, 1)])), 1);
        assert_eq!((reply.result, reply.replayed), (Err(Refusal::OrderHistoryFull), is_retry));
    }
    apply_all(&mut inventory, [fulfil(99, None)]);
    assert_eq!(inventory.order(order).unwrap().status, OrderStatus::Fulfilled);
    assert_eq!(inventory.freeze().audit().violations, []);
}

#[test]
fn a_scan_examines_a_bounded_number_of_records_and_resumes_without_a_gap() {
    const RECORDS: u64 = 5000;
    let mut inventory = with_rows(RECORDS);
    apply_all(&mut inventory, (0..RECORDS).map(|item| reserve(item, line(0, item, 1))));

    let last = line(0, RECORDS - 1, 1);
    let mut filter = RowFilter::default();
    filter.prefix = last.item.as_str();
    let first = inventory.scan_rows(&last.store, &filter, None, 10);
    assert!(first.items.is_empty() && first.resume.is_some());
    let second = inventory.scan_rows(&last.store, &filter, first.resume, 10);
    assert!(second.items.iter().map(|(_, row)| &row.row.item).eq([&last.item]) && second.resume.is_none());

    let (first, resume) = inventory.count_holds(&HoldFilter::default(), None);
    assert!(first < RECORDS);
    assert_eq!(inventory.count_holds(&HoldFilter::default(), resume), (RECORDS - first, None));
}
