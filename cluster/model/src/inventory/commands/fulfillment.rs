//! A deferred order after payment: its units are committed, and each is then either fulfilled or cancelled with a refund.
//!
//! The order's hold has the quantities: `reserved` is open, `confirmed` is fulfilled and `released` is cancelled. Called by `order`.

use super::lines::{MergedLine, merge};
use super::refunds::{Share, check_amount, plan_refunds, unused_refund_id};
use super::reserve::hash_of;
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::EndedBy;
use crate::inventory::tables::orders::Order;
use crate::inventory::tables::rows::signed;
use crate::{
    Amount, Cancellation, Cause, Fulfillment, FulfillmentId, HoldKind, HoldStatus, Line, MAX_RECORDED_LINES,
    MovementKind, OrderEventDetail, OrderEventKind, OrderId, OrderPart, OrderStatus, Owed, Payment,
    PaymentState, Quantity, Refund, RefundId, Refusal, RowKey, Seq,
};

/// The fields of [`crate::OrderAction::CancelLines`].
#[derive(Clone, Copy, Default)]
pub struct CancelRequest<'a> {
    pub refund: Option<&'a RefundId>,
    pub lines: Option<&'a [Line]>,
    pub amount: Option<Amount>,
    /// The id of the request's idempotency key.
    pub key: Option<u128>,
}

