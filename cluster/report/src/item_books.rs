//! Adds up one item's changes in a period, as quantities and at the costs of their times.
//!
//! Each balance and each change is rounded to minor units by itself, so that periods, stores and reports add up. Revaluation comes
//! from the unrounded values, and is 0 while the cost stays. The remainder of the rounding is part of the sales.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use holdfast_api::{ItemFigures, ItemMovements, Money, PeriodValue};
use holdfast_model::{CatalogItem, Unit, UtcMillis};

/// The cause of a change.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Column {
    Received,
    Returned,
    TransferredIn,
    TransferCancelled,
    TransferredOut,
    Sold,
    Lost,
    Found,
    ToSupplier,
    Corrected,
    OpeningStock,
    /// Goods that were shipped to the store, or have ended their journey at either end.
    InTransit,
    LostInTransit,
}

/// The positions of the two accounts in an array.
const ON_HAND: usize = 0;
const IN_TRANSIT: usize = 1;

impl Column {
    const fn account(self) -> usize {
        if matches!(self, Self::InTransit | Self::LostInTransit) { IN_TRANSIT } else { ON_HAND }
    }

    /// Adds a `change` of the account. The columns of goods that leave are positive.
    fn add_to(self, it: &mut ItemFigures, change: i64) {
        let (figure, sign, part) = match self {
            Self::Received => (&mut it.received, 1, None),
            Self::Returned => (&mut it.returned, 1, None),
            Self::TransferredIn => (&mut it.transferred_in, 1, None),
            Self::TransferCancelled => (&mut it.transferred_in, 1, Some(&mut it.transfer_cancelled)),
            Self::TransferredOut => (&mut it.transferred_out, -1, None),
            Self::Sold => (&mut it.sold, -1, None),
            Self::Lost => (&mut it.lost, -1, None),
            Self::Found => (&mut it.found, 1, None),
            Self::ToSupplier => (&mut it.to_supplier, -1, None),
            Self::Corrected => (&mut it.corrected, 1, None),
            Self::OpeningStock => (&mut it.corrected, 1, Some(&mut it.opening_stock)),
            Self::LostInTransit => (&mut it.lost_in_transit, -1, None),
            Self::InTransit => return,
        };
        for figure in part.into_iter().chain([figure]) {
            *figure = figure.saturating_add(change.saturating_mul(sign));
        }
    }
}

/// The figures in one currency.
struct Valued {
    value: PeriodValue,
    /// By account, the closing value less the opening value and the changes, in minor units times the unit's scale.
    exact_gap: [i128; 2],
    /// The same from the rounded values, in minor units.
    rounded_gap: [i64; 2],
}

/// One item's period in one store.
pub struct ItemPeriod {
    /// The item, after any merges.
    pub entry: CatalogItem,
    /// Its quantities.
    pub figures: ItemFigures,
    /// The units on their way to the store at the end.
    pub in_transit: i64,
    /// Its figures in each currency that its cost has had.
    pub values: Vec<PeriodValue>,
    /// Whether a quantity had no cost at its time.
    pub lacks_cost: bool,
}

impl ItemPeriod {
    /// The line of the item report for a period that ends at `end`.
    #[must_use]
    pub fn into_line(self, end: UtcMillis) -> ItemMovements {
        let (cost, unit) = (self.entry.tagged.cost_at(end), self.entry.tagged.unit.clone());
        let lost = self.values.iter().map(|it| {
            crate::valuation::money(it.figures.lost.saturating_add(it.figures.lost_in_transit), it.currency)
        });
        let lost = crate::valuation::split(lost.filter(|it| it.amount_minor != 0).collect(), cost);
        let mut line = ItemMovements::new(self.entry, self.figures);
        line.closing_value = cost.map(|cost| Money::of(self.figures.closing, cost, unit.as_ref()));
        (line.lost_value, line.other_lost_values) = lost;
        line
    }
}

pub struct ItemBooks {
    period: RangeInclusive<UtcMillis>,
    entry: CatalogItem,
    /// The balances by account, once all later changes have been added.
    opening: [i64; 2],
    closing: [i64; 2],
    figures: ItemFigures,
    /// The lost and found units by time and reason. They are rounded together, as in the report of losses.
    differences: BTreeMap<(UtcMillis, Column, Box<str>), i64>,
    values: Vec<Valued>,
    lacks_cost: bool,
}

impl ItemBooks {
    /// Starts from the units that are on hand and in transit now.
    pub fn new(period: RangeInclusive<UtcMillis>, entry: CatalogItem, now: [i64; 2]) -> Self {
        let (figures, differences, values) = Default::default();
        Self { period, entry, opening: now, closing: now, figures, differences, values, lacks_cost: false }
    }

