//! A node that is low on disk space refuses new holds and rows before its disk fills up, still completes existing holds, and
//! recovers by itself once space is available. It leads only while no other member has space.

use holdfast_kit::{Cluster, Http, SmallDisk, eventually};
use serde_json::json;

use crate::api::history::archive::metric;

const DISK_MIB: u32 = 40;

async fn reserve(http: &Http) -> holdfast_kit::HttpResponse {
    http.post("/inventory/S1/items/A/reserve", json!({"qty": 1})).await
}

#[tokio::test]
async fn low_disk_space_refuses_new_holds_and_rows_but_allows_confirm_and_release() {
    // The node runs on a dedicated disk and requires 8 MiB of free space.
    let mut cluster = Cluster::prepare_on_disk(1, &["--min-free-mib", "8", "--snapshot-min-log-mib", "1"]);
    let Some(disk) = SmallDisk::mount(&cluster.nodes[0].dir, DISK_MIB).await else { return };
    cluster.nodes[0].run_on(&disk);
    cluster.start_node(0);
    cluster.leader().await;
    let http = cluster.http(0);
    http.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 100_000}))
        .await
        .expect(201);
    let holds = [reserve(&http).await.expect(201).body, reserve(&http).await.expect(201).body];

    // To the node, shrinking the disk looks like another process filling it.
    disk.resize(8).await;
    eventually("the node is low on disk space", || async {
        (reserve(&http).await.status == 503).then_some(())
    })
    .await;
    reserve(&http).await.expect_problem(503, "storage_low");
    let row = json!({"storeId": "S1", "itemId": "B", "available": 1});
    http.post("/admin/newSKU", row.clone()).await.expect_problem(503, "storage_low");
    let batch = json!({"commands": [{"op": "createSku", "storeId": "S1", "itemId": "B", "available": 1}]});
    http.post("/batch", batch).await.expect_problem(503, "storage_low");
    let id = |index: usize| holds[index]["holdId"].as_str().expect("an id");
    http.post(&format!("/holds/{}/confirm", id(0)), json!({})).await.expect(200);
    http.post(&format!("/holds/{}/release", id(1)), json!({})).await.expect(200);
    http.post("/inventory/S1/items/A/sale", json!({"qty": 1})).await.expect(200);
    http.get("/readyz").await.expect(200);
    assert!(cluster.nodes[0].output().contains("disk space is low"), "{}", cluster.nodes[0].output());

    disk.resize(DISK_MIB).await;
    eventually("the node accepts reservations again", || async {
        (reserve(&http).await.status == 201).then_some(())
    })
    .await;
    http.post("/admin/newSKU", row).await.expect(201);
    cluster.audit().await;
}

#[tokio::test]
async fn max_data_mib_limits_the_size_of_the_data_directory() {
    let mut cluster = Cluster::start_on_disk(1, &["--max-data-mib", "1", "--min-free-mib", "0"]).await;
    cluster.leader().await;
    let http = cluster.http(0);
    let mut created = 0_u64;
    eventually("the node reaches its data limit", || {
        let rows = (created..created + 500).map(|row| {
            json!({"op": "createSku", "storeId": "S1", "itemId": format!("{row:0>60}"), "available": row})
        });
        let body = json!({"commands": rows.collect::<Vec<_>>()});
        created += 500;
        let http = http.clone();
        async move { (http.post("/batch", body).await.code() == "storage_low").then_some(()) }
    })
    .await;
    assert_eq!(metric(&http, "holdfast_disk_capacity_bytes").await, Some(1 << 20));
}

const NO_LIMIT: [&str; 2] = ["--min-free-mib", "0"];

/// Starts three nodes, of which the last `low` are low on disk space from the start.
async fn cluster_with_low_nodes(low: usize) -> Cluster {
    let mut cluster = Cluster::prepare_on_disk(3, &NO_LIMIT);
    let listing = cluster.listing();
    (0..3 - low).for_each(|index| cluster.start_node(index));
    for node in &mut cluster.nodes[3 - low..] {
        node.start(&["--cluster", &listing, "--min-free-mib", "1000000000"]);
        let is_low = || node.output().contains("disk space is low");
        eventually("the node is low on disk space", || async { is_low().then_some(()) }).await;
    }
    cluster
}

/// Waits until a write that creates something succeeds.
async fn create_row(cluster: &Cluster, index: usize, item: &str) {
    let (http, row) = (cluster.http(index), json!({"storeId": "S1", "itemId": item, "available": 1}));
    eventually("a row is created", || async {
        matches!(http.post_with_key("/admin/newSKU", item, row.clone()).await.status, 200 | 201).then_some(())
    })
    .await;
}

#[tokio::test]
async fn leadership_is_never_transferred_to_a_low_node_while_another_has_space() {
    let mut cluster = cluster_with_low_nodes(1).await;
    create_row(&cluster, 0, "A").await;
    for _ in 0..5 {
        let http = cluster.leader_http().await;
        let status = http.post("/cluster/leader", json!({})).await.expect(200).body;
        assert_ne!(status["leader"]["id"], 3);
    }
    let refused = cluster.leader_http().await.post("/cluster/leader", json!({"to": 3})).await;
    let refused = refused.expect_problem(422, "invalid_membership");
    assert!(refused.text.contains("member 3 is low on disk space"), "{refused:?}");
}

#[tokio::test]
async fn low_nodes_hand_leadership_back_after_every_restart_of_the_node_with_space() {
    let mut cluster = cluster_with_low_nodes(2).await;
    for round in 0..4 {
        create_row(&cluster, 0, &format!("item-{round}")).await;
        if round % 2 == 0 {
            cluster.nodes[0].signal("TERM").await;
            cluster.nodes[0].wait().await;
        } else {
            cluster.nodes[0].kill().await;
        }
        // A low node leads while there is no better one, and leadership does not circulate between the two.
        cluster.leader().await;
        let transfers = |cluster: &Cluster| {
            let logs = cluster.nodes[1..].iter().map(holdfast_kit::Node::output);
            logs.map(|log| log.matches("because this member is low on disk space").count()).sum::<usize>()
        };
        let before = transfers(&cluster);
        tokio::time::sleep(std::time::Duration::from_millis(1500)).await;
        assert_eq!(transfers(&cluster), before);
        cluster.start_node(0);
    }
    create_row(&cluster, 0, "last").await;
}
