//! The HTTP routes. `run` serves them.

mod catalog;
mod defaults;
mod endpoints;
mod forwarded;
mod health;
mod openapi;

use axum::{Router, middleware};
use holdfast_http::{Routes, with_problems};

use crate::app::App;
use crate::relay::admit;

/// Builds the router. The health and OpenAPI routes bypass the in-flight limit, so they respond under overload.
pub fn router(app: &App) -> Router {
    let admission = middleware::from_fn_with_state(app.clone(), admit);
    let routes = forwarded::routes().into_router().route_layer(admission).merge(own().into_router());
    with_problems(routes).with_state(app.clone())
}

/// The health, metrics and OpenAPI routes, which the service handles itself.
fn own() -> Routes<App> {
    health::routes().merge(openapi::routes())
}
