//! What an open hold remembers of its request, and the index of the holds that wait for deliveries.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::tables::digest::DigestInput;
use crate::tables::{DigestKind, Hold, RowSlot};
use crate::{HoldId, HoldKind};

/// A hold has these from model version 11 on, until it ends.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HoldTerms {
    /// Whether a default decides its deadline. It stays set while a deposit keeps that deadline away.
    pub has_default_deadline: bool,
    /// Whether its buyer has agreed to wait for a delivery that is on its way.
    pub accepts_incoming: bool,
}

impl HoldTerms {
    /// Their part of the digest of the hold `id`.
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

/// The units of one row whose holds accept incoming ones.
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

    fn change(&mut self, hold: &Hold, by: fn(&mut u64, u64)) {
        for (row, qty) in hold.reserved_lines() {
            let units = self.0.entry(row).or_default();
            by(&mut units.reserved, qty);
            by(&mut units.committed, if hold.kind == HoldKind::Committed { qty } else { 0 });
            if units.reserved == 0 {
                self.0.remove(&row);
            }
        }
    }
}
