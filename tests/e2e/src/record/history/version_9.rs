//! Fixture requests for the features of model version 9: paired reports and their notices, held refunds, agreements, store records,
//! stop-sales, transfer requests, item details, agent reports and key rotation.

use std::path::Path;

use holdfast_kit::Cli;
use reqwest::Method;
use serde_json::json;

use super::fulfillment::id_of;
use super::{History, LONG_TTL_SECONDS, minutes_ago};

impl History {
    pub(super) async fn version_9(&mut self) {
        self.paired_reports().await;
        self.held_refunds().await;
        self.won_dispute().await;
        self.agreements().await;
        self.store_records().await;
        self.item_details().await;
        self.stop_sales().await;
        self.transfer_requests().await;
        self.signed_events().await;
        self.agent_report().await;
        self.key_rotation().await;
    }

    /// Imports a setting and a catalog entry with the CLI in `dir`. Only an import keeps what it replaces, for its undo.
    pub async fn import_settings(&mut self, cli: &Cli, dir: &Path) {
        let (store, item) = (&self.store, self.own("SHIRT"));
        let file = format!("storeId,itemId,available,safetyStock,name\n{store},{item},6,2,Linen shirt\n");
        std::fs::write(dir.join("settings.csv"), file).expect("the file is written");
        let imported = cli.json(&["import", "settings.csv", "--mode", "set", "--yes"]).await;
        let changes = format!("/runs/{}/changes", imported["runId"].as_str().expect("a run"));
        assert_eq!(self.read(&changes).await["changes"].as_array().map(Vec::len), Some(2), "{imported}");
        self.reads.push(changes);
    }

    /// From now on, no request creates a store by naming it. Call this after every store has been created.
    pub async fn require_known_stores(&mut self) {
        self.keyed(Method::PUT, "/config", json!({"requireKnownStores": true})).await;
    }

    /// The till, staff and the shop report one hand-over, one return and one receipt.
    async fn paired_reports(&mut self) {
        self.create("PAIRED", 20).await;
        let (row, reference) = (self.row("PAIRED"), self.own("WEB-9"));
        let (one, two) = ([self.line("PAIRED", 1)], [self.line("PAIRED", 2)]);
        let order =
            self.place(json!({"lines": two, "fulfillment": "DEFERRED", "reference": reference})).await;
        self.pay(&order, 2000).await;
        self.act(&row, "sale", json!({"qty": 2, "orderReference": reference, "reporter": "TILL"})).await;
        self.act(&order, "fulfillments", json!({"fulfillmentId": "f1", "lines": two, "reporter": "STAFF"}))
            .await;
        let returned = json!({"type": "RETURN", "itemId": "PAIRED", "qty": 1, "orderReference": reference, "reporter": "STAFF"});
        self.report(returned).await;
        self.act(&order, "returns", json!({"returnId": "shop", "lines": one, "reporter": "SYSTEM"})).await;
        assert_eq!(self.read(&row).await["onHand"], 19);

        // The till spells the reference differently, and reports less, so the totals still differ.
        let delivery = self.announce_as("PAIRED", "ALB-80").await;
        self.act(&delivery, "receive", json!({"qty": 4, "reporter": "STAFF"})).await;
        self.act(&row, "receive", json!({"qty": 3, "reference": "alb 080", "reporter": "TILL"})).await;
        // Reports also pair without a document.
        for reporter in ["TILL", "STAFF"] {
            self.act(&row, "receive", json!({"qty": 7, "reference": "ALB-81", "reporter": reporter})).await;
        }
        assert_eq!(self.read(&row).await["onHand"], 30);
    }

    /// Of three refunds that need an amount, one is released, one is dismissed and one stays held. A fourth is held because its goods
    /// have left.
    async fn held_refunds(&mut self) {
        self.create("HELD", 20).await;
        let order = self.paid_order("HELD", 4).await;
        for refund in ["released", "dismissed", "held"] {
            let body = json!({"refundId": refund, "lines": [self.line("HELD", 1)], "holdRefund": true});
            self.act(&order, "cancel", body).await;
        }
        let release = json!({"refundId": "released", "amountMinor": 900, "currency": "EUR",
            "ifVersion": self.read(&order).await["version"]});
        self.act(&order, "held-refunds/release", release).await;
        self.act(&order, "held-refunds/dismiss", json!({"refundId": "dismissed"})).await;
        assert_eq!(self.read(&order).await["heldRefunds"][0]["refundId"], "held");

        let order = self.paid_order("HELD", 1).await;
        self.act(&order, "cancel", json!({})).await;
        let lines = json!([{"itemId": "HELD", "qty": 1}]);
        self.report(json!({"type": "FULFILLMENT", "orderId": id_of(&order), "lines": lines})).await;
        assert_eq!(self.read(&order).await["heldRefunds"][0]["cause"], "GOODS_LEFT");
    }

