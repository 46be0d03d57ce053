//! Decides which payments a refund draws on, so that no payment is refunded by more than its amount.
//!
//! Holdfast has no prices. A refund without an amount is therefore priced by its recipient, up to the rest of its payment, and no
//! amount can be promised from that payment until the recipient has said what it paid. A payment's *rest* is its amount less its priced
//! refunds, and its [`Account`] holds that rest.

use crate::commands::prelude::*;
use crate::tables::orders::accounts::Account;
use crate::tables::orders::held::RefundHold;
use crate::{Currency, Refund};

/// A payment, and the amount to refund from it. Without an amount, the recipient of the refund prices the lines.
pub type PaymentShare = (PaymentId, Option<Amount>);

/// The refunds for a cancellation.
pub struct RefundPlan {
    /// There is at least one.
    pub shares: Vec<PaymentShare>,
    pub extent: Extent,
}

/// How much of the order's money a cancellation gives back.
pub enum Extent {
    /// Exactly the amounts in the shares.
    Shares,
    /// The price of the lines, up to the rest of one payment. That may fall short while other payments have money.
    Lines { may_fall_short: bool },
    /// Nothing until a person has stated an amount, because the lines may cost more than any one payment brought.
    NeedsAmount { remaining: Amount },
    /// Nothing until a person has stated an amount, because the caller cannot state one.
    Held,
    /// All of it. The rests of the listed payments follow once they are known.
    Everything { rests_owed: Vec<PaymentId> },
}

/// Splits a stated refund `amount` among the order's payments, or takes it from the `only` one. The final payment is drawn on first: 25
/// from a deposit of 10 and a final payment of 20 is 20 and 5. Refuses more than their known rests cover.
pub fn share_amount(
    order: &Order,
    amount: Amount,
    only: Option<&PaymentId>,
) -> Result<Vec<PaymentShare>, Refusal> {
    let mut accounts = order.accounts();
    accounts.retain(|account| only.is_none_or(|only| only == account.payment));
    let has_currency =
        |account: &&Account<'_>| account.rest.is_none_or(|rest| rest.currency() == amount.currency());
    let Some(first) = accounts.iter().find(has_currency) else {
        let currency = accounts.iter().find_map(|account| account.rest).unwrap_or(amount).currency();
        return Err(Refusal::RefundExceedsPayment { remaining: total_in(&rests(&accounts), currency) });
    };
    // A payment of unknown amount cannot be checked. It is trusted if the caller names it, or if it is a paid order's first account.
    let is_trusted = accounts[0].rest.is_none() && (only.is_some() || order.is_paid());
    if amount.minor_units() == 0 || is_trusted {
        return Ok(vec![(first.payment.clone(), Some(amount))]);
    }
    share_out(amount, &rests(accounts.iter().filter(|account| !account.has_unpriced))).ok_or_else(|| {
        let remaining = total_in(&rests(&accounts), amount.currency());
        // If the rests would cover the amount, the obstacle is an unpriced refund on one of them.
        if amount.minor_units() <= remaining.minor_units() {
            Refusal::RefundsMixed { remaining, needs_amount: false }
        } else {
            Refusal::RefundExceedsPayment { remaining }
        }
    })
}

/// Plans the refund for a cancellation that states no amount. The order must have a refundable payment. `takes_all` means that no unit
/// stays open, and `is_unfulfilled` that none has left.
///
/// Cancelling everything refunds each payment's rest. Otherwise the refund is unpriced. `docs/reference/order-rules.md` has the cases.
pub fn share_lines(order: &Order, takes_all: bool, is_unfulfilled: bool) -> RefundPlan {
    let (empty, funded): (Vec<_>, Vec<_>) = order.accounts().into_iter().partition(Account::is_empty);
    let lines = Extent::Lines { may_fall_short: funded.len() > 1 };
    let unpriced = |account: &Account<'_>| vec![(account.payment.clone(), None)];
    // All payments are used up, so the refund is the empty rest of the first.
    let Some(first) = funded.first() else {
        return RefundPlan { shares: rests(empty.first()), extent: lines };
    };
    // If any amount is unknown, the payments cannot be compared or added up.
    let Some(rest) = first.rest.filter(|_| funded.iter().all(|account| account.rest.is_some())) else {
        return RefundPlan { shares: unpriced(first), extent: lines };
    };
    let is_shared = order.accepted().nth(1).is_some();

    // An unpriced refund draws on one payment, so choose the largest rest. Among equals, the first account wins.
    let comparable = |account: &&Account<'_>| account.rest.filter(|own| own.currency() == rest.currency());
    let largest = funded.iter().rev().max_by_key(comparable).unwrap_or(first);
    // The lines may cost more than any one payment brought, so a person must state the amount.
    if !takes_all && is_shared && !order.has_unpriced_cancellation() {
        let remaining = total_in(&rests(&funded), rest.currency());
        return RefundPlan { shares: unpriced(largest), extent: Extent::NeedsAmount { remaining } };
    }
    // The rests include the price of units that the buyer gets or that the shop keeps the money for, so only the lines are refunded.
    if !takes_all || !is_unfulfilled || keeps_money(order) {
        return RefundPlan { shares: unpriced(largest), extent: lines };
    }
    // Once a sole payment has had an unpriced refund, the next one is unpriced too, even if the earlier amount has been reported.
    let is_unpriced =
        |account: &&Account<'_>| account.has_unpriced || (!is_shared && order.has_unpriced_cancellation());
    let (later, now): (Vec<&Account<'_>>, Vec<_>) = funded.iter().partition(is_unpriced);
    RefundPlan {
        shares: if now.is_empty() { unpriced(largest) } else { rests(now) },
        extent: Extent::Everything { rests_owed: later.iter().map(|own| own.payment.clone()).collect() },
    }
}

/// Returns the refund that `owed` names, unless it stems from a cancellation of lines or from an edit. Only the first refund of a request
/// has the lines, so this checks all that share its content hash.
pub(super) fn requested_refund<'a>(order: &'a Order, owed: &Owed) -> Option<&'a Refund> {
    let Owed::Refund(id) = owed else { return None };
    order.refund(id).filter(|known| {
        order.refunds().iter().all(|other| other.content != known.content || other.lines.is_empty())
            && order.progress().edits.iter().all(|edit| edit.content != known.content)
    })
}

