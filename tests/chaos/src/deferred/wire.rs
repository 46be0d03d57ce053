//! Encodes the deferred-order workload's requests as HTTP, decodes the responses, and maps ledger records back to requests.

use reqwest::Method;
use serde_json::{Value, json};

use super::request::{lines_of, on_row, store_of};
use super::{Action, FIRST_ID, RefundTerms, Request, Response, STORES, Units};
use crate::wire::{self, LEDGER_DAMAGED, hold_id, order_id};

/// The `occurredAt` of a fulfillment that has one. This workload sends no stock counts, so any past time has the same effect.
pub(super) const OCCURRED_AT: &str = "2020-01-01T00:00:00.000Z";

pub(super) const CURRENCY: &str = "EUR";

/// The store that has the web shop's rows.
pub(super) const SHOP_STORE: &str = "web";

/// The ID of a row's item.
pub(super) fn item_id(group: u64, row: usize) -> String {
    format!("{group}-{}", row % 2)
}

/// The group and row of a movement or a line, if it is in one of [`STORES`].
#[must_use]
pub fn row_of(line: &Value) -> Option<(u64, usize)> {
    let store = STORES.iter().position(|store| line["storeId"] == *store)?;
    let (group, item) = line["itemId"].as_str()?.split_once('-')?;
    let item = item.parse().ok().filter(|item: &usize| *item < 2)?;
    Some((group.parse().ok()?, 2 * store + item))
}

/// Whether a ledger record belongs to this workload.
#[must_use]
pub fn owns(record: &Value) -> bool {
    is_from_shop(record) || is_modelled(record)
}

/// Whether the sequential model must predict a ledger record.
#[must_use]
pub fn is_modelled(record: &Value) -> bool {
    let order = record["orderId"].as_str().and_then(wire::number);
    row_of(record).is_some() || (order.is_some_and(|order| order >= FIRST_ID) && !is_from_shop(record))
}

/// Whether a ledger record or a line belongs to the web shop.
fn is_from_shop(record: &Value) -> bool {
    record["storeId"] == SHOP_STORE || record["storeIds"][0] == SHOP_STORE
}

/// Returns the ID of the request whose last ledger record is `record`.
#[must_use]
pub fn request_id(record: &Value) -> Option<u64> {
    let decimal = |field: &str| record[field].as_str()?.parse().ok();
    match record["kind"].as_str()? {
        "CREATED" => row_of(record).map(|(group, row)| group + row as u64),
        "ORDER_PLACED" | "ORDER_LINES_REPLACED" | "BLOCKED" => wire::number(record["holdId"].as_str()?),
        "ORDER_PAID" | "ORDER_REFUND_DUE" => decimal("paymentId"),
        "ORDER_FULFILLED" => decimal("fulfillmentId"),
        "ORDER_CANCELLED" | "ORDER_LINES_CANCELLED" => decimal("reason"),
        "RELEASED" | "WRITTEN_OFF" => decimal("reference"),
        _ => None,
    }
}

