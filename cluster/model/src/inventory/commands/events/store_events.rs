//! Store events that name an order, a transfer or a block.
//!
//! The document takes as many of the event's units as it can. The rest are booked without it, and the outcome names the conflict.

use std::collections::BTreeMap;

use crate::inventory::commands::booking::step::{Attribution, RowName, Step};
use crate::inventory::commands::booking::success::{Decision, Success};
use crate::inventory::commands::op::Timing;
use crate::inventory::commands::op::lines::{MergedLine, merge};
use crate::inventory::commands::op::requests::{Conditions, FulfilRequest, Taking};
use crate::inventory::state::Inventory;
use crate::inventory::tables::rows::signed;
use crate::{
    Booked, Cause, Conflict, EventId, FactCause, FulfillmentId, HoldId, HoldKind, Line, MovementKind,
    OrderId, OrderStatus, Outcome, Quantity, Reason, ReceiptKind, Refusal, ReturnId, ReturnRequest, Seq,
    StoreEvent, StoreEventKind, TransferId,
};

/// The reason of a waste event that states none.
const WASTE: &str = "waste";

/// How the units that no document covers are booked.
#[derive(Clone, Copy)]
enum PlainBooking {
    Sale,
    Receipt(ReceiptKind),
    Waste,
}

/// The quantity of each of the event's lines that its document covers, and the conflict if that is not all.
type Covered = (Vec<u64>, Conflict);

