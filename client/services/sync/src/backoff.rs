//! The delay between the attempts of a task that retries for ever: the follower, or a sink.

use std::time::Duration;

use backon::{BackoffBuilder, ExponentialBackoff, ExponentialBuilder};

/// Exponential backoff with jitter, which starts again after an attempt that made progress.
pub struct Backoff {
    schedule: ExponentialBuilder,
    delays: ExponentialBackoff,
}

impl Backoff {
    /// Each delay is between half of its limit and the limit, which doubles from `first` to `max`.
    pub fn new(first: Duration, max: Duration) -> Self {
        // The library's jitter adds up to the delay itself.
        let schedule = ExponentialBuilder::new()
            .with_min_delay(first / 2)
            .with_max_delay(max / 2)
            .with_jitter()
            .without_max_times();
        Self { schedule, delays: schedule.build() }
    }

    /// Waits after a failed attempt.
    pub async fn wait(&mut self, has_progressed: bool) {
        if has_progressed {
            self.delays = self.schedule.build();
        }
        tokio::time::sleep(self.delays.next().expect("the number of attempts has no limit")).await;
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn delays_double_up_to_the_maximum_and_start_again_after_progress() {
        let mut backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(8));
        for (has_progressed, limit) in [(false, 2), (false, 4), (false, 8), (false, 8), (false, 8), (true, 2)]
        {
            let (started, limit) = (Instant::now(), Duration::from_secs(limit));
            backoff.wait(has_progressed).await;
            assert!((limit / 2..=limit).contains(&started.elapsed()), "{:?} of {limit:?}", started.elapsed());
        }
    }
}
