//! Indexes dead letters by what they are about, so that listing the groups does not read every letter. It is derived from the
//! letters, and is in neither a snapshot nor the digest.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Code, Direction, ItemId, LetterKind, LetterSummary, StoreId};

/// The fields by which dead letters are grouped.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct GroupKey {
    pub kind: LetterKind,
    pub is_from_store: bool,
    pub cause: String,
    pub item: Option<ItemId>,
    pub code: Option<Code>,
}

impl GroupKey {
    pub fn new(direction: Direction, summary: LetterSummary) -> Self {
        let LetterSummary { kind, cause, item_id: item, code, .. } = summary;
        Self { kind, is_from_store: direction == Direction::FromStore, cause, item, code }
    }
}

#[derive(Debug, Default)]
pub struct Members {
    /// The creation numbers of the letters.
    pub numbers: BTreeSet<u64>,
    /// The number of letters of each store.
    pub stores: BTreeMap<StoreId, u32>,
}

#[derive(Debug, Default)]
pub struct LetterGroups(BTreeMap<GroupKey, Members>);

impl LetterGroups {
    pub fn insert(&mut self, key: GroupKey, store: &StoreId, number: u64) {
        let members = self.0.entry(key).or_default();
        members.numbers.insert(number);
        *members.stores.entry(store.clone()).or_default() += 1;
    }

    pub fn remove(&mut self, key: &GroupKey, store: &StoreId, number: u64) {
        let members = self.0.get_mut(key).expect("every letter is in its group");
        members.numbers.remove(&number);
        let count = members.stores.get_mut(store).expect("every letter is counted for its store");
        *count -= 1;
        if *count == 0 {
            members.stores.remove(store);
        }
        if members.numbers.is_empty() {
            self.0.remove(key);
        }
    }

    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&GroupKey, &Members)> {
        self.0.iter()
    }
}
