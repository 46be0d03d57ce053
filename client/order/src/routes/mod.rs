//! Paths and what answers them, a file for each family.

mod health;
mod inventory;
mod openapi;
mod orders;

use axum::Router;
use axum::middleware;
use holdfast_http::Routes;
use holdfast_sdk::model::HoldId;
use uuid::Uuid;

use crate::app::App;
use crate::relay::admit;

/// All routes. Whether the service lives is told however much it has to do.
pub fn router(app: &App) -> Router<App> {
    let admission = middleware::from_fn_with_state(app.clone(), admit);
    forwarded().into_router().route_layer(admission).merge(own().into_router())
}

/// The routes that the cluster answers.
fn forwarded() -> Routes<App> {
    orders::routes().merge(inventory::routes())
}

/// The routes about the service itself.
fn own() -> Routes<App> {
    health::routes().merge(openapi::routes())
}

/// An id for a new hold.
fn new_hold_id() -> HoldId {
    HoldId::from_uuid(Uuid::now_v7())
}
