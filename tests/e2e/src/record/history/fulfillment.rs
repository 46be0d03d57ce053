//! Fixture requests for the order features of model version 5: checkout, automatic choice of a store, fulfillment, refunds for
//! cancelled units, and returns.

use reqwest::Method;
use serde_json::{Value, json};

use super::{History, LONG_TTL_SECONDS};

impl History {
    /// Takes one order through every action, from a cart to its returns.
    pub(super) async fn deferred_order(&mut self) {
        self.create_in_both_stores("DEFERRED", 30).await;
        let cart = self.hold(json!({"lines": [self.line("DEFERRED", 2)], "ttlSeconds": 3600})).await;
        let reference = format!("{}-WEB-7", self.store);
        let order = json!({"fromHoldId": id_of(&cart), "fulfillment": "DEFERRED", "reference": reference});
        let order = self.place(order).await;
        self.reads.push(format!("/orders?reference={reference}"));
        self.keyed(Method::POST, &format!("{order}/extend"), json!({"ttlSeconds": LONG_TTL_SECONDS})).await;
        let hold = self.replace_lines(&order, self.group_line("DEFERRED", 6)).await;

        // The first payment refers to the cart's hold, which the change of lines above replaced. It therefore does not pay for the
        // order and must be refunded.
        for (payment, seen) in [("stale", id_of(&cart)), ("p1", &hold)] {
            let body = json!({"paymentId": payment, "outcome": "SUCCEEDED", "amountMinor": 6000, "currency": "EUR",
                "holdId": seen});
            self.unkeyed(&format!("{order}/payment"), body).await;
        }
        self.unkeyed(&format!("{order}/refund"), json!({"paymentId": "stale"})).await;

        let one = [self.line("DEFERRED", 1)];
        let parcel = json!({"fulfillmentId": "f1", "lines": [self.line("DEFERRED", 3)]});
        self.unkeyed(&format!("{order}/fulfillments"), parcel).await;
        let refund = format!("{reference}-R1");
        let cancel = json!({"refundId": refund, "lines": one, "amountMinor": 1000, "currency": "EUR", "reason": "not found"});
        self.unkeyed(&format!("{order}/cancel"), cancel).await;
        self.unkeyed(&format!("{order}/refund"), json!({"refundId": refund})).await;

        let moved = json!({"storeId": self.other_store(), "itemId": "DEFERRED", "qty": 2});
        self.replace_lines(&order, moved).await;
        self.unkeyed(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f2"})).await;
        self.unkeyed(&format!("{order}/returns"), json!({"returnId": "r1", "lines": one})).await;
        let damaged = json!({"returnId": "r2", "lines": one, "toStoreId": self.other_store(), "blocked": true,
            "reason": "torn"});
        self.unkeyed(&format!("{order}/returns"), damaged).await;
    }

    /// Creates four orders: one unpaid, one paid but not fulfilled, one cancelled after payment, and one whose stock is sold at
    /// payment.
    pub(super) async fn orders_in_other_states(&mut self) {
        let lines = [self.group_line("DEFERRED", 1)];
        self.place(json!({"lines": lines, "fulfillment": "DEFERRED", "ttlSeconds": LONG_TTL_SECONDS})).await;

        // The two cancellations below have no `refundId`, so the state machine generates the refund ids.
        let open = self.paid_order("DEFERRED", 3).await;
        self.keyed(Method::POST, &format!("{open}/cancel"), json!({"lines": [self.line("DEFERRED", 1)]}))
            .await;
        let cancelled = self.paid_order("DEFERRED", 2).await;
        self.unkeyed(&format!("{cancelled}/cancel"), json!({"reason": "changed mind"})).await;

        let immediate = self.place(json!({"lines": lines})).await;
        self.pay(&immediate, 1000).await;
        let returned = json!({"returnId": "r1", "lines": [self.line("DEFERRED", 1)]});
        self.unkeyed(&format!("{immediate}/returns"), returned).await;
    }

    /// Places an order under a new id, and returns its path.
    pub(super) async fn place(&mut self, body: Value) -> String {
        self.create_by_id("/orders", ("orderId", "O"), body).await
    }

    /// Places an order that is to be fulfilled later, and pays 10 EUR for each unit.
    pub(super) async fn paid_order(&mut self, item: &str, qty: u64) -> String {
        let order = self.place(json!({"lines": [self.line(item, qty)], "fulfillment": "DEFERRED"})).await;
        self.pay(&order, qty * 1000).await;
        order
    }

    pub(super) async fn pay(&mut self, order: &str, amount_minor: u64) -> Value {
        let body = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": amount_minor, "currency": "EUR"});
        self.unkeyed(&format!("{order}/payment"), body).await
    }

    /// Replaces an order's lines under a new hold id, and returns that id.
    async fn replace_lines(&mut self, order: &str, line: Value) -> String {
        let hold = self.id("H");
        let body = json!({"holdId": hold, "lines": [line]});
        self.write(Method::PUT, &format!("{order}/lines"), None, body).await;
        self.reads.push(format!("/holds/{hold}"));
        hold
    }
}

/// The id at the end of the path of a hold, a block or an order.
pub(super) fn id_of(path: &str) -> &str {
    path.rsplit_once('/').expect("a path").1
}
