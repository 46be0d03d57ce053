//! [`LiveRow`] proves that a row exists, and booking requires one. A bare slot does not, because holds and transfers outlive removed rows.

use super::terms::check_expected_version;
use crate::commands::prelude::*;
use crate::tables::rows::spread;

/// A row that has not been removed. Only this module can make one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LiveRow(RowSlot);

impl LiveRow {
    pub const fn slot(self) -> RowSlot {
        self.0
    }

    /// Wraps a removed row without a check. Only the replay of model version 7, which books units onto such rows, and its repair need this.
    pub const fn stranded(slot: RowSlot) -> Self {
        Self(slot)
    }
}

impl Inventory {
    #[inline]
    pub(crate) fn live_row(&self, slot: RowSlot) -> Option<LiveRow> {
        (!self.rows.get(slot).removed).then_some(LiveRow(slot))
    }

    pub(crate) fn find_live_row(&self, store: &StoreId, item: &ItemId) -> Option<LiveRow> {
        self.find_row(store, item).map(LiveRow)
    }

    pub(crate) fn known_row(&self, name: RowName<'_>) -> Result<LiveRow, Refusal> {
        self.find_live_row(name.store, name.item).ok_or_else(|| name.unknown())
    }

    /// Finds a row, or creates an empty one for goods that have turned up in a store without it.
    pub(crate) fn row_or_create(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
    ) -> LiveRow {
        self.find_live_row(name.store, name.item).unwrap_or_else(|| self.create_row(step, by, name, 0))
    }

    /// The row in a slot that a hold or a transfer refers to. A removed row is created again, so that units can return to it.
    #[inline]
    pub(crate) fn revive_row_if_removed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        slot: RowSlot,
    ) -> LiveRow {
        match self.live_row(slot) {
            Some(row) => row,
            None if !self.rules().removed_rows_return => LiveRow::stranded(slot),
            None => {
                let RowKey { store, item } = self.row_key(slot);
                self.create_row(step, by, RowName { store: &store, item: &item }, 0)
            }
        }
    }

    /// Creates a row with `opening` units on hand and books its `Created` movement. A row that was removed gets its old slot back.
    pub(crate) fn create_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        opening: u64,
    ) -> LiveRow {
        debug_assert!(self.find_row(name.store, name.item).is_none(), "a store has one row of an item");
        let (store, item) = (self.intern_store(name.store), self.items.intern(name.item));
        let hash = spread(store, self.items.hash(item));
        self.undo.push(|| match self.rows.find(hash, |old| (old.store, old.item) == (store, item)) {
            Some(removed) => Undo::Row(removed, self.rows.get(removed).clone()),
            None => Undo::RowAdded,
        });
        let ix = LiveRow(self.rows.create(hash, (store, item), opening));
        self.book(step, by, ix, (MovementKind::Created, signed(opening), Cause::Row));
        if self.catalog.has_stop_sales() {
            step.new_rows.push(ix.0);
        }
        ix
    }

    pub(crate) fn check_version(&self, ix: RowSlot, expected: Option<u64>) -> Result<(), Refusal> {
        let current = self.rows.get(ix).version.get();
        expected.map_or(Ok(()), |expected| check_expected_version(Some(current), expected))
    }
}