    async fn won_dispute(&mut self) {
        let order = self.paid_order("HELD", 1).await;
        self.act(&order, "refunds", json!({"refundId": "dent", "amountMinor": 100, "currency": "EUR"})).await;
        self.act(&order, "chargebacks", json!({"paymentId": "p1"})).await;
        let won = self.act(&order, "chargebacks/reverse", json!({"paymentId": "p1"})).await;
        assert_eq!(won["refundDue"], true, "{won}");
    }

    /// Imports three book entries. Two agree, of which one is withdrawn, and one is negative.
    async fn agreements(&mut self) {
        let (run, items) = (self.id("RUN"), ["AGREED", "WITHDRAWN", "DEFICIT"]);
        for item in items {
            self.create(item, 10).await;
        }
        let entries = json!([
            {"itemId": "AGREED", "counted": 10},
            {"itemId": "WITHDRAWN", "counted": 10},
            {"itemId": "DEFICIT", "counted": 0, "deficit": 4},
        ]);
        let path = format!("/runs/{run}");
        let body = json!({"storeId": self.store, "occurredAt": minutes_ago(0), "entries": entries});
        // These routes set a state and take no key, so a retry after the withdrawal would record the entry again.
        let recorded = self.node.post(&format!("{path}/agreements"), body).await.expect(200).body;
        assert_eq!(recorded["skippedItemIds"], json!(["DEFICIT"]));
        let withdrawal = json!({"storeId": self.store, "itemIds": ["WITHDRAWN"]});
        self.post(&format!("{path}/agreements/withdraw"), withdrawal).await;
        let count = json!({"counted": 0, "deficit": 4, "bookEntry": true, "runId": run});
        assert_eq!(self.act(&self.row("DEFICIT"), "count", count).await["onHand"], -4);
        // `GET /agreements` is left out, because its `recordedAt` moves by the time for which the cluster was stopped.
        self.reads.push(format!("{path}/agreements?storeId={}", self.store));
    }

    /// Names the current store, and leaves one store paused, one with a future pause, and one closed with an open order.
    async fn store_records(&mut self) {
        let [paused, later, closed, deleted] =
            ["PAUSED", "LATER", "CLOSED", "GONE"].map(|name| self.own(name));
        self.post("/admin/newSKU", json!({"storeId": closed, "itemId": "A", "available": 5})).await;
        let lines = json!([{"storeId": closed, "itemId": "A", "qty": 1}]);
        let order = self.place(json!({"lines": lines, "fulfillment": "DEFERRED"})).await;
        self.pay(&order, 1000).await;
        for (store, change) in [
            (&self.store.clone(), json!({"name": "Café Leeds"})),
            (&paused, json!({"tradingState": "PAUSED"})),
            (&later, json!({"pausedFrom": "2999-01-01T00:00:00Z", "pausedUntil": "2999-01-08T00:00:00Z"})),
            (&closed, json!({"tradingState": "CLOSED"})),
            (&deleted, json!({"name": "Pop-up"})),
        ] {
            self.keyed(Method::PUT, &format!("/stores/{store}"), change).await;
        }
        self.keyed(Method::DELETE, &format!("/stores/{deleted}"), json!({})).await;
        self.reads.push(format!("/stores/{closed}/open-orders"));
    }

    /// Describes an item, counts its category, and returns some of it to its supplier.
    async fn item_details(&mut self) {
        let (item, category) = (self.own("SHIRT"), self.own("Clothes"));
        self.create(&item, 10).await;
        let entry = json!({"name": "Shirt", "category": category, "supplier": "Acme", "attributes": {"size": "M"},
            "cost": {"amountMinor": 250, "currency": "EUR"}});
        self.keyed(Method::PUT, &format!("/catalog/{item}"), entry).await;

        let scope = json!({"storeId": self.store, "category": category});
        let stocktake = self.create_by_id("/stocktakes", ("stocktakeId", "ST"), scope).await;
        self.act(&stocktake, "tallies", json!([{"tallyId": "t1", "itemId": item, "qty": 9}])).await;
        let post = json!({"uncounted": "ZERO", "ifVersion": self.read(&stocktake).await["version"]});
        self.act(&stocktake, "post", post).await;
        self.wait_until_posted(&stocktake).await;

        self.act(&self.row(&item), "adjust", json!({"delta": -1, "reason": "faulty", "toSupplier": true}))
            .await;
        let block = self.block(&item, 1).await;
        self.act(&block, "write-off", json!({"toSupplier": true})).await;
        self.report(json!({"type": "WASTE", "itemId": item, "qty": 1, "toSupplier": true})).await;
    }

