//! An order's money, as one *account* for each payment: what it brought, less its refunds. Accounts are derived, and never stored. An
//! [`Owed`] names money to be paid back, which is either a whole payment or a refund of a part of one. An *unpriced* refund has no amount.
//! A refund is *withdrawn* if its payment was charged back, and *suspended* as [`Order::is_suspended`] says.

use crate::tables::Order;
use crate::{Amount, OrderDetail, Owed, Payment, PaymentId, PaymentState, Refund};

/// How much of a payment can still be refunded.
pub struct Account<'a> {
    pub payment: &'a PaymentId,
    /// The payment's amount, less its refunds that state an amount. `None` if the payment's amount is unknown.
    pub rest: Option<Amount>,
    /// Whether it has a refund without an amount, which may take any part of the rest.
    pub has_unpriced: bool,
}

impl Account<'_> {
    pub fn is_empty(&self) -> bool {
        self.rest.is_some_and(|rest| rest.minor_units() == 0)
    }
}

/// The total of the refunds that state an amount, in minor units.
fn stated_total<'a>(refunds: impl Iterator<Item = &'a Refund>) -> u64 {
    refunds.filter_map(|refund| refund.amount).map(Amount::minor_units).fold(0, u64::saturating_add)
}

impl Order {
    /// Computes how much of `payment` can still be refunded. Refunds count against it whether or not they have been paid yet.
    pub fn account<'a>(&self, payment: &'a Payment) -> Account<'a> {
        let refunds = || self.standing_refunds().filter(|refund| refund.payment == payment.id);
        Account {
            payment: &payment.id,
            rest: payment.amount.map(|paid| paid.less(stated_total(refunds()))),
            has_unpriced: refunds().any(|refund| refund.amount.is_none()),
        }
    }

    /// What a payment brought, less the refunds that have been paid from it.
    pub fn unrefunded(&self, payment: &Payment) -> Option<Amount> {
        let paid = self.refunds().iter().filter(|refund| refund.payment == payment.id && !refund.is_due());
        payment.amount.map(|amount| amount.less(stated_total(paid)))
    }

    /// The refunds that draw on a payment and have not been paid, oldest first.
    pub fn unpaid_refunds(&self, payment: &PaymentId) -> Vec<Owed> {
        let unpaid = self.refunds().iter().filter(|refund| refund.payment == *payment && refund.is_due());
        unpaid.map(|refund| Owed::Refund(refund.id.clone())).collect()
    }

    /// The payment behind `owed`: the payment itself, or the one that the refund draws on.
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

    /// Whether `owed` is a partial refund of a payment that is only authorized, and so must wait for the capture. A refund of a whole
    /// payment does not wait, because the authorization can be voided instead.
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

    /// The accounts in the order in which refunds draw on them: the final payment, and then the deposits, newest first.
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

    /// Whether paid lines were cancelled without a refund amount. Holdfast knows no prices, so the total that is owed is then unknown.
    pub fn has_unpriced_cancellation(&self) -> bool {
        self.tagged.was_unpriced || self.standing_refunds().any(|refund| refund.amount.is_none())
    }

    /// Whether a chargeback of its payment has cancelled this unpaid refund. Before model version 8, `withdrawn` is always empty.
    pub fn is_withdrawn(&self, refund: &Refund) -> bool {
        refund.is_due()
            && !self.tagged.withdrawn.is_empty()
            && self.progress().charged_back.contains(&refund.payment)
    }

    /// Adds withdrawn refunds and refund caps to an order's view. Withdrawn refunds move to lists of their own, because older clients pay
    /// everything that the ordinary lists show as due.
    pub(in crate::tables) fn add_accounts_to_view(&self, payments: &mut [Payment], shown: &mut OrderDetail) {
        shown.tagged.withdrawn_refunds =
            shown.refunds.extract_if(.., |refund| self.is_withdrawn(refund)).collect();
        for payment in payments.iter_mut() {
            if self.tagged.withdrawn.contains(&Owed::Payment(payment.id.clone())) {
                payment.state = PaymentState::Accepted;
                shown.tagged.withdrawn_payments.push(payment.id.clone());
            }
            // A refund without an amount may take at most the rest of its payment, which is its *cap*.
            if let Account { rest: Some(cap), has_unpriced: true, .. } = self.account(payment) {
                shown.tagged.refund_caps.push((payment.id.clone(), cap));
            }
        }
        self.add_held_refunds_to_view(payments, shown);
    }
}
