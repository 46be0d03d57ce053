//! Converts the state machine's reply to a command into an HTTP response, for the write path and the routes that build
//! their own responses.

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{AnswerBody, Hold, Problem, header};
use holdfast_http::response::{json, problem};
use holdfast_model::{HoldId, HoldKind, HoldStatus, Refusal, Reply};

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
/// For an ended hold, the `state` field is read from the hold itself. A partly sold hold is `CONFIRMED` even if the rest was released
/// or expired, and a block is `WRITTEN_OFF` instead. The refusal's encoding, fixed by earlier releases, has no field to say so.
pub fn of_refusal(app: &App, refusal: &Refusal) -> Problem {
    let problem = Problem::from(refusal);
    let find = |hold: &HoldId| app.replica().read(|inventory| inventory.hold(*hold));
    let ended = match refusal {
        Refusal::HoldReleased { hold } | Refusal::HoldExpired { hold } => find(hold),
        Refusal::HoldConfirmed { hold } | Refusal::HoldExists { hold, state: HoldStatus::Confirmed } => {
            find(hold).filter(|hold| hold.detail.kind == HoldKind::Block)
        }
        _ => None,
    };
    match ended {
        Some(hold) => problem.with("state", Hold::from(&hold).status),
        None => problem,
    }
}
