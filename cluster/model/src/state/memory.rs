//! Estimates the memory that requests occupy until their replies are sent. The replica and the node's batch route use it for
//! admission control; it affects no outcome.

use std::collections::BTreeMap;

use uuid::Uuid;

use crate::wire::entry::LINE_BYTES;
use crate::{Command, HoldId, Inventory, MAX_PAIRS, OrderAction, Request, Source, Target};

/// The memory that sourcing needs for each item and store pair that it considers, in bytes.
const PAIR_BYTES: usize = 32;

impl Inventory {
    /// Estimates the memory that `requests` need, in bytes, including the lines of the holds and orders that they refer to. A
    /// request of a few bytes can name a hold with a thousand lines, each of which produces a movement and appears in the reply.
    #[must_use]
    pub fn memory_bytes(&self, requests: &[Request]) -> usize {
        let (mut request_bytes, mut search_bytes) = (0, 0);
        for request in requests {
            let (pairs, parts) = self.sourcing_size(&request.command);
            // Commands are applied one after another, so only one search is in memory.
            search_bytes = search_bytes.max(pairs * PAIR_BYTES);
            request_bytes += request.memory_bytes() + (parts + self.kit_lines(&request.command)) * LINE_BYTES;
        }
        request_bytes += search_bytes;
        let names_record = |request: &Request| {
            matches!(request.command.properties().target, Target::Hold(_) | Target::Order(_))
        };
        if !requests.iter().any(names_record) {
            return request_bytes;
        }
        let mut created = BTreeMap::new();
        let referenced: usize =
            requests.iter().map(|request| self.referenced_lines(&request.command, &mut created)).sum();
        request_bytes + referenced * LINE_BYTES
    }

    /// The lines that a command's kits add to its hold.
    fn kit_lines(&self, command: &Command) -> usize {
        if !self.catalog.has_kits() {
            return 0;
        }
        let fixed = command.properties().lines.unwrap_or_default().iter().map(|line| &line.item);
        let items = fixed.chain(command.sourced_lines().iter().map(|line| &line.item));
        let added: usize =
            items.filter_map(|item| self.catalog.components(item)).map(|parts| parts.len() - 1).sum();
        added.min(usize::try_from(self.config.max_hold_lines).unwrap_or(usize::MAX))
    }

    /// Upper bounds for a command that sources from groups: the (item, store) pairs to examine, and the lines that splitting adds.
    fn sourcing_size(&self, command: &Command) -> (usize, usize) {
        let (mut pairs, mut parts) = (0, 0);
        for line in command.sourced_lines() {
            let Source::Group { group, allow_split } = &line.source else { continue };
            // An earlier command of the batch may create the group.
            let stores = self.group(group).map_or(self.caps().group_stores, <[_]>::len);
            pairs += stores;
            parts +=
                if *allow_split { stores.min(usize::try_from(line.qty.get()).unwrap_or(stores)) } else { 0 };
        }
        // Sourcing stops at these numbers of pairs and of lines.
        let max_pairs = usize::try_from(self.caps().sourcing_pairs).unwrap_or_default();
        (pairs.min(max_pairs), parts.min(MAX_PAIRS as usize))
    }

