//! Translates the reports of the simulated stores, and the requests of customers and head office, into requests to the model.

use std::sync::Arc;

use holdfast_model::{
    Amount, CatalogItem, Checkout, Code, Command, CommandOptions, Event, Fact, FactKind, FulfillmentMode,
    Goods, HoldId, ItemRef, Key, Line, Occurred, OrderAction, OrderId, Origin, PaymentOutcome, Quantity,
    ReceiptKind, Request, ReturnRequest, Reverse, Seq, StoreEvent, StoreEventKind, TransferId, UtcMillis,
    fingerprint,
};
use uuid::Uuid;

use super::act::{Act, Decision, Label, Report, Terms};
use super::provider::PRICE;
use super::{CASE, ITEMS, KIT};

/// The TTL of reservations and unpaid orders. It is short enough that many expire before their next report or request arrives.
const TTL_MS: u64 = 600_000;

/// When every expected delivery is due, which is after the day has ended.
const TOMORROW: UtcMillis = UtcMillis(crate::leader::MIDNIGHT_MS + 86_400_000);

const KIT_ID: &str = "kit";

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

pub fn keyed(key: &str, command: Command) -> Request {
    Request { key: Some(Key::new("floor", None, key, fingerprint(&command))), ..keyless(command) }
}

pub fn parsed<T: std::str::FromStr<Err: std::fmt::Debug>>(text: impl ToString) -> T {
    text.to_string().parse().expect("the text is valid")
}

pub fn euros(minor_units: u64) -> Amount {
    Amount::new(minor_units, parsed("EUR")).expect("a small amount")
}

/// The GTIN of a unit or a case of an item. The item after the last is the kit.
fn gtin(item: usize, label: Label) -> String {
    format!("400000000{}{item}00", u8::from(label == Label::CaseCode))
}

/// The code that a scanner sends for a report. Scanners spell a GTIN in several ways.
fn scanned(report: &Report) -> Code {
    let gtin = gtin(if report.act == Act::KitSale { ITEMS } else { report.shelf % ITEMS }, report.label);
    parsed(match report.id % 3 {
        0 => gtin,
        1 => format!("(01)0{gtin}(10)L{}", report.id),
        _ => format!("https://example.com/01/0{gtin}"),
    })
}

/// Gives each item a barcode and a case code, and defines the kit.
pub fn catalog() -> Vec<Request> {
    let code = |item, label, qty| (parsed(gtin(item, label)), line(0, qty).qty);
    let mut kit = CatalogItem::new(parsed(KIT_ID));
    kit.codes.push(code(ITEMS, Label::Barcode, 1));
    kit.components = (0..ITEMS).map(|item| line(item, KIT[item])).map(|part| (part.item, part.qty)).collect();
    let items = (0..ITEMS).map(|item| {
        let mut entry = CatalogItem::new(line(item, 1).item);
        entry.codes = vec![code(item, Label::Barcode, 1), code(item, Label::CaseCode, CASE)];
        entry
    });
    items.chain([kit]).map(|entry| keyless(Command::PutCatalogItem(Box::new(entry)))).collect()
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
    let Line { store, item, .. } = line(report.shelf, 1);
    let item = if report.act == Act::KitSale { parsed(KIT_ID) } else { item };
    Fact::new(store, item, fact_kind(report.act, report.qty), occurred).into_command()
}

fn fact_kind(act: Act, units: u64) -> FactKind {
    let qty = line(0, units).qty;
    match act {
        Act::Sale | Act::KitSale => FactKind::Sale(qty),
        Act::Delivery => FactKind::Receipt(qty, ReceiptKind::Delivery),
        Act::WalkInReturn => FactKind::Receipt(qty, ReceiptKind::Return),
        Act::Count => FactKind::Count { counted: units, as_of_seq: None },
        other => unreachable!("{other:?} has no such form"),
    }
}

