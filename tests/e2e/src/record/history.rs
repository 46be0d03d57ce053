//! The requests that are sent to a release to record its compatibility fixture. They cover every command of the state machine.
//!
//! This file has the shared helpers and the requests of model versions 1 and 2. The submodules have those of later versions.

mod archive;
mod facts;
mod fulfillment;
mod order_changes;
mod shop_floor;
mod supply;
mod version_10;
mod version_8;
mod version_9;

use std::time::{SystemTime, UNIX_EPOCH};

use holdfast_api::time::rfc3339;
use holdfast_kit::compat::fixture::with_defaults_of_0_6;
use holdfast_kit::{Http, eventually};
use holdfast_model::UtcMillis;
use reqwest::Method;
use serde_json::{Value, json};

const YEAR_MS: u64 = 365 * 24 * 60 * 60 * 1000;
/// A TTL of one year, so that no open hold expires while a test compares a fixture with its recorded responses.
const LONG_TTL_SECONDS: u64 = 365 * 24 * 60 * 60;

/// The lists and reports whose responses are recorded, besides those of single stores and records.
const LISTS: [&str; 25] = [
    "/holds",
    "/holds?kind=BLOCK",
    "/orders",
    "/orders?status=REFUND_DUE",
    "/orders?status=REFUND_HELD",
    "/orders?status=AWAITING_FULFILLMENT",
    "/orders?status=READY_TO_PICK",
    "/orders?paymentDue=true",
    "/subscriptions?secrets=1",
    "/dead-letters",
    "/config",
    "/groups",
    "/transfers",
    "/transfers?status=REQUESTED",
    "/catalog",
    "/stocktakes",
    "/stocktakes?submitted=true",
    "/heartbeats",
    "/oversold",
    "/inventory",
    "/scale-labels",
    "/store-directory",
    "/off-sale",
    "/categories",
    "/report/stock-value",
];

/// Sends requests to one node, and records which paths a later build must read and which requests it must retry to prove
/// compatibility.
pub struct History {
    node: Http,
    /// The id of the store to which requests are currently sent.
    store: String,
    last_id: u64,
    /// The API paths to read. Together, their responses describe the cluster's whole state.
    pub reads: Vec<String>,
    /// The requests that carry an idempotency key, an event id or the id of a record.
    pub retries: Vec<Value>,
}

/// Returns the time `minutes` ago, in RFC 3339 format.
pub fn minutes_ago(minutes: i64) -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("it is after 1970");
    rfc3339(UtcMillis(i64::try_from(now.as_millis()).expect("the time fits") - minutes * 60_000))
}

impl History {
    pub fn new(node: Http) -> Self {
        let reads = LISTS.map(str::to_owned).into();
        Self { node, store: String::new(), last_id: 0, reads, retries: Vec::new() }
    }

    /// Runs every command that changes stock, holds, transfers or orders, in the new store `store`.
    pub async fn trade(&mut self, store: &str) {
        self.enter(store);
        self.rows().await;
        self.holds().await;
        self.transfers().await;
        self.orders().await;
        self.expiry().await;
        self.counts_with_a_basis().await;
        self.events_out_of_order().await;
        self.timed_facts().await;
        self.reactivation().await;
        self.unicode_ids().await;
        self.groups().await;
        self.carts().await;
        self.blocks().await;
        self.incoming_stock().await;
        self.signals().await;
        self.deferred_order().await;
        self.orders_in_other_states().await;
        self.atomic_batches().await;
        self.order_changes().await;
        self.version_8().await;
        self.version_9().await;
        self.version_10().await;
        self.shop_floor().await;
    }

    /// Returns one store event of every type, to be posted to the sync service.
    pub fn store_events() -> Value {
        let at = minutes_ago(30);
        json!([
            {"eventId": "till-1", "occurredAt": at, "type": "SALE", "itemId": "A", "qty": 2, "reference": "till 3"},
            {"eventId": "till-2", "occurredAt": at, "type": "RECEIPT", "itemId": "A", "qty": 5},
            {"eventId": "till-3", "occurredAt": at, "type": "RETURN", "itemId": "A", "qty": 1, "reason": "too small"},
            {"eventId": "till-4", "occurredAt": at, "type": "COUNT", "itemId": "B", "counted": 90},
            {"eventId": "till-5", "occurredAt": at, "type": "COUNT", "itemId": "B", "counted": 80, "asOfSeq": 5},
        ])
    }

