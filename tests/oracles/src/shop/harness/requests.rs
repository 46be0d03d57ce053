//! Translates acts into commands.

use std::sync::Arc;

use holdfast_model::{
    Action, CatalogItem, Command, CommandOptions, ConfigChange, Event, Fact, FactKind, Key, Line, Merge,
    MergeBalances, Occurred, Origin, ReceiptKind, Request, RowKey, SUPPLIER_RETURN, Setting, StoreChange,
    StoreEvent, StoreEventKind, TradingState, USUAL_TTL_MS, UtcMillis, fingerprint,
};

use super::checkout;
use super::names::{self, hold, line, numbered, quantity, row};
use crate::commands::{keyless, parsed};
use crate::leader::start_at;
use crate::shop::traffic::{StockTopic, Traffic};
use crate::shop::world::act::{Act, Cancellation, DeliveryAct, Flow, OrderAct, Shipment, Trading};
use crate::shop::world::units::{CASE, ITEMS, KIT, Product, STORES};
use crate::shop::world::{ALL_STORES, Shop};

pub const DAY_MS: i64 = 86_400_000;

pub fn keyed(key: &str, command: Command) -> Request {
    Request { key: Some(Key::new("shop", None, key, fingerprint(&command))), ..keyless(command) }
}

pub fn atomic(commands: usize) -> Command {
    Command::Atomic { commands: u32::try_from(commands).expect("a small batch") }
}

/// Sets up the default deadlines, the catalog and the group of all stores, and then creates the rows in one atomic batch. Sending it
/// again changes nothing.
pub fn opening(traffic: &Traffic, version: u32) -> Vec<Request> {
    let mut commands = start_at(version);
    let value = traffic.day.ttl_ms.unwrap_or(USUAL_TTL_MS);
    let mut changes = vec![ConfigChange { setting: Setting::DefaultOrderTtlMs, value }];
    if !traffic.shop.is_at_version_10 {
        changes.push(ConfigChange { setting: Setting::DefaultHoldTtlMs, value });
    }
    commands.push(Command::Configure { changes });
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

/// Whether a retry is recognised without an idempotency key, if it has the same ids.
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
                | OrderAct::FailRefund { .. }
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
        Act::Place(ref purchase) => return checkout::place(id, purchase),
        Act::OnOrder(order, ref act) => {
            let mut command = checkout::on_order(id, order, act, occurred_at);
            if let OrderAct::HandOver { scope: Some(store), .. } = *act {
                command.restrict_to_stores(&Arc::from([names::store(store)]));
            }
            return command;
        }
        Act::Count { .. } | Act::Undo { .. } => unreachable!("{act:?} is only reported"),
    };
    command.with_options(options)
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