    pub const fn start(&self) -> UtcMillis {
        *self.period.start()
    }

    /// Adds a `change` of the account of `column`. Only losses need their `reason`.
    pub fn add(&mut self, at: UtcMillis, change: i64, column: Column, reason: &str) {
        if at < self.start() || change == 0 {
            return;
        }
        let account = column.account();
        self.opening[account] = self.opening[account].saturating_sub(change);
        if at > *self.period.end() {
            self.closing[account] = self.closing[account].saturating_sub(change);
            return;
        }
        column.add_to(&mut self.figures, change);
        if matches!(column, Column::Lost | Column::Found | Column::LostInTransit) {
            let sum = self.differences.entry((at, column, reason.into())).or_default();
            *sum = sum.saturating_add(change);
        } else {
            self.value_change(at, change, column);
        }
    }

    pub fn close(mut self) -> ItemPeriod {
        for ((at, column, _), change) in std::mem::take(&mut self.differences) {
            self.value_change(at, change, column);
        }
        let (before, end) = (UtcMillis(self.start().0 - 1), *self.period.end());
        for account in [ON_HAND, IN_TRANSIT] {
            if let Some((it, amount)) = self.value(before, self.opening[account], account, -1) {
                *[&mut it.figures.opening, &mut it.in_transit_opening][account] = amount;
            }
            if let Some((it, amount)) = self.value(end, self.closing[account], account, 1) {
                *[&mut it.figures.closing, &mut it.in_transit_closing][account] = amount;
            }
        }
        (self.figures.opening, self.figures.closing) = (self.opening[ON_HAND], self.closing[ON_HAND]);
        let scale = 10_i128.pow(self.entry.tagged.unit.as_ref().map_or(0, Unit::decimals).into());
        // An undone import leaves changes that cancel each other.
        let is_blank = self.figures == ItemFigures::default() && self.closing[IN_TRANSIT] == 0;
        ItemPeriod {
            values: self.values.into_iter().map(|valued| valued.settle(scale)).collect(),
            entry: self.entry,
            figures: self.figures,
            in_transit: self.closing[IN_TRANSIT],
            lacks_cost: self.lacks_cost && !is_blank,
        }
    }

    fn value_change(&mut self, at: UtcMillis, change: i64, column: Column) {
        if let Some((value, amount)) = self.value(at, change, column.account(), -1) {
            column.add_to(&mut value.figures, amount);
        }
    }

    /// Values `qty` at the cost of `at`, and adds it to the account's gap with `sign`. Returns its currency's figures and its value.
    fn value(
        &mut self,
        at: UtcMillis,
        qty: i64,
        account: usize,
        sign: i64,
    ) -> Option<(&mut PeriodValue, i64)> {
        let cost = self.entry.tagged.cost_at(at);
        self.lacks_cost |= qty != 0 && cost.is_none();
        let cost = cost.filter(|_| qty != 0)?;
        let position =
            self.values.iter().position(|it| it.value.currency == cost.currency()).unwrap_or_else(|| {
                let value = PeriodValue::new(cost.currency());
                self.values.push(Valued { value, exact_gap: [0; 2], rounded_gap: [0; 2] });
                self.values.len() - 1
            });
        let amount = Money::of(qty, cost, self.entry.tagged.unit.as_ref()).amount_minor;
        let exact = i128::from(sign) * i128::from(qty) * i128::from(cost.minor_units());
        let valued = &mut self.values[position];
        valued.exact_gap[account] = valued.exact_gap[account].saturating_add(exact);
        valued.rounded_gap[account] = valued.rounded_gap[account].saturating_add(sign * amount);
        Some((&mut valued.value, amount))
    }
}

impl Valued {
    /// Divides the gaps into revaluation and the remainder of the rounding.
    fn settle(mut self, scale: i128) -> PeriodValue {
        let revaluation = self.exact_gap.map(|gap| {
            let rounded = gap.saturating_add(gap.signum() * scale / 2) / scale;
            rounded.clamp(i64::MIN.into(), i64::MAX.into()) as i64
        });
        let [on_hand, in_transit] =
            [ON_HAND, IN_TRANSIT].map(|it| self.rounded_gap[it].saturating_sub(revaluation[it]));
        [self.value.revaluation, self.value.in_transit_revaluation] = revaluation;
        // The remainder of the goods in transit passes to the store with them.
        Column::TransferredIn.add_to(&mut self.value.figures, in_transit.saturating_neg());
        let column = if self.value.figures.sold == 0 { Column::Corrected } else { Column::Sold };
        column.add_to(&mut self.value.figures, on_hand.saturating_add(in_transit));
        self.value
    }
}
