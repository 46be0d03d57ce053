//! What the agent asks of the cluster to keep its copy current.

use holdfast_kit::devices::Device;
use holdfast_kit::scenario::store::{Store, sale, until};
use serde_json::json;

#[tokio::test]
async fn the_agent_follows_changes_with_the_requests_of_the_benchmarks_light_agent() {
    let mut store = Store::open(&[]).await;
    store.report(sale("one", 1)).await.expect(200);
    until(&store.centre, "/stores/S1", |status| status["checkpoint"].is_string()).await;
    let commands = json!([
        {"op": "createSku", "storeId": "S2", "itemId": "B", "available": 9},
        {"op": "transfer", "itemId": "B", "fromStoreId": "S2", "toStoreId": "S1", "qty": 5},
        {"op": "putCatalogItem", "itemId": "B", "name": "Ink"},
    ]);
    store.centre.post("/batch", json!({"commands": commands})).await.expect(200);
    until(&store.agent.http(), "/state/S1/B", |row| row["incoming"] == 5).await;
    until(&store.agent.http(), "/catalog/B", |item| item["name"] == "Ink").await;
    Device::Agent.assert_sends("S1", &store.link.requests());

    let before = store.link.requests().len();
    store.crash_and_restart().await;
    let rename = json!([{"op": "putCatalogItem", "itemId": "B", "name": "Blue ink"}]);
    store.centre.post("/batch", json!({"commands": rename})).await.expect(200);
    until(&store.agent.http(), "/catalog/B", |item| item["name"] == "Blue ink").await;
    let later = store.link.requests().split_off(before);
    assert!(later.iter().filter(|it| it.contains("/feed")).all(|it| it.contains("resume=")), "{later:?}");
}
