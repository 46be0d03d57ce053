//! Heartbeats and silent stores, tested with real processes. The model's golden scripts cover the rules in detail.

mod access;
mod liveness;
mod outages;
mod selling;

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_api::routes::StoreListRoute;
use holdfast_api::time;
use holdfast_kit::{Http, eventually};
use holdfast_model::UtcMillis;
use reqwest::Method;
use serde_json::{Value, json};

/// The path of the list of stores that send heartbeats.
const LIST: &str = StoreListRoute::List.access().path;
/// A limit that no test reaches.
const LONG_SECONDS: u64 = 3600;

fn now() -> UtcMillis {
    let elapsed = SystemTime::now().duration_since(UNIX_EPOCH).expect("it is after 1970");
    UtcMillis(elapsed.as_millis().try_into().expect("the time fits"))
}

fn time_of(value: &Value) -> UtcMillis {
    value.as_str().and_then(time::parse).unwrap_or_else(|| panic!("{value} is not a time"))
}

/// The heartbeat of a store that has delivered everything.
fn current(limit_seconds: u64) -> Value {
    json!({"completeThrough": time::rfc3339(now()), "silentAfterSeconds": limit_seconds})
}

/// The heartbeat of a store whose events are years overdue, which makes it silent at once.
fn overdue() -> Value {
    json!({"completeThrough": "2020-01-01T00:00:00Z", "backlog": 7})
}

/// Sends a heartbeat that must be accepted, and returns the store's status.
async fn heartbeat(http: &Http, store: &str, body: Value) -> Value {
    http.post(&format!("/stores/{store}/heartbeat"), body).await.expect(200).body
}

async fn stop_monitoring(http: &Http, store: &str) -> Value {
    http.send(Method::DELETE, &format!("/stores/{store}/heartbeat"), &[], None).await.expect(200).body
}

async fn status(http: &Http, store: &str) -> Value {
    http.get(&format!("/stores/{store}")).await.expect(200).body
}

/// Waits until a store is silent, and returns since when it is.
async fn silent_since(http: &Http, store: &str) -> UtcMillis {
    eventually(&format!("{store} is silent"), || async {
        let status = http.get(&format!("/stores/{store}")).await.body;
        (status["silent"] == true).then(|| time_of(&status["silentSince"]))
    })
    .await
}

/// Returns the ids on one page of the list, and its `next`.
async fn listed(http: &Http, query: &str) -> Value {
    let page = http.get(&format!("{LIST}?{query}")).await.expect(200).body;
    let stores = page["stores"].as_array().expect("the page has stores");
    json!([stores.iter().map(|store| &store["storeId"]).collect::<Vec<_>>(), page["next"]])
}

/// Gives each store 5 units of the item A.
async fn stock(http: &Http, stores: &[&str]) {
    for store in stores {
        http.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 5}))
            .await
            .expect(201);
    }
}
