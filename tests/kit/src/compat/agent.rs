//! Runs a store agent on the sources of a fixture, both to record the fixture and to check it.

use std::io::Write;
use std::path::Path;

use rusqlite::Connection;
use serde_json::{Value, json};

use super::balances_in;
use super::fixture::prepare_agent;
use crate::{ADMIN_KEY, Agent, Cluster, Http, eventually};

/// The barcode of the item `TILL`.
pub const EAN: &str = "4006381333931";

/// A stopped agent of the store S1 that reads the sources of the fixture in `dir`.
#[must_use]
pub fn with_sources(dir: &Path, cluster: &Cluster) -> Agent {
    prepare_agent(dir, cluster, "S1", &[&format!("--sources={}", dir.join("till/sources.toml").display())])
}

/// Starts an agent, waits until it has read every source, and returns a client of it.
pub async fn start(agent: &mut Agent) -> Http {
    agent.run();
    let http = agent.http().with_key(Some(ADMIN_KEY));
    eventually("the agent has read its sources", || async {
        let status = http.get("/status").await.body;
        status["sources"].as_object()?.values().all(|source| source["current"] == true).then_some(())
    })
    .await;
    http
}

/// Waits until an agent has delivered every event.
pub async fn wait_for_delivery(agent: &Http) {
    eventually("the agent has delivered its events", || async {
        let status = agent.get("/status").await.body;
        (status["online"] == true && status["backlog"] == 0).then_some(())
    })
    .await;
}

/// An agent's responses to its tills: its backlog, its rows, and the item of a barcode.
pub async fn local_state(agent: &Http) -> Value {
    json!({
        "backlog": agent.get("/status").await.expect(200).body["backlog"],
        "balances": balances_in(&agent.get("/state/S1").await.expect(200).body),
        "scanned": agent.get(&format!("/state/S1/{EAN}")).await.expect(200).body["itemId"],
    })
}

/// Adds sales of `qty` units to every source of the fixture in `dir`. The CSV export gets two equal rows.
///
/// # Panics
/// When a source cannot be written.
pub fn sell(dir: &Path, at: &str, qty: u64) {
    append(dir, "export/day.csv", &format!("{at},CSV,{qty}\n").repeat(2));
    append(
        dir,
        "export/day.jsonl",
        &format!("{}\n", json!({"occurredAt": at, "itemId": "JSONL", "qty": qty})),
    );
    append(dir, "named/day.csv", &format!("{at},NAMED,{qty}\n"));
    execute(&dir.join("till/pos.db"), &format!("INSERT INTO lines (sold_at, qty) VALUES ('{at}', {qty})"));
}

/// The events that the agent in `bin` derives from the sources of the fixture in `dir`, with their ids.
///
/// # Panics
/// When the agent fails.
#[must_use]
pub fn preview(bin: &Path, dir: &Path) -> Value {
    let mut command = std::process::Command::new(bin.join("holdfast-agent"));
    command
        .args(["--store=S1", "--preview", "--sources=till/sources.toml", "--dir=preview"])
        .current_dir(dir);
    let output = command.output().expect("the agent runs");
    assert!(output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stdout).lines().filter_map(|line| line.parse::<Value>().ok()).collect()
}

/// Appends to one of the till's files in the fixture in `dir`.
pub fn append(dir: &Path, name: &str, text: &str) {
    let file = std::fs::File::options().create(true).append(true).open(dir.join("till").join(name));
    file.and_then(|mut file| file.write_all(text.as_bytes())).expect("the till's file is written");
}

/// Runs statements on an SQLite database.
pub fn execute(database: &Path, sql: &str) {
    Connection::open(database).and_then(|connection| connection.execute_batch(sql)).expect(sql);
}
