//! The pickers of the simulated chain. They reach the centre even while their store's tills do not.

use std::collections::BTreeSet;

use holdfast_model::{Command, Line, OrderAction, OrderId};

use super::{Chain, quantity};
use crate::centre::id;

impl Chain {
    /// Picks an order's open lines, and ships what is found. Missing units are cancelled, unless the order service moves them at once.
    pub(super) fn pick(&mut self, order: OrderId) {
        let Some(open) = self.orders.get(&order) else { return };
        let picks = Vec::from_iter(open.lines.iter().map(|(&(store, item), &(qty, cause))| {
            let taken = self.stores[store].shelves[item].take(qty);
            ((store, item), taken, (taken < qty.cast_signed()).then_some(cause))
        }));
        let found = Vec::from_iter(picks.iter().filter_map(|&(row, taken, _)| self.line(row, taken)));
        if !found.is_empty() {
            let action = OrderAction::Pick { lines: Some(found.clone()), cleared: Vec::new() };
            self.centre.apply(Command::Order { order, action });
        }
        for &(row, taken, shortage) in &picks {
            if let Some(cause) = shortage {
                self.outcome.short_picks[cause as usize] += 1;
                self.count_short_pick(row, taken);
            } else if self.policy.checks_picks {
                self.check_pick(row, taken);
            }
        }
        self.reroute();
        self.ship(order, found);

        let mut open = self.orders.remove(&order).expect("the order is open");
        let mut missing = Vec::new();
        for (row @ (store, _), _, shortage) in picks {
            if shortage.is_none() {
                // A line's open units are all in one store, so this pick completes it.
                self.outcome.kept += 1;
                self.outcome.kept_elsewhere += u64::from(store != open.home);
            } else if let Some((qty, _)) = open.lines.remove(&row) {
                missing.extend(self.line(row, qty.cast_signed()));
            }
        }
        self.cancel(order, missing);
        if open.lines.is_empty() {
            self.outcome.parcels += open.parcels;
            self.outcome.shipped_orders += u64::from(open.parcels > 0);
        } else {
            self.later_picks.insert((self.centre.now + self.scenario.pick_delay(&mut self.staff_rng), order));
            self.orders.insert(order, open);
        }
    }

    /// No parcel waits for a moved line, so that line always costs another.
    fn ship(&mut self, order: OrderId, lines: Vec<Line>) {
        if lines.is_empty() {
            return;
        }
        let open = self.orders.get_mut(&order).expect("the order is open");
        open.parcels += BTreeSet::from_iter(lines.iter().map(|line| &line.store)).len() as u64;
        let fulfillment = id(&format!("parcel-{}", open.parcels));
        self.centre
            .apply(Command::Order { order, action: OrderAction::Fulfil { fulfillment, lines: Some(lines) } });
        self.note_promises(order);
    }

    fn cancel(&mut self, order: OrderId, lines: Vec<Line>) {
        if lines.is_empty() {
            return;
        }
        self.outcome.undelivered += lines.len() as u64;
        let (lines, reason) = (Some(lines), Some(id("short pick")));
        let refund = Some(id(&format!("short-{}", self.centre.now)));
        let action = OrderAction::CancelLines { refund, lines, amount: None, reason };
        self.centre.apply(Command::Order { order, action });
    }

    fn line(&self, (store, item): (usize, usize), units: i64) -> Option<Line> {
        Some(Line {
            store: self.store_ids[store].clone(),
            item: self.item_ids[item].clone(),
            qty: quantity(units)?,
        })
    }
}
