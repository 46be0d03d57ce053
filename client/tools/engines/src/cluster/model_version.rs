//! Tells commands whether the cluster accepts the requests of a model version.

use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use holdfast_sdk::{Client, Error};

/// How long a node may take to state its model version.
const STATUS_TIMEOUT: Duration = Duration::from_secs(5);

/// Returns whether any node reports `version` or a later one. Versions only rise, so one node is proof even if others lag.
///
/// # Errors
/// If no node responds.
pub async fn is_reached(client: &Client, version: u32) -> Result<bool, Error> {
    let probe = |endpoint: &'_ String| {
        let endpoint = endpoint.clone();
        tokio::time::timeout(STATUS_TIMEOUT, async move { client.status_of(&endpoint).await })
    };
    let mut probes: FuturesUnordered<_> = client.endpoints().iter().map(probe).collect();
    let detail = "no node stated its model version in time".to_owned();
    let mut result = Err(Error::Unavailable { detail, problem: None });
    while let Some(response) = probes.next().await {
        match response {
            Ok(Ok(status)) if status.model_version >= version => return Ok(true),
            Ok(Ok(_)) => result = Ok(false),
            Ok(Err(error)) => result = result.or(Err(error)),
            Err(_) => {}
        }
    }
    result
}

/// Explains that `feature` needs a version that the cluster has not reached.
pub fn needed_by(feature: &str, version: u32) -> String {
    format!(
        "{feature} needs model version {version}, and no node reports it; once every node is upgraded, run holdfast cluster raise-model-version"
    )
}
