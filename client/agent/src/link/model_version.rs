//! Learns whether the cluster has reached model version 8, which changes how counts are sent and how local reads are estimated.

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_api::Problem;
use holdfast_sdk::Error;
use holdfast_sdk::model::VERSION_8;
use holdfast_service::of_cluster;

use crate::app::App;

/// Asks the nodes, unless the view knows already. The version only rises until the cluster is restored.
///
/// # Errors
/// If no node responds.
pub async fn has_version_8(app: &App) -> Result<bool, Problem> {
    if app.blocking(|app| app.view.lock().state().has_version_8).await {
        return Ok(true);
    }
    let mut probes = FuturesUnordered::new();
    for endpoint in app.client.endpoints() {
        probes.push(app.client.status_of(endpoint));
    }
    let (mut has_response, mut failure) = (false, None);
    while let Some(response) = probes.next().await {
        match response {
            Ok(status) if status.model_version >= VERSION_8 => {
                app.blocking(|app| app.view.lock().note(|state| state.has_version_8 = true)).await;
                return Ok(true);
            }
            Ok(status) if status.leader.as_ref().is_some_and(|leader| leader.id == status.node_id) => {
                return Ok(false);
            }
            // A follower may lag. A gateway that hides the route must not stop delivery.
            Ok(_) => has_response = true,
            Err(Error::Refused(problem)) if !problem.retryable => has_response = true,
            Err(error) => failure = Some(error),
        }
    }
    failure.filter(|_| !has_response).map_or(Ok(false), |error| Err(of_cluster(error)))
}

/// Keeps the view informed while no count is sent.
pub async fn refresh(app: &App) {
    if let Err(problem) = has_version_8(app).await {
        tracing::debug!(error = problem.detail, "cannot read the cluster's model version");
    }
}
