//! Deferred fulfillment, returns, carts, and blocked and incoming stock, tested against real nodes.

use holdfast_kit::compat::current_bin;
use holdfast_kit::compat::fixture::read_all;
use holdfast_kit::scenario::requests::{assert_fields, create, deferred, line, new_id, paid_order, put, row};
use holdfast_kit::{Cli, Cluster, Http, OrderService, scratch_dir};
use serde_json::{Value, json};

async fn count_after_payment(http: &Http) {
    create(http, "S1", "shelf", 2).await;
    let body = json!({"fulfillment": "DEFERRED", "ttlSeconds": 600, "lines": [line("S1", "shelf", 2)]});
    let order = paid_order(http, body.clone()).await;
    let counted = http.post("/inventory/S1/items/shelf/count", json!({"counted": 2})).await.expect(200).body;
    assert_fields(&counted, json!({"onHand": 2, "reserved": 2, "committed": 2, "sellable": 0, "sold": 0}));
    http.post("/orders", body).await.expect_problem(409, "insufficient_stock");

    let hold = http.get(&order).await.expect(200).body["holdId"].as_str().unwrap().to_owned();
    let hold = http.get(&format!("/holds/{hold}")).await.expect(200).body;
    assert_fields(&hold, json!({"status": "HELD", "kind": "COMMITTED", "expiresAt": null}));
    let done = http.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "F1"})).await.expect(200);
    assert_eq!(done.body["status"], "FULFILLED");
    assert_fields(&row(http, "S1", "shelf").await, json!({"onHand": 0, "committed": 0, "sold": 2}));
}

async fn fulfil_in_parts_and_cancel_the_rest(http: &Http) {
    create(http, "S1", "part-a", 5).await;
    create(http, "S1", "part-b", 5).await;
    let order = paid_order(http, deferred(&[line("S1", "part-a", 3), line("S1", "part-b", 1)])).await;
    let [fulfil, cancel, refund] = ["fulfillments", "cancel", "refund"].map(|name| format!("{order}/{name}"));

    let excess = json!({"fulfillmentId": "F1", "lines": [line("S1", "part-a", 4), line("S1", "part-b", 2)]});
    let refused = http.post(&fulfil, excess).await.expect_problem(409, "exceeds_order").body;
    assert_fields(&refused, json!({"lines": [{"available": 3}, {"available": 1}]}));
    let first = json!({"fulfillmentId": "F1", "lines": [line("S1", "part-a", 1)]});
    for replayed in ["", "true"] {
        let response = http.post(&fulfil, first.clone()).await.expect(200);
        assert_eq!(response.header("idempotency-replayed"), replayed);
        assert_fields(&response.body, json!({"status": "PAID", "fulfillments": [first]}));
    }
    http.post(&fulfil, json!({"fulfillmentId": "F1"})).await.expect_problem(409, "fulfillment_exists");

    let lines = json!([line("S1", "part-a", 2)]);
    http.post(&cancel, json!({"lines": lines})).await.expect_problem(400, "idempotency_key_required");
    let refund_body =
        |minor: u64| json!({"refundId": "R1", "lines": lines, "amountMinor": minor, "currency": "EUR"});
    http.post(&cancel, refund_body(3001)).await.expect_problem(409, "refund_exceeds_payment");
    let cancelled = http.post(&cancel, refund_body(1500)).await.expect(200).body;
    let due = json!({"refundId": "R1", "status": "REFUND_DUE", "lines": lines, "amountMinor": 1500});
    assert_fields(
        &cancelled,
        json!({"status": "PAID", "refundDue": true, "payments": [{"status": "ACCEPTED"}], "refunds": [due]}),
    );
    assert_eq!(http.post(&cancel, refund_body(1500)).await.expect(200).body, cancelled);
    let listed = http.get("/orders?status=REFUND_DUE&itemId=part-a").await.expect(200).body;
    assert_eq!(listed["orders"], json!([cancelled]));

    http.post(&refund, json!({"paymentId": "p1"})).await.expect_problem(409, "refund_not_due");
    http.post(&refund, json!({"refundId": "R9"})).await.expect_problem(404, "unknown_refund");
    let settled = http.post(&refund, json!({"refundId": "R1"})).await.expect(200).body;
    assert_fields(&settled, json!({"refundDue": false, "refunds": [{"status": "REFUNDED"}]}));
    let done = http.post(&fulfil, json!({"fulfillmentId": "F2"})).await.expect(200).body;
    assert_eq!(done["status"], "FULFILLED");
    assert_fields(&row(http, "S1", "part-a").await, json!({"onHand": 4, "reserved": 0, "sold": 1}));
}

