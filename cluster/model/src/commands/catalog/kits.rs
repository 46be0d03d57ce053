//! Resolves the kits and codes in a command to stocked items. A *kit* has no row of its own, and stands for its components.
//!
//! Content hashes and fingerprints cover what the caller sent, so a retry is recognised whatever the catalog says by then.

use crate::commands::prelude::*;
use crate::state::components_of;
use crate::tables::catalog::Components;
use crate::{Identified, ItemRef, QtyCounts, QtyRule};

impl Inventory {
    /// Resolves `qty` of an item or code, as of time `at`, to stocked items. For an `order`, a kit has the components it was ordered with.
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

    /// Whether an event's quantity counts scanned labels or units: as the sender `stated`, or else by the `usual` rule for its kind.
    pub(crate) fn qty_rule(&self, stated: Option<QtyCounts>, usual: QtyRule) -> QtyRule {
        let rule = stated.map_or(usual, QtyRule::Stated);
        if self.rules().ambiguous_labels_refused { rule } else { QtyRule::Till }
    }

    /// Converts the `stated` quantity of a scan to units of its item. An untracked item moves no stock, so its conversion may fail.
    pub(crate) fn units_of(
        &self,
        found: Identified,
        stated: u64,
        rule: QtyRule,
    ) -> Result<(ItemId, u64), Refusal> {
        let is_untracked = self.catalog.tags(self.final_id(&found.item)).untracked;
        let units = found.units_by(stated, rule);
        Ok((found.item, if is_untracked { units.unwrap_or(stated) } else { units? }))
    }

    /// The components that kit `item` had in order `ix`, or `None` if it was not ordered as a kit. If the order has not recorded them, this
    /// takes the first definition that the order's lines cover: that at its creation, then past ones. The fallback is that at `at`.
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
        // An order that has a line of `item` itself bought it as a plain item.
        known
            .find(|parts| parts.iter().all(|(part, per)| has(part, per.get())))
            .or(self.kit_as_of(item, at))
            .filter(|_| !has(item, 1))
    }

    /// Rewrites stored lines for the current catalog: an item that has become a kit yields its components, and a merged one its new id.
    pub(crate) fn resolve_kits_and_aliases(&self, lines: Vec<Line>) -> Result<Vec<Line>, Refusal> {
        if !self.rules().dated_catalog {
            return Ok(lines);
        }
        let mut stocked = Vec::new();
        for Line { store, item, qty } in lines {
            let item = self.stocked_as(&store, &item);
            for (part, qty) in components_of(&item, self.catalog.components(&item), qty.get())? {
                stocked.push(Line { store: store.clone(), item: self.stocked_as(&store, &part), qty });
            }
        }
        Ok(stocked)
    }

    /// Maps `goods` to their ids in `store` and drops untracked items. With `for_document`, an untracked item is kept while its row has
    /// reserved or in-transit units, because an order or transfer from when it was tracked could otherwise never end.
    pub(crate) fn tracked_goods(
        &self,
        store: &StoreId,
        goods: Vec<(ItemId, Quantity)>,
        for_document: bool,
    ) -> Vec<(ItemId, Quantity)> {
        let is_tracked = |(item, _): &(ItemId, Quantity)| {
            !self.catalog.tags(item).untracked
                || (for_document && self.find_row(store, item).is_some_and(|ix| self.has_open_claims(ix)))
        };
        goods.into_iter().map(|(item, qty)| (self.stocked_as(store, &item), qty)).filter(is_tracked).collect()
    }

    /// Whether a row has units that are reserved or in transit.
    pub(super) fn has_open_claims(&self, row: RowSlot) -> bool {
        self.rows.get(row).reserved > 0 || self.transfers.in_transit_on(row) > 0
    }
}
