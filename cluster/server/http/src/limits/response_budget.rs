//! Charges large responses to a memory budget until they are sent, because a client that does not read keeps its response
//! in memory. The listener applies it to every response.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum::body::{Body, Bytes, HttpBody};
use axum::http::header::{CONTENT_TYPE, RETRY_AFTER};
use axum::http::{HeaderValue, StatusCode};
use axum::response::Response;
use holdfast_api::{ErrorCode, PROBLEM_JSON, Problem};
use hyper::body::{Frame, SizeHint};

use crate::limits::SMALL_RESPONSE_BYTES;
use crate::limits::memory_budget::{MemoryBudget, MemoryPermit};

/// Charges a large response of known length to `budget` until it is sent, or replaces it with a 503 if it does not fit. Streams
/// are produced as they are read and are not charged. `is_read_only` says that the request changed nothing.
pub fn charge_response(budget: &MemoryBudget, is_read_only: bool, response: Response) -> Response {
    let Some(bytes) = response.body().size_hint().exact().filter(|bytes| *bytes > SMALL_RESPONSE_BYTES)
    else {
        return response;
    };
    match usize::try_from(bytes).ok().and_then(|bytes| budget.take(bytes)) {
        Some(held) => response.map(|body| Body::new(ChargedBody { body, held: Arc::new(held) })),
        None => {
            let mut refusal = over_budget(is_read_only);
            crate::cors::copy_headers(response.headers(), refusal.headers_mut());
            refusal
        }
    }
}

/// A response body that counts against the memory budget until its bytes are written to the socket, not just until they are polled.
struct ChargedBody {
    body: Body,
    held: Arc<MemoryPermit>,
}

impl HttpBody for ChargedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let held = self.held.clone();
        let keep = |bytes| Bytes::from_owner(ChargedChunk { bytes, _held: held });
        let polled = Pin::new(&mut self.body).poll_frame(cx);
        polled.map(|frame| frame.map(|frame| frame.map(|frame| frame.map_data(keep))))
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

/// A chunk of a response body. It keeps the body's share of the memory budget reserved until the chunk is dropped.
struct ChargedChunk {
    bytes: Bytes,
    _held: Arc<MemoryPermit>,
}

impl AsRef<[u8]> for ChargedChunk {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

/// Builds the error that replaces a response too large for the remaining memory budget. Its code is `overloaded` for a read-only
/// request, and `outcome_unknown` for a write, which may already have been applied.
fn over_budget(is_read_only: bool) -> Response {
    let code = if is_read_only { ErrorCode::Overloaded } else { ErrorCode::OutcomeUnknown };
    let problem = Problem::new(code, "too many large responses are being sent");
    let mut response = Response::new(Body::from(serde_json::to_vec(&problem).unwrap_or_default()));
    *response.status_mut() = StatusCode::from_u16(problem.status).unwrap_or(StatusCode::SERVICE_UNAVAILABLE);
    response.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(PROBLEM_JSON));
    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from_static("1"));
    response
}

#[cfg(test)]
mod tests {
    use http_body_util::BodyExt;

    use super::*;

    #[tokio::test]
    async fn large_responses_share_the_memory_budget_and_small_ones_bypass_it() {
        let large = || Response::new(Body::from(vec![0; 40 << 10]));
        let budget = MemoryBudget::new(100 << 10);
        let sent = [charge_response(&budget, true, large()), charge_response(&budget, true, large())];
        assert_eq!(sent[0].body().size_hint().exact(), Some(40 << 10), "the body's length is still known");
        let refused = charge_response(&budget, true, large());
        assert_eq!(refused.status(), 503);
        let text = |body: Body| async { body.collect().await.unwrap().to_bytes() };
        assert!(text(refused.into_body()).await.windows(10).any(|part| part == b"overloaded"));
        let unknown = text(charge_response(&budget, false, large()).into_body()).await;
        assert!(
            unknown.windows(15).any(|part| part == b"outcome_unknown"),
            "the write may have been applied"
        );
        assert_eq!(charge_response(&budget, true, Response::new(Body::from("small"))).status(), 200);
        let [one, other] = sent;
        drop(other);
        let taken = one.into_body().frame().await.unwrap().unwrap().into_data().unwrap();
        let again = charge_response(&budget, true, large());
        assert_eq!(again.status(), 200, "a dropped response frees its budget");
        assert_eq!(
            charge_response(&budget, true, large()).status(),
            503,
            "a frame counts against the budget until it is dropped"
        );
        drop(taken);
        assert_eq!(charge_response(&budget, true, large()).status(), 200);
    }
}
