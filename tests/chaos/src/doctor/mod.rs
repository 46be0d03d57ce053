//! Runs `holdfast doctor` against the cluster under test, and compares its findings with the injected faults.

pub mod drills;

use std::fmt;
use std::process::Output;
use std::time::Duration;

use holdfast_kit::{WAIT_LIMIT, binary};
use holdfast_sdk::api::{HealthCheck, HealthFinding, HealthLevel, HealthReport};
use tokio::process::Command;
use tokio::time::{Instant, sleep, timeout};

use crate::conditions::Conditions;
use crate::site::{MEMBERS, TestCluster, pairs};

/// A check needs some seconds of evidence, so the command is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The documented thresholds of `slow_fsync`, and of `slow_link` with the default election timeout.
const SLOW_FSYNC_MS: u64 = 25;
const SLOW_ROUND_TRIP_MS: u64 = 66;

/// A finding that a fault must produce.
pub struct Cause {
    check: HealthCheck,
    subject: String,
}

impl Cause {
    pub fn of_node(check: HealthCheck, node: usize) -> Self {
        Self { check, subject: format!("node {}", node + 1) }
    }

    fn of_link(check: HealthCheck, from: usize, to: usize) -> Self {
        Self { check, subject: format!("link {}-{}", from.min(to) + 1, from.max(to) + 1) }
    }

    /// One for each condition that is beyond its check's threshold.
    pub fn of_conditions(conditions: &Conditions) -> Vec<Self> {
        let disks = (0..MEMBERS).filter(|&node| conditions.0[node].fsync_ms > SLOW_FSYNC_MS);
        let links =
            pairs().filter(|&(from, to)| from < to && 2 * conditions.link_ms(from, to) > SLOW_ROUND_TRIP_MS);
        let mut causes = Vec::from_iter(disks.map(|node| Self::of_node(HealthCheck::SlowFsync, node)));
        causes.extend(links.map(|(from, to)| Self::of_link(HealthCheck::SlowLink, from, to)));
        causes.extend(conditions.wrong_clock().map(|node| Self::of_node(HealthCheck::ClockOffset, node)));
        causes
    }

    fn matches(&self, finding: &HealthFinding) -> bool {
        finding.code == self.check.code() && finding.subject == self.subject
    }

    fn is_in(&self, findings: &[HealthFinding]) -> bool {
        findings.iter().any(|finding| self.matches(finding))
    }
}

impl fmt::Debug for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} of {}", self.check.code(), self.subject)
    }
}

/// Waits until one report has all `causes`. It may have more, because the load or earlier faults can cause other findings.
pub async fn await_causes(cluster: &TestCluster, causes: &[Cause]) -> Result<Vec<HealthFinding>, String> {
    let has_all = |findings: &[HealthFinding]| causes.iter().all(|cause| cause.is_in(findings));
    await_findings(cluster, &format!("{causes:?}"), has_all).await
}

async fn await_findings(
    cluster: &TestCluster,
    expected: &str,
    is_expected: impl Fn(&[HealthFinding]) -> bool,
) -> Result<Vec<HealthFinding>, String> {
    let deadline = Instant::now() + WAIT_LIMIT;
    loop {
        let findings = examine(cluster).await?;
        if is_expected(&findings) {
            return Ok(findings);
        }
        if Instant::now() > deadline {
            let found = Vec::from_iter(findings.iter().map(describe));
            return Err(format!(
                "doctor should report {expected}, but after {WAIT_LIMIT:?} it reports {found:?}"
            ));
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Runs the command once. Fails unless its exit code agrees with its findings, and each of them has a remedy.
async fn examine(cluster: &TestCluster) -> Result<Vec<HealthFinding>, String> {
    let Output { status, stdout, stderr } = run_cli(cluster, &["doctor"]).await?;
    let report: HealthReport = serde_json::from_slice(&stdout).map_err(|error| {
        format!("doctor printed no report ({error}): {}", String::from_utf8_lossy(&stderr))
    })?;
    let has_failure = report.findings.iter().any(|finding| finding.level == HealthLevel::Failure);
    if status.code() != Some(i32::from(has_failure)) {
        return Err(format!("doctor ended with {status} for {report:?}"));
    }
    match report.findings.iter().find(|finding| finding.remedy.is_empty()) {
        Some(finding) => Err(format!("doctor has no remedy for {}", describe(finding))),
        None => Ok(report.findings),
    }
}

async fn run_cli(cluster: &TestCluster, args: &[&str]) -> Result<Output, String> {
    let mut command = Command::new(binary("holdfast"));
    command.args([
        "--endpoints",
        &cluster.api.addresses().join(","),
        "--api-key-file",
        &cluster.admin_key_file,
    ]);
    command.args(["-o", "json"]).args(args).env_clear().kill_on_drop(true);
    let output = timeout(WAIT_LIMIT, command.output()).await;
    let output = output.map_err(|_| format!("holdfast {args:?} did not end within {WAIT_LIMIT:?}"))?;
    output.map_err(|error| format!("cannot run holdfast: {error}"))
}

fn describe(finding: &HealthFinding) -> String {
    format!("{} {}, {}: {}", finding.level.label(), finding.code, finding.subject, finding.message)
}
