//! Plans and applies a cancellation. Planning only reads the state and may refuse. Applying a plan cannot fail.

use super::cancel::{Cancel, Unrefunded};
use crate::commands::booking::lines::LineVec;
use crate::commands::prelude::*;
use crate::commands::refunds::charge_back::new_chargebacks;
use crate::commands::refunds::records::{NewRefund, unused_refund_id};
use crate::commands::refunds::sharing::{Extent, RefundPlan, share_amount, share_lines};
use crate::{Cancellation, HoldStatus};
use std::borrow::Cow;

/// A cancellation that can no longer be refused.
pub struct CancelPlan<'a> {
    /// The payments that this request reports as charged back for the first time.
    pub charged_back: Vec<PaymentId>,
    pub effect: CancelEffect<'a>,
}

pub enum CancelEffect<'a> {
    /// The order awaits payment or has expired. Cancelling an expired order stops a late payment from buying it.
    Unpaid,
    /// The order is committed but unpaid or wholly charged back, or its caller has waived the refund.
    Unrefunded(UnrefundedCancellation<'a>),
    Refunded(RefundedCancellation<'a>),
}

/// The open units that a cancellation releases.
pub struct CancelledUnits<'a> {
    /// The lines of the request, unless it is for all open units.
    pub requested: Option<LineVec<MergedLine<'a>>>,
    pub lines: Vec<Line>,
    /// Whether no unit stays open.
    pub takes_all: bool,
    /// Whether no unit of the order has been fulfilled.
    pub is_unfulfilled: bool,
}

pub struct UnrefundedCancellation<'a> {
    pub units: CancelledUnits<'a>,
    pub id: RefundId,
    /// Whether the request stated no amount for paid units. They may cost more than was charged back, so a later payment may owe more.
    pub is_unpriced: bool,
}

pub struct RefundedCancellation<'a> {
    pub requested: Option<LineVec<MergedLine<'a>>>,
    pub refund: NewRefund,
    /// The hash from which the refund's key derives, unless its id is its key.
    pub key_content: Option<u64>,
    pub extent: Extent,
}

