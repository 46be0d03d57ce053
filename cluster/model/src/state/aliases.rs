//! What the id of a merged item stands for. A merge advances store by store, so an alias applies where its own row is gone.

use std::iter::successors;

use crate::tables::RowSlot;
use crate::tables::recent::typed::MergedRow;
use crate::{CountTime, Inventory, ItemId, MergeBalances, StoreId};

impl Inventory {
    /// The item whose row has the goods of `item` in `store`.
    #[must_use]
    pub fn stocked_as(&self, store: &StoreId, item: &ItemId) -> ItemId {
        self.follow_aliases(item, |alias| self.find_row(store, alias).is_some()).clone()
    }

    /// The id that `item` has once every merge has finished, followed by all of that one's aliases.
    #[must_use]
    pub fn ids_of(&self, item: &ItemId) -> Vec<ItemId> {
        let (mut ids, mut followed) = (vec![self.final_id(item).clone()], 0);
        while let Some(aliases) = ids.get(followed).map(|id| self.catalog.aliases_of(id)) {
            ids.extend(aliases);
            followed += 1;
        }
        ids
    }

    /// Whether `item` is an alias that still has rows or is still part of a kit.
    #[must_use]
    pub fn is_merging(&self, item: &ItemId) -> bool {
        self.merged_into(item).is_some() && (self.has_rows(item) || self.catalog.is_component(item))
    }

    #[inline]
    pub(crate) fn merged_into(&self, item: &ItemId) -> Option<&ItemId> {
        if self.catalog.has_aliases() { self.catalog.tags(item).merged_into.as_ref() } else { None }
    }

    /// The item that `item` is once every merge has finished. Its entry has the current unit.
    #[must_use]
    pub fn final_id<'a>(&'a self, item: &'a ItemId) -> &'a ItemId {
        self.follow_aliases(item, |_| false)
    }

    /// Follows merges from `item` up to an item that is no alias, or an alias that `is_in_use`. No merge starts with an alias as its
    /// target, so there is no cycle.
    pub(crate) fn follow_aliases<'a>(
        &'a self,
        mut item: &'a ItemId,
        is_in_use: impl Fn(&ItemId) -> bool,
    ) -> &'a ItemId {
        while let Some(into) = self.merged_into(item).filter(|_| !is_in_use(item)) {
            item = into;
        }
        item
    }

    /// The slot that has taken over from a merged row, or else `slot`.
    pub(crate) fn current_slot(&self, slot: RowSlot) -> RowSlot {
        let row = self.rows.get(slot);
        if !row.removed {
            return slot;
        }
        let store = self.stores.text(row.store);
        self.row_slot(store, &self.stocked_as(store, self.items.text(row.item))).unwrap_or(slot)
    }

    /// The merges within the event window that have moved the goods of a row, oldest first.
    pub(crate) fn merges_of<'a>(
        &'a self,
        store: &'a StoreId,
        item: &'a ItemId,
    ) -> impl Iterator<Item = &'a MergedRow> {
        successors(Some(item), |item| self.merged_into(item))
            .take_while(|item| self.merged_into(item).is_some() && self.find_row(store, item).is_none())
            .filter_map(|item| self.recent.merges().get((store, item)))
    }

    /// The latest count that has seen the goods which are on row `ix` and were `named` so. Before their balance was added to that
    /// row, its counts saw other goods.
    pub(crate) fn latest_count_of(&self, ix: RowSlot, named: &ItemId) -> Option<CountTime> {
        let own = self.latest_count(ix);
        let store = self.stores.text(self.rows.get(ix).store);
        self.added_after(store, named, own).map_or(own, |merge| merge.latest_count)
    }

    /// The merge that has added the balance of a row to another after `count`.
    pub(crate) fn added_after<'a>(
        &'a self,
        store: &'a StoreId,
        item: &'a ItemId,
        count: Option<CountTime>,
    ) -> Option<&'a MergedRow> {
        self.merges_of(store, item).find(|merge| {
            merge.balances == Some(MergeBalances::Add)
                && count.is_none_or(|count| count.is_before(merge.time, self.clock.utc()))
        })
    }
}
