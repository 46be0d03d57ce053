//! Relays requests for feed tickets to the cluster, for browsers that can reach only this service.

use axum::extract::{Request, State};
use axum::http::header::{AUTHORIZATION, CACHE_CONTROL};
use axum::http::{HeaderValue, Method};
use holdfast_api::routes::TicketRoute;
use holdfast_api::ticket::{MAX_REQUEST_BYTES, NewFeedTicket};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::response::{HandlerResult, JSON, with_body};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::Relay;
use holdfast_service::{of_cluster, successful_body};

use crate::app::App;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|TicketRoute::Issue| endpoint(issue))
}

async fn issue(State(app): State<App>, request: Request) -> HandlerResult {
    let (parts, body) = request.into_parts();
    let timeout = app.config.request_timeout;
    let (body, _permit) = read_body(&app.bodies, body, MAX_REQUEST_BYTES, timeout).await?;
    let wanted: NewFeedTicket =
        if body.is_empty() { NewFeedTicket::default() } else { json_object(&parts.headers, &body)? };
    let relay = Relay::change(Method::POST, TicketRoute::Issue.access().path, &wanted, timeout)
        .map_err(of_cluster)?;
    // The ticket must carry the caller's permissions, never this service's.
    let client = app.client.on_behalf(parts.headers.get(AUTHORIZATION));
    let issued = client.relay(&relay).await.and_then(successful_body).map_err(of_cluster)?;
    let mut response = with_body(200, JSON, issued.to_vec());
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    Ok(response)
}
