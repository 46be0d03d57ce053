//! The reports with which services tell the nodes that they are alive, and what fails. They are not replicated: a service reports to
//! every node, and the newest record of an instance wins when the nodes compare theirs.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::health_checks::HealthCheck;
use crate::wire::macros::{open_requests, open_responses};
use crate::wire::route::{ADMIN, READ, SELL, families};

const KINDS: [&str; 3] = ["order", "sync", "backup"];
/// The longest host name, with a port.
const MAX_NAME_BYTES: usize = 260;
/// A year.
const MAX_INTERVAL_MS: u64 = 365 * 86_400_000;
const MAX_PROBLEMS: usize = 8;
const MAX_MESSAGE_BYTES: usize = 600;

families! {
    /// Routes for the reports of the order service, the sync service and the backup scheduler.
    ServiceRoute {
        Report: ("POST", "/cluster/services", SELL, AllStores),
        List: ("GET", "/cluster/services", READ, AllStores),
        Forget: ("DELETE", "/cluster/services/{kind}/{instance}", ADMIN, AllStores),
    }
}

open_requests! {
    /// A fault that a service has found.
    ServiceProblem {
        /// The code of a health check, such as `backup_failing`. A node ignores one that is not for services to report.
        code: String,
        /// What is wrong, in at most 600 bytes.
        message: String,
        ;
    }
}

/// A service's sign of life. It replaces the instance's previous report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct ServiceReport {
    /// `order`, `sync` or `backup`.
    pub kind: String,
    /// The instance. Its name is the same after a restart.
    pub name: String,
    /// Milliseconds until the next report.
    pub interval_ms: u64,
    /// What fails at present. At most 8.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<ServiceProblem>,
    /// Whether the instance is shutting down on request.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stopping: bool,
}

open_responses! {
    /// What a node knows of one instance of a service.
    ServiceRecord {
        /// `order`, `sync` or `backup`.
        kind: String,
        /// The instance.
        name: String,
        /// Milliseconds between its reports.
        interval_ms: u64,
        /// What failed at the time of its last report.
        problems: Vec<ServiceProblem>,
        /// Whether it was shut down on request.
        stopping: bool,
        /// The Unix time of its first report, in milliseconds.
        first_seen_ms: u64,
        /// The Unix time of its last report, or of when it was forgotten, in milliseconds.
        updated_ms: u64,
        /// The name of the API key that it reported with, if any.
        key: Option<String>,
        /// The number of that key's secret.
        secret_number: Option<u64>,
        /// Whether it has taken the place of an instance that fell silent.
        replacement: bool,
        /// Whether it was retired or replaced. It then has no findings until it reports again.
        forgotten: bool,
    }

    /// The instances that a node knows of.
    ServiceList {
        /// The instances, sorted by kind and name.
        services: Vec<ServiceRecord>,
    }

    /// The result of reporting or forgetting an instance.
    ServiceReceipt {
        /// Whether the node has a record of the instance.
        recorded: bool,
    }
}

impl ServiceReport {
    /// A report without problems. The next is due after `interval`.
    #[must_use]
    pub fn new(kind: &str, name: &str, interval: Duration) -> Self {
        let interval_ms = u64::try_from(interval.as_millis()).unwrap_or(u64::MAX).clamp(1, MAX_INTERVAL_MS);
        let name = printable(name, MAX_NAME_BYTES);
        Self { kind: kind.to_owned(), name, interval_ms, problems: Vec::new(), stopping: false }
    }

    /// Adds a problem. A long message is cut, and problems after the eighth are dropped.
    #[must_use]
    pub fn with_problem(mut self, check: HealthCheck, message: impl AsRef<str>) -> Self {
        let message = printable(message.as_ref(), MAX_MESSAGE_BYTES);
        self.problems.push(ServiceProblem::new(check.code().to_owned(), message));
        self.problems.truncate(MAX_PROBLEMS);
        self
    }

