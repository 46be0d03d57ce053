//! Black-box tests of the order service: the defaults that it adds, the requests that it relays to the cluster, and its recovery
//! after a crash.

use holdfast_kit::{Cluster, Http, HttpResponse, OrderService, Refunder, eventually};
use reqwest::Method;
use serde_json::{Value, json};

fn order_id() -> String {
    format!("O-{}", uuid::Uuid::now_v7())
}

async fn create(cluster: &mut Cluster, item: &str, available: u64) {
    let body = json!({"storeId": "S1", "itemId": item, "available": available});
    cluster.leader_http().await.post("/admin/newSKU", body).await.expect(201);
}

async fn row(http: &Http, item: &str) -> Value {
    http.get(&format!("/inventory/S1/items/{item}")).await.expect(200).body
}

fn lines(item: &str, qty: u64) -> Value {
    json!([{"storeId": "S1", "itemId": item, "qty": qty}])
}

async fn pay(http: &Http, order: &str, payment: &str, outcome: &str) -> HttpResponse {
    let body = json!({"paymentId": payment, "outcome": outcome});
    http.post(&format!("/orders/{order}/payment"), body).await
}

/// Places an order with a TTL of one second, waits until it expires, and returns its id.
async fn expired_order(http: &Http, item: &str, qty: u64) -> String {
    let id = order_id();
    let body = json!({"orderId": id, "ttlSeconds": 1, "lines": lines(item, qty)});
    http.post("/orders", body).await.expect(201);
    eventually("the order expires", || async {
        let order = http.get(&format!("/orders/{id}")).await.expect(200).body;
        (order["status"] == "EXPIRED").then_some(())
    })
    .await;
    id
}

#[tokio::test]
async fn the_service_adds_a_default_ttl_and_relays_the_order_lifecycle() {
    let mut cluster = Cluster::start(1).await;
    create(&mut cluster, "A", 10).await;
    let mut service = OrderService::start(&cluster, &["--order-ttl-seconds", "300"]).await;
    let (http, node) = (service.http(), cluster.leader_http().await);

    let placed =
        http.post("/orders", json!({"fulfillment": "IMMEDIATE", "lines": lines("A", 4)})).await.expect(201);
    let expires_in_ms = placed.body["expiresInMs"].as_u64().unwrap();
    assert!((200_000..=300_000).contains(&expires_in_ms), "the service's default TTL applies: {placed:?}");
    assert_eq!(
        (placed.header("holdfast-applied-seq").is_empty(), placed.header("holdfast-leader")),
        (false, "")
    );
    let id = placed.body["orderId"].as_str().unwrap().to_owned();
    let path = format!("/orders/{id}");
    let other = Some(json!({"lines": lines("A", 3)}));
    let replaced = http.send(Method::PUT, &format!("{path}/lines"), &[], other).await.expect(200);
    assert_eq!(replaced.body["lines"][0]["reserved"], 3);

    http.post(&format!("{path}/cancel?ifVersion=99"), json!({})).await.expect_problem(400, "malformed");

    // Payment notifications arrive twice, out of order, and with outcomes that contradict earlier ones.
    assert_eq!(pay(&http, &id, "p1", "FAILED").await.expect(200).body["status"], "PLACED");
    assert_eq!(pay(&http, &id, "p2", "SUCCEEDED").await.expect(200).body["status"], "PAID");
    assert_eq!(pay(&http, &id, "p2", "SUCCEEDED").await.expect(200).header("idempotency-replayed"), "true");
    assert_eq!(pay(&http, &id, "p2", "FAILED").await.expect(200).body["status"], "PAID");
    assert_eq!(pay(&http, &id, "p1", "SUCCEEDED").await.expect(200).body["refundDue"], true);
    http.post(&format!("{path}/cancel"), json!({})).await.expect_problem(409, "order_conflict");
    assert_eq!(http.get(&path).await.expect(200).body, node.get(&path).await.expect(200).body);
    let refund_due = http.get("/orders?status=REFUND_DUE&limit=5").await.expect(200).body;
    assert_eq!(refund_due["orders"][0]["orderId"], json!(id));
    let refund = json!({"paymentId": "p1"});
    assert_eq!(http.post(&format!("{path}/refund"), refund).await.expect(200).body["refundDue"], false);

    let other = http.post("/orders", json!({"lines": lines("A", 7)})).await.expect(201).body;
    let short = http.post("/orders", json!({"lines": lines("A", 1)})).await;
    assert_eq!(short.expect_problem(409, "insufficient_stock").body["lines"][0]["available"], 0);
    let cancel = format!("/orders/{}/cancel", other["orderId"].as_str().unwrap());
    assert_eq!(
        http.post(&cancel, json!({"reason": "changed"})).await.expect(200).body["status"],
        "CANCELLED"
    );
    let stock = row(&node, "A").await;
    assert_eq!((&stock["sold"], &stock["reserved"], &stock["available"]), (&json!(3), &json!(0), &json!(7)));

    http.get("/orders?status=paid").await.expect_problem(400, "malformed");
    http.get("/orders/O-1").await.expect_problem(400, "malformed");
    http.get(&format!("/orders/{}", order_id())).await.expect_problem(404, "unknown_order");
    http.post("/orders", json!({"lines": lines("A", 1), "typo": 1})).await.expect_problem(400, "malformed");
    http.post("/orders", json!({"lines": lines("A", 0)})).await.expect_problem(422, "quantity_out_of_range");
    pay(&http, &id, "p9", "MAYBE").await.expect_problem(400, "malformed");
    http.get("/nowhere").await.expect_problem(404, "unknown_route");
    http.send(Method::DELETE, "/orders", &[], None).await.expect_problem(405, "method_not_allowed");
    let metrics = http.get("/metrics").await.expect(200).text;
    assert!(metrics.contains("\nholdfast_order_ready 1\n"), "{metrics}");
    cluster.audit().await;
    assert_eq!(service.stop().await, 0);
}

