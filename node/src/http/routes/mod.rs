//! The route handlers, one file per family of routes, and the router that `dispatch` calls.

mod archive;
mod audit;
mod availability;
mod backup;
mod batch;
mod blocks;
mod calls;
mod cluster;
mod dispatch;
mod feed;
mod groups;
mod health;
mod holds;
mod inventory;
mod keys;
mod member_address;
mod metrics;
mod movements;
mod nodes;
mod openapi;
mod orders;
mod registry;
mod settings;
mod tickets;
mod transfers;

use axum::Router;
use holdfast_http::Routes;

pub use self::dispatch::app;
use crate::dashboard;
use crate::http::App;

fn all() -> Routes<App> {
    inventory::routes()
        .merge(holds::routes())
        .merge(blocks::routes())
        .merge(availability::routes())
        .merge(groups::routes())
        .merge(transfers::routes())
        .merge(orders::routes())
        .merge(registry::routes())
        .merge(batch::routes())
        .merge(movements::routes())
        .merge(feed::routes())
        .merge(settings::routes())
        .merge(cluster::routes())
        .merge(archive::routes())
        .merge(nodes::routes())
        .merge(dashboard::routes())
        .merge(keys::routes())
        .merge(tickets::routes())
        .merge(health::routes())
        .merge(openapi::routes())
}

fn router() -> Router<App> {
    all().into_router()
}
