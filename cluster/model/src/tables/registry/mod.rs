//! The tables of webhook subscriptions and dead letters, indexed by store in creation order.
//!
//! The registry commands change them, and the read accessors page through them.

pub mod letter_groups;
mod letter_usage;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

use self::letter_groups::{GroupKey, LetterGroups};
use self::letter_usage::LetterUsage;
use super::{DigestKind, digest};
use crate::collections::paged::Paged;
use crate::collections::slab::{Identified, Slab};
use crate::{
    ClusterTime, DeadLetterId, Description, Direction, LetterBody, LetterCause, LetterRoom, LetterStatus,
    LetterSummary, Reason, Secret, Signals, StoreId, SubscriptionId, UtcMillis, WebhookUrl, codec,
};

/// The number of secrets that are valid at once: the current one, and the previous one that receivers may still use.
pub const LIVE_SECRETS: usize = 2;

/// The bytes that each dead letter counts against the total size limit in addition to its body. They cover ids and texts of maximum length.
const LETTER_BYTES: u64 = 512;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subscription {
    pub id: SubscriptionId,
    pub store: StoreId,
    pub url: WebhookUrl,
    /// The valid signing secrets, with the current one first.
    pub secrets: Vec<Secret>,
    pub description: Option<Description>,
    pub number: u64,
    /// A snapshot stores this and the following field apart from the subscription, whose encoding predates them.
    #[serde(skip)]
    pub signals: Signals,
    #[serde(skip)]
    pub order_events: bool,
}

/// A message that could not be delivered or processed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeadLetter {
    pub id: DeadLetterId,
    pub store: StoreId,
    pub direction: Direction,
    pub status: LetterStatus,
    pub reason: Reason,
    pub body: LetterBody,
    /// When the letter was first stored.
    pub at: ClusterTime,
    pub number: u64,
    /// `at` in UTC, as for an API key.
    #[serde(skip)]
    pub at_utc: Option<UtcMillis>,
    /// A snapshot stores this apart from the letter, whose encoding predates it.
    #[serde(skip)]
    pub cause: Option<Box<LetterCause>>,
}

impl DeadLetter {
    /// What the letter is about: its stored cause or, for a letter without one, what can be parsed from its reason and body.
    pub fn summary(&self) -> LetterSummary {
        if let Some(cause) = self.cause.as_deref() {
            return cause.clone().into();
        }
        let Self { id, store, direction, reason, body, .. } = self;
        LetterSummary::of(*id, store.as_str(), *direction, reason.as_str(), body.as_bytes())
    }

    pub fn bytes(&self) -> u64 {
        letter_bytes(&self.body)
    }
}

/// The bytes that a dead letter with this body counts against the limit on the total size of dead letters.
pub fn letter_bytes(body: &LetterBody) -> u64 {
    body.as_bytes().len() as u64 + LETTER_BYTES
}

/// A record that belongs to a store and has a creation number.
pub trait RegistryRecord: Identified + Clone + Serialize {
    const KIND: DigestKind;

    fn store(&self) -> &StoreId;

    /// The creation number, which is unique and increases with each new record.
    fn number(&self) -> u64;

    /// The status of a dead letter.
    fn status(&self) -> Option<LetterStatus> {
        None
    }

    /// The group of a dead letter.
    fn group(&self) -> Option<GroupKey> {
        None
    }

    /// The bytes that a dead letter counts against the limit on their total size.
    fn counted_bytes(&self) -> u64 {
        0
    }

    fn digest(&self) -> u128;
}

impl Identified for Subscription {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl RegistryRecord for Subscription {
    const KIND: DigestKind = DigestKind::Subscription;

    fn digest(&self) -> u128 {
        let kind = if self.order_events { DigestKind::OrderSubscription } else { Self::KIND };
        let head = digest::hash(kind, &codec::encode(self));
        if self.signals.is_empty() {
            return head;
        }
        let signals = codec::encode(&(self.id, self.signals));
        head.wrapping_add(digest::hash(DigestKind::SubscriptionSignals, &signals))
    }

