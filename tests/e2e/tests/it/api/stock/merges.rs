//! Merging items through the API. The model's scripts in `merge/` have the rules.

use holdfast_kit::Cluster;
use holdfast_kit::compat::json::assert_contains;
use reqwest::Method;
use serde_json::json;

#[tokio::test]
async fn one_request_through_a_follower_moves_more_stores_than_fit_one_step() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    let create = |store: u32, item: &str| json!({"op": "createSku", "storeId": format!("S{store}"), "itemId": item, "available": 5});
    let commands = Vec::from_iter((0..1100).map(|store| create(store, "OLD")).chain([create(1099, "NEW")]));
    http.post("/batch", json!({"commands": commands})).await.expect(200);
    http.post("/holds", json!({"lines": [{"storeId": "S1099", "itemId": "OLD", "qty": 3}]}))
        .await
        .expect(201);

    http.post("/catalog/OLD/merge", json!({"into": "NEW"})).await.expect_problem(409, "merge_conflict");
    assert_eq!(http.get("/inventory/S0/items/OLD").await.body["itemId"], "OLD");

    for _ in 0..2 {
        let body = json!({"into": "NEW", "balances": "KEEP"});
        let merged =
            http.send(Method::POST, "/catalog/OLD/merge", &[("idempotency-key", "k")], Some(body)).await;
        assert_eq!(merged.expect(200).body["itemId"], "NEW");
        for (store, available) in [("S0", 5), ("S1099", 2)] {
            let row = http.get(&format!("/inventory/{store}/items/OLD")).await.expect(200).body;
            assert_contains(store, &json!({"itemId": "NEW", "onHand": 5, "available": available}), &row);
        }
    }
    assert_eq!(http.get("/catalog/OLD").await.body["mergedInto"], "NEW");
    cluster.equal_digests().await;
}
