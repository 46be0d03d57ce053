//! What the reports of a payment must do to its order, in the order in which Holdfast hears them.

use super::act::{Debt, OrderAct, PaymentStatus, Tender};
use super::orders::{Order, Stage};
use super::units::Units;
use super::{Checked, Shop};

impl Order {
    /// Whether the order has expired and may get its goods back. The rest of a price cannot buy them once the deposit is gone.
    pub(super) fn may_reacquire(&self) -> bool {
        self.stage == Stage::Expired && !self.account.payments.iter().any(|it| it.is_deposit)
    }

    /// Whether `tender` must buy the goods if they are there. Nothing says that it covers units which were added since the checkout.
    pub(super) fn is_bought_by(&self, tender: Tender) -> bool {
        (self.stage == Stage::Placed || self.may_reacquire())
            && self.account.is_first_report(tender)
            && !(tender.is_deposit || self.has_grown || self.awaits_capture_of(tender))
    }

    /// The goods of an immediate order leave with its payment, so an authorization is not enough.
    fn awaits_capture_of(&self, tender: Tender) -> bool {
        self.is_immediate && tender.status == PaymentStatus::Authorized && !tender.is_deposit
    }

    /// Whether Holdfast knows that a whole payment cannot have gone back, because it was revoked or staff have refunded some of it.
    pub(super) fn is_moot(&self, debt: &Debt) -> bool {
        let Debt::Payment(id) = *debt else { return false };
        let is_staff_refund =
            |act: &OrderAct| matches!(*act, OrderAct::Refund { payment, .. } if payment == Some(id));
        self.account.find(id).is_some_and(|it| it.is_revoked)
            || self.provider.webhooks.iter().any(|it| it.is_acknowledged && is_staff_refund(&it.act))
    }

    /// Follows a payment or a commit, after which the goods may leave.
    pub(super) fn release_goods(&mut self) {
        if self.stage == Stage::Placed {
            self.stage = Stage::Open;
        }
        self.may_expire = false;
        self.is_withheld = false;
    }
}

impl Shop {
    pub(super) fn hear_of_payment(&mut self, id: u64, tender: Tender) -> Checked {
        let account = &self.orders[&id].account;
        match tender.status {
            _ if !account.is_news(tender) => {}
            PaymentStatus::Revoked => self.revoke(id, tender.payment),
            _ if account.is_first_report(tender) => return self.pay(id, tender),
            _ => {
                let is_less = tender.amount < account.payment(tender.payment).brought;
                self.situations.note("capture", true);
                self.situations.note("capture for less", is_less);
                self.situations.note("smaller capture settles a refund", is_less && account.owed() > 0);
                self.order_mut(id).account.capture(tender);
            }
        }
        Ok(())
    }

    fn pay(&mut self, id: u64, tender: Tender) -> Checked {
        let order = self.orders.get_mut(&id).expect("the order exists");
        let is_too_late = matches!(order.stage, Stage::Cancelled | Stage::Expired);
        let is_second = order.account.is_paid && !tender.is_deposit;
        let is_outdated = order.stage == Stage::Placed && order.has_grown && !tender.is_deposit;
        let is_waiting = order.awaits_capture_of(tender);
        let is_surplus = is_too_late || is_second || is_outdated || is_waiting;
        order.account.pay(tender, is_surplus, is_waiting);
        self.situations.note("payment after a cancellation", order.stage == Stage::Cancelled);
        self.situations.note("second payment", is_second);
        self.situations.note("outdated payment", is_outdated);
        self.situations.note("immediate order authorized", is_waiting);
        self.situations.note("deposit", tender.is_deposit && !is_surplus);
        if is_surplus {
            return Ok(());
        }
        if tender.is_deposit {
            order.may_expire &= order.is_extended || self.is_at_version_10;
            return Ok(());
        }
        let is_unpaid = order.stage == Stage::Placed;
        self.situations
            .note("authorization buys goods", is_unpaid && tender.status == PaymentStatus::Authorized);
        self.situations.note("payment after a revocation", order.is_withheld);
        self.situations.note("payment after a commit", !is_unpaid);
        self.situations.note("payment after the last handover", order.stage == Stage::Fulfilled);
        self.situations.note("cash after a handover", !order.collected.is_empty());
        order.release_goods();
        let units = order.open;
        if order.is_immediate && is_unpaid { self.hand_over(id, units) } else { Ok(()) }
    }

    /// No more goods may leave for money that has not come. An order of which nothing has left must be paid in time again.
    fn revoke(&mut self, id: u64, payment: u64) {
        let order = self.orders.get_mut(&id).expect("the order exists");
        self.situations.note("revocation arrives first", order.account.find(payment).is_none());
        if !order.account.revoke(payment) || order.has_ended() {
            return;
        }
        if order.stage == Stage::Placed {
            order.may_expire |= order.account.taken() == 0;
            return;
        }
        order.is_withheld = true;
        let is_untouched = order.collected.is_empty();
        self.situations
            .note(if is_untouched { "order unpaid again" } else { "remaining units withheld" }, true);
        if is_untouched {
            order.stage = Stage::Placed;
            order.picked = Units::NONE;
            order.may_expire = true;
            order.is_extended = false;
            order.account.has_waiver = false;
        }
    }

    pub(super) fn charge_back(&mut self, id: u64, payment: u64) {
        let order = self.orders.get_mut(&id).expect("the order exists");
        let is_in_flight = order.provider.payouts.iter().any(|it| it.payment == payment && !it.is_recorded);
        self.situations.note("chargeback", true);
        self.situations.note_of(
            order.state(),
            "refund withdrawn",
            order.shown.due.iter().any(|it| it.payment == payment),
        );
        self.situations.note_of(order.state(), "chargeback with a refund in flight", is_in_flight);
        order.account.is_feed_inexact = true;
        order.account.payment_mut(payment).is_charged_back = true;
    }
}
