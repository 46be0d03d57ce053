//! The result of an audit. The invariant checks and the ledger replay report their violations in these types.

/// The maximum number of violations that an audit reports. The first few are enough for a diagnosis.
const MAX_VIOLATIONS: usize = 100;

/// One violation of an invariant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The violated invariant: 1 row totals, 2 reserved quantities, 3 hold lines and status, 4 the ledger, 5 dedup keys, 6 orders.
    /// 0 stands for the digest, subscriptions and dead letters.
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
    pub(super) fn fault(&mut self, invariant: u8, detail: impl FnOnce() -> String) {
        if self.violations.len() < MAX_VIOLATIONS {
            self.violations.push(Violation { invariant, detail: detail() });
        }
    }
}
