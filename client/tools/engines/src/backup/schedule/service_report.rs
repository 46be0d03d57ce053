//! Tells the nodes that the scheduler is alive and what fails, for `holdfast doctor`.

use std::convert::Infallible;
use std::time::Duration;

use holdfast_sdk::Client;
use holdfast_sdk::api::{HealthCheck, ServiceReport};
use tokio::sync::watch;

use super::scrub_log::Problem;
use crate::backup::storage::repository::S3_SCHEME;

/// How often an unchanged status is sent again.
const INTERVAL: Duration = Duration::from_secs(60);

/// The status of the scheduler's backups, as it is reported to the nodes.
#[derive(Debug, Default)]
pub struct Status {
    /// Why the last attempt failed.
    pub failure: Option<String>,
    /// The problems of the stored files, when the destination was last read.
    pub files: Vec<Problem>,
}

/// Sends each new status at once, and repeats it, also during a long backup.
pub async fn keep_reporting(client: &Client, to: &str, mut status: watch::Receiver<Status>) -> Infallible {
    let name = instance_name(to);
    loop {
        // Before the first attempt has ended, a report would clear the problems of the previous process.
        let _ = tokio::time::timeout(INTERVAL, status.changed()).await;
        let report = {
            let status = status.borrow_and_update();
            let failure = status.failure.clone().map(|text| (HealthCheck::BackupFailing, text));
            let problems = failure.into_iter().chain(status.files.iter().cloned());
            problems.fold(ServiceReport::new("backup", &name, INTERVAL), |report, (check, text)| {
                report.with_problem(check, text)
            })
        };
        client.report_service(&report).await;
    }
}

/// Schedulers that share a bucket are one instance, so that one can take over from another. A directory belongs to its host.
fn instance_name(to: &str) -> String {
    if to.starts_with(S3_SCHEME) {
        return to.to_owned();
    }
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    format!("{}:{to}", host.trim())
}
