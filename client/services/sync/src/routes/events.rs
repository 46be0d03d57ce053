//! The route through which stores submit events.

use axum::extract::{Path, Request, State};
use holdfast_api::routes::EventRoute;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::body::{must_be_json, read_body};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::StoreId;
use holdfast_service::events::{self, EventResults, EventStatus, MAX_BODY_BYTES, Unreadable};

use crate::app::App;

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
        Err(Unreadable::NotEvents(reason)) => {
            let to = app.destination(&app.client, &store);
            let letter = events::dead_letter_body(to, body.to_vec(), &reason).await?;
            holdfast_metrics::one(&app.counters.dead_letters);
            return Err(malformed(reason).with("deadLetterId", letter.to_string()).into());
        }
        Err(too_many) => return Err(Problem::from(too_many).into()),
    };
    let client = app.client_for(&parts.headers);
    // A separate task finishes even if the client disconnects. A retry then shows which events were applied.
    let applying = tokio::spawn(async move {
        let events: Vec<_> = events.iter().map(Box::as_ref).collect();
        let applied = events::apply(app.destination(&client, &store), &events).await;
        applied.iter().flatten().for_each(|result| app.count_event(result));
        drop(held);
        applied
    });
    let failed = |error| Problem::new(ErrorCode::OutcomeUnknown, format!("applying ended early: {error}"));
    let results = applying.await.map_err(failed)??;
    let status = EventStatus::http_status(results.iter().map(|result| result.status));
    Ok(json(status, &EventResults { results }))
}
