//! The liveness, readiness and metrics routes.

use axum::extract::State;
use axum::http::Uri;
use axum::response::Response;
use holdfast_api::routes::HealthRoute;
use holdfast_http::query::Params;
use holdfast_http::response::{self, HandlerResult};
use holdfast_http::{Routes, endpoint};
use holdfast_metrics::CONTENT_TYPE;
use holdfast_service::health::name_rejected_key;
use serde_json::json;

use crate::app::{App, Probe};
use crate::metrics::{self, Gauges};
use crate::relay::{in_flight_requests, refunds_failing};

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

/// The service is ready if the cluster responds, accepts its key, and shutdown has not begun.
async fn ready(State(app): State<App>, uri: Uri) -> HandlerResult {
    let is_verbose = Params::of(&uri, &["verbose"])?.flag("verbose")?;
    let (probe, stays) = (app.probe_cluster().await, !app.is_draining());
    let is_ready = probe == Probe::Served && stays;
    let mut body = json!({"ready": is_ready});
    if is_verbose {
        body["checks"] = json!({"clusterAnswers": probe != Probe::Unavailable, "notStopping": stays});
    }
    if let Probe::KeyRejected(reason) = probe {
        name_rejected_key(&mut body, reason);
    }
    Ok(response::json(if is_ready { 200 } else { 503 }, &body))
}

async fn serve_metrics(State(app): State<App>) -> Response {
    let gauges = Gauges {
        ready: !app.is_draining() && app.probe_cluster().await == Probe::Served,
        requests: in_flight_requests(&app),
        refunds_failing: refunds_failing(&app),
    };
    response::with_body(200, CONTENT_TYPE, metrics::text(&app.counters, &app.times, &gauges).into_bytes())
}
