//! The table of API keys: stored by name for the commands that manage them, and indexed by the hash of the secret for
//! authentication.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::digest::{self, DigestKind};
use crate::{Actor, ClusterTime, Roles, SecretHash, StoreId, UtcMillis, codec};

/// A stored API key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiKey {
    pub name: Actor,
    pub secret: SecretHash,
    pub roles: Roles,
    pub stores: Option<Vec<StoreId>>,
    pub at: ClusterTime,
    /// `at` in UTC, from model version 7 on. Cluster time stands still during downtime, so a later offset would shift it. A snapshot
    /// stores this apart from the key, whose encoding predates it. The digest omits it, so that raising the version
    /// changes no digest.
    #[serde(skip)]
    pub at_utc: Option<UtcMillis>,
}

impl ApiKey {
    /// The key's contribution to the digest.
    pub fn digest(&self) -> u128 {
        digest::hash(DigestKind::ApiKey, &codec::encode(self))
    }

    /// The key's approximate size in a snapshot, in bytes.
    pub fn bytes(&self) -> usize {
        let stores = self.stores.iter().flatten().map(|store| store.as_str().len() + 1);
        size_of::<Self>() + stores.sum::<usize>()
    }
}

/// All API keys, indexed by name and by the hash of the secret.
#[derive(Default)]
pub struct ApiKeys {
    by_name: BTreeMap<Actor, ApiKey>,
    names: BTreeMap<SecretHash, Actor>,
}

impl ApiKeys {
    pub fn of_secret(&self, secret: &SecretHash) -> Option<&ApiKey> {
        self.by_name.get(self.names.get(secret)?)
    }

    /// Adds a key. Its name and its secret must both be unused.
    pub fn insert(&mut self, key: ApiKey) {
        self.names.insert(key.secret, key.name.clone());
        self.by_name.insert(key.name.clone(), key);
    }

    /// Removes a key, which frees both its name and its secret.
    pub fn remove(&mut self, name: &Actor) -> Option<ApiKey> {
        let key = self.by_name.remove(name)?;
        self.names.remove(&key.secret);
        Some(key)
    }

    pub fn get(&self, name: &Actor) -> Option<&ApiKey> {
        self.by_name.get(name)
    }

    /// All keys, ordered by name.
    pub fn iter(&self) -> impl Iterator<Item = &ApiKey> {
        self.by_name.values()
    }

    pub fn len(&self) -> u64 {
        self.by_name.len() as u64
    }

    pub fn is_empty(&self) -> bool {
        self.by_name.is_empty()
    }

    /// Whether both the key's name and its secret are unused.
    pub fn can_insert(&self, key: &ApiKey) -> bool {
        !self.by_name.contains_key(&key.name) && !self.names.contains_key(&key.secret)
    }

    /// A copy of the API keys without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> Vec<ApiKey> {
        self.by_name.values().cloned().collect()
    }
}
