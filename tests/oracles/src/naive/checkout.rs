//! Payments, and whether the goods that they buy are still there.

use std::collections::BTreeMap;

use holdfast_model::{
    Amount, ExpectedLine, IfShort, ItemId, OrderEventKind, OrderId, OrderStatus, Payment, PaymentId,
    PaymentOutcome, PaymentState, RefundCause, Refusal, RowKey, Seq, ShortLine, TaggedOptions,
};

use super::holds::{EndedBy, Hold};
use super::rows::signed;
use super::{Attribution, Decision, Naive, Order};

/// The fields of a `Pay` action.
pub struct PaymentReport<'a> {
    pub id: &'a PaymentId,
    pub outcome: PaymentOutcome,
    pub amount: Option<Amount>,
    pub reacquire: bool,
    pub options: &'a TaggedOptions,
}

/// Whether a payment may be for other lines than those of `hold`.
fn has_other_basket(order: &Order, hold: &Hold, expected: &[ExpectedLine]) -> bool {
    if expected.is_empty() {
        return order.has_grown;
    }
    let mut difference: BTreeMap<&ItemId, i128> = BTreeMap::new();
    for line in &hold.lines {
        *difference.entry(&line.row.item).or_default() += i128::from(line.requested);
    }
    for line in expected {
        *difference.entry(&line.item_id).or_default() -= i128::from(line.qty.get());
    }
    difference.values().any(|&units| units != 0)
}

impl Naive {
    /// Refuses the `parts` of a hold that exceed what their rows have or may backorder. This model commits and blocks no units.
    pub(super) fn check_goods_are_there(&self, parts: &[(RowKey, u64)]) -> Result<(), Refusal> {
        let short = parts.iter().filter_map(|(key, qty)| {
            let row = self.row(key)?;
            let there = (row.on_hand() + i128::from(row.policy.backorder_limit)).max(0);
            (there < i128::from(*qty)).then(|| ShortLine {
                row: key.clone(),
                requested: *qty,
                available: signed(there),
            })
        });
        let lines = Vec::from_iter(short);
        if lines.is_empty() { Ok(()) } else { Err(Refusal::InsufficientStock { lines, omitted: 0 }) }
    }

    pub(super) fn pay(
        &mut self,
        id: OrderId,
        report: &PaymentReport<'_>,
        attribution: &Attribution,
    ) -> Decision {
        let order = self.touch_order(id)?;
        let has_failed = report.outcome == PaymentOutcome::Failed;
        if let Some((payment, seq)) = order.payments.iter().find(|(payment, _)| payment.id == *report.id)
            && (has_failed || payment.state != PaymentState::Failed)
        {
            return self.report_again(id, payment, *seq, report);
        }
        let payment = |state, amount| Payment { id: report.id.clone(), state, amount };
        if has_failed {
            let limit = self.config.max_order_payments;
            if order.payments.len() as u64 >= limit {
                return if report.options.merge {
                    self.replay_order(id, Seq(0))
                } else {
                    Err(Refusal::TooManyPayments { limit })
                };
            }
            let failed = payment(PaymentState::Failed, report.amount.filter(|_| !report.options.merge));
            self.record_event(id, OrderEventKind::PaymentFailed, Some(&failed), attribution);
            self.keep_payment(id, failed);
        } else if let Err(cause) = self.sell_order(&order, report, attribution) {
            self.change_order(id, |order| order.refund_causes.push((report.id.clone(), cause)));
            let due = payment(PaymentState::RefundDue, report.amount);
            self.record_event(id, OrderEventKind::RefundDue, Some(&due), attribution);
            self.keep_payment(id, due);
        } else {
            let (accepted, paid_at) = (payment(PaymentState::Accepted, report.amount), Some(self.utc_now()));
            self.change_order(id, |order| order.paid_at = paid_at);
            self.end_with_status(id, OrderStatus::Paid, OrderEventKind::Paid, Some(&accepted), attribution);
            self.keep_payment(id, accepted);
        }
        self.order_done(id)
    }

    /// A further report of the `known` payment, other than its success after a failure.
    fn report_again(
        &mut self,
        id: OrderId,
        known: &Payment,
        seq: Seq,
        report: &PaymentReport<'_>,
    ) -> Decision {
        let (merges, has_failed) = (report.options.merge, report.outcome == PaymentOutcome::Failed);
        let is_same = has_failed == (known.state == PaymentState::Failed) && known.amount == report.amount;
        if is_same || (merges && (has_failed || report.amount.is_none())) {
            return self.replay_order(id, seq);
        }
        if !merges || known.amount.is_some() {
            return Err(Refusal::PaymentExists { payment: known.id.clone(), state: known.state });
        }
        self.change_order(id, |order| {
            for (payment, _) in order.payments.iter_mut().filter(|(payment, _)| payment.id == known.id) {
                payment.amount = report.amount;
            }
        });
        self.raise_version(id);
        self.order_done(id)
    }

    /// Confirms the order's hold for a successful payment, or says why its goods cannot be sold.
    fn sell_order(
        &mut self,
        order: &Order,
        report: &PaymentReport<'_>,
        attribution: &Attribution,
    ) -> Result<(), RefundCause> {
        let hold = self.find(order.hold).expect("an order keeps its hold").clone();
        let sold = match order.status {
            OrderStatus::Committed | OrderStatus::Paid | OrderStatus::Fulfilled => {
                return Err(RefundCause::AlreadyPaid);
            }
            OrderStatus::Cancelled => return Err(RefundCause::OrderCancelled),
            OrderStatus::Expired if !report.reacquire => return Err(RefundCause::OrderExpired),
            _ if has_other_basket(order, &hold, &report.options.expected_lines) => {
                return Err(RefundCause::LinesChanged);
            }
            OrderStatus::Expired => self.reacquire(&hold, None, attribution.clone()).is_ok(),
            OrderStatus::Placed => {
                let open = self.open_lines(hold.id);
                (report.options.if_short == Some(IfShort::Accept)
                    || self.check_goods_are_there(&open).is_ok())
                    && self
                        .unless_too_large(|naive| naive.sell(hold.id, &open, EndedBy::Confirm, attribution))
                        .is_ok()
            }
        };
        if sold { Ok(()) } else { Err(RefundCause::InsufficientStock) }
    }
}
