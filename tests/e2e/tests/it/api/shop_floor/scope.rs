//! A request with a store-scoped key races with an administrator's request that moves the same order or cart to another store.

use holdfast_kit::Cluster;
use reqwest::Method;
use serde_json::json;

use super::{Shop, lines, text};
use crate::security::authorization::key;

const RACES: usize = 150;

#[tokio::test]
async fn a_store_scoped_key_never_changes_another_stores_stock_when_its_order_moves() {
    let mut shop = Shop::stocked(Cluster::start_with_auth(1, &[]).await, 1, 1000).await;
    let staff = shop.node.with_key(Some(&key(&shop.node, "staff", &["sell", "stock"], Some(&["S1"])).await));
    for race in 0..RACES {
        let (record, action, body) = if race % 3 == 0 {
            let cart = shop.post("/holds", json!({"lines": lines("S1", 1)})).await;
            (format!("/holds/{}", text(&cart["holdId"])), "confirm", json!({}))
        } else if race % 3 == 1 {
            (format!("/orders/{}", shop.paid_order(1).await), "fulfillments", json!({"fulfillmentId": "f1"}))
        } else {
            (format!("/orders/{}", shop.paid_order(1).await), "cancel", json!({}))
        };
        let (move_path, action_path) = (format!("{record}/lines"), format!("{record}/{action}"));
        let moved = shop.node.send(Method::PUT, &move_path, &[], Some(json!({"lines": lines("S2", 1)})));
        let (moved, acted) = tokio::join!(moved, staff.post(&action_path, body));
        assert!(
            matches!((moved.status, acted.status), (200, 403) | (409, 200)),
            "{} {}",
            moved.body,
            acted.body
        );
    }
    let of_s2 = shop.get("/movements?storeId=S2&limit=1000").await;
    assert!(
        of_s2["movements"].as_array().unwrap().iter().all(|movement| movement["actor"] != "staff"),
        "{of_s2}"
    );
    assert_eq!(shop.row("S2", ["onHand"]).await, [1000]);
    shop.cluster.audit().await;
}

#[tokio::test]
async fn a_fulfillment_precondition_fails_if_the_order_has_moved_or_shrunk() {
    let shop = Shop::start(1, 5).await;
    let order = format!("/orders/{}", shop.paid_order(2).await);
    let (old_hold_id, fulfil) = (shop.get(&order).await["holdId"].take(), format!("{order}/fulfillments"));
    shop.node
        .send(Method::PUT, &format!("{order}/lines"), &[], Some(json!({"lines": lines("S2", 2)})))
        .await
        .expect(200);

    for condition in [
        json!({"fulfillmentId": "f1", "ifHoldId": old_hold_id}),
        json!({"fulfillmentId": "f1", "ifOpenQty": 3}),
    ] {
        shop.node.post(&fulfil, condition).await.expect_problem(409, "record_changed");
    }
    shop.post(&fulfil, json!({"fulfillmentId": "f1", "ifOpenQty": 2})).await;
}
