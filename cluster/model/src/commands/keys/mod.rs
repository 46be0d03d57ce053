//! API keys, and the enrolment of devices. These commands write nothing to the ledger.

pub mod create;
pub mod enrol;
pub mod expire_secrets;
pub mod redeem;
pub mod revoke;
pub mod rotate;

use crate::commands::prelude::*;
use crate::tables::api_keys::{ApiKey, TaggedKey};
use crate::{MAX_KEY_STORES, Roles, SecretHash};

impl Inventory {
    /// The key of this name, unless it is an enrolment that has not been redeemed.
    fn key_with_secret(&self, name: &Actor) -> Result<&ApiKey, Refusal> {
        let key = self.api_keys.get(name).filter(|key| !key.secret.is_enrolment());
        key.ok_or_else(|| Refusal::UnknownApiKey { name: name.clone() })
    }

    /// Stores a key in place of any other of its name.
    fn put_api_key(&mut self, key: ApiKey) {
        self.remove_api_key(&key.name);
        self.sums.registry = self.sums.registry.wrapping_add(key.digest());
        self.api_keys.insert(key);
    }

    fn remove_api_key(&mut self, name: &Actor) -> Option<ApiKey> {
        let key = self.api_keys.remove(name)?;
        self.sums.registry = self.sums.registry.wrapping_sub(key.digest());
        Some(key)
    }

    /// Stores the UTC creation time of each key from before model version 7. A time that is derived shifts with the clock's offset.
    pub(crate) fn pin_api_key_times(&mut self) {
        for old in self.api_keys.frozen().iter() {
            let key = ApiKey { at_utc: Some(old.at.to_utc(self.clock.utc().1)), ..old.clone() };
            self.api_keys.insert(key);
        }
    }

    /// Creates a key, unless its name or its secret is in use, or it exceeds the limit on keys or on stores.
    fn create_api_key(
        &mut self,
        name: &Actor,
        secret: SecretHash,
        roles: Roles,
        stores: Option<&[StoreId]>,
    ) -> Decision {
        if stores.is_some_and(|stores| stores.len() > MAX_KEY_STORES) {
            return Err(Refusal::TooManyStores { limit: MAX_KEY_STORES as u64 });
        }
        if self.api_keys.get(name).is_some() {
            return Err(Refusal::ApiKeyExists { name: name.clone() });
        }
        let limit = self.caps().api_keys;
        if self.api_keys.len() >= limit {
            return Err(Refusal::ApiKeysFull { limit });
        }
        let stores = stores.map(<[StoreId]>::to_vec);
        let at_utc = self.rules().fixed_creation_times.then(|| self.clock.utc().0);
        let at = self.clock.now;
        let tagged = TaggedKey::default();
        let key = ApiKey { name: name.clone(), secret, roles, stores, at, at_utc, tagged };
        // Two keys with the same secret would make the caller's identity ambiguous.
        if !self.api_keys.can_insert(&key) {
            return Err(Refusal::ApiKeyExists { name: name.clone() });
        }
        self.put_api_key(key);
        Ok(Success::applied(Outcome::ApiKeyCreated(name.clone())))
    }

