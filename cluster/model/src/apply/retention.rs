//! Removes ended records from their tables. Before model version 6 `evict` discards them, and from then on `archive` stores them.

use crate::dedup::DedupRecord;
use crate::state::StoredHold;
use crate::tables::holds::BlockReason;
use crate::tables::{DigestKind, HoldSlot, Order, OrderSlot, Transfer, TransferSlot};
use crate::{ClusterTime, Command, HoldKind, Inventory};

/// The base limit on how many records of each kind one log entry evicts after their retention window; each command in the entry
/// raises it by two. The limit bounds the time to apply the entry. A command adds at most one record of each kind, so a backlog
/// always shrinks.
const EVICTIONS_PER_ENTRY: usize = 64;

impl Inventory {
    /// Evicts dedup records and ended holds, transfers and orders that are past their retention window, up to the per-entry limit.
    pub(super) fn evict(&mut self, requests: usize) {
        let limit = EVICTIONS_PER_ENTRY.saturating_add(requests.saturating_mul(2));
        let kinds =
            [Self::evict_key, Self::evict_event, Self::evict_hold, Self::evict_transfer, Self::evict_order];
        for evict_one in kinds {
            for _ in 0..limit {
                if !evict_one(self) {
                    break;
                }
            }
        }
    }

    /// Evicts the oldest key if it is due, and returns whether it did. The other `evict_` functions do the same for their tables.
    fn evict_key(&mut self) -> bool {
        let is_due = self.keys.oldest().is_some_and(|key| !self.is_within_key_window(key));
        is_due && self.remove_oldest_key().is_some()
    }

    fn evict_event(&mut self) -> bool {
        let window_ms = self.config.event_window_ms;
        let is_due = self.events.oldest().is_some_and(|event| self.is_past_window(event.at, window_ms));
        is_due && self.remove_oldest_event().is_some()
    }

    fn evict_hold(&mut self) -> bool {
        let due = self.holds.first_ended().filter(|&(at, _)| self.may_evict_ended(at));
        due.map(|(_, ix)| self.remove_hold(ix)).is_some()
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

    /// Removes an ended hold and its block reason from the tables and the digest, and returns both.
    pub(super) fn remove_hold(&mut self, ix: HoldSlot) -> StoredHold {
        let hold = self.holds.evict(ix);
        let block = if hold.kind == HoldKind::Block { self.blocks.find(hold.id.uuid()) } else { None };
        let block = block.map(|block| self.blocks.remove(block));
        let digest = self.hold_digest(&hold).wrapping_add(block.as_ref().map_or(0, BlockReason::digest));
        self.sums.holds = self.sums.holds.wrapping_sub(digest);
        StoredHold::new(hold, block.map(|block| block.reason))
    }

    pub(super) fn remove_transfer(&mut self, ix: TransferSlot) -> Transfer {
        let transfer = self.transfers.evict(ix);
        self.sums.transfers = self.sums.transfers.wrapping_sub(self.transfer_digest(&transfer));
        transfer
    }

    pub(super) fn remove_order(&mut self, ix: OrderSlot) -> (Order, StoredHold) {
        let hold = self.remove_hold(self.hold_of(ix));
        (self.orders.evict(ix), hold)
    }

    fn evict_transfer(&mut self) -> bool {
        let due = self.transfers.first_ended().filter(|&(at, _)| self.may_evict_ended(at));
        due.map(|(_, ix)| self.remove_transfer(ix)).is_some()
    }

    /// Evicts the oldest ended order together with its hold.
    fn evict_order(&mut self) -> bool {
        let due = self.orders.first_ended().filter(|&(at, _)| self.may_evict_ended(at));
        due.map(|(_, ix)| self.remove_order(ix)).is_some()
    }

    /// Whether an ended hold, transfer or order whose retention window started at `at` may be evicted. Replies in the dedup table
    /// store only the record's id, so the record must outlive every idempotency key that may refer to it.
    fn may_evict_ended(&self, at: ClusterTime) -> bool {
        let key_remains = self.keys.oldest().is_some_and(|key| key.at <= at);
        self.is_past_window(at, self.config.ended_window_ms) && !key_remains
    }

    /// Restarts the retention window of the ended hold, transfer or order that `command` names. It is called after storing a key
    /// that refers to that record.
    pub(super) fn renew_retention(&mut self, command: &Command) {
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
