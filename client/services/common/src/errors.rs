//! Converts an SDK error into the error response (a problem document) that the order or sync service returns to its own client.

use axum::body::Bytes;
use holdfast_api::{ErrorCode, Problem};
use holdfast_http::response::malformed;
use holdfast_sdk::{Answer, Error};

/// Converts an SDK error from a request to the cluster into the error response for the service's own client.
pub fn of_cluster(error: Error) -> Problem {
    match error {
        Error::Refused(problem) => *problem,
        Error::Unavailable { problem: Some(problem), .. } => *problem,
        Error::Unavailable { detail, problem: None } => Problem::new(ErrorCode::NoLeader, detail),
        Error::OutcomeUnknown(detail) => Problem::new(ErrorCode::OutcomeUnknown, detail),
        Error::Invalid(detail) => malformed(detail),
        Error::Protocol(detail) => {
            Problem::new(ErrorCode::OutcomeUnknown, format!("invalid response from the cluster: {detail}"))
        }
    }
}

/// Returns the body of a relayed response.
///
/// # Errors
/// Returns the cluster's refusal if the status is not 2xx.
pub fn successful_body(answer: Answer) -> Result<Bytes, Error> {
    if (200..300).contains(&answer.status) {
        return Ok(answer.body);
    }
    Err(match serde_json::from_slice::<Problem>(&answer.body) {
        Ok(problem) => Error::Refused(Box::new(problem)),
        Err(error) => Error::Protocol(error.to_string()),
    })
}
