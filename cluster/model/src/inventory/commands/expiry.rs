//! Expires holds at their deadline. Before model version 6, it also forgets dedup records and ended holds, transfers and orders
//! after their retention window; `archive` has the current rule.
//!
//! `apply` does a bounded amount of both at the start of each entry. A command also expires the overdue holds that it refers to
//! or whose stock it needs.

use super::step::{Attribution, Step};
use crate::inventory::dedup::DedupRecord;
use crate::inventory::state::{Inventory, StoredHold};
use crate::inventory::tables::digest::DigestKind;
use crate::inventory::tables::holds::{BlockReason, EndedBy};
use crate::inventory::tables::orders::Order;
use crate::inventory::tables::rows::{Row, signed};
use crate::inventory::tables::transfers::Transfer;
use crate::{Cause, ClusterTime, Command, HoldKind, MovementKind};

/// The base limit on how many records of each kind one log entry evicts after their retention window; each command in the entry
/// raises it by two. The limit bounds the time to apply the entry. A command adds at most one record of each kind, so a backlog
/// always shrinks.
const EVICTIONS_PER_ENTRY: usize = 64;

/// From model version 8, the sweep ends once it has written this many ledger records, because a hold can have thousands of lines.
const SWEPT_RECORDS_PER_ENTRY: usize = 5000;

impl Inventory {
    /// Expires overdue holds, oldest first, up to the per-entry limit.
    pub(crate) fn sweep(&mut self, step: &mut Step) {
        for _ in 0..self.config.expiries_per_entry {
            match self.holds.next_due() {
                _ if self.rules().bounded_sweep && step.records.len() >= SWEPT_RECORDS_PER_ENTRY => return,
                Some((deadline, ix)) if deadline <= self.clock.now => self.expire(step, ix),
                _ => return,
            }
            step.mark_signals();
        }
    }

    /// The units of a row that are reserved by holds past their deadline. Expiry will free them, so they must never cause a refusal.
    pub(super) fn due_on(&mut self, row: u32) -> u64 {
        self.holds.due_on(row)
    }

    /// Expires overdue holds on a row, oldest first, until `fits` returns true for the row. Stopping there keeps a command from
    /// spending time on more of the expiry backlog than it needs.
    pub(super) fn expire_due_on(&mut self, step: &mut Step, row: u32, fits: impl Fn(&Row) -> bool) {
        while !fits(self.rows.get(row))
            && let Some(ix) = self.holds.next_due_on(row)
        {
            self.expire(step, ix);
        }
    }

    /// Expires a hold if it is open and overdue.
    pub(super) fn expire_if_due(&mut self, step: &mut Step, ix: u32) {
        let hold = self.holds.get(ix);
        if hold.ended_by.is_none() && hold.deadline().is_some_and(|deadline| deadline <= self.clock.now) {
            self.expire(step, ix);
        }
    }

    fn expire(&mut self, step: &mut Step, ix: u32) {
        let hold = self.holds.get(ix);
        let order = hold.order;
        let cause = Cause::Hold { hold: hold.id, expires_at: hold.deadline(), order };
        let open: Vec<(u32, u64)> = hold.reserved_lines().collect();
        for (row, qty) in open {
            self.unreserve(
                step,
                Attribution::default(),
                row,
                qty,
                (MovementKind::Expired, cause.clone(), HoldKind::Reservation),
            );
        }
        let (now, last_seq) = (self.clock.now, self.clock.last_seq.0);
        self.change_hold(ix, |hold| {
            hold.lines.change(|lines| lines.iter_mut().for_each(|line| line.reserved = 0));
            hold.ended_by = Some(EndedBy::Expiry);
            hold.ended_at = now;
            hold.last_seq = last_seq;
        });
        if let Some(order) = order {
            self.expire_order(step, order);
        }
    }

    /// Moves `qty` of a row from reserved back to available.
    pub(super) fn unreserve(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        row: u32,
        qty: u64,
        (kind, cause, held_as): (MovementKind, Cause, HoldKind),
    ) {
        let row = self.kept_row(step, by, row);
        self.book_with(step, by, row, (kind, signed(qty), cause), |_, extra| extra.unreserve(held_as, qty));
    }

    /// Evicts dedup records and ended holds, transfers and orders that are past their retention window, up to the per-entry limit.
    pub(crate) fn evict(&mut self, requests: usize) {
        let limit = EVICTIONS_PER_ENTRY.saturating_add(requests.saturating_mul(2));
        let kinds =
            [Self::evict_key, Self::evict_event, Self::evict_hold, Self::evict_transfer, Self::evict_order];
        for forget in kinds {
            for _ in 0..limit {
                if !forget(self) {
                    break;
                }
            }
        }
    }

