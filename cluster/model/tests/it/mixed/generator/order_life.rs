//! Generates pre-orders, deposits, edits, picks, catalog entries and the commands that name kits and codes.

use std::collections::BTreeMap;

use holdfast_model::{
    CatalogItem, Command, CommandOptions, EditRequest, Event, FactKind, Goods, Heartbeat, Line, OrderAction,
    OrderStatus, Origin, RowKey, SignalBasis, StoreEvent, StoreEventKind, TransferId, UtcMillis,
};

use super::{Generator, Views, parsed};

const KIT: &str = "KIT";

impl Generator {
    /// Extends `command` with an option or a kit if it can take one, or replaces it.
    pub(super) fn in_order_life(&mut self, mut command: Command, views: &Views, now: UtcMillis) -> Command {
        let mut options = CommandOptions::default();
        match &mut command {
            Command::Reserve { lines, .. }
            | Command::Order {
                action: OrderAction::Place { lines, .. } | OrderAction::ReplaceLines { lines, .. },
                ..
            } => {
                options = self.reserving(now);
                if let Some(line) = lines.first_mut() {
                    if self.chance(3) {
                        line.item = parsed(KIT);
                    }
                    if self.chance(3) {
                        options.forced.push(RowKey { store: line.store.clone(), item: line.item.clone() });
                    }
                }
            }
            Command::ReserveSourced { lines, .. } | Command::ReplaceHoldLines { lines, .. } => {
                options = self.reserving(now);
                match (lines.first_mut(), self.rng.u8(..4)) {
                    (Some(line), 0 | 1) => line.item = parsed(KIT),
                    (_, 2) => lines.clear(),
                    _ => {}
                }
            }
            Command::Order { action: OrderAction::Checkout(checkout), .. } => {
                options = self.reserving(now);
                let labels = BTreeMap::from([("channel".to_owned(), "web".to_owned())]);
                options.metadata = labels.try_into().expect("the labels are short");
                if let Goods::Lines { lines, .. } = &mut checkout.goods
                    && self.chance(3)
                {
                    lines[0].item = parsed(KIT);
                }
            }
            Command::Order { action: OrderAction::Pay { .. } | OrderAction::PayForHold { .. }, .. } => {
                options.partial = true;
            }
            Command::Order {
                action: OrderAction::Cancel { .. } | OrderAction::CancelLines { amount: None, .. },
                ..
            } => {
                options.no_refund = true;
            }
            Command::Order { .. } => return self.order_step(views, now).unwrap_or(command),
            Command::ReceiveTransfer { .. } => options.allow_excess = true,
            Command::SetPolicy { .. } | Command::SetLowStock { .. } => {
                options.signal_basis = self.rng.choice([SignalBasis::Sellable, SignalBasis::Shelf]);
                options.planned_safety_stock =
                    Some(2).filter(|_| options.signal_basis == Some(SignalBasis::Shelf));
            }
            Command::RecordSale { item, .. }
            | Command::Receive { item, .. }
            | Command::CreateSku { item, .. } => {
                *item = if self.rng.bool() { parsed(KIT) } else { self.name("code", 4) };
            }
            _ => return self.supply_step(views, now).unwrap_or(command),
        }
        command.with_options(options)
    }

    /// Puts or deletes the entry of the kit or of a stocked item.
    pub fn catalog_command(&mut self) -> Command {
        let mut entry = CatalogItem::new(if self.rng.bool() { parsed(KIT) } else { self.item() });
        if self.chance(10) {
            return Command::DeleteCatalogItem { item: entry.item };
        }
        entry.name = Some(self.name("name ", 3));
        entry.codes = vec![(self.name("code", 4), self.qty())];
        if entry.item.as_str() == KIT || self.chance(8) {
            entry.components = (0..2).map(|_| (self.item(), self.qty())).collect();
        }
        Command::PutCatalogItem(Box::new(entry))
    }

    fn soon(&mut self, now: UtcMillis) -> UtcMillis {
        UtcMillis(now.0 + self.rng.i64(0..300_000))
    }

    fn reserving(&mut self, now: UtcMillis) -> CommandOptions {
        let mut options = CommandOptions::default();
        options.accept_until = (!self.chance(4)).then(|| self.soon(now));
        options.live_only = self.chance(4);
        options
    }

    fn order_step(&mut self, views: &Views, now: UtcMillis) -> Option<Command> {
        let open =
            views.orders.iter().rev().filter(|order| order.hold.lines.iter().any(|line| line.reserved > 0));
        let order = self.rng.choice(open.take(3).collect::<Vec<_>>())?;
        let mut options = CommandOptions::default();
        let action = match self.rng.u8(..5) {
            0..3 if order.status == OrderStatus::Placed => OrderAction::Commit,
            0 => OrderAction::Pick { lines: None, cleared: Vec::new() },
            1 | 2 => {
                let mut lines = self.part(&order.hold.lines, |line| line.reserved);
                let cleared =
                    lines.pop_if(|_| self.chance(3)).map(|Line { store, item, .. }| RowKey { store, item });
                OrderAction::Pick { lines: Some(lines), cleared: cleared.into_iter().collect() }
            }
            _ => {
                options = self.reserving(now);
                let mut edit = EditRequest::new(self.name("edit", 4), self.hold(), self.sourced_lines());
                edit.refund = self.amount(300);
                OrderAction::Edit(Box::new(edit))
            }
        };
        Some(Command::Order { order: order.order, action }.with_options(options))
    }

    fn supply_step(&mut self, views: &Views, now: UtcMillis) -> Option<Command> {
        if self.chance(5) {
            let mut heartbeat = Heartbeat::new(self.store(), UtcMillis(now.0 - self.rng.i64(0..2000)), 1000);
            (heartbeat.backlog, heartbeat.agent) = (self.rng.u64(..2), Some(self.name("agent", 2)));
            return Some(Command::Heartbeat(Box::new(heartbeat)));
        }
        Some(match self.rng.u8(..4) {
            0 => Command::Reschedule {
                transfer: self.rng.choice(&views.transfers)?.transfer,
                expected_at: (!self.chance(4)).then(|| self.soon(now)),
            },
            1 => {
                let kind = match self.rng.bool() {
                    true => FactKind::Sale(self.qty()),
                    false => FactKind::Count { counted: self.units(3), as_of_seq: None },
                };
                let (event, code) =
                    (Event { id: self.name("e", 30), occurred_at: now }, self.name("code", 4));
                StoreEvent::new(self.store(), event, StoreEventKind::Scan { code, kind }).into_command()
            }
            _ => Command::Ship {
                transfer: TransferId::from_uuid(self.id()),
                item: self.item(),
                from: Box::new(Origin::Supplier(None)),
                to: self.store(),
                qty: self.qty(),
                expected_at: Some(self.soon(now)),
                reason: None,
                reference: None,
            },
        })
    }
}
