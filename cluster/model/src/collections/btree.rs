//! Builds the small maps and sets that a rule works with.
//!
//! `collect` sorts its input first, which compiles one copy of the sort for each call site. These functions insert instead. Prefer
//! `collect` for a whole table, because it fills the tree's nodes.

use std::collections::{BTreeMap, BTreeSet};

/// If a key occurs several times, its last value is kept.
pub fn map_of<K: Ord, V>(entries: impl IntoIterator<Item = (K, V)>) -> BTreeMap<K, V> {
    let mut map = BTreeMap::new();
    for (key, value) in entries {
        map.insert(key, value);
    }
    map
}

pub fn set_of<T: Ord>(values: impl IntoIterator<Item = T>) -> BTreeSet<T> {
    let mut set = BTreeSet::new();
    for value in values {
        set.insert(value);
    }
    set
}
