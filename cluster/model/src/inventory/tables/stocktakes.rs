//! The table of stocktakes. A stocktake is a set of [`StocktakeRecord`]s, which are the units of both the snapshot and the digest.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::digest::{self, DigestKind};
use crate::{
    CountResult, ItemId, StocktakeId, StocktakeStatus, StocktakeView, StoreId, Tally, TallyId, UtcMillis,
    codec,
};

/// One part of a stocktake.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum StocktakeRecord {
    Header(Box<StocktakeView>),
    /// An item that the scope lists.
    Item(ItemId),
    Tally(ItemId, Tally),
    Result(ItemId, CountResult),
}

impl StocktakeRecord {
    pub fn digest(&self, id: StocktakeId) -> u128 {
        digest::hash(DigestKind::Stocktake, &codec::encode(&(id, self)))
    }
}

/// The records of one stocktake.
#[derive(Clone)]
pub struct Stocktake {
    pub header: StocktakeView,
    items: BTreeSet<ItemId>,
    /// Each item's tallies, ordered by id. No list is empty.
    pub tallies: BTreeMap<ItemId, Vec<Tally>>,
    item_of: BTreeMap<TallyId, ItemId>,
    pub results: BTreeMap<ItemId, CountResult>,
    /// The sum of the digests of all records but the header.
    lines_digest: u128,
}

impl Stocktake {
    fn new(header: StocktakeView) -> Self {
        Self {
            header,
            items: BTreeSet::new(),
            tallies: BTreeMap::new(),
            item_of: BTreeMap::new(),
            results: BTreeMap::new(),
            lines_digest: 0,
        }
    }

    pub fn covers(&self, item: &ItemId) -> bool {
        (self.header.scope_items.is_none() || self.items.contains(item))
            && self.header.prefix.as_ref().is_none_or(|prefix| item.as_str().starts_with(prefix.as_str()))
    }

    pub fn tally(&self, id: &TallyId) -> Option<(&ItemId, &Tally)> {
        let item = self.item_of.get(id)?;
        Some((item, self.tallies.get(item)?.iter().find(|tally| tally.id == *id)?))
    }

    /// The number of tallies, withdrawn ones included.
    pub fn tally_count(&self) -> usize {
        self.item_of.len()
    }

    /// An item's tallies that are not withdrawn.
    pub fn tallies_of(&self, item: &ItemId) -> impl Iterator<Item = &Tally> + use<'_> {
        self.tallies.get(item).into_iter().flatten().filter(|tally| !tally.withdrawn)
    }

    pub fn is_counted(&self, item: &ItemId) -> bool {
        self.tallies_of(item).next().is_some()
    }

    /// All records, the header first.
    pub fn records(&self) -> impl Iterator<Item = StocktakeRecord> {
        let tallies = self.tallies.iter().flat_map(|(item, tallies)| {
            tallies.iter().map(|tally| StocktakeRecord::Tally(item.clone(), tally.clone()))
        });
        std::iter::once(self.header_record())
            .chain(self.items.iter().cloned().map(StocktakeRecord::Item))
            .chain(tallies)
            .chain(self.results.iter().map(|(item, result)| StocktakeRecord::Result(item.clone(), *result)))
    }

    fn header_record(&self) -> StocktakeRecord {
        StocktakeRecord::Header(Box::new(self.header.clone()))
    }

    /// The number of records that are not the header.
    pub fn line_records(&self) -> usize {
        self.items.len() + self.item_of.len() + self.results.len()
    }

    /// Stores a record, and returns the one that it replaces.
    fn replace(&mut self, record: StocktakeRecord) -> Option<StocktakeRecord> {
        match record {
            StocktakeRecord::Header(header) => {
                Some(StocktakeRecord::Header(Box::new(std::mem::replace(&mut self.header, *header))))
            }
            StocktakeRecord::Item(item) => self.items.replace(item).map(StocktakeRecord::Item),
            StocktakeRecord::Tally(item, tally) => {
                let old = self.item_of.insert(tally.id.clone(), item.clone());
                let old = old.and_then(|old| self.take_tally(old, &tally.id));
                // Most items have one tally, and a vector's first growth would reserve four.
                let tallies = self.tallies.entry(item).or_insert_with(|| Vec::with_capacity(1));
                tallies.insert(tallies.partition_point(|other| other.id < tally.id), tally);
                old
            }
            StocktakeRecord::Result(item, result) => {
                self.results.insert(item.clone(), result).map(|old| StocktakeRecord::Result(item, old))
            }
        }
    }

    fn take_tally(&mut self, item: ItemId, id: &TallyId) -> Option<StocktakeRecord> {
        let tallies = self.tallies.get_mut(&item)?;
        let tally = tallies.remove(tallies.iter().position(|tally| tally.id == *id)?);
        if tallies.is_empty() {
            self.tallies.remove(&item);
        }
        Some(StocktakeRecord::Tally(item, tally))
    }
}

/// The stocktakes by id. The map and each stocktake are shared with snapshots until they are next written.
pub type StocktakeMap = Arc<BTreeMap<StocktakeId, Arc<Stocktake>>>;

/// All stocktakes, with the indexes of their progress.
#[derive(Default)]
pub struct Stocktakes {
    by_id: StocktakeMap,
    /// The stocktakes of each store that have not ended.
    active: BTreeMap<StoreId, BTreeSet<StocktakeId>>,
    posting: BTreeSet<StocktakeId>,
    ended: BTreeSet<(UtcMillis, StocktakeId)>,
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

    /// The number of records that are not headers.
    pub const fn line_records(&self) -> usize {
        self.line_records
    }

    pub const fn digest(&self) -> u128 {
        self.digest
    }

    /// Stores a record in place of the one with its key. Returns false if it precedes its stocktake's header.
    pub fn put(&mut self, id: StocktakeId, record: StocktakeRecord) -> bool {
        let added = record.digest(id);
        if let StocktakeRecord::Header(header) = &record {
            self.unindex(id);
            self.index(header);
            if !self.by_id.contains_key(&id) {
                Arc::make_mut(&mut self.by_id).insert(id, Arc::new(Stocktake::new((**header).clone())));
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
        }
        self.digest = self.digest.wrapping_add(change);
        true
    }

    /// Removes a stocktake with all of its records, and returns its header.
    pub fn remove(&mut self, id: StocktakeId) -> Option<StocktakeView> {
        self.unindex(id);
        let old = Arc::make_mut(&mut self.by_id).remove(&id)?;
        self.digest = self.digest.wrapping_sub(old.lines_digest).wrapping_sub(old.header_record().digest(id));
        self.line_records -= old.line_records();
        Some(old.header.clone())
    }

    fn index(&mut self, header: &StocktakeView) {
        match header.ended_at {
            Some(at) => self.ended.insert((at, header.id)),
            None => self.active.entry(header.store.clone()).or_default().insert(header.id),
        };
        if header.status == StocktakeStatus::Posting {
            self.posting.insert(header.id);
        }
    }

    fn unindex(&mut self, id: StocktakeId) {
        let Some(Stocktake { header, .. }) = self.by_id.get(&id).map(|stocktake| &**stocktake) else {
            return;
        };
        self.posting.remove(&id);
        if let Some(at) = header.ended_at {
            self.ended.remove(&(at, id));
        } else if let Some(active) = self.active.get_mut(&header.store) {
            active.remove(&id);
        }
    }
}
