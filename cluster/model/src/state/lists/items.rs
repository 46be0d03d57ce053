//! Lists of items that depend on rows: those of a store, and those without a catalog entry.

use super::{scan, scan_by_lines};
use crate::tables::{RowSlot, signed};
use crate::{CatalogItem, Inventory, ItemId, Scan, SearchText, StoreId};

impl Inventory {
    /// Whether `text` occurs in an item's id, name and codes. The item need not have a catalog entry.
    #[must_use]
    pub fn item_contains(&self, item: &ItemId, text: &SearchText) -> bool {
        let entry = self.catalog.slot(item).and_then(|slot| self.catalog.entry(slot));
        entry.map_or_else(|| text.occurs_in([item.as_str()]), |entry| text.occurs_in(entry.searched_fields()))
    }

    /// Whether an item has a row in one of `stores`, or in any store.
    #[must_use]
    pub fn is_stocked_in(&self, stores: Option<&[StoreId]>, item: &ItemId) -> bool {
        self.has_rows(item)
            && stores.is_none_or(|stores| stores.iter().any(|store| self.find_row(store, item).is_some()))
    }

    /// The units of an item that are on hand in `stores`, or in all stores. For a kit, these are the whole kits that each store's
    /// components make. An untracked or merged item has no such figure.
    #[must_use]
    pub fn on_hand_in(&self, stores: Option<&[StoreId]>, item: &ItemId) -> Option<i64> {
        if self.merged_into(item).is_some() {
            return None;
        }
        let parts = self.stocked_components(item);
        // Only a store with a row for the kit's first component can have a whole kit, so those rows select the stores.
        let first = parts.as_ref().and_then(|parts| parts.first()).map_or(item, |(part, _)| part);
        if self.item_tags(first).untracked {
            return None;
        }
        let in_store = |ix: RowSlot| {
            let row = self.rows.get(ix);
            let Some(parts) = &parts else { return row.on_hand() };
            let kits = parts.iter().map(|(part, per_kit)| {
                let found = self.find_row(self.stores.text(row.store), part);
                found.map_or(0, |ix| self.rows.get(ix).on_hand().max(0) / signed(per_kit.get()))
            });
            kits.min().unwrap_or(0)
        };
        let mut rows = match stores {
            Some(stores) => stores.iter().filter_map(|store| self.find_row(store, first)).collect(),
            None => self.item_slots(first).to_vec(),
        };
        // A caller's scope can name a store twice.
        rows.sort_unstable();
        rows.dedup();
        Some(rows.into_iter().map(in_store).fold(0, i64::saturating_add))
    }

    /// Up to `limit` catalog entries of the items that a store has rows for, in the creation order of the rows.
    #[must_use]
    pub fn scan_store_catalog(&self, store: &StoreId, after: Option<u64>, limit: usize) -> Scan<CatalogItem> {
        self.scan_store_items(store, after, limit, |item| self.catalog.get(item))
    }

    /// Up to `limit` results of `select` for the items that a store has rows for, in the creation order of the rows.
    #[must_use]
    pub fn scan_store_items<T>(
        &self,
        store: &StoreId,
        after: Option<u64>,
        limit: usize,
        select: impl Fn(&ItemId) -> Option<T>,
    ) -> Scan<T> {
        scan(self.store_rows_after(store, after), limit, |ix| select(self.item_on(ix)))
    }

    /// Up to `limit` items that have a row in one of `stores` and `text` in their id, but no catalog entry. They are ordered by when they
    /// got their first row, and their cursors start at 1.
    #[must_use]
    pub fn scan_uncataloged(
        &self,
        stores: Option<&[StoreId]>,
        text: Option<&SearchText>,
        after: u64,
        limit: usize,
    ) -> Scan<ItemId> {
        let start = u32::try_from(after).unwrap_or(u32::MAX);
        let end = u32::try_from(self.items.len()).unwrap_or(u32::MAX);
        let items = (start..end).map(|number| (u64::from(number) + 1, self.items.text(number)));
        scan_by_lines(items, limit, |item| {
            if self.catalog.contains(item) || text.is_some_and(|text| !text.occurs_in([item.as_str()])) {
                return (1, None);
            }
            (stores.map_or(1, <[StoreId]>::len), self.is_stocked_in(stores, item).then(|| item.clone()))
        })
    }
}
