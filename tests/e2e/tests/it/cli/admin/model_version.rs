//! The raise of the model version: by the leader itself, and by `holdfast cluster raise-model-version` with and without `--dry-run`.

use holdfast_kit::compat::current_bin;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{Cli, Cluster, Http, eventually};
use holdfast_model::{LOWEST_SERVED_VERSION, MODEL_VERSION};
use serde_json::json;
use tempfile::TempDir;

use crate::cli::support::output;

const HOLD: &str = "--hold-model-version";

async fn version(node: &Http) -> serde_json::Value {
    node.get("/config").await.expect(200);
    node.get("/cluster").await.expect(200).body["modelVersion"].clone()
}

async fn restart(cluster: &mut Cluster, index: usize) {
    cluster.nodes[index].kill().await;
    cluster.start_node(index);
    cluster.equal_digests().await;
}

#[tokio::test]
async fn one_node_holds_the_version_until_it_restarts_without_the_flag() {
    let mut cluster = Cluster::start_with(3, &[HOLD, "--raise-model-version-after", "0s"]).await;
    let dir = TempDir::new().unwrap();
    let cli = Cli::new(&current_bin(), &cluster, dir.path());
    assert_eq!(version(&cluster.leader_http().await).await, LOWEST_SERVED_VERSION);
    cluster.remove_flag(HOLD);
    restart(&mut cluster, 0).await;
    restart(&mut cluster, 1).await;

    let raise = ["cluster", "raise-model-version", &MODEL_VERSION.to_string()];
    let refused = output(&mut cli.command(&raise), 1).await;
    assert!(refused.contains("member 3 supports") && refused.contains(HOLD), "{refused}");
    assert!(!refused.contains("member 1") && !refused.contains("member 2"), "{refused}");
    let findings = cluster.http(2).get("/cluster/health").await.expect(200).text;
    assert!(findings.contains("node 3 has --hold-model-version"), "{findings}");
    assert_eq!(version(&cluster.leader_http().await).await, LOWEST_SERVED_VERSION);

    restart(&mut cluster, 2).await;
    let node = cluster.http(0);
    eventually("the leader raises the version", || async {
        (node.get("/cluster").await.body["modelVersion"] == MODEL_VERSION).then_some(())
    })
    .await;

    // The flag cannot lower the version, and does not keep its node from serving.
    cluster.add_flag(HOLD);
    restart(&mut cluster, 2).await;
    assert_eq!(version(&cluster.http(2)).await, MODEL_VERSION);
}

#[tokio::test]
async fn an_operator_previews_the_raise_and_need_not_wait_for_it() {
    let mut cluster = Cluster::start_with(1, &[HOLD, "--raise-model-version-after", "1h"]).await;
    let dir = TempDir::new().unwrap();
    let cli = Cli::new(&current_bin(), &cluster, dir.path());
    assert_eq!(version(&cluster.http(0)).await, LOWEST_SERVED_VERSION);
    cluster.remove_flag(HOLD);
    restart(&mut cluster, 0).await;

    let dry_run = ["cluster", "raise-model-version", "--dry-run"];
    let expected = json!({
        "current": LOWEST_SERVED_VERSION, "target": MODEL_VERSION, "irreversible": true, "refusal": null,
        "members": [{"highest": MODEL_VERSION, "supportsTarget": true}], "changes": [{"version": MODEL_VERSION}],
    });
    let plan = cli.json(&dry_run).await;
    assert_contains("the plan", &expected, &plan);
    assert_eq!(cluster.http(0).get("/cluster/model-version").await.body["changes"], plan["changes"]);
    let text = cli.text(&dry_run).await;
    assert!(text.contains("cannot be undone"), "{text}");
    for result in plan["changes"][0]["results"].as_array().unwrap() {
        assert!(text.contains(&format!("  - {}\n", result.as_str().unwrap())), "{result}: {text}");
    }
    for target in ["7", "99"] {
        let real = output(&mut cli.command(&["cluster", "raise-model-version", target]), 1).await;
        let previewed = output(cli.command(&dry_run).arg(target), 1).await;
        assert!(previewed.ends_with(&real), "{previewed}\n{real}");
    }
    assert_eq!(version(&cluster.http(0)).await, LOWEST_SERVED_VERSION);

    cli.json(&["cluster", "raise-model-version"]).await;
    assert_eq!(version(&cluster.http(0)).await, MODEL_VERSION);
    assert!(cli.text(&dry_run).await.contains("already at the target"));
}

#[tokio::test]
async fn a_preview_names_a_member_that_does_not_respond() {
    let mut cluster = Cluster::start(3).await;
    let leader = cluster.leader_http().await;
    let follower = cluster.follower().await;
    cluster.nodes[follower].kill().await;
    let plan = leader.get("/cluster/model-version?to=99").await.expect(200).body;
    assert!(plan["members"][follower]["error"].is_string(), "{plan}");
    let reason = format!("member {} did not report", cluster.nodes[follower].id);
    assert!(plan["refusal"].as_str().unwrap().contains(&reason), "{plan}");
}
