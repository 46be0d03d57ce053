//! The host's monotonic clock, for timeouts. Holds expire by cluster time instead: see `raft::clock`.

use std::time::Duration;

use openraft::{AsyncRuntime, Instant as _};

use super::Host;

type Instant<H> = <<H as Host>::Runtime as AsyncRuntime>::Instant;

/// An instant on the host's monotonic clock.
#[derive(Debug, Clone, Copy)]
pub struct Moment<H: Host>(Instant<H>);

impl<H: Host> Moment<H> {
    /// Returns the current instant.
    #[must_use]
    pub fn now() -> Self {
        Self(Instant::<H>::now())
    }

    /// Returns the time elapsed since this instant.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        self.0.elapsed()
    }
}
