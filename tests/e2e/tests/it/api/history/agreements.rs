//! The routes of the book entries that agree with the records.

use holdfast_kit::scenario::backup::Shop;
use serde_json::json;

const RUN: &str = "/runs/RUN-01981c50-0000-7000-8000-000000000001/agreements";

#[tokio::test]
async fn only_an_entry_that_agrees_is_recorded_and_an_invalid_key_is_refused() {
    let mut shop = Shop::with_one_node().await;
    let http = shop.cluster.http(0);
    for item in ["SAME", "OTHER"] {
        shop.post("/admin/newSKU", json!({"storeId": "S9", "itemId": item, "available": 5})).await;
    }
    let seq = shop.seq().await;
    let created = http.get(&format!("/movements?after={}", seq - 1)).await.expect(200).body;
    let entries = json!([{"itemId": "SAME", "counted": 5}, {"itemId": "OTHER", "counted": 4}]);
    let body = json!({"storeId": "S9", "occurredAt": created["movements"][0]["at"], "entries": entries});
    let rows = async || http.get(&format!("{RUN}?storeId=S9")).await.expect(200).body["rows"].take();

    http.post_with_key(RUN, &"k".repeat(256), body.clone()).await.expect_problem(400, "malformed");
    assert_eq!(rows().await, json!([]));
    assert_eq!(http.post(RUN, body).await.expect(200).body["skippedItemIds"], json!(["OTHER"]));
    assert_eq!(rows().await, json!([{"itemId": "SAME", "onHand": 5, "countedSince": false}]));

    http.post(&format!("{RUN}/withdraw"), json!({"storeId": "S9", "itemIds": ["SAME"]})).await.expect(200);
    assert_eq!((rows().await, shop.seq().await), (json!([]), seq));
}
