//! Converts an SDK error into the error response (a problem document) that the order or sync service returns to its own client.

use holdfast_api::{ErrorCode, Problem};
use holdfast_http::response::malformed;
use holdfast_sdk::Error;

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
