//! Decides where an order goes when one of its rows is oversold. The list of reroutable orders and the command both use it, so an
//! order is listed only if it would move.

use std::collections::{BTreeMap, BTreeSet};

use super::Inventory;
use crate::inventory::tables::holds::Hold;
use crate::inventory::tables::orders::Order;
use crate::{MAX_RECORDED_LINES, StoreId};

/// By row slot, an order's open units.
type Units = BTreeMap<u32, u64>;

impl Inventory {
    /// The open units of `order` after rerouting, or `None` if nothing may or can move.
    ///
    /// A move replaces the hold. That would void the payment of an unpaid order, and the work of a picker who has begun.
    pub(crate) fn rerouted_lines(&self, order: &Order, hold: &Hold) -> Option<Units> {
        let rerouting = order.progress().rerouting.as_ref()?;
        let may_move = order.awaits_fulfillment()
            && order.progress().picks.is_empty()
            && (order.replacements().len() as u64) < MAX_RECORDED_LINES;
        let short = Vec::from_iter(
            hold.reserved_lines().map(|(row, _)| row).filter(|&row| self.oversold_by(row) > 0),
        );
        // A silent store may have picked the order without our knowing.
        if !may_move
            || short.is_empty()
            || hold.reserved_lines().any(|(row, _)| self.is_silent(self.store_of(row)))
        {
            return None;
        }
        let before: Units = hold.reserved_lines().collect();
        let mut stores =
            Vec::from_iter(self.groups.get(&rerouting.group)?.iter().filter(|store| !self.is_silent(store)));
        let mut after = before.clone();
        for row in short {
            // A store that ships a part of the order anyway adds no parcel.
            let used: BTreeSet<&StoreId> = after.keys().map(|&row| self.store_of(row)).collect();
            stores.sort_by_cached_key(|store| !used.contains(store));
            let offer = |from: u32, store: &StoreId| self.offer(from, store, &before, &after);
            let bundle = self.bundle(row, &after);
            let whole = stores.iter().find_map(|store| {
                let moves = bundle.iter().map(|&(from, qty)| {
                    offer(from, store).filter(|&(_, free)| free >= qty).map(|(to, _)| (from, to, qty))
                });
                moves.collect::<Option<Vec<_>>>()
            });
            let moves = match (whole, &bundle[..]) {
                (Some(moves), _) => moves,
                (None, &[(_, qty)]) if rerouting.allow_split => {
                    let mut missing = qty.min(self.oversold_by(row));
                    let share = |(to, free): (u32, u64)| {
                        let taken = free.min(missing);
                        missing -= taken;
                        (row, to, taken)
                    };
                    stores.iter().filter_map(|store| offer(row, store)).map(share).collect()
                }
                (None, _) => Vec::new(),
            };
            for (from, to, qty) in moves {
                *after.entry(from).or_default() -= qty;
                *after.entry(to).or_default() += qty;
            }
            after.retain(|_, qty| *qty > 0);
        }
        (after != before).then_some(after)
    }

    /// The lines that move with that of `row`. An order does not record its kits, so any lines of a store that make up one stay together.
    fn bundle(&self, row: u32, open: &Units) -> Vec<(u32, u64)> {
        let ordered = |item| self.find_row(self.store_of(row), item).filter(|found| open.contains_key(found));
        let (mut bundle, mut pending) = (Units::new(), vec![row]);
        while let Some(next) = pending.pop() {
            if open.get(&next).is_some_and(|&qty| bundle.insert(next, qty).is_none()) {
                for kit in self.catalog.kits_with(self.items.text(self.rows.get(next).item)) {
                    pending.extend(
                        kit.iter()
                            .map(|(item, _)| ordered(item))
                            .collect::<Option<Vec<_>>>()
                            .unwrap_or_default(),
                    );
                }
            }
        }
        bundle.into_iter().collect()
    }

    /// The row that `store` has for the item of `from`, and the units on its shelf that the moves so far have left.
    fn offer(&self, from: u32, store: &StoreId, before: &Units, after: &Units) -> Option<(u32, u64)> {
        let to = self.find_row(store, self.items.text(self.rows.get(from).item))?;
        let (row, units) = (self.rows.get(to), |lines: &Units| lines.get(&to).copied().unwrap_or(0));
        let free =
            row.sendable().max(0).unsigned_abs().saturating_sub(units(after).saturating_sub(units(before)));
        (to != from && !row.retired).then_some((to, free))
    }

    fn oversold_by(&self, ix: u32) -> u64 {
        let row = self.rows.get(ix);
        row.shortage().saturating_sub(row.backorder_limit.get() + self.extras.get(ix).preordered)
    }

    fn store_of(&self, row: u32) -> &StoreId {
        self.stores.text(self.rows.get(row).store)
    }
}
