//! A least-recently-used cache with a budget in bytes. It is ordered, unlike the libraries' caches, so that a reader finds a
//! record's frame without reading the segment. `docs/internals/dependencies.md` has the figures.

use std::collections::BTreeMap;

pub(super) struct Cache<K, V> {
    entries: BTreeMap<K, Entry<V>>,
    by_use: BTreeMap<u64, K>,
    clock: u64,
    bytes: usize,
    max_bytes: usize,
}

struct Entry<V> {
    value: V,
    bytes: usize,
    used: u64,
}

/// An estimate of the memory that an entry takes in addition to its value.
const ENTRY_BYTES: usize = 128;

impl<K: Ord + Copy, V: Clone> Cache<K, V> {
    pub fn new(max_bytes: usize) -> Self {
        Self { entries: BTreeMap::new(), by_use: BTreeMap::new(), clock: 0, bytes: 0, max_bytes }
    }

    /// Returns the value with the greatest key at or before `key`, if `accept` agrees.
    pub fn floor(&mut self, key: K, accept: impl FnOnce(K, &V) -> bool) -> Option<V> {
        let (&key, entry) = self.entries.range_mut(..=key).next_back()?;
        if !accept(key, &entry.value) {
            return None;
        }
        self.clock += 1;
        self.by_use.remove(&std::mem::replace(&mut entry.used, self.clock));
        self.by_use.insert(self.clock, key);
        Some(entry.value.clone())
    }

    /// The newest entry stays even if it alone exceeds the budget, because it is about to be read again.
    pub fn insert(&mut self, key: K, value: V, bytes: usize) {
        self.remove(key);
        let bytes = bytes + ENTRY_BYTES;
        while self.bytes + bytes > self.max_bytes
            && let Some((_, &oldest)) = self.by_use.first_key_value()
        {
            self.remove(oldest);
        }
        self.clock += 1;
        self.bytes += bytes;
        self.by_use.insert(self.clock, key);
        self.entries.insert(key, Entry { value, bytes, used: self.clock });
    }

    pub fn remove(&mut self, key: K) {
        if let Some(entry) = self.entries.remove(&key) {
            self.by_use.remove(&entry.used);
            self.bytes -= entry.bytes;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_entry_is_evicted() {
        let mut cache = Cache::new(2 * (ENTRY_BYTES + 10));
        cache.insert(1, 'a', 10);
        cache.insert(5, 'b', 10);
        assert_eq!(cache.floor(4, |_, _| true), Some('a'));
        cache.insert(9, 'c', 10);
        assert_eq!([1, 5, 9].map(|key| cache.floor(key, |at, _| at == key)), [Some('a'), None, Some('c')]);
        cache.insert(7, 'd', 1000);
        assert_eq!((cache.entries.len(), cache.floor(9, |_, _| true)), (1, Some('d')));
    }
}
