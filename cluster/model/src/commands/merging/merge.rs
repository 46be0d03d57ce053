//! Applies one step of a merge: makes the item an alias of its target, and moves as many of its rows as one log entry allows.

use crate::commands::prelude::*;
use crate::{
    CatalogItem, CatalogRefusal, MAX_CATALOG_ITEMS, MAX_ITEM_PARTS, MAX_MERGED_RECORDS, Merge, MergeRefusal,
    TaggedItem,
};

/// The most kits that one step changes. Each can have 64 codes and 64 components to index again.
const KITS_PER_STEP: usize = 32;

pub struct MergeItem<'a> {
    pub merge: &'a Merge,
    /// The version that the entry of the merged item must have.
    pub if_version: Option<u64>,
}

impl<'a> Handler<'a> for MergeItem<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            effect: Effect::Grows,
            batchable: false,
            sequel: Sequel::SettleChanged,
            ..Properties::new(Role::Stock, Target::Cluster)
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.merge.item.as_str());
        visit(self.merge.into.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // This is large enough that no log entry takes two steps.
        scale.once().plus(MAX_MERGED_RECORDS as u64 * 3 * RESERVATION)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let Merge { item, into, .. } = self.merge;
        let is_complete = state.merged_into(item) == Some(into)
            && !state.is_merging(item)
            && state.catalog.get(item).is_some_and(|alias| alias.codes.is_empty());
        retry_if(is_complete, OutcomeRef::Ticked, 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { merge, if_version } = *self;
        let (mut alias, mut target) = state.merged_entries(merge)?;
        // The first step changes the entry, so the condition applies only to that step.
        let if_version = if_version.filter(|_| state.merged_into(&merge.item).is_none());
        state.check_entry_version(&merge.item, if_version)?;
        state.check_not_being_counted(&alias.item, &target.item)?;
        // Move whole rows until the step reaches its limit on stores or on records.
        let (mut records, mut receipts) = (0, Vec::new());
        for planned in state.plan_rows(merge)?.iter().take(merge.max_stores.max(1).into()) {
            records += planned.weight;
            if records > MAX_MERGED_RECORDS {
                break;
            }
            state.move_row(step, cx.by, planned);
            receipts.extend_from_slice(&planned.receipts);
        }
        // Codes and kits move last, because they must lead to the old item while any store still has its row.
        if !state.has_rows(&alias.item) {
            target.codes.append(&mut alias.codes);
            state.replace_component(&alias.item, &target.item);
        }
        // Before model version 11, a target's own launch ends that of the alias.
        let is_kept =
            |id| target.tagged.launch.as_ref().is_some_and(|launch| launch.ids().any(|kept| kept == id));
        if let Some(launch) = state.catalog.launches().get(&alias.item).filter(|launch| !is_kept(launch.id)) {
            state.queue_launch_cleanup(launch.id);
        }
        for entry in [alias, target] {
            state.set_catalog_entry(&entry);
        }
        if state.catalog.has_stop_sales() {
            state.copy_stop_sale_to_rows(step, cx.by, &merge.into);
        }
        for id in receipts {
            state.move_receipt(step, id);
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}

impl Inventory {
    /// Validates a merge against the catalog, and returns the new entries of the alias and its target. The codes are not moved yet.
    pub(super) fn merged_entries(
        &self,
        Merge { item, into, .. }: &Merge,
    ) -> Result<(CatalogItem, CatalogItem), Refusal> {
        if item == into {
            return Err(MergeRefusal::SameItem.into());
        }
        // A new merge refuses a target that is an alias. A resumed one follows it, because it may have been merged in the meantime.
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
        // Only the first step gives the target the launch and the other settings of the alias.
        if !is_resumed {
            if let (Some(kept), Some(other)) = (&mut target.tagged.launch, &alias.tagged.launch)
                && kept.id != other.id
                && self.rules().launch_units_tracked
            {
                kept.absorb(other);
            }
            if self.rules().past_values_kept {
                self.keep_both_pasts(&mut alias.tagged, &mut target.tagged);
            }
            target.tagged = target.tagged.completed_from(alias.tagged.clone());
        }
        (alias.tagged.merged_into, alias.tagged.stop_sale) = (Some(into.clone()), None);
        alias.tagged.launch = None;
        target.name = target.name.or_else(|| alias.name.clone());
        Ok((alias, target))
    }

    /// Leaves each item the costs of its own past. An alias that has the same as its target drops them, so that a cost which is later
    /// dated before a rename applies to both ids.
    fn keep_both_pasts(&self, alias: &mut TaggedItem, target: &mut TaggedItem) {
        let (now, _) = self.clock.utc();
        if !target.has_costs() {
            target.copy_costs(alias);
        } else if target.cost.is_none() {
            target.change_cost(now, alias.exact_cost());
        }
        if alias.costs() == target.costs() {
            alias.hide_costs();
        }
        alias.merged_at = Some(now);
    }

    /// Refuses a merge while an unfinished stocktake has counted `item`, or covers either id in a store that stocks `item`. Only the people
    /// who count can tell whether tallies of the two ids are of the same goods.
    fn check_not_being_counted(&self, item: &ItemId, into: &ItemId) -> Result<(), MergeRefusal> {
        let mut open = self.stocktakes.all().values().filter(|stocktake| stocktake.header.ended_at.is_none());
        let counting = open.find(|stocktake| {
            stocktake.is_counted(item)
                || (self.find_row(&stocktake.header.store, item).is_some()
                    && (stocktake.covers(item) || stocktake.covers(into)))
        });
        let Some(stocktake) = counting else { return Ok(()) };
        Err(MergeRefusal::Stocktake(stocktake.header.store.clone(), stocktake.header.id))
    }

    /// Replaces `item` with `into` in up to [`KITS_PER_STEP`] kits. A kit that has both gets the sum of their quantities.
    fn replace_component(&mut self, item: &ItemId, into: &ItemId) {
        for mut kit in Vec::from_iter(self.catalog.kit_entries_with(item).take(KITS_PER_STEP)) {
            let replaced = kit.components.extract_if(.., |(part, _)| part == item || part == into);
            let qty: u64 = replaced.map(|(_, qty)| qty.get()).sum();
            kit.components
                .push((into.clone(), Quantity::new(qty.min(MAX_TOTAL)).expect("the kit has the item")));
            self.set_catalog_entry(&kit);
        }
    }
}
