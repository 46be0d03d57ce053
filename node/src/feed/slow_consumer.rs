//! Notices a reader that takes nothing.
//!
//! A stream is asked for more only when there is room in the connection's buffers. So one that gave something, and is not
//! asked for more for long, has a reader that does not read; the stream itself holds no more than what it gave.

use std::time::Duration;

use holdfast_api::{ErrorCode, Problem};
use holdfast_replica::Host;
use holdfast_replica::{Moment, ProductionHost};

/// Watches one stream.
pub struct Patience<H: Host = ProductionHost> {
    limit: Duration,
    given_at: Option<Moment<H>>,
}

impl<H: Host> Patience<H> {
    /// A stream that has not given anything yet.
    pub const fn new(limit: Duration) -> Self {
        Self { limit, given_at: None }
    }

    /// The stream is asked for more.
    ///
    /// # Errors
    /// When that took too long.
    pub fn check(&self) -> Result<(), Problem> {
        if self.given_at.as_ref().is_none_or(|given| given.elapsed() <= self.limit) {
            return Ok(());
        }
        let limit_ms = u64::try_from(self.limit.as_millis()).unwrap_or(u64::MAX);
        tracing::info!(limit_ms, "ending the stream of a slow consumer");
        let detail = format!("the client read nothing for {limit_ms} ms: resume from the last cursor");
        Err(Problem::new(ErrorCode::SlowReader, detail).with("limitMs", limit_ms))
    }

    /// The stream gives something.
    pub fn give(&mut self) {
        self.given_at = Some(Moment::now());
    }
}
