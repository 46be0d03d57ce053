//! A store's record: its name, and whether it trades. A store without one is open.

use serde::{Deserialize, Serialize};

use crate::codec::tagged::tagged;
use crate::{ItemName, UtcMillis};

/// The most stores that have a record. It is twenty times the largest chain that Holdfast is sized for.
pub const MAX_STORE_RECORDS: u64 = crate::MAX_MONITORED_STORES;

/// Whether a store takes new carts and orders. What has happened in a store is booked in every state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum TradingState {
    /// It takes carts and orders.
    #[default]
    Open,
    /// It takes no new carts or orders, and keeps those that it has.
    Paused,
    /// It also gives up its reroutable orders, and is left out of plans.
    Closed,
}

impl TradingState {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Open => "OPEN",
            Self::Paused => "PAUSED",
            Self::Closed => "CLOSED",
        }
    }
}

tagged! {
    /// What head office has recorded about a store.
    pub struct StoreRecord {
        /// The name that people know it by.
        1 => pub name: Option<ItemName>,
        /// The state that it is in now.
        2 => pub state: TradingState,
        /// The start of its current or next pause.
        3 => pub paused_from: Option<UtcMillis>,
        /// The end of that pause.
        4 => pub paused_until: Option<UtcMillis>,
    }
}

tagged! {
    /// A change of a store's record. `None` keeps a field, so that renaming a closed store does not open it.
    pub struct StoreChange {
        /// The new name.
        1 => pub name: Option<Option<ItemName>>,
        /// The new state. It also removes the times of an earlier pause.
        2 => pub state: Option<TradingState>,
        /// The new start of the pause.
        3 => pub paused_from: Option<Option<UtcMillis>>,
        /// The new end of the pause.
        4 => pub paused_until: Option<Option<UtcMillis>>,
    }
}

impl StoreRecord {
    /// The version that a conditional request must state: a hash of the record.
    #[must_use]
    pub fn version(&self) -> u64 {
        crate::codec::version_of(self)
    }

    /// The record after applying `change` at `now`. Setting the state clears a scheduled pause, unless the change states its times too.
    pub(crate) fn changed(&self, change: &StoreChange, now: UtcMillis) -> Self {
        let kept = |time: Option<UtcMillis>| time.filter(|_| change.state.is_none());
        let paused_from = change.paused_from.unwrap_or(kept(self.paused_from));
        // A pause whose start moves past its old end becomes open-ended.
        let old_end = kept(self.paused_until).filter(|&until| paused_from < Some(until));
        let changed = Self {
            name: change.name.clone().unwrap_or_else(|| self.name.clone()),
            state: change.state.unwrap_or(self.state),
            paused_from,
            paused_until: change.paused_until.unwrap_or(old_end),
        };
        changed.advanced_to(now)
    }

    /// The record with its state brought up to `now`: a scheduled pause starts or ends. Closing a store cancels its pause.
    pub(crate) fn advanced_to(self, now: UtcMillis) -> Self {
        let without_pause = |state| Self { name: self.name.clone(), state, ..Self::default() };
        // The arms in order: closed, no pause scheduled, the pause is over or empty, it has yet to start, it is in progress.
        match (self.paused_from, self.paused_until) {
            _ if self.state == TradingState::Closed => without_pause(TradingState::Closed),
            (None, None) => self,
            (from, Some(until)) if until <= now || from >= Some(until) => without_pause(TradingState::Open),
            (Some(from), _) if now < from => Self { state: TradingState::Open, ..self },
            _ => Self { state: TradingState::Paused, ..self },
        }
    }

    /// When a scheduled pause next starts or ends, if ever.
    pub(crate) const fn next_change(&self) -> Option<UtcMillis> {
        match self.state {
            TradingState::Open => self.paused_from,
            TradingState::Paused => self.paused_until,
            TradingState::Closed => None,
        }
    }
}

/// Why an open order still has units in a store that has closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum StayReason {
    /// Another store can supply it, and the next reroute moves it.
    AwaitingReroute,
    /// It was placed without permission to move, as for a collection.
    NotReroutable,
    /// It is not paid yet, and moves once it is.
    Unpaid,
    /// The store has picked its units.
    Picked,
    /// The sale of one of its items is stopped.
    SaleStopped,
    /// No open store of its group has the goods.
    NoStock,
}

impl StayReason {
    /// The name in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::AwaitingReroute => "AWAITING_REROUTE",
            Self::NotReroutable => "NOT_REROUTABLE",
            Self::Unpaid => "UNPAID",
            Self::Picked => "PICKED",
            Self::SaleStopped => "SALE_STOPPED",
            Self::NoStock => "NO_STOCK",
        }
    }
}
