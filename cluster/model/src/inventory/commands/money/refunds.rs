//! The amount and the identity of a refund under model version 7.
//!
//! The payment provider deduplicates refunds by a key. Two refunds with one key lose money, and one refund with two keys doubles it.
//! A restore can make the cluster forget a refund that was already paid, so a key derives from the request and never from a counter.

use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use crate::inventory::commands::booking::step::{Attribution, Step};
use crate::inventory::commands::booking::success::{Decision, OutcomeRef, Success};
use crate::inventory::commands::op::content::hash_of;
use crate::inventory::commands::op::requests::CancelRequest;
use crate::inventory::dedup::StoredOutcome;
use crate::inventory::state::Inventory;
use crate::inventory::tables::orders::Order;
use crate::types::commands::key::payment_refund_id;
use crate::{
    Amount, Currency, Line, MAX_TOTAL, OrderEventDetail, OrderEventKind, OrderPart, Owed, Payment, PaymentId,
    PaymentState, Refund, RefundId, RefundKey, Refusal, codec,
};

/// A payment, and the amount to refund from it. Without an amount, the recipient of the refund prices the lines.
pub type Share = (PaymentId, Option<Amount>);

/// Decides the refunds for a cancellation or an edit, of which there is at least one. `ends_order` tells whether the order is left with
/// no open and no fulfilled unit. The final payment is refunded first, and then the deposits, the newest first.
///
/// Holdfast has no prices, so it cannot add a refund without an amount to one with an amount. An order has only one of the two kinds,
/// and the sum of either stays within the payments.
pub fn plan_refunds(order: &Order, stated: Option<Amount>, ends_order: bool) -> Result<Vec<Share>, Refusal> {
    let deposits = order.accepted().rev().filter(|payment| order.progress().deposits.contains(&payment.id));
    let mut payments: Vec<&Payment> = order.final_payments().chain(deposits).collect();
    let (is_shared, charged_back) = (payments.len() > 1, &order.progress().charged_back);
    payments.retain(|payment| !charged_back.contains(&payment.id));
    let refunds = || order.refunds().iter().filter(|refund| !charged_back.contains(&refund.payment));
    // The deposits of an unpaid order can be refunded in part once it is committed, if their amounts are known.
    let is_refundable =
        |first: &&&Payment| order.is_paid() || (order.awaits_fulfillment() && first.amount.is_some());
    let Some(first) = payments.first().filter(is_refundable) else {
        let remaining = stated.and_then(|amount| Amount::new(0, amount.currency()).ok());
        let unpaid = order.conflict();
        return Err(remaining.map_or(unpaid, |remaining| Refusal::RefundExceedsPayment { remaining }));
    };
    // Units that were cancelled without a refund have a price too, which the rest of the payment includes.
    let ends_order = ends_order && !order.progress().cancellations.iter().any(|known| known.was_paid);
    // Unless every amount is known, the recipient prices the lines, and that price includes the deposits.
    let is_total_known = payments.iter().all(|payment| payment.amount.is_some());
    let ends_order = ends_order && is_total_known;
    let only = |amount| Ok(vec![(first.id.clone(), amount)]);
    let has_unpriced = refunds().any(|refund| refund.amount.is_none());
    let has_priced = refunds().any(|refund| refund.amount.is_some_and(|amount| amount.minor_units() > 0));
    let rests = payments.iter().map(|payment| (payment.id.clone(), unclaimed(order, payment)));
    let rests: Vec<Share> =
        rests.filter(|(_, rest)| rest.is_none_or(|rest| rest.minor_units() > 0)).collect();
    let Some(paid) = first.amount else { return only(stated) };
    let remaining = total_in(&rests, paid.currency());
    match stated {
        Some(amount) => {
            let shares = share_out(amount, &rests).ok_or(Refusal::RefundExceedsPayment { remaining })?;
            match shares.is_empty() {
                true if amount.currency() == paid.currency() => only(stated),
                true => Err(Refusal::RefundExceedsPayment { remaining }),
                false if has_unpriced => Err(Refusal::RefundsMixed { remaining, needs_amount: false }),
                false => Ok(shares),
            }
        }
        None if has_priced && rests.is_empty() => only(Some(remaining)),
        None if has_unpriced => only(None),
        None if ends_order && rests.is_empty() => only(Some(remaining)),
        None if ends_order && (has_priced || refunds().next().is_none()) => Ok(rests),
        // A refund without an amount names one payment, which may be smaller than the price of its lines.
        None if has_priced || (is_shared && is_total_known) => {
            Err(Refusal::RefundsMixed { remaining, needs_amount: true })
        }
        None => only(None),
    }
}