    /// Creates a key in place of any enrolment of its name that has not been redeemed.
    fn replace_enrolment(
        &mut self,
        name: &Actor,
        secret: SecretHash,
        roles: Roles,
        stores: Option<&[StoreId]>,
    ) -> Decision {
        if self.api_keys.get(name).is_some_and(|key| key.secret.is_enrolment()) {
            // Check for a duplicate secret first, because a refusal must not have removed the enrolment.
            if self.api_keys.of_secret(&secret).is_some_and(|other| other.name != *name) {
                return Err(Refusal::InvalidEnrolment);
            }
            self.remove_api_key(name);
        }
        self.create_api_key(name, secret, roles, stores)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ApiKeyAction;
    use crate::{ClusterTime, Command, Entry, Key, Reply, Request, Role};

    fn name(text: &str) -> Actor {
        Actor::new(text).unwrap()
    }

    fn create(of: &str, secret: u8, stores: Option<&[&str]>) -> Command {
        let stores = stores.map(|stores| stores.iter().map(|store| StoreId::new(store).unwrap()).collect());
        let (secret, roles) = (SecretHash::new([secret; 32]), Roles::of(&[Role::Sell]).unwrap());
        Command::ApiKey { name: name(of), action: ApiKeyAction::Create { secret, roles, stores } }
    }

    fn revoke(of: &str) -> Command {
        Command::ApiKey { name: name(of), action: ApiKeyAction::Revoke }
    }

    fn execute(inventory: &mut Inventory, command: Command, key: Option<u128>) -> Reply {
        let key = key.map(|id| Key { id, fingerprint: 0 });
        let requests = vec![Request { command, key, actor: None }];
        let entry = Entry { stamp: ClusterTime(1), utc_offset_ms: None, requests };
        inventory.apply(&entry).replies.remove(0)
    }

    #[test]
    fn a_key_is_found_by_its_secret_until_it_is_revoked() {
        let mut inventory = Inventory::new();
        // The digest includes the clock, so advance the clock before taking the baseline.
        execute(&mut inventory, Command::Tick, None);
        let empty = inventory.digest();
        let made = execute(&mut inventory, create("till", 1, Some(&["S1"])), None);
        assert_eq!(made.result, Ok(Outcome::ApiKeyCreated(name("till"))));
        assert_ne!(inventory.digest(), empty);
        let found = inventory.api_key(&SecretHash::new([1; 32])).unwrap();
        assert_eq!((found.name, found.stores), (name("till"), Some(vec![StoreId::new("S1").unwrap()])));
        assert!(inventory.api_key(&SecretHash::new([2; 32])).is_none());
        assert!(execute(&mut inventory, create("till", 1, Some(&["S1"])), None).replayed);
        for other in [create("till", 2, Some(&["S1"])), create("till", 1, None), create("other", 1, None)] {
            let result = execute(&mut inventory, other.clone(), None).result;
            assert!(matches!(result, Err(Refusal::ApiKeyExists { .. })), "{other:?}");
        }
        let revoked = execute(&mut inventory, revoke("till"), None);
        assert_eq!(revoked.result, Ok(Outcome::ApiKeyRevoked(name("till"))));
        assert!(inventory.api_key(&SecretHash::new([1; 32])).is_none() && !inventory.has_api_keys());
        assert_eq!(inventory.digest(), empty);
        let unknown = Err(Refusal::UnknownApiKey { name: name("till") });
        assert_eq!(execute(&mut inventory, revoke("till"), None).result, unknown);
        assert!(
            execute(&mut inventory, create("other", 1, None), None).result.is_ok(),
            "a revoked key's secret can be reused"
        );
    }

    #[test]
    fn a_retry_with_an_idempotency_key_replays_the_original_result() {
        let mut inventory = Inventory::new();
        for (key, command) in
            [create("a", 1, None), create("b", 1, None), revoke("a"), revoke("a")].into_iter().enumerate()
        {
            let first = execute(&mut inventory, command.clone(), Some(key as u128));
            let again = execute(&mut inventory, command.clone(), Some(key as u128));
            assert_eq!((again.result, again.replayed), (first.result, true), "{command:?}");
        }
    }

    #[test]
    fn snapshots_include_api_keys_and_a_missing_or_duplicate_chunk_is_detected() {
        let mut inventory = Inventory::new();
        let without: Vec<Vec<u8>> = inventory.freeze().chunks().collect();
        execute(&mut inventory, create("till", 1, Some(&["S1", "S2"])), None);
        let chunks: Vec<Vec<u8>> = inventory.freeze().chunks().collect();
        assert_eq!(chunks.len(), without.len() + 1, "a state without API keys has no chunk for them");
        let restored = Inventory::restore(chunks.iter().cloned()).unwrap();
        assert_eq!(restored.api_keys(), inventory.api_keys());
        assert_eq!(restored.digest(), inventory.digest());
        let last = chunks.len() - 1;
        assert!(Inventory::restore(chunks[..last].iter().cloned()).is_err(), "the API key chunk is missing");
        let twice = chunks.iter().chain([&chunks[last]]).cloned();
        assert!(Inventory::restore(twice).is_err(), "the API key chunk is duplicated");
    }
}
