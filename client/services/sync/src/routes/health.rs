//! The liveness, readiness and metrics routes.

use std::sync::atomic::Ordering;

use axum::extract::State;
use axum::http::Uri;
use axum::response::Response;
use holdfast_api::routes::HealthRoute;
use holdfast_http::query::Params;
use holdfast_http::response::{self, HandlerResult};
use holdfast_http::{Routes, endpoint};
use holdfast_metrics::CONTENT_TYPE;
use holdfast_service::health::{check_key, name_rejected_key};
use serde_json::{Value, json};

use super::stores::delivery_lag;
use crate::app::App;
use crate::metrics::{self, Gauges};

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        HealthRoute::Live => endpoint(live),
        HealthRoute::Ready => endpoint(ready),
        HealthRoute::Metrics => endpoint(serve_metrics),
    })
}

async fn live() -> Response {
    response::json(200, &json!({"live": true}))
}

/// The service is ready if it has a view whose lag is within the limit and shutdown has not begun.
async fn ready(State(app): State<App>, uri: Uri) -> HandlerResult {
    let is_verbose = Params::of(&uri, &["verbose"])?.flag("verbose")?;
    let is_ready = app.is_ready();
    let status = if is_ready { 200 } else { 503 };
    let mut body = if is_verbose { verbose_readiness(&app, is_ready) } else { json!({"ready": is_ready}) };
    if !app.is_near()
        && let Some(reason) = check_key(&app.client).await
    {
        name_rejected_key(&mut body, reason);
    }
    Ok(response::json(status, &body))
}

fn verbose_readiness(app: &App, is_ready: bool) -> Value {
    let view = app.views.current();
    json!({
        "ready": is_ready,
        "checks": {
            "hasView": view.is_some(),
            "nearTheCluster": app.is_near(),
            "notStopping": !app.is_draining.load(Ordering::Acquire),
        },
        "seq": view.as_ref().map(|view| view.seq()),
        "lagMs": view.is_some().then(|| app.progress.lag_ms()),
        "maxLagMs": app.config.ready_lag_ms,
    })
}

async fn serve_metrics(State(app): State<App>) -> Response {
    let view = app.views.current();
    let seq = view.as_ref().map_or(0, |view| view.seq());
    let used = app.config.max_streams - app.streams.available_permits().min(app.config.max_streams);
    let gauges = Gauges {
        seq,
        lag_ms: view.is_some().then(|| app.progress.lag_ms()),
        ready: app.is_ready(),
        rows: view.as_ref().map_or(0, |view| view.row_count()),
        view_size_bytes: view.as_ref().map_or(0, |view| view.size_bytes()),
        streams: used as u64,
        subscriptions: app.delivered.count(),
        circuits_open: app.delivered.failing(),
        subscriptions_disabled: app.delivered.disabled(),
        outbox: view.as_ref().map_or(0, |view| view.entry_count()),
        delivery_lag: view.as_ref().map_or(0, |view| delivery_lag(&app, view)),
        sinks: app.sinks.iter().map(|standing| standing.numbers(seq)).collect(),
    };
    response::with_body(200, CONTENT_TYPE, metrics::text(&app.counters, &gauges).into_bytes())
}
