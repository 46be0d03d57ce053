//! Compares the errors, balances and stock signals of the system under test with the simulated physical goods. A shelf's quantity is
//! not compared while its store has changes that it has not reported yet.

use super::operation::{Action, Alert, Books, Supply, Wanted};
use super::storefront::{Alerts, Stage, Storefront, covers, has_totals};
use super::{ITEMS, Shelf};

impl Storefront {
    /// Checks that the balances and availability which Holdfast reports for a shelf match the simulated shelf.
    pub fn check_books(&self, shelves: &[Shelf], index: usize, books: Books) -> Result<(), String> {
        let shelf = &shelves[index];
        let mut physical = Books {
            on_hand: shelf.units.cast_signed(),
            sellable: self.unpromised(shelves, index),
            committed: self.promised(index, |_, customer| customer.stage == Stage::Paid),
            blocked: shelf.quarantined,
            incoming: shelf.incoming,
        };
        if shelf.has_unreported_changes {
            physical.sellable += books.on_hand - physical.on_hand;
            physical.on_hand = books.on_hand;
        }
        if books == physical {
            return Ok(());
        }
        Err(format!("{}/{}: the centre has {books:?}, the shelf {physical:?}", shelf.store, shelf.item))
    }

    /// Records a stock-level signal from the feed, such as "out of stock". A signal that repeats the current state is an error.
    pub fn signal(&mut self, shelf: usize, alert: Alert) -> Result<(), String> {
        self.note_if(true, "signal");
        let (state, is_on) = match alert {
            Alert::OutOfStock(is_on) => (&mut self.alerts[shelf].is_out, is_on),
            Alert::LowStock(is_on) => (&mut self.alerts[shelf].is_low, is_on),
        };
        if std::mem::replace(state, is_on) == is_on {
            return Err(format!("shelf {shelf} signalled {alert:?} twice in a row"));
        }
        Ok(())
    }

    /// Checks that the stock-level signals received so far match the shelf's actual stock.
    pub fn check_alerts(&self, shelves: &[Shelf], index: usize) -> Result<(), String> {
        let free = self.unpromised(shelves, index);
        let is_low = self.levels.get(&index).is_some_and(|level| free <= level.cast_signed());
        let (signalled, physical) = (self.alerts[index], Alerts { is_out: free <= 0, is_low });
        if shelves[index].has_unreported_changes || signalled == physical {
            return Ok(());
        }
        Err(format!("shelf {index} has {free} free units, and its signals say {signalled:?}"))
    }

    fn unpromised(&self, shelves: &[Shelf], index: usize) -> i64 {
        shelves[index].intact().cast_signed() - self.promised(index, |_, _| true).cast_signed()
    }

    /// Whether `action` is certain to be valid, so that refusing it would be a bug.
    pub(super) fn must_accept(&self, shelves: &[Shelf], action: &Action) -> bool {
        // A hold with a deadline may be overdue before its expiry appears in the feed.
        let customer = |id: &u64, stages: &[Stage]| {
            self.customers.get(id).filter(|it| !it.may_expire && stages.contains(&it.stage))
        };
        let open = [Stage::Placed, Stage::Paid];
        match action {
            Action::SetGroup { .. }
            | Action::SetLevel { .. }
            | Action::Block { .. }
            | Action::Ship { from: None, .. } => true,
            Action::Ship { from: Some(store), units } => {
                let line = Wanted { item: units.shelf % ITEMS, from: Supply::Store(*store), qty: units.qty };
                self.can_supply(shelves, &[line], None)
            }
            Action::Cart { lines, .. } | Action::Order { lines, .. } => self.can_supply(shelves, lines, None),
            Action::EditCart { cart, lines } => {
                customer(cart, &[Stage::Cart]).is_some() && self.can_supply(shelves, lines, Some(*cart))
            }
            Action::DropCart { cart } | Action::CheckOut { cart } => customer(cart, &[Stage::Cart]).is_some(),
            Action::Extend { order, .. } => customer(order, &[Stage::Placed]).is_some(),
            Action::ReplaceLines { order, lines } => {
                customer(order, &open)
                    .is_some_and(|it| it.stage == Stage::Placed || has_totals(&it.promised, lines))
                    && self.can_supply(shelves, lines, Some(*order))
            }
            Action::Pay { order, .. } | Action::Cancel { order, lines: None } => {
                customer(order, &open).is_some()
            }
            Action::Fulfil { lines, .. } if lines.iter().any(|it| shelves[it.shelf].may_seem_blocked()) => {
                false
            }
            Action::Fulfil { order, lines } | Action::Cancel { order, lines: Some(lines) } => {
                customer(order, &[Stage::Paid]).is_some_and(|it| covers(&it.promised, lines))
            }
            Action::Refund { order, refund } => {
                self.customers.get(order).is_some_and(|it| it.refunds.contains(refund))
            }
            Action::Return { order, units, .. } => {
                self.customers.get(order).is_some_and(|it| covers(&it.at_home, &[*units]))
            }
            // If the store has not reported its receipts yet, Holdfast may have fewer units on hand than the write-off removes.
            Action::Unblock { units, write_off: true, .. } if shelves[units.shelf].has_unreported_changes => {
                false
            }
            Action::Unblock { block, units, .. } => {
                self.blocks.get(block).is_some_and(|bin| bin.qty >= units.qty)
            }
            Action::Arrive { shipment, qty } => {
                self.shipments.get(shipment).is_some_and(|it| it.units.qty >= *qty)
            }
            Action::Close { shipment } => self.shipments.get(shipment).is_some_and(|it| it.units.qty > 0),
        }
    }

    /// Whether `lines` can be filled from units that no other customer has reserved, using only shelves whose changes are all reported.
    fn can_supply(&self, shelves: &[Shelf], lines: &[Wanted], customer: Option<u64>) -> bool {
        lines.iter().all(|line| {
            let known =
                self.shelves_of(line).into_iter().filter(|&shelf| !shelves[shelf].has_unreported_changes);
            let mut free = known.map(|shelf| {
                shelves[shelf].intact().saturating_sub(self.promised(shelf, |id, _| Some(id) != customer))
            });
            match line.from {
                Supply::Group { may_split: true, .. } => free.sum::<u64>() >= line.qty,
                Supply::Group { .. } | Supply::Store(_) => free.any(|free| free >= line.qty),
            }
        })
    }
}
