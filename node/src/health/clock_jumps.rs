//! Notices when the time that this node uses jumps. That is the only sign of a wrong clock that no majority can outvote.

use std::time::Duration;

use holdfast_model::{MAX_CLOCK_STEP_MS, UtcMillis};
use tokio::time::Instant;

/// How long a jump is reported, so that one at night is seen the next day.
const REPORTED_FOR: Duration = Duration::from_secs(24 * 3600);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Jump {
    pub from: UtcMillis,
    pub to: UtcMillis,
}

#[derive(Default)]
pub struct ClockJumps {
    /// The time of the last entry before this process started. It can only show a jump back, because the downtime is unknown.
    pub logged: Option<UtcMillis>,
    previous: Option<(Instant, UtcMillis)>,
    latest: Option<(Instant, Jump)>,
}

impl ClockJumps {
    pub fn record(&mut self, at: Instant, now: UtcMillis) {
        let expected = match self.previous.replace((at, now)) {
            Some((then, time)) => UtcMillis(time.0.saturating_add((at - then).as_millis() as i64)),
            None => self.logged.unwrap_or(now).max(now),
        };
        self.latest.take_if(|(since, _)| at - *since > REPORTED_FOR);
        if expected.0.abs_diff(now.0) > MAX_CLOCK_STEP_MS.unsigned_abs() {
            self.latest = Some((at, Jump { from: expected, to: now }));
        }
    }

    pub fn latest(&self) -> Option<Jump> {
        self.latest.map(|(_, jump)| jump)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_jump_is_reported_for_a_day_and_downtime_is_none() {
        let start = Instant::now();
        let mut jumps = ClockJumps { logged: Some(UtcMillis(0)), ..ClockJumps::default() };
        let seen = [(0, 60_000), (10, 70_000), (11, 11_000), (90_000, 90_000_000)].map(|(second, now)| {
            jumps.record(start + Duration::from_secs(second), UtcMillis(now));
            jumps.latest().map(|jump| jump.to.0 - jump.from.0)
        });
        assert_eq!(seen, [None, None, Some(-60_000), None]);
    }
}
