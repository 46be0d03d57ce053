//! Reads and decodes request bodies for route handlers, within a size limit, a timeout and a memory budget.

use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::HeaderMap;
use axum::http::header::CONTENT_TYPE;
use holdfast_api::{ErrorCode, Problem, json_error_code};
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::json::{decode, without_bom};
use crate::limits::BODIES_BYTES;
use crate::limits::memory_budget::{BodyError, MemoryBudget, MemoryPermit};
use crate::response::{JSON, malformed};

/// Reads a whole body. It counts against `budget` until the returned permit is dropped.
///
/// # Errors
/// If the body exceeds `max_bytes` or the budget, is truncated, or does not arrive within `limit`.
pub async fn read_body(
    budget: &MemoryBudget,
    body: Body,
    max_bytes: usize,
    limit: Duration,
) -> Result<(Bytes, MemoryPermit), Problem> {
    let late = |_| Problem::new(ErrorCode::RequestTimeout, "the request body did not arrive in time");
    let read = timeout(limit, budget.read(body, max_bytes)).await.map_err(late)?;
    read.map_err(|unread| match unread {
        BodyError::TooLong => Problem::new(
            ErrorCode::TooLarge,
            format!("the body exceeds this route's limit of {max_bytes} bytes"),
        ),
        BodyError::Truncated => malformed("the body ended too early"),
        BodyError::OverBudget => {
            let detail = format!("the {BODIES_BYTES}-byte budget for request bodies is in use; retry later");
            Problem::new(ErrorCode::Overloaded, detail)
        }
    })
}

/// Whether the content type is `wanted`, ignoring case and parameters.
#[must_use]
pub fn has_content_type(headers: &HeaderMap, wanted: &str) -> bool {
    let Some(value) = headers.get(CONTENT_TYPE) else { return false };
    // The exact match is the common case, and needs no parsing.
    value == wanted || is_media_type(value.to_str().unwrap_or_default(), wanted)
}

fn is_media_type(value: &str, wanted: &str) -> bool {
    value.split(';').next().is_some_and(|kind| kind.trim().eq_ignore_ascii_case(wanted))
}

/// Checks that the content type is JSON.
///
/// # Errors
/// If the content type is missing or different.
pub fn must_be_json(headers: &HeaderMap) -> Result<(), Problem> {
    if has_content_type(headers, JSON) || has_content_type(headers, "application/merge-patch+json") {
        Ok(())
    } else {
        Err(Problem::new(ErrorCode::UnsupportedMediaType, "the content type must be application/json"))
    }
}

/// Decodes a body that must be a JSON object. It may start with a byte order mark, and may write a whole number as `2.0`.
///
/// # Errors
/// If the content type is not JSON, or the body is not a valid `T`.
pub fn json_object<T: DeserializeOwned>(headers: &HeaderMap, body: &[u8]) -> Result<T, Problem> {
    json_object_with(headers, body, json_error_code::<T>)
}

/// Decodes a body that must be a JSON array, like [`json_object`].
///
/// # Errors
/// If the content type is not JSON, or the body is not an array of valid `T`s.
pub fn json_array<T: DeserializeOwned>(headers: &HeaderMap, body: &[u8]) -> Result<T, Problem> {
    json_starting_with(headers, body, (b'[', "the body must be a JSON array"), json_error_code::<T>)
}

/// Chooses the error code for a body that failed to decode.
pub type Classifier = fn(&[u8], &serde_json::Error) -> ErrorCode;

/// Decodes a JSON object like [`json_object`], but calls `classify` to choose the error code if decoding fails.
///
/// # Errors
/// When the body is not a valid `T`.
pub fn json_object_with<T: DeserializeOwned>(
    headers: &HeaderMap,
    body: &[u8],
    classify: Classifier,
) -> Result<T, Problem> {
    json_starting_with(headers, body, (b'{', "the body must be a JSON object"), classify)
}

fn json_starting_with<T: DeserializeOwned>(
    headers: &HeaderMap,
    body: &[u8],
    (bracket, otherwise): (u8, &'static str),
    classify: Classifier,
) -> Result<T, Problem> {
    must_be_json(headers)?;
    let body = without_bom(body);
    // Without this check, serde would accept an array as the struct's fields in order.
    if body.iter().find(|byte| !byte.is_ascii_whitespace()) != Some(&bracket) {
        return Err(malformed(match body {
            [0xFF, 0xFE, ..] | [0xFE, 0xFF, ..] => "the body is UTF-16: send it as UTF-8",
            _ => otherwise,
        }));
    }
    decode(body).map_err(|failure| {
        Problem::new(classify(&failure.json, &failure.error), format!("the body cannot be read: {failure}"))
    })
}
