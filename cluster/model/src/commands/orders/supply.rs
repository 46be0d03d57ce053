//! Makes sure that an order has its goods when it is placed from a cart, paid or committed. [`shortage`] says which lines are short.
//! An order that may be rerouted takes those from its group.
//!
//! [`shortage`]: crate::commands::holds::shortage

use xxhash_rust::xxh3::xxh3_128;

use crate::commands::holds::shortage::Shortage;
use crate::commands::prelude::*;
use crate::state::orders::movable::{MovableUnits, Units};
use crate::{Metadata, Rerouting, codec};

impl Inventory {
    /// Refuses a cart with short lines that the new order's group cannot supply. It moves nothing, because that would change the hold
    /// id, which the buyer's payment names.
    pub(super) fn check_cart_is_supplied(
        &mut self,
        cart: HoldSlot,
        terms: &Terms<'_>,
    ) -> Result<(), Refusal> {
        if !self.may_be_short(cart) {
            return Ok(());
        }
        let handed_over = self.handed_over(terms.order.map(|(order, _)| order), terms.reference);
        let shortages = self.shortages(cart, self.unpaid_units(cart).into_iter(), &handed_over);
        let is_supplied = terms
            .rerouting
            .is_some_and(|rerouting| self.plan_supply(cart, rerouting, &shortages, handed_over).is_some());
        if is_supplied { Ok(()) } else { self.refuse_shortages(&shortages) }
    }

    /// Moves the short lines of an unpaid order to other stores of its rerouting group. If that is impossible, refuses and changes nothing.
    #[inline]
    pub(crate) fn supply_short_lines(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
    ) -> Result<(), Refusal> {
        let hold = self.hold_of(ix);
        if !self.may_be_short(hold) {
            return Ok(());
        }
        let handed_over = self.handed_over(Some(self.orders.get(ix).id), None);
        let shortages = self.shortages(hold, self.unpaid_units(hold).into_iter(), &handed_over);
        let is_supplied = self.supply_from_group(step, by, ix, &shortages);
        if is_supplied { Ok(()) } else { self.refuse_shortages(&shortages) }
    }

    /// Reserves an expired order's goods again, taking those that its stores lack from its rerouting group. Returns whether it did.
    pub(crate) fn reacquire_from_group(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
    ) -> bool {
        if !self.is_checked(self.hold_of(ix)) || self.orders.get(ix).progress().rerouting.is_none() {
            return false;
        }
        let order = Some(self.orders.get(ix).id);
        let mut shortages = Vec::new();
        for (row, wanted) in self.unpaid_units(self.hold_of(ix)) {
            let is_gone = self.rows.get(row).retired || self.rows.get(row).removed;
            let covered = if is_gone { 0 } else { self.reacquirable(order, row, wanted).unsigned_abs() };
            shortages.extend((covered < wanted).then_some(Shortage { row, wanted, covered }));
        }
        self.supply_from_group(step, by, ix, &shortages)
    }

    /// Gives an unpaid order a new hold in which other stores of its rerouting group cover `shortages`. Returns whether it did.
    fn supply_from_group(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        shortages: &[Shortage],
    ) -> bool {
        let order = self.orders.get(ix);
        let (id, old) = (order.id, order.hold);
        let Some(rerouting) = order.progress().rerouting.clone() else { return false };
        let handed_over = self.handed_over(Some(id), None);
        let Some(lines) = self.plan_supply(self.hold_of(ix), &rerouting, shortages, handed_over) else {
            return false;
        };
        // The request has no id for the new hold, so derive one. Callers choose ids freely, so skip those that are taken.
        let derived = |attempt: u64| {
            let hash = xxh3_128(&codec::encode(&(id, old, attempt)));
            HoldId::from_uuid(uuid::Builder::from_custom_bytes(hash.to_le_bytes()).into_uuid())
        };
        let mut ids = (0..).map(derived);
        let hold = ids.find(|&hold| self.holds.find(hold).is_none()).expect("the attempts do not end");
        let metadata = Metadata::default();
        let terms = Terms::of_order(id, &metadata);
        self.reserve_sold_units(step, ix).is_ok()
            && self.move_lines(step, by, ix, hold, lines, &terms).is_ok()
    }

    /// Plans the units of hold `ix` on each row once its group covers all `shortages`. `None` if it cannot, or if there are none.
    fn plan_supply(
        &mut self,
        ix: HoldSlot,
        rerouting: &Rerouting,
        shortages: &[Shortage],
        handed_over: Units,
    ) -> Option<Units> {
        let hold = self.holds.get(ix);
        let wanted = self.unpaid_units(ix);
        // Sourcing would not notice a kit's stop-sale, because its components are still on sale.
        let is_stopped = self.stopped_rows(hold).keys().any(|row| wanted.contains_key(row));
        let stores = self.group(&rerouting.group)?.len();
        let is_too_much_work = (shortages.len() * stores) as u64 > self.caps().sourcing_pairs;
        if shortages.is_empty() || is_stopped || is_too_much_work {
            return None;
        }
        let missing = Vec::from_iter(shortages.iter().map(|short| (short.row, short.wanted - short.covered)));
        let overdue = self.overdue_in_group(ix, rerouting, &missing, &wanted);
        let hold = self.holds.get(ix);
        let movable = MovableUnits::unpaid(self, hold, handed_over);
        let reserved = hold.reserved_lines().collect();
        let after = self.move_short_lines(rerouting, &movable, (&reserved, wanted), &missing, &overdue);
        let is_covered = |short: &Shortage| after.get(&short.row).is_none_or(|&qty| qty <= short.covered);
        let is_supplied =
            shortages.iter().all(is_covered) && self.check_hold_limits(after.len(), None).is_ok();
        is_supplied.then_some(after)
    }

    /// Returns the units that overdue holds reserve on the rows to which `missing` lines could move. They count as available.
    fn overdue_in_group(
        &mut self,
        ix: HoldSlot,
        rerouting: &Rerouting,
        missing: &[(RowSlot, u64)],
        wanted: &Units,
    ) -> Units {
        if !self.holds.has_overdue() {
            return Units::new();
        }
        let movable = MovableUnits::unpaid(self, self.holds.get(ix), Units::new());
        let moving =
            BTreeMap::from_iter(missing.iter().flat_map(|&(row, _)| movable.bundle(row, wanted, &mut 0)));
        let stores = self.live_stores(&rerouting.group);
        let items = moving.keys().map(|&row| self.rows.get(row).item);
        let pairs = items.flat_map(|item| stores.iter().map(move |&store| (store, item)));
        let rows = Vec::from_iter(pairs.filter_map(|(store, item)| self.find_interned_row(store, item)));
        rows.into_iter().map(|row| (row, self.due_on(row))).collect()
    }

    /// The units of a cart or an unpaid order, whether they are reserved, handed over or expired.
    fn unpaid_units(&self, ix: HoldSlot) -> Units {
        let lines = self.holds.get(ix).lines.iter().map(|line| (line.row, line.granted - line.released));
        lines.filter(|&(_, qty)| qty > 0).collect()
    }

    /// Sums, by row, the goods that have been handed over for this order id or reference but are not booked on the order yet.
    pub(crate) fn handed_over(&self, order: Option<OrderId>, reference: Option<&Reference>) -> Units {
        let mut units = Units::new();
        for (row, qty) in self.uncovered_hand_overs(order, reference) {
            let sum = units.entry(row).or_default();
            *sum = MAX_TOTAL.min(*sum + qty);
        }
        units
    }
}
