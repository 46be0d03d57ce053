//! `holdfast status`: shows the state of each node. Other subcommands use it to find the leader.

use std::time::Duration;

use comfy_table::Table;
use futures_util::future::join_all;
use holdfast_sdk::api::{MemberState, Status};
use holdfast_sdk::{Client, Error, Relay};
use serde_json::{Value, json};

use crate::cluster::members::{NodeResponse, check_access, discover, fetch_statuses};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::table;

/// The number of digest digits shown, which is enough to see that two digests differ.
const DIGEST_DIGITS: usize = 12;

/// The time limit for a node's metrics, so that a slow node does not hold up the report.
const METRICS_TIMEOUT: Duration = Duration::from_secs(1);

/// Returns the status of the most up-to-date node that reports a current leader.
pub async fn status_with_leader(client: &Client) -> Result<Status, Failure> {
    let nodes = discover(client).await;
    check_access(client, &nodes)?;
    let mut last = Error::Unavailable { detail: "no leader is known".to_owned(), problem: None };
    let statuses = nodes.into_iter().filter_map(|(_, status)| status.map_err(|error| last = error).ok());
    let newest = statuses.filter(|it| it.leader.is_some()).max_by_key(|it| (it.term, it.applied_index));
    newest.ok_or_else(|| last.into())
}

/// Prints each node's status. Fails if a node does not respond or has stopped, or if there is no leader.
pub async fn status(client: &Client, out: &Output) -> CliResult {
    let nodes = fetch_statuses(client).await;
    if !out.is_json() {
        check_access(client, &nodes)?;
    }
    let conditions =
        join_all(nodes.iter().map(async |node| conditions(client, node).await.unwrap_or_default())).await;
    let values = nodes.iter().zip(&conditions).map(|((endpoint, status), conditions)| match status {
        Ok(status) => json!({
            "endpoint": endpoint,
            "status": status,
            "storageLow": conditions.storage_low,
            "snapshotCheckFailed": conditions.snapshot_check_failed,
        }),
        Err(error) => json!({"endpoint": endpoint, "error": error.to_string()}),
    });
    let value = json!({"leader": leader(&nodes), "nodes": values.collect::<Vec<Value>>()});
    out.print(&value, |_| status_table(&nodes))?;
    for ((endpoint, status), conditions) in nodes.iter().zip(conditions) {
        let Ok(Status { node_id, .. }) = status else { continue };
        if conditions.snapshot_check_failed == Some(true) {
            out.line(&format!(
                "Node {node_id} ({endpoint}) wrote a snapshot that failed its check. Its log grows until one passes: run \
                 `holdfast cluster snapshot {endpoint}` to try again and see the cause."
            ))?;
        }
        if conditions.storage_low == Some(true) {
            out.line(&format!(
                "Node {node_id} ({endpoint}) is low on disk space. As the leader, it refuses new rows, holds and orders."
            ))?;
        }
    }
    check_access(client, &nodes)?;
    check(nodes)
}

/// The conditions that a node reports in its metrics. Each is `None` if it is unknown.
#[derive(Default)]
struct Conditions {
    storage_low: Option<bool>,
    snapshot_check_failed: Option<bool>,
}

/// Returns `None` if the node's metrics cannot be read from here.
async fn conditions(client: &Client, (endpoint, status): &NodeResponse<Status>) -> Option<Conditions> {
    status.as_ref().ok()?;
    let metrics = client.of([endpoint]).ok()?.relay(&Relay::get("/metrics", METRICS_TIMEOUT)).await.ok()?;
    let text = str::from_utf8(&metrics.body).ok()?;
    let flag = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).map(|value| value != "0");
    Some(Conditions {
        storage_low: flag("holdfast_storage_low "),
        snapshot_check_failed: flag("holdfast_snapshot_check_failed "),
    })
}

/// Returns the leader reported by the node with the highest term, because a partitioned node may still report an old leader.
fn leader(nodes: &[NodeResponse<Status>]) -> Option<&MemberState> {
    let named = nodes.iter().filter_map(|(_, status)| status.as_ref().ok());
    named.filter(|status| status.leader.is_some()).max_by_key(|status| status.term)?.leader.as_ref()
}

fn check(nodes: Vec<NodeResponse<Status>>) -> CliResult {
    let has_leader = leader(&nodes).is_some();
    let answered = nodes.iter().filter(|(_, status)| status.is_ok()).count();
    let mut faults = Vec::new();
    for (endpoint, status) in nodes {
        match status {
            Ok(Status { stopped: Some(reason), .. }) => {
                faults.push(format!("{endpoint} has stopped: {reason}"));
            }
            Ok(_) => {}
            Err(error) if answered == 0 => return Err(error.into()),
            Err(error) => faults.push(format!("{endpoint} does not respond ({error})")),
        }
    }
    if !has_leader {
        faults.push("no leader is known".to_owned());
    }
    if faults.is_empty() { Ok(()) } else { Err(Failure::Check(faults.join("; "))) }
}

fn status_table(nodes: &[NodeResponse<Status>]) -> Table {
    let mut table = table(&[
        "node", "address", "role", "term", "applied", "seq", "lag", "log", "snapshot", "ledger", "digest",
    ]);
    let last = nodes.iter().filter_map(|(_, status)| Some(status.as_ref().ok()?.last_log_index)).max();
    for (endpoint, status) in nodes {
        let Ok(status) = status else {
            table.add_row(vec!["?".to_owned(), endpoint.clone(), "no response".to_owned()]);
            continue;
        };
        table.add_row(vec![
            status.node_id.to_string(),
            endpoint.clone(),
            status.role.to_lowercase(),
            status.term.to_string(),
            status.applied_index.to_string(),
            status.applied_seq.to_string(),
            last.unwrap_or_default().saturating_sub(status.applied_index).to_string(),
            bytes(status.log_size_bytes),
            bytes(status.snapshot_size_bytes),
            bytes(status.ledger_size_bytes),
            short_digest(&status.digest.total),
        ]);
    }
    table
}

/// Abbreviates a digest for display.
pub fn short_digest(digest: &str) -> String {
    digest.chars().take(DIGEST_DIGITS).collect()
}

fn bytes(count: u64) -> String {
    indicatif::HumanBytes(count).to_string()
}
