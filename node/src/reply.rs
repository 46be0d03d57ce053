//! Answers: JSON, or a problem.

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{AnswerBody, ErrorCode, Problem, header, hold_json, status_name};
use holdfast_http::response::{JSON, json, problem, with_body};
use holdfast_model::{Outcome, Refusal, Reply};
use holdfast_replica::{AdminError, LedgerError, ReadError, SubmitError};

use crate::App;

/// The answer to a command; `created` is for commands that make something.
pub fn of_reply(app: &App, reply: &Reply, created: bool) -> Response {
    let status = if created && !reply.replayed { 201 } else { 200 };
    let mut response = match &reply.result {
        Ok(Outcome::Hold(hold)) => with_body(status, JSON, hold_json(hold)),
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

/// Why commands were not applied.
pub fn of_submit_error(error: &SubmitError) -> Problem {
    match error {
        SubmitError::NotLeader { leader } => {
            Problem::new(ErrorCode::NoLeader, "leadership is changing").with("leader", leader.http.as_str())
        }
        SubmitError::NoLeader => Problem::new(ErrorCode::NoLeader, error.to_string()),
        SubmitError::Overloaded { queued } => {
            Problem::new(ErrorCode::Overloaded, error.to_string()).with("queued", *queued)
        }
        SubmitError::OutcomeUnknown => Problem::new(ErrorCode::OutcomeUnknown, error.to_string()),
        SubmitError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}

/// Why a read was not up to date.
pub fn of_read_error(error: &ReadError) -> Problem {
    match error {
        ReadError::NoLeader => Problem::new(ErrorCode::NoLeader, error.to_string()),
        ReadError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}

/// Why the ledger did not answer.
pub fn of_ledger_error(error: &LedgerError) -> Problem {
    match error {
        LedgerError::Compacted { oldest } => {
            Problem::new(ErrorCode::CursorCompacted, error.to_string()).with("oldestSeq", oldest.0)
        }
        LedgerError::Rebuilding { .. } => Problem::new(ErrorCode::LedgerRebuilding, error.to_string()),
        LedgerError::Damaged(_) => Problem::new(ErrorCode::LedgerDamaged, error.to_string()),
        LedgerError::Full(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}

/// Why a change of the cluster was not made.
pub fn of_admin_error(error: &AdminError) -> Problem {
    match error {
        AdminError::NotLeader { leader } => {
            Problem::new(ErrorCode::NoLeader, "leadership is changing").with("leader", leader.http.as_str())
        }
        AdminError::NoLeader => Problem::new(ErrorCode::NoLeader, error.to_string()),
        AdminError::Invalid(_) => Problem::new(ErrorCode::InvalidMembership, error.to_string()),
        AdminError::ModelVersion(_) => Problem::new(ErrorCode::ModelVersion, error.to_string()),
        AdminError::InProgress => Problem::new(ErrorCode::MembershipBusy, error.to_string()),
        AdminError::LedgerNeeded(_) => Problem::new(ErrorCode::LedgerRebuilding, error.to_string()),
        AdminError::OutcomeUnknown => Problem::new(ErrorCode::OutcomeUnknown, error.to_string()),
        AdminError::Stopped(_) => Problem::new(ErrorCode::Stopped, error.to_string()),
    }
}
