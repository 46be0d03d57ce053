//! What a silent store changes in availability, sourcing, holds and orders.

use holdfast_kit::{Cluster, Http, OrderService, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

use super::{LONG_SECONDS, current, heartbeat, overdue, stock};

/// Starts a cluster whose group `north` is S1 and then S2, each with 5 units of A.
async fn two_stores() -> (Cluster, Http) {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    stock(&http, &["S1", "S2"]).await;
    http.send(Method::PUT, "/groups/north", &[], Some(json!({"storeIds": ["S1", "S2"]}))).await.expect(200);
    (cluster, http)
}

fn lines(store: &str) -> Value {
    json!([{"storeId": store, "itemId": "A", "qty": 1}])
}

fn path_of(collection: &str, id: &Value) -> String {
    format!("/{collection}/{}", id.as_str().expect("the record has an id"))
}

#[tokio::test]
async fn availability_marks_a_silent_store_and_live_only_leaves_out_its_stock() {
    let (cluster, node) = two_stores().await;
    let sync = Sync::start(&cluster, &[]).await;
    let expect = async |live_only: bool, total: u64, first: Value| {
        let query = json!({"itemIds": ["A"], "groupId": "north", "liveOnly": live_only});
        let second = json!({"storeId": "S2", "sellable": 5, "onHand": 5});
        let items = json!([{"itemId": "A", "total": total, "stores": [first, second]}]);
        assert_eq!(node.post("/availability", query.clone()).await.expect(200).body["items"], items);
        eventually(&format!("the sync service responds with {items}"), || async {
            (sync.http().post("/availability", query.clone()).await.body["items"] == items).then_some(())
        })
        .await;
    };
    heartbeat(&node, "S1", overdue()).await;
    expect(false, 10, json!({"storeId": "S1", "sellable": 5, "onHand": 5, "silent": true})).await;
    expect(true, 5, json!({"storeId": "S1", "sellable": 0, "onHand": 5, "silent": true})).await;
    heartbeat(&node, "S1", current(LONG_SECONDS)).await;
    expect(true, 10, json!({"storeId": "S1", "sellable": 5, "onHand": 5})).await;
}

#[tokio::test]
async fn sourcing_uses_a_silent_store_last_and_with_live_only_not_at_all() {
    let (mut cluster, http) = two_stores().await;
    let request = |qty: u64, live_only: bool| {
        let line = json!({"groupId": "north", "itemId": "A", "qty": qty, "allowSplit": true});
        json!({"lines": [line], "liveOnly": live_only})
    };
    // Returns the units that a hold gets from each store, and releases them.
    let sourced = async |qty: u64, live_only: bool| {
        let hold = http.post("/holds", request(qty, live_only)).await.expect(201).body;
        http.post(&format!("{}/release", path_of("holds", &hold["holdId"])), json!({})).await.expect(200);
        let lines = hold["lines"].as_array().expect("the hold has lines");
        ["S1", "S2"].map(|store| {
            let line = lines.iter().find(|line| line["storeId"] == store);
            line.map_or(0, |line| line["reserved"].as_u64().expect("the line has a quantity"))
        })
    };
    assert_eq!(sourced(2, true).await, [2, 0]);
    heartbeat(&http, "S1", overdue()).await;
    assert_eq!(sourced(2, false).await, [0, 2]);
    assert_eq!(sourced(7, false).await, [2, 5]);
    assert_eq!(sourced(5, true).await, [0, 5]);
    let short = http.post("/holds", request(7, true)).await.expect_problem(409, "insufficient_stock");
    assert_eq!(short.body["lines"][0]["available"], 5);

    let policy = Some(json!({"backorderLimit": 10}));
    http.send(Method::PUT, "/inventory/S2/items/A/policy", &[], policy).await.expect(200);
    assert_eq!(sourced(12, false).await, [5, 7], "a silent store's shelf is used before backorders");
    heartbeat(&http, "S1", current(LONG_SECONDS)).await;
    assert_eq!(sourced(2, true).await, [2, 0]);
    cluster.audit().await;
}

#[tokio::test]
async fn live_only_refuses_a_silent_store_on_every_reserving_route_of_a_node_and_the_order_service() {
    let (mut cluster, node) = two_stores().await;
    let service = OrderService::start(&cluster, &[]).await;
    heartbeat(&node, "S1", overdue()).await;
    let cart = node.post("/holds", json!({"lines": lines("S2"), "liveOnly": true})).await.expect(201).body;
    let order = node.post("/orders", json!({"lines": lines("S2"), "liveOnly": true})).await.expect(201).body;
    let body = json!({"lines": lines("S1"), "liveOnly": true});
    let requests = [
        (Method::POST, "/inventory/S1/items/A/reserve".to_owned(), json!({"qty": 1, "liveOnly": true})),
        (Method::POST, "/holds".to_owned(), body.clone()),
        (Method::POST, "/orders".to_owned(), body.clone()),
        (Method::PUT, format!("{}/lines", path_of("holds", &cart["holdId"])), body.clone()),
        (Method::PUT, format!("{}/lines", path_of("orders", &order["orderId"])), body),
    ];
    for http in [&node, &service.http()] {
        for (method, path, body) in requests.clone() {
            let refused = http.send(method, &path, &[], Some(body)).await.expect_problem(409, "store_silent");
            assert_eq!(refused.body["storeId"], "S1", "{path}");
        }
    }
    let command = json!({"op": "reserve", "lines": lines("S1"), "liveOnly": true});
    let batch = node.post("/batch", json!({"commands": [command]})).await.expect(200).body;
    assert_eq!(batch["outcomes"][0]["body"]["code"], "store_silent");
    assert_eq!(node.get("/inventory/S1/items/A").await.body["reserved"], 0);

    service.http().post("/orders", json!({"lines": lines("S1")})).await.expect(201);
    cluster.audit().await;
}

#[tokio::test]
async fn a_live_only_checkout_is_refused_while_the_store_of_its_cart_is_silent() {
    let (cluster, node) = two_stores().await;
    let service = OrderService::start(&cluster, &[]).await;
    let cart = node.post("/holds", json!({"lines": lines("S1"), "liveOnly": true})).await.expect(201).body;
    heartbeat(&node, "S1", overdue()).await;
    let checkout = json!({"fromHoldId": cart["holdId"], "liveOnly": true});
    for http in [&node, &service.http()] {
        http.post("/orders", checkout.clone()).await.expect_problem(409, "store_silent");
    }
    assert_eq!(node.get(&path_of("holds", &cart["holdId"])).await.body["status"], "HELD");
    heartbeat(&node, "S1", current(LONG_SECONDS)).await;
    service.http().post("/orders", checkout).await.expect(201);
}
