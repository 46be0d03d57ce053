//! API keys as the replicated state stores them: a caller's name, roles and stores. The node authenticates and authorizes requests
//! against them.
//!
//! The state never contains a secret. The secret is generated outside the model, and only its hash is stored.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::{Actor, ClusterTime, Roles, StoreId, UtcMillis};

/// The maximum number of API keys below model version 8. See [`crate::Caps`].
pub const MAX_API_KEYS: u64 = 10_000;

/// The maximum number of stores that a key can list. A caller that needs more needs a key without a store restriction.
pub const MAX_KEY_STORES: usize = 1000;

/// How long an enrolment code can be redeemed. It is long enough to fetch the device, and makes a photo of the code worthless soon.
pub const ENROLMENT_TTL_MS: u64 = 15 * 60_000;

/// Replaces the first bytes of the hash of an enrolment code.
const ENROLMENT_MARK: &[u8] = b"ENROLING";

/// The SHA-256 hash of a secret. Secrets are long and random, so an unsalted hash reveals nothing about them.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SecretHash([u8; 32]);

impl SecretHash {
    /// Wraps an already computed hash.
    #[must_use]
    pub const fn new(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    /// The form in which the hash of an enrolment code is stored. No secret has this hash, so the code does not authenticate.
    #[must_use]
    pub fn of_enrolment(mut self) -> Self {
        self.0[..ENROLMENT_MARK.len()].copy_from_slice(ENROLMENT_MARK);
        self
    }

    pub(crate) fn is_enrolment(&self) -> bool {
        self.0.starts_with(ENROLMENT_MARK)
    }

    /// The hash as hexadecimal digits.
    #[must_use]
    pub fn to_hex(self) -> String {
        self.0.iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

impl fmt::Debug for SecretHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SecretHash(…)")
    }
}

/// The error for a string that is not a valid secret hash.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("secretHash must be a SHA-256 as 64 hexadecimal digits")]
pub struct SecretHashError;

impl FromStr for SecretHash {
    type Err = SecretHashError;

    fn from_str(text: &str) -> Result<Self, SecretHashError> {
        if text.len() != 64 || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(SecretHashError);
        }
        let mut bytes = [0; 32];
        for (place, byte) in bytes.iter_mut().enumerate() {
            let digits = &text[2 * place..2 * place + 2];
            *byte = u8::from_str_radix(digits, 16).map_err(|_| SecretHashError)?;
        }
        Ok(Self(bytes))
    }
}

/// An operation on an API key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApiKeyAction {
    /// Creates the key. Creating an identical key again has no effect.
    Create {
        /// The hash of the key's secret.
        secret: SecretHash,
        /// The roles that the key grants.
        roles: Roles,
        /// The stores that the key may access, sorted and without duplicates. `None` means all stores.
        stores: Option<Vec<StoreId>>,
    },
    /// Deletes the key. Its secret no longer authenticates.
    Revoke,
}

/// An operation on the enrolment of a device. An enrolment is an API key that has no secret yet, so it is listed and revoked as one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum EnrolmentAction {
    /// Creates the enrolment, or replaces one that was not redeemed.
    Create {
        /// The hash of the code that redeems it.
        code: SecretHash,
        /// The store in which the device gets the stock role.
        store: StoreId,
    },
    /// Uses up the code, and makes the device's own secret that of the key.
    Redeem {
        /// The hash of the code.
        code: SecretHash,
        /// The hash of the device's secret.
        secret: SecretHash,
    },
    /// Like `Create`, with other roles than the stock role. It needs model version 8.
    CreateWithRoles {
        /// The hash of the code that redeems it.
        code: SecretHash,
        /// The device's store.
        store: StoreId,
        /// The roles that the device gets there.
        roles: Roles,
    },
}

/// The current state of an API key, without its secret or the secret's hash.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiKeyView {
    /// The key's name, which is recorded as the actor of its requests.
    pub name: Actor,
    /// The roles that the key grants.
    pub roles: Roles,
    /// The stores that the key may access. `None` means all stores.
    pub stores: Option<Vec<StoreId>>,
    /// The creation time, in cluster time.
    pub at: ClusterTime,
    /// The creation time in UTC, for display.
    pub at_utc: UtcMillis,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_hash_round_trips_and_is_redacted_in_debug_output() {
        let hash = SecretHash::new(std::array::from_fn(|place| place as u8));
        assert_eq!(hash.to_hex().parse(), Ok(hash));
        assert!(!format!("{hash:?}").contains("01"));
        for bad in ["", "00", &"g".repeat(64), &"0".repeat(65), &"ä".repeat(32)] {
            assert_eq!(bad.parse::<SecretHash>(), Err(SecretHashError), "{bad}");
        }
    }
}
