//! Tests coalescing. A lone call is a plain request. Concurrent calls of a checkout share a binary batch, and other writes share a
//! `POST /calls`. A call that gets no final result from its batch is retried as an ordinary request.

use std::time::{Duration, Instant};

use holdfast_sdk::api::{CALLS_PATH, ErrorCode, Hold, HoldConfirmation, WireBatch, encode_explained};
use holdfast_sdk::model::{
    ClusterTime, Command, HoldDetail, HoldId, HoldStatus, HoldView, Outcome, Refusal, Reply, Seq, codec,
};
use holdfast_sdk::{Client, Error, Options};

use crate::support::{Act, Node, RecordedRequest, client, held, hold, impatient, partial_confirmation};

fn id() -> HoldId {
    held()["holdId"].as_str().unwrap().parse().unwrap()
}

fn view() -> HoldView {
    HoldView {
        hold: id(),
        status: HoldStatus::Held,
        expires_at: Some(ClusterTime(5)),
        expires_at_utc: None,
        expires_in_ms: Some(5),
        owner: None,
        order: None,
        lines: Vec::new(),
        detail: HoldDetail::default(),
    }
}

fn replies(results: impl IntoIterator<Item = Result<Outcome, Refusal>>) -> Act {
    let reply = |result| Reply { result, seq: Seq(1), replayed: false };
    let replies = Vec::from_iter(results.into_iter().map(reply));
    Act::Answer(200, Vec::new(), encode_explained(&replies, &Vec::new()))
}

/// Starts a node that never responds to its first request, and then follows `acts`.
async fn node_after_a_slow_call(acts: impl IntoIterator<Item = Act>) -> Node {
    Node::start([Act::Silent].into_iter().chain(acts)).await
}

async fn await_requests(node: &Node, count: usize) {
    while node.seen().len() < count {
        tokio::task::yield_now().await;
    }
}

/// Runs `calls` while the first request of `client` is in flight. They must not wait for it.
async fn beside_a_slow_call<T>(client: &Client, node: &Node, calls: impl Future<Output = T>) -> T {
    let calls = async {
        await_requests(node, 1).await;
        calls.await
    };
    tokio::select! {
        slow = client.hold_sourced(hold()) => panic!("the slow call has ended first: {slow:?}"),
        result = calls => result,
    }
}

/// The routes of the requests after the slow one.
fn routes(node: &Node) -> Vec<String> {
    node.seen()[1..].iter().map(|request| request.path.split('?').next().unwrap().to_owned()).collect()
}

fn commands(batch: &RecordedRequest) -> Vec<Command> {
    let codec::AtMost(sent): WireBatch = codec::decode_fast(&batch.body).unwrap();
    sent.into_iter().map(|one| one.command).collect()
}

/// The id of the hold that a batch's first command creates.
fn hold_of(batch: &RecordedRequest) -> HoldId {
    let sent = commands(batch);
    let &Command::Reserve { hold, .. } = sent[0].plain() else { panic!("{sent:?}") };
    hold
}

#[tokio::test]
async fn concurrent_calls_share_one_batch_and_each_gets_its_own_result() {
    let unknown = Err(Refusal::UnknownHold { hold: id() });
    let made = || Ok(Outcome::Hold(view()));
    let node = node_after_a_slow_call([replies([made(), unknown, made()])]).await;
    let (client, whole) = (client(&[&node.address]), HoldConfirmation::new());
    let calls = async {
        tokio::join!(
            client.hold_sourced(hold()),
            client.confirm_hold(id(), &whole),
            client.confirm_hold(id(), &whole)
        )
    };
    let (first, second, third) = beside_a_slow_call(&client, &node, calls).await;
    assert_eq!(first.unwrap(), Hold::from(&view()));
    let refused = second.unwrap_err();
    assert_eq!(refused.problem().map(|problem| problem.code), Some(ErrorCode::UnknownHold), "{refused}");
    assert_eq!(third.unwrap(), Hold::from(&view()));

    assert_eq!(node.seen()[0].path, "/holds", "a lone call is a plain request");
    assert_eq!(routes(&node), ["/batch"]);
    assert!(!hold_of(&node.seen()[1]).uuid().is_nil());
}

#[tokio::test]
async fn a_slow_batch_holds_up_no_later_call_and_a_cancelled_call_is_not_sent() {
    let node = node_after_a_slow_call([Act::Silent, replies([Ok(Outcome::Hold(view()))])]).await;
    let (client, whole) = (client(&[&node.address]), HoldConfirmation::new());
    let later = async {
        await_requests(&node, 2).await;
        tokio::select! {
            biased;
            cancelled = client.hold_sourced(hold()) => panic!("{cancelled:?}"),
            () = std::future::ready(()) => client.confirm_hold(id(), &whole).await,
        }
    };
    beside_a_slow_call(&client, &node, beside_a_slow_call(&client, &node, later)).await.unwrap();
    let sent = commands(&node.seen()[2]);
    assert!(matches!(&sent[..], [only] if matches!(only.plain(), Command::Confirm { .. })), "{sent:?}");
}

