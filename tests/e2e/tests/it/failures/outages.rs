//! What clients see when a node is partitioned, paused or dead. The chaos run bounds how long these outages last.

use std::time::{Duration, Instant};

use holdfast_kit::{Cluster, Link, Stream, Sync, WAIT_LIMIT, eventually};
use holdfast_sdk::api::NewSourcedHold;
use holdfast_sdk::{Client, Options};
use serde_json::{Value, json};

async fn create_row(cluster: &Cluster, node: usize) {
    let row = json!({"storeId": "S1", "itemId": "A", "available": 10});
    cluster.write(node, "/admin/newSKU", "create", &row).await.expect_created();
}

fn one_unit() -> Value {
    json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": 1}]})
}

/// Starts three nodes with the default timing. Returns each directed peer link with the nodes at its ends.
async fn linked_cluster() -> (Cluster, Vec<([usize; 2], Link)>) {
    let (mut cluster, mut links) = (Cluster::prepare(3, &[]), Vec::new());
    let listing = cluster.listing();
    for from in 0..3 {
        let mut via = Vec::new();
        for to in (0..3).filter(|&to| to != from) {
            let peer = &cluster.nodes[to].peer_address;
            let link = Link::to(std::slice::from_ref(peer), Duration::ZERO).await;
            via.push(format!("{peer}={}", link.address));
            links.push(([from, to], link));
        }
        cluster.nodes[from].use_default_election_timeouts();
        cluster.nodes[from].start(&["--cluster", &listing, "--via", &via.join(",")]);
    }
    cluster.leader().await;
    (cluster, links)
}

async fn followed_node(cluster: &Cluster) -> Option<usize> {
    for node in 0..3 {
        if cluster.http(node).get("/metrics").await.text.contains("\nholdfast_feed_subscribers 1\n") {
            return Some(node);
        }
    }
    None
}

#[tokio::test]
async fn sync_fails_over_from_a_partitioned_node_and_never_understates_its_lag() {
    let (cluster, links) = linked_cluster().await;
    create_row(&cluster, 0).await;
    let sync = Sync::start(&cluster, &[]).await;
    let view = sync.http();
    let isolated = eventually("sync follows a node", || followed_node(&cluster)).await;
    let address = &cluster.nodes[isolated].http_address;
    let mut feed = eventually("a feed", || Stream::try_open(address, "/feed")).await;
    links.iter().filter(|(ends, _)| ends.contains(&isolated)).for_each(|(_, link)| link.cut(true));

    cluster.write((isolated + 1) % 3, "/holds", "first", &one_unit()).await.expect_created();
    let acknowledged = Instant::now();
    eventually("sync has moved to another node", || async {
        let age = acknowledged.elapsed().as_millis();
        let row = view.get("/state/S1/A").await.expect(200).body;
        let is_current = row["available"] == 9;
        assert!(is_current || u128::from(row["lagMs"].as_u64().unwrap()) >= age, "{age} ms behind: {row}");
        is_current.then_some(())
    })
    .await;
    assert_eq!(feed.final_error().await["code"], "no_leader");
    cluster.http(isolated).get("/feed").await.expect_problem(503, "no_leader");

    // Without a quorum, the sync service cannot confirm that its copy of the stock is current, so it must report that it is not ready.
    links.iter().for_each(|(_, link)| link.cut(true));
    eventually("sync is not ready", || async { (view.get("/readyz").await.status == 503).then_some(()) })
        .await;
    links.iter().for_each(|(_, link)| link.cut(false));
    sync.ready().await;
    eventually("the node serves feeds again", || Stream::try_open(address, "/feed")).await;
}

/// Every timeout exceeds the test's wait limit, so a call can complete only by detecting the new leader.
#[tokio::test]
async fn requests_fail_over_from_a_paused_leader_as_soon_as_a_new_one_is_elected() {
    let mut cluster = Cluster::start_with(3, &["--request-timeout-ms", "120000"]).await;
    create_row(&cluster, 0).await;
    let options =
        Options { call_timeout: 2 * WAIT_LIMIT, attempt_timeout: 2 * WAIT_LIMIT, ..Options::default() };
    let client = Client::new(cluster.endpoints(), options).unwrap();
    let (store, item) = ("S1".parse().unwrap(), "A".parse().unwrap());
    client.row(&store, &item).await.unwrap();
    let keyed = client.with_key("coalesced").unwrap();
    let leader = cluster.leader().await;
    cluster.nodes[leader].signal("STOP").await;

    let hold = || serde_json::from_value::<NewSourcedHold>(one_unit()).unwrap();
    let follower = cluster.http((leader + 1) % 3);
    // The first is a plain request, the second is in a binary batch, and the third in a coalesced request.
    let writes = async {
        tokio::join!(
            client.hold_sourced(hold()),
            client.hold_sourced(hold()),
            keyed.check_out(serde_json::from_value(one_unit()).unwrap()),
            follower.post_with_key("/holds", "forwarded", one_unit()),
        )
    };
    let (first, second, order, forwarded) =
        tokio::time::timeout(WAIT_LIMIT, writes).await.expect("the writes fail over");
    assert!(first.is_ok() && second.is_ok() && order.is_ok(), "{first:?} {second:?} {order:?}");
    forwarded.expect(201);
    cluster.nodes[leader].signal("CONT").await;
    cluster.equal_digests().await;
    assert_eq!(client.row(&store, &item).await.unwrap().reserved, 4, "each write has one effect");
}

#[tokio::test]
async fn leadership_is_not_transferred_to_a_dead_or_paused_member() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader().await;
    let (victim, survivor) = ((leader + 1) % 3, (leader + 2) % 3);
    let (http, to) = (cluster.http(leader), json!({"to": cluster.nodes[victim].id}));
    let term = http.get("/cluster").await.body["term"].clone();
    cluster.nodes[victim].signal("STOP").await;
    http.post("/cluster/leader", to.clone()).await.expect_problem(422, "invalid_membership");
    cluster.nodes[victim].kill().await;
    let refusal =
        cluster.http(survivor).post("/cluster/leader", to).await.expect_problem(422, "invalid_membership");
    assert!(refusal.text.contains("does not respond"), "{}", refusal.text);
    assert_eq!(http.get("/cluster").await.body["term"], term);

    // The dead member's log is as long as the survivor's, so only liveness can decide the target of the transfer.
    http.post("/cluster/leader", json!({})).await.expect(200);
    assert_eq!(cluster.leader().await, survivor);
}
