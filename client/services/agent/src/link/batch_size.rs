//! Chooses how many events go into the next request. A checkout may wait for one batch of one store, so batches stay small while
//! the leader makes backlogs take turns, and grow while it responds at once.

use std::time::Duration;

/// The first batch, and the smallest while requests succeed.
const SMALL_EVENTS: usize = 64;
const MAX_EVENTS: usize = 1000;
/// A batch that takes this much longer than the fastest one has waited for other stores, or fills a slow link.
const MAX_DELAY: Duration = Duration::from_millis(50);

/// The size of a store's next batch.
#[derive(Debug, Clone)]
pub struct BatchSize {
    events: usize,
    /// The shortest round trip so far, which is mostly the link's latency.
    fastest: Duration,
}

impl Default for BatchSize {
    fn default() -> Self {
        Self { events: SMALL_EVENTS, fastest: Duration::MAX }
    }
}

impl BatchSize {
    /// Starts small again, because other stores may be returning too. `round_trip` is that of a request without events.
    pub fn note_reconnect(&mut self, round_trip: Duration) {
        (self.events, self.fastest) = (self.events.min(SMALL_EVENTS), round_trip);
    }

    /// The most events of the next batch.
    #[must_use]
    pub const fn events(&self) -> usize {
        self.events
    }

    /// Adapts to a batch of `events` that was applied after `round_trip`.
    pub fn note_success(&mut self, events: usize, round_trip: Duration) {
        self.fastest = self.fastest.min(round_trip);
        if round_trip > self.fastest + MAX_DELAY && self.events >= SMALL_EVENTS {
            self.events = (self.events / 2).max(SMALL_EVENTS);
        } else if events >= self.events {
            self.events = (2 * self.events).min(MAX_EVENTS);
        }
    }

    /// Halves the size, in case a slow link or too many late counts caused the failure.
    pub fn note_failure(&mut self) {
        self.events = (self.events / 2).max(1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_grow_on_a_distant_link_and_shrink_while_they_queue() {
        let mut size = BatchSize::default();
        size.note_reconnect(Duration::from_millis(200));
        let mut after = |round_trip_ms| {
            size.note_success(size.events(), Duration::from_millis(round_trip_ms));
            size.events()
        };
        assert_eq!([210; 5].map(&mut after), [128, 256, 512, 1000, 1000]);
        assert_eq!([900; 5].map(&mut after), [500, 250, 125, 64, 64]);
        (0..9).for_each(|_| size.note_failure());
        assert_eq!(size.events(), 1);
    }
}
