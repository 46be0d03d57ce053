//! Quantities by row. Reports name rows by their keys, because a row may not exist yet, or may be merged later.

use crate::commands::prelude::*;

/// A multiset: a quantity for each key. A key whose quantity is 0 is not stored.
#[derive(Clone, PartialEq, Eq)]
pub struct Units<K = RowKey>(BTreeMap<K, u64>);

impl<K> Default for Units<K> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<K: Ord + Clone> Units<K> {
    pub fn of(&self, key: &K) -> u64 {
        self.0.get(key).copied().unwrap_or(0)
    }

    pub fn add(&mut self, key: &K, qty: u64) {
        if qty > 0 {
            let sum = self.0.entry(key.clone()).or_default();
            *sum = sum.saturating_add(qty);
        }
    }

    /// Removes up to `qty` units, and returns their number.
    pub fn take(&mut self, key: &K, qty: u64) -> u64 {
        let available = self.0.remove(key).unwrap_or(0);
        self.add(key, available.saturating_sub(qty));
        available.min(qty)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&K, u64)> {
        self.0.iter().map(|(key, qty)| (key, *qty))
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Subtracts `other` key by key, and drops the keys that reach 0.
    pub fn less(&self, other: &Self) -> Self {
        let mut rest = Self::default();
        for (key, qty) in self.iter() {
            rest.add(key, qty.saturating_sub(other.of(key)));
        }
        rest
    }
}

impl Units {
    pub fn lines(&self) -> Vec<Line> {
        self.iter().filter_map(|(row, qty)| line_of(row, qty)).collect()
    }
}

pub fn row_of(line: &Line) -> RowKey {
    RowKey { store: line.store.clone(), item: line.item.clone() }
}

/// A line for `qty` units of `row`, capped at `MAX_TOTAL`, or `None` for 0.
pub fn line_of(row: &RowKey, qty: u64) -> Option<Line> {
    let qty = Quantity::new(qty.min(MAX_TOTAL)).ok()?;
    Some(Line { store: row.store.clone(), item: row.item.clone(), qty })
}

impl Inventory {
    /// The row that has the goods of `row` after any merges.
    pub(crate) fn current_row(&self, row: &RowKey) -> RowKey {
        RowKey { store: row.store.clone(), item: self.stocked_as(&row.store, &row.item) }
    }

    /// The id of a row's item after any merges.
    pub(crate) fn final_item_of(&self, row: RowSlot) -> &ItemId {
        self.final_id(self.items.text(self.rows.get(row).item))
    }

    /// Sums `lines` by row, after following any merges.
    pub(crate) fn units_in(&self, lines: &[Line]) -> Units {
        let mut units = Units::default();
        for line in lines {
            units.add(&self.current_row(&row_of(line)), line.qty.get());
        }
        units
    }

    /// Rewrites `lines` to name their rows after any merges. Lines for the same row are combined, in order of first appearance.
    pub(crate) fn current_lines(&self, lines: &[Line]) -> Vec<Line> {
        let mut units = self.units_in(lines);
        let rows = lines.iter().map(|line| self.current_row(&row_of(line)));
        rows.filter_map(|row| line_of(&row, units.take(&row, u64::MAX))).collect()
    }

    /// Sums `units` across stores, under each item's id after any merges.
    pub(crate) fn by_item(&self, units: &Units) -> Units<ItemId> {
        let mut items = Units::default();
        for (row, qty) in units.iter() {
            items.add(self.final_id(&row.item), qty);
        }
        items
    }

    /// One quantity of each line of an order's hold, by row. `qty_of` selects it, for example the reserved or the confirmed units.
    pub(crate) fn order_units(&self, order: OrderSlot, qty_of: fn(&HoldLine) -> u64) -> Units {
        let mut units = Units::default();
        for line in self.holds.get(self.hold_of(order)).lines.iter() {
            units.add(&self.row_key(line.row), qty_of(&line));
        }
        units
    }
}
