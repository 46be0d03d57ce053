//! What a buyer has paid and is owed. There is no rule here about which payment a refund draws on.

use super::act::{PaymentStatus, RefundTerms, Tender};
use super::expectation::Expectation;
use super::provider::Provider;

/// The price of any unit, in minor units.
pub const PRICE: u64 = 1000;

/// A payment as far as Holdfast has been told.
#[derive(Debug, Default)]
pub struct Payment {
    pub id: u64,
    pub brought: u64,
    pub is_deposit: bool,
    pub is_captured: bool,
    pub is_revoked: bool,
    pub is_charged_back: bool,
    /// Whether it bought nothing, because the order was paid already, had changed, had ended or had lost its goods.
    pub is_surplus: bool,
    /// Whether it is an authorization whose capture may yet buy an immediate order.
    pub is_waiting: bool,
}

impl Payment {
    const fn is_taken(&self) -> bool {
        !self.is_surplus && !self.is_revoked
    }

    const fn is_kept(&self) -> bool {
        self.is_taken() && !self.is_charged_back
    }
}

#[derive(Debug, Default)]
pub struct Account {
    pub price: u64,
    pub hides_amounts: bool,
    pub is_paid: bool,
    pub payments: Vec<Payment>,
    /// The last number that a payment or a refund of the order was given.
    pub last_number: u64,
    /// The total of the refunds that were promised with an amount, and the paid units that were cancelled without one.
    pub stated: u64,
    pub unpriced_units: u64,
    /// The part of `stated` that staff have refunded at the provider's dashboard.
    pub refunded_by_staff: u64,
    /// The promises that may have lapsed with their payment's money. That depends on which payment they drew on.
    pub may_have_lapsed: u64,
    pub is_owed_everything: bool,
    pub has_waiver: bool,
    /// Whether the refunds in the feed need not add up to what is owed, because some were withdrawn or depend on an unknown amount.
    pub is_feed_inexact: bool,
    /// Whether a person has released or dismissed a held refund.
    pub has_release: bool,
    pub has_dismissal: bool,
}

impl Account {
    pub fn find(&self, id: u64) -> Option<&Payment> {
        self.payments.iter().find(|it| it.id == id)
    }

    pub fn payment(&self, id: u64) -> &Payment {
        self.find(id).expect("the payment was reported")
    }

    pub(super) fn payment_mut(&mut self, id: u64) -> &mut Payment {
        self.payments.iter_mut().find(|it| it.id == id).expect("the payment was reported")
    }

    /// Whether `tender` is the report that decides what its payment buys.
    pub(super) fn is_first_report(&self, tender: Tender) -> bool {
        let known = self.find(tender.payment);
        match tender.status {
            PaymentStatus::Authorized => known.is_none(),
            PaymentStatus::Captured => known.is_none_or(|it| it.is_waiting),
            PaymentStatus::Pending | PaymentStatus::Declined | PaymentStatus::Revoked => false,
        }
    }

    /// Whether `tender` says something about the money that no earlier report has said or superseded.
    pub(super) fn is_news(&self, tender: Tender) -> bool {
        let known = self.find(tender.payment);
        match tender.status {
            PaymentStatus::Captured => known.is_none_or(|it| !it.is_captured && !it.is_revoked),
            PaymentStatus::Revoked => known.is_none_or(|it| !it.is_revoked),
            _ => self.is_first_report(tender),
        }
    }

    fn has_one_payment(&self) -> bool {
        self.payments.iter().filter(|it| !it.is_surplus).count() == 1
    }

    const fn promised(&self) -> u64 {
        self.stated + self.unpriced_units * PRICE
    }

    pub(super) fn brought(&self, counts: &dyn Fn(&Payment) -> bool) -> u64 {
        self.payments.iter().filter(|it| counts(it)).map(|it| it.brought).sum()
    }

    /// The total of the payments for the goods.
    pub fn taken(&self) -> u64 {
        self.brought(&Payment::is_taken)
    }

    /// The part of that total which must go back, apart from the unpriced units.
    pub fn owed(&self) -> u64 {
        if self.is_owed_everything { self.taken() } else { self.stated }
    }

