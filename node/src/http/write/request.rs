//! A write request whose body has been read into memory, with its deadline and routing headers.

use std::time::Duration;

use axum::body::Bytes;
use axum::extract::{FromRequest, RawPathParams, Request};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::writes::{BodyRule, PathIds, Write};
use holdfast_api::{OCTET_STREAM, Problem, header, json_error_code};
use holdfast_http::body::{Classifier, has_content_type, json_array, json_object_with, read_body};
use holdfast_http::response::{malformed, problem};
use holdfast_http::{Delayed, MemoryPermit};
use holdfast_model::Description;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use super::idempotency::{Submission, keyed};
use crate::http::App;
use crate::http::read_path::parse_query;

/// Header names, built at compile time so that they are not parsed for each request.
const REDIRECT: HeaderName = HeaderName::from_static(header::REDIRECT);

const STAFF: HeaderName = HeaderName::from_static(header::STAFF);

const TIMEOUT_MS: HeaderName = HeaderName::from_static(header::TIMEOUT_MS);

/// The maximum body size of a request that carries a single command, in bytes.
pub const MAX_BODY_BYTES: usize = 8 << 20;

/// A request whose body has been read into memory.
pub struct BufferedRequest {
    /// The method, URI, headers and extensions.
    pub parts: Parts,
    /// The complete request body.
    pub body: Bytes,
    /// The times at which the headers and the body, respectively, finished arriving.
    read_at: (Instant, Instant),
    /// The permit that counts the body against the memory budget until this request is dropped.
    _held: MemoryPermit,
}

impl BufferedRequest {
    /// Reads the body of `request` into memory.
    ///
    /// # Errors
    /// If the body exceeds `max_bytes` or the memory budget, is truncated, or does not arrive within the request timeout.
    pub async fn read(app: &App, request: Request, max_bytes: usize) -> Result<Self, Problem> {
        let (parts, body) = request.into_parts();
        let head_read_at = Instant::now();
        let budget = app.bodies().for_body(&parts, &body);
        let (body, held) = read_body(budget, body, max_bytes, app.request_timeout()).await?;
        Ok(Self { parts, body, read_at: (head_read_at, Instant::now()), _held: held })
    }

    /// Reads a body of up to [`MAX_BODY_BYTES`], for a route whose query may have only the `known` parameters.
    ///
    /// # Errors
    /// As for [`Self::read`], or if the query has another parameter. It may be a condition that belongs in the body.
    pub async fn read_with_query(app: &App, request: Request, known: &[&str]) -> Result<Self, Problem> {
        let request = Self::read(app, request, MAX_BODY_BYTES).await?;
        if request.parts.uri.query().is_some() {
            parse_query(&request.parts.uri, known)?;
        }
        Ok(request)
    }

