//! Records the directory of a store agent that was killed with undelivered events, together with its sources and its cluster.

use std::path::Path;

use holdfast_api::time::rfc3339;
use holdfast_kit::compat::agent::{
    EAN, append, execute, local_state, preview, sell, start, wait_for_delivery, with_sources,
};
use holdfast_kit::compat::delivered_state;
use holdfast_kit::compat::fixture::retry;
use holdfast_kit::{Http, eventually};
use holdfast_model::UtcMillis;
use serde_json::{Value, json};

use super::OFFLINE_CLOCK_MS;
use super::history::{History, minutes_ago};
use super::recording::Recording;

/// The source `pos` reads its rows again at every start, and `journal` relies on its stored position.
const SOURCES: &str = "
[[source]]
name = 'export'
folder = 'export'
poll_ms = 50

[[source]]
name = 'named'
folder = 'named'
file_name_in_id = true
poll_ms = 50

[[source]]
name = 'pos'
sqlite = 'pos.db'
start_after = 1
query = \"SELECT id, sold_at AS occurredAt, 'POS' AS itemId, qty FROM lines\"
poll_ms = 50

[[source]]
name = 'journal'
sqlite = 'pos.db'
start_after = 1
overlap_seconds = 0
query = \"SELECT id, sold_at AS occurredAt, 'JOURNAL' AS itemId, qty FROM lines\"
poll_ms = 50
";

pub(super) async fn record(bin: &Path, out: &Path) {
    let mut recording = Recording::start(bin).await;
    let (node, dir) = (recording.node.clone(), recording.dir().to_owned());
    open_store(&node, &dir).await;
    let mut agent = with_sources(&dir, &recording.cluster);
    agent.run_from(bin);

    sell(&dir, &minutes_ago(0), 1);
    let till = start(&mut agent).await;
    let sale = json!({"type": "SALE", "itemId": "TILL", "qty": 1});
    let delivered = report(&till, "delivered", &minutes_ago(0), vec![sale]).await;
    wait_for_delivery(&till).await;
    eventually("the agent has the cluster's rows and catalog", || async {
        let row = till.get(&format!("/state/S1/{EAN}")).await.body;
        (row["onHand"] == 999 && row["pendingEvents"].as_u64().unwrap_or(0) == 0).then_some(())
    })
    .await;
    assert_eq!(agent.stop().await, 0);
    let model_version = node.get("/cluster").await.body["modelVersion"].clone();
    recording.kill_and_keep_node().await;

    // The agent ignores the machine's clock, and continues from the cluster's time that it has stored.
    let set_clock = format!("UPDATE state SET json = json_set(json, '$.clock.time_ms', {OFFLINE_CLOCK_MS})");
    execute(&agent.dir.join("view.db"), &set_clock);
    let at = rfc3339(UtcMillis(OFFLINE_CLOCK_MS));
    sell(&dir, &at, 10);
    append(&dir, "export/day.csv", &format!("{at},CSV,half\n"));
    start(&mut agent).await;
    let events = vec![
        json!({"type": "SALE", "code": EAN, "qty": 10, "sentAt": at}),
        json!({"type": "RECEIPT", "itemId": "TILL", "qty": 200}),
        json!({"type": "WASTE", "itemId": "TILL", "qty": 3}),
        json!({"type": "VOID", "voidsEventId": "delivered-0"}),
        json!({"type": "COUNT", "itemId": "COUNTED", "counted": 7}),
    ];
    let pending = report(&till, "pending", &at, events).await;
    let offline = local_state(&till).await;
    agent.kill().await;
    recording.keep(&agent.dir, "agent");

    recording.restart_node().await;
    wait_for_delivery(&start(&mut agent).await).await;
    let expected = json!({"modelVersion": model_version, "offline": offline,
        "retries": [delivered, pending], "preview": preview(bin, &dir), "delivered": delivered_state(&node).await});
    recording.write(&out.join("agent"), &["node", "agent", "till"], expected);
}

/// Creates one row for each way in which events arrive, and the sources.
async fn open_store(node: &Http, dir: &Path) {
    History::new(node.clone()).widen_windows().await;
    for item in ["TILL", "COUNTED", "CSV", "JSONL", "NAMED", "POS", "JOURNAL"] {
        node.post("/admin/newSKU", json!({"storeId": "S1", "itemId": item, "available": 1000}))
            .await
            .expect(201);
    }
    let entry = json!({"name": "Pen", "codes": [{"code": EAN}]});
    node.send(reqwest::Method::PUT, "/catalog/TILL", &[], Some(entry)).await.expect(200);
    for folder in ["export", "named"] {
        std::fs::create_dir_all(dir.join("till").join(folder)).expect("a folder");
        append(dir, &format!("{folder}/day.csv"), "occurred_at,item_id,qty\n");
    }
    append(dir, "sources.toml", SOURCES);
    let table = "CREATE TABLE lines (id INTEGER PRIMARY KEY, sold_at, qty);
        INSERT INTO lines VALUES (1, '2020-01-01T00:00:00Z', 500)";
    execute(&dir.join("till/pos.db"), table);
}

/// Posts events as a till does, and returns the request with the response to its retry.
async fn report(agent: &Http, prefix: &str, at: &str, mut events: Vec<Value>) -> Value {
    for (number, event) in events.iter_mut().enumerate() {
        (event["eventId"], event["occurredAt"]) = (json!(format!("{prefix}-{number}")), json!(at));
    }
    agent.post("/stores/S1/events", json!(events)).await.expect(200);
    let request = json!({"method": "POST", "path": "/stores/S1/events", "body": events});
    let results = &retry(agent, &request).await["body"]["results"];
    json!({"request": request, "response": {"body": {"results": results}}})
}
