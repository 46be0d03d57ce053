//! `holdfast export rows --at`, against simulated shelves.

use serde_json::{Value, json};

use super::run_all;
use crate::cli::files::import_export::minutes_ago;
use crate::cli::support::Shell;

async fn on_hand_at(shell: &Shell, time: &str) -> Vec<i64> {
    let text = shell.shows(&format!("export rows --form jsonl --at {time}"), 0, &[]).await;
    text.split_whitespace()
        .map(|line| serde_json::from_str::<Value>(line).unwrap()["onHand"].as_i64().unwrap())
        .collect()
}

#[tokio::test]
async fn past_stock_equals_the_shelf_however_late_counts_sales_and_receipts_arrive() {
    let (shell, mut rng) = (Shell::start().await, fastrand::Rng::with_seed(7));
    let times = Vec::from_iter((1..=24).rev().map(minutes_ago));
    let (mut shelves, mut reports) = (vec![Vec::new(); times.len()], Vec::new());
    for item in (0..10).map(|item| format!("I{item}")) {
        shell.json(&format!("sku create S1/{item} 200")).await;
        let mut shelf = 200;
        for (step, time) in times.iter().enumerate() {
            let qty = rng.i64(1..5);
            let (change, delay, mut report) = match rng.u8(..3) {
                0 => (-qty, rng.usize(..30), json!({"op": "count", "counted": shelf - qty})),
                1 => (-qty, rng.usize(..30), json!({"op": "sale", "qty": qty})),
                _ => (qty, rng.usize(..30), json!({"op": "receive", "qty": qty})),
            };
            shelf += change;
            shelves[step].push(shelf);
            (report["storeId"], report["itemId"], report["occurredAt"]) =
                (json!("S1"), json!(item), json!(time));
            reports.push((step + delay, report));
        }
    }
    reports.sort_by_key(|(arrival, _)| *arrival);
    for (_, report) in reports {
        shell.node().post("/batch", json!({"atomic": true, "commands": [report]})).await.expect(200);
    }
    for (time, expected) in times.iter().zip(shelves) {
        assert_eq!(on_hand_at(&shell, time).await, expected, "at {time}");
    }
}

#[tokio::test]
async fn mistakes_are_left_out_and_a_time_beyond_the_ledger_is_refused() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 20").await;
    for (line, minutes) in [("sale S1/A 3", 50), ("count S1/A 5", 30), ("sale S1/A 4", 40)] {
        shell.json(&format!("sku {line} --occurred-at {}", minutes_ago(minutes))).await;
    }
    run_all(&shell, &["reverse 2 --reason void", "reverse 3 --reason wrong --withdraw-count"]).await;
    for (minutes, expected) in [(60, &[][..]), (45, &[20]), (35, &[16]), (25, &[16])] {
        assert_eq!(on_hand_at(&shell, &minutes_ago(minutes)).await, expected, "{minutes} minutes ago");
    }
    shell.json("ledger trim 3 --yes").await;
    shell.shows(&format!("export rows --at {}", minutes_ago(25)), 1, &["reaches back only to"]).await;
    shell.shows(&format!("export rows --at {}", minutes_ago(-25)), 2, &["in the future"]).await;
}
