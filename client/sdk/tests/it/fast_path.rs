//! Tests the fast path of a client that coalesces requests. Concurrent calls that create a hold, or confirm or release all of it, are
//! sent as one binary batch. A call that gets no final result from the batch is retried as an ordinary request.

use std::time::{Duration, Instant};

use holdfast_sdk::api::{CALLS_PATH, ErrorCode, Hold, HoldConfirmation, WireBatch};
use holdfast_sdk::model::{
    ClusterTime, Command, HoldDetail, HoldId, HoldStatus, HoldView, MODEL_VERSION, Outcome, Refusal, Reply,
    Seq, codec,
};
use holdfast_sdk::{Client, Error, Options};

use crate::support::{Act, Node, client, held, hold, impatient, partial_confirmation};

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
    Act::Answer(200, Vec::new(), codec::encode(&results.into_iter().map(reply).collect::<Vec<_>>()))
}

/// The response of a node that does not support coalesced requests.
fn no_calls() -> Act {
    Act::Answer(404, Vec::new(), Vec::new())
}

#[tokio::test]
async fn concurrent_calls_share_one_batch_and_each_gets_its_own_result() {
    let unknown = Err(Refusal::UnknownHold { hold: id() });
    let made = || Ok(Outcome::Hold(view()));
    let node = Node::start([replies([made(), unknown, made()])]).await;
    let client = client(&[&node.address]).with_coalescing();
    let whole = HoldConfirmation::new();
    let (first, second, third) = tokio::join!(
        client.hold_sourced(hold()),
        client.confirm_hold(id(), &whole),
        client.confirm_hold(id(), &whole)
    );
    assert_eq!(first.unwrap(), Hold::from(&view()));
    let refused = second.unwrap_err();
    assert_eq!(refused.problem().map(|problem| problem.code), Some(ErrorCode::UnknownHold), "{refused}");
    assert_eq!(third.unwrap(), Hold::from(&view()));

    let seen = node.seen();
    let [batch] = &seen[..] else { panic!("expected one request for all calls: {seen:?}") };
    assert_eq!(batch.path, format!("/batch?details=true&modelVersion={MODEL_VERSION}").as_str());
    let codec::AtMost(sent): WireBatch = codec::decode_fast(&batch.body).unwrap();
    let Command::Reserve { hold, .. } = &sent[0].command else { panic!("{sent:?}") };
    assert!(!hold.uuid().is_nil());
}

#[tokio::test]
async fn a_refused_batch_falls_back_to_individual_requests() {
    for trouble in [
        Act::problem(ErrorCode::StorageLow),
        Act::problem(ErrorCode::Forbidden),
        replies([Err(Refusal::KeyTableFull { cap_bytes: 1 })]),
    ] {
        let node = Node::start([trouble, no_calls(), Act::json(&held())]).await;
        client(&[&node.address]).with_coalescing().hold_sourced(hold()).await.unwrap();
        let paths: Vec<String> = node.seen().into_iter().map(|request| request.path).collect();
        assert_eq!(
            paths,
            [format!("/batch?details=true&modelVersion={MODEL_VERSION}").as_str(), CALLS_PATH, "/holds"]
        );
    }
}

#[tokio::test]
async fn a_write_goes_directly_to_a_server_that_refuses_coalesced_requests() {
    for status in [403, 404, 405, 413] {
        let node = Node::start([Act::Answer(status, Vec::new(), Vec::new()), Act::json(&held())]).await;
        client(&[&node.address])
            .with_coalescing()
            .with_key("mine")
            .unwrap()
            .hold_sourced(hold())
            .await
            .unwrap();
        let paths: Vec<String> = node.seen().into_iter().map(|request| request.path).collect();
        assert_eq!(paths, [CALLS_PATH, "/holds"], "{status}");
    }
}

#[tokio::test]
async fn a_batch_without_a_response_is_retried_with_the_same_ids_or_reported_as_unknown() {
    let node = Node::start([Act::Cut, no_calls(), Act::json(&held())]).await;
    client(&[&node.address]).with_coalescing().hold_sourced(hold()).await.unwrap();
    let seen = node.seen();
    let codec::AtMost(sent): WireBatch = codec::decode_fast(&seen[0].body).unwrap();
    let Command::Reserve { hold: first, .. } = &sent[0].command else { panic!("{sent:?}") };
    assert_eq!(seen.last().unwrap().json()["holdId"], first.to_string());

    let node = Node::start([Act::Cut, Act::problem(ErrorCode::NoLeader)]).await;
    let client = Client::new([&node.address], impatient()).unwrap().with_coalescing();
    let error = client.hold_sourced(hold()).await.unwrap_err();
    assert!(matches!(error, Error::OutcomeUnknown(_)), "{error}");
}

#[tokio::test]
async fn caller_supplied_keys_and_partial_confirmations_bypass_the_fast_path() {
    let answer = || Act::json(&held());
    let node = Node::start([no_calls(), answer(), no_calls(), answer()]).await;
    let client = client(&[&node.address]).with_coalescing();
    client.with_key("mine").unwrap().hold_sourced(hold()).await.unwrap();
    client.confirm_hold(id(), &partial_confirmation()).await.unwrap();
    assert!(node.seen().iter().all(|request| !request.path.starts_with("/batch")));
}

#[tokio::test]
async fn the_client_waits_for_the_retry_after_of_an_overloaded_node() {
    let full = Act::problem(ErrorCode::Overloaded).with("retry-after", "1");
    let node = Node::start([full, no_calls(), Act::json(&held())]).await;
    let started = Instant::now();
    client(&[&node.address]).with_coalescing().hold_sourced(hold()).await.unwrap();
    assert!(started.elapsed() >= Duration::from_secs(1), "{:?}", started.elapsed());
}

#[tokio::test]
async fn the_call_timeout_overrides_a_longer_attempt_timeout() {
    let node = Node::start([Act::Silent]).await;
    let options = Options { attempt_timeout: Duration::from_secs(60), ..impatient() };
    let client = Client::new([&node.address], options).unwrap().with_coalescing();
    let started = Instant::now();
    let error = client.hold_sourced(hold()).await.unwrap_err();
    assert!(matches!(error, Error::OutcomeUnknown(_)), "{error}");
    assert!(started.elapsed() < Duration::from_secs(30), "{:?}", started.elapsed());
}
