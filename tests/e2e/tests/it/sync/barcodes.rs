//! Store events that name their goods by barcode or as a kit, and the catalog reads that the sync service relays.

use holdfast_kit::{ADMIN_KEY, Cluster, Http, Sync};
use reqwest::Method;
use serde_json::{Value, json};

const EAN: &str = "4006381333931";
/// The code of a case of 12.
const CASE: &str = "14006381333938";

/// A cluster and a sync service, with 100 units each of A and B in store S1. A has both codes.
struct Shop {
    node: Http,
    http: Http,
    _processes: (Sync, Cluster),
}

impl Shop {
    async fn start() -> Self {
        let cluster = Cluster::start(1).await;
        let sync = Sync::start(&cluster, &[]).await;
        let shop = Self { node: cluster.http(0), http: sync.http(), _processes: (sync, cluster) };
        for item in ["A", "B"] {
            shop.node
                .post("/admin/newSKU", json!({"storeId": "S1", "itemId": item, "available": 100}))
                .await
                .expect(201);
        }
        shop.put("A", json!({"codes": [{"code": EAN}, {"code": CASE, "qty": 12}]})).await;
        shop
    }

    async fn put(&self, item: &str, entry: Value) {
        self.node.send(Method::PUT, &format!("/catalog/{item}"), &[], Some(entry)).await.expect(200);
    }

    /// Builds an event that occurred at the time of the newest ledger record.
    async fn event(&self, id: &str, kind: &str, mut members: Value) -> Value {
        let ledger = self.node.get("/movements?limit=1000").await.expect(200).body;
        members["occurredAt"] = ledger["movements"].as_array().unwrap().last().unwrap()["at"].clone();
        (members["eventId"], members["type"]) = (json!(id), json!(kind));
        members
    }

    async fn send(&self, event: &Value) -> Value {
        self.http.post("/stores/S1/events", event.clone()).await.body["results"][0].clone()
    }

    /// Reports an event that must be booked without a conflict, and returns the units of A and B on hand.
    async fn book(&self, id: &str, kind: &str, members: Value) -> [i64; 2] {
        let result = self.send(&self.event(id, kind, members).await).await;
        assert!(result["status"] == "APPLIED" && result["problem"].is_null(), "{id}: {result}");
        self.on_hand().await
    }

    async fn on_hand(&self) -> [i64; 2] {
        let rows = self.node.get("/inventory/S1/items").await.expect(200).body;
        [0, 1].map(|row| rows["rows"][row]["onHand"].as_i64().unwrap())
    }
}

#[tokio::test]
async fn every_event_type_accepts_a_code_and_a_case_multiplies() {
    let shop = Shop::start().await;
    assert_eq!(shop.book("e1", "SALE", json!({"code": EAN, "qty": 2})).await, [98, 100]);
    assert_eq!(shop.book("e2", "SALE", json!({"itemId": CASE, "qty": 1})).await, [86, 100]);
    assert_eq!(shop.book("e3", "RECEIPT", json!({"code": CASE, "qty": 2})).await, [110, 100]);
    assert_eq!(
        shop.book("e4", "RETURN", json!({"code": format!("(01)0{EAN}(10)L1"), "qty": 1})).await,
        [111, 100]
    );
    assert_eq!(shop.book("e5", "WASTE", json!({"code": CASE, "qty": 1})).await, [99, 100]);
    assert_eq!(shop.book("e6", "VOID", json!({"voidsEventId": "e3"})).await, [75, 100]);

    let delivery = json!({"itemId": "A", "toStoreId": "S1", "qty": 12, "supplier": "Acme"});
    let delivery = shop.node.post("/transfers", delivery).await;
    let receipt = json!({"code": CASE, "qty": 1, "transferId": delivery.expect(201).body["transferId"]});
    assert_eq!(shop.book("e7", "RECEIPT", receipt).await, [87, 100]);

    let lines =
        json!([{"storeId": "S1", "itemId": "A", "qty": 13}, {"storeId": "S1", "itemId": "B", "qty": 1}]);
    let order =
        shop.node.post("/orders", json!({"lines": lines, "fulfillment": "DEFERRED"})).await.expect(201).body;
    let order = order["orderId"].as_str().unwrap();
    shop.node.post(&format!("/orders/{order}/commit"), json!({})).await.expect(200);
    let lines = json!([{"code": CASE, "qty": 1}, {"itemId": "B", "qty": 1}, {"code": EAN, "qty": 1}]);
    let mut handover = shop.event("e8", "FULFILLMENT", json!({"orderId": order, "lines": lines})).await;
    assert_eq!(shop.send(&handover).await["status"], "APPLIED");
    handover["lines"].as_array_mut().unwrap().reverse();
    assert_eq!(shop.send(&handover).await["status"], "REPEATED");
    assert_eq!(shop.book("e9", "RETURN", json!({"code": EAN, "qty": 1, "orderId": order})).await, [75, 99]);
    assert_eq!(shop.book("e10", "COUNT", json!({"code": CASE, "counted": 3})).await, [36, 99]);
}

