//! Tests how a client avoids a site that a standby has replaced.

use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::try_join_all;
use holdfast_sdk::api::ErrorCode;
use holdfast_sdk::{Client, Error, Options};
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use crate::support::{Act, Node, client, held, hold};

const NOW: Duration = Duration::ZERO;
const SOON: Duration = Duration::from_millis(50);
const NEVER: Duration = Duration::from_secs(3600);

fn old_site(node_id: u64) -> Value {
    json!({"epoch": "old", "nodeId": node_id, "term": 9, "appliedIndex": 9, "members": [], "learners": [4]})
}

fn successor() -> Value {
    json!({"epoch": "new", "nodeId": 4, "term": 1, "appliedIndex": 1, "members": [], "learners": [], "replaces": ["old"]})
}

async fn node(topology: Value, delay: Duration) -> Node {
    let node = Node::start([Act::json(&held())]).await;
    node.report(topology, delay);
    node
}

#[tokio::test]
async fn concurrent_first_writes_share_one_survey_and_go_to_the_successor() {
    let mut of_release_0_4 = old_site(1);
    of_release_0_4.as_object_mut().unwrap().remove("learners");
    for topology in [old_site(1), of_release_0_4] {
        let (old, new) = (node(topology, NOW).await, node(successor(), SOON).await);
        let client = client(&[&old.address, &new.address]).without_coalescing();
        client.set_probe_interval(NEVER);
        try_join_all((0..15).map(|_| client.hold_sourced(hold()))).await.unwrap();
        assert_eq!((old.seen().len(), new.seen().len(), new.probe_count()), (0, 15, 1));

        client.of([&old.address]).unwrap().hold_sourced(hold()).await.unwrap();
        client.snapshot_of(&old.address).await.unwrap();
        assert_eq!(old.seen().len(), 2, "a caller can still name a replaced node");
    }
}

#[tokio::test]
async fn the_fast_path_goes_to_the_successor() {
    let old = node(old_site(1), NOW).await;
    let new = Node::start([Act::problem(ErrorCode::InsufficientStock)]).await;
    new.report(successor(), SOON);
    let client = client(&[&old.address, &new.address]);
    let (first, second) = tokio::join!(client.hold_sourced(hold()), client.hold_sourced(hold()));
    assert!(first.is_err() && second.is_err());
    assert!(old.seen().is_empty() && new.seen().iter().any(|request| request.path.starts_with("/batch")));
}

#[tokio::test]
async fn without_a_standby_the_survey_does_not_wait_for_a_hung_node() {
    let mut topology = old_site(1);
    topology["learners"] = json!([]);
    let (healthy, hung) = (node(topology.clone(), NOW).await, node(topology, NEVER).await);
    // This call waits for less than a whole survey, so one that is still running would hold up the next.
    let options = Options { call_timeout: Duration::from_millis(1600), ..Options::default() };
    let client = Client::new([&healthy.address, &hung.address], options).unwrap();
    client.replaced_epochs().await;
    assert!(client.replaced_epochs().now_or_never().is_some());
}

#[tokio::test]
async fn the_wait_leaves_time_for_the_write_and_a_late_response_counts() {
    let (old, new) = (node(old_site(1), NOW).await, node(successor(), Duration::from_millis(1500)).await);
    let options = Options { call_timeout: Duration::from_secs(1), ..Options::default() };
    let client = Client::new([&old.address, &new.address], options).unwrap().without_coalescing();
    client.hold_sourced(hold()).await.unwrap();
    let heard = async {
        while client.replaced_epochs().await.is_empty() {
            sleep(SOON).await;
        }
    };
    timeout(Duration::from_secs(30), heard).await.unwrap();
    try_join_all((0..2).map(|_| client.hold_sourced(hold()))).await.unwrap();
    assert_eq!((old.seen().len(), new.seen().len()), (1, 2));
}

#[tokio::test]
async fn a_leader_hint_of_unknown_epoch_is_asked_before_it_gets_a_write() {
    for (topology, delay, writes) in [(old_site(2), NOW, 0), (old_site(2), NEVER, 0), (successor(), NOW, 1)] {
        let (old, hinted) = (node(old_site(1), NOW).await, node(topology, delay).await);
        let new = Node::start([Act::redirect(&hinted.address), Act::json(&held())]).await;
        new.report(successor(), NOW);
        client(&[&old.address, &new.address]).hold_sourced(hold()).await.unwrap();
        assert_eq!((old.seen().len(), hinted.seen().len()), (0, writes));
    }
}

#[tokio::test]
async fn a_client_that_has_seen_a_standby_asks_again_after_a_connection_failure() {
    let leader = Node::start([Act::Cut]).await;
    leader.report(old_site(1), NOW);
    let (follower, standby) = (node(old_site(2), NOW).await, node(old_site(4), NOW).await);
    let other = node(old_site(3), NOW).await;
    let client = client(&[&leader.address, &follower.address, &other.address, &standby.address]);
    client.set_probe_interval(NEVER);
    assert!(client.replaced_epochs().await.is_empty());
    standby.report(successor(), SOON);
    client.hold_sourced(hold()).await.unwrap();
    assert_eq!([&follower, &other, &standby].map(|node| node.seen().len()), [0, 0, 1]);
}

#[tokio::test]
async fn an_unavailable_successor_does_not_send_a_client_back() {
    let old = node(old_site(1), NOW).await;
    let new = Node::start([Act::problem(ErrorCode::NoLeader)]).await;
    new.report(successor(), NOW);
    let options = Options { call_timeout: Duration::from_secs(1), ..Options::default() };
    let result = Client::new([&old.address, &new.address], options).unwrap().hold_sourced(hold()).await;
    assert!(result.as_ref().is_err_and(Error::may_pass) && old.seen().is_empty());
}

#[tokio::test]
async fn a_client_with_one_endpoint_does_not_survey() {
    let only = node(old_site(1), NEVER).await;
    assert!(client(&[&only.address]).replaced_epochs().now_or_never().is_some());
}
