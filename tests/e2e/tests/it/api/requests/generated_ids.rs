//! Large batches whose ids the node generates.

use holdfast_kit::Cluster;
use serde_json::json;

#[tokio::test]
async fn a_large_batch_needs_no_ids() {
    let mut cluster = Cluster::start_with(1, &["--request-timeout-ms", "60000"]).await;
    let http = cluster.leader_http().await;
    for store in ["S1", "S2"] {
        http.post("/admin/newSKU", json!({"storeId": store, "itemId": "A", "available": 100_000}))
            .await
            .expect(201);
    }
    let lines = json!([{"storeId": "S1", "itemId": "A", "qty": 1}]);
    for (count, command) in [
        (10_000, json!({"op": "placeOrder", "lines": lines})),
        (2000, json!({"op": "reserve", "lines": lines})),
        (2000, json!({"op": "block", "lines": lines, "reason": "damaged"})),
        (2000, json!({"op": "transfer", "itemId": "A", "fromStoreId": "S1", "toStoreId": "S2", "qty": 1})),
    ] {
        let response = http.post("/batch", json!({"commands": vec![&command; count]})).await.expect(200);
        let outcomes = response.body["outcomes"].as_array().unwrap();
        assert_eq!(outcomes.iter().filter(|outcome| outcome["status"] == 201).count(), count, "{command}");
    }
}
