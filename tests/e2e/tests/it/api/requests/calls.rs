//! Request coalescing: several API calls share one HTTP request, and each is executed and gets its response as if it had been sent
//! alone.

use std::collections::BTreeSet;
use std::fmt::Debug;

use futures_util::future::join_all;
use holdfast_api::{
    CALLS_PATH, HoldConfirmation, OCTET_STREAM, Problem, ReleaseHold, WireAnswer, WireCall, WireCalls,
};
use holdfast_kit::scenario::requests::put;
use holdfast_kit::{Cluster, OrderService};
use holdfast_model::{HoldId, OrderId, codec};
use holdfast_sdk::{Client, Error, Options};
use serde_json::{Value, from_value, json};
use uuid::Uuid;

const ROW: &str = "/inventory/S1/items/A";

#[tokio::test]
async fn concurrent_requests_to_the_order_service_each_get_their_own_response() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 60})).await.expect(201);
    let service = OrderService::start(&cluster, &[]).await;
    let http = service.http();
    let send_all = || {
        join_all((0..100).map(|number| {
            let item = if number % 10 == 0 { "none" } else { "A" };
            let (http, path) = (&http, format!("/inventory/S1/items/{item}/reserve"));
            async move { http.post_with_key(&path, &format!("cart-{number}"), json!({"qty": 1})).await }
        }))
    };
    let responses = send_all().await;
    let with_status = |status: u16| responses.iter().filter(move |response| response.status == status);
    assert_eq!([201, 404, 409].map(|status| with_status(status).count()), [60, 10, 30]);
    assert!(with_status(409).all(|response| response.code() == "insufficient_stock"));
    let holds: BTreeSet<String> =
        with_status(201).map(|response| response.body["holdId"].to_string()).collect();
    assert_eq!(holds.len(), 60, "each request gets its own hold");
    assert_eq!(node.get(ROW).await.expect(200).body["reserved"], 60);

    for (first, retry) in responses.iter().zip(send_all().await) {
        assert_eq!(retry.header("idempotency-replayed"), "true", "{retry:?}");
        assert_eq!(retry.body["holdId"], first.body["holdId"]);
    }
    assert_eq!(node.get(ROW).await.expect(200).body["reserved"], 60);
    cluster.audit().await;
}

fn call(method: &str, path: &str, headers: &[(&str, &str)], body: &Value) -> WireCall {
    let headers = headers.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    WireCall { method: method.to_owned(), path: path.to_owned(), headers, body: body.to_string() }
}

#[tokio::test]
async fn an_invalid_call_does_not_fail_the_other_calls_in_its_request() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 5})).await.expect(201);
    let url = format!("http://{}{CALLS_PATH}", cluster.nodes[0].http_address);
    let post = |body: Vec<u8>, content_type: &'static str| {
        holdfast_kit::plain_client().post(&url).header("content-type", content_type).body(body).send()
    };
    let reserve = format!("{ROW}/reserve");
    let one = json!({"qty": 1});
    let calls = vec![
        call("POST", &reserve, &[], &one),
        // The node refuses a streaming route here, because the combined response would never finish.
        call("GET", "/feed", &[], &Value::Null),
        call("POST", CALLS_PATH, &[], &one),
        call("no method", &reserve, &[], &one),
        call("POST", "no path", &[], &one),
        call("POST", &reserve, &[("a\nb", "c")], &one),
        call("POST", "/nowhere", &[], &one),
        call("POST", &reserve, &[], &json!({"qty": 0})),
        call("POST", &reserve, &[], &json!({"qty": 5})),
    ];
    let http_response = post(codec::encode(&WireCalls(calls)), OCTET_STREAM).await.unwrap();
    assert_eq!(http_response.status(), 200);
    let responses: Vec<WireAnswer> = codec::decode(&http_response.bytes().await.unwrap()).unwrap();
    let statuses: Vec<u16> = responses.iter().map(|response| response.status).collect();
    assert_eq!(statuses, [201, 400, 400, 400, 400, 400, 404, 422, 409], "{responses:?}");

    assert_eq!(post(Vec::new(), OCTET_STREAM).await.unwrap().status(), 400);
    assert_eq!(post(b"{}".to_vec(), "application/json").await.unwrap().status(), 415);
    let too_many = vec![call("POST", "/nowhere", &[], &Value::Null); 1001];
    assert_eq!(post(codec::encode(&too_many), OCTET_STREAM).await.unwrap().status(), 400);
    assert_eq!(node.get(ROW).await.expect(200).body["reserved"], 1);
}

