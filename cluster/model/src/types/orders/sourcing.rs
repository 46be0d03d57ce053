//! Store groups, and lines that leave the choice of store to the state machine.
//!
//! A group has no balance of its own, because overlapping groups would oversell. `apply` binds each line to concrete rows in the
//! same step that reserves them.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{GroupId, ItemId, Line, Quantity, StoreId};

/// The maximum number of groups. It allows a group of nearby stores for every store of a large chain.
pub const MAX_GROUPS: u64 = 10_000;
/// The maximum number of stores in a group below model version 8. See [`crate::Caps`].
pub const MAX_GROUP_STORES: usize = 1000;
/// The number of item and store pairs that every release accepts in one availability read, or in the group lines of one command.
/// They take about a millisecond. See [`crate::Caps`] for model version 8.
pub const MAX_PAIRS: u64 = 10_000;

/// Where a line's units come from.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Source {
    /// The units come from this store.
    Store(StoreId),
    /// The units come from stores of a group.
    Group {
        /// The group whose stores are considered.
        group: GroupId,
        /// Whether several stores may share the line if no single store has enough.
        allow_split: bool,
    },
}

/// A quantity of an item, from a store or from a group of stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SourcedLine {
    /// Where the units come from.
    pub source: Source,
    /// The item to reserve.
    pub item: ItemId,
    /// The number of units to reserve.
    pub qty: Quantity,
}

impl SourcedLine {
    /// The line as a [`Line`], or `None` if it names a group.
    #[must_use]
    pub fn fixed(&self) -> Option<Line> {
        let Source::Store(store) = &self.source else { return None };
        Some(Line { store: store.clone(), item: self.item.clone(), qty: self.qty })
    }
}

impl From<Line> for SourcedLine {
    fn from(Line { store, item, qty }: Line) -> Self {
        Self { source: Source::Store(store), item, qty }
    }
}

/// A line that its store or group cannot supply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct UnsourcedLine {
    /// The store or group that the line named.
    pub source: Source,
    /// The item that is short.
    pub item: ItemId,
    /// The requested quantity.
    pub requested: u64,
    /// The most that the line could get: from the best single store, or from all stores together if it may be split.
    pub available: i64,
    /// Set if the item's launch refuses the line. `requested` is then what the request adds, and `available` what its owner may add.
    #[serde(skip)]
    pub launch: Option<Box<crate::LaunchRefusal>>,
}

/// How a group chooses among stores that can supply equally many lines.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
#[non_exhaustive]
pub enum Strategy {
    /// The earliest of the stores in which the fewest lines reach into a ranking buffer.
    #[default]
    Ordered,
    /// The store with the lowest sum of 1 / (units left + 1) over the lines.
    Deepest,
}

impl Strategy {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ordered => "ORDERED",
            Self::Deepest => "DEEPEST",
        }
    }

    /// The strategy, unless it is the default, which encodings and responses omit.
    #[must_use]
    pub fn unless_default(self) -> Option<Self> {
        (self != Self::default()).then_some(self)
    }
}

/// An ordered list of stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct GroupView {
    /// The id by which lines and availability reads name the group.
    pub group: GroupId,
    /// The stores in order of preference.
    pub stores: Vec<StoreId>,
    /// How ties between the stores are broken.
    #[serde(skip)]
    pub strategy: Strategy,
}

impl GroupView {
    /// The version that a conditional request must state: a hash of the stores and the strategy.
    #[must_use]
    pub fn version(&self) -> u64 {
        crate::codec::version_of(&(&self.stores, self.strategy))
    }

    /// The group that `stores` defines. A repeated store keeps its first position.
    pub(crate) fn new(group: &GroupId, stores: &[StoreId], strategy: Strategy) -> Self {
        let mut seen = BTreeSet::new();
        Self {
            group: group.clone(),
            stores: stores.iter().filter(|store| seen.insert(*store)).cloned().collect(),
            strategy,
        }
    }
}
