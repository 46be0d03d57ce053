//! Relays heartbeats to the cluster, for stores that can reach only this service.

use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, Uri};
use holdfast_api::routes::StoreRoute;
use holdfast_api::writes::{HEARTBEAT, STOP_MONITORING};
use holdfast_api::{Heartbeat, Problem, header};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::Client;
use holdfast_service::of_cluster;

use super::catalog::relay;
use crate::app::App;

/// The maximum size of a heartbeat, in bytes.
const MAX_BODY_BYTES: usize = 64 << 10;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|StoreRoute::Get| endpoint(status))
        .with(HEARTBEAT.access(), endpoint(heartbeat))
        .with(STOP_MONITORING.access(), endpoint(stop_monitoring))
}

async fn status(State(app): State<App>, headers: HeaderMap, uri: Uri) -> HandlerResult {
    relay(&app, &headers, uri.path(), &uri).await
}

async fn heartbeat(State(app): State<App>, Path(store): Path<String>, request: Request) -> HandlerResult {
    let (store, (parts, body)) = (id(&store)?, request.into_parts());
    Params::of(&parts.uri, &[])?;
    let (body, _permit) = read_body(&app.bodies, body, MAX_BODY_BYTES, app.config.request_timeout).await?;
    let body: Heartbeat = json_object(&parts.headers, &body)?;
    Ok(json(200, &keyed_client(&app, &parts.headers)?.heartbeat(&store, body).await.map_err(of_cluster)?))
}

async fn stop_monitoring(
    State(app): State<App>,
    Path(store): Path<String>,
    headers: HeaderMap,
    uri: Uri,
) -> HandlerResult {
    Params::of(&uri, &[])?;
    Ok(json(200, &keyed_client(&app, &headers)?.stop_monitoring(&id(&store)?).await.map_err(of_cluster)?))
}

/// The client that relays a write with its caller's credentials and idempotency key.
fn keyed_client(app: &App, headers: &HeaderMap) -> Result<Client, Problem> {
    let client = app.client_for(headers);
    let Some(key) = headers.get(header::IDEMPOTENCY_KEY) else { return Ok(client) };
    client.with_key(&String::from_utf8_lossy(key.as_bytes())).map_err(of_cluster)
}
