//! Turns the kits and codes that a command names into stocked items. `reserve`, `order` and `facts` call it, and `sourcing` chooses
//! the store of a kit.
//!
//! Content hashes and fingerprints cover what the caller sent, so a retry is recognised whatever the catalog says by then.

use std::collections::{BTreeMap, BTreeSet};

use crate::collections::btree::map_of;
use crate::commands::op::requests::{Basket, Terms};
use crate::state::components_of;
use crate::tables::catalog::Components;
use crate::tables::{HoldSlot, OrderSlot, RowSlot};
use crate::{
    HoldId, Identified, Inventory, ItemId, ItemRef, Line, OrderId, QtyCounts, QtyRule, Quantity, Refusal,
    RowKey, ShortLine, Source, SourcedLine, StoreId, UtcMillis,
};

#[derive(Default)]
pub struct ForcedRows(BTreeMap<StoreId, BTreeSet<ItemId>>);

impl ForcedRows {
    pub fn contains(&self, store: &StoreId, item: &ItemId) -> bool {
        self.0.get(store).is_some_and(|items| items.contains(item))
    }
}

impl Inventory {
    /// Binds the groups and kits of a basket to rows. Returns `None` if it has neither.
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
        if !self.catalog.has_kits() || lines.iter().all(|line| self.catalog.components(&line.item).is_none())
        {
            return Ok(None);
        }
        let lines: Vec<SourcedLine> = lines.iter().cloned().map(SourcedLine::from).collect();
        self.source(terms, &lines, old, allow_partial).map(Some).map_err(|refusal| {
            // A command without groups has the released refusal.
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
            forced
                .0
                .entry(store.clone())
                .or_default()
                .extend(parts.map(|(part, _)| part).chain([item]).cloned());
        }
        forced
    }

    /// The stocked items in `qty` of what a store has named at a time. An event of an `order` means the kit as it was ordered.
    pub(crate) fn goods_of(
        &self,
        named: &ItemRef,
        qty: Quantity,
        rule: QtyRule,
        at: Option<UtcMillis>,
        order: Option<OrderId>,
    ) -> Result<Vec<(ItemId, Quantity)>, Refusal> {
        let (item, qty) = self.units_of(self.resolve(named, at)?, qty.get(), rule)?;
        match order.filter(|_| self.rules().dated_catalog).and_then(|order| self.orders.find(order)) {
            Some(ix) => components_of(&item, self.kit_as_ordered(ix, &item, at), qty),
            None if self.catalog.tags(&item).untracked => components_of(&item, None, qty),
            None => components_of(&item, self.kit_as_of(&item, at), qty),
        }
    }

    /// How an event's quantities are read: as `stated`, or else by the `usual` rule for its kind.
    pub(crate) fn qty_rule(&self, stated: Option<QtyCounts>, usual: QtyRule) -> QtyRule {
        if self.rules().ambiguous_labels_refused {
            stated.map_or(usual, QtyRule::Stated)
        } else {
            QtyRule::Till
        }
    }

    /// The item and its units in a `stated` quantity. An untracked item needs no weight.
    pub(crate) fn units_of(
        &self,
        found: Identified,
        stated: u64,
        rule: QtyRule,
    ) -> Result<(ItemId, u64), Refusal> {
        let units = if self.catalog.tags(self.final_id(&found.item)).untracked {
            found.units_by(stated, rule).unwrap_or(stated)
        } else {
            found.units_by(stated, rule)?
        };
        Ok((found.item, units))
    }

    fn kit_as_ordered(&self, ix: OrderSlot, item: &ItemId, at: Option<UtcMillis>) -> Option<&Components> {
        let order = self.orders.get(ix);
        if let Some((_, parts)) = order.tagged.kits.iter().find(|(kit, _)| kit == item) {
            return Some(parts);
        }
        let (past, placed) = (self.past_kits(item), self.kit_as_of(item, order.created_at().or(at)));
        if placed.is_none() && past.is_empty() {
            return None;
        }
        // The kits of its cart may have been forgotten, or be from before model version 8.
        let lines = || self.holds.get(self.hold_of(ix)).lines.iter();
        let has = |item: &ItemId, qty| {
            lines().any(|line| line.granted >= qty && self.items.text(self.rows.get(line.row).item) == item)
        };
        let mut known = placed.into_iter().chain(past.iter().rev().map(|(_, parts)| parts));
        known
            .find(|parts| parts.iter().all(|(part, per)| has(part, per.get())))
            .or(self.kit_as_of(item, at))
            .filter(|_| !has(item, 1))
    }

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

