//! Outbound webhooks of the sync and order services: 410 Gone, `Retry-After`, the proxy and the allow-list.
//!
//! Every URL here names a loopback server that the test itself started. Link-local addresses are covered by the guard's unit
//! tests, which only classify them.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use axum::Router;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use axum::routing::post;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use holdfast_http::{Limits, serve};
use holdfast_kit::{Behaviour, Cluster, Http, OrderService, Receiver, Refunder, Sync, eventually};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};

/// The delay that the throttling receiver asks for.
const RETRY_AFTER: Duration = Duration::from_secs(2);

type Log<T> = Arc<Mutex<Vec<T>>>;

/// Starts one node that stocks item A in store S1.
async fn stocked_cluster() -> (Cluster, Http) {
    let mut cluster = Cluster::start(1).await;
    let node = cluster.leader_http().await;
    node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 10})).await.expect(201);
    (cluster, node)
}

async fn add_stock(node: &Http) -> u64 {
    let adjusted = node.post("/inventory/S1/items/A/adjust", json!({"delta": 1, "reason": "test"})).await;
    adjusted.expect(200).body["lastSeq"].as_u64().unwrap()
}

/// Pays for a cancelled order, which makes a refund due.
async fn make_refund_due(order_service: &Http) {
    let id = format!("O-{}", uuid::Uuid::now_v7());
    let lines = json!([{"storeId": "S1", "itemId": "A", "qty": 1}]);
    order_service.post("/orders", json!({"orderId": id, "lines": lines})).await.expect(201);
    order_service.post(&format!("/orders/{id}/cancel"), json!({})).await.expect(200);
    let payment = json!({"paymentId": "p1", "outcome": "SUCCEEDED"});
    order_service.post(&format!("/orders/{id}/payment"), payment).await.expect(200);
}

/// Subscribes a receiver to a store, and returns the request that did so, with the subscription's ID.
async fn subscribe(sync: &Http, store: &str, receiver: &Receiver) -> Value {
    let secret = Receiver::secret();
    receiver.add_secret(&secret);
    let mut request = json!({"url": receiver.url(), "secret": secret});
    let created = sync.post(&format!("/stores/{store}/subscriptions"), request.clone()).await.expect(201);
    request["subscriptionId"] = created.body["subscriptionId"].clone();
    request
}

/// Waits until the store's only subscription meets a condition.
async fn wait_for_status(sync: &Http, store: &str, condition: impl Fn(&Value) -> bool) {
    let path = format!("/stores/{store}/subscriptions");
    eventually("the subscription has the expected status", || async {
        condition(&sync.get(&path).await.body["subscriptions"][0]).then_some(())
    })
    .await;
}

async fn wait_for_metric(service: &Http, name: &str, condition: impl Fn(u64) -> bool) {
    eventually(name, || async {
        let text = service.get("/metrics").await.text;
        let value = text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse::<u64>().ok())?;
        condition(value).then_some(())
    })
    .await;
}

fn host_of(url: &str) -> String {
    reqwest::Url::parse(url).unwrap().host_str().unwrap().to_owned()
}

/// Starts a receiver that responds to every request with 503 and a `Retry-After` date. Its clock is decades behind. Returns its
/// port on 127.0.0.1 and the arrival time of each request.
async fn start_throttling_receiver() -> (u16, Log<Instant>) {
    let arrivals = Log::<Instant>::default();
    let log = arrivals.clone();
    let handler = move || {
        log.lock().unwrap().push(Instant::now());
        let headers =
            [("date", "Sun, 06 Nov 1994 08:49:37 GMT"), ("retry-after", "Sun, 06 Nov 1994 08:49:39 GMT")];
        std::future::ready((StatusCode::SERVICE_UNAVAILABLE, headers).into_response())
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let port = listener.local_addr().unwrap().port();
    let app: Router = Router::new().route("/hook", post(handler));
    tokio::spawn(serve(listener, None, app, Limits::default(), std::future::pending()));
    (port, arrivals)
}

/// Starts a forward proxy. Returns its address and the head of the first request on each connection.
async fn start_proxy() -> (SocketAddr, Log<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, heads) = (listener.local_addr().unwrap(), Log::<String>::default());
    let log = heads.clone();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(relay(client, log.clone()));
        }
    });
    (address, heads)
}

