//! Makes a refund due, whatever the state of its order. No goods move.

use super::charge_back::known_payment;
use super::fitting::share_paid;
use super::records::{MAX_REFUNDS, NewRefund};
use super::sharing::share_amount;
use crate::commands::prelude::*;

pub struct RequestRefund<'a> {
    pub order: OrderId,
    pub refund: RefundRequest<'a>,
    pub reason: Option<&'a Reason>,
}

impl<'a> Handler<'a> for RequestRefund<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.refund.id.as_str());
        self.refund.payment.map(PaymentId::as_str).into_iter().for_each(visit);
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.all_money(self.order)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(2 * RESERVATION)
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.refund(self.refund.id).is_some()
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let part = OrderPart::Refund(self.refund.id.clone());
        state.retry_of_part(cx.order(self.order)?, part, &self.refund.content())
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        state.request_refund(step, cx.by.with_note(self.reason, None), cx.order(self.order)?, self.refund)
    }
}

#[derive(Clone, Copy)]
pub struct RefundRequest<'a> {
    pub id: &'a RefundId,
    pub amount: Amount,
    pub payment: Option<&'a PaymentId>,
    pub is_paid: bool,
}

impl RefundRequest<'_> {
    pub fn content(&self) -> u64 {
        content_hash(&(if self.is_paid { "paid refund" } else { "refund" }, self.amount, self.payment))
    }
}

impl Inventory {
    /// Records a refund that belongs to no cancellation and no edit. It is due unless the provider has paid it already.
    pub(super) fn request_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request @ RefundRequest { id, amount, payment, is_paid }: RefundRequest<'_>,
    ) -> Decision {
        let (order, content) = (self.orders.get(ix), request.content());
        if amount.minor_units() == 0 {
            return Err(Refusal::QuantityOutOfRange { row: None });
        }
        if let Some(payment) = payment {
            known_payment(order, payment)?;
        }
        if order.refunds().len() >= MAX_REFUNDS {
            return Err(Refusal::OrderHistoryFull);
        }
        let shares = match share_amount(order, amount, payment) {
            // The money has already left, so it takes precedence over unpaid refunds, which shrink below.
            Err(_) if is_paid && self.rules().refunds_follow_provider => share_paid(order, amount, payment)?,
            shares => shares?,
        };
        let paid = if is_paid { shares.clone() } else { Vec::new() };
        for (payment, share) in &paid {
            self.split_due_payment(step, by, ix, payment, share.unwrap_or(amount));
        }
        self.assign_refund_key(ix, Owed::Refund(id.clone()), content);
        let refund = NewRefund { id: id.clone(), content, lines: Vec::new(), shares };
        self.add_refunds(step, by, ix, refund, is_paid);
        for (payment, _) in &paid {
            self.fit_refunds(step, by, ix, payment);
            if self.orders.get(ix).progress().charged_back.contains(payment) {
                self.notify_of_double_refund(step, ix);
            }
        }
        Ok(Success::applied(ix))
    }
}
