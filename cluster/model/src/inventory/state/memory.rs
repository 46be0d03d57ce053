//! Estimates the memory that requests occupy until their replies are sent. The replica and the node's batch route use it for
//! admission control; it affects no outcome.

use std::collections::BTreeMap;

use uuid::Uuid;

use super::Inventory;
use crate::entry::LINE_BYTES;
use crate::{Command, HoldId, OrderAction, Request, Target};

impl Inventory {
    /// Estimates the memory that `requests` need, in bytes, including the lines of the holds and orders that they refer to. A
    /// request of a few bytes can name a hold with a thousand lines, each of which produces a movement and appears in the reply.
    #[must_use]
    pub fn memory_bytes(&self, requests: &[Request]) -> usize {
        let brought: usize = requests.iter().map(Request::memory_bytes).sum();
        let names_more = |request: &Request| {
            matches!(request.command.properties().target, Target::Hold(_) | Target::Order(_))
        };
        if !requests.iter().any(names_more) {
            return brought;
        }
        let mut made = BTreeMap::new();
        let named: usize =
            requests.iter().map(|request| self.referenced_lines(&request.command, &mut made)).sum();
        brought + named * LINE_BYTES
    }

    /// The number of hold lines and payments in the hold or order that a command refers to. `made` counts, by hold or order id,
    /// those that earlier commands of the batch will create.
    fn referenced_lines(&self, command: &Command, made: &mut BTreeMap<Uuid, usize>) -> usize {
        let properties = command.properties();
        let lines = properties.lines.unwrap_or_default().len();
        match properties.target {
            Target::NewHold(hold) => {
                made.insert(hold.uuid(), lines);
                0
            }
            Target::Hold(hold) => {
                self.lines_of(hold).max(made.get(&hold.uuid()).copied().unwrap_or_default())
            }
            Target::Order(order) => {
                let known = self.orders.find(order).map_or(0, |ix| {
                    let order = self.orders.get(ix);
                    order.payments.len() + self.lines_of(order.hold)
                });
                let payments =
                    usize::from(matches!(command, Command::Order { action: OrderAction::Pay { .. }, .. }));
                let made = made.entry(order.uuid()).or_default();
                *made += lines + payments;
                known + *made
            }
            Target::Row(..)
            | Target::NewTransfer { .. }
            | Target::Transfer(_)
            | Target::Store(_)
            | Target::Subscription(_)
            | Target::ApiKey(_)
            | Target::Cluster => 0,
        }
    }

    fn lines_of(&self, hold: HoldId) -> usize {
        self.holds.find(hold).map_or(0, |ix| self.holds.get(ix).lines.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Entry, ItemId, Line, Quantity, StoreId};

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
    fn a_command_takes_as_much_as_the_hold_that_it_names() {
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
        assert!(alone < 10 * LINES * LINE_BYTES, "{alone} bytes for a hold that is not there");

        let together = [vec![reserve.clone()], extend.clone()].concat();
        assert!(inventory.memory_bytes(&together) > 11 * LINES * LINE_BYTES);
        let applied = inventory.apply(&Entry { requests: vec![reserve], ..Entry::default() });
        assert!(applied.replies[0].result.is_ok());
        assert!(inventory.memory_bytes(&extend) > 10 * LINES * LINE_BYTES);
    }
}