async fn relay(mut client: TcpStream, heads: Log<String>) -> std::io::Result<()> {
    let mut head = String::new();
    while !head.ends_with("\r\n\r\n") {
        head.push(char::from(client.read_u8().await?));
    }
    heads.lock().unwrap().push(head.clone());
    let target = head.split(' ').nth(1).unwrap().trim_start_matches("http://");
    let target: SocketAddr = target.split('/').next().unwrap().parse().unwrap();
    assert!(target.ip().is_loopback(), "{target}");
    let mut server = TcpStream::connect(target).await?;
    if head.starts_with("CONNECT ") {
        client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").await?;
    } else {
        let origin_form = head.replacen(&format!("http://{target}"), "", 1);
        server.write_all(origin_form.as_bytes()).await?;
    }
    copy_bidirectional(&mut client, &mut server).await.map(drop)
}

#[tokio::test]
async fn a_410_disables_the_subscription_until_it_is_enabled() {
    let (cluster, node) = stocked_cluster().await;
    let mut sync = Sync::start(&cluster, &["--subscriptions-every-ms", "50"]).await;
    let (http, receiver) = (sync.http(), Receiver::start().await);
    let request = subscribe(&http, "S1", &receiver).await;
    let path = format!("/stores/S1/subscriptions/{}", request["subscriptionId"].as_str().unwrap());
    wait_for_status(&http, "S1", |status| status["deliveredSeq"].is_u64()).await;

    // A 410 response disables the subscription. Each of the four ways to re-enable it must resend the message that was rejected.
    for method in ["route", "subscribe again", "replay", "delete the letter"] {
        receiver.behave(Behaviour::Reject(410));
        let before = receiver.received().len();
        let seq = add_stock(&node).await;
        wait_for_metric(&http, "holdfast_sync_subscriptions_disabled", |count| count == 1).await;
        wait_for_status(&http, "S1", |status| status["disabled"] == true).await;
        assert_eq!(http.get("/stores").await.expect(200).body["stores"][0]["disabled"], 1);
        assert_eq!(receiver.received().len(), before + 1, "a 410 is not retried");
        let letters = http.get("/dlq").await.expect(200).body;
        let letter = format!("/dlq/{}", letters["letters"][0]["letterId"].as_str().unwrap());
        receiver.behave(Behaviour::Accept);
        let enabled = match method {
            "route" => http.post(&format!("{path}/enable"), json!({})).await,
            "subscribe again" => http.post("/stores/S1/subscriptions", request.clone()).await,
            "replay" => http.post(&format!("{letter}/replay"), json!({})).await,
            _ => http.send(Method::DELETE, &letter, &[], None).await,
        };
        enabled.expect(200);
        wait_for_status(&http, "S1", |status| status["deliveredSeq"] == seq).await;
        let received = receiver.received();
        assert_eq!(
            (received.len(), &received[before + 1].id),
            (before + 2, &received[before].id),
            "{method}"
        );
    }

    // The subscription stays disabled after a crash that also loses the service's directory.
    receiver.behave(Behaviour::Reject(410));
    add_stock(&node).await;
    wait_for_status(&http, "S1", |status| status["disabled"] == true).await;
    sync.kill().await;
    std::fs::remove_dir_all(&sync.dir).unwrap();
    receiver.behave(Behaviour::Accept);
    let before = receiver.received().len();
    sync.run();
    sync.ready().await;
    let http = sync.http();
    wait_for_metric(&http, "holdfast_sync_subscriptions_disabled", |count| count == 1).await;
    let other = Receiver::start().await;
    subscribe(&http, "S1", &other).await;
    eventually("another subscription is served", || async { other.received().pop() }).await;
    assert_eq!(receiver.received().len(), before);

    http.send(Method::DELETE, &path, &[], None).await.expect(200);
    eventually("the dead letter for the 410 is deleted with its subscription", || async {
        (http.get("/dlq").await.body["letters"] == json!([])).then_some(())
    })
    .await;
    http.post(&format!("{path}/enable"), json!({})).await.expect_problem(404, "unknown_subscription");
}

#[tokio::test]
async fn both_services_wait_until_a_retry_after_date() {
    let (cluster, _node) = stocked_cluster().await;
    let (store_port, store_arrivals) = start_throttling_receiver().await;
    let (refund_port, refund_arrivals) = start_throttling_receiver().await;
    let sync = Sync::start(&cluster, &["--webhook-backoff-ms", "1"]).await;
    let refund_url = format!("http://127.0.0.1:{refund_port}/hook");
    let order =
        OrderService::start(&cluster, &["--refund-url", &refund_url, "--refund-backoff-ms", "1"]).await;
    let request = json!({"url": format!("http://127.0.0.1:{store_port}/hook")});
    sync.http().post("/stores/S1/subscriptions", request).await.expect(201);
    make_refund_due(&order.http()).await;
    for arrivals in [store_arrivals, refund_arrivals] {
        let gap = eventually("the request is retried", || async {
            let arrivals = arrivals.lock().unwrap();
            Some(arrivals.get(1)?.duration_since(arrivals[0]))
        })
        .await;
        assert!(gap >= RETRY_AFTER, "{gap:?}");
    }
}

