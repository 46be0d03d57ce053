//! Creates, replaces or patches an item's catalog entry.

use crate::admission::work::{CODE, DATED_COST, PAIR};
use crate::commands::prelude::*;
use crate::tables::Row;
use crate::{
    CatalogItem, CatalogRefusal, Cost, ItemDetails, ItemPatch, MAX_CATALOG_CODE_BYTES, MAX_ITEM_PARTS,
    PeriodRefusal, RunChange, TaggedItem, Unit, UnitConversion,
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
        let old_decimals = decimals(&tagged);
        tagged.unit = self.unit.map_or(tagged.unit, Option::<&Unit>::cloned);
        state.revive_costs(item, &mut tagged);
        if decimals(&tagged) != old_decimals && state.rules().past_values_kept {
            self.keep_past_values(state, &mut tagged, old_decimals);
        }
        if let Some(details) = self.details {
            tagged = self.with_details(state, &tagged, details.clone())?;
        }
        let mut entry = CatalogItem { tagged, ..self.stated.clone() };
        if let Some(patch) = self.patch {
            state.check_id_is_no_code(item)?;
            patch.complete(&mut entry, state.catalog.get(item));
            entry.tagged.attributes = patch.attributes(entry.tagged.attributes.as_ref())?;
        }
        Ok(entry)
    }

    /// Applies the stated `details` to `old`, without changing the costs of a closed period.
    fn with_details(
        &self,
        state: &Inventory,
        old: &TaggedItem,
        mut details: ItemDetails,
    ) -> Result<TaggedItem, CatalogRefusal> {
        // A program that puts an entry back as it has read it may know only the rounded cost.
        let is_rounded = |cost: Cost| details.stated_cost() == Some(Some(cost.rounded().into()));
        if self.patch.is_none()
            && details.cost_from.is_none()
            && details.costs.is_none()
            && old.exact_cost().is_some_and(is_rounded)
        {
            details.set_cost(old.exact_cost());
        }
        let from = details.cost_from;
        let mut new = old.clone().with_details(details, state.rules(), state.clock.utc().0);
        if let Some(last) = state.books().periods.last() {
            if from.is_some_and(|from| from <= last.end) && new.costs() != old.costs() {
                return Err(CatalogRefusal::Period(PeriodRefusal::CostInClosedPeriod(last.through)));
            }
            new.keep_closed_costs(old, last.end);
        }
        Ok(new)
    }

    /// Keeps the value of the item's past when the decimals of its unit change. If 9 becomes 9.000 kg, the earlier quantities are read
    /// in the new unit. If it becomes 0.009 kg, the earlier costs are restated for that unit instead. A correction does neither.
    fn keep_past_values(&self, state: &Inventory, tagged: &mut TaggedItem, old_decimals: u8) {
        let (new_decimals, now) = (decimals(tagged), state.clock.utc().0);
        let rows = || state.item_slots(&self.stated.item).iter().map(|&ix| state.rows.get(ix));
        let has_traded = |row: &Row| {
            row.on_hand() != 0 || row.sold.get() + row.received.get() + row.transferred_in.get() > 0
        };
        let is_converted = self.details.is_some_and(|details| details.converts_quantities)
            || (!self.keep_quantities && !self.is_correction && rows().any(|row| row.version.get() > 1));
        if is_converted && old_decimals == 0 && tagged.conversion.is_none() {
            let factor = 10_u64.saturating_pow(new_decimals.into());
            tagged.conversion = Some(UnitConversion { after: state.clock.last_seq, at: now, factor });
        } else if !self.is_correction && rows().any(has_traded) {
            let current = tagged.exact_cost();
            tagged.rescale_costs(old_decimals, new_decimals);
            if self.details.is_none_or(|details| details.cost.is_none()) {
                tagged.change_cost(now, current);
            }
        } else {
            tagged.conversion = None;
        }
    }
}

fn decimals(tagged: &TaggedItem) -> u8 {
    tagged.unit.as_ref().map_or(0, Unit::decimals)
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
