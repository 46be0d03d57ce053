//! A node that is low on disk space refuses new holds and rows before its disk fills up, still completes existing holds, and
//! recovers by itself once space is available.

use holdfast_e2e::{Cluster, Http, SmallDisk, eventually};
use serde_json::json;

use crate::api::archive::metric;

const DISK_MIB: u32 = 40;

async fn reserve(http: &Http) -> holdfast_e2e::HttpResponse {
    http.post("/inventory/S1/items/A/reserve", json!({"qty": 1})).await
}

#[tokio::test]
async fn low_disk_space_refuses_new_holds_and_rows_but_allows_confirm_and_release() {
    // The node runs on a dedicated disk and requires 8 MiB of free space.
    let mut cluster = Cluster::prepare(1, &["--min-free-mib", "8", "--snapshot-min-log-mib", "1"]);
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
    let mut cluster = Cluster::start_with(1, &["--max-data-mib", "1", "--min-free-mib", "0"]).await;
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

#[tokio::test]
async fn a_node_elected_while_low_on_disk_space_transfers_leadership() {
    const NO_LIMIT: [&str; 2] = ["--min-free-mib", "0"];
    let mut cluster = Cluster::start_with(3, &NO_LIMIT).await;
    let http = cluster.leader_http().await;
    for batch in 0..40 {
        let rows = (batch * 500..(batch + 1) * 500).map(|row| {
            json!({"op": "createSku", "storeId": "S1", "itemId": format!("{row:0>60}"), "available": row})
        });
        http.post("/batch", json!({"commands": rows.collect::<Vec<_>>()})).await.expect(200);
    }
    let full = cluster.follower().await;
    cluster.nodes[full].kill().await;
    let listing = cluster.listing();
    let limit = ["--cluster", &listing, "--max-data-mib", "1"];
    cluster.nodes[full].start(&[limit.as_slice(), &NO_LIMIT].concat());
    eventually("the node is low on disk space", || async {
        cluster.nodes[full].output().contains("disk space is low").then_some(())
    })
    .await;

    cluster.equal_digests().await;
    let before = cluster.http(full).get("/cluster").await.expect(200).body["term"].as_u64().expect("a term");
    // Transfer leadership to the node that is low on disk space. The response is ignored, because that node may hand leadership to
    // another before the response arrives.
    let to = json!({"to": cluster.nodes[full].id});
    cluster.leader_http().await.post("/cluster/leader", to).await;
    let http = cluster.http(full);
    eventually("leadership moves on to another node", || async {
        let now = http.get("/cluster").await.body;
        let has_led = now["term"].as_u64().is_some_and(|term| term >= before + 2);
        (has_led && now["leader"]["id"].is_u64() && now["leader"]["id"] != now["nodeId"]).then_some(())
    })
    .await;
    assert_ne!(cluster.leader().await, full);
    let row = json!({"storeId": "S1", "itemId": "new", "available": 1});
    cluster.write(full, "/admin/newSKU", "new", &row).await.expect_created();
}
