//! Gives each refund the key by which the payment provider deduplicates it.
//!
//! Two refunds with one key lose money, and one refund with two keys doubles it. A restore can make the cluster forget a refund that was
//! already paid, so a key derives from requests and never from a counter.

use serde::Serialize;
use xxhash_rust::xxh3::{xxh3_64, xxh3_128};

use crate::commands::prelude::*;
use crate::dedup::StoredOutcome;
use crate::tables::orders::attempts::RefundAttempt;
use crate::wire::key::payment_refund_id;
use crate::{RefundKey, codec};

/// What is known about an *attempt*: one request to the provider to pay a refund, under one key.
#[derive(PartialEq, Eq)]
pub(super) enum AttemptOutcome {
    Failed,
    /// The provider may still pay it.
    Unknown,
}

/// Whether `id` can be sent unchanged as any provider's idempotency key: it is short enough, and needs no escaping in a header.
fn is_portable(id: &str) -> bool {
    id.len() <= RefundKey::MAX_CHARS
        && id.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.:~@+=,".contains(&byte))
}

impl Inventory {
    /// Hashes `source` into a refund key. Under `refunds_follow_provider` it is shortened to fit the providers' limit on key length.
    fn key_hash(&self, source: &impl Serialize) -> u128 {
        let hash = xxh3_128(&codec::encode(source));
        if self.rules().refunds_follow_provider { hash >> (u128::BITS - RefundKey::SHORT_BITS) } else { hash }
    }

    /// Gives a refund a derived provider key, for use when its id may not be unique across orders. `content` is its request's hash.
    pub(crate) fn assign_refund_key(&mut self, ix: OrderSlot, of: Owed, content: u64) {
        let hash = self.key_hash(&(&of, content));
        self.change_order(ix, |order| {
            order.extension.get_or_insert_default().refund_keys.push(RefundKey { of, hash });
        });
    }

    /// Claims a payment's id as its refund's provider key. If the id is not portable or another order has it, derives a key instead.
    pub(crate) fn claim_payment_key(&mut self, step: &Step, ix: OrderSlot, payment: &PaymentId) {
        let id = payment_refund_id(payment);
        let order_hash = xxh3_64(self.orders.get(ix).id.uuid().as_bytes());
        let is_usable = is_portable(payment.as_str()) || !self.rules().refunds_follow_provider;
        // A claim is stored like an event id, with the hash of its order as the fingerprint.
        match self.known_event(step, id) {
            None if is_usable => self.remember_event(id, order_hash, StoredOutcome::default()),
            Some(claim) if is_usable && claim.fingerprint == order_hash => {}
            _ => self.assign_refund_key(ix, Owed::Payment(payment.clone()), 0),
        }
    }

    /// Derives the provider keys of the refunds from index `first` on, which return the rests of payments, from their payment ids alone. A
    /// rest is refunded with the cancellation or later, depending on when an earlier amount was reported. That timing may differ when
    /// requests are retried after a restore, and the key must not.
    pub(super) fn assign_rest_keys(&mut self, ix: OrderSlot, first: usize) {
        let added = self.orders.get(ix).refunds()[first..].iter();
        let rests = added.filter(|refund| refund.amount.is_some() || refund.lines.is_empty());
        let keys = rests.map(|rest| (Owed::Refund(rest.id.clone()), self.key_hash(&("rest", &rest.payment))));
        let keys = Vec::from_iter(keys);
        self.change_order(ix, |order| {
            order.extension.get_or_insert_default();
            keys.iter().for_each(|(owed, hash)| order.set_key(owed, Some(*hash)));
        });
    }

    /// Ends a refund's current attempt, and derives the provider key for its next one, which is for `amount`.
    pub(super) fn renew_refund_key(
        &mut self,
        ix: OrderSlot,
        owed: &Owed,
        amount: Option<Amount>,
        outcome: AttemptOutcome,
    ) {
        let order = self.orders.get(ix);
        let last =
            RefundAttempt { has_ended: outcome == AttemptOutcome::Failed, ..order.current_attempt(owed) };
        let hash = self.key_hash(&(order.key_of(&last), amount));
        self.change_order(ix, |order| {
            order.keep_attempt(last);
            order.set_key(owed, Some(hash));
        });
    }
}
