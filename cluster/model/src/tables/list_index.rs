//! The inverted index behind the filtered lists. Holds, carts, orders, transfers and oversold rows have one each.
//!
//! A record has *classes*, such as its status, and *facets*, such as its stores. The index keeps a sorted posting list for each pair of
//! the two. A table only marks the slots that it changes, and `list_upkeep` then sets their listings. So a rollback, the archive and
//! a restore need no code of their own. The index decides no outcome.

use std::cmp::Reverse;
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BinaryHeap};
use std::ops::RangeInclusive;
use std::sync::Arc;

use xxhash_rust::xxh3::xxh3_64;

use crate::collections::slot::Slot;
use crate::collections::slot_set::{SlotSet, set_bits};
use crate::collections::sorted::SortedSet;
use crate::{Owner, Reference, UtcMillis};

/// The most posting lists that one scan merges, which takes about a millisecond. Beyond it, the scan filters whole classes.
pub const MAX_MERGED: usize = 8192;

/// The longest posting list that is a plain vector. That saves two cache misses, and a removal shifts less than a kilobyte.
const MAX_FEW: usize = 32;

/// A period is 2^20 ms, or 17 minutes. A list with a time bound scans the whole period that contains the bound, and filters it.
const PERIOD_BITS: u32 = 20;

/// A value by which records are found. Stores and items are interned numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Facet {
    All,
    /// For a transfer, its destination.
    Store(u32),
    Source(u32),
    /// The item comes first, so that its rows are a range.
    Row {
        item: u32,
        store: u32,
        /// For an order, the number of the group within which it may be rerouted, or else 0.
        group: u16,
    },
    Owner(u32),
    Reference(u32),
    Period(i32),
}

impl Facet {
    /// Owners that differ only in case share their facet.
    pub fn owner(owner: &Owner) -> Self {
        Self::Owner(xxh3_64(owner.as_str().to_lowercase().as_bytes()) as u32)
    }

    pub fn reference(reference: Option<&Reference>) -> Self {
        Self::Reference(reference.map_or(0, |reference| xxh3_64(reference.as_str().as_bytes()) as u32))
    }

    /// The facet of the 17-minute period that contains `at`.
    pub fn period(at: UtcMillis) -> Self {
        Self::Period((at.0 >> PERIOD_BITS).clamp(i32::MIN.into(), i32::MAX.into()) as i32)
    }

    /// The range of facets that covers the rows of `item` in the stores numbered `first` to `last`.
    pub const fn rows(item: u32, first: u32, last: u32) -> RangeInclusive<Self> {
        Self::Row { item, store: first, group: 0 }..=Self::Row { item, store: last, group: u16::MAX }
    }

    pub const fn only(self) -> RangeInclusive<Self> {
        self..=self
    }
}

/// One condition of a query: every matching record has a facet in one of these ranges.
pub type Condition = Vec<RangeInclusive<Facet>>;

/// A set of classes, with one bit for each.
pub type Classes = u32;

/// The position of each bit that is set in `classes`, in ascending order.
fn class_indexes(classes: Classes) -> impl Iterator<Item = usize> {
    set_bits(classes.into()).map(|bit| bit as usize)
}

/// Where a record is listed, and the key by which it is sorted there.
pub struct Listing<K> {
    key: K,
    classes: Classes,
    facets: Box<[Facet]>,
}

impl<K: Eq> Listing<K> {
    pub fn new(key: K, classes: Classes, facets: impl IntoIterator<Item = Facet>) -> Self {
        let mut facets = Vec::from_iter(facets.into_iter().chain([Facet::All]));
        facets.sort_unstable();
        facets.dedup();
        Self { key, classes, facets: facets.as_slice().into() }
    }

    /// The (class, facet) pairs of this listing that `other` lacks. If the sort keys differ, no posting is shared, so that is all of them.
    fn without(&self, other: Option<&Self>) -> impl Iterator<Item = (usize, Facet)> {
        let other = other.filter(|other| other.key == self.key);
        self.facets.iter().flat_map(move |&facet| {
            let with_facet = other.filter(|other| other.facets.binary_search(&facet).is_ok());
            let shared_classes = with_facet.map_or(0, |other| other.classes);
            class_indexes(self.classes & !shared_classes).map(move |class| (class, facet))
        })
    }
}

type PostingSet<K, S> = SortedSet<(K, S)>;

