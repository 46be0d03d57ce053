//! Writes money, and quantities in their units, for people.

use holdfast_files::money;
use holdfast_sdk::api::{Money, UnitTotal};
use holdfast_sdk::model::{Unit, to_decimal};

use super::quantity;

/// Writes a value, as in `12.99 EUR`.
pub fn value(value: &Money) -> String {
    money::format(value.amount_minor, value.currency)
}

/// Writes a value in each currency, as in `12.99 EUR + 3.00 GBP`.
pub fn values(values: &[Money]) -> String {
    Vec::from_iter(values.iter().map(value)).join(" + ")
}

/// Writes a stocked quantity in its unit, as in `1.500 kg`. Pieces are a bare number.
pub fn in_unit(qty: i64, unit: Option<&Unit>) -> String {
    unit.map_or_else(
        || qty.to_string(),
        |unit| format!("{} {}", to_decimal(qty, unit.decimals()), unit.name()),
    )
}

/// Writes a total in each unit, as in `3 + 1.500 kg`.
pub fn by_unit(totals: &[UnitTotal]) -> String {
    if totals.is_empty() {
        return "0".to_owned();
    }
    Vec::from_iter(totals.iter().map(|total| in_unit(total.qty, total.unit.as_ref()))).join(" + ")
}

/// Like [`by_unit`], for a sentence, as in `3 units + 1.500 kg`.
pub fn in_words(totals: &[UnitTotal]) -> String {
    if totals.is_empty() {
        return "0 units".to_owned();
    }
    let words = |total: &UnitTotal| match &total.unit {
        None => quantity(total.qty, "unit", "units"),
        unit => in_unit(total.qty, unit.as_ref()),
    };
    Vec::from_iter(totals.iter().map(words)).join(" + ")
}
