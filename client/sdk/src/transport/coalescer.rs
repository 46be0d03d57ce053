//! Sends concurrent writes to a node in one HTTP request, for a client made by `with_coalescing`. Each write is embedded exactly
//! as it would be sent alone. The coalescer never retries and does not interpret the writes.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use holdfast_api::{CALLS_PATH, OCTET_STREAM, WireAnswer, WireCall, WireCalls, header};
use holdfast_model::codec;
use reqwest::header::{CONTENT_TYPE, HeaderMap, HeaderName};
use reqwest::{Method, StatusCode};
use tokio::time::Instant;

use crate::transport::coalescing_queue::{CoalescingQueue, Lane, decoded_responses, distribute};
use crate::transport::exchange::{RawResponse, TransportError, send};
use crate::transport::pool::Transport;

/// The largest body of a write that may be coalesced with others, in bytes. A larger write is sent directly: it would delay the
/// others, and a node accepts an average of only 4 KiB per embedded request, including headers.
pub const MAX_BODY_BYTES: usize = 2 << 10;

/// The statuses of a server that does not take a coalesced request: a service or a proxy. A service responds with 403 to
/// a route that it lacks, unless the caller is an admin.
const UNSUPPORTED: [StatusCode; 4] = [
    StatusCode::FORBIDDEN,
    StatusCode::NOT_FOUND,
    StatusCode::METHOD_NOT_ALLOWED,
    StatusCode::PAYLOAD_TOO_LARGE,
];

/// Queues writes, each with its deadline, while the previous coalesced request is in flight.
#[derive(Debug, Default)]
pub struct RequestCoalescer(CoalescingQueue<(WireCall, Instant), Result<RawResponse, TransportError>>);

impl RequestCoalescer {
    /// Queues a write for `node` and waits for its response. Returns `None` if the node does not support coalesced requests, in
    /// which case the caller must send the write directly.
    pub async fn send(
        self: &Arc<Self>,
        transport: &Transport,
        node: &str,
        call: WireCall,
        timeout: Duration,
    ) -> Option<Result<RawResponse, TransportError>> {
        let lane = (node.to_owned(), transport.credential());
        let (answered, is_first) = self.0.queue(&lane, (call, Instant::now() + timeout));
        if is_first {
            let (coalescer, transport) = (self.clone(), transport.for_queue(lane.1.clone()));
            tokio::spawn(async move { coalescer.drain(&transport, &lane).await });
        }
        match tokio::time::timeout(timeout, answered).await {
            Ok(Ok(answer)) => Some(answer),
            Ok(Err(_)) => None,
            Err(_) => Some(Err(TransportError::Unknown("the request timed out".to_owned()))),
        }
    }

    /// Sends the writes queued for `lane` (one node and credential) in coalesced requests, until that queue is empty.
    async fn drain(&self, transport: &Transport, lane: &Lane) {
        while let Some((waiting, mut callers)) = self.0.next(lane).await {
            let (calls, timeouts): (Vec<_>, Vec<_>) = waiting.into_iter().map(with_time_left).unzip();
            let timeout = timeouts.into_iter().max().unwrap_or_default();
            let body = Bytes::from(codec::encode(&WireCalls(calls)));
            let request = transport
                .request(Method::POST, &lane.0, CALLS_PATH)
                .header(CONTENT_TYPE, OCTET_STREAM)
                .body(body);
            let abandoned = async {
                for caller in &mut callers {
                    caller.closed().await;
                }
            };
            let response = tokio::select! {
                response = send(request.timeout(timeout)) => response,
                // Closing the connection keeps the node from applying writes that their callers have retried elsewhere.
                () = abandoned => continue,
            };
            match response {
                // Dropping the senders makes each caller send its write directly.
                Ok(reply) if UNSUPPORTED.contains(&reply.status) => drop(callers),
                Ok(reply) if reply.status == StatusCode::OK => {
                    let (answers, missing) = decoded_responses::<WireAnswer>(codec::decode(&reply.body));
                    distribute(callers, answers.into_iter().map(|answer| Ok(to_response(answer))), || {
                        Err(TransportError::Unknown(missing.clone()))
                    });
                }
                // An error for the whole request is returned to every caller.
                whole => distribute(callers, [], || whole.clone()),
            }
        }
    }
}

/// Deducts the time spent queued from a call's timeout, so that the node does not apply the call after its caller has retried.
fn with_time_left((mut call, deadline): (WireCall, Instant)) -> (WireCall, Duration) {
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
