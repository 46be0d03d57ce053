//! The sync service with stop-sales, stores that are not open, and stores that are not known.

use holdfast_kit::scenario::requests::{assert_fields, create, put, row};
use holdfast_kit::scenario::store::{event, until};
use holdfast_kit::{Cluster, Http, Receiver, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};

async fn availability(http: &Http) -> Value {
    let query = json!({"itemIds": ["A", "OLD", "KIT", "B", "GIFT"], "storeIds": ["S1", "S2"]});
    http.post("/availability", query).await.body["items"].clone()
}

/// Waits until the service's availability is that of the node, and returns it.
async fn same_availability(sync: &Http, node: &Http) -> Value {
    let expected = availability(node).await;
    eventually("the service agrees with the node", || async {
        Some(availability(sync).await).filter(|items| *items == expected)
    })
    .await
}

#[tokio::test]
async fn reads_and_webhooks_respect_stop_sales_and_store_states_through_a_rebuild_and_an_outage() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    for (store, item) in [("S1", "A"), ("S1", "B"), ("S2", "B")] {
        create(&node, store, item, 10).await;
    }
    put(&node, "/inventory/S1/items/A/policy", json!({"lowStockAt": 20})).await.expect(200);
    for (item, parts) in [
        ("A", json!([])),
        ("OLD", json!([])),
        ("KIT", json!([{"itemId": "A", "qty": 2}])),
        ("GIFT", json!([{"itemId": "B", "qty": 2}])),
    ] {
        put(&node, &format!("/catalog/{item}"), json!({"components": parts})).await.expect(200);
    }
    node.post("/catalog/OLD/merge", json!({"into": "A"})).await.expect(200);
    let sync = Sync::start(&cluster, &[]).await;
    let (http, receiver, secret) = (sync.http(), Receiver::start().await, Receiver::secret());
    receiver.add_secret(&secret);
    let subscription = json!({"url": receiver.url(), "secret": secret});
    http.post("/stores/S1/subscriptions", subscription).await.expect(201);
    eventually("the reset has arrived", || async { receiver.received().pop() }).await;

    for item in ["A", "GIFT"] {
        put(&node, &format!("/catalog/{item}/stop-sale"), json!({"reason": "recall"})).await.expect(200);
    }
    put(&node, "/stores/S1", json!({"tradingState": "PAUSED"})).await.expect(200);
    let delivery = event("d", "RECEIPT", json!({"itemId": "A", "qty": 4}));
    let seq = http.post("/stores/S2/events", delivery).await.expect(200).body["results"][0]["seq"].as_u64();
    let first_row = until(&http, "/state/S2/A", |row| row["seq"].as_u64() >= seq && row["onHand"] == 4).await;
    assert_fields(&first_row, json!({"sellable": 0, "saleStopped": true}));
    let items = same_availability(&http, &node).await;
    let stopped = json!({"saleStopped": true, "total": 0});
    let paused =
        json!({"total": 10, "stores": [{"sellable": 0, "tradingState": "PAUSED"}, {"sellable": 10}]});
    assert_fields(&items, json!([stopped, stopped, stopped, paused, stopped]));
    assert_eq!(http.get("/state/S1?lowStock=true").await.body["rows"], json!([]));
    let announced = eventually("both changes are delivered", || async {
        let messages = receiver.received().into_iter();
        let movements = messages.filter_map(|message| message.body["data"]["movements"].as_array().cloned());
        Some(Vec::from_iter(movements.flatten())).filter(|movements| movements.len() == 2)
    })
    .await;
    let stop = json!({"kind": "POLICY", "reasonCode": "SALE_STOPPED", "reason": "recall", "signals": ["OUT_OF_STOCK", "LOW_STOCK_CLEARED"]});
    assert_fields(&announced.into(), json!([stop, {"kind": "POLICY", "reasonCode": "STORE_PAUSED"}]));

    // Another instance has seen none of the movements.
    drop(sync);
    let mut sync = Sync::start(&cluster, &[]).await;
    let http = sync.http();
    let store =
        json!({"tradingState": "PAUSED", "rows": [{"sellable": 0, "saleStopped": true}, {"sellable": 10}]});
    assert_fields(&http.get("/state/S1").await.body, store.clone());
    let reset = eventually("another reset has arrived", || async {
        receiver.received().into_iter().skip(1).find(|message| message.body["type"] == "stock.reset")
    })
    .await;
    assert_fields(&reset.body["data"], store);

    node.send(Method::DELETE, "/catalog/GIFT/stop-sale", &[], Some(json!({}))).await.expect(200);
    let items = same_availability(&http, &node).await;
    assert_eq!(items[4]["total"], 5);
    cluster.nodes[0].kill().await;
    assert_eq!(sync.stop().await, 0);
    sync.run();
    eventually("the service responds", || async { Some(availability(&http).await).filter(Value::is_array) })
        .await;
    assert_eq!(availability(&http).await, items);
}

#[tokio::test]
async fn an_unknown_store_s_events_are_dead_letters_until_it_is_created() {
    let cluster = Cluster::start(1).await;
    let node = cluster.http(0);
    put(&node, "/catalog/A", json!({})).await.expect(200);
    put(&node, "/config", json!({"requireKnownStores": 1})).await.expect(200);
    let sync = Sync::start(&cluster, &[]).await;
    let http = sync.http();
    let events = json!([
        event("d", "RECEIPT", json!({"itemId": "A", "qty": 9})),
        event("w", "WASTE", json!({"itemId": "A", "qty": 2, "toSupplier": true}))
    ]);
    let results = http.post("/stores/West/events", events).await.expect(207).body["results"].take();
    let refused = json!({"status": "DEAD_LETTERED", "problem": {"cause": "UNKNOWN_STORE"}});
    assert_fields(&results, json!([refused, refused]));
    let letter = json!({"kind": "FAILURE", "cause": "unknown_store"});
    assert_fields(&http.get("/dlq").await.expect(200).body["letters"], json!([letter, letter]));

    put(&node, "/stores/West", json!({})).await.expect(200);
    for result in results.as_array().unwrap() {
        let path = format!("/dlq/{}/replay", result["deadLetterId"].as_str().unwrap());
        http.post(&path, json!({})).await.expect(200);
    }
    assert_eq!(row(&node, "West", "A").await["onHand"], 7);
    let history = node.get("/inventory/West/items/A/movements").await.expect(200).body;
    assert_eq!(history["movements"][0]["reasonCode"], "SUPPLIER_RETURN");
}
