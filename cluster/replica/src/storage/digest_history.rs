//! State digests after the most recent entries, which peers request for the consistency check.

use std::collections::VecDeque;

/// The number of recent state digests kept, one per log entry. A peer that lags by more entries than this is compared in the next
/// round of the consistency check instead.
const CAPACITY: usize = 4096;

/// Pairs of log index and state digest for the most recently applied entries.
#[derive(Default)]
pub struct DigestHistory(VecDeque<(u64, u128)>);

impl DigestHistory {
    /// Records the digest after entry `index`.
    pub fn record(&mut self, index: u64, digest: u128) {
        if self.0.len() == CAPACITY {
            self.0.pop_front();
        }
        self.0.push_back((index, digest));
    }

    /// Discards all digests. Called when a snapshot replaces the state.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns the digest after entry `index`, if it is still kept.
    pub fn at(&self, index: u64) -> Option<u128> {
        let place = self.0.binary_search_by_key(&index, |(index, _)| *index).ok()?;
        self.0.get(place).map(|(_, digest)| *digest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_most_recent_digests_are_kept() {
        let mut recent = DigestHistory::default();
        for index in 0..2 * CAPACITY as u64 {
            recent.record(index, u128::from(index));
        }
        assert_eq!(recent.at(CAPACITY as u64), Some(CAPACITY as u128));
        assert_eq!(recent.at(CAPACITY as u64 - 1), None);
        assert_eq!(recent.at(2 * CAPACITY as u64), None);
        recent.clear();
        assert_eq!(recent.at(CAPACITY as u64), None);
    }
}
