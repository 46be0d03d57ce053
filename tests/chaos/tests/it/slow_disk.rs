//! Tests that the cluster tolerates a stalled disk, as docs/operating/recovery.md describes.

use holdfast_chaos::disk::{FsyncMode, LossyDisk};
use holdfast_kit::{Cluster, Requirement, eventually, skip};
use serde_json::json;

/// The number of writes during the stall. They are sequential, so each needs its own fsync.
const WRITES: u64 = 20;

#[tokio::test]
async fn writes_commit_while_the_leaders_disk_stalls_and_that_node_catches_up() {
    let mut cluster = Cluster::prepare_on_disk(3, &[]);
    let mounted: Result<Vec<LossyDisk>, _> =
        cluster.nodes.iter().map(|node| LossyDisk::mount(&node.dir)).collect();
    let disks = match mounted {
        Ok(disks) => disks,
        Err(why) => return skip(Requirement::Fuse, &why.to_string()),
    };
    for index in 0..3 {
        cluster.start_node(index);
    }
    let (slow, other) = (cluster.leader().await, cluster.follower().await);
    let row = json!({"storeId": "S1", "itemId": "A", "available": 0});
    cluster.http(slow).post("/admin/newSKU", row).await.expect(201);
    disks[slow].set(FsyncMode::Stall);
    for change in 0..WRITES {
        let body = json!({"delta": 1, "reason": "found"});
        cluster.write(other, "/inventory/S1/items/A/adjust", &change.to_string(), &body).await.expect(200);
    }
    eventually("the disk stalls", || async { disks[slow].stalls().then_some(()) }).await;
    disks[slow].set(FsyncMode::Normal);
    cluster.equal_digests().await;
    cluster.audit().await;
    let row = cluster.http(slow).get("/inventory/S1/items/A").await.expect(200).body;
    assert_eq!(row["available"], WRITES);
    for node in &mut cluster.nodes {
        node.kill().await;
    }
}
