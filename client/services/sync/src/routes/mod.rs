//! The HTTP routes, with one module per group. `run` serves them.

mod availability;
mod catalog;
mod dead_letters;
mod events;
mod feed;
mod feed_access;
mod health;
mod heartbeats;
mod openapi;
mod sinks;
mod state;
mod stores;
mod subscriptions;
mod tickets;

use axum::{Router, middleware};
use holdfast_api::access;
use holdfast_http::{Routes, with_problems};
use holdfast_service::{Callers, require_access};

use crate::app::App;
use crate::config::Config;

fn all() -> Routes<App> {
    state::routes()
        .merge(availability::routes())
        .merge(subscriptions::routes())
        .merge(events::routes())
        .merge(heartbeats::routes())
        .merge(dead_letters::routes())
        .merge(sinks::routes())
        .merge(tickets::routes())
        .merge(health::routes())
        .merge(openapi::routes())
}

/// Builds the router. Callers are authenticated only if this service has its own API key.
pub fn router(app: &App) -> Router {
    let Config { api_key, rate_limit, .. } = &app.config;
    let callers = api_key.as_ref().map(|_| Callers::new(app.client.clone(), &access::SYNC, *rate_limit));
    let authorization = middleware::from_fn_with_state(callers, require_access);
    with_problems(all().into_router()).layer(authorization).with_state(app.clone())
}
