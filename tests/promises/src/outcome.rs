//! The results of a policy, measured on the simulated shelves.

use crate::setup::Mistake;

/// Why a picker found too little, judged by the state of the shelf when the promise was made.
#[derive(Clone, Copy)]
pub enum Cause {
    /// The goods were there, and left before the pick.
    WalkIn,
    /// The store knew that they were gone, and the centre did not yet.
    LateReport,
    /// An unrecorded loss, or a miscount.
    Loss,
    WrongDelivery,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The accepted order lines that the customer got in full, from whichever stores, and the others.
    pub kept: u64,
    pub undelivered: u64,
    /// By [`Cause`], each time that a picker found too little. A moved line can be short again.
    pub short_picks: [u64; 4],
    /// The lines that customers wanted, and those of them that were not on offer.
    pub wanted: u64,
    pub refused: u64,
    /// The kept lines that another store than the customer's own has completed.
    pub kept_elsewhere: u64,
    pub shipped_orders: u64,
    pub parcels: u64,
    /// Routine counts, counts after short picks, pick checks, scans of gaps and checks of the back room.
    pub counts: u64,
    /// The stock is sampled once for each store and day.
    pub store_days: u64,
    pub available_units: u64,
    pub withheld_units: u64,
    /// Only of a single run under a set-up.
    pub accuracy: Accuracy,
}

/// How far the books are from the shelves, summed over the mornings of all stores.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Accuracy {
    pub store_days: u64,
    pub wrong: u64,
    pub capped: u64,
    /// The ranking's counts, and those of them whose row was wrong.
    pub counts: u64,
    pub errors_found: u64,
    /// The wrong units by [`Mistake`].
    pub by_mistake: [u64; Mistake::ALL.len()],
}

impl Accuracy {
    /// All figures, in the order in which they are cached.
    pub fn figures(&mut self) -> impl Iterator<Item = &mut u64> {
        let Self { store_days, wrong, capped, counts, errors_found, by_mistake } = self;
        [store_days, wrong, capped, counts, errors_found].into_iter().chain(by_mistake)
    }
}

pub fn ratio(part: u64, whole: u64) -> f64 {
    part as f64 / whole as f64
}

impl Outcome {
    pub fn sum(runs: &[Self]) -> Self {
        runs.iter().fold(Self::default(), |sum, run| Self {
            short_picks: std::array::from_fn(|cause| sum.short_picks[cause] + run.short_picks[cause]),
            kept: sum.kept + run.kept,
            undelivered: sum.undelivered + run.undelivered,
            wanted: sum.wanted + run.wanted,
            refused: sum.refused + run.refused,
            kept_elsewhere: sum.kept_elsewhere + run.kept_elsewhere,
            shipped_orders: sum.shipped_orders + run.shipped_orders,
            parcels: sum.parcels + run.parcels,
            counts: sum.counts + run.counts,
            store_days: sum.store_days + run.store_days,
            available_units: sum.available_units + run.available_units,
            withheld_units: sum.withheld_units + run.withheld_units,
            accuracy: Accuracy::default(),
        })
    }

    pub fn all_short_picks(self) -> u64 {
        self.short_picks.iter().sum()
    }

    /// Per 1,000 accepted lines.
    pub fn per_thousand(self, lines: u64) -> f64 {
        1000.0 * ratio(lines, self.kept + self.undelivered)
    }

    pub fn short_rate(self) -> f64 {
        self.per_thousand(self.all_short_picks())
    }

    pub fn undelivered_rate(self) -> f64 {
        self.per_thousand(self.undelivered)
    }

    pub fn kept_share(self, baseline: Self) -> f64 {
        ratio(self.kept, baseline.kept)
    }

    pub fn parcels_per_order(self) -> f64 {
        ratio(self.parcels, self.shipped_orders)
    }

    /// In one store.
    pub fn counts_per_day(self) -> f64 {
        ratio(self.counts, self.store_days)
    }
}
