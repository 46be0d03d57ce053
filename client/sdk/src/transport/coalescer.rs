//! Sends concurrent writes to a node in one `POST /calls`. Each write is embedded exactly as it would be sent alone. The coalescer
//! never retries, and does not interpret the responses.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use bytes::Bytes;
use holdfast_api::{CALLS_PATH, OCTET_STREAM, WireAnswer, WireCall, WireCalls, header};
use holdfast_model::codec;
use reqwest::header::{CONTENT_TYPE, HeaderMap, HeaderName};
use reqwest::{Method, StatusCode};
use tokio::time::Instant;

use crate::transport::attempt::{Call, Payload};
use crate::transport::coalescing_queue::{CoalescingQueue, Lane, Turn, one_each};
use crate::transport::exchange::{RawResponse, TransportError, send};
use crate::transport::fast_path::CommandQueue;
use crate::transport::pool::Transport;

/// The largest body of a write that may be coalesced with others, in bytes. A larger write is sent directly: it would delay the
/// others, and a node accepts an average of only 4 KiB per embedded request, including headers.
const MAX_BODY_BYTES: usize = 2 << 10;

/// The statuses of a server that does not take a coalesced request: a service or a proxy. A service responds with 403 to
/// a route that it lacks, unless the caller is an admin.
const UNSUPPORTED: [StatusCode; 4] = [
    StatusCode::FORBIDDEN,
    StatusCode::NOT_FOUND,
    StatusCode::METHOD_NOT_ALLOWED,
    StatusCode::PAYLOAD_TOO_LARGE,
];

type Response = Result<RawResponse, TransportError>;

/// A write with its deadline.
type Queued = (WireCall, Instant);

/// The queues of a client and its clones.
#[derive(Debug, Default)]
pub struct Coalescer {
    calls: Arc<CoalescingQueue<Queued, Response>>,
    pub commands: Arc<CommandQueue>,
    /// Whether a node has reported a rate limit. It counts each embedded write, but a binary batch only once.
    pub is_rate_limited: AtomicBool,
}

/// Returns the body of a write that may share a request. The response comes only when all its writes have finished, so each must wait
/// for nothing but its log entry. A count and a quoted key wait for a look-up, and a lot may wait for its block.
pub fn shareable_body<'a>(call: &'a Call<'_>) -> Option<&'a str> {
    let Payload::Json(body) = &call.payload else { return None };
    let path = call.path.split('?').next()?;
    let is_quick = ["/holds", "/orders", "/inventory/", "/blocks", "/transfers"]
        .iter()
        .any(|resource| path.starts_with(resource))
        && !path.ends_with("/count")
        && !call.key.is_some_and(|key| key.starts_with('"'));
    let is_eligible = is_quick && call.is_repeatable && !call.is_read() && body.len() <= MAX_BODY_BYTES;
    let body = is_eligible.then(|| str::from_utf8(body).ok())??;
    (!["\"lot", "\"expiresOn\"", "\"code\""].iter().any(|name| body.contains(name))).then_some(body)
}

impl Coalescer {
    /// Lets a write for `node` go at once, or queues it.
    pub fn enter(
        &self,
        transport: &Transport,
        node: &str,
        call: impl FnOnce() -> WireCall,
        deadline: Instant,
    ) -> Turn<'_, Queued, Response> {
        let sender = |(node, credential): &Lane| {
            let (queue, transport, node) =
                (self.calls.clone(), transport.for_queue(credential.clone()), node.clone());
            move |calls| send_calls(queue.clone(), transport.clone(), node.clone(), calls)
        };
        self.calls.enter((node.to_owned(), transport.credential()), || (call(), deadline), sender)
    }
}

async fn send_calls(
    queue: Arc<CoalescingQueue<Queued, Response>>,
    transport: Transport,
    node: String,
    calls: Vec<Queued>,
) -> Vec<Response> {
    let (calls, timeouts): (Vec<_>, Vec<_>) = calls.into_iter().map(with_time_left).unzip();
    let (count, timeout) = (calls.len(), timeouts.into_iter().max().unwrap_or_default());
    let body = Bytes::from(codec::encode(&WireCalls(calls)));
    let request = transport.request(Method::POST, &node, CALLS_PATH).header(CONTENT_TYPE, OCTET_STREAM);
    match send(request.body(body).timeout(timeout)).await {
        Ok(reply) if UNSUPPORTED.contains(&reply.status) => {
            // A node has refused only this credential.
            if !reply.headers.contains_key(header::APPLIED_SEQ) {
                queue.mark_unsupported(&node);
            }
            Vec::new()
        }
        Ok(reply) if reply.status == StatusCode::OK => match one_each(codec::decode(&reply.body), count) {
            Ok(answers) => answers.into_iter().map(|answer| Ok(to_response(answer))).collect(),
            Err(detail) => vec![Err(TransportError::Unknown(detail)); count],
        },
        // An error for the whole request is returned to every caller.
        whole => vec![whole; count],
    }
}

/// Deducts the time spent queued from a call's timeout, so that the node does not apply the call after its caller has retried.
fn with_time_left((mut call, deadline): Queued) -> (WireCall, Duration) {
    let left = deadline.saturating_duration_since(Instant::now());
    for (_, value) in call.headers.iter_mut().filter(|(name, _)| name == header::TIMEOUT_MS) {
        *value = header::timeout_ms(left).to_string();
    }
    (call, left)
}

fn to_response(answer: WireAnswer) -> RawResponse {
    let header =
        |(name, value): (String, String)| Some((name.parse::<HeaderName>().ok()?, value.parse().ok()?));
    RawResponse {
        status: StatusCode::from_u16(answer.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR),
        headers: answer.headers.into_iter().filter_map(header).collect::<HeaderMap>(),
        body: answer.body.into(),
    }
}
