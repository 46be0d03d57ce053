//! What the cluster knows of a store with an agent.

use holdfast_kit::Agent;
use holdfast_kit::scenario::store::{FAST, Store, now_ms, sales, time, until};
use serde_json::json;

#[tokio::test]
async fn a_store_is_silent_while_its_link_is_cut_and_live_once_its_backlog_is_in() {
    let store = Store::open(&["--silent-after-seconds", "3"]).await;
    until(&store.centre, "/stores/S1", |status| status["monitored"] == true && status["silent"] == false)
        .await;
    store.link.cut(true);
    store.report(sales("offline", 2000)).await.expect(200);
    until(&store.centre, "/stores/S1", |status| status["silent"] == true).await;
    store.link.cut(false);
    let status = until(&store.centre, "/stores/S1", |status| status["silent"] == false).await;
    assert_eq!((store.gone("A").await, &status["duplicateAgents"]), (2000, &json!(false)));
}

#[tokio::test]
async fn a_closed_store_has_until_it_opens() {
    // The store opens in three hours, for one.
    let hour = |from_now: i64| time(now_ms() + from_now * 3_600_000)[11..16].to_owned();
    let hours = format!("Mon-Sun {}-{}", hour(3), hour(4));
    let store =
        Store::open(&["--silent-after-seconds", "1", "--opening-hours", &hours, "--time-zone", "UTC"]).await;
    let status = until(&store.centre, "/stores/S1", |status| status["monitored"] == true).await;
    let limit = status["silentAfterSeconds"].as_u64().unwrap();
    assert!((3 * 3600 - 180..=3 * 3600 + 1).contains(&limit), "{status}");
}

#[tokio::test]
async fn a_second_agent_is_noticed_by_the_cluster_and_by_both_agents() {
    let store = Store::open(&[]).await;
    let second = Agent::start(&store.cluster, "S1", &FAST).await;
    until(&store.centre, "/stores/S1", |status| status["duplicateAgents"] == true).await;
    store.until_problem("another agent").await;
    until(&second.http(), "/status", |status| status["duplicateAgents"] == true).await;
}
