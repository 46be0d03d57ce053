//! Holds the refunds that a person must decide: those for goods which have left, and those that need an amount.
//!
//! Released clients know no held state, so the feed shows a hold as a withdrawal, and a release as a new due refund.
//!
//! A *hold* here is a [`RefundHold`], not a stock hold. A refund is *suspended* while it is held, dismissed, replaced or revoked.

use super::sharing::may_be_nonzero;
use crate::commands::prelude::*;
use crate::tables::orders::held::RefundHold;
use crate::types::orders::held::{REFUND_AWAITS_CAPTURE, REFUND_HELD};
use crate::{HoldCause, Refund};

const GOODS_LEFT: RefundHold = RefundHold::Held(HoldCause::GoodsLeft);
pub const AMOUNT_NEEDED: RefundHold = RefundHold::Held(HoldCause::AmountNeeded);
const PAID_NOTICE: &str = "held_refund_paid";

/// Refuses to release or dismiss a refund unless it is held or dismissed, and not withdrawn. A dismissal may be reconsidered.
pub fn check_undecided(order: &Order, owed: &Owed) -> Result<(), Refusal> {
    let is_undecided = matches!(order.hold_of(owed), Some(RefundHold::Held(_) | RefundHold::Dismissed));
    match owed {
        _ if is_undecided && !order.tagged.withdrawn.contains(owed) => Ok(()),
        Owed::Refund(id) if order.refund(id).is_none() => Err(Refusal::UnknownRefund { refund: id.clone() }),
        Owed::Payment(id) if order.payment(id).is_none() => {
            Err(Refusal::UnknownPayment { order: order.id, payment: id.clone() })
        }
        _ => Err(order.conflict()),
    }
}

impl Inventory {
    /// Returns the refunds, paid or not, for goods that were handed over without being booked on the order, as when a hand-over is reported
    /// after the cancellation. A handed-over item that the order never had may be a substitute for any line.
    fn refunds_for_left_goods(&self, ix: OrderSlot) -> Vec<Owed> {
        let order = self.orders.get(ix);
        let rows = self.uncovered_hand_overs(self.rules().held_refunds.then_some(order.id), None);
        let left: BTreeSet<&ItemId> = set_of(rows.map(|(row, _)| self.final_item_of(row)));
        #[cfg(feature = "planted-bugs")]
        let left =
            if crate::planted::is(crate::planted::Bug::RefundNotHeld) { BTreeSet::new() } else { left };
        if left.is_empty() {
            return Vec::new();
        }
        // A known substitute stands for the item that was paid for.
        let substitutes = order.tagged.rare.late_substitutes.iter();
        let substitutes = substitutes.filter(|(packed, _)| left.contains(self.final_id(packed)));
        let left = set_of(substitutes.map(|(_, paid)| self.final_id(paid)).chain(left.iter().copied()));
        let has_substitute = !left.is_subset(&self.items_of_order(ix));
        let has_left = |lines: &[Line]| {
            lines.iter().any(|line| has_substitute || left.contains(self.final_id(&line.item)))
        };
        // Select by content hash. The refunds of one request share it, and the refund of a payment's rest has the hash of the payment id.
        let is_for_left_goods =
            |refund: &&Refund| has_left(&refund.lines) || has_left(order.paid_for(refund));
        let cancellations = order.refunds().iter().filter(is_for_left_goods);
        let edits =
            order.progress().edits.iter().filter(|edit| has_left(&edit.removed)).map(|edit| edit.content);
        let ended_payments = order.payments.iter().filter(|_| order.is_cancelled_or_expired());
        let rests = ended_payments.map(|known| content_hash(&known.payment.id));
        let requests = set_of(cancellations.map(|refund| refund.content).chain(edits).chain(rests));
        let refunds = order.refunds().iter().filter(|refund| requests.contains(&refund.content));
        let refunds = refunds.filter(|refund| may_be_nonzero(refund.amount));
        // A second payment of a paid order is owed whatever has happened to the goods.
        let payments = order.payments.iter().map(|known| &known.payment).filter(|payment| {
            matches!(payment.state, PaymentState::RefundDue | PaymentState::Refunded)
                && (!order.is_paid() || order.progress().deposits.contains(&payment.id))
                && may_be_nonzero(payment.amount)
        });
        let refunds = refunds.map(|refund| Owed::Refund(refund.id.clone()));
        refunds.chain(payments.map(|payment| Owed::Payment(payment.id.clone()))).collect()
    }

