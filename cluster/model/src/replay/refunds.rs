//! The refunds of deposits and edits under model version 7, and their review when a cluster leaves that version.

use super::sharing_before_accounts::plan_refunds;
use crate::commands::prelude::*;
use crate::commands::refunds::sharing::PaymentShare;

impl Inventory {
    /// Refunds the rest of each refundable deposit. Skips one of unknown amount that already has a refund.
    pub(crate) fn refund_deposits_before_accounts(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
    ) {
        for deposit in Vec::from_iter(self.orders.get(ix).refundable().cloned()) {
            let has_refund = self.orders.get(ix).refunds().iter().any(|refund| refund.payment == deposit.id);
            if deposit.amount.is_some() || !has_refund {
                self.refund_rest_of_deposit(step, by, ix, deposit);
            }
        }
    }

    pub(crate) fn plan_edit_refund_before_accounts(
        &self,
        ix: OrderSlot,
        amount: Amount,
    ) -> Result<Vec<PaymentShare>, Refusal> {
        plan_refunds(self.orders.get(ix), Some(amount), false)
    }

    /// Withdraws the refunds that model version 7 has left due after a chargeback, and tells of those that a cap now limits.
    pub(crate) fn review_older_refunds(&mut self, step: &mut Step, by: Attribution<'_>) {
        for (_, ix) in Vec::from_iter(self.orders.refund_due_after(0)) {
            let accounts = self.orders.get(ix).accounts();
            if accounts.len() > 1 && accounts.iter().any(|account| account.has_unpriced) {
                self.notify_refund_capped(step, ix);
            }
            for payment in self.orders.get(ix).progress().charged_back.clone() {
                self.withdraw_refunds(step, by, ix, &payment);
            }
        }
    }
}
