//! The liveness, readiness and metrics routes.

use axum::extract::State;
use axum::http::Uri;
use axum::response::Response;
use holdfast_api::routes::HealthRoute;
use holdfast_http::query::Params;
use holdfast_http::response::{self, HandlerResult};
use holdfast_http::{Routes, endpoint};
use holdfast_metrics::CONTENT_TYPE;
use serde_json::json;

use crate::app::App;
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

/// The service is ready if the cluster responds and shutdown has not begun.
async fn ready(State(app): State<App>, uri: Uri) -> HandlerResult {
    let is_verbose = Params::of(&uri, &["verbose"])?.flag("verbose")?;
    let (answers, stays) = (app.cluster_answers().await, !app.is_draining());
    let is_ready = answers && stays;
    let status = if is_ready { 200 } else { 503 };
    if is_verbose {
        let checks = json!({"clusterAnswers": answers, "notStopping": stays});
        Ok(response::json(status, &json!({"ready": is_ready, "checks": checks})))
    } else {
        Ok(response::json(status, &json!({"ready": is_ready})))
    }
}

async fn serve_metrics(State(app): State<App>) -> Response {
    let gauges = Gauges {
        ready: !app.is_draining() && app.cluster_answers().await,
        requests: in_flight_requests(&app),
        refunds_failing: refunds_failing(&app),
    };
    response::with_body(200, CONTENT_TYPE, metrics::text(&app.counters, &app.times, &gauges).into_bytes())
}
