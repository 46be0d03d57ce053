//! Tests filtering the sync service's webhooks and store feeds by stock signal, such as a row falling to its low-stock threshold.

use holdfast_kit::{Cluster, Http, Receiver, Stream, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

const SUBSCRIPTIONS: &str = "/stores/S1/subscriptions";

/// Starts one node that has 10 units of item A in store S1, with a low-stock level of 3.
async fn stocked_cluster() -> (Cluster, Http) {
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 10})).await.expect(201);
    node.send(Method::PUT, "/inventory/S1/items/A/policy", &[], Some(json!({"lowStockAt": 3})))
        .await
        .expect(200);
    (cluster, node)
}

async fn adjust(node: &Http, delta: i64) -> u64 {
    let adjusted =
        node.post("/inventory/S1/items/A/adjust", json!({"delta": delta, "reason": "LOW_STOCK"})).await;
    adjusted.expect(200).body["lastSeq"].as_u64().unwrap()
}

/// Waits until the delivery position of the store's only subscription has reached `seq`, and returns the subscription.
async fn wait_for_position(sync: &Http, seq: u64) -> Value {
    eventually("the subscription has advanced", || async {
        let listed = sync.get(SUBSCRIPTIONS).await.body["subscriptions"][0].clone();
        (listed["deliveredSeq"].as_u64()? >= seq).then_some(listed)
    })
    .await
}

async fn open_feed(sync: &Sync, query: &str) -> Stream {
    let path = format!("/stores/S1/feed?{query}");
    Stream::try_open_with(&sync.address, &path, &[("accept", "text/event-stream")]).await.expect("a stream")
}

/// The name, id and data of the next server-sent event.
async fn next_event(stream: &mut Stream) -> (String, String, Value) {
    let (mut name, mut id, mut data) = (String::new(), String::new(), Value::Null);
    let reading = async {
        loop {
            let line = stream.line().await.expect("the stream continues");
            match line.split_once(':').map(|(field, value)| (field, value.trim())) {
                Some(("event", value)) => name = value.to_owned(),
                Some(("id", value)) => id = value.to_owned(),
                Some(("data", value)) => data = serde_json::from_str(value).unwrap(),
                None if !name.is_empty() => return,
                _ => {}
            }
        }
    };
    tokio::time::timeout(holdfast_kit::WAIT_LIMIT, reading).await.expect("an event arrives");
    (name, id, data)
}

/// Reads the next stock change from the stream, and returns its sequence number and its signals, such as low stock.
async fn next_movement(stream: &mut Stream) -> Value {
    loop {
        let (name, _, data) = next_event(stream).await;
        if name != "bookmark" {
            assert_eq!(name, "movement");
            return json!([data["seq"], data["signals"]]);
        }
    }
}

#[tokio::test]
async fn a_filtered_subscription_gets_only_its_signals_and_sees_no_gap() {
    let (cluster, node) = stocked_cluster().await;
    let mut sync = Sync::start(&cluster, &["--webhook-batch", "2"]).await;
    let (http, receiver, secret) = (sync.http(), Receiver::start().await, Receiver::secret());
    receiver.add_secret(&secret);
    let signals = json!(["LOW_STOCK", "BACK_IN_STOCK"]);
    let request = json!({"url": receiver.url(), "secret": secret, "signals": signals});
    assert_eq!(http.post(SUBSCRIPTIONS, request).await.expect(201).body["signals"], signals);
    wait_for_position(&http, 1).await;

    adjust(&node, -1).await;
    let low = adjust(&node, -6).await;
    adjust(&node, -1).await;
    let out = adjust(&node, -2).await;
    assert_eq!(wait_for_position(&http, out).await["signals"], signals);
    assert_eq!(sync.stop().await, 0);
    let back = adjust(&node, 1).await;
    let last = adjust(&node, 1).await;
    sync.run();
    wait_for_position(&http, last).await;

    let messages: Vec<Value> =
        receiver.received().into_iter().map(|message| message.body["data"].clone()).collect();
    assert_eq!((&messages[0]["reason"], &messages[0]["rows"][0]["lowStockAt"]), (&json!("START"), &json!(3)));
    let mut delivered = Vec::new();
    for pair in messages.windows(2) {
        assert_eq!(pair[1]["after"], pair[0]["cursor"], "{messages:?}");
        let movements = pair[1]["movements"].as_array().unwrap();
        delivered.extend(movements.iter().map(|movement| json!([movement["seq"], movement["signals"]])));
    }
    assert_eq!(delivered, [json!([low, ["LOW_STOCK"]]), json!([back, ["BACK_IN_STOCK"]])]);
}

