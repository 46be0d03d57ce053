//! Changes a row's safety stock, backorder limit and signals.

use crate::commands::prelude::*;
use crate::{Policy, RunChange, SignalBasis};

/// A field that is `None` stays unchanged.
pub struct SetPolicy<'a> {
    pub row: RowName<'a>,
    pub safety_stock: Option<u64>,
    pub planned_safety_stock: Option<u64>,
    pub ranking_buffer: Option<u64>,
    pub backorder_limit: Option<u64>,
    /// `Some(None)` removes the level.
    pub low_stock_at: Option<Option<u64>>,
    pub signal_basis: Option<SignalBasis>,
    pub expected_version: Option<u64>,
}

impl<'a> Handler<'a> for SetPolicy<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Row(self.row.store, self.row.item))
    }

    fn begin_change(&self, state: &Inventory) -> Option<RunChange> {
        Some(state.begin_change(Some(self.row.store), self.row.item))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        state.check_store(self.row.store, Some(self.row.item))?;
        let ix = state.known_row(self.row)?;
        let Self { safety_stock, backorder_limit, low_stock_at, expected_version, .. } = *self;
        state.check_version(ix.slot(), expected_version)?;
        let old = state.rows.get(ix.slot()).policy();
        let old_extra = state.extras.get(ix.slot());
        let old_buffer = old_extra.planned_buffer;
        // The safety stock is a manual minimum plus a planned buffer. With a minimum of 5, a plan of 8 adds 3, and a plan of 2 adds 0.
        let minimum = safety_stock.unwrap_or(old.safety_stock.saturating_sub(old_buffer));
        let planned = self.planned_safety_stock.or(safety_stock).unwrap_or(old.safety_stock);
        let buffer = planned.saturating_sub(minimum);
        let policy = Policy {
            safety_stock: minimum + buffer,
            backorder_limit: backorder_limit.unwrap_or(old.backorder_limit),
        };
        let level = low_stock_at.unwrap_or(old_extra.low_stock_at);
        let ranking = self.ranking_buffer.unwrap_or(old_extra.ranking_buffer);
        if !policy.is_possible() || level > Some(MAX_TOTAL) || ranking > MAX_TOTAL {
            return Err(out_of_range(state.row_key(ix.slot())));
        }
        let basis = self.signal_basis.unwrap_or(old_extra.signal_basis);
        let before =
            (old, old_extra.low_stock_at, old_extra.signal_basis, old_buffer, old_extra.ranking_buffer);
        // Settings that are sent again unchanged book no movement.
        if (policy, level, basis, buffer, ranking) != before {
            let booking = (MovementKind::Policy, 0, Cause::Policy(policy));
            state.book_with(step, cx.by, ix, booking, |row, extra| {
                row.set_policy(policy);
                (extra.low_stock_at, extra.signal_basis, extra.planned_buffer) = (level, basis, buffer);
                extra.ranking_buffer = ranking;
            });
        }
        Ok(Success::applied(ix.slot()))
    }
}
