//! Deletes an item's catalog entry. Its rows stay.

use crate::admission::work::{CODE, PAIR};
use crate::commands::prelude::*;
use crate::{CatalogItem, CatalogRefusal, RunChange};

pub struct DeleteItem<'a> {
    pub item: &'a ItemId,
    /// Whether the entry was a mistake, so that late events do not use it either.
    pub is_correction: bool,
    pub if_version: Option<u64>,
}

impl<'a> Handler<'a> for DeleteItem<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Cluster)
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.item.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let state = scale.state();
        let indexed =
            state.catalog.get(self.item).map_or(0, |entry| entry.codes.len() + entry.components.len());
        scale.once().plus(indexed as u64 * CODE + state.item_slots(self.item).len() as u64 * PAIR)
    }

    fn begin_change(&self, state: &Inventory) -> Option<RunChange> {
        Some(state.begin_change(None, self.item))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let item = self.item;
        state.catalog.get(item).ok_or_else(|| CatalogRefusal::UnknownItem(item.clone()))?;
        state.check_not_alias(item)?;
        state.check_entry_version(item, self.if_version)?;
        state.check_unit_change(item, None)?;
        // A stop-sale or a launch survives in a blank entry, so that a deletion cannot put recalled or unreleased goods on sale.
        let old = state.catalog.tags(item);
        let mut blank = CatalogItem::new(item.clone());
        blank.tagged.stop_sale.clone_from(&old.stop_sale);
        blank.tagged.launch.clone_from(&old.launch);
        let is_deleted = blank.tagged.if_any().is_none();
        // The cost history survives too, so that the valuation of past months does not change.
        if state.rules().dated_costs {
            blank.tagged.copy_costs(old);
            blank.tagged.change_cost(state.clock.utc().0, None);
            blank.tagged.unit = old.unit.clone().filter(|_| blank.tagged.has_cost_history());
            blank.tagged.conversion = old.conversion.filter(|_| blank.tagged.has_cost_history());
        }
        let content = if is_deleted { Err(&blank.tagged) } else { Ok(&blank) };
        state.store_entry(item, content, self.is_correction);
        Ok(Success::applied(Outcome::CatalogItemDeleted(item.clone())))
    }
}
