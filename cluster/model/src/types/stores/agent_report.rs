//! What a store's agent reports about itself and its till, and what the cluster concludes from that.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{Reference, UtcMillis};

/// The most differences that a heartbeat lists. Every heartbeat is a log entry, so it must stay small.
pub const MAX_LISTED_DIFFERENCES: usize = 10;

/// The most notices that one heartbeat closes.
pub const MAX_CLOSED_NOTICES: usize = 100;

/// The cause of the notice that a till's stock has changed by more than its sources report.
pub const UNEXPLAINED_STOCK: &str = "unexplained_stock";

/// The cause of the notice that an agent has paused its write-back.
pub const WRITE_BACK_PAUSED: &str = "write_back_paused";

/// Whether an agent writes balances to its till.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub enum WriteBackMode {
    /// It only compares.
    Shadow,
    /// It writes.
    Live,
    /// It would write, but an operator or one of its own guards has stopped it.
    Paused,
}

impl WriteBackMode {
    /// The name in lower case, for text.
    #[must_use]
    pub const fn label(self) -> &'static str {
        match self {
            Self::Shadow => "shadow",
            Self::Live => "live",
            Self::Paused => "paused",
        }
    }
}

tagged! {
    /// An agent's description of itself in a heartbeat.
    pub struct AgentReport {
        /// The agent's release.
        1 => pub version: Option<Reference>,
        /// A hash of its settings, which is equal for stores that are set up alike.
        2 => pub settings_hash: Option<Reference>,
        /// `None` for an agent without write-back.
        3 => pub mode: Option<WriteBackMode>,
        /// The number of items that its last comparison covered. `None` if it has not compared the till's stock.
        4 => pub compared_rows: Option<u64>,
        /// The number of those that differ, or that only one side knows.
        5 => pub differing_rows: u64,
        /// The largest differences. The cluster keeps the first [`MAX_LISTED_DIFFERENCES`].
        6 => pub largest: Vec<TillDifference>,
        /// How long the store must agree with its till in shadow mode before it is ready to cut over.
        7 => pub ready_after_ms: u64,
        /// Why its mode is [`WriteBackMode::Paused`].
        8 => pub pause_reason: Option<Reference>,
    }
}

tagged! {
    /// An item whose stock in the till is not its balance. The quantities are decimal numbers in the till's unit.
    pub struct TillDifference {
        /// The item, or the till's name for it.
        1 => pub item: Option<Reference>,
        /// `None` if the till lacks the item.
        2 => pub till: Option<Reference>,
        /// `None` if the store has no row for it.
        3 => pub holdfast: Option<Reference>,
    }
}

/// How a store stands with its till.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct TillState<'a> {
    /// As in the store's last heartbeat.
    pub report: Option<&'a AgentReport>,
    /// Set if the last comparison found no difference: the first heartbeat since which none has.
    pub agrees_since: Option<UtcMillis>,
    /// Whether the store has agreed in shadow mode for long enough, and has no silence, warning, second agent or dead letter.
    pub is_ready_to_cut_over: bool,
    /// Whether an operator has paused its write-back.
    pub is_write_back_paused: bool,
}
