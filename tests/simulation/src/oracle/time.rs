//! Checks that cluster time never advances faster than real time, despite leader changes and wall-clock jumps. `replies` checks that a
//! hold expires at its deadline in cluster time, so together they show that no hold expires before its TTL.

use holdfast_model::ClusterTime;

/// The maximum drift of a monotonic clock in either direction, in parts per million.
pub const MAX_DRIFT_PPM: i64 = 40_000;

const MILLION: i128 = 1_000_000;

/// The tolerance for rounding: up to a millisecond because entry timestamps are whole milliseconds, and a little more because drifting
/// clocks round to whole nanoseconds.
const ROUNDING_NANOS: i128 = 1_001_000;

/// Checks that cluster time advances no faster than a clock with the maximum drift.
#[derive(Default)]
pub struct Time {
    /// The minimum so far of cluster time minus the reading of the fastest possible clock, in nanoseconds. Both clocks start at zero.
    least_ahead: i128,
}

/// The reading of a clock with maximum drift after `nanos` of virtual time.
fn fastest(nanos: u64) -> i128 {
    i128::from(nanos) * (MILLION + i128::from(MAX_DRIFT_PPM)) / MILLION
}

impl Time {
    /// Checks the cluster time `now` of an entry that was first applied at `applied_at`. `invoked_at` is when its latest client request
    /// was invoked, if it has any. Both are nanoseconds of virtual time.
    pub fn check(
        &mut self,
        now: ClusterTime,
        invoked_at: Option<u64>,
        applied_at: u64,
    ) -> Result<(), String> {
        let now_nanos = i128::from(now.0) * MILLION;
        let too_far = now_nanos - fastest(applied_at) - self.least_ahead - ROUNDING_NANOS;
        if too_far > 0 {
            return Err(format!(
                "cluster time is {} ms, which is {} ms ahead of its upper bound",
                now.0,
                too_far / MILLION + 1
            ));
        }
        if let Some(invoked_at) = invoked_at {
            self.least_ahead = self.least_ahead.min(now_nanos - fastest(invoked_at));
        }
        Ok(())
    }
}
