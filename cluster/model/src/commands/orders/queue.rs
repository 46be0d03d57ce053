//! Each row serves its orders first come, first served. An order's *place* in that queue is the sequence number of its claim.

use crate::commands::prelude::*;
use crate::tables::orders::RowPlace;

impl Inventory {
    /// Moves an order to the end of the queues of the rows that `is_claimed` selects. It keeps its place on its other rows.
    pub(crate) fn queue_order(&mut self, ix: OrderSlot, is_claimed: impl Fn(RowSlot) -> bool) {
        if !self.rules().orders_queue {
            return;
        }
        self.claims.remove(ix);
        let order = self.orders.get(ix);
        let last_seq = self.clock.last_seq.0;
        let known = order.extension.iter().flat_map(|extension| &extension.row_places);
        let open: BTreeMap<RowSlot, u64> = map_of(self.holds.get(self.hold_of(ix)).reserved_lines());
        let kept = known.filter(|known| open.contains_key(&known.row) && !is_claimed(known.row)).copied();
        let claimed = open.iter().filter(|(row, _)| is_claimed(**row));
        let mut places: Vec<RowPlace> =
            kept.chain(claimed.map(|(&row, &own)| self.new_place(row, own, last_seq))).collect();
        places.sort_unstable_by_key(|known| known.row);
        if order.extension.is_some() || !places.is_empty() {
            self.change_order(ix, |order| order.extension.get_or_insert_default().row_places = places);
        }
    }

    /// Returns a new order's places on the rows where it waits behind carts or other holds without an order. Other rows need no entry.
    pub(super) fn waiting_places(&self, hold: HoldId, place: u64) -> Vec<RowPlace> {
        let lines = self.holds.find(hold).into_iter().flat_map(|ix| self.holds.get(ix).reserved_lines());
        let places = lines.map(|(row, own)| self.new_place(row, own, place));
        let mut places: Vec<RowPlace> = places.filter(|known| known.holds_ahead > 0).collect();
        places.sort_unstable_by_key(|known| known.row);
        places
    }

    /// Builds the place of a claim of `own` units. On a row that lacks stock, it records the units of orderless holds that are ahead. The
    /// claim is not indexed yet, so `held_without_order` includes its own units, which are subtracted.
    fn new_place(&self, row: RowSlot, own: u64, place: u64) -> RowPlace {
        let waits = self.rows.get(row).available < 0;
        let holds_ahead = if waits { self.held_without_order(row).saturating_sub(own) } else { 0 };
        RowPlace { row, place, holds_ahead }
    }
}