    fn store(&self) -> &StoreId {
        &self.store
    }

    fn number(&self) -> u64 {
        self.number
    }
}

impl Identified for DeadLetter {
    fn uuid(&self) -> Uuid {
        self.id.uuid()
    }
}

impl RegistryRecord for DeadLetter {
    const KIND: DigestKind = DigestKind::DeadLetter;

    fn status(&self) -> Option<LetterStatus> {
        Some(self.status)
    }

    fn group(&self) -> Option<GroupKey> {
        Some(GroupKey::new(self.direction, self.summary()))
    }

    fn counted_bytes(&self) -> u64 {
        self.bytes()
    }

    fn digest(&self) -> u128 {
        let bytes = match &self.cause {
            Some(cause) => codec::encode(&(self, cause)),
            None => codec::encode(self),
        };
        digest::hash(Self::KIND, &bytes)
    }

    fn store(&self) -> &StoreId {
        &self.store
    }

    fn number(&self) -> u64 {
        self.number
    }
}

/// A table of records, indexed by id, by creation number, by store, by status and by group.
pub struct RegistryTable<T> {
    records: Slab<T>,
    all: BTreeMap<u64, u32>,
    by_store: BTreeMap<StoreId, BTreeMap<u64, u32>>,
    /// By the discriminant of the status.
    by_status: [BTreeMap<u64, u32>; 2],
    groups: LetterGroups,
    pub usage: LetterUsage,
}

impl<T> Default for RegistryTable<T> {
    fn default() -> Self {
        Self {
            records: Slab::default(),
            all: BTreeMap::new(),
            by_store: BTreeMap::new(),
            by_status: Default::default(),
            groups: LetterGroups::default(),
            usage: LetterUsage::default(),
        }
    }
}

impl<T: RegistryRecord> RegistryTable<T> {
    pub fn find(&self, id: Uuid) -> Option<u32> {
        self.records.find(id)
    }

    pub fn get(&self, ix: u32) -> &T {
        self.records.get(ix)
    }

    /// Adds a record. Its id and its number must both be unused.
    pub fn insert(&mut self, record: T) {
        let (store, number) = (record.store().clone(), record.number());
        let ix = self.records.insert(record);
        self.all.insert(number, ix);
        self.by_store.entry(store).or_default().insert(number, ix);
        self.index_content(ix);
    }

    /// Changes the record in slot `ix`, except for its id, store and number.
    pub fn change(&mut self, ix: u32, change: impl FnOnce(&mut T)) {
        self.unindex_content(ix);
        change(self.records.get_mut(ix));
        self.index_content(ix);
    }

    /// Adds a dead letter to the indexes that depend on its mutable fields: status, group and usage. Subscriptions have none.
    fn index_content(&mut self, ix: u32) {
        let record = self.records.get(ix);
        if let Some(status) = record.status() {
            self.by_status[status as usize].insert(record.number(), ix);
        }
        if let Some(group) = record.group() {
            self.usage.add(LetterRoom::of(group.kind, &group.cause), record.store(), record.counted_bytes());
            self.groups.insert(group, record.store(), record.number());
        }
    }

    fn unindex_content(&mut self, ix: u32) {
        let record = self.records.get(ix);
        if let Some(status) = record.status() {
            self.by_status[status as usize].remove(&record.number());
        }
        if let Some(group) = record.group() {
            let room = LetterRoom::of(group.kind, &group.cause);
            self.usage.remove(room, record.store(), record.counted_bytes());
            self.groups.remove(&group, record.store(), record.number());
        }
    }

    /// The record in slot `ix`. The caller must not change its id, store, number, status or group.
    pub fn get_mut(&mut self, ix: u32) -> &mut T {
        self.records.get_mut(ix)
    }

