//! Merges one item into another, in as many steps as its stores need.
//!
//! The first step makes the item an alias. Each step then moves whole rows, and the last ones move the codes and the kits. What is
//! left to do follows from the state, so any caller can resume a merge.

mod balances;
mod plan;
mod rows;

use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::{
    CatalogItem, CatalogRefusal, Inventory, ItemId, MAX_CATALOG_ITEMS, MAX_ITEM_PARTS, MAX_MERGED_RECORDS,
    MAX_TOTAL, Merge, MergeRefusal, Quantity, Refusal,
};

/// The most kits that one step changes. Each can have 64 codes and 64 components to index again.
const KITS_PER_STEP: usize = 32;

impl Inventory {
    pub(crate) fn merge_item(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        merge: &Merge,
        if_version: Option<u64>,
    ) -> Decision {
        let (mut alias, mut target) = self.merged_entries(merge)?;
        // The first step changes the entry, so the condition applies only to that step.
        self.check_entry_version(
            &merge.item,
            if_version.filter(|_| self.merged_into(&merge.item).is_none()),
        )?;
        self.check_not_being_counted(&alias.item, &target.item)?;
        let (mut records, mut receipts) = (0, Vec::new());
        for planned in self.plan_rows(merge)?.iter().take(merge.max_stores.max(1).into()) {
            records += planned.weight;
            if records > MAX_MERGED_RECORDS {
                break;
            }
            self.move_row(step, by, planned);
            receipts.extend_from_slice(&planned.receipts);
        }
        // Until now, codes and kits have had to lead to the old row in the stores that still had it.
        if !self.has_rows(&alias.item) {
            target.codes.append(&mut alias.codes);
            self.replace_component(&alias.item, &target.item);
        }
        // Before model version 11, a target's own launch ends that of the alias.
        let is_kept =
            |id| target.tagged.launch.as_ref().is_some_and(|launch| launch.ids().any(|kept| kept == id));
        if let Some(launch) = self.catalog.launches().get(&alias.item).filter(|it| !is_kept(it.id)) {
            self.end_counters(launch.id);
        }
        for entry in [alias, target] {
            self.set_catalog_entry(&entry, false);
        }
        if self.catalog.has_stop_sales() {
            self.copy_stop_sale_to_rows(step, by, &merge.into);
        }
        for id in receipts {
            self.move_receipt(step, id);
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }

    /// The entries of the alias and of its target, before the codes move.
    fn merged_entries(
        &self,
        Merge { item, into, .. }: &Merge,
    ) -> Result<(CatalogItem, CatalogItem), Refusal> {
        if item == into {
            return Err(MergeRefusal::SameItem.into());
        }
        let is_resumed = self.merged_into(item) == Some(into);
        let target = self.follow_aliases(into, |_| !is_resumed);
        for id in [item, target] {
            if !is_resumed {
                self.check_not_alias(id)?;
            }
            if self.catalog.components(id).is_some() {
                return Err(CatalogRefusal::IsKit(id.clone()).into());
            }
        }
        let new_entries = [item, target].into_iter().filter(|id| self.catalog.slot(id).is_none()).count();
        if self.catalog.slot_count() + new_entries as u64 > MAX_CATALOG_ITEMS {
            return Err(CatalogRefusal::Full.into());
        }
        let mut alias = self.entry_or_blank(item).ok_or_else(|| CatalogRefusal::UnknownItem(item.clone()))?;
        alias.tagged.merged_into = None;
        let mut target = self.entry_or_blank(target).unwrap_or_else(|| CatalogItem {
            tagged: alias.tagged.clone(),
            ..CatalogItem::new(target.clone())
        });
        if (alias.tagged.untracked, &alias.tagged.unit) != (target.tagged.untracked, &target.tagged.unit) {
            return Err(MergeRefusal::DifferentUnits.into());
        }
        if alias.codes.len() + target.codes.len() > MAX_ITEM_PARTS {
            return Err(CatalogRefusal::TooLarge.into());
        }
        if !is_resumed {
            if let (Some(kept), Some(other)) = (&mut target.tagged.launch, &alias.tagged.launch)
                && kept.id != other.id
                && self.rules().launch_units_tracked
            {
                kept.absorb(other);
            }
            target.tagged = target.tagged.completed_from(alias.tagged.clone());
        }
        (alias.tagged.merged_into, alias.tagged.stop_sale) = (Some(into.clone()), None);
        alias.tagged.launch = None;
        target.name = target.name.or_else(|| alias.name.clone());
        Ok((alias, target))
    }

    /// Tallies of the two ids may be of the same goods or of different ones, which only the people who count can tell.
    fn check_not_being_counted(&self, item: &ItemId, into: &ItemId) -> Result<(), MergeRefusal> {
        let mut open = self.stocktakes.all().values().filter(|it| it.header.ended_at.is_none());
        let counting = open.find(|it| {
            it.is_counted(item)
                || (self.find_row(&it.header.store, item).is_some() && (it.covers(item) || it.covers(into)))
        });
        counting.map_or(Ok(()), |it| Err(MergeRefusal::Stocktake(it.header.store.clone(), it.header.id)))
    }

    fn replace_component(&mut self, item: &ItemId, into: &ItemId) {
        for mut kit in Vec::from_iter(self.catalog.kit_entries_with(item).take(KITS_PER_STEP)) {
            let replaced = kit.components.extract_if(.., |(part, _)| part == item || part == into);
            let qty: u64 = replaced.map(|(_, qty)| qty.get()).sum();
            kit.components
                .push((into.clone(), Quantity::new(qty.min(MAX_TOTAL)).expect("the kit has the item")));
            self.set_catalog_entry(&kit, false);
        }
    }
}
