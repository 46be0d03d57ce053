//! Forwards requests to the cluster and relays its responses. The route handlers call it after filling in defaults.

use std::sync::atomic::Ordering;
use std::time::{Duration, SystemTime};

use axum::body::Bytes;
use axum::extract::Request;
use axum::http::header::{AUTHORIZATION, RETRY_AFTER, WWW_AUTHENTICATE};
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, Method};
use axum::response::Response;
use holdfast_api::{PROBLEM_JSON, Problem, header};
use holdfast_http::body::{json_object, read_body};
use holdfast_http::response::{RETRY_AFTER_SECONDS, malformed, with_body};
use holdfast_http::{Delayed, MemoryPermit};
use holdfast_sdk::model::OrderId;
use holdfast_sdk::{Answer, Error, RateLimit, Relay};
use holdfast_service::of_cluster;
use holdfast_trace::{Span, SpanKind};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::app::App;

/// The maximum size of a request body, in bytes.
const MAX_BODY_BYTES: usize = 8 << 20;

/// A request whose body has been read into memory.
pub struct BufferedRequest {
    headers: HeaderMap,
    extensions: Extensions,
    body: Bytes,
    /// The permit that counts the body against the memory budget until this request is dropped.
    _held: MemoryPermit,
}

impl BufferedRequest {
    /// Reads the body of `request` into memory.
    ///
    /// # Errors
    /// If the body is too large, is truncated, or does not arrive within the request timeout.
    pub async fn read(app: &App, request: Request) -> Result<Self, Problem> {
        let (parts, body) = request.into_parts();
        let (body, held) = read_body(&app.bodies, body, MAX_BODY_BYTES, app.config.request_timeout).await?;
        Ok(Self { headers: parts.headers, extensions: parts.extensions, body, _held: held })
    }

    /// Parses the body as JSON. An empty body is treated as `{}`.
    ///
    /// # Errors
    /// If the content type is not JSON, or the body is not a valid `T`.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, Problem> {
        if self.body.is_empty() {
            return serde_json::from_slice(b"{}")
                .map_err(|error| malformed(format!("the body is missing: {error}")));
        }
        json_object(&self.headers, &self.body)
    }

    /// Whether the request has an idempotency key. If so, the service must not generate ids: a retry would get different ones
    /// and count as a different request under the same key.
    pub fn has_key(&self) -> bool {
        self.headers.contains_key(header::IDEMPOTENCY_KEY)
    }

    /// Generates an idempotency key if the caller sent none, so that all attempts towards the cluster take effect once.
    pub fn ensure_key(&mut self) {
        self.headers.entry(header::IDEMPOTENCY_KEY).or_insert_with(|| {
            HeaderValue::try_from(Uuid::now_v7().to_string()).expect("a UUID is a valid header value")
        });
    }

    /// Forwards a read whose query is the body of a `POST`. The cluster validates the query string.
    ///
    /// # Errors
    /// If no node of the cluster responds.
    pub async fn forward_query<B: Serialize>(
        &self,
        app: &App,
        path: &str,
        query: Option<&str>,
        body: &B,
    ) -> Result<Response, Problem> {
        let relay = Relay::change(Method::POST, with_query(path, query), body, app.config.request_timeout);
        relay_read(app, &self.headers, &relay.map_err(of_cluster)?).await
    }

    /// Forwards a write to the cluster with the request's idempotency key. `order` is the order that the write affects, if its ID
    /// is known before the response arrives.
    ///
    /// # Errors
    /// If a header is invalid, no node accepted the request, or its outcome is unknown.
    pub async fn forward_write<B: Serialize>(
        &self,
        app: &App,
        method: Method,
        path: String,
        body: &B,
        order: Option<OrderId>,
    ) -> Result<Response, Problem> {
        let (start, is_traced) = (SystemTime::now(), app.tracer.is_on());
        let name = if is_traced { name_of(&method, &path, order) } else { String::new() };
        let bad_key = || malformed("Idempotency-Key must have 1 to 255 printable ASCII characters");
        // Forward the caller's credentials, so that the caller never gains this service's own permissions.
        let client = app.client.on_behalf(self.headers.get(AUTHORIZATION));
        let client = match self.headers.get(header::IDEMPOTENCY_KEY) {
            None => client,
            Some(key) => {
                let key = key.to_str().map_err(|_| bad_key())?;
                client.with_key(key).map_err(|_| bad_key())?
            }
        };
        let mut span = order.map_or_default(|order| self.span(app, order, name.clone()));
        let client = client.within(span.traceparent());
        let time = Delayed::remaining(&self.extensions, self.time(app)?)?;
        let relay = Relay::change(method, path, body, time).map_err(of_cluster)?;
        let answer = client.relay(&relay).await.map_err(|error| {
            span.fail(&error.to_string());
            of_cluster(error)
        })?;
        if is_traced
            && order.is_none()
            && let Some(order) = order_of(&answer)
        {
            span = self.span(app, order, name).since(start);
        }
        span.answered(answer.status);
        Ok(response(answer))
    }

    /// Starts a span in the order's trace. Placing the order starts the trace.
    fn span(&self, app: &App, order: OrderId, name: String) -> Span {
        let order = order.uuid();
        let span = match name == PLACED {
            true => app.tracer.begin(order, SpanKind::Server, name),
            false => app.tracer.about(order, SpanKind::Server, name),
        };
        span.caused_by(&self.headers)
    }

    /// Returns the configured request timeout, or the client's timeout if that is shorter.
    fn time(&self, app: &App) -> Result<Duration, Problem> {
        let Some(value) = self.headers.get(header::TIMEOUT_MS) else {
            return Ok(app.config.request_timeout);
        };
        let millis =
            value.to_str().ok().and_then(|text| text.parse().ok()).filter(|&millis: &u64| millis > 0);
        let millis =
            millis.ok_or_else(|| malformed("Holdfast-Timeout-Ms must be whole milliseconds from 1"))?;
        Ok(app.config.request_timeout.min(Duration::from_millis(millis)))
    }
}