    pub fn remove(&mut self, ix: u32) -> T {
        self.unindex_content(ix);
        let record = self.records.remove(ix);
        self.all.remove(&record.number());
        if let Some(list) = self.by_store.get_mut(record.store()) {
            list.remove(&record.number());
            if list.is_empty() {
                self.by_store.remove(record.store());
            }
        }
        record
    }

    /// Up to `limit` records with numbers above `after`, in creation order, optionally filtered by store.
    pub fn page(&self, store: Option<&StoreId>, after: u64, limit: usize) -> Vec<&T> {
        self.after(store, after).take(limit).collect()
    }

    /// The records with numbers above `after`, in creation order, optionally filtered by store.
    pub fn after(&self, store: Option<&StoreId>, after: u64) -> impl Iterator<Item = &T> {
        self.matching(store, None, after)
    }

    /// Like [`Self::after`], also filtered by status.
    pub fn matching(
        &self,
        store: Option<&StoreId>,
        status: Option<LetterStatus>,
        after: u64,
    ) -> impl Iterator<Item = &T> {
        // Only one index is scanned. A store's list has every status, so the status is checked again below.
        let of_all_stores = status.map_or(&self.all, |status| &self.by_status[status as usize]);
        let list = store.map_or(Some(of_all_stores), |store| self.by_store.get(store));
        let after = (Bound::Excluded(after), Bound::Unbounded);
        let records = list.into_iter().flat_map(move |list| list.range(after)).map(|(_, &ix)| self.get(ix));
        records.filter(move |record| status.is_none() || record.status() == status)
    }

    pub const fn groups(&self) -> &LetterGroups {
        &self.groups
    }

    /// The record with the creation number `number`, which must exist.
    pub fn with_number(&self, number: u64) -> &T {
        self.get(self.all[&number])
    }

    pub fn len(&self) -> u64 {
        self.all.len() as u64
    }

    pub fn has_number(&self, number: u64) -> bool {
        self.all.contains_key(&number)
    }

    /// A copy of the records without the indexes, for a snapshot of the state.
    pub fn frozen(&self) -> Paged<Option<T>> {
        self.records.slots()
    }
}

/// Whether the records' creation numbers are distinct and between 1 and `last`. A snapshot that fails this is corrupt.
pub fn have_valid_numbers<'a, T: RegistryRecord + 'a>(
    records: impl Iterator<Item = &'a T>,
    last: u64,
) -> bool {
    let mut seen = BTreeSet::new();
    let mut records = records.map(RegistryRecord::number);
    records.all(|number| number > 0 && number <= last && seen.insert(number))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn letter(number: u64, store: &str) -> DeadLetter {
        DeadLetter {
            id: DeadLetterId::from_uuid(Uuid::from_u128(u128::from(number))),
            store: StoreId::new(store).unwrap(),
            direction: Direction::ToStore,
            status: LetterStatus::Dead,
            reason: Reason::new("r").unwrap(),
            body: LetterBody::default(),
            at: ClusterTime(0),
            at_utc: None,
            cause: None,
            number,
        }
    }

    #[test]
    fn records_are_listed_by_store_in_insertion_order() {
        let mut letters = RegistryTable::default();
        for (number, store) in [(1, "S1"), (2, "S2"), (3, "S1"), (4, "S1")] {
            letters.insert(letter(number, store));
        }
        let first = letters.find(Uuid::from_u128(1)).unwrap();
        assert_eq!(letters.remove(first).number, 1);
        letters.insert(letter(5, "S1"));
        let numbers = |store: Option<&str>, after, limit| {
            let store = store.map(|store| StoreId::new(store).unwrap());
            letters.page(store.as_ref(), after, limit).iter().map(|letter| letter.number).collect::<Vec<_>>()
        };
        assert_eq!(numbers(None, 0, 9), [2, 3, 4, 5]);
        assert_eq!(numbers(Some("S1"), 0, 2), [3, 4]);
        assert_eq!(numbers(Some("S1"), 4, 9), [5]);
        assert_eq!(numbers(Some("S9"), 0, 9), [0_u64; 0]);
        assert_eq!(letters.len(), 4);
    }
}
