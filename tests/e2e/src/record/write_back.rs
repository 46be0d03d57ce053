//! Records the directory of an agent that was killed while it wrote balances back, together with its till and its cluster.

use std::path::Path;
use std::process::Command;

use holdfast_kit::compat::agent::{append, execute, start, wait_for_delivery, with_sources};
use holdfast_kit::{Http, eventually};
use serde_json::{Value, json};

use super::history::History;
use super::recording::Recording;

const SOURCES: &str = "
[[source]]
name = 'pos'
sqlite = 'pos.db'
start_after = 0
time_zone = 'UTC'
query = 'SELECT * FROM sales'
poll_ms = 50

[write_back]
source = 'pos'
interval_ms = 100
query = 'SELECT product AS item_id, units AS qty FROM stock'
statement = 'UPDATE stock SET units = :balance WHERE product = :item_id AND units = :qty'
";

/// Lists every write of the journal, from the fixture's directory.
const ROLL_BACK: [&str; 5] = [
    "--store=S1",
    "--dir=agent",
    "--sources=till/sources.toml",
    "--roll-back=2020-01-01T00:00:00Z",
    "--preview",
];

/// Every row begins with 100 in the till and in the cluster. The till sells 2 of `WRITTEN`, the centre takes 5 more, and write-back
/// sets it to 93. Staff key 24 of `KEPT` into the till, which raises a notice. `AGREED` never changes.
pub(super) async fn record(bin: &Path, out: &Path) {
    let mut recording = Recording::start(bin).await;
    let (node, dir) = (recording.node.clone(), recording.dir().to_owned());
    let till = dir.join("till/pos.db");
    History::new(node.clone()).widen_windows().await;
    std::fs::create_dir(dir.join("till")).expect("a folder");
    append(&dir, "sources.toml", SOURCES);
    execute(
        &till,
        "CREATE TABLE sales (id INTEGER PRIMARY KEY, occurred_at DEFAULT CURRENT_TIMESTAMP, item_id, qty);
         CREATE TABLE stock (product TEXT PRIMARY KEY, units INTEGER)",
    );
    for item in ["AGREED", "KEPT", "WRITTEN"] {
        node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": item, "available": 100}))
            .await
            .expect(201);
        execute(&till, &format!("INSERT INTO stock VALUES ('{item}', 100)"));
    }
    let mut process = with_sources(&dir, &recording.cluster);
    process.run_from(bin);
    let agent = start(&mut process).await;
    wait_for_status(&agent, |status| status["agreeing"] == 3).await;

    execute(
        &till,
        "BEGIN; INSERT INTO sales (item_id, qty) VALUES ('WRITTEN', 2);
         UPDATE stock SET units = 98 WHERE product = 'WRITTEN';
         UPDATE stock SET units = 124 WHERE product = 'KEPT'; COMMIT",
    );
    let notice = eventually("the agent raises a notice", || async {
        node.get("/dead-letters").await.body["deadLetters"][0]["deadLetterId"].as_str().map(str::to_owned)
    })
    .await;
    node.post("/inventory/S1/items/WRITTEN/sale", json!({"qty": 5})).await.expect(200);
    wait_for_status(&agent, |status| status["written"] == 1 && status["agreeing"] == 2).await;
    wait_for_delivery(&agent).await;
    process.kill().await;
    recording.keep(&process.dir, "agent");
    let model_version = node.get("/cluster").await.body["modelVersion"].clone();
    recording.kill_and_keep_node().await;

    // Opening the databases would merge their write-ahead logs, so the journal is read from the original.
    let listed = Command::new(bin.join("holdfast-agent"))
        .args(ROLL_BACK.iter().filter(|flag| !flag.starts_with("--dir")))
        .arg("--dir")
        .arg(&process.dir)
        .current_dir(&dir)
        .output()
        .expect("the agent runs");
    assert!(listed.status.success(), "{listed:?}");
    let roll_back = json!({"arguments": ROLL_BACK, "output": String::from_utf8_lossy(&listed.stdout)});
    let expected = json!({"modelVersion": model_version, "noticeId": notice, "rollBack": roll_back});
    recording.write(&out.join("write-back"), &["node", "agent", "till"], expected);
}

async fn wait_for_status(agent: &Http, condition: impl Fn(&Value) -> bool) {
    eventually("write-back has made its round", || async {
        condition(&agent.get("/status").await.body["writeBack"]).then_some(())
    })
    .await;
}
