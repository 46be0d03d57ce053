//! The web shop trades with a real node. Its history passes the checkers, and fails them if a proxy plants a bug in that node.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use holdfast_chaos::ApiClient;
use holdfast_chaos::check::{Report, check};
use holdfast_chaos::deferred::shop::{self, ShopEvent};
use holdfast_chaos::deferred::{DeferredClients, Workload};
use holdfast_chaos::history::{self, Event, History};
use holdfast_kit::{Cluster, Http, scratch_dir};
use serde_json::{Value, json};
use tokio::net::TcpListener;

/// The number of purchases that are settled on one node.
const PURCHASES: usize = 40;

/// The most nodes on which a test waits for something that is likely on each.
const MAX_RUNS: usize = 10;

/// Changes the body of a request on its way to the node.
type Bug = fn(&mut Value);

struct Run {
    events: Vec<Event>,
    ledger: Vec<Value>,
}

impl Run {
    async fn with(bug: Bug) -> Self {
        let mut cluster = Cluster::start(1).await;
        let node = cluster.leader_http().await;
        node.send(Method::PUT, "/config", &[], Some(shop::settings())).await.expect(200);
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let api = Arc::new(ApiClient::new(vec![listener.local_addr().unwrap().to_string()], 2000));
        let router = proxy(node.clone(), bug);
        tokio::spawn(async move { axum::serve(listener, router).await });

        let dir = scratch_dir();
        let path = dir.path().join("history.jsonl");
        let history = Arc::new(History::create(&path, 0).unwrap());
        let workload = Workload { clients: 0, buyers: 16, has_newest_rules: true };
        let buyers = DeferredClients::start(&api, &history, Default::default(), workload);
        let is_settled = |event: &&Event| matches!(event, Event::Shop(ShopEvent::Settled(_)));
        let is_enough = |events: &[Event]| events.iter().filter(is_settled).count() >= PURCHASES;
        buyers.run_until(Duration::from_secs(60), is_enough).await;
        assert_eq!(buyers.stop().await, 0, "buyers panicked");
        history.flush();
        let page = node.get("/movements?after=0&limit=5000").await.expect(200).body;
        Self { events: history::read(&path).unwrap(), ledger: page["movements"].as_array().unwrap().clone() }
    }

    fn report(&self) -> Report {
        check(&self.events, &self.ledger)
    }

    fn violates(&self, kind: &str, text: &str) -> bool {
        let prefix = format!("{kind}: ");
        self.report().violations.iter().any(|it| it.starts_with(&prefix) && it.contains(text))
    }
}

fn proxy(node: Http, bug: Bug) -> Router {
    Router::new().fallback(move |method: Method, uri: Uri, headers: HeaderMap, body: Bytes| async move {
        let mut body = serde_json::from_slice(&body).ok();
        body.iter_mut().for_each(bug);
        let key = headers.get("idempotency-key").map(|key| ("idempotency-key", key.to_str().unwrap()));
        let response = node.send(method, uri.path(), key.as_slice(), body).await;
        (StatusCode::from_u16(response.status).unwrap(), response.headers, response.text)
    })
}

/// Requires a bug to cause each of the violations, which are given by their kind and a part of their text.
async fn assert_caught(bug: Bug, violations: &[(&str, &str)]) {
    let mut missing = violations.to_vec();
    for _ in 0..MAX_RUNS {
        let run = Run::with(bug).await;
        missing.retain(|(kind, text)| !run.violates(kind, text));
        if missing.is_empty() {
            return;
        }
    }
    panic!("the checkers never reported {missing:?}");
}

#[tokio::test]
async fn a_correct_node_passes_and_the_shop_reaches_every_step() {
    let mut coverage = Report::default().deferred;
    for _ in 0..MAX_RUNS {
        let report = Run::with(|_| {}).await.report();
        assert_eq!(report.violations, Vec::<String>::new());
        coverage.add(&report.deferred);
        if !coverage.missing().iter().any(|case| case.starts_with("shop ")) {
            return;
        }
    }
    panic!("the shop never reached some of {:?}", coverage.missing());
}

#[tokio::test]
async fn an_authorization_that_is_accepted_for_goods_that_are_gone_is_caught() {
    let bug: Bug = |body| {
        if body["outcome"] == "AUTHORIZED" {
            body["ifShort"] = "ACCEPT".into();
        }
    };
    assert_caught(bug, &[("gone goods", "ORDER_COMMITTED")]).await;
}

#[tokio::test]
async fn money_that_is_kept_for_cancelled_goods_is_caught() {
    let bug: Bug = |body| {
        if body["lines"].is_array() && body["amountMinor"].as_u64() > Some(1) {
            body["amountMinor"] = 1.into();
        }
    };
    assert_caught(bug, &[("kept money", "")]).await;
}

#[tokio::test]
async fn goods_that_leave_after_an_ignored_revocation_are_caught() {
    let bug: Bug = |body| {
        if body["outcome"] == "REVOKED" {
            body["outcome"] = "PENDING".into();
        }
    };
    assert_caught(bug, &[("revoked payment", "")]).await;
}

#[tokio::test]
async fn refunds_of_more_than_was_captured_are_caught() {
    let bug: Bug = |body| {
        if body["outcome"] == "SUCCEEDED" {
            body["amountMinor"] = (body["amountMinor"].as_u64().unwrap() + 1000).into();
        }
    };
    assert_caught(bug, &[("refund", "on a payment of"), ("refund", "the provider does not have")]).await;
}

#[tokio::test]
async fn a_late_payment_that_is_refunded_while_its_goods_are_there_is_caught() {
    let bug: Bug = |body| {
        if body["outcome"].is_string() {
            body["reacquire"] = false.into();
        }
    };
    assert_caught(bug, &[("needless refund", "EXPIRED")]).await;
}

#[test]
fn goods_must_not_leave_after_a_revocation_in_the_ledger_until_another_payment() {
    let violations = |events: &[(&str, &str)]| {
        let record = |(seq, (kind, payment)): (u64, (&str, &str))| json!({"seq": seq, "kind": kind, "orderId": "O-1", "storeIds": ["web"], "paymentId": payment});
        check(&[], &Vec::from_iter((1..).zip(events.iter().copied()).map(record))).violations
    };
    let revoked = [("ORDER_COMMITTED", "first"), ("ORDER_PAYMENT_REVOKED", "first")];
    let (paid, fulfilled) = (("ORDER_PAID", "second"), ("ORDER_FULFILLED", ""));
    assert_eq!(violations(&[&revoked[..], &[paid, fulfilled]].concat()), Vec::<String>::new());
    let found = violations(&[&revoked[..], &[fulfilled, paid]].concat());
    assert!(matches!(&found[..], [only] if only.starts_with("revoked payment: ")), "{found:?}");
}
