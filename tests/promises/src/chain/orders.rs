//! The web shop and the order service of the simulated chain.

use std::collections::BTreeMap;

use holdfast_api::{CommitOrder, NewOrder, RerouteOrder, SourcedLineBody};
use holdfast_model::{GroupId, OrderId, OrderQuery, OrderSelection};
use uuid::Uuid;

use super::{Chain, position, quantity};
use crate::centre::id;
use crate::outcome::Cause;
use crate::scenario::Basket;

pub struct OpenOrder {
    /// By store and item, the promised units, and what is to blame if they are not there.
    pub lines: BTreeMap<(usize, usize), (u64, Cause)>,
    pub home: usize,
    pub parcels: u64,
}

pub fn order_id(number: u64) -> OrderId {
    OrderId::from_uuid(Uuid::from_u128(number.into()))
}

impl Chain {
    /// The customer orders the lines that the shop offers in full, and does without the others.
    pub(super) fn order(&mut self, home: usize, number: u64, basket: &Basket) {
        let (order, group): (_, GroupId) = (order_id(number), id(&format!("G{home}")));
        let inventory = &self.centre.inventory;
        let offered = |&(item, qty): &(usize, u64)| {
            let (item, qty) = (&self.item_ids[item], qty.cast_signed());
            inventory
                .group(&group)?
                .iter()
                .filter_map(|store| inventory.row(store, item))
                .find(|row| row.sellable() >= qty)?;
            Some(SourcedLineBody::of_group(group.clone(), item.clone(), quantity(qty)?))
        };
        let lines = Vec::from_iter(basket.iter().filter_map(offered));
        self.outcome.wanted += basket.len() as u64;
        self.outcome.refused += (basket.len() - lines.len()) as u64;
        if lines.is_empty() {
            return;
        }
        self.orders.insert(order, OpenOrder { lines: BTreeMap::new(), home, parcels: 0 });
        let mut body = NewOrder::of_lines(lines);
        (body.order_id, body.reroute_group_id) = (Some(order), self.policy.reroutes.then_some(group));
        self.centre.apply(body.into_command().expect("the order is valid"));
        self.centre.apply(CommitOrder::new().into_command(order));
        self.note_promises(order);
    }

    /// Does what the order service does. A line that moves before its pick is still picked at its order's time.
    pub(super) fn reroute(&mut self) {
        if !self.policy.reroutes {
            return;
        }
        let mut query = OrderQuery::default();
        query.selection = OrderSelection::Reroutable;
        for (_, listed) in self.centre.inventory.scan_orders(&query, None, usize::MAX).items.iter().rev() {
            self.centre.apply(RerouteOrder::new().into_command(listed.order));
            self.note_promises(listed.order);
        }
    }

    pub(super) fn note_promises(&mut self, order: OrderId) {
        let inventory = &self.centre.inventory;
        let open = self.orders.get_mut(&order).expect("the order is open");
        let earlier = std::mem::take(&mut open.lines);
        for line in inventory
            .order(order)
            .expect("the order exists")
            .hold
            .lines
            .iter()
            .filter(|line| line.reserved > 0)
        {
            let (store, item) = (position(line.row.store.as_str()), position(line.row.item.as_str()));
            let shelf = self.stores[store].shelves[item];
            let spare = shelf.units
                - inventory
                    .row(&line.row.store, &line.row.item)
                    .expect("the row exists")
                    .reserved
                    .cast_signed();
            let cause = match spare {
                0.. => Cause::WalkIn,
                _ if spare + shelf.lost + shelf.undelivered < 0 => Cause::LateReport,
                _ if shelf.lost >= shelf.undelivered => Cause::Loss,
                _ => Cause::WrongDelivery,
            };
            open.lines.insert(
                (store, item),
                (line.reserved, earlier.get(&(store, item)).map_or(cause, |known| known.1)),
            );
        }
    }
}