    /// Runs every action on subscriptions and dead letters, changes settings and trims the ledger.
    pub async fn administer(&mut self, trim_before: u64) {
        let [kept, removed] = [self.id("W"), self.id("W")];
        let secrets = ["whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQx", "whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQy"];
        for (id, secret) in [(&kept, secrets[0]), (&kept, secrets[1]), (&removed, secrets[0])] {
            let body = json!({"subscriptionId": id, "storeId": self.store, "secret": secret,
                "url": "https://store.invalid/hook", "description": "till 3"});
            self.post("/subscriptions", body).await;
        }
        self.keyed(Method::DELETE, &format!("/subscriptions/{removed}"), json!({})).await;
        let signals = json!({"subscriptionId": self.id("W"), "storeId": self.store, "secret": secrets[0],
            "url": "https://store.invalid/signals", "signals": ["LOW_STOCK", "OUT_OF_STOCK"]});
        self.unkeyed("/subscriptions", signals).await;
        for store in [self.store.clone(), "*".to_owned()] {
            let orders = json!({"subscriptionId": self.id("W"), "storeId": store, "secret": secrets[0],
                "url": "https://store.invalid/orders", "orderEvents": true});
            self.unkeyed("/subscriptions", orders).await;
        }

        let letters = [self.id("D"), self.id("D"), self.id("D")];
        for (id, direction) in letters.iter().zip(["TO_STORE", "FROM_STORE", "FROM_STORE"]) {
            let body = json!({"deadLetterId": id, "storeId": self.store, "direction": direction,
                "reason": "not JSON", "bodyBase64": "e29vcHM="});
            self.post("/dead-letters", body).await;
        }
        self.post(&format!("/dead-letters/{}/requeue", letters[1]), json!({})).await;
        self.keyed(Method::DELETE, &format!("/dead-letters/{}", letters[2]), json!({})).await;
        self.keyed(Method::PUT, "/config", json!({"maxHoldLines": 500 + trim_before})).await;
        self.keyed(Method::POST, "/ledger/trim", json!({"before": trim_before})).await;
    }

    /// Adds the whole ledger, which starts at `first_seq`, to the API paths whose responses are recorded.
    pub fn read_ledger_from(&mut self, first_seq: u64) {
        self.reads.push(format!("/movements?after={}&limit=10000", first_seq - 1));
    }

    /// Sets the retention windows for idempotency keys, events and ended records to a year.
    pub async fn widen_windows(&self) {
        self.set_windows(YEAR_MS).await;
        let lasting = json!({"defaultHoldTtlMs": 0, "defaultOrderTtlMs": 0});
        self.node.send(Method::PUT, "/config", &[], Some(lasting)).await.expect(200);
    }

    async fn set_windows(&self, window_ms: u64) {
        let body = json!({"keyWindowMs": window_ms, "endedWindowMs": window_ms, "eventWindowMs": window_ms,
            "maxTtlMs": 10 * YEAR_MS});
        self.node.send(Method::PUT, "/config?acceptDataLoss=true", &[], Some(body)).await.expect(200);
    }

    /// Creates and revokes API keys.
    pub async fn api_keys(&mut self) {
        self.post("/keys", json!({"name": "till", "roles": ["sell", "read"], "stores": [self.store]})).await;
        self.post("/keys", json!({"name": "revoked", "roles": ["admin"]})).await;
        self.keyed(Method::DELETE, "/keys/revoked", json!({})).await;
        self.reads.push("/keys".to_owned());
    }

    async fn rows(&mut self) {
        for item in ["A", "B", "POLICY"] {
            self.create(item, 100).await;
        }
        let adjust = json!({"delta": -3, "reason": "broken", "reference": "R-7", "expectedVersion": 1});
        self.keyed(Method::POST, &self.row("A/adjust"), adjust).await;
        self.keyed(Method::POST, &self.row("A/sale"), json!({"qty": 2, "reference": "till 4"})).await;
        for kind in ["DELIVERY", "RETURN"] {
            self.keyed(Method::POST, &self.row("A/receive"), json!({"qty": 6, "kind": kind})).await;
        }
        self.keyed(Method::POST, &self.row("A/count"), json!({"counted": 101, "reason": "yearly"})).await;
        let policy = json!({"safetyStock": 2, "backorderLimit": 5});
        self.keyed(Method::PUT, &self.row("POLICY/policy"), policy).await;

        // This sale covers three cases: an event with an idempotency key, a future timestamp, and an oversold row.
        self.create("OVERSOLD", 1).await;
        let sale = json!({"qty": 3, "eventId": "future", "occurredAt": "2999-01-01T08:00:00Z"});
        self.keyed(Method::POST, &self.row("OVERSOLD/sale"), sale).await;

        self.create("REMOVED", 0).await;
        self.keyed(Method::POST, &self.row("REMOVED/retire"), json!({})).await;
        self.keyed(Method::DELETE, &self.row("REMOVED"), json!({})).await;

        // A refusal is also stored under its idempotency key.
        self.refused(&self.row("B/adjust"), json!({"delta": -1000, "reason": "typo"}), "below_zero").await;
    }

