//! The HTTP routes, with one module per group. `run` serves them.

mod availability;
mod health;
mod holds;
mod inventory;
mod openapi;
mod orders;

use axum::Router;
use axum::middleware;
use holdfast_http::{Routes, with_problems};
use holdfast_sdk::model::HoldId;
use uuid::Uuid;

use crate::app::App;
use crate::relay::{BufferedRequest, admit};

/// Builds the router. The health and OpenAPI routes bypass the in-flight limit, so they respond under overload.
pub fn router(app: &App) -> Router {
    let admission = middleware::from_fn_with_state(app.clone(), admit);
    let routes = forwarded().into_router().route_layer(admission).merge(own().into_router());
    with_problems(routes).with_state(app.clone())
}

/// The routes that are forwarded to the cluster.
fn forwarded() -> Routes<App> {
    orders::routes().merge(inventory::routes()).merge(holds::routes()).merge(availability::routes())
}

/// The health, metrics and OpenAPI routes, which the service handles itself.
fn own() -> Routes<App> {
    health::routes().merge(openapi::routes())
}

fn new_hold_id() -> HoldId {
    HoldId::from_uuid(Uuid::now_v7())
}

/// Completes a request whose body has no id by which the cluster could recognise a retry: it gets an idempotency key instead.
fn keyed<B>(request: &mut BufferedRequest, body: B) -> B {
    request.ensure_key();
    body
}
