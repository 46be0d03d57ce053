//! Translates the buyer's acts into commands, and an order's due refunds into requests to the provider.

use holdfast_model::{
    Action, Amount, Checkout, Command, CommandOptions, EditRequest, FulfillmentMode, Goods, Line,
    OrderAction, OrderView, Owed, PaymentId, PaymentOutcome, PaymentState, Request, ReturnRequest,
};

use super::buyer::{Act, Buyer, Operation, PRICE, UNITS};
use super::provider::Size;
use crate::floor::requests::{euros, hold, keyless, line, order, parsed};

/// The number of a story's only order, and its time to pay.
pub const ORDER: u64 = 1000;
pub const TTL_MS: u64 = 1000;

fn on_order(action: OrderAction) -> Command {
    Command::Order { order: order(ORDER), action }
}

pub fn opening(model_version: u32, buyer: &Buyer) -> Vec<Request> {
    let mode = if buyer.is_immediate { FulfillmentMode::Immediate } else { FulfillmentMode::Deferred };
    let mut checkout =
        Checkout::new(Goods::Lines { hold: hold(ORDER), lines: vec![line(0, UNITS).into()] }, mode);
    checkout.ttl_ms = Some(TTL_MS);
    let Line { store, item, .. } = line(0, 1);
    let create = Command::CreateSku { store, item, opening: UNITS };
    [
        Command::RaiseModelVersion { to: model_version },
        create,
        on_order(OrderAction::Checkout(Box::new(checkout))),
    ]
    .map(keyless)
    .into()
}

/// The command for act `id`, on an order with `open` units.
pub fn of(id: u64, act: Act, open: u64, hides_amount: bool) -> Command {
    let (order, amount, lines) = (order(ORDER), euros(act.amount), act.qty.map(|qty| vec![line(0, qty)]));
    let payment = || parsed(act.payment.expect("the act names a payment"));
    let mut options = CommandOptions::default();
    options.partial = act.operation == Operation::Deposit;
    options.no_refund = act.operation == Operation::CancelWaived;
    options.charged_back.extend((act.operation == Operation::CancelChargedBack).then(payment));
    let action = match act.operation {
        Operation::Deposit | Operation::Pay => {
            let amount = (!hides_amount).then_some(amount);
            OrderAction::Pay {
                payment: payment(),
                outcome: PaymentOutcome::Succeeded,
                amount,
                reacquire: false,
            }
        }
        Operation::Commit => OrderAction::Commit,
        Operation::Extend => OrderAction::Extend { ttl_ms: TTL_MS + id / 4 },
        Operation::Pick => OrderAction::Pick { lines, cleared: Vec::new() },
        Operation::HandOver => OrderAction::Fulfil { fulfillment: parsed(id), lines },
        Operation::Return => OrderAction::Return(Box::new(ReturnRequest::new(parsed(id), vec![line(0, 1)]))),
        Operation::Edit => {
            let mut request = EditRequest::new(parsed(id), hold(id), vec![line(0, open).into()]);
            request.refund = Some(amount);
            OrderAction::Edit(Box::new(request))
        }
        Operation::CancelPriced
        | Operation::CancelUnpriced
        | Operation::CancelWaived
        | Operation::CancelChargedBack => {
            let refund = (lines.is_some() || id.is_multiple_of(2)).then(|| parsed(id));
            OrderAction::CancelLines {
                refund,
                lines,
                amount: (act.amount > 0).then_some(amount),
                reason: None,
            }
        }
        Operation::Refund => {
            return Action::Refund {
                order,
                refund: parsed(id),
                amount,
                payment: act.payment.map(parsed),
                reason: None,
            }
            .into();
        }
        Operation::Chargeback => return Action::Chargeback { order, payment: payment() }.into(),
        Operation::RecordRefund => unreachable!("only the order service records refunds"),
    };
    on_order(action).with_options(options)
}

pub fn record(owed: Owed, paid: Option<u64>) -> Command {
    let action = match owed {
        Owed::Payment(payment) => OrderAction::Refund { payment },
        Owed::Refund(refund) => OrderAction::RefundLines { refund },
    };
    on_order(action).with_tagged(|options| options.refunded = paid.map(euros))
}

/// A refund as the order service sends it.
#[derive(Debug, Clone)]
pub struct DueRefund {
    pub owed: Owed,
    pub key: String,
    pub payment: usize,
    pub size: Size,
}

pub fn number(payment: &PaymentId) -> usize {
    parsed(payment)
}

pub fn due_refunds(view: &OrderView) -> Vec<DueRefund> {
    let Some(detail) = &view.detail else { return Vec::new() };
    let due = |owed: Owed, id: &str, payment: &PaymentId, amount: Option<Amount>, lines: &[Line]| {
        let cap =
            detail.tagged.refund_caps.iter().find(|(of, _)| of == payment).map(|(_, cap)| cap.minor_units());
        let open = Size::Open { price: lines.first().map(|line| line.qty.get() * PRICE), cap };
        let key = view.refund_key(&owed).unwrap_or_else(|| id.to_owned());
        DueRefund {
            owed,
            key,
            payment: number(payment),
            size: amount.map_or(open, |it| Size::Stated(it.minor_units())),
        }
    };
    let whole = view.payments.iter().filter(|it| it.state == PaymentState::RefundDue);
    let whole = whole.map(|it| due(Owed::Payment(it.id.clone()), it.id.as_str(), &it.id, it.amount, &[]));
    let parts = detail.refunds.iter().filter(|it| it.is_due());
    whole
        .chain(
            parts.map(|it| {
                due(Owed::Refund(it.id.clone()), it.id.as_str(), &it.payment, it.amount, &it.lines)
            }),
        )
        .collect()
}
