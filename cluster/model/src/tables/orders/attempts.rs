//! The keys that a refund has had. A provider repeats its first response to a key, so a refund that has failed or shrunk needs a new one.

use serde::{Deserialize, Serialize};

use crate::tables::Order;
use crate::{Amount, Owed, PaymentId, PaymentState, RefundId, RefundKey, Refusal};

/// A key under which a refund may have been sent to the provider.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RefundAttempt {
    pub of: Owed,
    /// See [`RefundKey`]. With `None`, the key is the refund's or the payment's id.
    pub hash: Option<u128>,
    /// The refund's amount under this key.
    pub amount: Option<Amount>,
    /// Whether its outcome is known, so that a further report of it changes nothing.
    pub has_ended: bool,
}

impl Order {
    /// The attempt that would pay `owed` now.
    pub fn current_attempt(&self, owed: &Owed) -> RefundAttempt {
        let mut keys = self.extension.iter().flat_map(|extension| &extension.refund_keys);
        let hash = keys.find(|key| key.of == *owed).map(|key| key.hash);
        RefundAttempt { of: owed.clone(), hash, amount: self.amount_of(owed), has_ended: false }
    }

    pub fn key_of(&self, attempt: &RefundAttempt) -> String {
        match (attempt.hash, &attempt.of) {
            (Some(hash), of) => RefundKey { of: of.clone(), hash }.text(self.id),
            (None, Owed::Payment(id)) => id.to_string(),
            (None, Owed::Refund(id)) => id.to_string(),
        }
    }

    /// The attempts of `owed` other than the current one, oldest first.
    pub fn earlier_attempts<'a>(&'a self, owed: &'a Owed) -> impl Iterator<Item = &'a RefundAttempt> {
        let current = self.current_attempt(owed).hash;
        self.tagged.rare.attempts.iter().filter(move |it| it.of == *owed && it.hash != current)
    }

    /// The earlier attempt that has `key`, or `None` if the current one is meant.
    ///
    /// # Errors
    /// If the refund has never had that key.
    pub fn attempt_under(
        &self,
        owed: &Owed,
        key: Option<&RefundId>,
    ) -> Result<Option<RefundAttempt>, Refusal> {
        let Some(key) = key.filter(|key| key.as_str() != self.key_of(&self.current_attempt(owed))) else {
            return Ok(None);
        };
        let earlier = self.earlier_attempts(owed).find(|it| self.key_of(it) == key.as_str()).cloned();
        earlier.map(Some).ok_or_else(|| Refusal::UnknownRefund { refund: key.clone() })
    }

    /// Like [`Self::attempt_under`], for the report of a failure. Without a key that means the first attempt, so that a repeated
    /// report does not fail the second.
    pub fn failed_attempt(
        &self,
        owed: &Owed,
        key: Option<&RefundId>,
    ) -> Result<Option<RefundAttempt>, Refusal> {
        if key.is_some() {
            return self.attempt_under(owed, key);
        }
        let first = self.tagged.rare.attempts.iter().find(|it| it.of == *owed);
        Ok(first.filter(|it| it.hash != self.current_attempt(owed).hash).cloned())
    }

    /// If a payment without an amount was due until the provider paid some of it back, its last attempt and the unpaid refund of its rest.
    pub fn split_payment(&self, id: &PaymentId) -> Option<(RefundAttempt, RefundId)> {
        let owed = Owed::Payment(id.clone());
        let attempt = self.earlier_attempts(&owed).find(|it| !it.has_ended)?.clone();
        Some((attempt, self.refunds().iter().find(|it| it.payment == *id && it.is_due())?.id.clone()))
    }

    /// Whether nothing is sent under the current key of `owed`, because it has shrunk to 0 or is a payment that was split.
    pub fn is_superseded(&self, owed: &Owed) -> bool {
        match owed {
            Owed::Payment(id) => {
                self.payment_of(owed).is_some_and(|payment| payment.state == PaymentState::Refunded)
                    && self.refunds().iter().any(|refund| refund.payment == *id)
            }
            Owed::Refund(id) => self.tagged.rare.settled.contains(id),
        }
    }

    /// Adds an attempt, or replaces the one with the same key.
    pub fn keep_attempt(&mut self, attempt: RefundAttempt) {
        let attempts = &mut self.tagged.rare.attempts;
        match attempts.iter_mut().find(|it| (&it.of, it.hash) == (&attempt.of, attempt.hash)) {
            Some(known) => *known = attempt,
            None => attempts.push(attempt),
        }
    }

    /// Gives `owed` the key with `hash`, or its id as a key.
    pub fn set_key(&mut self, owed: &Owed, hash: Option<u128>) {
        let keys = &mut self.extension.get_or_insert_default().refund_keys;
        keys.retain(|key| key.of != *owed);
        keys.extend(hash.map(|hash| RefundKey { of: owed.clone(), hash }));
    }
}
