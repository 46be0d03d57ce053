//! Pre-orders, the signal basis and kits in the sync service's view, which must agree with a node.

use holdfast_kit::compat::view_rebuilds;
use holdfast_kit::{Cluster, Http, Receiver, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

use super::availability::{EARLY, LATE, assert_same, create, put, ship};

/// Compares the rows of S1, its filtered lists and its availability with the node's. Returns the row of A.
async fn assert_view_agrees(node: &Http, sync: &Http) -> Value {
    for until in [Value::Null, json!(EARLY), json!(LATE)] {
        assert_same(node, sync, &json!({"itemIds": ["A", "B"], "storeIds": ["S1"], "acceptUntil": until}))
            .await;
    }
    let summary = |page: Value| -> Vec<Value> {
        let names = ["itemId", "preordered", "signalBasis", "oversold", "incoming", "sellable"];
        let of_row = |row: &Value| names.iter().map(|&name| (name, row[name].clone())).collect();
        page["rows"].as_array().unwrap().iter().map(of_row).collect()
    };
    let mut rows = Vec::new();
    for query in ["?lowStock=true", "?oversold=true", ""] {
        rows = summary(sync.get(&format!("/state/S1{query}")).await.expect(200).body);
        assert_eq!(
            rows,
            summary(node.get(&format!("/inventory/S1/items{query}")).await.expect(200).body),
            "{query}"
        );
    }
    rows.remove(0)
}

async fn redate(node: &Http, transfer: &str, at: Value) {
    node.send(Method::PATCH, transfer, &[], Some(json!({"expectedAt": at}))).await.expect(200);
}

#[tokio::test]
async fn preorders_and_the_signal_basis_follow_the_node_when_live_after_a_restart_and_after_a_rebuild() {
    let cluster = Cluster::start(1).await;
    let mut sync = Sync::start(&cluster, &[]).await;
    let (node, http) = (cluster.http(0), sync.http());
    for (store, item, available) in [("S1", "A", 0), ("S1", "B", 2), ("S2", "A", 20)] {
        create(&node, store, item, available).await;
    }
    let (receiver, secret) = (Receiver::start().await, Receiver::secret());
    receiver.add_secret(&secret);
    http.post("/stores/S1/subscriptions", json!({"url": receiver.url(), "secret": secret})).await.expect(201);
    let policy = json!({"backorderLimit": 50, "lowStockAt": 3, "signalBasis": "SHELF"});
    put(&node, "/inventory/S1/items/B/policy", policy).await;
    let delivery =
        ship(&node, json!({"itemId": "A", "toStoreId": "S1", "qty": 6, "expectedAt": EARLY})).await;
    let transfer =
        json!({"itemId": "A", "fromStoreId": "S2", "toStoreId": "S1", "qty": 4, "expectedAt": EARLY});
    let transfer = ship(&node, transfer).await;
    let lines = json!([{"storeId": "S1", "itemId": "A", "qty": 10}]);
    node.post("/orders", json!({"lines": lines, "fulfillment": "DEFERRED", "acceptUntil": EARLY}))
        .await
        .expect(201);
    eventually("a webhook has the new members", || async {
        let texts: String = receiver.received().into_iter().map(|message| message.text).collect();
        (texts.contains(r#""preordered":10"#) && texts.contains(r#""signalBasis":"SHELF""#)).then_some(())
    })
    .await;

    for stage in ["feed", "restart", "rebuild"] {
        if stage != "feed" {
            assert_eq!(sync.stop().await, 0);
            if stage == "rebuild" {
                std::fs::remove_dir_all(&sync.dir).unwrap();
            }
            sync.run();
            sync.ready().await;
        }
        let row = assert_view_agrees(&node, &http).await;
        assert_eq!((&row["preordered"], &row["oversold"]), (&json!(10), &json!(false)), "{stage}");
        assert_eq!(http.get("/state/S1?lowStock=true").await.body["rows"][0]["itemId"], "B", "{stage}");
        assert_eq!(view_rebuilds(&http).await, u64::from(stage != "restart"), "{stage}");
    }

    redate(&node, &transfer, json!(LATE)).await;
    assert_eq!(assert_view_agrees(&node, &http).await["preordered"], 10);
    node.post(&format!("{transfer}/cancel"), json!({})).await.expect(200);
    let row = assert_view_agrees(&node, &http).await;
    assert_eq!((&row["preordered"], &row["oversold"]), (&json!(6), &json!(true)));
    node.send(Method::PATCH, &delivery, &[], Some(json!({"qty": 4}))).await.expect(200);
    assert_eq!(assert_view_agrees(&node, &http).await["preordered"], 4);
    redate(&node, &delivery, Value::Null).await;
    assert_eq!(assert_view_agrees(&node, &http).await["preordered"], Value::Null);
    let excess = json!({"qty": 12, "allowExcess": true});
    node.post_with_key(&format!("{delivery}/receive"), "twelve", excess).await.expect(200);
    put(&node, "/inventory/S1/items/B/policy", json!({"signalBasis": "SELLABLE"})).await;
    let row = assert_view_agrees(&node, &http).await;
    assert_eq!((&row["incoming"], &row["sellable"]), (&json!(0), &json!(2)));
    ship(&node, json!({"itemId": "B", "toStoreId": "S1", "qty": 6, "expectedAt": EARLY})).await;
    node.post("/inventory/S1/items/B/retire", json!({})).await.expect(200);
    assert_view_agrees(&node, &http).await;
    assert_eq!(view_rebuilds(&http).await, 1);
    let bad = json!({"itemIds": ["A"], "storeIds": ["S1"], "acceptUntil": "soon"});
    http.post("/availability", bad).await.expect_problem(400, "malformed");
}

/// Waits until the sync service reports `total` for the query's first item.
async fn wait_for_total(sync: &Http, query: &Value, total: u64) {
    eventually("the kit has its new total", || async {
        (sync.post("/availability", query.clone()).await.body["items"][0]["total"] == total).then_some(())
    })
    .await;
}

#[tokio::test]
async fn kits_track_the_catalog_and_survive_a_restart_during_an_outage() {
    let mut cluster = Cluster::start(1).await;
    let mut sync = Sync::start(&cluster, &[]).await;
    let (node, http) = (cluster.http(0), sync.http());
    for (store, item, available) in [("S1", "A", 9), ("S1", "B", 20), ("S2", "A", 50)] {
        create(&node, store, item, available).await;
    }
    ship(&node, json!({"itemId": "A", "toStoreId": "S1", "qty": 3, "expectedAt": EARLY})).await;
    let kit = |of_a: u64| json!({"components": [{"itemId": "A", "qty": of_a}, {"itemId": "B", "qty": 1}]});
    let query = json!({"itemIds": ["KIT", "A"], "storeIds": ["S1", "S2"], "acceptUntil": LATE});
    for (entry, total) in [(kit(2), 6), (json!({"name": "No kit"}), 0), (kit(3), 4)] {
        put(&node, "/catalog/KIT", entry).await;
        wait_for_total(&http, &query, total).await;
        assert_same(&node, &http, &query).await;
    }
    let stores: Vec<String> = (0..5000).map(|number| format!("S{number}")).collect();
    let items: Vec<String> = (0..24).map(|number| format!("I{number}")).chain(["KIT".to_owned()]).collect();
    for server in [&node, &http] {
        let wide = json!({"itemIds": items, "storeIds": stores});
        server.post("/availability", wide).await.expect_problem(422, "too_many_pairs");
    }

    assert_eq!(sync.stop().await, 0);
    cluster.nodes[0].kill().await;
    sync.run();
    wait_for_total(&http, &query, 4).await;
    cluster.start_node(0);
    put(&cluster.leader_http().await, "/catalog/KIT", kit(1)).await;
    wait_for_total(&http, &query, 12).await;
}

#[tokio::test]
async fn more_kits_than_fit_in_a_page_are_all_known_and_only_kits_change_their_digest() {
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    create(&node, "S1", "A", 10).await;
    let entry = json!({"components": [{"itemId": "A", "qty": 2}]});
    let commands: Vec<Value> = (0..1100)
        .map(|number| json!({"op": "putCatalogItem", "itemId": format!("K{number}"), "components": entry["components"]}))
        .collect();
    node.post("/batch", json!({"commands": commands})).await.expect(200);
    let sync = Sync::start(&cluster, &[]).await;
    wait_for_total(&sync.http(), &json!({"itemIds": ["K1099"], "storeIds": ["S1"]}), 5).await;

    let digest = || async {
        node.get("/catalog?rowless=true&limit=1").await.expect(200).body["rowlessDigest"].clone()
    };
    let before = digest().await;
    put(&node, "/catalog/A", json!({"name": "Pen"})).await;
    assert_eq!(digest().await, before);
    put(&node, "/catalog/K1100", entry).await;
    assert_ne!(digest().await, before);
}
