//! Expires holds at their deadline. `apply` expires a bounded number at the start of each entry. A command also expires the overdue
//! holds that it refers to or whose stock it needs.

use crate::commands::prelude::*;
use crate::tables::Row;

/// From model version 8, the sweep ends once it has written this many ledger records, because a hold can have thousands of lines.
const SWEPT_RECORDS_PER_ENTRY: usize = 5000;

impl Inventory {
    /// Expires overdue holds, oldest first, up to the per-entry limit.
    pub(crate) fn sweep(&mut self, step: &mut Step) {
        for _ in 0..self.config.expiries_per_entry {
            let is_entry_full = self.rules().bounded_sweep && step.records.len() >= SWEPT_RECORDS_PER_ENTRY;
            match self.holds.next_due() {
                Some((deadline, ix)) if deadline <= self.clock.now && !is_entry_full => self.expire(step, ix),
                _ => return,
            }
            step.mark_signals();
        }
    }

    /// The units of a row that are reserved by holds past their deadline. Expiry will free them, so they must never cause a refusal.
    pub(crate) fn due_on(&mut self, row: RowSlot) -> u64 {
        self.holds.due_on(row)
    }

    /// Expires overdue holds on a row, oldest first, until `fits` returns true for the row. Stopping there keeps a command from
    /// spending time on more of the expiry backlog than it needs.
    pub(crate) fn expire_due_on(&mut self, step: &mut Step, row: RowSlot, fits: impl Fn(&Row) -> bool) {
        while !fits(self.rows.get(row))
            && let Some(ix) = self.holds.next_due_on(row)
        {
            self.expire(step, ix);
        }
    }

    pub(super) fn expire_if_due(&mut self, step: &mut Step, ix: HoldSlot) {
        let hold = self.holds.get(ix);
        if hold.ended_by.is_none() && hold.deadline().is_some_and(|deadline| deadline <= self.clock.now) {
            self.expire(step, ix);
        }
    }

    /// Expires an overdue hold: frees its reserved units and its launch allowance, and expires its order if it has one.
    fn expire(&mut self, step: &mut Step, ix: HoldSlot) {
        let hold = self.holds.get(ix);
        let order = hold.order;
        debug_assert!(hold.ended_by.is_none(), "a hold ends once");
        debug_assert!(
            hold.deadline().is_some_and(|deadline| deadline <= self.clock.now),
            "no hold expires early"
        );
        let cause = self.cause_of_hold(ix);
        let open: Vec<(RowSlot, u64)> = hold.reserved_lines().collect();
        for (row, qty) in open {
            let expiry = (MovementKind::Expired, cause.clone(), HoldKind::Reservation);
            self.unreserve(step, Attribution::default(), row, qty, expiry);
        }
        if order.is_some() {
            let is_expiry = true;
            self.clear_confirmed_units(ix, is_expiry);
        }
        let (now, last_seq) = (self.clock.now, self.clock.last_seq.0);
        self.change_hold(ix, |hold| {
            hold.lines.change(|lines| lines.iter_mut().for_each(|line| line.reserved = 0));
            hold.ended_by = Some(EndedBy::Expiry);
            hold.ended_at = now;
            hold.last_seq = last_seq;
        });
        self.free_launch_allowance(ix);
        if let Some(order) = order {
            self.expire_order(step, order);
        }
    }

    /// Books a release or an expiry, which moves `qty` from reserved to available. `held_as` says if the units were committed or blocked.
    pub(crate) fn unreserve(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        row: RowSlot,
        qty: u64,
        (kind, cause, held_as): (MovementKind, Cause, HoldKind),
    ) {
        let preordered = self.preordered_without(row, qty, &cause);
        let row = self.revive_row_if_removed(step, by, row);
        self.book_with(step, by, row, (kind, signed(qty), cause), |_, extra| {
            extra.unreserve(held_as, qty);
            extra.preordered = extra.preordered.min(preordered);
        });
    }

    /// Marks an order as expired after its hold has expired, and makes its deposits due for a refund.
    fn expire_order(&mut self, step: &mut Step, id: OrderId) {
        if let Some(ix) = self.orders.find(id) {
            debug_assert_eq!(self.orders.get(ix).status, OrderStatus::Placed, "only an unpaid order expires");
            self.set_status(ix, OrderStatus::Expired);
            self.emit_order_event(step, Attribution::default(), ix, OrderEventKind::Expired, None);
            self.refund_deposits(step, Attribution::default(), ix);
        }
    }

    /// Finds an order, and expires it first if its hold is overdue, so that a command never sees an overdue order that is still open.
    pub(crate) fn find_and_expire_order(&mut self, step: &mut Step, id: OrderId) -> Option<OrderSlot> {
        let ix = self.orders.find(id)?;
        self.expire_if_due(step, self.hold_of(ix));
        Some(ix)
    }

    /// Refuses a hold id that is already in use.
    pub(crate) fn check_new_hold(&mut self, step: &mut Step, id: HoldId) -> Result<(), Refusal> {
        let Some(ix) = self.find_and_expire_hold(step, id) else { return Ok(()) };
        Err(Refusal::HoldExists { hold: id, state: self.holds.get(ix).status() })
    }

    /// Finds a hold, and expires it first if it is overdue. A command therefore never sees an overdue hold that is still open.
    pub(crate) fn find_and_expire_hold(&mut self, step: &mut Step, id: HoldId) -> Option<HoldSlot> {
        let ix = self.holds.find(id)?;
        self.expire_if_due(step, ix);
        Some(ix)
    }

    /// Turns the confirmed units of an unpaid order's hold into expired or released ones as that hold ends, because nothing was paid for.
    pub(crate) fn clear_confirmed_units(&mut self, hold: HoldSlot, is_expiry: bool) {
        if self.holds.get(hold).lines.iter().all(|line| line.confirmed == 0) {
            return;
        }
        self.change_hold(hold, |hold| {
            hold.lines.change(|lines| {
                for line in lines.iter_mut() {
                    line.released += if is_expiry { 0 } else { line.confirmed };
                    line.confirmed = 0;
                }
            });
        });
    }
}
