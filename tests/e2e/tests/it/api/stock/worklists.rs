//! The lists behind an operator's numbers and a store device's offline copy.

use holdfast_kit::{Cluster, Http};
use reqwest::Method;
use serde_json::{Value, json};

use crate::security::authorization::key;

/// The member `field` of each record of `list`, read one page of one record at a time.
async fn listed(http: &Http, path: &str, list: &str, field: &str) -> Value {
    let (mut values, mut after) = (Vec::new(), String::new());
    loop {
        let page = http.get(&format!("{path}limit=1{after}")).await.expect(200).body;
        values.extend(page[list].as_array().unwrap().iter().map(|record| record[field].clone()));
        if page["next"].is_null() {
            return values.into();
        }
        after = format!("&after={}", page["next"]);
    }
}

#[tokio::test]
async fn oversold_rows_a_store_catalog_and_overdue_deliveries_are_listed_within_the_callers_stores() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    let store = admin.with_key(Some(&key(&admin, "store", &["stock"], Some(&["S2"])).await));
    for (store, item, sold) in [("S1", "A", 3), ("S1", "B", 1), ("S2", "B", 3), ("S2", "C", 2)] {
        admin
            .post("/admin/newSKU", json!({"storeId": store, "itemId": item, "available": 2}))
            .await
            .expect(201);
        admin.post(&format!("/inventory/{store}/items/{item}/sale"), json!({"qty": sold})).await.expect(200);
        admin
            .send(Method::PUT, &format!("/catalog/{item}"), &[], Some(json!({"name": item})))
            .await
            .expect(200);
    }
    assert_eq!(listed(&admin, "/oversold?", "rows", "itemId").await, json!(["A", "B"]));
    assert_eq!(listed(&store, "/oversold?", "rows", "storeId").await, json!(["S2"]));
    assert_eq!(listed(&store, "/catalog?storeId=S2&", "items", "name").await, json!(["B", "C"]));
    store.get("/catalog?storeId=S1").await.expect_problem(403, "forbidden");
    store.get("/catalog?storeId=S2&q=B").await.expect_problem(400, "malformed");

    for (reference, expected_at) in [
        ("late", json!("2021-01-01T00:00:00Z")),
        ("due", json!("2099-01-01T00:00:00Z")),
        ("undated", Value::Null),
    ] {
        let delivery = json!({"toStoreId": "S2", "itemId": "B", "qty": 1, "supplier": "mill", "reference": reference, "expectedAt": expected_at});
        admin.post("/transfers", delivery).await.expect(201);
    }
    for (query, references) in [
        ("withReference=true", json!(["late", "due", "undated"])),
        ("withReference=true&expectedBefore=2030-01-01T00:00:00Z", json!(["late"])),
        ("expectedBefore=2030-01-01T00:00:00Z", json!(["late"])),
    ] {
        assert_eq!(
            listed(&store, &format!("/transfers?{query}&"), "transfers", "reference").await,
            references,
            "{query}"
        );
    }
}
