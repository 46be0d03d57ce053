//! *Reopening* is what a reversal does to the hold, order or transfer of the movement that it reverses (the *original*). For example,
//! reversing a fulfillment commits its units to the order again, and reversing a receipt puts them back in transit.

use super::reversal::Planned;
use crate::commands::prelude::*;
use crate::commands::transfers::arrival::arrival_block;
use crate::types::ledger::reversal::Document;
use crate::{ClusterTime, Irreversible};

/// The content hash of a fulfillment or return that has been reversed. No request matches it, so reusing the id is a conflict. A
/// replayed success would lose a real hand-over that reuses the id.
pub const REVERSED_CONTENT: u64 = 0;

/// The record that a reversal changes, by its slot. A `part` is a position in the order's fulfillments or returns.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Reopening {
    /// The original had no document, or retention has dropped it.
    Nothing,
    /// The sold units count as released.
    Cart(HoldSlot),
    /// The units are blocked again.
    Block(HoldSlot),
    /// The units are committed again.
    Fulfillment { order: OrderSlot, part: usize },
    /// The units can be returned again.
    Return { order: OrderSlot, part: usize },
    /// The units are in transit again.
    Arrival(TransferSlot),
    /// The transfer is cancelled.
    Shipment(TransferSlot),
}

impl Reopening {
    /// Whether the reversed units become reserved again, and not available.
    pub const fn reserves(self) -> bool {
        matches!(self, Self::Block(_) | Self::Fulfillment { .. })
    }
}

/// The result of [`Inventory::returnable`] by order slot, which one reversal may need for each of a thousand movements.
pub type Returnable = BTreeMap<OrderSlot, BTreeMap<RowSlot, u64>>;

/// A reversal that is booked, and the last ledger record that it wrote.
pub type BookedReversal<'a> = (&'a Planned<'a>, Seq);

impl Inventory {
    /// Finds the record that the reversal of `original`, a movement of `row`, changes.
    pub(crate) fn reopening(
        &self,
        original: &Original,
        row: RowSlot,
        returnable: Option<&mut Returnable>,
    ) -> Result<Reopening, Irreversible> {
        let qty = original.delta.unsigned_abs();
        // A hold or an order that was made after the original is another one with the same id.
        let found = match original.document {
            None => None,
            Some(Document::Hold(hold)) => self.holds.find(hold).and_then(|ix| {
                let hold = self.holds.get(ix);
                let has_units = hold.lines.iter().any(|line| line.row == row && line.confirmed >= qty);
                match (original.kind, hold.kind) {
                    _ if !has_units || hold.order.is_some() || hold.made_seq > original.seq.0 => None,
                    (MovementKind::WrittenOff, HoldKind::Block) => Some(Reopening::Block(ix)),
                    (MovementKind::Confirmed, HoldKind::Reservation) => Some(Reopening::Cart(ix)),
                    _ => None,
                }
            }),
            Some(Document::Order(order)) => {
                let ix = self.orders.find(order).filter(|&ix| self.orders.get(ix).made_seq < original.seq.0);
                ix.map(|ix| self.order_reopening(ix, original, row, returnable)).transpose()?
            }
            Some(Document::Transfer(transfer)) => {
                let ix = self.transfers.find(transfer);
                ix.map(|ix| self.transfer_reopening(ix, original, row)).transpose()?
            }
        };
        // Units that one store has sent must stay accounted for, which only their transfer can do.
        let is_transferred = matches!(original.kind, MovementKind::TransferIn | MovementKind::TransferOut);
        found.or((!is_transferred).then_some(Reopening::Nothing)).ok_or(Irreversible::TooOld)
    }

