//! The table of store groups. The group commands change it, and sourcing and availability reads look groups up.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::digest::{self, DigestKind};
use crate::{GroupId, GroupView, StoreId, Strategy, codec};

/// The map is shared with snapshots until it is next written.
pub type Groups = Arc<BTreeMap<GroupId, Group>>;

#[derive(Clone)]
pub struct Group {
    /// In order of preference.
    pub stores: Arc<[StoreId]>,
    pub strategy: Strategy,
}

impl Group {
    pub fn of(view: &GroupView) -> Self {
        Self { stores: view.stores.as_slice().into(), strategy: view.strategy }
    }

    pub fn view(&self, id: &GroupId) -> GroupView {
        GroupView { group: id.clone(), stores: self.stores.to_vec(), strategy: self.strategy }
    }

    /// The group's contribution to the digest.
    pub fn digest(&self, id: &GroupId) -> u128 {
        let mut bytes = codec::encode(&(id, &*self.stores));
        bytes.extend(self.strategy.unless_default().map(|strategy| strategy as u8));
        digest::hash(DigestKind::Group, &bytes)
    }
}
