//! Histograms of durations and sizes, recorded by their owners and written out by `text`.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

/// Bucket upper bounds for durations, in nanoseconds: from 10 µs, about the time to apply a small entry, to 10 s.
pub const TIMES: &[u64] = &[
    10_000,
    25_000,
    50_000,
    100_000,
    250_000,
    500_000,
    1_000_000,
    2_500_000,
    5_000_000,
    10_000_000,
    25_000_000,
    50_000_000,
    100_000_000,
    250_000_000,
    500_000_000,
    1_000_000_000,
    2_500_000_000,
    5_000_000_000,
    10_000_000_000,
];

/// Bucket upper bounds for counts, such as the number of commands in an entry.
pub const SIZES: &[u64] = &[1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000];

/// A lock-free histogram with fixed buckets. An observation costs a short binary search and two atomic additions.
#[derive(Debug)]
pub struct Histogram {
    bounds: &'static [u64],
    /// One count per bound, plus a final overflow bucket.
    counts: Box<[AtomicU64]>,
    sum: AtomicU64,
}

impl Histogram {
    /// Creates an empty histogram. `bounds` are the inclusive upper bounds of the buckets, in ascending order.
    #[must_use]
    pub fn new(bounds: &'static [u64]) -> Self {
        let counts = (0..=bounds.len()).map(|_| AtomicU64::new(0)).collect();
        Self { bounds, counts, sum: AtomicU64::new(0) }
    }

    /// Creates a histogram for durations, with the `TIMES` buckets.
    #[must_use]
    pub fn of_times() -> Self {
        Self::new(TIMES)
    }

    /// Records a value.
    pub fn observe(&self, value: u64) {
        let bucket = self.bounds.partition_point(|&bound| bound < value);
        self.counts[bucket].fetch_add(1, Ordering::Relaxed);
        self.sum.fetch_add(value, Ordering::Relaxed);
    }

    /// Records the time elapsed since `start`.
    pub fn since(&self, start: Instant) {
        self.took(start.elapsed());
    }

    /// Records a duration, in nanoseconds.
    pub fn took(&self, time: Duration) {
        self.observe(u64::try_from(time.as_nanos()).unwrap_or(u64::MAX));
    }

    /// Returns each bucket's upper bound and cumulative count. The overflow bucket's bound is `None`.
    pub(crate) fn buckets(&self) -> Vec<(Option<u64>, u64)> {
        let ends = self.bounds.iter().copied().map(Some).chain([None]);
        let mut total = 0;
        ends.zip(&self.counts)
            .map(|(end, count)| {
                total += count.load(Ordering::Relaxed);
                (end, total)
            })
            .collect()
    }

    /// The number of values.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.counts.iter().map(|count| count.load(Ordering::Relaxed)).sum()
    }

    /// The sum of all values.
    #[must_use]
    pub fn sum(&self) -> u64 {
        self.sum.load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn histogram_buckets_are_cumulative() {
        let sizes = Histogram::new(&[1, 5, 10]);
        for value in [0, 1, 5, 6, 11] {
            sizes.observe(value);
        }
        assert_eq!(sizes.buckets(), [(Some(1), 2), (Some(5), 3), (Some(10), 4), (None, 5)]);
        assert_eq!(sizes.sum(), 23);
    }

    #[test]
    fn bucket_bounds_are_strictly_increasing() {
        for bounds in [TIMES, SIZES] {
            assert!(bounds.windows(2).all(|pair| pair[0] < pair[1]));
        }
    }
}
