//! Translates the reports of the simulated stores, and the requests of customers and head office, into requests to the model.

use std::sync::Arc;

use holdfast_model::{
    Amount, Checkout, Command, CommandOptions, Event, Fact, FactKind, FulfillmentMode, Goods, HoldId, Key,
    Line, Occurred, OrderAction, OrderId, Origin, PaymentOutcome, Quantity, ReceiptKind, Request,
    ReturnRequest, Reverse, Seq, StoreEvent, StoreEventKind, TransferId, UtcMillis, fingerprint,
};
use uuid::Uuid;

use super::ITEMS;
use super::act::{Act, Decision, Report};
use super::provider::PRICE;

/// The TTL of reservations and unpaid orders. It is short enough that many expire before their next report or request arrives.
const TTL_MS: u64 = 600_000;

pub fn line(shelf: usize, qty: u64) -> Line {
    let (store, item) = (format!("S{}", shelf / ITEMS), format!("I{}", shelf % ITEMS));
    Line {
        store: parsed(store),
        item: parsed(item),
        qty: Quantity::new(qty.max(1)).expect("a small quantity"),
    }
}

pub fn hold(id: u64) -> HoldId {
    HoldId::from_uuid(Uuid::from_u128(id.into()))
}

pub fn order(id: u64) -> OrderId {
    OrderId::from_uuid(Uuid::from_u128(id.into()))
}

pub fn transfer(id: u64) -> TransferId {
    TransferId::from_uuid(Uuid::from_u128(id.into()))
}

pub const fn keyless(command: Command) -> Request {
    Request { command, key: None, actor: None }
}

fn keyed(key: &str, command: Command) -> Request {
    Request { key: Some(Key::new("floor", None, key, fingerprint(&command))), ..keyless(command) }
}

fn parsed<T: std::str::FromStr<Err: std::fmt::Debug>>(text: impl ToString) -> T {
    text.to_string().parse().expect("the text is valid")
}

fn euros(minor_units: u64) -> Amount {
    Amount::new(minor_units, parsed("EUR")).expect("a small amount")
}

/// Builds the request for a store's report. For a reversal, `undone_seq` is the sequence number of the mistaken record. Half of the
/// commands that are idempotent by their own id are sent without an idempotency key.
pub fn of_report(report: &Report, undone_seq: Option<u64>) -> Request {
    if report.is_event {
        return keyless(event(report));
    }
    let command = dated_command(report, undone_seq);
    let has_id = matches!(
        report.act,
        Act::Pickup { .. }
            | Act::Handover { .. }
            | Act::OrderReturn { .. }
            | Act::Shipment { .. }
            | Act::Undo { .. }
    );
    if has_id && report.id.is_multiple_of(2) {
        keyless(command)
    } else {
        keyed(&format!("{}/{}", report.id, report.attempt), command)
    }
}

fn fact(report: &Report, occurred: Occurred) -> Command {
    let Line { store, item, qty } = line(report.shelf, report.qty);
    let kind = match report.act {
        Act::Sale => FactKind::Sale(qty),
        Act::Delivery => FactKind::Receipt(qty, ReceiptKind::Delivery),
        Act::WalkInReturn => FactKind::Receipt(qty, ReceiptKind::Return),
        Act::Count => FactKind::Count { counted: report.qty, as_of_seq: None },
        other => unreachable!("{other:?} has no such form"),
    };
    Fact::new(store, item, kind, occurred).into_command()
}

fn event(report: &Report) -> Command {
    let event = Event { id: parsed(report.id), occurred_at: UtcMillis(report.at_ms) };
    let Line { store, item, qty } = line(report.shelf, report.qty);
    let kind = match report.act {
        Act::Waste => StoreEventKind::Waste { block: None, item, qty },
        Act::WriteOff { block } => StoreEventKind::Waste { block: Some(hold(block)), item, qty },
        Act::Handover { order: id } => {
            StoreEventKind::Fulfillment { order: order(id), items: vec![(item, qty)] }
        }
        Act::OrderReturn { order: id, .. } => StoreEventKind::Return { order: order(id), item, qty },
        Act::Arrival { transfer: id } => StoreEventKind::Receipt { transfer: transfer(id), item, qty },
        Act::Undo { report } => StoreEventKind::Void { event: parsed(report) },
        _ => return fact(report, Occurred::Event(event)),
    };
    StoreEvent::new(store, event, kind).into_command()
}

