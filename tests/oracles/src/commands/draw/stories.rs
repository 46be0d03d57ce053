//! Stories: a few commands about the same goods, which arrive out of order. Commands that are drawn one by one from the state
//! could not name a document or an event that is still to come.

use holdfast_model::{
    Action, Checkout, Command, CommandOptions, Direction, Event, Fact, FactKind, FulfillmentMode, Goods,
    LetterAction, LetterBody, Line, Occurred, OrderAction, OrderId, Owed, PaymentOutcome, ReceiptKind,
    Reference, Rerouting, ReturnRequest, RowKey, StoreEvent, StoreEventKind, StoreId, VERSION_10, notice_id,
};

use super::values::quantity;
use super::{Draw, ITEMS, Kind, parsed};

const STORY_REFUND: &str = "r0";

fn cancellation(order: OrderId) -> Command {
    let action = OrderAction::CancelLines {
        refund: Some(parsed(STORY_REFUND)),
        lines: None,
        amount: None,
        reason: None,
    };
    Command::Order { order, action }
}

impl Draw<'_> {
    /// The commands of a story, in their order of arrival, and the kinds of command that are to follow it.
    pub fn story_and_sequel(&mut self) -> (Vec<Command>, Vec<Kind>) {
        if self.habits.follows_money || self.chance(10) {
            self.payment_story()
        } else if self.state.model_version() > VERSION_10 && self.chance(30) {
            self.closing_story()
        } else {
            (self.story(), Vec::new())
        }
    }

    fn story(&mut self) -> Vec<Command> {
        if self.chance(6) {
            return self.shortage_story();
        }
        if self.chance(8) {
            return self.held_refund_story();
        }
        if self.chance(10) {
            return if self.chance(3) { self.late_confirm_story() } else { self.launch_story() };
        }
        let mut commands = match self.rng.u8(..10) {
            0..3 => self.order_story(),
            3 | 4 => self.delivery_story(),
            5 => self.block_story(),
            6 => self.count_story(),
            7 => self.catalog_story(),
            8 => return self.short_pick_story(),
            _ => return self.letter_story(),
        };
        if self.chance(4) {
            commands.insert(self.rng.usize(..=commands.len()), self.merge());
        }
        // Most voids name the newest event, so that they form chains.
        while self.rng.bool()
            && let Some((store, event)) =
                self.prefer(commands.iter().rev().filter_map(Command::event), |_| true)
        {
            let sequel = if self.chance(6) {
                self.notice(store, event)
            } else {
                self.new_store_event(store, StoreEventKind::Void { event: event.id.clone() })
            };
            commands.push(sequel);
        }
        // Decisions keep their order, because a payment for an unknown order is only refused.
        for position in 0..commands.len() {
            if commands[position].event().is_some() && self.rng.bool() {
                commands[self.rng.usize(..=position)..=position].rotate_right(1);
            }
        }
        commands
            .into_iter()
            .map(|command| if self.rng.bool() { self.with_options(command) } else { command })
            .collect()
    }

    fn new_event(&mut self) -> Event {
        Event { id: parsed(&format!("story{}", self.rng.u16(..))), occurred_at: self.past() }
    }

    fn new_store_event(&mut self, store: &StoreId, kind: StoreEventKind) -> Command {
        StoreEvent::new(store.clone(), self.new_event(), kind).into_command()
    }

    /// The dead letter in which an event's sender tells of its conflict.
    fn notice(&mut self, store: &StoreId, event: &Event) -> Command {
        let (direction, reason, body) = (Direction::FromStore, self.text(), LetterBody::new(Vec::new()));
        let action = LetterAction::Keep { store: store.clone(), direction, reason, body };
        Command::DeadLetter { letter: notice_id(store.as_str(), event.id.as_str()), action }
    }

    fn order_story(&mut self) -> Vec<Command> {
        let (order, line) = (OrderId::from_uuid(self.uuid()), self.line());
        let mut lines = vec![line.clone()];
        lines.extend(self.maybe(3, |draw| Line { store: line.store.clone(), ..draw.line() }));
        let goods =
            Goods::Lines { hold: self.new_hold(), lines: lines.iter().cloned().map(Into::into).collect() };
        let mode = if self.chance(3) { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred };
        let mut checkout = Checkout::new(goods, mode);
        checkout.ttl_ms = self.maybe(3, Self::ttl_ms);
        let reference: Option<Reference> = self.note();
        checkout.reference.clone_from(&reference);
        let (payment, amount) = (self.label("p", 6), Some(self.amount()));
        let pay = OrderAction::Pay { payment, outcome: PaymentOutcome::Succeeded, amount, reacquire: true };
        let mut commands = Vec::from(
            [OrderAction::Checkout(Box::new(checkout)), pay].map(|action| Command::Order { order, action }),
        );
        commands.extend(self.maybe(6, Self::put_catalog_item));
        if self.chance(4) {
            commands.push(cancellation(order));
        }
        for _ in 0..self.one_of(&[1, 1, 2]) {
            let items = lines
                .iter()
                .map(|it| (self.item_ref(it.item.clone()), self.maybe(3, Self::qty).unwrap_or(it.qty)));
            let kind = StoreEventKind::Fulfillment { order, items: items.collect() };
            commands.push(self.new_store_event(&line.store, kind));
        }
        if self.chance(3) {
            let action = OrderAction::Fulfil {
                fulfillment: self.label("f", 4),
                lines: self.maybe(2, |_| vec![line.clone()]),
            };
            commands.push(Command::Order { order, action });
        }
        if reference.is_some() {
            let sold = FactKind::Sale(self.maybe(3, Self::qty).unwrap_or(line.qty));
            let mut rung_up =
                Fact::new(line.store.clone(), line.item.clone(), sold, Occurred::Event(self.new_event()));
            rung_up.reference.clone_from(&reference);
            commands.push(rung_up.into_command());
        }
        if reference.is_some() && self.rng.bool() {
            let mut request = ReturnRequest::new(self.label("r", 6), lines);
            request.block = self.maybe(3, Self::new_hold);
            commands.push(Command::Order { order, action: OrderAction::Return(request.into()) });
            let returned = FactKind::Receipt(self.qty(), ReceiptKind::Return);
            let mut refund =
                Fact::new(self.store(), line.item.clone(), returned, Occurred::Event(self.new_event()));
            refund.reference = reference;
            commands.insert(commands.len() - self.rng.usize(..2), refund.into_command());
        }
        if self.rng.bool() {
            let (store, item, qty) = (self.store(), self.item_ref(line.item), self.qty());
            let position = commands.len() - self.rng.usize(..2);
            commands
                .insert(position, self.new_store_event(&store, StoreEventKind::Return { order, item, qty }));
        }
        commands
    }

    /// A paid order is cancelled before its hand-over arrives.
    fn held_refund_story(&mut self) -> Vec<Command> {
        let order = OrderId::from_uuid(self.uuid());
        let RowKey { store, item } = self.row_with(3);
        let line = Line { store, item, qty: self.qty() };
        let goods = Goods::Lines { hold: self.new_hold(), lines: vec![line.clone().into()] };
        let checkout = OrderAction::Checkout(Box::new(Checkout::new(goods, FulfillmentMode::Deferred)));
        let pay = OrderAction::Pay {
            payment: self.label("p", 6),
            outcome: PaymentOutcome::Succeeded,
            amount: self.maybe(2, Self::amount),
            reacquire: false,
        };
        let hand_over = StoreEventKind::Fulfillment { order, items: vec![(line.item.into(), self.qty())] };
        vec![
            Command::Order { order, action: checkout },
            Command::Order { order, action: pay },
            cancellation(order),
            self.new_store_event(&line.store, hand_over),
            self.decide_held_refund(order),
        ]
    }

    /// What becomes of the refund of an order whose goods had left when it was cancelled.
    fn decide_held_refund(&mut self, order: OrderId) -> Command {
        let refund = parsed(STORY_REFUND);
        match self.rng.u8(..3) {
            0 => Action::ReleaseRefund {
                order,
                refund: Owed::Refund(refund),
                amount: self.maybe(2, Self::amount),
            }
            .into(),
            1 => Action::DismissRefund { order, refund: Owed::Refund(refund) }.into(),
            _ => Command::Order { order, action: OrderAction::RefundLines { refund } },
        }
    }

    /// A picker finds fewer units of a line than an order needs and counts them, and the order is rerouted.
    pub fn short_pick_story(&mut self) -> Vec<Command> {
        let (order, RowKey { store, item }) = (OrderId::from_uuid(self.uuid()), self.row_with(6));
        let part = |units| Line { store: store.clone(), item: item.clone(), qty: quantity(units) };
        let (found, on) = (self.rng.u64(..3), |action| Command::Order { order, action });
        let other = self.maybe(2, Self::line);
        let lines = [part(found + self.rng.u64(1..3))].into_iter().chain(other.clone()).map(Into::into);
        let goods = Goods::Lines { hold: self.new_hold(), lines: lines.collect() };
        let mut options = CommandOptions::default();
        options.rerouting = Some(Rerouting::new(self.group(), self.rng.bool()));
        let checkout = OrderAction::Checkout(Box::new(Checkout::new(goods, FulfillmentMode::Deferred)));
        let mut commands = vec![on(checkout).with_options(options), on(OrderAction::Commit)];
        let picked = Vec::from_iter(
            (found > 0).then(|| part(found)).into_iter().chain(other.filter(|_| self.rng.bool())),
        );
        if !picked.is_empty() {
            commands.push(on(OrderAction::Pick { lines: Some(picked), cleared: Vec::new() }));
        }
        // A count that leaves out the picked units makes those oversold too.
        let count = FactKind::Count { counted: self.one_of(&[found, found, 0]), as_of_seq: None };
        commands.push(Fact::new(store.clone(), item.clone(), count, Occurred::Unstated).into_command());
        if found > 0 && self.chance(5) {
            commands.push(on(OrderAction::Fulfil {
                fulfillment: self.label("f", 4),
                lines: Some(vec![part(1)]),
            }));
        }
        commands.push(on(OrderAction::Reroute { hold: self.new_hold() }));
        commands
    }

    /// A dead letter is kept, perhaps requeued, and deleted.
    fn letter_story(&mut self) -> Vec<Command> {
        let kept = self.keep_letter();
        let Command::DeadLetter { letter, .. } = kept else { unreachable!("`keep_letter` draws a letter") };
        let actions =
            self.chance(3).then_some(LetterAction::Requeue).into_iter().chain([LetterAction::Remove]);
        [self.with_options(kept)]
            .into_iter()
            .chain(actions.map(|action| Command::DeadLetter { letter, action }))
            .collect()
    }

    fn delivery_story(&mut self) -> Vec<Command> {
        let mut shipment = self.ship();
        let Command::Ship { transfer, ref item, ref to, qty, ref mut reference, .. } = shipment else {
            unreachable!("`ship` draws a shipment")
        };
        *reference = Some(self.text());
        let mut commands = self.several(|draw| {
            let qty = draw.maybe(2, Self::qty).unwrap_or(qty);
            if draw.rng.bool() {
                let item = draw.item_ref(item.clone());
                return draw.new_store_event(to, StoreEventKind::Receipt { transfer, item, qty });
            }
            let occurred =
                if draw.chance(4) { Occurred::Unstated } else { Occurred::Event(draw.new_event()) };
            let item = draw.maybe(5, Self::item_or_kit).unwrap_or_else(|| item.clone());
            let mut fact =
                Fact::new(to.clone(), item, FactKind::Receipt(qty, ReceiptKind::Delivery), occurred);
            fact.reference.clone_from(reference);
            fact.into_command()
        });
        commands.insert(self.rng.usize(..=commands.len()), shipment);
        let amendment = Action::AmendDelivery { transfer, qty: quantity(qty.get() + 1), expected_at: None };
        commands.extend(self.chance(4).then(|| amendment.into()));
        commands
    }

    fn block_story(&mut self) -> Vec<Command> {
        let (hold, line) = (self.new_hold(), self.line());
        let mut commands = self.several(|draw| {
            let (item, qty) = (draw.item_ref(line.item.clone()), draw.qty());
            draw.new_store_event(&line.store, StoreEventKind::Waste { block: Some(hold), item, qty })
        });
        commands.insert(0, Command::Block { hold, lines: vec![line], reason: self.text(), reference: None });
        commands
    }

    /// Facts about one row, of which the last is a count.
    fn count_story(&mut self) -> Vec<Command> {
        let row = self.row();
        let mut kinds = self.several(|draw| draw.fact_kind(&row));
        kinds.push(self.count(&row));
        let fact =
            |kind| Fact::new(row.store.clone(), row.item.clone(), kind, Occurred::Event(self.new_event()));
        kinds.into_iter().map(fact).map(Fact::into_command).collect()
    }

    /// Changes of one catalog entry, and events that occurred before them.
    fn catalog_story(&mut self) -> Vec<Command> {
        let (row, item) = (self.row(), self.one_of(&[ITEMS[0], ITEMS[2], ITEMS[2]]));
        let mut commands = vec![self.catalog_entry(parsed(item))];
        commands.push(if self.chance(3) {
            Command::DeleteCatalogItem { item: parsed(item) }
        } else {
            self.catalog_entry(parsed(item))
        });
        commands.extend(self.several(|draw| {
            let (kind, code) = (draw.fact_kind(&row), draw.name("code", 2));
            if draw.rng.bool() {
                draw.new_store_event(&row.store, StoreEventKind::Scan { code, kind })
            } else {
                Fact::new(row.store.clone(), parsed(item), kind, Occurred::Event(draw.new_event()))
                    .into_command()
            }
        }));
        commands
    }
}
