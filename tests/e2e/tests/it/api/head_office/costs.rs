//! An item's cost history in the API. The model's scripts cover the rules in detail.

use holdfast_kit::eventually;
use reqwest::Method;
use serde_json::json;

use super::{Chain, column, euros, text};
use crate::security::authorization::key;

#[tokio::test]
async fn a_posted_stocktake_keeps_the_cost_of_its_time_and_limited_roles_see_no_history() {
    let chain = Chain::start().await;
    let opened = chain.post("/stocktakes", json!({"storeId": "East"})).await;
    let path = format!("/stocktakes/{}", text(&opened["stocktakeId"]));
    chain.node.post(&format!("{path}/post"), json!({"uncounted": "ZERO"})).await;
    eventually("the stocktake is posted", || async {
        (chain.get(&path).await["status"] == "POSTED").then_some(())
    })
    .await;
    let value = async || chain.get(&path).await["lines"][0]["varianceValue"].take();

    let changed = chain.put("/catalog/mug", json!({"cost": euros(400)})).await;
    assert_eq!(column(&changed["costHistory"], "cost"), json!([euros(250), euros(400)]));
    assert_eq!(value().await, euros(-2500));

    let removed =
        chain.put("/catalog/mug", json!({"cost": null, "costHistory": changed["costHistory"]})).await;
    assert_eq!(column(&removed["costHistory"], "cost"), json!([euros(250), euros(400), null]));
    let floor = chain.node.with_key(Some(&key(&chain.node, "floor", &["floor"], None).await));
    let hidden = floor.get("/catalog/mug").await.expect(200).body;
    assert_eq!((hidden.get("costHistory"), hidden.get("version")), (None, None));

    for body in [
        json!({"costFrom": "2020-01-01T00:00:00Z"}),
        json!({"cost": euros(1), "costFrom": "2999-01-01T00:00:00Z"}),
        json!({"cost": euros(1), "costFrom": "yesterday"}),
    ] {
        let refused = chain.node.send(Method::PUT, "/catalog/mug", &[], Some(body)).await.expect(400).body;
        assert!(text(&refused["detail"]).contains("costFrom"), "{refused}");
    }
    let repair = json!({"op": "putCatalogItem", "itemId": "mug", "cost": euros(25), "costFrom": "1970-01-01T00:00:00Z", "replaceLaterCosts": true});
    chain.post("/batch", json!({"commands": [repair]})).await;
    assert_eq!(chain.get("/catalog/mug").await.get("costHistory"), None);
    assert_eq!(value().await, euros(-250));
}
