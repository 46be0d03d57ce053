//! Creates, finds and adjusts rows.

use super::lines::MergedLine;
use super::op::Timing;
use super::step::{Attribution, RowName, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::rows::{Row, signed, spread};
use crate::inventory::tables::undo::Undo;
use crate::{CatalogRefusal, Cause, MAX_TOTAL, MovementKind, Refusal, RowKey};

impl Inventory {
    pub(super) fn create_sku(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (name, found): (RowName<'_>, Option<u32>),
        opening: u64,
    ) -> Decision {
        if let Some(ix) = found {
            let current_version = self.rows.get(ix).version.get();
            return Err(Refusal::SkuExists { row: name.key(), current_version });
        }
        if self.catalog.components(name.item).is_some() {
            return Err(CatalogRefusal::IsKit(name.item.clone()).into());
        }
        if opening > MAX_TOTAL {
            return Err(out_of_range(name.key()));
        }
        Ok(Success::applied(OutcomeRef::Row(self.create_row(step, by, name, opening))))
    }

    /// Finds a row, or creates an empty one for goods that have turned up in a store without it.
    pub(super) fn row_or_create(&mut self, step: &mut Step, by: Attribution<'_>, name: RowName<'_>) -> u32 {
        self.find_row(name.store, name.item).unwrap_or_else(|| self.create_row(step, by, name, 0))
    }

    /// Refuses the lines of items that no store has ever had.
    pub(super) fn check_items_are_known(&self, lines: &[MergedLine<'_>]) -> Result<(), Refusal> {
        let unknown = lines.iter().filter(|merged| self.items.find(merged.line.item.as_str()).is_none());
        let rows: Vec<RowKey> = unknown.map(MergedLine::key).collect();
        if rows.is_empty() { Ok(()) } else { Err(Refusal::UnknownItem { rows, omitted: 0 }) }
    }

    pub(super) fn create_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        name: RowName<'_>,
        opening: u64,
    ) -> u32 {
        let (store, item) = (self.stores.intern(name.store), self.items.intern(name.item));
        let hash = spread(store, self.items.hash(item));
        self.undo.push(|| match self.rows.find(hash, |old| (old.store, old.item) == (store, item)) {
            Some(removed) => Undo::Row(removed, self.rows.get(removed).clone()),
            None => Undo::RowAdded,
        });
        let ix = self.rows.create(hash, (store, item), opening);
        self.book(step, by, ix, (MovementKind::Created, signed(opening), Cause::Row));
        ix
    }

    pub(super) fn adjust(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        delta: i64,
        timing: Timing,
    ) -> Decision {
        let fits = |row: &Row| delta > 0 || row.available.saturating_add(delta) >= 0;
        if !timing.is_fact() && !fits(self.rows.get(ix)) {
            let available = self.rows.get(ix).available.saturating_add_unsigned(self.due_on(ix));
            if available.saturating_add(delta) < 0 {
                return Err(Refusal::BelowZero { available, delta });
            }
            // Expiring holds increments the row's version, which is why `expected_version` was checked first.
            self.expire_due_on(step, ix, fits);
        }
        self.check_bookable(ix, MovementKind::Adjusted, delta)?;
        self.book(step, by, ix, (MovementKind::Adjusted, delta, Cause::Row));
        Ok(Success::applied(OutcomeRef::Row(ix)))
    }

    pub(super) fn known_row(&self, name: RowName<'_>) -> Result<u32, Refusal> {
        self.find_row(name.store, name.item).ok_or_else(|| name.unknown())
    }

    pub(super) fn check_version(&self, ix: u32, expected: Option<u64>) -> Result<(), Refusal> {
        let current_version = self.rows.get(ix).version.get();
        match expected {
            Some(expected) if expected != current_version => {
                Err(Refusal::VersionConflict { current_version })
            }
            _ => Ok(()),
        }
    }
}

pub(super) fn out_of_range(row: RowKey) -> Refusal {
    Refusal::QuantityOutOfRange { row: Some(row) }
}
