//! Tests that the SDK retries availability reads, atomic batches and fulfillment writes safely.

use holdfast_sdk::api::{
    AvailabilityQuery, BatchCommand, CancelOrder, ErrorCode, MAX_BATCH_COMMANDS, NewOrder, WireBatch,
};
use holdfast_sdk::model::{Command, HoldId, MODEL_VERSION, OrderId, Outcome, Refusal, Reply, Seq, codec};
use holdfast_sdk::{Client, Error, RowQuery};
use serde_json::{from_value, json};

use crate::support::{Act, Node, client, impatient, lines};

const UUID: &str = "0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5";

fn query() -> AvailabilityQuery {
    from_value(json!({"itemIds": ["A"], "storeIds": ["S1"]})).unwrap()
}

fn keyless(command: Command) -> BatchCommand {
    BatchCommand { command, idempotency_key: None }
}

fn create() -> BatchCommand {
    keyless(Command::CreateSku { store: "S1".parse().unwrap(), item: "A".parse().unwrap(), opening: 1 })
}

fn replies<const N: usize>(results: [Result<Outcome, Refusal>; N]) -> Act {
    let replies = results.map(|result| Reply { result, seq: Seq(0), replayed: false });
    Act::Answer(200, Vec::new(), codec::encode(&replies.to_vec()))
}

#[tokio::test]
async fn availability_is_retried_as_a_read() {
    let node = Node::start([Act::Cut, Act::json(&json!({"seq": 7, "items": [], "unknown": []}))]).await;
    let client = client(&[&node.address]).with_key("mine").unwrap();
    assert_eq!(client.availability(&query()).await.unwrap().seq, 7);
    assert_eq!(node.seen().len(), 2);
    for request in node.seen() {
        assert_eq!(request.path, "/availability");
        assert_eq!((request.key(), request.header("holdfast-redirect")), (None, None));
    }

    let node = Node::start([Act::Cut]).await;
    let error = Client::new([&node.address], impatient()).unwrap().availability(&query()).await.unwrap_err();
    assert!(matches!(error, Error::Unavailable { .. }), "{error}");
}

#[tokio::test]
async fn an_atomic_batch_is_retried_unchanged_and_its_marker_is_hidden() {
    let node = Node::start([Act::Cut, replies([Ok(Outcome::Ticked), Ok(Outcome::Trimmed(Seq(3)))])]).await;
    let found = client(&[&node.address]).batch_atomic(vec![create()]).await.unwrap();
    assert_eq!(Vec::from_iter(found.into_iter().map(|reply| reply.result)), [Ok(Outcome::Trimmed(Seq(3)))]);
    let seen = node.seen();
    assert_eq!(
        (seen[0].path.as_str(), &seen[0].body),
        (format!("/batch?details=true&modelVersion={MODEL_VERSION}").as_str(), &seen[1].body)
    );
    let codec::AtMost(sent): WireBatch = codec::decode_fast(&seen[0].body).unwrap();
    assert_eq!(sent[0], keyless(Command::Atomic { commands: 1 }));
    assert!(sent[1].idempotency_key.is_some());
}

#[tokio::test]
async fn an_aborted_batch_lists_only_the_refused_commands() {
    let aborted = || Err(Refusal::BatchAborted);
    let node = Node::start([replies([aborted(), aborted(), Err(Refusal::SameStore)])]).await;
    let error = client(&[&node.address]).batch_atomic(vec![create(), create()]).await.unwrap_err();
    let Error::Refused(problem) = error else { panic!("{error}") };
    assert_eq!(problem.code, ErrorCode::BatchAborted);
    let failures = problem.more["failures"].as_array().unwrap();
    assert_eq!((failures.len(), &failures[0]["index"]), (1, &json!(1)));
}

#[tokio::test]
async fn invalid_batches_are_not_sent() {
    let node = Node::start([Act::Cut]).await;
    let client = client(&[&node.address]);
    let marked = vec![create(), keyless(Command::Atomic { commands: 0 })];
    let group = keyless(Command::DeleteGroup { group: "G".parse().unwrap() });
    for (result, cause) in [
        (client.batch(marked.clone()).await, "command 1 is the marker"),
        (client.batch_as_is(&marked).await, "command 1 is the marker"),
        (client.batch_repeatable(&marked).await, "command 1 is the marker"),
        (client.batch_atomic(marked.clone()).await, "command 1 cannot be atomic"),
        (client.batch_atomic(vec![group]).await, "command 0 cannot be atomic"),
        (client.batch_atomic(vec![create(); MAX_BATCH_COMMANDS]).await, "up to 9999 commands"),
    ] {
        assert!(matches!(&result, Err(Error::Invalid(text)) if text.contains(cause)), "{result:?}");
    }
    assert!(node.seen().is_empty());
}

#[tokio::test]
async fn a_json_batch_with_a_caller_supplied_key_is_retried() {
    let node = Node::start([Act::Cut, Act::json(&json!({"outcomes": []}))]).await;
    let batch =
        json!({"atomic": true, "commands": [{"op": "sale", "storeId": "S1", "itemId": "A", "qty": 1}]});
    client(&[&node.address]).with_key("mine").unwrap().batch_json(&batch).await.unwrap();
    let seen = node.seen();
    assert_eq!((seen.len(), seen[1].key(), seen[1].json()), (2, Some("mine"), batch));
}

#[tokio::test]
async fn a_partial_cancellation_has_one_refund_id_or_the_callers_key() {
    let node = Node::start([Act::Cut, Act::problem(ErrorCode::ExceedsOrder)]).await;
    let (client, order) = (client(&[&node.address]), format!("O-{UUID}").parse::<OrderId>().unwrap());
    let mut body = CancelOrder::new();
    body.lines = Some(lines());
    client.cancel_order_lines(order, body.clone()).await.unwrap_err();
    client.with_key("mine").unwrap().cancel_order_lines(order, body).await.unwrap_err();
    let seen = node.seen();
    assert!(seen[0].json()["refundId"].is_string() && seen[0].body == seen[1].body, "{seen:?}");
    assert_eq!((seen[2].key(), seen[2].json().get("refundId")), (Some("mine"), None));
}

#[tokio::test]
async fn an_order_from_a_cart_is_retried_without_generated_ids() {
    let node = Node::start([Act::Cut, Act::problem(ErrorCode::UnknownHold)]).await;
    let cart: HoldId = format!("H-{UUID}").parse().unwrap();
    client(&[&node.address]).check_out(NewOrder::of_cart(cart)).await.unwrap_err();
    let seen = node.seen();
    assert_eq!(seen[0].body, seen[1].body);
    assert_eq!(seen[0].json(), json!({"fromHoldId": cart}));
}

#[tokio::test]
async fn a_query_encodes_its_values_and_omits_unset_parameters() {
    let node = Node::start([Act::json(&json!({"rows": [], "next": null}))]).await;
    let (client, store) = (client(&[&node.address]), "a?b".parse().unwrap());
    let mut query = RowQuery::default();
    client.find_rows(&store, &query).await.unwrap();
    (query.prefix, query.low_stock, query.after) = (Some("T+ &?".to_owned()), true, Some(4));
    client.find_rows(&store, &query).await.unwrap();
    let paths = Vec::from_iter(node.seen().into_iter().map(|request| request.path));
    let filtered = "/inventory/a%3Fb/items?prefix=T%2B%20%26%3F&lowStock=true&after=4";
    assert_eq!(paths, ["/inventory/a%3Fb/items", filtered]);
}
