//! For each row, the queue of open orders that claim its goods. When a row is short, reads use it to tell which orders must wait.
//!
//! It is an index: it follows from the orders and their holds, decides no outcome, and is rebuilt on restore. Holds without an
//! order are left out, so that a plain reservation pays nothing for it.

use std::collections::BTreeMap;

use smallvec::SmallVec;

use crate::collections::sum_tree::SumTree;
use crate::tables::{OrderSlot, RowSlot};

/// An order's open units on one row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct RowClaim {
    pub row: RowSlot,
    /// The order's place in the row's queue.
    pub place: u64,
    /// Whether the order is neither paid nor committed.
    pub is_unpaid: bool,
    pub reserved: u64,
    /// The reserved units that are not set aside yet. Picked units have their goods, so they are ahead of the queue.
    pub unpicked: u64,
}

pub type RowClaims = SmallVec<RowClaim, 1>;

#[derive(Default)]
pub struct Claims {
    /// The unpicked units, by row, then the committed before the unpaid ones, and then by the order's place in the queue.
    queue: SumTree<(RowSlot, bool, u64)>,
    /// By order slot, its claims.
    of_order: BTreeMap<OrderSlot, RowClaims>,
    /// By row, the units that orders reserve.
    totals: BTreeMap<RowSlot, u64>,
}

impl Claims {
    /// Replaces the claims of the order in slot `order`.
    pub fn set(&mut self, order: OrderSlot, claims: RowClaims) {
        if self.of_order.get(&order) == Some(&claims) {
            return;
        }
        self.remove(order);
        for claim in &claims {
            self.queue.update((claim.row, claim.is_unpaid, claim.place), |_| claim.unpicked.into());
            *self.totals.entry(claim.row).or_default() += claim.reserved;
        }
        if !claims.is_empty() {
            self.of_order.insert(order, claims);
        }
    }

    pub fn remove(&mut self, order: OrderSlot) {
        let Some(claims) = self.of_order.remove(&order) else { return };
        for claim in claims {
            self.queue.update((claim.row, claim.is_unpaid, claim.place), |_| 0);
            match self.totals.get_mut(&claim.row) {
                Some(total) if *total > claim.reserved => *total -= claim.reserved,
                _ => _ = self.totals.remove(&claim.row),
            }
        }
    }

    /// The units that open orders reserve on `row`.
    pub fn total(&self, row: RowSlot) -> u64 {
        self.totals.get(&row).copied().unwrap_or_default()
    }

    /// The unpicked units that are queued behind `claim` on its row. A shortage falls on those before it reaches `claim`. With
    /// `committed_first`, all unpaid orders are behind all committed ones.
    pub fn behind(&self, claim: &RowClaim, committed_first: bool) -> u64 {
        // A row's queue has the committed orders and then the unpaid ones. These are its prefix sums up to a place in either part.
        let through_committed = |place| self.queue.prefix_sum(|key| key <= (claim.row, false, place));
        let through_unpaid = |place| self.queue.prefix_sum(|key| key <= (claim.row, true, place));
        let behind = if !committed_first {
            let later_committed = through_committed(u64::MAX) - through_committed(claim.place);
            later_committed + (through_unpaid(u64::MAX) - through_unpaid(claim.place))
        } else if claim.is_unpaid {
            through_unpaid(u64::MAX) - through_unpaid(claim.place)
        } else {
            through_unpaid(u64::MAX) - through_committed(claim.place)
        };
        u64::try_from(behind).unwrap_or(u64::MAX)
    }
}
