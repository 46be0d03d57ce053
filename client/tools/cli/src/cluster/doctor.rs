//! `holdfast doctor`: collects the nodes' health checks, and adds those that need a view from outside. `status` shows them too.

use std::time::Duration;

use futures_util::future::join_all;
use holdfast_engines::cluster::members::{NodeResponse, check_access, fetch_statuses};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::api::{HealthCheck, HealthFinding, HealthLevel, HealthReport, Status};
use holdfast_sdk::{Client, Error, Relay};
use tokio::time::timeout;

use crate::retail::stores::tills;

/// The time limit for a node's report. The node waits two seconds for the other members'.
const REPORT_TIMEOUT: Duration = Duration::from_secs(4);

/// The time limit for a node's metrics, so that a slow node does not hold up the report.
const METRICS_TIMEOUT: Duration = Duration::from_secs(1);

pub async fn doctor(client: &Client, retired: Option<String>, out: &Output) -> CliResult {
    let nodes = fetch_statuses(client).await;
    check_access(client, &nodes)?;
    if let Some(service) = retired {
        return forget(client, &nodes, &service, out).await;
    }
    let Diagnosis { mut report, refusal, .. } = diagnose(client, &nodes).await;
    if let Some(refusal) = refusal.filter(|_| report.nodes.is_empty()) {
        return Err(refusal.into());
    }
    let missing = Vec::from_iter(nodes.iter().filter_map(|node| missing_report(&report, &nodes, node)));
    report.add(missing);
    report.add(super::members::removed_endpoints(client, &nodes).await);
    if out.is_json() {
        out.json(&report)?;
    }
    print_findings(&report.findings, out)?;
    // The findings say why this fails, if it does.
    if let Ok(Ok(stores)) = timeout(REPORT_TIMEOUT, client.store_statuses(false)).await
        && let Some(summary) = tills::summary(&stores)
    {
        out.line(&summary)?;
    }
    if let Some(letters) = report.dead_letters.as_ref().filter(|it| it.failures + it.notices > 0) {
        out.line(&format!(
            "Dead letters: {} not booked or delivered, and {}. See `holdfast dead-letter groups`.",
            letters.failures,
            counted(letters.notices as usize, "notice")
        ))?;
    }
    let count = |level| report.findings.iter().filter(|finding| finding.level == level).count();
    match (count(HealthLevel::Failure), count(HealthLevel::Warning)) {
        (0, 0) => out.line(&format!("All checks passed on {}.", counted(report.nodes.len(), "node"))),
        (0, warnings) => out.line(&format!("No failures, and {}.", counted(warnings, "warning"))),
        (failures, warnings) => Err(Failure::Check(format!(
            "{} and {}",
            counted(failures, "failure"),
            counted(warnings, "warning")
        ))),
    }
}

