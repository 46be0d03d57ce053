//! Cancels an unpaid order, or open units of a committed one.

use crate::admission::work::{COMPARISON, LISTED};
use crate::commands::prelude::*;
use crate::commands::refunds::charge_back::new_chargebacks;
use crate::version::Rules;

#[derive(Clone, Copy)]
pub struct Cancel<'a> {
    pub order: OrderId,
    /// The id of the refund, which makes retries idempotent. Without it, one is derived.
    pub refund: Option<&'a RefundId>,
    /// The units to cancel. `None` means all open units.
    pub lines: Option<&'a [Line]>,
    pub amount: Option<Amount>,
    /// Whether nothing is owed, as after a chargeback.
    pub no_refund: bool,
    /// Whether to hold the refund until a person states its amount, instead of leaving the refund's recipient to price the lines.
    pub hold_refund: bool,
    /// The payments that the buyer's bank has taken back. Only the others are refunded.
    pub charged_back: &'a [PaymentId],
    pub conditions: Conditions,
    pub reason: Option<&'a Reason>,
    /// The id of the request's idempotency key. It is an input to the derived refund id of a partial cancellation.
    pub key: Option<u128>,
    pub sent_hash: SentHash,
}

impl<'a> Handler<'a> for Cancel<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: self.lines,
            idempotent: self.refund.is_some() || self.lines.is_none(),
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.refund.map(RefundId::as_str).into_iter().for_each(visit);
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        // An amount draws on the whole order's payment, so stating one needs all of its stores.
        if self.amount.is_some() {
            check.target(&self.properties())
        } else {
            check.open_units(self.order, self.lines)
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let searching = self.charged_back.len() as u64 * (LISTED + scale.size.history * COMPARISON);
        let withdrawing = if self.charged_back.is_empty() { 0 } else { scale.withdrawing(self.order) };
        Work { unrefusable: withdrawing, ..scale.ending_units().plus(searching) }
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        let Some(id) = self.refund else { return order.ended_at.is_some() };
        order.refund(id).is_some() || order.progress().cancellations.iter().any(|known| known.id == *id)
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let has_new_chargebacks = !new_chargebacks(order, self.charged_back)?.is_empty();
        match self.earlier_cancellation(state, ix)? {
            // The first attempt may have made a refund due from these payments. A success would wrongly say that none is owed from them.
            Some(_) if has_new_chargebacks => Err(order.conflict()),
            retry => Ok(retry),
        }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        let by = cx.by.with_note(self.reason, None);
        if !state.rules().held_refunds {
            return state.cancel_before_held_refunds(step, by, ix, *self);
        }
        let plan =
            state.plan_cancellation(ix, *self, |order, units| state.plan_refunded(order, *self, units))?;
        state.record_chargebacks(ix, &plan.charged_back);
        state.record_paid_for_lines(ix, &plan.effect);
        state.apply_cancellation(step, by, ix, *self, plan.effect);
        for payment in &plan.charged_back {
            state.withdraw_refunds(step, by, ix, payment);
        }
        Ok(Success::applied(ix))
    }
}

impl Cancel<'_> {
    /// Recognises a retry, either by its refund id or, for a cancellation of the whole order, by the way in which the order has ended.
    fn earlier_cancellation(&self, state: &Inventory, ix: OrderSlot) -> Retry {
        let order = state.orders.get(ix);
        if let Some(id) = self.refund {
            let part = OrderPart::Refund(id.clone());
            if order.refund(id).is_some() && !self.no_refund {
                return state.retry_of_part(ix, part, self);
            } else if order.part(&part).is_some() {
                return state.retry_of_part(ix, part, &Unrefunded(*self));
            }
        }
        if self.lines.is_some() || order.ended_at.is_none() {
            return Ok(None);
        }
        retry_if(self.matches_ending(state, order), ix, order.status_seq)
    }

    /// Whether an ended order is in the state that a success would promise: the named refund is due, or none is if the caller waived it.
    fn matches_ending(&self, state: &Inventory, order: &Order) -> bool {
        // The refund, or the cancellation without one, that has ended the order.
        let refunded = order.refunds().iter().find(|known| known.seq.0 == order.status_seq);
        let unrefunded = order.progress().cancellations.iter().find(|known| known.seq.0 == order.status_seq);
        if let Some(hash) = self.unpaid_hash(state.rules()) {
            let is_same = refunded.is_some_and(|known| known.content == state.content(self))
                || unrefunded.is_some_and(|known| known.content == Unrefunded(*self).hash(LineOrder::Sorted));
            let is_same_unpaid =
                order.extension.as_ref().is_some_and(|known| known.cancellation == Some(hash));
            // The caller has already looked for a record with the named refund id, so any record here belongs to another request.
            return (is_same && self.refund.is_none()) || is_same_unpaid;
        }
        match order.status {
            _ if self.no_refund && refunded.is_some() => false,
            OrderStatus::Expired => !state.rules().expired_orders_cancel,
            status => status == OrderStatus::Cancelled || refunded.is_some() || unrefunded.is_some(),
        }
    }

    /// Hashes the refund id and amount, if any. An unpaid order records no refund, so it stores this hash to recognise a retry.
    pub fn unpaid_hash(&self, rules: Rules) -> Option<u64> {
        let names_refund = self.refund.is_some() || self.amount.is_some();
        (rules.named_refunds_checked && names_refund).then(|| content_hash(&(self.refund, self.amount)))
    }

    /// Hashes the request with the `merged` lines in place of its own, so that reordering or splitting lines does not change the hash.
    pub fn merged_hash(&self, merged: &[Line]) -> u64 {
        Cancel { lines: self.lines.map(|_| merged), ..*self }.hash(LineOrder::Sorted)
    }
}

impl Content for Cancel<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&(self.lines.map(|lines| order.of(lines)), self.amount))
    }
}

/// A cancellation of committed units that owes no refund. Its content hash also covers `no_refund`.
pub struct Unrefunded<'a>(pub Cancel<'a>);

impl Content for Unrefunded<'_> {
    fn sent_hash(&self) -> SentHash {
        self.0.sent_hash.map(|sent| content_hash(&(sent, self.0.no_refund)))
    }

    fn hash(&self, _: LineOrder) -> u64 {
        content_hash(&(self.0.hash(LineOrder::Sorted), self.0.no_refund))
    }
}
