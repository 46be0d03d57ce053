//! Checks the Prometheus metrics of every process and the alert rules with promtool. Without promtool, those checks are skipped.

use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use holdfast_kit::{Cluster, Http, OrderService, Requirement, Sync, skip};
use serde_json::json;

/// The exit code of `scripts/lib/tool promtool` when promtool cannot be installed.
const MISSING: i32 = 3;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Returns the path of promtool. Reports a skip and returns `None` if it is unavailable.
fn promtool() -> Option<PathBuf> {
    let output =
        Command::new(root().join("scripts/lib/tool")).arg("promtool").output().expect("the script runs");
    if output.status.code() == Some(MISSING) {
        skip(Requirement::Promtool, &String::from_utf8_lossy(&output.stderr));
        return None;
    }
    assert!(output.status.success(), "{output:?}");
    Some(String::from_utf8(output.stdout).expect("a path").trim().into())
}

fn expect_success(output: &Output) {
    let printed = [&output.stdout[..], &output.stderr].concat();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&printed));
}

/// Checks the exposition format and the naming conventions with `promtool check metrics`.
fn check_metrics(tool: &Path, text: &str) {
    let mut child = Command::new(tool)
        .args(["check", "metrics"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the tool runs");
    std::io::Write::write_all(&mut child.stdin.take().expect("stdin is piped"), text.as_bytes())
        .expect("promtool reads its input");
    expect_success(&child.wait_with_output().expect("promtool exits"));
}

async fn scrape(http: &Http) -> String {
    http.get("/metrics").await.expect(200).text
}

/// Returns the value of the series `name`, which includes its labels.
fn sample(text: &str, name: &str) -> f64 {
    let line = text.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    line.unwrap_or_else(|| panic!("{name} in {text}")).parse().expect("a number")
}

#[tokio::test]
async fn every_process_exports_valid_prometheus_metrics() {
    let tool = promtool();
    let mut cluster = Cluster::start(3).await;
    let order = OrderService::start(&cluster, &[]).await;
    // No broker listens at this address, but the sink's metrics are exported anyway.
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

    let text = scrape(&leader).await;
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
        assert_eq!(sample(&text, name).to_string(), expected.to_string(), "{name}");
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
        assert!(sample(&text, name) > 0.0, "{name}: {text}");
    }
    assert!(text.contains("holdfast_peer_round_trip_seconds_bucket{peer="), "{text}");
    // Only the leader counts a refusal, and a follower's overview shows the leader's counts.
    cluster.equal_digests().await;
    let follower = cluster.follower_http().await;
    assert!(!scrape(&follower).await.contains("holdfast_refusals_total{"));
    let overview = follower.get("/refusals").await.expect(200).body;
    assert_eq!(overview["codes"], json!([{"code": "insufficient_stock", "count": 1}]));

    let order_metrics = scrape(&order.http()).await;
    let sync_metrics = scrape(&sync.http()).await;
    assert!(sample(&sync_metrics, "holdfast_sync_lag_seconds") < 60.0);
    assert!(sample(&order_metrics, "process_open_fds") > 0.0);
    if let Some(tool) = tool {
        for text in [&text, &scrape(&follower).await, &order_metrics, &sync_metrics] {
            check_metrics(&tool, text);
        }
    }
    assert_referenced_metrics_exist(&text, &order_metrics, &sync_metrics);
}

/// Asserts that every metric used by an alert rule or a Grafana panel is exported by some process.
fn assert_referenced_metrics_exist(node: &str, order: &str, sync: &str) {
    for file in ["alerts.yml", "grafana.json"] {
        let page =
            std::fs::read_to_string(root().join("docs/operating").join(file)).expect("the file is readable");
        let names = page.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        let names = names.filter(|name| name.starts_with("holdfast_") || name.starts_with("process_"));
        for name in names {
            // Without TLS the certificate metric is declared but has no samples. The `diagnostics` tests check its samples.
            let (sample, declared) = (format!("\n{name}"), format!("# TYPE {name} "));
            let is_exported =
                [node, order, sync].iter().any(|text| text.contains(&sample) || text.contains(&declared));
            assert!(is_exported || node.starts_with(name), "{file} uses {name}, which no process exports");
        }
    }
}

#[test]
fn alert_rules_are_valid_and_pass_their_unit_tests() {
    let Some(tool) = promtool() else { return };
    let operations = root().join("docs/operating");
    let run = |args: &[&str]| {
        Command::new(&tool).args(args).current_dir(&operations).output().expect("the tool runs")
    };
    expect_success(&run(&["check", "rules", "alerts.yml"]));
    expect_success(&run(&["test", "rules", "alerts.test.yml"]));
}
