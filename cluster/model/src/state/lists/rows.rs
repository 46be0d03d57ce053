//! The lists of stores, of a store's rows, and of oversold rows.

use super::orders::MOVABLE;
use super::{MAX_EXAMINED, scan};
use crate::tables::RowSlot;
use crate::tables::list_index::{Classes, Condition, Facet, Listing, MAX_MERGED, merge};
use crate::{Inventory, RowView, Scan, SearchText, StoreId, TradingState};

const OVERSOLD: Classes = 1;
/// The oversold rows with an order that may be rerouted.
const WITH_MOVABLE_ORDERS: Classes = 2;

/// Selects rows of a store. A row must meet every condition that is set.
#[derive(Debug, Clone, Copy, Default)]
#[non_exhaustive]
pub struct RowFilter<'a> {
    /// The item id starts with this text.
    pub prefix: &'a str,
    /// The row is neither retired nor stopped, and its sellable quantity is at or below its low-stock level.
    pub low_stock: bool,
    /// Like `low_stock`, with a level of 0 for a row that has none. Closed stores and untracked items need no stock, and never match.
    pub low_or_sold_out: bool,
    /// The row is oversold.
    pub oversold: bool,
    /// This text occurs in the item's id, name and codes.
    pub contains: Option<&'a SearchText>,
}

impl Inventory {
    /// Lists up to `limit` stores after `after` in id order, each with its number of rows, and returns whether more follow. A store is
    /// listed if it has rows or a record, and is in `only` if that is given.
    #[must_use]
    pub fn stocked_stores(
        &self,
        only: Option<&[StoreId]>,
        after: Option<&StoreId>,
        limit: usize,
    ) -> (Vec<(StoreId, u64)>, bool) {
        let numbers: Vec<u32> = match only {
            Some(stores) => stores.iter().filter_map(|store| self.stores.find(store.as_str())).collect(),
            None => (0..).take(self.stores.len()).collect(),
        };
        let stores =
            numbers.into_iter().map(|ix| (self.stores.text(ix), self.rows.of_store(ix).len() as u64));
        let exists = |store, rows| rows > 0 || self.store_record(store).is_some();
        let mut stores =
            Vec::from_iter(stores.filter(|&(store, rows)| Some(store) > after && exists(store, rows)));
        let has_more = stores.len() > limit;
        if has_more {
            stores.select_nth_unstable(limit);
            stores.truncate(limit);
        }
        stores.sort_unstable();
        stores.dedup();
        (stores.into_iter().map(|(store, rows)| (store.clone(), rows)).collect(), has_more)
    }

    /// Up to `limit` matching rows of a store, in creation order.
    #[must_use]
    pub fn scan_rows(
        &self,
        store: &StoreId,
        filter: &RowFilter<'_>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<RowView> {
        let matching = |ix| self.row_matches(ix, filter).then(|| self.row_view(ix));
        match filter.oversold.then(|| self.oversold_rows_after(store, after)).flatten() {
            Some(rows) => scan(rows.into_iter(), limit, matching),
            None => scan(self.store_rows_after(store, after), limit, matching),
        }
    }

    /// Counts the matching rows in the part of a store that follows `after`, and returns the cursor of the next part.
    #[must_use]
    pub fn count_rows(
        &self,
        store: &StoreId,
        filter: &RowFilter<'_>,
        after: Option<u64>,
    ) -> (u64, Option<u64>) {
        let rows = self.store_rows_after(store, after);
        let part = scan(rows, usize::MAX, |ix| self.row_matches(ix, filter).then_some(()));
        (part.items.len() as u64, part.resume)
    }

    fn row_matches(&self, ix: RowSlot, filter: &RowFilter<'_>) -> bool {
        let (row, extra) = (self.rows.get(ix), self.extras.get(ix));
        let item = || self.items.text(row.item);
        let is_low = |level: u64| {
            !row.retired && !extra.sale_stopped && i128::from(extra.signalled(row)) <= i128::from(level)
        };
        let needs_stock =
            || self.state_of_row(ix) != TradingState::Closed && !self.item_tags(item()).untracked;
        (!filter.oversold || row.is_oversold(extra.preordered))
            && (!filter.low_stock || extra.low_stock_at.is_some_and(is_low))
            && (!filter.low_or_sold_out || (is_low(extra.low_stock_at.unwrap_or(0)) && needs_stock()))
            && item().as_str().starts_with(filter.prefix)
            && filter.contains.is_none_or(|text| self.item_contains(item(), text))
    }

