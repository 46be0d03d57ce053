//! The lists behind an operator's numbers and a store device's offline copy.

use holdfast_kit::scenario::requests::{assert_fields, create, put};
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

    // No row has a low-stock level. On hand are A: -1 in S1; B: 1 in S1 and -1 in S2; C: 0 in S2; D: 7 in S1 and 5 in S2.
    assert_eq!(
        listed(&admin, "/inventory/S1/items?lowOrSoldOut=true&", "rows", "itemId").await,
        json!(["A"])
    );
    let stores = admin.get("/inventory?withLowOrSoldOut=true").await.expect(200).body;
    assert_fields(&stores, json!({"stores": [{"lowOrSoldOut": 1}, {"lowOrSoldOut": 2}]}));
    create(&admin, "S1", "D", 7).await;
    create(&admin, "S2", "D", 5).await;
    put(&admin, "/catalog/PAIR", json!({"components": [{"itemId": "D", "qty": 2}]})).await.expect(200);
    put(&admin, "/catalog/BAG", json!({"tracked": false})).await.expect(200);
    for (caller, on_hand) in
        [(&admin, json!([-1, 0, 0, 5, null, 12])), (&store, json!([0, -1, 0, 2, null, 5]))]
    {
        assert_eq!(
            listed(caller, "/catalog?uncataloged=true&withOnHand=true&", "items", "onHand").await,
            on_hand
        );
    }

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
        ("source=SUPPLIER&order=newest", json!(["undated", "due", "late"])),
        ("source=STORE", json!([])),
    ] {
        assert_eq!(
            listed(&store, &format!("/transfers?{query}&"), "transfers", "reference").await,
            references,
            "{query}"
        );
    }
}

#[tokio::test]
async fn a_payment_is_listed_as_due_until_it_is_made_and_a_note_is_found_in_any_spelling() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    let admin = cluster.leader_http().await;
    create(&admin, "S1", "A", 5).await;
    let order = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}], "fulfillment": "DEFERRED"});
    let id = admin.post("/orders", order).await.expect(201).body["orderId"].take();
    for (step, body, due) in [
        ("commit", json!({}), json!([])),
        ("fulfillments", json!({"fulfillmentId": "f"}), json!([true])),
        ("payment", json!({"paymentId": "p", "outcome": "SUCCEEDED"}), json!([])),
    ] {
        let response = admin.post(&format!("/orders/{}/{step}", id.as_str().unwrap()), body).await;
        assert!(matches!(response.status, 200 | 201), "{step}: {}", response.body);
        for query in ["", "storeId=S1&order=newest&"] {
            let path = format!("/orders?paymentDue=true&{query}");
            assert_eq!(listed(&admin, &path, "orders", "paymentDue").await, due, "{step}, {query}");
        }
    }

    admin.get("/orders?paymentDue=false").await.expect(400);

    for reference in ["ALB-080", "ALB-800"] {
        admin
            .post("/inventory/S1/items/A/receive", json!({"qty": 1, "reference": reference}))
            .await
            .expect(200);
    }
    let sent_back = json!({"delta": -1, "reason": "faulty", "toSupplier": true, "reference": "DEV/7"});
    admin.post("/inventory/S1/items/A/adjust", sent_back).await.expect(200);
    for (query, references) in [
        ("documentNumber=alb%2080", json!(["ALB-080"])),
        ("documentNumber=dev-07&storeId=S1", json!(["DEV/7"])),
        ("reference=alb%2080", json!([])),
    ] {
        let found = listed(&admin, &format!("/movements?{query}&"), "movements", "reference").await;
        assert_eq!(found, references, "{query}");
    }
}