async fn move_to_another_store_and_cancel(http: &Http) {
    for (store, on_hand) in [("S1", 2), ("S2", 1)] {
        create(http, store, "moved", on_hand).await;
    }
    let order = paid_order(http, deferred(&[line("S1", "moved", 2)])).await;
    let (path, before) = (format!("{order}/lines"), http.get(&order).await.expect(200).body);
    let fewer = put(http, &path, json!({"lines": [line("S2", "moved", 1)]})).await;
    let fewer = fewer.expect_problem(409, "totals_changed").body;
    assert_fields(&fewer, json!({"items": [{"itemId": "moved", "requested": 1, "open": 2}]}));
    put(http, &path, json!({"lines": [line("S2", "moved", 2)]}))
        .await
        .expect_problem(409, "insufficient_stock");
    assert_eq!(http.get(&order).await.expect(200).body, before);

    put(http, &path, json!({"lines": [line("S1", "moved", 1), line("S2", "moved", 1)]})).await.expect(200);
    for store in ["S1", "S2"] {
        assert_fields(&row(http, store, "moved").await, json!({"reserved": 1, "committed": 1}));
    }
    let cancelled = http.post(&format!("{order}/cancel"), json!({})).await.expect(200).body;
    let whole = json!({"status": "REFUND_DUE", "paymentId": "p1", "amountMinor": 3000});
    assert_fields(&cancelled, json!({"status": "CANCELLED", "refunds": [whole]}));
    assert_fields(&row(http, "S2", "moved").await, json!({"sellable": 1, "committed": 0}));
}

async fn return_at_most_the_fulfilled_quantity(http: &Http, mode: &str) {
    let item = format!("returned-{mode}");
    create(http, "S1", &item, 5).await;
    create(http, "S2", &item, 0).await;
    let order = paid_order(http, json!({"fulfillment": mode, "lines": [line("S1", &item, 3)]})).await;
    let returns = format!("{order}/returns");
    let return_body = |id: &str, qty: u64| json!({"returnId": id, "lines": [line("S1", &item, qty)]});
    if mode == "DEFERRED" {
        http.post(&returns, return_body("B1", 1)).await.expect_problem(409, "over_return");
        http.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "F1"})).await.expect(200);
    }
    let refused = http.post(&returns, return_body("B1", 4)).await.expect_problem(409, "over_return").body;
    assert_fields(&refused, json!({"lines": [{"requested": 4, "available": 3}]}));
    for _ in 0..2 {
        assert_eq!(
            http.post(&returns, return_body("B1", 2)).await.expect(200).body["lines"][0]["returned"],
            2
        );
    }
    http.post(&returns, return_body("B1", 1)).await.expect_problem(409, "return_exists");
    http.post(&returns, return_body("B2", 2)).await.expect_problem(409, "over_return");

    let damaged =
        json!({"returnId": "B2", "lines": [line("S1", &item, 1)], "toStoreId": "S2", "blocked": true});
    let returned = http.post(&returns, damaged).await.expect(200).body;
    let block = format!("/holds/{}", returned["returns"][1]["blockId"].as_str().unwrap());
    assert_fields(&http.get(&block).await.expect(200).body, json!({"kind": "BLOCK", "status": "HELD"}));
    assert_fields(
        &row(http, "S1", &item).await,
        json!({"onHand": 4, "sellable": 4, "sold": 3, "received": 2}),
    );
    assert_fields(&row(http, "S2", &item).await, json!({"onHand": 1, "blocked": 1, "sellable": 0}));
    http.post(&returns, return_body("B3", 1)).await.expect_problem(409, "over_return");
}

