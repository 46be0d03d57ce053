//! What happens to an order after it is placed, and the money that the customer is then owed.

use super::operation::{Action, Part};
use super::{Desk, ITEMS, Order, SHELVES, STORES, Stage, Units, agree};

impl Order {
    fn is_live(&self) -> bool {
        matches!(self.stage, Stage::Placed | Stage::Open)
    }

    pub fn is_ready_in(&self, store: usize) -> bool {
        let shelves = store * ITEMS..(store + 1) * ITEMS;
        self.open[shelves.clone()] != [0; ITEMS] && self.open[shelves.clone()] == self.picked[shelves]
    }

    /// The units of `part`, if the order awaits the handover of that many.
    fn units_of(&self, part: Part) -> Option<Units> {
        let units = part
            .map_or(self.open, |(shelf, qty)| std::array::from_fn(|it| if it == shelf { qty } else { 0 }));
        (self.stage == Stage::Open && (0..SHELVES).all(|shelf| units[shelf] <= self.open[shelf]))
            .then_some(units)
    }

    fn remove(&mut self, units: Units) {
        self.open.iter_mut().zip(units).for_each(|(open, qty)| *open -= qty);
        if self.open == [0; SHELVES] {
            self.stage = if self.has_handover { Stage::Fulfilled } else { Stage::Abandoned };
        }
    }

    fn can_refund(&self, amount: u64) -> bool {
        self.owed + amount <= self.taken
    }
}

impl Desk {
    /// Ends an order that was not paid in time. Its deposits go back.
    pub(super) fn expire(&mut self, id: u64) -> Result<(), String> {
        let order = self.orders.get_mut(&id).filter(|it| it.stage == Stage::Placed);
        let order = order.ok_or_else(|| format!("order {id} expired, although it did not await payment"))?;
        order.remove(order.open);
        order.owed = order.taken;
        let has_deposit = order.taken > 0;
        self.note("desk: deposit of an expired order", has_deposit);
        Ok(())
    }

    pub(super) fn act_on_order(&mut self, id: u64, action: Action, is_accepted: bool) -> Result<(), String> {
        let is_possible = self.is_possible(&self.orders[&id], action);
        if let Action::Cancel { amount: Some(amount), .. } | Action::Edit { refund: Some(amount), .. } =
            action
        {
            let order = &self.orders[&id];
            let is_excessive = order.stage == Stage::Open && order.is_paid && !order.can_refund(amount);
            self.note("desk: excessive refund refused", is_excessive && !is_accepted);
        }
        // Cancelling an order that has expired or is cancelled changes nothing here, whatever the verdict.
        let is_moot =
            self.orders[&id].stage == Stage::Abandoned && matches!(action, Action::Cancel { part: None, .. });
        if is_moot || !agree(is_possible, is_accepted)? {
            return Ok(());
        }
        let mut order = self.orders.remove(&id).expect("the order was chosen from the map");
        let was_ready: [bool; STORES] = std::array::from_fn(|store| order.is_ready_in(store));
        match action {
            Action::Commit => order.stage = Stage::Open,
            Action::Pay { amount, is_deposit } => self.pay(&mut order, amount, is_deposit),
            Action::Cancel { part, amount, is_waived } => self.cancel(&mut order, part, amount, is_waived),
            Action::Edit { open, forced, refund, .. } => self.edit(&mut order, open, forced, refund),
            Action::Pick(None) => order.picked = order.open,
            Action::Pick(Some((shelf, qty))) => {
                self.note("desk: pick put back", qty < order.picked[shelf]);
                order.picked[shelf] = qty;
            }
            Action::HandOver(part) => self.hand_over(&mut order, part),
        }
        // Units that the order no longer wants go back on the shelf.
        order.picked = std::array::from_fn(|shelf| order.picked[shelf].min(order.open[shelf]));
        let newly_ready = (0..STORES).filter(|&store| order.is_ready_in(store) && !was_ready[store]).count();
        order.times_ready += newly_ready as u64;
        self.note("desk: order ready", newly_ready > 0);
        self.orders.insert(id, order);
        Ok(())
    }