    /// Decodes the body as JSON. An empty body is treated as `{}`.
    ///
    /// # Errors
    /// If the content type is not JSON, or the body is not a valid `T`.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, Problem> {
        self.json_with(json_error_code::<T>)
    }

    /// Decodes the body as JSON like [`Self::json`], but uses `classify` to choose the error code if decoding fails.
    pub fn json_with<T: DeserializeOwned>(&self, classify: Classifier) -> Result<T, Problem> {
        if self.body.is_empty() {
            return serde_json::from_slice(b"{}")
                .map_err(|error| malformed(format!("the body is missing: {error}")));
        }
        json_object_with(&self.parts.headers, &self.body, classify)
    }

    /// Decodes the body that `write` declares, and returns it with the path's ids.
    ///
    /// # Errors
    /// If the ids or the body are invalid.
    pub fn decode<I, B: DeserializeOwned, R>(
        &self,
        write: &Write<I, B, R>,
        ids: Result<I, Problem>,
    ) -> Result<(I, B), Problem> {
        match write.route.body {
            BodyRule::Replacement if self.body.trim_ascii().is_empty() => {
                ids.and(Err(malformed("the body is missing; send {} to clear every field")))
            }
            BodyRule::Required | BodyRule::Replacement | BodyRule::Optional | BodyRule::Absent => {
                Ok((ids?, self.json()?))
            }
            BodyRule::OptionalCheckedFirst | BodyRule::AbsentCheckedFirst => {
                let body = self.json()?;
                Ok((ids?, body))
            }
            BodyRule::Array => Ok((ids?, json_array(&self.parts.headers, &self.body)?)),
        }
    }

    /// Builds the command of `write`, with the request's `ifVersion` and idempotency key.
    ///
    /// # Errors
    /// If the body has no command, or the query or the key is invalid.
    pub fn submission<I, B, R>(
        &self,
        write: &Write<I, B, R>,
        ids: I,
        body: B,
    ) -> Result<Submission, Problem> {
        let mut command = (write.command)(body, ids).map_err(malformed)?;
        if write.route.versioned.is_some() {
            command =
                command.if_record_version(parse_query(&self.parts.uri, &["ifVersion"])?.number("ifVersion")?);
        }
        keyed(command, write.route.label, &self.parts)
    }

    /// Computes the deadline for proposing or forwarding the request, from the node's request timeout or the client's, whichever
    /// ends first. Time that the request may have waited unread in a socket counts against both.
    ///
    /// # Errors
    /// When `Holdfast-Timeout-Ms` is malformed, or the deadline may have passed before the request was read.
    pub fn deadline(&self, app: &App) -> Result<Instant, Problem> {
        let (head_read_at, body_read_at) = self.read_at;
        let mut timeout = body_read_at - head_read_at + app.request_timeout();
        if let Some(value) = self.parts.headers.get(TIMEOUT_MS) {
            let millis =
                value.to_str().ok().and_then(|text| text.parse().ok()).filter(|&millis: &u64| millis > 0);
            let millis =
                millis.ok_or_else(|| malformed("Holdfast-Timeout-Ms must be whole milliseconds from 1"))?;
            timeout = timeout.min(Duration::from_millis(millis));
        }
        Ok(head_read_at + Delayed::remaining(&self.parts.extensions, timeout)?)
    }

    /// The name of the person who makes the write, if the request gives one.
    ///
    /// # Errors
    /// If `Holdfast-Staff` is invalid.
    pub(super) fn staff(&self) -> Result<Option<Description>, Problem> {
        let Some(value) = self.parts.headers.get(STAFF) else { return Ok(None) };
        header::staff_name(value.as_bytes()).map(Some).ok_or_else(|| {
            malformed(
                "Holdfast-Staff must be 1 to 256 bytes of UTF-8 without control characters, percent-encoded",
            )
        })
    }

    /// Whether the client prefers a redirect to the leader over having the request forwarded.
    ///
    /// # Errors
    /// If `Holdfast-Redirect` is neither 0 nor 1.
    pub(super) fn wants_redirect(&self) -> Result<bool, Problem> {
        match self.parts.headers.get(REDIRECT).map(HeaderValue::as_bytes) {
            None | Some(b"0") => Ok(false),
            Some(b"1") => Ok(true),
            Some(_) => Err(malformed("Holdfast-Redirect must be 0 or 1")),
        }
    }

    /// Validates the timeout and redirect headers. Only a handler that does not execute the request needs to call this.
    ///
    /// # Errors
    /// If either header is malformed, or the deadline may already have passed.
    pub fn validate_routing_headers(&self, app: &App) -> Result<(), Problem> {
        self.deadline(app).and_then(|_| self.wants_redirect()).map(drop)
    }
}

/// As a handler's last argument, it reads the request of a route without query parameters.
impl FromRequest<App> for BufferedRequest {
    type Rejection = Response;

    async fn from_request(request: Request, app: &App) -> Result<Self, Response> {
        Self::read_with_query(app, request, &[]).await.map_err(|refused| problem(&refused))
    }
}

/// Parses the ids in a write route's path.
///
/// # Errors
/// If one is invalid.
pub fn path_ids<I: PathIds>(path: &RawPathParams) -> Result<I, Problem> {
    I::parse(&mut path.iter().map(|(_, value)| value)).map_err(malformed)
}

/// Whether the `Content-Type` header says that the body is in the compact binary encoding instead of JSON.
pub fn is_octets(headers: &HeaderMap) -> bool {
    has_content_type(headers, OCTET_STREAM)
}
