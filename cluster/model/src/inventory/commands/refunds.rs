//! The amount and the identity of a refund under model version 7. Called by `order` and `fulfillment`.
//!
//! The payment provider deduplicates refunds by a key. Two refunds with one key lose money, and one refund with two keys doubles it.
//! A restore can make the cluster forget a refund that was already paid, so a key derives from the request and never from a counter.

use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use super::fulfillment::Cancellation;
use super::reserve::hash_of;
use super::step::Step;
use crate::inventory::dedup::StoredOutcome;
use crate::inventory::state::Inventory;
use crate::inventory::tables::orders::Order;
use crate::types::key::payment_refund_id;
use crate::{Amount, Line, Owed, PaymentId, RefundId, RefundKey, Refusal, codec};

/// The amount of a new refund, or `None` if its recipient must price the lines. `ends_order` tells whether the order is left with no
/// open and no fulfilled unit.
///
/// Holdfast has no prices, so it cannot add a refund without an amount to one with an amount. An order has only one of the two kinds,
/// and the sum of either stays within the payment.
pub fn refund_amount(
    order: &Order,
    paid: Option<Amount>,
    stated: Option<Amount>,
    ends_order: bool,
) -> Result<Option<Amount>, Refusal> {
    let Some(paid) = paid else { return Ok(stated) };
    let remaining = unclaimed(order, paid);
    let has_priced = remaining < paid;
    let has_unpriced = order.refunds().iter().any(|refund| refund.amount.is_none());
    match stated {
        Some(amount) if has_unpriced && amount.minor_units() > 0 => {
            Err(Refusal::RefundsMixed { remaining, needs_amount: false })
        }
        Some(amount) => Ok(Some(amount)),
        None if has_priced && remaining.minor_units() == 0 => Ok(Some(remaining)),
        None if has_unpriced => Ok(None),
        None if ends_order && (has_priced || order.refunds().is_empty()) => Ok(Some(remaining)),
        None if has_priced => Err(Refusal::RefundsMixed { remaining, needs_amount: true }),
        None => Ok(None),
    }
}

/// The part of a payment that the order's refunds with an amount have not claimed.
pub fn unclaimed(order: &Order, paid: Amount) -> Amount {
    let amounts = order.refunds().iter().filter_map(|known| known.amount);
    let claimed = amounts.fold(0, |sum: u64, amount| sum.saturating_add(amount.minor_units()));
    Amount::new(paid.minor_units().saturating_sub(claimed), paid.currency()).unwrap_or(paid)
}

impl Inventory {
    /// An unused refund id, which is also the refund's key. The same request gets the same id after a restore, whichever units
    /// are open then. Two partial cancellations of equal lines differ in their idempotency keys.
    pub(super) fn generated_refund_id(
        &self,
        order: &Order,
        request: Cancellation<'_>,
        lines: &[Line],
    ) -> RefundId {
        let key = request.key.filter(|_| request.lines.is_some());
        let content = self.content(lines, |lines| hash_of(&(request.hash(lines), key)));
        let candidates = (0_u64..).map(|attempt| hash_of(&(content, attempt)));
        let mut ids =
            candidates.filter_map(|hash| RefundId::new(format!("R-{}-{hash:016x}", order.id.uuid())).ok());
        ids.find(|id| order.refunds().iter().all(|known| known.id != *id)).expect("the attempts do not end")
    }

    /// Gives a refund a key of its own, because its id is not unique enough. `content` is the hash of its request.
    pub(super) fn assign_refund_key(&mut self, ix: u32, of: Owed, content: u64) {
        let hash = xxh3_128(&codec::encode(&(&of, content)));
        self.change_order(ix, |order| {
            order.extension.get_or_insert_default().refund_keys.push(RefundKey { of, hash });
        });
    }

    /// Claims a payment's id as the key of its refund. If another order has claimed it, the refund gets a key of its own.
    pub(super) fn claim_payment_key(&mut self, step: &Step, ix: u32, payment: &PaymentId) {
        let (id, order) = (payment_refund_id(payment), xxh3_64(self.orders.get(ix).id.uuid().as_bytes()));
        match self.known_event(step, id) {
            None => self.remember_event(id, order, StoredOutcome::default()),
            Some(claim) if claim.fingerprint == order => {}
            Some(_) => self.assign_refund_key(ix, Owed::Payment(payment.clone()), 0),
        }
    }
}
