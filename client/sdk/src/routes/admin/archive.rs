//! The status and repair of the archive. Each member has its own copy, so these calls name a node.

use holdfast_api::routes::ArchiveRoute;
use holdfast_api::{ArchiveRange, ArchiveStatus};
use reqwest::Method;

use crate::transport::attempt::{Call, Payload};
use crate::{Client, Error};

/// The archive of ended holds, orders and transfers, event IDs and idempotency keys.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns the status of one node's copy of the archive, without retries.
    pub async fn archive_status_of(&self, endpoint: &str) -> Result<ArchiveStatus, Error> {
        self.call_once(endpoint, &Call::get(ArchiveRoute::Status.access().path)).await
    }

    /// Gives up the archived records that the node at `endpoint` reports as lost, for the whole cluster, and returns their
    /// positions. Their IDs then count as new, so a retry of an old request takes effect again. The request is not retried.
    pub async fn accept_archive_loss_on(&self, endpoint: &str) -> Result<ArchiveRange, Error> {
        let path = ArchiveRoute::AcceptLoss.access().path;
        let call =
            Call { method: Method::POST, path, key: None, payload: Payload::None, is_repeatable: false };
        self.call_once(endpoint, &call).await
    }
}
