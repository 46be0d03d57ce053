//! Detects a client that has stopped reading a stream. The feed, snapshot and backup streams use it.
//!
//! A stream is polled only when the connection's buffers have space. A long gap between yielding a chunk and the next poll
//! therefore means that the client is not reading. The stream itself buffers nothing beyond that chunk.

use std::time::Duration;

use holdfast_api::{ErrorCode, Problem};
use holdfast_replica::Host;
use holdfast_replica::{Moment, ProductionHost};

/// Detects a client that has stopped reading, by timing the gap between a stream yielding a chunk and being polled again.
pub struct SlowConsumerDetector<H: Host = ProductionHost> {
    limit: Duration,
    given_at: Option<Moment<H>>,
}

impl<H: Host> SlowConsumerDetector<H> {
    /// Creates a detector that allows the client at most `limit` between one chunk and the next poll.
    pub const fn new(limit: Duration) -> Self {
        Self { limit, given_at: None }
    }

    /// Checks the gap since the last chunk. Call it when the stream is polled.
    ///
    /// # Errors
    /// Fails if the gap exceeds the limit.
    pub fn check(&self) -> Result<(), Problem> {
        if self.given_at.as_ref().is_none_or(|given| given.elapsed() <= self.limit) {
            return Ok(());
        }
        let limit_ms = u64::try_from(self.limit.as_millis()).unwrap_or(u64::MAX);
        tracing::info!(limit_ms, "ending the stream of a slow consumer");
        let detail = format!("the client read nothing for {limit_ms} ms: resume from the last cursor");
        Err(Problem::new(ErrorCode::SlowReader, detail).with("limitMs", limit_ms))
    }

    /// Records that the stream has yielded a chunk.
    pub fn mark_yielded(&mut self) {
        self.given_at = Some(Moment::now());
    }
}
