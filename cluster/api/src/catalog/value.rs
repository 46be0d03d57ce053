//! Values quantities at their items' costs, and totals them by currency and by unit. Grams and pieces are never added together.

use std::collections::BTreeMap;

use holdfast_model::{Amount, Cost, Currency, MAX_TOTAL, Quantity, Unit};

use crate::wire::macros::{open_requests, open_responses};

open_requests! {
    /// The cost of one or more pieces, or of whole units such as kilograms.
    ItemCost {
        /// The amount in minor units, such as cents.
        #[cfg_attr(feature = "openapi", schemars(range(max = crate::openapi::MAX_TOTAL)))]
        #[serde(deserialize_with = "minor_units")]
        amount_minor: u64,
        /// The ISO 4217 code of the currency.
        currency: Currency,
        ;
        /// The number of pieces or whole units that the amount buys, as in 12.00 per 24. The default is 1.
        per?: Option<Quantity>,
    }
}

open_responses! {
    /// One of an item's costs, which applied until the next.
    DatedCost {
        /// The time from which it applied, in UTC. The first cost also covers the time before, and may have the start of 1970.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::utc"))]
        from: String,
        /// The rounded cost of one. Absent if it was removed at that time.
        cost?: Option<ItemCost>,
        /// The cost as it was stated, if that is for more than one.
        exact_cost?: Option<ItemCost>,
    }

    /// An item's change from whole numbers to a unit with decimals, as from 9 to 9.000 kg.
    UnitConversion {
        /// The last ledger record whose quantities are in whole numbers.
        after_seq: u64,
        /// The number by which those quantities are multiplied to read them in the item's unit.
        factor: u64,
    }

    /// A value at cost.
    Money {
        /// The amount in minor units, such as cents. It can be negative.
        amount_minor: i64,
        /// The ISO 4217 code of the currency.
        currency: Currency,
    }

    /// The total quantity of the items that share a unit.
    UnitTotal {
        /// The unit. Absent for whole pieces.
        unit?: Option<Unit>,
        /// The quantity as it is stocked: 1500 for 1.5 kg with three decimals.
        qty: i64,
    }
}

fn minor_units<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    let amount: u64 = serde::Deserialize::deserialize(deserializer)?;
    if amount > MAX_TOTAL {
        Err(serde::de::Error::custom(holdfast_model::AmountError(amount)))
    } else {
        Ok(amount)
    }
}

/// The nearest number that JSON carries exactly.
fn clamped(number: i128) -> i64 {
    number.clamp(-i128::from(MAX_TOTAL), i128::from(MAX_TOTAL)) as i64
}

impl From<Amount> for ItemCost {
    fn from(amount: Amount) -> Self {
        Self::new(amount.minor_units(), amount.currency())
    }
}

impl From<Cost> for ItemCost {
    fn from(cost: Cost) -> Self {
        Self { per: Quantity::new(cost.per()).ok().filter(|_| cost.is_exact()), ..cost.amount().into() }
    }
}

impl From<ItemCost> for Cost {
    fn from(cost: ItemCost) -> Self {
        let amount =
            Amount::new(cost.amount_minor.min(MAX_TOTAL), cost.currency).expect("the amount is capped");
        Self::new(amount, cost.per.unwrap_or(Quantity::ONE))
    }
}

/// A response's `cost` and `exactCost`.
pub(super) fn rounded_and_exact(cost: Option<Cost>) -> (Option<ItemCost>, Option<ItemCost>) {
    (cost.map(|cost| cost.rounded().into()), cost.filter(|cost| cost.is_exact()).map(Into::into))
}

impl DatedCost {
    /// The cost, without rounding.
    #[must_use]
    pub fn exact(&self) -> Option<Cost> {
        self.exact_cost.as_ref().or(self.cost.as_ref()).cloned().map(Into::into)
    }
}

impl Money {
    /// The value of `qty` stocked units of an item with this `cost` and `unit`. A half rounds away from zero, so that a reversal
    /// takes back exactly what its original added.
    #[must_use]
    pub fn of(qty: i64, cost: impl Into<Cost>, unit: Option<&Unit>) -> Self {
        let cost = cost.into();
        let scale = 10_i128.pow(unit.map_or(0, Unit::decimals).into()) * i128::from(cost.per());
        let exact = i128::from(qty) * i128::from(cost.amount().minor_units());
        let rounded = if scale == 1 { exact } else { (exact + exact.signum() * scale / 2) / scale };
        Self { amount_minor: clamped(rounded), currency: cost.currency() }
    }
}

/// Sums of values by currency.
#[derive(Debug, Clone, Default)]
pub struct MoneyTotals(Vec<(Currency, i128)>);

impl MoneyTotals {
    /// Adds a value.
    pub fn add(&mut self, value: &Money) {
        match self.0.iter_mut().find(|(currency, _)| *currency == value.currency) {
            Some((_, sum)) => *sum += i128::from(value.amount_minor),
            None => self.0.push((value.currency, value.amount_minor.into())),
        }
    }

    /// The sums that are not 0, in the order of their currencies' codes.
    #[must_use]
    pub fn to_vec(&self) -> Vec<Money> {
        let sums = self.0.iter().filter(|(_, sum)| *sum != 0);
        let mut sums =
            Vec::from_iter(sums.map(|&(currency, sum)| Money { amount_minor: clamped(sum), currency }));
        sums.sort_by_cached_key(|sum| sum.currency.to_string());
        sums
    }
}

/// A unit's name in lower case and its decimals, or `None` for pieces.
type UnitKey = Option<(String, u8)>;

/// Sums of quantities by unit.
#[derive(Debug, Clone, Default)]
pub struct UnitTotals(BTreeMap<UnitKey, (Option<Unit>, i128)>);

impl UnitTotals {
    /// Adds `qty` stocked units of an item with this `unit`.
    pub fn add(&mut self, qty: i64, unit: Option<&Unit>) {
        let key = unit.map(|unit| (unit.name().to_lowercase(), unit.decimals()));
        self.0.entry(key).or_insert_with(|| (unit.cloned(), 0)).1 += i128::from(qty);
    }

    /// The sums that are not 0: pieces first, and then by the unit's name.
    #[must_use]
    pub fn to_vec(&self) -> Vec<UnitTotal> {
        let sums = self.0.values().filter(|(_, qty)| *qty != 0);
        sums.map(|(unit, qty)| UnitTotal { unit: unit.clone(), qty: clamped(*qty) }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_weight_is_valued_by_the_whole_unit_and_rounds_the_same_way_in_both_directions() {
        let (kg, cost) = (Unit::new("kg", 3).unwrap(), Amount::new(1299, "EUR".parse().unwrap()).unwrap());
        let value = |grams| Money::of(grams, cost, Some(&kg)).amount_minor;
        assert_eq!([value(1500), value(-1500), value(1), value(0)], [1949, -1949, 1, 0]);
        assert_eq!(Money::of(3, cost, None).amount_minor, 3897);
        assert_eq!(Money::of(i64::MAX, cost, None).amount_minor.unsigned_abs(), MAX_TOTAL);
    }
}
