//! Commands on the payments and refunds of orders.

use holdfast_model::{
    Action, Amount, Checkout, Command, CommandOptions, FulfillmentMode, Goods, Line, OrderAction, OrderId,
    OrderView, Owed, PaymentId, PaymentOutcome, PaymentState, Refund, RefundId, RowKey, TaggedOrder,
    VERSION_10,
};

use super::orders::on;
use super::values::quantity;
use super::{Draw, Drawn, Kind, parsed};

/// The kinds that follow the first report of a payment, each repeated according to its weight.
const AFTER_PAYMENT: &[Kind] = &[
    Kind::Pay,
    Kind::Pay,
    Kind::Pay,
    Kind::Pay,
    Kind::CancelLines,
    Kind::CancelLines,
    Kind::RequestRefund,
    Kind::RequestRefund,
    Kind::RefundLines,
    Kind::RefundLines,
    Kind::Refund,
    Kind::DismissRefund,
    Kind::ReleaseRefund,
    Kind::Chargeback,
    Kind::Cancel,
    Kind::Fulfil,
    Kind::Commit,
    Kind::Edit,
];

/// A withdrawn refund may have been on its way, and so be paid all the same.
fn refunds(order: &OrderView) -> impl Iterator<Item = &Refund> {
    order.detail.iter().flat_map(|detail| detail.refunds.iter().chain(&detail.tagged.withdrawn_refunds))
}

fn tagged(order: &OrderView) -> impl Iterator<Item = &TaggedOrder> {
    order.detail.iter().map(|detail| &detail.tagged)
}

/// The refunds that are held, and with `all` the other unpaid ones too.
fn undecided_refunds(order: &OrderView, all: bool) -> Vec<Owed> {
    let held = tagged(order).flat_map(|it| &it.held_refunds).map(|held| held.of.clone());
    let entries = refunds(order).filter(|it| it.is_due()).map(|it| Owed::Refund(it.id.clone()));
    let payments = order.payments.iter().filter(|it| it.state == PaymentState::RefundDue);
    let others = entries.chain(payments.map(|it| Owed::Payment(it.id.clone())));
    held.chain(others.filter(|_| all)).collect()
}

/// The keys that refunds have had. An order shows only the current ones, but a provider also reports on the earlier ones.
#[derive(Default)]
pub struct RefundKeys(Vec<(OrderId, Owed, RefundId)>);

impl RefundKeys {
    pub(super) fn note(&mut self, order: &OrderView) {
        let payments = order.payments.iter().map(|it| (Owed::Payment(it.id.clone()), it.id.as_str()));
        for (owed, id) in
            payments.chain(refunds(order).map(|it| (Owed::Refund(it.id.clone()), it.id.as_str())))
        {
            let key = parsed(order.refund_key(&owed).as_deref().unwrap_or(id));
            let known = (order.order, owed, key);
            if !self.0.contains(&known) {
                self.0.push(known);
            }
        }
    }
}