async fn change_the_cart_in_a_second_tab(http: &Http) {
    create(http, "S1", "tabs", 5).await;
    let first_tab = http.post("/orders", json!({"lines": [line("S1", "tabs", 1)]})).await.expect(201).body;
    let order = format!("/orders/{}", first_tab["orderId"].as_str().unwrap());
    let more = json!({"lines": [line("S1", "tabs", 5)]});
    let second_tab = put(http, &format!("{order}/lines"), more).await.expect(200).body;
    let pay = async |id: &str, order_version: &Value| {
        let payment = json!({"paymentId": id, "outcome": "SUCCEEDED", "holdId": order_version["holdId"]});
        http.post(&format!("{order}/payment"), payment).await.expect(200).body
    };
    assert_fields(
        &pay("p1", &first_tab).await,
        json!({"status": "PLACED", "payments": [{"status": "REFUND_DUE"}]}),
    );
    assert_fields(&row(http, "S1", "tabs").await, json!({"committed": 0, "reserved": 5}));
    assert_eq!(pay("p2", &second_tab).await["status"], "PAID");
    assert_eq!(row(http, "S1", "tabs").await["committed"], 5);
}

async fn turn_a_cart_into_an_order(http: &Http, order_service: &Http) {
    create(http, "S1", "cart", 3).await;
    let cart = new_id("H");
    let body = json!({"holdId": cart, "ttlSeconds": 600, "lines": [line("S1", "cart", 2)]});
    http.post("/holds", body).await.expect(201);
    let (path, cart_lines) =
        (format!("/holds/{cart}/lines"), |qty| json!({"lines": [line("S1", "cart", qty)]}));
    let replaced = put(http, &path, cart_lines(3)).await.expect(200).body;
    assert_fields(&replaced, json!({"holdId": cart, "lines": [{"reserved": 3}]}));
    let refused = put(http, &path, cart_lines(4)).await.expect_problem(409, "insufficient_stock").body;
    assert_eq!(refused["lines"][0]["available"], 3);

    let (id, last_seq) = (new_id("O"), row(http, "S1", "cart").await["lastSeq"].clone());
    let placed =
        order_service.post("/orders", json!({"orderId": id, "fromHoldId": cart})).await.expect(201).body;
    assert_fields(&placed, json!({"status": "PLACED", "holdId": cart, "lines": [{"reserved": 3}]}));
    let since = http.get(&format!("/movements?itemId=cart&after={last_seq}")).await.expect(200).body;
    let keeps_the_stock = |movement: &Value| movement["kind"] == "EXTENDED";
    assert!(since["movements"].as_array().unwrap().iter().all(keeps_the_stock), "{since}");
    assert_eq!(http.post("/orders", json!({"fromHoldId": cart})).await.expect(200).body["orderId"], id);
    http.post("/orders", json!({"orderId": new_id("O"), "fromHoldId": cart}))
        .await
        .expect_problem(409, "hold_of_order");
    put(http, &path, cart_lines(1)).await.expect_problem(409, "hold_of_order");

    let extended = order_service.post(&format!("/orders/{id}/extend"), json!({"ttlSeconds": 7200})).await;
    assert!(extended.expect(200).body["expiresInMs"].as_u64().unwrap() > 7_000_000);
}

#[tokio::test]
async fn an_order_accounts_for_every_unit_from_cart_to_return() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    count_after_payment(&http).await;
    fulfil_in_parts_and_cancel_the_rest(&http).await;
    move_to_another_store_and_cancel(&http).await;
    for mode in ["IMMEDIATE", "DEFERRED"] {
        return_at_most_the_fulfilled_quantity(&http, mode).await;
    }
    change_the_cart_in_a_second_tab(&http).await;
    let order_service = OrderService::start(&cluster, &[]).await;
    turn_a_cart_into_an_order(&http, &order_service.http()).await;
    cluster.equal_digests().await;
    cluster.audit().await;
}

