//! Commands on orders.

use holdfast_model::{
    Action, Checkout, Command, EditRequest, FulfillmentMode, Goods, HoldKind, HoldStatus, Line, OrderAction,
    OrderId, OrderStatus, OrderView, Owed, PaymentId, PaymentOutcome, PaymentState, Record, Reference,
    Refund, ReturnRequest, RowKey, StoreEventKind,
};

use super::rows::count_as_empty;
use super::values::{parsed, quantity};
use super::{Draw, Drawn, Kind};

fn on(order: &OrderView, action: OrderAction) -> Command {
    Command::Order { order: order.order, action }
}

fn is_committed(order: &OrderView) -> bool {
    order.hold.status == HoldStatus::Held && order.hold.detail.kind == HoldKind::Committed
}

/// A withdrawn refund may have been on its way, and so be paid all the same.
fn refunds(order: &OrderView) -> impl Iterator<Item = &Refund> {
    order.detail.iter().flat_map(|detail| detail.refunds.iter().chain(&detail.tagged.withdrawn_refunds))
}

fn held_refunds(order: &OrderView) -> impl Iterator<Item = &Owed> {
    order.detail.iter().flat_map(|detail| &detail.tagged.held_refunds).map(|held| &held.of)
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
    fn open_order(&mut self) -> Drawn<OrderView> {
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

    pub fn payment_of(&mut self, order: &OrderView, state: PaymentState) -> PaymentId {
        let known = self.prefer(order.payments.iter(), |payment| payment.state == state);
        known.map_or_else(|| self.label("p", 6), |payment| payment.id.clone())
    }

    pub fn place(&mut self) -> Command {
        let (hold, lines, ttl_ms) = (self.new_hold(), self.lines(), self.maybe(2, Self::ttl_ms));
        let owner = self.maybe(3, |draw| draw.label("cart", 2));
        let action = OrderAction::Place { hold, lines, ttl_ms, owner, reference: self.note() };
        Command::Order { order: OrderId::from_uuid(self.uuid()), action }
    }

    pub fn checkout(&mut self) -> Command {
        let goods = match self.maybe(2, Self::cart) {
            Some(Ok(cart)) => Goods::Cart(cart.hold),
            _ => Goods::Lines { hold: self.new_hold(), lines: self.sourced_lines() },
        };
        let mode = if self.chance(6) { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred };
        let mut checkout = Checkout::new(goods, mode);
        (checkout.ttl_ms, checkout.reference) = (self.maybe(2, Self::ttl_ms), self.note());
        checkout.owner = self.maybe(3, |draw| draw.label("cart", 2));
        Command::Order {
            order: OrderId::from_uuid(self.uuid()),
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

    pub fn pay(&mut self, names_hold: bool) -> Drawn {
        let order = self.open_order()?;
        let (payment, reacquire) = (self.payment_of(&order, PaymentState::Failed), self.rng.bool());
        let outcome = if self.chance(8) { PaymentOutcome::Failed } else { PaymentOutcome::Succeeded };
        let amount = (!self.chance(5)).then(|| self.amount());
        let action = if names_hold {
            let hold = if self.chance(5) { self.new_hold() } else { order.hold.hold };
            OrderAction::PayForHold { hold, payment, outcome, amount, reacquire }
        } else {
            OrderAction::Pay { payment, outcome, amount, reacquire }
        };
        Ok(on(&order, action))
    }

    pub fn cancel(&mut self) -> Drawn {
        Ok(on(&self.open_order()?, OrderAction::Cancel { reason: self.note() }))
    }

    pub fn refund(&mut self) -> Drawn {
        let withdrawn = |it: &OrderView| it.detail.as_ref()?.tagged.withdrawn_payments.first().cloned();
        let order = self.known_order(|it| it.is_refund_due() || withdrawn(it).is_some()).ok_or(Kind::Pay)?;
        let payment = withdrawn(&order).unwrap_or_else(|| self.payment_of(&order, PaymentState::RefundDue));
        Ok(on(&order, OrderAction::Refund { payment }))
    }

    pub fn extend_order(&mut self) -> Drawn {
        Ok(on(&self.open_order()?, OrderAction::Extend { ttl_ms: self.ttl_ms() }))
    }

    pub fn commit(&mut self) -> Drawn {
        let fits = |it: &OrderView| {
            it.status == OrderStatus::Placed && it.fulfillment() == FulfillmentMode::Deferred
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

    pub fn refund_lines(&mut self) -> Drawn {
        let fits = |it: &Refund| it.is_due() || it.amount.is_none();
        let order = self.known_order(|it| refunds(it).any(fits)).ok_or(Kind::CancelLines)?;
        let known = self.prefer(refunds(&order), |it| fits(it));
        let refund = known.map_or_else(|| self.label("r", 3), |refund| refund.id.clone());
        Ok(on(&order, OrderAction::RefundLines { refund }))
    }

    fn paid_order(&mut self) -> Drawn<OrderView> {
        self.known_order(|it| it.payments.iter().any(|it| it.state != PaymentState::Failed)).ok_or(Kind::Pay)
    }

    pub fn request_refund(&mut self) -> Drawn {
        let order = self.paid_order()?;
        let payment = self.maybe(2, |draw| draw.payment_of(&order, PaymentState::Accepted));
        let (refund, amount, reason) = (self.label("r", 5), self.amount(), self.note());
        Ok(Action::Refund { order: order.order, refund, amount, payment, reason }.into())
    }

    pub fn chargeback(&mut self) -> Drawn {
        let order = match self.maybe(2, |draw| draw.known_order(OrderView::is_refund_due)).flatten() {
            Some(owing) => owing,
            None => self.paid_order()?,
        };
        let known = self.prefer(order.payments.iter(), |payment| payment.state != PaymentState::Failed);
        let payment = known.map_or_else(|| self.label("p", 6), |payment| payment.id.clone());
        Ok(Action::Chargeback { order: order.order, payment }.into())
    }

    pub fn reverse_chargeback(&mut self) -> Drawn {
        let disputed = |it: &OrderView| it.detail.as_ref()?.progress.as_ref()?.charged_back.last().cloned();
        let order = self.known_order(|it| disputed(it).is_some()).ok_or(Kind::Chargeback)?;
        let payment = disputed(&order).unwrap_or_else(|| self.label("p", 6));
        Ok(Action::ReverseChargeback { order: order.order, payment }.into())
    }

    /// A hand-over for an order that has ended holds its refund.
    fn held_refund(&mut self) -> Drawn<(OrderId, Owed)> {
        let order = self.known_order(|it| held_refunds(it).next().is_some()).ok_or(Kind::FulfillmentEvent)?;
        let known = self.prefer(held_refunds(&order), |_| true).cloned();
        Ok((order.order, known.unwrap_or_else(|| Owed::Refund(self.label("r", 3)))))
    }

    pub fn release_refund(&mut self) -> Drawn {
        let (order, refund) = self.held_refund()?;
        Ok(Action::ReleaseRefund { order, refund, amount: self.maybe(2, Self::amount) }.into())
    }

    pub fn dismiss_refund(&mut self) -> Drawn {
        let (order, refund) = self.held_refund()?;
        Ok(Action::DismissRefund { order, refund }.into())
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
