//! Numbers the catalog's changes, so that a client with a cached catalog can ask any member for the entries that have changed since.

use std::collections::BTreeMap;

use crate::collections::paged::Paged;
use crate::tables::DigestKind;
use crate::tables::digest::DigestInput;

/// By catalog slot, the number of the entry's last change, or 0 if that preceded model version 8.
pub type RevisionPages = Paged<u64, 510>;

/// The revision of each catalog entry, indexed in the order of the changes.
#[derive(Default)]
pub struct CatalogRevisions {
    by_slot: RevisionPages,
    slots: BTreeMap<u64, u32>,
}

/// The contribution of one entry's revision to the state's digest.
pub fn digest(slot: u32, revision: u64) -> u128 {
    match revision {
        0 => 0,
        _ => DigestInput::new().numbers(&[slot.into(), revision]).hash(DigestKind::CatalogRevision),
    }
}

impl CatalogRevisions {
    pub fn latest(&self) -> u64 {
        self.slots.last_key_value().map_or(0, |(&revision, _)| revision)
    }

    /// Assigns the next revision to the entry in `slot`, and returns the change that the caller must add to the digest.
    pub fn raise(&mut self, slot: u32) -> u128 {
        self.by_slot.grow_to(slot as usize + 1);
        let new = self.latest() + 1;
        let old = std::mem::replace(self.by_slot.get_mut(slot), new);
        self.slots.remove(&old);
        self.slots.insert(new, slot);
        digest(slot, new).wrapping_sub(digest(slot, old))
    }

    /// Appends the next slot's revision from a snapshot. Returns false if the revision is a duplicate, which means corruption.
    pub fn restore(&mut self, revision: u64) -> bool {
        let slot = self.by_slot.push(revision);
        revision == 0 || self.slots.insert(revision, slot).is_none()
    }

    /// The revisions above `revision` in ascending order, with their slots.
    pub fn after(&self, revision: u64) -> impl Iterator<Item = (u64, u32)> {
        self.slots.range(revision.saturating_add(1)..).map(|(&revision, &slot)| (revision, slot))
    }

    pub fn frozen(&self) -> RevisionPages {
        self.by_slot.clone()
    }
}