    /// Finds the fulfillment or return that booked `original`. With `returnable`, refuses a fulfillment whose units have been returned.
    fn order_reopening(
        &self,
        ix: OrderSlot,
        original: &Original,
        row: RowSlot,
        returnable: Option<&mut Returnable>,
    ) -> Result<Reopening, Irreversible> {
        let order = self.orders.get(ix);
        let qty = original.delta.unsigned_abs();
        let key = self.row_key(row);
        // The original is either a return or a fulfillment.
        if original.kind == MovementKind::Received {
            // A return's order event is written after its movements, so the first return after the original is its own.
            let part = order.returns().iter().position(|part| part.seq > original.seq);
            let has_units = |&part: &usize| {
                let known = &order.returns()[part];
                // A line names the store that its units left from, and `to` the one that they came back to, if it differs.
                let arrives_here = |line: &&Line| {
                    *known.to.as_ref().unwrap_or(&line.store) == key.store && line.item == key.item
                };
                let lines = known.lines.iter().filter(arrives_here);
                lines.map(|line| u128::from(line.qty.get())).sum::<u128>() == u128::from(qty)
            };
            // An item that has become a kit came back as its components.
            let has_kit = |part: usize| {
                order.returns()[part].lines.iter().any(|line| self.kit_contains(&line.item, &key.item))
            };
            return part
                .filter(|part| has_units(part) || has_kit(*part))
                .map(|part| Reopening::Return { order: ix, part })
                .ok_or(Irreversible::Kind);
        }
        if !order.is_deferred() {
            return Err(Irreversible::SoldAtPayment);
        }
        let has_units = |&part: &usize| {
            let is_original =
                |line: &Line| line.store == key.store && line.item == key.item && line.qty.get() == qty;
            order.fulfillments()[part].lines.iter().any(is_original)
        };
        let part = order.fulfillments().iter().position(|part| part.seq > original.seq).filter(has_units);
        let part = part.filter(|_| original.kind == MovementKind::Confirmed).ok_or(Irreversible::Kind)?;
        let returnable = returnable
            .map(|known| known.entry(ix).or_insert_with(|| self.returnable(ix).into_iter().collect()));
        if returnable.is_some_and(|units| units.get(&row).is_none_or(|&outstanding| outstanding < qty)) {
            return Err(Irreversible::Returned);
        }
        Ok(Reopening::Fulfillment { order: ix, part })
    }

    /// Classifies `original` as the transfer's arrival or shipment. A shipment is reversible only while all its units are in transit.
    fn transfer_reopening(
        &self,
        ix: TransferSlot,
        original: &Original,
        row: RowSlot,
    ) -> Result<Reopening, Irreversible> {
        let transfer = self.transfers.get(ix);
        let qty = original.delta.unsigned_abs();
        // Units that no store has sent arrive as `Received`: those of a delivery, and a transfer's excess.
        let arrives_as =
            if transfer.is_delivery() { MovementKind::Received } else { MovementKind::TransferIn };
        let is_arrival = original.kind == arrives_as
            || (original.kind == MovementKind::Received && transfer.excess() >= qty);
        if is_arrival && row == transfer.to && transfer.received >= qty {
            return Ok(Reopening::Arrival(ix));
        }
        if original.kind != MovementKind::TransferOut || row != transfer.from || transfer.is_delivery() {
            return Err(Irreversible::Kind);
        }
        if (transfer.qty, transfer.in_transit()) != (qty, qty) {
            return Err(Irreversible::Arrived);
        }
        if transfer.blocked().is_some() && self.check_blockable(row, qty).is_err() {
            return Err(Irreversible::Kind);
        }
        Ok(Reopening::Shipment(ix))
    }

    /// The cause of a reversal of `qty` units on `row`. If they are reserved again, also returns what their hold then reserves there.
    pub(super) fn cause_of_reversal(
        &self,
        reopening: Reopening,
        row: RowSlot,
        qty: u64,
    ) -> (Cause, Option<u64>) {
        let reserving =
            |hold: HoldSlot| (self.cause_of_hold(hold), Some(self.holds.get(hold).reserved_on(row) + qty));
        match reopening {
            Reopening::Nothing | Reopening::Return { .. } => (Cause::Row, None),
            Reopening::Cart(hold) => (self.cause_of_hold(hold), None),
            Reopening::Block(hold) => reserving(hold),
            Reopening::Fulfillment { order, .. } => reserving(self.hold_of(order)),
            Reopening::Arrival(ix) | Reopening::Shipment(ix) => {
                (Cause::Transfer { transfer: self.transfers.get(ix).id }, None)
            }
        }
    }

