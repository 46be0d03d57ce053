//! Decides from the voters' wall clocks which time a member uses. `peer_monitor` supplies the readings.

use crate::types::ClockVerdict;

/// Clocks within this distance agree. It is well above the error of a reading, and below half of the step that the state machine
/// takes for a wrong clock.
pub const TOLERANCE_MS: u64 = 2000;

const _: () = assert!(2 * TOLERANCE_MS < holdfast_model::MAX_CLOCK_STEP_MS.unsigned_abs());

/// A voter's wall clock.
#[derive(Debug, Clone, Copy)]
pub struct Reading {
    /// How far it is ahead of this member's clock.
    pub ahead_ms: i64,
    /// Whether the voter still responds. The last reading of one that is down breaks the tie between the two that remain.
    pub is_live: bool,
}

/// Judges this member's clock by the known `readings` of `voters` voters, which include its own if it is one. `logged_ahead_ms` is how
/// far the time that continues the log is ahead of it.
pub fn judge(readings: &[Reading], voters: usize, logged_ahead_ms: i64) -> ClockVerdict {
    let has_majority = |ahead_ms: i64| {
        2 * readings.iter().filter(|other| other.ahead_ms.abs_diff(ahead_ms) <= TOLERANCE_MS).count() > voters
    };
    if has_majority(0) {
        return ClockVerdict::Confirmed;
    }
    let agreed = readings.iter().filter(|reading| has_majority(reading.ahead_ms));
    if let Some(reading) = agreed.max_by_key(|reading| reading.is_live) {
        return ClockVerdict::Outvoted { ahead_ms: reading.ahead_ms.saturating_neg() };
    }
    let live = || readings.iter().filter(|reading| reading.is_live).map(|reading| reading.ahead_ms);
    if live().all(|ahead_ms| ahead_ms.unsigned_abs() <= TOLERANCE_MS) {
        return ClockVerdict::Unconfirmed;
    }
    let nearest = live().min_by_key(|ahead_ms| ahead_ms.abs_diff(logged_ahead_ms)).unwrap_or_default();
    ClockVerdict::Disputed { ahead_ms: nearest.saturating_neg() }
}

#[cfg(test)]
mod tests {
    use super::ClockVerdict::{Confirmed, Disputed, Outvoted, Unconfirmed};
    use super::*;

    const HOUR: i64 = 3_600_000;

    fn verdict(live: &[i64], down: &[i64], voters: usize, logged: i64) -> ClockVerdict {
        let live = live.iter().map(|&ahead_ms| Reading { ahead_ms, is_live: true });
        let down = down.iter().map(|&ahead_ms| Reading { ahead_ms, is_live: false });
        judge(&Vec::from_iter(live.chain(down)), voters, logged)
    }

    #[test]
    fn a_majority_decides_whatever_the_log_says() {
        assert_eq!(verdict(&[0], &[], 1, HOUR), Confirmed);
        assert_eq!(verdict(&[0, 1500, HOUR], &[], 3, HOUR), Confirmed);
        assert_eq!(verdict(&[0, -HOUR, -HOUR], &[], 3, 0), Outvoted { ahead_ms: HOUR });
        assert_eq!(verdict(&[0, 0, HOUR, HOUR, HOUR], &[], 5, 0), Outvoted { ahead_ms: -HOUR });
    }

    #[test]
    fn a_voter_that_is_down_breaks_a_tie_but_starts_no_dispute() {
        assert_eq!(verdict(&[0, -HOUR], &[900 - HOUR], 3, 0), Outvoted { ahead_ms: HOUR });
        assert_eq!(verdict(&[0], &[HOUR], 3, 0), Unconfirmed);
    }

    #[test]
    fn without_a_majority_the_clock_nearest_to_the_log_is_used() {
        assert_eq!(verdict(&[0, -HOUR], &[], 3, -HOUR - 9000), Disputed { ahead_ms: HOUR });
        assert_eq!(verdict(&[0, HOUR, -HOUR], &[], 3, -9000), Disputed { ahead_ms: 0 });
    }
}
