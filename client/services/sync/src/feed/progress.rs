//! Bounds how far the view lags behind the cluster. The follower updates the bound; responses, metrics and readiness use it.
//!
//! A linearizable read that starts at time T and returns sequence number S proves that every write acknowledged before T is at
//! or below S. Once the view has reached S, its lag is at most the time since T. This uses one monotonic clock, and no claim of
//! the node that serves the feed.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::clock;

/// The most checkpoints that wait for the view. Dropping one only loosens the bound.
const MAX_PENDING: usize = 256;

/// A thread-safe upper bound on how far the view lags behind the cluster.
#[derive(Debug)]
pub struct Progress {
    started: Instant,
    /// The wall-clock time of the last record in the view that was found at start-up.
    stored_at_ms: i64,
    state: Mutex<LagState>,
}

#[derive(Debug, Default)]
struct LagState {
    /// The sequence number that the view has reached.
    seq: u64,
    /// The view contains every write that was acknowledged before this time.
    complete_at: Option<Instant>,
    /// Checkpoints that the view has not reached, oldest first: a time and the cluster's sequence number then.
    pending: VecDeque<(Instant, u64)>,
}

impl Progress {
    /// Starts from the timestamp of the stored view's last record.
    pub fn new(stored_at_ms: i64) -> Self {
        Self { started: Instant::now(), stored_at_ms, state: Mutex::default() }
    }

    /// Switches to a new view, built from a linearizable snapshot at `seq` that was requested at `requested`.
    pub fn restart(&self, requested: Instant, seq: u64) {
        *self.state.lock() = LagState { seq, complete_at: Some(requested), pending: VecDeque::new() };
    }

    /// Notes that the view has reached `seq`.
    pub fn applied(&self, seq: u64) {
        let mut state = self.state.lock();
        state.seq = seq;
        state.advance();
    }

    /// Notes that every write acknowledged before `at` has a sequence number up to `seq`.
    pub fn checkpoint(&self, at: Instant, seq: u64) {
        let mut state = self.state.lock();
        if state.pending.len() == MAX_PENDING {
            state.pending.pop_back();
        }
        state.pending.push_back((at, seq));
        state.advance();
    }

    /// Returns an upper bound on how far the view is behind the cluster, in milliseconds. Until the cluster has confirmed a
    /// stored view, that is the age of its last record by the wall clock.
    pub fn lag_ms(&self) -> u64 {
        let complete_at = self.state.lock().complete_at;
        let stored_age = || u64::try_from(clock::now_ms().saturating_sub(self.stored_at_ms)).unwrap_or(0);
        complete_at
            .map_or_else(|| stored_age().max(millis(self.started.elapsed())), |at| millis(at.elapsed()))
    }
}

impl LagState {
    fn advance(&mut self) {
        while let Some(&(at, _)) = self.pending.front().filter(|(_, seq)| *seq <= self.seq) {
            self.complete_at = Some(at);
            self.pending.pop_front();
        }
    }
}

/// Rounds up, so that the result stays an upper bound.
fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn complete_at(progress: &Progress) -> Option<Instant> {
        progress.state.lock().complete_at
    }

    #[test]
    fn a_stored_view_lags_by_the_age_of_its_last_record_until_the_cluster_confirms_it() {
        let progress = Progress::new(clock::now_ms() - 3_600_000);
        progress.applied(7);
        assert!(progress.lag_ms() >= 3_600_000);
        progress.checkpoint(Instant::now(), 7);
        assert!(progress.lag_ms() < 60_000);
    }

    #[test]
    fn a_checkpoint_counts_only_once_the_view_has_reached_it() {
        let (progress, start) = (Progress::new(0), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        progress.restart(start, 5);
        progress.checkpoint(at(1), 8);
        progress.checkpoint(at(2), 10);
        progress.applied(7);
        assert_eq!(complete_at(&progress), Some(start));
        progress.applied(9);
        assert_eq!(complete_at(&progress), Some(at(1)));
        progress.restart(at(3), 20);
        progress.applied(21);
        assert_eq!(complete_at(&progress), Some(at(3)), "checkpoints of the old view are forgotten");
    }

    #[test]
    fn the_lag_grows_while_nothing_confirms_the_view() {
        let progress = Progress::new(0);
        progress.restart(Instant::now(), 5);
        std::thread::sleep(Duration::from_millis(20));
        progress.applied(6);
        assert!(progress.lag_ms() >= 20);
    }
}
