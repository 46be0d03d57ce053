//! Commands on transfers between stores and on expected deliveries from suppliers: ship, reschedule, receive, close and cancel. Called by
//! [`Inventory::perform`].

use xxhash_rust::xxh3::xxh3_128;

use super::lines::MergedLine;
use super::op::Timing;
use super::op::requests::{Conditions, Shipment};
use super::step::{Attribution, RowName, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::EndedBy;
use crate::inventory::tables::rows::{Row, signed};
use crate::inventory::tables::transfers::Transfer;
use crate::{
    BlockedGoods, Cause, HoldId, HoldKind, Line, MAX_TOTAL, MovementKind, Origin, Quantity, Refusal, Seq,
    ShortLine, StoreId, TransferId, TransferStatus, UtcMillis, codec,
};

impl Inventory {
    /// Starts a transfer, or announces a delivery.
    pub(super) fn ship(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        shipment: Shipment<'_>,
        timing: Timing,
    ) -> Decision {
        let ix = match shipment.from {
            Some(from) => self.send(step, by, from, shipment, timing)?,
            None => self.announce(step, by, shipment)?,
        };
        if let Some((origin, expected_at)) = shipment.notice {
            self.change_transfer(ix, |transfer| {
                let detail = transfer.detail.get_or_insert_default();
                detail.expected_at = expected_at;
                if let Origin::Supplier(name) = origin {
                    (detail.is_delivery, detail.supplier) = (true, name.clone());
                }
            });
        }
        if !shipment.at_once {
            self.annotate_incoming(step, ix);
        }
        Ok(Success::applied(OutcomeRef::Transfer(ix)))
    }

    /// Creates an expected delivery and returns its slot. No balance changes until the goods are received.
    fn announce(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        shipment: Shipment<'_>,
    ) -> Result<u32, Refusal> {
        let (id, content, qty) = (shipment.id, self.content(&shipment), shipment.qty.get());
        let to = RowName { store: shipment.to, item: shipment.item };
        let row = self.known_row(to)?.slot();
        if self.rows.get(row).retired {
            return Err(Refusal::ItemRetired { rows: vec![to.key()], omitted: 0 });
        }
        self.book_transfer(step, by, id, row, MovementKind::Expected, signed(qty));
        Ok(self.add_transfer(Transfer::shipped((id, content), (row, row), qty, self.clock.last_seq)))
    }

    /// Records on the movement that was just booked what transfer `ix` has left in transit. The feed's consumers need it, because
    /// shipping books nothing on the destination row.
    pub(super) fn annotate_incoming(&self, step: &mut Step, ix: u32) {
        let transfer = self.transfers.get(ix);
        if self.rules().incoming_on_movements && transfer.blocked().is_none() {
            step.annotate(|detail| {
                detail.incoming = Some(transfer.incoming(self.row_key(transfer.to).store));
            });
        }
    }

    /// Takes the goods from the source row, creates the transfer and returns its slot.
    fn send(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        source: &StoreId,
        shipment @ Shipment { id, item, qty, at_once, .. }: Shipment<'_>,
        timing: Timing,
    ) -> Result<u32, Refusal> {
        let (names, content) =
            ([source, shipment.to].map(|store| RowName { store, item }), self.content(&shipment));
        let (from, to) = self.rows_of_route(names, timing.is_fact())?;
        let line = Line { store: source.clone(), item: item.clone(), qty };
        let (units, qty) = ([MergedLine { line: &line, qty: qty.get() }], qty.get());
        let block =
            shipment.from_block.map(|block| self.shipped_block(timing, block, from, &units)).transpose()?;
        if block.is_none() && !timing.is_fact() {
            self.check_sendable(step, from, qty)?;
        }
        self.check_bookable(from, MovementKind::TransferOut, signed(qty))?;
        if let Some(to) = to.filter(|_| at_once) {
            self.check_bookable(to, MovementKind::TransferIn, signed(qty))?;
            block.as_ref().map_or(Ok(()), |_| self.check_blockable(to, qty))?;
        }
        let to = to.unwrap_or_else(|| self.row_or_create(step, by, names[1]).slot());
        self.book_transfer(step, by, id, from, MovementKind::TransferOut, signed(qty));
        let shipped_seq = self.clock.last_seq;
        // The block lets go after the units have left, so that no movement shows them as available.
        let mut blocked = match block {
            Some((ix, goods)) => {
                self.release_parts(step, by, ix, Some(&units), EndedBy::Release).map(|_| Some(goods))?
            }
            None => None,
        };
        if at_once {
            if let Some(goods) = &mut blocked {
                goods.arrived_in = Some(self.block_units(step, by, (id, goods), (to, qty)));
            }
            self.book_transfer(step, by, id, to, MovementKind::TransferIn, signed(qty));
        }
        let made_seq = if at_once { self.clock.last_seq } else { shipped_seq };
        let mut transfer = Transfer::shipped((id, content), (from, to), qty, made_seq);
        if let Some(goods) = blocked {
            transfer.detail.get_or_insert_default().blocked = Some(Box::new(goods));
        }
        if at_once {
            (transfer.status, transfer.received, transfer.ended_at) =
                (TransferStatus::Received, qty, Some(self.clock.now));
        }
        Ok(self.add_transfer(transfer))
    }

    /// Checks that a block has the units that a transfer takes from `row`. Returns the block's slot and the transfer's goods.
    fn shipped_block(
        &self,
        timing: Timing,
        id: HoldId,
        row: u32,
        units: &[MergedLine<'_>; 1],
    ) -> Result<(u32, BlockedGoods), Refusal> {
        let ix = self.holds.find(id).ok_or(Refusal::UnknownHold { hold: id })?;
        let hold = self.holds.get(ix);
        let reason = self.block_reason(hold).filter(|_| hold.kind == HoldKind::Block);
        let reason = reason.cloned().ok_or(Refusal::NotABlock { hold: id })?;
        self.check_open(ix)?;
        self.parts(ix, Some(units), |line| line.reserved)?;
        // More can be blocked than there is.
        let (on_hand, requested) = (self.rows.get(row).on_hand(), units[0].qty);
        if !timing.is_fact() && on_hand < signed(requested) {
            let line = ShortLine { row: self.row_key(row), requested, available: on_hand.max(0) };
            return Err(Refusal::InsufficientStock { lines: vec![line], omitted: 0 });
        }
        Ok((ix, BlockedGoods { from: id, reason, arrived_in: None }))
    }

    /// If the goods of transfer `ix` travel blocked, puts those that arrive on a row into a new block. Called before their arrival is
    /// booked, no movement shows them as available.
    pub(super) fn block_arrival(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32, units: (u32, u64)) {
        let transfer = self.transfers.get(ix);
        let Some(mut goods) = transfer.blocked().cloned() else { return };
        goods.arrived_in = Some(self.block_units(step, by, (transfer.id, &goods), units));
        self.change_transfer(ix, |transfer| {
            transfer.detail.get_or_insert_default().blocked = Some(Box::new(goods));
        });
    }

    fn block_units(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (transfer, goods): (TransferId, &BlockedGoods),
        units: (u32, u64),
    ) -> HoldId {
        let arrival = self.clock.last_seq.next().next();
        let mut ids = (0..).map(|attempt| arrival_block(transfer, arrival, attempt));
        let id = ids.find(|&id| self.holds.find(id).is_none()).expect("the attempts do not end");
        self.make_block(step, by, (id, 0), &[units], &goods.reason);
        id
    }

    /// Refuses an arrival from transfer `ix` that would take a total of `row` beyond the limit.
    fn check_arrival(&self, ix: u32, row: u32, qty: u64) -> Result<(), Refusal> {
        self.check_bookable(row, MovementKind::TransferIn, signed(qty))?;
        self.transfers.get(ix).blocked().map_or(Ok(()), |_| self.check_blockable(row, qty))
    }

    pub(super) fn receive_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        qty: Option<Quantity>,
        allow_excess: bool,
        conditions: Conditions,
    ) -> Decision {
        let transfer @ &Transfer { id, .. } = self.transfers.get(ix);
        if let (TransferStatus::Cancelled, _) | (TransferStatus::Received, None) = (transfer.status, qty) {
            return Err(conflict(transfer));
        }
        let (to, remaining) = (transfer.to, transfer.in_transit());
        conditions.check_open_qty(remaining)?;
        let qty = qty.map_or(remaining, Quantity::get);
        if qty > remaining {
            if !allow_excess {
                return Err(Refusal::OverReceipt { transfer: id, remaining });
            }
            return self.receive_with_excess(step, by, ix, qty);
        }
        if transfer.is_delivery() {
            self.check_bookable(to, MovementKind::Received, signed(qty))?;
            self.book_transfer(step, by, id, to, MovementKind::Received, signed(qty));
        } else {
            self.check_arrival(ix, to, qty)?;
            self.block_arrival(step, by, ix, (to, qty));
            self.book_transfer(step, by, id, to, MovementKind::TransferIn, signed(qty));
        }
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.received += qty))
    }

    /// Books the arrival of `qty` units, which is more than is in transit. No store has booked the excess out, so it is a receipt.
    fn receive_with_excess(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32, qty: u64) -> Decision {
        let transfer = self.transfers.get(ix);
        let (id, to, excess) = (transfer.id, transfer.to, qty - transfer.in_transit());
        let received = if transfer.is_delivery() { qty } else { excess };
        let row = self.rows.get(to);
        if row.removed {
            return Err(Refusal::UnknownItem { rows: vec![self.row_key(to)], omitted: 0 });
        }
        self.check_overflow(to, signed(qty), (row.received.get() + received).max(transfer.qty + excess))?;
        if !transfer.is_delivery() {
            self.check_arrival(ix, to, qty)?;
        }
        for (kind, units) in [(MovementKind::TransferIn, qty - received), (MovementKind::Received, received)]
        {
            if units == 0 {
                continue;
            }
            self.block_arrival(step, by, ix, (to, units));
            self.book_transfer(step, by, id, to, kind, signed(units));
        }
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| {
            (transfer.qty, transfer.received) = (transfer.qty + excess, transfer.received + qty);
            transfer.detail.get_or_insert_default().excess += excess;
        }))
    }

    /// Changes when an open transfer is expected. Its movement tells the feed, and changes no balance.
    pub(super) fn reschedule(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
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

    pub(super) fn close_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        conditions: Conditions,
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
        self.change_sums(item, |sums| sums.shortfall += rest);
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.shortfall += rest))
    }

    pub(super) fn cancel_transfer(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32) -> Decision {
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

    /// The source and destination rows. Goods that have left already may be bound for a store that has no row yet.
    fn rows_of_route(&self, names: [RowName<'_>; 2], is_fact: bool) -> Result<(u32, Option<u32>), Refusal> {
        if names[0].store == names[1].store {
            return Err(Refusal::SameStore);
        }
        let rows = names.map(|name| self.find_row(name.store, name.item));
        if let ([Some(from), to], true) = (rows, is_fact) {
            return Ok((from, to));
        }
        let [Some(from), Some(to)] = rows else {
            let missing = names.iter().filter(|name| self.find_row(name.store, name.item).is_none());
            return Err(Refusal::UnknownItem { rows: missing.map(|name| name.key()).collect(), omitted: 0 });
        };
        if self.rows.get(to).retired {
            return Err(Refusal::ItemRetired { rows: vec![self.row_key(to)], omitted: 0 });
        }
        Ok((from, Some(to)))
    }

    fn check_sendable(&mut self, step: &mut Step, from: u32, qty: u64) -> Result<(), Refusal> {
        let fits = |row: &Row| row.sendable() >= signed(qty);
        if fits(self.rows.get(from)) {
            return Ok(());
        }
        let sendable = self.rows.get(from).sendable().saturating_add_unsigned(self.due_on(from));
        if sendable < signed(qty) {
            let line = ShortLine { row: self.row_key(from), requested: qty, available: sendable.max(0) };
            return Err(Refusal::InsufficientStock { lines: vec![line], omitted: 0 });
        }
        self.expire_due_on(step, from, fits);
        Ok(())
    }

    /// Updates a transfer after its movement was booked. If nothing is left in transit, the transfer ends with status `end`.
    pub(super) fn advance_transfer(
        &mut self,
        step: &mut Step,
        ix: u32,
        end: TransferStatus,
        change: impl FnOnce(&mut Transfer),
    ) -> Success {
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

    fn book_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        transfer: TransferId,
        slot: u32,
        kind: MovementKind,
        qty: i64,
    ) {
        let row = self.kept_row(step, by, slot);
        self.book(step, by, row, (kind, qty, Cause::Transfer { transfer }));
    }
}

fn conflict(transfer: &Transfer) -> Refusal {
    let (id, state, received) = (transfer.id, transfer.status, transfer.received);
    Refusal::TransferConflict { transfer: id, state, received }
}

/// The id of the block for the goods that arrive with movement `seq`. A reversal derives it again.
pub(super) fn arrival_block(transfer: TransferId, seq: Seq, attempt: u64) -> HoldId {
    let hash = xxh3_128(&codec::encode(&(transfer, seq, attempt)));
    HoldId::from_uuid(uuid::Builder::from_custom_bytes(hash.to_le_bytes()).into_uuid())
}
