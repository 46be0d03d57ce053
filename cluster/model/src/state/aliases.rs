//! Resolves aliases. When item A is merged into item B, A becomes an *alias* of B. The merge moves A's rows one store at a time, so A
//! resolves to B only in the stores where A has no row left.

use std::iter::successors;

use crate::tables::RowSlot;
use crate::tables::recent::typed::MergedRow;
use crate::{CountTime, Inventory, ItemId, MergeBalances, StoreId, TaggedItem};

impl Inventory {
    /// The tagged fields of `item` itself, even if it is deleted or has been merged into another.
    #[must_use]
    pub fn own_tags(&self, item: &ItemId) -> &TaggedItem {
        self.catalog.kept_tags(item)
    }

    /// The item whose costs value the movements of `item`: itself if it has any, and otherwise the one that it was merged into.
    #[must_use]
    pub fn cost_owner<'a>(&'a self, item: &'a ItemId) -> &'a ItemId {
        self.follow_aliases(item, |alias| self.catalog.kept_tags(alias).has_costs())
    }

    /// The id under which `store` stocks `item`: `item` itself while it has a row there, otherwise the item it was merged into.
    #[must_use]
    pub fn stocked_as(&self, store: &StoreId, item: &ItemId) -> ItemId {
        self.follow_aliases(item, |alias| self.find_row(store, alias).is_some()).clone()
    }

    /// All ids of the same goods: the [`Self::final_id`] of `item`, followed by every id that was merged into that one.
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

    /// The id at the end of the item's chain of merges, or `item` if it was never merged. That catalog entry has the current unit.
    #[must_use]
    pub fn final_id<'a>(&'a self, item: &'a ItemId) -> &'a ItemId {
        self.follow_aliases(item, |_| false)
    }

    /// Follows the chain of merges from `item`, and stops at its end or at the first alias for which `is_in_use` holds. The chain has no
    /// cycle, because the target of a new merge is never an alias.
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

    /// If a merge has removed the row in `slot`, returns the slot of the row that replaced it. Otherwise returns `slot`.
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
        // The goods follow the chain of merges up to the first item that is no alias or still has a row in the store.
        successors(Some(item), |item| self.merged_into(item))
            .take_while(|item| self.merged_into(item).is_some() && self.find_row(store, item).is_none())
            .filter_map(|item| self.recent.merges().get((store, item)))
    }

    /// The latest count that covers the goods which a report calls `named` and which are on row `ix`. That is the row's latest count,
    /// unless a merge added the balance of `named` afterwards. In that case it is the latest count of the merged row.
    pub(crate) fn latest_count_of(&self, ix: RowSlot, named: &ItemId) -> Option<CountTime> {
        let own = self.latest_count(ix);
        self.balance_merge_after(self.store_of(ix), named, own).map_or(own, |merge| merge.latest_count)
    }

    /// The first merge after `count` that added the item's balance to another row. Without a `count`, the first such merge.
    pub(crate) fn balance_merge_after<'a>(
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
