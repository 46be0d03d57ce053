//! Payments that the buyer's bank has taken back. A cancellation names them, and nothing is refunded from them afterwards. Called by
//! `order`.

use super::step::Step;
use super::success::Decision;
use crate::inventory::state::Inventory;
use crate::{OrderId, PaymentState, Refusal};

impl Inventory {
    /// Runs `cancel` with the request's chargebacks recorded on the order, where the refund rules find them.
    pub(super) fn with_chargebacks(
        &mut self,
        step: &mut Step,
        id: OrderId,
        cancel: impl FnOnce(&mut Self, &mut Step) -> Decision,
    ) -> Decision {
        if step.options.charged_back.is_empty() {
            return cancel(self, step);
        }
        let ix = self.known_order(step, id)?;
        let order = self.orders.get(ix);
        let (before, state) = (order.extension.clone(), order.status);
        let mut charged_back = order.progress().charged_back.clone();
        for payment in &step.options.charged_back {
            match order.payment(payment).map(|known| known.payment.state) {
                None => return Err(Refusal::UnknownPayment { order: id, payment: payment.clone() }),
                Some(PaymentState::Accepted) if charged_back.contains(payment) => {}
                Some(PaymentState::Accepted) => charged_back.push(payment.clone()),
                Some(state) => return Err(Refusal::PaymentExists { payment: payment.clone(), state }),
            }
        }
        if charged_back == order.progress().charged_back {
            return cancel(self, step);
        }
        self.change_order(ix, |order| order.progress_mut().charged_back = charged_back);
        let refusal = match cancel(self, step) {
            Ok(success) if success.repeats.is_none() => return Ok(success),
            // The first request may have made these payments due for a refund, and a success would deny that.
            Ok(_) => Refusal::OrderConflict { order: id, state },
            Err(refusal) => refusal,
        };
        self.change_order(ix, |order| order.extension = before);
        Err(refusal)
    }
}
