//! Turns the kits and codes that a command names into stocked items. `reserve`, `order` and `facts` call it, and `sourcing` chooses
//! the store of a kit.
//!
//! Content hashes and fingerprints cover what the caller sent, so a retry is recognised whatever the catalog says by then.

use crate::state::components_of;
use crate::tables::catalog::Components;
use crate::tables::{OrderSlot, RowSlot};
use crate::{
    Identified, Inventory, ItemId, ItemRef, Line, OrderId, QtyCounts, QtyRule, Quantity, Refusal, StoreId,
    UtcMillis,
};

impl Inventory {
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
