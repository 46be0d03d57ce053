//! Decides which stores are *silent*: their events are overdue. A *monitor* has a store's last heartbeat and the deadline for its next.
//!
//! Nothing here writes to the ledger, because its consumers know only movements and order events, and a silence is neither.
//! A store's monitor keeps its latest silences instead.

use crate::commands::prelude::*;
use crate::tables::monitors::Monitor;

/// While a store is live, the leader proposes an entry every second. A longer gap than this means that the cluster was unavailable.
const OUTAGE_MS: u64 = 2000;
/// After an outage of the cluster, a store gets its limit anew to reconnect and deliver its backlog, but at most this long.
const MAX_GRACE_MS: u64 = 300_000;

impl Inventory {
    /// Marks the stores that are past their deadline as silent. `gap_ms` is the wall-clock time since the previous entry.
    #[inline]
    pub(crate) fn sweep_monitors(&mut self, gap_ms: u64) {
        if gap_ms > OUTAGE_MS && self.monitors.next_due().is_some() {
            self.excuse_live_stores();
        }
        while let Some((_, store)) = self.monitors.next_due().filter(|(due, _)| *due <= self.clock.now) {
            let store = store.clone();
            let mut monitor = self.monitors.get(&store).expect("a deadline has a monitor").clone();
            monitor.liveness.silent_since = Some(self.clock.utc().0);
            self.set_monitor(&store, Some(monitor));
        }
    }

    /// Extends the deadline of each live store after a cluster outage, during which it could not send heartbeats.
    fn excuse_live_stores(&mut self) {
        let monitors = self.monitors.all().clone();
        for (store, monitor) in monitors.iter().filter(|(_, monitor)| !monitor.is_silent()) {
            let excused_until = self.clock.now.plus(monitor.liveness.silent_after_ms.min(MAX_GRACE_MS));
            let deadline = monitor.deadline.max(excused_until);
            self.set_monitor(store, Some(Monitor { deadline, excused_until, ..monitor.clone() }));
        }
    }

    pub(super) fn set_monitor(&mut self, store: &StoreId, monitor: Option<Monitor>) {
        let digest = |monitor: Option<&Monitor>| monitor.map_or(0, |monitor| monitor.digest(store));
        let added = digest(monitor.as_ref());
        let removed = digest(self.monitors.set(store, monitor).as_ref());
        self.sums.registry = self.sums.registry.wrapping_sub(removed).wrapping_add(added);
    }
}