    /// The number of hold lines and payments in the hold or order that a command refers to. `created` counts, by hold or order id, those
    /// that earlier commands of the batch will create.
    fn referenced_lines(&self, command: &Command, created: &mut BTreeMap<Uuid, usize>) -> usize {
        // The nil id stands for one that the node has yet to generate, so no two commands share it.
        created.remove(&Uuid::nil());
        let properties = command.properties();
        let own_lines = properties.lines.unwrap_or_default().len() + command.sourced_lines().len();
        let lines_of_cart =
            |cart: HoldId| self.lines_of(cart).max(created.get(&cart.uuid()).copied().unwrap_or(0));
        let lines = own_lines + self.kit_lines(command) + command.cart().map_or(0, lines_of_cart);
        match properties.target {
            Target::NewHold(hold) => {
                created.insert(hold.uuid(), lines);
                0
            }
            Target::Hold(hold) => {
                let created = created.entry(hold.uuid()).or_default();
                *created = command.sourced_lines().len().max(*created);
                self.lines_of(hold).max(*created)
            }
            Target::Order(order) => {
                let known = self.order_record(order).map_or(0, |order| {
                    order.payments.len() + order.recorded_lines() + self.lines_of(order.hold)
                });
                let payments = usize::from(matches!(
                    command.plain(),
                    Command::Order { action: OrderAction::Pay { .. } | OrderAction::PayForHold { .. }, .. }
                ));
                let created = created.entry(order.uuid()).or_default();
                *created += lines + payments;
                known + *created
            }
            Target::Row(..)
            | Target::NewTransfer { .. }
            | Target::Transfer(_)
            | Target::Store(_)
            | Target::Subscription(_)
            | Target::Stocktake(_)
            | Target::ApiKey(_)
            | Target::Cluster
            | Target::Movement(_)
            | Target::Batch => 0,
        }
    }

    fn lines_of(&self, hold: HoldId) -> usize {
        self.hold_record(hold).map_or(0, |hold| hold.lines.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Checkout, Entry, FulfillmentMode, Goods, ItemId, Line, OrderId, Quantity, StoreId};

    const LINES: usize = 1000;

    fn request(command: Command) -> Request {
        Request { command, key: None, actor: None }
    }

    fn store() -> StoreId {
        StoreId::new("S1").unwrap()
    }

    fn item(number: usize) -> ItemId {
        ItemId::new(format!("I{number}")).unwrap()
    }

    #[test]
    fn orders_without_ids_need_as_much_memory_as_orders_with_ids() {
        let estimate = |id_of: fn(u128) -> Uuid| {
            let place = |number| {
                let line = Line { store: store(), item: item(0), qty: Quantity::new(1).unwrap() };
                let hold = HoldId::from_uuid(id_of(number));
                let goods = Goods::Lines { hold, lines: vec![line.into()] };
                let action = OrderAction::Checkout(Box::new(Checkout::new(goods, FulfillmentMode::Deferred)));
                request(Command::Order { order: OrderId::from_uuid(id_of(number)), action })
            };
            Inventory::new().memory_bytes(&Vec::from_iter((1..=10_000).map(place)))
        };
        assert_eq!(estimate(|_| Uuid::nil()), estimate(Uuid::from_u128));
    }

    #[test]
    fn the_memory_estimate_of_a_command_includes_the_lines_of_its_hold() {
        let hold = HoldId::from_uuid(Uuid::from_u128(7));
        let line = |number| Line { store: store(), item: item(number), qty: Quantity::new(1).unwrap() };
        let lines = (0..LINES).map(line).collect();
        let reserve =
            request(Command::Reserve { hold, lines, ttl_ms: Some(1000), allow_partial: false, owner: None });
        let extend: Vec<Request> =
            (0..10).map(|more| request(Command::Extend { hold, ttl_ms: 1001 + more })).collect();
        let mut inventory = Inventory::new();
        let create = |number| request(Command::CreateSku { store: store(), item: item(number), opening: 1 });
        inventory.apply(&Entry { requests: (0..LINES).map(create).collect(), ..Entry::default() });
        let alone = inventory.memory_bytes(&extend);
        assert!(alone < 10 * LINES * LINE_BYTES, "{alone} bytes for an unknown hold");

        let together = [vec![reserve.clone()], extend.clone()].concat();
        assert!(inventory.memory_bytes(&together) > 11 * LINES * LINE_BYTES);
        let applied = inventory.apply(&Entry { requests: vec![reserve], ..Entry::default() });
        assert!(applied.replies[0].result.is_ok());
        assert!(inventory.memory_bytes(&extend) > 10 * LINES * LINE_BYTES);
    }
}
