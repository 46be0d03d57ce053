//! Heartbeats, with which a store tells how far its events have been delivered, and the liveness that follows from them.

use serde::{Deserialize, Serialize};

use crate::{Reference, StoreId, UtcMillis};

/// The maximum number of stores that send heartbeats. It is twenty times the largest chain that Holdfast is sized for.
pub const MAX_MONITORED_STORES: u64 = 100_000;

/// A store's report that all of its events up to some time have been delivered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Heartbeat {
    /// The reporting store.
    pub store: StoreId,
    /// Every event that the store had by this time has been delivered. A time in the future counts as now.
    pub complete_through: UtcMillis,
    /// The number of events that the store has yet to deliver.
    pub backlog: u64,
    /// The age of `complete_through` at which the store becomes silent.
    pub silent_after_ms: u64,
    /// The process that sent the heartbeat. It must differ between processes, or a second agent goes unnoticed.
    pub agent: Option<Reference>,
}

impl Heartbeat {
    /// A heartbeat without a backlog or an agent.
    #[must_use]
    pub const fn new(store: StoreId, complete_through: UtcMillis, silent_after_ms: u64) -> Self {
        Self { store, complete_through, backlog: 0, silent_after_ms, agent: None }
    }
}

/// What the cluster knows from a store's heartbeats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Liveness {
    /// As in the last heartbeat, and never later than its arrival.
    pub complete_through: UtcMillis,
    /// As in the last heartbeat.
    pub backlog: u64,
    /// As in the last heartbeat.
    pub silent_after_ms: u64,
    /// When the last heartbeat arrived.
    pub heard_at: UtcMillis,
    /// When the store became silent, or `None` while it is live.
    pub silent_since: Option<UtcMillis>,
    /// The start and the end of the latest silences that are over, oldest first.
    pub silences: Vec<(UtcMillis, UtcMillis)>,
    /// The latest senders, each with the time of its last heartbeat, oldest first.
    pub agents: Vec<(Reference, UtcMillis)>,
    /// Set while the heartbeats of several agents alternate: the last time that one followed another's.
    pub alternated_at: Option<UtcMillis>,
}

/// A store. It exists in name only unless it has rows or sends heartbeats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct StoreView {
    /// The store's id.
    pub store: StoreId,
    /// `None` if the store sends no heartbeats. It is then never silent.
    pub liveness: Option<Liveness>,
}
