//! Finds the ledger position at which the rows include an event that booked nothing, because another report had booked its goods.
//!
//! The feed may not have brought that other movement yet. If the event left local reads at once, the balance would jump back, and
//! write-back would give the till units that have gone.

use futures_util::{StreamExt, stream};
use holdfast_api::Problem;
use holdfast_sdk::Error;
use holdfast_sdk::model::ItemId;
use holdfast_service::events::Destination;
use holdfast_service::of_cluster;

use crate::app::App;

/// The rows that are read concurrently, which is enough for a basket.
const CONCURRENT_READS: usize = 16;

/// The last movement on the rows of the entries with these numbers.
///
/// # Errors
/// If the cluster does not respond.
pub async fn last_movement(app: &App, to: Destination<'_>, numbers: Vec<u64>) -> Result<u64, Problem> {
    // A view that cannot be read serves no balances either.
    let items = app.with_view(move |view| view.items_pending_for(&numbers)).await.unwrap_or_default();
    let items: Vec<ItemId> = items.iter().filter_map(|item| item.parse().ok()).collect();
    let mut rows = stream::iter(items)
        .map(|item| async move { to.client.row(to.store, &item).await })
        .buffer_unordered(CONCURRENT_READS);
    let mut last_seq = 0;
    while let Some(row) = rows.next().await {
        match row {
            Ok(row) => last_seq = last_seq.max(row.last_seq),
            // A missing row, or a gateway that hides the route, must not stop delivery.
            Err(Error::Refused(problem)) if !problem.retryable => {}
            Err(error) => return Err(of_cluster(error)),
        }
    }
    Ok(last_seq)
}