    /// Holds the due refunds whose goods have been handed over, and makes held ones due again if that hand-over has been voided.
    pub(crate) fn review_held_refunds(&mut self, step: &mut Step, ix: OrderSlot) {
        let concerned = self.refunds_for_left_goods(ix);
        let order = self.orders.get(ix);
        let due = concerned.iter().filter(|owed| order.is_unpaid(owed) && order.hold_of(owed).is_none());
        let to_hold = Vec::from_iter(due);
        let holds = order.tagged.rare.holds.iter();
        let to_free = holds.filter(|(owed, hold)| *hold == GOODS_LEFT && !concerned.contains(owed));
        let to_free = Vec::from_iter(to_free.map(|(owed, _)| owed.clone()));
        let withdrawn = order.tagged.withdrawn.clone();
        // A refund that a chargeback has withdrawn changes its hold without an event, because it stays withdrawn either way.
        for owed in to_hold {
            self.set_hold(ix, owed, Some(GOODS_LEFT));
            if !withdrawn.contains(owed) {
                self.announce_held(step, ix, owed);
            }
        }
        for owed in &to_free {
            self.set_hold(ix, owed, None);
            if !withdrawn.contains(owed) {
                self.announce_due(step, Attribution::default(), ix, owed);
            }
        }
    }

    /// Raises a notice if a hand-over concerns a refund that is already paid, and closes it once no refund is concerned.
    pub(crate) fn review_paid_refunds(&self, step: &mut Step, ix: OrderSlot) {
        let order = self.orders.get(ix);
        let concerned = self.refunds_for_left_goods(ix);
        if concerned.iter().any(|owed| !order.is_unpaid(owed) && order.hold_of(owed).is_none()) {
            self.notify_of_paid_hold(step, ix);
        } else if concerned.is_empty() {
            self.close_order_notice(step, ix, PAID_NOTICE);
        }
    }

    /// Holds refund `id` until a person states its amount. It emits no event, so it may be called before the refund is recorded.
    pub(crate) fn hold_for_amount(&mut self, ix: OrderSlot, id: &RefundId) {
        self.set_hold(ix, &Owed::Refund(id.clone()), Some(AMOUNT_NEEDED));
    }

    /// Marks the refunds before index `first` that are held for an amount as replaced, because a refund of all payments covers them.
    pub(super) fn replace_unpriced_holds(&mut self, ix: OrderSlot, first: usize) {
        let order = self.orders.get(ix);
        let earlier = order.refunds()[..first].iter();
        let waiting = earlier.filter(|refund| order.refund_hold_of(refund) == Some(AMOUNT_NEEDED));
        for owed in Vec::from_iter(waiting.map(|refund| Owed::Refund(refund.id.clone()))) {
            self.set_hold(ix, &owed, Some(RefundHold::Replaced(None)));
        }
    }

    /// Holds a new refund if its goods have left. If it is not payable, for any reason, announces it as held and returns `true`.
    pub(super) fn hold_new_refund(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        refund: &Refund,
    ) -> bool {
        let owed = Owed::Refund(refund.id.clone());
        if !self.orders.get(ix).is_suspended(&owed) && self.refunds_for_left_goods(ix).contains(&owed) {
            self.set_hold(ix, &owed, Some(GOODS_LEFT));
        }
        if self.orders.get(ix).is_payable(&owed) {
            return false;
        }
        // The feed must still learn of the cancelled lines. This event names no payment, so nobody pays it.
        if !refund.lines.is_empty() {
            let detail =
                OrderEventDetail { part: OrderPart::Refund(refund.id.clone()), lines: refund.lines.clone() };
            self.emit_part_event(step, by, ix, OrderEventKind::LinesCancelled, detail, None);
        }
        self.announce_held(step, ix, &owed);
        true
    }

    /// Holds a refund that is about to become due, if its goods have left and no person has decided on it. Returns whether it did.
    pub(super) fn hold_if_goods_left(&mut self, step: &mut Step, ix: OrderSlot, owed: &Owed) -> bool {
        let must_wait =
            self.orders.get(ix).hold_of(owed).is_none() && self.refunds_for_left_goods(ix).contains(owed);
        if must_wait {
            self.set_hold(ix, owed, Some(GOODS_LEFT));
            self.announce_held(step, ix, owed);
        }
        must_wait
    }

    /// Holds a recorded refund until a person states its amount, and announces that. Does nothing if it is already suspended.
    pub(crate) fn hold_until_priced(&mut self, step: &mut Step, ix: OrderSlot, id: &RefundId) {
        let owed = Owed::Refund(id.clone());
        if !self.orders.get(ix).is_suspended(&owed) {
            self.hold_for_amount(ix, id);
            self.announce_held(step, ix, &owed);
        }
    }