/// A posting list: sort keys with their slots. Most rows and owners have one record, which needs no allocation.
pub enum Postings<K, S> {
    One(K, S),
    Few(Vec<(K, S)>),
    Many(Box<PostingSet<K, S>>),
}

impl<K: Copy + Ord, S: Slot> Postings<K, S> {
    pub fn len(&self) -> usize {
        match self {
            Self::One(..) => 1,
            Self::Few(few) => few.len(),
            Self::Many(set) => set.len(),
        }
    }

    /// Adds a posting in key order, and switches to the next larger representation when the current one is full.
    fn insert(&mut self, key: K, slot: S) {
        match self {
            Self::Many(set) => set.insert((key, slot)),
            Self::Few(few) if few.len() < MAX_FEW => {
                few.insert(few.partition_point(|other| *other < (key, slot)), (key, slot));
            }
            Self::Few(few) => {
                let mut set = SortedSet::default();
                few.iter().chain([&(key, slot)]).for_each(|&posting| set.insert(posting));
                *self = Self::Many(Box::new(set));
            }
            Self::One(first_key, first_slot) => {
                let (first, new) = ((*first_key, *first_slot), (key, slot));
                *self = Self::Few(vec![first.min(new), first.max(new)]);
            }
        }
    }

    /// Gives all three representations one shape: an iterator over a short list's postings, and the set of a long one. One is empty.
    fn split(&self) -> (impl DoubleEndedIterator<Item = (K, S)>, Option<&PostingSet<K, S>>) {
        let (one, few, many) = match self {
            Self::One(key, slot) => (Some((*key, *slot)), &[][..], None),
            Self::Few(few) => (None, &few[..], None),
            Self::Many(set) => (None, &[][..], Some(&**set)),
        };
        (one.into_iter().chain(few.iter().copied()), many)
    }

    fn after(&self, after: K) -> impl Iterator<Item = (K, S)> {
        let (short, set) = self.split();
        let long = set.map(|set| set.after((after, u32::MAX.into())));
        short.filter(move |(key, _)| *key > after).chain(long.into_iter().flatten().copied())
    }

    fn before(&self, before: K) -> impl Iterator<Item = (K, S)> {
        let (short, set) = self.split();
        let long = set.map(|set| set.before((before, u32::MIN.into())));
        short.rev().filter(move |(key, _)| *key < before).chain(long.into_iter().flatten().copied())
    }
}

/// The records of `lists` whose keys follow `after`, in order and each once.
pub fn merge<K: Copy + Ord, S: Slot>(lists: Vec<&Postings<K, S>>, after: K) -> impl Iterator<Item = (K, S)> {
    merge_sorted(Vec::from_iter(lists.into_iter().map(|list| list.after(after))))
}

/// The records of `lists` whose keys precede `before`, in descending order and each once.
pub fn merge_descending<K: Copy + Ord, S: Slot>(
    lists: Vec<&Postings<K, S>>,
    before: K,
) -> impl Iterator<Item = (K, S)> {
    let rests = Vec::from_iter(lists.into_iter().map(|list| list.before(before).map(Reverse)));
    merge_sorted(rests).map(|Reverse(record)| record)
}

/// A k-way merge of sorted iterators that drops duplicates.
fn merge_sorted<T: Copy + Ord>(mut rests: Vec<impl Iterator<Item = T>>) -> impl Iterator<Item = T> {
    let heads = rests.iter_mut().enumerate().filter_map(|(list, rest)| Some(Reverse((rest.next()?, list))));
    let mut heads = BinaryHeap::from_iter(heads);
    let mut last = None;
    let all = std::iter::from_fn(move || {
        let Reverse((record, list)) = heads.pop()?;
        heads.extend(rests[list].next().map(|next| Reverse((next, list))));
        Some(record)
    });
    all.filter(move |&record| last.replace(record) != Some(record))
}

/// A point in the history of one index.
#[derive(Debug, Clone, Default)]
pub struct Revision {
    /// Identifies the index, because one that is restored from a snapshot counts from 0 again.
    index: Arc<()>,
    number: u64,
}

#[derive(Default)]
struct StoreChanges {
    latest: Revision,
    /// By store, the number of the revision that last changed one of its records.
    by_store: Vec<u64>,
}

