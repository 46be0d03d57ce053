//! Remembers when each secret of an API key last authenticated a request on this node, for `GET /keys`.
//!
//! The times are neither replicated nor stored, so that authenticating costs no write. `holdfast key list` merges those of all nodes.

use std::collections::HashMap;
use std::sync::atomic::{AtomicI64, Ordering};

use holdfast_api::KeyList;
use holdfast_api::time::rfc3339;
use holdfast_model::{Actor, SecretHash, UtcMillis};
use holdfast_replica::Replica;
use parking_lot::RwLock;

use super::caller::now_ms;

/// The last use of each secret since the node started.
pub struct KeyUses {
    since: UtcMillis,
    secrets: RwLock<HashMap<SecretHash, LastUse>>,
}

struct LastUse {
    name: Actor,
    number: u64,
    at_ms: AtomicI64,
}

impl KeyUses {
    pub(super) fn new() -> Self {
        Self { since: UtcMillis(now_ms().cast_signed()), secrets: RwLock::default() }
    }

    pub(super) fn record(
        &self,
        replica: &Replica,
        secret: SecretHash,
        name: &Actor,
        number: u64,
        now: UtcMillis,
    ) {
        if let Some(last) =
            self.secrets.read().get(&secret).filter(|last| last.name == *name && last.number == number)
        {
            last.at_ms.fetch_max(now.0, Ordering::Relaxed);
            return;
        }
        let mut secrets = self.secrets.write();
        // Revoked secrets are dropped before the table would grow, which bounds it by the number of keys.
        if secrets.len() == secrets.capacity() {
            secrets
                .retain(|hash, _| replica.read(|inventory| inventory.api_key_of_any_secret(hash).is_some()));
            let kept = secrets.len();
            secrets.reserve(kept);
        }
        secrets.insert(secret, LastUse { name: name.clone(), number, at_ms: AtomicI64::new(now.0) });
    }

    /// Adds the last uses to `list`, whose keys are sorted by name.
    pub fn add_to(&self, list: &mut KeyList) {
        list.uses_since = Some(rfc3339(self.since));
        for last in self.secrets.read().values() {
            let Ok(place) = list.keys.binary_search_by(|key| key.name.cmp(&last.name)) else { continue };
            let key = &mut list.keys[place];
            let at = rfc3339(UtcMillis(last.at_ms.load(Ordering::Relaxed)));
            // An earlier use is that of a revoked key with the same name.
            if at < key.at {
                continue;
            }
            if let Some(secret) = key.secrets.iter_mut().find(|secret| secret.number == last.number) {
                secret.last_used_at = secret.last_used_at.take().max(Some(at.clone()));
            }
            key.last_used_at = key.last_used_at.take().max(Some(at));
        }
    }
}
