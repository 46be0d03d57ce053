//! The route handlers, one file per family of routes, and the router that `dispatch` calls.

mod backup;
mod batch;
mod calls;
mod cluster;
mod dispatch;
mod feed;
mod health;
mod holds;
mod inventory;
mod keys;
mod metrics;
mod movements;
mod nodes;
mod openapi;
mod orders;
mod registry;
mod settings;
mod transfers;

use axum::Router;

pub use self::dispatch::app;
use crate::dashboard;
use crate::http::App;

/// All routes.
fn router() -> Router<App> {
    Router::new()
        .merge(inventory::router())
        .merge(holds::router())
        .merge(transfers::router())
        .merge(orders::router())
        .merge(registry::router())
        .merge(batch::router())
        .merge(calls::router())
        .merge(movements::router())
        .merge(feed::router())
        .merge(settings::router())
        .merge(cluster::router())
        .merge(nodes::router())
        .merge(backup::router())
        .merge(dashboard::router())
        .merge(keys::router())
        .merge(health::router())
        .merge(metrics::router())
        .merge(openapi::router())
}
