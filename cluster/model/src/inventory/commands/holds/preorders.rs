//! Promises against incoming stock. `reserve` and `sourcing` ask how much a request may take, and `transfer` tells when deliveries
//! change.
//!
//! A pre-order is an ordinary hold. Only its row remembers how many promised units rest on deliveries, and that number never exceeds
//! the row's shortage or its dated incoming units.

use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::op::requests::Terms;
use crate::inventory::state::Inventory;
use crate::inventory::tables::recent::Topic;
use crate::inventory::tables::rows::signed;
use crate::{Cause, MovementKind, Record, Refusal, Seq, ShortLine};

impl Inventory {
    /// The incoming units of a row that a request with `terms` may be promised.
    #[inline]
    pub(crate) fn acceptable_incoming(&self, terms: &Terms<'_>, row: u32) -> u64 {
        let Some(until) = terms.accept_until.filter(|_| !self.rows.get(row).retired) else { return 0 };
        // A payment would take the goods off the books before they are there, and the next count would put them on sale again.
        let is_immediate = |(order, is_immediate)| {
            self.orders.find(order).map_or(is_immediate, |ix| !self.orders.get(ix).is_deferred())
        };
        if self.rules().preorders_are_deferred && terms.order.is_some_and(is_immediate) {
            return 0;
        }
        self.transfers.due_within(row, self.clock.utc().0..=until)
    }

    /// What a row's pre-ordered units will be once a request with `terms` has reserved `more`.
    #[inline]
    pub(crate) fn preordered_after(&self, terms: &Terms<'_>, row: u32, more: u64) -> u64 {
        let before = self.extras.get(row).preordered;
        match self.acceptable_incoming(terms, row) {
            0 => before,
            due => {
                let beyond_shelf = more.saturating_sub(self.rows.get(row).available.max(0).unsigned_abs());
                before.max((before + beyond_shelf).min(due))
            }
        }
    }

    /// Follows the correction that has just cancelled movement `seq`. That movement brought no goods after all, so the promises that
    /// it seemed to supply rest on deliveries again.
    pub(crate) fn restore_preorders(&mut self, step: &mut Step, row: u32, seq: Seq) {
        let booked =
            step.records.iter().rev().find(|record| record.seq() <= seq).filter(|record| record.seq() == seq);
        let Some(supplied @ 1..) = booked.and_then(Record::movement).map(crate::Movement::supplied_preorders)
        else {
            return;
        };
        let mut extra = self.extras.get(row);
        let most = self.transfers.due_within(row, ..).min(self.rows.get(row).shortage());
        let preordered = (extra.preordered + supplied).min(most);
        if std::mem::replace(&mut extra.preordered, preordered) != preordered {
            self.set_extra(row, extra);
            step.change_last_movement(|movement| movement.set_promises(preordered, extra.signal_basis));
        }
    }

    /// Caps the pre-ordered units of the destination of transfer `ix`, which has just changed. A mistaken receipt that is undone
    /// had supplied `restored` pre-ordered units.
    pub(crate) fn recheck_preorders(&mut self, step: &mut Step, ix: u32, restored: u64) {
        let (row, transfer) = (self.transfers.get(ix).to, self.transfers.get(ix).id);
        let mut extra = self.extras.get(row);
        if extra.preordered + restored == 0 {
            return;
        }
        let dated = self.transfers.due_within(row, ..);
        let preordered = (extra.preordered + restored).min(dated).min(self.rows.get(row).shortage());
        let before = std::mem::replace(&mut extra.preordered, preordered);
        if before == preordered {
            return;
        }
        let is_on_row = |record: &Record| record.seq().0 == self.rows.get(row).last_seq;
        if step.records.last().is_some_and(is_on_row) {
            self.set_extra(row, extra);
            step.change_last_movement(|movement| {
                movement.set_promises(preordered, extra.signal_basis);
                movement.add_supplied_preorders(before.saturating_sub(preordered));
            });
        } else {
            // A cancelled transfer books its goods in the source store, and readers of this row must learn of the change too.
            let what = (MovementKind::Expected, 0, Cause::Transfer { transfer });
            let row = self.kept_row(step, Attribution::default(), row);
            self.book_with(step, Attribution::default(), row, what, |_, old| *old = extra);
        }
    }

    /// Refuses to make an immediate order of a cart whose units have yet to arrive.
    pub(crate) fn check_not_preordered(&self, ix: u32) -> Result<(), Refusal> {
        let cart = self.holds.get(ix);
        let is_preorder = self.recent.mark(&Topic::Preorder(cart.id)).is_some();
        let short_line = |(slot, requested)| {
            let (row, preordered) = (self.rows.get(slot), self.extras.get(slot).preordered);
            let available = if is_preorder {
                signed(requested) - signed(preordered)
            } else {
                row.on_hand() + signed(row.backorder_limit.get())
            };
            (preordered > 0 && available < signed(requested)).then(|| ShortLine {
                row: self.row_key(slot),
                requested,
                available: available.max(0),
            })
        };
        let lines = Vec::from_iter(cart.reserved_lines().filter_map(short_line));
        if lines.is_empty() { Ok(()) } else { Err(Refusal::InsufficientStock { lines, omitted: 0 }) }
    }
}
