//! Creates, replaces or patches an item's catalog entry.

use crate::admission::work::{CODE, DATED_COST, PAIR};
use crate::commands::prelude::*;
use crate::{
    CatalogItem, CatalogRefusal, ItemDetails, ItemPatch, MAX_CATALOG_CODE_BYTES, MAX_ITEM_PARTS, RunChange,
    Unit,
};

/// A field that is `None` stays unchanged.
pub struct PutItem<'a> {
    /// The id, name, codes and components.
    pub stated: &'a CatalogItem,
    pub tracked: Option<bool>,
    pub unit: Option<Option<&'a Unit>>,
    pub details: Option<&'a ItemDetails>,
    /// What to keep of the current entry.
    pub patch: Option<&'a ItemPatch>,
    /// Whether the stored quantities are meant in the new unit.
    pub keep_quantities: bool,
    /// Whether the change corrects a mistake, and so applies to the past too.
    pub is_correction: bool,
    pub if_version: Option<u64>,
}

impl<'a> Handler<'a> for PutItem<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { effect: Effect::Grows, ..Properties::new(Role::Stock, Target::Cluster) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.stated.item.as_str());
        self.stated.components.iter().for_each(|(item, _)| visit(item.as_str()));
    }

    /// The cost grows with the codes and components to index, the dated costs to copy and the rows to check.
    fn work(&self, scale: &Scale<'_>) -> Work {
        let (state, item) = (scale.state(), &self.stated.item);
        let parts = |entry: &CatalogItem| entry.codes.len() + entry.components.len();
        let patched = self.patch.map_or(0, |patch| {
            state.catalog.get(item).as_ref().map_or(0, parts)
                + patch.added_codes.len()
                + patch.removed_codes.len()
        });
        let indexed = (1 + parts(self.stated) + patched).min(2 * MAX_ITEM_PARTS) as u64;
        let kept = state.catalog.kept_tags(item);
        let costs = self.details.and_then(|it| it.costs.as_ref()).map_or(0, Vec::len)
            + if kept.has_cost_history() { kept.costs().len() } else { 0 };
        // A change of the unit reads each of the item's rows.
        let rows = self.unit.map_or(0, |_| state.item_slots(item).len());
        scale.once().plus(indexed * CODE + costs as u64 * DATED_COST + rows as u64 * PAIR)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let Ok(entry) = self.result(state) else { return Ok(None) };
        // A correction is never a retry, because it erases the entry's history even if the entry stays the same.
        let is_reached = !self.is_correction && state.catalog.get(&entry.item).as_ref() == Some(&entry);
        retry_if(is_reached, Outcome::CatalogItem(Box::new(entry)), 0)
    }

    fn begin_change(&self, state: &Inventory) -> Option<RunChange> {
        Some(state.begin_change(None, &self.stated.item))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let entry = self.result(state)?;
        state.check_not_alias(&entry.item)?;
        // A retried correction reaches this point with an outdated version, so the version is checked only if the entry changes.
        let is_change = |_: &u64| state.catalog.get(&entry.item).as_ref() != Some(&entry);
        state.check_entry_version(&entry.item, self.if_version.filter(is_change))?;
        state.check_catalog_item(&entry)?;
        if !self.keep_quantities {
            state.check_unit_change(&entry.item, entry.tagged.unit.as_ref())?;
        }
        state.store_entry(&entry.item, Ok(&entry), self.is_correction);
        Ok(Success::applied(Outcome::CatalogItem(Box::new(entry))))
    }
}

impl PutItem<'_> {
    /// The entry as it is after the command.
    pub fn result(&self, state: &Inventory) -> Result<CatalogItem, CatalogRefusal> {
        let item = &self.stated.item;
        let mut tagged = state.catalog.tags(item).clone();
        tagged.untracked = self.tracked.map_or(tagged.untracked, |tracked| !tracked);
        tagged.unit = self.unit.map_or(tagged.unit, Option::<&Unit>::cloned);
        state.revive_costs(item, &mut tagged);
        if let Some(details) = self.details {
            tagged =
                tagged.with_details(details.clone(), state.rules().dated_costs.then(|| state.clock.utc().0));
        }
        let mut entry = CatalogItem { tagged, ..self.stated.clone() };
        if let Some(patch) = self.patch {
            state.check_id_is_no_code(item)?;
            patch.complete(&mut entry, state.catalog.get(item));
            entry.tagged.attributes = patch.attributes(entry.tagged.attributes.as_ref())?;
        }
        Ok(entry)
    }
}

impl Inventory {
    /// Refuses a new item whose id is a code of another item, because it would capture the sales that are scanned with that code.
    fn check_id_is_no_code(&self, item: &ItemId) -> Result<(), CatalogRefusal> {
        match self.catalog.find_code(item.as_str()) {
            Some((other, _)) if !self.catalog.contains(item) && !self.has_rows(item) => {
                Err(CatalogRefusal::IdIsCode(item.clone(), other.item()))
            }
            _ => Ok(()),
        }
    }

    /// Validates an entry's size, unit and codes. A kit must also have no rows, and be neither part of a kit nor contain one.
    fn check_catalog_item(&self, entry: &CatalogItem) -> Result<(), CatalogRefusal> {
        let CatalogItem { item, codes, components, .. } = entry;
        if codes.len().max(components.len()) > MAX_ITEM_PARTS
            || codes.iter().any(|(code, _)| code.as_str().len() > MAX_CATALOG_CODE_BYTES)
        {
            return Err(CatalogRefusal::TooLarge);
        }
        if entry.tagged.unit.as_ref().is_some_and(|unit| !unit.is_valid()) {
            return Err(CatalogRefusal::InvalidUnit);
        }
        self.check_catalog_space(item)?;
        let mut keys = BTreeSet::new();
        for (code, _) in codes {
            if !keys.insert(code.key()) {
                return Err(CatalogRefusal::RepeatedCode(code.clone()));
            }
            if let Some((other, _)) =
                self.catalog.find_code(code.as_str()).filter(|(other, _)| other.id() != item.as_str())
            {
                return Err(CatalogRefusal::CodeInUse(code.clone(), other.item()));
            }
        }
        if components.is_empty() {
            return Ok(());
        }
        if self.has_rows(item) {
            return Err(CatalogRefusal::HasRows(item.clone()));
        }
        if self.catalog.is_component(item) {
            return Err(CatalogRefusal::NestedKit(item.clone()));
        }
        let mut parts = BTreeSet::new();
        for (part, _) in components {
            self.check_not_alias(part)?;
            if !parts.insert(part) {
                return Err(CatalogRefusal::RepeatedComponent(part.clone()));
            }
            if part == item || self.catalog.components(part).is_some() {
                return Err(CatalogRefusal::NestedKit(part.clone()));
            }
        }
        Ok(())
    }
}
