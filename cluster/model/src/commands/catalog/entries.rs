//! Stores catalog entries, and keeps what their codes and kits have meant before.
//!
//! Holds and orders have components and never kits, so changing a kit does not affect them.

use crate::commands::prelude::*;
use crate::tables::catalog::EntryContent;
use crate::{CatalogItem, CatalogRefusal, Code, MAX_CATALOG_ITEMS, Policy, TaggedItem, Unit};

/// The most earlier meanings that one code or kit keeps. It allows several changes on each day of the default event window.
const MAX_PAST_ENTRIES: usize = 64;

impl Inventory {
    /// Refuses a change unless the entry has the `expected` version. The version as release 0.5 computes it is accepted too.
    pub(crate) fn check_entry_version(&self, item: &ItemId, expected: Option<u64>) -> Result<(), Refusal> {
        let Some(expected) = expected else { return Ok(()) };
        let entry = self.catalog.get(item);
        let current_version = entry.as_ref().map_or(0, CatalogItem::version);
        let is_current =
            current_version == expected || entry.is_some_and(|entry| entry.released_version() == expected);
        if is_current { Ok(()) } else { Err(Refusal::VersionConflict { current_version }) }
    }

    /// A copy of the entry on which to set a stop-sale or a launch for `named`, after any merges. An item with neither an entry nor rows is
    /// refused, because a mistyped id would look like a success and leave the goods on sale.
    pub(super) fn entry_for_restriction(&self, named: &ItemId) -> Result<CatalogItem, CatalogRefusal> {
        let item = self.final_id(named);
        let entry = self.entry_or_blank(item).ok_or_else(|| CatalogRefusal::UnknownItem(item.clone()))?;
        self.check_catalog_space(item)?;
        Ok(entry)
    }

    /// Refuses an item that needs a new slot in a full catalog.
    pub(crate) fn check_catalog_space(&self, item: &ItemId) -> Result<(), CatalogRefusal> {
        let is_full = self.catalog.slot_count() >= MAX_CATALOG_ITEMS && self.catalog.slot(item).is_none();
        if is_full { Err(CatalogRefusal::Full) } else { Ok(()) }
    }

    /// An item's entry, or a blank one if it has only rows.
    pub(crate) fn entry_or_blank(&self, item: &ItemId) -> Option<CatalogItem> {
        self.catalog.get(item).or_else(|| {
            let mut blank = CatalogItem::new(item.clone());
            self.revive_costs(item, &mut blank.tagged);
            self.has_rows(item).then_some(blank)
        })
    }

    /// Copies the cost history of an item's deleted entry into its new one, unless their units have different numbers of decimals.
    pub(super) fn revive_costs(&self, item: &ItemId, tagged: &mut TaggedItem) {
        let decimals = |tags: &TaggedItem| tags.unit.as_ref().map_or(0, Unit::decimals);
        let kept = self.catalog.kept_tags(item);
        if kept.has_cost_history() && !self.catalog.contains(item) && decimals(kept) == decimals(tagged) {
            tagged.copy_costs(kept);
            tagged.conversion = kept.conversion;
        }
    }

    /// Stores a change that applies from now on. Late events from before it still see the earlier codes and components.
    pub(crate) fn set_catalog_entry(&mut self, entry: &CatalogItem) {
        let is_correction = false;
        self.store_entry(&entry.item, Ok(entry), is_correction);
    }

    /// Stores an entry (`Ok`), or deletes it and keeps only its cost history (`Err`). A real change gives it a new catalog revision.
    /// With `is_correction`, the change also applies to late events from before it: see [`Self::supersede`].
    pub(crate) fn store_entry(&mut self, id: &ItemId, item: EntryContent<'_>, is_correction: bool) {
        if self.rules().dated_catalog {
            self.supersede(id, item.ok(), is_correction);
        }
        let before = self.catalog.digest();
        self.catalog.set(id, item);
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(self.catalog.digest());
        // An import rewrites many entries unchanged, and the stores' devices need not download those again.
        if self.rules().store_copies
            && self.catalog.digest() != before
            && let Some(slot) = self.catalog.slot(id)
        {
            self.sums.registry = self.sums.registry.wrapping_add(self.catalog.revisions.raise(slot));
        }
    }

    /// Refuses an item that has been merged into another, because its id is only an alias of that one.
    pub(crate) fn check_not_alias(&self, item: &ItemId) -> Result<(), CatalogRefusal> {
        let into = self.catalog.tags(item).merged_into.clone();
        into.map_or(Ok(()), |into| Err(CatalogRefusal::IsAlias(item.clone(), into)))
    }

    /// Refuses a unit in which the item's stored quantities would read differently, as 12 would become 0.012 kg.
    pub(super) fn check_unit_change(&self, item: &ItemId, new: Option<&Unit>) -> Result<(), CatalogRefusal> {
        let reads_the_same = match (self.catalog.tags(item).unit.as_ref(), new) {
            (Some(old), Some(new)) => old.decimals() == new.decimals() && old.is_named(new.name()),
            (old, new) => !old.or(new).is_some_and(Unit::is_measure),
        };
        let has_quantities = |&ix: &RowSlot| {
            let row = self.rows.get(ix);
            let has_policy = row.policy() != Policy::default() || self.extras.get(ix).low_stock_at > Some(0);
            row.on_hand() != 0 || has_policy || self.has_open_claims(ix)
        };
        let is_in_use =
            || self.catalog.is_component(item) || self.item_slots(item).iter().any(has_quantities);
        if !reads_the_same && is_in_use() { Err(CatalogRefusal::UnitInUse(item.clone())) } else { Ok(()) }
    }

    /// Saves the codes and kit components that `new` takes from the entry of `id`, so that a late event resolves as of its own time. A
    /// correction erases that history for what it changes instead. A correction that changes nothing erases it for the whole entry.
    fn supersede(&mut self, id: &ItemId, new: Option<&CatalogItem>, is_correction: bool) {
        let (now, _) = self.clock.utc();
        let blank = CatalogItem::new(id.clone());
        let old = self.catalog.get(id);
        let (old, new) = (old.as_ref().unwrap_or(&blank), new.unwrap_or(&blank));
        if is_correction {
            let is_corrected =
                |code: &&(Code, Quantity)| old == new || old.codes.contains(code) != new.codes.contains(code);
            for (code, _) in old.codes.iter().chain(&new.codes).filter(is_corrected) {
                self.recent_mut().past_codes().remove(&code.key());
            }
            if old == new || old.components != new.components {
                self.recent_mut().past_kits().remove(id);
            }
            return;
        }
        for (code, qty) in old.codes.iter().filter(|code| !new.codes.contains(code)) {
            let key = code.key();
            let past = appended(self.recent.past_codes().list(&key), (now, (id.clone(), *qty)));
            self.recent_mut().past_codes().set(&key, past);
        }
        if !old.components.is_empty() && old.components != new.components {
            let past = appended(self.past_kits(id), (now, old.components.as_slice().into()));
            self.recent_mut().past_kits().set(id, past);
        }
    }
}

/// Returns `past` with `entry` appended, without the oldest entries beyond [`MAX_PAST_ENTRIES`].
fn appended<T: Clone>(past: &[T], entry: T) -> Vec<T> {
    [&past[past.len().saturating_sub(MAX_PAST_ENTRIES - 1)..], &[entry]].concat()
}
