//! Lots on real nodes: the leader's blocks, recalls, and figures that outlast restores and trims.

use holdfast_kit::scenario::backup::Shop;
use holdfast_kit::scenario::requests::{assert_fields, create, line, paid_order, put, row};
use holdfast_kit::scenario::store::now_ms;
use holdfast_kit::{Cluster, FakeClock, Http, eventually};
use serde_json::{Value, json};

use super::{Books, DAY_MS, HOUR_MS, pesos, read};

const LABEL: &str = "(01)09506000134352(17)991231(10)BAD";

async fn until_sellable(node: &Http, store: &str, units: i64) {
    let is_reached = || async { (row(node, store, "milk").await["sellable"] == units).then_some(()) };
    eventually(&format!("{units} units are sellable in {store}"), is_reached).await;
}

#[tokio::test]
async fn a_lot_goes_off_sale_when_its_day_ends_in_the_chains_zone() {
    let Some(clock) = FakeClock::create() else { return };
    let mut cluster = Cluster::prepare_with_auth(1, &[]);
    cluster.nodes[0].run_inside(clock.inside());
    cluster.start_node(0);
    let books = Books::of(cluster).await;
    books.set_time_zone("America/Lima").await;
    books.set_cost("milk", pesos(100), 30).await.expect(200);
    create(&books.node, "East", "milk", 0).await;
    for (lot, days_ago, sellable) in [("old", 3, 0), ("next", -1, 10), ("fresh", -9, 20)] {
        books
            .post(
                "/inventory/East/items/milk/receive",
                json!({"qty": 10, "lot": lot, "expiresOn": books.day(days_ago)}),
            )
            .await;
        assert_eq!(
            row(&books.node, "East", "milk").await["sellable"],
            sellable,
            "{lot} is blocked before the response"
        );
    }

    // Lima is five hours behind UTC.
    let midnight_ms = books.today_ms + 2 * DAY_MS + 5 * HOUR_MS;
    for (ahead_ms, today, sellable) in [(-HOUR_MS, -1, 20), (0, -2, 10)] {
        clock.set_ahead_ms(midnight_ms + ahead_ms - now_ms());
        let is_today = || async {
            (books.get("/stores/East/date-list").await["today"] == books.day(today)).then_some(())
        };
        eventually("the node's day has changed", is_today).await;
        until_sellable(&books.node, "East", sellable).await;
    }
    let list = books.get("/stores/East/date-list").await;
    assert_fields(
        &list,
        json!({"datedItemIds": ["milk"], "tasks": [{"lot": "old", "qty": 10}, {"lot": "next", "cause": "EXPIRED"}]}),
    );
    let expired = books.get(&format!("/lots?expiresBy={}", books.day(2))).await;
    assert_fields(
        &expired,
        json!({"lots": [{"lot": "old", "status": "EXPIRED", "blockedQty": 10, "likelyValue": pesos(1000)}]}),
    );

    books
        .post(&format!("/blocks/{}/write-off", list["tasks"][0]["holdId"].as_str().unwrap()), json!({}))
        .await;
    assert_fields(&books.get("/report").await, json!({"losses": [{"reason": "Out of date", "units": 10}]}));
}

