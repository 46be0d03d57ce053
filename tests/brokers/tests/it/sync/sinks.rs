//! Tests the sync service's sinks, which publish ledger records to real message brokers. Every record must arrive, and the records of
//! each stock row or customer order must stay in sequence, even though the service and the broker are killed.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_broker_tests::{Broker, KafkaMock, NatsServer, Published, RabbitMqServer};
use holdfast_kit::{Cluster, Http, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

/// The rows that the test sells from. One item id contains dots, which are separators in subjects and routing keys.
const ROWS: [(&str, &str); 4] = [("S1", "A"), ("S1", "B.1..x"), ("S2", "A"), ("S2", "C")];

/// The low-stock threshold. It is just below the opening stock, so that a row's first sale triggers a low-stock signal.
const LOW_STOCK_AT: u64 = 999_999;

/// How many times the broker and the sync service are each killed.
const KILLS: u32 = 2;

/// Places orders and adjusts rows until `is_over` is set.
async fn sell(http: Http, is_over: Arc<AtomicBool>) {
    for (store, item) in ROWS.iter().cycle() {
        if is_over.load(Ordering::Relaxed) {
            break;
        }
        let lines = json!({"lines": [{"storeId": store, "itemId": item, "qty": 1}]});
        http.post("/orders", lines).await.expect(201);
        let path = format!("/inventory/{store}/items/{item}/adjust");
        http.post(&path, json!({"delta": -1, "reason": "test"})).await.expect(200);
    }
}

/// Reads the whole ledger.
async fn ledger(http: &Http) -> Vec<Value> {
    let (mut records, mut after) = (Vec::new(), 0);
    loop {
        let page = http.get(&format!("/movements?limit=10000&after={after}")).await.expect(200).body;
        records.extend(page["movements"].as_array().expect("records").iter().cloned());
        match page["next"].as_u64() {
            Some(next) => after = next,
            None => return records,
        }
    }
}

/// Reads a metric of the sync service, ignoring its labels.
pub async fn metric(sync: &Sync, name: &str) -> Option<u64> {
    let text = sync.http().get("/metrics").await.text;
    text.lines().find(|line| line.starts_with(name))?.rsplit_once(' ')?.1.parse().ok()
}

/// Waits until the current process of the sync service has published at least one record.
async fn wait_for_publishing(sync: &Sync) {
    let published =
        || async { metric(sync, "holdfast_sync_sink_records_total").await.filter(|&count| count > 0) };
    eventually("the sink publishes records", published).await;
}

/// The entity that a record belongs to: an order id, or a store id and an item id.
fn entity(record: &Value) -> Vec<&Value> {
    match &record["orderId"] {
        order if record["itemId"].is_null() => vec![order],
        _ => vec![&record["storeId"], &record["itemId"]],
    }
}

/// Groups records by key and drops duplicates as a consumer would, by skipping any record that is not newer than the key's last.
fn deduplicate(published: &[Published]) -> BTreeMap<String, Vec<&Value>> {
    let mut by_key: BTreeMap<String, Vec<&Value>> = BTreeMap::new();
    for (key, record) in published {
        let of_key = by_key.entry(key.clone()).or_default();
        if of_key.last().is_none_or(|last| last["seq"].as_u64() < record["seq"].as_u64()) {
            of_key.push(record);
        }
    }
    by_key
}

pub async fn every_record_arrives(mut broker: impl Broker) {
    let mut cluster = Cluster::start(1).await;
    let leader = cluster.leader_http().await;
    for (store, item) in ROWS {
        let row = json!({"storeId": store, "itemId": item, "available": 1_000_000});
        leader.post("/admin/newSKU", row).await.expect(201);
    }
    let policy = json!({"lowStockAt": LOW_STOCK_AT});
    leader.send(Method::PUT, "/inventory/S1/items/A/policy", &[], Some(policy)).await.expect(200);
    let flags = broker.flags();
    let mut sync = Sync::start(&cluster, &flags.iter().map(String::as_str).collect::<Vec<_>>()).await;
    broker.prepare(&sync).await;
    let is_over = Arc::new(AtomicBool::new(false));
    let selling = tokio::spawn(sell(leader.clone(), is_over.clone()));
    for _ in 0..KILLS {
        wait_for_publishing(&sync).await;
        sync.kill().await;
        sync.run();
        wait_for_publishing(&sync).await;
        broker.crash().await;
    }
    is_over.store(true, Ordering::Relaxed);
    selling.await.expect("the writer succeeds");

    let ledger = ledger(&leader).await;
    let last = ledger.last().expect("records")["seq"].as_u64();
    eventually("the sink has caught up", || async {
        let (seq, lag) =
            (metric(&sync, "holdfast_sync_seq").await, metric(&sync, "holdfast_sync_sink_lag").await);
        (seq == last && lag == Some(0)).then_some(())
    })
    .await;
    let published = broker.published().await;
    let signalled = published.iter().find(|(_, record)| record["signals"] == json!(["LOW_STOCK"]));
    assert_eq!(signalled.expect("a record has the signal").1["lowStockAt"], LOW_STOCK_AT);
    let mut expected: BTreeMap<String, Vec<&Value>> = BTreeMap::new();
    for record in &ledger {
        expected.entry(format!("{:?}", entity(record))).or_default().push(record);
    }
    let by_key = deduplicate(&published);
    let found: BTreeMap<String, Vec<&Value>> =
        by_key.into_values().map(|records| (format!("{:?}", entity(records[0])), records)).collect();
    assert_eq!(found.keys().collect::<Vec<_>>(), expected.keys().collect::<Vec<_>>());
    for (entity, records) in &expected {
        assert_eq!(&found[entity], records, "{entity}");
    }
    assert!(!sync.output().contains("s3cret"), "no password is logged");
}

#[tokio::test]
async fn every_record_arrives_in_nats() {
    let Some(broker) = NatsServer::start().await else { return };
    every_record_arrives(broker).await;
}

#[tokio::test]
async fn every_record_arrives_in_rabbitmq() {
    let Some(broker) = RabbitMqServer::start().await else { return };
    every_record_arrives(broker).await;
}

#[tokio::test]
async fn every_record_arrives_in_kafka() {
    let Some(broker) = KafkaMock::start().await else { return };
    every_record_arrives(broker).await;
}
