//! Decides which payments a refund draws on, whether it comes from a cancellation, an edit or a request of its own. No payment gives
//! back more than it brought.
//!
//! Holdfast has no prices. A refund without an amount is therefore priced by its recipient, up to the rest of its payment, and no
//! amount can be promised from that payment until the recipient has said what it paid.

use crate::inventory::tables::accounts::Account;
use crate::inventory::tables::orders::Order;
use crate::{Amount, Currency, MAX_TOTAL, PaymentId, Refund, Refusal};

/// A payment, and the amount to refund from it. Without an amount, the recipient of the refund prices the lines.
pub type Share = (PaymentId, Option<Amount>);

/// Takes a stated amount from the order's accounts in turn, or from that of the `only` payment.
pub fn share_amount(order: &Order, amount: Amount, only: Option<&PaymentId>) -> Result<Vec<Share>, Refusal> {
    let mut accounts = order.accounts();
    accounts.retain(|it| {
        only.is_none_or(|only| only == it.payment)
            && it.rest.is_none_or(|rest| rest.currency() == amount.currency())
    });
    if let Some(first) = accounts.first().filter(|_| amount.minor_units() == 0) {
        return Ok(vec![(first.payment.clone(), Some(amount))]);
    }
    // A payment whose amount is unknown cannot be checked. That is accepted of the final payment, and of one that the caller names.
    let is_trusted = |it: &Account<'_>| only.is_some() || !order.progress().deposits.contains(it.payment);
    let rests = |with_unpriced: bool| {
        let open = accounts.iter().filter(|it| with_unpriced || !it.has_unpriced || it.rest.is_none());
        Vec::from_iter(open.map(|it| (it.payment.clone(), it.rest.or(is_trusted(it).then_some(amount)))))
    };
    share_out(amount, &rests(false)).filter(|shares| !shares.is_empty()).ok_or_else(|| {
        let all = Vec::from_iter(
            order
                .accounts()
                .iter()
                .filter(|it| only.is_none_or(|only| only == it.payment))
                .map(|it| (it.payment.clone(), it.rest)),
        );
        let currency = all
            .iter()
            .find_map(|(_, rest)| *rest)
            .filter(|_| accounts.is_empty())
            .unwrap_or(amount)
            .currency();
        let remaining = total_in(&all, currency);
        if share_out(amount, &rests(true)).is_some_and(|shares| !shares.is_empty()) {
            Refusal::RefundsMixed { remaining, needs_amount: false }
        } else {
            Refusal::RefundExceedsPayment { remaining }
        }
    })
}

/// The refunds for a cancellation that states no amount.
#[derive(Default)]
pub struct Sharing {
    pub shares: Vec<Share>,
    /// The payments whose rest goes back too, once that is known.
    pub rests_owed: Vec<PaymentId>,
    /// Whether the lines may cost more than their refund's payment has left, although other payments have money.
    pub may_fall_short: bool,
}

/// `takes_all` tells whether no unit stays open, and `is_unfulfilled` whether none has left. The order has an account.
pub fn share_lines(order: &Order, takes_all: bool, is_unfulfilled: bool) -> Result<Sharing, Refusal> {
    let accounts = order.accounts();
    let only = |account: &Account<'_>, amount| Sharing {
        shares: vec![(account.payment.clone(), amount)],
        ..Sharing::default()
    };
    let funded = Vec::from_iter(accounts.iter().filter(|account| !account.is_empty()));
    let Some(&first) = funded.first() else { return Ok(only(&accounts[0], accounts[0].rest)) };
    // Units that were cancelled for nothing have a price too, which the rest of the payments includes.
    let is_free = |refund: &Refund| refund.amount.is_some_and(|amount| amount.minor_units() == 0);
    let keeps_money = order.progress().cancellations.iter().any(|known| known.was_paid)
        || (!order.refunds().is_empty() && order.refunds().iter().all(is_free));
    let Some(rest) = first.rest.filter(|_| funded.iter().all(|account| account.rest.is_some())) else {
        return Ok(only(first, None));
    };
    if takes_all && is_unfulfilled && !keeps_money && funded.iter().any(|account| !account.has_unpriced) {
        let (unpriced, priced): (Vec<_>, Vec<_>) =
            funded.into_iter().partition(|account| account.has_unpriced);
        return Ok(Sharing {
            shares: priced.iter().map(|account| (account.payment.clone(), account.rest)).collect(),
            rests_owed: unpriced.iter().map(|account| account.payment.clone()).collect(),
            may_fall_short: false,
        });
    }
    // Freeing the last units is never refused.
    if !takes_all && order.accepted().nth(1).is_some() && funded.iter().all(|account| !account.has_unpriced) {
        let rests = Vec::from_iter(funded.iter().map(|account| (account.payment.clone(), account.rest)));
        return Err(Refusal::RefundsMixed {
            remaining: total_in(&rests, rest.currency()),
            needs_amount: true,
        });
    }
    let largest =
        funded.iter().rev().max_by_key(|account| account.rest.map(Amount::minor_units)).unwrap_or(&first);
    let rests_owed =
        funded.iter().filter(|_| takes_all && is_unfulfilled && !keeps_money && funded.len() > 1);
    let rests_owed = Vec::from_iter(rests_owed.map(|account| account.payment.clone()));
    Ok(Sharing {
        may_fall_short: funded.len() > 1 && rests_owed.is_empty(),
        rests_owed,
        ..only(largest, None)
    })
}

/// Takes `amount` from the `rests` of the payments in turn, or returns `None` if those in its currency do not cover it.
pub fn share_out(amount: Amount, rests: &[Share]) -> Option<Vec<Share>> {
    let (mut missing, mut shares) = (amount.minor_units(), Vec::new());
    for (payment, rest) in rests {
        let covered = rest.filter(|rest| rest.currency() == amount.currency()).map_or(0, Amount::minor_units);
        let units = covered.min(missing);
        if units > 0 {
            missing -= units;
            shares.push((payment.clone(), Amount::new(units, amount.currency()).ok()));
        }
    }
    (missing == 0).then_some(shares)
}

pub fn total_in(rests: &[Share], currency: Currency) -> Amount {
    let amounts = rests.iter().filter_map(|(_, rest)| rest.filter(|rest| rest.currency() == currency));
    let total = amounts.fold(0, |sum, rest| (sum + rest.minor_units()).min(MAX_TOTAL));
    Amount::new(total, currency).expect("the total is capped")
}
