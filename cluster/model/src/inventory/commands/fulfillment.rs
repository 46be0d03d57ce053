//! A deferred order after payment: its units are committed, and each is then either fulfilled or cancelled with a refund.
//!
//! The order's hold has the quantities: `reserved` is open, `confirmed` is fulfilled and `released` is cancelled. Called by `order`.

use super::lines::{MergedLine, merge};
use super::reserve::hash_of;
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::EndedBy;
use crate::inventory::tables::orders::Order;
use crate::inventory::tables::rows::signed;
use crate::{
    Amount, Cause, Fulfillment, FulfillmentId, HoldKind, HoldStatus, Line, MAX_RECORDED_LINES, MovementKind,
    OrderEventDetail, OrderEventKind, OrderId, OrderPart, OrderStatus, Payment, PaymentState, Quantity,
    Refund, RefundId, Refusal, RowKey, Seq,
};

/// The fields of [`crate::OrderAction::CancelLines`].
#[derive(Clone, Copy, Default)]
pub struct Cancellation<'a> {
    pub refund: Option<&'a RefundId>,
    pub lines: Option<&'a [Line]>,
    pub amount: Option<Amount>,
}

impl Cancellation<'_> {
    fn content(self) -> u64 {
        hash_of(&(self.lines, self.amount))
    }
}

impl Inventory {
    /// Commits the units of an open hold: it loses its deadline, and they stay on hand and reserved.
    pub(super) fn commit(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32) {
        let hold = self.holds.get(ix);
        let cause = Cause::Hold { hold: hold.id, expires_at: None, order: hold.order };
        let open: Vec<(u32, u64)> = hold.reserved_lines().collect();
        for (row, qty) in open {
            self.book_with_extra(
                step,
                by,
                row,
                (MovementKind::Committed, signed(qty), cause.clone()),
                |_, extra| extra.committed += qty,
            );
        }
        let last_seq = self.clock.last_seq.0;
        self.change_hold(ix, |hold| {
            (hold.kind, hold.deadline, hold.last_seq) = (HoldKind::Committed, None.into(), last_seq);
        });
    }

