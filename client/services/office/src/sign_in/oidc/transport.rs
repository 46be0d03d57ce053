//! Sends a request to the identity provider, and reads its JSON response.

use std::error::Error;

use axum::body::Bytes;
use holdfast_sdk::api::{ErrorCode, Problem};
use reqwest::header::ACCEPT;
use reqwest::{RequestBuilder, StatusCode};
use serde::de::DeserializeOwned;

pub const JSON: &str = "application/json";

/// The member of a problem by which the page words a failed sign-in.
pub const CAUSE: &str = "signInCause";

pub struct Response {
    pub status: StatusCode,
    pub body: Bytes,
}

impl Response {
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, Problem> {
        serde_path_to_error::deserialize(&mut serde_json::Deserializer::from_slice(&self.body))
            .map_err(|error| unavailable(&format!("Failed to parse server response: {error}")))
    }
}

pub async fn send(request: RequestBuilder) -> Result<Response, Problem> {
    let failed = |error: reqwest::Error| unavailable(&format!("Request failed: {}", with_causes(&error)));
    let response = request.header(ACCEPT, JSON).send().await.map_err(failed)?;
    Ok(Response { status: response.status(), body: response.bytes().await.map_err(failed)? })
}

/// Logs an outage or a defect of the provider. Unlike a refusal, the returned error does not end the session.
pub fn unavailable(reason: &str) -> Problem {
    let detail = format!("the identity provider cannot be used: {reason}");
    tracing::warn!("{detail}");
    Problem::new(ErrorCode::Overloaded, detail).with(CAUSE, "PROVIDER_UNAVAILABLE")
}

pub fn with_causes(error: &dyn Error) -> String {
    Vec::from_iter(std::iter::successors(Some(error), |&error| error.source()).map(ToString::to_string))
        .join(": ")
}
