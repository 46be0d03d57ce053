//! Request sequences that trigger known bugs in version 6 of the state machine's rules (model version 6). Later builds must reproduce
//! the wrong results when they replay log entries of that version.
//!
//! Each sequence asserts the wrong result, to prove that the fixture contains it. Requests that version 6 accepts but ignores are
//! sent with an idempotency key, because the corrected rules could otherwise apply their retries as new requests.

use holdfast_kit::eventually;
use reqwest::Method;
use serde_json::{Value, json};

use super::fulfillment::id_of;
use super::{History, LONG_TTL_SECONDS};

impl History {
    pub(super) async fn version_6_defects(&mut self) {
        self.create("DEFECTS", 100).await;
        self.fulfillment_of_blocked_stock().await;
        self.write_off_below_zero().await;
        self.late_payment_after_cancelling_an_expired_order().await;
        self.refund_id_shared_by_two_orders().await;
        self.refunds_beyond_the_payment().await;
        self.new_refund_id_on_an_ended_order().await;
        self.move_to_the_same_store().await;
        self.order_that_shortens_its_cart().await;
        self.order_from_a_cart_with_released_units().await;
        self.extension_of_a_block().await;
    }

    async fn fulfillment_of_blocked_stock(&mut self) {
        self.create("RECALLED", 2).await;
        let order = self.paid_order("RECALLED", 2).await;
        self.block("RECALLED", 2).await;
        self.unkeyed(&format!("{order}/fulfillments"), json!({"fulfillmentId": "f1"})).await;
        let row = self.read(&self.row("RECALLED")).await;
        assert_eq!((&row["onHand"], &row["blocked"]), (&json!(0), &json!(2)), "{row}");
    }

    async fn write_off_below_zero(&mut self) {
        self.create("WRITTEN-OFF", 1).await;
        let block = self.block("WRITTEN-OFF", 3).await;
        self.unkeyed(&format!("{block}/write-off"), json!({})).await;
        assert_eq!(self.read(&self.row("WRITTEN-OFF")).await["onHand"], -2);
    }

    /// Records a version 6 bug: cancelling an expired order has no effect, so a late payment still completes the order. Two of the
    /// three orders get such a payment.
    async fn late_payment_after_cancelling_an_expired_order(&mut self) {
        for (fulfillment, is_paid) in [("IMMEDIATE", true), ("DEFERRED", true), ("DEFERRED", false)] {
            let body =
                json!({"lines": [self.line("DEFECTS", 1)], "fulfillment": fulfillment, "ttlSeconds": 1});
            let order = self.place(body).await;
            eventually("the order expires", || async {
                let last = &self.read(&self.row("DEFECTS/movements?limit=1")).await["movements"][0];
                (last["kind"] == "EXPIRED").then_some(())
            })
            .await;
            assert_eq!(self.cancel(&order, json!({"reason": "changed mind"})).await["status"], "EXPIRED");
            if is_paid {
                let payment = json!({"paymentId": "late", "outcome": "SUCCEEDED", "reacquire": true});
                assert_eq!(self.unkeyed(&format!("{order}/payment"), payment).await["status"], "PAID");
            }
        }
    }

    /// Records a version 6 bug: two orders can use the same refund id, and both refunds become due.
    async fn refund_id_shared_by_two_orders(&mut self) {
        for _ in 0..2 {
            let order = self.paid_order("DEFECTS", 2).await;
            let body = json!({"refundId": "R1", "lines": [self.line("DEFECTS", 1)], "amountMinor": 1000, "currency": "EUR"});
            let refund = &self.unkeyed(&format!("{order}/cancel"), body).await["refunds"][0];
            assert_eq!((&refund["refundId"], &refund["status"]), (&json!("R1"), &json!("REFUND_DUE")));
        }
    }

