//! Sinks with real brokers: whatever is killed, every record arrives, those of one row or order in their order.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use holdfast_e2e::{
    Broker, Cluster, Http, KafkaMock, NatsServer, Published, RabbitMqServer, Sync, eventually,
};
use reqwest::Method;
use serde_json::{Value, json};

/// Rows that are sold from; one id has dots, which mean something to brokers.
const ROWS: [(&str, &str); 4] = [("S1", "A"), ("S1", "B.1..x"), ("S2", "A"), ("S2", "C")];

/// The first sale takes a row down to this level.
const LOW_STOCK_AT: u64 = 999_999;

/// How often broker and service are killed.
const KILLS: u32 = 2;

/// Changes rows and places orders until it is told to stop.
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

/// The ledger, from its start.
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

/// A number of the service, whatever its labels.
async fn number(sync: &Sync, name: &str) -> Option<u64> {
    let text = sync.http().get("/metrics").await.text;
    text.lines().find(|line| line.starts_with(name))?.rsplit_once(' ')?.1.parse().ok()
}

/// Waits until the sink has taken something from the service as it runs now.
async fn takes(sync: &Sync) {
    let taken =
        || async { number(sync, "holdfast_sync_sink_records_total").await.filter(|&taken| taken > 0) };
    eventually("the sink takes records", taken).await;
}

/// What a record is about.
fn about(record: &Value) -> Vec<&Value> {
    match &record["orderId"] {
        order if record["itemId"].is_null() => vec![order],
        _ => vec![&record["storeId"], &record["itemId"]],
    }
}

/// The records of each row and order without doubles: whoever reads them passes over what is not newer than what it has.
fn read(published: &[Published]) -> BTreeMap<String, Vec<&Value>> {
    let mut read: BTreeMap<String, Vec<&Value>> = BTreeMap::new();
    for (key, record) in published {
        let of_key = read.entry(key.clone()).or_default();
        if of_key.last().is_none_or(|last| last["seq"].as_u64() < record["seq"].as_u64()) {
            of_key.push(record);
        }
    }
    read
}

async fn every_record_arrives(mut broker: impl Broker) {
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
        takes(&sync).await;
        sync.kill().await;
        sync.run();
        takes(&sync).await;
        broker.crash().await;
    }
    is_over.store(true, Ordering::Relaxed);
    selling.await.expect("everything was sold");

    let ledger = ledger(&leader).await;
    let last = ledger.last().expect("records")["seq"].as_u64();
    eventually("the sink has everything", || async {
        let (seq, lag) =
            (number(&sync, "holdfast_sync_seq").await, number(&sync, "holdfast_sync_sink_lag").await);
        (seq == last && lag == Some(0)).then_some(())
    })
    .await;
    let published = broker.published().await;
    let signalled = published.iter().find(|(_, record)| record["signals"] == json!(["LOW_STOCK"]));
    assert_eq!(signalled.expect("a record has the signal").1["lowStockAt"], LOW_STOCK_AT);
    let mut expected: BTreeMap<String, Vec<&Value>> = BTreeMap::new();
    for record in &ledger {
        expected.entry(format!("{:?}", about(record))).or_default().push(record);
    }
    let read = read(&published);
    let found: BTreeMap<String, Vec<&Value>> =
        read.into_values().map(|records| (format!("{:?}", about(records[0])), records)).collect();
    assert_eq!(found.keys().collect::<Vec<_>>(), expected.keys().collect::<Vec<_>>());
    for (about, records) in &expected {
        assert_eq!(&found[about], records, "{about}");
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
