//! Records new refunds and raises notices about them. `sharing` decides their amounts, and `keys` gives them their provider keys.
//!
//! A payment's *rest* is its amount less its priced refunds. An *unpriced* refund lists lines but no amount.

use super::sharing::{Extent, PaymentShare, exceeds};
use crate::commands::booking::notices::notice_cause;
use crate::commands::prelude::*;
use crate::{Refund, notice_id};

/// The most refunds, or earlier attempts, that requests may add to an order. It bounds the events that a chargeback emits.
pub(super) const MAX_REFUNDS: usize = 1000;

/// The code of the notice that a buyer may have got less than the price of the cancelled lines.
const CAP_NOTICE: &str = "refund_capped";

/// The refunds of one request, one for each of the `shares`. Only the first gets the `id` and the `lines`.
pub struct NewRefund {
    pub id: RefundId,
    /// The hash of the request.
    pub content: u64,
    pub lines: Vec<Line>,
    pub shares: Vec<PaymentShare>,
}

/// An id that no refund or cancellation of `order` has. It is derived from the hash of a request, and is also its refund's key.
pub fn unused_refund_id(order: &Order, content: u64) -> RefundId {
    let candidates = (0_u64..).map(|attempt| content_hash(&(content, attempt)));
    let mut ids =
        candidates.filter_map(|hash| RefundId::new(format!("R-{}-{hash:016x}", order.id.uuid())).ok());
    let cancellations = order.progress().cancellations.iter().map(|known| &known.id);
    let used = order.refunds().iter().map(|known| &known.id).chain(cancellations);
    ids.find(|id| used.clone().all(|known| known != id)).expect("the attempts do not end")
}

/// The invariant for a new refund: its payment has enough left and, unless the refund is already paid, is refundable or was split.
fn is_funded(order: &Order, refund: &Refund) -> bool {
    let Some(payment) = order.payment(&refund.payment).map(|known| &known.payment) else { return false };
    let is_refundable =
        payment.state == PaymentState::Refunded || order.refundable().any(|other| other == payment);
    let rest = if refund.is_due() { order.account(payment).rest } else { order.unrefunded(payment) };
    (is_refundable || !refund.is_due()) && !exceeds(refund.amount, rest)
}

impl Inventory {
    /// Changes an order and, if it has ended, restarts its retention window, so that a late change keeps it in memory.
    pub(crate) fn change_and_renew_order(&mut self, ix: OrderSlot, change: impl FnOnce(&mut Order)) {
        let now = self.clock.now;
        self.change_order(ix, |order| {
            change(order);
            order.renew_retention(now);
        });
    }

    /// Restarts the retention window of an order that has ended.
    pub(crate) fn renew_order(&mut self, ix: OrderSlot) {
        self.change_and_renew_order(ix, |_| {});
    }

