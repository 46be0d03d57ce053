//! Converts the state machine's reply to a command into an HTTP response, for the write path and the routes that build
//! their own responses.

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{AnswerBody, Problem, header, status_name};
use holdfast_http::response::{json, problem};
use holdfast_model::{Refusal, Reply};

use super::App;

/// Builds the HTTP response for a command's reply. If `created` is true, a success has status 201 unless it is an idempotent
/// replay.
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

/// Builds the error response for a command that the state machine refused.
///
/// For a released or expired hold, the `state` field is read from the hold itself. A partly sold hold is `CONFIRMED` even if the
/// rest was released or expired, and the refusal's encoding, fixed by earlier releases, has no field to say so.
pub fn of_refusal(app: &App, refusal: &Refusal) -> Problem {
    let problem = Problem::from(refusal);
    let (Refusal::HoldReleased { hold } | Refusal::HoldExpired { hold }) = refusal else { return problem };
    match app.replica().read(|inventory| inventory.hold(*hold)) {
        Some(hold) => problem.with("state", status_name(hold.status)),
        None => problem,
    }
}
