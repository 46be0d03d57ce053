//! Tests how the client finds the leader: redirects, the leader header, and dead or unresponsive nodes.

use holdfast_sdk::Error;
use holdfast_sdk::api::{Adjustment, ErrorCode};
use holdfast_sdk::model::{ItemId, Reason, StoreId};

use crate::support::{Act, Node, client, client_of_silent, held, hold, impatient, nobody, row};

fn s1_a() -> (StoreId, ItemId) {
    (StoreId::new("S1").unwrap(), ItemId::new("A").unwrap())
}

fn adjust() -> Adjustment {
    let reason = Reason::new("found one").unwrap();
    Adjustment::new(1, reason)
}

#[tokio::test]
async fn a_redirect_is_followed_once_and_the_leader_remembered() {
    let leader = Node::start([Act::json(&held())]).await;
    let follower = Node::start([Act::redirect(&leader.address)]).await;
    let client = client(&[&follower.address, &leader.address]);
    client.hold_sourced(hold()).await.unwrap();
    client.hold_sourced(hold()).await.unwrap();
    assert_eq!(follower.seen().len(), 1);
    assert_eq!(follower.seen()[0].header("holdfast-redirect"), Some("1"));
    assert_eq!(leader.seen().len(), 2);
    assert_eq!(leader.seen()[0].path, "/holds", "the redirected request keeps its original path");
}

#[tokio::test]
async fn a_redirect_to_a_leader_outside_the_endpoint_list_is_followed() {
    let leader = Node::start([Act::json(&held())]).await;
    let follower = Node::start([Act::redirect(&leader.address)]).await;
    client(&[&follower.address]).hold_sourced(hold()).await.unwrap();
    assert_eq!(leader.seen().len(), 1);
}

#[tokio::test]
async fn the_leader_header_directs_the_next_write_to_the_leader() {
    let (store, item) = s1_a();
    let leader = Node::start([Act::json(&row())]).await;
    let follower = Node::start([Act::json(&row()).with("holdfast-leader", &leader.address)]).await;
    let client = client(&[&follower.address, &follower.address]);
    client.row(&store, &item).await.unwrap();
    client.adjust_row(&store, &item, &adjust()).await.unwrap();
    assert_eq!((follower.seen().len(), leader.seen().len()), (1, 1));
}

#[tokio::test]
async fn a_dead_node_is_skipped() {
    let alive = Node::start([Act::json(&held())]).await;
    let dead = nobody().await;
    client(&[&dead, &alive.address]).hold_sourced(hold()).await.unwrap();
    assert_eq!(alive.seen().len(), 1);
}

#[tokio::test]
async fn a_redirect_to_a_dead_leader_fails_over_to_the_next_endpoint() {
    let next = Node::start([Act::json(&held())]).await;
    let dead = nobody().await;
    let old = Node::start([Act::redirect(&dead)]).await;
    client(&[&old.address, &next.address]).hold_sourced(hold()).await.unwrap();
    assert_eq!((old.seen().len(), next.seen().len()), (1, 1));
}

#[tokio::test]
async fn an_unresponsive_node_fails_over_to_the_next_endpoint() {
    let alive = Node::start([Act::json(&held())]).await;
    let silent = Node::start([Act::Silent]).await;
    client_of_silent(&[&silent.address, &alive.address]).hold_sourced(hold()).await.unwrap();
    assert!(!silent.seen().is_empty());
    assert_eq!(silent.seen()[0].body, alive.seen()[0].body, "the retry has the same hold id");
}

#[tokio::test]
async fn a_redirect_loop_backs_off_and_ends_at_the_deadline() {
    let (one, two) = Node::start_two(|one, two| ([Act::redirect(two)], [Act::redirect(one)])).await;
    let client = holdfast_sdk::Client::new([&one.address, &two.address], impatient()).unwrap();
    // The deadline can pass while an attempt is in flight, which would leave the outcome of a write unknown.
    let error = client.groups().await.unwrap_err();
    assert!(matches!(error, Error::Unavailable { .. }), "{error}");
    // The client backs off after every four attempts, for up to 10 ms at first and twice as long each time. Without the backoff, 600
    // ms of redirects on loopback would produce far more than 200 requests.
    let asked = one.seen().len() + two.seen().len();
    assert!((8..200).contains(&asked), "{asked}");
}

#[tokio::test]
async fn no_leader_is_retried_until_a_leader_is_elected() {
    let node = Node::start([
        Act::problem(ErrorCode::NoLeader),
        Act::problem(ErrorCode::NoLeader),
        Act::json(&held()),
    ])
    .await;
    client(&[&node.address]).hold_sourced(hold()).await.unwrap();
    assert_eq!(node.seen().len(), 3);
}

#[tokio::test]
async fn a_request_to_a_specific_node_is_not_retried() {
    let node = Node::start([Act::problem(ErrorCode::LedgerRebuilding)]).await;
    let error = client(&[&node.address]).audit_of(&node.address).await.unwrap_err();
    assert_eq!(error.problem().unwrap().code, ErrorCode::LedgerRebuilding);
    assert_eq!(node.seen().len(), 1);
}
