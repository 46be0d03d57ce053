//! An order's money, as one account for each payment. Accounts are derived from the payments and the refunds, and never stored.

use crate::tables::Order;
use crate::{Amount, OrderDetail, Owed, Payment, PaymentId, PaymentState, Refund};

/// What a payment can still give back.
pub struct Account<'a> {
    pub payment: &'a PaymentId,
    /// What it brought, less its refunds with an amount. `None` if nobody has said what it brought.
    pub rest: Option<Amount>,
    /// Whether it has a refund without an amount, which may take any part of the rest.
    pub has_unpriced: bool,
}

impl Account<'_> {
    pub fn is_empty(&self) -> bool {
        self.rest.is_some_and(|rest| rest.minor_units() == 0)
    }
}

impl Order {
    pub fn account<'a>(&self, payment: &'a Payment) -> Account<'a> {
        let amounts =
            || self.standing_refunds().filter(|known| known.payment == payment.id).map(|known| known.amount);
        let claimed =
            amounts().flatten().fold(0, |sum: u64, amount| sum.saturating_add(amount.minor_units()));
        Account {
            payment: &payment.id,
            rest: payment.amount.map(|paid| paid.less(claimed)),
            has_unpriced: amounts().any(|amount| amount.is_none()),
        }
    }

    /// What a payment brought, less the refunds that have been paid from it.
    pub fn unrefunded(&self, payment: &Payment) -> Option<Amount> {
        let paid = self.refunds().iter().filter(|it| it.payment == payment.id && !it.is_due());
        let refunded =
            paid.filter_map(|it| it.amount).fold(0, |sum: u64, it| sum.saturating_add(it.minor_units()));
        payment.amount.map(|amount| amount.less(refunded))
    }

    /// The refunds that draw on a payment and have not been paid, oldest first.
    pub fn unpaid_refunds(&self, payment: &PaymentId) -> Vec<Owed> {
        let unpaid = self.refunds().iter().filter(|it| it.payment == *payment && it.is_due());
        unpaid.map(|it| Owed::Refund(it.id.clone())).collect()
    }

    /// The payment that `owed` is, or draws on.
    pub fn payment_of(&self, owed: &Owed) -> Option<&Payment> {
        let id = match owed {
            Owed::Payment(id) => id,
            Owed::Refund(id) => &self.refund(id)?.payment,
        };
        self.payment(id).map(|known| &known.payment)
    }

    pub fn amount_of(&self, owed: &Owed) -> Option<Amount> {
        match owed {
            Owed::Payment(id) => self.payment(id)?.payment.amount,
            Owed::Refund(id) => self.refund(id)?.amount,
        }
    }

    /// Whether a refund has yet to be paid, even if it is held or withdrawn.
    pub fn is_unpaid(&self, owed: &Owed) -> bool {
        match owed {
            Owed::Payment(id) => {
                self.payment(id).is_some_and(|it| it.payment.state == PaymentState::RefundDue)
            }
            Owed::Refund(id) => self.refund(id).is_some_and(Refund::is_due),
        }
    }

    /// Whether a refund is of money that has not arrived. A whole payment does not wait, because its authorization can be voided.
    pub fn awaits_capture(&self, owed: &Owed) -> bool {
        matches!(owed, Owed::Refund(_))
            && !self.tagged.rare.uncaptured.is_empty()
            && self.payment_of(owed).is_some_and(|payment| self.is_uncaptured(&payment.id))
    }

    /// Whether a refund must be paid now. The feed has announced exactly these as due.
    pub fn is_payable(&self, owed: &Owed) -> bool {
        self.is_unpaid(owed)
            && !self.tagged.withdrawn.contains(owed)
            && !self.is_suspended(owed)
            && !self.awaits_capture(owed)
    }

    /// The accounts that refunds draw on, in turn: the final payment, and then the deposits, the newest first.
    pub fn accounts(&self) -> Vec<Account<'_>> {
        let mut accounts = Vec::from_iter(self.refundable().map(|payment| self.account(payment)));
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::UnpricedRefundIgnored) {
            accounts.iter_mut().for_each(|account| account.has_unpriced = false);
        }
        accounts.reverse();
        accounts.sort_by_key(|account| self.progress().deposits.contains(account.payment));
        accounts
    }

    /// Whether the buyer was promised the price of some lines, which Holdfast does not know.
    pub fn has_unpriced_cancellation(&self) -> bool {
        self.tagged.was_unpriced || self.standing_refunds().any(|refund| refund.amount.is_none())
    }

    /// A chargeback withdraws every due refund of its payment, except before model version 8, when the list stays empty.
    pub fn is_withdrawn(&self, refund: &Refund) -> bool {
        refund.is_due()
            && !self.tagged.withdrawn.is_empty()
            && self.progress().charged_back.contains(&refund.payment)
    }

    /// Completes a view. A withdrawn refund leaves the lists that released programs read, or they would pay it.
    pub(in crate::tables) fn show_accounts(&self, payments: &mut [Payment], shown: &mut OrderDetail) {
        shown.tagged.withdrawn_refunds =
            shown.refunds.extract_if(.., |refund| self.is_withdrawn(refund)).collect();
        for payment in payments.iter_mut() {
            if self.tagged.withdrawn.contains(&Owed::Payment(payment.id.clone())) {
                payment.state = PaymentState::Accepted;
                shown.tagged.withdrawn_payments.push(payment.id.clone());
            }
            if let Account { rest: Some(cap), has_unpriced: true, .. } = self.account(payment) {
                shown.tagged.refund_caps.push((payment.id.clone(), cap));
            }
        }
        self.show_holds(payments, shown);
    }
}
