//! Ends an item's launch, and removes its counters over the following entries.

use crate::commands::prelude::*;
use crate::tables::recent::Class;
use crate::{Launch, MAX_ITEM_PARTS};

/// The most baskets from which one entry removes an ended launch. It takes well under a millisecond.
const SWEPT_BASKETS_PER_ENTRY: usize = 256;

pub struct EndLaunch<'a> {
    pub item: &'a ItemId,
}

impl<'a> Handler<'a> for EndLaunch<'a> {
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
        if let Some(launch) = entry.tagged.launch.take() {
            state.set_catalog_entry(&entry);
            launch.ids().for_each(|id| state.queue_launch_cleanup(id));
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}

impl Inventory {
    /// Queues the per-owner counters of an ended launch for deletion by [`Self::sweep_launches`]. There may be too many for one entry.
    pub(crate) fn queue_launch_cleanup(&mut self, launch: u64) {
        if self.recent.launch_totals.baskets(launch).next().is_some() {
            let ended = [self.recent.ended_launches().list(()), &[launch]].concat();
            self.recent_mut().ended_launches().set((), ended);
        }
    }

    /// Removes the oldest ended launch from a bounded number of basket records, and dequeues it once none has it. Each entry calls this.
    #[inline]
    pub(crate) fn sweep_launches(&mut self) {
        if self.recent.count(Class::Launches) == 0 {
            return;
        }
        let Some(&launch) = self.recent.ended_launches().list(()).first() else { return };
        let ids = Vec::from_iter(self.recent.launch_totals.baskets(launch).take(SWEPT_BASKETS_PER_ENTRY));
        for &id in &ids {
            let mut basket = self.recent.launch_baskets().get(id).cloned().unwrap_or_default();
            basket.units.retain(|units| units.launch != launch);
            self.store_launch_basket(id, basket);
        }
        if ids.len() < SWEPT_BASKETS_PER_ENTRY {
            match self.recent.ended_launches().list(())[1..].to_vec() {
                rest if rest.is_empty() => self.recent_mut().ended_launches().remove(()),
                rest => self.recent_mut().ended_launches().set((), rest),
            }
        }
    }
}
