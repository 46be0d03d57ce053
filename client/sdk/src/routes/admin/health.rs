//! The cluster's health checks.

use std::time::Duration;

use futures_util::future::join_all;
use holdfast_api::routes::{DiagnosisRoute, ServiceRoute};
use holdfast_api::{HealthReport, ServiceReceipt, ServiceReport};
use reqwest::Method;
use tokio::time::timeout;

use crate::client::payload;
use crate::transport::attempt::Call;
use crate::{Client, Error};

/// The time limit for a service's report, so that a paused node does not hold the service up.
const REPORT_TIMEOUT: Duration = Duration::from_secs(1);

impl Client {
    /// Runs the health checks on the node at `endpoint` and on every member that it reaches, without retries.
    ///
    /// # Errors
    /// Fails if the node does not respond.
    pub async fn health_of(&self, endpoint: &str) -> Result<HealthReport, Error> {
        self.call_once(endpoint, &Call::get(DiagnosisRoute::Health.access().path)).await
    }

    /// Tells every known node that a service is alive, and what fails. It takes at most a second and ignores errors.
    pub async fn report_service(&self, report: &ServiceReport) {
        let Ok(payload) = payload(report) else { return };
        let call = Call { method: Method::POST, payload, ..Call::get(ServiceRoute::Report.access().path) };
        let nodes = self.nodes().candidates();
        let send = |node| timeout(REPORT_TIMEOUT, self.call_once::<ServiceReceipt>(node, &call));
        join_all(nodes.iter().map(String::as_str).map(send)).await;
    }

    /// Makes the node at `endpoint` forget a retired instance of a service, without retries. Returns whether it knew the instance.
    ///
    /// # Errors
    /// Fails if the node does not respond, or if the caller is not an administrator.
    pub async fn forget_service(&self, endpoint: &str, kind: &str, name: &str) -> Result<bool, Error> {
        let path = ServiceRoute::Forget.access().path_with(&[&kind, &name]);
        let call = Call { method: Method::DELETE, ..Call::get(&path) };
        Ok(self.call_once::<ServiceReceipt>(endpoint, &call).await?.recorded)
    }
}
