//! Adds up one row's changes in a period, as quantities and at the costs of their times.
//!
//! Each balance and each change is rounded to minor units by itself, so that periods, stores and reports add up. Revaluation comes
//! from the unrounded values, and is 0 while the cost stays. The remainder of the rounding is part of the sales.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use holdfast_api::{ItemFigures, Money, PeriodValue};
use holdfast_model::{Cost, Currency, ItemId, TaggedItem, Unit, UtcMillis};

use super::average::Average;
use super::postings::{Column, IN_TRANSIT, ON_HAND};

/// An unrounded value counts in this fraction of a minor unit.
const FINE: i128 = 1_000_000_000;

impl Column {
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
            Self::OpeningStock | Self::Created => (&mut it.corrected, 1, Some(&mut it.opening_stock)),
            Self::LostInTransit => (&mut it.lost_in_transit, -1, None),
            Self::InTransit | Self::Renamed => return,
        };
        for figure in part.into_iter().chain([figure]) {
            *figure = figure.saturating_add(change.saturating_mul(sign));
        }
    }
}

/// The figures in one currency.
struct Valued {
    value: PeriodValue,
    /// By account, the closing value less the opening value and the changes, in units of [`FINE`].
    exact_gap: [i128; 2],
    /// The same from the rounded values, in minor units.
    rounded_gap: [i64; 2],
}

/// One row's period.
pub struct RowPeriod {
    /// The row's item, which may have been merged into another since.
    pub item: ItemId,
    /// The item under which a report lists it: the one that it had been merged into by the period's end.
    pub listed_as: ItemId,
    /// The item whose costs value it.
    pub(super) cost_owner: ItemId,
    /// Its unit, its category and those costs.
    pub tags: TaggedItem,
    /// Its quantities.
    pub figures: ItemFigures,
    /// The units on their way to the store at the start and at the end.
    pub in_transit: [i64; 2],
    /// Its figures in each currency that its cost has had.
    pub values: Vec<PeriodValue>,
    /// Whether a quantity had no cost at its time.
    pub lacks_cost: bool,
    /// The units and the value of the receipts that state their cost.
    pub(super) invoiced: [i64; 2],
    /// When its first change in the period occurred.
    pub first_change_at: Option<UtcMillis>,
}

/// How the units of a change are valued.
#[derive(Clone, Copy)]
pub enum Price {
    /// At the item's cost.
    Own,
    Invoice(Cost),
    /// At the cost of the item from which a merge has brought them.
    Merged(Option<Cost>),
}

pub struct RowBooks {
    period: RangeInclusive<UtcMillis>,
    pub row: RowPeriod,
    /// The cost of the whole period, if a close has computed one.
    average: Option<Cost>,
    /// The balances by account, once all later changes have been added.
    opening: [i64; 2],
    closing: [i64; 2],
    /// The lost and found units by time. They are rounded together, as in the report of losses.
    differences: BTreeMap<(UtcMillis, Column), i64>,
    values: Vec<Valued>,
}

impl RowBooks {
    /// Starts from the units that are on hand and in transit now.
    pub fn new(
        period: RangeInclusive<UtcMillis>,
        row: RowPeriod,
        average: Option<Cost>,
        now: [i64; 2],
    ) -> Self {
        Self {
            period,
            row,
            average,
            opening: now,
            closing: now,
            differences: BTreeMap::new(),
            values: Vec::new(),
        }
    }

    pub fn cost_at(&self, at: UtcMillis) -> Option<Cost> {
        self.average.filter(|_| self.period.contains(&at)).or_else(|| self.row.tags.cost_at(at))
    }

    /// Takes a change out of both balances, because it follows the period or is too new for it.
    pub const fn exclude(&mut self, change: i64, column: Column) {
        let account = column.account();
        self.opening[account] = self.opening[account].saturating_sub(change);
        self.closing[account] = self.closing[account].saturating_sub(change);
    }

    /// Adds a `change` of the account of `column`.
    pub fn add(&mut self, at: UtcMillis, change: i64, column: Column, price: Price) {
        if at < *self.period.start() || change == 0 {
            return;
        }
        if at > *self.period.end() {
            return self.exclude(change, column);
        }
        self.opening[column.account()] = self.opening[column.account()].saturating_sub(change);
        self.row.first_change_at = Some(self.row.first_change_at.map_or(at, |first| first.min(at)));
        column.add_to(&mut self.row.figures, change);
        match (column, price) {
            (Column::Lost | Column::Found | Column::LostInTransit, _) => {
                let sum = self.differences.entry((at, column)).or_default();
                *sum = sum.saturating_add(change);
            }
            (_, Price::Invoice(invoice)) => self.add_invoice(at, change, invoice),
            (_, Price::Merged(cost)) => self.value_change(cost, change, column),
            // These make up the average, so they keep their own cost.
            (Column::Received | Column::OpeningStock | Column::Created, Price::Own) => {
                self.value_change(self.row.tags.cost_at(at), change, column);
            }
            (_, Price::Own) => self.value_change(self.cost_at(at), change, column),
        }
    }

    /// Adds a receipt at its invoice cost. Unless that is part of an average, the stock gains only the item's cost.
    fn add_invoice(&mut self, at: UtcMillis, qty: i64, invoice: Cost) {
        let paid = self.amount(qty, invoice);
        self.row.invoiced =
            [self.row.invoiced[0].saturating_add(qty), self.row.invoiced[1].saturating_add(paid)];
        if self.average.is_some() {
            return self.value_change(Some(invoice), qty, Column::Received);
        }
        let it = &mut self.valued(invoice.currency()).value;
        it.figures.received = it.figures.received.saturating_add(paid);
        it.price_variance = it.price_variance.saturating_add(paid);
        if let Some((it, amount)) = self.value(self.cost_at(at), qty, Column::Received, -1) {
            it.price_variance = it.price_variance.saturating_sub(amount);
        }
    }

