//! The response of `GET /cluster/health`, and how the reports of several nodes become one.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Display;

use holdfast_model::{Inventory, LetterKind};

use super::health_checks::{HealthCheck, HealthLevel};
use crate::wire::macros::open_responses;

open_responses! {
    /// A fault that a health check has found.
    HealthFinding {
        /// The stable code of the check, such as `no_quorum`. Later releases add codes.
        code: String,
        /// How serious the fault is.
        level: HealthLevel,
        /// What has the fault, such as `cluster`, `node 2`, `link 1-2`, `store S1` or `service sync/host:8083`.
        subject: String,
        /// What is wrong.
        message: String,
        /// What to do about it.
        remedy: String,
    }

    /// A node that has run its health checks.
    CheckedNode {
        /// The node's id.
        id: u64,
        /// The epoch of its cluster. Empty if it has none yet.
        epoch: String,
    }

    /// The numbers of dead letters in all stores.
    DeadLetterCounts {
        /// The events that were not booked, and the webhook messages that were not delivered.
        failures: u64,
        /// The notices.
        notices: u64,
        /// The notices that only ask for a count, because a delivery may have been booked twice or lost. `notices` includes them.
        receipt_notices: u64,
    }

    /// The result of the health checks.
    HealthReport {
        /// The level of the most serious finding.
        level: HealthLevel,
        /// The findings, failures first.
        findings: Vec<HealthFinding>,
        /// The nodes whose findings are included.
        nodes: Vec<CheckedNode>,
        /// The open dead letters. Absent if no node with a quorum has reported them.
        dead_letters?: Option<DeadLetterCounts>,
    }
}

impl From<&Inventory> for DeadLetterCounts {
    fn from(inventory: &Inventory) -> Self {
        Self {
            failures: inventory.dead_letter_count(LetterKind::Failure, None),
            notices: inventory.dead_letter_count(LetterKind::Notice, None),
            receipt_notices: inventory.receipt_notice_count(),
        }
    }
}

impl HealthCheck {
    /// A finding of this check.
    #[must_use]
    pub fn finding(self, subject: impl Display, message: impl Display) -> HealthFinding {
        HealthFinding {
            code: self.code().to_owned(),
            level: self.level(),
            subject: subject.to_string(),
            message: message.to_string(),
            remedy: self.remedy().to_owned(),
        }
    }

    /// A finding about a node. `predicate` completes a sentence that starts with the node.
    #[must_use]
    pub fn of_node(self, id: u64, address: &str, predicate: impl Display) -> HealthFinding {
        self.finding(format_args!("node {id}"), format_args!("Node {id} ({address}) {predicate}."))
    }
}

impl HealthFinding {
    /// Whether both findings are of one check and subject. Their messages may have different figures.
    #[must_use]
    pub fn is_same_fault(&self, other: &Self) -> bool {
        self.code == other.code && self.subject == other.subject
    }

    /// See [`HealthCheck::is_reminder`].
    #[must_use]
    pub fn is_reminder(&self) -> bool {
        HealthCheck::from_code(&self.code).is_some_and(HealthCheck::is_reminder)
    }
}

impl HealthReport {
    /// The report of one node.
    #[must_use]
    pub fn of_node(id: u64, epoch: String, findings: Vec<HealthFinding>) -> Self {
        let nodes = vec![CheckedNode { id, epoch }];
        let mut report = Self { level: HealthLevel::Ok, findings: Vec::new(), nodes, dead_letters: None };
        report.add(findings);
        report
    }

    /// Joins reports. A fault that several have found is listed once.
    #[must_use]
    pub fn merge(reports: &[Self]) -> Self {
        let mut nodes = Vec::from_iter(reports.iter().flat_map(|report| &report.nodes).cloned());
        nodes.sort_by_key(|node| (node.id, node.epoch.clone()));
        nodes.dedup();
        let dead_letters = reports.iter().find_map(|report| report.dead_letters.clone());
        let mut merged = Self { level: HealthLevel::Ok, findings: Vec::new(), nodes, dead_letters };
        merged.add(Self::check_epochs(merged.nodes.iter().map(|node| (node.id, node.epoch.as_str()))));
        let stands =
            |finding: &&HealthFinding| !finding.is_reminder() || reports.iter().all(|it| it.has(finding));
        for report in reports {
            merged.add(report.findings.iter().filter(stands).cloned());
        }
        merged
    }

    /// Adds the findings whose faults the report does not have yet.
    pub fn add(&mut self, findings: impl IntoIterator<Item = HealthFinding>) {
        let new = Vec::from_iter(findings.into_iter().filter(|finding| !self.has(finding)));
        self.findings.extend(new);
        self.findings.sort_by_cached_key(|finding| {
            let position = HealthCheck::ALL.iter().position(|check| check.code() == finding.code);
            (Reverse(finding.level), position, finding.subject.clone())
        });
        self.level = self.findings.first().map_or(HealthLevel::Ok, |finding| finding.level);
    }

    /// Checks that running nodes, given by their ids and epochs, belong to one cluster.
    pub fn check_epochs<'a>(nodes: impl IntoIterator<Item = (u64, &'a str)>) -> Option<HealthFinding> {
        let mut epochs: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for (id, epoch) in nodes.into_iter().filter(|(_, epoch)| !epoch.is_empty()) {
            epochs.entry(epoch).or_default().push(id.to_string());
        }
        let live =
            Vec::from_iter(epochs.iter().map(|(epoch, ids)| format!("{epoch} on node {}", ids.join(", "))));
        let message = format!("More than one epoch is live: {}.", live.join("; "));
        (live.len() > 1).then(|| HealthCheck::TwoEpochs.finding("cluster", message))
    }

    fn has(&self, finding: &HealthFinding) -> bool {
        self.findings.iter().any(|known| known.is_same_fault(finding))
    }
}

#[cfg(test)]
mod tests {
    use super::HealthCheck::{BackupOverdue, ClocksDisagree, RepeatedElections};
    use super::*;

    fn report(id: u64, epoch: &str, checks: &[HealthCheck]) -> HealthReport {
        HealthReport::of_node(
            id,
            epoch.to_owned(),
            checks.iter().map(|it| it.finding("cluster", id)).collect(),
        )
    }

    fn merged_codes(reports: &[HealthReport]) -> Vec<String> {
        HealthReport::merge(reports).findings.into_iter().map(|finding| finding.code).collect()
    }

    #[test]
    fn a_fault_is_listed_once_and_failures_come_first() {
        let reports =
            [report(1, "a", &[RepeatedElections]), report(2, "a", &[RepeatedElections, ClocksDisagree])];
        assert_eq!(merged_codes(&reports), ["clocks_disagree", "repeated_elections"]);
        assert_eq!(HealthReport::merge(&reports).level, HealthLevel::Failure);
    }

    #[test]
    fn one_node_that_knows_of_a_backup_settles_the_reminder() {
        let overdue = |id| report(id, "a", &[BackupOverdue]);
        assert_eq!(merged_codes(&[overdue(1), overdue(2)]), ["backup_overdue"]);
        assert_eq!(HealthReport::merge(&[overdue(1), report(2, "a", &[])]).level, HealthLevel::Ok);
    }

    #[test]
    fn a_second_epoch_is_a_failure_but_a_node_without_a_cluster_has_none() {
        assert_eq!(merged_codes(&[report(1, "a", &[]), report(4, "b", &[])]), ["two_epochs"]);
        assert!(merged_codes(&[report(1, "a", &[]), report(4, "", &[])]).is_empty());
    }
}