impl Inventory {
    pub(crate) fn apply_store_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        event: &StoreEvent,
    ) -> Decision {
        let (first, before) = (step.records.len(), self.clock.last_seq);
        let conflict = if let StoreEventKind::Void { event: voided } = &event.kind {
            self.void(step, by, event, voided)?
        } else if let StoreEventKind::Scan { code, kind } = &event.kind {
            self.report_scan(step, by, event, (code, *kind)).map(|_| None)?
        } else {
            let booked = self.book_event(step, by, event);
            self.date_movements(step, first, Some(&event.event.id), event.event.occurred_at);
            booked?
        };
        let first_seq = if self.clock.last_seq > before { before.next() } else { Seq(0) };
        Ok(Success::applied(Outcome::Booked(Booked { first_seq, conflict })))
    }

    fn book_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        event: &StoreEvent,
    ) -> Result<Option<Conflict>, Refusal> {
        let mut lines = Vec::new();
        for (named, qty) in event.items() {
            let goods = self.goods_of(named, qty)?.into_iter();
            lines.extend(goods.map(|(item, qty)| Line { store: event.store.clone(), item, qty }));
        }
        let merged = merge(&lines)?;
        self.check_hold_limits(merged.len(), None)?;
        self.check_items_are_known(&merged)?;
        let plain = match event.kind {
            StoreEventKind::Fulfillment { .. } | StoreEventKind::Scan { .. } => PlainBooking::Sale,
            StoreEventKind::Receipt { .. } => PlainBooking::Receipt(ReceiptKind::Delivery),
            StoreEventKind::Return { .. } => PlainBooking::Receipt(ReceiptKind::Return),
            StoreEventKind::Waste { .. } | StoreEventKind::Void { .. } => PlainBooking::Waste,
        };
        merged.iter().try_for_each(|line| self.check_plain_booking(line, plain))?;

        let (id, timing) = (&event.event.id, Timing::Fact { occurred_at: event.event.occurred_at });
        let covered = match event.kind {
            StoreEventKind::Fulfillment { order, .. } => {
                Some(self.hand_over(step, by, order, id, &merged, timing)?)
            }
            StoreEventKind::Receipt { transfer, .. } => {
                Some(cover_each(&merged, |line| self.take_delivery(step, by, transfer, line))?)
            }
            StoreEventKind::Return { order, .. } => {
                Some(cover_each(&merged, |line| self.take_return(step, by, order, id, line))?)
            }
            StoreEventKind::Waste { block: Some(block), .. } => {
                Some(cover_each(&merged, |line| self.discard(step, by, block, line, timing))?)
            }
            StoreEventKind::Waste { block: None, .. }
            | StoreEventKind::Void { .. }
            | StoreEventKind::Scan { .. } => None,
        };
        let (covered, conflict) = covered.unzip();
        let mut has_rest = false;
        for (position, line) in merged.iter().enumerate() {
            let rest = line.qty - covered.as_ref().and_then(|covered| covered.get(position)).unwrap_or(&0);
            if rest > 0 {
                has_rest = true;
                self.book_plainly(step, by, line.line, rest, plain);
            }
        }
        Ok(conflict.filter(|conflict| has_rest || *conflict == Conflict::SoldAtPayment))
    }

    fn hand_over(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        order: OrderId,
        event: &EventId,
        lines: &[MergedLine<'_>],
        timing: Timing,
    ) -> Result<Covered, Refusal> {
        let Some(ix) = self.find_and_expire_order(step, order) else {
            return Ok((Vec::new(), Conflict::UnknownOrder));
        };
        let (known, hold) = (self.orders.get(ix), self.holds.get(self.hold_of(ix)));
        let is_sold = known.status == OrderStatus::Paid && !known.is_deferred();
        if !is_sold && !known.awaits_fulfillment() {
            return Ok((Vec::new(), Conflict::OrderStatus(known.status)));
        }
        let units: BTreeMap<u32, u64> = hold
            .lines
            .iter()
            .map(|line| (line.row, if is_sold { line.confirmed } else { line.reserved }))
            .collect();
        let covered_of = |merged: &MergedLine<'_>| {
            let row = self.row_slot(&merged.line.store, &merged.line.item);
            row.and_then(|row| units.get(&row)).map_or(0, |&qty| qty.min(merged.qty))
        };
        let covered: Vec<u64> = lines.iter().map(covered_of).collect();
        let parts: Vec<Line> =
            lines.iter().zip(&covered).filter_map(|(merged, &qty)| part(merged.line, qty)).collect();
        if parts.is_empty() {
            return Ok((covered, Conflict::ExceedsOrder));
        }
        if is_sold {
            return Ok((covered, Conflict::SoldAtPayment));
        }
        let id =
            unused_id(event, FulfillmentId::new, |id| known.fulfillments().iter().any(|part| part.id == *id));
        let request = FulfilRequest { id: &id, lines: Some(&parts), taking: Taking { timing, force: false } };
        self.fulfil(step, by, ix, request, Conditions::default())?;
        Ok((covered, Conflict::ExceedsOrder))
    }

    fn take_delivery(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: TransferId,
        arrived: &MergedLine<'_>,
    ) -> Result<Covered, Refusal> {
        let Some((ix, transfer)) = self.transfers.find(id).map(|ix| (ix, self.transfers.get(ix))) else {
            return Ok((Vec::new(), Conflict::UnknownTransfer));
        };
        if self.row_slot(&arrived.line.store, &arrived.line.item) != Some(transfer.to) {
            return Ok((Vec::new(), Conflict::OtherRow));
        }
        let covered = arrived.qty.min(transfer.in_transit());
        if let Ok(qty) = Quantity::new(covered) {
            self.receive_transfer(step, by, ix, Some(qty), false, Conditions::default())?;
        }
        Ok((vec![covered], Conflict::OverReceipt))
    }

    fn take_return(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        order: OrderId,
        event: &EventId,
        returned: &MergedLine<'_>,
    ) -> Result<Covered, Refusal> {
        let Some(ix) = self.find_and_expire_order(step, order) else {
            return Ok((Vec::new(), Conflict::UnknownOrder));
        };
        let Line { store, item, .. } = returned.line;
        let rows = self.returnable(ix).into_iter().map(|(row, qty)| (self.row_key(row), qty));
        let mut origins: Vec<_> = rows.filter(|(row, _)| row.item == *item).collect();
        // The event does not say which store the units left from, so the store's own come first.
        origins.sort_by_key(|(row, _)| row.store != *store);
        let (mut lines, mut covered) = (Vec::new(), 0);
        for (row, outstanding) in origins {
            if let Ok(qty) = Quantity::new(outstanding.min(returned.qty - covered)) {
                covered += qty.get();
                lines.push(Line { store: row.store, item: row.item, qty });
            }
        }
        if !lines.is_empty() {
            let known = self.orders.get(ix).returns();
            let id = unused_id(event, ReturnId::new, |id| known.iter().any(|part| part.id == *id));
            self.take_back(
                step,
                by,
                ix,
                &ReturnRequest { to: Some(store.clone()), ..ReturnRequest::new(id, lines) },
            )?;
        }
        Ok((vec![covered], Conflict::OverReturn))
    }

    fn discard(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        block: HoldId,
        wasted: &MergedLine<'_>,
        timing: Timing,
    ) -> Result<Covered, Refusal> {
        let found = self.holds.find(block).filter(|&ix| self.holds.get(ix).kind == HoldKind::Block);
        let row = self.row_slot(&wasted.line.store, &wasted.line.item);
        let covered =
            found.zip(row).map_or(0, |(ix, row)| self.holds.get(ix).reserved_on(row).min(wasted.qty));
        if let Some((ix, line)) = found.zip(part(wasted.line, covered)) {
            self.write_off(step, by, ix, Some(&[MergedLine { line: &line, qty: covered }]), timing)?;
        }
        Ok((vec![covered], Conflict::ExceedsBlock))
    }

    /// Refuses a line that would take a total of its row beyond the limit, whichever way it is booked.
    fn check_plain_booking(&self, merged: &MergedLine<'_>, plain: PlainBooking) -> Result<(), Refusal> {
        let Some(ix) = self.find_row(&merged.line.store, &merged.line.item) else { return Ok(()) };
        let (row, qty) = (self.rows.get(ix), merged.qty);
        match plain {
            PlainBooking::Sale => self.check_bookable(ix, MovementKind::Sold, signed(qty)),
            PlainBooking::Receipt(_) => self.check_bookable(ix, MovementKind::Received, signed(qty)),
            PlainBooking::Waste => {
                self.check_overflow(ix, -signed(qty), (row.adjusted - signed(qty)).unsigned_abs())
            }
        }
    }

    fn book_plainly(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        line: &Line,
        qty: u64,
        plain: PlainBooking,
    ) {
        let ix = self.row_or_create(step, by, RowName { store: &line.store, item: &line.item });
        match plain {
            PlainBooking::Sale => {
                self.book(step, by, ix, (MovementKind::Sold, signed(qty), Cause::Row));
            }
            PlainBooking::Receipt(kind) => {
                let cause = Cause::Fact(FactCause::new(None, None, Some(kind), None));
                self.book(step, by, ix, (MovementKind::Received, signed(qty), cause));
            }
            PlainBooking::Waste => {
                let default = Reason::new(WASTE).ok();
                let by = Attribution { reason: by.reason.or(default.as_ref()), ..by };
                self.book(step, by, ix, (MovementKind::Adjusted, -signed(qty), Cause::Row));
            }
        }
    }
}