    /// Adds the variance of a receipt that was dated into a closed period after its close. The opening balance has its units.
    pub fn add_late_invoice(&mut self, at: UtcMillis, qty: i64, invoice: Cost) {
        let own = self.cost_at(at).map(|cost| (cost.currency(), -self.amount(qty, cost)));
        let is_averaged = self.average.is_some();
        for (currency, amount) in own.into_iter().chain([(invoice.currency(), self.amount(qty, invoice))]) {
            let it = self.valued(currency);
            it.value.earlier_periods = it.value.earlier_periods.saturating_add(amount);
            if is_averaged {
                it.add_to_gap(ON_HAND, -amount, -i128::from(amount) * FINE);
            } else {
                it.value.price_variance = it.value.price_variance.saturating_add(amount);
            }
        }
    }

    /// `average` is that of the row's item, which carries the rounding of its revaluation from store to store.
    pub fn close(mut self, average: Option<&mut Average>) -> RowPeriod {
        for ((at, column), change) in std::mem::take(&mut self.differences) {
            self.value_change(self.cost_at(at), change, column);
        }
        let before = self.row.tags.cost_at(UtcMillis(self.period.start().0.saturating_sub(1)));
        let after = self.cost_at(*self.period.end());
        for (account, column) in [(ON_HAND, Column::Corrected), (IN_TRANSIT, Column::InTransit)] {
            if let Some((it, amount)) = self.value(before, self.opening[account], column, -1) {
                *[&mut it.figures.opening, &mut it.in_transit_opening][account] = amount;
            }
            if let Some((it, amount)) = self.value(after, self.closing[account], column, 1) {
                *[&mut it.figures.closing, &mut it.in_transit_closing][account] = amount;
                it.negative_closing = it.figures.closing.min(0);
            }
        }
        let mut row = self.row;
        (row.figures.opening, row.figures.closing) = (self.opening[ON_HAND], self.closing[ON_HAND]);
        row.in_transit = [self.opening[IN_TRANSIT], self.closing[IN_TRANSIT]];
        // An undone import leaves changes that cancel each other.
        row.lacks_cost &= row.figures != ItemFigures::default() || self.closing[IN_TRANSIT] != 0;
        let mut carry = average.map(|average| &mut average.carry);
        row.values = self.values.into_iter().map(|valued| valued.settle(carry.as_deref_mut())).collect();
        row
    }

    fn value_change(&mut self, cost: Option<Cost>, change: i64, column: Column) {
        if let Some((value, amount)) = self.value(cost, change, column, -1) {
            column.add_to(&mut value.figures, amount);
        }
    }

    fn amount(&self, qty: i64, cost: Cost) -> i64 {
        Money::of(qty, cost, self.row.tags.unit.as_ref()).amount_minor
    }

    /// Values `qty`, and adds it with `sign` to the gap of the account of `column`. Returns its currency's figures and its value.
    fn value(
        &mut self,
        cost: Option<Cost>,
        qty: i64,
        column: Column,
        sign: i64,
    ) -> Option<(&mut PeriodValue, i64)> {
        self.row.lacks_cost |= qty != 0 && cost.is_none();
        let cost = cost.filter(|_| qty != 0)?;
        let amount = self.amount(qty, cost);
        let per = 10_i128.pow(self.row.tags.unit.as_ref().map_or(0, Unit::decimals).into())
            * i128::from(cost.per());
        // An average comes from rounded amounts, and only with those does its revaluation add up to 0.
        let exact = if per == 1 || self.average.is_some_and(|average| average != cost) {
            i128::from(amount) * FINE
        } else {
            (i128::from(qty) * i128::from(cost.amount().minor_units())).saturating_mul(FINE) / per
        };
        let valued = self.valued(cost.currency());
        valued.add_to_gap(column.account(), sign * amount, exact.saturating_mul(sign.into()));
        Some((&mut valued.value, amount))
    }

    fn valued(&mut self, currency: Currency) -> &mut Valued {
        let position = self.values.iter().position(|it| it.value.currency == currency).unwrap_or_else(|| {
            self.values.push(Valued {
                value: PeriodValue::new(currency),
                exact_gap: [0; 2],
                rounded_gap: [0; 2],
            });
            self.values.len() - 1
        });
        &mut self.values[position]
    }
}

impl Valued {
    const fn add_to_gap(&mut self, account: usize, rounded: i64, exact: i128) {
        self.exact_gap[account] = self.exact_gap[account].saturating_add(exact);
        self.rounded_gap[account] = self.rounded_gap[account].saturating_add(rounded);
    }

    /// Divides the gaps into revaluation and the remainder of the rounding. `carry` is what earlier rows have rounded away.
    fn settle(mut self, mut carry: Option<&mut i128>) -> PeriodValue {
        let revaluation = self.exact_gap.map(|gap| {
            let carry = carry.as_deref_mut().filter(|_| gap != 0);
            let gap = gap.saturating_add(carry.as_deref().copied().unwrap_or(0));
            let rounded = gap.saturating_add(gap.signum() * FINE / 2) / FINE;
            if let Some(carry) = carry {
                *carry = gap - rounded * FINE;
            }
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
