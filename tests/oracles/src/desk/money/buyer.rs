//! A buyer who pays for one order with several tenders, and knows what the shop has promised to give back.

use fastrand::Rng;

use super::provider::{Payment, Provider};

/// The price of a unit, in minor units.
pub const PRICE: u64 = 1000;
pub const UNITS: u64 = 3;
/// A refund so small that any tender covers all that one order can have.
const GESTURE: u64 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    Deposit,
    Pay,
    Commit,
    Extend,
    Pick,
    HandOver,
    Return,
    Edit,
    CancelPriced,
    CancelUnpriced,
    CancelWaived,
    CancelChargedBack,
    Refund,
    Chargeback,
    RecordRefund,
}

impl Operation {
    pub const ALL: [Self; 15] = [
        Self::Deposit,
        Self::Pay,
        Self::Commit,
        Self::Extend,
        Self::Pick,
        Self::HandOver,
        Self::Return,
        Self::Edit,
        Self::CancelPriced,
        Self::CancelUnpriced,
        Self::CancelWaived,
        Self::CancelChargedBack,
        Self::Refund,
        Self::Chargeback,
        Self::RecordRefund,
    ];
}

/// An operation with its arguments. It ignores those that do not concern it.
#[derive(Debug, Clone, Copy)]
pub struct Act {
    pub operation: Operation,
    /// `None` means all open units.
    pub qty: Option<u64>,
    pub amount: u64,
    pub payment: Option<usize>,
}

#[derive(Debug)]
pub enum Ending {
    Exact,
    /// A refund without an amount has met a chargeback or an invoice that was too high, so no single total is right.
    WithinBounds,
    ShortWithNotice,
}

#[derive(Debug, Default)]
pub struct Buyer {
    pub provider: Provider,
    pub open: u64,
    pub is_immediate: bool,
    /// Whether the shop may report payments without amounts. Holdfast cannot check a refund then, so the shop must.
    pub hides_amounts: bool,
    pub is_paid: bool,
    /// The gift cards that are yet to be reported, and the rest of the price.
    gift_cards: Vec<u64>,
    invoice: u64,
    has_goods: bool,
    /// The stated amounts, and the price of the paid units that were cancelled without one.
    promised: u64,
    has_unpriced: bool,
    has_waived: bool,
    /// Whether the invoice includes units that were cancelled before it was paid.
    is_overcharged: bool,
    is_owed_everything: bool,
}

impl Buyer {
    pub fn new(rng: &mut Rng) -> Self {
        let gift_cards =
            [&[][..], &[500], &[2900], &[1500], &[100, 1900], &[1200, 1100]][rng.usize(0..6)].to_vec();
        let invoice = UNITS * PRICE - gift_cards.iter().sum::<u64>();
        let (is_immediate, hides_amounts) = (rng.u8(0..8) == 0, rng.u8(0..6) == 0);
        Self { open: UNITS, gift_cards, invoice, is_immediate, hides_amounts, ..Self::default() }
    }

    /// Draws the arguments of an operation, unless it makes no sense now.
    pub fn draw(&self, operation: Operation, rng: &mut Rng) -> Option<Act> {
        let (qty, count) = ((rng.u8(0..3) > 0).then_some(1), self.provider.payments.len());
        let (any, amount) = (rng.choice(0..count), [100, 400, PRICE, 2500][rng.usize(0..4)]);
        let (amount, payment) = match operation {
            Operation::Deposit => (*self.gift_cards.last()?, Some(count)),
            Operation::Pay => (self.invoice, Some(count)),
            Operation::Chargeback | Operation::CancelChargedBack => (0, Some(any?)),
            Operation::Refund if self.hides_amounts => {
                (!self.has_unpriced && !self.is_owed_everything).then_some((GESTURE, Some(any?)))?
            }
            Operation::Edit | Operation::CancelPriced if self.hides_amounts => return None,
            Operation::Refund => (amount, any.filter(|_| rng.bool())),
            Operation::Edit => (amount, None),
            Operation::CancelPriced => (qty.unwrap_or(self.open).max(1) * PRICE, None),
            _ => (0, None),
        };
        Some(Act { operation, qty, amount, payment })
    }

