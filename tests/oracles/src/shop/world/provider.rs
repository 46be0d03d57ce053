//! The payment provider, which knows what money has really arrived and gone back. Holdfast hears of that only through webhooks.
//!
//! Like a real one, it pays at most one refund per idempotency key. It refuses a refund that exceeds the rest of its payment, or whose
//! key is too long.

use super::act::{Debt, OrderAct, PaymentStatus, Tender};
use super::money::PRICE;
use super::{Checked, Shop, ensure};

/// Adyen's limit.
const MAX_KEY_CHARS: usize = 64;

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
    /// Whether Holdfast takes the payment to be only authorized.
    pub is_void: bool,
}

/// A refund or a void that the provider has accepted.
#[derive(Debug)]
pub struct Payout {
    pub debt: Debt,
    /// A refund that staff have made at the provider's dashboard has none.
    pub key: Option<String>,
    pub payment: u64,
    pub amount: u64,
    pub is_void: bool,
    pub has_failed: bool,
    pub is_recorded: bool,
    /// Whether the provider has priced it, and Holdfast has not been told the amount.
    pub is_amount_untold: bool,
}

/// An event that the provider delivers until Holdfast accepts it, and perhaps again.
#[derive(Debug)]
pub struct Webhook {
    pub act: OrderAct,
    pub is_acknowledged: bool,
}

/// The provider's records of one order.
#[derive(Debug, Default)]
pub struct Provider {
    /// Each payment in its true state.
    pub charges: Vec<Tender>,
    pub payouts: Vec<Payout>,
    pub webhooks: Vec<Webhook>,
}

impl Provider {
    fn status(&self, payment: u64) -> Option<PaymentStatus> {
        self.charges.iter().find(|it| it.payment == payment).map(|it| it.status)
    }

    /// The money that has arrived for a payment.
    pub fn arrived(&self, payment: u64) -> u64 {
        let is_captured = |it: &&Tender| it.payment == payment && it.status == PaymentStatus::Captured;
        self.charges.iter().find(is_captured).map_or(0, |it| it.amount)
    }

    pub(super) fn paid_out(&self, counts: &dyn Fn(&Payout) -> bool) -> u64 {
        self.payouts.iter().filter(|it| !it.has_failed && counts(it)).map(|it| it.amount).sum()
    }

    /// What a payment can still give back.
    pub fn rest(&self, payment: u64) -> u64 {
        self.arrived(payment).saturating_sub(self.paid_out(&|it| it.payment == payment))
    }

    pub(super) fn payout(&self, debt: &Debt, key: Option<&str>) -> Option<&Payout> {
        self.payouts.iter().find(|it| it.debt == *debt && it.key.as_deref() == key)
    }

    /// The webhooks that Holdfast has yet to accept.
    pub fn undelivered(&self) -> impl Iterator<Item = &OrderAct> {
        self.webhooks.iter().filter(|it| !it.is_acknowledged).map(|it| &it.act)
    }

    pub(super) fn is_acknowledged(&self, act: &OrderAct) -> bool {
        self.webhooks.iter().any(|it| it.is_acknowledged && it.act == *act)
    }

    fn has_staff_refund(&self) -> bool {
        self.payouts.iter().any(|it| it.key.is_none())
    }

    /// Whether Holdfast must still be told of a payout. After a refund by staff it needs every amount, to know what is left.
    pub fn awaits_record(&self, payout: &Payout) -> bool {
        !payout.is_recorded || (payout.is_amount_untold && self.has_staff_refund())
    }

    /// Whether Holdfast must know what is left of each payment.
    fn is_rest_known(&self) -> bool {
        let has_payout_in_flight = self.payouts.iter().any(|it| self.awaits_record(it));
        self.undelivered().next().is_none() && !(has_payout_in_flight && self.has_staff_refund())
    }

    fn announce(&mut self, act: OrderAct) {
        self.webhooks.push(Webhook { act, is_acknowledged: false });
    }

    fn store(&mut self, charge: Tender) {
        self.charges.retain(|it| it.payment != charge.payment);
        self.charges.push(charge);
    }

    /// Starts a payment, or takes it to its next state.
    pub fn advance(&mut self, charge: Tender) {
        self.store(charge);
        self.announce(OrderAct::Pay(charge));
    }

    pub fn refund_at_dashboard(&mut self, refund: u64, payment: u64, amount: u64) {
        self.payouts.push(Payout {
            debt: Debt::Refund(Debt::refund_id(refund)),
            key: None,
            payment,
            amount,
            is_void: false,
            has_failed: false,
            is_recorded: true,
            is_amount_untold: false,
        });
        self.announce(OrderAct::Refund { refund, amount, payment: Some(payment), is_paid: true });
    }

