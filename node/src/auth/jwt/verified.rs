//! A bounded cache of validated tokens for `Tokens`. A client sends the same token with every request until it expires, and
//! verifying an ES256 signature costs several times as much as the rest of a reservation.
//!
//! Entries are found by the token's SHA-256, as API keys are. The cache therefore holds no credentials, and the timing of a
//! look-up reveals nothing about another caller's token. Refusals are not cached, so only the issuer can fill it.

use std::collections::HashMap;
use std::sync::Arc;

use holdfast_jwt::jwks::Key;
use holdfast_model::SecretHash;
use parking_lot::Mutex;

use crate::auth::Caller;

/// The maximum number of cached tokens: ten for each of 5,000 stores, in about 20 MiB with usual claims. At the limit all are dropped,
/// so each token that is still in use is validated once more.
const MAX_TOKENS: usize = 50_000;

/// The result of validating a token.
#[derive(Clone)]
pub struct Verified {
    /// The token's caller, whose `until_ms` ends the entry's validity.
    pub caller: Caller,
    /// The key that verified the signature. The entry is valid only while the key store holds this very key.
    pub key: Arc<Key>,
    /// When the token was validated, in Unix milliseconds. If the clock steps back, `nbf` must be checked again.
    pub at_ms: u64,
}

/// Validated tokens by their hash.
#[derive(Default)]
pub struct VerifiedTokens(Mutex<HashMap<SecretHash, Verified>>);

impl VerifiedTokens {
    /// Returns the entry for a token, unless the token has expired at `now_ms`.
    pub fn get(&self, token: &SecretHash, now_ms: u64) -> Option<Verified> {
        let is_current = |entry: &&Verified| {
            entry.caller.until_ms.is_some_and(|until_ms| (entry.at_ms..until_ms).contains(&now_ms))
        };
        self.0.lock().get(token).filter(is_current).cloned()
    }

    /// Records that a token is valid.
    pub fn insert(&self, token: SecretHash, entry: Verified) {
        let mut entries = self.0.lock();
        if entries.len() >= MAX_TOKENS {
            entries.clear();
        }
        entries.insert(token, entry);
    }
}

#[cfg(test)]
mod tests {
    use jsonwebtoken::{Algorithm, DecodingKey};

    use super::*;
    use crate::auth::hash;

    fn valid_between(at_ms: u64, until_ms: u64) -> Verified {
        let material = DecodingKey::from_secret(b"unused").unwrap();
        let key = Arc::new(Key { id: None, algorithm: Algorithm::HS256, material, fingerprint: [0; 32] });
        Verified {
            caller: Caller { until_ms: Some(until_ms), ..Caller::administrator(hash("key")) },
            key,
            at_ms,
        }
    }

    #[test]
    fn an_entry_is_valid_from_its_validation_until_the_token_expires() {
        let (cache, token) = (VerifiedTokens::default(), hash("token"));
        cache.insert(token, valid_between(1000, 2000));
        let hits = [999, 1000, 1999, 2000].map(|now_ms| cache.get(&token, now_ms).is_some());
        assert_eq!(hits, [false, true, true, false]);
        assert!(cache.get(&hash("another token"), 1500).is_none());
    }

    #[test]
    fn the_cache_is_bounded_and_keeps_the_newest_token() {
        let (cache, entry) = (VerifiedTokens::default(), valid_between(0, 1));
        for number in 0..=MAX_TOKENS {
            let token = hash(&number.to_string());
            cache.insert(token, entry.clone());
            assert!(cache.get(&token, 0).is_some());
            assert!(cache.0.lock().len() <= MAX_TOKENS);
        }
    }
}
