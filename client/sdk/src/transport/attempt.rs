//! Sends one request to one node and classifies the response. The retry loop is in `client`.

use std::time::Duration;

use bytes::Bytes;
use holdfast_api::routes::AvailabilityRoute;
use holdfast_api::{ErrorCode, OCTET_STREAM, Problem, WireCall, header};
use reqwest::header::{CONTENT_TYPE, HeaderMap, HeaderValue, LOCATION, RETRY_AFTER};
use reqwest::{Method, StatusCode};
use tokio::time::Instant;

use crate::transport::coalescer::{Coalescer, shareable_body};
use crate::transport::coalescing_queue::Turn;
use crate::transport::exchange::{RawResponse, TransportError, send};
use crate::transport::nodes::Target;
use crate::transport::pool::Transport;

/// The cap on a node's `Retry-After`, so that a response cannot put a client to sleep for hours.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(5);

/// The only read that is sent with `POST`.
pub const AVAILABILITY_PATH: &str = AvailabilityRoute::Read.access().path;

/// A request body.
#[derive(Debug, Clone)]
pub enum Payload {
    None,
    Json(Bytes),
    Octets(Bytes),
}

/// A request to a node. Every retry sends it unchanged, because its ID or idempotency key is generated only once.
#[derive(Debug)]
pub struct Call<'a> {
    pub method: Method,
    pub path: &'a str,
    pub key: Option<&'a str>,
    pub payload: Payload,
    /// Whether the request is idempotent: sending it twice has the same effect and response as sending it once.
    pub is_repeatable: bool,
}

impl<'a> Call<'a> {
    /// A `GET` request.
    pub fn get(path: &'a str) -> Self {
        Self { method: Method::GET, path, key: None, payload: Payload::None, is_repeatable: true }
    }

    /// Whether the request changes nothing. Any node may serve it, and its outcome is never unknown.
    pub fn is_read(&self) -> bool {
        self.method.is_safe() || self.path.split('?').next() == Some(AVAILABILITY_PATH)
    }
}

/// A node's response, with its body unparsed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// The HTTP status.
    pub status: u16,
    /// The JSON body. It is a problem document unless the status is 2xx.
    pub body: Bytes,
    /// Whether the request was a duplicate: the node returned the stored response to the original request and changed nothing.
    pub is_replayed: bool,
    /// The ledger sequence number of the last stock movement that the responding node had applied.
    pub applied_seq: Option<u64>,
    /// The caller's remaining quota, if it is rate limited.
    pub rate_limit: Option<RateLimit>,
}

/// The rate limit headers of a response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RateLimit {
    /// The `RateLimit-Policy` header, which states the limit.
    pub policy: HeaderValue,
    /// The `RateLimit` header, which states the remaining quota.
    pub left: HeaderValue,
}

/// The result of one attempt.
#[derive(Debug)]
pub enum Attempt {
    /// The request succeeded.
    Done { answer: Answer, leader: Option<String> },
    /// The request was refused, and a retry would not help.
    Refused { problem: Box<Problem>, answer: Answer },
    /// The request was not applied, and must be sent to the leader at this address.
    Redirect(String),
    /// The request was not applied and may be retried. `wait` is the delay that the node requested before a retry, if any.
    NotAccepted { detail: String, problem: Option<Box<Problem>>, wait: Option<Duration> },
    /// The request was not sent, because the client's TLS settings do not suit the node.
    TlsMismatch(String),
    /// The request was sent and may or may not have been applied.
    Unknown(String),
    /// The response violates the API contract, or the request could not be built.
    InvalidResponse(String),
}

/// Sends a request to one node and classifies the response, which must arrive within `timeout`. If the node refuses the key and
/// the key file has a new one, sends it once more.
pub async fn attempt(
    transport: &Transport,
    coalescer: Option<&Coalescer>,
    target: &Target,
    call: &Call<'_>,
    timeout: Duration,
) -> Attempt {
    let node = &target.address;
    let started = Instant::now();
    let mut has_new_key = Some(transport.watch_key());
    let mut left = timeout;
    let sent = loop {
        let sent = match coalescer.and_then(|it| Some((it, shareable_body(call)?))) {
            Some(shared) => send_coalesced(transport, shared, target, call, left).await,
            None => send_direct(transport, target, call, left).await,
        };
        let is_refused = sent.as_ref().is_ok_and(|reply| reply.status == StatusCode::UNAUTHORIZED);
        if !(is_refused && has_new_key.take().is_some_and(|check| check())) {
            break sent;
        }
        left = timeout.saturating_sub(started.elapsed());
    };
    match sent {
        Ok(reply) => classify_response(node, reply, transport),
        Err(TransportError::NotSent(detail)) => {
            Attempt::NotAccepted { detail: format!("{node}: {detail}"), problem: None, wait: None }
        }
        Err(TransportError::TlsMismatch(detail)) => Attempt::TlsMismatch(format!("{node}: {detail}")),
        Err(TransportError::InvalidRequest(detail)) => Attempt::InvalidResponse(format!("{node}: {detail}")),
        Err(TransportError::Unknown(detail)) => Attempt::Unknown(format!("{node}: {detail}")),
    }
}

/// The redirect, timeout and idempotency key headers of a request.
fn control_headers(target: &Target, call: &Call<'_>, timeout: Duration) -> Vec<(&'static str, String)> {
    let mut headers = Vec::with_capacity(4);
    if !call.is_read() {
        headers.push((header::REDIRECT, if target.forwards { "0" } else { "1" }.to_owned()));
        headers.push((header::TIMEOUT_MS, header::timeout_ms(timeout).to_string()));
    }
    if let Some(key) = call.key {
        headers.push((header::IDEMPOTENCY_KEY, key.to_owned()));
    }
    headers
}

