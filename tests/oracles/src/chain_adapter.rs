//! Translates between the simulated online shop's operations and the model's requests, for `chain_driver` and the cluster simulation.
//! It is outside `chain`, because that module must import nothing from Holdfast.

use holdfast_model::{
    Cause, Checkout, Command, FulfillmentMode, Goods, GroupId, HoldId, Inventory, Key, Line, MovementKind,
    OrderAction, OrderId, Origin, Outcome, PaymentOutcome, Quantity, Record, Refusal, Reply, Request,
    ReturnRequest, Signal, Source, SourcedLine, StoreId, TransferId, UtcMillis, fingerprint,
};
use uuid::Uuid;

use crate::chain::operation::{Action, Alert, Books, Operation, Supply, Units, Verdict, Wanted, shelf_of};
use crate::chain::{Shelf, Storefront};

pub fn line(shelf: &Shelf, qty: u64) -> Line {
    let qty = Quantity::new(qty).expect("a quantity");
    Line { store: shelf.store.parse().unwrap(), item: shelf.item.parse().unwrap(), qty }
}

/// The requests for one operation, or for an atomic batch of several. With `relies_on_ids`, an operation that is idempotent by its
/// own id has no idempotency key.
pub fn requests(operations: &[Operation], shelves: &[Shelf], relies_on_ids: bool) -> Vec<Request> {
    let commands = u32::try_from(operations.len()).expect("a small batch");
    let marker =
        (commands > 1).then_some(Request { command: Command::Atomic { commands }, key: None, actor: None });
    let request = |operation: &Operation| {
        let command = command(operation, shelves);
        let key = Key::new("storefront", None, &operation.id.to_string(), fingerprint(&command));
        let needs_key = !(relies_on_ids && is_idempotent(&operation.action));
        Request { command, key: needs_key.then_some(key), actor: None }
    };
    marker.into_iter().chain(operations.iter().map(request)).collect()
}

fn is_idempotent(action: &Action) -> bool {
    matches!(
        action,
        Action::Cart { .. }
            | Action::CheckOut { .. }
            | Action::Order { .. }
            | Action::ReplaceLines { .. }
            | Action::Pay { .. }
            | Action::Fulfil { .. }
            | Action::Cancel { .. }
            | Action::Refund { .. }
            | Action::Return { .. }
            | Action::Block { .. }
            | Action::Ship { .. }
    )
}

