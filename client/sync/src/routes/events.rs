//! The route through which stores submit events.

use axum::extract::{Path, Request, State};
use holdfast_api::routes::EventRoute;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::body::{must_be_json, read_body};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::StoreId;

use crate::app::App;
use crate::body::{EventResults, EventStatus};
use crate::events::{self, Unreadable};

/// The maximum size of a request body, in bytes.
const MAX_BODY_BYTES: usize = 8 << 20;
/// The HTTP status (RFC 4918, section 11.1) for a request in which some events were not applied. The body gives each event's
/// result.
const MULTI_STATUS: u16 = 207;

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|EventRoute::Submit| endpoint(take))
}

async fn take(State(app): State<App>, Path(store): Path<String>, request: Request) -> HandlerResult {
    let store: StoreId = id(&store)?;
    let (parts, body) = request.into_parts();
    Params::of(&parts.uri, &[])?;
    must_be_json(&parts.headers)?;
    let (body, held) = read_body(&app.bodies, body, MAX_BODY_BYTES, app.config.request_timeout).await?;
    if body.is_empty() {
        return Err(malformed("the body is missing").into());
    }
    let events = match events::read(&body) {
        Ok(events) => events,
        Err(Unreadable::TooMany(count)) => {
            let detail = format!("{count} events: send at most {} per request", events::MAX_EVENTS);
            return Err(Problem::new(ErrorCode::TooLarge, detail).into());
        }
        Err(Unreadable::NotEvents(reason)) => {
            let letter = events::dead_letter_body(&app, &store, body.to_vec(), &reason).await?;
            return Err(malformed(reason).with("deadLetterId", letter.to_string()).into());
        }
    };
    let client = app.client_for(&parts.headers);
    // A separate task finishes even if the client disconnects. A retry then shows which events were applied.
    let applying = tokio::spawn(async move {
        let applied = events::apply(&app, &client, &store, events).await;
        drop(held);
        applied
    });
    let failed = |error| Problem::new(ErrorCode::OutcomeUnknown, format!("applying ended early: {error}"));
    let results = applying.await.map_err(failed)??;
    let is_done = |status| matches!(status, EventStatus::Applied | EventStatus::Repeated);
    let status = if results.iter().all(|result| is_done(result.status)) { 200 } else { MULTI_STATUS };
    Ok(json(status, &EventResults { results }))
}
