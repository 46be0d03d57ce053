//! Learns whether the cluster has reached model versions 8 and 9, which change how the agent follows it, sends events and estimates
//! local reads.

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_api::{Epoch, ErrorCode, Problem};
use holdfast_sdk::Error;
use holdfast_sdk::model::{VERSION_8, VERSION_9};
use holdfast_service::of_cluster;

use crate::app::App;

/// Whether the view knows that the history `epoch` has the version.
pub async fn knows_version_8(app: &App, epoch: &Epoch) -> bool {
    let epoch = epoch.clone();
    app.blocking(move |app| app.view.lock().state().has_version_8_in(&epoch)).await
}

/// The same for version 9. Delivery never waits for that answer, because an event is valid without its reporter.
pub async fn knows_version_9(app: &App, epoch: &Epoch) -> bool {
    let epoch = epoch.clone();
    app.blocking(move |app| app.view.lock().state().has_version_9_in(&epoch)).await
}

/// Asks the nodes, unless the view knows already. The version only rises until the cluster is restored.
///
/// # Errors
/// If no node responds.
pub async fn has_version_8(app: &App, epoch: &Epoch) -> Result<bool, Problem> {
    Ok(knows_version_8(app, epoch).await || probe(app, epoch).await?)
}

/// Notes the version of the first node that has at least version 8, and tells whether there is one.
async fn probe(app: &App, epoch: &Epoch) -> Result<bool, Problem> {
    let client = app.client.in_epoch(epoch);
    let mut probes = FuturesUnordered::new();
    for endpoint in client.endpoints() {
        probes.push(client.status_of(endpoint));
    }
    let (mut has_response, mut failure) = (false, None);
    while let Some(response) = probes.next().await {
        match response {
            Ok(status) if status.model_version >= VERSION_8 => {
                let epoch = Some(epoch.clone());
                app.blocking(move |app| {
                    app.view.lock().note(|state| {
                        if state.delivery.epoch == epoch {
                            state.has_version_8 = true;
                            state.has_version_9 |= status.model_version >= VERSION_9;
                        }
                    });
                })
                .await;
                return Ok(true);
            }
            Ok(status) if status.leader.as_ref().is_some_and(|leader| leader.id == status.node_id) => {
                return Ok(false);
            }
            // A follower may lag. A gateway that hides the route must not stop delivery.
            Ok(_) => has_response = true,
            Err(Error::Refused(problem))
                if !problem.retryable
                    && !matches!(problem.code, ErrorCode::CursorOtherEpoch | ErrorCode::Unauthenticated) =>
            {
                has_response = true;
            }
            Err(error) => failure = Some(error),
        }
    }
    failure.filter(|_| !has_response).map_or(Ok(false), |error| Err(of_cluster(error)))
}

/// Keeps the view informed while no count is sent.
pub async fn refresh(app: &App, epoch: &Epoch) {
    if !knows_version_9(app, epoch).await
        && let Err(problem) = probe(app, epoch).await
    {
        tracing::debug!(error = problem.detail, "cannot read the cluster's model version");
    }
}
