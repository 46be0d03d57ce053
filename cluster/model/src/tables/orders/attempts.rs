//! The idempotency keys under which refunds are sent to the payment provider. Each key is an *attempt*. A provider replays its first
//! response to a key, so a refund that has failed or whose amount has shrunk needs a new key.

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

    /// The idempotency key of `attempt` as it is sent to the provider. Without a hash, it is the id of the refund or payment.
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
        self.tagged.rare.attempts.iter().filter(move |attempt| attempt.of == *owed && attempt.hash != current)
    }

    /// Resolves the idempotency key that a caller reports: the earlier attempt with that `key`, or `None` for no key or the current one.
    /// A key that the refund has never had is refused.
    pub fn earlier_attempt_with_key(
        &self,
        owed: &Owed,
        key: Option<&RefundId>,
    ) -> Result<Option<RefundAttempt>, Refusal> {
        let Some(key) = key.filter(|key| key.as_str() != self.key_of(&self.current_attempt(owed))) else {
            return Ok(None);
        };
        let earlier =
            self.earlier_attempts(owed).find(|attempt| self.key_of(attempt) == key.as_str()).cloned();
        earlier.map(Some).ok_or_else(|| Refusal::UnknownRefund { refund: key.clone() })
    }

    /// Like [`Self::earlier_attempt_with_key`], for a report that a refund has failed. A report without a key refers to the first attempt,
    /// so that a retry of that report does not fail the second attempt too.
    pub fn failed_attempt(
        &self,
        owed: &Owed,
        key: Option<&RefundId>,
    ) -> Result<Option<RefundAttempt>, Refusal> {
        if key.is_some() {
            return self.earlier_attempt_with_key(owed, key);
        }
        let first = self.tagged.rare.attempts.iter().find(|attempt| attempt.of == *owed);
        Ok(first.filter(|attempt| attempt.hash != self.current_attempt(owed).hash).cloned())
    }

    /// Detects a *split* payment: one without an amount that was due as a whole until the provider refunded a part of it. Returns the
    /// attempt for the whole payment, whose outcome is still unknown, and the unpaid refund of the remainder.
    pub fn split_payment(&self, id: &PaymentId) -> Option<(RefundAttempt, RefundId)> {
        let owed = Owed::Payment(id.clone());
        let attempt = self.earlier_attempts(&owed).find(|attempt| !attempt.has_ended)?.clone();
        let remainder = self.refunds().iter().find(|refund| refund.payment == *id && refund.is_due())?;
        Some((attempt, remainder.id.clone()))
    }

    /// Whether `owed` no longer needs to be sent to the provider: it is a refund that has shrunk to 0, or a payment that was split.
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
        match attempts.iter_mut().find(|known| (&known.of, known.hash) == (&attempt.of, attempt.hash)) {
            Some(known) => *known = attempt,
            None => attempts.push(attempt),
        }
    }

    /// Sets the hash from which the current idempotency key of `owed` is derived. With `None`, the key is the id of `owed`.
    pub fn set_key(&mut self, owed: &Owed, hash: Option<u128>) {
        let keys = &mut self.extension.get_or_insert_default().refund_keys;
        keys.retain(|key| key.of != *owed);
        keys.extend(hash.map(|hash| RefundKey { of: owed.clone(), hash }));
    }
}