#[tokio::test]
async fn rotating_the_secret_needs_the_same_signals_and_keeps_them() {
    let (cluster, node) = stocked_cluster().await;
    let sync = Sync::start(&cluster, &[]).await;
    let (http, receiver, secret) = (sync.http(), Receiver::start().await, Receiver::secret());
    receiver.add_secret(&secret);
    let unknown = json!({"url": receiver.url(), "signals": ["SOLD"]});
    assert!(
        http.post(SUBSCRIPTIONS, unknown).await.expect_problem(400, "malformed").text.contains("LOW_STOCK")
    );
    let request = json!({"url": receiver.url(), "secret": secret, "signals": ["OUT_OF_STOCK", "LOW_STOCK"]});
    let id = http.post(SUBSCRIPTIONS, request).await.expect(201).body["subscriptionId"].clone();
    wait_for_position(&http, 1).await;

    let rotation = |signals: Value| json!({"url": receiver.url(), "subscriptionId": id, "signals": signals});
    for other in [json!([]), json!(["LOW_STOCK"])] {
        http.post(SUBSCRIPTIONS, rotation(other)).await.expect_problem(409, "subscription_exists");
    }
    http.post(SUBSCRIPTIONS, rotation(json!(["LOW_STOCK", "OUT_OF_STOCK"]))).await.expect(200);
    eventually("a message has both signatures", || async {
        adjust(&node, -8).await;
        wait_for_position(&http, adjust(&node, 8).await).await;
        (receiver.received().last()?.signatures == 2).then_some(())
    })
    .await;
    for message in &receiver.received()[1..] {
        for movement in message.body["data"]["movements"].as_array().unwrap() {
            assert_eq!(movement["signals"], json!(["LOW_STOCK"]));
        }
    }
}

#[tokio::test]
async fn a_filtered_stream_skips_a_backlog_and_sends_a_bookmark() {
    let (cluster, node) = stocked_cluster().await;
    let sync = Sync::start(&cluster, &[]).await;
    sync.http().get("/stores/S1/feed?signal=SOLD").await.expect_problem(400, "malformed");
    let mut live = open_feed(&sync, "signal=OUT_OF_STOCK").await;
    let (name, start, _) = next_event(&mut live).await;
    assert_eq!(name, "reset");
    // These 240 stock changes are more than the sync service reads in one batch for a stream.
    for delta in [1, -1].repeat(120) {
        adjust(&node, delta).await;
    }
    let low = adjust(&node, -7).await;
    let out = adjust(&node, -3).await;
    let restocked = adjust(&node, 9).await;
    let last = adjust(&node, 1).await;
    assert_eq!(next_movement(&mut live).await, json!([out, ["OUT_OF_STOCK"]]));
    loop {
        let (name, id, data) = next_event(&mut live).await;
        assert_eq!((name.as_str(), &data), ("bookmark", &json!({"cursor": id})));
        if id.ends_with(&format!(".{last}")) {
            break;
        }
    }

    let query = format!("after={start}&signal=LOW_STOCK,BACK_IN_STOCK&signal=LOW_STOCK_CLEARED");
    let mut resumed = open_feed(&sync, &query).await;
    let (name, _, movement) = next_event(&mut resumed).await;
    assert_eq!((name.as_str(), &movement["seq"]), ("movement", &json!(low)));
    assert_eq!(next_movement(&mut resumed).await, json!([restocked, ["BACK_IN_STOCK", "LOW_STOCK_CLEARED"]]));
}
