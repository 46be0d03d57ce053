//! The host's monotonic clock, for timeouts. Holds expire by cluster time instead: see `raft::cluster_clock`.

use std::time::Duration;

use openraft::{AsyncRuntime, Instant as _};

use super::Host;

type Instant<H> = <<H as Host>::Runtime as AsyncRuntime>::Instant;

/// A point in time.
#[derive(Debug, Clone, Copy)]
pub struct Moment<H: Host>(Instant<H>);

impl<H: Host> Moment<H> {
    /// This one.
    #[must_use]
    pub fn now() -> Self {
        Self(Instant::<H>::now())
    }

    /// The time since then.
    #[must_use]
    pub fn elapsed(&self) -> Duration {
        self.0.elapsed()
    }
}
