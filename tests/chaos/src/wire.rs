//! Encodes operations as HTTP requests, and decodes responses into outcomes.

use reqwest::Method;
use serde_json::{Value, json};

use crate::history::End;
use crate::op::{
    AWAY, HOME, HistoricalRowView, HoldStatus, HoldView, ITEMS, Lines, Op, OpResponse, OrderStatus,
    OrderView, PaymentStatus, Reply, RowView, TransferStatus, TransferView,
};

/// The `occurredAt` of every store event. It is in the future, so that no event is ever treated as late.
const OCCURRED_AT: &str = "2999-01-01T00:00:00Z";

/// The error code of a node whose ledger is corrupt.
pub const LEDGER_DAMAGED: &str = "ledger_damaged";

/// An HTTP request.
#[derive(Debug, Clone, PartialEq)]
pub struct Request {
    /// The HTTP method.
    pub method: Method,
    /// The path and query string.
    pub path: String,
    /// The idempotency key, if any.
    pub key: Option<String>,
    /// The JSON body, if any.
    pub body: Option<Value>,
}

/// Returns the store ID of row `item` of a shelf (an independent group of stock rows).
#[must_use]
pub fn store(shelf: u64, item: usize) -> String {
    if item == AWAY { format!("T{shelf}") } else { format!("S{shelf}") }
}

/// Returns the number of the shelf (group of stock rows) that a store ID belongs to.
#[must_use]
pub fn shelf(store: &str) -> Option<u64> {
    store.strip_prefix(['S', 'T'])?.parse().ok()
}

/// The index of the row that a ledger record or a line refers to.
#[must_use]
pub fn item_of(line: &Value) -> Option<usize> {
    let store = line["storeId"].as_str()?;
    if store.starts_with('T') {
        return Some(AWAY);
    }
    ITEMS.iter().position(|item| line["itemId"] == *item)
}

/// A hold's id.
#[must_use]
pub fn hold_id(hold: u64) -> String {
    format!("H-01981c50-0000-7000-8000-{hold:012x}")
}

/// An order's id.
#[must_use]
pub fn order_id(order: u64) -> String {
    format!("O-01981c50-0000-7000-8000-{order:012x}")
}

/// A transfer's id.
#[must_use]
pub fn transfer_id(transfer: u64) -> String {
    format!("T-01981c50-0000-7000-8000-{transfer:012x}")
}

/// The number in the id of a hold, an order or a transfer.
#[must_use]
pub fn number(id: &str) -> Option<u64> {
    u64::from_str_radix(id.rsplit('-').next()?, 16).ok()
}

fn post(path: String, key: Option<String>, body: Value) -> Request {
    Request { method: Method::POST, path, key, body: Some(body) }
}

fn get(path: String) -> Request {
    Request { method: Method::GET, path, key: None, body: None }
}

fn lines_body(shelf: u64, lines: Lines) -> Value {
    let requested = ITEMS.iter().zip(lines).filter(|(_, qty)| *qty > 0);
    let lines =
        requested.map(|(item, qty)| json!({"storeId": store(shelf, HOME), "itemId": item, "qty": qty}));
    lines.collect()
}

