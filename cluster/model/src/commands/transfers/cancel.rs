//! Cancels a request, or a transfer of which nothing has arrived. The goods return to the source store.

use super::transit::conflict;
use crate::TransferId;
use crate::commands::prelude::*;

pub struct CancelTransfer<'a> {
    pub transfer: TransferId,
    pub reason: Option<&'a Reason>,
}

impl<'a> Handler<'a> for CancelTransfer<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            follows_shipment: true,
            ..Properties::new(Role::Stock, Target::Transfer(self.transfer))
        }
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.source(self.transfer)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.transfer(self.transfer)?;
        let known = state.transfers.get(ix);
        retry_if(known.status == TransferStatus::Cancelled, ix, known.last_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.transfer(self.transfer)?;
        let by = cx.by.with_note(self.reason, None);
        if state.transfers.get(ix).is_request() {
            return state.cancel_request(step, by, ix);
        }
        let transfer @ &Transfer { id, from, qty, .. } = state.transfers.get(ix);
        // Once any unit has arrived, the transfer can only be closed or reversed.
        if transfer.in_transit() < qty {
            return Err(conflict(transfer));
        }
        if transfer.is_delivery() {
            state.book_transfer(step, by, id, from, MovementKind::Expected, -signed(qty));
        } else {
            // The source row can have been removed before the receipt was reversed.
            state.revive_row_if_removed(step, by, from);
            state.check_arrival(ix, from, qty)?;
            state.block_arrival(step, by, ix, (from, qty));
            state.book_transfer(step, by, id, from, MovementKind::TransferIn, signed(qty));
        }
        Ok(state.advance_transfer(step, ix, TransferStatus::Cancelled, |transfer| transfer.returned = qty))
    }
}
