//! The result of an audit. The invariant checks and the ledger replay report their violations in these types.

/// The maximum number of violations that an audit reports. The first few are enough for a diagnosis.
const MAX_VIOLATIONS: usize = 100;

/// The invariant that no units are booked onto a removed row, if model version 7 has broken it. Such a state loads, and raising the
/// version repairs it.
pub const STRANDED_UNITS: u8 = 7;

/// One violation of an invariant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The violated invariant: 1 row totals, 2 reserved quantities, 3 hold lines and status, 4 the ledger, 5 dedup keys, 6 orders.
    /// 0 stands for the digest, subscriptions and dead letters. See also [`STRANDED_UNITS`].
    pub invariant: u8,
    /// A human-readable description of the violation.
    pub detail: String,
}

/// The coverage and findings of an audit.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Audit {
    /// The number of rows checked.
    pub rows: u64,
    /// The number of holds checked.
    pub holds: u64,
    /// The number of orders checked.
    pub orders: u64,
    /// The number of ledger records replayed, or 0 if the audit did not include the ledger.
    pub movements: u64,
    /// The first 100 violations found.
    pub violations: Vec<Violation>,
}

impl Audit {
    pub(super) fn has_stranded_units(&self) -> bool {
        self.violations.first().is_some_and(|first| first.invariant == STRANDED_UNITS)
    }

    /// Returns [`STRANDED_UNITS`] if the audit has found such units, because they would explain the violation, else `invariant`.
    pub(super) fn stranded_or(&self, invariant: u8) -> u8 {
        if self.has_stranded_units() { STRANDED_UNITS } else { invariant }
    }

    /// Records a violation, unless the report is full.
    pub(super) fn fault(&mut self, invariant: u8, detail: impl FnOnce() -> String) {
        // Stranded units are only a warning for a backup, so they must not crowd out other violations.
        let limit = if invariant == STRANDED_UNITS { MAX_VIOLATIONS / 2 } else { MAX_VIOLATIONS };
        if self.violations.len() < limit {
            self.violations.push(Violation { invariant, detail: detail() });
        }
    }
}