/// The span name of a request that places an order.
const PLACED: &str = "POST /orders";

/// Builds a request's span name from its method and path, with the order ID replaced by a placeholder.
fn name_of(method: &Method, path: &str, order: Option<OrderId>) -> String {
    let path = order.map_or_else(|| path.to_owned(), |order| path.replace(&order.to_string(), "{orderId}"));
    format!("{method} {path}")
}

/// Extracts the order id from a response body.
fn order_of(answer: &Answer) -> Option<OrderId> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct OrderRef {
        order_id: OrderId,
    }
    serde_json::from_slice::<OrderRef>(&answer.body).ok().map(|told| told.order_id)
}

/// Forwards a read. The cluster validates the query string.
///
/// # Errors
/// If no node of the cluster responds.
pub async fn forward_read(
    app: &App,
    headers: &HeaderMap,
    path: String,
    query: Option<&str>,
) -> Result<Response, Problem> {
    relay_read(app, headers, &Relay::get(with_query(&path, query), app.config.request_timeout)).await
}

/// Forwards a read, and lets `redact` remove from a successful response what this service's callers must not see.
///
/// # Errors
/// If no node of the cluster responds, or the response is no `T`.
pub async fn forward_redacted<T: Serialize + DeserializeOwned>(
    app: &App,
    headers: &HeaderMap,
    path: String,
    query: Option<&str>,
    redact: fn(&mut T),
) -> Result<Response, Problem> {
    let mut answer =
        send_read(app, headers, &Relay::get(with_query(&path, query), app.config.request_timeout)).await?;
    if answer.status < 400 {
        let invalid = |error: serde_json::Error| of_cluster(Error::Protocol(error.to_string()));
        let mut body: T = serde_json::from_slice(&answer.body).map_err(invalid)?;
        redact(&mut body);
        answer.body = serde_json::to_vec(&body).map_err(invalid)?.into();
    }
    Ok(response(answer))
}

async fn relay_read(app: &App, headers: &HeaderMap, relay: &Relay) -> Result<Response, Problem> {
    send_read(app, headers, relay).await.map(response)
}

async fn send_read(app: &App, headers: &HeaderMap, relay: &Relay) -> Result<Answer, Problem> {
    app.client.on_behalf(headers.get(AUTHORIZATION)).relay(relay).await.map_err(of_cluster)
}

/// `path` with the caller's query string, which the cluster validates.
pub fn with_query(path: &str, query: Option<&str>) -> String {
    query.map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"))
}

/// Converts the cluster's response into this service's response. The header with the leader's address is omitted, because that is
/// the address of a node and not of this service.
fn response(answer: Answer) -> Response {
    let content_type = if answer.status < 400 { "application/json" } else { PROBLEM_JSON };
    let mut response = with_body(answer.status, content_type, answer.body.into());
    let headers = response.headers_mut();
    match answer.status {
        401 => drop(headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"))),
        429 => drop(headers.insert(RETRY_AFTER, HeaderValue::from(RETRY_AFTER_SECONDS))),
        _ => {}
    }
    if answer.is_replayed {
        headers
            .insert(HeaderName::from_static(header::IDEMPOTENCY_REPLAYED), HeaderValue::from_static("true"));
    }
    if let Some(seq) = answer.applied_seq {
        headers.insert(HeaderName::from_static(header::APPLIED_SEQ), HeaderValue::from(seq));
    }
    if let Some(RateLimit { policy, left }) = answer.rate_limit {
        headers.insert(HeaderName::from_static(header::RATE_LIMIT_POLICY), policy);
        headers.insert(HeaderName::from_static(header::RATE_LIMIT), left);
    }
    response
}

/// Returns the number of in-flight requests.
pub fn in_flight_requests(app: &App) -> u64 {
    app.config.max_requests.saturating_sub(app.permits.available_permits()) as u64
}

/// Returns the number of refunds whose last attempt failed.
pub fn refunds_failing(app: &App) -> u64 {
    app.refunds_failing.load(Ordering::Relaxed)
}
