//! Estimates how far the view lags behind the cluster. The follower updates the estimate; responses, metrics and readiness use
//! it.
//!
//! The estimate is an upper bound. It is the smaller of the age of the view's last record, which compares the wall clocks of two
//! machines, and the time since the view was last known to be caught up.

use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::clock;

/// The local view counts as caught up with the cluster if its last record was at most this many milliseconds old when it was
/// applied.
const CURRENT_MS: u64 = 1000;
/// The feed counts as stalled after this long without data. A healthy node sends something every 3 seconds.
const FEED_IDLE_TIMEOUT: Duration = Duration::from_secs(5);

/// A thread-safe estimate of how far the view lags behind the cluster.
#[derive(Debug)]
pub struct Progress(Mutex<LagState>);

#[derive(Debug)]
struct LagState {
    /// When the feed last delivered something, or `None` while it is disconnected.
    heard: Option<Instant>,
    /// When the view was last known to be caught up.
    current: Option<Instant>,
    /// The age of the last feed record when it was applied, in milliseconds. It is `None` unless the view is caught up.
    delay_ms: Option<u64>,
    /// The timestamp of the last feed record in the view, in milliseconds since the Unix epoch.
    at_ms: i64,
}

impl Progress {
    /// Starts an estimate from the timestamp of the view's last record.
    pub const fn new(at_ms: i64) -> Self {
        Self(Mutex::new(LagState { heard: None, current: None, delay_ms: None, at_ms }))
    }

    /// Resets the estimate for a new view, whose last record has the timestamp `at_ms`.
    pub fn restart(&self, at_ms: i64) {
        *self.0.lock() = LagState { heard: None, current: None, delay_ms: None, at_ms };
    }

    /// Notes that records were applied, the last of which has the timestamp `at_ms`.
    pub fn records_applied(&self, at_ms: i64) {
        let age_ms = age_ms(at_ms);
        let (mut known, now) = (self.0.lock(), Instant::now());
        known.at_ms = at_ms;
        known.heard = Some(now);
        known.delay_ms = (age_ms <= CURRENT_MS).then_some(age_ms);
        if known.delay_ms.is_some() {
            known.current = Some(now);
        }
    }

    /// Records that the change feed has just delivered something, so that it does not count as stalled.
    pub fn feed_active(&self) {
        let mut known = self.0.lock();
        known.heard = Some(Instant::now());
    }

    /// Records that the cluster has confirmed that the local view includes its latest record.
    pub fn caught_up(&self) {
        let (mut known, now) = (self.0.lock(), Instant::now());
        (known.heard, known.current, known.delay_ms) = (Some(now), Some(now), Some(0));
    }

    /// Notes that the feed has disconnected.
    pub fn feed_lost(&self) {
        let mut known = self.0.lock();
        if known.delay_ms.take().is_some() {
            // The view was caught up until the feed was last active.
            known.current = known.heard;
        }
        known.heard = None;
    }

    /// Returns an upper bound on how far the view is behind the cluster, in milliseconds.
    pub fn lag_ms(&self) -> u64 {
        let known = self.0.lock();
        match (known.heard, known.delay_ms) {
            (Some(heard), Some(delay_ms)) if heard.elapsed() < FEED_IDLE_TIMEOUT => delay_ms,
            (Some(heard), Some(_)) => millis(heard.elapsed()),
            _ => {
                let by_record = age_ms(known.at_ms);
                known.current.map_or(by_record, |current| by_record.min(millis(current.elapsed())))
            }
        }
    }
}

fn age_ms(at_ms: i64) -> u64 {
    u64::try_from(clock::now_ms().saturating_sub(at_ms)).unwrap_or(0)
}

fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_view_lags_by_the_age_of_its_last_record_until_it_is_known_to_have_everything() {
        let hour_ago = clock::now_ms() - 3_600_000;
        let progress = Progress::new(hour_ago);
        assert!(progress.lag_ms() >= 3_600_000);
        progress.records_applied(hour_ago + 60_000);
        assert!((3_500_000..3_600_000).contains(&progress.lag_ms()), "{}", progress.lag_ms());
        progress.caught_up();
        assert_eq!(progress.lag_ms(), 0);
        progress.records_applied(clock::now_ms() - 7);
        assert!((7..1000).contains(&progress.lag_ms()));
    }

    #[test]
    fn without_a_stream_the_lag_grows_from_when_it_was_last_heard_of() {
        let progress = Progress::new(clock::now_ms() - 3_600_000);
        progress.caught_up();
        progress.feed_lost();
        assert!(progress.lag_ms() < 60_000, "it had everything a moment ago");
        progress.restart(clock::now_ms() - 3_600_000);
        assert!(progress.lag_ms() >= 3_600_000, "nothing is known of another view");
    }
}