    fn is_possible(&self, order: &Order, action: Action) -> bool {
        match action {
            Action::Commit => order.stage == Stage::Placed,
            // The customer has paid, whatever has become of the order.
            Action::Pay { .. } => true,
            Action::Cancel { part: None, .. } if order.stage == Stage::Placed => true,
            Action::Cancel { part, amount, is_waived } => {
                order.units_of(part).is_some()
                    && (is_waived || amount.is_none_or(|amount| order.can_refund(amount)))
            }
            Action::Edit { open, forced, accept_until_ms, refund } => {
                let more = |shelf| {
                    if forced == Some(shelf) { 0 } else { open[shelf].saturating_sub(order.open[shelf]) }
                };
                order.is_live()
                    && self.can_promise(std::array::from_fn(more), accept_until_ms)
                    && refund.is_none_or(|amount| order.can_refund(amount))
            }
            Action::Pick(part) | Action::HandOver(part) => order.units_of(part).is_some(),
        }
    }

    fn pay(&mut self, order: &mut Order, amount: u64, is_deposit: bool) {
        if order.stage == Stage::Abandoned || (order.is_paid && !is_deposit) {
            order.surplus += amount;
            return;
        }
        order.taken += amount;
        self.note("desk: deposit", is_deposit);
        if !is_deposit {
            self.note("desk: payment after a commit", order.stage != Stage::Placed);
            self.note("desk: payment after the last handover", order.stage == Stage::Fulfilled);
            order.is_paid = true;
            if order.stage == Stage::Placed {
                order.stage = Stage::Open;
            }
        }
    }

    fn cancel(&mut self, order: &mut Order, part: Part, amount: Option<u64>, is_waived: bool) {
        let units = order.units_of(part).unwrap_or(order.open);
        order.remove(units);
        let (has_nothing, owed_before) = (order.stage == Stage::Abandoned, order.owed);
        if is_waived {
            order.has_chargeback |= order.is_paid;
            self.note("desk: cancellation without a refund", order.is_paid);
        } else if let Some(amount) = amount {
            order.owed += amount;
        } else if has_nothing && !order.has_chargeback {
            order.owed = order.taken;
        } else if order.is_paid && order.owed < order.taken {
            order.unpriced += units.iter().sum::<u64>();
        }
        self.note(
            if order.is_paid { "desk: refund" } else { "desk: deposit refunded" },
            order.owed > owed_before,
        );
    }

    /// `order` is not among the desk's orders meanwhile.
    fn edit(&mut self, order: &mut Order, open: Units, forced: Option<usize>, refund: Option<u64>) {
        for shelf in (0..SHELVES).filter(|&shelf| open[shelf] > order.open[shelf]) {
            let (is_new, waits) =
                (order.open[shelf] == 0, self.unpromised(shelf) < open[shelf].cast_signed());
            if forced == Some(shelf) {
                self.shelves[shelf].has_setback = true;
                self.note("desk: forced edit", waits);
                if is_new {
                    order.queued[shelf] = order.placed;
                }
            } else if is_new || waits {
                order.queued[shelf] = self.turn;
                self.note("desk: substitution", is_new && order.is_paid);
            }
        }
        order.open = open;
        order.owed += refund.unwrap_or_default();
        self.note("desk: edit with a refund", refund.is_some());
    }

    fn hand_over(&mut self, order: &mut Order, part: Part) {
        let units = order.units_of(part).expect("the handover is possible");
        for (shelf, qty) in units.into_iter().enumerate() {
            self.shelves[shelf].units -= qty.cast_signed();
            order.picked[shelf] = order.picked[shelf].saturating_sub(qty);
        }
        order.has_handover = true;
        order.remove(units);
        self.note("desk: handover before payment", !order.is_paid);
    }
}
