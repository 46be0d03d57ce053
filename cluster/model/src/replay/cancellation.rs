//! Cancellations up to model version 8, which holds no refund, and up to version 7, in which a chargeback withdraws none.

use super::sharing_before_accounts::{plan_refunds, plan_single_refund};
use crate::commands::orders::cancel::Cancel;
use crate::commands::orders::cancellation::{CancelEffect, CancelledUnits, RefundedCancellation};
use crate::commands::prelude::*;
use crate::commands::refunds::sharing::{Extent, RefundPlan};

impl Inventory {
    /// Cancels under model versions 5 to 8, in which every refund is due at once. Only version 8 has payment accounts.
    pub(crate) fn cancel_before_held_refunds(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request: Cancel<'_>,
    ) -> Decision {
        let has_accounts = self.rules().payment_accounts;
        let mut plan = self.plan_cancellation(ix, request, |order, units| {
            if !has_accounts {
                return self.plan_refunded_before_accounts(order, request, units);
            }
            let plan = self.plan_refunded(order, request, units)?;
            if let Extent::NeedsAmount { remaining } = plan.extent {
                return Err(Refusal::RefundsMixed { remaining, needs_amount: true });
            }
            Ok(plan)
        })?;
        // Without accounts, an order is never marked as unpriced, and a chargeback withdraws no refund.
        if let CancelEffect::Unrefunded(cancellation) = &mut plan.effect {
            cancellation.is_unpriced &= has_accounts;
        }
        self.record_chargebacks(ix, &plan.charged_back);
        self.apply_cancellation(step, by, ix, request, plan.effect);
        if has_accounts {
            for payment in &plan.charged_back {
                self.withdraw_refunds(step, by, ix, payment);
            }
        }
        Ok(Success::applied(ix))
    }

    /// Plans a cancellation's refunds under model versions 5 to 7. Versions 5 and 6 refund a single payment, under a numbered id.
    fn plan_refunded_before_accounts<'a>(
        &self,
        order: &Order,
        request: Cancel<'_>,
        units: CancelledUnits<'a>,
    ) -> Result<RefundedCancellation<'a>, Refusal> {
        let shares = if self.rules().refunds_share_payments {
            plan_refunds(order, request.amount, units.takes_all && units.is_unfulfilled)?
        } else {
            vec![plan_single_refund(order, request.amount, units.takes_all)?]
        };
        let mut plan =
            self.refunded_cancellation(order, request, units, RefundPlan { shares, extent: Extent::Shares });
        if !self.rules().derived_refund_keys {
            plan.refund.id = request.refund.cloned().unwrap_or_else(|| numbered_refund_id(order));
            plan.key_content = None;
        }
        Ok(plan)
    }
}

/// An unused refund id under model versions 5 and 6. Its number can repeat after a restore.
fn numbered_refund_id(order: &Order) -> RefundId {
    let numbers = order.refunds().len() + 1..;
    let mut ids = numbers.filter_map(|number| RefundId::new(format!("R-{}-{number}", order.id.uuid())).ok());
    ids.find(|id| order.refunds().iter().all(|known| known.id != *id)).expect("the numbers do not end")
}
