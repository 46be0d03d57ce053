//! `holdfast cluster members` and `remove` while a member is down, and what a removed node says.

use holdfast_kit::{Cluster, binary, eventually};
use serde_json::{Value, json};
use tokio::process::Command;

use crate::cli::support::output;

async fn holdfast(endpoint: &str, line: &str, code: i32) -> String {
    let mut command = Command::new(binary("holdfast"));
    output(command.args(["--endpoints", endpoint]).args(line.split(' ')).env_clear().kill_on_drop(true), code)
        .await
}

async fn assert_says_removed(cluster: &Cluster, index: usize) {
    let http = cluster.http(index);
    eventually("the node says that it was removed", || async {
        cluster.nodes[index].output().contains("was removed from the cluster").then_some(())
    })
    .await;
    let ready = http.get("/readyz").await;
    assert!(ready.status == 503 && ready.text.contains("was removed"), "{}", ready.text);
    let write = http.post(
        "/batch",
        json!({"commands": [{"op": "createSku", "storeId": "S1", "itemId": "B", "available": 1}]}),
    );
    for response in [http.get("/cluster/model-version").await, write.await] {
        assert!(response.code() == "stopped" && response.text.contains("was removed"), "{}", response.text);
    }
    let health = http.get("/cluster/health").await.text;
    assert!(health.contains("node_removed") && !health.contains("holdfast recover"), "{health}");
    let doctor = holdfast(&cluster.nodes[index].http_address, "doctor", 0).await;
    assert!(doctor.contains("WARNING: node_removed") && !doctor.contains("holdfast recover"), "{doctor}");
}

#[tokio::test]
async fn a_removal_that_would_cost_the_quorum_is_refused_and_a_removed_node_says_so() {
    let mut cluster = Cluster::start(3).await;
    let (leader, dead) = (cluster.leader().await, cluster.follower().await);
    let live = 3 - leader - dead;
    let endpoint = cluster.nodes[leader].http_address.clone();
    let [leader_id, dead_id, live_id] = [leader, dead, live].map(|index| cluster.nodes[index].id);
    cluster.nodes[dead].kill().await;

    for wrong in [live_id, leader_id] {
        let refused = holdfast(&endpoint, &format!("cluster remove {wrong}"), 1).await;
        let names_cause = refused.contains(&format!("member {dead_id} does not respond"));
        assert!(names_cause && refused.contains("Nothing was changed"), "{refused}");
    }
    holdfast(&endpoint, "sku create S1 A 10", 0).await;
    let listed: Value =
        serde_json::from_str(&holdfast(&endpoint, "-o json cluster members", 0).await).unwrap();
    for index in 0..3 {
        let member = &listed["members"][index];
        assert_eq!(
            (&member["voter"], &member["reachable"]),
            (&json!(true), &json!(index != dead)),
            "{listed}"
        );
    }
    assert!(holdfast(&endpoint, "cluster members", 0).await.to_lowercase().contains("reachable"));

    holdfast(&endpoint, &format!("cluster remove {dead_id}"), 0).await;
    cluster.start_node(dead);
    assert_says_removed(&cluster, dead).await;

    holdfast(&endpoint, &format!("cluster remove {live_id}"), 0).await;
    assert_says_removed(&cluster, live).await;
    holdfast(&endpoint, "sku create S1 C 10", 0).await;
}
