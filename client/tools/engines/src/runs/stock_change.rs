//! How much an import or an undo changes the stock on hand.

use std::fmt;

use serde::Serialize;

use crate::output::quantity;

/// A sum over rows, in the shape of `-o json`. One row's gain does not offset another's loss.
#[derive(Debug, Clone, Copy, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct StockChange {
    /// The number of rows whose on hand changes.
    pub rows: u64,
    pub units_added: u64,
    pub units_removed: u64,
    /// The units on hand before, including those of the rows that do not change. A negative balance counts as 0.
    pub units_before: u64,
}

impl StockChange {
    /// Adds a row's on hand before and after.
    pub fn add(&mut self, before: i64, after: i64) {
        self.add_in_unit(before, after, 0);
    }

    /// Like [`Self::add`], for an item whose unit has `decimals`. A started kilogram counts as one unit, so that a cheese does not outweigh a store.
    pub fn add_in_unit(&mut self, before: i64, after: i64, decimals: u8) {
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
        let (units, rows) = (quantity(self.units(), "unit", "units"), quantity(self.rows, "row", "rows"));
        write!(f, "{units} in {rows} ({} removed, {} added)", self.units_removed, self.units_added)
    }
}
