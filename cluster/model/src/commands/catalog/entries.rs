//! Puts, patches and deletes catalog entries. These commands move no stock, so they write nothing to the ledger.
//!
//! Holds and orders have components and never kits, so changing a kit does not affect them.

use std::collections::BTreeSet;

use crate::commands::{Decision, OutcomeRef, Success};
use crate::tables::RowSlot;
use crate::tables::catalog::EntryContent;
use crate::{
    CatalogItem, CatalogRefusal, Code, Command, Inventory, ItemId, MAX_CATALOG_CODE_BYTES, MAX_CATALOG_ITEMS,
    MAX_ITEM_PARTS, MAX_SCALE_LABELS, Outcome, Policy, Quantity, Refusal, ScaleLabel, TaggedItem,
    TaggedOptions, Unit,
};

/// The most earlier meanings that one code or kit keeps. It allows several changes on each day of the default event window.
const MAX_PAST_ENTRIES: usize = 64;

impl Inventory {
    pub(crate) fn put_catalog_item(&mut self, stated: &CatalogItem, options: &TaggedOptions) -> Decision {
        let entry = self.entry_after_put(stated, options)?;
        self.check_not_alias(&entry.item)?;
        // The retry of a correction gets here, and finds the entry as it left it.
        let changes = |_: &u64| self.catalog.get(&entry.item).as_ref() != Some(&entry);
        self.check_entry_version(&entry.item, options.if_version.filter(changes))?;
        self.check_catalog_item(&entry)?;
        if !options.keep_quantities {
            self.check_unit_change(&entry.item, entry.tagged.unit.as_ref())?;
        }
        self.set_catalog_entry(&entry, options.correction);
        Ok(Success::applied(Outcome::CatalogItem(Box::new(entry))))
    }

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
    fn revive_costs(&self, item: &ItemId, tagged: &mut TaggedItem) {
        let decimals = |tags: &TaggedItem| tags.unit.as_ref().map_or(0, Unit::decimals);
        let kept = self.catalog.kept_tags(item);
        if kept.has_cost_history() && !self.catalog.contains(item) && decimals(kept) == decimals(tagged) {
            tagged.copy_costs(kept);
        }
    }

    /// A put keeps the tagged fields that it does not mention, because a released client cannot send them back.
    pub(crate) fn entry_after_put(
        &self,
        stated: &CatalogItem,
        options: &TaggedOptions,
    ) -> Result<CatalogItem, CatalogRefusal> {
        let mut tagged = self.catalog.tags(&stated.item).clone();
        tagged.untracked = options.tracked.map_or(tagged.untracked, |tracked| !tracked);
        tagged.unit = options.unit.clone().unwrap_or(tagged.unit);
        self.revive_costs(&stated.item, &mut tagged);
        if let Some(details) = options.item_details.as_deref() {
            tagged =
                tagged.with_details(details.clone(), self.rules().dated_costs.then(|| self.clock.utc().0));
        }
        let mut entry = CatalogItem { tagged, ..stated.clone() };
        if let Some(patch) = options.item_patch.as_deref() {
            self.check_id_is_no_code(&stated.item)?;
            patch.complete(&mut entry, self.catalog.get(&stated.item));
            entry.tagged.attributes = patch.attributes(entry.tagged.attributes.as_ref())?;
        }
        Ok(entry)
    }

    /// A new item whose id is another's code would take the sales of that code.
    fn check_id_is_no_code(&self, item: &ItemId) -> Result<(), CatalogRefusal> {
        match self.catalog.find_code(item.as_str()) {
            Some((other, _)) if !self.catalog.contains(item) && !self.has_rows(item) => {
                Err(CatalogRefusal::IdIsCode(item.clone(), other.item()))
            }
            _ => Ok(()),
        }
    }

    /// If `command` is a patch, the put that has the same result on the entry as it is now and is refused on any other, or the patch's
    /// refusal. Model version 10 accepts that put, but no patch.
    #[must_use]
    pub fn patch_as_put(&self, command: &Command) -> Option<Result<Command, CatalogRefusal>> {
        let Command::PutCatalogItem(stated) = command.plain() else { return None };
        let mut options = command.options().clone();
        let entry = self.entry_after_put(stated, &options.tagged);
        options.tagged.item_patch.take()?;
        Some(entry.map(|mut entry| {
            let attributes = std::mem::take(&mut entry.tagged).attributes;
            options.tagged.item_details.get_or_insert_default().attributes = Some(attributes);
            options
                .tagged
                .if_version
                .get_or_insert(self.catalog.get(&entry.item).map_or(0, |it| it.version()));
            Command::PutCatalogItem(Box::new(entry)).with_options(options)
        }))
    }

    pub(crate) fn set_scale_labels(&mut self, rules: &[ScaleLabel]) -> Decision {
        for (position, rule) in rules.iter().enumerate() {
            if position == MAX_SCALE_LABELS
                || !rule.is_valid()
                || rules[..position].iter().any(|it| it.overlaps(rule))
            {
                return Err(CatalogRefusal::InvalidScaleLabel(position as u64).into());
            }
        }
        self.sums.registry = self.sums.registry.wrapping_add(self.catalog.set_scale_labels(rules.to_vec()));
        Ok(Success::applied(OutcomeRef::Ticked))
    }

    pub(crate) fn delete_catalog_item(&mut self, item: &ItemId, options: &TaggedOptions) -> Decision {
        self.catalog.get(item).ok_or_else(|| CatalogRefusal::UnknownItem(item.clone()))?;
        self.check_not_alias(item)?;
        self.check_entry_version(item, options.if_version)?;
        self.check_unit_change(item, None)?;
        // Tidying up the catalog must not put recalled goods back on sale, or end a launch.
        let (mut blank, old) = (CatalogItem::new(item.clone()), self.catalog.tags(item));
        blank.tagged.stop_sale.clone_from(&old.stop_sale);
        blank.tagged.launch.clone_from(&old.launch);
        let is_deleted = blank.tagged.if_any().is_none();
        // Nor must it change the value of past months.
        if self.rules().dated_costs {
            blank.tagged.copy_costs(old);
            blank.tagged.change_cost(self.clock.utc().0, None);
            blank.tagged.unit = old.unit.clone().filter(|_| blank.tagged.has_cost_history());
        }
        if is_deleted {
            self.store_entry(item, Err(&blank.tagged), options.correction);
        } else {
            self.set_catalog_entry(&blank, options.correction);
        }
        Ok(Success::applied(Outcome::CatalogItemDeleted(item.clone())))
    }

    pub(crate) fn set_catalog_entry(&mut self, entry: &CatalogItem, is_correction: bool) {
        self.store_entry(&entry.item, Ok(entry), is_correction);
    }

    fn store_entry(&mut self, id: &ItemId, item: EntryContent<'_>, is_correction: bool) {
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
    fn check_unit_change(&self, item: &ItemId, new: Option<&Unit>) -> Result<(), CatalogRefusal> {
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
        if self.catalog.slot_count() >= MAX_CATALOG_ITEMS && self.catalog.slot(item).is_none() {
            return Err(CatalogRefusal::Full);
        }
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
