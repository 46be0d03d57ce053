//! Sets a row's policy, and retires, reactivates or removes the row.

use crate::commands::booking::live_row::LiveRow;
use crate::commands::op::requests::PolicyChange;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::{RowSlot, Undo};
use crate::{Cause, Inventory, MAX_TOTAL, MovementKind, Outcome, Policy, Refusal, RowView};

impl Inventory {
    pub(crate) fn set_policy(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        change: PolicyChange,
    ) -> Decision {
        let PolicyChange { safety_stock, backorder_limit, low_stock_at, expected_version, .. } = change;
        self.check_version(ix.slot(), expected_version)?;
        let old = self.rows.get(ix.slot()).policy();
        let old_buffer = self.extras.get(ix.slot()).planned_buffer;
        // A safety stock that is set directly is the minimum for every later plan.
        let minimum = safety_stock.unwrap_or(old.safety_stock.saturating_sub(old_buffer));
        let planned = change.planned_safety_stock.or(safety_stock).unwrap_or(old.safety_stock);
        let buffer = planned.saturating_sub(minimum);
        let policy = Policy {
            safety_stock: minimum + buffer,
            backorder_limit: backorder_limit.unwrap_or(old.backorder_limit),
        };
        let old_level = self.extras.get(ix.slot()).low_stock_at;
        let level = low_stock_at.unwrap_or(old_level);
        let old_ranking = self.extras.get(ix.slot()).ranking_buffer;
        let ranking = change.ranking_buffer.unwrap_or(old_ranking);
        if !policy.is_possible() || level > Some(MAX_TOTAL) || ranking > MAX_TOTAL {
            return Err(Refusal::QuantityOutOfRange { row: Some(self.row_key(ix.slot())) });
        }
        let old_basis = self.extras.get(ix.slot()).signal_basis;
        let basis = change.signal_basis.unwrap_or(old_basis);
        if (policy, level, basis, buffer, ranking) != (old, old_level, old_basis, old_buffer, old_ranking) {
            self.book_with(step, by, ix, (MovementKind::Policy, 0, Cause::Policy(policy)), |row, extra| {
                row.set_policy(policy);
                (extra.low_stock_at, extra.signal_basis, extra.planned_buffer) = (level, basis, buffer);
                extra.ranking_buffer = ranking;
            });
        }
        Ok(Success::applied(OutcomeRef::Row(ix.slot())))
    }

    pub(crate) fn retire_sku(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        remove: bool,
    ) -> Decision {
        if remove {
            self.check_empty(step, ix.slot())?;
        }
        if !self.rows.get(ix.slot()).retired {
            self.book(step, by, ix, (MovementKind::Retired, 0, Cause::Row));
        }
        if remove {
            return Ok(Success::applied(Outcome::Removed(self.remove_row(step, by, ix))));
        }
        Ok(Success::applied(OutcomeRef::Row(ix.slot())))
    }

    pub(crate) fn reactivate_sku(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow) -> Decision {
        self.book(step, by, ix, (MovementKind::Reactivated, 0, Cause::Row));
        Ok(Success::applied(OutcomeRef::Row(ix.slot())))
    }

    fn check_empty(&mut self, step: &mut Step, ix: RowSlot) -> Result<(), Refusal> {
        let row = self.rows.get(ix);
        let (on_hand, mut reserved) = (row.on_hand(), row.reserved);
        if reserved > 0 {
            reserved -= self.due_on(ix);
        }
        let under_way = self.transfers.in_transit_on(ix);
        if on_hand == 0 && reserved == 0 && under_way == 0 {
            self.expire_due_on(step, ix, |row| row.reserved == 0);
            return Ok(());
        }
        let in_transit = u64::try_from(under_way).unwrap_or(u64::MAX);
        Err(Refusal::NotEmpty { row: self.row_key(ix), on_hand, reserved, in_transit })
    }

    /// Removes a retired row, and records the removal with a second `Retired` movement. The row's net transferred quantity is added
    /// to its item's transfer totals, so that the audit can still balance transfers.
    fn remove_row(&mut self, step: &mut Step, by: Attribution<'_>, ix: LiveRow) -> RowView {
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
