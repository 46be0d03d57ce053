//! Records the directory of a sync service that was killed with undelivered order events, together with its cluster.

use std::path::Path;

use holdfast_kit::{ADMIN_KEY, Behaviour, Http, Receiver, eventually};
use serde_json::json;

use super::history::History;
use super::recording::Recording;
use super::webhooks::{SECRET, URL, start_sync};

/// One subscription is for a store, and one for the whole chain.
const SUBSCRIBED: [&str; 2] = ["S1", "*"];

/// The ledger keeps the events of the delivered order, so a service that has lost its position sends them again.
pub(super) async fn record(bin: &Path, out: &Path) {
    let mut recording = Recording::start(bin).await;
    let node = recording.node.clone();
    History::new(node.clone()).widen_windows().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 10})).await.expect(201);
    let receiver = Receiver::start().await;
    receiver.add_secret(SECRET);
    let mut sync = start_sync(&recording, &receiver, "1000").await;
    let http = sync.http().with_key(Some(ADMIN_KEY));
    for store in SUBSCRIBED {
        let body = json!({"storeId": store, "url": URL, "secret": SECRET, "orderEvents": true});
        http.post("/subscriptions", body).await.expect(201);
    }
    wait_for_payment(&receiver, 0, &buy(&node).await).await;
    assert_eq!(sync.stop().await, 0);

    receiver.behave(Behaviour::Reject(503));
    sync.run();
    sync.ready().await;
    let pending = buy(&node).await;
    let seq = node.get("/cluster").await.expect(200).body["appliedSeq"].clone();
    eventually("the view catches up", || async {
        (http.get("/state/S1").await.body["seq"] == seq).then_some(())
    })
    .await;
    sync.kill().await;
    recording.keep(&sync.dir, "sync");
    let model_version = node.get("/cluster").await.body["modelVersion"].clone();
    recording.kill_and_keep_node().await;

    recording.restart_node().await;
    let earlier = receiver.received().len();
    receiver.behave(Behaviour::Accept);
    sync.run();
    wait_for_payment(&receiver, earlier, &pending).await;
    let messages = receiver.received().split_off(earlier);
    let repeated = messages.iter().find(|message| !message.text.contains(&pending));
    assert!(repeated.is_none(), "the release has sent a delivered order again: {repeated:?}");
    let messages = Vec::from_iter(
        messages.iter().map(|it| json!({"id": it.id, "type": it.body["type"], "data": it.body["data"]})),
    );
    let expected = json!({"modelVersion": model_version, "secret": SECRET, "messages": messages});
    recording.write(&out.join("order-webhooks"), &["node", "sync"], expected);
}

/// Places and pays an order, and returns its id.
async fn buy(node: &Http) -> String {
    let order = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}], "fulfillment": "DEFERRED"});
    let placed = node.post("/orders", order).await.expect(201).body;
    let id = placed["orderId"].as_str().expect("an id");
    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 1000, "currency": "EUR"});
    node.post(&format!("/orders/{id}/payment"), payment).await.expect(200);
    id.to_owned()
}

/// Waits until both subscriptions have had the payment of `order`, in a message after the first `earlier` ones.
async fn wait_for_payment(receiver: &Receiver, earlier: usize, order: &str) {
    eventually("both subscriptions have had the payment", || async {
        let messages = receiver.received().split_off(earlier);
        let paid = messages.iter().filter(|it| it.text.contains(order) && it.text.contains("ORDER_PAID"));
        SUBSCRIBED
            .iter()
            .all(|store| paid.clone().any(|it| it.body["data"]["storeId"] == *store))
            .then_some(())
    })
    .await;
}
