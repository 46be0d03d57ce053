//! The order events of one store in the change feed, and what a store-scoped key learns from them.

use holdfast_kit::{ADMIN_KEY, Cluster, Http, Stream};
use reqwest::Method;
use serde_json::{Value, json};

async fn create_rows(http: &Http) {
    for store in ["S1", "S2"] {
        http.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 50}))
            .await
            .expect(201);
    }
}

fn lines(stores: &[&str]) -> Value {
    stores.iter().map(|store| json!({"storeId": store, "itemId": "A", "qty": 2})).collect()
}

/// Places and pays an order with a line in each of `stores`, and returns its id.
async fn paid_order(http: &Http, stores: &[&str], fulfillment: &str) -> String {
    let order = json!({"lines": lines(stores), "fulfillment": fulfillment, "reference": "web-1"});
    let id = http.post("/orders", order).await.expect(201).body["orderId"].as_str().unwrap().to_owned();
    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 500, "currency": "EUR"});
    http.post(&format!("/orders/{id}/payment"), payment).await.expect(200);
    id
}

/// A subscription in one of the two formats.
struct Subscriber(Stream);

impl Subscriber {
    async fn open(cluster: &Cluster, query: &str, accept: &str, key: Option<&str>) -> Self {
        let bearer = key.map(|key| format!("Bearer {key}"));
        let mut headers = vec![("accept", accept)];
        headers.extend(bearer.as_deref().map(|bearer| ("authorization", bearer)));
        let path = format!("/feed?{query}");
        Self(Stream::try_open_with(&cluster.nodes[0].http_address, &path, &headers).await.expect("a stream"))
    }

    async fn records(&mut self, count: usize) -> Vec<Value> {
        let mut records = Vec::new();
        while records.len() < count {
            let line = self.0.line().await.expect("the stream has more records");
            let data = line.strip_prefix("data: ").unwrap_or(&line);
            if data.starts_with('{') {
                let data: Value = serde_json::from_str(data).unwrap();
                let record = data.get("record").unwrap_or(&data);
                records.extend(record.get("kind").map(|_| record.clone()));
            }
        }
        records
    }
}

const FORMATS: [&str; 2] = ["application/x-ndjson", "text/event-stream"];

fn members(records: &[Value], name: &str) -> Value {
    records.iter().map(|record| record[name].clone()).collect()
}

#[tokio::test]
async fn a_store_filter_passes_the_order_events_that_kind_names() {
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    create_rows(&http).await;
    // The first order precedes every subscription, so it is read from the ledger. The others come from the ring.
    let past = paid_order(&http, &["S1"], "IMMEDIATE").await;
    let mut subscribers = Vec::new();
    for accept in FORMATS {
        let mut paid = Subscriber::open(&cluster, "after=0&storeId=S1&kind=ORDER_PAID", accept, None).await;
        assert_eq!(members(&paid.records(1).await, "orderId"), json!([past]));
        let mixed = Subscriber::open(&cluster, "storeId=S1&kind=ORDER_PLACED,RESERVED", accept, None).await;
        subscribers.push((paid, mixed, Subscriber::open(&cluster, "storeId=S1", accept, None).await));
    }
    paid_order(&http, &["S2"], "IMMEDIATE").await;
    let shared = paid_order(&http, &["S1", "S2"], "IMMEDIATE").await;
    http.post("/inventory/S1/items/A/sale", json!({"qty": 1})).await.expect(200);
    for (paid, mixed, movements) in &mut subscribers {
        let event = paid.records(1).await.remove(0);
        assert_eq!((&event["orderId"], &event["storeIds"]), (&json!(shared), &json!(["S1", "S2"])));
        assert_eq!(event["amountMinor"], 500);
        assert_eq!(members(&mixed.records(2).await, "kind"), json!(["RESERVED", "ORDER_PLACED"]));
        assert_eq!(members(&movements.records(3).await, "kind"), json!(["RESERVED", "CONFIRMED", "SOLD"]));
    }
    let page = http.get("/movements?storeId=S1").await.expect(200).body;
    assert!(page["movements"].as_array().unwrap().iter().all(|record| record["storeId"] == "S1"), "{page}");
}