impl StoreChanges {
    /// Advances the revision, and notes it as the latest one that changed `store`.
    fn record(&mut self, store: u32) {
        self.latest.number += 1;
        self.by_store.resize(self.by_store.len().max(store as usize + 1), 0);
        self.by_store[store as usize] = self.latest.number;
    }
}

#[derive(Default)]
pub struct ListIndex<K, S> {
    /// The slots whose listings may be outdated.
    pub changed: SlotSet<S>,
    listings: BTreeMap<S, Listing<K>>,
    by_class: [BTreeMap<Facet, Postings<K, S>>; Classes::BITS as usize],
    store_changes: StoreChanges,
}

impl<K: Copy + Ord, S: Slot> ListIndex<K, S> {
    /// Replaces or removes the listing of `slot`, updating only the postings that differ. Returns the work done: old plus new facets.
    pub fn set(&mut self, slot: S, new: Option<Listing<K>>) -> usize {
        let old = self.listings.get(&slot);
        let mut work = 0;
        for facet in old.into_iter().chain(&new).flat_map(|listing| &listing.facets) {
            work += 1;
            if let Facet::Store(store) = *facet {
                self.store_changes.record(store);
            }
        }
        if let Some(old) = old {
            for (class, facet) in old.without(new.as_ref()) {
                let Entry::Occupied(mut list) = self.by_class[class].entry(facet) else {
                    unreachable!("a listing has its postings")
                };
                // A list is removed together with its last posting.
                match list.get_mut() {
                    Postings::Many(set) if set.len() > 1 => set.remove(&(old.key, slot)),
                    Postings::Few(few) if few.len() > 1 => few.retain(|&(_, other)| other != slot),
                    Postings::Many(_) | Postings::Few(_) | Postings::One(..) => _ = list.remove(),
                }
            }
        }
        if let Some(new) = new {
            for (class, facet) in new.without(old) {
                let list = self.by_class[class].entry(facet);
                list.and_modify(|list| list.insert(new.key, slot)).or_insert(Postings::One(new.key, slot));
            }
            self.listings.insert(slot, new);
        } else {
            self.listings.remove(&slot);
        }
        work
    }

    /// Marks `store` as changed for [`Self::is_unchanged`], for a change that affects list results but no listing.
    pub fn touch(&mut self, store: u32) {
        self.store_changes.record(store);
    }

    pub fn revision(&self) -> Revision {
        self.store_changes.latest.clone()
    }

    /// Whether no record of these `stores` has changed after the revision `since`, so that a list that was read then is still valid.
    pub fn is_unchanged(&self, since: &Revision, mut stores: impl Iterator<Item = u32>) -> bool {
        let StoreChanges { latest, by_store } = &self.store_changes;
        Arc::ptr_eq(&latest.index, &since.index)
            && stores.all(|store| by_store.get(store as usize).is_none_or(|&number| number <= since.number))
    }

    /// The posting lists of every class in `classes` whose facet is in the range `facets`.
    pub fn lists(
        &self,
        classes: Classes,
        facets: RangeInclusive<Facet>,
    ) -> impl Iterator<Item = (&Facet, &Postings<K, S>)> {
        class_indexes(classes).flat_map(move |class| self.by_class[class].range(facets.clone()))
    }

    /// The number of records in `classes` that have `facet`. A record that is in two of the classes is counted twice.
    pub fn count(&self, classes: Classes, facet: Facet) -> usize {
        self.lists(classes, facet.only()).map(|(_, list)| list.len()).sum()
    }

    /// Plans a query: picks the condition with the fewest postings and returns its lists. The caller must still filter their records.
    pub fn candidates(&self, classes: Classes, conditions: &[Condition]) -> Vec<&Postings<K, S>> {
        let mut best = Vec::from_iter(self.lists(classes, Facet::All.only()).map(|(_, list)| list));
        for condition in conditions {
            // The condition is dropped as soon as it has as many postings as the best so far, or too many lists to merge.
            let mut postings_left: usize = best.iter().map(|list| list.len()).sum();
            let lists = condition.iter().flat_map(|facets| self.lists(classes, facets.clone()));
            let shorter = lists.enumerate().map(|(position, (_, list))| {
                postings_left = postings_left.saturating_sub(list.len());
                (postings_left > 0 && position < MAX_MERGED).then_some(list)
            });
            best = shorter.collect::<Option<_>>().unwrap_or(best);
        }
        best
    }
}