/// Books each line on the event's document. There are several only for a kit. Once one is booked the event cannot be refused any more,
/// so a later line that the document refuses is not covered.
fn cover_each(
    lines: &[MergedLine<'_>],
    mut cover: impl FnMut(&MergedLine<'_>) -> Result<Covered, Refusal>,
) -> Result<Covered, Refusal> {
    let (mut covered, conflict) = cover(&lines[0])?;
    covered.resize(1, 0);
    covered.extend(lines[1..].iter().map(|line| cover(line).map_or(0, |(units, _)| units.iter().sum())));
    Ok((covered, conflict))
}

/// `line` with another quantity, or `None` if that is 0.
fn part(line: &Line, qty: u64) -> Option<Line> {
    Some(Line { qty: Quantity::new(qty).ok()?, ..line.clone() })
}

/// An id for an order's fulfillment or return: the event's id, unless the order has used it. Event ids are unique only within a store.
fn unused_id<T, E>(event: &EventId, new: impl Fn(String) -> Result<T, E>, is_used: impl Fn(&T) -> bool) -> T {
    let texts = std::iter::once(event.to_string()).chain((1_u64..).map(|number| format!("event-{number}")));
    texts.filter_map(|text| new(text).ok()).find(|id| !is_used(id)).expect("the numbers do not end")
}