#[tokio::test]
async fn both_services_use_the_proxy_with_credentials_except_for_excluded_hosts() {
    let (cluster, _node) = stocked_cluster().await;
    let (address, heads) = start_proxy().await;
    let proxy = format!("http://holdfast:p%40ss@{address}");
    let (tunnelled, excluded) = (Receiver::start_secure().await, Receiver::start().await);
    let refunder = Refunder::start(204).await;
    let (ca, no_proxy) = (tunnelled.ca(), host_of(&excluded.url()));
    let flags = ["--webhook-proxy", &proxy, "--webhook-no-proxy", &no_proxy, "--webhook-ca", &ca];
    let sync = Sync::start(&cluster, &flags).await;
    let order =
        OrderService::start(&cluster, &["--refund-url", &refunder.url, "--refund-proxy", &proxy]).await;
    make_refund_due(&order.http()).await;
    for receiver in [&tunnelled, &excluded] {
        subscribe(&sync.http(), "S1", receiver).await;
        eventually("the message arrives", || async { receiver.received().pop() }).await;
    }
    eventually("the refund arrives", || async { refunder.asked().remove("p1") }).await;

    let heads = heads.lock().unwrap().clone();
    let credentials = format!("Basic {}", STANDARD.encode("holdfast:p@ss"));
    for start in [format!("CONNECT {}:", host_of(&tunnelled.url())), format!("POST {} ", refunder.url)] {
        assert!(
            heads.iter().any(|head| head.starts_with(&start) && head.contains(&credentials)),
            "{heads:?}"
        );
    }
    assert!(!heads.iter().any(|head| head.contains(&no_proxy)), "{heads:?}");
}

#[tokio::test]
async fn an_allow_list_stops_both_services_from_calling_an_unlisted_receiver() {
    let (cluster, node) = stocked_cluster().await;
    let (port, arrivals) = start_throttling_receiver().await;
    let (by_address, by_name) =
        (format!("http://127.0.0.1:{port}/hook"), format!("http://localhost:{port}/hook"));
    let listed = Receiver::start().await;
    let allow = format!("{}/32", host_of(&listed.url()));
    let is_refused =
        |status: &Value| status["lastError"].as_str().is_some_and(|why| why.contains("allow-list"));

    let sync = Sync::start(&cluster, &["--webhook-allow", &allow, "--subscriptions-every-ms", "50"]).await;
    let http = sync.http();
    subscribe(&http, "S1", &listed).await;
    eventually("the listed receiver is served", || async { listed.received().pop() }).await;
    for host in ["127.0.0.1", "2130706433", "0x7f.1", "[::ffff:127.0.0.1]"] {
        let refused =
            http.post("/stores/S2/subscriptions", json!({"url": format!("http://{host}:{port}/hook")})).await;
        assert!(refused.expect_problem(400, "malformed").text.contains("allow-list"), "{host}");
    }
    // The allow-list also applies at delivery time: to the address that a host name resolves to, and to a subscription that was
    // created directly on a node and so bypassed the sync service's check.
    http.post("/stores/S2/subscriptions", json!({"url": by_name})).await.expect(201);
    let on_node = json!({"storeId": "S3", "url": by_address, "secret": Receiver::secret()});
    node.post("/subscriptions", on_node).await.expect(201);
    wait_for_status(&http, "S2", is_refused).await;
    wait_for_status(&http, "S3", is_refused).await;

    let mut refused =
        OrderService::prepare(&cluster, &["--refund-url", &by_address, "--refund-allow", &allow]);
    refused.run();
    assert_eq!(refused.wait().await, 2);
    assert!(refused.output().contains("allow-list"), "{}", refused.output());
    let (address, heads) = start_proxy().await;
    let proxy = format!("http://{address}");
    let flags = ["--refund-url", &by_name, "--refund-allow", &allow, "--refund-proxy", &proxy];
    let order = OrderService::start(&cluster, &flags).await;
    make_refund_due(&order.http()).await;
    wait_for_metric(&order.http(), "holdfast_order_refund_attempts_failed_total", |count| count > 0).await;
    assert!(heads.lock().unwrap().is_empty(), "the proxy received no request");
    assert!(arrivals.lock().unwrap().is_empty(), "the unlisted receiver got nothing");
}
