//! Fixture requests for the order features of model version 7: pre-orders, commits, edits, picks, deposits, chargebacks and
//! rerouting.

use reqwest::Method;
use serde_json::{Value, json};

use super::{History, LONG_TTL_SECONDS, minutes_ago};

impl History {
    pub(super) async fn order_changes(&mut self) {
        self.create_in_both_stores("CHANGED", 40).await;
        self.keyed(Method::PUT, "/config", json!({"defaultOrderTtlMs": LONG_TTL_SECONDS * 1000})).await;
        self.pre_orders().await;
        self.edited_order().await;
        self.deposits().await;
        self.rerouted_order().await;
    }

    async fn pre_orders(&mut self) {
        self.create("PRE", 0).await;
        let delivery = self.announce("PRE").await;
        let mut body = json!({"lines": [self.line("PRE", 2)], "acceptUntil": "2999-12-01T00:00:00Z"});
        let cart = self.hold(body.clone()).await;
        self.keyed(Method::PUT, &format!("{cart}/lines"), json!({"lines": []})).await;
        self.keyed(Method::PUT, &format!("{cart}/lines"), body.clone()).await;
        (body["fulfillment"], body["metadata"]) = (json!("DEFERRED"), json!({"channel": "app"}));
        let order = self.place(body).await;
        self.pay(&order, 2000).await;
        for date in [Value::Null, json!("2999-04-01T09:00:00Z")] {
            self.keyed(Method::PATCH, &delivery, json!({"expectedAt": date})).await;
        }
        self.act(&delivery, "receive", json!({"qty": 1})).await;
    }

    /// Substitutes an item, picks the order in steps, and hands over, takes back and cancels one unit each.
    async fn edited_order(&mut self) {
        self.create("WEIGHED", 1).await;
        let order = self.paid_order("CHANGED", 5).await;
        let forced = json!({"storeId": self.store, "itemId": "WEIGHED", "qty": 2, "force": true});
        let edit = json!({"editId": "e1", "lines": [self.line("CHANGED", 3), forced], "reason": "substitute",
            "amountMinor": 40, "currency": "EUR", "ifHoldId": self.read(&order).await["holdId"]});
        let hold = &self.write(Method::PUT, &format!("{order}/lines"), None, edit).await["holdId"];
        for (before, qty) in [(0, 2), (2, 0)] {
            let line = json!({"storeId": self.store, "itemId": "CHANGED", "qty": qty, "ifPicked": before});
            self.act(&order, "picks", json!({"lines": [line], "ifHoldId": hold})).await;
        }
        self.act(&order, "picks", json!({})).await;
        let (one, at) = ([self.line("CHANGED", 1)], minutes_ago(0));
        let parcel = json!({"fulfillmentId": "f1", "lines": one, "ifHoldId": hold, "ifOpenQty": 3, "force": true,
            "occurredAt": at});
        self.unkeyed(&format!("{order}/fulfillments"), parcel).await;
        self.unkeyed(&format!("{order}/returns"), json!({"returnId": "r1", "lines": one, "occurredAt": at}))
            .await;
        self.act(&order, "cancel", json!({"lines": one, "refund": false, "ifHoldId": hold, "ifOpenQty": 2}))
            .await;
    }

    /// Commits three orders with a deposit. One stays open, and two are paid and cancelled, one of them after a chargeback.
    async fn deposits(&mut self) {
        for cancellation in [None, Some(json!({})), Some(json!({"chargedBack": ["gift"]}))] {
            let order =
                self.place(json!({"lines": [self.line("CHANGED", 2)], "fulfillment": "DEFERRED"})).await;
            let deposit = json!({"paymentId": "gift", "outcome": "SUCCEEDED", "partial": true, "amountMinor": 500,
                "currency": "EUR"});
            let hold = &self.unkeyed(&format!("{order}/payment"), deposit).await["holdId"];
            self.act(&order, "commit", json!({"ifHoldId": hold})).await;
            if let Some(body) = cancellation {
                self.pay(&order, 1500).await;
                self.unkeyed(&format!("{order}/cancel"), body).await;
            }
        }
    }

    async fn rerouted_order(&mut self) {
        self.create_in_both_stores("MOVED", 2).await;
        let lines = [self.group_line("MOVED", 2)];
        let order = self
            .place(json!({"lines": lines, "fulfillment": "DEFERRED", "rerouteGroupId": self.store}))
            .await;
        self.unkeyed(&format!("{order}/commit"), json!({})).await;
        self.act(&self.row("MOVED"), "count", json!({"counted": 0})).await;
        let body = json!({"holdId": self.id("H")});
        let moved = self.unkeyed(&format!("{order}/reroute"), body).await;
        assert_eq!(moved["lines"][0]["storeId"], self.other_store(), "{moved}");
    }
}
