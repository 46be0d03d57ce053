//! Ranks stores that can supply equally much, for sourcing and rerouting.

use std::iter::Sum;

use crate::tables::RowSlot;
use crate::{GroupId, Inventory, Strategy};

/// The fixed-point 1. Every number up to 46 divides it, so that equal sums of small fractions tie exactly.
const ONE: u64 = 9_419_588_158_802_421_600;

/// A score for the risk that a store will not find the units on its shelf. The store with the lowest sum wins.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Penalty(u128);

impl Penalty {
    /// The lowest penalty. A search can stop at the first store that has it.
    pub const NONE: Self = Self(0);

    /// The penalty for leaving `left` units on a row whose last `doubtful` units (its ranking buffer) may not really exist. `Ordered`
    /// penalizes only dipping into them. `Deepest` gives 1 / (spare + 1), so 3 spare units cost 1/4, and 1 more per doubtful unit taken.
    fn of(strategy: Strategy, left: u64, doubtful: u64) -> Self {
        match (strategy, left.checked_sub(doubtful)) {
            (Strategy::Ordered, Some(_)) => Self::NONE,
            (Strategy::Ordered, None) => Self(ONE.into()),
            (Strategy::Deepest, Some(spare)) => Self((ONE / (spare + 1)).into()),
            (Strategy::Deepest, None) => Self(u128::from(ONE) * u128::from(doubtful - left + 1)),
        }
    }
}

impl Sum for Penalty {
    fn sum<I: Iterator<Item = Self>>(penalties: I) -> Self {
        Self(penalties.fold(0, |sum, penalty| sum.saturating_add(penalty.0)))
    }
}

impl Inventory {
    /// A group's strategy, or the default if there is no such group.
    pub(crate) fn strategy_of(&self, group: &GroupId) -> Strategy {
        self.groups.get(group).map_or_default(|known| known.strategy)
    }

    /// The penalty for taking `qty` units from a row with `free` units above its safety stock. If `free` is 0, the units are backordered or
    /// incoming rather than on the shelf, and there is no penalty.
    pub(crate) fn penalty(&self, strategy: Strategy, row: RowSlot, free: u64, qty: u64) -> Penalty {
        if free == 0 {
            return Penalty::NONE;
        }
        // The ranking buffer includes the safety stock, which `free` has left out already.
        let doubtful = match self.extras.get(row).ranking_buffer {
            0 => 0,
            buffer => buffer.saturating_sub(self.rows.get(row).safety_stock.get()),
        };
        Penalty::of(strategy, free.saturating_sub(qty), doubtful)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::MAX_TOTAL;

    #[test]
    fn each_unit_lowers_the_deepest_penalty_both_inside_and_above_the_buffer() {
        let penalties = (0..1000).chain([MAX_TOTAL]).map(|left| Penalty::of(Strategy::Deepest, left, 20));
        assert!(penalties.chain([Penalty::NONE]).is_sorted_by(|fewer, more| fewer > more));
    }

    #[test]
    fn the_largest_buffers_do_not_overflow_a_sum() {
        let worst = Penalty::of(Strategy::Deepest, 0, MAX_TOTAL);
        assert!(std::iter::repeat_n(worst, 10_000).sum::<Penalty>() > worst);
    }
}
