//! Gives an API key a new secret. The key keeps its name, and with it its idempotency keys.

use crate::commands::prelude::*;
use crate::tables::api_keys::ApiKey;
use crate::{KeySecret, MAX_KEY_SECRETS, MAX_KEY_STORES, MAX_OVERLAP_MS, SecretHash};

pub struct RotateKey<'a> {
    pub name: &'a Actor,
    pub secret: SecretHash,
    /// How much longer the old secrets stay valid at most.
    pub overlap_ms: u64,
}

impl<'a> Handler<'a> for RotateKey<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::ApiKey(self.name))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // Storing the key hashes its list of stores for the digest.
        scale.once().plus(MAX_KEY_STORES as u64 / 10 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let is_reached = state.api_keys.get(self.name).is_some_and(|key| key.was_rotated_to(&self.secret));
        retry_if(is_reached, OutcomeRef::Ticked, 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let Self { name, secret, overlap_ms } = *self;
        let mut key = state.key_with_secret(name)?.clone();
        // A secret must identify one key, and must not pass for an enrolment's code.
        if secret.is_enrolment() || state.api_keys.of_secret(&secret).is_some() {
            return Err(Refusal::ApiKeyExists { name: name.clone() });
        }
        let (now, offset_ms) = state.clock.utc();
        let created_at = key.view(offset_ms).at_utc;
        let secrets = &mut key.tagged.secrets;
        // A key has no list of secrets until its first rotation.
        if secrets.is_empty() {
            secrets.push((key.secret, KeySecret { number: 1, created_at, ..KeySecret::default() }));
        }
        let number = secrets.last().map_or(0, |(_, newest)| newest.number) + 1;
        for (_, old) in secrets.iter_mut() {
            old.expire(now, overlap_ms.min(MAX_OVERLAP_MS));
        }
        // Dropping a valid secret would lock its holder out.
        if secrets.len() >= MAX_KEY_SECRETS {
            let expired = secrets.iter().position(|(_, old)| old.is_expired(now));
            secrets.remove(expired.ok_or(Refusal::ApiKeysFull { limit: MAX_KEY_SECRETS as u64 })?);
        }
        secrets.push((secret, KeySecret { number, created_at: now, ..KeySecret::default() }));
        state.put_api_key(ApiKey { secret, ..key });
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
