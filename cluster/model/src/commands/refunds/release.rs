//! Makes a held refund due.

use super::held::{AMOUNT_NEEDED, check_undecided};
use super::records::{NewRefund, unused_refund_id};
use super::sharing::share_amount;
use crate::Refund;
use crate::commands::prelude::*;
use crate::tables::orders::held::{RefundHold, release_hash};

pub struct ReleaseRefund<'a> {
    pub order: OrderId,
    pub owed: &'a Owed,
    /// If set to another amount, the held refund is replaced by new refunds that split this amount among the order's payments.
    pub amount: Option<Amount>,
}

impl<'a> Handler<'a> for ReleaseRefund<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.owed.as_str());
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.all_money(self.order)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(4 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        retry_if(order.hold_of(self.owed) == Some(after_release(order, self.owed, self.amount)), ix, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { owed, amount, .. } = *self;
        let ix = cx.order(self.order)?;
        let known = state.orders.get(ix);
        check_undecided(known, owed)?;
        match after_release(known, owed, amount) {
            RefundHold::Replaced(Some(amount)) => state.replace_held_refund(step, cx.by, ix, owed, amount),
            _ => state.make_due(step, cx.by, ix, owed),
        }
    }
}

impl Inventory {
    /// Makes a held or dismissed refund due with the amount that it has, if any.
    fn make_due(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, owed: &Owed) -> Decision {
        let order = self.orders.get(ix);
        // A dismissed refund does not count against its payment, so other refunds may have used its money.
        if let (Some(RefundHold::Dismissed), Owed::Refund(id)) = (order.hold_of(owed), owed)
            && let Some(Refund { amount: Some(amount), payment, .. }) = order.refund(id)
        {
            share_amount(order, *amount, Some(payment))?;
        }
        let is_unpriced = order.hold_of(owed) == Some(AMOUNT_NEEDED);
        let may_fall_short = is_unpriced && order.accounts().len() > 1;
        self.set_hold(ix, owed, Some(RefundHold::Released));
        self.change_order_tags(ix, |tags| tags.was_unpriced |= is_unpriced);
        self.announce_due(step, by, ix, owed);
        if may_fall_short {
            self.notify_refund_capped(step, ix);
        }
        Ok(Success::applied(ix))
    }

    /// Replaces a held or dismissed refund with new refunds that add up to `amount`.
    fn replace_held_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        owed: &Owed,
        amount: Amount,
    ) -> Decision {
        if amount.minor_units() == 0 {
            return Err(Refusal::QuantityOutOfRange { row: None });
        }
        // Work on a copy of the order, because `share_amount` may still refuse.
        let mut order = self.orders.get(ix).clone();
        order.set_hold(owed, Some(RefundHold::Replaced(Some(amount))));
        let only = if let Owed::Payment(payment) = owed { Some(payment) } else { None };
        if let Some(payment) = only {
            // Only a deposit can be refunded in part. Marking any other payment as accepted would mean that it has bought the order.
            if !order.progress().deposits.contains(payment) {
                return Err(order.conflict());
            }
            for known in order.payments.iter_mut().filter(|known| known.payment.id == *payment) {
                known.payment.state = PaymentState::Accepted;
            }
        }
        let shares = share_amount(&order, amount, only)?;
        let content = release_hash(owed, amount);
        let id = unused_refund_id(&order, content);
        self.change_order(ix, |known| *known = order);
        self.record_refunds(step, by, ix, NewRefund { id, content, lines: Vec::new(), shares });
        Ok(Success::applied(ix))
    }
}

/// Returns the state of a held refund after its release: `Replaced` if the release states a different `amount`, or else `Released`.
pub fn after_release(order: &Order, owed: &Owed, amount: Option<Amount>) -> RefundHold {
    if amount.is_none() || amount == order.amount_of(owed) {
        RefundHold::Released
    } else {
        RefundHold::Replaced(amount)
    }
}