    /// Releases a refund that was `paid` although it was held, dismissed or revoked, and raises a notice unless it only lacked an amount.
    /// The notice asks for the money back if nothing was owed, and otherwise says that the buyer has both the goods and the money.
    pub(super) fn reconcile_held_payout(&mut self, step: &mut Step, ix: OrderSlot, paid: &Owed) {
        let order = self.orders.get(ix);
        if order.is_suspended(paid) {
            // Before `refunds_follow_provider`, a dismissed refund always counts as one for goods that have left.
            let have_left =
                || !self.rules().refunds_follow_provider || self.refunds_for_left_goods(ix).contains(paid);
            match order.hold_of(paid) {
                Some(AMOUNT_NEEDED) => {}
                Some(RefundHold::Revoked) => self.notify_of_needless_refund(step, ix),
                Some(RefundHold::Dismissed) if !have_left() => self.notify_of_needless_refund(step, ix),
                _ => self.notify_of_paid_hold(step, ix),
            }
            self.set_hold(ix, paid, Some(RefundHold::Released));
        }
    }

    fn notify_of_paid_hold(&self, step: &mut Step, ix: OrderSlot) {
        let text =
            "was refunded although its goods have left. Ask the buyer to pay for them or to return them";
        self.notify(step, ix, PAID_NOTICE, text);
    }

    pub(crate) fn notify_of_needless_refund(&self, step: &mut Step, ix: OrderSlot) {
        let text = "has a refund that was paid although it was withdrawn, or although its payment was revoked. Ask the buyer for it back";
        self.notify(step, ix, "withdrawn_refund_paid", text);
    }

    /// Sets or clears the hold on a refund, and restarts the retention window if the order has ended. It emits no event.
    pub(super) fn set_hold(&mut self, ix: OrderSlot, owed: &Owed, hold: Option<RefundHold>) {
        self.change_and_renew_order(ix, |order| order.set_hold(owed, hold));
    }

    /// Emits `RefundWithdrawn` for a refund that must not be paid yet. The reason says whether it is held or awaits its capture.
    fn announce_held(&mut self, step: &mut Step, ix: OrderSlot, owed: &Owed) {
        let order = self.orders.get(ix);
        debug_assert!(order.is_unpaid(owed) && !order.is_payable(owed), "a held refund is unpaid");
        let reason =
            Reason::new(if order.is_suspended(owed) { REFUND_HELD } else { REFUND_AWAITS_CAPTURE }).ok();
        let by = Attribution { reason: reason.as_ref(), ..Attribution::default() };
        self.announce_owed(step, by, ix, owed, OrderEventKind::RefundWithdrawn);
    }

    /// Emits the event that tells feed consumers to pay a refund. If its payment is not captured yet, only raises the order's version.
    pub(crate) fn announce_due(&mut self, step: &mut Step, by: Attribution<'_>, ix: OrderSlot, owed: &Owed) {
        debug_assert!(
            !self.orders.get(ix).is_suspended(owed) && self.orders.get(ix).is_unpaid(owed),
            "a refund that becomes due is neither held nor paid"
        );
        if self.orders.get(ix).awaits_capture(owed) {
            return self.raise_version(ix);
        }
        let kind = match owed {
            Owed::Payment(_) => OrderEventKind::RefundDue,
            Owed::Refund(_) => OrderEventKind::LinesCancelled,
        };
        self.announce_owed(step, by, ix, owed, kind);
    }

    /// Emits `RefundWithdrawn` if the feed shows `owed` as due.
    pub(crate) fn withdraw_if_payable(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        owed: &Owed,
    ) {
        if self.orders.get(ix).is_payable(owed) {
            self.announce_owed(step, by, ix, owed, OrderEventKind::RefundWithdrawn);
        }
    }

    /// Emits an order event of `kind` about `owed`, with the details of that whole payment or that refund.
    pub(super) fn announce_owed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        owed: &Owed,
        kind: OrderEventKind,
    ) {
        match owed {
            Owed::Payment(id) => {
                let payment = self.orders.get(ix).payment(id).map(|known| known.payment.clone());
                self.emit_order_event(step, by, ix, kind, payment.as_ref());
            }
            Owed::Refund(id) => {
                if let Some(refund) = self.orders.get(ix).refund(id).cloned() {
                    self.emit_refund_event(step, by, ix, kind, refund);
                }
            }
        }
    }
}
