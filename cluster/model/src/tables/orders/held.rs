//! Which of an order's refunds wait for a person, and what that person has decided.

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
    /// See [`crate::TaggedOrder::replaced_refunds`].
    pub(super) fn replaced_refunds(&self) -> Vec<(RefundId, Option<RefundId>)> {
        let replaced = |(owed, hold): &(Owed, RefundHold)| {
            let (Owed::Refund(id), RefundHold::Replaced(amount)) = (owed, hold) else { return None };
            let content = amount.map(|amount| release_hash(owed, amount));
            let replacement = self.refunds().iter().find(|refund| Some(refund.content) == content);
            Some((id.clone(), replacement.map(|refund| refund.id.clone())))
        };
        self.tagged.rare.holds.iter().filter_map(replaced).collect()
    }

    pub fn hold_of(&self, owed: &Owed) -> Option<RefundHold> {
        self.tagged.rare.holds.iter().find(|(known, _)| known == owed).map(|(_, hold)| *hold)
    }

    pub fn hold_of_refund(&self, refund: &Refund) -> Option<RefundHold> {
        let found = self
            .tagged
            .rare
            .holds
            .iter()
            .find(|(known, _)| matches!(known, Owed::Refund(id) if *id == refund.id));
        found.map(|(_, hold)| *hold)
    }

    pub fn set_hold(&mut self, owed: &Owed, hold: Option<RefundHold>) {
        self.tagged.rare.holds.retain(|(known, _)| known != owed);
        self.tagged.rare.holds.extend(hold.map(|hold| (owed.clone(), hold)));
    }

    /// Whether a hold or a person's decision keeps a refund from being due.
    pub fn is_suspended(&self, owed: &Owed) -> bool {
        self.hold_of(owed).is_some_and(|hold| hold != RefundHold::Released)
    }

    /// The number of such refunds that would otherwise be due.
    pub(super) fn suspended_count(&self) -> usize {
        let counts = |(owed, hold): &&(Owed, RefundHold)| match (owed, hold) {
            // A deposit that is refunded in part is an accepted payment again.
            (_, RefundHold::Released) | (Owed::Payment(_), RefundHold::Replaced(_)) => false,
            _ => !self.tagged.withdrawn.contains(owed),
        };
        self.tagged.rare.holds.iter().filter(counts).count()
    }

    pub fn has_held_refund(&self) -> bool {
        self.tagged
            .rare
            .holds
            .iter()
            .any(|(owed, hold)| matches!(hold, RefundHold::Held(_)) && !self.tagged.withdrawn.contains(owed))
    }

    /// The refunds that take money from their payments, or may do so.
    pub fn standing_refunds(&self) -> impl Iterator<Item = &Refund> {
        self.refunds().iter().filter(|refund| {
            matches!(
                self.hold_of_refund(refund),
                None | Some(RefundHold::Released | RefundHold::Held(HoldCause::GoodsLeft))
            )
        })
    }

    /// The lines of a refund as its recipient must price them.
    pub fn paid_for<'a>(&'a self, refund: &'a Refund) -> &'a [Line] {
        self.tagged
            .rare
            .paid_for
            .iter()
            .find(|(id, _)| *id == refund.id)
            .map_or(&refund.lines, |(_, lines)| lines)
    }

    /// Completes a view. A suspended refund leaves the lists that released programs read, or they would pay it.
    pub(super) fn show_holds(&self, payments: &mut [Payment], shown: &mut OrderDetail) {
        if self.tagged.rare.holds.is_empty() && self.tagged.rare.paid_for.is_empty() {
            return;
        }
        for mut refund in std::mem::take(&mut shown.refunds) {
            refund.lines = self.paid_for(&refund).to_vec();
            match self.hold_of_refund(&refund) {
                None | Some(RefundHold::Released) => shown.refunds.push(refund),
                Some(RefundHold::Dismissed | RefundHold::Replaced(_) | RefundHold::Revoked) => {
                    shown.tagged.withdrawn_refunds.push(refund);
                }
                Some(RefundHold::Held(cause)) => {
                    let Refund { id, payment, lines, amount, .. } = refund;
                    shown.tagged.held_refunds.push(HeldRefund {
                        of: Owed::Refund(id),
                        payment,
                        lines,
                        amount,
                        cause,
                    });
                }
            }
        }
        for known in payments.iter_mut().filter(|it| it.state == PaymentState::RefundDue) {
            let of = Owed::Payment(known.id.clone());
            if self.is_suspended(&of) {
                known.state = PaymentState::Accepted;
            }
            if let Some(RefundHold::Held(cause)) = self.hold_of(&of) {
                let payment = known.id.clone();
                shown.tagged.held_refunds.push(HeldRefund {
                    of,
                    payment,
                    lines: Vec::new(),
                    amount: known.amount,
                    cause,
                });
            }
        }
    }
}
