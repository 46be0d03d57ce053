//! The table of stocktakes. A *tally* is one counted quantity of an item, and *posting* books each item's total as its *result*. A
//! stocktake is a set of [`StocktakeRecord`]s, which are the units of both the snapshot and the digest.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{DigestKind, digest};
use crate::collections::packed::PackedMap;
use crate::{
    CountResult, Counter, CounterId, ItemId, Moment, StocktakeId, StocktakeStatus, StocktakeView, StoreId,
    Tally, TallyId, UtcMillis, codec,
};

#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum StocktakeRecord {
    Header(Box<StocktakeView>),
    /// An item that the scope lists.
    Item(ItemId),
    Tally(ItemId, Tally),
    Result(ItemId, CountResult),
    Counter(Counter),
    Late(ItemId, LateItem),
    /// The category whose items the scope lists.
    Category(crate::Reference),
    /// The stocktake was opened as a blind one.
    Blind,
    /// Book entries that repeat the books do not pass for a count of the items that this stocktake leaves out.
    IgnoresRepetitions,
    /// The time of the first tally when the stocktake was posted, if that precedes the opening. Late tallies do not change it.
    CountedAt(UtcMillis),
}

/// An item whose tallies have changed since posting began.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct LateItem {
    pub stage: LateStage,
    /// When the count that was booked before the change occurred.
    pub earlier_count: Option<Moment>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum LateStage {
    /// A supervisor has to release it.
    Held,
    /// The leader has to book it.
    Due,
    Settled,
}

impl StocktakeRecord {
    pub fn digest(&self, id: StocktakeId) -> u128 {
        digest::hash(DigestKind::Stocktake, &codec::encode(&(id, self)))
    }
}

/// The records of one stocktake. Its lines are packed, because a chain's year-end count has tens of millions.
#[derive(Clone)]
pub struct Stocktake {
    pub header: StocktakeView,
    pub category: Option<crate::Reference>,
    pub is_blind: bool,
    pub ignores_repetitions: bool,
    pub counted_at: Option<UtcMillis>,
    /// The number of tallies at each time before the opening, without withdrawn ones. It is derived from `tallies`.
    early_tallies: Arc<BTreeMap<UtcMillis, u32>>,
    items: Arc<BTreeSet<ItemId>>,
    /// The tallies by [`tally_key`], in the form of [`pack_tally`].
    tallies: PackedMap,
    /// The item of each tally id.
    item_of: PackedMap,
    /// The encoded [`CountResult`] of each item.
    results: PackedMap,
    counters: Arc<BTreeMap<CounterId, Counter>>,
    late: Arc<BTreeMap<ItemId, LateItem>>,
    /// The number of those that are held.
    held_items: u64,
    /// The sum of the digests of all records but the header.
    lines_digest: u128,
    header_digest: u128,
}

impl Stocktake {
    fn new(header: StocktakeView, header_digest: u128) -> Self {
        Self {
            header,
            category: None,
            is_blind: false,
            ignores_repetitions: false,
            counted_at: None,
            early_tallies: Arc::default(),
            items: Arc::default(),
            tallies: PackedMap::default(),
            item_of: PackedMap::default(),
            results: PackedMap::default(),
            counters: Arc::default(),
            late: Arc::default(),
            held_items: 0,
            lines_digest: 0,
            header_digest,
        }
    }

    pub const fn digest(&self) -> u128 {
        self.lines_digest.wrapping_add(self.header_digest)
    }

    /// The version for a conditional request: a hash of all that a reviewer approves. It excludes counters' progress reports and the
    /// `IgnoresRepetitions` flag, so those do not invalidate a review.
    pub fn version(&self) -> u64 {
        let counters = self.counters.values().cloned().map(StocktakeRecord::Counter);
        let unreviewed =
            counters.chain(self.ignores_repetitions.then_some(StocktakeRecord::IgnoresRepetitions));
        let hashes = unreviewed.map(|record| record.digest(self.header.id));
        // Only the top 48 bits are kept, so that the version is exact as a JavaScript number.
        (hashes.fold(self.digest(), u128::wrapping_sub) >> 80) as u64
    }

