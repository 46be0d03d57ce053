//! Translates the desk's operations into requests to the model.

use holdfast_model::{
    CatalogItem, Checkout, Command, CommandOptions, EditRequest, Event, Fact, FactKind, FulfillmentMode,
    Goods, ItemId, Line, MODEL_VERSION, Occurred, OrderAction, Origin, PaymentOutcome, Quantity, ReceiptKind,
    Request, RowKey, Source, SourcedLine, StoreEvent, StoreEventKind, UtcMillis,
};

use super::operation::{Action, Activity, DeliveryNews, Operation, Part, Product, Purchase};
use super::{CASE, ITEMS, KIT, SHELVES, Units};
use crate::floor::requests::{euros, hold, keyed, keyless, order, parsed, transfer};
use crate::sequence::{self, STORES};

/// How long before now the goods of a counted receipt arrived. Every run is shorter.
const BEFORE_OPENING_MS: i64 = 86_400_000;

/// The row of a shelf. These are the rows that the cluster simulation reads.
pub fn row(shelf: usize) -> RowKey {
    RowKey { store: parsed(STORES[shelf / ITEMS]), item: item(Product::Item(shelf % ITEMS)) }
}

fn item(product: Product) -> ItemId {
    parsed(if let Product::Item(item) = product { sequence::ITEMS[item] } else { "kit" })
}

/// The code of a kit, or of a case of an item.
fn code(product: Product) -> String {
    format!("case of {}", item(product))
}

fn quantity(qty: u64) -> Quantity {
    Quantity::new(qty).expect("a small quantity")
}

fn line(shelf: usize, qty: u64) -> Line {
    let RowKey { store, item } = row(shelf);
    Line { store, item, qty: quantity(qty) }
}

fn lines(part: Part) -> Option<Vec<Line>> {
    part.map(|(shelf, qty)| vec![line(shelf, qty)])
}

fn put(id: ItemId, product: Option<Product>) -> Command {
    let mut entry = CatalogItem::new(id);
    let per_scan = if product == Some(Product::Kit) { 1 } else { CASE };
    entry.codes.extend(product.map(|product| (parsed(code(product)), quantity(per_scan))));
    if product == Some(Product::Kit) {
        entry.components = (0..ITEMS).map(|part| (item(Product::Item(part)), quantity(KIT[part]))).collect();
    }
    Command::PutCatalogItem(Box::new(entry))
}

/// Sets up the catalog and the group, and then creates and counts the rows in one atomic batch. Sending it again changes nothing.
pub fn opening(units: Units) -> Vec<Request> {
    let products = (0..ITEMS).map(Product::Item).chain([Product::Kit]);
    let mut commands = vec![Command::RaiseModelVersion { to: MODEL_VERSION }];
    commands.extend(products.map(|product| put(item(product), Some(product))));
    commands.push(Command::SetGroup { group: parsed("all"), stores: STORES.map(parsed).into() });
    commands.push(Command::Atomic { commands: 2 * u32::try_from(SHELVES).expect("a few shelves") });
    for (shelf, counted) in units.into_iter().enumerate() {
        let RowKey { store, item } = row(shelf);
        commands.push(Command::CreateSku { store: store.clone(), item: item.clone(), opening: 0 });
        commands.push(
            Fact::new(store, item, FactKind::Count { counted, as_of_seq: None }, Occurred::Unstated)
                .into_command(),
        );
    }
    commands.into_iter().map(keyless).collect()
}

/// The request for operation `id`. It has an idempotency key unless it has an id of its own.
pub fn of(id: u64, operation: Operation, now_ms: i64) -> Request {
    let mut options = CommandOptions::default();
    let command = match operation {
        Operation::Place(purchase) => {
            Command::Order { order: order(id), action: checkout(id, purchase, &mut options) }
        }
        Operation::OnOrder(of, action) => {
            Command::Order { order: order(of), action: on_order(id, action, &mut options) }
        }
        Operation::OnDelivery(of, news) => on_delivery(of, news, &mut options),
        Operation::InStore(activity) => in_store(id, activity, now_ms),
    };
    let needs_key = matches!(
        operation,
        Operation::OnOrder(_, Action::Commit | Action::Pick(_))
            | Operation::OnDelivery(..)
            | Operation::InStore(
                Activity::CountedReceipt { .. } | Activity::PutSpare { .. } | Activity::DeleteSpare
            )
    );
    let command = command.with_options(options);
    if needs_key { keyed(&id.to_string(), command) } else { keyless(command) }
}

