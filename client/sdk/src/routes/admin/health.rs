//! The cluster's health checks.

use holdfast_api::HealthReport;
use holdfast_api::routes::DiagnosisRoute;

use crate::transport::attempt::Call;
use crate::{Client, Error};

impl Client {
    /// Runs the health checks on the node at `endpoint` and on every member that it reaches, without retries.
    ///
    /// # Errors
    /// Fails if the node does not respond, or runs a release before 0.5.
    pub async fn health_of(&self, endpoint: &str) -> Result<HealthReport, Error> {
        self.call_once(endpoint, &Call::get(DiagnosisRoute::Health.access().path)).await
    }
}
