//! The term and the end of the log over the last minutes, from which elections and lag are judged.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

pub const WINDOW: Duration = Duration::from_secs(300);

struct Sample {
    at: Instant,
    term: u64,
    last_log_index: u64,
}

/// The samples, oldest first.
#[derive(Default)]
pub struct RaftHistory(VecDeque<Sample>);

impl RaftHistory {
    pub fn record(&mut self, at: Instant, term: u64, last_log_index: u64) {
        self.0.retain(|sample| at - sample.at < WINDOW);
        self.0.push_back(Sample { at, term, last_log_index });
    }

    /// How often the term has changed. A member that returns learns of many terms at once, which counts as one election.
    pub fn elections(&self) -> usize {
        self.0.iter().zip(self.0.iter().skip(1)).filter(|(earlier, later)| earlier.term != later.term).count()
    }

    /// The end of the log as it was `age` before the last sample, if that was in `term`.
    pub fn log_index_before(&self, age: Duration, term: u64) -> Option<u64> {
        let now = self.0.back()?.at;
        let sample = self.0.iter().rfind(|sample| now - sample.at >= age)?;
        (sample.term == term).then_some(sample.last_log_index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn elections_leave_the_window_and_lag_is_judged_within_one_term() {
        let start = Instant::now();
        let mut history = RaftHistory::default();
        for (second, term) in [(0, 1), (10, 40), (20, 41), (30, 41)] {
            history.record(start + Duration::from_secs(second), term, second);
        }
        assert_eq!(history.elections(), 2);
        assert_eq!(
            [10, 20].map(|age| history.log_index_before(Duration::from_secs(age), 41)),
            [Some(20), None]
        );
        history.record(start + Duration::from_secs(315), 41, 30);
        assert_eq!(history.elections(), 0);
    }
}
