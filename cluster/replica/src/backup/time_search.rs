//! Finds a UTC time in a log whose clock may have been wrong, for `state`.
//!
//! The first entry after a time is the place to stop only if UTC never steps back. A leader that was two hours ahead for a moment
//! would end every restore to those two hours at that moment. So this looks for where a clock *ran* through the time, as opposed to
//! jumping over it.

use holdfast_model::{ClusterTime, MAX_CLOCK_STEP_MS, UtcMillis};

/// The cluster's clock after a log entry.
#[derive(Debug, Clone, Copy)]
pub struct LogTime {
    pub index: u64,
    pub now: ClusterTime,
    pub offset_ms: i64,
}

impl LogTime {
    fn utc(self) -> UtcMillis {
        self.now.to_utc(self.offset_ms)
    }
}

/// Consecutive entries between two jumps of UTC.
struct Period {
    first: LogTime,
    last: LogTime,
    /// The first entry after this period's clock reached the target.
    crossing: Option<u64>,
}

/// A search for `target` in consecutive log entries.
pub struct TimeSearch {
    target: UtcMillis,
    periods: Vec<Period>,
}

impl TimeSearch {
    pub const fn new(target: UtcMillis) -> Self {
        Self { target, periods: Vec::new() }
    }

    pub fn push(&mut self, next: LogTime) {
        let mut crossing = None;
        if let Some(period) = self.periods.last_mut() {
            let last = period.last;
            let crossing_in = |from, to| (from..to).contains(&self.target).then_some(next.index);
            if last.offset_ms.abs_diff(next.offset_ms) <= MAX_CLOCK_STEP_MS.unsigned_abs() {
                period.crossing = period.crossing.or(crossing_in(last.utc(), next.utc()));
                period.last = next;
                return;
            }
            // Either clock may have been in force between the two entries.
            period.crossing = period.crossing.or(crossing_in(last.utc(), next.now.to_utc(last.offset_ms)));
            crossing = crossing_in(last.now.to_utc(next.offset_ms), next.utc());
        }
        self.periods.push(Period { first: next, last: next, crossing });
    }

    /// The indexes of the entries before which a clock reached the target.
    pub fn crossings(&self) -> Vec<u64> {
        let end = self.periods.last().filter(|it| it.crossing.is_none() && it.last.utc() == self.target);
        let crossings = self.periods.iter().filter_map(|period| period.crossing);
        crossings.chain(end.map(|period| period.last.index + 1)).collect()
    }

    /// The step back of UTC that puts the target in doubt, whichever side of it was right: its entry and its size. Of several, it is
    /// the one beside the shortest period that can contain the target.
    pub fn step_back(&self) -> Option<(u64, i64)> {
        let steps = self.periods.iter().zip(self.periods.iter().skip(1)).filter_map(|(before, after)| {
            let step_ms = before.last.offset_ms.saturating_sub(after.first.offset_ms);
            let earliest = before.first.now.to_utc(after.first.offset_ms);
            let latest = after.last.now.to_utc(before.last.offset_ms);
            let period_ms = if self.target <= after.first.utc() {
                after.first.now.since(before.first.now)
            } else if self.target >= before.last.utc() {
                after.last.now.since(before.last.now)
            } else {
                u64::MAX
            };
            (step_ms > 0 && (earliest..=latest).contains(&self.target)).then_some((
                period_ms,
                after.first.index,
                step_ms,
            ))
        });
        steps.min().map(|(_, index, step_ms)| (index, step_ms))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Searches 30 entries, one per second, of which entries 7 to 12 have a clock that is off by `error_ms`.
    fn search(error_ms: i64, target_ms: i64) -> (Vec<u64>, Option<u64>) {
        let mut search = TimeSearch::new(UtcMillis(target_ms));
        for index in 1..=30 {
            let offset_ms = if (7..=12).contains(&index) { error_ms } else { 0 };
            search.push(LogTime { index, now: ClusterTime(index * 1000), offset_ms });
        }
        (search.crossings(), search.step_back().map(|(index, _)| index))
    }

    #[test]
    fn a_time_outside_the_period_of_a_wrong_clock_is_found_once() {
        for error_ms in [0, 7_200_000, -7_200_000] {
            for (target_ms, next) in [(3000, 4), (6500, 7), (12_500, 13), (21_500, 22), (30_000, 31)] {
                assert_eq!(search(error_ms, target_ms).0, [next], "{error_ms} {target_ms}");
            }
        }
        assert_eq!(search(7_200_000, 21_500).1, Some(13));
        assert_eq!(search(7_200_000, 3000).1, None);
    }

    #[test]
    fn of_two_wrong_periods_the_one_with_the_target_is_named() {
        let mut search = TimeSearch::new(UtcMillis(21_500));
        for index in 1..=30 {
            let offset_ms = if matches!(index, 7..=12 | 20..=23) { 7_200_000 } else { 0 };
            search.push(LogTime { index, now: ClusterTime(index * 1000), offset_ms });
        }
        assert_eq!(search.step_back(), Some((24, 7_200_000)));
    }

    #[test]
    fn a_time_that_a_wrong_clock_skipped_or_repeated_is_in_doubt() {
        assert_eq!(search(7_200_000, 9500), (vec![], Some(13)));
        assert_eq!(search(-7_200_000, 9500), (vec![], Some(7)));
        assert_eq!(search(10_000, 19_500), (vec![10, 20], Some(13)));
    }
}
