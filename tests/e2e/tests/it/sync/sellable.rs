//! Every consumer of movements gets the row's `sellable` after each one.

use holdfast_kit::scenario::backup::holdfast;
use holdfast_kit::scenario::requests::{create, put, row};
use holdfast_kit::{Cluster, Receiver, Stream, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

fn sellable(movements: &[Value]) -> Vec<Value> {
    movements.iter().map(|movement| movement["sellable"].clone()).collect()
}

#[tokio::test]
async fn a_movement_has_the_sellable_quantity_that_a_read_of_its_row_gives() {
    let cluster = Cluster::start(1).await;
    let (node, address) = (cluster.http(0), cluster.nodes[0].http_address.as_str());
    put(&node, "/catalog/A", json!({})).await.expect(200);
    create(&node, "S1", "A", 10).await;
    let sync = Sync::start(&cluster, &[]).await;
    let (receiver, secret) = (Receiver::start().await, Receiver::secret());
    receiver.add_secret(&secret);
    sync.http()
        .post("/stores/S1/subscriptions", json!({"url": receiver.url(), "secret": secret}))
        .await
        .expect(201);
    eventually("the reset has arrived", || async { receiver.received().pop() }).await;
    let live = Stream::open(address, "/feed?storeId=S1").await;

    let mut expected = Vec::new();
    for (method, path, body, units) in [
        (Method::PUT, "/inventory/S1/items/A/policy", json!({"safetyStock": 3}), 7),
        (Method::POST, "/inventory/S1/items/A/adjust", json!({"delta": -8, "reason": "lost"}), -1),
        (Method::PUT, "/inventory/S1/items/A/policy", json!({"safetyStock": 3, "backorderLimit": 5}), 4),
        (Method::PUT, "/catalog/A/stop-sale", json!({"reason": "recall"}), 0),
        (Method::POST, "/inventory/S1/items/A/adjust", json!({"delta": 1, "reason": "found"}), 0),
        (Method::DELETE, "/catalog/A/stop-sale", json!({}), 5),
        (Method::POST, "/inventory/S1/items/A/retire", json!({}), 0),
        (Method::POST, "/inventory/S1/items/A/reactivate", json!({}), 5),
    ] {
        node.send(method, path, &[], Some(body)).await.expect(200);
        assert_eq!(row(&node, "S1", "A").await["sellable"], units, "{path}");
        expected.push(json!(units));
    }

    let count = expected.len();
    for mut feed in [live, Stream::open(address, "/feed?after=1").await] {
        let lines = feed.records(count).await;
        assert_eq!(Vec::from_iter(lines.iter().map(|line| line["record"]["sellable"].clone())), expected);
    }
    let page = node.get("/movements?after=1").await.expect(200).body;
    assert_eq!(sellable(page["movements"].as_array().unwrap()), expected);
    let history = node.get(&format!("/inventory/S1/items/A/movements?limit={count}")).await.expect(200).body;
    assert!(sellable(history["movements"].as_array().unwrap()).iter().rev().eq(&expected));
    let pushed = eventually("the movements are delivered", || async {
        let messages = receiver.received().into_iter();
        let movements = messages.filter_map(|message| message.body["data"]["movements"].as_array().cloned());
        Some(Vec::from_iter(movements.flatten())).filter(|movements| movements.len() == count)
    })
    .await;
    assert_eq!(sellable(&pushed), expected);

    let (_, listed) = holdfast(&[address], &["-o", "json", "movements", "--after", "1"]).await;
    assert_eq!(serde_json::from_str::<Value>(&listed).unwrap(), page["movements"]);
    let (_, watched) = holdfast(&[address], &["-o", "json", "watch", "--after", "1", "--count", "1"]).await;
    let line: Value = serde_json::from_str(watched.lines().last().unwrap()).unwrap();
    assert_eq!(line["record"], page["movements"][0]);
}
