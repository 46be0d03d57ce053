//! The delay between the attempts of one call.

use std::time::Duration;

use tokio::time::{Instant, sleep};

/// The upper bound of the random delay before the first retry. It doubles with each retry.
const FIRST_BACKOFF: Duration = Duration::from_millis(10);
/// The cap on the backoff, not counting a node's `Retry-After`. It is short because an election takes less than a second.
const MAX_BACKOFF: Duration = Duration::from_millis(400);
/// The number of consecutive redirects followed without a delay. Nodes that disagree about the leader could otherwise keep a
/// client in a tight loop.
const MAX_REDIRECTS: u32 = 3;

/// Exponential backoff with full jitter, so that clients that failed together do not retry together.
pub struct Backoff {
    deadline: Instant,
    backoff: Duration,
    redirects: u32,
}

impl Backoff {
    /// Creates a backoff whose deadline is `time` from now.
    pub fn within(time: Duration) -> Self {
        Self::new(Instant::now() + time)
    }

    pub fn new(deadline: Instant) -> Self {
        Self { deadline, backoff: FIRST_BACKOFF, redirects: 0 }
    }

    /// Counts a redirect and returns whether it may be followed without a delay.
    pub fn follow(&mut self) -> bool {
        self.redirects += 1;
        self.redirects <= MAX_REDIRECTS && Instant::now() < self.deadline
    }

    /// Sleeps before the next attempt, for `at_least` plus jitter. Returns false without sleeping if that would reach the
    /// deadline.
    pub async fn wait(&mut self, at_least: Option<Duration>) -> bool {
        let jitter = self.backoff.mul_f64(fastrand::f64());
        let wait = at_least.unwrap_or_default() + jitter;
        if Instant::now() + wait >= self.deadline {
            return false;
        }
        sleep(wait).await;
        self.backoff = (self.backoff * 2).min(MAX_BACKOFF);
        self.redirects = 0;
        true
    }
}