    pub(super) fn is_past_window(&self, at: ClusterTime, window_ms: u64) -> bool {
        self.clock.now.since(at) > window_ms
    }

    fn evict_key(&mut self) -> bool {
        match self.keys.oldest() {
            Some(key) if self.is_past_window(key.at, self.config.key_window_ms) => {
                self.remove_oldest_key().is_some()
            }
            _ => false,
        }
    }

    fn evict_event(&mut self) -> bool {
        match self.events.oldest() {
            Some(event) if self.is_past_window(event.at, self.config.event_window_ms) => {
                self.remove_oldest_event().is_some()
            }
            _ => false,
        }
    }

    fn evict_hold(&mut self) -> bool {
        match self.holds.first_ended() {
            Some((at, ix)) if self.may_evict_ended(at) => {
                self.remove_hold(ix);
                true
            }
            _ => false,
        }
    }

    pub(super) fn remove_oldest_key(&mut self) -> Option<DedupRecord> {
        let key = self.keys.oldest()?.clone();
        self.sums.keys = self.sums.keys.wrapping_sub(key.digest(DigestKind::Key));
        self.keys.evict_oldest();
        Some(key)
    }

    pub(super) fn remove_oldest_event(&mut self) -> Option<DedupRecord> {
        let event = self.events.oldest()?.clone();
        self.sums.keys = self.sums.keys.wrapping_sub(event.digest(DigestKind::Event));
        self.events.evict_oldest();
        Some(event)
    }

    pub(super) fn remove_hold(&mut self, ix: u32) -> StoredHold {
        let hold = self.holds.evict(ix);
        let block = if hold.kind == HoldKind::Block { self.blocks.find(hold.id.uuid()) } else { None };
        let block = block.map(|block| self.blocks.remove(block));
        let digest = self.hold_digest(&hold).wrapping_add(block.as_ref().map_or(0, BlockReason::digest));
        self.sums.holds = self.sums.holds.wrapping_sub(digest);
        StoredHold::new(hold, block.map(|block| block.reason))
    }

    pub(super) fn remove_transfer(&mut self, ix: u32) -> Transfer {
        let transfer = self.transfers.evict(ix);
        self.sums.transfers = self.sums.transfers.wrapping_sub(self.transfer_digest(&transfer));
        transfer
    }

    pub(super) fn remove_order(&mut self, ix: u32) -> (Order, StoredHold) {
        let hold = self.remove_hold(self.hold_of(ix));
        let order = self.orders.evict(ix);
        self.sums.orders = self.sums.orders.wrapping_sub(order.digest());
        (order, hold)
    }

    fn evict_transfer(&mut self) -> bool {
        match self.transfers.first_ended() {
            Some((at, ix)) if self.may_evict_ended(at) => {
                self.remove_transfer(ix);
                true
            }
            _ => false,
        }
    }

    /// Evicts the oldest ended order together with its hold.
    fn evict_order(&mut self) -> bool {
        match self.orders.first_ended() {
            Some((at, ix)) if self.may_evict_ended(at) => {
                self.remove_order(ix);
                true
            }
            _ => false,
        }
    }

    /// Whether an ended hold, transfer or order whose retention window started at `at` may be evicted. Replies in the dedup table
    /// store only the record's id, so the record must outlive every idempotency key that may refer to it.
    fn may_evict_ended(&self, at: ClusterTime) -> bool {
        let key_remains = self.keys.oldest().is_some_and(|key| key.at <= at);
        self.is_past_window(at, self.config.ended_window_ms) && !key_remains
    }

    /// Restarts the retention window of the ended hold, transfer or order that `command` names. It is called after storing a key
    /// that refers to that record.
    pub(crate) fn renew_retention(&mut self, command: &Command) {
        let now = self.clock.now;
        if let Some(ix) = command.hold().and_then(|hold| self.holds.find(hold))
            && self.holds.get(ix).ended_by.is_some()
            && self.holds.get(ix).ended_at < now
        {
            self.change_hold(ix, |hold| hold.ended_at = now);
        }
        if let Some(ix) = command.transfer().and_then(|transfer| self.transfers.find(transfer))
            && self.transfers.get(ix).ended_at.is_some_and(|at| at < now)
        {
            self.change_transfer(ix, |transfer| transfer.ended_at = Some(now));
        }
        if let Some(ix) = command.order().and_then(|order| self.orders.find(order))
            && self.orders.get(ix).ended_at.is_some_and(|at| at < now)
        {
            self.change_order(ix, |order| order.ended_at = Some(now));
        }
    }
}
