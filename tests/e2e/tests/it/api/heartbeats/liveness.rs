//! When a store is silent, and how operators see it.

use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{Cluster, Http, eventually};
use serde_json::{Value, json};

use super::{
    LONG_SECONDS, current, heartbeat, listed, now, overdue, silent_since, status, stock, stop_monitoring,
    time_of,
};

/// The samples of the metrics about stores.
async fn store_metrics(http: &Http) -> Vec<String> {
    let text = http.get("/metrics").await.expect(200).text;
    let names = ["holdfast_stores_", "holdfast_store_silent", "holdfast_store_duplicate"];
    text.lines().filter(|line| names.iter().any(|name| line.starts_with(name))).map(str::to_owned).collect()
}

#[tokio::test]
async fn a_store_becomes_silent_after_its_limit_on_an_idle_cluster_without_a_ledger_record() {
    let mut cluster = Cluster::start(3).await;
    let http = cluster.follower_http().await;
    stock(&http, &["S1", "S2", "S3"]).await;
    let ledger = http.get("/movements").await.expect(200).body["movements"].take();
    assert_eq!(ledger.as_array().map(Vec::len), Some(3));

    heartbeat(&http, "S2", current(LONG_SECONDS)).await;
    let live = heartbeat(&http, "S1", current(3)).await;
    assert_contains("S1", &json!({"monitored": true, "silent": false, "backlog": 0}), &live);
    let since = silent_since(&http, "S1").await;
    // The wall clock and the cluster's monotonic clock are each rounded to milliseconds.
    assert!(since.0 >= time_of(&live["completeThrough"]).0 + 2990, "silent at {since:?} after {live}");
    assert_contains("S2", &json!({"monitored": true, "silent": false}), &status(&http, "S2").await);
    assert_contains("S3", &json!({"monitored": false, "silent": false}), &status(&http, "S3").await);

    heartbeat(&http, "S1", current(LONG_SECONDS)).await;
    stop_monitoring(&http, "S2").await;
    assert_eq!(http.get("/movements").await.expect(200).body["movements"], ledger);
    assert_eq!(status(&http, "S1").await["cluster"]["seq"], 3);
    cluster.equal_digests().await;
    cluster.audit().await;
}

#[tokio::test]
async fn a_silent_store_is_live_again_only_with_a_recent_heartbeat_and_no_backlog() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    let with_backlog = |mut body: Value, backlog: u64| {
        body["backlog"] = backlog.into();
        body
    };
    let first = heartbeat(&http, "S1", overdue()).await;
    assert_contains("S1", &json!({"silent": true, "backlog": 7, "silentAfterSeconds": 180}), &first);
    for body in [with_backlog(overdue(), 0), with_backlog(current(LONG_SECONDS), 1)] {
        assert_eq!(heartbeat(&http, "S1", body).await["silentSince"], first["silentSince"]);
    }
    let live = heartbeat(&http, "S1", current(LONG_SECONDS)).await;
    let silences = json!([{"from": first["silentSince"], "to": live["lastHeartbeatAt"]}]);
    assert_contains("S1", &json!({"silent": false, "silences": silences}), &live);
    let busy = heartbeat(&http, "S1", with_backlog(current(LONG_SECONDS), 9)).await;
    assert_eq!(busy["silent"], false, "a backlog alone does not make a store silent");
}

#[tokio::test]
async fn a_time_in_the_future_does_not_keep_a_store_live() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    let body = json!({"completeThrough": "2999-01-01T00:00:00+02:00", "silentAfterSeconds": 1});
    let reported = heartbeat(&http, "S1", body).await;
    assert_eq!(reported["completeThrough"], reported["lastHeartbeatAt"]);
    assert!(silent_since(&http, "S1").await.0 < now().0 + 1000);
}

#[tokio::test]
async fn the_list_and_the_metrics_show_silent_stores_until_monitoring_stops() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    heartbeat(&http, "S2", current(LONG_SECONDS)).await;
    let third = heartbeat(&http, "S3", overdue()).await;
    heartbeat(&http, "S1", overdue()).await;
    assert_eq!(listed(&http, "limit=2").await, json!([["S1", "S2"], "S2"]));
    assert_eq!(listed(&http, "limit=2&after=S2").await, json!([["S3"], null]));
    assert_eq!(listed(&http, "silent=true&limit=2").await, json!([["S1", "S3"], null]));

    let unmonitored = json!({"storeId": "S1", "monitored": false, "silent": false, "duplicateAgents": false});
    for _ in 0..2 {
        assert_eq!(stop_monitoring(&http, "S1").await, unmonitored);
    }
    assert_eq!(listed(&http, "silent=false").await, json!([["S2", "S3"], null]));
    let since_seconds = time_of(&third["silentSince"]).0 / 1000;
    assert_eq!(
        store_metrics(&http).await,
        [
            "holdfast_stores_monitored 2",
            "holdfast_stores_silent 1",
            "holdfast_stores_backlog_events 7",
            &format!("holdfast_store_silent_since_timestamp_seconds{{store=\"S3\"}} {since_seconds}"),
        ]
    );
    assert_eq!(heartbeat(&http, "S1", overdue()).await["silent"], true, "a heartbeat resumes monitoring");
    // The dashboard's relay to the sync service is another route.
    http.get("/stores").await.expect_problem(404, "no_sync");
}

#[tokio::test]
async fn alternating_agents_are_reported_until_one_stops_and_a_restart_is_not() {
    let mut cluster = Cluster::start(1).await;
    let http = cluster.leader_http().await;
    let is_duplicate = async |agent: &str, limit_seconds: u64| {
        let mut body = current(limit_seconds);
        body["agentId"] = agent.into();
        heartbeat(&http, "S1", body).await["duplicateAgents"] == true
    };
    for agent in ["first", "first", "restarted", "restarted"] {
        assert!(!is_duplicate(agent, LONG_SECONDS).await, "{agent}");
    }
    is_duplicate("second", LONG_SECONDS).await;
    assert!(is_duplicate("restarted", LONG_SECONDS).await);
    let agents = json!([{"agentId": "first"}, {"agentId": "second"}, {"agentId": "restarted"}]);
    assert_contains("S1", &json!({"duplicateAgents": true, "agents": agents}), &status(&http, "S1").await);
    let sample = "holdfast_store_duplicate_agents{store=\"S1\"} 1".to_owned();
    assert!(store_metrics(&http).await.contains(&sample));

    // A limit of less than a minute also shortens the time for which an alternation counts.
    eventually("one agent remains", || async { (!is_duplicate("restarted", 1).await).then_some(()) }).await;
    assert!(!store_metrics(&http).await.contains(&sample));
}
