//! Translates the acts on carts and orders into the API's request bodies, and those into commands as a node does.
//!
//! A body states what the buyer chose and what has happened. It sets no option, so these commands have the real defaults.

use holdfast_api::{
    CancelOrder, CommitOrder, ExtendOrder, HoldConfirmation, LineBody, NewChargeback, NewFulfillment,
    NewHoldLines, NewOrder, NewOrderLines, NewRefund, NewReturn, NewSourcedHold, OrderPicks, PickLine,
    RefundDismissal, RefundRelease, ReleaseHold, ReportPayment, ReportRefund, RerouteOrder, SourcedLineBody,
    time,
};
use holdfast_model::{Command, Currency, Line, PaymentId, RefundId, RowKey, UtcMillis};

use super::names::{self, numbered, quantity, row};
use crate::commands::parsed;
use crate::shop::world::ALL_STORES;
use crate::shop::world::act::{
    Cancellation, Debt, OrderAct, PaymentStatus, Purchase, PurchaseKind, RefundTerms, Supply, Tender, Wanted,
};
use crate::shop::world::units::Units;

/// The command that creates cart or order `id`, with the ids that a leader would generate.
pub fn place(id: u64, purchase: &Purchase) -> Command {
    let lines = sourced(&purchase.lines);
    let accept_until = purchase.accept_until_ms.map(timestamp);
    let mut ids = vec![names::hold(id).uuid()];
    let converted = if purchase.kind == PurchaseKind::Cart {
        let mut cart = NewSourcedHold::new(lines);
        cart.accept_until = accept_until;
        cart.into_command()
    } else {
        let mut order = NewOrder::of_lines(lines);
        order.accept_until = accept_until;
        order.reference = Some(names::reference(id));
        order.reroute_group_id = purchase.may_reroute.then(|| names::group(ALL_STORES));
        ids.push(names::order(id).uuid());
        if purchase.kind == PurchaseKind::Immediate {
            order = order.immediate();
        }
        order.into_command()
    };
    let mut command = converted.expect("the body is valid");
    command.assign_ids(|| ids.pop().expect("there is an order and a hold"));
    command
}

/// The command for act `id` on cart or order `number`. With `occurred_at`, it reports the act.
pub fn on_order(id: u64, number: u64, act: &OrderAct, occurred_at: Option<UtcMillis>) -> Command {
    let mut command = convert(id, number, act, occurred_at).expect("the body is valid");
    command.assign_ids(|| names::hold(id).uuid());
    command
}

fn convert(id: u64, number: u64, act: &OrderAct, occurred_at: Option<UtcMillis>) -> Result<Command, String> {
    let order = names::order(number);
    let cart = names::hold(number);
    let occurred_at = occurred_at.map(time::Timestamp::from);
    match *act {
        OrderAct::EditCart(ref lines) => NewHoldLines::new(sourced(lines)).into_command(cart),
        OrderAct::DropCart => Ok(ReleaseHold::new().into_command(cart)),
        OrderAct::Pickup(_) => {
            let mut body = HoldConfirmation::new();
            body.occurred_at = occurred_at;
            Ok(body.into_command(cart))
        }
        OrderAct::CheckOut => NewOrder::of_cart(cart).into_command(),
        OrderAct::Extend { ttl_ms } => Ok(ExtendOrder::new(ttl_ms / 1000).into_command(order)),
        OrderAct::ReplaceLines(ref lines) => NewOrderLines::new(sourced(lines)).into_command(order),
        OrderAct::Reroute => Ok(RerouteOrder::new().into_command(order)),
        OrderAct::Commit => Ok(CommitOrder::new().into_command(order)),
        OrderAct::Pay(tender) => payment(tender).into_command(order),
        OrderAct::Cancel(cancellation) => cancel(cancellation).into_command(order),
        OrderAct::Edit { open, forced, accept_until_ms, refund, version, .. } => {
            let lines = open.lines().into_iter().map(|(shelf, qty)| {
                let mut line = SourcedLineBody::from(line(shelf, qty));
                line.force = forced == Some(shelf);
                line
            });
            let mut body = NewOrderLines::new(lines.collect());
            body.edit_id = Some(numbered(id));
            body.accept_until = accept_until_ms.map(timestamp);
            body.if_version = version;
            (body.amount_minor, body.currency) = euros(refund);
            body.into_command(order)
        }
        OrderAct::Pick(part) => {
            let mut body = OrderPicks::new();
            body.lines = part.map(|(shelf, qty)| {
                let RowKey { store, item } = row(shelf);
                vec![PickLine::new(store, item, qty)]
            });
            body.into_command(order)
        }
        OrderAct::HandOver { units, .. } => {
            let mut body = NewFulfillment::new(numbered(id));
            body.lines = units.map(fixed);
            body.occurred_at = occurred_at;
            Ok(body.into_command(order))
        }
        OrderAct::Return { origin, to, qty, is_damaged } => {
            let mut body = NewReturn::new(numbered(id), vec![line(origin, qty)]);
            body.to_store_id = (to != origin || occurred_at.is_some()).then(|| row(to).store);
            body.blocked = is_damaged;
            body.occurred_at = occurred_at;
            Ok(body.into_command(order))
        }
        OrderAct::Refund { refund, amount, payment, is_paid } => {
            let mut body = NewRefund::new(refund_id(refund), amount, parsed("EUR"));
            body.payment_id = payment.map(names::payment);
            body.paid = is_paid;
            body.into_command(order)
        }
        OrderAct::Chargeback { payment } => {
            Ok(NewChargeback::new(names::payment(payment)).into_command(order))
        }
        OrderAct::RecordRefund { ref debt, ref key, amount } => {
            let mut body = refund_report(debt, key.as_deref());
            (body.amount_minor, body.currency) = euros(amount);
            body.into_command(order)
        }
        OrderAct::FailRefund { ref debt, ref key } => {
            let mut body = refund_report(debt, key.as_deref());
            body.failed = true;
            body.into_command(order)
        }
        OrderAct::ReleaseRefund { ref debt, amount } => {
            let mut body = RefundRelease::new();
            (body.payment_id, body.refund_id) = ids_of(debt);
            (body.amount_minor, body.currency) = euros(amount);
            body.into_command(order)
        }
        OrderAct::DismissRefund(ref debt) => {
            let mut body = RefundDismissal::new();
            (body.payment_id, body.refund_id) = ids_of(debt);
            body.into_command(order)
        }
        OrderAct::Substitute { .. } => unreachable!("a substitution is an event"),
    }
}

