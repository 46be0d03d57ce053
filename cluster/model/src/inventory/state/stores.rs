//! Reads what the cluster knows from the stores' heartbeats.

use std::ops::Bound;

use super::Inventory;
use crate::{Liveness, Reference, StoreId, StoreView};

impl Inventory {
    /// A store, whether or not anything is known of it.
    #[must_use]
    pub fn store(&self, store: &StoreId) -> StoreView {
        let liveness = self.monitors.get(store).map(|monitor| monitor.liveness.clone());
        StoreView { store: store.clone(), liveness }
    }

    /// The stores that send heartbeats and whose ids sort after `after`, in that order.
    pub fn monitored_stores(
        &self,
        after: Option<&StoreId>,
    ) -> impl Iterator<Item = (&StoreId, &Liveness)> + use<'_> {
        let later = (after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded);
        self.monitors.all().range::<StoreId, _>(later).map(|(store, monitor)| (store, &monitor.liveness))
    }

    /// The last checkpoint that a store's heartbeats have stated.
    #[must_use]
    pub fn checkpoint(&self, store: &StoreId) -> Option<&Reference> {
        self.monitors.get(store)?.tagged.checkpoint.as_ref()
    }

    /// The warning in a store's last heartbeat.
    #[must_use]
    pub fn store_warning(&self, store: &StoreId) -> Option<&Reference> {
        self.monitors.get(store)?.tagged.warning.as_ref()
    }

    /// Whether a store's events are overdue, so that its stock may be lower than the books say.
    #[must_use]
    pub fn is_silent(&self, store: &StoreId) -> bool {
        self.monitors.is_silent(store)
    }
}
