//! Narrows a group of stores with the supply index, which has for each item the stores that have some to sell.

use crate::Inventory;
use crate::tables::catalog::Components;
use crate::tables::groups::Group;
use crate::tables::rows::supply::StoreSet;

/// Sourcing narrows a group if it has this many stores for each store with supply. Otherwise a plain scan soon finds one.
pub const NARROWING_RATIO: usize = 2;

impl Inventory {
    /// The interned number of the kit's component that the fewest stores can sell, or `None` if no store has ever had it.
    pub(crate) fn scarcest_component(&self, kit: &Components) -> Option<u32> {
        let items = kit.iter().map(|(item, _)| self.items.find(item.as_str()));
        items.min_by_key(|&item| self.rows.supply().stores(item).len()).flatten()
    }

    /// Intersects `group` with `stores`, and returns positions in the group, in any order. It iterates over the smaller of the two.
    pub(crate) fn group_positions_in(&self, group: &Group, stores: &StoreSet) -> impl Iterator<Item = usize> {
        // One of the two lengths is 0, which turns off that half of the chain below. This gives both cases one iterator type.
        let (of_set, of_group) =
            if stores.len() < group.stores.len() { (stores.len(), 0) } else { (0, group.stores.len()) };
        let position = |store| group.position(self.stores.text(store), self.stores.hash(store));
        let is_among = |&position: &usize| {
            self.stores.find(group.stores[position].as_str()).is_some_and(|store| stores.contains(store))
        };
        stores.iter().take(of_set).filter_map(position).chain((0..of_group).filter(is_among))
    }
}
