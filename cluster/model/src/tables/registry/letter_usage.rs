//! Counts the dead letters and their bytes by store and by *room*, a category of letters for which capacity is accounted. The counts are
//! derived from the letters, and are in neither a snapshot nor the digest.

use std::collections::BTreeMap;

use crate::{LetterRoom, StoreId};

/// For each room, the number of its letters and their bytes.
type ByRoom = [(u64, u64); LetterRoom::ALL.len()];

#[derive(Debug, Default)]
pub struct LetterUsage {
    total: ByRoom,
    by_store: BTreeMap<StoreId, ByRoom>,
}

impl LetterUsage {
    pub fn add(&mut self, room: LetterRoom, store: &StoreId, bytes: u64) {
        for rooms in [&mut self.total, self.by_store.entry(store.clone()).or_default()] {
            let (count, size) = rooms[room as usize];
            rooms[room as usize] = (count + 1, size + bytes);
        }
    }

    pub fn remove(&mut self, room: LetterRoom, store: &StoreId, bytes: u64) {
        let own = self.by_store.get_mut(store).expect("every letter is counted for its store");
        for rooms in [&mut self.total, &mut *own] {
            let (count, size) = rooms[room as usize];
            rooms[room as usize] = (count - 1, size - bytes);
        }
        if *own == ByRoom::default() {
            self.by_store.remove(store);
        }
    }

    /// The number and total bytes of the letters in `rooms`, for one store or, with `None`, for all stores.
    pub fn of(&self, rooms: &[LetterRoom], store: Option<&StoreId>) -> (u64, u64) {
        let usage =
            store.map_or(Some(&self.total), |store| self.by_store.get(store)).copied().unwrap_or_default();
        let usages = rooms.iter().map(|&room| usage[room as usize]);
        usages.fold((0, 0), |sum, (count, bytes)| (sum.0 + count, sum.1 + bytes))
    }
}
