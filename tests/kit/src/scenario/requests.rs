//! Requests that set up rows, orders and heartbeats.

use holdfast_api::path_segment;
use reqwest::Method;
use serde_json::{Value, json};

use crate::compat::json::assert_contains;
use crate::{Http, HttpResponse};

/// Returns a new id with the prefix of its kind, such as `O` for an order.
pub fn new_id(prefix: &str) -> String {
    format!("{prefix}-{}", uuid::Uuid::now_v7())
}

/// A line of a hold or an order.
pub fn line(store: &str, item: &str, qty: u64) -> Value {
    json!({"storeId": store, "itemId": item, "qty": qty})
}

/// Asserts that `actual` has the fields of `expected`. Lists must have the same length.
#[track_caller]
pub fn assert_fields(actual: &Value, expected: Value) {
    assert_contains(&actual.to_string(), &expected, actual);
}

/// Sends a PUT request.
pub async fn put(http: &Http, path: &str, body: Value) -> HttpResponse {
    http.send(Method::PUT, path, &[], Some(body)).await
}

/// Creates a row.
pub async fn create(http: &Http, store: &str, item: &str, on_hand: u64) {
    http.post("/admin/newSKU", json!({"storeId": store, "itemId": item, "available": on_hand}))
        .await
        .expect(201);
}

/// Reads a row.
pub async fn row(http: &Http, store: &str, item: &str) -> Value {
    http.get(&format!("/inventory/{store}/items/{item}")).await.expect(200).body
}

/// Places an order, pays 30.00 EUR for it and returns its path.
pub async fn paid_order(http: &Http, body: Value) -> String {
    let placed = http.post("/orders", body).await.expect(201).body;
    let order = format!("/orders/{}", placed["orderId"].as_str().unwrap());
    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 3000, "currency": "EUR"});
    let paid = http.post(&format!("{order}/payment"), payment).await.expect(200).body;
    assert_fields(&paid, json!({"status": "PAID", "payments": [{"status": "ACCEPTED"}]}));
    order
}

/// The body of an order with deferred fulfillment.
pub fn deferred(lines: &[Value]) -> Value {
    json!({"fulfillment": "DEFERRED", "lines": lines})
}

/// Makes a store silent at once, with a backlog of 42 events.
pub async fn silence(node: &Http, store: &str) {
    let body = json!({"completeThrough": "2020-01-01T00:00:00Z", "backlog": 42});
    let status = node.post(&format!("/stores/{}/heartbeat", path_segment(store)), body).await.expect(200);
    assert_eq!(status.body["silent"], true);
}

/// Sends one heartbeat from each of `agents`, which keeps the store live for an hour.
pub async fn report(node: &Http, store: &str, agents: &[&str]) {
    for agent in agents {
        let body =
            json!({"completeThrough": "2200-01-01T00:00:00Z", "silentAfterSeconds": 3600, "agentId": agent});
        node.post(&format!("/stores/{}/heartbeat", path_segment(store)), body).await.expect(200);
    }
}
