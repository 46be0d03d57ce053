//! The delay between a sink's attempts to publish.

use std::time::Duration;

/// The initial backoff after a failure. It doubles with each failure that made no progress.
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const MAX_BACKOFF: Duration = Duration::from_secs(10);

/// Exponential backoff with jitter.
pub struct Backoff(Duration);

impl Default for Backoff {
    fn default() -> Self {
        Self(FIRST_BACKOFF)
    }
}

impl Backoff {
    /// Waits after a failed attempt. `has_moved` tells whether the broker acknowledged any record in it.
    pub async fn wait(&mut self, has_moved: bool) {
        self.0 = if has_moved { FIRST_BACKOFF } else { (self.0 * 2).min(MAX_BACKOFF) };
        tokio::time::sleep(self.0.mul_f64(0.5 + fastrand::f64() / 2.0)).await;
    }
}
