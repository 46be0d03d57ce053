//! `holdfast plan`, `holdfast report` and `holdfast export rows --at`.

mod past_stock;
mod periods;
mod plans;
mod report;

use holdfast_kit::compat::current_bin;
use holdfast_kit::{Cluster, OrderService};
use tempfile::TempDir;
use tokio::process::Command;

use super::support::{Shell, output};

async fn run_all(shell: &Shell, lines: &[&str]) {
    for line in lines {
        shell.json(line).await;
    }
}

/// Runs the commands of a guide on an empty cluster, and returns their output.
async fn follow(guide: &str) -> (Cluster, TempDir, String) {
    let guide = crate::docs::read(&format!("guides/{guide}"));
    let script: String =
        guide.split("```sh\n").skip(1).map(|rest| rest.split_once("```").unwrap().0).collect();
    let (cluster, dir) = (Cluster::start(1).await, tempfile::tempdir().unwrap());
    let _service = OrderService::start(&cluster, &["--reroute-every-ms", "20"]).await;
    let path = format!("{}:{}", current_bin().display(), std::env::var("PATH").unwrap());
    let mut bash = Command::new("bash");
    bash.args(["-euc", &script]).current_dir(dir.path()).kill_on_drop(true);
    bash.env_clear().env("PATH", path).env("HOLDFAST_ENDPOINTS", cluster.endpoints().join(","));
    let shown = output(&mut bash, 0).await;
    (cluster, dir, shown)
}

#[tokio::test]
async fn the_commands_of_the_rerouting_guide_move_a_line() {
    let (cluster, _, shown) = follow("rerouting.md").await;
    assert_eq!(cluster.http(0).get("/report").await.expect(200).body["total"]["moved"], 1, "{shown}");
}

#[tokio::test]
async fn the_commands_of_the_report_guide_keep_a_promise_and_close_a_month() {
    let (cluster, dir, shown) = follow("report.md").await;
    for line in [
        "Hove GBP 0.00 787.40 76.20 190.50 12.70 0.00 508.00",
        "(in transit) GBP 0.00 0.00 76.20 0.00 0.00 0.00 76.20",
        "(total) GBP 0.00 787.40 76.20 76.20 190.50 12.70 0.00 584.20",
        "(in transit) (all) 76.20 GBP 12 1 (with transit) (all) 584.20 GBP 92",
    ] {
        assert!(shown.contains(line), "{line:?} is not in {shown}");
    }
    let month = std::fs::read_to_string(dir.path().join("month.csv")).unwrap();
    assert!(
        month.contains("\nTOTAL,,") && month.ends_with(",0.00,584.20,0.00,0.00,0.00,0.00,0.00,0.00,false\n"),
        "{month}"
    );
    let total = cluster.http(0).get("/report").await.expect(200).body["total"].take();
    assert_eq!([&total["kept"], &total["moved"], &total["broken"]], [1, 1, 0], "{shown}");
}

#[tokio::test]
async fn the_commands_of_the_closing_guide_average_a_cost_and_keep_a_closed_month() {
    let (cluster, _, shown) = follow("closing.md").await;
    for figures in ["375.00 75.00 180.00", "375.00 195.00", " 780.00 -26.00 ", " 754.00 "] {
        assert!(shown.contains(figures), "{figures:?} is not in {shown}");
    }
    assert_eq!(cluster.http(0).get("/catalog/oil").await.expect(200).body["cost"]["amountMinor"], 600);
}

#[tokio::test]
async fn the_commands_of_the_planning_guide_plan_and_export() {
    let (_cluster, dir, shown) = follow("planning.md").await;
    let file = |name| std::fs::read_to_string(dir.path().join(name)).unwrap();
    assert!(file("order.csv").contains("Leeds,milk,"), "{shown}");
    assert!(shown.contains("Leeds oats 6 ") && shown.contains("York>Leeds"), "{shown}");
    assert_eq!(
        file("stock.csv"),
        "\u{feff}storeId,itemId,available,reserved,onHand\nLeeds,milk,14,0,14\nYork,oats,19,0,19\n"
    );
}
