//! Requested transfers, and goods that reach a store for the first time.

use serde_json::json;

use super::{Chain, column, text};
use crate::security::authorization::key;

#[tokio::test]
async fn a_request_stays_on_hand_until_its_store_ships_a_part_of_it() {
    let mut chain = Chain::start().await;
    chain.put("/stores/North", json!({})).await;
    let request =
        json!({"itemId": "mug", "fromStoreId": "East", "toStoreId": "North", "qty": 6, "requested": true});
    let request = chain.post("/transfers", request).await;
    assert_eq!((&request["status"], &request["requestedQty"]), (&json!("REQUESTED"), &json!(6)));
    let path = format!("/transfers/{}", text(&request["transferId"]));

    chain.post("/inventory/East/items/mug/count", json!({"counted": 10})).await;
    chain.assert_has("/inventory/East/items/mug", json!({"onHand": 10, "sellable": 4})).await;
    chain.assert_has("/inventory/North/items/mug", json!({"onHand": 0, "incoming": 0})).await;
    assert_eq!(chain.get("/transfers").await["transfers"], json!([]));
    assert_eq!(chain.get("/holds").await["holds"], json!([]));
    let listed = chain.get("/transfers?status=REQUESTED").await;
    assert_eq!(column(&listed["transfers"], "transferId"), json!([request["transferId"]]));
    let early = chain.node.post(&format!("{path}/receive"), json!({})).await;
    assert_eq!((early.status, &early.body["cause"]), (409, &json!("NOT_SHIPPED")));

    for (store, status) in [("North", 403), ("East", 200)] {
        let phone = chain.node.with_key(Some(&key(&chain.node, store, &["floor"], Some(&[store])).await));
        phone.post(&format!("{path}/ship"), json!({"qty": 4})).await.expect(status);
    }
    chain.assert_has(&path, json!({"status": "SHIPPED", "qty": 4, "requestedQty": 6})).await;
    chain.post(&format!("{path}/receive"), json!({})).await;
    chain.assert_has("/inventory/East/items/mug", json!({"onHand": 6, "sellable": 6})).await;
    chain.assert_has("/inventory/North/items/mug", json!({"onHand": 4})).await;

    chain.put("/catalog/plate", json!({})).await;
    chain
        .post("/transfers", json!({"itemId": "plate", "toStoreId": "West", "qty": 12, "supplier": "Acme"}))
        .await;
    chain.assert_has("/inventory/West/items/plate", json!({"incoming": 12})).await;
    chain.cluster.audit().await;
}