impl Inventory {
    /// Validates a cancellation and decides its effect. `plan_refunded` plans any refund, from the order with the new chargebacks.
    pub(crate) fn plan_cancellation<'a>(
        &self,
        ix: OrderSlot,
        request: Cancel<'a>,
        plan_refunded: impl FnOnce(&Order, CancelledUnits<'a>) -> Result<RefundedCancellation<'a>, Refusal>,
    ) -> Result<CancelPlan<'a>, Refusal> {
        let mut order = Cow::Borrowed(self.orders.get(ix));
        let charged_back = new_chargebacks(&order, request.charged_back)?;
        if !charged_back.is_empty() {
            order.to_mut().progress_mut().charged_back.extend_from_slice(&charged_back);
        }
        if !order.awaits_fulfillment() {
            check_unpaid_cancellation(&order, request)?;
            self.check_conditions(request.conditions, self.hold_of(ix), None)?;
            return Ok(CancelPlan { charged_back, effect: CancelEffect::Unpaid });
        }
        self.check_conditions(request.conditions, self.hold_of(ix), request.lines)?;
        let units = self.cancelled_units(ix, request.lines)?;
        let effect = if owes_refund(&order, request) {
            CancelEffect::Refunded(plan_refunded(&order, units)?)
        } else {
            let id = self.cancellation_id(&order, request, &units.lines);
            let is_unpriced = order.is_paid() && !request.no_refund && request.amount.is_none();
            CancelEffect::Unrefunded(UnrefundedCancellation { units, id, is_unpriced })
        };
        Ok(CancelPlan { charged_back, effect })
    }

    /// Resolves the requested `lines` (`None` means all) to open units of the order. Refuses if they exceed what is open.
    fn cancelled_units<'a>(
        &self,
        ix: OrderSlot,
        lines: Option<&'a [Line]>,
    ) -> Result<CancelledUnits<'a>, Refusal> {
        let order = self.orders.get(ix);
        let hold = self.hold_of(ix);
        let requested = lines.map(merge_lines).transpose()?;
        let refunded = order.refunds().iter().map(|known| known.lines.len());
        let unrefunded = order.progress().cancellations.iter().map(|known| known.lines.len());
        Ok(CancelledUnits {
            lines: self.open_units(ix, requested.as_deref(), refunded.chain(unrefunded).sum())?,
            takes_all: requested.as_deref().is_none_or(|lines| self.reserves_exactly(hold, lines)),
            is_unfulfilled: self.holds.get(hold).lines.iter().all(|line| line.confirmed == 0),
            requested,
        })
    }

    /// Plans the refund for cancelled `units`, by splitting the stated amount, or else the unpriced lines, among the order's payments.
    pub(crate) fn plan_refunded<'a>(
        &self,
        order: &Order,
        request: Cancel<'_>,
        units: CancelledUnits<'a>,
    ) -> Result<RefundedCancellation<'a>, Refusal> {
        let mut plan = match request.amount {
            Some(amount) => RefundPlan { shares: share_amount(order, amount, None)?, extent: Extent::Shares },
            None => share_lines(order, units.takes_all, units.is_unfulfilled),
        };
        let is_unpriced = matches!((&plan.extent, &plan.shares[..]), (Extent::Lines { .. }, [(_, None)]));
        if request.hold_refund && is_unpriced {
            plan.extent = Extent::Held;
        }
        Ok(self.refunded_cancellation(order, request, units, plan))
    }

    /// Completes a refund plan with the refund's id and with the hash from which its provider idempotency key is derived.
    pub(crate) fn refunded_cancellation<'a>(
        &self,
        order: &Order,
        request: Cancel<'_>,
        CancelledUnits { requested, lines, .. }: CancelledUnits<'a>,
        RefundPlan { shares, extent }: RefundPlan,
    ) -> RefundedCancellation<'a> {
        let id = self.cancellation_id(order, request, &lines);
        let key_content = request.refund.map(|_| request.merged_hash(&lines));
        let refund = NewRefund { id, content: self.content(&request), lines, shares };
        RefundedCancellation { requested, refund, key_content, extent }
    }

    /// Returns the caller's refund id, or else derives an unused one from the request, so that a retry after a restore gets the same id.
    /// The idempotency key tells two partial cancellations of equal lines apart.
    fn cancellation_id(&self, order: &Order, request: Cancel<'_>, lines: &[Line]) -> RefundId {
        request.refund.cloned().unwrap_or_else(|| {
            let key = request.key.filter(|_| request.lines.is_some());
            unused_refund_id(order, content_hash(&(request.merged_hash(lines), key)))
        })
    }

    pub(crate) fn record_chargebacks(&mut self, ix: OrderSlot, payments: &[PaymentId]) {
        if !payments.is_empty() {
            self.change_order(ix, |order| order.progress_mut().charged_back.extend_from_slice(payments));
        }
    }

    pub(crate) fn apply_cancellation(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request: Cancel<'_>,
        effect: CancelEffect<'_>,
    ) {
        match effect {
            CancelEffect::Unpaid => self.cancel_unpaid(step, by, ix, request),
            CancelEffect::Unrefunded(plan) => self.cancel_unrefunded(step, by, ix, request, plan),
            CancelEffect::Refunded(plan) => self.cancel_refunded(step, by, ix, plan),
        }
    }

    /// Cancels a whole placed or expired order: releases its units, refunds its deposits and makes its authorizations due for a void.
    fn cancel_unpaid(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, request: Cancel<'_>) {
        debug_assert!(
            !self.orders.get(ix).is_paid(),
            "a paid order is cancelled with a refund or a record of why it has none"
        );
        let is_expired = self.orders.get(ix).status == OrderStatus::Expired;
        let kind = if is_expired {
            self.change_hold(self.hold_of(ix), |hold| {
                hold.lines.change(|lines| lines.iter_mut().for_each(|line| line.released += line.expired()));
                hold.ended_by = Some(EndedBy::Release);
            });
            OrderEventKind::CancelledAfterExpiry
        } else {
            // Units that were handed over before payment count as released, not as expired.
            self.clear_confirmed_units(self.hold_of(ix), false);
            self.release_cancelled(step, by, ix, None);
            OrderEventKind::Cancelled
        };
        self.set_status(ix, OrderStatus::Cancelled);
        self.emit_order_event(step, by, ix, kind, None);
        if !is_expired && !request.no_refund {
            self.refund_deposits(step, by, ix);
        }
        self.void_waiting_authorizations(step, by, ix);
        if let Some(content) = request.unpaid_hash(self.rules()) {
            self.change_order(ix, |order| {
                order.extension.get_or_insert_default().cancellation = Some(content);
            });
        }
    }

    /// Releases the cancelled units and records their refunds, which are held if a person must first state the amount.
    fn cancel_refunded(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        plan: RefundedCancellation<'_>,
    ) {
        debug_assert!(!plan.refund.shares.is_empty(), "a refund draws on a payment");
        let first_new_refund = self.orders.get(ix).refunds().len();
        if let Some(content) = plan.key_content {
            self.assign_refund_key(ix, Owed::Refund(plan.refund.id.clone()), content);
        }
        self.release_cancelled(step, by, ix, plan.requested.as_deref());
        self.end_cancelled(step, by, ix);
        if let Extent::NeedsAmount { .. } | Extent::Held = plan.extent {
            self.hold_for_amount(ix, &plan.refund.id);
        }
        self.record_refunds(step, by, ix, plan.refund);
        self.follow_up_refunds(step, by, ix, plan.extent, first_new_refund);
        self.update_picks(step, by, ix, &[]);
    }

    /// Releases the units and records a cancellation without a refund. If that cancels the order, refunds its deposits unless waived.
    fn cancel_unrefunded(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request: Cancel<'_>,
        UnrefundedCancellation { units, id, is_unpriced }: UnrefundedCancellation<'_>,
    ) {
        self.release_cancelled(step, by, ix, units.requested.as_deref());
        self.end_cancelled(step, by, ix);
        let record = Cancellation {
            id: id.clone(),
            lines: units.lines.clone(),
            was_paid: self.orders.get(ix).is_paid(),
            seq: self.clock.last_seq.next(),
            content: self.content(&Unrefunded(request)),
        };
        self.change_order(ix, |order| {
            order.progress_mut().cancellations.push(record);
            order.tagged.was_unpriced |= is_unpriced;
        });
        let detail = OrderEventDetail { part: OrderPart::Refund(id), lines: units.lines };
        self.emit_part_event(step, by, ix, OrderEventKind::LinesCancelled, detail, None);
        if self.orders.get(ix).status == OrderStatus::Cancelled && !request.no_refund {
            self.refund_deposits(step, by, ix);
        }
        self.update_picks(step, by, ix, &[]);
    }

    /// Releases `lines` from the order's hold, or all of its open units for `None`.
    fn release_cancelled(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        lines: Option<&[MergedLine<'_>]>,
    ) {
        self.release_parts(step, by, self.hold_of(ix), lines, EndedBy::Release)
            .expect("the plan has checked the units");
    }

    /// Ends the order if the release has left it without open units, and emits `Cancelled` if none were fulfilled. The caller must next
    /// emit the event that lists the cancelled units, because the order stores that event's sequence number.
    fn end_cancelled(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        let is_cancelled = self.holds.get(self.hold_of(ix)).status() == HoldStatus::Released;
        // That event is the next record, or the one after `Cancelled`.
        self.end_if_settled(ix, Seq(self.clock.last_seq.0 + 1 + u64::from(is_cancelled)));
        if is_cancelled {
            self.emit_order_event(step, by, ix, OrderEventKind::Cancelled, None);
        }
    }
}

/// Checks the cancellation of an order that does not await fulfillment. It must be placed or expired, and be cancelled as a whole.
fn check_unpaid_cancellation(order: &Order, request: Cancel<'_>) -> Result<(), Refusal> {
    // Deposits are refunded in full, so a stated amount is refused rather than ignored.
    let is_partial =
        request.lines.is_some() || (request.amount.is_some() && order.accepted().next().is_some());
    match order.status {
        OrderStatus::Placed | OrderStatus::Expired if !is_partial => Ok(()),
        _ => Err(order.conflict()),
    }
}

/// Whether cancelling committed units creates a refund. Unless the caller waives it, it does if the order is paid and has a refundable
/// payment, or if the request states an amount to take from the deposits.
fn owes_refund(order: &Order, request: Cancel<'_>) -> bool {
    let is_waived = request.no_refund;
    #[cfg(feature = "planted-bugs")]
    let is_waived = is_waived && !crate::planted::is(crate::planted::Bug::RefundAfterChargeback);
    let has_money = order.refundable().next().is_some();
    let claims_deposits = request.amount.is_some_and(|amount| has_money || amount.minor_units() > 0);
    !is_waived && ((order.is_paid() && has_money) || claims_deposits)
}
