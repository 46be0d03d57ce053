//! Stocktakes, tested with real processes. The model's golden scripts cover the rules in detail.

pub mod failover;
mod requests;

use holdfast_kit::{Http, eventually};
use serde_json::{Value, json};

/// Creates rows in the store S1.
async fn create_rows(http: &Http, rows: impl IntoIterator<Item = (String, u64)>) {
    let create = |(item, qty)| json!({"op": "createSku", "storeId": "S1", "itemId": item, "available": qty});
    let commands: Vec<Value> = rows.into_iter().map(create).collect();
    for commands in commands.chunks(1000) {
        let outcomes = http.post("/batch", json!({"commands": commands})).await.expect(200).body;
        assert!(
            outcomes["outcomes"].as_array().unwrap().iter().all(|outcome| outcome["status"] == 201),
            "{outcomes}"
        );
    }
}

/// Opens a stocktake of S1, and returns its path.
async fn open(http: &Http) -> String {
    let opened = http.post("/stocktakes", json!({"storeId": "S1"})).await.expect(201).body;
    format!("/stocktakes/{}", opened["stocktakeId"].as_str().unwrap())
}

/// Waits until a stocktake is posted, and returns it.
async fn posted(http: &Http, path: &str) -> Value {
    eventually("the stocktake is posted", || async {
        Some(http.get(&format!("{path}?limit=1")).await.body).filter(|body| body["status"] == "POSTED")
    })
    .await
}

/// Returns the member `list` of every page of `path`, which has a query.
async fn all_pages(http: &Http, path: &str, list: &str) -> Vec<Value> {
    let (mut records, mut after) = (Vec::new(), String::new());
    loop {
        let mut page = http.get(&format!("{path}{after}")).await.expect(200).body;
        records.append(page[list].as_array_mut().unwrap());
        after = match &page["next"] {
            Value::Null => return records,
            Value::String(next) => format!("&after={next}"),
            next => format!("&after={next}"),
        };
    }
}
