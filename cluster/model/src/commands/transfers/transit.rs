//! Reschedules, closes and cancels a transfer or an expected delivery, and records what is left in transit.

use crate::commands::op::Timing;
use crate::commands::op::requests::Conditions;
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::{RowSlot, Transfer, TransferSlot, signed};
use crate::{Cause, Inventory, MAX_TOTAL, MovementKind, Refusal, TransferId, TransferStatus, UtcMillis};

/// A caller whose clock is this far behind has made no mistake.
const CLOCK_SKEW_MS: u64 = 5 * 60_000;

impl Inventory {
    /// The time that a transfer keeps of a shipment with `timing`.
    pub(super) fn shipping_time(&self, timing: Timing) -> Option<UtcMillis> {
        let (now, _) = self.clock.utc();
        self.rules().shipments_dated.then_some(match timing {
            Timing::Fact { occurred_at } => occurred_at.min(now),
            Timing::Decision => now,
        })
    }

    /// When the goods of transfer `ix` left, unless a clock that was ahead has dated that in the future.
    pub(crate) fn shipped_at(&self, ix: TransferSlot) -> Option<UtcMillis> {
        self.transfers.get(ix).tagged.shipped_at.filter(|&time| time <= self.clock.utc().0)
    }

    /// Keeps a request from ending a transit before it began, which would make the goods in transit negative.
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
        if self.rules().store_copies && transfer.blocked().is_some() {
            let to = self.row_key(transfer.to).store;
            step.change_last_movement(|movement| movement.tagged_mut().blocked_to = Some(to));
        }
    }

    /// Changes when an open transfer is expected. Its movement tells the feed, and changes no balance.
    pub(crate) fn reschedule(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        expected_at: Option<UtcMillis>,
    ) -> Decision {
        let transfer @ &Transfer { id, .. } = self.transfers.get(ix);
        if transfer.status != TransferStatus::Shipped {
            return Err(conflict(transfer));
        }
        self.book_transfer(step, by, id, transfer.to, MovementKind::Expected, 0);
        Ok(self.advance_transfer(step, ix, TransferStatus::Shipped, |transfer| {
            transfer.detail.get_or_insert_default().expected_at = expected_at;
        }))
    }

    /// Changes how many units a supplier delivers. What a store has sent is a movement of goods, and is reversed instead.
    pub(crate) fn amend_delivery(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        qty: u64,
        expected_at: Option<Option<UtcMillis>>,
        conditions: Conditions,
    ) -> Decision {
        let transfer = self.transfers.get(ix);
        let total = qty + transfer.excess();
        // A receipt may have overtaken the amendment, and ended the delivery.
        let is_overtaken = transfer.received == transfer.qty && self.live_row(transfer.to).is_some();
        if !transfer.is_delivery()
            || (transfer.status != TransferStatus::Shipped && !is_overtaken)
            || total < transfer.qty - transfer.in_transit()
        {
            return Err(conflict(transfer));
        }
        conditions.check_open_qty(transfer.in_transit())?;
        self.check_overflow(transfer.to, 0, total)?;
        let (change, expected_at) =
            (signed(total) - signed(transfer.qty), expected_at.unwrap_or(transfer.expected_at()));
        self.book_transfer(step, by, transfer.id, transfer.to, MovementKind::Expected, change);
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| {
            (transfer.qty, transfer.status, transfer.ended_at) = (total, TransferStatus::Shipped, None);
            transfer.detail.get_or_insert_default().expected_at = expected_at;
        }))
    }

    pub(crate) fn close_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        conditions: Conditions,
        timing: Timing,
    ) -> Decision {
        let transfer @ &Transfer { id, .. } = self.transfers.get(ix);
        if transfer.status != TransferStatus::Shipped {
            return Err(conflict(transfer));
        }
        let (to, rest) = (transfer.to, transfer.in_transit());
        conditions.check_open_qty(rest)?;
        if transfer.is_delivery() {
            // The goods never entered the chain, so none are lost.
            self.book_transfer(step, by, id, to, MovementKind::Expected, -signed(rest));
            return Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| {
                transfer.shortfall += rest;
            }));
        }
        let item = self.rows.get(to).item;
        if self.transfers.sums(item).shortfall + rest > MAX_TOTAL {
            return Err(Refusal::QuantityOutOfRange { row: Some(self.row_key(to)) });
        }
        self.book_transfer(step, by, id, to, MovementKind::Shortfall, signed(rest));
        // The goods were on no shelf, so no count includes their loss, and the row's timeline stays as it is.
        if let Timing::Fact { occurred_at } = timing
            && self.rules().shortfalls_dated
            && occurred_at <= self.clock.utc().0
        {
            let fact = self.fact_cause(to, None, Some(occurred_at));
            step.change_last_movement(|movement| movement.set_fact(fact));
        }
        self.change_sums(item, |sums| sums.shortfall += rest);
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.shortfall += rest))
    }

    pub(crate) fn cancel_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
    ) -> Decision {
        let transfer @ &Transfer { id, .. } = self.transfers.get(ix);
        if transfer.in_transit() < transfer.qty {
            return Err(conflict(transfer));
        }
        let (from, qty) = (transfer.from, transfer.qty);
        if transfer.is_delivery() {
            self.book_transfer(step, by, id, from, MovementKind::Expected, -signed(qty));
        } else {
            // The source row can have been removed before the receipt was reversed.
            self.kept_row(step, by, from);
            self.check_arrival(ix, from, qty)?;
            self.block_arrival(step, by, ix, (from, qty));
            self.book_transfer(step, by, id, from, MovementKind::TransferIn, signed(qty));
        }
        Ok(self.advance_transfer(step, ix, TransferStatus::Cancelled, |transfer| transfer.returned = qty))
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
        if end == TransferStatus::Cancelled {
            self.name_incoming_item(step, ix);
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
        Success::applied(OutcomeRef::Transfer(ix))
    }

    /// Follows a movement of the source row with one of the destination row if a merge has reached only one of them, because
    /// consumers take the incoming item from the movement.
    pub(super) fn name_incoming_item(&mut self, step: &mut Step, ix: TransferSlot) {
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
        let row = self.kept_row(step, by, slot);
        self.book(step, by, row, (kind, qty, Cause::Transfer { transfer }));
    }
}

pub fn conflict(transfer: &Transfer) -> Refusal {
    let (id, state, received) = (transfer.id, transfer.status, transfer.received);
    Refusal::TransferConflict { transfer: id, state, received }
}
