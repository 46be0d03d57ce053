//! Fixture requests for the features of model version 10: short lines, expected lines, merged payment reports, paid refunds, payments
//! that are due, launches, dated costs, blind counts and dated shortfalls.

use reqwest::Method;
use serde_json::{Value, json};

use super::fulfillment::id_of;
use super::{History, LONG_TTL_SECONDS, minutes_ago};

impl History {
    pub(super) async fn version_10(&mut self) {
        self.short_lines().await;
        self.moved_at_payment().await;
        self.expected_lines().await;
        self.merged_reports_and_paid_refund().await;
        self.payment_due().await;
        self.launches().await;
        self.dated_costs().await;
        self.blind_count().await;
        self.dated_shortfall().await;
    }

    /// Call this after the last receipt that is to raise a notice.
    pub async fn turn_receipt_notices_off(&mut self) {
        self.keyed(Method::PUT, "/config", json!({"receiptNotices": false})).await;
    }

    /// A till sells the units of a cart and of two orders. Only the payment that accepts a short line buys its order.
    async fn short_lines(&mut self) {
        self.create("SHORT", 3).await;
        let cart = self.hold(json!({"lines": [self.line("SHORT", 1)], "ttlSeconds": LONG_TTL_SECONDS})).await;
        let (refunded, accepted) = (self.unpaid_order("SHORT").await, self.unpaid_order("SHORT").await);
        self.act(&self.row("SHORT"), "sale", json!({"qty": 3})).await;

        let checkout = json!({"orderId": self.id("O"), "fromHoldId": id_of(&cart)});
        self.refused("/orders", checkout, "insufficient_stock").await;
        self.refused(&format!("{cart}/confirm"), json!({"ifShort": "REFUSE"}), "insufficient_stock").await;
        self.refused(&format!("{refunded}/commit"), json!({}), "insufficient_stock").await;
        assert_eq!(self.pay(&refunded, 1000).await["payments"][0]["cause"], "INSUFFICIENT_STOCK");
        let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "ifShort": "ACCEPT"});
        assert_eq!(self.act(&accepted, "payment", payment).await["status"], "PAID");
    }

    async fn moved_at_payment(&mut self) {
        self.create_in_both_stores("ELSEWHERE", 1).await;
        let order = json!({"lines": [self.group_line("ELSEWHERE", 1)], "fulfillment": "DEFERRED",
            "rerouteGroupId": self.store});
        let order = self.place(order).await;
        self.act(&self.row("ELSEWHERE"), "sale", json!({"qty": 1})).await;
        let paid = self.pay(&order, 1000).await;
        assert_eq!(paid["lines"][0]["storeId"], self.other_store(), "{paid}");
    }

    /// Of two orders and of two payments, one each states another basket.
    async fn expected_lines(&mut self) {
        self.create("PRICED", 20).await;
        let basket = |qty: u64| json!([{"itemId": "PRICED", "qty": qty}]);
        let mut body = json!({"orderId": self.id("O"), "lines": [self.line("PRICED", 2)],
            "fulfillment": "DEFERRED", "expectedLines": basket(3)});
        self.refused("/orders", body.clone(), "totals_changed").await;
        body["expectedLines"] = basket(2);
        let order = self.place(body).await;
        for (payment, qty) in [("stale", 3), ("p1", 2)] {
            let body = json!({"paymentId": payment, "outcome": "SUCCEEDED", "expectedLines": basket(qty)});
            self.act(&order, "payment", body).await;
        }
        let paid = self.read(&order).await;
        assert_eq!([&paid["status"], &paid["payments"][0]["cause"]], ["PAID", "LINES_CHANGED"], "{paid}");
    }

    /// A payment's success arrives before its failure and its amount. Staff then refund a part at the provider.
    async fn merged_reports_and_paid_refund(&mut self) {
        let order = self.unpaid_order("PRICED").await;
        for mut report in [
            json!({"outcome": "SUCCEEDED"}),
            json!({"outcome": "FAILED"}),
            json!({"outcome": "SUCCEEDED", "amountMinor": 1000, "currency": "EUR"}),
        ] {
            (report["paymentId"], report["merge"]) = (json!("p1"), json!(true));
            self.unkeyed(&format!("{order}/payment"), report).await;
        }
        let refund = json!({"refundId": "goodwill", "paymentId": "p1", "amountMinor": 100, "currency": "EUR",
            "paid": true});
        let refunded = self.unkeyed(&format!("{order}/refunds"), refund).await;
        assert_eq!(refunded["refunds"][0]["status"], "REFUNDED", "{refunded}");
    }

    async fn payment_due(&mut self) {
        let order = self.unpaid_order("PRICED").await;
        self.act(&order, "commit", json!({})).await;
        let handed_over = self.act(&order, "fulfillments", json!({"fulfillmentId": "f1"})).await;
        assert_eq!(handed_over["paymentDue"], true, "{handed_over}");
    }

    /// Of three launches, one has not started, one has a buyer at its limit, and one has ended.
    async fn launches(&mut self) {
        let [upcoming, limited, ended] = ["UPCOMING", "LIMITED", "ENDED"].map(|name| self.own(name));
        for (item, launch) in [
            (&upcoming, json!({"startsAt": "2999-03-01T09:00:00Z"})),
            (&limited, json!({"limitPerOwner": 2})),
            (&ended, json!({"limitPerOwner": 2})),
        ] {
            self.create(item, 10).await;
            self.keyed(Method::PUT, &format!("/catalog/{item}/launch"), launch).await;
        }
        for item in [&limited, &ended] {
            self.hold(self.cart_of_a_buyer(item)).await;
            let order = self.place(self.cart_of_a_buyer(item)).await;
            self.pay(&order, 1000).await;
        }
        for item in [&upcoming, &limited] {
            let mut cart = self.cart_of_a_buyer(item);
            cart["holdId"] = json!(self.id("H"));
            self.refused("/holds", cart, "insufficient_stock").await;
            self.reads.push(format!("/catalog/{item}/launch?owner=C-1042"));
        }
        self.keyed(Method::DELETE, &format!("/catalog/{ended}/launch"), json!({})).await;
    }

    /// One item gets two dated costs, a repair of the second, and a current one. Another loses its cost.
    async fn dated_costs(&mut self) {
        let [oil, unpriced] = ["OIL", "UNPRICED"].map(|name| self.own(name));
        let (november, january) = (json!("2025-11-01T00:00:00Z"), json!("2026-01-02T00:00:00Z"));
        for item in [&oil, &unpriced] {
            self.create(item, 10).await;
            for (amount, from) in [(635, &november), (7900, &january), (790, &january), (810, &Value::Null)] {
                let entry = json!({"cost": {"amountMinor": amount, "currency": "EUR"}, "costFrom": from});
                self.keyed(Method::PUT, &format!("/catalog/{item}"), entry).await;
            }
            self.reads.push(format!("/catalog/{item}"));
        }
        let entry = self.keyed(Method::PUT, &format!("/catalog/{unpriced}"), json!({"cost": null})).await;
        assert_eq!(entry["costHistory"].as_array().map(Vec::len), Some(4), "{entry}");
    }

    async fn blind_count(&mut self) {
        self.create("BLIND", 10).await;
        let scope = json!({"storeId": self.store, "itemIds": ["BLIND"], "blind": true});
        let stocktake = self.create_by_id("/stocktakes", ("stocktakeId", "ST"), scope).await;
        self.act(&stocktake, "tallies", json!([{"tallyId": "t1", "itemId": "BLIND", "qty": 9}])).await;
        assert_eq!(self.read(&stocktake).await["blind"], true);
    }

    async fn dated_shortfall(&mut self) {
        self.create_in_both_stores("LOST", 10).await;
        let transfer = self.send_away("LOST", json!({"occurredAt": minutes_ago(120)})).await;
        self.act(&transfer, "close", json!({"reason": "never arrived", "occurredAt": minutes_ago(60)})).await;
    }

    async fn unpaid_order(&mut self, item: &str) -> String {
        self.place(json!({"lines": [self.line(item, 1)], "fulfillment": "DEFERRED"})).await
    }

    fn cart_of_a_buyer(&self, item: &str) -> Value {
        json!({"lines": [self.line(item, 1)], "owner": "C-1042", "ttlSeconds": LONG_TTL_SECONDS})
    }
}
