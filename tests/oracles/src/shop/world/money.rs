//! What a buyer has paid and is owed. There is no rule here about which payment a refund draws on.

use super::act::{RefundTerms, Tender};
use super::expectation::Expectation;
use super::provider::Payout;

/// The price of any unit, in minor units.
pub const PRICE: u64 = 1000;

#[derive(Debug, Default)]
pub struct Payment {
    pub id: u64,
    pub brought: u64,
    pub is_charged_back: bool,
    /// Whether it bought nothing, because the order was paid already, had changed, had ended or had lost its goods.
    pub is_surplus: bool,
}

impl Payment {
    const fn is_kept(&self) -> bool {
        !self.is_surplus && !self.is_charged_back
    }
}

#[derive(Debug, Default)]
pub struct Account {
    pub price: u64,
    pub hides_amounts: bool,
    pub is_paid: bool,
    pub payments: Vec<Payment>,
    pub payouts: Vec<Payout>,
    /// The last number that a payment or a refund of the order was given.
    pub last_number: u64,
    /// The total of the refunds that were promised with an amount, and the paid units that were cancelled without one.
    pub stated: u64,
    pub unpriced_units: u64,
    pub is_owed_everything: bool,
    pub has_waiver: bool,
    /// Whether the refunds in the feed need not add up to what is owed, because some were withdrawn or depend on an unknown amount.
    pub is_feed_inexact: bool,
    /// Whether a person has released or dismissed a held refund.
    pub has_release: bool,
    pub has_dismissal: bool,
}

impl Account {
    pub fn payment(&self, id: u64) -> &Payment {
        self.payments.iter().find(|it| it.id == id).expect("the payment was made")
    }

    pub(super) fn brought(&self, counts: &dyn Fn(&Payment) -> bool) -> u64 {
        self.payments.iter().filter(|it| counts(it)).map(|it| it.brought).sum()
    }

    /// The total of the payments for the goods.
    pub fn taken(&self) -> u64 {
        self.brought(&|it| !it.is_surplus)
    }

    /// The part of that total which must go back, apart from the unpriced units.
    pub fn owed(&self) -> u64 {
        if self.is_owed_everything { self.taken() } else { self.stated }
    }

    pub(super) fn pay(&mut self, tender: Tender, is_surplus: bool) {
        self.payments.push(Payment {
            id: tender.payment,
            brought: tender.amount,
            is_charged_back: false,
            is_surplus,
        });
        self.is_paid |= !is_surplus && !tender.is_deposit;
        self.is_feed_inexact |= tender.hides_amount;
    }

    pub(super) const fn promise(&mut self, amount: u64) {
        self.stated += amount;
    }

    /// `is_total` means that the buyer is left with nothing.
    pub(super) fn cancel(&mut self, units: u64, terms: RefundTerms, is_total: bool) {
        match terms {
            RefundTerms::Priced(amount) => self.promise(amount),
            RefundTerms::Waived => self.has_waiver |= self.is_paid,
            RefundTerms::Unpriced | RefundTerms::ChargedBack { .. } => {
                self.is_feed_inexact |= self.unpriced_units > 0;
                self.is_owed_everything |= is_total && !self.has_waiver;
                if self.is_paid && (self.is_feed_inexact || self.owed() < self.taken()) {
                    self.unpriced_units += units;
                }
            }
        }
    }

    pub(super) fn expect_refund(&self, amount: u64, payment: Option<u64>) -> Expectation {
        let usable = self.brought(&|it| it.is_kept() && payment.is_none_or(|named| named == it.id));
        if !self.is_feed_inexact && self.owed() + amount > self.taken() {
            return Expectation::Refuse("a refund exceeds the payments");
        }
        Expectation::surely_if(self.unpriced_units == 0 && self.owed() + amount <= usable)
    }

    /// Judges the money once every due refund is paid, and returns the coverage case. `superseded` is the total of the refunds that
    /// name a charged-back payment. Less than is owed is accepted only after a refund without an amount, with a notice.
    pub(super) fn judge(&self, superseded: u64, has_notice: bool) -> Result<&'static str, String> {
        let kept = self.brought(&Payment::is_kept);
        let refunded = self.paid_out(&|it| self.payment(it.payment).is_kept());
        let reclaimed = self.taken() - kept;
        let promised = self.stated + self.unpriced_units * PRICE;
        let has_unpriced = self.unpriced_units > 0;
        let (least, most) = match (has_unpriced, self.is_owed_everything) {
            (false, false) => (promised.saturating_sub(superseded), promised.saturating_sub(superseded)),
            (false, true) => (kept, kept),
            (true, false) => (promised.saturating_sub(reclaimed), promised),
            // A provider that prices the lines does not know if the invoice was higher. The shop must request that refund.
            (true, true) => (promised.saturating_sub(reclaimed), kept),
        };
        let is_short = refunded < least.min(kept) && !self.has_dismissal;
        let keeps_surplus = self.payments.iter().any(|payment| {
            payment.is_surplus
                && !payment.is_charged_back
                && self.paid_out(&|it| it.payment == payment.id) < payment.brought
        });
        if refunded > most
            || (keeps_surplus && !self.has_dismissal)
            || (is_short && !(has_notice && has_unpriced))
        {
            return Err(format!(
                "it has wrong refunds: the buyer got {refunded}, and is owed {least} to {most}"
            ));
        }
        Ok(match is_short {
            true => "refunds short with a notice",
            false if least.min(kept) == most.min(kept) => "refunds exact",
            false => "refunds within bounds",
        })
    }
}
