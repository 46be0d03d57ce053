//! A hash index from a record's key to its slot. The records themselves are stored elsewhere.
//!
//! The slab, the interner, the row, timeline and dedup tables and the ledger replay all find their records through it.

use hashbrown::HashTable;

use super::slot::Slot;

/// The number of shards, selected by the top bits of the hash. A full shard is rehashed into one of twice the size, which blocks
/// `apply`. Many small shards keep each such pause short.
const TABLES: usize = 256;

/// A sharded hash table of slots. Each entry stores 32 bits of its hash, so that neither a miss nor a resize has to read the
/// records, which would cost cache misses.
#[derive(Clone, Default)]
pub struct Index<S = u32>(Vec<HashTable<IndexEntry<S>>>);

#[derive(Clone, Copy)]
struct IndexEntry<S> {
    hash: u32,
    place: S,
}

/// Expands the 32 hash bits that an index entry stores into a 64-bit hash, because the hash table uses both the high and the low
/// bits.
fn widen(half: u32) -> u64 {
    u64::from(half) << 32 | u64::from(half)
}

/// Splits a hash into its shard and the 32 bits that are stored.
#[expect(clippy::cast_possible_truncation, reason = "keeps the low 32 bits on purpose")]
fn split_hash(hash: u64) -> (usize, u32) {
    ((hash >> 56) as usize % TABLES, hash as u32)
}

/// Makes space in a full shard. Removals leave tombstones, for which hashbrown would double a shard that is only half full.
#[cold]
fn rebuild<S>(table: &mut HashTable<IndexEntry<S>>) {
    let capacity = table.len() + table.len() / 4 + 1;
    for entry in std::mem::replace(table, HashTable::with_capacity(capacity)) {
        table.insert_unique(widen(entry.hash), entry, |entry| widen(entry.hash));
    }
}

impl<S: Slot> Index<S> {
    /// The slot of the record that has this hash and satisfies `is`.
    #[inline]
    pub fn find(&self, hash: u64, is: impl Fn(S) -> bool) -> Option<S> {
        let (table, half) = split_hash(hash);
        let found = self.0.get(table)?.find(widen(half), |found| found.hash == half && is(found.place));
        found.map(|found| found.place)
    }

    /// The probable slot of the record with this hash, found without reading any record. If the 32 stored hash bits collide, the
    /// result is another record's slot.
    #[inline]
    pub fn glance(&self, hash: u64) -> Option<S> {
        self.find(hash, |_| true)
    }

    /// Adds the slot of a record that is not yet in the index.
    pub fn insert(&mut self, hash: u64, place: S) {
        if self.0.is_empty() {
            self.0.resize_with(TABLES, HashTable::new);
        }
        let (table, half) = split_hash(hash);
        let found = IndexEntry { hash: half, place };
        let table = &mut self.0[table];
        if table.len() == table.capacity() {
            rebuild(table);
        }
        table.insert_unique(widen(half), found, |found| widen(found.hash));
    }

    /// Removes a record's slot, if present.
    pub fn remove(&mut self, hash: u64, place: S) {
        let (table, half) = split_hash(hash);
        let Some(table) = self.0.get_mut(table) else { return };
        if let Ok(found) = table.find_entry(widen(half), |found| found.place == place) {
            found.remove();
        }
    }
}

/// Builds an [`Index`] in bulk. Inserting millions of entries one by one misses the CPU cache for each of them, whereas one shard
/// fits in the cache while it is filled.
pub struct IndexBuilder<S = u32>(Vec<Vec<IndexEntry<S>>>);

impl<S: Slot> Default for IndexBuilder<S> {
    fn default() -> Self {
        Self(vec![Vec::new(); TABLES])
    }
}

impl<S: Slot> IndexBuilder<S> {
    #[inline]
    pub fn add(&mut self, hash: u64, place: S) {
        let (table, hash) = split_hash(hash);
        self.0[table].push(IndexEntry { hash, place });
    }

    /// Returns the index, or `None` if `have_same_key` is true for any two slots with the same hash.
    pub fn finish(self, have_same_key: impl Fn(S, S) -> bool) -> Option<Index<S>> {
        let build = |entries: Vec<IndexEntry<S>>| {
            let mut table = HashTable::<IndexEntry<S>>::with_capacity(entries.len());
            for new in entries {
                let is_duplicate =
                    |old: &IndexEntry<S>| old.hash == new.hash && have_same_key(old.place, new.place);
                if table.find(widen(new.hash), is_duplicate).is_some() {
                    return None;
                }
                table.insert_unique(widen(new.hash), new, |entry| widen(entry.hash));
            }
            Some(table)
        };
        self.0.into_iter().map(build).collect::<Option<_>>().map(Index)
    }
}

#[cfg(test)]
mod tests {
    use xxhash_rust::xxh3::xxh3_64;

    use super::*;

    #[test]
    fn slots_are_found_until_removed_even_when_hashes_collide() {
        let mut index = Index::default();
        let hash = |slot: u32| xxh3_64(&(slot / 2).to_le_bytes());
        assert_eq!(index.find(hash(0), |_| true), None);
        for slot in 0..20_000 {
            index.insert(hash(slot), slot);
        }
        for slot in (0..20_000).step_by(3) {
            index.remove(hash(slot), slot);
            index.remove(hash(slot), slot);
        }
        for slot in 0..20_000 {
            let found = (slot % 3 != 0).then_some(slot);
            assert_eq!(index.find(hash(slot), |other| other == slot), found);
        }
        assert_eq!(index.glance(hash(20_000)), None);
        assert!(index.glance(hash(4)).is_some_and(|slot| slot == 4 || slot == 5));
    }

    #[test]
    fn a_shard_does_not_grow_while_its_records_are_replaced() {
        const RECORDS: u32 = 2200;
        let (mut index, hash) = (Index::default(), |slot: u32| xxh3_64(&slot.to_le_bytes()) >> 8);
        for slot in 0..200_000 {
            index.insert(hash(slot), slot);
            if let Some(oldest) = slot.checked_sub(RECORDS) {
                index.remove(hash(oldest), oldest);
            }
        }
        assert_eq!(index.0[0].len(), RECORDS as usize);
        assert!(index.0[0].capacity() < 2 * RECORDS as usize, "{}", index.0[0].capacity());
    }

    #[test]
    fn a_bulk_build_tells_a_hash_collision_from_a_duplicate_key() {
        let hash = |slot: u32| xxh3_64(&(slot / 2).to_le_bytes());
        let builder = || {
            let mut builder = IndexBuilder::default();
            (0..20_000).for_each(|slot| builder.add(hash(slot), slot));
            builder
        };
        let index = builder().finish(|_, _| false).unwrap();
        assert!((0..20_000).all(|slot| index.find(hash(slot), |other| other == slot) == Some(slot)));
        assert!(builder().finish(|one, other| (one, other) == (700, 701)).is_none());
    }
}