#[tokio::test]
async fn a_recall_blocks_one_lot_and_finds_its_orders() {
    let mut books = Books::start(3).await;
    let node = books.cluster.follower_http().await;
    put(&node, "/catalog/milk", json!({"codes": [{"code": "09506000134352"}]})).await.expect(200);
    for store in ["East", "West", "North"] {
        create(&node, store, "milk", 30).await;
    }
    let sell = async |store: &str| {
        paid_order(&node, json!({"lines": [line(store, "milk", 1)], "fulfillment": "IMMEDIATE"})).await
    };
    sell("East").await;
    books
        .post(&format!("/inventory/East/items/{LABEL}/receive"), json!({"qty": 6, "reference": "DN-7"}))
        .await;
    let (exposed, _) = (sell("East").await, sell("North").await);
    let transfer = books
        .post("/transfers", json!({"itemId": "milk", "fromStoreId": "East", "toStoreId": "West", "qty": 4}))
        .await;

    put(&node, "/catalog/milk/lots/bad/stop-sale", json!({"reason": "listeria"})).await.expect(200);
    assert_fields(&row(&node, "East", "milk").await, json!({"onHand": 30, "sellable": 24}));
    books.post(&format!("/transfers/{}/receive", transfer["transferId"].as_str().unwrap()), json!({})).await;
    until_sellable(&node, "West", 30).await;
    let stores = json!([
        {"storeId": "East", "reference": "DN-7", "receivedQty": 6, "transferredOutQty": 4, "blockedQty": 6},
        {"storeId": "West", "transferredInQty": 4, "likelyQty": 0, "blockedQty": 4},
    ]);
    assert_fields(
        &books.get("/catalog/milk/lots/BAD").await,
        json!({"stopSale": {"reason": "listeria"}, "stores": stores}),
    );
    let orders = books.get("/catalog/milk/orders?stage=SHIPPED&lot=BAD").await["orders"].take();
    assert_eq!(
        Vec::from_iter(orders.as_array().unwrap().iter().map(|it| &it["orderId"])),
        [exposed.trim_start_matches("/orders/")]
    );

    let label = json!({"lot": "BAD", "expiresOn": "2099-12-31", "status": "RECALLED"});
    assert_eq!(books.get(&format!("/catalog?code={LABEL}")).await["label"], label);
    books.post(&format!("/inventory/East/items/{LABEL}/sale"), json!({"qty": 1})).await;
    assert!(books.get("/dead-letters").await.to_string().contains("stopped_lot_sold"));
    until_sellable(&node, "East", 24).await;

    books.run("lot resume-sale milk BAD").await;
    assert_fields(&row(&node, "West", "milk").await, json!({"sellable": 34, "blocked": 0}));
    books.cluster.audit().await;
}

#[tokio::test]
async fn lots_are_the_same_after_a_restore_a_trim_and_on_a_new_node() {
    let mut shop = Shop::with_one_node().await;
    let node = shop.cluster.leader_http().await;
    for store in ["East", "West"] {
        create(&node, store, "milk", 3).await;
    }
    for (lot, date) in [("A", "2020-01-31"), ("B", "2098-01-31"), ("C", "2099-01-31")] {
        shop.post("/inventory/East/items/milk/receive", json!({"qty": 10, "lot": lot, "expiresOn": date}))
            .await;
    }
    let transfer = shop
        .post(
            "/transfers",
            json!({"itemId": "milk", "fromStoreId": "East", "toStoreId": "West", "qty": 2, "lot": "B"}),
        )
        .await;
    let lots = async |node: &Http| read(node, "/lots").await.expect(200).body["lots"].take();
    let expected = lots(&node).await;
    assert_fields(
        &expected,
        json!([{"lot": "A", "blockedQty": 10}, {"lot": "B", "maxQty": 8}, {"lot": "C"}]),
    );

    shop.back_up("full", &[]).await;
    let (mut restored, _) = shop.restore("restored", &["full"], &[]).await;
    assert_eq!(lots(&restored.follower_http().await).await, expected);
    drop(restored);

    let before = shop.seq().await + 1;
    shop.post("/ledger/trim", json!({"before": before})).await;
    shop.cluster.nodes[0].stop().await;
    std::fs::remove_dir_all(shop.cluster.nodes[0].dir.join("books")).unwrap();
    shop.cluster.start_node(0);
    let (contact, new) = (shop.cluster.nodes[0].peer_address.clone(), shop.cluster.add_node(2));
    shop.cluster.nodes[new].start(&["--join", &contact]);
    let nodes = [0, new].map(|index| shop.cluster.http(index));
    for node in &nodes {
        assert_eq!(lots(node).await, expected);
    }

    // The transfer that left before the trim still brings its lot, and the expired lot is not blocked again.
    shop.post(&format!("/transfers/{}/receive", transfer["transferId"].as_str().unwrap()), json!({})).await;
    let mut expected = expected.as_array().unwrap().clone();
    expected.push(json!({"storeId": "West", "lot": "B", "likelyQty": 2}));
    for node in &nodes {
        assert_fields(&lots(node).await, Value::from(expected.clone()));
    }
}
