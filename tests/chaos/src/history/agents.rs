//! What the history records about the store agents and their tills.

use serde::{Deserialize, Serialize};

/// What a till reports. Each number is a quantity.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Act {
    /// Units were sold.
    Sale(u64),
    /// Units were delivered.
    Receipt(u64),
    /// A customer brought units back.
    Return(u64),
    /// Units were thrown away.
    Waste(u64),
    /// The shelf has this many units.
    Count(u64),
    /// The event with this ID never happened.
    Void(String),
}

/// A store event. Its till sends the next one only after the agent has acknowledged it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TillEvent {
    /// The event's ID, which is unique in the round.
    pub id: String,
    /// The store of the till.
    pub store: String,
    /// The item that the event concerns.
    pub item: String,
    /// What the event reports.
    pub act: Act,
}

/// The quantities of a stock row that can be compared with a physical shelf.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Balances {
    /// The units on the shelf.
    pub on_hand: i64,
    /// The units that were sold.
    pub sold: u64,
    /// The units that were delivered or returned.
    pub received: u64,
}

/// A stock row after its store's backlog has been delivered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FinalRow {
    /// The row's item.
    pub item: String,
    /// What the simulated shelf has.
    pub shelf: Balances,
    /// What the cluster has.
    pub cluster: Balances,
    /// The quantity on hand according to the agent's look-up.
    pub agent_on_hand: i64,
}

/// A store at the end of a round, once it is live and its agent has caught up.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FinalStore {
    /// The store's ID.
    pub store: String,
    /// One row per till.
    pub rows: Vec<FinalRow>,
    /// The event ID in each of the store's dead letters, or the whole body if it has none.
    pub dead_letters: Vec<String>,
    /// The number of past silences that the cluster lists.
    pub silences: usize,
}

/// An event of the agents' workload. Times are on the history's clock.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AgentEvent {
    /// An agent has acknowledged an event.
    Acknowledged {
        /// The time of the acknowledgement.
        at: u64,
        /// The event.
        event: TillEvent,
    },
    /// An agent's link was cut, and is about to be restored.
    Cut {
        /// The agent's store.
        store: String,
        /// When the cut began.
        from: u64,
        /// When it ends.
        to: u64,
        /// A lower bound on the events that were first sent and acknowledged during the cut.
        accepted: u64,
        /// The backlog that the agent reports.
        backlog: u64,
    },
    /// An agent was killed.
    Killed {
        /// The agent's store.
        store: String,
        /// The time of the kill.
        at: u64,
        /// Whether its directory also loses its unsynced writes.
        loses_power: bool,
    },
    /// A store has stopped trading and has recovered.
    Settled(FinalStore),
}
