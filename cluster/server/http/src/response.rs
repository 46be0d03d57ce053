//! Builds the responses of route handlers: a JSON body, raw bytes, or a problem document.

use axum::body::Body;
use axum::http::header::{CONNECTION, CONTENT_TYPE, RETRY_AFTER, WWW_AUTHENTICATE};
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use holdfast_api::{ErrorCode, PROBLEM_JSON, Problem};
use serde::Serialize;

/// The `Retry-After` header value of retryable error responses, in seconds. A leader election normally finishes within this time.
pub const RETRY_AFTER_SECONDS: u64 = 1;

/// The content type of JSON.
pub const JSON: &str = "application/json";

/// The initial capacity of a JSON response buffer, in bytes: enough for one stock row, or for a hold (reservation) with a few lines.
const USUAL_JSON_BYTES: usize = 512;

/// What a fallible route handler returns. `?` converts a [`Problem`] into its error.
pub type HandlerResult = Result<Response, ProblemResponse>;

/// A wrapper that implements axum's `IntoResponse` for a [`Problem`]. `holdfast-api` does not depend on axum, so `Problem` itself
/// cannot implement that trait.
pub struct ProblemResponse(Problem);

impl From<Problem> for ProblemResponse {
    fn from(problem: Problem) -> Self {
        Self(problem)
    }
}

impl IntoResponse for ProblemResponse {
    fn into_response(self) -> Response {
        problem(&self.0)
    }
}

/// Builds a response with a JSON body.
pub fn json<T: Serialize>(status: u16, body: &T) -> Response {
    let mut bytes = Vec::with_capacity(USUAL_JSON_BYTES);
    match serde_json::to_writer(&mut bytes, body) {
        Ok(()) => with_body(status, JSON, bytes),
        Err(error) => problem(&Problem::new(
            ErrorCode::LedgerDamaged,
            format!("cannot serialize the response: {error}"),
        )),
    }
}

/// Builds a response with the given content type and body.
pub fn with_body(status: u16, content_type: &'static str, body: Vec<u8>) -> Response {
    let mut response = Response::new(Body::from(body));
    *response.status_mut() = StatusCode::from_u16(status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    response
}

/// Builds the HTTP error response for a problem document. The response carries the [`ErrorCode`] as an extension, which the node
/// uses to count error responses by code.
pub fn problem(problem: &Problem) -> Response {
    let bytes = serde_json::to_vec(problem).unwrap_or_default();
    let mut response = with_body(problem.status, PROBLEM_JSON, bytes);
    response.extensions_mut().insert(problem.code);
    if problem.retryable {
        response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(RETRY_AFTER_SECONDS));
    }
    if problem.code == ErrorCode::Unauthenticated {
        response.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
    }
    if matches!(problem.code, ErrorCode::TooLarge | ErrorCode::RequestTimeout) {
        // The rest of the body is not read, so the connection cannot be reused.
        response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
    }
    response
}

/// Builds the `malformed` error (a problem document) for a request that cannot be parsed.
pub fn malformed(detail: impl Into<String>) -> Problem {
    Problem::new(ErrorCode::Malformed, detail)
}
