//! Carts, deferred fulfillment, partial refunds and returns, all through the order service.

use holdfast_kit::{Cluster, Http, HttpResponse, OrderService, Refunder, eventually};
use reqwest::Method;
use serde_json::{Value, json};

/// Starts a single-node cluster with `on_hand` units of item A in store S1, and returns it with a client of the node.
async fn stocked(on_hand: u64) -> (Cluster, Http) {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": on_hand}))
        .await
        .expect(201);
    (cluster, node)
}

fn lines(qty: u64) -> Value {
    json!([{"storeId": "S1", "itemId": "A", "qty": qty}])
}

/// Returns the `onHand`, `reserved`, `committed` and `sold` quantities of item A in store S1.
async fn stock(node: &Http) -> [i64; 4] {
    let row = node.get("/inventory/S1/items/A").await.expect(200).body;
    ["onHand", "reserved", "committed", "sold"].map(|name| row[name].as_i64().unwrap())
}

async fn put(http: &Http, path: &str, body: Value) -> HttpResponse {
    http.send(Method::PUT, path, &[], Some(body)).await
}

fn path_of(order: &Value) -> String {
    format!("/orders/{}", order["orderId"].as_str().unwrap())
}

/// Places an order that is to be fulfilled later, and pays 900 cents for it with the payment id `p1`. Returns the order's path.
async fn paid_order(shop: &Http, qty: u64) -> String {
    let body = json!({"lines": lines(qty), "fulfillment": "DEFERRED", "reference": "web 7"});
    let path = path_of(&shop.post("/orders", body).await.expect(201).body);
    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED", "amountMinor": 900, "currency": "EUR"});
    let paid = shop.post(&format!("{path}/payment"), payment).await.expect(200).body;
    assert_eq!((&paid["status"], &paid["expiresAt"]), (&json!("PAID"), &Value::Null));
    path
}

/// Waits until the order has no due refund, and returns it.
async fn settled(shop: &Http, path: &str) -> Value {
    eventually("the order's refunds are settled", || async {
        let order = shop.get(path).await.expect(200).body;
        (order["refundDue"] == false).then_some(order)
    })
    .await
}

#[tokio::test]
async fn a_count_between_payment_and_pick_up_does_not_put_the_goods_on_sale_again() {
    let (mut cluster, node) = stocked(2).await;
    let service = OrderService::start(&cluster, &[]).await;
    let shop = service.http();
    let order = paid_order(&shop, 2).await;
    assert_eq!(stock(&node).await, [2, 2, 2, 0]);

    node.post("/inventory/S1/items/A/count", json!({"counted": 2})).await.expect(200);
    shop.post("/orders", json!({"lines": lines(1)})).await.expect_problem(409, "insufficient_stock");
    let query = json!({"itemIds": ["A", "B"], "storeIds": ["S1"]});
    let found = shop.post("/availability?consistency=local", query).await.expect(200).body;
    assert_eq!(found["items"][0]["stores"], json!([{"storeId": "S1", "sellable": 0, "onHand": 2}]));
    assert_eq!(found["unknown"], json!([{"storeId": "S1", "itemId": "B"}]));
    let waiting = shop.get("/orders?status=AWAITING_FULFILLMENT&storeId=S1").await.expect(200).body;
    assert_eq!(path_of(&waiting["orders"][0]), order);

    let fulfil = format!("{order}/fulfillments");
    let too_many = json!({"fulfillmentId": "pick-up", "lines": lines(3)});
    shop.post(&fulfil, too_many).await.expect_problem(409, "exceeds_order");
    let pick_up = json!({"fulfillmentId": "pick-up"});
    assert_eq!(shop.post(&fulfil, pick_up.clone()).await.expect(200).body["status"], "FULFILLED");
    assert_eq!(shop.post(&fulfil, pick_up).await.expect(200).header("idempotency-replayed"), "true");
    assert_eq!(stock(&node).await, [0, 0, 0, 2]);

    let returns = format!("{order}/returns");
    let damaged = json!({"returnId": "rma-1", "lines": lines(1), "blocked": true});
    assert_eq!(shop.post(&returns, damaged).await.expect(200).body["lines"][0]["returned"], 1);
    shop.post(&returns, json!({"returnId": "rma-2", "lines": lines(2)}))
        .await
        .expect_problem(409, "over_return");
    assert_eq!(stock(&node).await, [1, 1, 0, 2]);
    cluster.audit().await;
}

