//! Derives which orders get the goods of a row that has reserved more than it has. Order views and the pick list use it.
//!
//! An order's reservation on a row is its *claim*. Unblocked units on hand go first to picked units, and then to the claims in the order in
//! which they were made, so the last claims wait. Holds without an order, such as carts, rank behind an order, except for as many units as
//! they reserved when that order began to wait.
//!
//! On an oversold row the first buyer to pay wins, so there all committed units come before all unpaid ones.

use std::collections::BTreeMap;

use crate::collections::btree::map_of;
use crate::tables::orders::claims::{RowClaim, RowClaims};
use crate::tables::{Hold, Order, RowSlot};
use crate::{Backorder, HoldKind, Inventory};

impl Inventory {
    /// The unpicked units of `order` that its rows cannot supply yet, each with the expected arrival of the goods that will cover them.
    pub(in crate::state) fn backorders(&self, order: &Order, hold: &Hold) -> Vec<Backorder> {
        if hold.reserved_lines().all(|(row, _)| self.rows.get(row).available >= 0) {
            return Vec::new();
        }
        let waiting = self.claims_of(order, hold).into_iter().filter_map(|claim| {
            let missing = self.shortage_through_claim(order, &claim);
            let qty = missing.min(claim.unpicked);
            (qty > 0).then(|| Backorder {
                row: self.row_key(claim.row),
                qty,
                expected_at: self.transfers.arrival_of(claim.row, missing),
            })
        });
        waiting.collect()
    }

    /// Whether some store has units of `order` left to pick and the goods for all of them. Only rows that are `is_wanted` count.
    pub(in crate::state) fn can_be_picked(
        &self,
        order: &Order,
        hold: &Hold,
        is_wanted: impl Fn(RowSlot) -> bool,
    ) -> bool {
        let mut stores: BTreeMap<u32, bool> = BTreeMap::new();
        for claim in self.claims_of(order, hold) {
            if claim.unpicked > 0 && is_wanted(claim.row) {
                let has_goods = self.shortage_through_claim(order, &claim) == 0;
                *stores.entry(self.rows.get(claim.row).store).or_insert(true) &= has_goods;
            }
        }
        stores.into_values().any(|has_goods| has_goods)
    }

    /// How many units the row lacks to serve its queue up to and including the `claim` of `order`. The shortage falls on the end of the
    /// queue first: if the row is 5 short and 3 units are reserved behind the claim, the result is 2.
    fn shortage_through_claim(&self, order: &Order, claim: &RowClaim) -> u64 {
        let row = claim.row;
        let committed_first = self.rules().short_lines_checked
            && self.rows.get(row).is_oversold(self.extras.get(row).preordered);
        let holds_ahead =
            if committed_first && !claim.is_unpaid { 0 } else { order.place_on(row).holds_ahead };
        let short = self.rows.get(row).shortage();
        let holds_behind = self.held_without_order(row).saturating_sub(holds_ahead);
        if short <= holds_behind {
            return 0;
        }
        (short - holds_behind).saturating_sub(self.claims.behind(claim, committed_first))
    }

    /// What an order reserves on each row, and how much of that is still to be picked.
    pub(crate) fn claims_of(&self, order: &Order, hold: &Hold) -> RowClaims {
        let picks = order.progress().picks.iter();
        let picked: BTreeMap<RowSlot, u64> =
            map_of(picks.filter_map(|line| Some((self.row_slot(&line.store, &line.item)?, line.qty.get()))));
        let claim = |(row, reserved): (RowSlot, u64)| RowClaim {
            row,
            place: order.place_on(row).place,
            is_unpaid: hold.kind == HoldKind::Reservation,
            reserved,
            unpicked: reserved.saturating_sub(picked.get(&row).copied().unwrap_or_default()),
        };
        hold.reserved_lines().map(claim).collect()
    }

    /// The units of a row that carts and other holds without an order reserve.
    pub(crate) fn held_without_order(&self, row: RowSlot) -> u64 {
        (self.rows.get(row).reserved - self.extras.get(row).blocked).saturating_sub(self.claims.total(row))
    }
}