fn event(report: &Report) -> Command {
    let event = Event { id: parsed(report.id), occurred_at: UtcMillis(report.at_ms) };
    let scans = if report.label == Label::CaseCode { report.qty / CASE } else { report.qty };
    let Line { store, item, qty } = line(report.shelf, scans);
    let item = if report.label == Label::Id { item.into() } else { ItemRef::Code(scanned(report)) };
    let kind = match report.act {
        Act::Waste => StoreEventKind::Waste { block: None, item, qty },
        Act::WriteOff { block } => StoreEventKind::Waste { block: Some(hold(block)), item, qty },
        Act::Handover { order: id } => {
            StoreEventKind::Fulfillment { order: order(id), items: vec![(item, qty)] }
        }
        Act::OrderReturn { order: id, .. } => StoreEventKind::Return { order: order(id), item, qty },
        Act::Arrival { transfer: id } => StoreEventKind::Receipt { transfer: transfer(id), item, qty },
        Act::Undo { report } => StoreEventKind::Void { event: parsed(report) },
        _ if report.label == Label::Id => return fact(report, Occurred::Event(event)),
        act => StoreEventKind::Scan { code: scanned(report), kind: fact_kind(act, scans) },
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
        Decision::Order { id, shelf, qty, terms, is_patient } => {
            let goods = Goods::Lines { hold: hold(id), lines: vec![line(shelf, qty).into()] };
            let mut checkout = Checkout::new(goods, FulfillmentMode::Deferred);
            checkout.ttl_ms = Some(TTL_MS);
            let (mut patient, mut partial) = (CommandOptions::default(), CommandOptions::default());
            (patient.accept_until, partial.partial) = (is_patient.then_some(TOMORROW), true);
            let (deposit, rest) = match terms {
                Terms::Unpaid => (0, None),
                Terms::Prepaid { deposit } => (deposit, Some(pay(id, "card", qty * PRICE - deposit))),
                Terms::OnDelivery { deposit } => (deposit, Some(on_order(id, OrderAction::Commit))),
            };
            let deposit = (deposit > 0).then(|| pay(id, "deposit", deposit).with_options(partial));
            let place = on_order(id, OrderAction::Checkout(Box::new(checkout))).with_options(patient);
            [place].into_iter().chain(deposit).chain(rest).collect()
        }
        Decision::Block { id, shelf, qty } => {
            let lines = vec![line(shelf, qty)];
            vec![Command::Block { hold: hold(id), lines, reason: parsed("damaged"), reference: None }]
        }
        Decision::Expect { id, shelf, qty } => {
            let (Line { store: to, item, qty }, from) = (line(shelf, qty), Box::new(Origin::Supplier(None)));
            let (transfer, expected_at) = (transfer(id), Some(TOMORROW));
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
        Decision::Cancel { id, order, is_whole, refund, amount, is_waived } => {
            let one = open.first().map(|line| vec![Line { qty: Quantity::new(1).unwrap(), ..line.clone() }]);
            let (lines, refund) =
                (one.filter(|_| !is_whole), refund.map(|number| parsed(format!("R{number}"))));
            let action = OrderAction::CancelLines { refund, lines, amount: amount.map(euros), reason: None };
            let mut options = CommandOptions::default();
            options.no_refund = is_waived;
            return vec![keyed(&id.to_string(), on_order(order, action).with_options(options))];
        }
        Decision::Collect { order, amount } => vec![pay(order, "cash", amount)],
        Decision::Pick { order } => {
            vec![on_order(order, OrderAction::Pick { lines: None, cleared: Vec::new() })]
        }
        // All orders use the same payment id, to check that a refund's idempotency key is not derived from the payment id alone.
        Decision::SurplusPayment { order, amount, cancels_first } => {
            let cancel = cancels_first.then(|| on_order(order, OrderAction::Cancel { reason: None }));
            cancel.into_iter().chain([pay(order, "surplus", amount)]).collect()
        }
    };
    commands.into_iter().map(keyless).collect()
}
