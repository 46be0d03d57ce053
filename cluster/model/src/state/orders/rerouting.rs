//! Decides where the unpicked units of an order go when their row is oversold or their store has closed. The list of reroutable orders and
//! the command both use it, so an order is listed only if it would move. A *bundle* is a set of units that move together.

use std::collections::{BTreeMap, BTreeSet};

use super::movable::{MovableUnits, Units};
use super::ranking::Penalty;
use crate::collections::btree::set_of;
use crate::tables::{Hold, Order, RowSlot};
use crate::{GroupId, Inventory, MAX_RECORDED_LINES, OrderId, Rerouting, StayReason, StoreId, TradingState};

/// The source row, the destination row and the number of units.
type Move = (RowSlot, RowSlot, u64);

impl Order {
    /// The order's rerouting settings, if it may move now: it awaits fulfillment, has unpicked units, and can record another move.
    ///
    /// An unpaid order stays, because a move replaces the hold and would void its payment. The list index uses this and is not rebuilt when
    /// the model version rises, so it must not depend on the rules.
    pub(in crate::state) fn active_rerouting(&self, hold: &Hold) -> Option<&Rerouting> {
        self.progress().rerouting.as_ref().filter(|_| {
            let picked: u128 = self.progress().picks.iter().map(|line| u128::from(line.qty.get())).sum();
            self.awaits_fulfillment()
                && picked < hold.reserved_lines().map(|(_, qty)| u128::from(qty)).sum()
                && (self.replacements().len() as u64) < MAX_RECORDED_LINES
        })
    }
}

/// Caches the searches for target stores while a list of reroutable orders is built. Orders that need the same units from the same group
/// share a result. Results are never invalidated, so keep the cache for one page only.
#[derive(Debug, Default)]
pub struct RerouteSearches {
    groups: BTreeMap<GroupId, GroupSearches>,
    /// The stores, rows and kits examined since the list last reset this.
    pub(in crate::state) work: usize,
    /// The work after which an order's further searches are left to the next call.
    pub(in crate::state) max_work: Option<usize>,
    /// Whether that has happened, so that the last order is undecided.
    pub(in crate::state) is_interrupted: bool,
}

#[derive(Debug)]
struct GroupSearches {
    stores: Vec<u32>,
    /// Whether anything can move, by a bundle's items and units and by whether it may be split. The bundle's own store makes no
    /// difference, because an oversold row offers nothing to any order.
    results: BTreeMap<(Vec<(u32, u64)>, bool), bool>,
}

impl RerouteSearches {
    /// Whether [`Inventory::rerouted_lines`] would move anything. One possible move is enough, so this skips the ranking and uses cached
    /// results. If the work budget runs out first, it returns false and sets `is_interrupted`.
    pub(in crate::state) fn would_move(&mut self, inventory: &Inventory, order: &Order, hold: &Hold) -> bool {
        let Self { groups, work, max_work, is_interrupted } = self;
        let Some((rerouting, short)) = inventory.rows_to_leave(order, hold) else { return false };
        let GroupSearches { stores, results } = groups.entry(rerouting.group.clone()).or_insert_with(|| {
            *work += inventory.group(&rerouting.group).map_or(0, <[_]>::len);
            GroupSearches { stores: inventory.live_stores(&rerouting.group), results: BTreeMap::new() }
        });
        let open: Units = hold.reserved_lines().collect();
        let movable = MovableUnits::of(inventory, order, hold, work);
        for row in short {
            let bundle = movable.bundle(row, &open, work);
            if bundle.is_empty() {
                continue;
            }
            let items = bundle.iter().map(|&(row, qty)| (inventory.rows.get(row).item, qty)).collect();
            let known = results.len();
            let can_move = *results.entry((items, rerouting.allow_split)).or_insert_with(|| {
                let offer = |from, store| {
                    *work += 1;
                    inventory.offer(from, store, (&open, &open), &Units::new())
                };
                let splittable = rerouting.allow_split.then(|| inventory.oversold_by(row));
                !Inventory::moves(&bundle, splittable, stores, offer).is_empty()
            });
            // Stopping only after a new result lets every call make progress.
            let is_new_result = results.len() > known;
            *is_interrupted = !can_move && is_new_result && max_work.is_some_and(|most| *work >= most);
            if can_move || *is_interrupted {
                return can_move;
            }
        }
        false
    }
}