#[tokio::test]
async fn a_late_payment_reacquires_stock_or_is_refunded_according_to_the_policy() {
    let mut cluster = Cluster::start(1).await;
    create(&mut cluster, "A", 5).await;
    let selling = OrderService::start(&cluster, &[]).await;
    let refunding = OrderService::start(&cluster, &["--late-payments", "refund"]).await;
    let node = cluster.leader_http().await;

    let id = expired_order(&selling.http(), "A", 3).await;
    let sold = pay(&selling.http(), &id, "p1", "SUCCEEDED").await.expect(200).body;
    assert_eq!((&sold["status"], &row(&node, "A").await["committed"]), (&json!("PAID"), &json!(3)));

    let id = expired_order(&selling.http(), "A", 2).await;
    node.post("/inventory/S1/items/A/reserve", json!({"qty": 1})).await.expect(201);
    let refund_due = pay(&selling.http(), &id, "p1", "SUCCEEDED").await.expect(200).body;
    assert_eq!(
        (&refund_due["status"], &refund_due["refundDue"]),
        (&json!("EXPIRED"), &json!(true)),
        "the stock is gone"
    );

    let http = refunding.http();
    let id = expired_order(&http, "A", 1).await;
    let refund_due = pay(&http, &id, "p1", "SUCCEEDED").await.expect(200).body;
    assert_eq!(
        (&refund_due["status"], &refund_due["refundDue"]),
        (&json!("EXPIRED"), &json!(true)),
        "the policy is to refund"
    );
    let id = expired_order(&http, "A", 1).await;
    let body = json!({"paymentId": "p2", "outcome": "SUCCEEDED", "reacquire": true});
    let sold = http.post(&format!("/orders/{id}/payment"), body).await.expect(200).body;
    assert_eq!(sold["status"], "PAID", "the request's `reacquire` overrides the policy");
    cluster.audit().await;
}

#[tokio::test]
async fn an_idempotency_key_deduplicates_concurrent_requests_to_two_services() {
    let mut cluster = Cluster::start(1).await;
    create(&mut cluster, "A", 100).await;
    let services = [OrderService::start(&cluster, &[]).await, OrderService::start(&cluster, &[]).await];
    let mut sent = tokio::task::JoinSet::new();
    for number in 0..40 {
        let (http, key) = (services[number % 2].http(), format!("k{}", number / 8));
        sent.spawn(async move {
            let order = http.post_with_key("/orders", &key, json!({"lines": lines("A", 2)})).await;
            let hold = http.post_with_key("/inventory/S1/items/A/reserve", &key, json!({"qty": 1})).await;
            (key, order, hold)
        });
    }
    let mut orders = std::collections::BTreeSet::new();
    let mut first = 0;
    while let Some(done) = sent.join_next().await {
        let (key, order, hold) = done.unwrap();
        for response in [&order, &hold] {
            let is_first = response.header("idempotency-replayed").is_empty();
            assert_eq!(response.status, if is_first { 201 } else { 200 }, "{response:?}");
            first += usize::from(is_first);
        }
        orders.insert((key, order.body["orderId"].as_str().unwrap().to_owned()));
    }
    assert_eq!((orders.len(), first), (5, 10), "an order and a hold for each key");
    let node = cluster.leader_http().await;
    assert_eq!(row(&node, "A").await["reserved"], 15);
    let other = services[0].http().post_with_key("/orders", "k0", json!({"lines": lines("A", 1)})).await;
    other.expect_problem(422, "idempotency_key_reused");

    // Reporting the same payment to both services concurrently sells the stock only once.
    let id = &orders.first().unwrap().1;
    let (one, two) = (services[0].http(), services[1].http());
    let (one, two) = tokio::join!(pay(&one, id, "p1", "SUCCEEDED"), pay(&two, id, "p1", "SUCCEEDED"));
    assert_eq!(
        (&one.expect(200).body["status"], &two.expect(200).body["status"]),
        (&json!("PAID"), &json!("PAID"))
    );
    assert_eq!(row(&node, "A").await["committed"], 2);
    cluster.audit().await;
}

