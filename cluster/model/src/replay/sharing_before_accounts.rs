//! How model versions 5 to 7 decide the amounts of refunds. Old log entries replay under these rules; `sharing` has the current ones.
//!
//! A payment's *rest* is its amount less its priced refunds. An *unpriced* refund lists lines but no amount.

use crate::commands::prelude::*;
use crate::commands::refunds::sharing::{PaymentShare, exceeds, share_out, total_in};

/// Decides the refunds for a cancellation or an edit, of which there is at least one. `ends_order` tells whether the order is left with
/// no open and no fulfilled unit. The final payment is refunded first, and then the deposits, the newest first.
///
/// Holdfast has no prices, so it cannot add a refund without an amount to one with an amount. An order has only one of the two kinds,
/// and the sum of either stays within the payments.
pub(super) fn plan_refunds(
    order: &Order,
    stated: Option<Amount>,
    ends_order: bool,
) -> Result<Vec<PaymentShare>, Refusal> {
    let deposits = order.accepted().rev().filter(|payment| order.progress().deposits.contains(&payment.id));
    let mut payments: Vec<&Payment> = order.final_payments().chain(deposits).collect();
    let (is_shared, charged_back) = (payments.len() > 1, &order.progress().charged_back);
    payments.retain(|payment| !charged_back.contains(&payment.id));
    let refunds = || order.refunds().iter().filter(|refund| !charged_back.contains(&refund.payment));
    // The deposits of an unpaid order can be refunded in part once it is committed, if their amounts are known.
    let is_refundable =
        |first: &&&Payment| order.is_paid() || (order.awaits_fulfillment() && first.amount.is_some());
    let Some(first) = payments.first().filter(is_refundable) else {
        let remaining = stated.and_then(|amount| Amount::new(0, amount.currency()).ok());
        let unpaid = order.conflict();
        return Err(remaining.map_or(unpaid, |remaining| Refusal::RefundExceedsPayment { remaining }));
    };
    // Units that were cancelled without a refund have a price too, which the rest of the payment includes.
    let keeps_money = order.progress().cancellations.iter().any(|known| known.was_paid);
    // Unless every amount is known, the recipient prices the lines, and that price includes the deposits.
    let is_total_known = payments.iter().all(|payment| payment.amount.is_some());
    let refunds_all = ends_order && !keeps_money && is_total_known;
    let only = |amount| Ok(vec![(first.id.clone(), amount)]);
    let has_unpriced = refunds().any(|refund| refund.amount.is_none());
    let has_priced = refunds().any(|refund| refund.amount.is_some_and(|amount| amount.minor_units() > 0));
    let rests = payments.iter().map(|payment| (payment.id.clone(), order.account(payment).rest));
    let rests: Vec<PaymentShare> =
        rests.filter(|(_, rest)| rest.is_none_or(|rest| rest.minor_units() > 0)).collect();
    let Some(paid) = first.amount else { return only(stated) };
    let remaining = total_in(&rests, paid.currency());
    match stated {
        Some(amount) => {
            let shares = share_out(amount, &rests).ok_or(Refusal::RefundExceedsPayment { remaining })?;
            // There are no shares only for an amount of 0.
            match shares.is_empty() {
                true if amount.currency() == paid.currency() => only(stated),
                true => Err(Refusal::RefundExceedsPayment { remaining }),
                false if has_unpriced => Err(Refusal::RefundsMixed { remaining, needs_amount: false }),
                false => Ok(shares),
            }
        }
        // Without a stated amount, a refund is 0 if nothing is left, all rests if the order ends, and otherwise unpriced.
        None if has_priced && rests.is_empty() => only(Some(remaining)),
        None if has_unpriced => only(None),
        None if refunds_all && rests.is_empty() => only(Some(remaining)),
        None if refunds_all && (has_priced || refunds().next().is_none()) => Ok(rests),
        // A refund without an amount names one payment, which may be smaller than the price of its lines.
        None if has_priced || (is_shared && is_total_known) => {
            Err(Refusal::RefundsMixed { remaining, needs_amount: true })
        }
        None => only(None),
    }
}

/// Decides the refund for a cancellation under model versions 5 and 6. Nothing can be checked unless both amounts are known.
pub(super) fn plan_single_refund(
    order: &Order,
    stated: Option<Amount>,
    takes_all: bool,
) -> Result<PaymentShare, Refusal> {
    let paid = order.accepted().next().expect("a paid order has an accepted payment");
    if let Some(remaining) = order.account(paid).rest
        && exceeds(stated, Some(remaining))
    {
        return Err(Refusal::RefundExceedsPayment { remaining });
    }
    let is_whole_order = takes_all && order.recorded_lines() == 0;
    Ok((paid.id.clone(), stated.or(paid.amount.filter(|_| is_whole_order))))
}
