//! `GET /metrics`: this node's metrics, for Prometheus.

use axum::Router;
use axum::extract::State;
use axum::response::Response;
use axum::routing::get;
use holdfast_http::response::with_body;
use holdfast_metrics::CONTENT_TYPE;

use crate::http::App;
use crate::http::metrics::text;

/// The routes of this file.
pub fn router() -> Router<App> {
    Router::new().route("/metrics", get(metrics))
}

async fn metrics(State(app): State<App>) -> Response {
    with_body(200, CONTENT_TYPE, text(&app).into_bytes())
}