    /// Whether `item` is in the stocktake's scope: it is listed, if there is a list, and has the prefix, if there is one.
    pub fn covers(&self, item: &ItemId) -> bool {
        (self.header.scope_items.is_none() || self.items.contains(item))
            && self.header.prefix.as_ref().is_none_or(|prefix| item.as_str().starts_with(prefix.as_str()))
    }

    pub fn tally(&self, id: &TallyId) -> Option<(ItemId, Tally)> {
        let key = tally_key(self.item_of.get(bytes(id))?, bytes(id));
        Some((item_in(&key), unpack_tally(&key, self.tallies.get(&key)?)))
    }

    /// The number of tallies, withdrawn ones included.
    pub fn tally_count(&self) -> usize {
        self.item_of.len()
    }

    /// The number of an item's tallies, withdrawn ones included.
    pub fn tally_count_of(&self, item: &ItemId) -> usize {
        self.packed_tallies(item).count()
    }

    /// An item's tallies that are not withdrawn, ordered by id.
    pub fn tallies_of(&self, item: &ItemId) -> impl Iterator<Item = Tally> + use<'_> {
        self.packed_tallies(item)
            .filter(|(_, value)| is_live(value))
            .map(|(key, value)| unpack_tally(key, value))
    }

    /// The time of the first tally that is not withdrawn, if it precedes the opening, as on a paper sheet that is typed in later.
    pub fn first_early_tally(&self) -> Option<UtcMillis> {
        self.early_tallies.keys().next().copied()
    }

    /// Updates `early_tallies` for a tally that is stored, or that another one replaces.
    fn index_tally(&mut self, tally: &Tally, is_stored: bool) {
        let at = tally.occurred.at;
        if tally.withdrawn || at >= self.header.opened.at {
            return;
        }
        let times = Arc::make_mut(&mut self.early_tallies);
        let tallies = times.entry(at).or_default();
        *tallies = if is_stored { *tallies + 1 } else { *tallies - 1 };
        if *tallies == 0 {
            times.remove(&at);
        }
    }

    pub fn is_counted(&self, item: &ItemId) -> bool {
        self.packed_tallies(item).any(|(_, value)| is_live(value))
    }

    /// The raw key and value of each of an item's tallies, withdrawn ones included.
    fn packed_tallies(&self, item: &ItemId) -> impl Iterator<Item = (&[u8], &[u8])> + use<'_> {
        let prefix = tally_key(bytes(item), &[]);
        self.tallies.starting_at(&prefix).take_while(move |(key, _)| key.starts_with(&prefix))
    }

    /// The first item after `after` that has a tally, which may be withdrawn.
    pub fn next_item(&self, after: Option<&ItemId>) -> Option<ItemId> {
        // The byte 0xFF never occurs in UTF-8, so this key sorts after all tallies of the item.
        let start = after.map_or_default(|item| tally_key(bytes(item), &[u8::MAX]));
        self.tallies.starting_at(&start).next().map(|(key, _)| item_in(key))
    }

    pub fn result(&self, item: &ItemId) -> Option<CountResult> {
        self.results.get(bytes(item)).map(decode)
    }

    pub fn counters(&self) -> &BTreeMap<CounterId, Counter> {
        &self.counters
    }

    pub fn late(&self) -> &BTreeMap<ItemId, LateItem> {
        &self.late
    }

    pub const fn held_items(&self) -> u64 {
        self.held_items
    }

    /// The state of the tallies that changed after posting began. An item without such tallies counts as `Settled`.
    pub fn late_stage(&self, item: &ItemId) -> LateStage {
        self.late.get(item).map_or(LateStage::Settled, |late| late.stage)
    }

    /// The item's result, unless late tallies have outdated it.
    pub fn current_result(&self, item: &ItemId) -> Option<CountResult> {
        self.result(item).filter(|_| self.late_stage(item) == LateStage::Settled)
    }

    /// The ids of the items that have a result.
    pub fn posted_items(&self) -> impl Iterator<Item = &str> {
        self.results.starting_at(&[]).map(|(item, _)| str::from_utf8(item).expect("a key is an id"))
    }

    /// Whether posting is complete: no late tally is due, and every counted item has a result or is held for a supervisor.
    pub fn are_tallies_posted(&self) -> bool {
        if self.late.values().any(|late| late.stage == LateStage::Due) {
            return false;
        }
        // Both maps are sorted by item, so one pass over each is enough.
        let mut posted = self.results.starting_at(&[]).map(|(item, _)| item).peekable();
        self.tallies.starting_at(&[]).filter(|(_, value)| is_live(value)).all(|(key, _)| {
            let (item, _) = split_key(key);
            while posted.next_if(|other| *other < item).is_some() {}
            posted.peek() == Some(&item) || self.late_stage(&stored_id(item)) == LateStage::Held
        })
    }

    /// All records, the header first.
    pub fn records(&self) -> impl Iterator<Item = StocktakeRecord> {
        let (tallies, results) = (self.tallies.starting_at(&[]), self.results.starting_at(&[]));
        std::iter::once(StocktakeRecord::Header(Box::new(self.header.clone())))
            .chain(self.category.clone().map(StocktakeRecord::Category))
            .chain(self.is_blind.then_some(StocktakeRecord::Blind))
            .chain(self.ignores_repetitions.then_some(StocktakeRecord::IgnoresRepetitions))
            .chain(self.counted_at.map(StocktakeRecord::CountedAt))
            .chain(self.items.iter().cloned().map(StocktakeRecord::Item))
            .chain(tallies.map(|(key, value)| StocktakeRecord::Tally(item_in(key), unpack_tally(key, value))))
            .chain(results.map(|(item, result)| StocktakeRecord::Result(stored_id(item), decode(result))))
            .chain(self.counters.values().cloned().map(StocktakeRecord::Counter))
            .chain(self.late.iter().map(|(item, late)| StocktakeRecord::Late(item.clone(), *late)))
    }

    /// The number of records that are not the header.
    pub fn line_records(&self) -> usize {
        let flags =
            [self.category.is_some(), self.is_blind, self.ignores_repetitions, self.counted_at.is_some()];
        let scope = self.items.len() + flags.into_iter().map(usize::from).sum::<usize>();
        scope + self.item_of.len() + self.results.len() + self.counters.len() + self.late.len()
    }

    /// Stores a record, and returns the one that it replaces.
    fn replace(&mut self, record: StocktakeRecord) -> Option<StocktakeRecord> {
        match record {
            StocktakeRecord::Header(header) => {
                Some(StocktakeRecord::Header(Box::new(std::mem::replace(&mut self.header, *header))))
            }
            StocktakeRecord::Category(name) => self.category.replace(name).map(StocktakeRecord::Category),
            StocktakeRecord::Blind => {
                std::mem::replace(&mut self.is_blind, true).then_some(StocktakeRecord::Blind)
            }
            StocktakeRecord::IgnoresRepetitions => std::mem::replace(&mut self.ignores_repetitions, true)
                .then_some(StocktakeRecord::IgnoresRepetitions),
            StocktakeRecord::CountedAt(at) => self.counted_at.replace(at).map(StocktakeRecord::CountedAt),
            StocktakeRecord::Item(item) => {
                Arc::make_mut(&mut self.items).replace(item).map(StocktakeRecord::Item)
            }
            StocktakeRecord::Tally(item, tally) => {
                let id = bytes(&tally.id);
                // The new tally may name another item than the one that it replaces, and so have another key.
                let old = self.item_of.set(id, Some(bytes(&item))).and_then(|old_item| {
                    let key = tally_key(&old_item, id);
                    let old_tally = unpack_tally(&key, &self.tallies.set(&key, None)?);
                    self.index_tally(&old_tally, false);
                    Some(StocktakeRecord::Tally(item_in(&key), old_tally))
                });
                self.index_tally(&tally, true);
                self.tallies.set(&tally_key(bytes(&item), id), Some(&pack_tally(&tally)));
                old
            }
            StocktakeRecord::Result(item, result) => {
                let old = self.results.set(bytes(&item), Some(&codec::encode(&result)))?;
                Some(StocktakeRecord::Result(item, decode(&old)))
            }
            StocktakeRecord::Counter(counter) => Arc::make_mut(&mut self.counters)
                .insert(counter.report.id.clone(), counter)
                .map(StocktakeRecord::Counter),
            StocktakeRecord::Late(item, late) => {
                self.held_items += u64::from(late.stage == LateStage::Held);
                let old = Arc::make_mut(&mut self.late).insert(item.clone(), late)?;
                self.held_items -= u64::from(old.stage == LateStage::Held);
                Some(StocktakeRecord::Late(item, old))
            }
        }
    }
}

