//! `holdfast cluster raise-model-version`, with and without `--dry-run`.

use holdfast_kit::compat::current_bin;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::scenario::upgrade::upgraded_cluster;
use holdfast_kit::{Cli, Cluster};
use holdfast_model::MODEL_VERSION;
use serde_json::json;

use crate::cli::support::output;

#[tokio::test]
async fn neither_a_dry_run_nor_a_rotation_raises_the_version() {
    let (fixture, cluster) = upgraded_cluster().await;
    let cli = Cli::new(&current_bin(), &cluster, fixture.dir());
    cli.json(&["cluster", "raise-model-version", "8"]).await;
    cli.json(&["key", "create", "rotated", "--role", "read"]).await;

    let dry_run = ["cluster", "raise-model-version", "--dry-run"];
    let expected = json!({
        "current": 8, "target": MODEL_VERSION, "irreversible": true, "refusal": null,
        "members": [{"highest": MODEL_VERSION, "supportsTarget": true}], "changes": [{"version": 9}, {"version": 10}],
    });
    let plan = cli.json(&dry_run).await;
    assert_contains("the plan", &expected, &plan);
    let warning = plan["changes"][0]["warning"].as_str().unwrap();
    assert!(warning.contains("two payments") && warning.contains("never refunds"), "{warning}");
    assert_eq!(cluster.http(0).get("/cluster/model-version").await.body["changes"], plan["changes"]);
    let text = cli.text(&dry_run).await;
    assert!(text.contains("cannot be undone") && text.contains("wrong clock"), "{text}");
    assert!(text.contains(&format!("\n\nWARNING for version 9: {warning}\n\n")), "{text}");
    for change in plan["changes"].as_array().unwrap() {
        for result in change["results"].as_array().unwrap() {
            assert!(text.contains(&format!("  - {}\n", result.as_str().unwrap())), "{result}: {text}");
        }
    }
    assert!(text.contains("--self-contained") && text.contains("ORDER_REFUND_WITHDRAWN"), "{text}");
    for target in ["7", "99"] {
        let real = output(&mut cli.command(&["cluster", "raise-model-version", target]), 1).await;
        let previewed = output(cli.command(&dry_run).arg(target), 1).await;
        assert!(previewed.ends_with(&real), "{previewed}\n{real}");
    }
    let refused = output(&mut cli.command(&["key", "rotate", "rotated"]), 1).await;
    assert!(refused.contains("raise-model-version"), "{refused}");
    assert_eq!(cluster.http(0).get("/cluster").await.body["modelVersion"], 8);

    cli.json(&["cluster", "raise-model-version", "9"]).await;
    cli.json(&["key", "rotate", "rotated"]).await;
    let text = cli.text(&dry_run).await;
    assert!(text.contains("version 10: Checkout") && !text.contains("WARNING"), "{text}");
    cli.json(&["cluster", "raise-model-version"]).await;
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