    async fn holds(&mut self) {
        // Hold 5, confirm 2, release the rest.
        let hold = self.hold(json!({"lines": [self.line("A", 5)], "owner": "web-1"})).await;
        self.keyed(Method::POST, &format!("{hold}/confirm"), json!({"lines": [self.line("A", 2)]})).await;
        self.keyed(Method::POST, &format!("{hold}/release"), json!({"reason": "customer left"})).await;

        let hold =
            self.hold(json!({"lines": [self.line("A", 2), self.line("B", 3)], "ttlSeconds": 3600})).await;
        self.keyed(Method::POST, &format!("{hold}/extend"), json!({"ttlSeconds": LONG_TTL_SECONDS})).await;
        self.keyed(Method::POST, &format!("{hold}/release"), json!({"lines": [self.line("B", 1)]})).await;

        let hold = self.hold(json!({"lines": [self.line("B", 1)]})).await;
        self.post(&format!("{hold}/confirm"), json!({})).await;
        self.hold(json!({"lines": [self.line("POLICY", 500)], "allowPartial": true})).await;

        // These routes take a single line, and the node derives the hold id.
        let hold =
            self.keyed(Method::POST, &self.row("B/reserve"), json!({"qty": 4})).await["holdId"].clone();
        self.reads.push(format!("/holds/{}", hold.as_str().expect("a hold id")));
        for action in ["B/confirm", "B/release"] {
            self.keyed(Method::POST, &self.row(action), json!({"holdId": hold, "qty": 1})).await;
        }
    }

    async fn transfers(&mut self) {
        let row = json!({"storeId": self.other_store(), "itemId": "A", "available": 0});
        self.post("/admin/newSKU", row).await;
        self.transfer(true).await;
        self.transfer(false).await;
        let whole = self.transfer(false).await;
        self.post(&format!("{whole}/receive"), json!({})).await;
        let short = self.transfer(false).await;
        self.keyed(Method::POST, &format!("{short}/receive"), json!({"qty": 3})).await;
        self.keyed(Method::POST, &format!("{short}/close"), json!({"reason": "one is missing"})).await;
        let cancelled = self.transfer(false).await;
        self.keyed(Method::POST, &format!("{cancelled}/cancel"), json!({"reason": "wrong store"})).await;
    }

    async fn orders(&mut self) {
        let paid = self.order("A", 2, LONG_TTL_SECONDS).await;
        let lines = json!({"holdId": self.id("H"), "lines": [self.line("B", 1)]});
        self.keyed(Method::PUT, &format!("{paid}/lines"), lines).await;
        for (payment, outcome) in [("p1", "FAILED"), ("p2", "SUCCEEDED"), ("p3", "SUCCEEDED")] {
            let body =
                json!({"paymentId": payment, "outcome": outcome, "amountMinor": 1998, "currency": "EUR"});
            self.keyed(Method::POST, &format!("{paid}/payment"), body).await;
        }
        self.keyed(Method::POST, &format!("{paid}/refund"), json!({"paymentId": "p3"})).await;

        let cancelled = self.order("A", 1, LONG_TTL_SECONDS).await;
        self.keyed(Method::POST, &format!("{cancelled}/cancel"), json!({"reason": "changed mind"})).await;
        self.post(&format!("{cancelled}/payment"), json!({"paymentId": "p4", "outcome": "SUCCEEDED"})).await;
        self.order("B", 2, LONG_TTL_SECONDS).await;
    }