fn bytes(id: &impl AsRef<str>) -> &[u8] {
    id.as_ref().as_bytes()
}

/// The key of a tally: its item, a zero byte and its id. No id contains a zero byte, so keys sort by item and then by tally id.
fn tally_key(item: &[u8], id: &[u8]) -> Vec<u8> {
    [item, &[0], id].concat()
}

fn split_key(key: &[u8]) -> (&[u8], &[u8]) {
    let end = key.iter().position(|&byte| byte == 0).expect("a tally's key has two parts");
    (&key[..end], &key[end + 1..])
}

fn item_in(key: &[u8]) -> ItemId {
    stored_id(split_key(key).0)
}

/// Encodes a tally without its id, which is in the key. `withdrawn` is the last byte, so that [`is_live`] need not decode the rest.
fn pack_tally(tally: &Tally) -> Vec<u8> {
    let Tally { id: _, qty, place, occurred, stated, revision, withdrawn, by } = tally;
    codec::encode(&(qty, place, occurred, stated, revision, by, withdrawn))
}

fn unpack_tally(key: &[u8], value: &[u8]) -> Tally {
    let (qty, place, occurred, stated, revision, by, withdrawn) = decode(value);
    Tally { id: stored_id(split_key(key).1), qty, place, occurred, stated, revision, withdrawn, by }
}