    pub(crate) fn take_cart_kits(&mut self, hold: HoldId) -> Vec<(ItemId, Components)> {
        let Some(kits) = self.recent.cart_kits().get(hold).cloned() else { return Vec::new() };
        self.recent_mut().cart_kits().remove(hold);
        kits
    }

    pub(crate) fn take_cart_loose_sets(&mut self, hold: HoldId) -> Vec<(ItemId, u64)> {
        let Some(sets) = self.recent.cart_loose_sets().get(hold).cloned() else { return Vec::new() };
        self.recent_mut().cart_loose_sets().remove(hold);
        sets
    }

    /// Lowers the loose sets of a cart or an order until it has at least these `kits`, as far as its units allow.
    #[inline]
    pub(crate) fn lower_loose_sets(&mut self, ix: HoldSlot, kits: &[(ItemId, u64)]) {
        let hold = self.holds.get(ix);
        if kits.is_empty() || self.loose_sets_of(hold).is_empty() {
            return;
        }
        let wanted = kits.iter().map(|(kit, qty)| (kit, *qty));
        let most: BTreeMap<ItemId, u64> =
            self.count_loose_sets(hold, self.kits_of(hold), wanted).into_iter().collect();
        let known = self.loose_sets_of(hold);
        let lowered = known.iter().filter_map(|(kit, count)| Some((kit.clone(), *count.min(most.get(kit)?))));
        let lowered = Vec::from_iter(lowered);
        if lowered == known {
            return;
        }
        let (id, order) = (hold.id, hold.order.and_then(|order| self.orders.find(order)));
        if let Some(order) = order {
            self.change_order_tags(order, |tags| tags.rare.loose_sets = lowered);
        } else if lowered.is_empty() {
            self.recent_mut().cart_loose_sets().remove(id);
        } else {
            self.recent_mut().cart_loose_sets().set(id, lowered);
        }
    }

    /// Replaces each item that has become a kit since its goods were named with its components, because a kit never has a row.
    /// Likewise, it replaces one that has become an alias.
    pub(crate) fn without_kits(&self, lines: Vec<Line>) -> Result<Vec<Line>, Refusal> {
        if !self.rules().dated_catalog {
            return Ok(lines);
        }
        let mut stocked = Vec::new();
        for Line { store, item, qty } in lines {
            let item = self.stocked_as(&store, &item);
            let parts = components_of(&item, self.catalog.components(&item), qty.get())?;
            stocked.extend(parts.into_iter().map(|(item, qty)| Line {
                store: store.clone(),
                item: self.stocked_as(&store, &item),
                qty,
            }));
        }
        Ok(stocked)
    }

    /// The `goods` that move stock in a store, under the ids that they have there. An untracked item still moves `for_document` while
    /// its row has open claims, or an order from before it was marked could never end.
    pub(crate) fn tracked_goods(
        &self,
        store: &StoreId,
        goods: Vec<(ItemId, Quantity)>,
        for_document: bool,
    ) -> Vec<(ItemId, Quantity)> {
        let moves = |item: &ItemId| {
            !self.catalog.tags(item).untracked
                || (for_document && self.find_row(store, item).is_some_and(|ix| self.has_open_claims(ix)))
        };
        goods
            .into_iter()
            .map(|(item, qty)| (self.stocked_as(store, &item), qty))
            .filter(|(item, _)| moves(item))
            .collect()
    }

    pub(super) fn has_open_claims(&self, row: RowSlot) -> bool {
        self.rows.get(row).reserved > 0 || self.transfers.in_transit_on(row) > 0
    }
}