    /// Lets holds expire while the cluster is idle, so that the leader logs an entry only to advance the clock. Then confirms one
    /// expired hold and pays one expired order, both of which must reserve their stock again.
    async fn expiry(&mut self) {
        self.create("RETIRED", 9).await;
        let order = self.order("RETIRED", 9, 1).await;
        let late = self.hold(json!({"lines": [self.line("A", 1)], "ttlSeconds": 1})).await;
        let abandoned = self.hold(json!({"lines": [self.line("A", 1)], "ttlSeconds": 1})).await;
        eventually("the holds expire", || async {
            let history = self.node.get(&self.row("A/movements?limit=1")).await.expect(200).body;
            let last = &history["movements"][0];
            (last["kind"] == "EXPIRED" && last["holdId"] == abandoned["/holds/".len()..]).then_some(())
        })
        .await;
        self.post(&format!("{late}/confirm"), json!({"reacquire": true})).await;
        // The row is retired (discontinued) before the late payment. Model versions 1 and 2 sell from it anyway, and the fixture
        // records that.
        self.post(&self.row("RETIRED/retire"), json!({})).await;
        let payment = json!({"paymentId": "late", "outcome": "SUCCEEDED", "reacquire": true});
        self.post(&format!("{order}/payment"), payment).await;
    }

    /// Sends stock counts that refer to an earlier ledger position (`asOfSeq`). This records a bug of model versions 1 and 2: if such
    /// a count is sent twice, they correct the stock twice.
    async fn counts_with_a_basis(&mut self) {
        for (item, counted) in [("COUNT-DOWN-TWICE", 7), ("COUNT-UP-TWICE", 15)] {
            let body = json!({"counted": counted, "asOfSeq": self.create(item, 10).await});
            for _ in 0..2 {
                self.keyed(Method::POST, &self.row(&format!("{item}/count")), body.clone()).await;
            }
        }
        let seq = self.create("BATCH-TIMED", 10).await;
        self.create("BATCH-UNTIMED", 10).await;
        let store = &self.store;
        let batch = json!({"commands": [
            {"op": "sale", "storeId": store, "itemId": "BATCH-TIMED", "qty": 2,
                "eventId": "batch-1", "occurredAt": minutes_ago(20)},
            {"op": "count", "storeId": store, "itemId": "BATCH-TIMED", "counted": 8, "asOfSeq": seq,
                "eventId": "batch-2", "occurredAt": minutes_ago(10)},
            {"op": "count", "storeId": store, "itemId": "BATCH-UNTIMED", "counted": 10,
                "idempotencyKey": format!("{store}-batch-3")},
            {"op": "sale", "storeId": store, "itemId": "BATCH-UNTIMED", "qty": 3,
                "idempotencyKey": format!("{store}-batch-4")},
        ]});
        self.unkeyed("/batch", batch).await;
    }

    /// Sends pairs of events in which the second has the earlier timestamp. Model versions 1 and 2 apply them in order of arrival.
    async fn events_out_of_order(&mut self) {
        let count = |counted: u64| ("count", json!({"counted": counted}));
        let sale = |qty: u64| ("sale", json!({"qty": qty}));
        let cases = [
            ("LATE-SALE", 10, [count(7), sale(3)]),
            ("LATE-RECEIPT", 0, [count(12), ("receive", json!({"qty": 12, "kind": "DELIVERY"}))]),
            ("STALE-COUNT", 10, [count(2), count(9)]),
            ("LATE-COUNT", 10, [sale(4), count(10)]),
        ];
        for (item, opening, events) in cases {
            self.create(item, opening).await;
            for ((action, mut body), age_minutes) in events.into_iter().zip([10, 24 * 60]) {
                body["eventId"] = json!(format!("{item}-{age_minutes}"));
                body["occurredAt"] = json!(minutes_ago(age_minutes));
                self.unkeyed(&self.row(&format!("{item}/{action}")), body).await;
            }
        }
    }

    /// Makes `store` the store of the requests that follow.
    fn enter(&mut self, store: &str) {
        store.clone_into(&mut self.store);
        self.reads.extend([store, &self.other_store()].map(|store| format!("/inventory/{store}/items")));
    }

    fn other_store(&self) -> String {
        format!("{}-2", self.store)
    }

    fn id(&mut self, prefix: &str) -> String {
        self.last_id += 1;
        format!("{prefix}-01981c50-0000-7000-8000-{:012x}", self.last_id)
    }

    fn row(&self, rest: &str) -> String {
        format!("/inventory/{}/items/{rest}", self.store)
    }

    fn line(&self, item: &str, qty: u64) -> Value {
        json!({"storeId": self.store, "itemId": item, "qty": qty})
    }