/// The HTTP request for an operation.
///
/// # Panics
/// Panics for [`Op::Expire`], which has no request.
#[must_use]
pub fn request(shelf: u64, op: &Op) -> Request {
    let item = |item: usize| format!("/inventory/{}/items/{}", store(shelf, item), ITEMS[item]);
    let hold_path = |hold: u64, what: &str| format!("/holds/{}/{what}", hold_id(hold));
    let transfer_path = |transfer: u64, what: &str| format!("/transfers/{}/{what}", transfer_id(transfer));
    let under = |key: u64| Some(format!("key-{key}"));
    match *op {
        Op::Create { item, opening } => {
            let body = json!({"storeId": store(shelf, item), "itemId": ITEMS[item], "available": opening});
            post("/admin/newSKU".to_owned(), None, body)
        }
        Op::Reserve { hold, lines, ttl_seconds } => {
            let body = json!({"holdId": hold_id(hold), "lines": lines_body(shelf, lines)});
            post("/holds".to_owned(), None, with_deadline(body, ttl_seconds))
        }
        Op::Confirm { hold } => post(hold_path(hold, "confirm"), None, json!({})),
        Op::Reacquire { hold } => post(hold_path(hold, "confirm"), None, json!({"reacquire": true})),
        Op::Release { hold } => post(hold_path(hold, "release"), None, json!({})),
        Op::ConfirmPart { key, hold, lines } => {
            post(hold_path(hold, "confirm"), under(key), json!({"lines": lines_body(shelf, lines)}))
        }
        Op::ReleasePart { key, hold, lines } => {
            post(hold_path(hold, "release"), under(key), json!({"lines": lines_body(shelf, lines)}))
        }
        Op::Extend { key, hold, ttl_seconds } => {
            post(hold_path(hold, "extend"), under(key), json!({"ttlSeconds": ttl_seconds}))
        }
        Op::SetPolicy { key, item: at, safety_stock, backorder_limit } => Request {
            method: Method::PUT,
            path: item(at) + "/policy",
            key: under(key),
            body: Some(json!({"safetyStock": safety_stock, "backorderLimit": backorder_limit})),
        },
        Op::Retire { key, item: at } => post(item(at) + "/retire", under(key), json!({})),
        Op::Count { event, item: at, counted } => {
            let mut body = event_body(event);
            body["counted"] = counted.into();
            body["reason"] = "chaos".into();
            post(item(at) + "/count", None, body)
        }
        Op::Send { transfer, back, qty, at_once } => {
            let (from, to) = if back { (AWAY, HOME) } else { (HOME, AWAY) };
            let (from, to) = (store(shelf, from), store(shelf, to));
            let (id, item) = (transfer_id(transfer), ITEMS[HOME]);
            let body = json!({"transferId": id, "itemId": item, "fromStoreId": from, "toStoreId": to, "qty": qty, "atOnce": at_once});
            post("/transfers".to_owned(), None, body)
        }
        Op::Arrive { transfer } => post(transfer_path(transfer, "receive"), None, json!({})),
        Op::ArrivePart { key, transfer, qty } => {
            post(transfer_path(transfer, "receive"), under(key), json!({"qty": qty}))
        }
        Op::Close { transfer } => post(transfer_path(transfer, "close"), None, json!({"reason": "chaos"})),
        Op::Recall { transfer } => post(transfer_path(transfer, "cancel"), None, json!({})),
        Op::Adjust { key, item: at, delta } => {
            let body = json!({"delta": delta, "reason": "chaos", "reference": key.to_string()});
            post(item(at) + "/adjust", under(key), body)
        }
        Op::Sale { event, item: at, qty } => post(item(at) + "/sale", None, event_of(event, qty)),
        Op::Receive { event, item: at, qty } => post(item(at) + "/receive", None, event_of(event, qty)),
        Op::Place { order, lines, ttl_seconds } => {
            let lines = lines_body(shelf, lines);
            let (order, hold) = (order_id(order), hold_id(order));
            let body = json!({"orderId": order, "holdId": hold, "lines": lines, "fulfillment": "IMMEDIATE"});
            post("/orders".to_owned(), None, with_deadline(body, ttl_seconds))
        }
        Op::Pay { order, payment } => {
            let body = json!({"paymentId": format!("p{payment}"), "outcome": "SUCCEEDED"});
            post(format!("/orders/{}/payment", order_id(order)), None, body)
        }
        Op::Cancel { order } => post(format!("/orders/{}/cancel", order_id(order)), None, json!({})),
        Op::ReadTransfer { transfer } => get(format!("/transfers/{}", transfer_id(transfer))),
        Op::ReadPast { item: at, seq } => get(format!("{}?atSeq={seq}", item(at))),
        Op::ReadRow { item: at, local: true } => get(item(at) + "?consistency=local"),
        Op::ReadRow { item: at, local: false } => get(item(at)),
        Op::ReadHold { hold } => get(format!("/holds/{}", hold_id(hold))),
        Op::ReadOrder { order } => get(format!("/orders/{}", order_id(order))),
        Op::Expire { .. } => panic!("an expiry has no request"),
    }
}

/// Overrides the cluster's default deadline, which a round shortens for the web shop.
fn with_deadline(mut body: Value, ttl_seconds: Option<u64>) -> Value {
    match ttl_seconds {
        Some(seconds) => body["ttlSeconds"] = seconds.into(),
        None => body["expires"] = false.into(),
    }
    body
}

