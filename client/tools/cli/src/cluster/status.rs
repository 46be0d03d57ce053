//! `holdfast status`: shows the state of each node.

use comfy_table::Table;
use holdfast_engines::cluster::members::{NodeResponse, check_access, fetch_statuses};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::{short_digest, table};
use holdfast_sdk::Client;
use holdfast_sdk::api::{HealthCheck, HealthFinding, MemberState, Status};
use serde_json::{Value, json};

use crate::cluster::doctor::{Diagnosis, diagnose};

/// Prints each node's status, and warns of failed health checks. Fails only if a node does not respond or has stopped, or if there is no leader.
pub async fn status(client: &Client, out: &Output) -> CliResult {
    let nodes = fetch_statuses(client).await;
    if !out.is_json() {
        check_access(client, &nodes)?;
    }
    let Diagnosis { report, gauges, .. } = diagnose(client, &nodes).await;
    let values = nodes.iter().zip(&gauges).map(|((endpoint, status), gauges)| match status {
        Ok(status) => json!({
            "endpoint": endpoint,
            "status": status,
            "storageLow": gauges.storage_low,
            "snapshotCheckFailed": gauges.snapshot_check_failed,
        }),
        Err(error) => json!({"endpoint": endpoint, "error": error.to_string()}),
    });
    let findings = Vec::from_iter(report.findings.into_iter().filter(|finding| !finding.is_reminder()));
    let value =
        json!({"leader": leader(&nodes), "nodes": values.collect::<Vec<Value>>(), "findings": findings});
    out.print(&value, |_| status_table(&nodes, &findings))?;
    for finding in &findings {
        out.line(&format!("Warning: {}", finding.message))?;
    }
    if !findings.is_empty() {
        out.line("Run `holdfast doctor` for the remedies.")?;
    }
    check_access(client, &nodes)?;
    check(nodes)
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

fn status_table(nodes: &[NodeResponse<Status>], findings: &[HealthFinding]) -> Table {
    let mut table = table(&[
        "node", "address", "role", "term", "applied", "seq", "lag", "log", "snapshot", "ledger", "digest",
    ]);
    for (endpoint, status) in nodes {
        let Ok(status) = status else {
            table.add_row(vec!["?".to_owned(), endpoint.clone(), "no response".to_owned()]);
            continue;
        };
        let no_quorum = HealthCheck::NoQuorum.of_node(status.node_id, endpoint, "");
        let lag = if findings.iter().any(|finding| finding.is_same_fault(&no_quorum)) {
            "no quorum".to_owned()
        } else {
            let others = nodes.iter().filter_map(|(_, other)| other.as_ref().ok());
            let last =
                others.filter(|other| other.epoch == status.epoch).map(|other| other.last_log_index).max();
            last.unwrap_or_default().saturating_sub(status.applied_index).to_string()
        };
        table.add_row(vec![
            status.node_id.to_string(),
            endpoint.clone(),
            status.role.to_lowercase(),
            status.term.to_string(),
            status.applied_index.to_string(),
            status.applied_seq.to_string(),
            lag,
            bytes(status.log_size_bytes),
            bytes(status.snapshot_size_bytes),
            bytes(status.ledger_size_bytes),
            short_digest(&status.digest.total),
        ]);
    }
    table
}

fn bytes(count: u64) -> String {
    indicatif::HumanBytes(count).to_string()
}