fn command(operation: &Operation, shelves: &[Shelf]) -> Command {
    let (id, name) = (operation.id, operation.id.to_string());
    let uuid = |id: u64| Uuid::from_u128(id.into());
    let (hold, transfer) = (|id| HoldId::from_uuid(uuid(id)), |id| TransferId::from_uuid(uuid(id)));
    let on_order = |order, action| Command::Order { order: OrderId::from_uuid(uuid(order)), action };
    let store = |store: usize| line(&shelves[shelf_of(store, 0)], 1).store;
    let fixed = |lines: &[Units]| {
        lines.iter().map(|units| line(&shelves[units.shelf], units.qty)).collect::<Vec<_>>()
    };
    let sourced =
        |lines: &[Wanted]| lines.iter().map(|wanted| sourced_line(wanted, shelves)).collect::<Vec<_>>();
    match operation.action {
        Action::SetGroup { group, ref stores } => {
            Command::SetGroup { group: group_id(group), stores: stores.iter().copied().map(store).collect() }
        }
        Action::SetLevel { shelf, level } => {
            let Line { store, item, .. } = line(&shelves[shelf], 1);
            Command::SetLowStock {
                store,
                item,
                low_stock_at: level,
                safety_stock: None,
                backorder_limit: None,
                expected_version: None,
            }
        }
        Action::Cart { ref lines, ttl_seconds } => Command::ReserveSourced {
            hold: hold(id),
            lines: sourced(lines),
            ttl_ms: ttl_seconds.map(|seconds| seconds * 1000),
            allow_partial: false,
            owner: None,
        },
        Action::EditCart { cart, ref lines } => {
            Command::ReplaceHoldLines { hold: hold(cart), lines: sourced(lines) }
        }
        Action::DropCart { cart } => Command::Release { hold: hold(cart), lines: None, reason: None },
        Action::CheckOut { cart } => {
            let checkout = Checkout::new(Goods::Cart(hold(cart)), FulfillmentMode::Deferred);
            on_order(cart, OrderAction::Checkout(Box::new(checkout)))
        }
        Action::Order { ref lines, is_deferred, ttl_seconds } => {
            let mode = if is_deferred { FulfillmentMode::Deferred } else { FulfillmentMode::Immediate };
            let mut checkout = Checkout::new(Goods::Lines { hold: hold(id), lines: sourced(lines) }, mode);
            checkout.ttl_ms = ttl_seconds.map(|seconds| seconds * 1000);
            on_order(id, OrderAction::Checkout(Box::new(checkout)))
        }
        Action::Extend { order, ttl_seconds } => {
            on_order(order, OrderAction::Extend { ttl_ms: ttl_seconds * 1000 })
        }
        Action::ReplaceLines { order, ref lines } => {
            on_order(order, OrderAction::ReplaceSourced { hold: hold(id), lines: sourced(lines) })
        }
        Action::Pay { order, hold: seen } => {
            let (payment, outcome) = (name.parse().unwrap(), PaymentOutcome::Succeeded);
            on_order(
                order,
                OrderAction::PayForHold {
                    hold: hold(seen),
                    payment,
                    outcome,
                    amount: None,
                    reacquire: false,
                },
            )
        }
        Action::Fulfil { order, ref lines } => on_order(
            order,
            OrderAction::Fulfil { fulfillment: name.parse().unwrap(), lines: Some(fixed(lines)) },
        ),
        Action::Cancel { order, ref lines } => {
            let (refund, lines) = (Some(name.parse().unwrap()), lines.as_deref().map(fixed));
            on_order(order, OrderAction::CancelLines { refund, lines, amount: None, reason: None })
        }
        Action::Refund { order, refund } => {
            on_order(order, OrderAction::RefundLines { refund: refund.to_string().parse().unwrap() })
        }
        Action::Return { order, units, to, is_damaged } => {
            let mut request = ReturnRequest::new(name.parse().unwrap(), fixed(&[units]));
            (request.to, request.block) = (to.map(store), is_damaged.then(|| hold(id)));
            on_order(order, OrderAction::Return(Box::new(request)))
        }
        Action::Block { units } => Command::Block {
            hold: hold(id),
            lines: fixed(&[units]),
            reason: "damaged".parse().unwrap(),
            reference: None,
        },
        Action::Unblock { block, units, write_off } => Command::Unblock {
            hold: hold(block),
            lines: Some(fixed(&[units])),
            write_off,
            reason: None,
            reference: None,
        },
        Action::Ship { from, units } => {
            let Line { store: to, item, qty } = line(&shelves[units.shelf], units.qty);
            let from = Box::new(from.map_or(Origin::Supplier(None), |from| Origin::Store(store(from))));
            let expected_at = (id % 3 > 0).then_some(UtcMillis((id % 3).cast_signed()));
            Command::Ship {
                transfer: transfer(id),
                item,
                from,
                to,
                qty,
                expected_at,
                reason: None,
                reference: None,
            }
        }
        Action::Arrive { shipment, qty } => {
            Command::ReceiveTransfer { transfer: transfer(shipment), qty: Quantity::new(qty).ok() }
        }
        Action::Close { shipment } => {
            Command::CloseTransfer { transfer: transfer(shipment), reason: "never arrived".parse().unwrap() }
        }
    }
}

fn group_id(group: usize) -> GroupId {
    format!("G{group}").parse().unwrap()
}