impl Draw<'_> {
    pub fn payment_of(&mut self, order: &OrderView, state: PaymentState) -> PaymentId {
        let known = self.prefer(order.payments.iter(), |payment| payment.state == state);
        known.map_or_else(|| self.label("p", 6), |payment| payment.id.clone())
    }

    pub(super) fn outcome(&mut self) -> PaymentOutcome {
        match self.rng.u8(..16) {
            0 | 1 => PaymentOutcome::Failed,
            _ if self.state.model_version() <= VERSION_10 => PaymentOutcome::Succeeded,
            2 => PaymentOutcome::Pending,
            3..7 => PaymentOutcome::Authorized,
            7..10 => PaymentOutcome::Revoked,
            _ => PaymentOutcome::Succeeded,
        }
    }

    pub fn pay(&mut self, names_hold: bool) -> Drawn {
        let (order, outcome, reacquire) = (self.open_order()?, self.outcome(), self.rng.bool());
        let uncaptured = self.rng.choice(Vec::from_iter(tagged(&order).flat_map(|it| &it.uncaptured)));
        let payment = match (uncaptured.filter(|_| !self.chance(4)), self.rng.choice(&order.payments)) {
            (Some(uncaptured), _) => uncaptured.clone(),
            (_, Some(known)) if outcome == PaymentOutcome::Revoked || self.chance(4) => known.id.clone(),
            _ => self.label("p", 6),
        };
        let amount = (!self.chance(5)).then(|| self.amount());
        let action = if names_hold {
            let hold = if self.chance(5) { self.new_hold() } else { order.hold.hold };
            OrderAction::PayForHold { hold, payment, outcome, amount, reacquire }
        } else {
            OrderAction::Pay { payment, outcome, amount, reacquire }
        };
        Ok(on(&order, action))
    }

    /// A new order with the first reports of its payments, and the kinds of command that are to follow.
    pub(super) fn payment_story(&mut self) -> (Vec<Command>, Vec<Kind>) {
        let (order, RowKey { store, item }) = (OrderId::from_uuid(self.uuid()), self.row_with(4));
        let unit = Line { store, item, qty: quantity(1) };
        let mut lines = vec![Line { qty: quantity(self.rng.u64(2..=4)), ..unit.clone() }.into()];
        lines.extend(self.maybe(4, |draw| draw.line().into()));
        let mode = if self.chance(6) { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred };
        let checkout = Checkout::new(Goods::Lines { hold: self.new_hold(), lines }, mode);
        let mut commands = vec![Command::Order { order, action: OrderAction::Checkout(Box::new(checkout)) }];
        for payment in self.chance(3).then_some("deposit").into_iter().chain(["p0"]) {
            let is_authorized = self.state.model_version() > VERSION_10 && self.rng.bool();
            let outcome = if is_authorized { PaymentOutcome::Authorized } else { PaymentOutcome::Succeeded };
            let amount = [self.amount(), self.amount()].into_iter().max().filter(|_| !self.chance(5));
            let action = OrderAction::Pay { payment: parsed(payment), outcome, amount, reacquire: true };
            let mut options = CommandOptions::default();
            options.partial = payment == "deposit";
            commands.push(Command::Order { order, action }.with_options(options));
        }
        // If the payment is only authorized, this capture may settle the refund of the unit.
        if self.chance(3) {
            let (refund, amount) = (Some(parsed("r0")), self.maybe(2, Self::refund_amount));
            let cancellation =
                OrderAction::CancelLines { refund, lines: Some(vec![unit]), amount, reason: None };
            let (payment, amount) = (parsed("p0"), Some(self.amount()));
            let capture =
                OrderAction::Pay { payment, outcome: PaymentOutcome::Succeeded, amount, reacquire: true };
            commands.extend([cancellation, capture].map(|action| Command::Order { order, action }));
        } else if self.state.model_version() > VERSION_10 && self.chance(8) {
            // One unit leaves before the payment is revoked, so the rest is withheld.
            let fulfil = |id, lines| OrderAction::Fulfil { fulfillment: parsed(id), lines };
            let (payment, outcome) = (parsed("p0"), PaymentOutcome::Revoked);
            let revocation = OrderAction::Pay { payment, outcome, amount: None, reacquire: true };
            let actions = [fulfil("f0", Some(vec![unit])), revocation, fulfil("f1", None)];
            commands.extend(actions.map(|action| Command::Order { order, action }));
        }
        let length = self.rng.u8(2..if self.habits.follows_money { 40 } else { 12 });
        (commands, (0..length).map(|_| self.one_of(AFTER_PAYMENT)).collect())
    }

    /// The payout or the failure of a whole payment's refund, which may have been recorded as paid.
    pub fn refund(&mut self) -> Drawn {
        let state = if self.chance(4) { PaymentState::Refunded } else { PaymentState::RefundDue };
        let withdrawn = |it: &OrderView| it.detail.as_ref()?.tagged.withdrawn_payments.first().cloned();
        let fits = |it: &OrderView| it.payments.iter().any(|it| it.state == state) || withdrawn(it).is_some();
        let order = self.known_order(fits).ok_or(Kind::Pay)?;
        let payment = withdrawn(&order).unwrap_or_else(|| self.payment_of(&order, state));
        Ok(on(&order, OrderAction::Refund { payment }))
    }

    pub fn refund_lines(&mut self) -> Drawn {
        let may_be_paid = self.chance(3);
        let fits = |it: &Refund| may_be_paid || it.is_due() || it.amount.is_none();
        let order = self.known_order(|it| refunds(it).any(fits)).ok_or(Kind::CancelLines)?;
        let known = self.prefer(refunds(&order), |it| fits(it));
        let refund = known.map_or_else(|| self.label("r", 3), |refund| refund.id.clone());
        Ok(on(&order, OrderAction::RefundLines { refund }))
    }

    /// Usually a key that the refund of `command` has had.
    pub(super) fn refund_key(&mut self, command: &Command) -> RefundId {
        let refund = match command.plain() {
            Command::Order { order, action: OrderAction::Refund { payment } } => {
                Some((*order, Owed::Payment(payment.clone())))
            }
            Command::Order { order, action: OrderAction::RefundLines { refund } } => {
                Some((*order, Owed::Refund(refund.clone())))
            }
            _ => None,
        };
        let is_any = self.chance(8);
        let keys = self
            .refund_keys
            .0
            .iter()
            .filter(|(order, owed, _)| is_any || refund == Some((*order, owed.clone())));
        let known = self.rng.choice(Vec::from_iter(keys)).map(|(.., key)| key.clone());
        known.unwrap_or_else(|| self.label("r", 3))
    }

    fn paid_order(&mut self) -> Drawn<OrderView> {
        self.known_order(|it| it.payments.iter().any(|it| it.state != PaymentState::Failed)).ok_or(Kind::Pay)
    }

    /// Usually a small part of a payment, so that several refunds fit.
    fn refund_amount(&mut self) -> Amount {
        let drawn = self.amount();
        let part =
            Amount::new(self.one_of(&[50, 100, 300]), drawn.currency()).expect("the amount is in range");
        if self.chance(3) { drawn } else { part }
    }

    pub fn request_refund(&mut self) -> Drawn {
        let order = self.paid_order()?;
        let payment = self.maybe(2, |draw| draw.payment_of(&order, PaymentState::Accepted));
        let (refund, amount, reason) = (self.label("r", 9), self.refund_amount(), self.note());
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

    /// A refund for a person to decide on. A hand-over for an order that has ended holds one.
    fn undecided_refund(&mut self) -> Drawn<(OrderId, Owed)> {
        let all = self.rng.bool();
        let prerequisite = if all { Kind::CancelLines } else { Kind::FulfillmentEvent };
        let order = self.known_order(|it| !undecided_refunds(it, all).is_empty()).ok_or(prerequisite)?;
        let known = self.prefer(undecided_refunds(&order, all).into_iter(), |_| true);
        Ok((order.order, known.unwrap_or_else(|| Owed::Refund(self.label("r", 3)))))
    }

    pub fn release_refund(&mut self) -> Drawn {
        let (order, refund) = self.undecided_refund()?;
        Ok(Action::ReleaseRefund { order, refund, amount: self.maybe(2, Self::amount) }.into())
    }

    pub fn dismiss_refund(&mut self) -> Drawn {
        let (order, refund) = self.undecided_refund()?;
        Ok(Action::DismissRefund { order, refund }.into())
    }
}
