//! Histograms of durations and sizes, recorded by their owners and written out by `text`.

use std::time::Instant;

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::histogram;

/// Bucket upper bounds for durations, in seconds: from 10 µs, about the time to apply a small entry, to 10 s.
const TIMES: &[f64] = &[
    1e-5, 2.5e-5, 5e-5, 1e-4, 2.5e-4, 5e-4, 1e-3, 2.5e-3, 5e-3, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5,
    5.0, 10.0,
];

/// Bucket upper bounds for counts, such as the number of commands in an entry.
pub const SIZES: &[f64] = &[1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, 1e3, 2e3, 5e3, 1e4];

/// A histogram with fixed buckets.
#[derive(Debug)]
pub struct Histogram {
    pub(crate) buckets: histogram::Histogram,
    // The node's health check reads these two, and `prometheus-client` shows its own only to tests.
    durations: Counter,
    total_nanos: Counter,
}

impl Histogram {
    /// Creates an empty histogram. `bounds` are the inclusive upper bounds of the buckets, in ascending order.
    #[must_use]
    pub fn new(bounds: &[f64]) -> Self {
        let buckets = histogram::Histogram::new(bounds.iter().copied());
        Self { buckets, durations: Counter::default(), total_nanos: Counter::default() }
    }

    /// Creates a histogram for durations.
    #[must_use]
    pub fn of_times() -> Self {
        Self::new(TIMES)
    }

    /// Records a size.
    pub fn observe(&self, size: u64) {
        self.buckets.observe(size as f64);
    }

    /// Records the time elapsed since `start`.
    pub fn since(&self, start: Instant) {
        let elapsed = start.elapsed();
        self.buckets.observe(elapsed.as_secs_f64());
        self.durations.inc();
        self.total_nanos.inc_by(u64::try_from(elapsed.as_nanos()).unwrap_or(u64::MAX));
    }

    /// The number of recorded durations.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.durations.get()
    }

    /// The sum of the recorded durations, in nanoseconds.
    #[must_use]
    pub fn sum(&self) -> u64 {
        self.total_nanos.get()
    }
}
