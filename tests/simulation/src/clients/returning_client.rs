//! A client that exercises the archive. It retries requests long after they took effect and reads the records that they created.
//! It also creates short-lived records of its own, because the other clients never use a UUIDv7.

use std::sync::atomic::Ordering;
use std::time::Duration;

use holdfast_model::{
    Command, Event, HoldId, Key, Line, OrderAction, OrderId, PaymentOutcome, Quantity, ReceiptKind, Request,
    RowKey, TransferId, UtcMillis, fingerprint,
};
use holdfast_oracles::sequence::rows;
use uuid::{Builder, Uuid};

use crate::clients::client::{ClientContext, write};
use crate::oracle::RecordView;
use crate::world::World;

/// The timeout of a read.
const READ_TIMEOUT: Duration = Duration::from_millis(1000);

/// Runs this client until the clients are told to stop. With `creates_records` false it changes no stock, as the simulated-shelf oracle
/// requires.
pub async fn run(context: ClientContext, creates_records: bool) {
    let mut place = 0;
    for operation in 0_u64.. {
        World::sleep(context.world.micros(20_000, 400_000)).await;
        if context.is_closing.load(Ordering::Relaxed) {
            return;
        }
        let name = format!("returning-{operation}");
        let requests = match context.world.draw(|rng| rng.u8(0..100)) {
            0..30 => {
                read_record(&context).await;
                continue;
            }
            30..45 if creates_records => short_lived(&context, &name),
            _ => Vec::from_iter(context.oracle.old_request()),
        };
        if !requests.is_empty() {
            place = write(&context, &name, &requests, context.cluster.leader().unwrap_or(place)).await;
        }
    }
}

/// A linearizable read of an acknowledged hold, order or transfer, on any member.
async fn read_record(context: &ClientContext) {
    let Some(read) = context.oracle.begin_record_read() else { return };
    let (id, place) = (read.id, context.world.draw(|rng| rng.usize(0..context.cluster.len())));
    let result = context.cluster.with(place, 2 * READ_TIMEOUT, |replica| async move {
        replica.read_barrier(READ_TIMEOUT).await.ok()?;
        Some(
            replica
                .read_history(READ_TIMEOUT, |history| (history.digest(), RecordView::of(history, id)))
                .await,
        )
    });
    match result.await.flatten() {
        Some(Ok((digest, view))) => context.oracle.record_read(&read, digest, view.as_ref()),
        Some(Err(error)) => context.oracle.archive_unavailable(&error),
        None => {}
    }
}

/// Builds requests that receive one unit, take it with a hold, order or transfer, and end that record, all in one log entry.
fn short_lived(context: &ClientContext, name: &str) -> Vec<Request> {
    let (world, rows) = (&context.world, rows());
    let Some(RowKey { store, item }) = world.pick(&rows) else { return Vec::new() };
    let now =
        context.oracle.look(|inventory, _| inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or(0)));
    let qty = Quantity::new(1).expect("a valid quantity");
    let lines = vec![Line { store: store.clone(), item: item.clone(), qty }];
    let delivery = Command::Receive {
        store: store.clone(),
        item: item.clone(),
        qty,
        kind: ReceiptKind::Delivery,
        reason: None,
        reference: None,
        event: Some(Event { id: name.parse().expect("an event id"), occurred_at: now }),
    };
    let hold = HoldId::from_uuid(new_id(world, now));
    let commands = match world.draw(|rng| rng.u8(0..3)) {
        0 => vec![
            Command::Reserve { hold, lines, ttl_ms: None, allow_partial: false, owner: None },
            Command::Confirm { hold, lines: None, reacquire: false },
        ],
        1 => {
            let order = OrderId::from_uuid(new_id(world, now));
            let (payment, outcome) = ("paid".parse().expect("a payment id"), PaymentOutcome::Succeeded);
            let place = OrderAction::Place { hold, lines, ttl_ms: None, owner: None, reference: None };
            let pay = OrderAction::Pay { payment, outcome, amount: None, reacquire: false };
            [place, pay].map(|action| Command::Order { order, action }).into()
        }
        _ => vec![Command::Transfer {
            transfer: TransferId::from_uuid(new_id(world, now)),
            item,
            to: rows.into_iter().map(|row| row.store).find(|other| *other != store).expect("a second store"),
            from: store,
            qty,
            at_once: true,
            reason: None,
            reference: None,
        }],
    };
    let request = |(number, command): (usize, Command)| {
        let key = Key::new(name, None, &number.to_string(), fingerprint(&command));
        Request { command, key: world.chance(25).then_some(key), actor: None }
    };
    std::iter::once(delivery).chain(commands).enumerate().map(request).collect()
}

/// A random UUID, or a UUIDv7 from a clock that is exact or up to five seconds off.
fn new_id(world: &World, now: UtcMillis) -> Uuid {
    world.draw(|rng| {
        let skew_ms = match rng.u8(0..4) {
            0 => return Builder::from_random_bytes(rng.u128(..).to_be_bytes()).into_uuid(),
            1 => rng.i64(-5_000..5_000),
            _ => 0,
        };
        let random = std::array::from_fn(|_| rng.u8(..));
        Builder::from_unix_timestamp_millis((now.0 + skew_ms).unsigned_abs(), &random).into_uuid()
    })
}
