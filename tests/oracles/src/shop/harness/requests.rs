//! Translates acts into commands.

use std::sync::Arc;

use holdfast_model::{
    Action, CatalogItem, Checkout, Command, CommandOptions, EditRequest, Event, Fact, FactKind,
    FulfillmentMode, Goods, IfShort, Key, Line, Merge, MergeBalances, Occurred, OrderAction, Origin, Owed,
    PaymentOutcome, ReceiptKind, Request, Rerouting, ReturnRequest, RowKey, SUPPLIER_RETURN, Source,
    SourcedLine, StoreChange, StoreEvent, StoreEventKind, TradingState, UtcMillis, fingerprint,
};

use super::names::{self, euros, hold, line, lines, numbered, quantity, row};
use crate::commands::{keyless, parsed};
use crate::leader::start_at;
use crate::shop::traffic::{StockTopic, Traffic};
use crate::shop::world::act::{
    Act, Cancellation, DeliveryAct, Flow, OrderAct, Purchase, PurchaseKind, RefundTerms, Shipment, Supply,
    Tender, Trading, Wanted,
};
use crate::shop::world::units::{CASE, ITEMS, KIT, Product, STORES};
use crate::shop::world::{ALL_STORES, Shop};

pub const DAY_MS: i64 = 86_400_000;

pub fn keyed(key: &str, command: Command) -> Request {
    Request { key: Some(Key::new("shop", None, key, fingerprint(&command))), ..keyless(command) }
}

pub fn atomic(commands: usize) -> Command {
    Command::Atomic { commands: u32::try_from(commands).expect("a small batch") }
}

/// Sets up the catalog and the group of all stores, and then creates the rows in one atomic batch. Sending it again changes nothing.
pub fn opening(traffic: &Traffic, version: u32) -> Vec<Request> {
    let mut commands = start_at(version);
    for product in (0..ITEMS).map(Product::Item).chain([Product::Kit]) {
        let mut entry = CatalogItem::new(names::product(product));
        entry.codes.push((parsed(&names::gtin(product, false)), quantity(1)));
        if product == Product::Kit {
            entry.components =
                (0..ITEMS).map(|item| (names::item(item, false), quantity(KIT[item]))).collect();
        } else {
            entry.codes.push((parsed(&names::gtin(product, true)), quantity(CASE)));
        }
        commands.push(Command::PutCatalogItem(Box::new(entry)));
    }
    commands.push(Command::SetGroup {
        group: names::group(ALL_STORES),
        stores: (0..STORES).map(names::store).collect(),
    });
    let first = commands.len();
    for (index, shelf) in traffic.shop.shelves.iter().enumerate() {
        let RowKey { store, item } = row(index);
        let opening = shelf.units.cast_unsigned();
        commands.push(Command::CreateSku { store: store.clone(), item: item.clone(), opening });
        if traffic.day.draws(StockTopic::CountedDelivery) {
            let kind = FactKind::Count { counted: opening, as_of_seq: None };
            commands.push(Fact::new(store, item, kind, Occurred::Unstated).into_command());
        }
    }
    commands.insert(first, atomic(commands.len() - first));
    commands.into_iter().map(keyless).collect()
}

/// Whether a retry is recognised without an idempotency key.
pub const fn has_own_id(act: &Act) -> bool {
    match act {
        Act::OnOrder(_, act) => matches!(
            act,
            OrderAct::CheckOut
                | OrderAct::Pickup(_)
                | OrderAct::ReplaceLines(_)
                | OrderAct::Pay(_)
                | OrderAct::Cancel(Cancellation { refund: Some(_), .. })
                | OrderAct::Edit { .. }
                | OrderAct::HandOver { .. }
                | OrderAct::Return { .. }
                | OrderAct::Refund { .. }
                | OrderAct::Chargeback { .. }
                | OrderAct::RecordRefund { .. }
        ),
        _ => matches!(
            act,
            Act::Place(_)
                | Act::Block { .. }
                | Act::Ship(_)
                | Act::Request(_)
                | Act::ShipRequest { .. }
                | Act::Undo { .. }
                | Act::Count { .. }
        ),
    }
}

