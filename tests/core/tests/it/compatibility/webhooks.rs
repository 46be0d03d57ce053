//! This build's sync service delivers the webhook messages that a released one has left undelivered.

use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::view_rebuilds;
use holdfast_kit::scenario::upgrade::{fixture_dir, start};
use holdfast_kit::{ADMIN_KEY, Receiver, Sync, eventually};
use serde_json::{Value, json};

#[tokio::test]
async fn a_sync_service_upgraded_from_4f4417c_delivers_its_outboxes_without_a_reset() {
    let fixture = Fixture::unpack(&fixture_dir("4f4417c").join("webhooks"));
    let text = |name: &str| fixture.expected[name].as_str().unwrap();
    let (cluster, _node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    let receiver = Receiver::start().await;
    receiver.add_secret(text("secret"));
    // The recorded subscriptions have a fixed URL, so the receiver acts as the proxy.
    let (key, proxy) = (fixture.dir().join("admin-key"), receiver.url().replace("/hook", ""));
    let mut sync =
        Sync::prepare(&cluster, &["--api-key-file", key.to_str().unwrap(), "--webhook-proxy", &proxy]);
    std::fs::rename(fixture.dir().join("sync"), &sync.dir).unwrap();
    sync.run();
    sync.ready().await;
    let http = sync.http().with_key(Some(ADMIN_KEY));
    http.post(&format!("/dlq/{}/replay", text("deadLetterId")), json!({})).await.expect(200);

    let recorded = fixture.expected["messages"].as_array().unwrap();
    let delivered = eventually("the backlog is delivered", || async {
        let received = receiver.received();
        let message = |id: &str, body: &Value| json!({"id": id, "type": body["type"], "data": body["data"]});
        let messages = Vec::from_iter(received.iter().map(|it| message(&it.id, &it.body)));
        assert!(
            messages.iter().all(|it| it["type"] == recorded[0]["type"]),
            "a store got a reset: {messages:?}"
        );
        (movement_count(&messages) >= movement_count(recorded)).then_some(messages)
    })
    .await;
    assert_contains("the deliveries", &by_store(recorded), &by_store(&delivered));
    let disabled = http.get("/stores/DISABLED/subscriptions").await.expect(200);
    assert_eq!(disabled.body["subscriptions"][0]["disabled"], true);
    assert_eq!(view_rebuilds(&http).await, 0, "the view was rebuilt");
}

fn movements(message: &Value) -> &[Value] {
    message["data"]["movements"].as_array().unwrap()
}

fn movement_count(messages: &[Value]) -> usize {
    messages.iter().map(|message| movements(message).len()).sum()
}

/// Each store's movements, and the cursor that they follow. A later build may divide them into messages differently.
fn by_store(messages: &[Value]) -> Value {
    let mut stores = json!({});
    for message in messages {
        let store = &mut stores[message["data"]["storeId"].as_str().unwrap()];
        if store.is_null() {
            *store = json!({"after": message["data"]["after"], "movements": []});
        }
        store["movements"].as_array_mut().unwrap().extend_from_slice(movements(message));
        // A message's id derives from its range, so only that of a single movement is sure to stay.
        if movements(message).len() == 1 {
            store["id"] = message["id"].clone();
        }
    }
    stores
}