/// Sends a write with this JSON `body` in one request with the concurrent ones, or directly if there are none.
async fn send_coalesced(
    transport: &Transport,
    (coalescer, body): (&Coalescer, &str),
    target: &Target,
    call: &Call<'_>,
    timeout: Duration,
) -> Result<RawResponse, TransportError> {
    let deadline = Instant::now() + timeout;
    let embedded = || {
        let span = transport.traceparent().and_then(|span| span.to_str().ok());
        let headers = control_headers(target, call, timeout)
            .into_iter()
            .chain(span.map(|span| (header::TRACEPARENT, span.to_owned())))
            .map(|(name, value)| (name.to_owned(), value));
        let (method, path) = (call.method.to_string(), call.path.to_owned());
        WireCall { method, path, headers: headers.collect(), body: body.to_owned() }
    };
    let _busy = match coalescer.enter(transport, &target.address, embedded, deadline) {
        Turn::Single(busy) => busy,
        Turn::Queued(response) => match tokio::time::timeout_at(deadline, response).await {
            Ok(Ok(response)) => return response,
            Ok(Err(_)) => None,
            Err(_) => return Err(TransportError::Unknown("the request timed out".to_owned())),
        },
    };
    send_direct(transport, target, call, deadline.saturating_duration_since(Instant::now())).await
}

async fn send_direct(
    transport: &Transport,
    target: &Target,
    call: &Call<'_>,
    timeout: Duration,
) -> Result<RawResponse, TransportError> {
    let mut request = transport.request(call.method.clone(), &target.address, call.path).timeout(timeout);
    for (name, value) in control_headers(target, call, timeout) {
        request = request.header(name, value);
    }
    send(match &call.payload {
        Payload::None => request,
        Payload::Json(body) => request.header(CONTENT_TYPE, "application/json").body(body.clone()),
        Payload::Octets(body) => request.header(CONTENT_TYPE, OCTET_STREAM).body(body.clone()),
    })
    .await
}

fn classify_response(node: &str, reply: RawResponse, transport: &Transport) -> Attempt {
    let RawResponse { status, headers, body } = reply;
    if status.as_u16() == 307 {
        return redirect(node, &headers, transport);
    }
    let leader = text(&headers, header::LEADER).and_then(|leader| transport.accept_hint(leader));
    let is_replayed = text(&headers, header::IDEMPOTENCY_REPLAYED) == Some("true");
    let applied_seq = text(&headers, header::APPLIED_SEQ).and_then(|seq| seq.parse().ok());
    let wait = text(&headers, RETRY_AFTER.as_str()).and_then(|seconds| seconds.parse().ok());
    let rate_limit = rate_limit(&headers);
    let answer = Answer { status: status.as_u16(), body, is_replayed, applied_seq, rate_limit };
    if status.is_success() {
        return Attempt::Done { answer, leader };
    }
    match serde_json::from_slice::<Problem>(&answer.body) {
        // A proxy passes a rate limit error on to its caller. The caller must back off; the proxy must not wait on its behalf.
        Ok(problem) if transport.is_on_behalf() && problem.code == ErrorCode::RateLimited => {
            Attempt::Refused { problem: Box::new(problem), answer }
        }
        Ok(problem) => classify_problem(node, problem, answer, wait.map(Duration::from_secs)),
        // This may come from a proxy or from a failing node, either of which may already have forwarded the request.
        Err(_) if status.is_server_error() => {
            Attempt::Unknown(format!("{node}: status {status} without problem details"))
        }
        Err(_) => Attempt::InvalidResponse(format!("{node}: status {status} without problem details")),
    }
}

fn rate_limit(headers: &HeaderMap) -> Option<RateLimit> {
    let (policy, left) = (headers.get(header::RATE_LIMIT_POLICY)?, headers.get(header::RATE_LIMIT)?);
    Some(RateLimit { policy: policy.clone(), left: left.clone() })
}

fn redirect(node: &str, headers: &HeaderMap, transport: &Transport) -> Attempt {
    let target = text(headers, LOCATION.as_str()).and_then(|url| {
        let (scheme, rest) = url.split_once("://")?;
        transport.accept_hint(&format!("{scheme}://{}", rest.split('/').next()?))
    });
    match target {
        Some(leader) => Attempt::Redirect(leader),
        None => Attempt::InvalidResponse(format!("{node}: the redirect has no valid Location header")),
    }
}

fn classify_problem(node: &str, problem: Problem, answer: Answer, asked_wait: Option<Duration>) -> Attempt {
    let detail = format!("{node}: {}", problem.detail);
    if problem.code.may_have_effect() {
        Attempt::Unknown(detail)
    } else if problem.code.retryable() {
        // Only an overloaded node's `Retry-After` is honoured. If a node has no leader or is shutting down, another node may
        // accept the request at once.
        let is_full = matches!(
            problem.code,
            ErrorCode::Overloaded
                | ErrorCode::KeyTableFull
                | ErrorCode::EventTableFull
                | ErrorCode::RateLimited
        );
        let wait = asked_wait.filter(|_| is_full).map(|wait| wait.min(MAX_RETRY_AFTER));
        Attempt::NotAccepted { detail, problem: Some(Box::new(problem)), wait }
    } else {
        Attempt::Refused { problem: Box::new(problem), answer }
    }
}

fn text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name).and_then(|value| value.to_str().ok())
}
