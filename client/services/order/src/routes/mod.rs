//! The HTTP routes. `run` serves them.

mod catalog;
mod defaults;
mod endpoints;
mod forwarded;
mod health;
mod openapi;

use axum::Router;
use holdfast_http::{Routes, with_fallbacks};

use crate::app::App;

/// Builds the router. The health and OpenAPI routes bypass the in-flight limit, so they respond under overload.
pub fn router(app: &App) -> Router {
    with_fallbacks(forwarded::routes().merge(own()).into_router()).with_state(app.clone())
}

/// The health, metrics and OpenAPI routes, which the service handles itself.
fn own() -> Routes<App> {
    health::routes().merge(openapi::routes())
}
