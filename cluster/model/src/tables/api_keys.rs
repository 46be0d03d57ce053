//! The table of API keys: stored by name for the commands that manage them, and indexed by the hash of the secret for authentication.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{DigestKind, digest};
use crate::codec::tagged::tagged;
use crate::{Actor, ApiKeyView, ClusterTime, KeySecret, Roles, SecretHash, StoreId, UtcMillis, codec};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiKey {
    pub name: Actor,
    /// The newest secret.
    pub secret: SecretHash,
    pub roles: Roles,
    pub stores: Option<Vec<StoreId>>,
    pub at: ClusterTime,
    /// `at` in UTC, from model version 7 on. Cluster time stands still during downtime, so converting it later would give another time.
    /// Snapshots store this separately, and the digest omits it so that raising the model version changes no digest.
    #[serde(skip)]
    pub at_utc: Option<UtcMillis>,
    #[serde(skip)]
    pub tagged: TaggedKey,
}

tagged! {
    /// The fields of an API key from model version 9 on.
    pub struct TaggedKey {
        /// Every stored secret, ending with the newest. It is empty until the first rotation. Expired ones stay until their place
        /// is needed, so that their holders can be told why they are refused.
        1 => pub secrets: Vec<(SecretHash, KeySecret)>,
    }
}

impl ApiKey {
    pub fn digest(&self) -> u128 {
        let bytes = match self.tagged.if_any() {
            Some(tagged) => codec::encode(&(self, tagged)),
            None => codec::encode(self),
        };
        digest::hash(DigestKind::ApiKey, &bytes)
    }

    /// Whether the key's latest rotation gave it `secret`.
    pub fn was_rotated_to(&self, secret: &SecretHash) -> bool {
        self.tagged.secrets.last().is_some_and(|(newest, _)| newest == secret)
    }

    /// The validity period of each stored secret, oldest first. It is empty if the key was never rotated.
    pub fn lifetimes(&self) -> Vec<KeySecret> {
        self.tagged.secrets.iter().map(|(_, lifetime)| lifetime.clone()).collect()
    }

    /// The hashes of all the key's secrets, each once, ending with the newest.
    fn hashes(&self) -> impl Iterator<Item = SecretHash> {
        let old = self.tagged.secrets.iter().map(|(hash, _)| *hash).filter(|hash| *hash != self.secret);
        old.chain([self.secret])
    }

    pub fn view(&self, utc_offset_ms: i64) -> ApiKeyView {
        ApiKeyView {
            name: self.name.clone(),
            roles: self.roles,
            stores: self.stores.clone(),
            at: self.at,
            at_utc: self.at_utc.unwrap_or_else(|| self.at.to_utc(utc_offset_ms)),
        }
    }

    /// The key's approximate size in a snapshot, in bytes.
    pub fn bytes(&self) -> usize {
        let stores = self.stores.iter().flatten().map(|store| store.as_str().len() + 1);
        size_of::<Self>() + stores.sum::<usize>()
    }
}

/// The keys by name. The map is shared with snapshots and lists until it is next written.
#[derive(Clone, Default)]
pub struct ApiKeyMap(Arc<BTreeMap<Actor, Arc<ApiKey>>>);

impl ApiKeyMap {
    pub fn iter(&self) -> impl Iterator<Item = &ApiKey> {
        self.0.values().map(Arc::as_ref)
    }
}

#[derive(Default)]
pub struct ApiKeys {
    by_name: ApiKeyMap,
    by_secret: BTreeMap<SecretHash, Arc<ApiKey>>,
}

impl ApiKeys {
    pub fn of_secret(&self, secret: &SecretHash) -> Option<&ApiKey> {
        self.by_secret.get(secret).map(Arc::as_ref)
    }

    /// Adds a key. Its name and its secrets must be unused.
    pub fn insert(&mut self, key: ApiKey) {
        let key = Arc::new(key);
        self.by_secret.extend(key.hashes().map(|hash| (hash, Arc::clone(&key))));
        Arc::make_mut(&mut self.by_name.0).insert(key.name.clone(), key);
    }

    /// Removes a key, which frees both its name and its secrets.
    pub fn remove(&mut self, name: &Actor) -> Option<ApiKey> {
        let key = Arc::make_mut(&mut self.by_name.0).remove(name)?;
        for hash in key.hashes() {
            self.by_secret.remove(&hash);
        }
        Some(Arc::unwrap_or_clone(key))
    }

    pub fn get(&self, name: &Actor) -> Option<&ApiKey> {
        self.by_name.0.get(name).map(Arc::as_ref)
    }

    pub fn len(&self) -> u64 {
        self.by_name.0.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.by_secret.is_empty()
    }

    /// Whether both the key's name and its secrets are unused.
    pub fn can_insert(&self, key: &ApiKey) -> bool {
        !self.by_name.0.contains_key(&key.name)
            && key.hashes().all(|hash| !self.by_secret.contains_key(&hash))
    }

    /// A copy of the API keys without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> ApiKeyMap {
        self.by_name.clone()
    }
}
