//! API keys: who a caller is, and what it may do, as the state knows it. The secret itself is never here: it is made
//! outside, and what is kept is its hash.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::{Actor, ClusterTime, StoreId, UtcMillis};

/// How many API keys there may be: the list is in one piece of every snapshot, and a caller is not one till.
pub const MAX_API_KEYS: u64 = 10_000;

/// How many stores a key may be limited to by name: a key for more is one for all.
pub const MAX_KEY_STORES: usize = 1000;

/// What a caller may do. Each includes to look.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
pub enum Role {
    /// Look at stock, holds, orders, movements.
    Read = 1,
    /// Holds and orders.
    Sell = 2,
    /// Rows, deliveries, sales that have happened, stocktakes, transfers.
    Stock = 4,
    /// Everything, keys and members included.
    Admin = 8,
}

impl Role {
    /// Every role.
    pub const ALL: [Self; 4] = [Self::Read, Self::Sell, Self::Stock, Self::Admin];

    /// The role as it is written.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Sell => "sell",
            Self::Stock => "stock",
            Self::Admin => "admin",
        }
    }
}

impl fmt::Display for Role {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// Why a text is no role.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a role must be read, sell, stock or admin, got {0:?}")]
pub struct RoleError(String);

impl FromStr for Role {
    type Err = RoleError;

    fn from_str(text: &str) -> Result<Self, RoleError> {
        let found = Self::ALL.into_iter().find(|role| role.as_str() == text);
        found.ok_or_else(|| RoleError(text.chars().take(16).collect()))
    }
}

/// Some roles, at least one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "u8", into = "u8")]
pub struct Roles(u8);

impl Roles {
    /// The roles of a list; none when it is empty.
    #[must_use]
    pub fn of(roles: &[Role]) -> Option<Self> {
        let bits = roles.iter().fold(0, |bits, role| bits | *role as u8);
        (bits != 0).then_some(Self(bits))
    }

    /// Whether whoever has these may do what `role` is for.
    #[must_use]
    pub const fn allow(self, role: Role) -> bool {
        matches!(role, Role::Read) || self.0 & (role as u8 | Role::Admin as u8) != 0
    }

    /// The roles, the least first.
    #[must_use]
    pub fn list(self) -> Vec<Role> {
        Role::ALL.into_iter().filter(|role| self.0 & *role as u8 != 0).collect()
    }
}

impl TryFrom<u8> for Roles {
    type Error = &'static str;

    fn try_from(bits: u8) -> Result<Self, Self::Error> {
        if (1..16).contains(&bits) { Ok(Self(bits)) } else { Err("a role bit set must be between 1 and 15") }
    }
}

impl From<Roles> for u8 {
    fn from(roles: Roles) -> Self {
        roles.0
    }
}

/// The SHA-256 of a secret. The secret is random and long, so a plain hash of it tells nothing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct SecretHash([u8; 32]);

impl SecretHash {
    /// The hash of these bytes.
    #[must_use]
    pub const fn new(bytes: [u8; 32]) -> Self {
        Self(bytes)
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

/// Why a text is no hash of a secret.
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

/// What can be done to an API key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ApiKeyAction {
    /// Makes it. The same again has no effect.
    Create {
        /// The hash of its secret.
        secret: SecretHash,
        /// What it may do.
        roles: Roles,
        /// The stores that it may do it in, each once and in order; all when absent.
        stores: Option<Vec<StoreId>>,
    },
    /// Takes it away: its secret is good for nothing from here on.
    Revoke,
}

/// An API key as it stands, without its secret or the hash of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApiKeyView {
    /// Its name, which is the actor of what is done with it.
    pub name: Actor,
    /// What it may do.
    pub roles: Roles,
    /// The stores that it may do it in; all when absent.
    pub stores: Option<Vec<StoreId>>,
    /// When it was made, in cluster time.
    pub at: ClusterTime,
    /// The same for people.
    pub at_utc: UtcMillis,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_role_looks_and_an_admin_does_everything() {
        let sell = Roles::of(&[Role::Sell]).unwrap();
        assert!(sell.allow(Role::Read) && sell.allow(Role::Sell));
        assert!(!sell.allow(Role::Stock) && !sell.allow(Role::Admin));
        let admin = Roles::of(&[Role::Admin]).unwrap();
        assert!(Role::ALL.into_iter().all(|role| admin.allow(role)));
        let read = Roles::of(&[Role::Read]).unwrap();
        assert_eq!(Role::ALL.map(|role| read.allow(role)), [true, false, false, false]);
        assert!(Roles::of(&[]).is_none() && Roles::try_from(0).is_err() && Roles::try_from(16).is_err());
        assert!("root".parse::<Role>().is_err());
    }

    #[test]
    fn a_hash_is_read_as_it_is_written_and_not_printed() {
        let hash = SecretHash::new(std::array::from_fn(|place| place as u8));
        assert_eq!(hash.to_hex().parse(), Ok(hash));
        assert!(!format!("{hash:?}").contains("01"));
        for bad in ["", "00", &"g".repeat(64), &"0".repeat(65), &"ä".repeat(32)] {
            assert_eq!(bad.parse::<SecretHash>(), Err(SecretHashError), "{bad}");
        }
    }
}
