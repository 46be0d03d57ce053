//! The payment provider, which knows what each payment brought and pays at most one refund per idempotency key.

use super::act::Debt;
use super::money::{Account, PRICE};
use super::{Checked, Shop, ensure};

/// A refund as the order service sends it.
#[derive(Debug, Clone)]
pub struct DueRefund {
    pub debt: Debt,
    pub key: String,
    pub payment: u64,
    /// Without an amount the provider prices the units, or else pays the rest of the payment. Such refunds share the cap.
    pub amount: Option<u64>,
    pub units: u64,
    pub cap: Option<u64>,
}

/// A refund that the provider has paid.
#[derive(Debug)]
pub struct Payout {
    pub debt: Debt,
    pub payment: u64,
    pub amount: u64,
    pub is_recorded: bool,
    /// Whether the provider has priced it, and Holdfast has not been told the amount.
    pub is_amount_untold: bool,
}

impl Account {
    pub fn payout(&self, debt: &Debt) -> Option<&Payout> {
        self.payouts.iter().find(|it| it.debt == *debt)
    }

    pub(super) fn paid_out(&self, counts: &dyn Fn(&Payout) -> bool) -> u64 {
        self.payouts.iter().filter(|it| counts(it)).map(|it| it.amount).sum()
    }

    /// Returns whether the payout had been recorded before.
    pub(super) fn record(&mut self, debt: &Debt, tells_amount: bool) -> bool {
        let payout = self.payouts.iter_mut().find(|it| it.debt == *debt).expect("the refund was paid");
        payout.is_amount_untold &= !tells_amount;
        std::mem::replace(&mut payout.is_recorded, true)
    }
}

impl Shop {
    /// Pays a refund unless its key has been used. A cap is trusted, so that a wrong one shows.
    pub(in crate::shop) fn pay_out(&mut self, id: u64, refund: DueRefund) -> Checked {
        let DueRefund { debt, key, payment, amount: stated, units, cap } = refund;
        let order = self.orders.get_mut(&id).expect("the order exists");
        if let Some(owner) = self.refund_keys.insert(key, id) {
            return ensure(owner == id && order.account.payout(&debt).is_some(), "two refunds have one key");
        }
        self.situations.note_of(
            order.state(),
            "rest of a payment sent",
            stated.is_none() && units == 0 && cap.is_some(),
        );
        let account = &mut order.account;
        let left = account.payment(payment).brought - account.paid_out(&|it| it.payment == payment);
        let untold = account.paid_out(&|it| it.payment == payment && it.is_amount_untold);
        let rest = cap.map_or(left, |cap| cap.saturating_sub(untold));
        let amount = stated.unwrap_or(if units == 0 { rest } else { rest.min(units * PRICE) });
        if amount > left || account.payout(&debt).is_some() {
            return Err(format!(
                "order {id}: {debt:?} is paid twice, or gives back more than it brought: {account:?}"
            ));
        }
        account.payouts.push(Payout {
            debt,
            payment,
            amount,
            is_recorded: false,
            is_amount_untold: stated.is_none(),
        });
        Ok(())
    }

    pub(super) fn charge_back(&mut self, id: u64, payment: u64) {
        let order = self.orders.get_mut(&id).expect("the order exists");
        let is_in_flight = order.account.payouts.iter().any(|it| it.payment == payment && !it.is_recorded);
        self.situations.note("chargeback", true);
        self.situations.note_of(
            order.state(),
            "refund withdrawn",
            order.shown.due.iter().any(|it| it.payment == payment),
        );
        self.situations.note_of(order.state(), "chargeback with a refund in flight", is_in_flight);
        order.account.is_feed_inexact = true;
        for known in &mut order.account.payments {
            known.is_charged_back |= known.id == payment;
        }
    }

    /// Tells the order service which refunds are due, for a driver that does not read whole orders.
    pub fn list_refunds(&mut self, id: u64, due: Vec<DueRefund>) {
        self.order_mut(id).shown.due = due;
    }
}
