//! Makes refunds due. `sharing` decides their amounts, `keys` gives them their keys, and `payouts` records what became of them.

use super::sharing::{Extent, PaymentShare};
use crate::commands::booking::notices::{Notice, notice_cause};
use crate::commands::{Attribution, Step, content_hash};
use crate::tables::{Order, OrderSlot};
use crate::{
    Amount, Inventory, Line, OrderEventDetail, OrderEventKind, OrderPart, Payment, PaymentId, PaymentState,
    Reason, Refund, RefundId, notice_id,
};

/// The number of refunds, or of their earlier keys, at which an order takes no request for another. A chargeback emits an event for each
/// refund that is due.
pub(super) const MAX_REFUNDS: usize = 1000;

/// The code of the notice that a buyer may have got less than the price of the cancelled lines.
const CAP_NOTICE: &str = "refund_capped";

/// What a request makes due: one refund for each of the `shares`. The first has the `id` and the `lines`.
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

/// Whether a new refund's payment has its amount left. Unless the provider has paid it, that is an accepted payment which has not been
/// charged back, or one that was split.
fn is_funded(order: &Order, refund: &Refund) -> bool {
    let Some(payment) = order.payment(&refund.payment).map(|known| &known.payment) else { return false };
    if refund.is_due()
        && payment.state != PaymentState::Refunded
        && order.refundable().all(|it| it != payment)
    {
        return false;
    }
    let amounts = refund.amount.zip(if refund.is_due() {
        order.account(payment).rest
    } else {
        order.unrefunded(payment)
    });
    amounts.is_none_or(|(amount, rest)| {
        amount.currency() == rest.currency() && amount.minor_units() <= rest.minor_units()
    })
}

impl Inventory {
    pub(crate) fn record_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        refund: NewRefund,
    ) {
        self.add_refunds(step, by, ix, refund, false);
    }

    /// Makes a part of a payment due that belongs to no units and no request.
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
                let now = self.clock.now;
                self.change_order(ix, |order| order.ended_at = order.ended_at.map(|_| now));
                self.emit_refund_event(step, by, ix, OrderEventKind::LinesRefunded, refund);
            } else if !self.hold_new_refund(step, by, ix, &refund) {
                self.emit_refund_event(step, by, ix, OrderEventKind::LinesCancelled, refund);
            }
        }
    }

    /// Does what a cancellation needs besides its own refunds, which start at position `first`.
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
                    self.notify_of_cap(step, ix);
                }
            }
            Extent::Everything { rests_owed } => {
                self.replace_unpriced_holds(ix, first);
                if self.orders.get(ix).has_unpriced_cancellation() {
                    self.key_as_rests(ix, first);
                }
                if !rests_owed.is_empty() {
                    self.change_order(ix, |order| order.tagged.rests_owed = rests_owed);
                    self.refund_rests(step, by, ix);
                }
                step.notices.push(Notice::Close(notice_id(CAP_NOTICE, &self.orders.get(ix).id.to_string())));
            }
        }
    }

    /// Gives back the rest of each payment that owes it, unless a refund without an amount may still take from it.
    pub(super) fn refund_rests(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot) {
        for payment in self.orders.get(ix).tagged.rests_owed.clone() {
            let order = self.orders.get(ix);
            // The lines of an order with one payment are taken to add up to it, until their amounts show otherwise.
            let was_one_of_several =
                !order.tagged.rare.revoked.is_empty() && order.progress().deposits.contains(&payment);
            let is_only = order.accepted().nth(1).is_none() && !was_one_of_several;
            let is_open = |it: &Refund| it.amount.is_none() && (it.is_due() || is_only);
            if order.standing_refunds().any(|it| it.payment == payment && is_open(it)) {
                continue;
            }
            let account = order.accounts().into_iter().find(|it| *it.payment == payment && !it.is_empty());
            let shares =
                Vec::from_iter(account.map(|it| (payment.clone(), it.rest.filter(|_| !it.has_unpriced))));
            let first = order.refunds().len();
            let content = content_hash(&payment);
            let id = unused_refund_id(order, content);
            self.change_order(ix, |order| order.tagged.rests_owed.retain(|owed| *owed != payment));
            self.record_refunds(step, by, ix, NewRefund { id, content, lines: Vec::new(), shares });
            self.key_as_rests(ix, first);
        }
    }

    pub(crate) fn notify_of_cap(&self, step: &mut Step, ix: OrderSlot) {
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
        self.emit_part_event(
            step,
            by,
            ix,
            kind,
            OrderEventDetail { part: OrderPart::Refund(id), lines },
            Some(&money),
        );
    }

    /// Tells a person about the money of order `ix`. Neither `code` nor `text` needs escaping in JSON.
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
