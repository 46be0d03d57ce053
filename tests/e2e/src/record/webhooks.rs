//! Records the directory of a sync service that was killed with undelivered webhook messages, together with its cluster.

use std::path::Path;

use holdfast_kit::{ADMIN_KEY, Behaviour, Http, Receiver, Sync, eventually};
use serde_json::json;

use super::history::History;
use super::recording::Recording;

/// A subscription's URL never changes, and each test needs a receiver of its own. The receiver is therefore the service's proxy, and
/// nothing connects to this address.
pub(super) const URL: &str = "http://127.0.0.9:8090/hook";
pub(super) const SECRET: &str = "whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQx";
/// More than the 128 movements that an outbox seals into a block.
const BACKLOG: usize = 140;
/// The movements that follow the last clean stop, and so are only in the view's journal.
const JOURNALLED: usize = 5;
const OPENING: u64 = 1000;

pub(super) async fn record(bin: &Path, out: &Path) {
    let mut recording = Recording::start(bin).await;
    let node = recording.node.clone();
    History::new(node.clone()).widen_windows().await;
    for store in ["ALL", "SIGNALS", "DISABLED", "GIVEN-UP"] {
        node.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": OPENING}))
            .await
            .expect(201);
    }
    let receiver = Receiver::start().await;
    receiver.add_secret(SECRET);
    let letter = fail_for_good(&recording, &receiver).await;

    let mut sync = start_sync(&recording, &receiver, "1000").await;
    let last_seq = fall_behind(&mut sync, &node, &receiver).await;
    sync.kill().await;
    recording.keep(&sync.dir, "sync");
    let model_version = node.get("/cluster").await.body["modelVersion"].clone();
    recording.kill_and_keep_node().await;

    recording.restart_node().await;
    let earlier = receiver.received().len();
    receiver.behave(Behaviour::Accept);
    sync.run();
    sync.ready().await;
    let http = sync.http().with_key(Some(ADMIN_KEY));
    http.post(&format!("/dlq/{letter}/replay"), json!({})).await.expect(200);
    let messages = eventually("the backlog is delivered", || async {
        let mut messages = receiver.received().split_off(earlier);
        messages.sort_by_key(|message| message.body["data"]["storeId"].to_string());
        let has = |store: &str, text: &str| {
            messages.iter().any(|it| it.body["data"]["storeId"] == store && it.text.contains(text))
        };
        let is_complete =
            has("ALL", &format!("\"seq\":{last_seq}")) && has("SIGNALS", "") && has("GIVEN-UP", "");
        is_complete.then_some(messages)
    })
    .await;
    let messages = Vec::from_iter(
        messages.iter().map(|it| json!({"id": it.id, "type": it.body["type"], "data": it.body["data"]})),
    );
    let expected = json!({"modelVersion": model_version, "secret": SECRET,
        "deadLetterId": letter, "messages": messages});
    recording.write(&out.join("webhooks"), &["node", "sync"], expected);
}

/// Lets a service disable one subscription and give up on a message of another. It stores both in the cluster, as dead letters.
/// Returns the id of the message's letter.
async fn fail_for_good(recording: &Recording<'_>, receiver: &Receiver) -> String {
    let mut sync = start_sync(recording, receiver, "1").await;
    let (node, http) = (&recording.node, sync.http().with_key(Some(ADMIN_KEY)));
    receiver.behave(Behaviour::Reject(410));
    subscribe(&http, "DISABLED", &[]).await;
    dead_letter(node, "DISABLED").await;

    receiver.behave(Behaviour::Accept);
    subscribe(&http, "GIVEN-UP", &[]).await;
    wait_for_position(&http, "GIVEN-UP", 1).await;
    receiver.behave(Behaviour::Reject(503));
    sell(node, "GIVEN-UP", &[1]).await;
    let letter = dead_letter(node, "GIVEN-UP").await;
    assert_eq!(sync.stop().await, 0);
    receiver.behave(Behaviour::Accept);
    letter
}

/// Fills the outboxes of two subscriptions that have had deliveries, and returns the last sequence number.
async fn fall_behind(sync: &mut Sync, node: &Http, receiver: &Receiver) -> u64 {
    let http = sync.http().with_key(Some(ADMIN_KEY));
    // The first store's sale is delivered, and the filter skips that of the second.
    for (store, signals) in [("ALL", &[][..]), ("SIGNALS", &["OUT_OF_STOCK"])] {
        subscribe(&http, store, signals).await;
        wait_for_position(&http, store, 1).await;
        wait_for_position(&http, store, sell(node, store, &[1]).await).await;
    }

    receiver.behave(Behaviour::Reject(503));
    sell(node, "SIGNALS", &[OPENING - 1]).await;
    let stored = sell(node, "ALL", &[1; BACKLOG]).await;
    wait_for_view(&http, stored).await;
    assert_eq!(sync.stop().await, 0);
    sync.run();
    let last_seq = sell(node, "ALL", &[2; JOURNALLED]).await;
    wait_for_view(&http, last_seq).await;
    // The outboxes now have the only copy of the backlog.
    node.post("/ledger/trim", json!({"before": stored})).await.expect(200);
    last_seq
}

pub(super) async fn start_sync(recording: &Recording<'_>, receiver: &Receiver, attempts: &str) -> Sync {
    let [key, logs] = ["admin-key", "logs"].map(|name| recording.dir().join(name).display().to_string());
    let proxy = receiver.url().replace("/hook", "");
    let flags = [
        "--api-key-file",
        &key,
        "--log-dir",
        &logs,
        "--webhook-proxy",
        &proxy,
        "--webhook-attempts",
        attempts,
    ];
    let mut sync = Sync::prepare(&recording.cluster, &flags);
    sync.run_from(recording.bin);
    sync.run();
    sync.ready().await;
    sync
}

async fn subscribe(sync: &Http, store: &str, signals: &[&str]) {
    let body = json!({"url": URL, "secret": SECRET, "signals": signals});
    sync.post(&format!("/stores/{store}/subscriptions"), body).await.expect(201);
}

/// Books one sale for each quantity, and returns the last sequence number.
async fn sell(node: &Http, store: &str, quantities: &[u64]) -> u64 {
    let sale = |qty| json!({"op": "sale", "storeId": store, "itemId": "A", "qty": qty});
    node.post("/batch", json!({"commands": Vec::from_iter(quantities.iter().map(sale))})).await.expect(200);
    node.get("/cluster").await.expect(200).body["appliedSeq"].as_u64().expect("a number")
}

async fn wait_for_position(sync: &Http, store: &str, seq: u64) {
    eventually("the subscription has had its messages", || async {
        let page = sync.get(&format!("/stores/{store}/subscriptions")).await.body;
        (page["subscriptions"][0]["deliveredSeq"].as_u64() >= Some(seq)).then_some(())
    })
    .await;
}

async fn wait_for_view(sync: &Http, seq: u64) {
    eventually("the view catches up", || async {
        (sync.get("/state/ALL").await.body["seq"] == seq).then_some(())
    })
    .await;
}

/// Waits for a dead letter of the store, and returns its id.
async fn dead_letter(node: &Http, store: &str) -> String {
    eventually("the store has a dead letter", || async {
        let page = node.get(&format!("/dead-letters?storeId={store}")).await.body;
        page["deadLetters"][0]["deadLetterId"].as_str().map(str::to_owned)
    })
    .await
}
