//! Reads Holdfast's views in the shop's terms.

use holdfast_model::{
    Amount, HoldCause, HoldView, ItemId, Line, OrderView, Owed, PaymentId, PaymentState, RefundCause,
    RowView, StoreId,
};

use super::names;
use crate::commands::parsed;
use crate::shop::world::Totals;
use crate::shop::world::act::{Act, Debt, OrderAct};
use crate::shop::world::books::{HeldRefund, ShownOrder};
use crate::shop::world::provider::DueRefund;
use crate::shop::world::units::{ITEMS, Units};

fn shelf(store: &StoreId, item: &ItemId) -> usize {
    names::shelf(store, item).expect("the shop orders from no other rows")
}

pub fn number(payment: &PaymentId) -> u64 {
    parsed(payment.as_str())
}

pub fn total(lines: &[Line]) -> u64 {
    lines.iter().map(|line| line.qty.get()).sum()
}

pub const fn totals(row: &RowView) -> Totals {
    Totals {
        sold: row.sold,
        received: row.received,
        transferred_in: row.transferred_in,
        transferred_out: row.transferred_out,
    }
}

pub fn reserved(hold: &HoldView) -> Units {
    let mut units = Units::NONE;
    for line in &hold.lines {
        units[shelf(&line.row.store, &line.row.item)] += line.reserved;
    }
    units
}

/// Whether `act` is a payment that is due for a refund because of its goods.
pub fn lacks_goods(view: &OrderView, act: &Act) -> bool {
    let Act::OnOrder(_, OrderAct::Pay(tender)) = act else { return false };
    view.detail.iter().flat_map(|detail| &detail.tagged.refund_causes).any(|(payment, cause)| {
        number(payment) == tender.payment
            && matches!(cause, RefundCause::InsufficientStock | RefundCause::SaleStopped)
    })
}

fn debt(owed: &Owed) -> Debt {
    match owed {
        Owed::Payment(payment) => Debt::Payment(number(payment)),
        Owed::Refund(refund) => Debt::Refund(refund.to_string()),
    }
}

fn is_uncaptured(view: &OrderView, payment: &PaymentId) -> bool {
    view.detail.as_ref().is_some_and(|detail| detail.tagged.uncaptured.contains(payment))
}

fn due_refund(
    view: &OrderView,
    owed: &Owed,
    payment: &PaymentId,
    amount: Option<Amount>,
    units: u64,
) -> DueRefund {
    let cap = view.detail.as_ref().and_then(|it| it.tagged.refund_caps.iter().find(|(of, _)| of == payment));
    DueRefund {
        debt: debt(owed),
        key: view.refund_key(owed).unwrap_or_else(|| match owed {
            Owed::Payment(id) => id.to_string(),
            Owed::Refund(id) => id.to_string(),
        }),
        payment: number(payment),
        amount: amount.map(Amount::minor_units),
        units,
        cap: cap.map(|(_, cap)| cap.minor_units()),
        is_void: is_uncaptured(view, payment),
    }
}

pub fn order(view: &OrderView) -> ShownOrder {
    let has_goods = view.hold.lines.iter().any(|line| line.confirmed > 0);
    let mut shown = ShownOrder {
        open: reserved(&view.hold),
        has_goods,
        version: view.version(),
        ..ShownOrder::default()
    };
    for payment in view.payments.iter().filter(|it| it.state == PaymentState::RefundDue) {
        shown.due.push(due_refund(view, &Owed::Payment(payment.id.clone()), &payment.id, payment.amount, 0));
    }
    let Some(detail) = &view.detail else { return shown };
    for refund in detail.refunds.iter().filter(|it| it.is_due() && !is_uncaptured(view, &it.payment)) {
        shown.due.push(due_refund(
            view,
            &Owed::Refund(refund.id.clone()),
            &refund.payment,
            refund.amount,
            total(&refund.lines),
        ));
    }
    for refund in detail.refunds.iter().chain(&detail.tagged.withdrawn_refunds) {
        shown.shares.push((number(&refund.payment), refund.amount.map(Amount::minor_units)));
    }
    for held in &detail.tagged.held_refunds {
        shown.held.push(HeldRefund {
            debt: debt(&held.of),
            units: total(&held.lines),
            needs_amount: held.cause == HoldCause::AmountNeeded,
        });
    }
    for waiting in &detail.backorders {
        shown.waiting[shelf(&waiting.row.store, &waiting.row.item)] =
            (waiting.qty, waiting.expected_at.map(|at| at.0));
    }
    let Some(progress) = &detail.progress else { return shown };
    for line in &progress.picks {
        shown.picked[shelf(&line.store, &line.item)] = line.qty.get();
    }
    for (store, _) in &progress.ready {
        shown.is_ready[shelf(store, &names::item(0, false)) / ITEMS] = true;
    }
    shown
}
