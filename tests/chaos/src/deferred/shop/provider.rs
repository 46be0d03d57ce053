//! A payment provider with its own books, for the payments of one purchase. It never reads an order, and pays back only what it holds.
//! Its webhooks are late, unordered and sometimes repeated, and it redelivers one until the shop acknowledges it.

use std::collections::BTreeSet;

use super::{DueRefund, Outcome, Step};
use crate::deferred::clients::one_in;

/// The most refunds of one purchase that fail, so that the purchase ends.
const MAX_FAILED_REFUNDS: usize = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    Authorized,
    Captured,
    /// Voided or revoked.
    Empty,
}

pub struct Payment {
    pub id: String,
    pub state: State,
    /// The authorized amount, and after the capture what has not been paid back.
    pub amount: u64,
    /// The keys of the refunds that the provider has accepted, including those that have failed.
    refund_keys: BTreeSet<String>,
}

#[derive(Default)]
pub struct Provider {
    pub payments: Vec<Payment>,
    /// The reports that the shop has yet to acknowledge.
    pub unreported: Vec<Step>,
    /// The acknowledged reports, any of which may arrive again.
    reported: Vec<Step>,
    failed_refunds: usize,
}

impl Provider {
    /// Takes a new payment. Most are only authorized at first.
    pub fn charge(&mut self, id: u64, amount: u64) {
        let (index, id) = (self.payments.len(), format!("pay-{id}"));
        self.payments.push(Payment { id, state: State::Authorized, amount, refund_keys: BTreeSet::new() });
        for outcome in [Outcome::Pending, Outcome::Failed] {
            if one_in(5) {
                self.report(index, outcome, None);
            }
        }
        if one_in(5) {
            self.capture(index, amount);
        } else {
            self.report(index, Outcome::Authorized, Some(amount));
        }
    }

    /// Captures `amount` of an authorized payment, or voids it if that is 0.
    pub fn capture(&mut self, index: usize, amount: u64) {
        if amount == 0 {
            self.revoke(index);
        } else {
            (self.payments[index].state, self.payments[index].amount) = (State::Captured, amount);
            self.report(index, Outcome::Succeeded, Some(amount));
        }
    }

    /// Takes back an authorization or a capture of which nothing was refunded. Returns the amount that the shop loses.
    pub fn revoke(&mut self, index: usize) -> u64 {
        let payment = &mut self.payments[index];
        if payment.state == State::Empty || !payment.refund_keys.is_empty() {
            return 0;
        }
        payment.state = State::Empty;
        let lost = std::mem::take(&mut payment.amount);
        self.report(index, Outcome::Revoked, None);
        lost
    }

    /// Voids an authorization. Like Adyen, the provider also accepts the request after the capture, and then does nothing.
    pub fn void(&mut self, payment: &str) {
        let index = self.index_of(payment);
        if self.payments[index].state == State::Authorized {
            self.revoke(index);
        }
    }

    /// Returns whether the provider accepts a refund. One that it accepts may still fail, which a webhook reports.
    pub fn refund(&mut self, due: &DueRefund) -> bool {
        let index = self.index_of(&due.payment);
        let payment = &mut self.payments[index];
        if due.amount == 0 || payment.refund_keys.contains(&due.key) {
            return true;
        }
        if payment.state != State::Captured || due.amount > payment.amount {
            return false;
        }
        payment.refund_keys.insert(due.key.clone());
        if self.failed_refunds < MAX_FAILED_REFUNDS && one_in(3) {
            self.failed_refunds += 1;
            self.unreported.push(Step::RefundFailed(due.clone()));
        } else {
            payment.amount -= due.amount;
        }
        true
    }

    /// Pays back up to `most` of a captured payment without asking the shop. Returns the amount.
    pub fn refund_by_staff(&mut self, index: usize, id: u64, most: u64) -> u64 {
        let payment = &mut self.payments[index];
        let amount = if payment.state == State::Captured { most.min(payment.amount) } else { 0 };
        if amount > 0 {
            payment.amount -= amount;
            payment.refund_keys.insert(id.to_string());
            self.unreported.push(Step::StaffRefund { id, payment: payment.id.clone(), amount });
        }
        amount
    }

    /// The money that has arrived and not gone back.
    pub fn kept(&self) -> u64 {
        self.payments.iter().filter(|it| it.state == State::Captured).map(|it| it.amount).sum()
    }

    /// The webhooks that arrive next. Each outstanding one does with a chance of one in `delay`.
    pub fn deliveries(&self, delay: u32) -> Vec<Step> {
        let repeated = fastrand::choice(&self.reported).filter(|_| one_in(3));
        self.unreported.iter().filter(|_| one_in(delay)).chain(repeated).cloned().collect()
    }

    /// Notes that the cluster has acknowledged `step`, which need not be a report.
    pub fn acknowledge(&mut self, step: &Step) {
        self.reported.extend(self.unreported.extract_if(.., |report| report == step));
    }

    fn index_of(&self, payment: &str) -> usize {
        self.payments.iter().position(|it| it.id == payment).expect("an order has only its own payments")
    }

    fn report(&mut self, index: usize, outcome: Outcome, amount: Option<u64>) {
        self.unreported.push(Step::Report { payment: self.payments[index].id.clone(), outcome, amount });
    }
}
