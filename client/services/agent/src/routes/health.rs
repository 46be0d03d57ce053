//! The liveness, readiness, status and metrics routes.

use axum::extract::State;
use axum::response::Response;
use holdfast_http::response::{json, with_body};
use holdfast_metrics::CONTENT_TYPE;
use serde_json::json;

use crate::app::App;
use crate::status::Status;

pub async fn live() -> Response {
    json(200, &json!({"live": true}))
}

/// The agent is ready while it can store events, with or without a link.
pub async fn ready(State(app): State<App>) -> Response {
    let is_ready = app.blocking(Status::of).await.ready;
    json(if is_ready { 200 } else { 503 }, &json!({"ready": is_ready}))
}

pub async fn status(State(app): State<App>) -> Response {
    json(200, &app.blocking(Status::of).await)
}

pub async fn metrics(State(app): State<App>) -> Response {
    with_body(200, CONTENT_TYPE, app.blocking(Status::of).await.to_metrics(&app.counters).into_bytes())
}
