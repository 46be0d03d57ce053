//! Held refunds: those that are not due until a person decides on them. A *hold* in this file is a [`RefundHold`], not a stock hold.

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use crate::tables::Order;
use crate::{
    Amount, HeldRefund, HoldCause, Line, OrderDetail, Owed, Payment, PaymentState, Refund, RefundId, codec,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum RefundHold {
    Held(HoldCause),
    /// It is due or paid, and is never held again.
    Released,
    /// It is not owed.
    Dismissed,
    /// Other refunds have taken its place: those of an amount that a person has stated, or of all that was paid.
    Replaced(Option<Amount>),
    /// Its payment has brought no money.
    Revoked,
}

/// The content hash of the refunds that take the place of `owed` when it is released with another amount.
pub fn release_hash(owed: &Owed, amount: Amount) -> u64 {
    xxh3_64(&codec::encode(&("release", owed, amount)))
}

impl Order {
    /// Each refund that was replaced, with the id of its replacement if it has one. See [`crate::TaggedOrder::replaced_refunds`].
    pub(super) fn replaced_refunds(&self) -> Vec<(RefundId, Option<RefundId>)> {
        let replaced = |(owed, hold): &(Owed, RefundHold)| {
            let (Owed::Refund(id), RefundHold::Replaced(amount)) = (owed, hold) else { return None };
            // A replacement is recognised by its content hash. Only a release with a stated amount has such a hash.
            let content = amount.map(|amount| release_hash(owed, amount));
            let replacement = self.refunds().iter().find(|refund| Some(refund.content) == content);
            Some((id.clone(), replacement.map(|refund| refund.id.clone())))
        };
        self.tagged.rare.holds.iter().filter_map(replaced).collect()
    }

    /// Whether `owed` is held, or what was decided about it. `None` for an ordinary refund.
    pub fn hold_of(&self, owed: &Owed) -> Option<RefundHold> {
        self.tagged.rare.holds.iter().find(|(known, _)| known == owed).map(|(_, hold)| *hold)
    }

    /// Like [`Self::hold_of`], without cloning the refund's id.
    pub fn refund_hold_of(&self, refund: &Refund) -> Option<RefundHold> {
        let is_refund = |owed: &Owed| matches!(owed, Owed::Refund(id) if *id == refund.id);
        self.tagged.rare.holds.iter().find(|(owed, _)| is_refund(owed)).map(|(_, hold)| *hold)
    }

    pub fn set_hold(&mut self, owed: &Owed, hold: Option<RefundHold>) {
        self.tagged.rare.holds.retain(|(known, _)| known != owed);
        self.tagged.rare.holds.extend(hold.map(|hold| (owed.clone(), hold)));
    }

    /// Whether `owed` must not be paid because it is held, dismissed, replaced or revoked.
    pub fn is_suspended(&self, owed: &Owed) -> bool {
        self.hold_of(owed).is_some_and(|hold| hold != RefundHold::Released)
    }

    /// The number of unpaid refunds that are suspended. Withdrawn ones are left out, so that `is_refund_due` does not discount them twice.
    pub(super) fn suspended_count(&self) -> usize {
        let counts = |(owed, hold): &&(Owed, RefundHold)| match (owed, hold) {
            // A deposit that is refunded in part is an accepted payment again.
            (_, RefundHold::Released) | (Owed::Payment(_), RefundHold::Replaced(_)) => false,
            _ => !self.tagged.withdrawn.contains(owed),
        };
        self.tagged.rare.holds.iter().filter(counts).count()
    }

    pub fn has_held_refund(&self) -> bool {
        let mut holds = self.tagged.rare.holds.iter();
        holds.any(|(owed, hold)| matches!(hold, RefundHold::Held(_)) && !self.tagged.withdrawn.contains(owed))
    }

    /// The refunds that count against their payments: ordinary ones, released ones, and those that are held because the goods have left.
    pub fn standing_refunds(&self) -> impl Iterator<Item = &Refund> {
        self.refunds().iter().filter(|refund| {
            matches!(
                self.refund_hold_of(refund),
                None | Some(RefundHold::Released | RefundHold::Held(HoldCause::GoodsLeft))
            )
        })
    }

    /// The lines by which `refund` must be priced. For cancelled substitutes, these are the goods that the buyer originally paid for.
    pub fn paid_for<'a>(&'a self, refund: &'a Refund) -> &'a [Line] {
        let originals = self.tagged.rare.paid_for.iter().find(|(id, _)| *id == refund.id);
        originals.map_or(&refund.lines, |(_, lines)| lines)
    }

    /// Moves suspended refunds to lists of their own in an order's view, because older clients pay all that the ordinary lists show as due.
    pub(super) fn add_held_refunds_to_view(&self, payments: &mut [Payment], shown: &mut OrderDetail) {
        let is_view_unchanged = self.tagged.rare.holds.is_empty() && self.tagged.rare.paid_for.is_empty();
        if is_view_unchanged {
            return;
        }
        for mut refund in std::mem::take(&mut shown.refunds) {
            refund.lines = self.paid_for(&refund).to_vec();
            match self.refund_hold_of(&refund) {
                None | Some(RefundHold::Released) => shown.refunds.push(refund),
                Some(RefundHold::Dismissed | RefundHold::Replaced(_) | RefundHold::Revoked) => {
                    shown.tagged.withdrawn_refunds.push(refund);
                }
                Some(RefundHold::Held(cause)) => {
                    let Refund { id, payment, lines, amount, .. } = refund;
                    let of = Owed::Refund(id);
                    shown.tagged.held_refunds.push(HeldRefund { of, payment, lines, amount, cause });
                }
            }
        }
        // A payment that is owed as a whole has no refund record, so it is shown as accepted while its refund is suspended.
        for known in payments.iter_mut().filter(|payment| payment.state == PaymentState::RefundDue) {
            let of = Owed::Payment(known.id.clone());
            if self.is_suspended(&of) {
                known.state = PaymentState::Accepted;
            }
            if let Some(RefundHold::Held(cause)) = self.hold_of(&of) {
                let payment = known.id.clone();
                let held = HeldRefund { of, payment, lines: Vec::new(), amount: known.amount, cause };
                shown.tagged.held_refunds.push(held);
            }
        }
    }
}