#[tokio::test]
async fn an_order_event_without_a_movement_wakes_the_subscribers_of_its_store() {
    let cluster = Cluster::start(1).await;
    let http = cluster.http(0);
    create_rows(&http).await;
    let order = paid_order(&http, &["S1"], "DEFERRED").await;
    let mut ready = Subscriber::open(&cluster, "storeId=S1&kind=ORDER_READY", FORMATS[0], None).await;
    http.post(&format!("/orders/{order}/picks"), json!({})).await.expect(200);
    assert_eq!(ready.records(1).await[0]["lines"], lines(&["S1"]));
}

#[tokio::test]
async fn a_scoped_key_or_ticket_sees_only_its_own_part_of_a_shared_order() {
    let cluster = Cluster::start_with_auth(1, &[]).await;
    let http = cluster.http(0);
    create_rows(&http).await;
    let key = json!({"name": "till", "roles": ["read"], "stores": ["S1"]});
    let key = http.post("/keys", key).await.expect(201).body["secret"].as_str().unwrap().to_owned();
    let ticket = http.post("/feed/tickets", json!({"stores": ["S1"]})).await.expect(200).body;
    let filter = "after=0&storeId=S1&kind=ORDER_PAID,ORDER_EDITED,ORDER_PICKED,ORDER_READY,ORDER_FULFILLED";
    let with_ticket = format!("{filter}&ticket={}", ticket["ticket"].as_str().unwrap());
    let credentials = [(filter, FORMATS[0], Some(key.as_str())), (&with_ticket, FORMATS[1], None)];
    let mut live = Vec::new();
    for (query, accept, key) in credentials {
        live.push(Subscriber::open(&cluster, query, accept, key).await);
    }

    paid_order(&http, &["S1", "S2"], "IMMEDIATE").await;
    let path = format!("/orders/{}", paid_order(&http, &["S1", "S2"], "DEFERRED").await);
    let mut edited = lines(&["S1", "S2"]);
    edited[1]["qty"] = json!(3);
    let edit = json!({"lines": edited, "editId": "edit-in-S2", "reason": "one more in S2"});
    http.send(Method::PUT, &format!("{path}/lines"), &[], Some(edit)).await.expect(200);
    http.post(&format!("{path}/picks"), json!({})).await.expect(200);
    let other = json!({"fulfillmentId": "from-S2", "lines": lines(&["S2"])});
    http.post(&format!("{path}/fulfillments"), other).await.expect(200);
    http.post(&format!("{path}/fulfillments"), json!({"fulfillmentId": "rest"})).await.expect(200);
    paid_order(&http, &["S1"], "IMMEDIATE").await;

    let mut seen = Vec::new();
    for mut subscriber in live {
        seen.push(subscriber.records(7).await);
    }
    // A restart empties the ring, so these subscribers read the ledger.
    let mut cluster = cluster;
    cluster.nodes[0].kill().await;
    cluster.start_node(0);
    cluster.leader().await;
    for (query, accept, key) in credentials {
        seen.push(Subscriber::open(&cluster, query, accept, key).await.records(7).await);
    }
    for records in &seen {
        let kinds = ["PAID", "PAID", "EDITED", "PICKED", "READY", "FULFILLED", "PAID"];
        assert_eq!(members(records, "kind"), json!(kinds.map(|kind| format!("ORDER_{kind}"))));
        let shared = json!(records[..6]).to_string();
        for hidden in ["S2", "paymentId", "amountMinor", "currency", "editId", "reason", "actor"] {
            assert!(!shared.contains(hidden), "{hidden} in {shared}");
        }
        assert!(records[2..6].iter().all(|event| event["lines"] == lines(&["S1"])), "{shared}");
        assert_eq!((&records[6]["paymentId"], &records[6]["amountMinor"]), (&json!("p1"), &json!(500)));
    }
    let whole = Subscriber::open(&cluster, filter, FORMATS[0], Some(ADMIN_KEY)).await.records(3).await;
    assert_eq!(whole[2]["editId"], "edit-in-S2");
}
