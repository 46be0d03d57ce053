//! A member's log is corrupted while it is down. Afterwards, all nodes must hold the same state, with every acknowledged write.

use std::fs;
use std::path::Path;

use holdfast_kit::{Cluster, eventually};
use serde_json::json;

/// Election timeouts long enough for a leader to restart before another member starts an election.
const SLOW_ELECTIONS: [&str; 4] = ["--election-min-ms", "5000", "--election-max-ms", "6000"];

/// Flips a bit in the last record of the log.
fn corrupt_log_tail(dir: &Path) {
    let path = dir.join("log-00000000000000000001");
    let mut bytes = fs::read(&path).unwrap();
    let last = bytes.iter().rposition(|&byte| byte != 0).unwrap();
    bytes[last - 12] ^= 0x10;
    fs::write(&path, bytes).unwrap();
}

/// Flips a bit in the middle of the log.
fn corrupt_log_middle(dir: &Path) {
    let path = dir.join("log-00000000000000000001");
    let mut bytes = fs::read(&path).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 0x10;
    fs::write(&path, bytes).unwrap();
}

async fn restart_leader_with_corrupt_log(corrupt: fn(&Path)) {
    let mut cluster = Cluster::start_on_disk(3, &SLOW_ELECTIONS).await;
    let leader = cluster.leader().await;
    for number in 0..20 {
        let body = json!({"storeId": "S1", "itemId": format!("I{number}"), "available": number});
        cluster.write(leader, "/admin/newSKU", &format!("before-{number}"), &body).await.expect_created();
    }
    cluster.equal_digests().await;
    cluster.nodes[leader].kill().await;
    corrupt(&cluster.nodes[leader].dir);
    cluster.start_node(leader);
    let node = &cluster.nodes[leader];
    eventually("the node logs the corruption", || async {
        node.output().contains("the log is damaged").then_some(())
    })
    .await;
    for number in 0..20 {
        let body = json!({"storeId": "S2", "itemId": format!("I{number}"), "available": number});
        cluster.write(leader, "/admin/newSKU", &format!("after-{number}"), &body).await.expect_created();
    }
    cluster.equal_digests().await;
    for index in 0..3 {
        let page = cluster.http(index).get("/movements?after=0&limit=100").await.expect(200);
        assert_eq!(page.body["movements"].as_array().unwrap().len(), 40, "node {}", index + 1);
    }
    cluster.audit().await;
}

/// If the restarted leader continued in the same term, it would write new entries at the indexes that it lost, while its followers
/// still hold the old entries with the same index and term.
#[tokio::test]
async fn a_leader_that_lost_its_log_tail_does_not_resume_its_term() {
    restart_leader_with_corrupt_log(corrupt_log_tail).await;
}

#[tokio::test]
async fn a_leader_that_lost_half_of_its_log_does_not_resume_its_term() {
    restart_leader_with_corrupt_log(corrupt_log_middle).await;
}
