//! Unicode IDs through the SDK, the CLI and the order service.

use futures_util::{StreamExt, TryStreamExt};
use holdfast_api::{Adjustment, NewSku, Record, Reserve, Row, path_segment};
use holdfast_kit::compat::current_bin;
use holdfast_kit::scenario::unicode::{create_row, hashed, ids, longest_id};
use holdfast_kit::scenario::upgrade::finish_upgrade;
use holdfast_kit::{Cli, Cluster, OrderService, Refunder, WAIT_LIMIT, eventually};
use holdfast_model::{ItemId, StoreId};
use holdfast_sdk::{Client, FeedEvent, FeedFilter, Options};
use serde_json::json;

#[tokio::test]
async fn the_sdk_encodes_ids_in_every_path_and_query() {
    let cluster = Cluster::start(1).await;
    let direct = Client::new(cluster.endpoints(), Options::default()).unwrap();
    let adjust: Adjustment = serde_json::from_value(json!({"delta": 1, "reason": "found"})).unwrap();
    let reserve: Reserve = serde_json::from_value(json!({"qty": 2})).unwrap();
    for id in ids() {
        let (store, item) = (StoreId::new(&id).unwrap(), ItemId::new(&id).unwrap());
        let new_row = NewSku::new(store.clone(), item.clone(), 10);
        direct.create_sku(&new_row).await.unwrap();
        for client in [direct.clone(), direct.with_coalescing()] {
            client.adjust_row(&store, &item, &adjust).await.unwrap();
            client.reserve(&store, &item, reserve.clone()).await.unwrap();
        }
        let row = direct.row(&store, &item).await.unwrap();
        assert_eq!((&row.store_id, &row.item_id, row.available), (&id, &id, 8));
        assert_eq!(direct.row_at(&store, &item, row.last_seq).await.unwrap()["available"], 8);

        let of_store: Vec<Row> = direct.rows_of_store(&store).try_collect().await.unwrap();
        let of_item: Vec<Row> = direct.rows_of_item(&item).try_collect().await.unwrap();
        let snapshot = direct.snapshot(Some(&store)).await.unwrap();
        let in_snapshot: Vec<Row> = snapshot.into_rows().try_collect().await.unwrap();
        for rows in [of_store, of_item, in_snapshot] {
            assert_eq!(Vec::from_iter(rows.iter().map(|row| &row.item_id)), [&id]);
        }
        let history: Vec<Record> = direct.history(&store, &item).try_collect().await.unwrap();
        let movements: Vec<Record> =
            direct.movements(0, Some(&store), Some(&item)).try_collect().await.unwrap();
        assert_eq!((history.len(), movements.len()), (5, 5), "{id}");

        let filter = FeedFilter { stores: vec![store], items: vec![item], kinds: Vec::new() };
        let mut feed = direct.subscribe(Some("0".parse().unwrap()), &filter);
        let first = loop {
            let event = tokio::time::timeout(WAIT_LIMIT, feed.next()).await.unwrap().unwrap().unwrap();
            if let FeedEvent::Record { record, .. } = event {
                break record;
            }
        };
        assert_eq!(first.seq(), movements[0].seq(), "{id}");
    }
}

#[tokio::test]
async fn the_cli_accepts_ids_with_special_characters() {
    let cluster = Cluster::start(1).await;
    let cli = Cli::new(&current_bin(), &cluster, &cluster.nodes[0].dir);
    for id in ids() {
        cli.text(&["sku", "create", &id, &id, "10"]).await;
        let store = if id.contains('/') { format!("/{}", path_segment(&id)) } else { id.clone() };
        let hold = cli.json(&["reserve", &format!("{store}/{id}=3")]).await;
        assert_eq!((&hold["lines"][0]["storeId"], &hold["lines"][0]["itemId"]), (&json!(id), &json!(id)));
        assert_eq!(cli.json(&["sku", "get", &id, &id]).await["available"], 7, "{id}");
    }
    let watched = cli.text(&["watch", "--store", "TEE/RED/M", "--after", "0", "--count", "1"]).await;
    assert!(watched.contains("/TEE%2FRED%2FM/TEE/RED/M"), "{watched}");
    cli.text(&["sku", "create", "--", "-1", "-A", "5"]).await;
    assert_eq!(cli.json(&["reserve", "--", "-1/-A=1"]).await["lines"][0]["itemId"], "-A");
}

#[tokio::test]
async fn the_order_service_relays_ids_and_refunds_any_payment() {
    // Below model version 11, any payment's id is its refund's key, and such refunds outlive the raise.
    let mut cluster = Cluster::start_with(1, &["--hold-model-version"]).await;
    let refunder = Refunder::start(204).await;
    let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let (node, http) = (cluster.http(0), service.http());
    for id in ids() {
        create_row(&node, &id, &id).await;
        let path = format!("/inventory/{0}/items/{0}", path_segment(&id));
        let hold = http.post(&format!("{path}/reserve"), json!({"qty": 2})).await.expect(201).body;
        http.post(&format!("{path}/confirm"), json!({"holdId": hold["holdId"]})).await.expect(200);
        assert_eq!(node.get(&path).await.expect(200).body["onHand"], 8, "{id}");
    }

    let lines = json!([{"storeId": "Köln", "itemId": "Köln", "qty": 1}]);
    let order = http.post("/orders", json!({"lines": lines})).await.expect(201).body;
    let path = format!("/orders/{}/payment", order["orderId"].as_str().unwrap());
    let longest = longest_id();
    let hashed_key = hashed(&longest);
    let refunds =
        [("pi_1+2", "pi_1+2"), ("Köln 7", "K%C3%B6ln%207"), (longest.as_str(), hashed_key.as_str())];
    // The order accepts its first payment, so every further payment is refunded.
    http.post(&path, json!({"paymentId": "BOLT#8", "outcome": "SUCCEEDED"})).await.expect(200);
    for (payment, key) in refunds {
        http.post(&path, json!({"paymentId": payment, "outcome": "SUCCEEDED"})).await.expect(200);
        let posted = eventually("the refund is posted", || async { refunder.asked().remove(key) }).await;
        assert_eq!(posted[0]["paymentId"], payment);
    }
    finish_upgrade(&mut cluster).await;
    let paid =
        http.post(&path, json!({"paymentId": "Köln 8", "outcome": "SUCCEEDED"})).await.expect(200).body;
    let key = paid["payments"][4]["idempotencyKey"].as_str().unwrap();
    eventually("the refund is posted", || async { refunder.asked().remove(key) }).await;
    assert!(key.len() <= 64 && key.is_ascii(), "{key}");
    eventually("the refunds are settled", || async {
        (node.get("/orders?status=REFUND_DUE").await.body["orders"] == json!([])).then_some(())
    })
    .await;
}