/// Whether a packed tally is not withdrawn.
fn is_live(packed_tally: &[u8]) -> bool {
    packed_tally.last() == Some(&0)
}

/// Rebuilds an id from the bytes of a key. It goes through the codec, because an id's constructor would normalize the text.
fn stored_id<T: DeserializeOwned>(text: &[u8]) -> T {
    decode(&codec::encode(str::from_utf8(text).expect("a key consists of ids")))
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> T {
    codec::decode(bytes).expect("the table has encoded this value")
}

/// The stocktakes by id. The map and each stocktake are shared with snapshots until they are next written.
pub type StocktakeMap = Arc<BTreeMap<StocktakeId, Arc<Stocktake>>>;

#[derive(Default)]
pub struct Stocktakes {
    by_id: StocktakeMap,
    /// The stocktakes of each store that have not ended.
    active: BTreeMap<StoreId, BTreeSet<StocktakeId>>,
    by_store: BTreeMap<StoreId, BTreeSet<StocktakeId>>,
    posting: BTreeSet<StocktakeId>,
    ended: BTreeSet<(UtcMillis, StocktakeId)>,
    ended_with_lines: BTreeSet<(UtcMillis, StocktakeId)>,
    line_records: usize,
    digest: u128,
}

impl Stocktakes {
    pub fn all(&self) -> &StocktakeMap {
        &self.by_id
    }

    pub fn get(&self, id: StocktakeId) -> Option<&Stocktake> {
        self.by_id.get(&id).map(|stocktake| &**stocktake)
    }

    /// The ids of a store's stocktakes that follow `after`, in order.
    pub fn of_store(&self, store: &StoreId, after: Option<StocktakeId>) -> impl Iterator<Item = StocktakeId> {
        let later = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        self.by_store.get(store).into_iter().flat_map(move |ids| ids.range(later)).copied()
    }

    /// The number of a store's stocktakes that have not ended.
    pub fn active_in(&self, store: &StoreId) -> usize {
        self.active.get(store).map_or(0, BTreeSet::len)
    }

    pub const fn posting(&self) -> &BTreeSet<StocktakeId> {
        &self.posting
    }

    /// The ended stocktakes, oldest first.
    pub const fn ended(&self) -> &BTreeSet<(UtcMillis, StocktakeId)> {
        &self.ended
    }

    /// Those of [`Self::ended`] whose lines have not been removed.
    pub const fn ended_with_lines(&self) -> &BTreeSet<(UtcMillis, StocktakeId)> {
        &self.ended_with_lines
    }

    /// The number of records that are not headers.
    pub const fn line_records(&self) -> usize {
        self.line_records
    }

    pub const fn digest(&self) -> u128 {
        self.digest
    }

    /// Upserts a record and updates the digest. A header creates its stocktake. Returns false for another record of an unknown one.
    pub fn put(&mut self, id: StocktakeId, record: StocktakeRecord) -> bool {
        let added = record.digest(id);
        if let StocktakeRecord::Header(header) = &record {
            self.unindex(id);
            self.index(header);
            if !self.by_id.contains_key(&id) {
                Arc::make_mut(&mut self.by_id)
                    .insert(id, Arc::new(Stocktake::new((**header).clone(), added)));
                self.digest = self.digest.wrapping_add(added);
                return true;
            }
        }
        let Some(stocktake) = Arc::make_mut(&mut self.by_id).get_mut(&id).map(Arc::make_mut) else {
            return false;
        };
        let is_line = !matches!(record, StocktakeRecord::Header(_));
        let old = stocktake.replace(record);
        let change = added.wrapping_sub(old.as_ref().map_or(0, |old| old.digest(id)));
        if is_line {
            stocktake.lines_digest = stocktake.lines_digest.wrapping_add(change);
            self.line_records += usize::from(old.is_none());
        } else {
            stocktake.header_digest = added;
        }
        self.digest = self.digest.wrapping_add(change);
        true
    }

    /// Removes a stocktake with all of its records, and returns its header.
    pub fn remove(&mut self, id: StocktakeId) -> Option<StocktakeView> {
        self.unindex(id);
        let old = Arc::make_mut(&mut self.by_id).remove(&id)?;
        self.digest = self.digest.wrapping_sub(old.digest());
        self.line_records -= old.line_records();
        Some(old.header.clone())
    }

    fn index(&mut self, header: &StocktakeView) {
        match header.ended_at {
            Some(at) => self.ended.insert((at, header.id)),
            None => self.active.entry(header.store.clone()).or_default().insert(header.id),
        };
        self.by_store.entry(header.store.clone()).or_default().insert(header.id);
        if let Some(at) = header.ended_at
            && !header.lines_removed
        {
            self.ended_with_lines.insert((at, header.id));
        }
        if header.status == StocktakeStatus::Posting {
            self.posting.insert(header.id);
        }
    }

    fn unindex(&mut self, id: StocktakeId) {
        let Some(Stocktake { header, .. }) = self.by_id.get(&id).map(|stocktake| &**stocktake) else {
            return;
        };
        self.posting.remove(&id);
        if let Some(ids) = self.by_store.get_mut(&header.store) {
            ids.remove(&id);
        }
        if let Some(at) = header.ended_at {
            self.ended.remove(&(at, id));
            self.ended_with_lines.remove(&(at, id));
        } else if let Some(active) = self.active.get_mut(&header.store) {
            active.remove(&id);
        }
    }
}