/// Sends three copies of a call at once, so that two share a binary batch, and then one more. All must have the same result.
async fn in_a_batch_and_alone<T: Debug + PartialEq>(
    call: impl AsyncFn() -> Result<T, Error>,
) -> Result<T, Problem> {
    let result = |it: Result<T, Error>| it.map_err(|error| error.problem().expect("a refusal").clone());
    let concurrent = join_all([call(), call(), call()]).await;
    let alone = result(call().await);
    concurrent.into_iter().for_each(|it| assert_eq!(result(it), alone));
    alone
}

#[tokio::test]
async fn coalesced_calls_get_the_results_and_causes_of_plain_requests() {
    let mut cluster = Cluster::start(3).await;
    let node = cluster.leader_http().await;
    for (store, item) in [("S1", "A"), ("S1", "STOPPED"), ("S1", "SOON"), ("PAUSED", "A")] {
        node.post("/admin/newSKU", json!({"storeId": store, "itemId": item, "available": 9}))
            .await
            .expect(201);
    }
    put(&node, "/catalog/STOPPED/stop-sale", json!({"reason": "glass"})).await.expect(200);
    put(&node, "/catalog/SOON/launch", json!({"startsAt": "2099-01-01T00:00:00Z"})).await.expect(200);
    put(&node, "/stores/PAUSED", json!({"tradingState": "PAUSED"})).await.expect(200);
    let client = Client::new(cluster.endpoints(), Options::default()).unwrap();
    let body = |store: &str, item: &str, qty: u64| {
        let lines = json!([{"storeId": store, "itemId": item, "qty": qty}]);
        json!({"holdId": HoldId::from_uuid(Uuid::now_v7()), "owner": "cart", "expires": false, "lines": lines})
    };
    let hold = async |body: &Value| {
        in_a_batch_and_alone(async || client.hold_sourced(from_value(body.clone()).unwrap()).await).await
    };
    let order = async |mut body: Value| {
        body["orderId"] = json!(OrderId::from_uuid(Uuid::now_v7()));
        in_a_batch_and_alone(async || client.check_out(from_value(body.clone()).unwrap()).await).await
    };

    let (whole, released) = (HoldConfirmation::new(), ReleaseHold { lines: None, reason: None });
    let sold = hold(&body("S1", "A", 1)).await.unwrap().hold_id.parse().unwrap();
    in_a_batch_and_alone(async || client.confirm_hold(sold, &whole).await).await.unwrap();
    let abandoned = hold(&body("S1", "A", 1)).await.unwrap().hold_id.parse().unwrap();
    in_a_batch_and_alone(async || client.release(abandoned, &released).await).await.unwrap();
    in_a_batch_and_alone(async || client.confirm_hold(abandoned, &whole).await).await.unwrap_err();
    let placed = order(body("S1", "A", 2)).await.unwrap().order_id.parse().unwrap();
    let payment = json!({"paymentId": "p", "outcome": "SUCCEEDED", "amountMinor": 500, "currency": "EUR"});
    let payment = from_value(payment).unwrap();
    in_a_batch_and_alone(async || client.report_payment(placed, &payment).await).await.unwrap();

    for (store, item, qty, cause) in [
        ("S1", "A", 7, Value::Null),
        ("S1", "STOPPED", 1, json!("SALE_STOPPED")),
        ("S1", "SOON", 1, json!("NOT_STARTED")),
        ("PAUSED", "A", 1, json!("STORE_PAUSED")),
    ] {
        let body = body(store, item, qty);
        for refused in [hold(&body).await.unwrap_err(), order(body).await.unwrap_err()] {
            assert_eq!(json!(refused)["cause"], cause, "{refused:?}");
        }
    }
    let metrics = node.get("/metrics").await.text;
    let unlogged = metrics.lines().find_map(|line| line.strip_prefix("holdfast_unlogged_refusals_total "));
    assert_ne!(unlogged.unwrap(), "0");
    let row = node.get(ROW).await.expect(200).body;
    assert_eq!([&row["available"], &row["reserved"], &row["sold"]], [6, 2, 1]);
    cluster.audit().await;
}
