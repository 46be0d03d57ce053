//! Ships a requested transfer, and frees any units left behind. A shipment reported as a fact is booked even after a cancellation.

use super::transit::conflict;
use crate::TransferId;
use crate::commands::prelude::*;

pub struct ShipRequest {
    pub transfer: TransferId,
    /// The units that leave, or `None` for all that were requested. 0 cancels the request.
    pub qty: Option<u64>,
}

impl<'a> Handler<'a> for ShipRequest {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            allows_floor_role: true,
            corrected_rows: 1,
            ..Properties::new(Role::Stock, Target::Transfer(self.transfer))
        }
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.source(self.transfer)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(4 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.transfer(self.transfer)?;
        let known = state.transfers.get(ix);
        let Some(requested) = known.tagged.requested else { return Ok(None) };
        let shipped = known.qty - known.excess();
        let is_open = known.is_request() && known.ended_at.is_none();
        // Goods that leave again after a reversal must not be taken for the first shipment.
        let was_reversed = shipped > 0 && known.status == TransferStatus::Cancelled;
        retry_if(!is_open && !was_reversed && self.qty.unwrap_or(requested) == shipped, ix, known.made_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.transfer(self.transfer)?;
        let timing = cx.timing;
        let request @ &Transfer { id, from, to, .. } = state.transfers.get(ix);
        let is_open = request.ended_at.is_none();
        let reference = request.tagged.reference.clone();
        let may_ship = request.is_request() && (is_open || timing.is_fact());
        let requested = request.tagged.requested.filter(|_| may_ship).ok_or_else(|| conflict(request))?;
        let qty = self.qty.unwrap_or(requested);
        if qty == 0 {
            return state.cancel_request(step, cx.by, ix);
        }
        if qty > MAX_TOTAL {
            return Err(out_of_range(state.row_key(from)));
        }
        state.check_bookable(from, MovementKind::TransferOut, signed(qty))?;
        if !timing.is_fact() {
            state.check_shippable(step, from, qty, requested)?;
        }

        let by = Attribution { reference: reference.as_ref(), ..cx.by };
        state.revive_row_if_removed(step, by, to);
        state.book_transfer(step, by, id, from, MovementKind::TransferOut, signed(qty));
        let seq = state.clock.last_seq.0;
        state.announce_incoming_item(step, ix);
        let last_seq = state.clock.last_seq.0;
        let shipped_at = state.time_to_store(timing);
        state.change_transfer(ix, |transfer| {
            (transfer.qty, transfer.status, transfer.ended_at) = (qty, TransferStatus::Shipped, None);
            (transfer.made_seq, transfer.last_seq) = (seq, last_seq);
            transfer.tagged.shipped_at = shipped_at;
        });
        state.annotate_incoming(step, ix);
        // The departure time only serves to match a receipt by its reference.
        if reference.is_some() {
            state.note_departure(id, timing);
        }
        // Release the hold after the units have left, so that no movement shows them as available.
        if is_open {
            state.release_request(step, by, id.request_hold())?;
        }
        Ok(Success { last: Some(Seq(seq)), ..Success::applied(ix) })
    }
}

impl Inventory {
    /// Refuses to ship `qty` units of a request unless they are on hand and not blocked, since a count may have found fewer than it
    /// reserves. Any units beyond the `requested` ones must also be unreserved.
    fn check_shippable(
        &mut self,
        step: &mut Step,
        from: RowSlot,
        qty: u64,
        requested: u64,
    ) -> Result<(), Refusal> {
        let available = self.rows.get(from).on_hand() - signed(self.extras.get(from).blocked);
        self.check_has_units(from, qty, available)?;
        if qty > requested { self.check_sendable(step, from, qty - requested) } else { Ok(()) }
    }
}
