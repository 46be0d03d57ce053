//! Decides which open units of an order may leave a row, and which others must go with them. Rerouting then finds them a store.

use std::collections::BTreeMap;

use crate::tables::catalog::Components;
use crate::tables::{Hold, Order, RowSlot};
use crate::{Inventory, ItemId, StoreId};

/// An order's units, by row slot.
pub(crate) type Units = BTreeMap<RowSlot, u64>;

/// The row slots and units that move together.
pub(crate) type Bundle = Vec<(RowSlot, u64)>;

/// The row slots of a kit's components in one store, and the units of each in one kit.
type KitRows = Vec<(RowSlot, u64)>;

/// The constraints on moving an order's units: picked units stay in their store, and a kit's components move together.
pub(crate) struct MovableUnits<'a> {
    inventory: &'a Inventory,
    /// The units that a store has picked, or packed as a substitute.
    picked: Units,
    /// The kits that the order records, by the final id of each component.
    kits: BTreeMap<&'a ItemId, Vec<&'a Components>>,
    /// Whether any lines of a store that make up a kit of the catalog count as one.
    infers_kits: bool,
}

impl<'a> MovableUnits<'a> {
    /// Collects the constraints of `order`. Adds the number of examined records to `work`, the caller's measure of cost.
    pub(in crate::state) fn of(
        inventory: &'a Inventory,
        order: &'a Order,
        hold: &Hold,
        work: &mut usize,
    ) -> Self {
        let mut picked = Units::new();
        for line in &order.tagged.substitutes {
            if let Some(row) = inventory.stocked_row(&line.store, &line.item) {
                let units = picked.entry(row).or_default();
                *units = units.saturating_add(line.qty.get());
            }
        }
        for claim in inventory.claims_of(order, hold) {
            let units = picked.entry(claim.row).or_default();
            *units = (*units).max(claim.reserved - claim.unpicked);
        }
        *work += order.tagged.substitutes.len();
        *work += order.tagged.kits.iter().map(|(_, kit)| kit.len()).sum::<usize>();
        Self { infers_kits: !order.tagged.records_all_kits, ..Self::unpaid(inventory, hold, picked) }
    }

    /// Collects the constraints of a cart or an unpaid order: its recorded kits, and the `picked` units, which must stay.
    pub(crate) fn unpaid(inventory: &'a Inventory, hold: &Hold, picked: Units) -> Self {
        let mut kits: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (_, kit) in inventory.kits_of(hold) {
            kit.iter().for_each(|(item, _)| kits.entry(inventory.final_id(item)).or_default().push(kit));
        }
        Self { inventory, picked, kits, infers_kits: false }
    }

    /// The `open` units that may move off `row`, together with the other components of their kits, transitively. Picked units stay, and so
    /// does the rest of a partly picked kit. The result is empty if any of the rows has nothing that may move.
    pub(crate) fn bundle(&self, row: RowSlot, open: &Units, work: &mut usize) -> Bundle {
        let (mut bundle, mut pending) = (Units::new(), vec![row]);
        while let Some(next) = pending.pop() {
            let Some(&qty) = open.get(&next).filter(|_| !bundle.contains_key(&next)) else { continue };
            let (mut in_begun_kits, mut companions) = (0_u64, Vec::new());
            for kit in self.kits_on(next, open, work) {
                // Say that 3 whole kits are open, and a part of 1 is picked. That kit has *begun* and stays, and the other 2 move together.
                let whole = kit.iter().map(|(row, per)| open[row] / per).min().unwrap_or(0);
                let begun =
                    kit.iter().map(|&(row, per)| self.picked_on(row).div_ceil(per)).max().unwrap_or(0);
                for (_, per) in kit.iter().filter(|(row, _)| *row == next) {
                    in_begun_kits = in_begun_kits.saturating_add(begun.min(whole) * per);
                }
                if begun == 0 || begun < whole {
                    companions.extend(kit.iter().map(|&(row, _)| row));
                }
            }
            let movable = qty.saturating_sub(in_begun_kits.max(self.picked_on(next)));
            if movable == 0 {
                // Other kits may have claimed a shared component, and the rest must not leave without it.
                return Bundle::new();
            }
            bundle.insert(next, movable);
            pending.append(&mut companions);
        }
        bundle.into_iter().collect()
    }

    fn picked_on(&self, row: RowSlot) -> u64 {
        self.picked.get(&row).copied().unwrap_or(0)
    }

    /// The kits that contain the item of `row` and whose components all have `open` units in that store.
    fn kits_on(&self, row: RowSlot, open: &Units, work: &mut usize) -> Vec<KitRows> {
        let inventory = self.inventory;
        let (store, item) = (inventory.store_of(row), inventory.item_on(row));
        let recorded = self.kits.get(inventory.final_id(item)).map_or(&[][..], Vec::as_slice);
        let inferred = self.infers_kits.then(|| inventory.catalog.kits_with(item)).into_iter().flatten();
        let open_row = |item| inventory.stocked_row(store, item).filter(|found| open.contains_key(found));
        let mut kits = Vec::new();
        for kit in recorded.iter().copied().chain(inferred.filter(|kit| !recorded.contains(kit))) {
            *work += 1;
            let rows = kit.iter().map(|(item, per)| Some((open_row(item)?, per.get())));
            kits.extend(rows.collect::<Option<KitRows>>());
        }
        kits
    }
}

impl Inventory {
    /// The row that has the goods of `item`, which may have been merged since an order recorded it.
    fn stocked_row(&self, store: &StoreId, item: &ItemId) -> Option<RowSlot> {
        self.find_row(store, item).or_else(|| self.find_row(store, &self.stocked_as(store, item)))
    }
}
