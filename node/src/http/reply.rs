//! Converts the state machine's reply to a single command into an HTTP response.

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{Problem, ResponseBody, Stocktake, header};
use holdfast_http::response::{json, problem};
use holdfast_model::{Inventory, Outcome, Reply, StocktakeView};
use holdfast_replica::Submitted;

use crate::http::App;

/// Responds with the command's outcome or refusal. If `created` is true, a success has status 201 unless it is a replay.
pub fn outcome(app: &App, submitted: &Submitted, created: bool) -> Response {
    let reply = &submitted.replies[0];
    let status = if created && !reply.replayed { 201 } else { 200 };
    let response = match &reply.result {
        Ok(Outcome::Stocktake(written)) => json(status, &app.replica().read(|it| with_version(it, written))),
        Ok(outcome) => json(status, &ResponseBody::from(outcome)),
        Err(refusal) => {
            let explanation = submitted.explanation(0);
            problem(&Problem::explained(refusal, explanation).with_advice(explanation))
        }
    };
    marked_if_replayed(response, reply)
}

/// Responds with the command's refusal, or else with `success`.
pub fn unless_refused(submitted: &Submitted, success: impl FnOnce(&Reply) -> Response) -> Response {
    let reply = &submitted.replies[0];
    match &reply.result {
        Ok(_) => success(reply),
        Err(refusal) => problem(&Problem::explained(refusal, submitted.explanation(0))),
    }
}

/// A stocktake after a write. The reply lacks the version, and another write may have followed, so both are read from one state.
fn with_version(inventory: &Inventory, written: &StocktakeView) -> Stocktake {
    let mut body = Stocktake::from(inventory.stocktake(written.id).as_ref().unwrap_or(written));
    body.version = inventory.stocktake_version(written.id);
    body.blind = inventory.is_stocktake_blind(written.id);
    body
}

/// Adds the header that tells a client that its request was a retry.
pub fn marked_if_replayed(mut response: Response, reply: &Reply) -> Response {
    if reply.replayed {
        let name = HeaderName::from_static(header::IDEMPOTENCY_REPLAYED);
        response.headers_mut().insert(name, HeaderValue::from_static("true"));
    }
    response
}