/// The HTTP request for one attempt. Its lines are in random order, which must not matter for a retry. An idempotency key covers the
/// exact request, so a request with one keeps its order.
#[must_use]
pub fn encode(request: &Request, has_newest_rules: bool) -> wire::Request {
    let Request { id, group, action, .. } = *request;
    let has_key = matches!(
        action,
        Action::Create { .. }
            | Action::Cancel { lines: Some(_), refund: RefundTerms::Unstated, .. }
            | Action::Unblock { qty: Some(_), .. }
    );
    let line =
        |(row, qty)| json!({"storeId": STORES[store_of(row)], "itemId": item_id(group, row), "qty": qty});
    let encode_lines = |units: Units| {
        let mut lines: Vec<Value> = lines_of(units).map(line).collect();
        if !has_key {
            fastrand::shuffle(&mut lines);
        }
        lines
    };
    let order_path = |order: u64, route: &str| format!("/orders/{}/{route}", order_id(order));
    let name = id.to_string();
    let (path, body) = match action {
        Action::Create { row, opening } => (
            "/admin/newSKU".to_owned(),
            json!({"storeId": STORES[store_of(row)], "itemId": item_id(group, row), "available": opening}),
        ),
        Action::Place { lines } => {
            let (order, hold, lines) = (order_id(id), hold_id(id), encode_lines(lines));
            let mut body = json!({"orderId": order, "holdId": hold, "lines": lines});
            // The model has no deadlines, which is the default only on the nodes of a release.
            if has_newest_rules {
                body["expires"] = false.into();
            } else {
                body["fulfillment"] = "DEFERRED".into();
            }
            ("/orders".to_owned(), body)
        }
        Action::Pay { order, amount, accepts_short } => {
            let mut body = json!({"paymentId": name, "outcome": "SUCCEEDED", "amountMinor": amount, "currency": CURRENCY});
            if accepts_short {
                body["ifShort"] = "ACCEPT".into();
            }
            (order_path(order, "payment"), body)
        }
        Action::Fulfil { order, lines, is_dated, if_open } => {
            let (lines, occurred_at) = (lines.map(encode_lines), is_dated.then_some(OCCURRED_AT));
            let body = json!({"fulfillmentId": name, "lines": lines, "occurredAt": occurred_at, "ifOpenQty": if_open});
            (order_path(order, "fulfillments"), body)
        }
        Action::Cancel { order, lines, refund } => {
            let mut body = json!({"reason": name, "lines": lines.map(encode_lines)});
            if refund != RefundTerms::Unstated {
                body["refundId"] = name.into();
            }
            if let RefundTerms::Priced(amount) = refund {
                body["amountMinor"] = amount.into();
                body["currency"] = CURRENCY.into();
            }
            (order_path(order, "cancel"), body)
        }
        Action::Move { order, lines } => {
            (order_path(order, "lines"), json!({"holdId": hold_id(id), "lines": encode_lines(lines)}))
        }
        Action::Block { row, qty } => (
            "/blocks".to_owned(),
            json!({"holdId": hold_id(id), "reason": "recall", "lines": encode_lines(on_row(row, qty))}),
        ),
        Action::Unblock { block, row, qty, is_write_off } => (
            format!("/blocks/{}/{}", hold_id(block), if is_write_off { "write-off" } else { "release" }),
            json!({"reference": name, "lines": qty.map(|qty| encode_lines(on_row(row, qty)))}),
        ),
    };
    let method = if matches!(action, Action::Move { .. }) { Method::PUT } else { Method::POST };
    wire::Request { method, path, key: has_key.then(|| format!("key-{id}")), body: Some(body) }
}

/// Classifies an HTTP response.
#[must_use]
pub fn decode(status: u16, replayed: bool, body: &Value) -> Response {
    let invalid = || Response::Invalid(format!("{status} {body}"));
    match (status, body["code"].as_str()) {
        (200..300, _) => {
            open_units(body).map_or_else(invalid, |open| Response::Acknowledged { replayed, open })
        }
        (503, Some("outcome_unknown")) => Response::Unknown,
        // A 429 can come from a restarted node, which rate-limits lookups of API keys that it has not yet replayed from its log.
        (503 | 408 | 429, Some(code)) | (500, Some(code @ LEDGER_DAMAGED)) => {
            Response::Rejected(code.to_owned())
        }
        (400..500, Some(code)) => Response::Refused { replayed, code: code.to_owned() },
        _ => invalid(),
    }
}

/// Parses the open units of an order or a stock block from a response body. The response for a stock row has none, and the web
/// shop's units are not modelled.
pub(super) fn open_units(body: &Value) -> Option<Units> {
    let mut open = Units::default();
    let lines = body.as_object()?.get("lines").and_then(Value::as_array).into_iter().flatten();
    for line in lines.filter(|line| !is_from_shop(line)) {
        open[row_of(line)?.1] = line["reserved"].as_u64()?;
    }
    Some(open)
}
