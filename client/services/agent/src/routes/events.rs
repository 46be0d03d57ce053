//! The route through which tills submit events.

use axum::extract::{Path, Request, State};
use holdfast_api::Problem;
use holdfast_http::body::{must_be_json, read_body};
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, json, malformed};
use holdfast_service::events::{self, EventStatus, MAX_BODY_BYTES, Unreadable};
use serde::Serialize;

use super::{REQUEST_TIMEOUT, check_store_in_path};
use crate::app::App;
use crate::input::Input;
use crate::intake::{Accepted, accept};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Results {
    results: Vec<Accepted>,
    /// The age of the rows on which the warnings rest. Null if there are none yet.
    lag_ms: Option<u64>,
    online: bool,
}

pub async fn submit(State(app): State<App>, Path(store): Path<String>, request: Request) -> HandlerResult {
    check_store_in_path(&app, &store)?;
    let (parts, body) = request.into_parts();
    Params::of(&parts.uri, &[])?;
    must_be_json(&parts.headers)?;
    let (body, permit) = read_body(&app.bodies, body, MAX_BODY_BYTES, REQUEST_TIMEOUT).await?;
    if body.is_empty() {
        return Err(malformed("the body is missing").into());
    }
    let results = app.blocking(move |app| {
        let _permit = permit;
        let inputs = match events::read(&body) {
            Ok(events) => events.into_iter().map(Input::Event).collect(),
            Err(Unreadable::NotEvents(reason)) => return Err(keep_invalid_body(app, &body, reason)),
            Err(too_many) => return Err(too_many.into()),
        };
        drop(body);
        let results = accept(app, inputs)?;
        let lag_ms = app.view.lock().state().lag_ms(app.clock.now_ms());
        Ok(Results { results, lag_ms, online: app.is_online() })
    });
    let results = results.await?;
    Ok(json(EventStatus::http_status(results.results.iter().map(|it| it.result.status)), &results))
}

/// Queues a body that has no events as a dead letter, and returns the error response.
fn keep_invalid_body(app: &App, body: &[u8], reason: String) -> Problem {
    let input = Input::Invalid { text: String::from_utf8_lossy(body).into_owned(), reason: reason.clone() };
    match accept(app, vec![input]) {
        Ok(mut results) => malformed(reason).with("deadLetterId", results.remove(0).result.dead_letter_id),
        Err(problem) => problem,
    }
}
