//! Decides the deadline of a new hold, and changes that of an open one.

use super::basket::{Expiry, HoldRequest};
use crate::ClusterTime;
use crate::commands::prelude::*;
use crate::tables::Hold;

#[derive(Clone, Copy)]
pub struct NewDeadline {
    pub at: Option<ClusterTime>,
    /// See [`crate::tables::holds::terms::HoldTerms::has_default_deadline`].
    pub is_default: bool,
}

impl NewDeadline {
    pub fn of(hold: &Hold) -> Self {
        Self { at: hold.deadline(), is_default: hold.terms.has_default_deadline }
    }
}

impl Inventory {
    /// The deadline of a new hold: the request's time to live, or else `default_ms`, where 0 means none. `Expiry::Never` overrides both.
    #[inline]
    pub(crate) fn new_deadline(&self, request: &HoldRequest<'_>, default_ms: u64) -> NewDeadline {
        let default_ms = Some(default_ms.min(self.config.max_ttl_ms)).filter(|&ms| ms > 0);
        let ttl_ms = request.ttl_ms.or(default_ms).filter(|_| request.expiry != Expiry::Never);
        NewDeadline {
            at: ttl_ms.map(|ttl_ms| self.clock.now.plus(ttl_ms)),
            is_default: ttl_ms.is_some() && request.expiry == Expiry::Default,
        }
    }

    /// Moves the deadline of an open hold to `ttl_ms` from now, unless it has a later one or none.
    pub(crate) fn postpone(&mut self, step: &mut Step, by: Attribution<'_>, ix: HoldSlot, ttl_ms: u64) {
        let deadline = self.clock.now.plus(ttl_ms);
        if self.holds.get(ix).deadline().is_some_and(|old| old < deadline) {
            self.set_deadline(step, by, ix, NewDeadline { at: Some(deadline), is_default: false });
            if let Some(order) = self.holds.get(ix).order.and_then(|order| self.orders.find(order)) {
                self.raise_version(order);
            }
        }
    }

    /// Sets an open hold's deadline, and books an `Extended` movement on each of its rows, so that ledger readers see the new one.
    pub(crate) fn set_deadline(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        deadline: NewDeadline,
    ) {
        debug_assert!(self.holds.get(ix).ended_by.is_none(), "only an open hold gets a new deadline");
        let hold = self.holds.get(ix);
        let cause = Cause::Hold { hold: hold.id, expires_at: deadline.at, order: hold.order };
        let open: Vec<(RowSlot, u64)> = hold.reserved_lines().collect();
        for (row, qty) in open {
            let row = self.revive_row_if_removed(step, by, row);
            self.book(step, by, row, (MovementKind::Extended, signed(qty), cause.clone()));
        }
        let last_seq = self.clock.last_seq.0;
        self.change_hold(ix, |hold| {
            hold.deadline = deadline.at.into();
            hold.terms.has_default_deadline = deadline.is_default;
            hold.last_seq = last_seq;
        });
    }
}
