//! Begins, changes and ends an item's launch. [`allowance`] enforces it.
//!
//! [`allowance`]: crate::commands::holds::allowance

use crate::commands::{Decision, OutcomeRef, Success};
use crate::tables::recent::Class;
use crate::{Inventory, ItemId, Launch, Quantity, UtcMillis};

/// The most baskets from which one entry removes an ended launch. It takes well under a millisecond.
const SWEPT_BASKETS_PER_ENTRY: usize = 256;

impl Inventory {
    pub(crate) fn set_launch(
        &mut self,
        item: &ItemId,
        starts_at: Option<UtcMillis>,
        limit_per_owner: Option<Quantity>,
    ) -> Decision {
        let mut entry = self.entry_to_mark(item)?;
        let new = Launch {
            id: self.catalog.revisions.latest() + 1,
            since: self.clock.last_seq,
            ..Launch::default()
        };
        let launch = entry.tagged.launch.get_or_insert_with(|| Box::new(new));
        (launch.starts_at, launch.limit_per_owner) = (starts_at, limit_per_owner);
        self.set_catalog_entry(&entry, false);
        Ok(Success::applied(OutcomeRef::Ticked))
    }

    pub(crate) fn end_launch(&mut self, item: &ItemId) -> Decision {
        let mut entry = self.entry_to_mark(item)?;
        if let Some(launch) = entry.tagged.launch.take() {
            self.set_catalog_entry(&entry, false);
            launch.ids().for_each(|id| self.end_counters(id));
        }
        Ok(Success::applied(OutcomeRef::Ticked))
    }

    /// Leaves the counters of a launch to [`Self::sweep_launches`]. No rule reads them any more.
    pub(crate) fn end_counters(&mut self, launch: u64) {
        if self.recent.launch_totals.baskets(launch).next().is_some() {
            let ended = [self.recent.ended_launches().list(()), &[launch]].concat();
            self.recent_mut().ended_launches().set((), ended);
        }
    }

    /// Removes a bounded part of the counters of the launch that ended first.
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
            self.store_basket(id, basket);
        }
        if ids.len() < SWEPT_BASKETS_PER_ENTRY {
            match self.recent.ended_launches().list(())[1..].to_vec() {
                rest if rest.is_empty() => self.recent_mut().ended_launches().remove(()),
                rest => self.recent_mut().ended_launches().set((), rest),
            }
        }
    }
}
