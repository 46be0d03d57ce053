//! Translates a story into commands.

use holdfast_model::{
    Action, CatalogItem, Checkout, Command, CommandOptions, Direction, Event, Fact, FactKind,
    FulfillmentMode, Goods, HoldId, IfShort, ItemId, ItemRef, LetterAction, LetterBody, Line, Merge,
    Occurred, OrderAction, OrderId, Origin, PaymentOutcome, Quantity, ReceiptKind, Reference, StoreEvent,
    StoreEventKind, StoreId, TransferId, UtcMillis, notice_id,
};
use uuid::Uuid;

use super::story::{Act, Catalog, DESTINATION, Flow, Label, SOURCE, Sender};
use crate::commands::parsed;
use crate::leader::MIDNIGHT_MS;

pub const ORDER: OrderId = OrderId::from_uuid(Uuid::from_u128(1));
pub const BLOCK: HoldId = HoldId::from_uuid(Uuid::from_u128(2));
pub const ORDER_HOLD: HoldId = HoldId::from_uuid(Uuid::from_u128(3));
pub const MERGED_ITEM: &str = "A2";
const ORDER_REFERENCE: &str = "WEB-1";
const CASE_CODE: &str = "10036000291459";

pub const fn occurred_ms(report: usize) -> i64 {
    MIDNIGHT_MS + 10_000 * (report as u64 + 1).cast_signed()
}

pub fn store_id(store: usize) -> StoreId {
    parsed(["S0", "S1"][store])
}

pub fn item_id(label: Label) -> ItemId {
    parsed(match label {
        Label::Item(item) => ["A", "B"][item],
        Label::Case => CASE_CODE,
        Label::Kit => "KIT",
    })
}

pub const fn transfer_id(transfer: usize) -> TransferId {
    TransferId::from_uuid(Uuid::from_u128(4 + transfer as u128))
}

fn reference(transfer: usize) -> Reference {
    parsed(["PO-0", "PO-1"][transfer])
}

fn quantity(units: i64) -> Quantity {
    Quantity::new(units.cast_unsigned()).expect("a small quantity")
}

fn line((store, label, qty): (usize, Label, i64)) -> Line {
    Line { store: store_id(store), item: item_id(label), qty: quantity(qty) }
}

pub fn of_catalog(Catalog { case: (item, size), kit: parts }: Catalog) -> [Command; 3] {
    let [other, mut cased, mut kit] =
        [Label::Item(1 - item), Label::Item(item), Label::Kit].map(|it| CatalogItem::new(item_id(it)));
    cased.codes.push((parsed(CASE_CODE), quantity(size)));
    let parts = parts.into_iter().enumerate().filter(|&(_, per)| per > 0);
    kit.components.extend(parts.map(|(item, per)| (item_id(Label::Item(item)), quantity(per))));
    [other, cased, kit].map(|entry| Command::PutCatalogItem(Box::new(entry)))
}

/// The dead letter that the sender of an event stores when the response has a conflict.
pub fn notice(report: usize, store: usize) -> Command {
    let (store, reason, body) = (store_id(store), parsed("conflict"), LetterBody::new(b"{}".to_vec()));
    Command::DeadLetter {
        letter: notice_id(store.as_str(), &report.to_string()),
        action: LetterAction::Keep { store, direction: Direction::FromStore, reason, body },
    }
}