/// The command that requests act number `id`. With `occurred_at`, it reports the act instead.
pub fn command(shop: &Shop, id: u64, act: &Act, occurred_at: Option<UtcMillis>) -> Command {
    let mut options = CommandOptions::default();
    options.occurred_at = occurred_at;
    let command = match *act {
        Act::SetGroup { group, ref stores } => Command::SetGroup {
            group: names::group(group),
            stores: stores.iter().copied().map(names::store).collect(),
        },
        Act::SetLevel { shelf, level } => {
            let RowKey { store, item } = row(shelf);
            Command::SetLowStock {
                store,
                item,
                low_stock_at: level,
                safety_stock: None,
                backorder_limit: None,
                expected_version: None,
            }
        }
        Act::PutSpare { takes_used_code } => {
            let mut entry = CatalogItem::new(parsed("spare"));
            if takes_used_code {
                entry.codes.push((parsed(&names::gtin(Product::Item(0), true)), quantity(CASE)));
            }
            Command::PutCatalogItem(Box::new(entry))
        }
        Act::DeleteSpare => Command::DeleteCatalogItem { item: parsed("spare") },
        Act::Rename { item } => {
            Action::Merge(Merge::new(names::item(item, false), names::item(item, true), None)).into()
        }
        Act::Duplicate { shelf, qty } => {
            Command::CreateSku { store: row(shelf).store, item: numbered(id), opening: qty }
        }
        Act::Merge { duplicate, shelf, .. } => {
            let into = names::item(shelf % ITEMS, shop.is_renamed[shelf % ITEMS]);
            Action::Merge(Merge::new(numbered(duplicate), into, Some(MergeBalances::Add))).into()
        }
        Act::Move { flow, shelf, qty } => movement(id, flow, shelf, qty, shop.now_ms),
        Act::Block { shelf, qty } => Command::Block {
            hold: hold(id),
            lines: vec![line(shelf, qty)],
            reason: parsed("damaged"),
            reference: None,
        },
        Act::Unblock { block, shelf, qty, write_off } => Command::Unblock {
            hold: hold(block),
            lines: Some(vec![line(shelf, qty)]),
            write_off,
            reason: None,
            reference: None,
        },
        Act::Ship(shipment) => {
            options.from_block = shipment.block.map(hold);
            ship(id, shipment)
        }
        Act::SetTrading { store, state: None } => Action::DeleteStore { store: names::store(store) }.into(),
        Act::SetTrading { store, state: Some(state) } => {
            let mut change = StoreChange::default();
            change.state = Some(match state {
                Trading::Open => TradingState::Open,
                Trading::Paused => TradingState::Paused,
                Trading::Closed => TradingState::Closed,
            });
            Action::PutStore { store: names::store(store), change }.into()
        }
        Act::StopSale { item, is_stopped } => Action::SetStopSale {
            item: names::item(item, false),
            reason: is_stopped.then(|| parsed("recall")),
        }
        .into(),
        Act::RequireKnownStores => {
            options.tagged.require_known_stores = Some(true);
            Command::Configure { changes: Vec::new() }
        }
        Act::ShipAstray { shelf } => {
            options.occurred_at = Some(UtcMillis(shop.now_ms));
            let Line { store: from, item, qty } = line(shelf, 1);
            let (transfer, to) = (names::transfer(id), parsed("nowhere"));
            Command::Transfer { transfer, item, from, to, qty, at_once: false, reason: None, reference: None }
        }
        Act::Request(shipment) => {
            options.tagged.requested = true;
            ship(id, shipment)
        }
        Act::ShipRequest { request, qty } => {
            Action::ShipRequest { transfer: names::transfer(request), qty: Some(qty) }.into()
        }
        Act::OnDelivery(delivery, act) => on_delivery(delivery, act, &mut options),
        Act::Place(ref purchase) => place(id, purchase, &mut options),
        Act::OnOrder(order, ref act) => on_order(id, order, act, &mut options),
        Act::Count { .. } | Act::Undo { .. } => unreachable!("{act:?} is only reported"),
    };
    let mut command = command.with_options(options);
    if let Act::OnOrder(_, OrderAct::HandOver { scope: Some(store), .. }) = *act {
        command.restrict_to_stores(&Arc::from([names::store(store)]));
    }
    command
}

fn movement(id: u64, flow: Flow, shelf: usize, qty: u64, now_ms: i64) -> Command {
    let RowKey { store, item } = row(shelf);
    let (code, scans) = match flow {
        Flow::Found | Flow::Lost | Flow::SupplierReturn => {
            let delta = if flow == Flow::Found { qty.cast_signed() } else { -qty.cast_signed() };
            return Command::Adjust {
                store,
                item,
                delta,
                reason: parsed(if flow == Flow::SupplierReturn { SUPPLIER_RETURN } else { "recount" }),
                reference: None,
                expected_version: None,
            };
        }
        Flow::CountedDelivery => {
            let kind = FactKind::Receipt(quantity(qty), ReceiptKind::Delivery);
            return Fact::new(store, item, kind, Occurred::At(UtcMillis(now_ms - DAY_MS))).into_command();
        }
        Flow::Sale => (names::gtin(Product::Item(shelf % ITEMS), true), qty / CASE),
        Flow::KitSale => (names::gtin(Product::Kit, false), qty),
        _ => unreachable!("{flow:?} is only reported"),
    };
    // A time in the future stands for the commit time, which is when a request's goods move.
    let event = Event { id: numbered(id), occurred_at: UtcMillis(now_ms + DAY_MS) };
    StoreEvent::new(
        store,
        event,
        StoreEventKind::Scan { code: parsed(&code), kind: FactKind::Sale(quantity(scans)) },
    )
    .into_command()
}

