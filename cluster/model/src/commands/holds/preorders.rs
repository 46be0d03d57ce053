//! Pre-orders: holds that accept units from deliveries that have not arrived yet.
//!
//! A row's `preordered` is the number of promised units that depend on deliveries. It never exceeds the row's shortage or its dated
//! incoming units. When a pre-order ends, its share of a delivery does not pass to holds that expect goods from the shelf.

use super::ending::LinePart;
use crate::commands::prelude::*;
use crate::tables::holds::HoldSortKey;

impl Inventory {
    /// The units due on a row between now and the request's `accept_until`. It is 0 without that date, and for an immediate order.
    #[inline]
    pub(crate) fn acceptable_incoming(&self, terms: &Terms<'_>, row: RowSlot) -> u64 {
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

    /// The row's pre-ordered units after a request reserves `more`. With 2 available and 10 due, reserving 5 adds 3.
    #[inline]
    pub(super) fn preordered_after(&self, terms: &Terms<'_>, row: RowSlot, more: u64) -> u64 {
        let before = self.extras.get(row).preordered;
        match self.acceptable_incoming(terms, row) {
            0 => before,
            due => {
                let beyond_shelf = more.saturating_sub(self.rows.get(row).available.max(0).unsigned_abs());
                before.max((before + beyond_shelf).min(due))
            }
        }
    }

    /// Caps `preordered` at the units that pre-order holds will reserve on the row, once those have changed by `change`.
    #[inline]
    pub(super) fn capped_preorders(&self, row: RowSlot, preordered: u64, change: i64) -> u64 {
        if preordered == 0 || !self.rules().incoming_needs_consent {
            return preordered;
        }
        preordered.min(self.holds.waiting.on(row).reserved.saturating_add_signed(change))
    }

    /// The most that a row's pre-ordered units can be once the hold of `cause` has given up `qty` units.
    #[inline]
    pub(super) fn preordered_without(&self, row: RowSlot, qty: u64, cause: &Cause) -> u64 {
        let preordered = self.extras.get(row).preordered;
        let is_preorder =
            |hold| self.holds.find(hold).is_some_and(|ix| self.holds.get(ix).terms.accepts_incoming);
        match *cause {
            Cause::Hold { hold, .. } if preordered > 0 && is_preorder(hold) => {
                self.capped_preorders(row, preordered, -signed(qty))
            }
            _ => preordered,
        }
    }

    /// Migration to model version 11: marks each open hold on a row with pre-ordered units as a pre-order. Older holds do not record it.
    pub(crate) fn mark_older_preorders(&mut self) {
        if self.extras.iter().all(|(_, extra)| extra.preordered == 0) {
            return;
        }
        let may_wait = |&ix: &HoldSlot| {
            let hold = self.holds.get(ix);
            hold.kind != HoldKind::Block
                && hold.reserved_lines().any(|(row, _)| self.extras.get(row).preordered > 0)
        };
        let open = self.holds.open_after(HoldSortKey::default()).map(|key| key.ix);
        for ix in Vec::from_iter(open.filter(may_wait)) {
            self.change_hold(ix, |hold| hold.terms.accepts_incoming = true);
        }
    }

    /// Caps the pre-ordered units at the destination of transfer `ix`, which has just changed, and records the result in the ledger.
    /// `restored` units are added first: those that a receipt had supplied before it was reversed.
    pub(crate) fn recheck_preorders(&mut self, step: &mut Step, ix: TransferSlot, restored: u64) {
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
        // If the command's latest movement is on this row, it can state the change, and no further movement is needed.
        let is_on_row = |record: &Record| record.seq().0 == self.rows.get(row).last_seq;
        if step.records.last().is_some_and(is_on_row) {
            self.set_extra(row, extra);
            step.change_last_movement(|movement| {
                movement.set_promises(preordered, extra.signal_basis);
                movement.add_supplied_preorders(before.saturating_sub(preordered));
            });
        } else {
            // A cancelled transfer books its goods in the source store, and readers of this row must learn of the change too.
            let booking = (MovementKind::Expected, 0, Cause::Transfer { transfer });
            let row = self.revive_row_if_removed(step, Attribution::default(), row);
            self.book_with(step, Attribution::default(), row, booking, |_, old| *old = extra);
        }
    }

    /// Records a cart's place in a row's delivery queue, as the value of [`Self::arrived`] after which arrivals are for this cart. With 100
    /// arrived and `preordered` at 8, including the cart's `qty` of 3, the place is 105.
    pub(super) fn remember_preorder(&mut self, cart: HoldId, row: RowSlot, qty: u64, preordered: u64) {
        let ahead = self.arrived(row) + signed(preordered) - signed(qty);
        let owner = self.owner_of_row(row);
        self.recent_mut().preorder_places().set_for(owner, (cart, row), ahead);
    }

    /// Keeps a cart's distance from the front of the queue when a merge moves its line to another row.
    pub(crate) fn move_preorder(&mut self, cart: HoldId, old: RowSlot, new: RowSlot) {
        if let Some(&ahead) = self.recent.preorder_places().get((cart, old)) {
            let ahead = ahead - self.arrived(old) + self.arrived(new);
            let owner = self.owner_of_row(new);
            self.recent_mut().preorder_places().set_for(owner, (cart, new), ahead);
        }
    }

    /// The units that a row has ever received, by receipt or transfer. Places in the delivery queue are positions on this counter.
    fn arrived(&self, row: RowSlot) -> i64 {
        signed(self.rows.get(row).received.get() + self.rows.get(row).transferred_in.get())
    }

    /// Refuses to sell units of a cart that have yet to arrive, by a confirm or through an immediate order. They would leave the books
    /// before they are there, and the next count would put them on sale again.
    pub(crate) fn check_arrived(
        &self,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
    ) -> Result<(), Refusal> {
        let cart = self.holds.get(ix);
        let waits = |line: &HoldLine| self.extras.get(line.row).preordered > 0;
        if !self.rules().preorders_are_deferred || !cart.lines.iter().any(|line| waits(&line)) {
            return Ok(());
        }
        let supplied: BTreeMap<RowSlot, i64> =
            map_of(cart.lines.iter().filter(waits).map(|line| (line.row, self.supplied(cart.id, &line))));
        let short_line = |part: &LinePart| {
            let available = *supplied.get(&part.row).filter(|&&units| units < signed(part.qty))?;
            Some(self.short_line(part, available.max(0)))
        };
        let lines =
            Vec::from_iter(self.parts(ix, lines, |line| line.reserved)?.iter().filter_map(short_line));
        if lines.is_empty() { Ok(()) } else { Err(Refusal::InsufficientStock { lines, omitted: 0 }) }
    }

    /// How many units of a cart's line can be sold without waiting for a delivery, given its place in the row's delivery queue.
    fn supplied(&self, cart: HoldId, line: &HoldLine) -> i64 {
        let (row, preordered) = (self.rows.get(line.row), self.extras.get(line.row).preordered);
        let backorders = row.backorder_limit.get();
        let in_turn = match self.recent.preorder_places().get((cart, line.row)) {
            Some(&ahead) => (self.arrived(line.row) - ahead - signed(line.confirmed)).min(row.on_hand()),
            // The cart reserved from the shelf, and keeps those units although the shelf has lost goods since.
            _ if row.shortage() > preordered + backorders => signed(line.reserved),
            // This includes a pre-order from before model version 8, or from before the event window.
            _ => row.on_hand(),
        };
        // At most `preordered` units of the whole row wait, so the rest of the line is there in any case.
        (in_turn + signed(backorders)).max(signed(line.reserved) - signed(preordered))
    }
}
