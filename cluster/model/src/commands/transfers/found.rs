//! Goods that turn up after their transfer was closed. A negative `Shortfall` puts them back in transit, and they then arrive as usual. So
//! they are neither a purchase nor a net loss.

use crate::commands::prelude::*;

impl Inventory {
    /// The lost units of a transfer that may still arrive. A supplier's goods were never in stock, so a delivery has none.
    pub(crate) fn findable_units(&self, transfer: &Transfer) -> u64 {
        if self.rules().lost_goods_turn_up && !transfer.is_delivery() { transfer.shortfall } else { 0 }
    }

    /// Puts `qty` lost units of transfer `ix` back in transit. The caller must have checked that they can arrive.
    pub(super) fn take_back_shortfall(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        qty: u64,
    ) {
        if qty == 0 {
            return;
        }
        let Transfer { id, to, ended_at, .. } = *self.transfers.get(ix);
        self.book_transfer(step, by, id, to, MovementKind::Shortfall, -signed(qty));
        self.change_sums(self.rows.get(to).item, |sums| {
            // After a merge, the loss is in the sums of the old item. The units then count as sent by this one's removed rows.
            let own = sums.shortfall.min(qty);
            sums.shortfall -= own;
            sums.net_out += i128::from(qty - own);
        });
        // A closure from before model version 11 has not stored its time, which is at the latest when the transfer ended.
        let (now, offset_ms) = self.clock.utc();
        let closed_at = ended_at.map_or(now, |at| at.to_utc(offset_ms));
        self.change_transfer(ix, |transfer| {
            transfer.shortfall -= qty;
            (transfer.status, transfer.ended_at) = (TransferStatus::Shipped, None);
            transfer.tagged.lost_at.get_or_insert(closed_at);
        });
        self.annotate_incoming(step, ix);
    }

    /// Dates the negative shortfalls from position `first` on, for a receipt at `time`. A loss is not taken back before it has occurred.
    /// Call it before the receipt is added to its row's timeline.
    pub(crate) fn date_found_goods(&self, step: &mut Step, first: usize, time: UtcMillis) {
        for record in &mut step.records[first..] {
            if let Record::Movement(movement) = record
                && movement.kind == MovementKind::Shortfall
                && let Cause::Transfer { transfer } = movement.cause
                && let Some(ix) = self.transfers.find(transfer)
            {
                let transfer = self.transfers.get(ix);
                let occurred_at = transfer.tagged.lost_at.max(Some(time));
                movement.set_fact(self.fact_cause(transfer.to, None, occurred_at));
            }
        }
    }
}
