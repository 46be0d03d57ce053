//! Reads API keys, their secrets and enrolments, for the node's authentication and its lists.

use crate::{Actor, ApiKeyView, Inventory, KeySecret, SecretHash};

impl Inventory {
    /// Looks up an API key by the hash of its newest secret.
    #[must_use]
    pub fn api_key(&self, secret: &SecretHash) -> Option<ApiKeyView> {
        self.api_keys
            .of_secret(secret)
            .filter(|key| key.secret == *secret)
            .map(|key| key.view(self.clock.utc().1))
    }

    /// All API keys, ordered by name.
    #[must_use]
    pub fn api_keys(&self) -> Vec<ApiKeyView> {
        self.api_key_listing(false)()
    }

    /// The keys of the enrolments that are not yet redeemed, ordered by name.
    #[must_use]
    pub fn enrolments(&self) -> Vec<ApiKeyView> {
        self.api_key_listing(true)()
    }

    /// Returns a function that lists the current keys by name, so that the caller can run it without holding the state's lock.
    pub fn api_key_listing(&self, only_enrolments: bool) -> impl FnOnce() -> Vec<ApiKeyView> + Send + use<> {
        let (keys, (_, offset_ms)) = (self.api_keys.frozen(), self.clock.utc());
        move || {
            let listed = keys.iter().filter(|key| !only_enrolments || key.secret.is_enrolment());
            listed.map(|key| key.view(offset_ms)).collect()
        }
    }

    /// Whether any API key exists.
    #[must_use]
    pub fn has_api_keys(&self) -> bool {
        !self.api_keys.is_empty()
    }

    /// Looks up an API key by the hash of any of its secrets. If the key has been rotated, it also returns that secret's lifetime,
    /// which the caller must check.
    #[must_use]
    pub fn api_key_of_any_secret(&self, secret: &SecretHash) -> Option<(ApiKeyView, Option<KeySecret>)> {
        let key = self.api_keys.of_secret(secret)?;
        let stored = key.tagged.secrets.iter().find(|(hash, _)| hash == secret);
        Some((key.view(self.clock.utc().1), stored.map(|(_, lifetime)| lifetime.clone())))
    }

    /// The API key of this name. If it has been rotated, its secrets follow, oldest first.
    #[must_use]
    pub fn api_key_named(&self, name: &Actor) -> Option<(ApiKeyView, Vec<KeySecret>)> {
        self.api_keys.get(name).map(|key| (key.view(self.clock.utc().1), key.lifetimes()))
    }

    /// Like [`Self::api_key_listing`] for all keys, with the secrets of those that have been rotated.
    pub fn api_key_listing_with_secrets(
        &self,
    ) -> impl FnOnce() -> Vec<(ApiKeyView, Vec<KeySecret>)> + Send + use<> {
        let keys = self.api_keys.frozen();
        let (_, offset_ms) = self.clock.utc();
        move || keys.iter().map(|key| (key.view(offset_ms), key.lifetimes())).collect()
    }
}
