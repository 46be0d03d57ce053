//! Each store's share of a class of recent records, so that a busy store evicts only its own. It is derived from the records.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::Class;
use crate::{ClusterTime, StoreId};

/// The store whose limit a record counts against, by the hash of its id. The records that name no store share the default.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Owner(u64);

impl Owner {
    pub fn of(store: &StoreId) -> Self {
        Self(xxh3_64(store.as_str().as_bytes()))
    }
}

#[derive(Default)]
struct Share {
    by_age: BTreeSet<(ClusterTime, u128)>,
    weight: u64,
}

#[derive(Default)]
pub struct Shares {
    by_owner: BTreeMap<Owner, Share>,
    /// The oldest record of each store that has more than [`Class::lasting_limit`].
    crowded: BTreeSet<(ClusterTime, u128)>,
    /// The stores that have reached [`Class::nearly_full`].
    nearly_full: BTreeSet<Owner>,
}

impl Shares {
    pub(super) fn add(&mut self, class: Class, owner: Owner, record: (ClusterTime, u128), weight: u64) {
        self.change(class, owner, |share| {
            share.by_age.insert(record);
            share.weight += weight;
        });
    }

    pub(super) fn remove(&mut self, class: Class, owner: Owner, record: (ClusterTime, u128), weight: u64) {
        self.change(class, owner, |share| {
            share.by_age.remove(&record);
            share.weight -= weight;
        });
    }

    /// Applies `change` to one store's share, and keeps the `crowded` and `nearly_full` indexes current.
    fn change(&mut self, class: Class, owner: Owner, change: impl FnOnce(&mut Share)) {
        // The records that name no store share one owner, which the shorter window of a crowded store does not apply to.
        let is_crowded = |share: &Share| share.weight > class.lasting_limit() && owner != Owner::default();
        let oldest_if_crowded = |share: &Share| share.by_age.first().copied().filter(|_| is_crowded(share));
        let share = self.by_owner.entry(owner).or_default();
        self.nearly_full.remove(&owner);
        if let Some(oldest) = oldest_if_crowded(share) {
            self.crowded.remove(&oldest);
        }
        change(share);
        self.crowded.extend(oldest_if_crowded(share));
        self.nearly_full.extend((share.weight >= class.nearly_full()).then_some(owner));
        if share.by_age.is_empty() {
            self.by_owner.remove(&owner);
        }
    }

    fn nearly_full(&self) -> impl Iterator<Item = &Share> {
        self.nearly_full.iter().map(|owner| &self.by_owner[owner])
    }

    /// The id of the next record to evict: the oldest one of a store whose weight exceeds `limit`.
    pub fn beyond(&self, limit: u64) -> Option<u128> {
        self.nearly_full().find(|share| share.weight > limit)?.by_age.first().map(|&(_, id)| id)
    }

    /// The time and the id of the oldest record among the stores that have more than [`Class::lasting_limit`].
    pub fn oldest_of_crowded(&self) -> Option<(ClusterTime, u128)> {
        self.crowded.first().copied()
    }

    /// How far back history is complete in all stores that are nearly at their limit: the latest time among their oldest records.
    pub fn oldest_of_nearly_full(&self) -> Option<ClusterTime> {
        self.nearly_full().filter_map(|share| share.by_age.first()).map(|&(at, _)| at).max()
    }
}
