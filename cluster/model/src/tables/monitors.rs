//! The table of the stores that send heartbeats, with the deadlines at which they become silent.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{DigestKind, digest};
use crate::codec::tagged::tagged;
use crate::{AgentReport, ClusterTime, Liveness, Reference, StoreId, UtcMillis, codec};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Monitor {
    pub liveness: Liveness,
    /// When a live store becomes silent unless it reports again.
    pub deadline: ClusterTime,
    /// The store does not become silent before this time, because the cluster itself was unavailable.
    pub excused_until: ClusterTime,
    /// Snapshots have these in a chunk of their own.
    #[serde(skip)]
    pub tagged: TaggedMonitor,
}

tagged! {
    /// The fields of a monitor from model version 8 on.
    pub struct TaggedMonitor {
        /// The last checkpoint that a heartbeat has stated.
        1 => pub checkpoint: Option<Reference>,
        /// As in the last heartbeat.
        2 => pub warning: Option<Reference>,
        /// As in the last heartbeat.
        3 => pub agent_report: Option<Box<AgentReport>>,
        /// The first heartbeat since which no comparison has found a difference. It outlasts a restart of the agent.
        4 => pub agrees_since: Option<UtcMillis>,
        5 => pub is_write_back_paused: bool,
    }
}

impl Monitor {
    pub const fn is_silent(&self) -> bool {
        self.liveness.silent_since.is_some()
    }

    pub fn digest(&self, store: &StoreId) -> u128 {
        let encoded = match self.tagged.if_any() {
            Some(tagged) => codec::encode(&(store, self, tagged)),
            None => codec::encode(&(store, self)),
        };
        digest::hash(DigestKind::Monitor, &encoded)
    }
}

/// The monitors by store. The map is shared with snapshots until it is next written.
pub type MonitorMap = Arc<BTreeMap<StoreId, Monitor>>;

#[derive(Default)]
pub struct Monitors {
    by_store: MonitorMap,
    /// The live stores.
    deadlines: BTreeSet<(ClusterTime, StoreId)>,
}

impl Monitors {
    pub fn all(&self) -> &MonitorMap {
        &self.by_store
    }

    pub fn get(&self, store: &StoreId) -> Option<&Monitor> {
        self.by_store.get(store)
    }

    /// Replaces or removes a store's monitor, and returns the previous one.
    pub fn set(&mut self, store: &StoreId, monitor: Option<Monitor>) -> Option<Monitor> {
        let by_store = Arc::make_mut(&mut self.by_store);
        let old = by_store.remove(store);
        if let Some(old) = &old {
            self.deadlines.remove(&(old.deadline, store.clone()));
        }
        if let Some(monitor) = monitor {
            if !monitor.is_silent() {
                self.deadlines.insert((monitor.deadline, store.clone()));
            }
            by_store.insert(store.clone(), monitor);
        }
        old
    }

    /// The live store with the earliest deadline.
    #[inline]
    pub fn next_due(&self) -> Option<&(ClusterTime, StoreId)> {
        self.deadlines.first()
    }

    #[inline]
    pub fn has_silent(&self) -> bool {
        self.deadlines.len() < self.by_store.len()
    }

    #[inline]
    pub fn is_silent(&self, store: &StoreId) -> bool {
        self.has_silent() && self.get(store).is_some_and(Monitor::is_silent)
    }
}
