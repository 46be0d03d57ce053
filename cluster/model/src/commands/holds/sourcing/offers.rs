//! Each candidate store's remaining supply for each demand. Offers are computed on first use, and count against the command's budget.

use std::ops::Range;

use super::{Demand, Offer, Plan, Supply, without};
use crate::commands::prelude::*;
use crate::tables::catalog::Components;

/// Stores are examined in stages that end at these positions, in the hope that an early one has everything. The rest are examined
/// together, which is cheaper per store.
const STAGE_ENDS: [usize; 3] = [1, 2, 32];
/// The number of offers for which a store's list is allocated in advance.
const USUAL_OFFERS: usize = 16;

impl Plan<'_> {
    /// Ensures that the first of `candidates` has its offers. The others up to the next of [`STAGE_ENDS`] are loaded in the same batch.
    #[inline]
    pub(super) fn load_stage(
        &mut self,
        inventory: &mut Inventory,
        candidates: Range<usize>,
    ) -> Result<(), Refusal> {
        if self.candidates[candidates.start].offers.is_some() {
            return Ok(());
        }
        let stages = STAGE_ENDS.into_iter().filter(|&end| end > candidates.start);
        self.load_offers(inventory, candidates.start..stages.fold(candidates.end, usize::min))
    }

    /// Computes what each of `candidates` can supply for each unbound demand, unless that is known. Fails if it exhausts the budget.
    pub(super) fn load_offers(
        &mut self,
        inventory: &mut Inventory,
        candidates: Range<usize>,
    ) -> Result<(), Refusal> {
        let mut stores = Vec::with_capacity(candidates.len());
        for position in candidates {
            let candidate = &mut self.candidates[position];
            if candidate.offers.is_none() {
                candidate.offers = Some(Vec::with_capacity(self.demands.len().min(USUAL_OFFERS)));
                candidate.is_silent = inventory.is_silent(candidate.store);
                stores.extend(inventory.stores.find(candidate.store.as_str()).map(|store| (store, position)));
            }
        }
        stores.sort_unstable();
        let (mut rows, mut by_group) = (Vec::new(), BTreeMap::new());
        for turn in 0..self.priority.len() {
            let demand = self.priority[turn];
            let Demand { item_number, group, ref bound, ref kit, is_sold_out, .. } = self.demands[demand];
            if is_sold_out || !bound.is_empty() {
                continue;
            }
            // With several groups, only the stores of this demand's group are examined. Their list is built once for each group.
            let stores = if self.groups.len() == 1 {
                &stores
            } else {
                let is_member =
                    |(_, position): &(u32, usize)| self.groups[group].binary_search(position).is_ok();
                &*by_group
                    .entry(group)
                    .or_insert_with(|| Vec::from_iter(stores.iter().copied().filter(is_member)))
            };
            if let Some(kit) = kit.clone() {
                self.spend(stores.len() * self.demands[demand].weight())?;
                self.load_kit_offers(inventory, demand, &kit, stores);
            } else if let Some(item) = item_number {
                self.spend(stores.len().min(inventory.rows.of_item(item).len()))?;
                inventory.find_item_rows(item, stores, &mut rows);
            }
            for (candidate, row) in rows.drain(..) {
                if let Some(free) = self.supply_of(inventory, candidate, row) {
                    let offer = Offer { demand, row, free };
                    self.candidates[candidate].offers.get_or_insert_default().push(offer);
                }
            }
        }
        Ok(())
    }

    /// Charges `pairs` examined (demand, store) pairs to the command's budget, and refuses the command if that is exhausted.
    fn spend(&mut self, pairs: usize) -> Result<(), Refusal> {
        if let Some(left) = &mut self.budget {
            *left = left.checked_sub(pairs as u64).ok_or(Refusal::TooManyPairs { got: self.pairs })?;
        }
        Ok(())
    }

    /// Adds an offer for a kit in each store that has rows for all components. `stores` pairs interned store ids with candidate positions.
    fn load_kit_offers(
        &mut self,
        inventory: &mut Inventory,
        demand: usize,
        kit: &Components,
        stores: &[(u32, usize)],
    ) {
        // A stop-sale of the kit is not on its components' rows, which stay on sale, so it must be checked here.
        if inventory.stop_sale(self.demands[demand].item).is_some() {
            return;
        }
        for &(store, candidate) in stores {
            let part_row = |(item, per): &(ItemId, Quantity)| {
                let row = inventory.find_interned_row(store, inventory.items.find(item.as_str())?)?;
                self.supply_of(inventory, candidate, row).map(|_| (row, per.get()))
            };
            let Some(rows) = kit.iter().map(part_row).collect::<Option<Vec<_>>>() else { continue };
            let offer =
                Offer { demand, row: rows[0].0, free: whole_kits(self.stock.get_or_insert_default(), &rows) };
            self.candidates[candidate].offers.get_or_insert_default().push(offer);
            self.kit_rows.insert((candidate, demand), rows);
        }
    }

    /// A row's remaining supply after the fixed lines, or `None` if it takes no holds.
    #[inline]
    fn supply_of(&mut self, inventory: &mut Inventory, candidate: usize, row: RowSlot) -> Option<Supply> {
        let [own, taken] = [&self.own, &self.taken].map(|units| units.get(&row).copied().unwrap_or_default());
        let known = inventory.rows.get(row);
        debug_assert_eq!(
            inventory.rows.supply().stores(Some(known.item)).contains(known.store),
            known.has_supply()
        );
        // A retired row offers only the units that the replaced hold has there.
        if own == 0 && known.retired {
            return None;
        }
        let own = own + self.early.get(&known.number.get()).copied().unwrap_or_default();
        let is_silent = self.candidates[candidate].is_silent;
        let free = without(inventory.free_for_sourcing(self.terms, row, own, is_silent), taken);
        Some(self.stock.as_mut().map_or(free, |stock| *stock.entry(row).or_insert(free)))
    }

    pub(super) fn offers(&self, candidate: usize) -> &[Offer] {
        self.candidates[candidate].offers.as_deref().unwrap_or_default()
    }

    /// An offer's remaining supply. With kits, binding one demand only lowers `stock`, because updating all other offers would be quadratic.
    pub(super) fn supply_left(&self, candidate: usize, offer: &Offer) -> Supply {
        match (&self.stock, self.kit_rows.get(&(candidate, offer.demand))) {
            (None, _) => offer.free,
            (Some(stock), None) => stock[&offer.row],
            (Some(stock), Some(rows)) => whole_kits(stock, rows),
        }
    }

    /// Updates the cached supply of one offer from [`Self::supply_left`], if its demand is still unbound.
    pub(super) fn refresh(&mut self, candidate: usize, position: usize) {
        let offer = &self.offers(candidate)[position];
        if self.demands[offer.demand].bound.is_empty() {
            let free = self.supply_left(candidate, offer);
            self.candidates[candidate].offers.get_or_insert_default()[position].free = free;
        }
    }
}

/// The whole kits that the `rows` of their components can supply.
fn whole_kits(stock: &BTreeMap<RowSlot, Supply>, rows: &[(RowSlot, u64)]) -> Supply {
    let kits = rows.iter().map(|(row, per)| stock[row].map(|units| units / per));
    kits.reduce(|least, next| std::array::from_fn(|kind| least[kind].min(next[kind]))).unwrap_or_default()
}