    /// Up to `limit` oversold rows of `stores`, or of all stores. The cursor is the row's slot, so the order is stable but arbitrary.
    #[must_use]
    pub fn scan_oversold(
        &self,
        stores: Option<&[StoreId]>,
        after: Option<u64>,
        limit: usize,
    ) -> Scan<RowView> {
        let is_wanted = self.row_test(stores, None);
        let lists = self.oversold.candidates(OVERSOLD, self.on_rows(stores, None).as_slice());
        let rows = merge(lists, after.map_or(0, |after| after.saturating_add(1)));
        scan(rows.map(|(_, ix)| (ix.into(), ix)), limit, |ix| {
            let row = self.rows.get(ix);
            let is_match = !row.removed && row.is_oversold(self.extras.get(ix).preordered) && is_wanted(ix);
            is_match.then(|| self.row_view(ix))
        })
    }

    /// The creation numbers and slots of a store's rows that were created after the row with the number `after`.
    pub(in crate::state) fn store_rows_after(
        &self,
        store: &StoreId,
        after: Option<u64>,
    ) -> impl Iterator<Item = (u64, RowSlot)> + use<'_> {
        let rows = self.slots_in_store(store);
        let number = |ix: RowSlot| self.rows.get(ix).number.get();
        let start = after.map_or(0, |after| rows.partition_point(|&ix| number(ix) <= after));
        rows[start..].iter().map(move |&ix| (number(ix), ix))
    }

    /// Like `store_rows_after`, for oversold rows only. Returns `None` if the store is unknown or has too many to sort in one call.
    fn oversold_rows_after(&self, store: &StoreId, after: Option<u64>) -> Option<Vec<(u64, RowSlot)>> {
        let facet = Facet::Store(self.stores.find(store.as_str())?);
        (self.oversold.count(OVERSOLD, facet) <= MAX_EXAMINED).then(|| {
            let rows = merge(self.oversold.candidates(OVERSOLD, &[vec![facet.only()]]), 0);
            let mut rows = Vec::from_iter(rows.map(|(_, ix)| (self.rows.get(ix).number.get(), ix)));
            rows.retain(|&(number, ix)| Some(number) > after && !self.rows.get(ix).removed);
            rows.sort_unstable();
            rows
        })
    }

    /// The index condition for orders that may need rerouting: those in a closed store, and those on an oversold row whose item another
    /// store of their group may have. Returns `None` if there are more than `most` such stores and rows.
    pub(super) fn on_oversold_rows(&self, most: usize) -> Option<Condition> {
        let closed = self.store_records.closed();
        let count = self.oversold.count(WITH_MOVABLE_ORDERS, Facet::All) + closed.len();
        if count > most.min(MAX_MERGED) {
            return None;
        }
        let rows = merge(self.oversold.candidates(WITH_MOVABLE_ORDERS, &[]), 0).flat_map(|(_, ix)| {
            self.movable_orders_on(ix).filter_map(move |(facet, orders)| match facet {
                // A facet's `group` is the interned number plus one. With 0 the group is unknown, so the orders remain candidates.
                Facet::Row { group: group @ 1.., .. } => {
                    let group = self.rerouting_groups.text(u32::from(group) - 1);
                    self.may_have_reroute_target(ix, group, orders).then_some(facet)
                }
                _ => Some(facet),
            })
        });
        Some(rows.chain(closed.iter().copied().map(Facet::Store)).map(Facet::only).collect())
    }

    /// For each rerouting group with movable orders on the row, its index facet and the number of those orders.
    fn movable_orders_on(&self, ix: RowSlot) -> impl Iterator<Item = (Facet, usize)> {
        let row = self.rows.get(ix);
        let lists = self.orders.lists.lists(MOVABLE, Facet::rows(row.item, row.store, row.store));
        lists.map(|(&facet, orders)| (facet, orders.len()))
    }

    /// The row's entry in the index of oversold rows, or `None` if it is not oversold or a rollback has removed its slot. The sort key is
    /// the slot plus one, because a list starts after 0.
    pub(crate) fn oversold_listing(&self, ix: RowSlot) -> Option<Listing<u64>> {
        let row = (u64::from(ix) < self.rows.slot_count()).then(|| self.rows.get(ix))?;
        row.is_oversold(self.extras.get(ix).preordered).then(|| {
            let has_movable = self.movable_orders_on(ix).next().is_some();
            let classes = if has_movable { OVERSOLD | WITH_MOVABLE_ORDERS } else { OVERSOLD };
            Listing::new(u64::from(ix) + 1, classes, [Facet::Store(row.store)])
        })
    }
}
