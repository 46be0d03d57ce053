//! Finds the lines of a hold whose goods are gone.
//!
//! A reservation protects its units from other reservations, but not from a till, a count or a recall. So an order asks again at the
//! two moments when its buyer can still be told: checkout and payment.
//!
//! A line is *short* if its item's sale is stopped, if its store has closed, or if its row is oversold and cannot cover it on top of the
//! committed units. Incoming units cover only pre-orders. Other carts and unpaid orders do not count.
//!
//! Say that two carts have one lamp each, and a till sells one of the two lamps. Both carts can check out. The first payment takes the
//! last lamp, and only then is the other line short.

use super::kits::ForcedRows;
use crate::commands::prelude::*;
use crate::{ShortLine, TradingState};

#[derive(Clone, Copy)]
pub struct Shortage {
    pub row: RowSlot,
    pub wanted: u64,
    /// The part of `wanted` that is there.
    pub covered: u64,
}

impl Inventory {
    /// A cheap test that rules out short lines for most holds, so that the caller can skip [`Self::shortages`].
    #[inline]
    pub(crate) fn may_be_short(&self, ix: HoldSlot) -> bool {
        let hold = self.holds.get(ix);
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::PaidForGoodsThatAreGone) {
            return false;
        }
        let is_doubtful = |(row, _)| self.rows.get(row).available < 0 || self.is_in_closed_store(row);
        self.is_checked(ix) && (self.catalog.has_stop_sales() || hold.reserved_lines().any(is_doubtful))
    }

    /// Whether a row's store is closed, which makes its lines short from model version 11 on.
    #[inline]
    pub(crate) fn is_in_closed_store(&self, row: RowSlot) -> bool {
        self.state_of_row(row) == TradingState::Closed && self.rules().closed_stores_are_short
    }

    /// Whether a hold is checked for short lines. A forced hold is not, nor is one from before model version 10, which may be forced too.
    pub(crate) fn is_checked(&self, ix: HoldSlot) -> bool {
        let hold = self.holds.get(ix);
        self.rules().short_lines_checked && !hold.is_forced && hold.made_seq > self.clock.version_10_after.0
    }

    /// The `wanted` quantities of a hold that their rows cannot cover. Units that were already `handed_over` need no stock.
    pub(crate) fn shortages(
        &self,
        ix: HoldSlot,
        wanted: impl Iterator<Item = (RowSlot, u64)>,
        handed_over: &BTreeMap<RowSlot, u64>,
    ) -> Vec<Shortage> {
        let hold = self.holds.get(ix);
        let stopped = self.stopped_rows(hold);
        let shortage = |(row, wanted)| {
            let cover = || self.cover_if_oversold(row, hold.terms.accepts_incoming);
            let in_stock = match stopped.get(&row) {
                _ if self.is_in_closed_store(row) => 0,
                Some(&(_, on_sale)) => cover().map_or(on_sale, |cover| cover.min(on_sale)),
                None => cover()?,
            };
            let covered = in_stock + handed_over.get(&row).copied().unwrap_or(0);
            (covered < wanted).then_some(Shortage { row, wanted, covered })
        };
        wanted.filter_map(shortage).collect()
    }

    /// The units that a row can give to the next buyer who pays: on hand and the backorder limit, less blocked and committed units, plus
    /// incoming units for a buyer who accepts them. `None` means that the row has enough for all its holds.
    fn cover_if_oversold(&self, ix: RowSlot, accepts_incoming: bool) -> Option<u64> {
        let (row, extra) = (self.rows.get(ix), self.extras.get(ix));
        // Carts and unpaid orders do not count, because only committed units can be picked.
        let taken = extra.blocked + extra.committed;
        #[cfg(feature = "planted-bugs")]
        let taken = if crate::planted::is(crate::planted::Bug::RefundedForGoodsThatAreThere) {
            row.reserved
        } else {
            taken
        };
        let on_shelf = row.on_hand() + signed(row.backorder_limit.get()) - signed(taken);
        if extra.preordered == 0 || !self.rules().incoming_needs_consent {
            let cover = on_shelf + signed(extra.preordered);
            return row.is_oversold(extra.preordered).then(|| cover.max(0).unsigned_abs());
        }
        // `waiting` is the committed units of pre-orders. Up to `preordered` of them come from deliveries, and leave the shelf to others.
        let waiting = self.holds.waiting.on(ix).committed;
        let cover = if accepts_incoming {
            // The other committed orders take only what the shelf has.
            let others = signed(extra.committed.saturating_sub(waiting));
            let unsupplied = (-(on_shelf + signed(waiting))).clamp(0, others);
            on_shelf + unsupplied + signed(extra.preordered)
        } else {
            on_shelf + signed(waiting.min(extra.preordered))
        };
        (!accepts_incoming || row.is_oversold(extra.preordered)).then(|| cover.max(0).unsigned_abs())
    }

    /// Refuses a command for its short lines, if it has any.
    pub(crate) fn refuse_shortages(&self, shortages: &[Shortage]) -> Result<(), Refusal> {
        let short_line = |short: &Shortage| ShortLine {
            row: self.row_key(short.row),
            requested: short.wanted,
            available: signed(short.covered),
        };
        let lines = Vec::from_iter(shortages.iter().map(short_line));
        if lines.is_empty() { Ok(()) } else { Err(Refusal::InsufficientStock { lines, omitted: 0 }) }
    }

    /// Whether `row` is among the `forced` rows, so that its hold is marked as forced. Holds record that from model version 10 on.
    pub(super) fn is_recorded_as_forced(&self, forced: &ForcedRows, row: RowSlot) -> bool {
        let row = self.rows.get(row);
        self.rules().short_lines_checked
            && forced.contains(self.stores.text(row.store), self.items.text(row.item))
    }

    /// Whether a line kept from hold `old` makes the new hold forced. A hold does not record which line was forced, so any oversold one
    /// does.
    pub(super) fn stays_forced(&self, old: HoldSlot, row: RowSlot) -> bool {
        self.rules().short_lines_checked
            && !self.is_checked(old)
            && self.rows.get(row).is_oversold(self.extras.get(row).preordered)
    }

    /// Marks a reservation as forced if a replacement with unchanged quantities forces one of its lines. Returns whether it changed.
    pub(crate) fn mark_forced_if_requested(&mut self, ix: HoldSlot, terms: &Terms<'_>) -> bool {
        let (hold, forced) = (self.holds.get(ix), self.forced_rows(terms));
        let is_change = !hold.is_forced
            && hold.kind == HoldKind::Reservation
            && hold.reserved_lines().any(|(row, _)| self.is_recorded_as_forced(&forced, row));
        if is_change {
            self.change_hold(ix, |hold| hold.is_forced = true);
        }
        is_change
    }
}
