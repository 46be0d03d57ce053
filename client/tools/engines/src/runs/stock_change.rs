//! How much an import or an undo changes the stock on hand.

use std::fmt;

use holdfast_sdk::api::UnitTotals;
use holdfast_sdk::model::Unit;
use serde::{Serialize, Serializer};

use crate::output::amounts::{by_unit, in_words};
use crate::output::quantity;

/// A sum over rows, in the shape of `-o json`. One row's gain does not offset another's loss. The `units_` sums mix all units, so
/// they only measure a change against its limit, and people are shown the totals by unit.
#[derive(Debug, Clone, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct StockChange {
    /// The number of rows whose on hand changes.
    pub rows: u64,
    pub units_added: u64,
    pub units_removed: u64,
    /// The units on hand before, including those of the rows that do not change. A negative balance counts as 0.
    pub units_before: u64,
    #[serde(serialize_with = "as_list")]
    added_by_unit: UnitTotals,
    #[serde(serialize_with = "as_list")]
    removed_by_unit: UnitTotals,
    #[serde(serialize_with = "as_list")]
    pub before_by_unit: UnitTotals,
}

fn as_list<S: Serializer>(totals: &UnitTotals, serializer: S) -> Result<S::Ok, S::Error> {
    totals.to_vec().serialize(serializer)
}

impl StockChange {
    /// Adds a row's on hand before and after an undo, whose released sums count grams.
    pub fn add_undone(&mut self, before: i64, after: i64, unit: Option<&Unit>) {
        self.add(before, after, unit, 0);
    }

    /// Likewise for an import. A started kilogram counts as one unit, so that a cheese does not outweigh a store.
    pub fn add_imported(&mut self, before: i64, after: i64, unit: Option<&Unit>) {
        self.add(before, after, unit, unit.map_or(0, Unit::decimals));
    }

    fn add(&mut self, before: i64, after: i64, unit: Option<&Unit>, decimals: u8) {
        self.before_by_unit.add(before.max(0), unit);
        self.added_by_unit.add(after.saturating_sub(before).max(0), unit);
        self.removed_by_unit.add(before.saturating_sub(after).max(0), unit);
        let whole = |quantity: u64| quantity.div_ceil(10_u64.pow(decimals.into()));
        self.rows += u64::from(before != after);
        self.units_before = self.units_before.saturating_add(whole(before.max(0).unsigned_abs()));
        let total = if after > before { &mut self.units_added } else { &mut self.units_removed };
        *total = total.saturating_add(whole(after.abs_diff(before)));
    }

    /// The units that are added or removed.
    pub fn units(&self) -> u64 {
        self.units_added.saturating_add(self.units_removed)
    }
}

impl fmt::Display for StockChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (removed, added) = (self.removed_by_unit.to_vec(), self.added_by_unit.to_vec());
        let mut changed = self.removed_by_unit.clone();
        for total in &added {
            changed.add(total.qty, total.unit.as_ref());
        }
        let (units, rows) = (in_words(&changed.to_vec()), quantity(self.rows, "row", "rows"));
        write!(f, "{units} in {rows} ({} removed, {} added)", by_unit(&removed), by_unit(&added))
    }
}
