//! An immutable copy of one store's rows, from which a node serves that store's snapshot.

use crate::collections::interner::Interner;
use crate::tables::rows::RowPages;
use crate::tables::rows::extras::RowExtras;
use crate::tables::{RowSlot, rows};
use crate::{Inventory, ItemId, RowKey, RowView, StoreId};

/// One store's rows at one sequence number. It shares the row table's pages, which writes must copy until it is dropped.
pub struct FrozenStore {
    store: StoreId,
    slots: Vec<RowSlot>,
    items: Interner<ItemId>,
    rows: RowPages,
    extras: RowExtras,
}

impl Inventory {
    /// Takes an immutable copy of a store's rows, without reading any of them.
    #[must_use]
    pub fn freeze_store(&self, store: &StoreId) -> FrozenStore {
        let slots = self.stores.find(store.as_str()).map(|store| self.rows.of_store(store).to_vec());
        FrozenStore {
            store: store.clone(),
            slots: slots.unwrap_or_default(),
            items: self.items.frozen(),
            rows: self.rows.frozen(),
            extras: self.extras.clone(),
        }
    }
}

impl FrozenStore {
    /// The rows, in the order of [`crate::Frozen::rows`]. `incoming` returns an item's units in transit to the store.
    pub fn into_rows(self, incoming: impl Fn(&ItemId) -> u128) -> impl Iterator<Item = RowView> {
        let Self { store, mut slots, items, rows, extras } = self;
        slots.sort_unstable();
        slots.into_iter().map(move |slot| {
            let row = rows.get(slot);
            let item = items.text(row.item);
            let key = RowKey { store: store.clone(), item: item.clone() };
            rows::view(row, key, extras.get(slot), incoming(item))
        })
    }
}
