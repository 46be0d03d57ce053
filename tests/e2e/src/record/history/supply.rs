//! Fixture requests for the features of model version 5 other than orders: store groups, carts, blocked stock, incoming stock,
//! low-stock signals and atomic batches.

use reqwest::Method;
use serde_json::{Value, json};

use super::{History, LONG_TTL_SECONDS, minutes_ago};

impl History {
    /// Creates a store group that contains the current store and its second store. Also creates, updates and deletes a temporary
    /// group.
    pub(super) async fn groups(&mut self) {
        let stores = json!({"storeIds": [self.store, self.other_store()]});
        self.keyed(Method::PUT, &format!("/groups/{}", self.store), stores.clone()).await;
        let deleted = format!("/groups/{}-deleted", self.store);
        self.keyed(Method::PUT, &deleted, stores).await;
        self.keyed(Method::PUT, &deleted, json!({"storeIds": [self.store]})).await;
        self.keyed(Method::DELETE, &deleted, json!({})).await;
    }

    pub(super) async fn carts(&mut self) {
        self.create_in_both_stores("CART", 5).await;
        let cart =
            json!({"lines": [self.group_line("CART", 2)], "ttlSeconds": LONG_TTL_SECONDS, "owner": "web-2"});
        let cart = self.create_by_id("/holds", ("holdId", "H"), cart).await;
        let split = json!({"lines": [self.group_line("CART", 7), self.line("B", 1)], "allowSplit": true});
        self.keyed(Method::PUT, &format!("{cart}/lines"), split).await;
        self.hold(json!({"lines": [self.group_line("CART", 9)], "allowSplit": true, "allowPartial": true}))
            .await;
    }

    /// Blocks stock from sale three times. One block is partly released and partly written off, one is fully released, and one is
    /// fully written off.
    pub(super) async fn blocks(&mut self) {
        self.create("BLOCKED", 20).await;
        let open = self.block("BLOCKED", 5).await;
        for action in ["release", "write-off"] {
            let part = json!({"lines": [self.line("BLOCKED", 1)], "reason": "inspected", "reference": "Q-2"});
            self.keyed(Method::POST, &format!("{open}/{action}"), part).await;
            let whole = self.block("BLOCKED", 2).await;
            self.unkeyed(&format!("{whole}/{action}"), json!({})).await;
        }
    }

    /// Leaves one transfer and one supplier delivery in transit. Creates three more deliveries, and receives, closes and cancels one
    /// each.
    pub(super) async fn incoming_stock(&mut self) {
        self.create_in_both_stores("INCOMING", 10).await;
        self.ship(json!({"fromStoreId": self.other_store(), "expectedAt": "2999-01-15T08:00:00Z"})).await;
        let open = self.ship(json!({"supplier": "Acme", "expectedAt": "2999-02-15T08:00:00Z"})).await;
        self.keyed(Method::POST, &format!("{open}/receive"), json!({"qty": 1})).await;
        let reason = json!({"reason": "discontinued"});
        for (action, body) in [("receive", json!({})), ("close", reason.clone()), ("cancel", reason)] {
            let delivery = self.ship(json!({"supplier": "Acme", "reference": "PO-4"})).await;
            self.unkeyed(&format!("{delivery}/{action}"), body).await;
        }
    }

    /// Sells one row down past its low-stock threshold until nothing is sellable, and restocks it. Sets and then removes another row's
    /// threshold.
    pub(super) async fn signals(&mut self) {
        self.create("LOW", 5).await;
        self.keyed(Method::PUT, &self.row("LOW/policy"), json!({"lowStockAt": 3, "safetyStock": 1})).await;
        for (action, qty) in [("sale", 2), ("sale", 2), ("receive", 9)] {
            self.keyed(Method::POST, &self.row(&format!("LOW/{action}")), json!({"qty": qty})).await;
        }
        for level in [json!(2), Value::Null] {
            self.keyed(Method::PUT, &self.row("B/policy"), json!({"lowStockAt": level})).await;
        }
    }

    /// Sends one atomic batch that is applied and one that is rolled back. Both outcomes are stored under their idempotency keys.
    pub(super) async fn atomic_batches(&mut self) {
        let (store, order) = (self.store.clone(), self.id("O"));
        let applied = json!({"atomic": true, "commands": [
            {"op": "createSku", "storeId": store, "itemId": "ATOMIC", "available": 10},
            {"op": "sale", "storeId": store, "itemId": "ATOMIC", "qty": 1,
                "eventId": "atomic-1", "occurredAt": minutes_ago(0)},
            {"op": "placeOrder", "orderId": order, "lines": [self.line("ATOMIC", 3)], "fulfillment": "DEFERRED"},
            {"op": "payOrder", "orderId": order, "paymentId": "p1", "outcome": "SUCCEEDED"},
            {"op": "fulfilOrder", "orderId": order, "fulfillmentId": "f1"},
            {"op": "block", "lines": [self.line("ATOMIC", 1)], "reason": "display model"},
        ]});
        self.keyed(Method::POST, "/batch", applied).await;
        self.reads.push(format!("/orders/{order}"));

        let aborted = json!({"atomic": true, "commands": [
            {"op": "receive", "storeId": store, "itemId": "ATOMIC", "qty": 6},
            {"op": "reserve", "lines": [self.line("ATOMIC", 500)]},
        ]});
        self.refused("/batch", aborted, "batch_aborted").await;
    }

    /// Blocks `qty` units of `item` from sale, and returns the block's API path under `/blocks`.
    pub(super) async fn block(&mut self, item: &str, qty: u64) -> String {
        let id = self.id("H");
        let body =
            json!({"holdId": id, "lines": [self.line(item, qty)], "reason": "damaged", "reference": "Q-1"});
        self.unkeyed("/blocks", body).await;
        self.reads.push(format!("/holds/{id}"));
        format!("/blocks/{id}")
    }

    async fn ship(&mut self, mut body: Value) -> String {
        (body["itemId"], body["toStoreId"], body["qty"]) = (json!("INCOMING"), json!(self.store), json!(4));
        self.create_by_id("/transfers", ("transferId", "T"), body).await
    }
}
