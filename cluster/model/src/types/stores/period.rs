//! The chain's time zone and its closed periods.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{
    Actor, CatalogRefusal, Cost, Currency, DatedCost, ItemId, Reference, Refusal, Seq, StoreId, UtcMillis,
};

/// The most averages, or stores' totals, in one command. Applying that many takes about a millisecond.
pub const MAX_PERIOD_PART: usize = 256;

tagged! {
    /// The chain's time zone and accounting periods.
    pub struct Books {
        /// The IANA name of the time zone in which the chain's days begin and end.
        1 => pub time_zone: Option<Reference>,
        /// The periods, oldest first. All but the last are closed.
        2 => pub periods: Vec<Period>,
        /// The number of closes that have ever begun.
        3 => pub closes: u64,
    }
}

tagged! {
    /// The days between two closes.
    pub struct Period {
        /// The last day, counted from 1 January 1970.
        1 => pub through: i64,
        /// The last millisecond of that day.
        2 => pub end: UtcMillis,
        /// The chain's time zone when the period was closed.
        3 => pub time_zone: Option<Reference>,
        /// The last ledger record that its totals include.
        4 => pub seq: Seq,
        /// When the close began.
        5 => pub closed_at: UtcMillis,
        /// The actor that began the close.
        6 => pub closed_by: Option<Actor>,
        /// The time of the ledger's oldest record, if the period's earlier ones were trimmed before its close.
        7 => pub trimmed_until: Option<UtcMillis>,
        /// When its first movement occurred, if it has any.
        8 => pub first_movement_at: Option<UtcMillis>,
        /// How far its close has come.
        9 => pub stage: PeriodStage,
        /// How much of the leader's computation is done.
        10 => pub progress_percent: u8,
        /// The number of stored parts of its averages.
        11 => pub(crate) parts: u32,
        /// How many of those the catalog has.
        12 => pub(crate) applied_parts: u32,
    }
}

/// The stages of a close, in their order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeriodStage {
    /// The leader computes and logs the averages and the totals. A new leader starts over.
    #[default]
    Computing,
    /// The averages enter the catalog, one part at a time.
    Applying,
    /// The totals are final.
    Closed,
    /// The averages leave the catalog again, and then the period is removed.
    Reopening,
}

/// One store's figures in a closed period. The state machine only keeps them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoreTotals {
    /// The items that are missing from `amounts`.
    pub items_without_cost: u64,
    /// For each currency, the amounts in the order that the API defines.
    pub amounts: Vec<(Currency, Vec<i64>)>,
}

/// An item's average cost in a period.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct AverageCost {
    pub item: ItemId,
    pub cost: Cost,
    /// Once it is in the catalog, the costs that the item had from the period's start on.
    pub replaced: Vec<DatedCost>,
}

/// The facts about a close that need the zone's rules or the ledger. The node attaches them to the command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeriodBounds {
    /// The zone in which `end` was computed.
    pub time_zone: Reference,
    /// The last millisecond of the period's last day.
    pub end: UtcMillis,
    /// The time of the ledger's oldest record, if it is trimmed.
    pub trimmed_until: Option<UtcMillis>,
}

/// The wire form of the commands on periods. Days are counted from 1 January 1970.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeriodAction {
    /// Begins to close the days since the last close.
    Close {
        /// The last day.
        through: i64,
        /// Whether to close although the ledger is trimmed into the period.
        accepts_loss: bool,
        /// `None` until the node has attached them.
        bounds: Option<PeriodBounds>,
    },
    /// Begins to reopen the last period, or abandons its close.
    Reopen {
        /// Its last day.
        through: i64,
    },
    /// Takes the leader's next step in a close or a reopening.
    Advance {
        /// The value of [`Books::closes`] for which the leader has prepared the step.
        close: u64,
        /// The step.
        step: PeriodStep,
    },
}

/// A step that the leader takes in the background.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeriodStep {
    /// Stores the part of the averages with this number, from 0, in place of it and any later ones.
    Averages(u32, Vec<(ItemId, Cost)>),
    /// Stores the progress in percent, and the totals of some stores.
    Totals(u8, Vec<(StoreId, StoreTotals)>),
    /// Ends the computation.
    Seal {
        /// The number of parts of the averages.
        parts: u32,
        /// When the period's first movement occurred.
        first_movement_at: Option<UtcMillis>,
    },
    /// Moves one part of the averages into the catalog, or out of it. After the last, the period is closed or removed.
    Continue,
}

/// Why a command contradicts the periods. Each day is the last one of a period.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PeriodRefusal {
    /// The chain has no time zone.
    NoTimeZone,
    /// This period is being closed or reopened.
    InProgress(i64),
    /// This day has not ended.
    NotEnded(i64),
    /// The day is not after this period.
    AlreadyClosed(i64),
    /// The named period is not the last, which is this one if there is any.
    NotLast(Option<i64>),
    /// The ledger begins at this time, which is within the period or after it.
    Trimmed(UtcMillis),
    /// A cost is dated into this period or an earlier one.
    CostInClosedPeriod(i64),
}

impl From<PeriodRefusal> for Refusal {
    fn from(cause: PeriodRefusal) -> Self {
        CatalogRefusal::Period(cause).into()
    }
}

impl Books {
    /// The periods whose totals are final.
    #[must_use]
    pub fn closed(&self) -> &[Period] {
        &self.periods[..self.periods.partition_point(|period| period.stage == PeriodStage::Closed)]
    }

    /// The first millisecond of the period at `position`. The first period has no start.
    #[must_use]
    pub fn start_of(&self, position: usize) -> Option<UtcMillis> {
        Some(UtcMillis(self.periods.get(position.checked_sub(1)?)?.end.0.saturating_add(1)))
    }
}
