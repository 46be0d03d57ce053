//! Requests a transfer, and cancels the request.
//!
//! A request is a transfer that has sent no units yet, with a hold that reserves them in the source store. Readers of the feed
//! therefore see a reservation, and later its release and an ordinary shipment.

use super::ship::Ship;
use crate::ClusterTime;
use crate::commands::prelude::*;
use crate::tables::Hold;
use crate::tables::holds::terms::HoldTerms;

impl Inventory {
    /// Creates a transfer request, with a hold that reserves its units in the `source` store. Returns the request's slot.
    pub(super) fn request_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        source: &StoreId,
        shipment @ Ship { id, item, .. }: Ship<'_>,
    ) -> Result<TransferSlot, Refusal> {
        let (hold, qty) = (id.request_hold(), shipment.qty.get());
        let names = [source, shipment.to].map(|store| RowName { store, item });
        let (from, to) = self.rows_of_route(names, Timing::Decision)?;
        if let Some(ix) = self.holds.find(hold) {
            return Err(Refusal::HoldExists { hold, state: self.holds.get(ix).status() });
        }
        if !self.reserved_total_fits(from, qty) {
            return Err(out_of_range(self.row_key(from)));
        }
        self.check_sendable(step, from, qty)?;

        let to = to.unwrap_or_else(|| self.row_or_create(step, by, names[1]).slot());
        let row = self.revive_row_if_removed(step, by, from);
        let cause = Cause::Hold { hold, expires_at: None, order: None };
        self.book(step, with_request_code(by), row, (MovementKind::Reserved, signed(qty), cause));
        let (seq, content) = (self.clock.last_seq, self.content(&shipment));
        let line =
            HoldLine { row: from, requested: qty, granted: qty, reserved: qty, confirmed: 0, released: 0 };
        self.add_hold(Hold {
            id: hold,
            content,
            owner: None,
            order: None,
            made_seq: seq.0,
            last_seq: seq.0,
            deadline: None.into(),
            ended_by: None,
            ended_at: ClusterTime(0),
            lines: [line].into_iter().collect(),
            kind: HoldKind::Reservation,
            is_forced: false,
            terms: HoldTerms::default(),
        });
        let mut request = Transfer::shipped((id, content), (from, to), 0, seq);
        (request.tagged.requested, request.tagged.reference) = (Some(qty), by.reference.cloned());
        Ok(self.add_transfer(request))
    }

    pub(super) fn cancel_request(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
    ) -> Decision {
        debug_assert!(
            self.transfers.get(ix).is_request() && self.transfers.get(ix).ended_at.is_none(),
            "only an open request is cancelled"
        );
        self.release_request(step, by, self.transfers.get(ix).id.request_hold())?;
        let (now, seq) = (self.clock.now, self.clock.last_seq.0);
        self.change_transfer(ix, |request| {
            (request.status, request.ended_at, request.last_seq) =
                (TransferStatus::Cancelled, Some(now), seq);
        });
        Ok(Success::applied(ix))
    }

    /// Releases the hold that reserves a request's units in its source store.
    pub(super) fn release_request(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        hold: HoldId,
    ) -> Result<(), Refusal> {
        let ix = self.holds.find(hold).expect("an open request has its hold");
        self.release_parts(step, with_request_code(by), ix, None, EndedBy::Release).map(drop)
    }
}

/// Adds the reason code by which ledger readers tell a transfer request's hold from a customer's.
const fn with_request_code(by: Attribution<'_>) -> Attribution<'_> {
    Attribution { code: Some(ReasonCode::TransferRequest), ..by }
}
