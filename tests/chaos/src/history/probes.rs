//! The events that the probes and the isolated faults add to a history. Times are nanoseconds since the history began.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::op::Op;

/// An availability probe: a client that sends light, sequential traffic along one path through the product for a whole round.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Probe {
    /// Writes sent directly to every node, with forwarding disabled. They show when the cluster is writable, independent of client
    /// failover.
    Cluster,
    /// Writes through the SDK with its default options.
    Sdk,
    /// Orders placed through the order service.
    Orders,
    /// Store events submitted to the sync service.
    StoreEvents,
    /// Reads of the sync service's cached copy of the stock.
    SyncState,
}

impl Probe {
    /// All probes, in the order of their discriminants.
    pub const ALL: [Self; 5] = [Self::Cluster, Self::Sdk, Self::Orders, Self::StoreEvents, Self::SyncState];
}

impl fmt::Display for Probe {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Cluster => "cluster",
            Self::Sdk => "SDK",
            Self::Orders => "orders",
            Self::StoreEvents => "store events",
            Self::SyncState => "sync state",
        })
    }
}

/// One idempotent write of a probe, including all its retries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ProbeWrite {
    /// The probe that sent it.
    pub probe: Probe,
    /// The number of the shelf (group of stock rows) that the write changes.
    pub shelf: u64,
    /// The operation.
    pub op: Op,
    /// When the first attempt began.
    pub started: u64,
    /// When it was acknowledged, or `None` if the round ended first.
    pub acknowledged: Option<u64>,
    /// The error of the last failed attempt, kept for debugging.
    pub last_error: Option<String>,
}

/// A row that the sync service returned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SyncRead {
    /// When the request was about to be sent.
    pub requested: u64,
    /// When the response had been read.
    pub received: u64,
    /// The number of the shelf (group of stock rows) whose first row was read.
    pub shelf: u64,
    /// The response's `seq`.
    pub seq: u64,
    /// The response's `lagMs`.
    pub lag_ms: u64,
    /// The response's `available`.
    pub available: i64,
}

/// A period in which one node of an otherwise healthy cluster was down, paused or partitioned.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct IsolatedFault {
    /// The fault's name, as `--fault` spells it.
    pub fault: String,
    /// When the fault was about to be injected.
    pub from: u64,
    /// When it was about to be healed.
    pub until: u64,
}

/// One request to transfer leadership to a dead member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TransferAttempt {
    /// The HTTP status, or `None` if there was no response.
    pub status: Option<u16>,
    /// The error code, if the response had one.
    pub code: Option<String>,
    /// How long the request took, in milliseconds.
    pub took_ms: u64,
    /// The leader's term before the request.
    pub term_before: u64,
    /// The leader's term shortly after the response.
    pub term_after: u64,
}

/// The item that is under a launch for the whole round.
pub const LAUNCH_ITEM: &str = "LAUNCHED";
/// Its limit per owner.
pub const LAUNCH_LIMIT: u64 = 3;

/// The owner of a bot's hold. Three owners buy at a time, and others take over after some ten seconds.
#[must_use]
pub const fn launch_owner(hold: u64) -> u64 {
    hold / 1500 * 3 + hold % 3
}

/// A bot's attempt to reserve units of [`LAUNCH_ITEM`]. Each bot makes one at a time, and never retries it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LaunchAttempt {
    /// The number of the bot.
    pub bot: u64,
    /// The number of the hold.
    pub hold: u64,
    /// The requested units.
    pub qty: u64,
    /// How it ended.
    pub result: LaunchResult,
}

/// The response to a [`LaunchAttempt`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LaunchResult {
    /// The hold was created.
    Granted,
    /// It was refused with the cause `OWNER_LIMIT`.
    OverLimit,
    /// It may have been applied.
    Unknown,
    /// It got this other refusal.
    Invalid(String),
}

/// The store in which every lot that arrives is expired or gets recalled, except [`GOOD_LOT`].
pub const LOT_STORE: &str = "lots-store";
/// The store that ships lots there before they are recalled.
pub const LOT_DEPOT: &str = "lots-depot";
/// The lot that must stay on sale.
pub const GOOD_LOT: &str = "GOOD";

/// What the ledger does not show about the workload on lots.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LotEvent {
    /// This request still had no final response after the cluster had recovered.
    Stalled(String),
    /// A node has listed the lots of [`LOT_STORE`] at the end of the round.
    Listed {
        /// The index of the node.
        node: usize,
        /// The response's `lots`.
        lots: serde_json::Value,
    },
}