impl Inventory {
    /// The open units of `order` after rerouting, or `None` if nothing may or can move.
    pub(crate) fn rerouted_lines(&self, order: &Order, hold: &Hold) -> Option<Units> {
        let (rerouting, short) = self.rows_to_leave(order, hold)?;
        let before: Units = hold.reserved_lines().collect();
        let movable = MovableUnits::of(self, order, hold, &mut 0);
        let missing = Vec::from_iter(short.into_iter().map(|row| (row, self.oversold_by(row))));
        let after =
            self.move_short_lines(rerouting, &movable, (&before, before.clone()), &missing, &Units::new());
        debug_assert_eq!(after != before, RerouteSearches::default().would_move(self, order, hold));
        (after != before).then_some(after)
    }

    /// Returns the `wanted` lines after moving as many as possible off the rows that are `missing` units, to the best stores of the group.
    /// `before` is what the order reserves already. The `overdue` units, which expired holds still reserve, count as free.
    pub(crate) fn move_short_lines(
        &self,
        rerouting: &Rerouting,
        movable: &MovableUnits<'_>,
        (before, wanted): (&Units, Units),
        missing: &[(RowSlot, u64)],
        overdue: &Units,
    ) -> Units {
        let mut stores = self.live_stores(&rerouting.group);
        let mut after = wanted;
        for &(row, missing) in missing {
            let bundle = movable.bundle(row, &after, &mut 0);
            if bundle.is_empty() {
                continue;
            }
            // Prefer stores that already ship a part of the order, because they add no parcel.
            let used: BTreeSet<u32> = set_of(after.keys().map(|&row| self.rows.get(row).store));
            stores.sort_by_cached_key(|store| !used.contains(store));
            let offer = |from, store| self.offer(from, store, (before, &after), overdue);
            let ranked = self.ranked_targets(&bundle, &rerouting.group, &stores, &used, offer);
            let splittable = rerouting.allow_split.then_some(missing);
            for (from, to, qty) in Self::moves(&bundle, splittable, &ranked, offer) {
                *after.entry(from).or_default() -= qty;
                *after.entry(to).or_default() += qty;
            }
            after.retain(|_, qty| *qty > 0);
        }
        after
    }