    pub(super) fn fulfil(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        order: OrderId,
        id: &FulfillmentId,
        lines: Option<&[Line]>,
    ) -> Decision {
        let ix = self.known_order(step, order)?;
        let (content, part) = (hash_of(&lines), OrderPart::Fulfillment(id.clone()));
        let earlier = self.orders.get(ix).fulfillments();
        if let Some(known) = earlier.iter().find(|known| known.id == *id) {
            return replay_part(ix, part, (known.content == content).then_some(known.seq));
        }
        self.check_awaits_fulfillment(ix)?;
        let merged = lines.map(merge).transpose()?;
        let lines =
            self.open_units(ix, merged.as_deref(), earlier.iter().map(|known| known.lines.len()).sum())?;
        self.sell_parts(step, by, self.hold_of(ix), merged.as_deref())?;
        let seq = self.clock.last_seq.next();
        let fulfillment = Fulfillment { id: id.clone(), lines: lines.clone(), seq, content };
        self.change_order(ix, |order| order.detail.get_or_insert_default().fulfillments.push(fulfillment));
        self.end_if_settled(ix, seq);
        self.emit_part_event(step, by, ix, OrderEventKind::Fulfilled, OrderEventDetail { part, lines }, None);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    pub(super) fn cancel_lines(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        request: Cancellation<'_>,
    ) -> Decision {
        let ix = self.known_order(step, id)?;
        let order = self.orders.get(ix);
        if let Some(known) = order.refunds().iter().find(|known| Some(&known.id) == request.refund) {
            return replay_part(
                ix,
                OrderPart::Refund(known.id.clone()),
                (known.content == request.content()).then_some(known.seq),
            );
        }
        if request.lines.is_none() && !order.awaits_fulfillment() {
            return self.cancel_order(step, by, id);
        }
        self.check_awaits_fulfillment(ix)?;
        self.cancel_committed(step, by, ix, request)
    }

    /// Releases open units of an order that awaits fulfillment, and records the refund for them.
    pub(super) fn cancel_committed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: Cancellation<'_>,
    ) -> Decision {
        let (order, hold) = (self.orders.get(ix), self.hold_of(ix));
        let merged = request.lines.map(merge).transpose()?;
        let lines = self.open_units(
            ix,
            merged.as_deref(),
            order.refunds().iter().map(|known| known.lines.len()).sum(),
        )?;
        let paid = accepted_payment(order);
        check_amount(order, paid.amount, request.amount)?;
        let is_whole = order.recorded_lines() == 0
            && merged.as_ref().is_none_or(|merged| self.reserves_exactly(hold, merged));
        let amount = request.amount.or(paid.amount.filter(|_| is_whole));
        let (id, payment) =
            (request.refund.cloned().unwrap_or_else(|| derived_refund_id(order)), paid.id.clone());

        self.release_parts(step, by, hold, merged.as_deref(), EndedBy::Release)?;
        // A cancelled order emits `Cancelled` first, as an unpaid one does, and then the event with the refund.
        let is_cancelled = self.holds.get(hold).status() == HoldStatus::Released;
        let seq = Seq(self.clock.last_seq.0 + 1 + u64::from(is_cancelled));
        let refund =
            Refund { id, payment, lines, amount, seq, refunded_seq: None, content: request.content() };
        self.change_order(ix, |order| order.detail.get_or_insert_default().refunds.push(refund.clone()));
        self.end_if_settled(ix, seq);
        if is_cancelled {
            self.emit_order_event(step, by, ix, OrderEventKind::Cancelled, None);
        }
        self.emit_refund_event(step, by, ix, OrderEventKind::LinesCancelled, refund);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Records that the refund for cancelled units has been paid.
    pub(super) fn refund_lines(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        order: OrderId,
        id: &RefundId,
    ) -> Decision {
        let ix = self.known_order(step, order)?;
        let found = self.orders.get(ix).refunds().iter().enumerate().find(|(_, known)| known.id == *id);
        let (position, refund) = found.ok_or_else(|| Refusal::UnknownRefund { refund: id.clone() })?;
        if let Some(seq) = refund.refunded_seq {
            return Ok(Success::replayed(OutcomeRef::Order(ix), seq));
        }
        let (refund, now, seq) = (refund.clone(), self.clock.now, self.clock.last_seq.next());
        self.change_order(ix, |order| {
            order.detail.get_or_insert_default().refunds[position].refunded_seq = Some(seq);
            order.ended_at = order.ended_at.map(|_| now);
        });
        self.emit_refund_event(step, by, ix, OrderEventKind::LinesRefunded, refund);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    fn emit_refund_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        kind: OrderEventKind,
        refund: Refund,
    ) {
        let Refund { id, payment, lines, amount, .. } = refund;
        let money = Payment { id: payment, state: PaymentState::Accepted, amount };
        self.emit_part_event(
            step,
            by,
            ix,
            kind,
            OrderEventDetail { part: OrderPart::Refund(id), lines },
            Some(&money),
        );
    }

    fn check_awaits_fulfillment(&self, ix: u32) -> Result<(), Refusal> {
        let order = self.orders.get(ix);
        if order.awaits_fulfillment() {
            Ok(())
        } else {
            Err(Refusal::OrderConflict { order: order.id, state: order.status })
        }
    }

    /// The requested open units of order `ix`, or all of them. `recorded` is the number of lines in the list that they will join.
    fn open_units(
        &self,
        ix: u32,
        requested: Option<&[MergedLine<'_>]>,
        recorded: usize,
    ) -> Result<Vec<Line>, Refusal> {
        let parts =
            self.parts(self.hold_of(ix), requested, |line| line.reserved).map_err(
                |refusal| match refusal {
                    Refusal::ExceedsHold { lines, omitted, .. } => Refusal::ExceedsOrder { lines, omitted },
                    other => other,
                },
            )?;
        if requested.is_some() && (recorded + parts.len()) as u64 > MAX_RECORDED_LINES {
            return Err(Refusal::OrderHistoryFull);
        }
        let lines = parts.iter().map(|part| {
            let RowKey { store, item } = self.row_key(part.row);
            Line { store, item, qty: Quantity::new(part.qty).expect("a part of a line is a quantity") }
        });
        Ok(lines.collect())
    }

    /// Ends the order if it has no open units. `seq` is the event that will record the change.
    fn end_if_settled(&mut self, ix: u32, seq: Seq) {
        let status = match self.holds.get(self.hold_of(ix)).status() {
            HoldStatus::Held => return,
            HoldStatus::Confirmed => OrderStatus::Fulfilled,
            HoldStatus::Released | HoldStatus::Expired => OrderStatus::Cancelled,
        };
        let now = self.clock.now;
        self.change_order(ix, |order| order.set_status(status, now, seq));
    }
}

/// Handles a reused fulfillment, refund or return id. `same` is the original's sequence number if the content is the same.
pub(super) fn replay_part(ix: u32, part: OrderPart, same: Option<Seq>) -> Decision {
    same.map(|seq| Success::replayed(OutcomeRef::Order(ix), seq)).ok_or(Refusal::PartExists { part })
}

fn accepted_payment(order: &Order) -> &Payment {
    let accepted = order.payments.iter().find(|known| known.payment.state == PaymentState::Accepted);
    &accepted.expect("a paid order has an accepted payment").payment
}

/// Refuses a refund that the payment does not cover. Nothing can be checked unless both amounts are known.
fn check_amount(order: &Order, paid: Option<Amount>, refund: Option<Amount>) -> Result<(), Refusal> {
    let (Some(paid), Some(refund)) = (paid, refund) else { return Ok(()) };
    let claimed: u64 = order.refunds().iter().filter_map(|known| known.amount).map(Amount::minor_units).sum();
    let remaining = paid.minor_units().saturating_sub(claimed);
    if refund.currency() == paid.currency() && refund.minor_units() <= remaining {
        return Ok(());
    }
    Err(Refusal::RefundExceedsPayment { remaining: Amount::new(remaining, paid.currency()).unwrap_or(paid) })
}

/// An unused refund id that contains the order's UUID, and so is unique at the payment provider too.
fn derived_refund_id(order: &Order) -> RefundId {
    let numbers = order.refunds().len() + 1..;
    let mut ids = numbers.filter_map(|number| RefundId::new(format!("R-{}-{number}", order.id.uuid())).ok());
    ids.find(|id| order.refunds().iter().all(|known| known.id != *id)).expect("the numbers do not end")
}