#[tokio::test]
async fn each_partial_cancellation_is_refunded_once_and_never_as_the_whole_payment() {
    let (mut cluster, node) = stocked(5).await;
    let refunder = Refunder::start(204).await;
    let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let shop = service.http();
    let order = paid_order(&shop, 2).await;
    let cancel = format!("{order}/cancel");

    let priced = json!({"lines": lines(1), "refundId": "Köln 7", "amountMinor": 225, "currency": "EUR"});
    shop.post(&cancel, priced.clone()).await.expect(200);
    let first = settled(&shop, &order).await;
    assert_eq!(shop.post(&cancel, priced).await.expect(200).header("idempotency-replayed"), "true");

    let order = paid_order(&shop, 3).await;
    let cancel = format!("{order}/cancel");
    for _ in 0..2 {
        shop.post_with_key(&cancel, "short-pick", json!({"lines": lines(1)})).await.expect(200);
    }
    shop.post(&cancel, json!({"lines": lines(1)})).await.expect_problem(400, "idempotency_key_required");
    shop.post_with_key(&cancel, "second-short-pick", json!({"lines": lines(1)})).await.expect(200);
    let state = settled(&shop, &order).await;
    assert_eq!((&state["status"], &state["payments"][0]["status"]), (&json!("PAID"), &json!("ACCEPTED")));
    assert_eq!(stock(&node).await, [5, 2, 2, 0]);

    let refund_requests = refunder.asked();
    assert_eq!(
        (refund_requests.len(), state["refunds"].as_array().unwrap().len()),
        (3, 2),
        "{refund_requests:?}"
    );
    let part_of =
        |order: &Value| json!({"orderId": order["orderId"], "paymentId": "p1", "reference": "web 7"});
    let expected = json!({"refundId": "Köln 7", "lines": lines(1), "amountMinor": 225, "currency": "EUR", "partOf": part_of(&first)});
    assert_eq!(refund_requests[first["refunds"][0]["idempotencyKey"].as_str().unwrap()], [expected]);
    for refund in state["refunds"].as_array().unwrap() {
        let id = refund["refundId"].as_str().unwrap();
        let unpriced = json!({"refundId": id, "lines": lines(1), "amountMinor": null, "maxAmountMinor": 900, "currency": "EUR", "partOf": part_of(&state)});
        assert_eq!(refund_requests[id], [unpriced]);
    }
    cluster.audit().await;
}

#[tokio::test]
async fn a_refund_that_is_in_flight_during_a_crash_is_sent_again_under_the_same_key() {
    let (mut cluster, node) = stocked(2).await;
    let refunder = Refunder::start(204).await;
    refunder.delay();
    let mut service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let order = paid_order(&service.http(), 2).await;
    let cancelled = service.http().post(&format!("{order}/cancel"), json!({})).await.expect(200).body;
    assert_eq!(cancelled["status"], "CANCELLED");
    eventually("the receiver has the refund", || async { (!refunder.asked().is_empty()).then_some(()) })
        .await;
    service.kill().await;
    assert_eq!(node.get(&order).await.expect(200).body["refundDue"], true);

    refunder.answer(204);
    service.run();
    service.ready().await;
    assert_eq!(settled(&node, &order).await["refunds"][0]["status"], "REFUNDED");
    let (refund_requests, id) = (refunder.asked(), cancelled["refunds"][0]["refundId"].as_str().unwrap());
    assert_eq!(refund_requests.keys().collect::<Vec<_>>(), [id]);
    assert!(
        refund_requests[id].len() >= 2
            && refund_requests[id].iter().all(|message| *message == refund_requests[id][0]),
        "{refund_requests:?}"
    );
    assert_eq!(
        refund_requests[id][0]["amountMinor"], 900,
        "cancelling a whole order refunds the payment's amount"
    );
    assert_eq!(stock(&node).await, [2, 0, 0, 0]);
    cluster.audit().await;
}

