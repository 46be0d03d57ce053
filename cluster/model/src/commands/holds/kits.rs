//! Expands the kits among the lines of a hold, and tracks which of its units belong to a kit.
//!
//! A *loose set* is a kit's worth of components that were ordered separately. A cart with 1 tea set of (1 pot, 2 cups), plus 1 pot and 2
//! cups on their own, has 1 kit and 1 loose set. A stop-sale of the kit does not affect loose sets.

use super::basket::Basket;
use crate::commands::prelude::*;
use crate::tables::catalog::Components;
use crate::{ShortLine, Source, SourcedLine};

#[derive(Default)]
pub struct ForcedRows(BTreeMap<StoreId, BTreeSet<ItemId>>);

impl ForcedRows {
    pub fn contains(&self, store: &StoreId, item: &ItemId) -> bool {
        self.0.get(store).is_some_and(|items| items.contains(item))
    }
}

impl Inventory {
    /// Resolves a basket's groups and kits to lines with a store and a stocked item. Returns `None` if it has neither groups nor kits.
    #[inline]
    pub(crate) fn bind(
        &mut self,
        basket: &Basket<'_>,
        old: Option<HoldSlot>,
        allow_partial: bool,
    ) -> Result<Option<Vec<Line>>, Refusal> {
        let terms = &basket.terms;
        let Some(lines) = basket.fixed.lines else {
            return self.source(terms, basket.sourced, old, allow_partial).map(Some);
        };
        let is_kit = |line: &Line| self.catalog.components(&line.item).is_some();
        if !self.catalog.has_kits() || !lines.iter().any(is_kit) {
            return Ok(None);
        }
        let lines: Vec<SourcedLine> = lines.iter().cloned().map(SourcedLine::from).collect();
        self.source(terms, &lines, old, allow_partial).map(Some).map_err(|refusal| {
            // Clients expect `InsufficientStock`, not `Unsourced`, from a request that names no group.
            let Refusal::Unsourced { lines, omitted } = refusal else { return refusal };
            let short = lines.into_iter().filter_map(|line| {
                let Source::Store(store) = line.source else { return None };
                let row = RowKey { store, item: line.item };
                Some(ShortLine { row, requested: line.requested, available: line.available })
            });
            Refusal::InsufficientStock { lines: short.collect(), omitted }
        })
    }

    /// The rows whose lines the caller has forced, with the components of forced kits.
    pub(crate) fn forced_rows(&self, terms: &Terms<'_>) -> ForcedRows {
        let mut forced = ForcedRows::default();
        for RowKey { store, item } in terms.forced {
            let parts = self.catalog.components(item).into_iter().flat_map(|parts| parts.iter());
            let items = parts.map(|(part, _)| part).chain([item]).cloned();
            forced.0.entry(store.clone()).or_default().extend(items);
        }
        forced
    }

    /// The distinct kits among `items`, sorted, with their current components. A hold records them, because the catalog may change later.
    pub(crate) fn ordered_kits<'a>(
        &self,
        items: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> Vec<(ItemId, Components)> {
        if !self.rules().dated_catalog || !self.catalog.has_kits() {
            return Vec::new();
        }
        let kits = items.filter_map(|(item, _)| Some((item.clone(), self.stocked_components(item)?)));
        map_of(kits).into_iter().collect()
    }

    /// Removes and returns the kits that were recorded for a cart, at its checkout or when its lines are replaced.
    pub(crate) fn take_cart_kits(&mut self, hold: HoldId) -> Vec<(ItemId, Components)> {
        let Some(kits) = self.recent.cart_kits().get(hold).cloned() else { return Vec::new() };
        self.recent_mut().cart_kits().remove(hold);
        kits
    }

    /// Like [`Self::take_cart_kits`], for the cart's loose sets.
    pub(crate) fn take_cart_loose_sets(&mut self, hold: HoldId) -> Vec<(ItemId, u64)> {
        let Some(sets) = self.recent.cart_loose_sets().get(hold).cloned() else { return Vec::new() };
        self.recent_mut().cart_loose_sets().remove(hold);
        sets
    }

    /// Reduces the loose sets recorded for a hold that has lost units, so that the loss falls on them before it falls on its `kits`.
    #[inline]
    pub(crate) fn lower_loose_sets(&mut self, ix: HoldSlot, kits: &[(ItemId, u64)]) {
        let hold = self.holds.get(ix);
        if kits.is_empty() || self.loose_sets_of(hold).is_empty() {
            return;
        }
        // `most` is the loose sets that the hold's remaining units make, once its real kits are set aside.
        let wanted = kits.iter().map(|(kit, qty)| (kit, *qty));
        let most: BTreeMap<ItemId, u64> =
            self.count_loose_sets(hold, self.kits_of(hold), wanted).into_iter().collect();
        let known = self.loose_sets_of(hold);
        let lowered = known.iter().filter_map(|(kit, count)| Some((kit.clone(), *count.min(most.get(kit)?))));
        let lowered = Vec::from_iter(lowered);
        if lowered == known {
            return;
        }
        // An order stores its loose sets itself, and a cart's are in the recent history.
        let (id, order) = (hold.id, hold.order.and_then(|order| self.orders.find(order)));
        if let Some(order) = order {
            self.change_order_tags(order, |tags| tags.rare.loose_sets = lowered);
        } else if lowered.is_empty() {
            self.recent_mut().cart_loose_sets().remove(id);
        } else {
            self.recent_mut().cart_loose_sets().set(id, lowered);
        }
    }
}
