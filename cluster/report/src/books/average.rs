//! Computes the periodic weighted average cost of each item with invoiced receipts, over all stores.
//!
//! 100 bottles at 6.00 open the month, and 50 more are invoiced at 7.50. Their average is (600.00 + 375.00) / 150, or 6.50.

use std::collections::HashMap;

use holdfast_model::{Cost, Currency, ItemId, Unit};

use super::RowPeriod;

/// One item's sums. Each pair is of units and their value.
#[derive(Default)]
pub(super) struct Average {
    /// The stock at the start, including that in transit and the opening stock of new rows.
    opening: [i128; 2],
    purchases: [i128; 2],
    invoiced: [i128; 2],
    decimals: u8,
    currencies: Vec<Currency>,
    lacks_cost: bool,
    cost: Option<Cost>,
    /// The part of the item's revaluation that the stores so far have rounded away.
    pub carry: i128,
}

/// The averages of a period. Add every row of the chain, and then call [`Self::finish`].
#[derive(Default)]
pub struct Averages(HashMap<ItemId, Average>);

impl Averages {
    /// Adds a row's period, as it is valued without averages.
    pub fn add(&mut self, row: &RowPeriod) {
        fn add(sum: &mut [i128; 2], side: usize, parts: &[i64]) {
            sum[side] += parts.iter().copied().map(i128::from).sum::<i128>();
        }
        let sums = self.0.entry(row.cost_owner.clone()).or_default();
        sums.decimals = row.tags.unit.as_ref().map_or(0, Unit::decimals);
        sums.lacks_cost |= row.lacks_cost;
        add(&mut sums.opening, 0, &[row.figures.opening, row.figures.opening_stock, row.in_transit[0]]);
        add(&mut sums.purchases, 0, &[row.figures.received]);
        (0..2).for_each(|side| add(&mut sums.invoiced, side, &[row.invoiced[side]]));
        for it in &row.values {
            let opening =
                [it.figures.opening, it.figures.opening_stock, it.in_transit_opening, it.earlier_periods];
            add(&mut sums.opening, 1, &opening);
            add(&mut sums.purchases, 1, &[it.figures.received]);
            if !sums.currencies.contains(&it.currency) {
                sums.currencies.push(it.currency);
            }
        }
    }

    /// Computes the averages, and returns them by item.
    pub fn finish(&mut self) -> Vec<(ItemId, Cost)> {
        self.0.values_mut().for_each(|sums| sums.cost = sums.compute());
        self.0.retain(|_, sums| sums.cost.is_some());
        let mut costs =
            Vec::from_iter(self.0.iter().filter_map(|(item, sums)| Some((item.clone(), sums.cost?))));
        costs.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        costs
    }

    pub(super) fn cost(&self, item: &ItemId) -> Option<Cost> {
        self.0.get(item)?.cost
    }

    pub(super) fn get_mut(&mut self, item: &ItemId) -> Option<&mut Average> {
        self.0.get_mut(item).filter(|sums| sums.cost.is_some())
    }
}

impl Average {
    /// An item whose currency has changed in the period has no average.
    fn compute(&self) -> Option<Cost> {
        let ([currency], 1..) = (&self.currencies[..], self.invoiced[0]) else { return None };
        let [units, value] = if self.lacks_cost {
            self.invoiced
        } else if self.opening[0] > 0 && self.opening[1] >= 0 {
            [0, 1].map(|side| self.opening[side] + self.purchases[side])
        } else {
            self.purchases
        };
        let value = u128::try_from(value).ok()?.checked_mul(10_u128.pow(self.decimals.into()))?;
        Cost::of_fraction(value, units.try_into().ok()?, *currency)
    }
}