fn sourced_line(wanted: &Wanted, shelves: &[Shelf]) -> SourcedLine {
    let in_store = |store| SourcedLine::from(line(&shelves[shelf_of(store, wanted.item)], wanted.qty));
    match wanted.from {
        Supply::Store(store) => in_store(store),
        Supply::Group { group, may_split } => SourcedLine {
            source: Source::Group { group: group_id(group), allow_split: may_split },
            ..in_store(0)
        },
    }
}

fn index_of(shelves: &[Shelf], store: &StoreId, item: &str) -> usize {
    let found = shelves.iter().position(|shelf| shelf.store == store.as_str() && shelf.item == item);
    found.expect("every row has a shelf")
}

/// Converts the model's reply to the oracle's `Verdict`. `is_aborted` means that the reply belongs to an atomic batch that was rolled
/// back. Errors in such a batch refer to an intermediate state, so they cannot be checked.
pub fn verdict(reply: &Reply, is_aborted: bool, shelves: &[Shelf]) -> Verdict {
    let lines = match &reply.result {
        _ if reply.replayed => return Verdict::Skipped,
        Err(_) if is_aborted => return Verdict::Skipped,
        Err(_) => return Verdict::Refused,
        Ok(Outcome::Hold(hold)) => &hold.lines[..],
        Ok(Outcome::Order(order)) => &order.hold.lines[..],
        Ok(_) => &[],
    };
    let reserved = lines.iter().filter(|line| line.reserved > 0).map(|line| Units {
        shelf: index_of(shelves, &line.row.store, line.row.item.as_str()),
        qty: line.reserved,
    });
    Verdict::Applied(reserved.collect())
}

/// Whether the reply is for the `Atomic` command that opens an aborted batch, or for a command that was rolled back with it.
pub fn is_aborted(reply: &Reply) -> bool {
    reply.result == Err(Refusal::BatchAborted)
}

/// Passes the hold expiries and stock signals in `records` to the storefront oracle. Call it before checking the replies of the same
/// log entry, because a hold that expires in an entry was already overdue for all of that entry's requests.
pub fn follow(front: &mut Storefront, shelves: &[Shelf], records: &[Record]) -> Result<(), String> {
    for movement in records.iter().filter_map(Record::movement).filter(|it| it.kind != MovementKind::Created)
    {
        if let (MovementKind::Expired, Cause::Hold { hold, .. }) = (movement.kind, &movement.cause) {
            front.expire(hold.uuid().as_u64_pair().1)?;
        }
        for signal in movement.signals().iter() {
            let alert = match signal {
                Signal::OutOfStock | Signal::BackInStock => Alert::OutOfStock(signal == Signal::OutOfStock),
                _ => Alert::LowStock(signal == Signal::LowStock),
            };
            front.signal(index_of(shelves, &movement.store, movement.item.as_str()), alert)?;
        }
    }
    Ok(())
}

/// Compares the balances, availability and stock signals of every row with the simulated shelf.
pub fn check(front: &Storefront, shelves: &[Shelf], inventory: &Inventory) -> Result<(), String> {
    for (index, shelf) in shelves.iter().enumerate() {
        let Line { store, item, .. } = line(shelf, 1);
        let row = inventory.row(&store, &item).ok_or("a shelf has no row")?;
        let pair =
            inventory.availability(&[item], &[store]).pop().flatten().ok_or("a row has no availability")?;
        let (committed, blocked, incoming) = (row.detail.committed, row.detail.blocked, row.detail.incoming);
        let of_row = Books { on_hand: row.on_hand(), sellable: row.sellable(), committed, blocked, incoming };
        let incoming = pair.incoming.iter().map(|(_, qty)| qty).sum();
        front.check_books(shelves, index, of_row)?;
        front.check_books(
            shelves,
            index,
            Books { on_hand: pair.on_hand, sellable: pair.sellable, incoming, ..of_row },
        )?;
        front.check_alerts(shelves, index)?;
    }
    Ok(())
}