#[tokio::test]
async fn a_refused_batch_falls_back_to_individual_requests() {
    for trouble in [
        Act::problem(ErrorCode::StorageLow),
        Act::problem(ErrorCode::Forbidden).with("holdfast-applied-seq", "1"),
        replies([Err(Refusal::KeyTableFull { cap_bytes: 1 })]),
    ] {
        let node = node_after_a_slow_call([trouble, no_route(), Act::json(&held())]).await;
        let client = client(&[&node.address]);
        beside_a_slow_call(&client, &node, client.hold_sourced(hold())).await.unwrap();
        assert_eq!(routes(&node), ["/batch", CALLS_PATH, "/holds"]);
    }
}

fn no_route() -> Act {
    Act::Answer(404, Vec::new(), Vec::new())
}

#[tokio::test]
async fn a_server_that_refuses_coalesced_requests_is_asked_only_once() {
    for status in [403, 404, 405, 413] {
        let refusal = || Act::Answer(status, Vec::new(), Vec::new());
        let node = node_after_a_slow_call([refusal(), refusal(), Act::json(&held())]).await;
        let client = client(&[&node.address]);
        let twice = async { client.hold_sourced(hold()).await.and(client.hold_sourced(hold()).await) };
        beside_a_slow_call(&client, &node, twice).await.unwrap();
        assert_eq!(routes(&node), ["/batch", CALLS_PATH, "/holds", "/holds"], "{status}");
    }
}

#[tokio::test]
async fn a_batch_without_a_response_is_retried_with_the_same_ids_or_reported_as_unknown() {
    let node = node_after_a_slow_call([Act::Cut, no_route(), Act::json(&held())]).await;
    let client = client(&[&node.address]);
    beside_a_slow_call(&client, &node, client.hold_sourced(hold())).await.unwrap();
    let seen = node.seen();
    assert_eq!(seen.last().unwrap().json()["holdId"], hold_of(&seen[1]).to_string());

    let node = Node::start([Act::Cut, Act::Cut, Act::problem(ErrorCode::NoLeader)]).await;
    let client = Client::new([&node.address], impatient()).unwrap();
    let results = tokio::join!(client.hold_sourced(hold()), client.hold_sourced(hold()));
    assert!(matches!(results, (Err(Error::OutcomeUnknown(_)), Err(Error::OutcomeUnknown(_)))), "{results:?}");
}

#[tokio::test]
async fn each_kind_of_write_shares_only_a_request_that_keeps_its_meaning() {
    for (key, is_partial, is_coalescing, route) in [
        (Some("mine"), false, true, CALLS_PATH),
        (None, true, true, CALLS_PATH),
        (Some(r#""quoted""#), false, true, "/holds"),
        (None, false, false, "/holds"),
    ] {
        let node = node_after_a_slow_call([no_route()]).await;
        let shared = client(&[&node.address]);
        let client = key.map_or_else(|| shared.clone(), |key| shared.with_key(key).unwrap());
        let client = if is_coalescing { client } else { client.without_coalescing() };
        let call = async {
            match is_partial {
                true => client.confirm_hold(id(), &partial_confirmation()).await,
                false => client.hold_sourced(hold()).await,
            }
        };
        beside_a_slow_call(&shared, &node, call).await.unwrap_err();
        assert_eq!(routes(&node)[0], route, "{key:?}");
    }
}

#[tokio::test]
async fn calls_under_a_rate_limit_are_counted_one_by_one() {
    let limited = Act::json(&held()).with("ratelimit-policy", "policy").with("ratelimit", "left");
    let node = Node::start([limited, Act::json(&held())]).await;
    let client = client(&[&node.address]);
    client.hold_sourced(hold()).await.unwrap();
    let _ = tokio::join!(client.hold_sourced(hold()), client.hold_sourced(hold()));
    let routes = routes(&node);
    assert!(routes.iter().any(|it| it == CALLS_PATH) && routes.iter().all(|it| it != "/batch"), "{routes:?}");
}

#[tokio::test]
async fn the_client_waits_for_the_retry_after_of_an_overloaded_node() {
    let full = Act::problem(ErrorCode::Overloaded).with("retry-after", "1");
    let node = node_after_a_slow_call([full, no_route(), Act::json(&held())]).await;
    let (client, started) = (client(&[&node.address]), Instant::now());
    beside_a_slow_call(&client, &node, client.hold_sourced(hold())).await.unwrap();
    assert!(started.elapsed() >= Duration::from_secs(1), "{:?}", started.elapsed());
}

#[tokio::test]
async fn the_call_timeout_overrides_a_longer_attempt_timeout() {
    let node = Node::start([Act::Silent]).await;
    let options = Options { attempt_timeout: Duration::from_secs(60), ..impatient() };
    let client = Client::new([&node.address], options).unwrap();
    let started = Instant::now();
    let results = tokio::join!(client.hold_sourced(hold()), client.hold_sourced(hold()));
    assert!(matches!(results, (Err(Error::OutcomeUnknown(_)), Err(Error::OutcomeUnknown(_)))), "{results:?}");
    assert!(started.elapsed() < Duration::from_secs(30), "{:?}", started.elapsed());
}