    /// The buyer's bank sends the money of a payout back.
    pub fn fail_payout(&mut self, position: usize) {
        let payout = &mut self.payouts[position];
        payout.has_failed = true;
        let act = OrderAct::FailRefund { debt: payout.debt.clone(), key: payout.key.clone() };
        self.announce(act);
    }

    /// Follows a request that Holdfast has accepted.
    pub(super) fn acknowledge(&mut self, act: &OrderAct) {
        match *act {
            // The buyer has paid at the checkout, which told Holdfast at once.
            OrderAct::Pay(tender) if self.status(tender.payment).is_none() => self.advance(tender),
            OrderAct::RecordRefund { ref debt, ref key, amount } => {
                for payout in self.payouts.iter_mut().filter(|it| it.debt == *debt && it.key == *key) {
                    payout.is_recorded = true;
                    payout.is_amount_untold &= amount.is_none();
                }
            }
            _ => {}
        }
        for webhook in &mut self.webhooks {
            webhook.is_acknowledged |= webhook.act == *act;
        }
    }

    /// The amount that the provider would pay, or `None` if it refuses. A cap is trusted, so that a wrong one shows.
    fn quote(&self, refund: &DueRefund) -> Option<u64> {
        let status = self.status(refund.payment);
        if refund.is_void {
            // A void that comes after the capture is accepted too, and has no effect.
            return (status != Some(PaymentStatus::Revoked)).then_some(0);
        }
        let left = self.rest(refund.payment);
        let untold = self.paid_out(&|it| it.payment == refund.payment && it.is_amount_untold);
        let rest = refund.cap.map_or(left, |cap| cap.saturating_sub(untold));
        let price = if refund.units == 0 { rest } else { rest.min(refund.units * PRICE) };
        let amount = refund.amount.unwrap_or(price);
        (status == Some(PaymentStatus::Captured) && amount <= left).then_some(amount)
    }
}

impl Shop {
    /// Sends a due refund to the provider. It may refuse only for a reason that Holdfast has yet to hear of.
    pub(in crate::shop) fn pay_out(&mut self, id: u64, refund: &DueRefund) -> Checked {
        let checked = self.try_payout(id, refund);
        checked.map_err(|why| format!("order {id}: {why}: {refund:?}: {:?}", self.orders[&id]))
    }

    fn try_payout(&mut self, id: u64, refund: &DueRefund) -> Checked {
        let DueRefund { ref debt, ref key, payment, is_void, .. } = *refund;
        let order = self.orders.get_mut(&id).expect("the order exists");
        let state = order.state();
        let provider = &mut order.provider;
        ensure(key.len() <= MAX_KEY_CHARS || self.is_at_version_10, "the provider refuses a refund's key")?;
        if let Some(&owner) = self.refund_keys.get(key) {
            return ensure(
                owner == id && provider.payout(debt, Some(key)).is_some(),
                "two refunds have one key",
            );
        }
        let Some(amount) = provider.quote(refund) else {
            self.situations.note("refund refused by the provider", true);
            return ensure(
                !provider.is_rest_known(),
                "a refund exceeds what is left of the money that arrived",
            );
        };
        let earlier = || provider.payouts.iter().filter(|it| it.debt == *debt && !it.is_void);
        // A refund that shrinks while it is in flight gets a new key.
        let is_paid = earlier().any(|it| !it.has_failed);
        ensure(!is_paid || provider.has_staff_refund(), "a refund is paid twice")?;
        self.situations.note("failed refund paid again", earlier().any(|it| it.has_failed));
        self.situations.note("due refund paid beside one by staff", !is_void && provider.has_staff_refund());
        let is_rest = refund.amount.is_none() && refund.units == 0 && refund.cap.is_some();
        self.situations.note_of(state, "rest of a payment sent", is_rest);
        let is_voided = is_void && provider.status(payment) == Some(PaymentStatus::Authorized);
        self.situations
            .note(if is_voided { "authorization voided" } else { "capture overtakes a void" }, is_void);
        if let Some(&charge) = provider.charges.iter().find(|it| is_voided && it.payment == payment) {
            let voided = Tender { status: PaymentStatus::Revoked, ..charge };
            // Some providers announce a void.
            if payment.is_multiple_of(2) { provider.advance(voided) } else { provider.store(voided) }
        }
        provider.payouts.push(Payout {
            debt: debt.clone(),
            key: Some(key.clone()),
            payment,
            amount,
            is_void,
            has_failed: false,
            is_recorded: false,
            is_amount_untold: refund.amount.is_none() && !is_void,
        });
        self.refund_keys.insert(key.clone(), id);
        Ok(())
    }

    /// Tells the order service which refunds are due, for a driver that does not read whole orders.
    pub fn list_refunds(&mut self, id: u64, due: Vec<DueRefund>) {
        self.order_mut(id).shown.due = due;
    }
}