    /// Updates the document of the reversal that was just booked. An order is left to `reopen_orders`.
    pub(super) fn reopen_document(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        &Planned { original, row, reopening }: &Planned<'_>,
    ) {
        let row = row.slot();
        let qty = original.delta.unsigned_abs();
        let seq = self.clock.last_seq;
        match reopening {
            Reopening::Nothing | Reopening::Fulfillment { .. } => {}
            Reopening::Cart(hold) => {
                self.unconfirm(hold, &[(row, qty)].into(), seq, |line| &mut line.released);
                self.free_launch_allowance(hold);
            }
            Reopening::Block(hold) => {
                self.unconfirm(hold, &[(row, qty)].into(), seq, |line| &mut line.reserved);
            }
            Reopening::Return { order, part } => {
                let order = self.orders.get(order);
                step.annotate(|detail| detail.returned_from = Some(order.id));
                // The units of a match did arrive, and are booked again at once.
                let block = order.returns()[part].block.filter(|_| by.code != Some(ReasonCode::Matched));
                self.release_phantom_units(step, by, block, (row, qty));
            }
            Reopening::Arrival(ix) => {
                // Put the units back in transit, except those beyond the shipped quantity, which never were.
                let is_receipt = original.kind == MovementKind::Received;
                let excess = if is_receipt { self.transfers.get(ix).excess().min(qty) } else { 0 };
                self.change_transfer(ix, |transfer| {
                    transfer.received -= qty;
                    transfer.qty -= excess;
                    transfer.last_seq = seq.0;
                    transfer.detail.iter_mut().for_each(|detail| detail.excess -= excess);
                    if transfer.in_transit() > 0 {
                        (transfer.status, transfer.ended_at) = (TransferStatus::Shipped, None);
                    }
                });
                self.annotate_incoming(step, ix);
                self.recheck_preorders(step, ix, original.supplied);
                let transfer = self.transfers.get(ix);
                let block = transfer.blocked().map(|_| arrival_block(transfer.id, original.seq, 0));
                self.release_phantom_units(step, by, block, (row, qty));
            }
            Reopening::Shipment(ix) => {
                self.advance_transfer(step, ix, TransferStatus::Cancelled, |transfer| {
                    transfer.returned = qty;
                });
                self.block_arrival(step, by, ix, (row, qty));
            }
        }
    }

    /// Subtracts `units` from a hold's confirmed quantities and adds them to the field that `target` selects, which may reopen the hold.
    fn unconfirm(
        &mut self,
        ix: HoldSlot,
        units: &BTreeMap<RowSlot, u64>,
        Seq(last_seq): Seq,
        target: fn(&mut HoldLine) -> &mut u64,
    ) {
        debug_assert!(
            units.keys().all(|row| self.holds.get(ix).lines.iter().any(|line| line.row == *row)),
            "reversed units return to a line of their hold"
        );
        let now = self.clock.now;
        self.change_hold(ix, |hold| {
            hold.lines.change(|lines| {
                for line in lines.iter_mut() {
                    let qty = units.get(&line.row).copied().unwrap_or(0);
                    line.confirmed -= qty;
                    *target(line) += qty;
                }
            });
            hold.last_seq = last_seq;
            if hold.is_open() {
                (hold.ended_by, hold.ended_at) = (None, ClusterTime(0));
                return;
            }
            hold.ended_at = now;
            // A hold without any confirmed unit no longer counts as confirmed.
            if hold.ended_by == Some(EndedBy::Confirm) && hold.lines.iter().all(|line| line.confirmed == 0) {
                hold.ended_by = Some(EndedBy::Release);
            }
        });
    }

