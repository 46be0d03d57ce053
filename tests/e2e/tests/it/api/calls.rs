//! Many requests in one: each is carried out and answered as if it had come by itself.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use holdfast_api::{
    CALLS_PATH, ConfirmHold, NewHold, OCTET_STREAM, ReleaseHold, WireAnswer, WireCall, WireCalls,
};
use holdfast_e2e::{Cluster, OrderService};
use holdfast_model::{HoldId, codec};
use holdfast_sdk::{Client, Options};
use serde_json::{Value, json};
use uuid::Uuid;

const ROW: &str = "/inventory/S1/items/A";

#[tokio::test]
async fn what_is_asked_of_the_order_service_at_the_same_time_is_answered_one_by_one() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 60})).await.expect(201);
    let service = OrderService::start(&cluster, &[]).await;
    let http = service.http();
    let ask_all = || {
        join_all((0..100).map(|number| {
            let item = if number % 10 == 0 { "none" } else { "A" };
            let (http, path) = (&http, format!("/inventory/S1/items/{item}/reserve"));
            async move { http.post_with_key(&path, &format!("cart-{number}"), json!({"qty": 1})).await }
        }))
    };
    let answers = ask_all().await;
    let with = |status: u16| answers.iter().filter(move |answer| answer.status == status);
    assert_eq!([201, 404, 409].map(|status| with(status).count()), [60, 10, 30]);
    assert!(with(409).all(|answer| answer.code() == "insufficient_stock"));
    let holds: BTreeSet<String> = with(201).map(|answer| answer.body["holdId"].to_string()).collect();
    assert_eq!(holds.len(), 60, "nobody has somebody else's answer");
    assert_eq!(node.get(ROW).await.expect(200).body["reserved"], 60);

    for (first, again) in answers.iter().zip(ask_all().await) {
        assert_eq!(again.header("idempotency-replayed"), "true", "{again:?}");
        assert_eq!(again.body["holdId"], first.body["holdId"]);
    }
    assert_eq!(node.get(ROW).await.expect(200).body["reserved"], 60);
    cluster.audit().await;
}

fn call(method: &str, path: &str, headers: &[(&str, &str)], body: &Value) -> WireCall {
    let headers = headers.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
    WireCall { method: method.to_owned(), path: path.to_owned(), headers, body: body.to_string() }
}

#[tokio::test]
async fn what_is_wrong_with_one_is_told_to_that_one_alone() {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 5})).await.expect(201);
    let url = format!("http://{}{CALLS_PATH}", cluster.nodes[0].http_address);
    let post = |body: Vec<u8>, content_type: &'static str| {
        reqwest::Client::new().post(&url).header("content-type", content_type).body(body).send()
    };
    let reserve = format!("{ROW}/reserve");
    let one = json!({"qty": 1});
    let calls = vec![
        call("POST", &reserve, &[], &one),
        // A stream among them would never end.
        call("GET", "/feed", &[], &Value::Null),
        call("POST", CALLS_PATH, &[], &one),
        call("no method", &reserve, &[], &one),
        call("POST", "no path", &[], &one),
        call("POST", &reserve, &[("a\nb", "c")], &one),
        call("POST", "/nowhere", &[], &one),
        call("POST", &reserve, &[], &json!({"qty": 0})),
        call("POST", &reserve, &[], &json!({"qty": 5})),
    ];
    let answered = post(codec::encode(&WireCalls(calls)), OCTET_STREAM).await.unwrap();
    assert_eq!(answered.status(), 200);
    let answers: Vec<WireAnswer> = codec::decode(&answered.bytes().await.unwrap()).unwrap();
    let statuses: Vec<u16> = answers.iter().map(|answer| answer.status).collect();
    assert_eq!(statuses, [201, 400, 400, 400, 400, 400, 404, 422, 409], "{answers:?}");

    assert_eq!(post(Vec::new(), OCTET_STREAM).await.unwrap().status(), 400);
    assert_eq!(post(b"{}".to_vec(), "application/json").await.unwrap().status(), 415);
    let too_many = vec![call("POST", "/nowhere", &[], &Value::Null); 1001];
    assert_eq!(post(codec::encode(&too_many), OCTET_STREAM).await.unwrap().status(), 400);
    assert_eq!(node.get(ROW).await.expect(200).body["reserved"], 1);
}

/// A client that gathers has no JSON made of what it does to whole holds; what it is told is the same.
#[tokio::test]
async fn a_client_that_gathers_is_told_what_any_other_is() {
    let mut cluster = Cluster::start(3).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 60})).await.expect(201);
    let plain = Client::new(cluster.nodes.iter().map(|node| &node.http_address), Options::default()).unwrap();
    let gathered = plain.gathered();
    let hold = |qty: u64| {
        let id = HoldId::from_uuid(Uuid::now_v7());
        let body =
            json!({"holdId": id, "owner": "cart", "lines": [{"storeId": "S1", "itemId": "A", "qty": qty}]});
        (id, serde_json::from_value::<NewHold>(body).unwrap())
    };
    let (whole, released) =
        (ConfirmHold { lines: None, reacquire: false }, ReleaseHold { lines: None, reason: None });
    join_all((0..50).map(async |number| {
        let (id, body) = hold(1);
        // A repeat is answered as the first was.
        let held = gathered.hold(body.clone()).await.unwrap();
        assert_eq!(held, plain.hold(body).await.unwrap());
        let ended = match number % 2 {
            0 => (gathered.confirm(id, &whole).await, plain.confirm(id, &whole).await),
            _ => (gathered.release(id, &released).await, plain.release(id, &released).await),
        };
        assert_eq!(ended.0.unwrap(), ended.1.unwrap());
    }))
    .await;
    let (id, too_much) = hold(36);
    for (one, other) in [
        (gathered.hold(too_much.clone()).await, plain.hold(too_much).await),
        (gathered.confirm(id, &whole).await, plain.confirm(id, &whole).await),
    ] {
        assert_eq!(one.unwrap_err().problem(), other.unwrap_err().problem());
    }
    let row = node.get(ROW).await.expect(200).body;
    assert_eq!([&row["available"], &row["reserved"], &row["sold"]], [35, 0, 25]);
    cluster.audit().await;
}