#[tokio::test]
async fn a_payment_for_replaced_lines_sells_nothing_and_is_refunded_whole() {
    let (mut cluster, node) = stocked(5).await;
    let refunder = Refunder::start(204).await;
    let service = OrderService::start(&cluster, &["--refund-url", &refunder.url]).await;
    let shop = service.http();
    let original = shop.post("/orders", json!({"lines": lines(1)})).await.expect(201).body;
    let order = path_of(&original);
    let current = put(&shop, &format!("{order}/lines"), json!({"lines": lines(3)})).await.expect(200).body;
    let pay = async |payment: &str, version: &Value| {
        let body = json!({"paymentId": payment, "outcome": "SUCCEEDED", "holdId": version["holdId"]});
        shop.post(&format!("{order}/payment"), body).await.expect(200).body
    };

    assert_eq!(pay("p1", &original).await["status"], "PLACED");
    assert_eq!(settled(&shop, &order).await["payments"][0]["status"], "REFUNDED");
    assert_eq!(stock(&node).await, [5, 3, 0, 0]);
    let whole = json!({
        "orderId": original["orderId"], "paymentId": "p1", "amountMinor": null, "currency": null, "reference": null,
    });
    assert_eq!(json!(refunder.asked()), json!({"p1": [whole]}));

    assert_eq!(pay("p2", &current).await["status"], "PAID");
    assert_eq!(stock(&node).await, [5, 3, 3, 0]);
    cluster.audit().await;
}

#[tokio::test]
async fn a_cart_becomes_an_order_without_releasing_its_stock() {
    let (mut cluster, node) = stocked(3).await;
    put(&node, "/groups/north", json!({"storeIds": ["S1"]})).await.expect(200);
    let flags = ["--hold-ttl-seconds", "600", "--order-ttl-seconds", "1800"];
    let service = OrderService::start(&cluster, &flags).await;
    let shop = service.http();
    let from_group = json!({"lines": [{"groupId": "north", "itemId": "A", "qty": 2}]});
    let cart = shop.post("/holds", from_group).await.expect(201).body;
    assert_eq!(cart["lines"][0]["storeId"], "S1");
    assert!(cart["expiresInMs"].as_u64().unwrap() <= 600_000, "{cart}");
    let hold = format!("/holds/{}", cart["holdId"].as_str().unwrap());
    let replace = async |qty| put(&shop, &format!("{hold}/lines"), json!({"lines": lines(qty)})).await;

    assert_eq!(replace(3).await.expect(200).body["holdId"], cart["holdId"]);
    replace(4).await.expect_problem(409, "insufficient_stock");
    assert_eq!(stock(&node).await, [3, 3, 0, 0]);

    let both = json!({"fromHoldId": cart["holdId"], "lines": lines(1)});
    shop.post("/orders", both).await.expect_problem(400, "malformed");
    let order = shop.post("/orders", json!({"fromHoldId": cart["holdId"]})).await.expect(201).body;
    assert_eq!(order["holdId"], cart["holdId"]);
    assert!(order["expiresInMs"].as_u64().unwrap() > 600_000, "{order}");
    assert_eq!(shop.get(&hold).await.expect(200).body["orderId"], order["orderId"]);
    shop.post(&format!("{hold}/release"), json!({})).await.expect_problem(409, "hold_of_order");
    replace(1).await.expect_problem(409, "hold_of_order");
    assert_eq!(stock(&node).await, [3, 3, 0, 0]);
    cluster.audit().await;
}

#[tokio::test]
async fn carts_and_unpaid_orders_are_extended_but_never_shortened() {
    let (mut cluster, node) = stocked(2).await;
    let service = OrderService::start(&cluster, &[]).await;
    let shop = service.http();
    let body = json!({"lines": lines(1), "ttlSeconds": 300});
    let cart = shop.post("/holds", body.clone()).await.expect(201).body;
    let hold = format!("/holds/{}", cart["holdId"].as_str().unwrap());
    let order = path_of(&shop.post("/orders", body).await.expect(201).body);

    for path in [&hold, &order] {
        let extend = format!("{path}/extend");
        for seconds in [1800, 60] {
            let extended = shop.post(&extend, json!({"ttlSeconds": seconds})).await.expect(200);
            assert!(extended.body["expiresInMs"].as_u64().unwrap() > 1_500_000, "{extended:?}");
            assert_eq!(extended.header("idempotency-replayed"), "", "each request gets its own key");
        }
        for replayed in ["", "true"] {
            let response = shop.post_with_key(&extend, path, json!({"ttlSeconds": 2400})).await.expect(200);
            assert_eq!(response.header("idempotency-replayed"), replayed, "the caller's key is kept");
        }
    }

    assert_eq!(shop.post(&format!("{hold}/release"), json!({})).await.expect(200).body["status"], "RELEASED");
    shop.post(&format!("{order}/cancel"), json!({})).await.expect(200);
    let later = json!({"ttlSeconds": 60});
    shop.post(&format!("{hold}/extend"), later.clone()).await.expect_problem(409, "hold_released");
    shop.post(&format!("{order}/extend"), later).await.expect_problem(409, "order_conflict");
    assert_eq!(stock(&node).await, [2, 0, 0, 0]);
    cluster.audit().await;
}