impl CancelRequest<'_> {
    /// The hash of the request with its lines in the given order.
    pub(super) fn hash(self, lines: &[Line]) -> u64 {
        hash_of(&(self.lines.map(|_| lines), self.amount))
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
        let (sent, part) = (lines.unwrap_or_default(), OrderPart::Fulfillment(id.clone()));
        let hash = |sorted: &[Line]| hash_of(&lines.map(|_| sorted));
        let earlier = self.orders.get(ix).fulfillments();
        if let Some(known) = earlier.iter().find(|known| known.id == *id) {
            return replay_part(ix, part, self.has_content(known.content, sent, hash).then_some(known.seq));
        }
        self.check_awaits_fulfillment(ix)?;
        self.check_conditions(step, self.hold_of(ix), lines)?;
        let (merged, content) = (lines.map(merge).transpose()?, self.content(sent, hash));
        // A reversed fulfillment keeps its place in the list.
        let recorded = earlier.iter().map(|known| known.lines.len().max(1)).sum();
        let lines = self.open_units(ix, merged.as_deref(), recorded)?;
        self.sell_parts(step, by, self.hold_of(ix), merged.as_deref())?;
        let seq = self.clock.last_seq.next();
        let fulfillment = Fulfillment { id: id.clone(), lines: lines.clone(), seq, content };
        self.change_order(ix, |order| order.detail.get_or_insert_default().fulfillments.push(fulfillment));
        self.end_if_settled(ix, seq);
        self.emit_part_event(
            step,
            by,
            ix,
            OrderEventKind::Fulfilled,
            OrderEventDetail { part, lines: lines.clone() },
            None,
        );
        self.update_picks(step, by, ix, &lines);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    pub(super) fn cancel_lines(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        request: CancelRequest<'_>,
    ) -> Decision {
        let ix = self.known_order(step, id)?;
        let order = self.orders.get(ix);
        if let Some(known) = order.refunds().iter().find(|known| Some(&known.id) == request.refund) {
            let is_same = self
                .has_content(known.content, request.lines.unwrap_or_default(), |lines| request.hash(lines));
            let is_same = is_same && !step.options.no_refund;
            return replay_part(ix, OrderPart::Refund(known.id.clone()), is_same.then_some(known.seq));
        }
        if let Some(known) =
            order.progress().cancellations.iter().find(|known| Some(&known.id) == request.refund)
        {
            let is_same = known.content == self.unrefunded_content(step, request);
            return replay_part(ix, OrderPart::Refund(known.id.clone()), is_same.then_some(known.seq));
        }
        if request.lines.is_none() && !order.awaits_fulfillment() {
            let names_refund = request.refund.is_some() || request.amount.is_some();
            if self.rules().named_refunds_checked && names_refund {
                return self.cancel_without_refund(step, by, ix, request);
            }
            return self.cancel_order(step, by, id);
        }
        self.check_awaits_fulfillment(ix)?;
        self.cancel_committed(step, by, ix, request)
    }

    /// Handles a request with a refund id or an amount for an order that has no committed units. An unpaid order is cancelled and owes
    /// nothing. An ended order accepts only a retry, because a success would tell the caller that a refund is on its way.
    fn cancel_without_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: CancelRequest<'_>,
    ) -> Decision {
        let (order, content) = (self.orders.get(ix), hash_of(&(request.refund, request.amount)));
        if matches!(order.status, OrderStatus::Placed | OrderStatus::Expired) {
            // Its deposits go back whole, so the caller must not believe that it has refunded another amount.
            if request.amount.is_some() && order.accepted().next().is_some() {
                return Err(Refusal::OrderConflict { order: order.id, state: order.status });
            }
            let success = self.cancel_order(step, by, order.id)?;
            self.change_order(ix, |order| {
                order.extension.get_or_insert_default().cancellation = Some(content);
            });
            return Ok(success);
        }
        let refunds = order.refunds().iter().map(|known| (known.seq.0, known.content == request.hash(&[])));
        let unrefunded = self.unrefunded_content(step, request);
        let others =
            order.progress().cancellations.iter().map(|known| (known.seq.0, known.content == unrefunded));
        let ended_by_request = refunds.chain(others).any(|found| found == (order.status_seq, true));
        if (request.refund.is_none() && ended_by_request)
            || order.extension.as_ref().is_some_and(|known| known.cancellation == Some(content))
        {
            return Ok(Success::replayed(OutcomeRef::Order(ix), Seq(order.status_seq)));
        }
        Err(Refusal::OrderConflict { order: order.id, state: order.status })
    }

    /// Releases open units of an order that awaits fulfillment, and records the refund for them.
    pub(super) fn cancel_committed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: CancelRequest<'_>,
    ) -> Decision {
        let (order, hold) = (self.orders.get(ix), self.hold_of(ix));
        self.check_conditions(step, hold, request.lines)?;
        let merged = request.lines.map(merge).transpose()?;
        let refunded = order.refunds().iter().map(|known| known.lines.len());
        let recorded =
            refunded.chain(order.progress().cancellations.iter().map(|known| known.lines.len())).sum();
        let lines = self.open_units(ix, merged.as_deref(), recorded)?;
        let is_waived = step.options.no_refund;
        #[cfg(feature = "planted-bugs")]
        let is_waived = is_waived && !crate::planted::is(crate::planted::Bug::RefundAfterChargeback);
        let has_money = order.refundable().next().is_some();
        let claims_deposits = request.amount.is_some_and(|amount| has_money || amount.minor_units() > 0);
        if is_waived || !((order.is_paid() && has_money) || claims_deposits) {
            return self.cancel_unrefunded(step, by, ix, request, (merged.as_deref(), lines));
        }
        let takes_all = merged.as_ref().is_none_or(|merged| self.reserves_exactly(hold, merged));
        let shares = if self.rules().refunds_share_payments {
            let is_unfulfilled = self.holds.get(hold).lines.iter().all(|line| line.confirmed == 0);
            plan_refunds(order, request.amount, takes_all && is_unfulfilled)?
        } else {
            let paid = order.accepted().next().expect("a paid order has an accepted payment");
            check_amount(order, paid, request.amount)?;
            vec![(
                paid.id.clone(),
                request.amount.or(paid.amount.filter(|_| takes_all && order.recorded_lines() == 0)),
            )]
        };
        let id = match request.refund {
            Some(id) => id.clone(),
            None if self.rules().derived_refund_keys => self.generated_refund_id(order, request, &lines),
            None => numbered_refund_id(order),
        };
        let content = self.content(request.lines.unwrap_or_default(), |lines| request.hash(lines));
        if self.rules().derived_refund_keys && request.refund.is_some() {
            // The merged lines, so that the key does not depend on how the request spells them.
            let merged_content = self.content(&lines, |lines| request.hash(lines));
            self.assign_refund_key(ix, Owed::Refund(id.clone()), merged_content);
        }

        self.release_parts(step, by, hold, merged.as_deref(), EndedBy::Release)?;
        self.end_cancelled(step, by, ix);
        self.record_refunds(step, by, ix, (id, content), lines, shares);
        self.update_picks(step, by, ix, &[]);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Releases `lines` of an order that is unpaid or wholly charged back, or whose caller has waived the refund.
    fn cancel_unrefunded(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: CancelRequest<'_>,
        (merged, lines): (Option<&[MergedLine<'_>]>, Vec<Line>),
    ) -> Decision {
        let order = self.orders.get(ix);
        let id = request.refund.cloned().unwrap_or_else(|| self.generated_refund_id(order, request, &lines));
        let (content, was_paid) = (self.unrefunded_content(step, request), order.is_paid());
        self.release_parts(step, by, self.hold_of(ix), merged, EndedBy::Release)?;
        self.end_cancelled(step, by, ix);
        let seq = self.clock.last_seq.next();
        let record = Cancellation { id: id.clone(), lines: lines.clone(), was_paid, seq, content };
        self.change_order(ix, |order| order.progress_mut().cancellations.push(record));
        let detail = OrderEventDetail { part: OrderPart::Refund(id), lines };
        self.emit_part_event(step, by, ix, OrderEventKind::LinesCancelled, detail, None);
        if self.orders.get(ix).status == OrderStatus::Cancelled && !step.options.no_refund {
            self.refund_deposits(step, by, ix);
        }
        self.update_picks(step, by, ix, &[]);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    fn unrefunded_content(&self, step: &Step, request: CancelRequest<'_>) -> u64 {
        self.content(request.lines.unwrap_or_default(), |lines| {
            hash_of(&(request.hash(lines), step.options.no_refund))
        })
    }

    /// Ends an order whose last open units were just released. The event with the cancelled units must follow. A cancelled order emits
    /// `Cancelled` before it, as an unpaid one does.
    fn end_cancelled(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32) {
        let is_cancelled = self.holds.get(self.hold_of(ix)).status() == HoldStatus::Released;
        self.end_if_settled(ix, Seq(self.clock.last_seq.0 + 1 + u64::from(is_cancelled)));
        if is_cancelled {
            self.emit_order_event(step, by, ix, OrderEventKind::Cancelled, None);
        }
    }

    /// Records a refund for each of `shares`. The first has the request's id and its `lines`.
    pub(super) fn record_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        (first, content): (RefundId, u64),
        mut lines: Vec<Line>,
        shares: Vec<Share>,
    ) {
        for (position, (payment, amount)) in shares.into_iter().enumerate() {
            let id = match position {
                0 => first.clone(),
                _ => unused_refund_id(self.orders.get(ix), hash_of(&(&first, content, &payment))),
            };
            let (lines, seq) = (std::mem::take(&mut lines), self.clock.last_seq.next());
            let refund = Refund { id, payment, lines, amount, seq, refunded_seq: None, content };
            self.change_order(ix, |order| order.detail.get_or_insert_default().refunds.push(refund.clone()));
            self.emit_refund_event(step, by, ix, OrderEventKind::LinesCancelled, refund);
        }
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

    pub(super) fn check_awaits_fulfillment(&self, ix: u32) -> Result<(), Refusal> {
        let order = self.orders.get(ix);
        if order.awaits_fulfillment() {
            Ok(())
        } else {
            Err(Refusal::OrderConflict { order: order.id, state: order.status })
        }
    }

    /// The requested open units of order `ix`, or all of them. `recorded` is the number of lines in the list that they will join.
    pub(super) fn open_units(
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

/// An unused refund id under model versions 5 and 6. Its number can repeat after a restore.
fn numbered_refund_id(order: &Order) -> RefundId {
    let numbers = order.refunds().len() + 1..;
    let mut ids = numbers.filter_map(|number| RefundId::new(format!("R-{}-{number}", order.id.uuid())).ok());
    ids.find(|id| order.refunds().iter().all(|known| known.id != *id)).expect("the numbers do not end")
}