/// Blocks stock from sale, releases some of it and writes some off. 2 units of `S1/recalled` remain blocked.
async fn block_release_and_write_off(http: &Http) {
    create(http, "S1", "recalled", 5).await;
    let cart = http.post("/holds", json!({"lines": [line("S1", "recalled", 2)]})).await.expect(201).body;
    let (cart, id) = (cart["holdId"].as_str().unwrap(), new_id("H"));
    let block = json!({"holdId": id, "reason": "recall", "lines": [line("S1", "recalled", 5)]});
    for status in [201, 200] {
        let response = http.post("/blocks", block.clone()).await.expect(status);
        assert_fields(&response.body, json!({"kind": "BLOCK", "reason": "recall", "expiresAt": null}));
    }
    let blocked = json!({"onHand": 5, "reserved": 7, "blocked": 5, "available": -2, "oversold": true});
    assert_fields(&row(http, "S1", "recalled").await, blocked);
    http.post(&format!("/holds/{id}/release"), json!({})).await.expect_problem(409, "hold_is_block");
    http.post(&format!("/blocks/{cart}/write-off"), json!({})).await.expect_problem(409, "not_a_block");

    let part = |qty| json!({"lines": [line("S1", "recalled", qty)]});
    let write_off = format!("/blocks/{id}/write-off");
    http.post(&write_off, part(1)).await.expect_problem(400, "idempotency_key_required");
    for _ in 0..2 {
        http.post_with_key(&write_off, "scrap", part(1)).await.expect(200);
    }
    let rest = http.post_with_key(&format!("/blocks/{id}/release"), "safe", part(2)).await.expect(200).body;
    assert_fields(&rest, json!({"lines": [{"reserved": 2, "released": 2, "writtenOff": 1, "confirmed": 0}]}));
    let after = json!({"onHand": 4, "blocked": 2, "available": 0, "sold": 0, "adjusted": -1});
    assert_fields(&row(http, "S1", "recalled").await, after);
}

/// Creates incoming stock for `S2/incoming` and receives part of it. A supplier delivery and two transfers stay in transit.
async fn create_and_receive_incoming_stock(http: &Http) {
    const PAST: &str = "2020-01-01T08:00:00.000Z";
    const FUTURE: &str = "2999-01-01T08:00:00.000Z";
    create(http, "S1", "incoming", 10).await;
    create(http, "S2", "incoming", 0).await;
    let shipment = |mut fields: Value| {
        (fields["itemId"], fields["toStoreId"]) = (json!("incoming"), json!("S2"));
        fields
    };
    http.post("/transfers", shipment(json!({"qty": 1}))).await.expect_problem(400, "malformed");
    http.post("/transfers", shipment(json!({"qty": 1, "fromStoreId": "S1"}))).await.expect(201);
    let dated = shipment(json!({"qty": 2, "fromStoreId": "S1", "expectedAt": FUTURE}));
    http.post("/transfers", dated).await.expect(201);
    let overdue = shipment(json!({"qty": 20, "supplier": "Acme", "expectedAt": PAST}));
    let delivery = http.post("/transfers", overdue).await.expect(201).body;
    assert_fields(&delivery, json!({"kind": "DELIVERY", "supplier": "Acme", "inTransit": 20}));

    let query = json!({"itemIds": ["incoming"], "storeIds": ["S2"]});
    let read = http.post("/availability", query).await.expect(200).body;
    let incoming = json!([{"qty": 20, "expectedAt": PAST}, {"qty": 2, "expectedAt": FUTURE}, {"qty": 1}]);
    assert_eq!(
        read["items"][0]["stores"],
        json!([{"storeId": "S2", "sellable": 0, "onHand": 0, "incoming": incoming}])
    );

    let receive = format!("/transfers/{}/receive", delivery["transferId"].as_str().unwrap());
    http.post_with_key(&receive, "pallet-1", json!({"qty": 15})).await.expect(200);
    let received = json!({"onHand": 15, "received": 15, "transferredIn": 0, "incoming": 8});
    assert_fields(&row(http, "S2", "incoming").await, received);
}

