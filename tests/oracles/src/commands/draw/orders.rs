//! Commands on the goods of orders. `money` has their payments and refunds.

use holdfast_model::{
    Checkout, Command, EditRequest, FulfillmentMode, Goods, HoldId, HoldKind, HoldStatus, Line, OrderAction,
    OrderId, OrderStatus, OrderView, Record, Reference, ReturnRequest, RowKey, StoreEventKind,
};

use super::rows::count_as_empty;
use super::values::{parsed, quantity};
use super::{Draw, Drawn, Kind};

pub(super) fn on(order: &OrderView, action: OrderAction) -> Command {
    Command::Order { order: order.order, action }
}

fn is_committed(order: &OrderView) -> bool {
    order.hold.status == HoldStatus::Held && order.hold.detail.kind == HoldKind::Committed
}

impl Draw<'_> {
    pub(super) fn known_order(&mut self, fits: impl Fn(&OrderView) -> bool) -> Option<OrderView> {
        let ids = self.recent(|it| if let Record::Order(event) = it { Some(event.order) } else { None });
        let state = self.state;
        let mut view = self.prefer(ids.into_iter().filter_map(|id| state.order(id)), fits)?;
        if self.is_careless() && self.chance(3) {
            view.order = OrderId::from_uuid(self.uuid());
        }
        Some(view)
    }

    /// Usually an open order. Payments and cancellations also arrive after the end.
    pub(super) fn open_order(&mut self) -> Drawn<OrderView> {
        let is_late = self.chance(4);
        let ended = is_late.then(|| self.known_order(|it| it.hold.status != HoldStatus::Held)).flatten();
        ended.or_else(|| self.known_order(|it| it.hold.status == HoldStatus::Held)).ok_or(Kind::Checkout)
    }

    fn committed_order(&mut self) -> Drawn<OrderView> {
        self.known_order(is_committed).ok_or_else(|| self.one_of(&[Kind::Pay, Kind::Commit]))
    }

    fn fulfilled_order(&mut self) -> Drawn<OrderView> {
        self.known_order(|it| it.hold.lines.iter().any(|line| line.confirmed > 0)).ok_or(Kind::Fulfil)
    }

    pub fn place(&mut self) -> Command {
        let (hold, lines, ttl_ms) = (self.new_hold(), self.lines(), self.maybe(2, Self::ttl_ms));
        let owner = self.maybe(3, |draw| draw.label("cart", 2));
        let action = OrderAction::Place { hold, lines, ttl_ms, owner, reference: self.note() };
        Command::Order { order: OrderId::from_uuid(self.uuid()), action }
    }

    pub fn checkout(&mut self) -> Command {
        let cart = match self.rng.u8(..12) {
            0 => self.known_order(|_| true).map(|checked_out| checked_out.hold.hold),
            1..7 => self.cart().ok().map(|cart| cart.hold),
            _ => None,
        };
        let goods = cart
            .map_or_else(|| Goods::Lines { hold: self.new_hold(), lines: self.sourced_lines() }, Goods::Cart);
        let derived = cart.filter(|_| self.rng.bool()).map(HoldId::checkout_order);
        let mode = if self.chance(6) { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred };
        let mut checkout = Checkout::new(goods, mode);
        (checkout.ttl_ms, checkout.reference) = (self.maybe(2, Self::ttl_ms), self.note());
        checkout.owner = self.maybe(3, |draw| draw.label("cart", 2));
        Command::Order {
            order: derived.unwrap_or_else(|| OrderId::from_uuid(self.uuid())),
            action: OrderAction::Checkout(Box::new(checkout)),
        }
    }

    pub fn replace_lines(&mut self, is_sourced: bool) -> Drawn {
        let (order, hold) = (self.open_order()?, self.new_hold());
        let open = order.hold.lines.iter().filter(|line| line.reserved > 0);
        let lines = if self.chance(3) {
            self.lines()
        } else {
            open.map(|it| Line { store: self.store(), item: it.row.item.clone(), qty: quantity(it.reserved) })
                .collect()
        };
        let action = if is_sourced {
            OrderAction::ReplaceSourced { hold, lines: self.sourced(lines) }
        } else {
            OrderAction::ReplaceLines { hold, lines }
        };
        Ok(on(&order, action))
    }

    pub fn cancel(&mut self) -> Drawn {
        Ok(on(&self.open_order()?, OrderAction::Cancel { reason: self.note() }))
    }

    pub fn extend_order(&mut self) -> Drawn {
        Ok(on(&self.open_order()?, OrderAction::Extend { ttl_ms: self.ttl_ms() }))
    }

    pub fn commit(&mut self) -> Drawn {
        let fits = |it: &OrderView| {
            let lacks_payment = it.detail.as_ref().is_some_and(|detail| detail.tagged.lacks_payment);
            (lacks_payment || matches!(it.status, OrderStatus::Placed | OrderStatus::Expired))
                && it.fulfillment() == FulfillmentMode::Deferred
        };
        Ok(on(&self.known_order(fits).ok_or(Kind::Checkout)?, OrderAction::Commit))
    }

    pub fn fulfil(&mut self) -> Drawn {
        let order = self.committed_order()?;
        Ok(on(
            &order,
            OrderAction::Fulfil { fulfillment: self.label("f", 4), lines: self.open_parts(&order.hold) },
        ))
    }

    pub fn cancel_lines(&mut self) -> Drawn {
        let order = if self.chance(5) { self.open_order()? } else { self.committed_order()? };
        let (refund, lines) = (self.maybe(2, |draw| draw.label("r", 3)), self.open_parts(&order.hold));
        let (amount, reason) = (self.maybe(2, Self::amount), self.note());
        Ok(on(&order, OrderAction::CancelLines { refund, lines, amount, reason }))
    }

    /// The reference or the id of an order, which may be yet to come.
    pub fn order_reference(&mut self) -> Reference {
        match self.known_order(|_| true).filter(|_| !self.chance(4)) {
            Some(order) => order.reference.unwrap_or_else(|| parsed(&order.order.to_string())),
            None => self.text(),
        }
    }

    pub fn take_back(&mut self) -> Drawn {
        let order = self.fulfilled_order()?;
        let mut request =
            ReturnRequest::new(self.label("b", 4), self.parts(&order.hold, |line| line.confirmed));
        (request.to, request.block) = (self.maybe(3, Self::store), self.maybe(3, Self::new_hold));
        request.reason = self.note();
        Ok(on(&order, OrderAction::Return(Box::new(request))))
    }

    pub fn edit(&mut self) -> Drawn {
        let mut edit = EditRequest::new(self.label("edit", 4), self.new_hold(), self.sourced_lines());
        (edit.refund, edit.reason) = (self.maybe(3, Self::amount), self.note());
        Ok(on(&self.open_order()?, OrderAction::Edit(Box::new(edit))))
    }

    pub fn pick(&mut self) -> Drawn {
        let order = self.committed_order()?;
        let cleared = self.maybe(3, |draw| draw.several(Self::row)).unwrap_or_default();
        Ok(on(&order, OrderAction::Pick { lines: self.open_parts(&order.hold), cleared }))
    }

    /// Reroutes an order, or first counts one of its rows as empty, which gives it a reason to move.
    pub fn reroute(&mut self) -> Drawn {
        let may_move =
            |it: &OrderView| it.detail.iter().flat_map(|it| &it.progress).any(|it| it.rerouting.is_some());
        let order = self.known_order(|it| is_committed(it) && may_move(it)).ok_or(Kind::Commit)?;
        let mut rows = order.hold.lines.iter().map(|line| &line.row);
        let is_oversold =
            |row: &RowKey| self.state.row(&row.store, &row.item).is_some_and(|it| it.oversold());
        if rows.any(is_oversold) || self.is_careless() {
            return Ok(on(&order, OrderAction::Reroute { hold: self.new_hold() }));
        }
        let Line { store, item, .. } = self.part(&order.hold, |line| line.reserved);
        Ok(count_as_empty(RowKey { store, item }))
    }

    pub fn fulfillment_event(&mut self) -> Drawn {
        let order = self.open_order()?;
        let lines = self.parts(&order.hold, |line| line.granted);
        let store = lines.first().map_or_else(|| self.store(), |line| line.store.clone());
        let items = lines.into_iter().map(|line| (self.item_ref(line.item), line.qty)).collect();
        Ok(self.store_event(store, StoreEventKind::Fulfillment { order: order.order, items }))
    }

    pub fn substitution_event(&mut self) -> Drawn {
        let order = self.open_order()?;
        let (old, new) = (self.part(&order.hold, |line| line.reserved), self.line());
        let (replaced, item) = ((old.item, old.qty), self.item_ref(new.item));
        Ok(self.store_event(
            old.store,
            StoreEventKind::Substitution { order: order.order, replaced, item, qty: new.qty },
        ))
    }

    pub fn take_back_event(&mut self) -> Drawn {
        let (order, store) = (self.fulfilled_order()?, self.store());
        let Line { item, qty, .. } = self.part(&order.hold, |line| line.confirmed);
        let order = order.order.to_string().parse().expect("an id is a valid reference");
        let kind = StoreEventKind::TakeBack { order, item: self.item_ref(item), qty };
        Ok(self.store_event(store, kind))
    }

    pub fn return_event(&mut self) -> Drawn {
        let (order, store) = (self.fulfilled_order()?, self.store());
        let Line { item, qty, .. } = self.part(&order.hold, |line| line.confirmed);
        let kind = StoreEventKind::Return { order: order.order, item: self.item_ref(item), qty };
        Ok(self.store_event(store, kind))
    }
}
