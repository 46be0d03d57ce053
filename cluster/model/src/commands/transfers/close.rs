//! Ends a transfer whose remaining units will never arrive, and books them as a shortfall.

use crate::TransferId;
use crate::commands::prelude::*;

pub struct CloseTransfer<'a> {
    pub transfer: TransferId,
    pub conditions: Conditions,
    pub reason: &'a Reason,
}

impl<'a> Handler<'a> for CloseTransfer<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            idempotent: true,
            allows_floor_role: true,
            follows_shipment: true,
            ..Properties::new(Role::Stock, Target::Transfer(self.transfer))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.transfer(self.transfer)?;
        let known = state.transfers.get(ix);
        retry_if(known.status == TransferStatus::Received && known.shortfall > 0, ix, known.last_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.transfer(self.transfer)?;
        let by = cx.by.with_note(self.reason, None);
        let transfer @ &Transfer { id, to, .. } = state.transfer_in_transit(ix)?;
        let rest = transfer.in_transit();
        self.conditions.check_open_qty(rest)?;
        let mut lost_at = None;
        if transfer.is_delivery() {
            // A supplier's goods were never in stock, so no loss is booked.
            state.book_transfer(step, by, id, to, MovementKind::Expected, -signed(rest));
        } else {
            let item = state.rows.get(to).item;
            if state.transfers.sums(item).shortfall + rest > MAX_TOTAL {
                return Err(Refusal::QuantityOutOfRange { row: Some(state.row_key(to)) });
            }
            state.book_transfer(step, by, id, to, MovementKind::Shortfall, signed(rest));
            // Only date the movement. The goods were on no shelf, so no count includes their loss, and the row's timeline stays as it is.
            if let Timing::Fact { occurred_at } = cx.timing
                && state.rules().shortfalls_dated
                && occurred_at <= state.clock.utc().0
            {
                let fact = state.fact_cause(to, None, Some(occurred_at));
                step.change_last_movement(|movement| movement.set_fact(fact));
            }
            state.change_sums(item, |sums| sums.shortfall += rest);
            lost_at = state.time_to_store(cx.timing);
        }
        Ok(state.advance_transfer(step, ix, TransferStatus::Received, |transfer| {
            transfer.shortfall += rest;
            transfer.tagged.lost_at = transfer.tagged.lost_at.max(lost_at);
        }))
    }
}