/// Asserts that `cluster` returns the responses in `expected`, and that it still knows the fulfillment and the return of `order`.
async fn assert_state(cluster: &mut Cluster, expected: &Value, order: &str) {
    let http = cluster.leader_http().await;
    assert_eq!(&read_all(&http, expected.as_object().unwrap().keys()).await, expected);
    let fulfillment = json!({"fulfillmentId": "F1", "lines": [line("S1", "kept", 2)]});
    let retry = http.post(&format!("{order}/fulfillments"), fulfillment).await.expect(200);
    assert_eq!(retry.header("idempotency-replayed"), "true");
    let excess = json!({"returnId": "B2", "lines": [line("S1", "kept", 2)]});
    http.post(&format!("{order}/returns"), excess).await.expect_problem(409, "over_return");
    cluster.equal_digests().await;
    cluster.audit().await;
}

#[tokio::test]
async fn blocks_deliveries_groups_and_open_orders_survive_a_restart_and_a_restore() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    block_release_and_write_off(&http).await;
    create_and_receive_incoming_stock(&http).await;
    create(&http, "S1", "kept", 9).await;
    put(&http, "/inventory/S1/items/kept/policy", json!({"lowStockAt": 4})).await.expect(200);
    put(&http, "/groups/all", json!({"storeIds": ["S2", "S1"]})).await.expect(200);
    let subscription = json!({"storeId": "S1", "url": "https://shop.example/hook", "signals": ["LOW_STOCK"],
        "secret": format!("whsec_{}", "A".repeat(32))});
    http.post("/subscriptions", subscription).await.expect(201);
    let order = paid_order(&http, deferred(&[json!({"groupId": "all", "itemId": "kept", "qty": 6})])).await;
    for (action, body) in [
        ("fulfillments", json!({"fulfillmentId": "F1", "lines": [line("S1", "kept", 2)]})),
        ("cancel", json!({"refundId": "R1", "lines": [line("S1", "kept", 1)]})),
        ("returns", json!({"returnId": "B1", "lines": [line("S1", "kept", 1)], "blocked": true})),
    ] {
        http.post(&format!("{order}/{action}"), body).await.expect(200);
    }
    let paths = [
        "/inventory/S1/items",
        "/inventory/S2/items",
        "/holds",
        "/orders?status=AWAITING_FULFILLMENT",
        "/orders?status=REFUND_DUE",
        "/transfers",
        "/groups",
        "/subscriptions",
        "/movements?after=0",
    ];
    let expected = read_all(&http, paths).await;
    assert_fields(&expected["/subscriptions"], json!({"subscriptions": [{"signals": ["LOW_STOCK"]}]}));
    assert_fields(&row(&http, "S1", "kept").await, json!({"committed": 3, "blocked": 1, "lowStockAt": 4}));

    cluster.equal_digests().await;
    for index in 0..3 {
        cluster.http(index).post("/cluster/snapshot", json!({})).await.expect(200);
    }
    for node in &mut cluster.nodes {
        node.kill().await;
    }
    for index in 0..3 {
        cluster.start_node(index);
    }
    assert_state(&mut cluster, &expected, &order).await;

    let (dir, mut restored) = (scratch_dir(), Cluster::prepare(1, &[]));
    let cli = Cli::new(&current_bin(), &cluster, dir.path());
    cli.json(&["backup", "full.backup"]).await;
    cli.json(&["backup", "verify", "full.backup"]).await;
    cli.json(&["restore", "--cluster", &restored.listing(), "--into", "restored", "full.backup"]).await;
    std::fs::rename(dir.path().join("restored/node-1"), &restored.nodes[0].dir).unwrap();
    restored.start_node(0);
    assert_state(&mut restored, &expected, &order).await;

    let http = restored.http(0);
    http.post(&format!("{order}/fulfillments"), json!({"fulfillmentId": "F2"})).await.expect(200);
    assert_fields(&row(&http, "S1", "kept").await, json!({"onHand": 5, "committed": 0, "sold": 5}));
}
