//! A store may hand over units that the order has meanwhile moved to another store, for example because the count of the emptied shelf
//! arrived first. The order then *reclaims* them: the reservation moves back, so that the other store does not ship them again.

use xxhash_rust::xxh3::xxh3_128;

use crate::commands::booking::units::line_of;
use crate::commands::prelude::*;
use crate::{Metadata, codec};

/// Units of a row, and the row that they go to.
pub type Move = (Line, RowKey);

/// A hold id that every member derives alike from `seed`, for a hold that no request has named.
pub fn derived_hold_id(seed: &[u8]) -> HoldId {
    HoldId::from_uuid(uuid::Builder::from_custom_bytes(xxh3_128(seed).to_le_bytes()).into_uuid())
}

impl Inventory {
    /// Plans the moves that bring each row's open units up to `needed`. A row gets back at most what was moved out of it, and only from
    /// rows that units were moved into and that do not need them.
    pub(crate) fn plan_reclaim(&self, ix: OrderSlot, needed: &Units) -> Vec<Move> {
        let order = self.orders.get(ix);
        if order.tagged.rare.moved_out.is_empty() || !order.awaits_fulfillment() {
            return Vec::new();
        }
        let open = self.order_units(ix, |line| line.reserved);
        let moved_out = self.units_in(&order.tagged.rare.moved_out);
        let spare = open.less(needed);
        let mut donors: BTreeMap<ItemId, Vec<(RowKey, u64)>> = BTreeMap::new();
        for (row, qty) in self.units_in(&order.tagged.rare.moved_in).iter() {
            let item = self.final_id(&row.item).clone();
            donors.entry(item).or_default().push((row.clone(), qty.min(spare.of(row))));
        }
        let mut moves = Vec::new();
        for (row, missing) in needed.less(&open).iter() {
            let mut missing = missing.min(moved_out.of(row));
            for (donor, spare) in donors.get_mut(self.final_id(&row.item)).into_iter().flatten() {
                let qty = missing.min(*spare);
                missing -= qty;
                *spare -= qty;
                moves.extend(line_of(donor, qty).map(|units| (units, row.clone())));
            }
        }
        moves
    }

    /// Applies [`Self::plan_reclaim`], and records the moves so that they can be undone if the hand-over is voided.
    pub(super) fn reclaim_for_hand_over(&mut self, step: &mut Step, ix: OrderSlot, needed: &Units) {
        let moves = self.plan_reclaim(ix, needed);
        let earlier = self.orders.get(ix).tagged.rare.reclaimed.clone();
        if self.move_units(step, ix, &moves, "handed over by the earlier store") {
            self.change_order_tags(ix, |tags| tags.rare.reclaimed = [earlier, moves].concat());
        }
    }

    /// Undoes the reclaiming of units that are open again, because their hand-over was taken back. Returns whether any have moved.
    pub(super) fn give_back_reclaimed(&mut self, step: &mut Step, ix: OrderSlot) -> bool {
        let reclaimed = &self.orders.get(ix).tagged.rare.reclaimed;
        if reclaimed.is_empty() {
            return false;
        }
        let mut open = self.order_units(ix, |line| line.reserved);
        let mut moves = Vec::new();
        let mut kept = Vec::new();
        for (units, row) in reclaimed {
            let row = self.current_row(row);
            let donor = self.current_row(&row_of(units));
            let qty = open.take(&row, units.qty.get());
            kept.extend(line_of(&donor, units.qty.get() - qty).map(|rest| (rest, row.clone())));
            moves.extend(line_of(&row, qty).map(|units| (units, donor)));
        }
        let has_moved = self.move_units(step, ix, &moves, "the earlier store's hand-over was taken back");
        if has_moved {
            self.change_order_tags(ix, |tags| tags.rare.reclaimed = kept);
        }
        has_moved
    }

    /// Moves an order's open units between rows by replacing its hold, even if the target lacks stock. Returns whether that succeeded.
    pub(crate) fn move_units(
        &mut self,
        step: &mut Step,
        ix: OrderSlot,
        moves: &[Move],
        reason: &str,
    ) -> bool {
        if moves.is_empty() {
            return false;
        }
        let mut open = self.order_units(ix, |line| line.reserved);
        for (units, to) in moves {
            let qty = open.take(&row_of(units), units.qty.get());
            debug_assert_eq!(qty, units.qty.get(), "only open units move");
            open.add(to, qty);
        }
        let order = self.orders.get(ix).id;
        let forced = Vec::from_iter(moves.iter().map(|(_, to)| to.clone()));
        let metadata = Metadata::default();
        let terms = Terms { forced: &forced, is_fact: true, ..Terms::of_order(order, &metadata) };
        let hold = derived_hold_id(&codec::encode(&(order, self.clock.last_seq)));
        let reason = Reason::new(reason).ok();
        let by = Attribution { reason: reason.as_ref(), ..Attribution::default() };
        let has_moved =
            self.swap_hold(step, by, ix, (hold, &content_hash(&hold)), &open.lines(), &terms).is_ok();
        if has_moved {
            self.update_picks(step, by, ix, &[]);
        }
        has_moved
    }
}