    /// Stops the sale of two items, and resumes one. A till sells the other anyway.
    async fn stop_sales(&mut self) {
        let [stopped, resumed] = ["STOPPED", "RESUMED"].map(|name| self.own(name));
        for item in [&stopped, &resumed] {
            self.create(item, 10).await;
            self.paid_order(item, 1).await;
            let body = json!({"reason": "recall 12", "runId": self.id("RUN")});
            self.keyed(Method::PUT, &format!("/catalog/{item}/stop-sale"), body).await;
        }
        self.keyed(Method::DELETE, &format!("/catalog/{resumed}/stop-sale"), json!({})).await;
        self.report(json!({"type": "SALE", "itemId": stopped, "qty": 1})).await;
        self.reads.push(format!("/catalog/{stopped}/orders"));
    }

    /// Of three requests, one is shipped in part, one is cancelled and one stays open.
    async fn transfer_requests(&mut self) {
        self.create_in_both_stores("REQUESTED", 20).await;
        for ending in [Some(("ship", json!({"qty": 3}))), Some(("cancel", json!({}))), None] {
            let transfer = self.send_away("REQUESTED", json!({"requested": true})).await;
            if let Some((action, mut body)) = ending {
                body["ifVersion"] = self.read(&transfer).await["version"].clone();
                self.act(&transfer, action, body).await;
            }
        }
    }

    /// Reports adjustments in both directions, and waste of a weighed item in labels and in units.
    async fn signed_events(&mut self) {
        self.create("SIGNED", 10).await;
        for delta in [5, -2] {
            self.report(json!({"type": "ADJUSTMENT", "itemId": "SIGNED", "delta": delta, "reason": "keyed"}))
                .await;
        }
        assert_eq!(self.read(&self.row("SIGNED")).await["onHand"], 13);

        let ham = self.own("HAM");
        let entry = json!({"codes": [{"code": "00123"}], "unit": {"name": "kg", "decimals": 3}});
        self.keyed(Method::PUT, &format!("/catalog/{ham}"), entry).await;
        self.create(&ham, 5000).await;
        for (counts, qty) in [("LABELS", 2), ("UNITS", 200)] {
            self.report(json!({"type": "WASTE", "code": "2100123003501", "qty": qty, "qtyCounts": counts}))
                .await;
        }
        assert_eq!(self.read(&self.row(&ham)).await["onHand"], 4100);
        // This frees the code for the next store.
        self.keyed(Method::PUT, &format!("/catalog/{ham}"), json!({"name": "Ham"})).await;
    }

    /// An agent raises two notices, closes one with a heartbeat, and has its write-back paused. Its store stays silent.
    async fn agent_report(&mut self) {
        let store = self.own("TILL");
        self.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 5})).await;
        for event in ["closed", "open"] {
            let notice = json!({"op": "notice", "storeId": store, "eventId": event, "cause": "unexplained_stock",
                "reason": "unexplained_stock: the till has 2 more", "details": {"itemId": "A"}});
            self.keyed(Method::POST, "/batch", json!({"commands": [notice]})).await;
        }
        let letters = format!("/dead-letters?storeId={store}");
        let closed = &self.read(&letters).await["deadLetters"][0]["deadLetterId"];
        let comparison = json!({"rows": 1, "differingRows": 1, "largest": [{"itemId": "A", "till": "7", "holdfast": "5"}]});
        let heartbeat = json!({"completeThrough": minutes_ago(60), "silentAfterSeconds": 600, "closedNotices": [closed],
            "agent": {"version": "0.5.0", "settingsHash": "5e77", "mode": "PAUSED", "pauseReason": "an import",
                "comparison": comparison, "readyAfterSeconds": 86_400}});
        self.post(&format!("/stores/{store}/heartbeat"), heartbeat).await;
        assert_eq!(self.read(&letters).await["deadLetters"].as_array().map(Vec::len), Some(1));
        self.keyed(Method::PUT, &format!("/stores/{store}/write-back"), json!({"paused": true})).await;
    }

    /// Rotates a key twice, and ends both old secrets. One that stayed valid would expire while the fixture is packed.
    async fn key_rotation(&mut self) {
        let name = self.own("rotated");
        self.post("/keys", json!({"name": name, "roles": ["read"]})).await;
        let key = format!("/keys/{name}");
        for _ in 0..2 {
            let body =
                json!({"secretHash": format!("{:064x}", self.last_id), "overlapSeconds": LONG_TTL_SECONDS});
            self.act(&key, "rotate", body).await;
        }
        for body in [json!({"number": 1}), json!({})] {
            self.act(&key, "expire", body).await;
        }
    }

    /// Announces a supplier's delivery of four units under a reference, and returns its path.
    async fn announce_as(&mut self, item: &str, reference: &str) -> String {
        let body = json!({"itemId": item, "toStoreId": self.store, "qty": 4, "supplier": "Acme", "reference": reference});
        self.create_at("/transfers", ("transferId", "T"), body).await
    }
}
