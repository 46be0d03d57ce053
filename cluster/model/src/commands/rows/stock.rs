//! Creates and adjusts rows.

use crate::commands::booking::book::out_of_range;
use crate::commands::booking::live_row::LiveRow;
use crate::commands::booking::step::ArrivalChange;
use crate::commands::op::Timing;
use crate::commands::{Attribution, Decision, OutcomeRef, RowName, Step, Success};
use crate::tables::{Row, RowSlot};
use crate::{CatalogRefusal, Cause, Inventory, MAX_TOTAL, MovementKind, Refusal};

impl Inventory {
    pub(crate) fn create_sku(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (name, found): (RowName<'_>, Option<RowSlot>),
        opening: u64,
    ) -> Decision {
        if let Some(ix) = found {
            let current_version = self.rows.get(ix).version.get();
            return Err(Refusal::SkuExists { row: name.key(), current_version });
        }
        if self.catalog.components(name.item).is_some() {
            return Err(CatalogRefusal::IsKit(name.item.clone()).into());
        }
        self.check_not_alias(name.item)?;
        if opening > MAX_TOTAL {
            return Err(out_of_range(name.key()));
        }
        Ok(Success::applied(OutcomeRef::Row(self.create_row(step, by, name, opening).slot())))
    }

    pub(crate) fn adjust(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        delta: i64,
        timing: Timing,
    ) -> Decision {
        let fits = |row: &Row| delta > 0 || row.available.saturating_add(delta) >= 0;
        if !timing.is_fact() && !fits(self.rows.get(ix.slot())) {
            let available =
                self.rows.get(ix.slot()).available.saturating_add_unsigned(self.due_on(ix.slot()));
            if available.saturating_add(delta) < 0 {
                return Err(Refusal::BelowZero { available, delta });
            }
            // Expiring holds increments the row's version, which is why `expected_version` was checked first.
            self.expire_due_on(step, ix.slot(), fits);
        }
        self.check_bookable(ix.slot(), MovementKind::Adjusted, delta)?;
        if delta > 0 && self.rules().filed_reports {
            step.arrival_changes.push((ix.slot(), ArrivalChange::Gain { record: step.records.len() }));
        }
        self.book(step, by, ix, (MovementKind::Adjusted, delta, Cause::Row));
        debug_assert!(
            timing.is_fact() || delta > 0 || self.rows.get(ix.slot()).available >= 0,
            "only a fact removes more than is available"
        );
        Ok(Success::applied(OutcomeRef::Row(ix.slot())))
    }

    pub(crate) fn check_version(&self, ix: RowSlot, expected: Option<u64>) -> Result<(), Refusal> {
        let current_version = self.rows.get(ix).version.get();
        match expected {
            Some(expected) if expected != current_version => {
                Err(Refusal::VersionConflict { current_version })
            }
            _ => Ok(()),
        }
    }
}