fn ship(id: u64, shipment: Shipment) -> Command {
    let Line { store: to, item, qty } = line(shipment.to, shipment.qty);
    let transfer = names::transfer(id);
    let reference = Some(names::reference(shipment.reference));
    match (shipment.from.map(|shelf| row(shelf).store), shipment.due_ms.map(UtcMillis)) {
        (Some(from), None) => {
            Command::Transfer { transfer, item, from, to, qty, at_once: false, reason: None, reference }
        }
        (from, expected_at) => {
            let from = Box::new(from.map_or(Origin::Supplier(None), Origin::Store));
            Command::Ship { transfer, item, from, to, qty, expected_at, reason: None, reference }
        }
    }
}

fn on_delivery(id: u64, act: DeliveryAct, options: &mut CommandOptions) -> Command {
    let transfer = names::transfer(id);
    match act {
        DeliveryAct::Arrive { qty, allows_excess } => {
            options.allow_excess = allows_excess;
            Command::ReceiveTransfer { transfer, qty: qty.map(quantity) }
        }
        DeliveryAct::Redate(due_ms) => Command::Reschedule { transfer, expected_at: due_ms.map(UtcMillis) },
        DeliveryAct::Close => Command::CloseTransfer { transfer, reason: parsed("short") },
        DeliveryAct::Cancel => Command::CancelTransfer { transfer, reason: None },
    }
}

fn sourced(lines: &[Wanted]) -> Vec<SourcedLine> {
    let source = |from| match from {
        Supply::Store(store) => Source::Store(names::store(store)),
        Supply::Group { group, may_split } => {
            Source::Group { group: names::group(group), allow_split: may_split }
        }
    };
    lines
        .iter()
        .map(|it| SourcedLine {
            source: source(it.from),
            item: names::product(it.product),
            qty: quantity(it.qty),
        })
        .collect()
}

/// The lines in the form of the older commands, if each names its store.
fn fixed(lines: &[Wanted]) -> Option<Vec<Line>> {
    let fixed = |it: &Wanted| match it.from {
        Supply::Store(store) => {
            Some(Line { store: names::store(store), item: names::product(it.product), qty: quantity(it.qty) })
        }
        Supply::Group { .. } => None,
    };
    lines.iter().map(fixed).collect()
}

fn place(id: u64, purchase: &Purchase, options: &mut CommandOptions) -> Command {
    let Purchase { kind, ttl_ms, .. } = *purchase;
    let hold = hold(id);
    let lines = sourced(&purchase.lines);
    let reference = Some(names::reference(id));
    options.accept_until = purchase.accept_until_ms.map(UtcMillis);
    options.rerouting = purchase.may_reroute.then(|| Rerouting::new(names::group(ALL_STORES), false));
    let action = match (kind, fixed(&purchase.lines).filter(|_| id.is_multiple_of(2))) {
        (PurchaseKind::Cart, Some(lines)) => {
            return Command::Reserve { hold, lines, ttl_ms, allow_partial: false, owner: None };
        }
        (PurchaseKind::Cart, None) => {
            return Command::ReserveSourced { hold, lines, ttl_ms, allow_partial: false, owner: None };
        }
        (PurchaseKind::Immediate, Some(lines)) => {
            OrderAction::Place { hold, lines, ttl_ms, owner: None, reference }
        }
        _ => {
            let mode = if kind == PurchaseKind::Deferred {
                FulfillmentMode::Deferred
            } else {
                FulfillmentMode::Immediate
            };
            let mut checkout = Checkout::new(Goods::Lines { hold, lines }, mode);
            checkout.ttl_ms = ttl_ms;
            checkout.reference = reference;
            OrderAction::Checkout(Box::new(checkout))
        }
    };
    Command::Order { order: names::order(id), action }
}

