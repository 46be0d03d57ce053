//! Commands on transfers between stores and on expected deliveries from suppliers: ship, receive, close and cancel. Called by
//! [`Inventory::perform`].

use xxhash_rust::xxh3::Xxh3;

use super::reserve::hash_of;
use super::step::{Attribution, RowName, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::{FULFILLMENT_VERSION, Inventory};
use crate::inventory::tables::rows::{Row, signed};
use crate::inventory::tables::transfers::Transfer;
use crate::{
    Cause, ItemId, MAX_TOTAL, MovementKind, Origin, Quantity, Refusal, Seq, ShortLine, StoreId,
    TransferDetail, TransferId, TransferStatus, UtcMillis,
};

/// The item, source store and destination store of a transfer.
#[derive(Clone, Copy)]
pub struct Route<'a> {
    pub item: &'a ItemId,
    pub from: &'a StoreId,
    pub to: &'a StoreId,
}

/// The fields of [`crate::Command::Ship`] that identify the shipment.
#[derive(Clone, Copy)]
pub struct Shipment<'a> {
    pub item: &'a ItemId,
    pub from: &'a Origin,
    pub to: &'a StoreId,
    pub qty: Quantity,
    pub expected_at: Option<UtcMillis>,
}

impl Inventory {
    pub(super) fn transfer_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: TransferId,
        route: Route<'_>,
        qty: Quantity,
        at_once: bool,
    ) -> Decision {
        let content = content_hash(route, qty, at_once);
        if let Some(ix) = self.transfers.find(id) {
            return self.replay_transfer(ix, content);
        }
        let ix = self.send(step, by, (id, content), route, qty.get(), at_once)?;
        if !at_once {
            self.annotate_incoming(step, ix);
        }
        Ok(Success::applied(OutcomeRef::Transfer(ix)))
    }

    /// Starts a transfer with an expected arrival, or announces a delivery.
    pub(super) fn ship(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: TransferId,
        shipment: Shipment<'_>,
    ) -> Decision {
        let Shipment { item, from, to, qty, expected_at } = shipment;
        let content = hash_of(&(item, from, to, qty, expected_at));
        if let Some(ix) = self.transfers.find(id) {
            return self.replay_transfer(ix, content);
        }
        let (ix, is_delivery, supplier) = match from {
            Origin::Store(from) => {
                (self.send(step, by, (id, content), Route { item, from, to }, qty.get(), false)?, false, None)
            }
            Origin::Supplier(name) => (
                self.announce(step, by, (id, content), RowName { store: to, item }, qty.get())?,
                true,
                name.clone(),
            ),
        };
        self.change_transfer(ix, |transfer| {
            transfer.detail = Some(Box::new(TransferDetail { is_delivery, supplier, expected_at }));
        });
        self.annotate_incoming(step, ix);
        Ok(Success::applied(OutcomeRef::Transfer(ix)))
    }

    /// Creates an expected delivery and returns its slot. No balance changes until the goods are received.
    fn announce(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (id, content): (TransferId, u64),
        to: RowName<'_>,
        qty: u64,
    ) -> Result<u32, Refusal> {
        let row = self.known_row(to)?;
        if self.rows.get(row).retired {
            return Err(Refusal::ItemRetired { rows: vec![to.key()], omitted: 0 });
        }
        self.book(step, by, row, (MovementKind::Expected, signed(qty), cause_of(id)), |_| {});
        Ok(self.add_transfer(Transfer::shipped((id, content), (row, row), qty, self.clock.last_seq)))
    }

    /// Records on the movement that was just booked what transfer `ix` has left in transit. The feed's consumers need it, because
    /// shipping books nothing on the destination row.
    fn annotate_incoming(&self, step: &mut Step, ix: u32) {
        if self.clock.model_version >= FULFILLMENT_VERSION {
            let transfer = self.transfers.get(ix);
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
        (id, content): (TransferId, u64),
        route: Route<'_>,
        qty: u64,
        at_once: bool,
    ) -> Result<u32, Refusal> {
        let (from, to) = self.rows_of_route(route)?;
        self.check_sendable(step, from, qty)?;
        self.check_overflow(from, -signed(qty), self.rows.get(from).transferred_out.get() + qty)?;
        if at_once {
            self.check_overflow(to, signed(qty), self.rows.get(to).transferred_in.get() + qty)?;
        }
        self.book(step, by, from, (MovementKind::TransferOut, signed(qty), cause_of(id)), |row| {
            row.available -= signed(qty);
            row.transferred_out += qty;
        });
        if at_once {
            self.arrive(step, by, to, qty, id);
        }
        let mut transfer = Transfer::shipped((id, content), (from, to), qty, self.clock.last_seq);
        if at_once {
            (transfer.status, transfer.received, transfer.ended_at) =
                (TransferStatus::Received, qty, Some(self.clock.now));
        }
        Ok(self.add_transfer(transfer))
    }

    /// Handles a reused transfer id: the same content is a retry, and different content is refused.
    fn replay_transfer(&self, ix: u32, content: u64) -> Decision {
        let known = self.transfers.get(ix);
        if known.content == content {
            Ok(Success::replayed(OutcomeRef::Transfer(ix), Seq(known.made_seq)))
        } else {
            Err(Refusal::TransferExists { transfer: known.id, state: known.status })
        }
    }

    pub(super) fn receive_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: TransferId,
        qty: Option<Quantity>,
        has_key: bool,
    ) -> Decision {
        if qty.is_some() && !has_key {
            return Err(Refusal::KeyRequired);
        }
        let ix = self.known_transfer(id)?;
        let transfer = self.transfers.get(ix);
        match (transfer.status, qty) {
            (TransferStatus::Received, None) if transfer.shortfall == 0 => {
                return Ok(self.replay_ended_transfer(ix));
            }
            (TransferStatus::Cancelled, _) | (TransferStatus::Received, None) => {
                return Err(conflict(transfer));
            }
            (TransferStatus::Shipped, _) | (TransferStatus::Received, Some(_)) => {}
        }
        let (to, remaining) = (transfer.to, transfer.in_transit());
        let qty = qty.map_or(remaining, Quantity::get);
        if qty > remaining {
            return Err(Refusal::OverReceipt { transfer: id, remaining });
        }
        if transfer.is_delivery() {
            self.check_overflow(to, signed(qty), self.rows.get(to).received.get() + qty)?;
            self.book(step, by, to, (MovementKind::Received, signed(qty), cause_of(id)), |row| {
                row.available += signed(qty);
                row.received += qty;
            });
        } else {
            self.check_overflow(to, signed(qty), self.rows.get(to).transferred_in.get() + qty)?;
            self.arrive(step, by, to, qty, id);
        }
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.received += qty))
    }

    pub(super) fn close_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: TransferId,
    ) -> Decision {
        let ix = self.known_transfer(id)?;
        let transfer = self.transfers.get(ix);
        match transfer.status {
            TransferStatus::Received if transfer.shortfall > 0 => return Ok(self.replay_ended_transfer(ix)),
            TransferStatus::Received | TransferStatus::Cancelled => return Err(conflict(transfer)),
            TransferStatus::Shipped => {}
        }
        let (to, rest) = (transfer.to, transfer.in_transit());
        if transfer.is_delivery() {
            // The goods never entered the chain, so none are lost.
            self.book(step, by, to, (MovementKind::Expected, -signed(rest), cause_of(id)), |_| {});
            return Ok(self
                .advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.shortfall = rest));
        }
        let item = self.rows.get(to).item;
        if self.transfers.sums(item).shortfall + rest > MAX_TOTAL {
            return Err(Refusal::QuantityOutOfRange { row: Some(self.row_key(to)) });
        }
        self.book(step, by, to, (MovementKind::Shortfall, signed(rest), cause_of(id)), |_| {});
        self.change_sums(item, |sums| sums.shortfall += rest);
        Ok(self.advance_transfer(step, ix, TransferStatus::Received, |transfer| transfer.shortfall = rest))
    }

    pub(super) fn cancel_transfer(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: TransferId,
    ) -> Decision {
        let ix = self.known_transfer(id)?;
        let transfer = self.transfers.get(ix);
        match transfer.status {
            TransferStatus::Cancelled => return Ok(self.replay_ended_transfer(ix)),
            TransferStatus::Received => return Err(conflict(transfer)),
            TransferStatus::Shipped if transfer.received > 0 => return Err(conflict(transfer)),
            TransferStatus::Shipped => {}
        }
        let (from, qty) = (transfer.from, transfer.qty);
        if transfer.is_delivery() {
            self.book(step, by, from, (MovementKind::Expected, -signed(qty), cause_of(id)), |_| {});
        } else {
            self.check_overflow(from, signed(qty), self.rows.get(from).transferred_in.get() + qty)?;
            self.arrive(step, by, from, qty, id);
        }
        Ok(self.advance_transfer(step, ix, TransferStatus::Cancelled, |transfer| transfer.returned = qty))
    }

    fn rows_of_route(&self, route: Route<'_>) -> Result<(u32, u32), Refusal> {
        if route.from == route.to {
            return Err(Refusal::SameStore);
        }
        let names = [route.from, route.to].map(|store| RowName { store, item: route.item });
        let [Some(from), Some(to)] = names.map(|name| self.find_row(name.store, name.item)) else {
            let missing = names.iter().filter(|name| self.find_row(name.store, name.item).is_none());
            return Err(Refusal::UnknownItem { rows: missing.map(|name| name.key()).collect(), omitted: 0 });
        };
        if self.rows.get(to).retired {
            return Err(Refusal::ItemRetired { rows: vec![self.row_key(to)], omitted: 0 });
        }
        Ok((from, to))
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

    fn arrive(&mut self, step: &mut Step, by: Attribution<'_>, row: u32, qty: u64, id: TransferId) {
        self.book(step, by, row, (MovementKind::TransferIn, signed(qty), cause_of(id)), |row| {
            row.available += signed(qty);
            row.transferred_in += qty;
        });
    }

    /// Updates a transfer after its movement was booked. If nothing is left in transit, the transfer ends with status `end`.
    fn advance_transfer(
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
        Success::applied(OutcomeRef::Transfer(ix))
    }

    /// The result for a retry of the action that ended a transfer.
    fn replay_ended_transfer(&self, ix: u32) -> Success {
        Success::replayed(OutcomeRef::Transfer(ix), Seq(self.transfers.get(ix).last_seq))
    }

    fn known_transfer(&self, id: TransferId) -> Result<u32, Refusal> {
        self.transfers.find(id).ok_or(Refusal::UnknownTransfer { transfer: id })
    }
}

fn conflict(transfer: &Transfer) -> Refusal {
    let (id, state, received) = (transfer.id, transfer.status, transfer.received);
    Refusal::TransferConflict { transfer: id, state, received }
}

fn cause_of(id: TransferId) -> Cause {
    Cause::Transfer { transfer: id }
}

/// The content hash of a transfer request, which distinguishes a retry from a reuse of the id.
fn content_hash(route: Route<'_>, qty: Quantity, at_once: bool) -> u64 {
    let mut hash = Xxh3::new();
    for text in [route.item.as_str(), route.from.as_str(), route.to.as_str()] {
        hash.update(&(text.len() as u64).to_le_bytes());
        hash.update(text.as_bytes());
    }
    hash.update(&qty.get().to_le_bytes());
    hash.update(&[u8::from(at_once)]);
    hash.digest()
}
