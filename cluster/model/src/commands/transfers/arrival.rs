//! Receives the goods of a transfer or an expected delivery.

use xxhash_rust::xxh3::xxh3_128;

use super::transit::conflict;
use crate::commands::prelude::*;
use crate::{BlockedGoods, TransferId, codec};

impl Inventory {
    /// Books the arrival of `qty` units, or of all in transit, and ends the transfer once none remain. More units first take back its
    /// shortfall, and any beyond that need `allow_excess`.
    pub(crate) fn receive_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        qty: Option<Quantity>,
        allow_excess: bool,
        conditions: Conditions,
    ) -> Decision {
        let transfer @ &Transfer { id, .. } = self.transfers.get(ix);
        // A completed transfer can still receive a stated quantity, as excess.
        if let (TransferStatus::Cancelled, _) | (TransferStatus::Received, None) = (transfer.status, qty) {
            return Err(conflict(transfer));
        }
        let (to, remaining) = (transfer.to, transfer.in_transit());
        conditions.check_open_qty(remaining)?;
        let reference = transfer.tagged.reference.clone().filter(|_| self.rules().receipts_have_references);
        let by = Attribution { reference: by.reference.or(reference.as_ref()), ..by };
        let qty = qty.map_or(remaining, Quantity::get);
        let found = qty.saturating_sub(remaining).min(self.findable_units(transfer));
        // Like an excess, goods that nobody expects do not bring a removed row back.
        if found > 0 && self.rows.get(to).removed {
            return Err(Refusal::UnknownItem { rows: vec![self.row_key(to)], omitted: 0 });
        }
        if qty > remaining + found {
            if !allow_excess {
                return Err(Refusal::OverReceipt { transfer: id, remaining });
            }
            return self.receive_with_excess(step, by, ix, qty, found);
        }
        if transfer.is_delivery() {
            self.check_bookable(to, MovementKind::Received, signed(qty))?;
            let first = step.records.len();
            self.book_transfer(step, by, id, to, MovementKind::Received, signed(qty));
            self.tag_receipts(step, first, ix);
        } else {
            self.check_arrival(ix, to, qty)?;
            self.take_back_shortfall(step, by, ix, found);
            self.block_arrival(step, by, ix, (to, qty));
            self.book_transfer(step, by, id, to, MovementKind::TransferIn, signed(qty));
        }
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.received += qty))
    }

    /// Books the arrival of `qty` units, which is more than is in transit or `found`. No store has sent the excess, so it is booked as
    /// `Received`: 12 arriving on a transfer of 10 is a `TransferIn` of 10 and a `Received` of 2.
    fn receive_with_excess(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        qty: u64,
        found: u64,
    ) -> Decision {
        debug_assert!(self.transfers.get(ix).returned == 0, "a cancelled transfer receives nothing");
        let transfer = self.transfers.get(ix);
        let (id, to, excess) = (transfer.id, transfer.to, qty - transfer.in_transit() - found);
        let received = if transfer.is_delivery() { qty } else { excess };
        let row = self.rows.get(to);
        if row.removed {
            return Err(Refusal::UnknownItem { rows: vec![self.row_key(to)], omitted: 0 });
        }
        self.check_overflow(to, signed(qty), (row.received.get() + received).max(transfer.qty + excess))?;
        if !transfer.is_delivery() {
            self.check_arrival(ix, to, qty)?;
        }
        self.take_back_shortfall(step, by, ix, found);
        let first = step.records.len();
        for (kind, units) in [(MovementKind::TransferIn, qty - received), (MovementKind::Received, received)]
        {
            if units > 0 {
                self.block_arrival(step, by, ix, (to, units));
                self.book_transfer(step, by, id, to, kind, signed(units));
            }
        }
        self.tag_receipts(step, first, ix);
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| {
            (transfer.qty, transfer.received) = (transfer.qty + excess, transfer.received + qty);
            transfer.detail.get_or_insert_default().excess += excess;
        }))
    }

    /// Refuses an arrival of `qty` units that would overflow a total of `row`, including its blocked total if the goods travel blocked.
    pub(super) fn check_arrival(&self, ix: TransferSlot, row: RowSlot, qty: u64) -> Result<(), Refusal> {
        self.check_bookable(row, MovementKind::TransferIn, signed(qty))?;
        self.transfers.get(ix).blocked().map_or(Ok(()), |_| self.check_blockable(row, qty))
    }

    /// If transfer `ix` has blocked goods, blocks the arriving `units`. Call it before booking them, so they never show as available.
    pub(crate) fn block_arrival(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        units: (RowSlot, u64),
    ) {
        let transfer = self.transfers.get(ix);
        let Some(mut goods) = transfer.blocked().cloned() else { return };
        goods.arrived_in = Some(self.block_units(step, by, (transfer.id, &goods), units));
        self.change_transfer(ix, |transfer| {
            transfer.detail.get_or_insert_default().blocked = Some(Box::new(goods));
        });
    }

    /// Creates the block for goods that are about to arrive, and returns its id. The id derives from the arrival's movement, which follows
    /// the block's own movement and is therefore two sequence numbers ahead.
    pub(super) fn block_units(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (transfer, goods): (TransferId, &BlockedGoods),
        units: (RowSlot, u64),
    ) -> HoldId {
        let arrival = self.clock.last_seq.next().next();
        let mut ids = (0..).map(|attempt| arrival_block(transfer, arrival, attempt));
        let id = ids.find(|&id| self.holds.find(id).is_none()).expect("the attempts do not end");
        self.make_block(step, by, (id, 0), &[units], &goods.reason);
        id
    }
}

/// Derives the block id for goods that arrive with movement `seq`, so that a reversal can find it. `attempt` skips ids in use.
pub fn arrival_block(transfer: TransferId, seq: Seq, attempt: u64) -> HoldId {
    let hash = xxh3_128(&codec::encode(&(transfer, seq, attempt)));
    HoldId::from_uuid(uuid::Builder::from_custom_bytes(hash.to_le_bytes()).into_uuid())
}
