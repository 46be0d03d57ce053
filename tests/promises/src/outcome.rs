//! The results of a policy, measured on the simulated shelves.

/// Why a picker found too little, judged by the state of the shelf when the promise was made.
#[derive(Clone, Copy)]
pub enum Cause {
    /// The goods were there, and left before the pick.
    WalkIn,
    /// The store knew that they were gone, and the centre did not yet.
    LateReport,
    Loss,
    WrongDelivery,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The order lines that were picked in full.
    pub kept: u64,
    /// The others, by [`Cause`].
    pub broken: [u64; 4],
    /// The orders that got every line that the customer wanted.
    pub complete_orders: u64,
    /// The routine counts. A short pick is counted too, under every policy.
    pub counts: u64,
}

impl Outcome {
    pub fn sum(runs: &[Self]) -> Self {
        runs.iter().fold(Self::default(), |sum, run| Self {
            kept: sum.kept + run.kept,
            broken: std::array::from_fn(|cause| sum.broken[cause] + run.broken[cause]),
            complete_orders: sum.complete_orders + run.complete_orders,
            counts: sum.counts + run.counts,
        })
    }

    pub fn all_broken(self) -> u64 {
        self.broken.iter().sum()
    }

    pub fn per_thousand(self, lines: u64) -> f64 {
        1000.0 * lines as f64 / (self.kept + self.all_broken()) as f64
    }

    pub fn broken_rate(self) -> f64 {
        self.per_thousand(self.all_broken())
    }

    pub fn kept_share(self, baseline: Self) -> f64 {
        self.kept as f64 / baseline.kept as f64
    }
}
