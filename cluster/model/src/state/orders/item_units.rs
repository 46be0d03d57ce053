//! Tells which units of a cart or an order belong to an item or a kit, and so which of them a stop-sale affects.
//!
//! A hold has one line per row, so a kit's components share their lines with the same items bought separately (*loose* goods). The number
//! of kits is the number of complete sets in the lines, minus the *loose sets*: the complete sets among the loose goods, which are counted
//! when the lines are reserved.
//!
//! Say that a kit is a rattle and two mugs, and an order has the kit and a third mug. Two of the three mugs belong to the kit until it is
//! cancelled or handed over. Units that are handed over count as loose goods as long as the remaining ones still form the kit.
//!
//! A cancellation or an edit names only components, so it may mean either. So an order's loose sets never grow, and are removed first
//! unless the kit is stopped. When in doubt, a recall then finds the kit.

use std::collections::{BTreeMap, BTreeSet};

use crate::tables::catalog::Components;
use crate::tables::{Hold, Order, RowSlot};
use crate::{Inventory, ItemId, ItemUnits, OrderStatus, StoreId};

/// All units of a record on one row.
#[derive(Default)]
struct Units {
    open: u64,
    /// The units that have left the store.
    left: u64,
    returned: u64,
    /// Includes what a weighed line fell short by, so that its kit still counts as complete.
    cancelled: u64,
    /// The part of `open` that stopped kits have claimed so far.
    stopped: u64,
}

type Lines = BTreeMap<RowSlot, Units>;

/// One of the figures of [`Units`], or a sum of them.
type Figure = fn(&Units) -> u64;

/// A component's units in one kit, and its lines.
struct Part<'a> {
    per: u64,
    lines: Vec<(RowSlot, &'a StoreId, &'a Units)>,
}

impl Part<'_> {
    fn total(&self, figure: Figure) -> u64 {
        self.lines.iter().fold(0, |sum, (.., units)| sum.saturating_add(figure(units)))
    }
}

