//! The index that finds the store ids which differ from a given one only in case, accents or spaces.

use std::collections::BTreeMap;

use crate::StoreId;

/// The ids that are interned or have a monitor, by their [`StoreId::look_alike_key`]. Some may no longer name a store.
#[derive(Default)]
pub struct StoreSpellings(BTreeMap<String, Vec<StoreId>>);

impl StoreSpellings {
    pub fn insert(&mut self, store: &StoreId) {
        let ids = self.0.entry(store.look_alike_key()).or_default();
        if let Err(position) = ids.binary_search(store) {
            ids.insert(position, store.clone());
        }
    }

    pub fn remove(&mut self, store: &StoreId) {
        let key = store.look_alike_key();
        let Some(ids) = self.0.get_mut(&key) else { return };
        ids.retain(|id| id != store);
        if ids.is_empty() {
            self.0.remove(&key);
        }
    }

    /// The known ids that differ from `store` at most in case, accents or spaces, in ascending order.
    pub fn of(&self, store: &StoreId) -> &[StoreId] {
        self.0.get(&store.look_alike_key()).map_or(&[], Vec::as_slice)
    }
}
