//! A misspelled query parameter is refused, so that a write never takes effect without the condition that it was meant to have.

use holdfast_kit::Cluster;
use holdfast_kit::scenario::requests::put;
use reqwest::Method;
use serde_json::json;

#[tokio::test]
async fn a_write_with_an_unknown_parameter_changes_nothing() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    let entry = put(&http, "/catalog/MUG", json!({"name": "Mug"})).await.body;
    let settings = http.get("/config").await.expect(200).body;
    let create = json!({"op": "createSku", "storeId": "S1", "itemId": "MUG", "available": 1});
    for (method, path, body) in [
        (Method::DELETE, "/catalog/MUG?ifversion=7", None),
        (Method::PUT, "/catalog/MUG?ifVersion=7", Some(json!({"name": "Cup"}))),
        (Method::POST, "/catalog/MUG/merge?ifVersion=7", Some(json!({"into": "CUP"}))),
        (Method::POST, "/cluster/leader?dryRun=true", Some(json!({}))),
        (Method::DELETE, "/inventory/S1/items/MUG?expectedVersion=7", None),
        (Method::PUT, "/config?dryRun=true", Some(json!({"maxHoldLines": 9}))),
        (Method::POST, "/batch?atomic=true", Some(json!({"commands": [create]}))),
    ] {
        let refused = http.send(method, path, &[], body).await.expect_problem(400, "malformed");
        assert!(refused.text.contains("there is no parameter"), "{refused:?}");
    }
    assert_eq!(http.get("/catalog/MUG").await.expect(200).body, entry);
    assert_eq!(http.get("/config").await.expect(200).body, settings);
    http.get("/inventory/S1/items/MUG").await.expect(404);
}
