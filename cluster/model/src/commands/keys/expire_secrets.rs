//! Expires an API key's older secrets immediately, which ends the overlap of a rotation. The newest secret always stays valid.

use crate::MAX_KEY_STORES;
use crate::commands::prelude::*;

pub struct ExpireSecrets<'a> {
    pub name: &'a Actor,
    /// The secret to end. `None` ends all old ones.
    pub number: Option<u64>,
}

impl<'a> Handler<'a> for ExpireSecrets<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::ApiKey(self.name))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // Storing the key hashes its list of stores for the digest.
        scale.once().plus(MAX_KEY_STORES as u64 / 10 * RESERVATION)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let Self { name, number } = *self;
        let mut key = state.key_with_secret(name)?.clone();
        // The newest secret is the last in the list.
        let old = key.tagged.secrets.iter_mut().rev().skip(1).map(|(_, old)| old);
        let chosen = Vec::from_iter(old.filter(|old| number.is_none_or(|number| old.number == number)));
        if number.is_some() && chosen.is_empty() {
            return Err(Refusal::UnknownApiKey { name: name.clone() });
        }
        for old in chosen {
            old.expire(state.clock.utc().0, 0);
        }
        state.put_api_key(key);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
