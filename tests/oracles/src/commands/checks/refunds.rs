//! Checks that a payment provider could pay every refund that an order shows as due.

use std::collections::BTreeSet;

use holdfast_model::{
    Amount, Applied, Inventory, OrderEventKind, OrderId, OrderView, Outcome, Owed, PaymentState, Record,
    VERSION_10,
};

use super::{Failure, ensure};

/// Adyen's limit on an idempotency key.
const MAX_KEY_CHARS: usize = 64;

/// Knows which orders were placed under model version 11. Older ones keep their wrong results.
#[derive(Default)]
pub(super) struct RefundCheck {
    version_before: u32,
    orders: BTreeSet<OrderId>,
}

impl RefundCheck {
    pub(super) fn check(&mut self, state: &Inventory, applied: &Applied) -> Result<(), Failure> {
        if std::mem::replace(&mut self.version_before, state.model_version()) > VERSION_10 {
            self.orders.extend(applied.records.iter().filter_map(|record| match record {
                Record::Order(event) if event.kind == OrderEventKind::Placed => Some(event.order),
                _ => None,
            }));
        }
        applied.replies.iter().try_for_each(|reply| match &reply.result {
            Ok(Outcome::Order(order)) if self.orders.contains(&order.order) => check_order(order),
            _ => Ok(()),
        })
    }
}

fn check_order(order: &OrderView) -> Result<(), Failure> {
    let Some(detail) = &order.detail else { return Ok(()) };
    let mut keys = Vec::new();
    for payment in &order.payments {
        let key = |owed, id: &str| order.refund_key(&owed).unwrap_or_else(|| id.to_owned());
        let refunds = detail.refunds.iter().filter(|it| it.payment == payment.id);
        let (due, paid): (Vec<_>, Vec<_>) = refunds.partition(|it| it.is_due());
        let is_due_whole = payment.state == PaymentState::RefundDue;
        keys.extend(due.iter().map(|it| key(Owed::Refund(it.id.clone()), it.id.as_str())));
        keys.extend(is_due_whole.then(|| key(Owed::Payment(payment.id.clone()), payment.id.as_str())));

        let is_revoked = detail.tagged.revoked.contains(&payment.id);
        ensure(
            !is_revoked || (due.is_empty() && !is_due_whole),
            "refunds: a revoked payment has one due",
            order,
        )?;
        let Some(brought) = payment.amount.map(units) else { continue };
        let [due, paid] =
            [due, paid].map(|refunds| refunds.iter().filter_map(|it| it.amount).map(units).sum::<u128>());
        let due = due + if is_due_whole { brought } else { 0 };
        ensure(
            due <= brought.saturating_sub(paid),
            "refunds: more is due than the rest of a payment",
            order,
        )?;
    }
    ensure(keys.iter().all(|key| key.len() <= MAX_KEY_CHARS), "refunds: a key is too long", &(&keys, order))?;
    ensure(BTreeSet::from_iter(&keys).len() == keys.len(), "refunds: two have the same key", order)
}

fn units(amount: Amount) -> u128 {
    amount.minor_units().into()
}