    /// Takes the reversed units out of one fulfillment or return, and returns its order and the lines that it has lost. With `is_match`,
    /// the goods are about to be booked again, so a return keeps the content hash by which its retry is recognised.
    fn take_out_of_order(
        &mut self,
        booked: &[BookedReversal<'_>],
        is_match: bool,
    ) -> Option<(OrderSlot, OrderEventDetail)> {
        let &(last, seq) = booked.last()?;
        let (Reopening::Fulfillment { order: ix, part } | Reopening::Return { order: ix, part }) =
            last.reopening
        else {
            return None;
        };
        let rows = Vec::from_iter(booked.iter().map(|(plan, _)| self.row_key(plan.row.slot())));
        let positions: BTreeMap<_, usize> = map_of(rows.iter().map(|row| (&row.store, &row.item)).zip(0..));
        // A returned item that has become a kit came back as its components. The first one's movement stands for its line.
        let returned = self.orders.get(ix).returns().iter().flat_map(|known| &known.lines);
        let returned = returned.filter(|_| self.rules().dated_catalog && !last.reopening.reserves());
        let first_components =
            map_of(returned.filter_map(|line| {
                Some((line.item.clone(), self.catalog.components(&line.item)?[0].0.clone()))
            }));
        // Removes the lines whose rows were reversed, and returns them in the order of the reversals.
        let extract = |lines: &mut Vec<Line>, to: Option<&StoreId>| {
            let position = |line: &Line| {
                let item = first_components.get(&line.item).unwrap_or(&line.item);
                positions.get(&(to.unwrap_or(&line.store), item)).copied()
            };
            let mut taken: Vec<Line> = lines.extract_if(.., |line| position(line).is_some()).collect();
            taken.sort_by_cached_key(position);
            taken
        };
        let mut order = self.orders.get(ix).clone();
        let detail = if last.reopening.reserves() {
            let units = booked.iter().map(|(plan, _)| (plan.row.slot(), plan.original.delta.unsigned_abs()));
            self.unconfirm(self.hold_of(ix), &map_of(units), seq, |line| &mut line.reserved);
            order.status = if order.is_captured() { OrderStatus::Paid } else { OrderStatus::Committed };
            order.ended_at = None;
            let known = &mut order.detail.get_or_insert_default().fulfillments[part];
            known.content = REVERSED_CONTENT;
            let lines = extract(&mut known.lines, None);
            OrderEventDetail { part: OrderPart::Fulfillment(known.id.clone()), lines }
        } else {
            order.ended_at = order.ended_at.map(|_| self.clock.now);
            let known = &mut order.detail.get_or_insert_default().returns[part];
            if !is_match {
                known.content = REVERSED_CONTENT;
            }
            let lines = extract(&mut known.lines, known.to.as_ref());
            OrderEventDetail { part: OrderPart::Return(known.id.clone()), lines }
        };
        self.change_order(ix, |known| *known = order);
        Some((ix, detail))
    }

    /// Removes a fulfillment or return that has no lines left. Returns its order.
    pub(crate) fn remove_emptied_part(&mut self, reopening: Reopening) -> Option<OrderSlot> {
        let (Reopening::Fulfillment { order, part } | Reopening::Return { order, part }) = reopening else {
            return None;
        };
        self.change_order(order, |order| {
            let detail = order.detail.get_or_insert_default();
            if reopening.reserves() {
                detail.fulfillments.extract_if(part..=part, |it| it.lines.is_empty()).for_each(drop);
            } else {
                detail.returns.extract_if(part..=part, |it| it.lines.is_empty()).for_each(drop);
            }
        });
        Some(order)
    }

    /// Releases the units of a reversed arrival or return from the block that was created for them, as far as it still has them.
    fn release_phantom_units(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        block: Option<HoldId>,
        (row, qty): (RowSlot, u64),
    ) {
        let Some(ix) = block.and_then(|block| self.named_block(block)) else { return };
        if let Ok(qty) = Quantity::new(qty.min(self.holds.get(ix).reserved_on(row))) {
            let RowKey { store, item } = self.row_key(row);
            let line = MergedLine { line: &Line { store, item, qty }, qty: qty.get() };
            self.release_parts(step, by, ix, Some(&[line]), EndedBy::Release)
                .expect("the block has the units");
        }
    }

    /// Changes each reversed fulfillment or return once, however many movements it has, and emits an order event for it.
    pub(super) fn reopen_orders(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        mut booked: Vec<BookedReversal<'_>>,
    ) {
        // Skip reversals without an order, so that the movements of one fulfillment or return are adjacent.
        booked.retain(|(one, _)| {
            matches!(one.reopening, Reopening::Fulfillment { .. } | Reopening::Return { .. })
        });
        let is_match = by.code == Some(ReasonCode::Matched);
        let by_part = booked.chunk_by(|(one, _), (next, _)| one.reopening == next.reopening);
        let parts = Vec::from_iter(by_part.filter_map(|of_part| self.take_out_of_order(of_part, is_match)));
        for (ix, detail) in parts {
            if matches!(detail.part, OrderPart::Fulfillment(_)) {
                let seq = self.clock.last_seq.next();
                self.change_order(ix, |order| order.status_seq = seq.0);
            }
            let unreferenced = Attribution { reference: None, ..by };
            self.emit_part_event(step, unreferenced, ix, OrderEventKind::Reversed, detail, None);
            self.update_picks(step, by, ix, &[]);
        }
    }

    fn kit_contains(&self, kit: &ItemId, item: &ItemId) -> bool {
        self.rules().dated_catalog
            && self.catalog.components(kit).is_some_and(|parts| parts.iter().any(|(part, _)| part == item))
    }
}