fn event_body(event: u64) -> Value {
    json!({"eventId": format!("E-{event}"), "occurredAt": OCCURRED_AT, "reference": event.to_string()})
}

/// The body of a sale or a receipt.
pub(crate) fn event_of(event: u64, qty: u64) -> Value {
    let mut body = event_body(event);
    body["qty"] = qty.into();
    body
}

/// Encodes a write as a batch command.
///
/// # Panics
/// Panics for a read or an expiry.
#[must_use]
pub fn command(shelf: u64, op: &Op) -> Value {
    let row = |item: usize| json!({"storeId": store(shelf, item), "itemId": ITEMS[item]});
    let (name, names) = match *op {
        Op::Create { .. } => ("createSku", json!({})),
        Op::Reserve { .. } => ("reserve", json!({})),
        Op::Confirm { hold } | Op::Reacquire { hold } | Op::ConfirmPart { hold, .. } => {
            ("confirm", json!({"holdId": hold_id(hold)}))
        }
        Op::Release { hold } | Op::ReleasePart { hold, .. } => ("release", json!({"holdId": hold_id(hold)})),
        Op::Extend { hold, .. } => ("extend", json!({"holdId": hold_id(hold)})),
        Op::SetPolicy { item, .. } => ("policy", row(item)),
        Op::Retire { item, .. } => ("retire", row(item)),
        Op::Count { item, .. } => ("count", row(item)),
        Op::Adjust { item, .. } => ("adjust", row(item)),
        Op::Sale { item, .. } => ("sale", row(item)),
        Op::Receive { item, .. } => ("receive", row(item)),
        Op::Send { .. } => ("transfer", json!({})),
        Op::Arrive { transfer } | Op::ArrivePart { transfer, .. } => {
            ("receiveTransfer", json!({"transferId": transfer_id(transfer)}))
        }
        Op::Close { transfer } => ("closeTransfer", json!({"transferId": transfer_id(transfer)})),
        Op::Recall { transfer } => ("cancelTransfer", json!({"transferId": transfer_id(transfer)})),
        Op::Place { .. } => ("placeOrder", json!({})),
        Op::Pay { order, .. } => ("payOrder", json!({"orderId": order_id(order)})),
        Op::Cancel { order } => ("cancelOrder", json!({"orderId": order_id(order)})),
        Op::ReadRow { .. }
        | Op::ReadHold { .. }
        | Op::ReadOrder { .. }
        | Op::ReadTransfer { .. }
        | Op::ReadPast { .. }
        | Op::Expire { .. } => panic!("{op:?} is not a batch command"),
    };
    let requested = request(shelf, op);
    let mut command = requested.body.unwrap_or_default();
    command["op"] = name.into();
    for (name, value) in names.as_object().into_iter().flatten() {
        command[name] = value.clone();
    }
    if let Some(key) = requested.key {
        command["idempotencyKey"] = key.into();
    }
    command
}

/// Classifies an HTTP response to an operation.
#[must_use]
pub fn end(op: &Op, status: u16, repeated: bool, applied_seq: u64, body: &Value) -> End {
    if (200..300).contains(&status) {
        return match parse_reply(op, body) {
            Some(reply) => End::Responded { response: OpResponse { reply, repeated }, applied_seq },
            None => End::Invalid(format!("{status} {body}")),
        };
    }
    let Some(code) = body["code"].as_str() else { return End::Invalid(format!("{status} {body}")) };
    match (status, code) {
        (503, "outcome_unknown") => End::Unknown,
        (503 | 408, _) | (500, LEDGER_DAMAGED) => End::Rejected(code.to_owned()),
        (409, "insufficient_stock") => {
            let response = OpResponse { reply: Reply::Short(short(body)), repeated };
            End::Responded { response, applied_seq }
        }
        (400..500, _) => {
            let response = OpResponse { reply: Reply::Refused(code.to_owned()), repeated };
            End::Responded { response, applied_seq }
        }
        _ => End::Invalid(format!("{status} {body}")),
    }
}