    pub(super) fn pay(&mut self, tender: Tender, is_surplus: bool, is_waiting: bool) {
        let is_captured = tender.status == PaymentStatus::Captured;
        self.payments.retain(|it| it.id != tender.payment);
        self.payments.push(Payment {
            id: tender.payment,
            brought: tender.amount,
            is_deposit: tender.is_deposit,
            is_captured,
            is_surplus,
            is_waiting,
            ..Payment::default()
        });
        self.is_paid |= !is_surplus && !tender.is_deposit;
        self.is_feed_inexact |= tender.hides_amount || !is_captured;
    }

    /// What was authorized and not captured has stayed with the buyer, and so pays the refunds that were promised until then.
    pub(super) fn capture(&mut self, tender: Tender) {
        let payment = self.payment_mut(tender.payment);
        let difference = std::mem::replace(&mut payment.brought, tender.amount) - tender.amount;
        payment.is_captured = true;
        if payment.is_surplus || difference == 0 {
            return;
        }
        let settled = difference.min(self.stated - self.refunded_by_staff);
        if self.has_one_payment() {
            self.stated -= settled;
        } else {
            self.may_have_lapsed += settled;
        }
        if difference > settled || !self.has_one_payment() {
            self.may_have_lapsed += self.unpriced_units * PRICE;
        }
    }

    /// Returns whether the order has lost money that it had taken. No refund is owed from that.
    pub(super) fn revoke(&mut self, id: u64) -> bool {
        self.is_feed_inexact = true;
        if self.find(id).is_none() {
            self.payments.push(Payment { id, is_surplus: true, ..Payment::default() });
        }
        let payment = self.payment_mut(id);
        payment.is_revoked = true;
        payment.is_waiting = false;
        if payment.is_surplus {
            return false;
        }
        if self.has_one_payment() {
            self.stated = 0;
            self.refunded_by_staff = 0;
            self.unpriced_units = 0;
        }
        self.may_have_lapsed = self.promised();
        self.is_paid = false;
        true
    }

    /// The buyer gets a refund by staff on top of the promised ones, as far as its payment goes.
    pub(super) fn add_staff_refund(&mut self, payment: u64, amount: u64) {
        self.is_feed_inexact = true;
        if self.payment(payment).is_surplus {
            return;
        }
        self.stated += amount;
        self.refunded_by_staff += amount;
        let excess = self.stated.saturating_sub(self.taken());
        self.may_have_lapsed += if self.has_one_payment() { amount.min(excess) } else { amount };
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
    pub(super) fn judge(
        &self,
        provider: &Provider,
        superseded: u64,
        has_notice: bool,
    ) -> Result<&'static str, String> {
        let arrived = |counts: &dyn Fn(&Payment) -> bool| -> u64 {
            self.payments.iter().filter(|it| counts(it)).map(|it| provider.arrived(it.id)).sum()
        };
        let kept = arrived(&Payment::is_kept);
        let refunded = provider.paid_out(&|it| self.payment(it.payment).is_kept());
        let reclaimed = arrived(&Payment::is_taken) - kept;
        let promised = self.promised();
        let surely_promised = promised.saturating_sub(self.may_have_lapsed);
        let has_unpriced = self.unpriced_units > 0;
        let (least, most) = match (has_unpriced, self.is_owed_everything) {
            (false, false) => {
                (surely_promised.saturating_sub(superseded), promised.saturating_sub(superseded))
            }
            (false, true) => (kept, kept),
            (true, false) => (surely_promised.saturating_sub(reclaimed), promised),
            // A provider that prices the lines does not know if the invoice was higher. The shop must request that refund.
            (true, true) => (surely_promised.saturating_sub(reclaimed), kept),
        };
        let is_short = refunded < least.min(kept) && !self.has_dismissal;
        let is_surplus_kept = |it: &Payment| it.is_surplus && !it.is_charged_back && provider.rest(it.id) > 0;
        if self.payments.iter().any(is_surplus_kept) && !self.has_dismissal {
            return Err("money is kept that has bought no goods".to_owned());
        }
        if refunded > most || (is_short && !(has_notice && has_unpriced)) {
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
