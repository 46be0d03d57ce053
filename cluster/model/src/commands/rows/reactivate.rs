//! Lets a retired row accept new holds again.

use crate::RunChange;
use crate::commands::prelude::*;

pub struct Reactivate<'a> {
    pub row: RowName<'a>,
}

impl<'a> Handler<'a> for Reactivate<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Row(self.row.store, self.row.item))
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let Some(ix) = state.find_row(self.row.store, self.row.item) else { return Ok(None) };
        let row = state.rows.get(ix);
        retry_if(!row.retired, ix, row.last_seq)
    }

    fn begin_change(&self, state: &Inventory) -> Option<RunChange> {
        Some(state.begin_change(Some(self.row.store), self.row.item))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        state.check_store(self.row.store, Some(self.row.item))?;
        let ix = state.known_row(self.row)?;
        state.book(step, cx.by, ix, (MovementKind::Reactivated, 0, Cause::Row));
        Ok(Success::applied(ix.slot()))
    }
}
