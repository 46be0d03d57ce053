//! The HTTP routes, with one module per group. `app` mounts them.

mod availability;
mod dead_letters;
mod events;
mod feed;
mod health;
mod openapi;
mod sinks;
mod state;
mod stores;
mod subscriptions;
mod tickets;

use axum::Router;
use holdfast_http::Routes;

pub use dead_letters::try_again;

use crate::app::App;

fn all() -> Routes<App> {
    state::routes()
        .merge(availability::routes())
        .merge(subscriptions::routes())
        .merge(events::routes())
        .merge(dead_letters::routes())
        .merge(sinks::routes())
        .merge(tickets::routes())
        .merge(health::routes())
        .merge(openapi::routes())
}

/// The router for all routes.
pub fn router() -> Router<App> {
    all().into_router()
}
