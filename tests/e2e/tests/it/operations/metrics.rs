//! The numbers of all processes, and the rules that watch them, by Prometheus's own tool. Without it these tests say so in a
//! line and pass.

use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use holdfast_e2e::{Cluster, Http, OrderService, Requirement, Sync, eventually, skip};
use serde_json::json;

/// What `scripts/promtool` ends with when there is no tool to be had.
const MISSING: i32 = 3;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Where the tool is; none when it cannot be had.
fn promtool() -> Option<PathBuf> {
    let output = Command::new(root().join("scripts/promtool")).output().expect("the script runs");
    if output.status.code() == Some(MISSING) {
        skip(Requirement::Promtool, &String::from_utf8_lossy(&output.stderr));
        return None;
    }
    assert!(output.status.success(), "{output:?}");
    Some(String::from_utf8(output.stdout).expect("a path").trim().into())
}

fn expect_success(output: &Output) {
    let said = [&output.stdout[..], &output.stderr].concat();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&said));
}

/// Checks numbers as Prometheus reads them, and how they are named.
fn check_metrics(tool: &Path, text: &str) {
    let mut child = Command::new(tool)
        .args(["check", "metrics"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the tool runs");
    std::io::Write::write_all(&mut child.stdin.take().expect("it reads"), text.as_bytes()).expect("it reads");
    expect_success(&child.wait_with_output().expect("it ends"));
}

async fn numbers(http: &Http) -> String {
    http.get("/metrics").await.expect(200).text
}

/// A number, by its name and labels.
fn number(text: &str, name: &str) -> f64 {
    let line = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    line.unwrap_or_else(|| panic!("{name} in {text}")).parse().expect("a number")
}

#[tokio::test]
async fn every_process_tells_its_numbers_as_prometheus_wants_them() {
    let tool = promtool();
    let mut cluster = Cluster::start(3).await;
    let order = OrderService::start(&cluster, &[]).await;
    // Nobody listens there; how that goes is told all the same.
    let sync = Sync::start(&cluster, &["--sink", "nats://127.0.0.1:9/holdfast"]).await;
    let leader = cluster.leader_http().await;
    let row = json!({"storeId": "S1", "itemId": "A", "available": 5});
    leader.post("/admin/newSKU", row).await.expect(201);
    let path = "/inventory/S1/items/A/reserve";
    let hold = leader.post(path, json!({"qty": 2})).await.expect(201).body;
    leader.post(path, json!({"qty": 1})).await.expect(201);
    let release = format!("/holds/{}/release", hold["holdId"].as_str().expect("an id"));
    leader.post(&release, json!({})).await.expect(200);
    leader.post(path, json!({"qty": 9})).await.expect_problem(409, "insufficient_stock");
    leader.post(path, json!({"qty": "x"})).await.expect_problem(400, "malformed");

    let text = numbers(&leader).await;
    for (name, expected) in [
        ("holdfast_leader", 1.0),
        ("holdfast_leader_known", 1.0),
        ("holdfast_voters", 3.0),
        ("holdfast_holds{status=\"held\"}", 1.0),
        ("holdfast_holds{status=\"released\"}", 1.0),
        ("holdfast_refusals_total{code=\"insufficient_stock\"}", 1.0),
        ("holdfast_problems_total{code=\"insufficient_stock\"}", 1.0),
        ("holdfast_problems_total{code=\"malformed\"}", 1.0),
        ("holdfast_feed_lag_records", 0.0),
    ] {
        assert_eq!(number(&text, name).to_string(), expected.to_string(), "{name}");
    }
    for name in [
        "holdfast_term",
        "holdfast_leader_changes_total",
        "holdfast_proposals_total{outcome=\"applied\"}",
        "holdfast_entry_commands_count",
        "holdfast_commit_seconds_count",
        "holdfast_apply_seconds_count",
        "holdfast_fsync_seconds_count",
        "holdfast_log_size_bytes",
        "process_resident_memory_bytes",
        "process_open_fds",
        "holdfast_memory_limit_bytes",
        "holdfast_disk_capacity_bytes",
        "holdfast_max_connections",
        "holdfast_recent_history_bytes",
        "holdfast_table_limit{table=\"groups\"}",
    ] {
        assert!(number(&text, name) > 0.0, "{name}: {text}");
    }
    assert!(text.contains("holdfast_peer_round_trip_seconds_bucket{peer="), "{text}");
    // What is true of the cluster all members tell alike, once they have applied it.
    let follower = cluster.follower_http().await;
    eventually("a follower tells of the refusal too", || async {
        let text = numbers(&follower).await;
        text.contains("holdfast_refusals_total{code=\"insufficient_stock\"} 1\n").then_some(())
    })
    .await;

    let of_order = numbers(&order.http()).await;
    let of_sync = numbers(&sync.http()).await;
    assert!(number(&of_sync, "holdfast_sync_lag_seconds") < 60.0);
    assert!(number(&of_order, "process_open_fds") > 0.0);
    if let Some(tool) = tool {
        for text in [&text, &numbers(&follower).await, &of_order, &of_sync] {
            check_metrics(&tool, text);
        }
        watched(&text, &of_order, &of_sync);
    }
}

/// Every number that a rule or a panel asks for is told by some process.
fn watched(node: &str, order: &str, sync: &str) {
    for file in ["alerts.yml", "grafana.json"] {
        let page = std::fs::read_to_string(root().join("docs/operating").join(file)).expect("it can be read");
        let names = page.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let names = names.filter(|name| name.starts_with("holdfast_") || name.starts_with("process_"));
        for name in names {
            // Without TLS the certificate metric is declared but has no samples. `operators` checks those.
            let (sample, declared) = (format!("\n{name}"), format!("# TYPE {name} "));
            let told =
                [node, order, sync].iter().any(|text| text.contains(&sample) || text.contains(&declared));
            assert!(told || node.starts_with(name), "{file} asks for {name}");
        }
    }
}

#[test]
fn the_rules_are_right_and_fire_when_they_should() {
    let Some(tool) = promtool() else { return };
    let operations = root().join("docs/operating");
    let run = |args: &[&str]| {
        Command::new(&tool).args(args).current_dir(&operations).output().expect("the tool runs")
    };
    expect_success(&run(&["check", "rules", "alerts.yml"]));
    expect_success(&run(&["test", "rules", "alerts.test.yml"]));
}

#[test]
fn every_alert_is_explained_to_whoever_it_wakes() {
    let read = |path: &str| std::fs::read_to_string(root().join(path)).expect("it can be read");
    let (rules, runbook) = (read("docs/operating/alerts.yml"), read("docs/operating/monitoring.md"));
    let alerts: Vec<&str> =
        rules.lines().filter_map(|line| line.trim_start().strip_prefix("- alert: ")).collect();
    assert!(alerts.len() > 20);
    for alert in alerts {
        assert!(
            runbook.contains(&format!("| `{alert}` |")),
            "{alert} is not in docs/operating/monitoring.md"
        );
    }
}
