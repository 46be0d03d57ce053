//! The table of store groups. The group commands change it, and sourcing and availability reads look groups up.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::{DigestKind, digest};
use crate::collections::interner::hash_of;
use crate::{GroupId, GroupView, StoreId, Strategy, codec};

/// The map is shared with snapshots until it is next written.
pub type Groups = Arc<BTreeMap<GroupId, Group>>;

#[derive(Clone)]
pub struct Group {
    /// In order of preference.
    pub stores: Arc<[StoreId]>,
    pub strategy: Strategy,
    /// An index for membership tests: the low 32 bits of each store id's hash, with its position in `stores`, sorted by hash.
    positions: Arc<[(u32, u32)]>,
}

impl Group {
    pub fn of(view: &GroupView) -> Self {
        let mut positions = Vec::from_iter(view.stores.iter().map(|id| hash_of(id.as_str()) as u32).zip(0..));
        positions.sort_unstable();
        Self { stores: view.stores.as_slice().into(), strategy: view.strategy, positions: positions.into() }
    }

    /// The rank of `store` in the group's order of preference, or `None` if it is not a member. `hash` is the interner's hash of its id.
    pub fn position(&self, store: &StoreId, hash: u128) -> Option<usize> {
        let hash = hash as u32;
        let first = self.positions.partition_point(|&(other, _)| other < hash);
        let same_hash = self.positions[first..].iter().take_while(|&&(other, _)| other == hash);
        same_hash.map(|&(_, position)| position as usize).find(|&position| self.stores[position] == *store)
    }

    pub fn view(&self, id: &GroupId) -> GroupView {
        GroupView { group: id.clone(), stores: self.stores.to_vec(), strategy: self.strategy }
    }

    pub fn digest(&self, id: &GroupId) -> u128 {
        let mut bytes = codec::encode(&(id, &*self.stores));
        bytes.extend(self.strategy.unless_default().map(|strategy| strategy as u8));
        digest::hash(DigestKind::Group, &bytes)
    }
}
