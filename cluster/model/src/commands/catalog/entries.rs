//! Stores catalog entries, and keeps what their codes and kits have meant before.
//!
//! Holds and orders have components and never kits, so changing a kit does not affect them.

use crate::tables::RowSlot;
use crate::tables::catalog::EntryContent;
use crate::{
    CatalogItem, CatalogRefusal, Code, Inventory, ItemId, MAX_CATALOG_ITEMS, Policy, Quantity, Refusal,
    TaggedItem, Unit,
};

/// The most earlier meanings that one code or kit keeps. It allows several changes on each day of the default event window.
const MAX_PAST_ENTRIES: usize = 64;

impl Inventory {
    pub(crate) fn check_entry_version(&self, item: &ItemId, expected: Option<u64>) -> Result<(), Refusal> {
        let Some(expected) = expected else { return Ok(()) };
        let entry = self.catalog.get(item);
        let current_version = entry.as_ref().map_or(0, CatalogItem::version);
        let is_current =
            current_version == expected || entry.is_some_and(|it| it.released_version() == expected);
        if is_current { Ok(()) } else { Err(Refusal::VersionConflict { current_version }) }
    }

    /// The entry that takes a stop-sale or a launch of `named`. A mistyped id would leave the goods on sale, and look like a success.
    pub(super) fn entry_to_mark(&self, named: &ItemId) -> Result<CatalogItem, CatalogRefusal> {
        let item = self.final_id(named);
        let entry = self.entry_or_blank(item).ok_or_else(|| CatalogRefusal::UnknownItem(item.clone()))?;
        if self.catalog.slot_count() >= MAX_CATALOG_ITEMS && self.catalog.slot(item).is_none() {
            return Err(CatalogRefusal::Full);
        }
        Ok(entry)
    }

    /// An item's entry, or a blank one if it has only rows.
    pub(crate) fn entry_or_blank(&self, item: &ItemId) -> Option<CatalogItem> {
        self.catalog.get(item).or_else(|| {
            let mut blank = CatalogItem::new(item.clone());
            self.revive_costs(item, &mut blank.tagged);
            self.has_rows(item).then_some(blank)
        })
    }

    /// Gives a new entry the costs of its deleted predecessor, unless those are for quantities with other decimals.
    pub(super) fn revive_costs(&self, item: &ItemId, tagged: &mut TaggedItem) {
        let decimals = |tags: &TaggedItem| tags.unit.as_ref().map_or(0, Unit::decimals);
        let kept = self.catalog.kept_tags(item);
        if kept.has_cost_history() && !self.catalog.contains(item) && decimals(kept) == decimals(tagged) {
            tagged.copy_costs(kept);
        }
    }

    pub(crate) fn set_catalog_entry(&mut self, entry: &CatalogItem, is_correction: bool) {
        self.store_entry(&entry.item, Ok(entry), is_correction);
    }

    pub(super) fn store_entry(&mut self, id: &ItemId, item: EntryContent<'_>, is_correction: bool) {
        if self.rules().dated_catalog {
            self.supersede(id, item.ok(), is_correction);
        }
        let before = self.catalog.digest();
        self.catalog.set(id, item);
        self.sums.registry = self.sums.registry.wrapping_sub(before).wrapping_add(self.catalog.digest());
        // An import puts many entries as they are, and no device needs those again.
        if self.rules().store_copies
            && self.catalog.digest() != before
            && let Some(slot) = self.catalog.slot(id)
        {
            self.sums.registry = self.sums.registry.wrapping_add(self.catalog.revisions.raise(slot));
        }
    }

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
        if !reads_the_same
            && (self.catalog.is_component(item) || self.item_slots(item).iter().any(has_quantities))
        {
            return Err(CatalogRefusal::UnitInUse(item.clone()));
        }
        Ok(())
    }

    /// Keeps what the entry of `id` says until now, where the `new` one differs. A correction instead forgets what its codes and its kit
    /// have meant before. Sent without a change, it turns the earlier changes of the entry into corrections.
    fn supersede(&mut self, id: &ItemId, new: Option<&CatalogItem>, is_correction: bool) {
        let (blank, old, (now, _)) = (CatalogItem::new(id.clone()), self.catalog.get(id), self.clock.utc());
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

fn appended<T: Clone>(past: &[T], entry: T) -> Vec<T> {
    [&past[past.len().saturating_sub(MAX_PAST_ENTRIES - 1)..], &[entry]].concat()
}