fn on_order(id: u64, number: u64, act: &OrderAct, options: &mut CommandOptions) -> Command {
    let order = names::order(number);
    let cart = hold(number);
    let refund_id = |refund: u64| parsed(&format!("R{refund}"));
    let action = match *act {
        OrderAct::EditCart(ref lines) => {
            return Command::ReplaceHoldLines { hold: cart, lines: sourced(lines) };
        }
        OrderAct::DropCart => return Command::Release { hold: cart, lines: None, reason: None },
        OrderAct::Pickup(_) => return Command::Confirm { hold: cart, lines: None, reacquire: false },
        OrderAct::CheckOut => {
            OrderAction::Checkout(Box::new(Checkout::new(Goods::Cart(cart), FulfillmentMode::Deferred)))
        }
        OrderAct::Extend { ttl_ms } => OrderAction::Extend { ttl_ms },
        OrderAct::ReplaceLines(ref lines) => match fixed(lines) {
            Some(lines) => OrderAction::ReplaceLines { hold: hold(id), lines },
            None => OrderAction::ReplaceSourced { hold: hold(id), lines: sourced(lines) },
        },
        OrderAct::Reroute => OrderAction::Reroute { hold: hold(id) },
        OrderAct::Commit => OrderAction::Commit,
        OrderAct::Pay(tender) => {
            options.partial = tender.is_deposit;
            options.tagged.if_short = tender.accepts_short.then_some(IfShort::Accept);
            pay(tender)
        }
        OrderAct::Cancel(Cancellation { units, refund, terms }) => {
            let mut amount = None;
            match terms {
                RefundTerms::Priced(price) => amount = Some(euros(price)),
                RefundTerms::Unpriced => {}
                RefundTerms::Waived => options.no_refund = true,
                RefundTerms::ChargedBack { payment } => options.charged_back.push(numbered(payment)),
            }
            OrderAction::CancelLines {
                refund: refund.map(refund_id),
                lines: units.map(lines),
                amount,
                reason: None,
            }
        }
        OrderAct::Edit { open, forced, accept_until_ms, refund } => {
            options.forced.extend(forced.map(row));
            options.accept_until = accept_until_ms.map(UtcMillis);
            let mut request =
                EditRequest::new(numbered(id), hold(id), lines(open).into_iter().map(Into::into).collect());
            request.refund = refund.map(euros);
            OrderAction::Edit(Box::new(request))
        }
        OrderAct::Pick(Some((shelf, 0))) => {
            OrderAction::Pick { lines: Some(Vec::new()), cleared: vec![row(shelf)] }
        }
        OrderAct::Pick(part) => {
            OrderAction::Pick { lines: part.map(|(shelf, qty)| vec![line(shelf, qty)]), cleared: Vec::new() }
        }
        OrderAct::HandOver { units, .. } => {
            OrderAction::Fulfil { fulfillment: numbered(id), lines: units.map(lines) }
        }
        OrderAct::Return { origin, to, qty, is_damaged } => {
            let mut request = ReturnRequest::new(numbered(id), vec![line(origin, qty)]);
            request.to = (to != origin || options.occurred_at.is_some()).then(|| row(to).store);
            request.block = is_damaged.then(|| hold(id));
            OrderAction::Return(Box::new(request))
        }
        OrderAct::Refund { refund, amount, payment } => {
            return Action::Refund {
                order,
                refund: refund_id(refund),
                amount: euros(amount),
                payment: payment.map(numbered),
                reason: None,
            }
            .into();
        }
        OrderAct::Chargeback { payment } => {
            return Action::Chargeback { order, payment: numbered(payment) }.into();
        }
        OrderAct::RecordRefund { ref debt, amount } => {
            options.tagged.refunded = amount.map(euros);
            match names::owed(debt) {
                Owed::Payment(payment) => OrderAction::Refund { payment },
                Owed::Refund(refund) => OrderAction::RefundLines { refund },
            }
        }
        OrderAct::ReleaseRefund { ref debt, amount } => {
            return Action::ReleaseRefund { order, refund: names::owed(debt), amount: amount.map(euros) }
                .into();
        }
        OrderAct::DismissRefund(ref debt) => {
            return Action::DismissRefund { order, refund: names::owed(debt) }.into();
        }
        OrderAct::Substitute { .. } => unreachable!("a substitution is an event"),
    };
    Command::Order { order, action }
}

fn pay(tender: Tender) -> OrderAction {
    let payment = numbered(tender.payment);
    let amount = (!tender.hides_amount).then(|| euros(tender.amount));
    let outcome = PaymentOutcome::Succeeded;
    match tender.hold {
        Some(seen) => {
            OrderAction::PayForHold { hold: hold(seen), payment, outcome, amount, reacquire: false }
        }
        None => OrderAction::Pay { payment, outcome, amount, reacquire: false },
    }
}
