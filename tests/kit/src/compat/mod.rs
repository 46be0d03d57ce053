//! Loads a release's stored data, and checks that this build opens it whole.
//!
//! `holdfast-record` writes the records under `tests/fixtures`; the `compatibility` test reads them.

pub mod agent;
pub mod faults;
pub mod fixture;
pub mod json;
pub mod phone;

use std::path::{Path, PathBuf};

use reqwest::Method;
use serde_json::{Value, json};

use crate::{Http, binary, eventually};

/// The directory that holds the programs of this build.
#[must_use]
pub fn current_bin() -> PathBuf {
    binary("holdfast-node").with_file_name("")
}

/// Reads a JSON file.
///
/// # Panics
/// When it is missing or is not JSON.
#[must_use]
pub fn read_json(path: &Path) -> Value {
    let bytes = std::fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    serde_json::from_slice(&bytes).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns how many times a sync service has rebuilt its local copy of the stock from scratch since it started.
///
/// # Panics
/// When the service does not report it.
pub async fn view_rebuilds(sync: &Http) -> u64 {
    metric(sync, "holdfast_sync_rebuilds_total").await
}

/// The value of one series in `/metrics`.
///
/// # Panics
/// When the server does not report it.
pub async fn metric(server: &Http, series: &str) -> u64 {
    let text = server.get("/metrics").await.expect(200).text;
    let value = text.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok());
    value.unwrap_or_else(|| panic!("/metrics has no {series}"))
}

/// Moves all completed records from memory to the on-disk archive, by setting their memory limit to 0 and restoring it afterwards.
/// Orders that still await a refund stay in memory.
pub async fn archive_everything(leader: &Http) {
    let limit = leader.get("/config").await.expect(200).body["recentHistoryBytes"].clone();
    set_recent_history(leader, &json!(0)).await;
    eventually("every ended record is only in the archive", || async {
        let before = leader.get("/archive").await.expect(200).body;
        // Setting the limit again appends a log entry. A node archives records and frees their memory only while it applies an entry.
        set_recent_history(leader, &json!(0)).await;
        let after = leader.get("/archive").await.expect(200).body;
        (after["last"] != 0 && after["last"] == before["last"] && after["covered"] == after["last"])
            .then_some(())
    })
    .await;
    set_recent_history(leader, &limit).await;
}

/// Sets how much memory completed holds, orders and other records may use before the oldest move to the on-disk archive.
pub async fn set_recent_history(leader: &Http, bytes: &Value) {
    leader.send(Method::PUT, "/config", &[], Some(json!({"recentHistoryBytes": bytes}))).await.expect(200);
}

/// The balances of the store S1, by item.
pub async fn balances(node: &Http) -> Value {
    balances_in(&node.get("/inventory/S1/items").await.expect(200).body)
}

fn balances_in(page: &Value) -> Value {
    let balances = |row| select(row, &["onHand", "reserved", "incoming"]);
    let rows = page["rows"].as_array().expect("rows").iter();
    rows.map(|row| (row["itemId"].as_str().expect("an id"), balances(row))).collect()
}

/// The cluster's state after a device's work, without the parts that depend on when and in which order it was delivered.
///
/// # Panics
/// When the node does not respond.
pub async fn delivered_state(node: &Http) -> Value {
    let mut state = json!({"balances": balances(node).await});
    for (path, list, fields) in [
        ("/movements?after=0", "movements", &["kind", "storeId", "itemId", "eventId", "actor", "staff"][..]),
        ("/dead-letters", "deadLetters", &["deadLetterId"]),
        ("/stocktakes", "stocktakes", &["stocktakeId", "reference", "tallies"]),
    ] {
        let page = node.get(path).await.expect(200).body;
        let mut records =
            Vec::from_iter(page[list].as_array().expect(list).iter().map(|record| select(record, fields)));
        records.sort_by_key(Value::to_string);
        state[list] = json!(records);
    }
    state
}

fn select(record: &Value, fields: &[&str]) -> Value {
    fields.iter().filter_map(|field| Some((*field, record.get(field)?.clone()))).collect()
}
