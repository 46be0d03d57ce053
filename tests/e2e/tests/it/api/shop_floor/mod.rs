//! Late store reports, reversals, store-scoped keys and refunds, tested with real processes. The model's golden scripts cover the
//! rules in detail.

mod commands;
mod events;
mod money;
mod promises;
mod scope;

use std::time::Duration;

use holdfast_kit::{Cluster, Http};
use serde_json::{Value, json};

/// A cluster whose stores S1 and S2 both have item A.
struct Shop {
    cluster: Cluster,
    /// A client of a follower, so that writes are forwarded, or of the leader in a single-node cluster.
    node: Http,
}

impl Shop {
    async fn start(nodes: u64, on_hand: u64) -> Self {
        Self::stocked(Cluster::start(nodes).await, nodes, on_hand).await
    }

    async fn stocked(mut cluster: Cluster, nodes: u64, on_hand: u64) -> Self {
        let node = if nodes > 1 { cluster.follower_http().await } else { cluster.leader_http().await };
        for store in ["S1", "S2"] {
            node.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": on_hand}))
                .await
                .expect(201);
        }
        Self { cluster, node }
    }

    /// Posts a request that must succeed, and returns the response's body.
    async fn post(&self, path: &str, body: Value) -> Value {
        let response = self.node.post(path, body).await;
        assert!(matches!(response.status, 200 | 201), "{path}: {}", response.body);
        response.body
    }

    async fn get(&self, path: &str) -> Value {
        self.node.get(path).await.expect(200).body
    }

    async fn row<const N: usize>(&self, store: &str, members: [&str; N]) -> [i64; N] {
        let row = self.get(&format!("/inventory/{store}/items/A")).await;
        members.map(|member| row[member].as_i64().unwrap_or_else(|| panic!("{row} has no {member}")))
    }

    /// Places an order in store S1 that is to be fulfilled later, pays 1000 cents for each unit, and returns the order's id.
    async fn paid_order(&self, qty: u64) -> String {
        let placed =
            self.post("/orders", json!({"lines": lines("S1", qty), "fulfillment": "DEFERRED"})).await;
        let order = text(&placed["orderId"]);
        let payment =
            json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 1000 * qty, "currency": "EUR"});
        self.post(&format!("/orders/{order}/payment"), payment).await;
        order
    }

    async fn block(&self, qty: u64) -> String {
        text(&self.post("/blocks", json!({"lines": lines("S1", qty), "reason": "damaged"})).await["holdId"])
    }

    async fn expect_delivery(&self, qty: u64) -> String {
        let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": qty, "supplier": "Acme"});
        text(&self.post("/transfers", delivery).await["transferId"])
    }

    async fn count(&self, counted: u64) {
        self.post("/inventory/S1/items/A/count", json!({"counted": counted})).await;
    }

    /// Returns the ledger's latest record.
    async fn last_record(&self) -> Value {
        let records = self.get("/movements?limit=1000").await;
        records["movements"]
            .as_array()
            .and_then(|records| records.last())
            .expect("the ledger has records")
            .clone()
    }

    /// Returns the timestamp of the latest ledger record, after a short sleep that gives every later record a greater timestamp.
    async fn now(&self) -> Value {
        let at = self.last_record().await["at"].clone();
        tokio::time::sleep(Duration::from_millis(5)).await;
        at
    }
}

fn lines(store: &str, qty: u64) -> Value {
    json!([{"storeId": store, "itemId": "A", "qty": qty}])
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("{value} is not a string")).to_owned()
}