    /// The order's rerouting settings and the oversold or closed rows that it may leave, or `None` if it must stay.
    fn rows_to_leave<'a>(&self, order: &'a Order, hold: &Hold) -> Option<(&'a Rerouting, Vec<RowSlot>)> {
        let rerouting = order.active_rerouting(hold)?;
        let rows = || hold.reserved_lines().map(|(row, _)| row);
        // A silent store may have picked its lines without our knowing.
        let is_silent =
            |row| self.state_of_row(row) != TradingState::Closed && self.is_silent(self.store_of(row));
        let short = Vec::from_iter(rows().filter(|&row| self.oversold_by(row) > 0 && !is_silent(row)));
        // Under the earlier rules, an order stays as a whole once any store may have begun to pick it.
        let may_be_begun = || !order.progress().picks.is_empty() || rows().any(is_silent);
        let stays = short.is_empty() || (!self.rules().reroutes_by_line && may_be_begun());
        (!stays).then_some((rerouting, short))
    }

    /// The interned numbers of a group's stores that are open and not silent, in order of preference.
    pub(crate) fn live_stores(&self, group: &GroupId) -> Vec<u32> {
        self.group(group).unwrap_or_default().iter().filter_map(|store| self.live_store(store)).collect()
    }

    /// The interned number of a store, if it can take rerouted orders: it is open, and its events are not overdue.
    fn live_store(&self, store: &StoreId) -> Option<u32> {
        let number = self.stores.find(store.as_str()).filter(|_| !self.is_silent(store))?;
        (self.store_records.state(number) == TradingState::Open).then_some(number)
    }

    /// Whether a store of `group` may have a free unit of the item of row `from`. This is only a pre-filter, so it returns true without
    /// checking if that would examine more than `most` stores.
    pub(in crate::state) fn may_have_reroute_target(
        &self,
        from: RowSlot,
        group: &GroupId,
        most: usize,
    ) -> bool {
        let Some(group) = self.groups.get(group) else { return false };
        let (stores, none) = (self.rows.supply().stores(Some(self.rows.get(from).item)), &Units::new());
        let offer =
            |position: usize| self.offer(from, self.live_store(&group.stores[position])?, (none, none), none);
        stores.len().min(group.stores.len()) > most
            || self.group_positions_in(group, stores).filter_map(offer).any(|(_, free)| free > 0)
    }

    /// Ranks the `stores` that have free units of every line of `bundle`. Stores that the order already uses come first, then those with
    /// the lowest penalty under the group's strategy. Ties keep the order of `stores`.
    fn ranked_targets(
        &self,
        bundle: &[(RowSlot, u64)],
        group: &GroupId,
        stores: &[u32],
        used: &BTreeSet<u32>,
        offer: impl Fn(RowSlot, u32) -> Option<(RowSlot, u64)>,
    ) -> Vec<u32> {
        let strategy = self.strategy_of(group);
        let mut ranked = Vec::from_iter(stores.iter().filter_map(|&store| {
            let penalties = bundle.iter().map(|&(from, qty)| {
                let (to, free) = offer(from, store).filter(|&(_, free)| free > 0)?;
                Some(self.penalty(strategy, to, free, qty))
            });
            Some(((!used.contains(&store), penalties.sum::<Option<Penalty>>()?), store))
        }));
        ranked.sort_by_key(|&(rank, _)| rank);
        ranked.into_iter().map(|(_, store)| store).collect()
    }

    /// Plans the moves of `bundle` to the first of `stores` that has all of it. If none does and the bundle is a single line, up to
    /// `shortage` units are split over the stores in order. A `shortage` of `None` forbids splitting.
    fn moves(
        bundle: &[(RowSlot, u64)],
        shortage: Option<u64>,
        stores: &[u32],
        mut offer: impl FnMut(RowSlot, u32) -> Option<(RowSlot, u64)>,
    ) -> Vec<Move> {
        let whole = stores.iter().find_map(|&store| {
            let moves = bundle.iter().map(|&(from, qty)| {
                offer(from, store).filter(|&(_, free)| free >= qty).map(|(to, _)| (from, to, qty))
            });
            moves.collect::<Option<Vec<_>>>()
        });
        match (whole, bundle, shortage) {
            (Some(moves), ..) => moves,
            (None, &[(row, qty)], Some(shortage)) => {
                let mut missing = qty.min(shortage);
                let share = |(to, free): (RowSlot, u64)| {
                    let taken = free.min(missing);
                    missing -= taken;
                    (taken > 0).then_some((row, to, taken))
                };
                stores.iter().filter_map(|&store| offer(row, store)).filter_map(share).collect()
            }
            (None, ..) => Vec::new(),
        }
    }

    /// The row in `store` to which units of row `from` could move, and its free units. These include the `overdue` units, and exclude what
    /// the planned moves (`after` minus `before`) take. `None` if the row is missing, retired, stopped or `from` itself.
    fn offer(
        &self,
        from: RowSlot,
        store: u32,
        (before, after): (&Units, &Units),
        overdue: &Units,
    ) -> Option<(RowSlot, u64)> {
        let to = self.find_interned_row(store, self.rows.get(from).item)?;
        let (row, units) = (self.rows.get(to), |lines: &Units| lines.get(&to).copied().unwrap_or(0));
        let on_shelf = row.sendable().saturating_add_unsigned(units(overdue));
        let planned = units(after).saturating_sub(units(before));
        let free = on_shelf.max(0).unsigned_abs().saturating_sub(planned);
        (to != from && !row.retired && !self.is_row_stopped(to)).then_some((to, free))
    }

    /// Why an open order still has units in `store`, which has closed. Orders that are examined together share `searches`.
    #[must_use]
    pub fn stay_reason(
        &self,
        order: OrderId,
        store: &StoreId,
        searches: &mut RerouteSearches,
    ) -> Option<StayReason> {
        let order = self.order_record(order)?;
        let hold = self.hold_record(order.hold)?;
        let open: Units = hold.reserved_lines().collect();
        let rows = Vec::from_iter(open.keys().copied().filter(|&row| self.store_of(row) == store));
        let movable = MovableUnits::of(self, order, hold, &mut 0);
        if rows.is_empty() {
            return None;
        }
        Some(if order.progress().rerouting.is_none() {
            StayReason::NotReroutable
        } else if !order.awaits_fulfillment() {
            StayReason::Unpaid
        } else if rows.iter().all(|&row| movable.bundle(row, &open, &mut 0).is_empty()) {
            StayReason::Picked
        } else if searches.would_move(self, order, hold) {
            StayReason::AwaitingReroute
        } else if rows.iter().any(|&row| self.is_row_stopped(row)) {
            StayReason::SaleStopped
        } else {
            StayReason::NoStock
        })
    }

    /// The units by which a row's shortage exceeds its backorder limit and pre-orders. In a closed store, the result is unlimited.
    fn oversold_by(&self, ix: RowSlot) -> u64 {
        if self.state_of_row(ix) == TradingState::Closed {
            return u64::MAX;
        }
        let row = self.rows.get(ix);
        row.shortage().saturating_sub(row.backorder_limit.get() + self.extras.get(ix).preordered)
    }
}
