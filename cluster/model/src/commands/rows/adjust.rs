//! Corrects a row's available quantity, up or down.

use crate::commands::booking::step::ArrivalChange;
use crate::commands::prelude::*;
use crate::tables::Row;

pub struct Adjust<'a> {
    pub row: RowName<'a>,
    pub delta: i64,
    pub expected_version: Option<u64>,
    pub reason: &'a Reason,
    pub reference: Option<&'a Reference>,
}

impl<'a> Handler<'a> for Adjust<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            allows_floor_role: self.delta < 0,
            corrected_rows: 1,
            ..Properties::new(Role::Stock, Target::Row(self.row.store, self.row.item))
        }
    }

    fn check_limits(&self, _: &Inventory, _: &Context<'_>) -> Result<(), Refusal> {
        if self.delta == 0 { Err(out_of_range(self.row.key())) } else { Ok(()) }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        state.check_store(self.row.store, Some(self.row.item))?;
        let row = state.known_row(self.row)?;
        let ix = row.slot();
        state.check_version(ix, self.expected_version)?;
        let by = cx.by.with_note(self.reason, self.reference);
        let delta = self.delta;
        let fits = |row: &Row| delta > 0 || row.available.saturating_add(delta) >= 0;
        // A decision cannot take `available` below 0, but it may use the units of overdue holds by expiring them.
        if !cx.timing.is_fact() && !fits(state.rows.get(ix)) {
            let available = state.rows.get(ix).available.saturating_add_unsigned(state.due_on(ix));
            if available.saturating_add(delta) < 0 {
                return Err(Refusal::BelowZero { available, delta });
            }
            // Expiring holds increments the row's version, which is why `expected_version` was checked first.
            state.expire_due_on(step, ix, fits);
        }
        state.check_bookable(ix, MovementKind::Adjusted, delta)?;
        if delta > 0 && state.rules().filed_reports {
            step.arrival_changes.push((ix, ArrivalChange::Gain { record: step.records.len() }));
        }
        state.book(step, by, row, (MovementKind::Adjusted, delta, Cause::Row));
        debug_assert!(
            cx.timing.is_fact() || delta > 0 || state.rows.get(ix).available >= 0,
            "only a fact removes more than is available"
        );
        Ok(Success::applied(ix))
    }
}
