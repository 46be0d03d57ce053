//! Restarts and outages of the cluster neither forget a silence nor cause one.

use std::time::Duration;

use holdfast_kit::Cluster;
use serde_json::json;

use super::{LIST, LONG_SECONDS, current, heartbeat, now, overdue, silent_since, stop_monitoring};

const LIMIT_SECONDS: u64 = 6;
const OUTAGE: Duration = Duration::from_secs(LIMIT_SECONDS + 2);

/// Kills nodes, given by their distance from the leader, for longer than the stores' limit. No store may become silent before it has
/// had its whole limit to reconnect.
async fn check_outage(distances: &[usize]) {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let victims = distances.iter().map(|distance| (leader + distance) % 3);
    let mut last = current(LIMIT_SECONDS);
    for store in ["gone", "draining", "back"] {
        heartbeat(&cluster.http(leader), store, last.clone()).await;
    }
    for index in victims.clone() {
        cluster.nodes[index].kill().await;
    }
    tokio::time::sleep(OUTAGE).await;
    let earliest = now().0 + i64::try_from(LIMIT_SECONDS * 1000).unwrap();
    victims.for_each(|index| cluster.start_node(index));

    let leader = cluster.leader().await;
    let back =
        cluster.write(leader, "/stores/back/heartbeat", "back", &current(LONG_SECONDS)).await.expect(200);
    assert_eq!((&back.body["silent"], back.body.get("silences")), (&json!(false), None), "{}", back.body);
    // This store reconnects, but never delivers the sales that it made during the outage.
    last["backlog"] = 3.into();
    cluster.write(leader, "/stores/draining/heartbeat", "draining", &last).await.expect(200);
    for store in ["gone", "draining"] {
        let since = silent_since(&cluster.http(leader), store).await;
        assert!(since.0 >= earliest, "{store} became silent {} ms early", earliest - since.0);
    }
    cluster.equal_digests().await;
}

#[tokio::test]
async fn no_store_becomes_silent_while_the_leader_has_no_quorum() {
    check_outage(&[1, 2]).await;
}

#[tokio::test]
async fn no_store_becomes_silent_while_only_a_follower_runs() {
    check_outage(&[0, 1]).await;
}

#[tokio::test]
async fn no_store_becomes_silent_while_all_nodes_are_down() {
    check_outage(&[0, 1, 2]).await;
}

#[tokio::test]
async fn the_status_of_stores_survives_a_restart_from_the_log_and_from_a_snapshot() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    for store in ["silent", "recovered", "closed"] {
        heartbeat(&http, store, overdue()).await;
    }
    for agent in ["one", "two", "one"] {
        let mut body = current(LONG_SECONDS);
        body["agentId"] = agent.into();
        heartbeat(&http, "recovered", body).await;
    }
    stop_monitoring(&http, "closed").await;
    let before = http.get(LIST).await.expect(200).body;
    assert_eq!(before["stores"].as_array().map(Vec::len), Some(2));

    for has_snapshot in [false, true] {
        if has_snapshot {
            cluster.http(0).post("/cluster/snapshot", json!({})).await.expect(200);
        }
        cluster.nodes[0].kill().await;
        cluster.start_node(0);
        let after = cluster.leader_http().await.get(LIST).await.expect(200).body;
        assert_eq!(after, before, "has_snapshot: {has_snapshot}");
    }
    cluster.audit().await;
}
