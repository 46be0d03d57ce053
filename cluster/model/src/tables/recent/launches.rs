//! Purchase limits of launches. A *launch* limits how many units of an item each owner may buy. A *basket* records the units that one cart
//! or order counts against such limits, and the totals for each owner are derived from the baskets.

use std::collections::{BTreeMap, BTreeSet};

use crate::codec::tagged::tagged;
use crate::collections::btree::set_of;
use crate::tables::catalog::Components;
use crate::{HoldId, ItemId, Launch, Owner};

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
        /// The units that count against the limit. With none, the record only says which units a late payment may take again.
        4 => pub counted: u64,
        /// The units that are forced, or older than the launch.
        5 => pub exempt: u64,
    }
}

impl LaunchBasket {
    /// The owner under whom `units` are totalled. It is `None` if no unit is counted, so that exempt units add no owner to the launch.
    fn owner_of(&self, units: &LaunchUnits) -> Option<Owner> {
        self.owner.clone().filter(|_| units.counted > 0)
    }
}

#[derive(Default)]
struct OwnerTotal {
    counted: u64,
    /// The ids of the records that have those units.
    baskets: BTreeSet<u128>,
}

/// The totals by launch and owner. Neither has an entry without records.
#[derive(Default)]
pub struct LaunchTotals {
    launches: BTreeMap<u64, BTreeMap<Option<Owner>, OwnerTotal>>,
    /// The number of owners and the id of each launch that has any. No rule reads it.
    by_size: BTreeSet<(u64, u64)>,
}

impl LaunchTotals {
    pub(super) fn add(&mut self, id: u128, basket: &LaunchBasket) {
        for units in &basket.units {
            let before = self.owner_count(units.launch);
            let total =
                self.launches.entry(units.launch).or_default().entry(basket.owner_of(units)).or_default();
            total.counted = total.counted.wrapping_add(units.counted);
            total.baskets.insert(id);
            self.update_size(units.launch, before);
        }
    }

    pub(super) fn remove(&mut self, id: u128, basket: &LaunchBasket) {
        for units in &basket.units {
            let before = self.owner_count(units.launch);
            let Some(owners) = self.launches.get_mut(&units.launch) else { continue };
            let owner = basket.owner_of(units);
            let Some(total) = owners.get_mut(&owner) else { continue };
            total.counted = total.counted.wrapping_sub(units.counted);
            total.baskets.remove(&id);
            if total.baskets.is_empty() {
                owners.remove(&owner);
            }
            if owners.is_empty() {
                self.launches.remove(&units.launch);
            }
            self.update_size(units.launch, before);
        }
    }

    /// Re-sorts `launch` in `by_size` if its number of owners is no longer `before`.
    fn update_size(&mut self, launch: u64, before: u64) {
        let owners = self.owner_count(launch);
        if owners != before {
            self.by_size.remove(&(before, launch));
            self.by_size.extend((owners > 0).then_some((owners, launch)));
        }
    }

    /// The number of owners and the id of each launch that has owners, the largest first.
    pub fn largest_first(&self) -> impl Iterator<Item = (u64, u64)> {
        self.by_size.iter().rev().copied()
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.launches.is_empty()
    }

    pub fn owner_count(&self, launch: u64) -> u64 {
        let Some(owners) = self.launches.get(&launch) else { return 0 };
        // The entry `None` collects the baskets that count against nobody.
        (owners.len() - usize::from(owners.contains_key(&None))) as u64
    }

    /// The number of distinct owners across `launch` and the launches that it has absorbed when items were merged.
    pub fn owner_count_with_merged(&self, launch: &Launch) -> u64 {
        let merged =
            launch.merged.iter().filter_map(|id| self.launches.get(id)).flat_map(BTreeMap::keys).flatten();
        let others = set_of(merged.filter(|owner| self.total(launch.id, owner).is_none()));
        self.owner_count(launch.id) + others.len() as u64
    }

    /// The units that count against `owner`'s limit in `launch`, including those of absorbed launches.
    pub fn counted(&self, launch: &Launch, owner: &Owner) -> u64 {
        let totals = launch.ids().filter_map(|id| self.total(id, owner));
        totals.fold(0, |sum, total| sum.saturating_add(total.counted))
    }

    pub fn baskets_of(&self, launch: &Launch, owner: &Owner) -> Vec<u128> {
        let totals = launch.ids().filter_map(|id| self.total(id, owner));
        totals.flat_map(|total| &total.baskets).copied().collect()
    }

    pub fn baskets(&self, launch: u64) -> impl Iterator<Item = u128> {
        let totals = self.launches.get(&launch).into_iter().flat_map(BTreeMap::values);
        totals.flat_map(|total| &total.baskets).copied()
    }

    fn total(&self, launch: u64, owner: &Owner) -> Option<&OwnerTotal> {
        self.launches.get(&launch)?.get(&Some(owner.clone()))
    }
}
