//! The roles of API keys and tokens. The *limited* roles `browse`, `till` and `floor` each allow a part of what `stock` does.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A set of permissions. Every role includes read access, but `sell` sees no costs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
pub enum Role {
    /// Read stock, holds, orders, movements and costs.
    Read = 1,
    /// Create and change holds and orders, and read everything but costs.
    Sell = 2,
    /// Manage rows and transfers, and record deliveries, completed sales and stocktakes.
    Stock = 4,
    /// Full access, including API keys and cluster membership.
    Admin = 8,
}

impl Role {
    /// All roles, in declaration order.
    pub const ALL: [Self; 4] = [Self::Read, Self::Sell, Self::Stock, Self::Admin];

    /// The role's lowercase name.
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

/// The error for a string that is not the name of a role.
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

/// Any role, including the limited roles `browse`, `till` and `floor`.
// `Role` cannot gain variants, because released clients match on it and parse it strictly.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[repr(u8)]
#[non_exhaustive]
pub enum RoleName {
    /// Read stock, holds, orders, movements and costs.
    Read = Role::Read as u8,
    /// Create and change holds and orders, and read everything but costs.
    Sell = Role::Sell as u8,
    /// Manage rows and transfers, and record deliveries, completed sales and stocktakes.
    Stock = Role::Stock as u8,
    /// Full access, including API keys and cluster membership.
    Admin = Role::Admin as u8,
    /// Read availability and the catalog.
    Browse = 16,
    /// Look up stock, send heartbeats, report sales and returns, and void its own events.
    Till = 32,
    /// Do a store's daily tasks, but not post a stocktake or undo another caller's movement.
    Floor = 64,
}

impl RoleName {
    const ALL: [Self; 7] =
        [Self::Read, Self::Sell, Self::Stock, Self::Admin, Self::Browse, Self::Till, Self::Floor];

    /// The role's lowercase name.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Sell => "sell",
            Self::Stock => "stock",
            Self::Admin => "admin",
            Self::Browse => "browse",
            Self::Till => "till",
            Self::Floor => "floor",
        }
    }

    /// Whether this is `browse`, `till` or `floor`.
    #[must_use]
    pub const fn is_limited(self) -> bool {
        Roles(self as u8).has_limited()
    }
}

impl FromStr for RoleName {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let found = Self::ALL.into_iter().find(|role| role.as_str() == text);
        found.ok_or("a role must be read, sell, stock or admin, or the limited browse, till or floor")
    }
}

/// A non-empty set of roles.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(try_from = "u8", into = "u8")]
pub struct Roles(u8);

impl Roles {
    /// The set of the listed roles, or `None` if the list is empty.
    #[must_use]
    pub fn of(roles: &[Role]) -> Option<Self> {
        let bits = roles.iter().fold(0, |bits, role| bits | *role as u8);
        (bits != 0).then_some(Self(bits))
    }

    /// The set of the roles in both lists, or `None` if they are empty.
    #[must_use]
    pub fn of_both(roles: &[Role], more: &[RoleName]) -> Option<Self> {
        let bits = more.iter().fold(Self::of(roles).map_or(0, u8::from), |bits, role| bits | *role as u8);
        (bits != 0).then_some(Self(bits))
    }

    /// Whether these roles grant `role`. Every role but `browse` and `till` grants `Read`, and `Admin` grants every role.
    #[must_use]
    pub const fn allow(self, role: Role) -> bool {
        let granting = match role {
            Role::Read => !(RoleName::Browse as u8 | RoleName::Till as u8),
            Role::Sell | Role::Stock | Role::Admin => role as u8 | Role::Admin as u8,
        };
        self.0 & granting != 0
    }

    /// Whether these roles may see costs and stock value: with `stock`, or with `read` and no limited role. A limited role marks a key that
    /// is on a shop floor or in a browser.
    #[must_use]
    pub const fn see_costs(self) -> bool {
        self.allow(Role::Stock) || (self.contains(RoleName::Read) && !self.has_limited())
    }

    /// Whether the set has exactly this role. Unlike [`Self::allow`], it ignores roles that imply it.
    #[must_use]
    pub const fn contains(self, role: RoleName) -> bool {
        self.0 & role as u8 != 0
    }

    /// Whether the set has a limited role.
    #[must_use]
    pub const fn has_limited(self) -> bool {
        self.contains(RoleName::Browse) || self.contains(RoleName::Till) || self.contains(RoleName::Floor)
    }

    /// The limited roles in the set.
    #[must_use]
    pub fn limited(self) -> Vec<RoleName> {
        RoleName::ALL.into_iter().filter(|&role| role.is_limited() && self.contains(role)).collect()
    }

    /// The roles in the set that are not limited ones, in the order in which `Role` declares them.
    #[must_use]
    pub fn list(self) -> Vec<Role> {
        Role::ALL.into_iter().filter(|role| self.0 & *role as u8 != 0).collect()
    }
}

impl From<RoleName> for Roles {
    fn from(role: RoleName) -> Self {
        Self(role as u8)
    }
}

impl TryFrom<u8> for Roles {
    type Error = &'static str;

    fn try_from(bits: u8) -> Result<Self, Self::Error> {
        if (1..128).contains(&bits) {
            Ok(Self(bits))
        } else {
            Err("a role bit set must be between 1 and 127")
        }
    }
}

impl From<Roles> for u8 {
    fn from(roles: Roles) -> Self {
        roles.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_role_can_read_and_admin_implies_all_roles() {
        let sell = Roles::of(&[Role::Sell]).unwrap();
        assert!(sell.allow(Role::Read) && sell.allow(Role::Sell));
        assert!(!sell.allow(Role::Stock) && !sell.allow(Role::Admin));
        let admin = Roles::of(&[Role::Admin]).unwrap();
        assert!(Role::ALL.into_iter().all(|role| admin.allow(role)));
        let read = Roles::of(&[Role::Read]).unwrap();
        assert_eq!(Role::ALL.map(|role| read.allow(role)), [true, false, false, false]);
        assert!(Roles::of(&[]).is_none() && Roles::try_from(0).is_err() && Roles::try_from(128).is_err());
        assert!("root".parse::<Role>().is_err());
    }

    #[test]
    fn only_read_stock_and_admin_see_costs() {
        use RoleName::{Admin, Browse, Floor, Read, Sell, Stock, Till};
        let see_costs = |roles: &[RoleName]| Roles::of_both(&[], roles).unwrap().see_costs();
        for roles in [&[Read][..], &[Stock], &[Admin], &[Sell, Read], &[Floor, Stock]] {
            assert!(see_costs(roles), "{roles:?}");
        }
        for roles in [&[Sell][..], &[Browse], &[Till], &[Floor], &[Sell, Till], &[Floor, Read]] {
            assert!(!see_costs(roles), "{roles:?}");
        }
    }
}
