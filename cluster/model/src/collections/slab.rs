//! A slab of records keyed by UUID. Freed slots are reused, and pages are shared with snapshots.
//!
//! It backs the tables of holds, transfers, orders, subscriptions and dead letters.

use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use super::index::Index;
use super::paged::Paged;
use super::slot::Slot;

/// A record that has an id.
pub trait Identified {
    fn uuid(&self) -> Uuid;
}

/// Records with an index by id. A record keeps its slot until it is removed. Slots can differ between members, so no outcome may
/// depend on them.
#[derive(Clone)]
pub struct Slab<T, S = u32> {
    places: Paged<Option<T>>,
    free: Vec<S>,
    index: Index<S>,
}

impl<T, S: Slot> Default for Slab<T, S> {
    fn default() -> Self {
        Self { places: Paged::default(), free: Vec::new(), index: Index::default() }
    }
}

/// The number of low timestamp bits that are ignored when choosing the index shard of a UUIDv7 id, which most ids are. Ids from one
/// 2^6 ms interval therefore share a shard. Records that are created together tend to be read and ended together, so this improves
/// cache locality. The cost is that many ids with the same timestamp fill one shard, whose resizes take longer.
const TIME_BUCKET_BITS: u32 = 6;

/// The index hash of `id`. Its top byte selects the shard, and for a UUIDv7 that byte comes from the timestamp.
fn spread(id: Uuid) -> u64 {
    let hash = xxh3_64(id.as_bytes());
    if id.get_version_num() != 7 {
        return hash;
    }
    let millis = id.as_u64_pair().0 >> 16;
    let shard = millis >> TIME_BUCKET_BITS << 56;
    shard | (hash << 8 >> 8)
}

impl<T: Clone + Identified, S: Slot> Slab<T, S> {
    /// The slot of the record with this id.
    pub fn find(&self, id: Uuid) -> Option<S> {
        self.index.find(spread(id), |ix| self.slot(ix).is_some_and(|record| record.uuid() == id))
    }

    pub fn glance(&self, id: Uuid) -> Option<S> {
        self.index.glance(spread(id))
    }

    /// The record in slot `ix`, unless the slot is free.
    pub fn slot(&self, ix: S) -> Option<&T> {
        self.places.get(ix.into()).as_ref()
    }

    /// The record in slot `ix`, which must be occupied: it comes from [`Self::find`], or from an index that is updated with the slab.
    pub fn get(&self, ix: S) -> &T {
        self.slot(ix).expect("the slot is occupied")
    }

    /// The record in slot `ix`. The caller must not change its id.
    pub fn get_mut(&mut self, ix: S) -> &mut T {
        self.places.get_mut(ix.into()).as_mut().expect("the slot is occupied")
    }

    /// Adds a record with a new id and returns its slot.
    pub fn insert(&mut self, record: T) -> S {
        let hash = spread(record.uuid());
        let ix = match self.free.pop() {
            Some(ix) => {
                *self.places.get_mut(ix.into()) = Some(record);
                ix
            }
            None => self.places.push(Some(record)).into(),
        };
        self.index.insert(hash, ix);
        ix
    }

    /// Removes the record in slot `ix`, which must be occupied.
    pub fn remove(&mut self, ix: S) -> T {
        let hash = spread(self.get(ix).uuid());
        self.index.remove(hash, ix);
        self.free.push(ix);
        self.places.get_mut(ix.into()).take().expect("the slot is occupied")
    }

    pub fn len(&self) -> usize {
        self.places.len() - self.free.len()
    }

    /// A copy-on-write copy of all slots, for a snapshot of the state. Free slots are `None`.
    pub fn slots(&self) -> Paged<Option<T>> {
        self.places.clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, Clone, PartialEq)]
    struct Thing(u128, &'static str);

    impl Identified for Thing {
        fn uuid(&self) -> Uuid {
            Uuid::from_u128(self.0)
        }
    }

    #[test]
    fn a_reused_slot_resolves_only_to_the_new_record() {
        let mut slab = Slab::default();
        let places: Vec<u32> = (0..1000).map(|id| slab.insert(Thing(id, "old"))).collect();
        let frozen = slab.slots();
        assert_eq!(slab.remove(places[700]), Thing(700, "old"));
        assert_eq!((slab.find(Uuid::from_u128(700)), slab.len()), (None, 999));
        let again = slab.insert(Thing(5000, "new"));
        assert_eq!(again, places[700]);
        assert_eq!(slab.find(Uuid::from_u128(5000)), Some(again));
        assert_eq!(slab.get(again), &Thing(5000, "new"));
        assert_eq!(frozen.get(again), &Some(Thing(700, "old")), "a copy does not see later writes");
    }
}
