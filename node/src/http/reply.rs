//! Converts the state machine's reply to a command into an HTTP response, for the write path and the routes that build
//! their own responses.

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{AnswerBody, Problem, header, status_name};
use holdfast_http::response::{json, problem};
use holdfast_model::{Refusal, Reply};

use super::App;

/// The response for a command's reply. With `created`, a success that is not a replay has status 201.
pub fn of_reply(app: &App, reply: &Reply, created: bool) -> Response {
    let status = if created && !reply.replayed { 201 } else { 200 };
    let mut response = match &reply.result {
        Ok(outcome) => json(status, &AnswerBody::from(outcome)),
        Err(refusal) => problem(&of_refusal(app, refusal)),
    };
    if reply.replayed {
        let name = HeaderName::from_static(header::IDEMPOTENCY_REPLAYED);
        response.headers_mut().insert(name, HeaderValue::from_static("true"));
    }
    response
}

/// The problem for a refusal.
///
/// A refusal says how a hold ended, but a hold of which part was sold is `CONFIRMED` however the rest ended. The refusal's released
/// encoding has no field for that, so `state` is read from the hold.
pub fn of_refusal(app: &App, refusal: &Refusal) -> Problem {
    let problem = Problem::from(refusal);
    let (Refusal::HoldReleased { hold } | Refusal::HoldExpired { hold }) = refusal else { return problem };
    match app.replica().read(|inventory| inventory.hold(*hold)) {
        Some(hold) => problem.with("state", status_name(hold.status)),
        None => problem,
    }
}