fn dated_command(report: &Report, undone_seq: Option<u64>) -> Command {
    let (units, mut options) = (line(report.shelf, report.qty), CommandOptions::default());
    let (Line { store, item, qty }, reason, reference) = (units.clone(), None, None);
    options.occurred_at = Some(UtcMillis(report.at_ms));
    let command = match report.act {
        Act::Found | Act::Lost => {
            let delta = report.qty.cast_signed() * if report.act == Act::Found { 1 } else { -1 };
            Command::Adjust {
                store,
                item,
                delta,
                reason: parsed("recount"),
                reference,
                expected_version: None,
            }
        }
        Act::Pickup { hold: id } => Command::Confirm { hold: hold(id), lines: None, reacquire: false },
        Act::Handover { order: id } => Command::Order {
            order: order(id),
            action: OrderAction::Fulfil { fulfillment: parsed(report.id), lines: Some(vec![units]) },
        },
        Act::OrderReturn { order: id, origin } => {
            let mut request = ReturnRequest::new(parsed(report.id), vec![line(origin, report.qty)]);
            request.to = Some(store);
            Command::Order { order: order(id), action: OrderAction::Return(Box::new(request)) }
        }
        Act::WriteOff { block } => Command::Unblock {
            hold: hold(block),
            lines: Some(vec![units]),
            write_off: true,
            reason,
            reference,
        },
        Act::Shipment { transfer: id, to, block } => {
            options.from_block = block.map(hold);
            let (transfer, to) = (transfer(id), line(to, 1).store);
            Command::Transfer { transfer, item, from: store, to, qty, at_once: false, reason, reference }
        }
        Act::Arrival { transfer: id } => Command::ReceiveTransfer { transfer: transfer(id), qty: Some(qty) },
        Act::Undo { .. } => {
            return Reverse::command(Seq(undone_seq.expect("the mistake is booked")), parsed("mistake"));
        }
        _ => return fact(report, Occurred::At(UtcMillis(report.at_ms))),
    };
    command.with_options(options)
}

/// Builds the requests for `decision`. If it concerns an order, `open` lists that order's unfulfilled units.
pub fn of_decision(decision: Decision, open: &[Line]) -> Vec<Request> {
    let on_order = |id, action| Command::Order { order: order(id), action };
    let pay = |id, payment: &str, amount| {
        let (payment, outcome) = (parsed(payment), PaymentOutcome::Succeeded);
        on_order(id, OrderAction::Pay { payment, outcome, amount: Some(euros(amount)), reacquire: true })
    };
    let commands = match decision {
        Decision::Reserve { id, shelf, qty } => {
            let (hold, lines) = (hold(id), vec![line(shelf, qty)]);
            vec![Command::Reserve { hold, lines, ttl_ms: Some(TTL_MS), allow_partial: false, owner: None }]
        }
        Decision::Order { id, shelf, qty, is_paid } => {
            let goods = Goods::Lines { hold: hold(id), lines: vec![line(shelf, qty).into()] };
            let mut checkout = Checkout::new(goods, FulfillmentMode::Deferred);
            checkout.ttl_ms = Some(TTL_MS);
            let payment = is_paid.then(|| pay(id, "card", qty * PRICE));
            [on_order(id, OrderAction::Checkout(Box::new(checkout)))].into_iter().chain(payment).collect()
        }
        Decision::Block { id, shelf, qty } => {
            let lines = vec![line(shelf, qty)];
            vec![Command::Block { hold: hold(id), lines, reason: parsed("damaged"), reference: None }]
        }
        Decision::Expect { id, shelf, qty } => {
            let (Line { store: to, item, qty }, from) = (line(shelf, qty), Box::new(Origin::Supplier(None)));
            let (transfer, expected_at) = (transfer(id), None);
            vec![Command::Ship { transfer, item, from, to, qty, expected_at, reason: None, reference: None }]
        }
        Decision::Move { id, order, to, racing } => {
            let lines = vec![line(to, open.iter().map(|line| line.qty.get()).sum())];
            let fulfil = racing.map(|shelf| {
                let mut fulfil =
                    on_order(order, OrderAction::Fulfil { fulfillment: parsed(id), lines: None });
                fulfil.restrict_to_stores(&Arc::from([line(shelf, 1).store]));
                fulfil
            });
            [on_order(order, OrderAction::ReplaceLines { hold: hold(id), lines })]
                .into_iter()
                .chain(fulfil)
                .collect()
        }
        Decision::Cancel { id, order, is_whole, refund, amount } => {
            let one = open.first().map(|line| vec![Line { qty: Quantity::new(1).unwrap(), ..line.clone() }]);
            let (lines, refund) =
                (one.filter(|_| !is_whole), refund.map(|number| parsed(format!("R{number}"))));
            let action = OrderAction::CancelLines { refund, lines, amount: amount.map(euros), reason: None };
            return vec![keyed(&id.to_string(), on_order(order, action))];
        }
        // All orders use the same payment id, to check that a refund's idempotency key is not derived from the payment id alone.
        Decision::SurplusPayment { order, amount, cancels_first } => {
            let cancel = cancels_first.then(|| on_order(order, OrderAction::Cancel { reason: None }));
            cancel.into_iter().chain([pay(order, "surplus", amount)]).collect()
        }
    };
    commands.into_iter().map(keyless).collect()
}
