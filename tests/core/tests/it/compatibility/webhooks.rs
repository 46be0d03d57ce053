//! This build's sync service delivers the webhook messages that a released one has left undelivered.

use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::view_rebuilds;
use holdfast_kit::scenario::upgrade::{fixture_dir, start};
use holdfast_kit::{ADMIN_KEY, Cluster, Http, Receiver, Sync, eventually};
use serde_json::{Value, json};

#[tokio::test]
async fn a_sync_service_upgraded_from_4f4417c_delivers_its_outboxes_without_a_reset() {
    deliver_outboxes("4f4417c").await;
}

#[tokio::test]
async fn a_sync_service_upgraded_from_0f35f4f_delivers_its_outboxes_without_a_reset() {
    deliver_outboxes("0f35f4f").await;
}

#[tokio::test]
async fn a_sync_service_upgraded_from_0f35f4f_delivers_only_the_pending_order_events() {
    let fixture = Fixture::unpack(&fixture_dir("0f35f4f").join("order-webhooks"));
    let (cluster, _node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let (sync, receiver) = start_sync(&fixture, &cluster).await;
    check_deliveries(&fixture, &sync.http(), &receiver).await;
}

async fn deliver_outboxes(commit: &str) {
    let fixture = Fixture::unpack(&fixture_dir(commit).join("webhooks"));
    let (cluster, _node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let (sync, receiver) = start_sync(&fixture, &cluster).await;
    let http = sync.http().with_key(Some(ADMIN_KEY));
    let letter = fixture.expected["deadLetterId"].as_str().unwrap();
    http.post(&format!("/dlq/{letter}/replay"), json!({})).await.expect(200);
    check_deliveries(&fixture, &http, &receiver).await;
    let disabled = http.get("/stores/DISABLED/subscriptions").await.expect(200);
    assert_eq!(disabled.body["subscriptions"][0]["disabled"], true);
}

async fn start_sync(fixture: &Fixture, cluster: &Cluster) -> (Sync, Receiver) {
    let receiver = Receiver::start().await;
    receiver.add_secret(fixture.expected["secret"].as_str().unwrap());
    // The recorded subscriptions have a fixed URL, so the receiver acts as the proxy.
    let (key, proxy) = (fixture.dir().join("admin-key"), receiver.url().replace("/hook", ""));
    let mut sync =
        Sync::prepare(cluster, &["--api-key-file", key.to_str().unwrap(), "--webhook-proxy", &proxy]);
    std::fs::rename(fixture.dir().join("sync"), &sync.dir).unwrap();
    sync.run();
    sync.ready().await;
    (sync, receiver)
}

async fn check_deliveries(fixture: &Fixture, sync: &Http, receiver: &Receiver) {
    let recorded = fixture.expected["messages"].as_array().unwrap();
    let delivered = eventually("the backlog is delivered", || async {
        let received = receiver.received();
        let message = |id: &str, body: &Value| json!({"id": id, "type": body["type"], "data": body["data"]});
        let messages = Vec::from_iter(received.iter().map(|it| message(&it.id, &it.body)));
        assert!(
            messages.iter().all(|it| it["type"] == recorded[0]["type"]),
            "a store got a reset: {messages:?}"
        );
        (record_count(&messages) >= record_count(recorded)).then_some(messages)
    })
    .await;
    assert_contains("the deliveries", &by_store(recorded), &by_store(&delivered));
    assert_eq!(view_rebuilds(sync).await, 0, "the view was rebuilt");
}

/// The movements or the order events of a message.
fn records(message: &Value) -> &[Value] {
    let list = if message["type"] == "order.events" { "events" } else { "movements" };
    message["data"][list].as_array().unwrap()
}

fn record_count(messages: &[Value]) -> usize {
    messages.iter().map(|message| records(message).len()).sum()
}

/// Each store's records, and the cursor that they follow. A later build may divide them into messages differently.
fn by_store(messages: &[Value]) -> Value {
    let mut stores = json!({});
    for message in messages {
        let store = &mut stores[message["data"]["storeId"].as_str().unwrap()];
        if store.is_null() {
            *store = json!({"after": message["data"]["after"], "records": []});
        }
        store["records"].as_array_mut().unwrap().extend_from_slice(records(message));
        // A message's id derives from its range, so only that of a single record is sure to stay.
        if records(message).len() == 1 {
            store["id"] = message["id"].clone();
        }
    }
    stores
}
