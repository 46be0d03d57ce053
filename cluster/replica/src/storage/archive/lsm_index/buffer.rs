//! The entries that have not been flushed yet. It replaces the engine's memtable, a skip list, because ids need no order until they
//! are flushed, and a hash table is smaller and faster.

use std::collections::{BTreeMap, HashMap};

use holdfast_model::{OrderId, Seq};

use super::entry::{self, Entry, Key, KeyRange};

#[derive(Default)]
pub struct WriteBuffer {
    /// The position is kept as bytes, so that a slot has no padding.
    ids: HashMap<Key, [u8; 8]>,
    references: BTreeMap<Key, (Seq, OrderId)>,
}

impl WriteBuffer {
    pub fn len(&self) -> usize {
        self.ids.len() + self.references.len()
    }

    pub fn extend(&mut self, entries: Vec<Entry>) {
        for Entry { key, position, order } in entries {
            match order {
                None => _ = self.ids.insert(key, position.0.to_ne_bytes()),
                Some(order) => _ = self.references.insert(key, (position, order)),
            }
        }
    }

    pub fn position(&self, key: &Key) -> Option<Seq> {
        self.ids.get(key).map(|bytes| Seq(u64::from_ne_bytes(*bytes)))
    }

    /// The cursors and ids of the first `limit` orders in `keys` whose position is at least `start`.
    pub fn orders(&self, keys: KeyRange, start: Seq, limit: usize) -> Vec<(u64, OrderId)> {
        let retained = self.references.range(keys).filter(|(_, (position, _))| *position >= start);
        retained.take(limit).map(|(key, (_, order))| (entry::cursor_in(key), *order)).collect()
    }

    /// Copies the entries whose position is at least `start`, in key order.
    pub fn sorted_entries(&self, start: Seq) -> impl Iterator<Item = Entry> + use<> {
        let mut ids: Vec<(Key, [u8; 8])> = self.ids.iter().map(|(key, position)| (*key, *position)).collect();
        // Comparing integers is faster than comparing byte strings.
        ids.sort_unstable_by_key(|&([kind, bits @ ..], _)| (kind, u128::from_be_bytes(bits)));
        let ids = ids.into_iter().map(|(key, bytes)| Entry {
            key,
            position: Seq(u64::from_ne_bytes(bytes)),
            order: None,
        });
        let references = self.references.clone().into_iter();
        ids.chain(references.map(|(key, (position, order))| Entry { key, position, order: Some(order) }))
            .filter(move |entry| entry.position >= start)
    }

    /// Removes every entry, and keeps the hash table's memory.
    pub fn clear(&mut self) {
        self.ids.clear();
        self.references.clear();
    }
}
