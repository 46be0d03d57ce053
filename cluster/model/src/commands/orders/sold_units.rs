//! Goods that are handed over for an order which awaits payment, such as one that the buyer pays at the till.
//!
//! The hand-over is booked as a plain sale. The order stops reserving these *sold units*, and its line shows them as confirmed. A payment
//! briefly reserves them again, so that the order can take the sale over. Without a payment, the order ends like any unpaid order.

use crate::commands::prelude::*;

impl Inventory {
    /// Makes an unpaid order reserve all of its units except the `sold` ones: a line of 3 reserves 2 if 1 is sold, and 3 if none is.
    pub(crate) fn reserve_all_but_sold(&mut self, step: &mut Step, ix: OrderSlot, sold: &Units) {
        if self.orders.get(ix).status != OrderStatus::Placed {
            return;
        }
        let hold = self.hold_of(ix);
        debug_assert!(
            self.holds.get(hold).ended_by.is_none(),
            "the hold of an order that awaits payment is open"
        );
        let cause = self.cause_of_hold(hold);
        let reason = Reason::new("handed over before payment").ok();
        let by = Attribution { reason: reason.as_ref(), ..Attribution::default() };
        let before = self.clock.last_seq;
        let mut lines = Vec::from_iter(self.holds.get(hold).lines.iter());
        for line in &mut lines {
            let ordered = line.reserved + line.confirmed;
            let reserved = ordered.saturating_sub(sold.of(&self.row_key(line.row)));
            let grows = reserved > line.reserved;
            // Leave the line as it is if reserving more would overflow the row's totals, because this function cannot refuse.
            if grows && self.check_blockable(line.row, reserved - line.reserved).is_err() {
                continue;
            }
            // A `Reserved` movement states the whole line, so a line grows by being released and reserved again.
            let released = if grows { line.reserved } else { line.reserved - reserved };
            if released > 0 {
                let release = (MovementKind::Released, cause.clone(), HoldKind::Reservation);
                self.unreserve(step, by, line.row, released, release);
            }
            if grows {
                let row = self.revive_row_if_removed(step, by, line.row);
                self.book(step, by, row, (MovementKind::Reserved, signed(reserved), cause.clone()));
            }
            line.reserved = reserved;
            line.confirmed = ordered - reserved;
        }
        let last = self.clock.last_seq;
        // The hold has changed only if a movement was booked.
        if last > before {
            self.change_hold(hold, |hold| {
                hold.lines = lines.into_iter().collect();
                hold.last_seq = last.0;
            });
            self.index_claims(ix);
            self.raise_version(ix);
        }
    }

    /// Whether the order awaits payment although some of its units have been handed over.
    pub(crate) fn has_sold_units(&self, ix: OrderSlot) -> bool {
        let order = self.orders.get(ix);
        order.status == OrderStatus::Placed
            && self.holds.get(self.hold_of(ix)).lines.iter().any(|line| line.confirmed > 0)
    }

    /// Reserves the handed-over units of an unpaid order again, so that the payment or commit that follows covers all of its units.
    pub(crate) fn reserve_sold_units(&mut self, step: &mut Step, ix: OrderSlot) -> Result<(), Refusal> {
        if self.has_sold_units(ix) {
            for line in self.holds.get(self.hold_of(ix)).lines.iter() {
                self.check_blockable(line.row, line.confirmed)?;
            }
            self.reserve_all_but_sold(step, ix, &Units::default());
        }
        Ok(())
    }
}
