//! The ways of running the chain that are compared.

use holdfast_model::Strategy;
use holdfast_planner::{DEFAULT_MAX_WITHHELD, DEFAULT_RISK};
use holdfast_report::count_list::{LIST_REASON, Signs};

use crate::scenario::{MINUTE, Scenario};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum SafetyStock {
    Flat(u64),
    /// Planned nightly. What a row may not withhold only ranks its store.
    Planned {
        risk: f64,
        max_withheld: f64,
    },
}

impl SafetyStock {
    pub const NONE: Self = Self::Flat(0);
    pub const DEFAULT_PLAN: Self = Self::Planned { risk: DEFAULT_RISK, max_withheld: DEFAULT_MAX_WITHHELD };
    pub const UNCAPPED_PLAN: Self = Self::Planned { risk: DEFAULT_RISK, max_withheld: 1.0 };
    pub const RANK_ONLY: Self = Self::Planned { risk: DEFAULT_RISK, max_withheld: 0.0 };
}

/// The rows that a store counts each morning.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Counts {
    Rotation,
    /// As many rows as in rotation, chosen by the planner.
    Planned,
    /// As many, from the count list.
    Listed(Signs),
    /// As many, by [`crate::four_signs`].
    FourSigns,
    /// As many, by their true errors.
    AllKnowing,
    Nobody,
    /// A rotation at another rate than the scenario's.
    RotationOf {
        rows_per_day: f64,
    },
}

impl Counts {
    /// The reason that the store view sends with such a count.
    pub fn reason(self) -> Option<&'static str> {
        matches!(self, Self::Listed(_)).then_some(LIST_REASON)
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Policy {
    /// The time between a store's uploads. With `None`, it sends each event at once, and heartbeats.
    pub upload_every: Option<i64>,
    pub strategy: Strategy,
    pub safety_stock: SafetyStock,
    pub reroutes: bool,
    pub counts: Counts,
    /// Whether a picker confirms or corrects what is left of a nearly empty row.
    pub checks_picks: bool,
    /// Whether staff scan the empty shelves each morning.
    pub scans_gaps: bool,
}

impl Policy {
    pub const LIVE: Self = Self {
        upload_every: None,
        strategy: Strategy::Ordered,
        safety_stock: SafetyStock::NONE,
        reroutes: false,
        counts: Counts::Rotation,
        checks_picks: false,
        scans_gaps: false,
    };
    pub const BASELINE: Self = Self { upload_every: Some(15 * MINUTE), ..Self::LIVE };

    /// One setting for groups and one for single stores, whatever the world. Both were chosen on seeds below 1000.
    pub const fn recommended(scenario: Scenario) -> Self {
        let counting =
            Self { counts: Counts::Listed(Signs::ALL), checks_picks: true, scans_gaps: true, ..Self::LIVE };
        if scenario.is_grouped {
            Self { strategy: Strategy::Deepest, reroutes: true, ..counting.with(SafetyStock::RANK_ONLY) }
        } else {
            counting.with(SafetyStock::Planned { risk: 0.1, max_withheld: 0.5 })
        }
    }

    pub const fn counting(counts: Counts) -> Self {
        Self { counts, ..Self::LIVE }
    }

    pub const fn with(self, safety_stock: SafetyStock) -> Self {
        Self { safety_stock, ..self }
    }
}
