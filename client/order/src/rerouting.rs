//! The background task that sources an order again when one of its rows has become oversold.
//!
//! The cluster lists the orders that would move, and decides again in the step that moves one. So the task keeps no state, any number
//! of instances can run it, and an order that is picked in between stays. It polls, because an order also becomes movable when another
//! store gets stock or comes back online.

use std::time::Duration;

use futures_util::TryStreamExt;
use holdfast_api::{ErrorCode, RerouteOrder};
use holdfast_metrics::one;
use holdfast_sdk::Error;
use holdfast_sdk::model::{HoldId, OrderId};
use tokio::time::sleep;
use uuid::Uuid;

use crate::app::App;

/// The pause after the cluster has refused the list, which only an operator or an upgrade changes.
const REFUSAL_BACKOFF: Duration = Duration::from_secs(60);

/// Reroutes orders until the task is aborted.
pub async fn run(app: App) {
    if app.config.reroute_every.is_zero() {
        return std::future::pending().await;
    }
    loop {
        sleep(app.config.reroute_every).await;
        let Err(error) = reroute_all(&app).await else { continue };
        // A node of an older release does not know the list, and has no such orders.
        if error.problem().is_none_or(|problem| problem.code != ErrorCode::Malformed) {
            one(&app.counters.reroute_failures);
            tracing::warn!(%error, "cannot list the orders to reroute; retrying");
        }
        if !error.may_pass() {
            sleep(REFUSAL_BACKOFF).await;
        }
    }
}

async fn reroute_all(app: &App) -> Result<(), Error> {
    let listed: Vec<(String, Option<u64>)> = app
        .client
        .orders(Some("REROUTABLE"))
        .map_ok(|order| (order.order_id, order.version))
        .try_collect()
        .await?;
    // The newest order moves first. If that relieves the row, the older ones stay, which are the next to be picked.
    for (id, version) in listed.into_iter().rev() {
        let Ok(id) = id.parse::<OrderId>() else { continue };
        let (mut body, hold) = (RerouteOrder::new(), HoldId::from_uuid(Uuid::now_v7()));
        (body.hold_id, body.if_version) = (Some(hold), version);
        match app.client.reroute_order(id, body).await {
            Ok(order) if order.hold_id == hold.to_string() => {
                one(&app.counters.rerouted);
                tracing::info!(order = %id, "rerouted");
            }
            Ok(_) => {}
            // The next poll lists the order again if it still has to move.
            Err(Error::Refused(problem)) if problem.code == ErrorCode::VersionConflict => {}
            Err(error) => {
                one(&app.counters.reroute_failures);
                tracing::warn!(order = %id, %error, "cannot reroute the order; retrying");
            }
        }
    }
    Ok(())
}