/// Whether the order is cancelled or expired, keeps no money, and has refunds that cover all of payment `id`.
pub fn is_given_back(order: &Order, id: &PaymentId) -> bool {
    order.is_cancelled_or_expired()
        && order.refundable().any(|payment| payment.id == *id && order.account(payment).is_empty())
        && !keeps_money(order)
}

/// Whether the shop keeps the price of some cancelled units, because their refund was waived, dismissed or stated as 0. The rests of the
/// payments then include that price, so they must not be refunded in full.
pub(super) fn keeps_money(order: &Order) -> bool {
    let (progress, rare) = (order.progress(), &order.tagged.rare);
    let refunds = || order.refunds().iter().filter(|refund| !progress.charged_back.contains(&refund.payment));
    let is_free = |refund: &Refund| {
        refund.amount.is_some_and(|amount| amount.minor_units() == 0) && !rare.settled.contains(&refund.id)
    };
    let is_for_units =
        |owed: &Owed| order.is_cancelled_or_expired() || requested_refund(order, owed).is_none();
    let is_waived = progress.cancellations.iter().any(|known| known.was_paid);
    let is_dismissed =
        || rare.holds.iter().any(|(owed, hold)| *hold == RefundHold::Dismissed && is_for_units(owed));
    // A refund of 0 counts only if all refunds are 0, or if the order also has an unpriced cancellation.
    let is_zero = || refunds().any(is_free) && (refunds().all(is_free) || order.has_unpriced_cancellation());
    is_waived || is_dismissed() || is_zero()
}

/// Whether an amount is unknown or above 0.
pub fn may_be_nonzero(amount: Option<Amount>) -> bool {
    amount.is_none_or(|amount| amount.minor_units() > 0)
}

/// Whether `amount` is more than `cap`, or in another currency. If either is unknown, it is not.
pub fn exceeds(amount: Option<Amount>, cap: Option<Amount>) -> bool {
    amount.zip(cap).is_some_and(|(amount, cap)| amount.currency() != cap.currency() || amount > cap)
}

fn rests<'a>(accounts: impl IntoIterator<Item = &'a Account<'a>>) -> Vec<PaymentShare> {
    accounts.into_iter().map(|account| (account.payment.clone(), account.rest)).collect()
}

/// Takes `amount` from the `rests` of the payments in turn, or returns `None` if those in its currency do not cover it.
pub fn share_out(amount: Amount, rests: &[PaymentShare]) -> Option<Vec<PaymentShare>> {
    let (mut missing, mut shares) = (amount.minor_units(), Vec::new());
    for (payment, rest) in rests {
        let covered = rest.filter(|rest| rest.currency() == amount.currency()).map_or(0, Amount::minor_units);
        let units = covered.min(missing);
        if units > 0 {
            missing -= units;
            shares.push((payment.clone(), Amount::new(units, amount.currency()).ok()));
        }
    }
    debug_assert!(
        missing > 0 || total_in(&shares, amount.currency()) == amount,
        "the shares of a refund add up to it"
    );
    (missing == 0).then_some(shares)
}

/// Sums the known amounts in `currency`, capped at [`MAX_TOTAL`].
pub fn total_in(rests: &[PaymentShare], currency: Currency) -> Amount {
    let amounts = rests.iter().filter_map(|(_, rest)| rest.filter(|rest| rest.currency() == currency));
    let total = amounts.fold(0, |sum, rest| (sum + rest.minor_units()).min(MAX_TOTAL));
    Amount::new(total, currency).expect("the total is capped")
}
