//! Tests which requests are retried, and that retries reuse their ID or idempotency key.

use std::time::{Duration, Instant};

use holdfast_sdk::api::{Adjustment, ErrorCode, HoldConfirmation, ReleaseHold, Sale};
use holdfast_sdk::model::{HoldId, ItemId, Reason, StoreId};
use holdfast_sdk::{Client, Error};
use serde_json::json;

use crate::support::{Act, Node, client, held, hold, impatient, lines, nobody, partial_confirmation, row};

fn s1_a() -> (StoreId, ItemId) {
    (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap())
}

fn adjust() -> Adjustment {
    let reason = Reason::new("found one").unwrap();
    Adjustment::new(1, reason)
}

#[tokio::test]
async fn a_hold_is_retried_with_its_generated_id() {
    for trouble in [Act::Cut, Act::Half, Act::problem(ErrorCode::OutcomeUnknown)] {
        let node = Node::start([trouble.clone(), trouble, Act::json(&held())]).await;
        client(&[&node.address]).hold_sourced(hold()).await.unwrap();
        let seen = node.seen();
        assert_eq!(seen.len(), 3);
        assert!(seen[0].json()["holdId"].as_str().unwrap().starts_with("H-"));
        assert!(seen.iter().all(|request| request.body == seen[0].body && request.key().is_none()));
    }
}

#[tokio::test]
async fn a_caller_supplied_hold_id_is_kept() {
    let node = Node::start([Act::json(&held())]).await;
    let id: HoldId = "H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5".parse().unwrap();
    let mut body = hold();
    body.hold_id = Some(id);
    client(&[&node.address]).hold_sourced(body).await.unwrap();
    assert_eq!(node.seen()[0].json()["holdId"], id.to_string());
}

#[tokio::test]
async fn a_write_without_an_id_keeps_one_idempotency_key_across_nodes_and_attempts() {
    let (store, item) = s1_a();
    let second = Node::start([Act::Half, Act::json(&row())]).await;
    let first = Node::start([Act::Cut, Act::redirect(&second.address)]).await;
    let client = client(&[&first.address, &second.address]);
    client.adjust_row(&store, &item, &adjust()).await.unwrap();
    client.adjust_row(&store, &item, &adjust()).await.unwrap();
    let seen: Vec<_> = first.seen().into_iter().chain(second.seen()).collect();
    let keys: std::collections::BTreeSet<_> = seen.iter().map(|request| request.key().unwrap()).collect();
    assert_eq!(keys.len(), 2, "one key for each call: {keys:?}");
    assert!(seen.len() > 3, "the first call took several attempts");
}

#[tokio::test]
async fn partial_hold_operations_and_extensions_get_a_key_but_whole_ones_do_not() {
    let id: HoldId = "H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5".parse().unwrap();
    let node = Node::start([Act::json(&held())]).await;
    let client = client(&[&node.address]);
    client.confirm_hold(id, &HoldConfirmation::new()).await.unwrap();
    client.release(id, &ReleaseHold { lines: None, reason: None }).await.unwrap();
    client.confirm_hold(id, &partial_confirmation()).await.unwrap();
    client.release(id, &ReleaseHold { lines: Some(lines()), reason: None }).await.unwrap();
    client.extend(id, 60).await.unwrap();
    let keyed: Vec<bool> = node.seen().iter().map(|request| request.key().is_some()).collect();
    assert_eq!(keyed, [false, false, true, true, true]);
}

#[tokio::test]
async fn a_sale_gets_an_idempotency_key_only_if_it_has_no_event_id() {
    let (store, item) = s1_a();
    let node = Node::start([Act::json(&row())]).await;
    let client = client(&[&node.address]);
    let event: Sale =
        serde_json::from_value(json!({"qty": 1, "eventId": "E1", "occurredAt": "2026-11-24T13:05:00Z"}))
            .unwrap();
    let plain: Sale = serde_json::from_value(json!({"qty": 1})).unwrap();
    client.sale(&store, &item, &event).await.unwrap();
    client.sale(&store, &item, &plain).await.unwrap();
    let keyed: Vec<bool> = node.seen().iter().map(|request| request.key().is_some()).collect();
    assert_eq!(keyed, [false, true]);
}

#[tokio::test]
async fn a_caller_supplied_key_is_validated_and_sent() {
    let (store, item) = s1_a();
    let node = Node::start([Act::json(&row())]).await;
    let client = client(&[&node.address]);
    client.with_key("K 1").unwrap().adjust_row(&store, &item, &adjust()).await.unwrap();
    assert_eq!(node.seen()[0].key(), Some("K 1"));
    for bad in ["", "a\nb", "\u{e4}", &"x".repeat(256)] {
        assert!(matches!(client.with_key(bad), Err(Error::Invalid(_))), "{bad:?}");
    }
}

#[tokio::test]
async fn a_refusal_is_not_retried() {
    let node = Node::start([Act::problem(ErrorCode::InsufficientStock)]).await;
    let error = client(&[&node.address]).hold_sourced(hold()).await.unwrap_err();
    let Error::Refused(problem) = error else { panic!("{error}") };
    assert_eq!(problem.code, ErrorCode::InsufficientStock);
    assert_eq!(node.seen().len(), 1);
}

