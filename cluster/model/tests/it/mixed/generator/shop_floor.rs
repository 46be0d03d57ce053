//! Generates the commands, command options and scope checks that model version 7 adds.

use std::sync::Arc;

use holdfast_model::{
    Command, CommandOptions, Event, HoldKind, Inventory, Line, MAX_TOTAL, Record, Reverse, Seq, StoreEvent,
    StoreEventKind, StoreId, UtcMillis,
};

use super::{Generator, Views, parsed, quantity};

impl Generator {
    /// Sometimes replaces `command` with a reversal or a store event, and sometimes adds options or a store restriction to it.
    pub(super) fn on_shop_floor(
        &mut self,
        command: Command,
        views: &Views,
        inventory: &Inventory,
        ledger: &[Record],
    ) -> Command {
        let occurred_at = UtcMillis(inventory.now().to_utc(0).0 - self.rng.i64(0..20_000));
        match self.rng.u8(..19) {
            0 | 1 => self.reversal(ledger).unwrap_or(command),
            2 | 3 => self.store_event(views, occurred_at).unwrap_or(command),
            4..8 => self.qualified(command, views, occurred_at),
            8 if self.chance(3) => self.recall(views).unwrap_or(command),
            9..15 => self.in_order_life(command, views, occurred_at),
            _ => command,
        }
    }

    /// Simulates a product recall: blocks all stock of an item that the latest order needs.
    fn recall(&mut self, views: &Views) -> Option<Command> {
        let needed = &views.orders.last()?.hold.lines.first()?.row;
        let on_hand = views.rows.iter().find(|row| row.row == *needed)?.on_hand();
        let qty = quantity(u64::try_from(on_hand).ok()?.min(MAX_TOTAL));
        let lines = vec![Line { store: needed.store.clone(), item: needed.item.clone(), qty }];
        Some(Command::Block { hold: self.hold(), lines, reason: parsed("recalled"), reference: None })
    }

    /// Generates the reversal of a recent ledger record, usually of one that moved goods.
    fn reversal(&mut self, ledger: &[Record]) -> Option<Command> {
        let is_careless = self.chance(5);
        let fits =
            |record: &&Record| is_careless || record.movement().is_some_and(|it| it.goods_moved() != 0);
        let recent: Vec<Seq> = ledger.iter().rev().filter(fits).take(8).map(Record::seq).collect();
        Some(Reverse::command(self.rng.choice(recent)?, self.name("mistake ", 2)))
    }

    fn store_event(&mut self, views: &Views, occurred_at: UtcMillis) -> Option<Command> {
        let order = self.rng.choice(views.orders.iter().rev().take(3).collect::<Vec<_>>());
        let (store, kind) = match self.rng.u8(..6) {
            0 => {
                let Line { store, item, qty } = self.part(&order?.hold.lines, |line| line.granted).pop()?;
                (store, StoreEventKind::Fulfillment { order: order?.order, items: vec![(item.into(), qty)] })
            }
            1 => {
                let Line { item, qty, .. } = self.part(&order?.hold.lines, |line| line.confirmed).pop()?;
                (self.store(), StoreEventKind::Return { order: order?.order, item: item.into(), qty })
            }
            2 => {
                let known = self.rng.choice(&views.transfers)?;
                let (transfer, item) = (known.transfer, known.item.clone());
                (known.to.clone(), StoreEventKind::Receipt { transfer, item: item.into(), qty: self.qty() })
            }
            3 => {
                let blocks = views.holds.iter().filter(|hold| hold.detail.kind == HoldKind::Block);
                let block = self.rng.choice(blocks.collect::<Vec<_>>())?;
                let Line { store, item, qty } = self.part(&block.lines, |line| line.granted).pop()?;
                (
                    store,
                    StoreEventKind::Waste {
                        block: (!self.chance(4)).then_some(block.hold),
                        item: item.into(),
                        qty,
                    },
                )
            }
            _ => (self.store(), StoreEventKind::Void { event: self.name("e", 30) }),
        };
        let is_void = matches!(kind, StoreEventKind::Void { .. });
        let id = self.name(if is_void { "v" } else { "e" }, 30);
        Some(StoreEvent::new(store, Event { id, occurred_at }, kind).into_command())
    }

    fn qualified(&mut self, mut command: Command, views: &Views, occurred_at: UtcMillis) -> Command {
        let mut options = CommandOptions::default();
        options.occurred_at = self.rng.bool().then_some(occurred_at);
        options.force = self.chance(4);
        options.if_hold = self.chance(10).then(|| self.hold());
        options.if_open_qty = self.chance(10).then(|| self.rng.u64(..4));
        let open_blocks = views.holds.iter().filter(|hold| {
            hold.detail.kind == HoldKind::Block && hold.lines.iter().any(|line| line.reserved > 0)
        });
        if let Command::Transfer { item, from, qty, .. } = &mut command
            && let Some(block) = self.rng.choice(open_blocks.collect::<Vec<_>>())
            && let Some(line) = self.part(&block.lines, |line| line.reserved).pop()
        {
            (*from, *item, *qty, options.from_block) = (line.store, line.item, line.qty, Some(block.hold));
        }
        command = command.with_options(options);
        if self.chance(4) {
            let stores: Arc<[StoreId]> = (0..3).map(|_| self.store()).collect();
            command.restrict_to_stores(&stores);
        }
        command
    }
}