#[tokio::test]
async fn a_sale_of_a_kit_books_its_components_and_a_void_undoes_them_all() {
    let shop = Shop::start().await;
    let components = json!([{"itemId": "A", "qty": 2}, {"itemId": "B", "qty": 1}]);
    shop.put("KIT", json!({"components": components, "codes": [{"code": "KIT-CODE"}]})).await;
    for (name, text) in [("itemId", "KIT"), ("code", "KIT-CODE"), ("itemId", "KIT-CODE")] {
        let id = format!("{name}-{text}");
        assert_eq!(shop.book(&id, "SALE", json!({name: text, "qty": 3})).await, [94, 97]);
        assert_eq!(shop.book(&format!("void-{id}"), "VOID", json!({"voidsEventId": id})).await, [100, 100]);
    }
    let sale = shop.event("same-batch", "SALE", json!({"itemId": "KIT", "qty": 1})).await;
    let void = shop.event("void", "VOID", json!({"voidsEventId": "same-batch"})).await;
    shop.http.post("/stores/S1/events", json!([void, sale])).await.expect(200);
    assert_eq!(shop.on_hand().await, [100, 100]);
}

#[tokio::test]
async fn a_scanned_count_is_voided_by_a_void_in_the_same_request() {
    let shop = Shop::start().await;
    let count = shop.event("count", "COUNT", json!({"code": EAN, "counted": 1})).await;
    let void = shop.event("void", "VOID", json!({"voidsEventId": "count"})).await;
    shop.http.post("/stores/S1/events", json!([count, void])).await.expect(200);
    assert_eq!(shop.on_hand().await, [100, 100]);
}

#[tokio::test]
async fn an_unknown_code_is_a_dead_letter_that_replays_once_the_catalog_has_it() {
    let shop = Shop::start().await;
    let sale = shop.event("e1", "SALE", json!({"code": "96385074", "qty": 2})).await;
    let result = shop.send(&sale).await;
    assert_eq!(
        (&result["status"], &result["problem"]["code"]),
        (&json!("DEAD_LETTERED"), &json!("unknown_code"))
    );
    assert!(shop.http.get("/dlq").await.expect(200).text.contains("unknown_code: no item in the catalog"));
    let replay = format!("/dlq/{}/replay", result["deadLetterId"].as_str().unwrap());
    shop.http.post(&replay, json!({})).await.expect_problem(404, "unknown_code");
    shop.put("B", json!({"codes": [{"code": "96385074"}]})).await;
    shop.http.post(&replay, json!({})).await.expect(200);
    assert_eq!(shop.send(&sale).await["status"], "REPEATED");
    assert_eq!(shop.on_hand().await, [100, 98]);
}

#[tokio::test]
async fn a_retry_is_booked_once_after_its_code_has_moved() {
    let shop = Shop::start().await;
    let mut events = Vec::new();
    for (id, kind, name) in [("e1", "SALE", "code"), ("e2", "SALE", "itemId"), ("e3", "WASTE", "code")] {
        events.push(shop.event(id, kind, json!({name: EAN, "qty": 1})).await);
    }
    shop.http.post("/stores/S1/events", json!(events)).await.expect(200);
    for (item, entry) in [("A", json!({"name": "Pen"})), ("B", json!({"codes": [{"code": EAN}]}))] {
        shop.put(item, entry).await;
        for event in &events {
            assert_eq!(shop.send(event).await["status"], "REPEATED", "{event}");
        }
    }
    assert_eq!(shop.on_hand().await, [97, 100]);
    assert_eq!(shop.book("e4", "VOID", json!({"voidsEventId": "e1"})).await, [98, 100]);
}