#[tokio::test]
async fn a_line_is_reserved_confirmed_and_released_without_an_order() {
    let mut cluster = Cluster::start(1).await;
    create(&mut cluster, "A", 10).await;
    let service = OrderService::start(&cluster, &["--hold-ttl-seconds", "60"]).await;
    let http = service.http();
    let path = |action: &str| format!("/inventory/S1/items/A/{action}");
    let held = http.post(&path("reserve"), json!({"qty": 2})).await.expect(201).body;
    assert!(held["expiresInMs"].as_u64().unwrap() <= 60_000, "{held}");
    let hold = json!({"holdId": held["holdId"]});
    assert_eq!(http.post(&path("confirm"), hold.clone()).await.expect(200).body["status"], "CONFIRMED");
    http.post(&path("release"), hold.clone()).await.expect_problem(409, "hold_confirmed");
    let part = json!({"holdId": held["holdId"], "qty": 1});
    http.post(&path("confirm"), part).await.expect_problem(400, "idempotency_key_required");
    let other = http.post(&path("reserve"), json!({"qty": 8})).await.expect(201).body;
    http.post(&path("reserve"), json!({"qty": 1})).await.expect_problem(409, "insufficient_stock");
    let released = http.post(&path("release"), json!({"holdId": other["holdId"]})).await.expect(200);
    assert_eq!(released.body["status"], "RELEASED");
    http.post("/inventory/S1/items/B/reserve", json!({"qty": 1})).await.expect_problem(404, "unknown_item");
    http.post(&path("reserve"), json!({})).await.expect_problem(400, "malformed");
    cluster.audit().await;
}

#[tokio::test]
async fn a_due_refund_is_retried_until_settled_across_receiver_errors_and_a_service_crash() {
    let mut cluster = Cluster::start(1).await;
    create(&mut cluster, "A", 10).await;
    let refunder = Refunder::start(500).await;
    let flags =
        ["--refund-url", &refunder.url, "--refund-backoff-ms", "20", "--refund-backoff-max-ms", "100"];
    let mut service = OrderService::start(&cluster, &flags).await;
    let http = service.http();
    let cancelled = async |http: &Http, payment: &str| {
        let id = order_id();
        http.post("/orders", json!({"orderId": id, "lines": lines("A", 1)})).await.expect(201);
        http.post(&format!("/orders/{id}/cancel"), json!({})).await.expect(200);
        let body = json!({"paymentId": payment, "outcome": "SUCCEEDED", "amountMinor": 5, "currency": "EUR"});
        http.post(&format!("/orders/{id}/payment"), body).await.expect(200);
        id
    };
    let first = cancelled(&http, "p1").await;
    eventually("the refund request is retried", || async {
        (refunder.asked().get("p1").is_some_and(|attempts| attempts.len() > 2)).then_some(())
    })
    .await;
    service.kill().await;
    // After a restart, the service lists the `REFUND_DUE` orders to find refunds that became due while it was down.
    let node = cluster.leader_http().await;
    cancelled(&node, "p2").await;
    refunder.answer(204);
    service.run();
    service.ready().await;
    let settled = || async {
        let refund_due = node.get("/orders?status=REFUND_DUE").await;
        (refund_due.status == 200 && refund_due.body["orders"] == json!([])).then_some(())
    };
    eventually("both refunds are settled", settled).await;
    // A running service learns of a newly due refund from the change feed.
    cancelled(&http, "p3").await;
    eventually("the third refund is settled", settled).await;
    let refund_requests = refunder.asked();
    assert_eq!(
        refund_requests.keys().collect::<Vec<_>>(),
        ["p1", "p2", "p3"],
        "each refund's idempotency key is its payment id"
    );
    let first_request = &refund_requests["p1"][0];
    assert_eq!(
        (&first_request["orderId"], &first_request["amountMinor"], &first_request["currency"]),
        (&json!(first), &json!(5), &json!("EUR"))
    );
    let order = node.get(&format!("/orders/{first}")).await.expect(200).body;
    assert_eq!(order["payments"][0]["status"], "REFUNDED");
    assert_eq!(service.stop().await, 0);
    cluster.audit().await;
}