#[tokio::test]
async fn a_call_that_was_never_accepted_ends_at_its_deadline_as_unavailable() {
    let node = Node::start([Act::problem(ErrorCode::NoLeader)]).await;
    let client = Client::new([&node.address, &nobody().await], impatient()).unwrap();
    let started = Instant::now();
    let error = client.hold_sourced(hold()).await.unwrap_err();
    assert!(started.elapsed() < Duration::from_secs(5), "{:?}", started.elapsed());
    assert!(matches!(error, Error::Unavailable { .. }), "{error}");
    assert_eq!(error.problem().unwrap().code, ErrorCode::NoLeader);
    assert!(error.may_pass());
}

#[tokio::test]
async fn an_unknown_outcome_stays_unknown_when_retries_find_no_leader() {
    let node = Node::start([Act::Cut, Act::problem(ErrorCode::NoLeader)]).await;
    let client = Client::new([&node.address], impatient()).unwrap();
    let error = client.hold_sourced(hold()).await.unwrap_err();
    assert!(matches!(error, Error::OutcomeUnknown(_)), "{error}");
    assert!(node.seen().len() > 2);
}

#[tokio::test]
async fn a_refusal_before_the_key_lookup_on_a_retry_leaves_the_outcome_unknown() {
    let codes = [
        ErrorCode::Unauthenticated,
        ErrorCode::Forbidden,
        ErrorCode::Malformed,
        ErrorCode::UnknownRoute,
        ErrorCode::ModelVersion,
    ];
    let from_a_proxy = Act::Answer(404, Vec::new(), b"no such backend".to_vec());
    for refusal in codes.map(Act::problem).into_iter().chain([from_a_proxy]) {
        let node = Node::start([Act::Cut, refusal]).await;
        let error = client(&[&node.address]).hold_sourced(hold()).await.unwrap_err();
        assert!(matches!(error, Error::OutcomeUnknown(_)), "{error}");
    }
    let decided = Node::start([Act::Cut, Act::problem(ErrorCode::InsufficientStock)]).await;
    let error = client(&[&decided.address]).hold_sourced(hold()).await.unwrap_err();
    assert!(matches!(error, Error::Refused(_)), "{error}");
}

#[tokio::test]
async fn a_failed_read_is_unavailable_rather_than_outcome_unknown() {
    let (store, item) = s1_a();
    let node = Node::start([Act::Cut]).await;
    let client = Client::new([&node.address], impatient()).unwrap();
    let error = client.row(&store, &item).await.unwrap_err();
    assert!(matches!(error, Error::Unavailable { .. }), "{error}");
}

#[tokio::test]
async fn a_member_removal_with_an_unknown_outcome_is_not_retried() {
    let node = Node::start([Act::problem(ErrorCode::MembershipBusy), Act::Cut]).await;
    let error = client(&[&node.address]).remove_member(3).await.unwrap_err();
    assert!(matches!(error, Error::OutcomeUnknown(_)), "{error}");
    assert_eq!(node.seen().len(), 2, "a busy response is retried, a closed connection is not");
}

#[tokio::test]
async fn the_client_waits_for_the_retry_after_of_an_overloaded_node() {
    let full = Act::problem(ErrorCode::Overloaded).with("retry-after", "1");
    let node = Node::start([full, Act::json(&held())]).await;
    let started = Instant::now();
    client(&[&node.address]).hold_sourced(hold()).await.unwrap();
    assert!(started.elapsed() >= Duration::from_secs(1));
}

#[tokio::test]
async fn a_gateway_error_is_an_unknown_outcome_and_is_retried_with_the_same_id() {
    let broken = Act::Answer(502, Vec::new(), b"<html>bad gateway</html>".to_vec());
    let node = Node::start([broken.clone(), Act::json(&held())]).await;
    client(&[&node.address]).hold_sourced(hold()).await.unwrap();
    assert_eq!(node.seen()[0].body, node.seen()[1].body);
    let node = Node::start([broken]).await;
    let error = Client::new([&node.address], impatient()).unwrap().hold_sourced(hold()).await.unwrap_err();
    assert!(matches!(error, Error::OutcomeUnknown(_)), "{error}");
}

#[tokio::test]
async fn a_response_that_violates_the_api_is_a_protocol_error() {
    for nonsense in [
        Act::Answer(200, Vec::new(), b"<html>hello</html>".to_vec()),
        Act::Answer(404, Vec::new(), b"not here".to_vec()),
        Act::Answer(307, Vec::new(), Vec::new()),
        Act::Answer(307, vec![("location", "ftp://elsewhere/".to_owned())], Vec::new()),
    ] {
        let node = Node::start([nonsense.clone()]).await;
        let error = client(&[&node.address]).hold_sourced(hold()).await.unwrap_err();
        assert!(matches!(error, Error::Protocol(_)), "{nonsense:?}: {error}");
        assert_eq!(node.seen().len(), 1);
    }
}
