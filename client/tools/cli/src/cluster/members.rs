//! `holdfast cluster members`, and the check of endpoints that are no longer members.

use std::collections::BTreeSet;
use std::time::Duration;

use comfy_table::Table;
use futures_util::future::join_all;
use holdfast_engines::cluster::members::{NodeResponse, status_with_leader};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::table;
use holdfast_sdk::Client;
use holdfast_sdk::api::{HealthCheck, HealthFinding, Status};
use serde_json::json;
use tokio::time::timeout;

/// The time limit for a node's health report. The node waits two seconds for the other members'.
const REPORT_TIMEOUT: Duration = Duration::from_secs(3);

/// Lists the members. One is reachable if it responds to this machine, or to a member that does.
pub async fn list(client: &Client, out: &Output) -> CliResult {
    let (status, nodes) =
        tokio::join!(status_with_leader(client), holdfast_engines::cluster::members::fetch_statuses(client));
    let status = status?;
    let responses = nodes.iter().filter_map(|(_, response)| response.as_ref().ok());
    let running = responses.filter(|it| it.cluster_id == status.cluster_id && it.stopped.is_none());
    let reachable = BTreeSet::from_iter(running.map(|it| it.node_id).chain([status.node_id]));
    let mut value = json!(status);
    for (index, member) in status.members.iter().enumerate() {
        value["members"][index]["reachable"] = json!(reachable.contains(&member.id));
    }
    out.print(&value, |_| members_table(&status, Some(&reachable)))
}

pub fn members_table(status: &Status, reachable: Option<&BTreeSet<u64>>) -> Table {
    let mut header = vec!["member", "peers", "clients", "vote", "leads"];
    header.extend(reachable.map(|_| "reachable"));
    let mut table = table(&header);
    for member in &status.members {
        let leads = status.leader.as_ref().is_some_and(|leader| leader.id == member.id);
        let mut row = vec![
            member.id.to_string(),
            member.peer.clone(),
            member.http.clone(),
            yes(member.voter),
            yes(leads),
        ];
        row.extend(reachable.map(|reachable| yes(reachable.contains(&member.id))));
        table.add_row(row);
    }
    table
}

fn yes(is: bool) -> String {
    if is { "yes" } else { "no" }.to_owned()
}

/// The findings of the endpoints that say they were removed. Discovery leaves such nodes out of `members`.
pub async fn removed_endpoints(client: &Client, members: &[NodeResponse<Status>]) -> Vec<HealthFinding> {
    let others = client.endpoints().iter().filter(|it| members.iter().all(|(member, _)| member != *it));
    let reports = join_all(others.map(|endpoint| timeout(REPORT_TIMEOUT, client.health_of(endpoint)))).await;
    let findings = reports.into_iter().flatten().flatten().flat_map(|report| report.findings);
    findings.filter(|finding| finding.code == HealthCheck::NodeRemoved.code()).collect()
}