    /// The record of this report, received at `now_ms`.
    ///
    /// # Errors
    /// Returns a message that names the invalid field.
    pub fn into_record(self, now_ms: u64) -> Result<ServiceRecord, String> {
        let Self { kind, name, interval_ms, problems, stopping } = self;
        if !KINDS.contains(&kind.as_str()) {
            return Err(format!("kind must be one of {}", KINDS.join(", ")));
        }
        if name.is_empty() || name != printable(&name, MAX_NAME_BYTES) {
            return Err(format!("name must have 1 to {MAX_NAME_BYTES} bytes and no control characters"));
        }
        if !(1..=MAX_INTERVAL_MS).contains(&interval_ms) {
            return Err(format!("intervalMs must be 1 to {MAX_INTERVAL_MS}, got {interval_ms}"));
        }
        let is_valid = |text: &String| *text == printable(text, MAX_MESSAGE_BYTES);
        if problems.len() > MAX_PROBLEMS
            || !problems.iter().all(|it| is_valid(&it.code) && is_valid(&it.message))
        {
            return Err(format!(
                "problems must have at most {MAX_PROBLEMS} entries, with texts of at most {MAX_MESSAGE_BYTES} bytes and no control \
                 characters"
            ));
        }
        Ok(ServiceRecord {
            kind,
            name,
            interval_ms,
            problems,
            stopping,
            first_seen_ms: now_ms,
            updated_ms: now_ms,
            key: None,
            secret_number: None,
            replacement: false,
            forgotten: false,
        })
    }
}

impl From<Vec<ServiceRecord>> for ServiceList {
    fn from(services: Vec<ServiceRecord>) -> Self {
        Self { services }
    }
}

impl From<bool> for ServiceReceipt {
    fn from(recorded: bool) -> Self {
        Self { recorded }
    }
}

/// The start of `text`, with a space for each control character, because it is printed on terminals.
fn printable(text: &str, max_bytes: usize) -> String {
    let fitting = text.char_indices().take_while(|(start, it)| start + it.len_utf8() <= max_bytes);
    fitting.map(|(_, it)| if it.is_control() { ' ' } else { it }).collect()
}

/// Adds the operations on service reports.
#[cfg(feature = "openapi")]
pub fn describe(document: &mut crate::openapi::Document) {
    use crate::wire::route::Route;

    document.tag("Cluster");
    for &route in ServiceRoute::ALL {
        match route {
            ServiceRoute::Report => document
                .operation(route, "reportService", "Tell this node that a service is alive, and what fails")
                .takes::<ServiceReport>()
                .answers::<ServiceReceipt>(200, "Whether the report was recorded."),
            ServiceRoute::List => document
                .operation(route, "services", "List the service instances that this node knows of")
                .answers::<ServiceList>(200, "The instances."),
            ServiceRoute::Forget => document
                .operation(route, "forgetService", "Make this node forget a retired service instance")
                .answers::<ServiceReceipt>(200, "Whether this node knew the instance."),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_built_report_is_always_valid_and_an_invalid_one_names_its_field() {
        let mut report = ServiceReport::new("backup", &"é\n".repeat(200), Duration::MAX);
        for _ in 0..=MAX_PROBLEMS {
            report = report.with_problem(HealthCheck::BackupFailing, "é\u{1b}".repeat(900));
        }
        assert_eq!(report.clone().into_record(1).unwrap().problems.len(), MAX_PROBLEMS);
        let problems = vec![ServiceProblem::new("a".to_owned(), "\n".to_owned())];
        for (field, invalid) in [
            ("kind", ServiceReport { kind: "till".to_owned(), ..report.clone() }),
            ("name", ServiceReport { name: String::new(), ..report.clone() }),
            ("intervalMs", ServiceReport { interval_ms: 0, ..report.clone() }),
            ("problems", ServiceReport { problems, ..report }),
        ] {
            assert!(invalid.into_record(1).unwrap_err().starts_with(field));
        }
    }
}
