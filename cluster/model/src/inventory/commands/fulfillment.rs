//! A deferred order after payment: its units are committed, and each is then either fulfilled or cancelled with a refund.
//!
//! The order's hold has the quantities: `reserved` is open, `confirmed` is fulfilled and `released` is cancelled. Called by `order`.

use super::chargebacks::new_chargebacks;
use super::lines::{MergedLine, merge};
use super::op::content::hash_of;
use super::op::requests::{CancelRequest, Conditions, FulfilRequest};
use super::refunds::{Share, check_amount, plan_refunds, unused_refund_id};
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::EndedBy;
use crate::inventory::tables::orders::Order;
use crate::inventory::tables::rows::signed;
use crate::{
    Cancellation, Cause, Fulfillment, HoldKind, HoldStatus, Line, MAX_RECORDED_LINES, MovementKind,
    OrderEventDetail, OrderEventKind, OrderPart, OrderStatus, Owed, Payment, PaymentState, Quantity, Refund,
    RefundId, Refusal, RowKey, Seq,
};

impl Inventory {
    /// Commits the units of an open hold: it loses its deadline, and they stay on hand and reserved.
    pub(super) fn commit(&mut self, step: &mut Step, by: Attribution<'_>, ix: u32) {
        let hold = self.holds.get(ix);
        let cause = Cause::Hold { hold: hold.id, expires_at: None, order: hold.order };
        let open: Vec<(u32, u64)> = hold.reserved_lines().collect();
        for (row, qty) in open {
            let row = self.kept_row(step, by, row);
            self.book(step, by, row, (MovementKind::Committed, signed(qty), cause.clone()));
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
        ix: u32,
        request @ FulfilRequest { id, lines, taking }: FulfilRequest<'_>,
        conditions: Conditions,
    ) -> Decision {
        let (earlier, part) = (self.orders.get(ix).fulfillments(), OrderPart::Fulfillment(id.clone()));
        self.check_awaits_fulfillment(ix)?;
        self.check_conditions(conditions, self.hold_of(ix), lines)?;
        let (merged, content) = (lines.map(merge).transpose()?, self.content(&request));
        // A reversed fulfillment keeps its place in the list.
        let recorded = earlier.iter().map(|known| known.lines.len().max(1)).sum();
        let lines = self.open_units(ix, merged.as_deref(), recorded)?;
        self.sell_parts(step, by, self.hold_of(ix), merged.as_deref(), taking)?;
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

    /// Cancels units of an order. The request's chargebacks are recorded first, where the rules for refunds find them.
    pub(super) fn cancel(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: CancelRequest<'_>,
        conditions: Conditions,
    ) -> Decision {
        let order = self.orders.get(ix);
        let (new, is_committed) = (new_chargebacks(order, request.charged_back)?, order.awaits_fulfillment());
        let before = (!new.is_empty()).then(|| order.extension.clone());
        if before.is_some() {
            self.change_order(ix, |order| order.progress_mut().charged_back.extend(new));
        }
        let cancel = if is_committed { Self::cancel_committed } else { Self::cancel_unpaid };
        cancel(self, step, by, ix, request, conditions).inspect_err(|_| {
            if let Some(before) = before {
                self.change_order(ix, |order| order.extension = before);
            }
        })
    }

    /// Cancels an order that awaits payment. An expired one is cancelled so that a late payment can no longer buy it.
    fn cancel_unpaid(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: CancelRequest<'_>,
        conditions: Conditions,
    ) -> Decision {
        let (order, hold, content) =
            (self.orders.get(ix), self.hold_of(ix), request.unpaid_hash(self.rules()));
        // Its deposits go back whole, so the caller must not believe that it has refunded another amount.
        let is_partial =
            request.lines.is_some() || (request.amount.is_some() && order.accepted().next().is_some());
        let kind = match order.status {
            OrderStatus::Placed if !is_partial => OrderEventKind::Cancelled,
            OrderStatus::Expired if !is_partial => OrderEventKind::CancelledAfterExpiry,
            _ => return Err(order.conflict()),
        };
        self.check_conditions(conditions, hold, None)?;
        if kind == OrderEventKind::Cancelled {
            self.release_parts(step, by, hold, None, EndedBy::Release)?;
        } else {
            self.change_hold(hold, |hold| {
                hold.lines.change(|lines| lines.iter_mut().for_each(|line| line.released += line.expired()));
                hold.ended_by = Some(EndedBy::Release);
            });
        }
        self.set_status(ix, OrderStatus::Cancelled);
        self.emit_order_event(step, by, ix, kind, None);
        if kind == OrderEventKind::Cancelled && !request.no_refund {
            self.refund_deposits(step, by, ix);
        }
        if content.is_some() {
            self.change_order(ix, |order| order.extension.get_or_insert_default().cancellation = content);
        }
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Releases open units of an order that awaits fulfillment, and records the refund for them.
    pub(super) fn cancel_committed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: u32,
        request: CancelRequest<'_>,
        conditions: Conditions,
    ) -> Decision {
        let (order, hold) = (self.orders.get(ix), self.hold_of(ix));
        self.check_conditions(conditions, hold, request.lines)?;
        let merged = request.lines.map(merge).transpose()?;
        let refunded = order.refunds().iter().map(|known| known.lines.len());
        let recorded =
            refunded.chain(order.progress().cancellations.iter().map(|known| known.lines.len())).sum();
        let lines = self.open_units(ix, merged.as_deref(), recorded)?;
        let is_waived = request.no_refund;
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
        let content = self.content(&request);
        if self.rules().derived_refund_keys && request.refund.is_some() {
            self.assign_refund_key(ix, Owed::Refund(id.clone()), request.merged_hash(&lines));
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
        let (content, was_paid) = (request.unrefunded_hash(), order.is_paid());
        self.release_parts(step, by, self.hold_of(ix), merged, EndedBy::Release)?;
        self.end_cancelled(step, by, ix);
        let seq = self.clock.last_seq.next();
        let record = Cancellation { id: id.clone(), lines: lines.clone(), was_paid, seq, content };
        self.change_order(ix, |order| order.progress_mut().cancellations.push(record));
        let detail = OrderEventDetail { part: OrderPart::Refund(id), lines };
        self.emit_part_event(step, by, ix, OrderEventKind::LinesCancelled, detail, None);
        if self.orders.get(ix).status == OrderStatus::Cancelled && !request.no_refund {
            self.refund_deposits(step, by, ix);
        }
        self.update_picks(step, by, ix, &[]);
        Ok(Success::applied(OutcomeRef::Order(ix)))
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
        ix: u32,
        id: &RefundId,
    ) -> Decision {
        let found = self.orders.get(ix).refunds().iter().enumerate().find(|(_, known)| known.id == *id);
        let (position, refund) = found.ok_or_else(|| Refusal::UnknownRefund { refund: id.clone() })?;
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
        if order.awaits_fulfillment() { Ok(()) } else { Err(order.conflict()) }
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

/// An unused refund id under model versions 5 and 6. Its number can repeat after a restore.
fn numbered_refund_id(order: &Order) -> RefundId {
    let numbers = order.refunds().len() + 1..;
    let mut ids = numbers.filter_map(|number| RefundId::new(format!("R-{}-{number}", order.id.uuid())).ok());
    ids.find(|id| order.refunds().iter().all(|known| known.id != *id)).expect("the numbers do not end")
}