fn short(body: &Value) -> [Option<i64>; 3] {
    let mut short = [None; 3];
    for line in body["lines"].as_array().into_iter().flatten() {
        if let Some(item) = item_of(line) {
            short[item] = line["available"].as_i64();
        }
    }
    short
}

fn parse_reply(op: &Op, body: &Value) -> Option<Reply> {
    Some(match op {
        Op::Create { .. }
        | Op::Adjust { .. }
        | Op::Sale { .. }
        | Op::Receive { .. }
        | Op::Count { .. }
        | Op::SetPolicy { .. }
        | Op::Retire { .. }
        | Op::ReadRow { .. } => Reply::Row(row(body)?),
        Op::Reserve { .. }
        | Op::Confirm { .. }
        | Op::ConfirmPart { .. }
        | Op::Reacquire { .. }
        | Op::Release { .. }
        | Op::ReleasePart { .. }
        | Op::Extend { .. }
        | Op::ReadHold { .. } => {
            Reply::Hold(HoldView { status: hold_status(&body["status"])?, lines: lines(body)? })
        }
        Op::Place { .. } | Op::Pay { .. } | Op::Cancel { .. } | Op::ReadOrder { .. } => {
            Reply::Order(order(body)?)
        }
        Op::Send { .. }
        | Op::Arrive { .. }
        | Op::ArrivePart { .. }
        | Op::Close { .. }
        | Op::Recall { .. }
        | Op::ReadTransfer { .. } => Reply::Transfer(transfer(body)?),
        Op::ReadPast { .. } => Reply::Past(past(body)?),
        Op::Expire { .. } => return None,
    })
}

fn transfer(body: &Value) -> Option<TransferView> {
    let status: TransferStatus = serde_json::from_value(body["status"].clone()).ok()?;
    let number = |name: &str| body[name].as_u64();
    Some(TransferView {
        status,
        qty: number("qty")?,
        received: number("received")?,
        shortfall: number("shortfall")?,
        returned: number("returned")?,
    })
}

fn past(body: &Value) -> Option<HistoricalRowView> {
    Some(HistoricalRowView {
        available: body["available"].as_i64()?,
        reserved: body["reserved"].as_u64()?,
        version: body["version"].as_u64()?,
        last_seq: body["lastSeq"].as_u64()?,
    })
}

/// Parses a row from a response body.
#[must_use]
pub fn row(body: &Value) -> Option<RowView> {
    Some(RowView {
        available: body["available"].as_i64()?,
        reserved: body["reserved"].as_u64()?,
        version: body["version"].as_u64()?,
        last_seq: body["lastSeq"].as_u64()?,
        received: body["received"].as_u64()?,
        adjusted: body["adjusted"].as_i64()?,
        sold: body["sold"].as_u64()?,
        counted: body["counted"].as_i64()?,
        transferred_in: body["transferredIn"].as_u64()?,
        transferred_out: body["transferredOut"].as_u64()?,
        safety_stock: body["safetyStock"].as_u64()?,
        backorder_limit: body["backorderLimit"].as_u64()?,
        retired: body["retired"].as_bool()?,
    })
}

fn lines(body: &Value) -> Option<[[u64; 4]; 2]> {
    let mut lines = [[0; 4]; 2];
    for line in body["lines"].as_array()? {
        let parts = ["reserved", "confirmed", "released", "expired"].map(|part| line[part].as_u64());
        let [Some(reserved), Some(confirmed), Some(released), Some(expired)] = parts else { return None };
        lines[item_of(line)?] = [reserved, confirmed, released, expired];
    }
    Some(lines)
}

fn hold_status(status: &Value) -> Option<HoldStatus> {
    serde_json::from_value(status.clone()).ok()
}

fn order(body: &Value) -> Option<OrderView> {
    let status: OrderStatus = serde_json::from_value(body["status"].clone()).ok()?;
    let payment = |payment: &Value| {
        let id = payment["paymentId"].as_str()?.strip_prefix('p')?.parse().ok()?;
        let status: PaymentStatus = serde_json::from_value(payment["status"].clone()).ok()?;
        Some((id, status))
    };
    let payments = body["payments"].as_array()?.iter().map(payment).collect::<Option<_>>()?;
    Some(OrderView { status, lines: lines(body)?, payments })
}