#[tokio::test]
async fn a_store_key_reads_the_catalog_through_the_sync_service() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let key_file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&key_file, ADMIN_KEY).unwrap();
    let sync = Sync::start(&cluster, &["--api-key-file", key_file.path().to_str().unwrap()]).await;
    let node = cluster.http(0);
    let entry = json!({"name": "Red tee", "codes": [{"code": CASE, "qty": 12}]});
    node.send(Method::PUT, "/catalog/TEE%2FRED", &[], Some(entry.clone())).await.expect(200);
    let key =
        node.post("/keys", json!({"name": "till", "roles": ["stock"], "stores": ["S1"]})).await.expect(201);
    let till = sync.http().with_key(key.body["secret"].as_str());
    for path in ["/catalog/TEE%2FRED", "/catalog", "/catalog?q=red%20t", &format!("/catalog?code={CASE}")] {
        let found = till.get(path).await.expect(200);
        assert!(found.text.contains("Red tee"), "{path}: {}", found.text);
        assert_eq!(found.body, node.get(path).await.body);
    }
    till.get("/catalog/X").await.expect_problem(404, "unknown_item");
    till.get("/catalog?typo=1").await.expect_problem(400, "malformed");
    sync.http().with_key(None).get("/catalog").await.expect_problem(401, "unauthenticated");
    sync.http().with_key(Some(ADMIN_KEY)).send(Method::PUT, "/catalog/X", &[], Some(entry)).await.expect(405);
}

#[tokio::test]
async fn the_shared_vectors_are_found_and_booked() {
    let (shop, vectors) = (Shop::start().await, include_str!("../../../../data/barcodes.json"));
    let vectors: Value = serde_json::from_str(vectors).unwrap();
    let rules = json!({"rules": vectors["scaleLabels"]});
    shop.node.send(Method::PUT, "/scale-labels", &[], Some(rules)).await.expect(200);
    for item in vectors["items"].as_array().unwrap() {
        shop.put(item["itemId"].as_str().unwrap(), json!({"codes": item["codes"], "unit": item["unit"]}))
            .await;
    }
    for (number, scan) in vectors["scans"].as_array().unwrap().iter().enumerate() {
        let url =
            reqwest::Url::parse_with_params("http://localhost/", [("code", scan["code"].as_str().unwrap())])
                .unwrap();
        let page = shop.http.get(&format!("/catalog?{}", url.query().unwrap())).await.expect(200).body;
        let expected = (&scan["itemId"], &scan["qty"]);
        assert_eq!((&page["items"][0]["itemId"], &page["codeQty"]), expected, "{scan}");

        let event = shop.event(&format!("e{number}"), "SALE", json!({"code": scan["code"], "qty": 1})).await;
        let result = shop.send(&event).await;
        if scan["qty"].is_null() {
            let code = if scan["itemId"].is_null() { "unknown_code" } else { "weight_required" };
            assert_eq!(result["problem"]["code"], code, "{scan}");
        } else {
            let after = result["seq"].as_u64().unwrap() - 1;
            let sold =
                &shop.node.get(&format!("/movements?after={after}")).await.expect(200).body["movements"][0];
            assert_eq!((&sold["itemId"], &sold["qty"]), expected, "{scan}");
        }
    }
}

#[tokio::test]
async fn an_untracked_item_is_acknowledged_and_can_be_voided() {
    let shop = Shop::start().await;
    shop.put("BAG", json!({"tracked": false, "codes": [{"code": "B1"}]})).await;
    for (id, line) in [("e1", json!({"itemId": "BAG", "qty": 1})), ("e2", json!({"code": "B1", "qty": 1}))] {
        shop.book(id, "SALE", line).await;
        assert_eq!(shop.book(&format!("void-{id}"), "VOID", json!({"voidsEventId": id})).await, [100, 100]);
    }
    shop.node.get("/inventory/S1/items/BAG").await.expect(404);
}
