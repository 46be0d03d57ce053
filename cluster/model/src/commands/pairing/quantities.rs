//! Reads quantities from the state as [`Units`], on the rows that have their goods after any merges.

use super::shares::units::{Units, line_of, row_of};
use crate::tables::{HoldLine, OrderSlot};
use crate::{Inventory, ItemId, Line, RowKey};

impl Inventory {
    /// The row that has the goods of `row` after any merges.
    pub(super) fn current_row(&self, row: &RowKey) -> RowKey {
        RowKey { store: row.store.clone(), item: self.stocked_as(&row.store, &row.item) }
    }

    pub(crate) fn units_in(&self, lines: &[Line]) -> Units {
        let mut units = Units::default();
        for line in lines {
            units.add(&self.current_row(&row_of(line)), line.qty.get());
        }
        units
    }

    /// One line for each current row of `lines`, in their order.
    pub(crate) fn current_lines(&self, lines: &[Line]) -> Vec<Line> {
        let mut units = self.units_in(lines);
        let rows = lines.iter().map(|line| self.current_row(&row_of(line)));
        rows.filter_map(|row| line_of(&row, units.take(&row, u64::MAX))).collect()
    }

    pub(super) fn by_item(&self, units: &Units) -> Units<ItemId> {
        let mut items = Units::default();
        for (row, qty) in units.iter() {
            items.add(self.final_id(&row.item), qty);
        }
        items
    }

    /// One quantity of each line of an order.
    pub(crate) fn order_units(&self, order: OrderSlot, qty_of: fn(&HoldLine) -> u64) -> Units {
        let mut units = Units::default();
        for line in self.holds.get(self.hold_of(order)).lines.iter() {
            units.add(&self.row_key(line.row), qty_of(&line));
        }
        units
    }
}