    /// Records the unpaid refunds of one request. Each is announced as due, unless it must be held.
    pub(crate) fn record_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        refund: NewRefund,
    ) {
        self.add_refunds(step, by, ix, refund, false);
    }

    /// Makes `amount` of a payment due as a refund without lines, whose id derives from the payment. `None` means all of its rest.
    pub(crate) fn give_back(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        payment: PaymentId,
        amount: Option<Amount>,
    ) {
        let content = content_hash(&payment);
        let (id, shares) = (unused_refund_id(self.orders.get(ix), content), vec![(payment, amount)]);
        self.record_refunds(step, by, ix, NewRefund { id, content, lines: Vec::new(), shares });
    }

    /// Adds one refund for each share, and emits its event: as paid if `is_paid`, and otherwise as held or due.
    pub(super) fn add_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        refund: NewRefund,
        is_paid: bool,
    ) {
        let NewRefund { id: first, content, mut lines, shares } = refund;
        for (position, (payment, amount)) in shares.into_iter().enumerate() {
            let id = match position {
                0 => first.clone(),
                _ => unused_refund_id(self.orders.get(ix), content_hash(&(&first, content, &payment))),
            };
            let (lines, seq) = (std::mem::take(&mut lines), self.clock.last_seq.next());
            let refund =
                Refund { id, payment, lines, amount, seq, refunded_seq: is_paid.then_some(seq), content };
            debug_assert!(self.orders.get(ix).refund(&refund.id).is_none(), "a refund id is used once");
            debug_assert!(
                !self.rules().payment_accounts || is_funded(self.orders.get(ix), &refund),
                "no payment gives back more than it brought: {refund:?}"
            );
            self.change_order(ix, |order| order.detail.get_or_insert_default().refunds.push(refund.clone()));
            if is_paid {
                // No event may show it as due, or a reader of the feed would pay it again.
                self.renew_order(ix);
                self.emit_refund_event(step, by, ix, OrderEventKind::LinesRefunded, refund);
            } else if !self.hold_new_refund(step, by, ix, &refund) {
                self.emit_refund_event(step, by, ix, OrderEventKind::LinesCancelled, refund);
            }
        }
    }

    /// Finishes a cancellation whose refunds start at index `first`. Unpriced lines mark the order, and raise a notice if their refund may
    /// fall short. A full refund replaces the refunds that await an amount, and schedules the rests that are not known yet.
    pub(crate) fn follow_up_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        extent: Extent,
        first: usize,
    ) {
        match extent {
            Extent::Shares | Extent::NeedsAmount { .. } | Extent::Held => {}
            Extent::Lines { may_fall_short } => {
                self.change_order(ix, |order| order.tagged.was_unpriced = true);
                if may_fall_short {
                    self.notify_refund_capped(step, ix);
                }
            }
            Extent::Everything { rests_owed } => {
                self.replace_unpriced_holds(ix, first);
                if self.orders.get(ix).has_unpriced_cancellation() {
                    self.assign_rest_keys(ix, first);
                }
                if !rests_owed.is_empty() {
                    self.change_order(ix, |order| order.tagged.rests_owed = rests_owed);
                    self.refund_rests(step, by, ix);
                }
                self.close_order_notice(step, ix, CAP_NOTICE);
            }
        }
    }

    /// Refunds the rest of each payment in `rests_owed`. A payment is skipped while an unpriced refund leaves its rest unknown.
    pub(super) fn refund_rests(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        for payment in self.orders.get(ix).tagged.rests_owed.clone() {
            let order = self.orders.get(ix);
            // With a single payment, its unpriced refunds are assumed to add up to it until their amounts are reported.
            let was_one_of_several =
                !order.tagged.rare.revoked.is_empty() && order.progress().deposits.contains(&payment);
            let is_only = order.accepted().nth(1).is_none() && !was_one_of_several;
            let leaves_rest_unknown =
                |refund: &Refund| refund.amount.is_none() && (refund.is_due() || is_only);
            if order.standing_refunds().any(|known| known.payment == payment && leaves_rest_unknown(known)) {
                continue;
            }
            // An empty account gets no refund. The refund has no amount if the rest is still unknown.
            let account = order.accounts().into_iter().find(|own| *own.payment == payment && !own.is_empty());
            let rest = account.map(|account| account.rest.filter(|_| !account.has_unpriced));
            let first = order.refunds().len();
            self.change_order(ix, |order| order.tagged.rests_owed.retain(|owed| *owed != payment));
            if let Some(rest) = rest {
                self.give_back(step, by, ix, payment, rest);
            }
            self.assign_rest_keys(ix, first);
        }
    }

    /// Raises the notice that an unpriced refund is capped by one payment's rest, although its lines may cost more.
    pub(crate) fn notify_refund_capped(&self, step: &mut Step, ix: OrderSlot) {
        let text = "has several payments, and a refund without an amount draws on one. If its lines cost more than its cap, refund the difference";
        self.notify(step, ix, CAP_NOTICE, text);
    }

    pub(super) fn notify_of_shortfall(&self, step: &mut Step, ix: OrderSlot) {
        let text = "has money left, and a refund that had to be smaller. If the buyer is owed more, refund the difference";
        self.notify(step, ix, CAP_NOTICE, text);
    }

    pub(super) fn emit_refund_event(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        kind: OrderEventKind,
        refund: Refund,
    ) {
        let lines = self.orders.get(ix).paid_for(&refund).to_vec();
        let Refund { id, payment, amount, .. } = refund;
        let money = Payment { id: payment, state: PaymentState::Accepted, amount };
        let detail = OrderEventDetail { part: OrderPart::Refund(id), lines };
        self.emit_part_event(step, by, ix, kind, detail, Some(&money));
    }

    pub(super) fn close_order_notice(&self, step: &mut Step, ix: OrderSlot, code: &'static str) {
        step.notices.push(Notice::Close(notice_id(code, &self.orders.get(ix).id.to_string())));
    }

    /// Raises an operator notice about order `ix`, filed under its first store. `code` goes into the JSON body unescaped.
    pub(super) fn notify(&self, step: &mut Step, ix: OrderSlot, code: &'static str, text: &str) {
        let (order, seq) = (self.orders.get(ix).id, self.clock.last_seq);
        let reason = Reason::new(format!("{code}: order {order} {text}"));
        let (Some(store), Ok(reason)) = (self.stores_of(&[self.hold_of(ix)]).into_iter().next(), reason)
        else {
            return;
        };
        let body = format!(r#"{{"notice":"{code}","orderId":"{order}","seq":{seq}}}"#);
        let id = notice_id(code, &order.to_string());
        step.notices.push(Notice::raise(id, store, notice_cause(code), reason, body));
    }
}
