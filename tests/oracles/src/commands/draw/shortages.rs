//! The story of goods that go between their reservation and their checkout or payment.

use holdfast_model::{
    Action, Checkout, Command, CommandOptions, Fact, FactKind, FulfillmentMode, Goods, IfShort, Line,
    Occurred, OrderAction, OrderId, OrderStatus, PaymentId, PaymentOutcome, ReceiptKind, Rerouting, RowKey,
    StoreChange, TradingState,
};

use super::Draw;
use super::rows::count_as_empty;
use super::values::quantity;

impl Draw<'_> {
    pub(super) fn shortage_story(&mut self) -> Vec<Command> {
        // An earlier order may be from before a raise of the model version.
        if let Some(order) =
            self.known_order(|it| it.status == OrderStatus::Placed).filter(|_| self.chance(3))
            && let Some(line) = order.hold.lines.first()
        {
            let ((loss, recovery), payment) = (self.loss_and_recovery(line.row.clone()), self.label("p", 6));
            return vec![loss, self.merged_report(order.order, &payment), recovery];
        }
        let (order, hold, row) = (OrderId::from_uuid(self.uuid()), self.new_hold(), self.row_with(3));
        let mut lines = vec![Line { store: row.store.clone(), item: row.item.clone(), qty: self.qty() }];
        lines.extend(self.maybe(4, Self::line));
        let (mut forcing, mut rerouting) = (CommandOptions::default(), CommandOptions::default());
        forcing.forced.extend(self.chance(6).then(|| row.clone()));
        rerouting.rerouting = (!self.chance(3)).then(|| Rerouting::new(self.group(), self.rng.bool()));
        let is_immediate = rerouting.rerouting.is_none() && self.rng.bool();
        let mode = if is_immediate { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred };
        let mut checkout = Checkout::new(Goods::Cart(hold), mode);
        checkout.ttl_ms = self.rng.bool().then_some(1000);
        let checkout = Command::Order { order, action: OrderAction::Checkout(Box::new(checkout)) }
            .with_options(rerouting);
        let cart = Command::Reserve { hold, lines, ttl_ms: None, allow_partial: false, owner: None }
            .with_options(forcing);
        let (loss, recovery) = self.loss_and_recovery(row);
        let mut commands = match self.rng.u8(..8) {
            0 => {
                let confirm = Command::Confirm { hold, lines: None, reacquire: false };
                return vec![
                    cart,
                    loss,
                    confirm.with_tagged(|it| it.if_short = Some(IfShort::Refuse)),
                    recovery,
                ];
            }
            1 | 2 => vec![cart, loss, checkout],
            3 | 4 => vec![cart, checkout, loss, Command::Order { order, action: OrderAction::Commit }],
            _ => vec![cart, checkout, loss],
        };
        let payment = self.label("p", 6);
        for _ in 0..self.one_of(&[1, 2, 3]) {
            commands.push(self.merged_report(order, &payment));
        }
        commands.push(recovery);
        commands
    }

    /// A command that takes the goods of `row` away, and one that lets the rest of the run trade again.
    fn loss_and_recovery(&mut self, row: RowKey) -> (Command, Command) {
        let RowKey { store, item } = row.clone();
        let on_hand = quantity(self.state.row(&store, &item).map_or(1, |view| view.on_hand().unsigned_abs()));
        match self.rng.u8(..7) {
            0 => {
                let stop = |reason| Action::SetStopSale { item: item.clone(), reason }.into();
                (stop(Some(self.text())), stop(None))
            }
            1 => {
                let (hold, lines) = (self.new_hold(), vec![Line { store, item, qty: on_hand }]);
                (
                    Command::Block { hold, lines, reason: self.text(), reference: None },
                    Command::Unblock { hold, lines: None, write_off: false, reason: None, reference: None },
                )
            }
            2 => [TradingState::Closed, TradingState::Open]
                .map(|state| {
                    let mut change = StoreChange::default();
                    change.state = Some(state);
                    Command::from(Action::PutStore { store: store.clone(), change })
                })
                .into(),
            _ => {
                let delivery = FactKind::Receipt(on_hand, ReceiptKind::Delivery);
                (count_as_empty(row), Fact::new(store, item, delivery, Occurred::Unstated).into_command())
            }
        }
    }

    /// One of several reports of a payment, of which only some have its amount.
    fn merged_report(&mut self, order: OrderId, payment: &PaymentId) -> Command {
        let outcome = if self.rng.bool() { self.outcome() } else { PaymentOutcome::Succeeded };
        let action = OrderAction::Pay {
            payment: payment.clone(),
            outcome,
            amount: self.maybe(2, Self::amount),
            reacquire: true,
        };
        Command::Order { order, action }.with_tagged(|options| {
            options.merge = true;
            options.if_short = self.chance(6).then_some(IfShort::Accept);
        })
    }
}
