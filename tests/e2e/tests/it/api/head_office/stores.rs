//! Paused, closed and unknown stores.

use std::time::Duration;

use holdfast_api::time::rfc3339;
use holdfast_model::UtcMillis;
use serde_json::json;

use super::{Chain, column};
use crate::security::authorization::key;

#[tokio::test]
async fn a_paused_store_gets_no_orders_and_those_of_a_closed_one_move_or_are_listed() {
    let mut chain = Chain::start().await;
    let (small, _) = chain.paid_order(2).await;
    let (large, store) = chain.paid_order(7).await;
    assert_eq!(store, "East");

    chain.put("/stores/East", json!({"name": "Eastgate", "tradingState": "PAUSED"})).await;
    assert_eq!(chain.paid_order(1).await.1, "West");
    let cart = json!({"lines": [{"storeId": "East", "itemId": "mug", "qty": 1}]});
    let refused = chain.node.post("/holds", cart).await.expect_problem(409, "insufficient_stock");
    assert_eq!(refused.body["cause"], "STORE_PAUSED");
    chain.post("/inventory/West/items/mug/sale", json!({"qty": 5})).await;

    chain.put("/stores/East", json!({"tradingState": "CLOSED"})).await;
    let open = chain.get("/stores/East/open-orders").await;
    assert_eq!(column(&open["orders"], "reason"), json!(["AWAITING_REROUTE", "NO_STOCK"]));
    chain.post(&format!("{small}/reroute"), json!({})).await;
    chain.assert_has("/inventory/West/items/mug", json!({"reserved": 3})).await;
    let stays = chain
        .node
        .post(&format!("{large}/reroute"), json!({}))
        .await
        .expect_problem(409, "insufficient_stock");
    assert_eq!(stays.body["cause"], "STORE_CLOSED");

    let codes = column(&chain.get("/movements?storeId=East").await["movements"], "reasonCode");
    let codes = codes.as_array().unwrap().iter().filter_map(|code| code.as_str());
    let announced = Vec::from_iter(codes.filter(|code| code.starts_with("STORE_")));
    assert_eq!(announced, ["STORE_PAUSED", "STORE_CLOSED"]);
    assert_eq!(chain.cluster.nodes[0].stop().await, 0);
    chain.cluster.start_node(0);
    chain.node = chain.cluster.leader_http().await;
    chain.assert_has("/stores/East", json!({"name": "Eastgate", "tradingState": "CLOSED"})).await;
    assert_eq!(column(&chain.get("/inventory").await["stores"], "tradingState")[0], "CLOSED");
    chain.cluster.audit().await;
}

#[tokio::test]
async fn a_pause_ends_without_a_request_and_an_unknown_store_can_be_refused() {
    let chain = Chain::start().await;
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
    let until = rfc3339(UtcMillis(i64::try_from(now.as_millis()).unwrap() + 1500));
    chain.put("/stores/West", json!({"tradingState": "PAUSED", "pausedUntil": until})).await;
    let reopened = async {
        while chain.get("/stores/West").await["tradingState"] != "OPEN" {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), reopened).await.expect("the pause ends");

    let phone = chain.node.with_key(Some(&key(&chain.node, "phone", &["floor"], Some(&["East"])).await));
    let directory = phone.get("/store-directory").await.expect(200).body;
    assert_eq!(column(&directory["stores"], "storeId"), json!(["East", "West"]));

    chain.put("/config", json!({"requireKnownStores": true})).await;
    let astray =
        json!({"itemId": "mug", "fromStoreId": "East", "toStoreId": "west", "qty": 1, "occurredAt": until});
    let refused = phone.post("/transfers", astray).await.expect_problem(404, "unknown_item");
    assert_eq!(refused.body["cause"], "UNKNOWN_STORE");
    assert_eq!(column(&chain.get("/inventory").await["stores"], "storeId"), json!(["East", "West"]));
}
