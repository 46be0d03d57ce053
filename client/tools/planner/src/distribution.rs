//! The negative binomial distribution, which describes units that leave a shelf in lumps at an uncertain rate.

/// Larger quantities, such as grams, are computed in steps of several units. That bounds the work, and keeps the probability of 0
/// from underflowing.
const MAX_STEPS_TO_TYPICAL: f64 = 400.0;
/// Ends a sum that rounding keeps from reaching its target.
const MAX_STEPS: u32 = 100_000;

/// An uncertain number of units.
#[derive(Debug, Clone, Copy)]
pub struct Units {
    pub mean: f64,
    pub variance: f64,
}

impl Units {
    /// The sum of two independent quantities.
    pub fn plus(self, other: Self) -> Self {
        Self { mean: self.mean + other.mean, variance: self.variance + other.variance }
    }

    /// The smallest number that is exceeded with a probability of at most `risk`.
    pub fn quantile(self, risk: f64) -> u64 {
        self.tails().find(|&(_, tail)| tail <= risk).map_or(0, |(units, _)| units.ceil() as u64)
    }

    /// The probability of more than `units`. It is no more exact than one in a billion.
    pub fn exceeds(self, units: f64) -> f64 {
        self.tails().find(|&(reached, tail)| reached >= units || tail < 1e-9).map_or(0.0, |(_, tail)| tail)
    }

    /// Ascending numbers of units, each with the probability of more.
    fn tails(self) -> impl Iterator<Item = (f64, f64)> {
        let step = ((self.mean + self.variance.sqrt()) / MAX_STEPS_TO_TYPICAL).max(1.0);
        let mean = (self.mean / step).max(1e-12);
        // The distribution needs more variance than mean, and becomes Poisson's as they meet.
        let success = mean / (self.variance / (step * step)).max(mean * 1.0001);
        let shape = mean * success / (1.0 - success);
        let (mut probability, mut tail) = (success.powf(shape), 1.0);
        (0..=MAX_STEPS).map(move |steps| {
            let count = f64::from(steps);
            tail -= probability;
            probability *= (count + shape) / (count + 1.0) * (1.0 - success);
            (count * step, if steps == MAX_STEPS { 0.0 } else { f64::max(tail, 0.0) })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantiles_match_the_poisson_and_geometric_distributions() {
        assert_eq!([0.5, 0.1, 0.01].map(|risk| Units { mean: 4.0, variance: 4.0 }.quantile(risk)), [4, 7, 9]);
        assert!((Units { mean: 1.0, variance: 2.0 }.exceeds(2.0) - 0.125).abs() < 1e-9);
        assert_eq!(Units { mean: 0.0, variance: 0.0 }.quantile(0.001), 0);
    }

    #[test]
    fn a_large_quantity_matches_the_exponential_distribution() {
        let grams = Units { mean: 1e9, variance: 1e18 }.quantile(0.05) as f64;
        assert!((grams / (1e9 * 20_f64.ln()) - 1.0).abs() < 0.01, "{grams}");
    }
}
