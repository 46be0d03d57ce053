//! A simulated payment provider. It pays at most one refund per idempotency key, and tracks what every customer is owed.

use std::collections::{BTreeMap, BTreeSet};

/// The price of any unit, in minor units.
pub const PRICE: u64 = 1000;

#[derive(Debug, Default)]
struct Account {
    /// The payment that bought the goods, and the part of it that is owed for cancelled units.
    paid: u64,
    cancelled: u64,
    /// The total of duplicate or late payments, which bought nothing and must be refunded.
    surplus: u64,
    refunded: u64,
}

#[derive(Default)]
pub struct Provider {
    accounts: BTreeMap<u64, Account>,
    keys: BTreeSet<String>,
}

impl Provider {
    pub fn charge(&mut self, order: u64, amount: u64) {
        self.accounts.entry(order).or_default().paid = amount;
    }

    pub fn charge_surplus(&mut self, order: u64, amount: u64) {
        self.accounts.entry(order).or_default().surplus += amount;
    }

    /// Records a cancellation that Holdfast accepted. If the whole order is now cancelled, the customer is owed the whole payment.
    pub fn cancel(&mut self, order: u64, qty: u64, amount: Option<u64>, is_total: bool) {
        let account = self.accounts.entry(order).or_default();
        let rest = account.paid.saturating_sub(account.cancelled);
        account.cancelled += amount.unwrap_or(if is_total { rest } else { rest.min(qty * PRICE) });
    }

    /// Pays a refund, unless its key has been used.
    pub fn refund(&mut self, key: String, order: u64, amount: u64) {
        if self.keys.insert(key) {
            self.accounts.entry(order).or_default().refunded += amount;
        }
    }

    /// Checks that no refund was lost, doubled or larger than its payment.
    pub fn check(&self) -> Result<(), String> {
        let is_wrong = |account: &Account| {
            account.refunded != account.cancelled + account.surplus || account.cancelled > account.paid
        };
        match self.accounts.iter().find(|(_, account)| is_wrong(account)) {
            Some((order, account)) => Err(format!("order {order} has wrong refunds: {account:?}")),
            None => Ok(()),
        }
    }
}
