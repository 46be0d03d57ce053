//! A simulated payment provider. It pays at most one refund per idempotency key, and tracks what every customer is owed.

use std::collections::{BTreeMap, BTreeSet};

/// The price of any unit, in minor units.
pub const PRICE: u64 = 1000;

#[derive(Debug, Default)]
struct Account {
    /// The price of the units that were not cancelled before payment.
    price: u64,
    has_chargeback: bool,
    /// The total of the payments for the goods, and the part of it that is owed for cancelled units.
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
    pub fn open(&mut self, order: u64, price: u64, paid: u64) {
        self.accounts.insert(order, Account { price, paid, ..Account::default() });
    }

    pub fn charge(&mut self, order: u64, amount: u64) {
        self.accounts.entry(order).or_default().paid += amount;
    }

    /// What the customer has yet to pay.
    pub fn unpaid(&self, order: u64) -> u64 {
        self.accounts[&order].price - self.accounts[&order].paid
    }

    /// Records a cancellation before payment, for which nothing is owed but perhaps the deposit.
    pub fn cancel_unpaid(&mut self, order: u64, qty: u64, returns_deposit: bool) {
        let account = self.accounts.entry(order).or_default();
        account.price -= qty * PRICE;
        account.cancelled += if returns_deposit { account.paid } else { 0 };
    }

    /// Records that the customer's bank has taken back the price of some units.
    pub fn charge_back(&mut self, order: u64) {
        self.accounts.entry(order).or_default().has_chargeback = true;
    }

    pub fn charge_surplus(&mut self, order: u64, amount: u64) {
        self.accounts.entry(order).or_default().surplus += amount;
    }

    /// Records a cancellation that Holdfast accepted. If the whole order is now cancelled, the customer is owed the whole payment.
    pub fn cancel(&mut self, order: u64, qty: u64, amount: Option<u64>, is_total: bool) {
        let account = self.accounts.entry(order).or_default();
        let rest = account.paid.saturating_sub(account.cancelled);
        account.cancelled +=
            amount.unwrap_or(if is_total && !account.has_chargeback { rest } else { rest.min(qty * PRICE) });
    }

    /// Pays a refund, unless its key has been used.
    pub fn refund(&mut self, key: String, order: u64, amount: u64) {
        if self.keys.insert(key) {
            self.accounts.entry(order).or_default().refunded += amount;
        }
    }

    /// Checks that no refund was lost, doubled or larger than its payment. One may fall short if a person has a notice about it.
    pub fn check(&self, has_notice: impl Fn(u64) -> bool) -> Result<(), String> {
        let is_wrong = |&(&order, account): &(&u64, &Account)| {
            let owed = account.cancelled + account.surplus;
            account.refunded > owed
                || (account.refunded < owed && !has_notice(order))
                || account.cancelled > account.paid
        };
        match self.accounts.iter().find(is_wrong) {
            Some((order, account)) => Err(format!("order {order} has wrong refunds: {account:?}")),
            None => Ok(()),
        }
    }
}
