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
/// No retry starts with less time left than this, or than a tenth of the call's time. It could time out before its connection is even
/// refused, and a write that was never sent would then be reported as having an unknown outcome.
const MIN_ATTEMPT: Duration = Duration::from_millis(100);

/// Exponential backoff with full jitter, so that clients that failed together do not retry together.
pub struct Backoff {
    /// The latest start of a retry.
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
        let reserve = MIN_ATTEMPT.min(deadline.saturating_duration_since(Instant::now()) / 10);
        Self { deadline: deadline - reserve, backoff: FIRST_BACKOFF, redirects: 0 }
    }

    /// Counts a redirect and returns whether it may be followed without a delay.
    pub fn follow(&mut self) -> bool {
        self.redirects += 1;
        self.redirects <= MAX_REDIRECTS && Instant::now() < self.deadline
    }

    /// Sleeps before the next attempt, for `at_least` plus jitter. Returns whether enough time is left for the attempt,
    /// and does not sleep if it would not be.
    pub async fn wait(&mut self, at_least: Option<Duration>) -> bool {
        let jitter = self.backoff.mul_f64(fastrand::f64());
        let wait = at_least.unwrap_or_default() + jitter;
        if Instant::now() + wait >= self.deadline {
            return false;
        }
        sleep(wait).await;
        self.backoff = (self.backoff * 2).min(MAX_BACKOFF);
        self.redirects = 0;
        Instant::now() < self.deadline
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn every_retry_has_time_to_connect() {
        for _ in 0..100 {
            let deadline = Instant::now() + Duration::from_secs(1);
            let (mut backoff, mut retries) = (Backoff::new(deadline), 0);
            while backoff.wait(None).await {
                assert!(deadline - Instant::now() >= MIN_ATTEMPT);
                retries += 1;
            }
            assert!(retries >= 6);
        }
    }
}