/// Takes `amount` from the `rests` of the payments in turn, or returns `None` if those in its currency do not cover it.
fn share_out(amount: Amount, rests: &[Share]) -> Option<Vec<Share>> {
    let (mut missing, mut shares) = (amount.minor_units(), Vec::new());
    for (payment, rest) in rests {
        let covered = rest.filter(|rest| rest.currency() == amount.currency()).map_or(0, Amount::minor_units);
        let units = covered.min(missing);
        if units > 0 {
            missing -= units;
            shares.push((payment.clone(), Amount::new(units, amount.currency()).ok()));
        }
    }
    (missing == 0).then_some(shares)
}

fn total_in(rests: &[Share], currency: Currency) -> Amount {
    let amounts = rests.iter().filter_map(|(_, rest)| rest.filter(|rest| rest.currency() == currency));
    let total = amounts.fold(0, |sum, rest| (sum + rest.minor_units()).min(MAX_TOTAL));
    Amount::new(total, currency).expect("the total is capped")
}

/// Refuses a refund that the payment does not cover, under model versions 5 and 6. Nothing can be checked unless both amounts are known.
pub fn check_amount(order: &Order, paid: &Payment, refund: Option<Amount>) -> Result<(), Refusal> {
    let (Some(remaining), Some(refund)) = (unclaimed(order, paid), refund) else { return Ok(()) };
    if refund.currency() == remaining.currency() && refund <= remaining {
        return Ok(());
    }
    Err(Refusal::RefundExceedsPayment { remaining })
}

/// The part of a payment that the order's refunds with an amount have not claimed, if its amount is known.
pub fn unclaimed(order: &Order, payment: &Payment) -> Option<Amount> {
    let paid = payment.amount?;
    let amounts =
        order.refunds().iter().filter(|known| known.payment == payment.id).filter_map(|known| known.amount);
    let claimed = amounts.fold(0, |sum: u64, amount| sum.saturating_add(amount.minor_units()));
    Amount::new(paid.minor_units().saturating_sub(claimed), paid.currency()).ok()
}

/// An id that no refund or cancellation of `order` has. It is derived from the hash of a request, and is also its refund's key.
pub fn unused_refund_id(order: &Order, content: u64) -> RefundId {
    let candidates = (0_u64..).map(|attempt| hash_of(&(content, attempt)));
    let mut ids =
        candidates.filter_map(|hash| RefundId::new(format!("R-{}-{hash:016x}", order.id.uuid())).ok());
    let cancellations = order.progress().cancellations.iter().map(|known| &known.id);
    let used = order.refunds().iter().map(|known| &known.id).chain(cancellations);
    ids.find(|id| used.clone().all(|known| known != id)).expect("the attempts do not end")
}

impl Inventory {
    /// An unused refund id, which is also the refund's key. The same request gets the same id after a restore, whichever units
    /// are open then. Two partial cancellations of equal lines differ in their idempotency keys.
    pub(crate) fn generated_refund_id(
        &self,
        order: &Order,
        request: CancelRequest<'_>,
        lines: &[Line],
    ) -> RefundId {
        let key = request.key.filter(|_| request.lines.is_some());
        unused_refund_id(order, hash_of(&(request.merged_hash(lines), key)))
    }

    /// Gives a refund a key of its own, because its id is not unique enough. `content` is the hash of its request.
    pub(crate) fn assign_refund_key(&mut self, ix: u32, of: Owed, content: u64) {
        let hash = xxh3_128(&codec::encode(&(&of, content)));
        self.change_order(ix, |order| {
            order.extension.get_or_insert_default().refund_keys.push(RefundKey { of, hash });
        });
    }

    /// Claims a payment's id as the key of its refund. If another order has claimed it, the refund gets a key of its own.
    pub(crate) fn claim_payment_key(&mut self, step: &Step, ix: u32, payment: &PaymentId) {
        let (id, order) = (payment_refund_id(payment), xxh3_64(self.orders.get(ix).id.uuid().as_bytes()));
        match self.known_event(step, id) {
            None => self.remember_event(id, order, StoredOutcome::default()),
            Some(claim) if claim.fingerprint == order => {}
            Some(_) => self.assign_refund_key(ix, Owed::Payment(payment.clone()), 0),
        }
    }

    /// Records a refund for each of `shares`. The first has the request's id and its `lines`.
    pub(crate) fn record_refunds(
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
    pub(crate) fn refund_lines(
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
}
