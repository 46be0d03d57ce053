//! Begins an item's *launch*, a start time and a limit per owner, or changes those and keeps the counters. `holds::allowance` enforces it.

use crate::commands::prelude::*;
use crate::{Launch, MAX_ITEM_PARTS};

pub struct SetLaunch<'a> {
    pub item: &'a ItemId,
    /// Until this time, no cart or order can take units.
    pub starts_at: Option<UtcMillis>,
    pub limit_per_owner: Option<Quantity>,
}

impl<'a> Handler<'a> for SetLaunch<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { batchable: false, ..Properties::new(Role::Stock, Target::Cluster) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.item.as_str());
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        // Storing the catalog entry reindexes its codes and components.
        scale.once().plus(MAX_ITEM_PARTS as u64 * RESERVATION)
    }

    fn record_version(&self, state: &Inventory) -> Option<u64> {
        Some(state.launch(self.item).map_or(0, Launch::version))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let mut entry = state.entry_for_restriction(self.item)?;
        // A new launch takes the next catalog revision as its id. An existing one keeps its id, and with it its counters.
        let id = state.catalog.revisions.latest() + 1;
        let new = Launch { id, since: state.clock.last_seq, ..Launch::default() };
        let launch = entry.tagged.launch.get_or_insert_with(|| Box::new(new));
        (launch.starts_at, launch.limit_per_owner) = (self.starts_at, self.limit_per_owner);
        state.set_catalog_entry(&entry);
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
