//! The stock rows and open transfers in memory. Each store has its own tables, so reading one does not depend on the others.

use std::collections::{BTreeSet, HashMap};

use hashbrown::HashTable;
use hashbrown::hash_table::Entry;
use holdfast_sdk::model::{ItemId, StoreId};

use super::items::{ItemNumber, Items, SortedItems};
use super::packed::PackedRow;
use super::record::InTransit;

/// The rows of all stores.
#[derive(Default)]
pub struct Rows {
    pub items: Items,
    stores: HashMap<StoreId, StoreRows>,
    store_ids: BTreeSet<StoreId>,
    count: u64,
}

/// The rows of one store.
#[derive(Default)]
pub struct StoreRows {
    rows: HashTable<(ItemNumber, PackedRow)>,
    pub sorted: SortedItems,
    /// Each list is ordered by transfer ID. Most have one element, for which a map would take ten times the memory.
    transfers: HashMap<ItemNumber, Vec<(String, InTransit)>>,
}

impl Rows {
    pub const fn count(&self) -> u64 {
        self.count
    }

    pub fn store(&self, store: &StoreId) -> Option<&StoreRows> {
        self.stores.get(store)
    }

    /// The stores in order, from `first` on.
    pub fn stores_from(&self, first: Option<&StoreId>) -> impl Iterator<Item = (&StoreId, &StoreRows)> {
        let ids = first
            .map_or_else(|| self.store_ids.range::<StoreId, _>(..), |first| self.store_ids.range(first..));
        ids.map(|id| (id, &self.stores[id]))
    }

    pub fn get(&self, store: &StoreId, item: &ItemId) -> Option<&PackedRow> {
        self.store(store)?.get(self.items.find(item)?)
    }

    pub fn transfer(&self, store: &StoreId, item: &ItemId, transfer: &str) -> Option<InTransit> {
        let open = self.store(store)?.transfers_to(self.items.find(item)?);
        open.binary_search_by(|(id, _)| id.as_str().cmp(transfer)).ok().map(|place| open[place].1)
    }

    /// Creates, replaces or removes a row.
    pub fn set(&mut self, store: StoreId, item: ItemId, row: Option<PackedRow>) {
        let item = self.items.intern(item);
        let (StoreRows { rows, sorted, .. }, items) = self.store_mut(store);
        match (rows.entry(hash(item), |(found, _)| *found == item, |(item, _)| hash(*item)), row) {
            (Entry::Occupied(entry), Some(row)) => entry.into_mut().1 = row,
            (Entry::Occupied(entry), None) => {
                entry.remove();
                sorted.remove(items, item);
                self.count -= 1;
            }
            (Entry::Vacant(entry), Some(row)) => {
                entry.insert((item, row));
                sorted.insert(items, item);
                self.count += 1;
            }
            (Entry::Vacant(_), None) => {}
        }
    }

    /// Creates or replaces a transfer to a row, or removes it if nothing is left in transit.
    pub fn set_transfer(&mut self, store: StoreId, item: ItemId, transfer: String, in_transit: InTransit) {
        let item = self.items.intern(item);
        let transfers = &mut self.store_mut(store).0.transfers;
        let open = transfers.entry(item).or_insert_with(|| Vec::with_capacity(1));
        match (open.binary_search_by(|(id, _)| id.cmp(&transfer)), in_transit.qty) {
            (Ok(place), 0) => drop(open.remove(place)),
            (Ok(place), _) => open[place].1 = in_transit,
            (Err(_), 0) => {}
            (Err(place), _) => open.insert(place, (transfer, in_transit)),
        }
        if open.is_empty() {
            transfers.remove(&item);
        }
    }

    fn store_mut(&mut self, store: StoreId) -> (&mut StoreRows, &Items) {
        let rows = self.stores.entry(store).or_insert_with_key(|store| {
            self.store_ids.insert(store.clone());
            StoreRows::default()
        });
        (rows, &self.items)
    }
}

impl StoreRows {
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub fn get(&self, item: ItemNumber) -> Option<&PackedRow> {
        self.rows.find(hash(item), |(found, _)| *found == item).map(|(_, row)| row)
    }

    pub fn transfers_to(&self, item: ItemNumber) -> &[(String, InTransit)] {
        self.transfers.get(&item).map_or(&[], Vec::as_slice)
    }
}

/// Fibonacci hashing, which suffices for numbers that the view assigns itself. The table also uses the low bits, so the high
/// ones are folded in.
fn hash(item: ItemNumber) -> u64 {
    let product = u64::from(item).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    product ^ (product >> 32)
}