/// One node that forgets the instance is enough, because the others learn of it whenever they run the checks together.
async fn forget(client: &Client, nodes: &[NodeResponse<Status>], service: &str, out: &Output) -> CliResult {
    let Some((kind, name)) =
        service.split_once('/').filter(|(kind, name)| !kind.is_empty() && !name.is_empty())
    else {
        return Err(Failure::Usage(format!(
            "--forget takes KIND/NAME, such as sync/host-2:8083, not {service}"
        )));
    };
    let request = async |(endpoint, _): &NodeResponse<Status>| {
        let timed_out =
            |_| Error::Unavailable { detail: format!("{endpoint}: the request timed out"), problem: None };
        timeout(REPORT_TIMEOUT, client.forget_service(endpoint, kind, name)).await.map_err(timed_out)?
    };
    let mut results = join_all(nodes.iter().map(request)).await;
    // The most telling result comes first.
    results.sort_by_key(|result| match result {
        Ok(true) => 0,
        Ok(false) => 1,
        Err(Error::Refused(_)) => 2,
        Err(_) => 3,
    });
    if !results.into_iter().next().unwrap_or(Ok(false))? {
        return Err(Failure::Usage(format!(
            "no node knows the service {service}; `holdfast doctor` prints the names"
        )));
    }
    if out.is_json() {
        out.json(&serde_json::json!({"forgotten": service}))?;
    }
    out.line(&format!("Forgot {service}. If it reports again, it is checked again."))
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

fn print_findings(findings: &[HealthFinding], out: &Output) -> CliResult {
    for group in findings.chunk_by(|one, next| one.code == next.code) {
        out.line(&format!("{}: {}", group[0].level.label().to_uppercase(), group[0].code))?;
        for finding in group {
            out.line(&format!("  {}", finding.message))?;
        }
        out.line(&format!("  Remedy: {}", group[0].remedy))?;
        out.line("")?;
    }
    Ok(())
}

/// What the responding nodes say about their health.
pub struct Diagnosis {
    pub report: HealthReport,
    /// One for each node.
    pub gauges: Vec<Gauges>,
    /// The error of a node that did not let this caller see its report.
    refusal: Option<Error>,
}

/// Asks every node, because each may reach members that the others and this machine do not.
pub async fn diagnose(client: &Client, nodes: &[NodeResponse<Status>]) -> Diagnosis {
    let responding = || nodes.iter().filter_map(|(endpoint, status)| Some((endpoint, status.as_ref().ok()?)));
    let (responses, gauges) = tokio::join!(
        join_all(responding().map(|(endpoint, _)| timeout(REPORT_TIMEOUT, client.health_of(endpoint)))),
        join_all(nodes.iter().map(async |node| Gauges::read(client, node).await.unwrap_or_default())),
    );
    let mut reports = Vec::new();
    let mut refusal = None;
    for response in responses.into_iter().flatten() {
        match response {
            Ok(report) => reports.push(report),
            Err(error @ Error::Refused(_)) => refusal = Some(error),
            Err(_) => {}
        }
    }
    let mut report = HealthReport::merge(&reports);
    report.add(HealthReport::check_epochs(responding().map(|(_, it)| (it.node_id, it.epoch.as_str()))));
    if let Some(finding) = report.findings.iter_mut().find(|it| it.code == HealthCheck::TwoEpochs.code()) {
        let replaced = client.replaced_epochs().await;
        let live = replaced.iter().filter(|epoch| responding().any(|(_, status)| status.epoch == **epoch));
        finding.message.extend(live.map(|epoch| format!(" Epoch {epoch} has been replaced.")));
    }
    for ((endpoint, status), gauges) in nodes.iter().zip(&gauges) {
        if let Some(status) = status.as_ref().ok().filter(|status| !has_reported(&report, status)) {
            report.add(gauges.findings(status.node_id, endpoint));
        }
    }
    Diagnosis { report, gauges, refusal }
}

fn has_reported(report: &HealthReport, status: &Status) -> bool {
    report.nodes.iter().any(|node| node.id == status.node_id && node.epoch == status.epoch)
}

/// The finding for a node whose checks are not in the report.
fn missing_report(
    report: &HealthReport,
    nodes: &[NodeResponse<Status>],
    (endpoint, status): &NodeResponse<Status>,
) -> Option<HealthFinding> {
    let cause = match status {
        Ok(status) if has_reported(report, status) => return None,
        Ok(status) => {
            return Some(HealthCheck::NodeUnchecked.of_node(
                status.node_id,
                endpoint,
                "did not run its health checks",
            ));
        }
        Err(Error::Unavailable { detail, .. }) => detail.clone(),
        Err(error) => error.to_string(),
    };
    let mut members = nodes.iter().filter_map(|(_, status)| status.as_ref().ok()).flat_map(|it| &it.members);
    let check = HealthCheck::NodeUnreachable;
    Some(match members.find(|member| member.http == *endpoint) {
        Some(member) => check.of_node(member.id, endpoint, format_args!("does not respond: {cause}")),
        None => check.finding(
            format_args!("node {endpoint}"),
            format_args!("No node responds at {endpoint}: {cause}."),
        ),
    })
}

/// The conditions that a node shows in its public metrics. They stand in for a report that the caller may not read.
/// Each is `None` if it is unknown.
#[derive(Default)]
pub struct Gauges {
    pub storage_low: Option<bool>,
    pub snapshot_check_failed: Option<bool>,
    quorum: Option<bool>,
}

impl Gauges {
    /// Returns `None` if the node's metrics cannot be read from here.
    async fn read(client: &Client, (endpoint, status): &NodeResponse<Status>) -> Option<Self> {
        status.as_ref().ok()?;
        let metrics =
            client.of([endpoint]).ok()?.relay(&Relay::get("/metrics", METRICS_TIMEOUT)).await.ok()?;
        let text = str::from_utf8(&metrics.body).ok()?;
        let flag =
            |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).map(|value| value != "0");
        Some(Self {
            storage_low: flag("holdfast_storage_low "),
            snapshot_check_failed: flag("holdfast_snapshot_check_failed "),
            quorum: flag("holdfast_quorum "),
        })
    }

    fn findings(&self, id: u64, endpoint: &str) -> Vec<HealthFinding> {
        let conditions = [
            (self.quorum == Some(false), HealthCheck::NoQuorum, "has no contact with a quorum"),
            (self.storage_low == Some(true), HealthCheck::DiskSpaceLow, "is low on disk space"),
            (
                self.snapshot_check_failed == Some(true),
                HealthCheck::SnapshotFailed,
                "wrote a snapshot that failed its check",
            ),
        ];
        let failed = conditions.into_iter().filter(|(has_failed, ..)| *has_failed);
        failed.map(|(_, check, predicate)| check.of_node(id, endpoint, predicate)).collect()
    }
}
