//! Summary statistics over the rounds of a measurement.

use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The minimum, median and maximum of a set of values.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct Spread {
    pub min: f64,
    /// For an even number of values, the mean of the middle two.
    pub median: f64,
    pub max: f64,
}

impl Spread {
    /// Returns `None` if there are no values.
    ///
    /// # Panics
    /// If a value is NaN.
    pub fn of(figures: impl IntoIterator<Item = f64>) -> Option<Self> {
        let mut sorted: Vec<f64> = figures.into_iter().collect();
        sorted.sort_by(|left, right| left.partial_cmp(right).expect("no measurement is NaN"));
        let (&min, &max) = (sorted.first()?, sorted.last()?);
        let middle = sorted.len() / 2;
        let median = if sorted.len() % 2 == 1 {
            sorted[middle]
        } else {
            f64::midpoint(sorted[middle - 1], sorted[middle])
        };
        Some(Self { min, median, max })
    }

    /// The spread of the per-round ratios of two series, which cancels out changes in the machine's speed. Rounds that lack a value or
    /// have a denominator of 0 are skipped.
    pub fn of_ratios(left: &[f64], right: &[f64]) -> Option<Self> {
        let pairs = left.iter().zip(right).filter(|(_, right)| **right > 0.0);
        Self::of(pairs.map(|(left, right)| left / right))
    }
}

/// A quantile of `latencies` by nearest rank, in milliseconds. Returns `None` if there are none.
pub fn quantile_millis(latencies: &mut [Duration], quantile: f64) -> Option<f64> {
    latencies.sort_unstable();
    let rank = (latencies.len() as f64 * quantile).ceil() as usize;
    Some(latencies.get(rank.saturating_sub(1))?.as_secs_f64() * 1000.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spread_handles_odd_even_and_empty_inputs() {
        let of = |figures: &[f64]| Spread::of(figures.iter().copied()).unwrap();
        assert_eq!(of(&[3.0, 1.0, 2.0]), Spread { min: 1.0, median: 2.0, max: 3.0 });
        assert_eq!(of(&[4.0, 1.0, 2.0, 3.0]), Spread { min: 1.0, median: 2.5, max: 4.0 });
        assert_eq!(of(&[7.0]), Spread { min: 7.0, median: 7.0, max: 7.0 });
        assert_eq!(Spread::of([]), None);
    }

    #[test]
    fn ratios_are_taken_within_a_round() {
        // The machine was half as fast in the second round, which must not affect the ratio.
        let ratios = Spread::of_ratios(&[100.0, 50.0], &[10.0, 5.0]).unwrap();
        assert_eq!(ratios, Spread { min: 10.0, median: 10.0, max: 10.0 });
        assert_eq!(Spread::of_ratios(&[1.0, 2.0, 3.0], &[1.0, 0.0]).unwrap().max, 1.0);
        assert_eq!(Spread::of_ratios(&[1.0], &[]), None);
    }
}
