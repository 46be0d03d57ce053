//! Fixture requests for the features of model version 8: refunds and chargebacks in any state, runs, pending matches, units, merges,
//! late tallies, store ranking and limited roles.

use reqwest::Method;
use serde_json::{Value, json};

use super::fulfillment::id_of;
use super::{History, minutes_ago};

impl History {
    /// Must run before the store has an open stocktake, which would refuse the merges.
    pub(super) async fn version_8(&mut self) {
        self.payment_accounts().await;
        self.run().await;
        self.pending_matches().await;
        self.events_on_an_order().await;
        self.voids().await;
        self.units().await;
        self.merges().await;
        self.late_tallies().await;
        self.ranking().await;
        self.limited_roles().await;
    }

    async fn payment_accounts(&mut self) {
        self.create("MONEY", 20).await;
        let order = self.paid_order("MONEY", 3).await;
        let refund = json!({"refundId": "goodwill", "amountMinor": 500, "currency": "EUR", "paymentId": "p1",
            "reason": "late", "ifVersion": self.read(&order).await["version"]});
        self.unkeyed(&format!("{order}/refunds"), refund).await;
        let chargebacks = format!("{order}/chargebacks");
        self.refused(&chargebacks, json!({"paymentId": "p1", "ifVersion": 1}), "version_conflict").await;
        let charged_back = self.unkeyed(&chargebacks, json!({"paymentId": "p1"})).await;
        assert_eq!(charged_back["withdrawnRefunds"][0]["refundId"], "goodwill", "{charged_back}");

        // Of two refunds without an amount, one is paid, and the other stays due with its cap.
        let order = self.paid_order("MONEY", 3).await;
        for refund in ["paid", "capped"] {
            self.act(&order, "cancel", json!({"refundId": refund, "lines": [self.line("MONEY", 1)]})).await;
        }
        self.act(&order, "refund", json!({"refundId": "paid", "amountMinor": 900, "currency": "EUR"})).await;
    }

    async fn run(&mut self) {
        let run = self.id("RUN");
        let row = self.row("IMPORTED");
        let body = json!({"storeId": self.store, "itemId": "IMPORTED", "available": 5, "runId": run});
        let created = self.keyed(Method::POST, "/admin/newSKU", body).await;
        self.act(&row, "receive", json!({"qty": 2, "runId": run})).await;
        self.act(&row, "adjust", json!({"delta": 1, "reason": "import", "runId": run})).await;
        self.act(&row, "count", json!({"counted": 9, "bookEntry": true, "runId": run})).await;
        let count = json!({"counted": 6, "lastSeenSeq": created["lastSeq"], "occurredAt": minutes_ago(0)});
        self.act(&row, "count", count).await;
        self.reads.push(format!("/runs/{run}"));
    }

    /// Reports two receipts and two hand-overs before their documents allow them. One of each settles, and the other keeps waiting.
    async fn pending_matches(&mut self) {
        self.create("MATCHED", 20).await;
        for settles in [true, false] {
            let reference = self.id("DN");
            self.report(json!({"type": "RECEIPT", "itemId": "MATCHED", "qty": 3, "reference": reference}))
                .await;
            let order =
                self.place(json!({"lines": [self.line("MATCHED", 1)], "fulfillment": "DEFERRED"})).await;
            let lines = json!([{"itemId": "MATCHED", "qty": 1}]);
            let event =
                self.report(json!({"type": "FULFILLMENT", "orderId": id_of(&order), "lines": lines})).await;
            let notice = json!({"op": "notice", "storeId": self.store, "eventId": event,
                "reason": "order_conflict: the order is not paid", "details": {"itemId": "MATCHED"}});
            self.keyed(Method::POST, "/batch", json!({"commands": [notice]})).await;
            if settles {
                self.pay(&order, 1000).await;
                let body = json!({"itemId": "MATCHED", "toStoreId": self.store, "qty": 4, "supplier": "Acme",
                    "reference": reference});
                let delivery = self.create_at("/transfers", ("transferId", "T"), body).await;
                let amended = self.keyed(Method::PATCH, &delivery, json!({"qty": 6})).await;
                assert_eq!(amended["received"], 3, "{amended}");
            }
        }
    }

    /// Staff substitute one unit, a till rings up two, and both staff and the shop report the return of one.
    async fn events_on_an_order(&mut self) {
        for item in ["RUNG-UP", "SUBSTITUTE"] {
            self.create(item, 10).await;
        }
        let reference = self.own("WEB-8");
        let body =
            json!({"lines": [self.line("RUNG-UP", 3)], "fulfillment": "DEFERRED", "reference": reference});
        let order = self.place(body).await;
        self.pay(&order, 3000).await;
        for event in [
            json!({"type": "SUBSTITUTION", "orderId": id_of(&order), "replacesItemId": "RUNG-UP", "replacesQty": 1,
                "itemId": "SUBSTITUTE", "qty": 1}),
            json!({"type": "SALE", "itemId": "RUNG-UP", "qty": 2, "reference": reference}),
            json!({"type": "RETURN", "itemId": "RUNG-UP", "qty": 1, "orderReference": reference}),
        ] {
            self.report(event).await;
        }
        self.act(&order, "returns", json!({"returnId": "shop", "lines": [self.line("RUNG-UP", 1)]})).await;
        assert_eq!(self.read(&self.row("RUNG-UP")).await["onHand"], 9);
    }

    /// Voids a count, a sale, and the sale's void.
    async fn voids(&mut self) {
        self.create("VOIDED", 10).await;
        for (event, voids) in [
            (json!({"type": "COUNT", "itemId": "VOIDED", "counted": 4}), 1),
            (json!({"type": "SALE", "itemId": "VOIDED", "qty": 2}), 2),
        ] {
            let mut last = self.report(event).await;
            for _ in 0..voids {
                last = self.report(json!({"type": "VOID", "voidsEventId": last})).await;
            }
        }
        assert_eq!(self.read(&self.row("VOIDED")).await["onHand"], 8);
    }

