//! The ways of running the chain that are compared.

use crate::scenario::{DAY, MINUTE};

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum SafetyStock {
    Flat(u64),
    /// Planned nightly, with this risk.
    Planned(f64),
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Policy {
    /// The time between a store's uploads. With `None`, it sends each event at once, and heartbeats.
    pub upload_every: Option<i64>,
    pub safety_stock: SafetyStock,
    pub reroutes: bool,
    /// Whether the planner chooses the rows to count. Otherwise a store counts as many, in rotation.
    pub plans_counts: bool,
}

impl Policy {
    pub const LIVE: Self =
        Self { upload_every: None, safety_stock: SafetyStock::Flat(0), reroutes: false, plans_counts: false };
    pub const NIGHTLY: Self = Self { upload_every: Some(DAY), ..Self::LIVE };
    pub const FIFTEEN_MINUTES: Self = Self { upload_every: Some(15 * MINUTE), ..Self::LIVE };

    pub const fn planned(risk: f64) -> Self {
        Self {
            upload_every: None,
            safety_stock: SafetyStock::Planned(risk),
            reroutes: true,
            plans_counts: true,
        }
    }

    pub const fn with_flat(self, units: u64) -> Self {
        Self { safety_stock: SafetyStock::Flat(units), ..self }
    }
}