    /// Records a version 6 bug: an order accepts a refund of its whole payment and a second refund with no stated amount,
    /// whichever comes first.
    async fn refunds_beyond_the_payment(&mut self) {
        let (whole, unstated) = (json!({"amountMinor": 3000, "currency": "EUR"}), json!({}));
        for amounts in [[&whole, &unstated], [&unstated, &whole]] {
            let order = self.paid_order("DEFECTS", 3).await;
            for mut body in amounts.map(Value::clone) {
                (body["refundId"], body["lines"]) = (json!(self.id("R")), json!([self.line("DEFECTS", 1)]));
                self.unkeyed(&format!("{order}/cancel"), body).await;
            }
            assert_eq!(refund_count(&self.read(&order).await), 2);
        }
    }

    /// Records a version 6 bug: cancelling an already cancelled order with a new refund id succeeds, but the new refund is not stored.
    async fn new_refund_id_on_an_ended_order(&mut self) {
        for is_partly_fulfilled in [false, true] {
            let order = self.paid_order("DEFECTS", 2).await;
            if is_partly_fulfilled {
                let parcel = json!({"fulfillmentId": "f1", "lines": [self.line("DEFECTS", 1)]});
                self.unkeyed(&format!("{order}/fulfillments"), parcel).await;
            }
            let [first, second] = [self.id("R"), self.id("R")];
            self.unkeyed(&format!("{order}/cancel"), json!({"refundId": first})).await;
            let again = json!({"refundId": second, "amountMinor": 500, "currency": "EUR"});
            assert_eq!(refund_count(&self.cancel(&order, again).await), 1);
        }
    }

    /// Records a version 6 bug: replacing a paid order's lines with identical ones succeeds, but the new hold id is ignored.
    async fn move_to_the_same_store(&mut self) {
        let (order, hold) = (self.paid_order("DEFECTS", 2).await, self.id("H"));
        let body = json!({"holdId": hold, "lines": [self.line("DEFECTS", 2)]});
        assert_ne!(self.keyed(Method::PUT, &format!("{order}/lines"), body).await["holdId"], hold);
    }

    async fn order_that_shortens_its_cart(&mut self) {
        let cart =
            self.hold(json!({"lines": [self.line("DEFECTS", 1)], "ttlSeconds": 2 * LONG_TTL_SECONDS})).await;
        let order = self.place(json!({"fromHoldId": id_of(&cart), "ttlSeconds": LONG_TTL_SECONDS})).await;
        let left_ms = self.read(&order).await["expiresInMs"].as_u64().expect("a deadline");
        assert!(left_ms <= LONG_TTL_SECONDS * 1000, "{left_ms}");
    }

    /// Records a version 6 bug: units that were removed from a cart before checkout appear in the order as cancelled.
    async fn order_from_a_cart_with_released_units(&mut self) {
        let cart = self.hold(json!({"lines": [self.line("DEFECTS", 3)]})).await;
        self.keyed(Method::POST, &format!("{cart}/release"), json!({"lines": [self.line("DEFECTS", 1)]}))
            .await;
        let order = self.place(json!({"fromHoldId": id_of(&cart), "fulfillment": "DEFERRED"})).await;
        assert_eq!(self.pay(&order, 2000).await["lines"][0]["released"], 1);
    }

    /// Records a version 6 bug: a request to extend the TTL of blocked stock succeeds, although blocked stock never expires.
    async fn extension_of_a_block(&mut self) {
        let path = format!("/holds/{}/extend", id_of(&self.block("DEFECTS", 1).await));
        let block = self.keyed(Method::POST, &path, json!({"ttlSeconds": LONG_TTL_SECONDS})).await;
        assert_eq!((&block["kind"], &block["expiresAt"]), (&json!("BLOCK"), &Value::Null), "{block}");
    }

    async fn cancel(&mut self, order: &str, body: Value) -> Value {
        self.keyed(Method::POST, &format!("{order}/cancel"), body).await
    }
}

fn refund_count(order: &Value) -> usize {
    order["refunds"].as_array().map_or(0, Vec::len)
}
