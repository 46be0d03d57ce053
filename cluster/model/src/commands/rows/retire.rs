//! Retires a row, so that it accepts no new holds, and optionally removes it.

use crate::commands::booking::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::{RowView, RunChange};

pub struct Retire<'a> {
    pub row: RowName<'a>,
    /// Whether to remove the row as well. It must be empty.
    pub remove: bool,
}

impl<'a> Handler<'a> for Retire<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Row(self.row.store, self.row.item))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let Some(ix) = state.find_row(self.row.store, self.row.item) else { return Ok(None) };
        let row = state.rows.get(ix);
        retry_if(row.retired && !self.remove, ix, row.last_seq)
    }

    fn begin_change(&self, state: &Inventory) -> Option<RunChange> {
        (!self.remove).then(|| state.begin_change(Some(self.row.store), self.row.item))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        // Unlike `check_store`, this allows a look-alike id: a retry that removed a store's last row must get "unknown row".
        state.check_store_has_record(self.row.store, Some(self.row.item))?;
        let ix = state.known_row(self.row)?;
        if self.remove {
            return state.retire_and_remove_row(step, cx.by, ix);
        }
        state.retire_row(step, cx.by, ix);
        Ok(Success::applied(ix.slot()))
    }
}

impl Inventory {
    fn retire_row(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow) {
        if !self.rows.get(ix.slot()).retired {
            self.book(step, by, ix, (MovementKind::Retired, 0, Cause::Row));
        }
    }

    /// Retires a row if necessary, and removes it. Refuses a row that is not empty.
    pub(crate) fn retire_and_remove_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
    ) -> Decision {
        self.check_empty(step, ix.slot())?;
        self.retire_row(step, by, ix);
        Ok(Success::applied(Outcome::Removed(self.remove_row(step, by, ix))))
    }

    /// Refuses to remove a row with units on hand, reserved or in transit. If only overdue holds remain, it expires them and succeeds.
    fn check_empty(&mut self, step: &mut Step, ix: RowSlot) -> Result<(), Refusal> {
        let row = self.rows.get(ix);
        let (on_hand, mut reserved) = (row.on_hand(), row.reserved);
        if reserved > 0 {
            reserved -= self.due_on(ix);
        }
        let moving = self.transfers.in_transit_on(ix);
        if on_hand == 0 && reserved == 0 && moving == 0 {
            self.expire_due_on(step, ix, |row| row.reserved == 0);
            return Ok(());
        }
        let in_transit = u64::try_from(moving).unwrap_or(u64::MAX);
        Err(Refusal::NotEmpty { row: self.row_key(ix), on_hand, reserved, in_transit })
    }

    /// Removes a retired row, and records the removal with a second `Retired` movement. The row's net transferred quantity is added
    /// to its item's transfer totals, so that the audit can still balance transfers.
    fn remove_row(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow) -> RowView {
        // Reset the row's settings, because its slot is used again if the row returns.
        self.book_with(step, by, ix, (MovementKind::Retired, 0, Cause::Row), |_, extra| {
            (extra.low_stock_at, extra.signal_basis, extra.planned_buffer, extra.ranking_buffer) =
                Default::default();
            extra.sale_stopped = false;
        });
        step.ignore_last_crossing();
        self.undo.push(|| Undo::Timeline(self.timeline.mark(ix.slot())));
        let view = self.row_view(ix.slot());
        self.sums.stock = self.sums.stock.wrapping_sub(self.row_digest(ix.slot()));
        let row = self.rows.get(ix.slot());
        debug_assert!(
            row.retired && row.available == 0 && row.reserved == 0,
            "only an empty row is removed: {row:?}"
        );
        debug_assert_eq!(self.transfers.in_transit_on(ix.slot()), 0, "no transfer is open on a removed row");
        let (item, net_out) = (row.item, row.net_out());
        let names = self.row_names(ix.slot());
        self.timeline.clear_row(&mut self.sums.keys, (ix.slot(), names));
        self.leave_agreements(ix.slot());
        self.rows.remove(ix.slot());
        self.change_sums(item, |sums| sums.net_out += net_out);
        view
    }

    pub(super) fn row_digest(&self, ix: RowSlot) -> u128 {
        self.rows.get(ix).digest(self.row_names(ix))
    }
}