fn payment(tender: Tender) -> ReportPayment {
    let outcome = match tender.status {
        PaymentStatus::Pending => "PENDING",
        PaymentStatus::Declined => "FAILED",
        PaymentStatus::Authorized => "AUTHORIZED",
        PaymentStatus::Captured => "SUCCEEDED",
        PaymentStatus::Revoked => "REVOKED",
    };
    let mut body = ReportPayment::new(names::payment(tender.payment), outcome.to_owned());
    (body.amount_minor, body.currency) = euros((!tender.hides_amount).then_some(tender.amount));
    body.partial = tender.is_deposit;
    body
}

fn cancel(Cancellation { units, refund, terms }: Cancellation) -> CancelOrder {
    let mut body = CancelOrder::new();
    body.lines = units.map(fixed);
    body.refund_id = refund.map(refund_id);
    match terms {
        RefundTerms::Priced(price) => (body.amount_minor, body.currency) = euros(Some(price)),
        RefundTerms::Unpriced => {}
        RefundTerms::Waived => body.refund = Some(false),
        RefundTerms::ChargedBack { payment } => body.charged_back = Some(vec![names::payment(payment)]),
    }
    body
}

fn refund_report(debt: &Debt, key: Option<&str>) -> ReportRefund {
    let mut body = ReportRefund::new();
    (body.payment_id, body.refund_id) = ids_of(debt);
    body.refund_key = key.map(parsed);
    body
}

fn ids_of(debt: &Debt) -> (Option<PaymentId>, Option<RefundId>) {
    match debt {
        Debt::Payment(payment) => (Some(names::payment(*payment)), None),
        Debt::Refund(refund) => (None, Some(parsed(refund))),
    }
}

fn refund_id(refund: u64) -> RefundId {
    parsed(&Debt::refund_id(refund))
}

fn euros(minor_units: Option<u64>) -> (Option<u64>, Option<Currency>) {
    (minor_units, minor_units.map(|_| parsed("EUR")))
}

fn timestamp(at_ms: i64) -> String {
    time::rfc3339(UtcMillis(at_ms))
}

fn line(shelf: usize, qty: u64) -> LineBody {
    let Line { store, item, qty } = names::line(shelf, qty);
    LineBody::new(store, item, qty)
}

fn fixed(units: Units) -> Vec<LineBody> {
    units.lines().into_iter().map(|(shelf, qty)| line(shelf, qty)).collect()
}

fn sourced(lines: &[Wanted]) -> Vec<SourcedLineBody> {
    let body = |wanted: &Wanted| {
        let mut line = SourcedLineBody::new(names::product(wanted.product), quantity(wanted.qty));
        match wanted.from {
            Supply::Store(store) => line.store_id = Some(names::store(store)),
            Supply::Group { group, may_split } => {
                line.group_id = Some(names::group(group));
                line.allow_split = may_split.then_some(true);
            }
        }
        line
    };
    lines.iter().map(body).collect()
}