    /// Sells a weighed item by its scale label, an untracked item, and an item that has no row yet.
    async fn units(&mut self) {
        let [cheese, bag, new] = ["CHEESE", "BAG", "NEW"].map(|name| self.own(name));
        let rules = json!([{"pattern": "21IIIIIWWWWW"}, {"pattern": "02IIIIIXWWWW", "unit": {"name": "lb", "decimals": 2}}]);
        self.keyed(Method::PUT, "/scale-labels", json!({"rules": rules})).await;
        self.create(&cheese, 5000).await;
        let weighed = json!({"codes": [{"code": "00123"}], "unit": {"name": "kg", "decimals": 3},
            "keepQuantities": true, "correction": true});
        for (item, entry, code) in [
            (&cheese, weighed, "2100123003501"),
            (&bag, json!({"name": "Bag", "tracked": false, "ifVersion": 0}), bag.as_str()),
            (&new, json!({"name": "Jug"}), new.as_str()),
        ] {
            self.keyed(Method::PUT, &format!("/catalog/{item}"), entry).await;
            self.report(json!({"type": "SALE", "code": code, "qty": 1})).await;
        }
        assert_eq!(self.read(&self.row(&cheese)).await["onHand"], 4650);
        // This puts the code into the catalog's history, and frees it for the next store.
        self.keyed(Method::PUT, &format!("/catalog/{cheese}"), json!({"name": "Cheese"})).await;
        self.keyed(Method::DELETE, &format!("/catalog/{new}?correction=true"), json!({})).await;
    }

    /// Merges items that have an order and a delivery. The second store has only the old row, so there the merge is a rename.
    async fn merges(&mut self) {
        for balances in ["ADD", "KEEP"] {
            let [alias, target] = ["ALIAS", "TARGET"].map(|name| self.own(&format!("{name}-{balances}")));
            self.create_in_both_stores(&alias, 5).await;
            self.create(&target, 7).await;
            self.paid_order(&alias, 2).await;
            self.announce(&alias).await;
            self.act(&format!("/catalog/{alias}"), "merge", json!({"into": target, "balances": balances}))
                .await;
            self.report(json!({"type": "SALE", "itemId": alias, "qty": 1})).await;
        }
    }

    /// Adds three tallies to a posted stocktake: one is booked at once, a supervisor posts one, and one stays held.
    async fn late_tallies(&mut self) {
        let items = ["SHELF-1", "SHELF-2", "SHELF-3"];
        for item in items {
            self.create(item, 10).await;
        }
        let scope = json!({"storeId": self.store, "itemIds": items});
        let stocktake = self.create_by_id("/stocktakes", ("stocktakeId", "ST"), scope).await;
        let tally =
            |id: &str, item: &str| json!([{"tallyId": id, "itemId": item, "qty": 4, "acceptLate": true}]);
        for (action, body) in [
            ("counters", json!({"counterId": "phone-1", "status": "COUNTING"})),
            ("tallies", tally("t1", items[0])),
            ("counters", json!({"counterId": "phone-1", "status": "FINISHED"})),
            ("counters", json!({"counterId": "phone-2", "name": "Ana", "status": "SUBMITTED"})),
        ] {
            self.act(&stocktake, action, body).await;
        }
        for (action, body) in [
            ("post", json!({"uncounted": "KEEP"})),
            ("tallies", tally("t2", items[0])),
            ("tallies", tally("t3", items[1])),
            ("post-late", json!({})),
            ("tallies", tally("t4", items[2])),
        ] {
            self.act(&stocktake, action, body).await;
            self.wait_until_posted(&stocktake).await;
        }
    }

    async fn ranking(&mut self) {
        self.create_in_both_stores("RANKED", 10).await;
        let group = self.own("deepest");
        let body = json!({"storeIds": [self.store, self.other_store()], "strategy": "DEEPEST"});
        self.keyed(Method::PUT, &format!("/groups/{group}"), body).await;
        self.keyed(Method::PUT, &self.row("RANKED/policy"), json!({"rankingBuffer": 3})).await;
        self.hold(json!({"lines": [{"groupId": group, "itemId": "RANKED", "qty": 1}]})).await;
    }

    /// A key with limited roles books a sale under a staff name, and reverses it as its own.
    async fn limited_roles(&mut self) {
        self.post("/enrolments", json!({"name": self.own("floor"), "storeId": self.store, "role": "floor"}))
            .await;
        let key = json!({"name": self.own("limited"), "roles": ["browse", "till", "floor"], "stores": [self.store]});
        let key = self.node.post("/keys", key).await.expect(201).body;
        let device = self.node.with_key(key["secret"].as_str());
        self.create("STAFF", 10).await;
        let staff = [("Holdfast-Staff", "Jos%C3%A9")];
        let sold = device.send(Method::POST, &self.row("STAFF/sale"), &staff, Some(json!({"qty": 1}))).await;
        let reverse = format!("/movements/{}/reverse", sold.expect(200).body["lastSeq"]);
        device.post(&reverse, json!({"reason": "scanned twice"})).await.expect(200);
    }

    /// Reports a store event of the current store in a batch, and returns its new id.
    pub(super) async fn report(&mut self, mut event: Value) -> String {
        let id = self.id("E");
        event["op"] = json!("storeEvent");
        event["storeId"] = json!(self.store);
        event["eventId"] = json!(id);
        event["occurredAt"] = json!(minutes_ago(0));
        self.unkeyed("/batch", json!({"commands": [event]})).await;
        id
    }
}
