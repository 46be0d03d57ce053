//! Sends a stream's lines, and idle lines while the next one is late.
//!
//! The lines are built in a task of their own. A body is not polled while its client is slow, so it must never hold a turn.

use std::convert::Infallible;
use std::pin::pin;
use std::time::Duration;

use axum::body::{Body, Bytes};
use futures_util::{Stream, StreamExt, stream};
use holdfast_api::time::rfc3339;
use holdfast_api::{Movement, Order, Problem, StoreChanges, Transfer};
use holdfast_model::UtcMillis;
use serde::Serialize;
use tokio::sync::mpsc;
use tokio::time::timeout;

use crate::feed::Format;

/// How often an idle stream sends a line, and any stream checks that its credential is still valid.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(6);
/// A current stream gets longer to send a line of its own, because only that can say that it is still current.
const CURRENT_PATIENCE: Duration = Duration::from_secs(9);

pub struct Line {
    pub bytes: Bytes,
    /// The same line without its records.
    pub head: Box<StoreChanges>,
}

/// A line whose orders, transfers and movements have all of their fields. Those lists are empty in `rest`, and so absent from its JSON.
#[derive(Serialize)]
pub struct DetailedChanges {
    #[serde(flatten)]
    pub rest: StoreChanges,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub orders: Vec<Order>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub transfers: Vec<Transfer>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub movements: Vec<Movement>,
}

pub fn encoded(line: &impl Serialize) -> Bytes {
    let mut bytes = serde_json::to_vec(line).expect("a line has plain keys");
    bytes.push(b'\n');
    bytes.into()
}

/// Sends `first`, which has no records, and then `lines` up to their first error. Only one line is built in advance, so only the
/// connection's write timeout ends a slow reader.
pub fn of_lines(
    first: StoreChanges,
    lines: impl Stream<Item = Result<Line, Problem>> + Send + 'static,
    now: impl Fn() -> UtcMillis + Send + 'static,
) -> Body {
    let (sender, receiver) = mpsc::channel(1);
    holdfast_task::spawn(async move {
        let mut lines = pin!(lines);
        while let Ok(space) = sender.reserve().await {
            let line = tokio::select! {
                biased;
                () = sender.closed() => None,
                line = lines.next() => line,
            };
            let Some(line) = line else { return };
            space.send(line);
        }
    });
    let greeting = stream::iter([encoded(&first)]);
    let rest = stream::unfold(Some((receiver, Box::new(first), now)), |state| async {
        let (mut receiver, mut head, now) = state?;
        let patience = if head.current { CURRENT_PATIENCE } else { HEARTBEAT_INTERVAL };
        let Ok(line) = timeout(patience, receiver.recv()).await else {
            // The stream's own position may already be past records that have not been sent.
            (head.now, head.current) = (rfc3339(now()), false);
            return Some((encoded(&head), Some((receiver, head, now))));
        };
        Some(match line? {
            Ok(Line { bytes, head }) => (bytes, Some((receiver, head, now))),
            Err(problem) => (Format::Lines.last(&problem), None),
        })
    });
    Body::from_stream(greeting.chain(rest).map(Ok::<_, Infallible>))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use axum::response::Response;
    use holdfast_api::{Cursor, NDJSON};
    use holdfast_http::gzip;
    use holdfast_http::response::malformed;
    use tokio::time::sleep;

    use super::*;

    /// Passes on Tokio's paused clock.
    const WAIT: Duration = Duration::from_secs(40);

    fn line(resume: &str, loading: bool) -> Line {
        let mut head = StoreChanges::new(Cursor::bare(1), resume.to_owned(), String::new());
        (head.loading, head.current) = (loading, !loading);
        Line { bytes: encoded(&head), head: Box::new(head) }
    }

    #[tokio::test(start_paused = true)]
    async fn a_waiting_stream_repeats_its_last_token_through_gzip() {
        let lines = stream::iter([Ok(line("b", false)), Err(malformed("over")), Ok(line("c", false))]);
        let late = lines.then(|line| async {
            sleep(WAIT).await;
            line
        });
        let response = Response::builder().header("content-type", NDJSON).body(of_lines(
            *line("a", true).head,
            late,
            || UtcMillis(0),
        ));
        let chunks = gzip::compress(response.unwrap()).await.into_body().into_data_stream();
        // Short lines are stored in the gzip member as they are.
        let chunks: Vec<_> =
            chunks.map(|chunk| String::from_utf8_lossy(&chunk.unwrap()).into_owned()).collect().await;
        let count = |text| chunks.iter().filter(|chunk| chunk.contains(&format!("\"{text}\""))).count();
        assert_eq!(["a", "loading", "b", "current", "error", "c"].map(count), [7, 7, 7, 1, 1, 0]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_client_that_does_not_read_has_exactly_one_line_built() {
        let built = Arc::new(AtomicUsize::new(0));
        let counter = built.clone();
        let lines = stream::repeat_with(move || {
            counter.fetch_add(1, Ordering::Relaxed);
            Ok(line("b", true))
        });
        let _body = of_lines(*line("a", true).head, lines, || UtcMillis(0));
        sleep(WAIT).await;
        assert_eq!(built.load(Ordering::Relaxed), 1);
    }

    #[tokio::test(start_paused = true)]
    async fn a_disconnect_ends_a_waiting_stream() {
        let (sender, mut receiver) = mpsc::channel(1);
        let body = of_lines(
            *line("a", true).head,
            stream::poll_fn(move |context| receiver.poll_recv(context)),
            || UtcMillis(0),
        );
        sleep(WAIT).await;
        drop(body);
        sleep(WAIT).await;
        assert!(sender.is_closed());
    }
}
