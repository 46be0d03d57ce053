//! Requests a transfer, and ships or cancels the request.
//!
//! A request is a transfer that has sent no units yet, with a hold that reserves them in the source store. Readers of the feed
//! therefore see a reservation, and later its release and an ordinary shipment.

use super::transit::conflict;
use crate::commands::booking::book::out_of_range;
use crate::commands::op::Timing;
use crate::commands::op::requests::Shipment;
use crate::commands::{Attribution, Decision, OutcomeRef, RowName, Step, Success};
use crate::tables::holds::terms::HoldTerms;
use crate::tables::{EndedBy, Hold, HoldLine, RowSlot, Transfer, TransferSlot, signed};
use crate::{
    Cause, ClusterTime, HoldId, HoldKind, Inventory, MovementKind, ReasonCode, Refusal, ShortLine, StoreId,
    TransferStatus,
};

impl Inventory {
    /// Reserves the units of a shipment, creates its request and returns that one's slot.
    pub(super) fn request_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        source: &StoreId,
        shipment @ Shipment { id, item, .. }: Shipment<'_>,
    ) -> Result<TransferSlot, Refusal> {
        let (hold, qty) = (id.request_hold(), shipment.qty.get());
        let names = [source, shipment.to].map(|store| RowName { store, item });
        let (from, to) = self.rows_of_route(names, false)?;
        if let Some(ix) = self.holds.find(hold) {
            return Err(Refusal::HoldExists { hold, state: self.holds.get(ix).status() });
        }
        if !self.reserved_total_fits(from, qty) {
            return Err(out_of_range(self.row_key(from)));
        }
        self.check_sendable(step, from, qty)?;

        let to = to.unwrap_or_else(|| self.row_or_create(step, by, names[1]).slot());
        let (row, cause) =
            (self.kept_row(step, by, from), Cause::Hold { hold, expires_at: None, order: None });
        self.book(step, of_request(by), row, (MovementKind::Reserved, signed(qty), cause));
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

    /// Ships `qty` units of a request, or all of them, and frees the rest. Goods that have left are booked even if the request
    /// was cancelled in the meantime.
    pub(crate) fn ship_request(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        qty: Option<u64>,
        timing: Timing,
    ) -> Decision {
        let request @ &Transfer { id, from, to, .. } = self.transfers.get(ix);
        let (is_open, reference) = (request.ended_at.is_none(), request.tagged.reference.clone());
        let requested =
            request.tagged.requested.filter(|_| request.is_request() && (is_open || timing.is_fact()));
        let requested = requested.ok_or_else(|| conflict(request))?;
        let qty = qty.unwrap_or(requested);
        if qty == 0 {
            return self.cancel_request(step, by, ix);
        }
        if qty > crate::MAX_TOTAL {
            return Err(out_of_range(self.row_key(from)));
        }
        self.check_bookable(from, MovementKind::TransferOut, signed(qty))?;
        if !timing.is_fact() {
            self.check_shippable(step, from, qty, requested)?;
        }

        let by = Attribution { reference: reference.as_ref(), ..by };
        self.kept_row(step, by, to);
        self.book_transfer(step, by, id, from, MovementKind::TransferOut, signed(qty));
        let seq = self.clock.last_seq.0;
        self.name_incoming_item(step, ix);
        let last_seq = self.clock.last_seq.0;
        let shipped_at = self.shipping_time(timing);
        self.change_transfer(ix, |transfer| {
            (transfer.qty, transfer.status, transfer.ended_at) = (qty, TransferStatus::Shipped, None);
            (transfer.made_seq, transfer.last_seq) = (seq, last_seq);
            transfer.tagged.shipped_at = shipped_at;
        });
        self.annotate_incoming(step, ix);
        if reference.is_some() {
            self.note_departure(id, timing);
        }
        // The hold lets go after the units have left, so that no movement shows them as available.
        if is_open {
            self.release_request(step, by, id.request_hold())?;
        }
        Ok(Success { last: Some(crate::Seq(seq)), ..Success::applied(OutcomeRef::Transfer(ix)) })
    }

    pub(crate) fn cancel_request(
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
        Ok(Success::applied(OutcomeRef::Transfer(ix)))
    }

    fn release_request(&mut self, step: &mut Step, by: Attribution<'_>, hold: HoldId) -> Result<(), Refusal> {
        let ix = self.holds.find(hold).expect("an open request has its hold");
        self.release_parts(step, of_request(by), ix, None, EndedBy::Release).map(drop)
    }

    /// A count may have found fewer units than the request reserves, and those beyond it must be free.
    fn check_shippable(
        &mut self,
        step: &mut Step,
        from: RowSlot,
        qty: u64,
        requested: u64,
    ) -> Result<(), Refusal> {
        let available = self.rows.get(from).on_hand() - signed(self.extras.get(from).blocked);
        if available < signed(qty) {
            let line = ShortLine { row: self.row_key(from), requested: qty, available: available.max(0) };
            return Err(Refusal::InsufficientStock { lines: vec![line], omitted: 0 });
        }
        if qty > requested { self.check_sendable(step, from, qty - requested) } else { Ok(()) }
    }
}

/// Tells readers of the ledger that a hold's movement is no customer's.
const fn of_request(by: Attribution<'_>) -> Attribution<'_> {
    Attribution { code: Some(ReasonCode::TransferRequest), ..by }
}
