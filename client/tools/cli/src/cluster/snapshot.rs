//! `holdfast cluster snapshot`: takes a snapshot on each node in turn, and waits for it beyond the request timeout.

use std::time::Duration;

use holdfast_engines::cluster::members::discover_live;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::{numbers, table};
use holdfast_sdk::{Client, Error, Options};
use serde_json::{Value, json};
use tokio::time::sleep;

/// The longest wait for one node's snapshot.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(3600);
/// How often the node's status is read meanwhile.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

pub async fn run(client: &Client, out: &Output, nodes: Vec<String>, options: Options) -> CliResult {
    let nodes = if nodes.is_empty() { default_nodes(client).await } else { nodes };
    let scheme = if client.uses_tls() { "https" } else { "http" };
    let urls = client.endpoints().iter().map(|endpoint| format!("{scheme}://{endpoint}"));
    let patient = Client::new(urls, Options { call_timeout: SNAPSHOT_TIMEOUT, ..options })?;
    let mut taken: Vec<Value> = Vec::new();
    for node in &nodes {
        let applied = client.status_of(node).await?.applied_index;
        let index = tokio::select! {
            index = request(&patient, node) => index,
            index = watch(client, node, applied) => index.map(Value::from),
            () = sleep(SNAPSHOT_TIMEOUT) => Err(Error::OutcomeUnknown(format!("{node}: no snapshot after an hour; see its log"))),
        }?;
        taken.push(json!({"endpoint": node, "snapshotIndex": index}));
    }
    out.print(&taken, |taken| {
        let mut table = table(&["node", "snapshot at index"]);
        for (node, one) in nodes.iter().zip(taken) {
            table.add_row(vec![node.clone(), one["snapshotIndex"].to_string()]);
        }
        numbers(table, 1)
    })
}

/// The members that are endpoints or reachable from here.
async fn default_nodes(client: &Client) -> Vec<String> {
    let mut members = discover_live(client).await;
    members.retain(|(endpoint, status)| status.is_ok() || client.endpoints().contains(endpoint));
    members.into_iter().map(|(endpoint, _)| endpoint).collect()
}

/// Requests the snapshot. A proxy may stop waiting before the snapshot has even begun.
async fn request(client: &Client, node: &str) -> Result<Value, Error> {
    loop {
        match client.snapshot_of(node).await {
            Err(Error::OutcomeUnknown(_)) => sleep(POLL_INTERVAL).await,
            response => return Ok(response?["snapshotIndex"].clone()),
        }
    }
}

/// Waits until the node has a snapshot that includes the entry `applied`. Fails if the node stops responding.
async fn watch(client: &Client, node: &str, applied: u64) -> Result<u64, Error> {
    loop {
        sleep(POLL_INTERVAL).await;
        let status = client.status_of(node).await;
        let index = status.map_err(|error| Error::OutcomeUnknown(error.to_string()))?.snapshot_index;
        if index >= applied.max(1) {
            return Ok(index);
        }
    }
}
