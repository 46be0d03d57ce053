//! This node's numbers.

use axum::Router;
use axum::extract::State;
use axum::response::Response;
use axum::routing::get;
use holdfast_http::response::with_body;
use holdfast_metrics::CONTENT_TYPE;

use crate::App;
use crate::numbers;

/// The routes of this file.
pub fn router() -> Router<App> {
    Router::new().route("/metrics", get(metrics))
}

async fn metrics(State(app): State<App>) -> Response {
    with_body(200, CONTENT_TYPE, numbers::text(&app).into_bytes())
}