    /// Builds a line that may be reserved in either the current store or its second store. Their store group has the current store's
    /// id.
    fn group_line(&self, item: &str, qty: u64) -> Value {
        json!({"groupId": self.store, "itemId": item, "qty": qty})
    }

    async fn create_in_both_stores(&mut self, item: &str, available: u64) {
        self.create(item, available).await;
        let row = json!({"storeId": self.other_store(), "itemId": item, "available": available});
        self.post("/admin/newSKU", row).await;
    }

    /// Creates a stock row, and returns the sequence number of its first ledger record.
    async fn create(&mut self, item: &str, available: u64) -> Value {
        let body = json!({"storeId": self.store, "itemId": item, "available": available});
        self.keyed(Method::POST, "/admin/newSKU", body).await["lastSeq"].clone()
    }

    async fn hold(&mut self, body: Value) -> String {
        self.create_at("/holds", ("holdId", "H"), body).await
    }

    async fn transfer(&mut self, at_once: bool) -> String {
        let body = json!({"itemId": "A", "fromStoreId": self.store, "toStoreId": self.other_store(),
            "qty": 4, "atOnce": at_once, "reason": "rebalancing", "reference": "note 9"});
        self.create_at("/transfers", ("transferId", "T"), body).await
    }

    async fn order(&mut self, item: &str, qty: u64, ttl_seconds: u64) -> String {
        let body = json!({"holdId": self.id("H"), "lines": [self.line(item, qty)], "ttlSeconds": ttl_seconds,
            "owner": "cart-7", "reference": "customer 12"});
        self.create_at("/orders", ("orderId", "O"), body).await
    }

    /// Creates a hold, a transfer or an order with a new id and an idempotency key, and returns its API path.
    async fn create_at(&mut self, collection: &str, id: (&str, &str), mut body: Value) -> String {
        let path = self.assign_id(collection, id, &mut body);
        self.keyed(Method::POST, collection, body).await;
        path
    }

    /// Like [`Self::create_at`], but without an idempotency key, so the node can recognise a retry only by the record's id.
    async fn create_by_id(&mut self, collection: &str, id: (&str, &str), mut body: Value) -> String {
        let path = self.assign_id(collection, id, &mut body);
        self.unkeyed(collection, body).await;
        path
    }

    /// Puts a new id into `body`. Adds the new record's API path to the paths to read, and returns that path.
    fn assign_id(&mut self, collection: &str, (field, prefix): (&str, &str), body: &mut Value) -> String {
        let id = self.id(prefix);
        let path = format!("{collection}/{id}");
        body[field] = json!(id);
        self.reads.push(path.clone());
        path
    }

    async fn read(&self, path: &str) -> Value {
        self.node.get(path).await.expect(200).body
    }

    async fn post(&self, path: &str, body: Value) {
        let response = self.node.post(path, with_defaults_of_0_6(path, body)).await;
        assert!(matches!(response.status, 200 | 201), "POST {path}: {response:?}");
    }

    /// Posts a request without an idempotency key. The node must recognise a retry from an id in the body or from the current state.
    async fn unkeyed(&mut self, path: &str, body: Value) -> Value {
        self.write(Method::POST, path, None, body).await
    }

    async fn keyed(&mut self, method: Method, path: &str, body: Value) -> Value {
        let key = self.id("K");
        self.write(method, path, Some(&key), body).await
    }

    /// Posts to an action of the resource at `path`, with an idempotency key.
    async fn act(&mut self, path: &str, action: &str, body: Value) -> Value {
        self.keyed(Method::POST, &format!("{path}/{action}"), body).await
    }

    async fn refused(&mut self, path: &str, body: Value, code: &str) {
        let (key, body) = (self.id("K"), with_defaults_of_0_6(path, body));
        self.node.post_with_key(path, &key, body.clone()).await.expect_problem(409, code);
        self.retries.push(json!({"method": "POST", "path": path, "key": key, "body": body}));
    }

    /// Sends a request that must succeed, and adds it to the requests that a later build must retry.
    async fn write(&mut self, method: Method, path: &str, key: Option<&str>, body: Value) -> Value {
        let body = with_defaults_of_0_6(path, body);
        self.retries.push(json!({"method": method.as_str(), "path": path, "key": key, "body": body}));
        let headers = Vec::from_iter(key.map(|key| ("Idempotency-Key", key)));
        let response = self.node.send(method, path, &headers, Some(body)).await;
        assert!(matches!(response.status, 200 | 201), "{path}: {response:?}");
        response.body
    }
}
