//! Gives each refund the key by which the payment provider deduplicates it.
//!
//! Two refunds with one key lose money, and one refund with two keys doubles it. A restore can make the cluster forget a refund that was
//! already paid, so a key derives from requests and never from a counter.

use serde::Serialize;
use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use crate::commands::Step;
use crate::dedup::StoredOutcome;
use crate::tables::OrderSlot;
use crate::tables::orders::attempts::RefundAttempt;
use crate::wire::key::payment_refund_id;
use crate::{Amount, Inventory, Owed, PaymentId, RefundKey, codec};

/// Whether every provider takes `id` as a key, also after the order service has escaped it for its header.
fn is_portable(id: &str) -> bool {
    id.len() <= RefundKey::MAX_CHARS
        && id.bytes().all(|it| it.is_ascii_alphanumeric() || b"-_.:~@+=,".contains(&it))
}

impl Inventory {
    fn key_hash(&self, source: &impl Serialize) -> u128 {
        let hash = xxh3_128(&codec::encode(source));
        if self.rules().refunds_follow_provider { hash >> (u128::BITS - RefundKey::SHORT_BITS) } else { hash }
    }

    /// Gives a refund a key of its own, because its id is not unique enough. `content` is the hash of its request.
    pub(crate) fn assign_refund_key(&mut self, ix: OrderSlot, of: Owed, content: u64) {
        let hash = self.key_hash(&(&of, content));
        self.change_order(ix, |order| {
            order.extension.get_or_insert_default().refund_keys.push(RefundKey { of, hash });
        });
    }

    /// Claims a payment's id as the key of its refund. If another order has claimed it, the refund gets a key of its own.
    pub(crate) fn claim_payment_key(&mut self, step: &Step, ix: OrderSlot, payment: &PaymentId) {
        let (id, order) = (payment_refund_id(payment), xxh3_64(self.orders.get(ix).id.uuid().as_bytes()));
        let is_usable = is_portable(payment.as_str()) || !self.rules().refunds_follow_provider;
        match self.known_event(step, id) {
            None if is_usable => self.remember_event(id, order, StoredOutcome::default()),
            Some(claim) if is_usable && claim.fingerprint == order => {}
            _ => self.assign_refund_key(ix, Owed::Payment(payment.clone()), 0),
        }
    }

    /// Keys the rests from position `first` on by their payments. Whether a rest goes back with the cancellation or later depends on
    /// when an earlier amount was reported, which may differ when the requests are repeated after a restore.
    pub(super) fn key_as_rests(&mut self, ix: OrderSlot, first: usize) {
        let rests = self.orders.get(ix).refunds()[first..]
            .iter()
            .filter(|it| it.amount.is_some() || it.lines.is_empty());
        let keys = Vec::from_iter(
            rests.map(|it| (Owed::Refund(it.id.clone()), self.key_hash(&("rest", &it.payment)))),
        );
        self.change_order(ix, |order| {
            order.extension.get_or_insert_default();
            keys.iter().for_each(|(owed, hash)| order.set_key(owed, Some(*hash)));
        });
    }

    /// Gives a refund the key of its next attempt, which is for `amount`. `has_ended` tells whether the outcome of the last is known.
    pub(super) fn renew_refund_key(
        &mut self,
        ix: OrderSlot,
        owed: &Owed,
        amount: Option<Amount>,
        has_ended: bool,
    ) {
        let order = self.orders.get(ix);
        let last = RefundAttempt { has_ended, ..order.current_attempt(owed) };
        let hash = self.key_hash(&(order.key_of(&last), amount));
        self.change_order(ix, |order| {
            order.keep_attempt(last);
            order.set_key(owed, Some(hash));
        });
    }
}
