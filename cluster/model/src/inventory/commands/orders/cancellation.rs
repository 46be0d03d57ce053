//! Cancels an unpaid order, or open units of a committed one.

use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::booking::success::{Decision, OutcomeRef, Success};
use crate::inventory::commands::money::chargebacks::new_chargebacks;
use crate::inventory::commands::money::sharing::{Extent, RefundPlan, share_amount, share_lines};
use crate::inventory::commands::money::sharing_before_accounts::{plan_refunds, plan_single_refund};
use crate::inventory::commands::op::content::Unrefunded;
use crate::inventory::commands::op::lines::{MergedLine, merge};
use crate::inventory::commands::op::requests::{CancelRequest, Conditions};
use crate::inventory::state::Inventory;
use crate::inventory::tables::holds::EndedBy;
use crate::inventory::tables::orders::Order;
use crate::inventory::tables::slots::OrderSlot;
use crate::{
    Amount, Cancellation, HoldStatus, Line, OrderEventDetail, OrderEventKind, OrderPart, OrderStatus, Owed,
    RefundId, Refusal, Seq,
};

impl Inventory {
    /// Cancels units of an order. The request's chargebacks are recorded first, where the rules for refunds find them.
    pub(crate) fn cancel(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request: CancelRequest<'_>,
        conditions: Conditions,
    ) -> Decision {
        let order = self.orders.get(ix);
        let (new, is_committed) = (new_chargebacks(order, request.charged_back)?, order.awaits_fulfillment());
        let before = (!new.is_empty()).then(|| order.extension.clone());
        if before.is_some() {
            self.change_order(ix, |order| order.progress_mut().charged_back.extend_from_slice(&new));
        }
        let cancel = if is_committed { Self::cancel_committed } else { Self::cancel_unpaid };
        let success = cancel(self, step, by, ix, request, conditions).inspect_err(|_| {
            if let Some(before) = before {
                self.change_order(ix, |order| order.extension = before);
            }
        })?;
        if self.rules().payment_accounts {
            new.iter().for_each(|payment| self.withdraw_refunds(step, by, ix, payment));
        }
        Ok(success)
    }

    /// Cancels an order that awaits payment. An expired one is cancelled so that a late payment can no longer buy it.
    fn cancel_unpaid(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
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
    fn cancel_committed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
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
        let RefundPlan { shares, extent } = self.plan_cancellation(ix, merged.as_deref(), request.amount)?;
        let id = match request.refund {
            Some(id) => id.clone(),
            None if self.rules().derived_refund_keys => self.generated_refund_id(order, request, &lines),
            None => numbered_refund_id(order),
        };
        let (content, first) = (self.content(&request), order.refunds().len());
        if self.rules().derived_refund_keys && request.refund.is_some() {
            self.assign_refund_key(ix, Owed::Refund(id.clone()), request.merged_hash(&lines));
        }

        self.release_parts(step, by, hold, merged.as_deref(), EndedBy::Release)?;
        self.end_cancelled(step, by, ix);
        self.record_refunds(step, by, ix, (id, content), lines, shares);
        self.follow_up_refunds(step, by, ix, extent, first);
        self.update_picks(step, by, ix, &[]);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// Decides the refunds for `lines`, or for all open units.
    fn plan_cancellation(
        &self,
        ix: OrderSlot,
        lines: Option<&[MergedLine<'_>]>,
        stated: Option<Amount>,
    ) -> Result<RefundPlan, Refusal> {
        let (order, hold, rules) = (self.orders.get(ix), self.hold_of(ix), self.rules());
        let takes_all = lines.is_none_or(|lines| self.reserves_exactly(hold, lines));
        let is_unfulfilled = self.holds.get(hold).lines.iter().all(|line| line.confirmed == 0);
        let shares = match stated {
            None if rules.payment_accounts => return share_lines(order, takes_all, is_unfulfilled),
            Some(amount) if rules.payment_accounts => share_amount(order, amount, None)?,
            _ if rules.refunds_share_payments => plan_refunds(order, stated, takes_all && is_unfulfilled)?,
            _ => vec![plan_single_refund(order, stated, takes_all)?],
        };
        Ok(RefundPlan { shares, extent: Extent::Shares })
    }

    /// Releases `lines` of an order that is unpaid or wholly charged back, or whose caller has waived the refund.
    fn cancel_unrefunded(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request: CancelRequest<'_>,
        (merged, lines): (Option<&[MergedLine<'_>]>, Vec<Line>),
    ) -> Decision {
        let order = self.orders.get(ix);
        let id = request.refund.cloned().unwrap_or_else(|| self.generated_refund_id(order, request, &lines));
        let (content, was_paid) = (self.content(&Unrefunded(request)), order.is_paid());
        self.release_parts(step, by, self.hold_of(ix), merged, EndedBy::Release)?;
        self.end_cancelled(step, by, ix);
        let seq = self.clock.last_seq.next();
        let record = Cancellation { id: id.clone(), lines: lines.clone(), was_paid, seq, content };
        // The lines may cost more than was charged back, which matters if another payment is reported later.
        let is_unpriced =
            self.rules().payment_accounts && was_paid && !request.no_refund && request.amount.is_none();
        self.change_order(ix, |order| {
            order.progress_mut().cancellations.push(record);
            order.tagged.was_unpriced |= is_unpriced;
        });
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
    fn end_cancelled(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        let is_cancelled = self.holds.get(self.hold_of(ix)).status() == HoldStatus::Released;
        self.end_if_settled(ix, Seq(self.clock.last_seq.0 + 1 + u64::from(is_cancelled)));
        if is_cancelled {
            self.emit_order_event(step, by, ix, OrderEventKind::Cancelled, None);
        }
    }
}

/// An unused refund id under model versions 5 and 6. Its number can repeat after a restore.
fn numbered_refund_id(order: &Order) -> RefundId {
    let numbers = order.refunds().len() + 1..;
    let mut ids = numbers.filter_map(|number| RefundId::new(format!("R-{}-{number}", order.id.uuid())).ok());
    ids.find(|id| order.refunds().iter().all(|known| known.id != *id)).expect("the numbers do not end")
}
