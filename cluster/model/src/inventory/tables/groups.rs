//! The table of store groups. The group commands change it, and sourcing and availability reads look groups up.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::digest::{self, DigestKind};
use crate::{GroupId, StoreId, codec};

/// Each group's stores in order of preference. The map is shared with snapshots until it is next written.
pub type Groups = Arc<BTreeMap<GroupId, Arc<[StoreId]>>>;

/// A group's contribution to the digest.
pub fn digest(group: &GroupId, stores: &[StoreId]) -> u128 {
    digest::hash(DigestKind::Group, &codec::encode(&(group, stores)))
}