fn checkout(id: u64, purchase: Purchase, options: &mut CommandOptions) -> OrderAction {
    let Purchase { store, product, qty, accept_until_ms, ttl_ms } = purchase;
    let source = match store {
        Some(store) => Source::Store(parsed(STORES[store])),
        None => Source::Group { group: parsed("all"), allow_split: product == Product::Kit },
    };
    let lines = vec![SourcedLine { source, item: item(product), qty: quantity(qty) }];
    let mut checkout = Checkout::new(Goods::Lines { hold: hold(id), lines }, FulfillmentMode::Deferred);
    (checkout.ttl_ms, options.accept_until) = (ttl_ms, accept_until_ms.map(UtcMillis));
    OrderAction::Checkout(Box::new(checkout))
}

fn on_order(id: u64, action: Action, options: &mut CommandOptions) -> OrderAction {
    match action {
        Action::Commit => OrderAction::Commit,
        Action::Pay { amount, is_deposit } => {
            options.partial = is_deposit;
            let (payment, outcome) = (parsed(id), PaymentOutcome::Succeeded);
            OrderAction::Pay { payment, outcome, amount: Some(euros(amount)), reacquire: false }
        }
        Action::Cancel { part, amount, is_waived } => {
            options.no_refund = is_waived;
            OrderAction::CancelLines {
                refund: Some(parsed(id)),
                lines: lines(part),
                amount: amount.map(euros),
                reason: None,
            }
        }
        Action::Edit { open, forced, accept_until_ms, refund } => {
            (options.forced, options.accept_until) =
                (Vec::from_iter(forced.map(row)), accept_until_ms.map(UtcMillis));
            let lines =
                (0..SHELVES).filter(|&shelf| open[shelf] > 0).map(|shelf| line(shelf, open[shelf]).into());
            let mut request = EditRequest::new(parsed(id), hold(id), lines.collect());
            request.refund = refund.map(euros);
            OrderAction::Edit(Box::new(request))
        }
        Action::Pick(Some((shelf, 0))) => {
            OrderAction::Pick { lines: Some(Vec::new()), cleared: vec![row(shelf)] }
        }
        Action::Pick(part) => OrderAction::Pick { lines: lines(part), cleared: Vec::new() },
        Action::HandOver(part) => OrderAction::Fulfil { fulfillment: parsed(id), lines: lines(part) },
    }
}

fn on_delivery(id: u64, news: DeliveryNews, options: &mut CommandOptions) -> Command {
    let transfer = transfer(id);
    match news {
        DeliveryNews::Redated(due_ms) => Command::Reschedule { transfer, expected_at: due_ms.map(UtcMillis) },
        DeliveryNews::Arrived { qty, allows_excess } => {
            options.allow_excess = allows_excess;
            Command::ReceiveTransfer { transfer, qty: Some(quantity(qty)) }
        }
        DeliveryNews::Short => Command::CloseTransfer { transfer, reason: parsed("short") },
        DeliveryNews::Cancelled => Command::CancelTransfer { transfer, reason: None },
    }
}

fn in_store(id: u64, activity: Activity, now_ms: i64) -> Command {
    match activity {
        Activity::Expect { shelf, qty, due_ms } => {
            let (Line { store: to, item, qty }, from) = (line(shelf, qty), Box::new(Origin::Supplier(None)));
            let (transfer, expected_at) = (transfer(id), due_ms.map(UtcMillis));
            Command::Ship { transfer, item, from, to, qty, expected_at, reason: None, reference: None }
        }
        Activity::Scan { store, product, scans } => {
            // A time in the future stands for the commit time, which is when the desk moves the goods.
            let event = Event { id: parsed(id), occurred_at: UtcMillis(now_ms + BEFORE_OPENING_MS) };
            let kind =
                StoreEventKind::Scan { code: parsed(code(product)), kind: FactKind::Sale(quantity(scans)) };
            StoreEvent::new(parsed(STORES[store]), event, kind).into_command()
        }
        Activity::CountedReceipt { shelf, qty } => {
            let (Line { store, item, qty }, at) = (line(shelf, qty), UtcMillis(now_ms - BEFORE_OPENING_MS));
            Fact::new(store, item, FactKind::Receipt(qty, ReceiptKind::Delivery), Occurred::At(at))
                .into_command()
        }
        Activity::PutSpare { takes_used_code } => {
            put(parsed("spare"), takes_used_code.then_some(Product::Item(0)))
        }
        Activity::DeleteSpare => Command::DeleteCatalogItem { item: parsed("spare") },
    }
}
