//! A disk that does not answer for a while: what docs/operating/recovery.md says of a slow one.

use holdfast_chaos::disk::{LossyDisk, Syncs};
use holdfast_e2e::{Cluster, Requirement, eventually, skip};
use serde_json::json;

/// Changes while the disk stalls: each waits for a sync of its own.
const CHANGES: u64 = 20;

#[tokio::test]
async fn changes_go_on_while_the_disk_of_the_leader_stalls_and_it_follows_afterwards() {
    let mut cluster = Cluster::prepare(3, &[]);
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
    disks[slow].set(Syncs::Stall);
    for change in 0..CHANGES {
        let body = json!({"delta": 1, "reason": "found"});
        cluster.write(other, "/inventory/S1/items/A/adjust", &change.to_string(), &body).await.expect(200);
    }
    eventually("the disk stalls", || async { disks[slow].stalls().then_some(()) }).await;
    disks[slow].set(Syncs::Honest);
    cluster.equal_digests().await;
    cluster.audit().await;
    let row = cluster.http(slow).get("/inventory/S1/items/A").await.expect(200).body;
    assert_eq!(row["available"], CHANGES);
    for node in &mut cluster.nodes {
        node.kill().await;
    }
}