/// The number of complete kits that the units selected by `figure` make up.
fn sets(parts: &[Part<'_>], figure: Figure) -> u64 {
    parts.iter().map(|part| part.total(figure) / part.per).min().unwrap_or(0)
}

/// Distributes the `wanted` units of each component over its rows, up to each row's `figure`. The first pass takes only units that form
/// complete kits within one store, and the second takes the rest.
fn spread(parts: &[Part<'_>], figure: Figure, wanted: impl Fn(&Part<'_>) -> u64) -> BTreeMap<RowSlot, u64> {
    // For each store, the units of each component, in the order of `parts`.
    let mut in_stores = BTreeMap::<&StoreId, Vec<u64>>::new();
    for (position, part) in parts.iter().enumerate() {
        for &(_, store, units) in &part.lines {
            in_stores.entry(store).or_insert_with(|| vec![0; parts.len()])[position] += figure(units);
        }
    }
    let mut found = BTreeMap::new();
    for part in parts {
        let mut rest = wanted(part);
        for is_whole in [true, false] {
            for &(row, store, units) in &part.lines {
                let whole = || in_stores[store].iter().zip(parts).map(|(qty, part)| qty / part.per).min();
                let most = if is_whole { whole().unwrap_or(0) * part.per } else { u64::MAX };
                let taken: &mut u64 = found.entry(row).or_default();
                let more = (figure(units) - *taken).min(most).min(rest);
                *taken += more;
                rest -= more;
            }
        }
    }
    found
}

impl Inventory {
    /// The units of `item` in an order, on each row that has any. For a kit they are those of its components as it was ordered.
    pub(crate) fn item_units(&self, order: &Order, hold: &Hold, item: &ItemId) -> Vec<ItemUnits> {
        let lines = self.totals_on_rows(Some(order), hold);
        let found = match order.tagged.kits.iter().find(|(kit, _)| kit == item) {
            Some(kit) => self.kit_units(&lines, kit, &order.tagged.rare.loose_sets),
            None => self.units_of_items(&lines, |own| self.final_id(own) == self.final_id(item)),
        };
        found.into_values().collect()
    }

    /// The units of an order whose sale is stopped: all of a stopped item, and a stopped kit's share of its components.
    pub(crate) fn stopped_units(&self, order: &Order, hold: &Hold) -> Vec<ItemUnits> {
        let own = hold.lines.iter().map(|line| self.item_on(line.row));
        let others = order.tagged.rare.uncovered.iter().map(|line| &line.item);
        let mut items = own.chain(others).chain(order.tagged.kits.iter().map(|(kit, _)| kit));
        if items.all(|item| self.own_stop_sale(item).is_none()) {
            return Vec::new();
        }
        let mut lines = self.totals_on_rows(Some(order), hold);
        self.stopped_units_in_lines(Some(order), hold, &mut lines).into_values().collect()
    }

    /// Maps each row on which a hold has units under a stop-sale to the stopped item or kit, and to the open units that are unaffected. If
    /// a stopped kit has 2 of the hold's 3 mugs, the mugs' row maps to (kit, 1).
    pub(crate) fn stopped_rows(&self, hold: &Hold) -> BTreeMap<RowSlot, (ItemId, u64)> {
        let stopped_on = |row| self.catalog.has_stop_sales().then(|| self.stopped_item_on(hold, row))?;
        let mut rows = BTreeMap::new();
        rows.extend(
            hold.lines.iter().filter_map(|line| Some((line.row, (stopped_on(line.row)?.clone(), 0)))),
        );
        if !rows.is_empty() && self.rules().recalls_by_unit {
            let order = self.order_with(hold);
            let mut lines = self.totals_on_rows(order, hold);
            let stopped = self.stopped_units_in_lines(order, hold, &mut lines);
            rows.retain(|&row, found| match stopped.get(&row) {
                Some(share) if share.open > 0 => {
                    *found = (share.item.clone(), lines[&row].open - share.open);
                    true
                }
                _ => self.is_row_stopped(row),
            });
        }
        rows
    }

    /// Finds the stopped goods in a hand-over that was just booked, whose units per row are `left`. Units on sale are assumed to leave
    /// first, so a row is returned, with its stopped item or kit, only if more than those have left.
    pub(crate) fn stopped_in_hand_over(
        &self,
        order: &Order,
        left: &BTreeMap<RowSlot, u64>,
    ) -> BTreeMap<RowSlot, ItemId> {
        let hold = self.hold_record(order.hold).expect("an order keeps its hold");
        // Reconstruct the lines as they were before the hand-over.
        let mut before = self.totals_on_rows(Some(order), hold);
        for (&row, &qty) in left {
            let units = before.entry(row).or_default();
            (units.open, units.left) = (units.open + qty, units.left.saturating_sub(qty));
        }
        let mut stopped = self.stopped_units_in_lines(Some(order), hold, &mut before);
        stopped.retain(|row, units| left.get(row).is_some_and(|&qty| units.open + qty > before[row].open));
        stopped.into_iter().map(|(row, units)| (row, units.item)).collect()
    }

    /// The recorded loose sets of a cart or an order: for each kit, the complete sets of its components that were bought separately.
    pub(crate) fn loose_sets_of(&self, hold: &Hold) -> &[(ItemId, u64)] {
        match self.order_with(hold) {
            Some(order) => &order.tagged.rare.loose_sets,
            None if self.catalog.has_kits() => self.recent.cart_loose_sets().list(hold.id),
            None => &[],
        }
    }

    /// The number of real kits in a hold, for each kit that has loose sets and is not stopped. Callers take this before the hold loses
    /// units, so that the loss reduces the loose sets first.
    #[inline]
    pub(crate) fn kits_to_keep(&self, hold: &Hold) -> Vec<(ItemId, u64)> {
        let loose = self.loose_sets_of(hold);
        if loose.is_empty() {
            return Vec::new();
        }
        let sets = self.whole_sets(hold, self.kits_of(hold));
        let on_sale = loose.iter().filter(|(kit, _)| self.own_stop_sale(kit).is_none());
        on_sale
            .filter_map(|(kit, count)| Some((kit.clone(), sets.get(kit)?.saturating_sub(*count))))
            .collect()
    }

    /// Counts the loose sets of a hold that has just reserved `items`: the complete sets in its lines minus the kits that were ordered. If
    /// the lines make up 3 sets and 2 kits were ordered, 1 set is loose. Kits without loose sets are omitted.
    pub(crate) fn count_loose_sets<'a>(
        &self,
        hold: &Hold,
        kits: &[(ItemId, Components)],
        items: impl Iterator<Item = (&'a ItemId, u64)>,
    ) -> Vec<(ItemId, u64)> {
        if kits.is_empty() || !self.rules().recalls_by_unit {
            return Vec::new();
        }
        let mut loose = self.whole_sets(hold, kits);
        for (item, qty) in items {
            if let Some(count) = loose.get_mut(item) {
                *count = count.saturating_sub(qty);
            }
        }
        loose.into_iter().filter(|&(_, count)| count > 0).collect()
    }

    /// For each of `kits`, the complete sets that the hold's units make up, minus the complete sets among its cancelled units.
    fn whole_sets(&self, hold: &Hold, kits: &[(ItemId, Components)]) -> BTreeMap<ItemId, u64> {
        let lines = self.totals_on_rows(self.order_with(hold), hold);
        let mut totals = BTreeMap::<&ItemId, (u64, u64)>::new();
        for (&row, units) in &lines {
            let (all, cancelled) = totals.entry(self.final_id(self.item_on(row))).or_default();
            *all = all.saturating_add(units.open + units.left + units.cancelled);
            *cancelled = cancelled.saturating_add(units.cancelled);
        }
        let mut sets = BTreeMap::new();
        for (kit, components) in kits {
            let parts = self.per_kit(components);
            let whole = |figure: fn(&(u64, u64)) -> u64| {
                parts.iter().map(|(item, per)| totals.get(item).map_or(0, figure) / per).min().unwrap_or(0)
            };
            sets.insert(kit.clone(), whole(|&(all, _)| all) - whole(|&(_, cancelled)| cancelled));
        }
        sets
    }

    fn order_with(&self, hold: &Hold) -> Option<&Order> {
        self.order_record(hold.order?)
    }

    /// The units of each component in one kit, by final id. Components that have been merged into one item are added up.
    fn per_kit<'a>(&'a self, parts: &'a Components) -> BTreeMap<&'a ItemId, u64> {
        let mut per_kit = BTreeMap::new();
        for (item, per) in parts.iter() {
            *per_kit.entry(self.final_id(item)).or_default() += per.get();
        }
        per_kit
    }

    /// Sums the open, handed-over, returned and cancelled units of a cart or an order on each row. Goods that a store has handed over count
    /// as having left, even if the order was cancelled or had expired.
    fn totals_on_rows(&self, order: Option<&Order>, hold: &Hold) -> Lines {
        let mut lines = Lines::new();
        for line in hold.lines.iter() {
            let units = lines.entry(line.row).or_default();
            units.open += line.reserved + line.expired();
            units.left += line.confirmed;
            units.cancelled += line.released;
        }
        let Some(order) = order else { return lines };
        // A weighing is recorded as an edit. What it removed counts as cancelled.
        let weighings = BTreeSet::from_iter(order.tagged.rare.weights.iter().map(|(edit, _)| edit));
        let weighed = order.progress().edits.iter().filter(|edit| weighings.contains(&edit.id));
        for line in weighed.flat_map(|edit| &edit.removed) {
            if let Some(row) = self.row_slot(&line.store, &line.item) {
                lines.entry(row).or_default().cancelled += line.qty.get();
            }
        }
        // *Uncovered* goods were handed over although the order could not take them, for example because it was cancelled.
        for line in &order.tagged.rare.uncovered {
            let Some(row) = self.row_slot(&line.store, &line.item) else { continue };
            let units = lines.entry(row).or_default();
            // The hold of an unpaid order has confirmed them already.
            let confirmed = if order.status == OrderStatus::Placed { units.left } else { 0 };
            let qty = line.qty.get().saturating_sub(confirmed);
            units.left += qty;
            units.cancelled = units.cancelled.saturating_sub(qty);
            if order.status == OrderStatus::Expired {
                units.open = units.open.saturating_sub(qty);
            }
        }
        for line in order.returns().iter().flat_map(|known| &known.lines) {
            if let Some(units) = self.row_slot(&line.store, &line.item).and_then(|row| lines.get_mut(&row)) {
                units.returned = (units.returned + line.qty.get()).min(units.left);
            }
        }
        lines
    }

    /// The stopped units in `lines`, by row. Notes each stopped kit's share in `lines`, so that two kits do not claim the same units.
    fn stopped_units_in_lines(
        &self,
        order: Option<&Order>,
        hold: &Hold,
        lines: &mut Lines,
    ) -> BTreeMap<RowSlot, ItemUnits> {
        let (kits, loose) = match order {
            Some(order) => (&order.tagged.kits[..], &order.tagged.rare.loose_sets[..]),
            None => (self.kits_of(hold), self.loose_sets_of(hold)),
        };
        let mut stopped = self.units_of_items(lines, |item| self.own_stop_sale(item).is_some());
        for kit in kits.iter().filter(|(kit, _)| self.own_stop_sale(kit).is_some()) {
            for (row, more) in self.kit_units(lines, kit, loose) {
                lines.entry(row).or_default().stopped += more.open;
                let add = |known: &mut ItemUnits| {
                    known.open = (known.open + more.open).min(lines[&row].open);
                    known.left = (known.left + more.left).min(lines[&row].left);
                    known.returned = (known.returned + more.returned).min(lines[&row].returned);
                };
                stopped.entry(row).and_modify(add).or_insert(more);
            }
        }
        stopped
    }

    /// The open and handed-over units of the rows whose item `is_wanted`, regardless of kits.
    fn units_of_items(
        &self,
        lines: &Lines,
        is_wanted: impl Fn(&ItemId) -> bool,
    ) -> BTreeMap<RowSlot, ItemUnits> {
        let wanted =
            lines.iter().filter(|&(&row, units)| units.open + units.left > 0 && is_wanted(self.item_on(row)));
        let found = wanted.map(|(&row, &Units { open, left, returned, .. })| {
            let key = self.row_key(row);
            (row, ItemUnits { item: key.item.clone(), row: key, open, left, returned })
        });
        found.collect()
    }

    /// The share of `lines` that belongs to `kit`, by row. Derives how many kits are open, handed over and returned, and then distributes
    /// their components over the rows.
    fn kit_units(
        &self,
        lines: &Lines,
        (kit, components): &(ItemId, Components),
        loose_sets: &[(ItemId, u64)],
    ) -> BTreeMap<RowSlot, ItemUnits> {
        let part = |(item, per)| (item, Part { per, lines: Vec::new() });
        let mut parts = BTreeMap::from_iter(self.per_kit(components).into_iter().map(part));
        for (&row, units) in lines {
            if let Some(part) = parts.get_mut(self.final_id(self.item_on(row))) {
                part.lines.push((row, self.store_of(row), units));
            }
        }
        let parts = Vec::from_iter(parts.into_values());
        // Count the kits: those that were ordered, those of them that were not cancelled, and those that are still open.
        let loose = loose_sets.iter().find(|(known, _)| known == kit).map_or(0, |&(_, count)| count);
        let ordered = sets(&parts, |units| units.open + units.left + units.cancelled).saturating_sub(loose);
        let kept = ordered.saturating_sub(sets(&parts, |units| units.cancelled));
        // A kit of which only some components have ended is still open.
        let begun = ordered.saturating_sub(sets(&parts, |units| units.left + units.cancelled));
        let open_kits = kept.min(sets(&parts, |units| units.open)).max(begun);
        // Assign their components to rows. What was kept and is no longer open has been handed over.
        let open_of =
            |part: &Part<'_>| part.total(|units| units.open).min(open_kits.saturating_mul(part.per));
        let open = spread(&parts, |units| units.open - units.stopped, open_of);
        let left = spread(
            &parts,
            |units| units.left,
            |part| kept.saturating_mul(part.per).saturating_sub(open_of(part)),
        );
        let returned_kits = sets(&parts, |units| units.returned);
        let returned = spread(&parts, |units| units.returned, |part| returned_kits * part.per);
        let rows = open.keys().copied().filter(|row| open[row] + left[row] > 0);
        let units = |row: RowSlot| ItemUnits {
            item: kit.clone(),
            row: self.row_key(row),
            open: open[&row],
            left: left[&row],
            returned: returned[&row].min(left[&row]),
        };
        rows.map(|row| (row, units(row))).collect()
    }
}