pub fn of_act(report: usize, act: &Act) -> Command {
    let event_id = |report: usize| parsed(report.to_string().as_str());
    let event = Event { id: event_id(report), occurred_at: UtcMillis(occurred_ms(report)) };
    let (mut options, on_order) =
        (CommandOptions::default(), |action| Command::Order { order: ORDER, action });
    match *act {
        Act::Place { ref lines, is_deferred } => {
            let goods =
                Goods::Lines { hold: ORDER_HOLD, lines: lines.iter().map(|&it| line(it).into()).collect() };
            let mode = if is_deferred { FulfillmentMode::Deferred } else { FulfillmentMode::Immediate };
            let mut checkout = Checkout::new(goods, mode);
            checkout.reference = Some(parsed(ORDER_REFERENCE));
            on_order(OrderAction::Checkout(Box::new(checkout)))
        }
        Act::Pay { is_dated } => {
            options.occurred_at = is_dated.then_some(event.occurred_at);
            // A mistake that is yet to be voided can make the goods seem gone, and a refund would depend on the order of arrival.
            options.tagged.if_short = Some(IfShort::Accept);
            let (payment, outcome) = (parsed("card"), PaymentOutcome::Succeeded);
            on_order(OrderAction::Pay { payment, outcome, amount: None, reacquire: false })
                .with_options(options)
        }
        Act::Commit => on_order(OrderAction::Commit),
        Act::Ship { transfer, sender, qty } => {
            let Line { store: to, item, qty } = line((DESTINATION.0, Label::Item(DESTINATION.1), qty));
            let (transfer, reference, reason) = (transfer_id(transfer), Some(reference(transfer)), None);
            if sender == Sender::Supplier {
                let from = Box::new(Origin::Supplier(None));
                return Command::Ship { transfer, item, from, to, qty, expected_at: None, reason, reference };
            }
            options.occurred_at = Some(event.occurred_at);
            options.from_block = (sender == Sender::Block).then_some(BLOCK);
            let from = store_id(SOURCE.0);
            Command::Transfer { transfer, item, from, to, qty, at_once: false, reason, reference }
                .with_options(options)
        }
        Act::Block { qty } => {
            let lines = vec![line((SOURCE.0, Label::Item(SOURCE.1), qty))];
            Command::Block { hold: BLOCK, lines, reason: parsed("damaged"), reference: None }
        }
        Act::Move { flow, store, ref goods } => of_move(event, flow, store_id(store), goods),
        Act::Count { shelf: (store, item), units } => {
            let kind = FactKind::Count { counted: units.cast_unsigned(), as_of_seq: None };
            fact(event, store_id(store), Label::Item(item), kind, None)
        }
        Act::Substitute { ordered, item, packed } => {
            let replaced = (item_id(Label::Item(0)), quantity(ordered));
            let item = item_id(Label::Item(item)).into();
            let kind = StoreEventKind::Substitution { order: ORDER, replaced, item, qty: quantity(packed) };
            StoreEvent::new(store_id(0), event, kind).into_command()
        }
        Act::Merge => Action::Merge(Merge::new(item_id(Label::Item(0)), parsed(MERGED_ITEM), None)).into(),
        Act::Void { store, report } => {
            StoreEvent::new(store_id(store), event, StoreEventKind::Void { event: event_id(report) })
                .into_command()
        }
    }
}

fn of_move(event: Event, flow: Flow, store: StoreId, goods: &[(Label, i64)]) -> Command {
    let named = |&(label, qty): &(Label, i64)| {
        (
            if label == Label::Case { ItemRef::Code(parsed(CASE_CODE)) } else { item_id(label).into() },
            quantity(qty),
        )
    };
    let (label, (item, qty)) = (goods[0].0, named(&goods[0]));
    let kind = match flow {
        Flow::Sale => return fact(event, store, label, FactKind::Sale(qty), None),
        Flow::RingUp => {
            let sale = fact(event, store, label, FactKind::Sale(qty), None);
            return sale.with_tagged(|options| options.order_reference = Some(parsed(ORDER_REFERENCE)));
        }
        Flow::Receipt { transfer, by_reference: true } => {
            let kind = FactKind::Receipt(qty, ReceiptKind::Delivery);
            return fact(event, store, label, kind, Some(reference(transfer)));
        }
        Flow::Receipt { transfer, .. } => {
            StoreEventKind::Receipt { transfer: transfer_id(transfer), item, qty }
        }
        Flow::HandOver => {
            StoreEventKind::Fulfillment { order: ORDER, items: goods.iter().map(named).collect() }
        }
        Flow::Return => StoreEventKind::Return { order: ORDER, item, qty },
        Flow::Waste { is_blocked } => StoreEventKind::Waste { block: is_blocked.then_some(BLOCK), item, qty },
    };
    StoreEvent::new(store, event, kind).into_command()
}

fn fact(event: Event, store: StoreId, label: Label, kind: FactKind, reference: Option<Reference>) -> Command {
    if label == Label::Case {
        let mut scan = StoreEvent::new(store, event, StoreEventKind::Scan { code: parsed(CASE_CODE), kind });
        scan.reference = reference;
        return scan.into_command();
    }
    let mut fact = Fact::new(store, item_id(label), kind, Occurred::Event(event));
    fact.reference = reference;
    fact.into_command()
}
