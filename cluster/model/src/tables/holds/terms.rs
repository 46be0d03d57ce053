//! The options that an open hold keeps from its request, and the per-row totals of holds that accept units still in transit.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::tables::digest::DigestInput;
use crate::tables::{DigestKind, Hold, RowSlot};
use crate::{HoldId, HoldKind};

/// The request options that a hold keeps until it ends, from model version 11 on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldTerms {
    /// Whether the deadline comes from a default TTL. This stays set while a deposit suspends that deadline.
    pub has_default_deadline: bool,
    /// Whether its buyer has agreed to wait for a delivery that is on its way.
    pub accepts_incoming: bool,
}

impl HoldTerms {
    /// The contribution of these terms to the digest of the hold `id`. It is 0 for the default terms.
    #[inline]
    pub fn digest(self, id: HoldId) -> u128 {
        if self == Self::default() {
            return 0;
        }
        DigestInput::new()
            .wide(id.uuid().as_u128())
            .numbers(&[self.has_default_deadline.into(), self.accepts_incoming.into()])
            .hash(DigestKind::HoldTerms)
    }
}

/// The units that holds with `accepts_incoming` reserve on one row.
#[derive(Clone, Copy, Default)]
pub struct Waiting {
    pub reserved: u64,
    /// The part of `reserved` that is committed.
    pub committed: u64,
}

/// [`Waiting`] for each row that has any.
#[derive(Default)]
pub struct WaitingUnits(BTreeMap<RowSlot, Waiting>);

impl WaitingUnits {
    pub fn on(&self, row: RowSlot) -> Waiting {
        self.0.get(&row).copied().unwrap_or_default()
    }

    #[inline]
    pub(super) fn add(&mut self, hold: &Hold) {
        if hold.terms.accepts_incoming {
            self.change(hold, |total, qty| *total += qty);
        }
    }

    #[inline]
    pub(super) fn remove(&mut self, hold: &Hold) {
        if hold.terms.accepts_incoming {
            self.change(hold, |total, qty| *total -= qty);
        }
    }

    /// Applies `update`, an addition or a subtraction, to the totals of each row on which `hold` reserves units.
    fn change(&mut self, hold: &Hold, update: fn(&mut u64, u64)) {
        for (row, qty) in hold.reserved_lines() {
            let units = self.0.entry(row).or_default();
            update(&mut units.reserved, qty);
            update(&mut units.committed, if hold.kind == HoldKind::Committed { qty } else { 0 });
            if units.reserved == 0 {
                self.0.remove(&row);
            }
        }
    }
}
