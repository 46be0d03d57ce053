//! The units that carts and orders count against launches, and each owner's total, which is derived from them.

use std::collections::{BTreeMap, BTreeSet};

use crate::codec::tagged::tagged;
use crate::inventory::tables::catalog::Components;
use crate::{HoldId, ItemId, Owner};

tagged! {
    /// The launch counters of one cart or order. They stay in memory when it is archived.
    pub struct LaunchBasket {
        /// The cart, or the order's current hold.
        1 => pub hold: Option<HoldId>,
        2 => pub owner: Option<Owner>,
        3 => pub units: Vec<LaunchUnits>,
    }
}

tagged! {
    /// A basket's reserved and sold units of one launch.
    pub struct LaunchUnits {
        /// The id of the launch.
        1 => pub launch: u64,
        2 => pub item: Option<ItemId>,
        /// The stocked items in one unit: the item itself, or the components of a kit as it was ordered.
        3 => pub parts: Components,
        /// The units that count against the limit, which is at least 1.
        4 => pub counted: u64,
        /// The units that are forced, or older than the launch.
        5 => pub exempt: u64,
    }
}

#[derive(Default)]
struct OwnerTotal {
    counted: u64,
    /// The ids of the records that have those units.
    baskets: BTreeSet<u128>,
}

/// The totals by launch and owner. Neither has an entry without units.
#[derive(Default)]
pub struct LaunchTotals(BTreeMap<u64, BTreeMap<Option<Owner>, OwnerTotal>>);

impl LaunchTotals {
    pub(super) fn add(&mut self, id: u128, basket: &LaunchBasket) {
        for units in &basket.units {
            let total = self.0.entry(units.launch).or_default().entry(basket.owner.clone()).or_default();
            total.counted = total.counted.wrapping_add(units.counted);
            total.baskets.insert(id);
        }
    }

    pub(super) fn remove(&mut self, id: u128, basket: &LaunchBasket) {
        for units in &basket.units {
            let Some(owners) = self.0.get_mut(&units.launch) else { continue };
            let Some(total) = owners.get_mut(&basket.owner) else { continue };
            total.counted = total.counted.wrapping_sub(units.counted);
            total.baskets.remove(&id);
            if total.baskets.is_empty() {
                owners.remove(&basket.owner);
            }
            if owners.is_empty() {
                self.0.remove(&units.launch);
            }
        }
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn owner_count(&self, launch: u64) -> u64 {
        self.0.get(&launch).map_or(0, |owners| owners.len() - usize::from(owners.contains_key(&None))) as u64
    }

    pub fn counted(&self, launch: u64, owner: &Owner) -> u64 {
        self.total(launch, owner).map_or(0, |total| total.counted)
    }

    pub fn baskets_of(&self, launch: u64, owner: &Owner) -> Vec<u128> {
        self.total(launch, owner).map_or_else(Vec::new, |total| total.baskets.iter().copied().collect())
    }

    pub fn baskets(&self, launch: u64) -> impl Iterator<Item = u128> {
        self.0.get(&launch).into_iter().flat_map(BTreeMap::values).flat_map(|total| &total.baskets).copied()
    }

    fn total(&self, launch: u64, owner: &Owner) -> Option<&OwnerTotal> {
        self.0.get(&launch)?.get(&Some(owner.clone()))
    }
}
