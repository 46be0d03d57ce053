//! The delay between the attempts of one call.

use std::time::Duration;

use backon::{BackoffBuilder, ExponentialBackoff, ExponentialBuilder};
use tokio::time::{Instant, sleep};

/// The delays, not counting a node's `Retry-After`. The cap is short because an election takes less than a second. Jitter makes each up
/// to twice as long, so that clients that failed together do not retry together.
const DELAYS: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(5))
    .with_max_delay(Duration::from_millis(150))
    .with_jitter()
    .without_max_times();
/// The number of consecutive redirects followed without a delay. Nodes that disagree about the leader could otherwise keep a
/// client in a tight loop.
const MAX_REDIRECTS: u32 = 3;
/// No retry starts with less time left than this, or than a tenth of the call's time. It could time out before its connection is even
/// refused, and a write that was never sent would then be reported as having an unknown outcome.
const MIN_ATTEMPT: Duration = Duration::from_millis(100);

/// Paces the retries and redirects of one call, up to its deadline.
pub struct Backoff {
    /// The latest start of a retry.
    deadline: Instant,
    delays: ExponentialBackoff,
    redirects: u32,
}

impl Backoff {
    /// Creates a backoff whose deadline is `time` from now.
    pub fn within(time: Duration) -> Self {
        Self::new(Instant::now() + time)
    }

    pub fn new(deadline: Instant) -> Self {
        let reserve = MIN_ATTEMPT.min(deadline.saturating_duration_since(Instant::now()) / 10);
        Self { deadline: deadline - reserve, delays: DELAYS.build(), redirects: 0 }
    }

    /// Counts a redirect and returns whether it may be followed without a delay.
    pub fn follow(&mut self) -> bool {
        self.redirects += 1;
        self.redirects <= MAX_REDIRECTS && Instant::now() < self.deadline
    }

    /// Sleeps before the next attempt, for `at_least` plus the next delay. Returns whether enough time is left for the attempt,
    /// and does not sleep if it would not be.
    pub async fn wait(&mut self, at_least: Option<Duration>) -> bool {
        let Some(delay) = self.delays.next() else { return false };
        let wait = at_least.unwrap_or_default() + delay;
        if Instant::now() + wait >= self.deadline {
            return false;
        }
        sleep(wait).await;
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
