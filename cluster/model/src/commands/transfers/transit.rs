//! Books the movements of a transfer or an expected delivery, and records what is left in transit.

use crate::commands::prelude::*;
use crate::{ShortLine, TransferId};

/// The tolerated clock skew: how far a report may be dated before its transfer's shipment without being refused.
const CLOCK_SKEW_MS: u64 = 5 * 60_000;

impl Inventory {
    /// Returns the time of a shipment or a loss to store on a transfer: a fact's stated time, capped at the present, or else the present.
    pub(super) fn time_to_store(&self, timing: Timing) -> Option<UtcMillis> {
        let (now, _) = self.clock.utc();
        self.rules().shipments_dated.then_some(match timing {
            Timing::Fact { occurred_at } => occurred_at.min(now),
            Timing::Decision => now,
        })
    }

    /// Returns when the goods of transfer `ix` left, or `None` if that is unknown or lies in the future.
    pub(crate) fn shipped_at(&self, ix: TransferSlot) -> Option<UtcMillis> {
        self.transfers.get(ix).tagged.shipped_at.filter(|&time| time <= self.clock.utc().0)
    }

    /// Ensures that a report on transfer `ix` is not dated before its shipment, which would make the goods in transit negative. A time
    /// within [`CLOCK_SKEW_MS`] is moved up to the shipment's, and an earlier one is refused.
    pub(crate) fn timing_after_shipment(&self, ix: TransferSlot, timing: Timing) -> Result<Timing, Refusal> {
        match (timing, self.shipped_at(ix)) {
            (Timing::Fact { occurred_at }, Some(shipped_at)) if occurred_at < shipped_at => {
                if shipped_at.0.abs_diff(occurred_at.0) > CLOCK_SKEW_MS {
                    return Err(Refusal::BeforeShipment { transfer: self.transfers.get(ix).id, shipped_at });
                }
                Ok(Timing::Fact { occurred_at: shipped_at })
            }
            _ => Ok(timing),
        }
    }

    /// Records on the movement that was just booked what transfer `ix` has left in transit. The feed's consumers need it, because
    /// shipping books nothing on the destination row.
    pub(crate) fn annotate_incoming(&self, step: &mut Step, ix: TransferSlot) {
        let transfer = self.transfers.get(ix);
        if self.rules().incoming_on_movements && transfer.blocked().is_none() {
            step.annotate(|detail| {
                detail.incoming = Some(transfer.incoming(self.row_key(transfer.to).store));
            });
        }
        // Blocked goods do not count as incoming, so the movement names only their destination.
        if self.rules().store_copies && transfer.blocked().is_some() {
            let to = self.row_key(transfer.to).store;
            step.change_last_movement(|movement| movement.tagged_mut().blocked_to = Some(to));
        }
    }

    /// Updates a transfer after its movement was booked. If nothing is left in transit, the transfer ends with status `end`.
    pub(crate) fn advance_transfer(
        &mut self,
        step: &mut Step,
        ix: TransferSlot,
        end: TransferStatus,
        change: impl FnOnce(&mut Transfer),
    ) -> Success {
        debug_assert!(!self.transfers.get(ix).is_request(), "a request has no units in transit");
        // A cancellation is booked on the source row, unlike a receipt.
        if end == TransferStatus::Cancelled {
            self.announce_incoming_item(step, ix);
        }
        let (now, last_seq) = (self.clock.now, self.clock.last_seq.0);
        self.change_transfer(ix, |transfer| {
            change(transfer);
            transfer.last_seq = last_seq;
            if transfer.in_transit() == 0 {
                transfer.status = end;
                transfer.ended_at = Some(now);
            }
        });
        self.annotate_incoming(step, ix);
        self.recheck_preorders(step, ix, 0);
        Success::applied(ix)
    }

    /// After a movement on the source row, books an `Expected` movement of 0 on the destination row if the two rows have different items,
    /// as they do midway through a merge. Feed consumers read the incoming item from the movement.
    pub(super) fn announce_incoming_item(&mut self, step: &mut Step, ix: TransferSlot) {
        let Transfer { id, from, to, .. } = *self.transfers.get(ix);
        if self.rows.get(from).item != self.rows.get(to).item {
            self.book_transfer(step, Attribution::default(), id, to, MovementKind::Expected, 0);
        }
    }

    pub(crate) fn book_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        transfer: TransferId,
        slot: RowSlot,
        kind: MovementKind,
        qty: i64,
    ) {
        let row = self.revive_row_if_removed(step, by, slot);
        self.book(step, by, row, (kind, qty, Cause::Transfer { transfer }));
    }

    /// Returns transfer `ix`, or refuses if it is only requested or has ended.
    pub(super) fn transfer_in_transit(&self, ix: TransferSlot) -> Result<&Transfer, Refusal> {
        self.check_is_shipped(ix)?;
        let transfer = self.transfers.get(ix);
        if transfer.status == TransferStatus::Shipped { Ok(transfer) } else { Err(conflict(transfer)) }
    }

    /// Refuses to take `requested` units from a row that has only `available`.
    pub(super) fn check_has_units(
        &self,
        row: RowSlot,
        requested: u64,
        available: i64,
    ) -> Result<(), Refusal> {
        if available >= signed(requested) {
            return Ok(());
        }
        let line = ShortLine { row: self.row_key(row), requested, available: available.max(0) };
        Err(Refusal::InsufficientStock { lines: vec![line], omitted: 0 })
    }

    /// Refuses a transfer that is only requested.
    pub(crate) fn check_is_shipped(&self, ix: TransferSlot) -> Result<(), Refusal> {
        let transfer = self.transfers.get(ix);
        if transfer.is_request() { Err(conflict(transfer)) } else { Ok(()) }
    }
}

/// The refusal for a command that the transfer's state does not allow.
pub fn conflict(transfer: &Transfer) -> Refusal {
    Refusal::TransferConflict { transfer: transfer.id, state: transfer.status, received: transfer.received }
}
