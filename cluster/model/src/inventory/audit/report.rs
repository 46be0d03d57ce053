//! The result of an audit. The invariant checks and the ledger replay report their violations in these types.

/// How many violations an audit tells at most: the first ones say what is wrong.
const MAX_VIOLATIONS: usize = 100;

/// One invariant that does not hold somewhere.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// Which of the invariants: 1 a row's sums, 2 what is reserved, 3 a hold's ends, 4 the ledger, 5 keys, 6 orders. 0
    /// for the digest, and for what is kept for stores.
    pub invariant: u8,
    /// Where and how, in words.
    pub detail: String,
}

/// What an audit looked at and found.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Audit {
    /// Rows that were checked.
    pub rows: u64,
    /// Holds that were checked.
    pub holds: u64,
    /// Orders that were checked.
    pub orders: u64,
    /// Records of the ledger that were replayed, 0 when the ledger was not part of it.
    pub movements: u64,
    /// What does not hold, the first hundred of it.
    pub violations: Vec<Violation>,
}

impl Audit {
    pub(super) fn fault(&mut self, invariant: u8, detail: impl FnOnce() -> String) {
        if self.violations.len() < MAX_VIOLATIONS {
            self.violations.push(Violation { invariant, detail: detail() });
        }
    }
}