    pub fn must_be_accepted(&self, act: Act) -> bool {
        match act.operation {
            Operation::Deposit | Operation::Pay | Operation::Chargeback | Operation::RecordRefund => true,
            Operation::CancelUnpriced => act.qty.is_none() && self.open > 0,
            Operation::Refund if !self.has_unpriced && !self.is_owed_everything => {
                let payments = self.provider.payments.iter().enumerate();
                let usable = payments.filter(|(id, it)| {
                    act.payment.is_none_or(|named| named == *id) && !it.is_surplus && !it.is_charged_back
                });
                self.promised + act.amount <= usable.map(|(_, it)| it.brought).sum()
            }
            _ => false,
        }
    }

    /// Follows an act that Holdfast has applied.
    pub fn follow(&mut self, act: Act) {
        let (Act { operation, amount, .. }, qty) = (act, act.qty.unwrap_or(self.open));
        if let (Operation::Chargeback | Operation::CancelChargedBack, Some(id)) = (operation, act.payment) {
            self.provider.payments[id].is_charged_back = true;
        }
        match operation {
            Operation::Deposit | Operation::Pay => self.pay(amount, operation == Operation::Deposit),
            Operation::HandOver => (self.open, self.has_goods) = (self.open - qty, true),
            Operation::Edit | Operation::Refund => self.promised += amount,
            Operation::CancelPriced => (self.open, self.promised) = (self.open - qty, self.promised + amount),
            Operation::CancelWaived => {
                self.open -= qty;
                self.has_waived |= self.is_paid;
                self.is_overcharged |= !self.is_paid;
            }
            Operation::CancelUnpriced | Operation::CancelChargedBack => self.cancel_unpriced(qty),
            Operation::Commit
            | Operation::Extend
            | Operation::Pick
            | Operation::Return
            | Operation::Chargeback
            | Operation::RecordRefund => {}
        }
    }

    fn pay(&mut self, brought: u64, is_deposit: bool) {
        let is_surplus = (self.open == 0 && !self.has_goods) || (self.is_paid && !is_deposit);
        self.provider.payments.push(Payment { brought, is_surplus, ..Payment::default() });
        if is_deposit {
            self.gift_cards.pop();
        } else if !is_surplus {
            self.is_paid = true;
            if self.is_immediate {
                (self.open, self.has_goods) = (0, true);
            }
        }
    }

    /// Also follows an expiry.
    pub fn cancel_unpriced(&mut self, qty: u64) {
        self.open -= qty;
        self.is_owed_everything |= self.open == 0 && !self.has_goods && !self.has_waived;
        if self.is_paid {
            (self.promised, self.has_unpriced) = (self.promised + qty * PRICE, true);
        } else {
            self.is_overcharged = true;
        }
    }

    /// Judges the money once every due refund is paid. `superseded` is the total of the refunds that name a charged-back payment.
    pub fn judge(&self, superseded: u64, has_notice: bool) -> Result<Ending, String> {
        let provider = &self.provider;
        let is_kept = |it: &Payment| !it.is_surplus && !it.is_charged_back;
        let kept = provider.total(|it| is_kept(it).then_some(it.brought));
        let refunded = provider.total(|it| is_kept(it).then_some(it.refunded));
        let reclaimed = provider.total(|it| (!it.is_surplus && it.is_charged_back).then_some(it.brought));
        let (least, most) = match (self.has_unpriced, self.is_owed_everything) {
            (false, false) => (self.promised - superseded, self.promised - superseded),
            (true, false) => (self.promised.saturating_sub(reclaimed), self.promised),
            // A provider that prices the lines does not know that the invoice was too high. The shop must request that refund.
            (true, true) if self.is_overcharged => (self.promised.saturating_sub(reclaimed), kept),
            (_, true) => (kept, kept),
        };
        let is_short = refunded < least.min(kept);
        let keeps_surplus = provider
            .payments
            .iter()
            .any(|it| it.is_surplus && !it.is_charged_back && it.refunded < it.brought);
        if refunded > most || keeps_surplus || (is_short && !(has_notice && self.has_unpriced)) {
            return Err(format!("the buyer got {refunded}, and is owed {least} to {most}: {self:?}"));
        }
        Ok(match is_short {
            true => Ending::ShortWithNotice,
            false if least.min(kept) == most.min(kept) => Ending::Exact,
            false => Ending::WithinBounds,
        })
    }
}
