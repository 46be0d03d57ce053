//! Audits orders (invariant 6): an order, its hold and the ledger must agree. Also checks the integrity of subscriptions and
//! dead letters. Called by [`Frozen::audit`] and [`Frozen::audit_from`].

use std::collections::{BTreeMap, BTreeSet};

use super::open_work::OpenWork;
use crate::tables::recent::keys::DerivedId;
use crate::tables::registry::{LIVE_SECRETS, Subscription, have_valid_numbers};
use crate::tables::{Hold, Order};
use crate::{
    Audit, Frozen, HoldId, HoldStatus, ItemId, Line, OrderStatus, Owed, PaymentId, PaymentState, Seq, StoreId,
};

impl Frozen {
    /// Checks each order against its hold and its payments, and that no hold belongs to a missing order.
    pub(super) fn audit_orders(&self, audit: &mut Audit) {
        let mut kept: BTreeMap<HoldId, &Hold> =
            self.holds().filter(|hold| hold.is_retained_by_order()).map(|hold| (hold.id, hold)).collect();
        for order in self.orders() {
            audit.orders += 1;
            let id = order.id;
            match kept.remove(&order.hold).filter(|hold| hold.order == Some(id)) {
                Some(hold) if hold.status() == status_of_hold(order) => self.audit_parts(audit, order, hold),
                Some(hold) => audit.fault(6, || {
                    format!("order {id} is {:?}, its hold is {:?}", order.status, hold.status())
                }),
                None => audit.fault(6, || format!("order {id} has no hold that belongs to it")),
            }
            if !is_consistent(order) {
                audit.fault(6, || format!("order {id}: {:?} does not match its payments", order.status));
            }
        }
        if let Some(hold) = kept.keys().next() {
            audit.fault(6, || format!("hold {hold} belongs to an order that does not exist"));
        }
    }

    /// Checks the counters for launch limits: each basket must have its hold's owner, and count no more units than the hold has.
    pub(super) fn audit_launches(&self, audit: &mut Audit) {
        let records = self.recent.iter().flatten();
        let baskets =
            BTreeMap::from_iter(records.filter_map(|record| Some((record.id, record.launch_basket()?))));
        if baskets.is_empty() {
            return;
        }
        let orders = BTreeMap::from_iter(self.orders().map(|order| (order.hold, order.made_seq)));
        for hold in self.holds() {
            let id = DerivedId::LaunchBasket(orders.get(&hold.id).copied().unwrap_or(hold.made_seq)).get();
            let Some(basket) = baskets.get(&id) else { continue };
            let held: u128 = hold.lines.iter().map(|line| u128::from(line.reserved + line.confirmed)).sum();
            if (basket.hold, &basket.owner) != (Some(hold.id), &hold.owner)
                || basket.units.iter().any(|it| it.counted > 0 && u128::from(it.counted + it.exempt) > held)
            {
                audit.fault(3, || format!("hold {} does not match what it counts against launches", hold.id));
            }
        }
    }

    /// Checks an order's fulfillments, refunds and returns against its hold: what left is recorded, and no more came back.
    fn audit_parts(&self, audit: &mut Audit, order: &Order, hold: &Hold) {
        let Some(detail) = &order.detail else { return };
        let fulfilled = totals(detail.fulfillments.iter().flat_map(|part| &part.lines));
        let unrefunded = order.progress().cancellations.iter().flat_map(|part| &part.lines);
        let cancelled = totals(detail.refunds.iter().flat_map(|part| &part.lines).chain(unrefunded));
        let returned = totals(detail.returns.iter().flat_map(|part| &part.lines));
        // For each of the three lists, the number of its rows that no line of the hold has matched yet.
        let mut unmatched = [&fulfilled, &cancelled, &returned].map(BTreeMap::len);
        for line in hold.lines.iter() {
            let row = self.rows.get(line.row);
            let key = (self.stores.text(row.store), self.items.text(row.item));
            let found = [&fulfilled, &cancelled, &returned]
                .map(|totals| totals.get(&key).copied().unwrap_or_default());
            (0..found.len()).for_each(|list| unmatched[list] -= usize::from(found[list] > 0));
            let (left, released) = (u128::from(line.confirmed), u128::from(line.released));
            // An unpaid order with uncovered goods has confirmed units, but no fulfillment for them.
            let is_uncovered = order.status == OrderStatus::Placed && !order.tagged.rare.uncovered.is_empty();
            let left = if is_uncovered { 0 } else { left };
            let [fulfilled_units, cancelled_units, returned_units] = found;
            let is_over_returned = returned_units > left && !order.tagged.has_early_returns;
            if (order.is_deferred() && fulfilled_units != left)
                || cancelled_units > released
                || is_over_returned
            {
                audit.fault(6, || format!("order {}: {}/{} has {left} sold and {released} released, but {found:?} fulfilled, cancelled and returned", order.id, key.0, key.1));
            }
        }
        if unmatched[..2] != [0; 2] || (unmatched[2] > 0 && !order.tagged.has_early_returns) {
            audit.fault(6, || {
                format!(
                    "order {}: a fulfillment, refund or return names a row that the order does not have",
                    order.id
                )
            });
        }
    }

    /// Checks that subscriptions and dead letters have valid creation numbers, and that each subscription has a valid number of
    /// secrets.
    pub(super) fn audit_registry(&self, audit: &mut Audit) {
        let last = self.clock.last_number;
        if !have_valid_numbers(self.subscriptions(), last) || !have_valid_numbers(self.letters(), last) {
            audit
                .fault(0, || "a subscription or dead letter has a duplicate or unassigned number".to_owned());
        }
        let has_secrets = |known: &Subscription| (1..=LIVE_SECRETS).contains(&known.secrets.len());
        if let Some(known) = self.subscriptions().find(|known| !has_secrets(known)) {
            audit.fault(0, || format!("subscription {} has {} secrets", known.id, known.secrets.len()));
        }
    }

    /// Compares the orders that await payment, and the refunds that are due, with the replayed ledger.
    pub(super) fn audit_replayed_orders(&self, audit: &mut Audit, work: &OpenWork) {
        let first = work.first;
        let is_older = |seq: u64| Seq(seq) < first;
        // What the state has must be in the ledger, unless it is older. The matches are counted, to find what only the ledger has.
        let (mut placed, mut due) = (0, 0);
        for order in self.orders() {
            let is_in_ledger = work.placed.contains(&order.id);
            placed += usize::from(is_in_ledger && order.status == OrderStatus::Placed);
            if order.status == OrderStatus::Placed && !is_in_ledger && !is_older(order.made_seq) {
                audit.fault(4, || format!("order {} awaits payment, but the ledger disagrees", order.id));
            }
            for refund in order.refunds().iter().filter(|refund| refund.refunded_seq != Some(refund.seq)) {
                if work.never_due.contains(&(order.id, refund.id.clone())) {
                    audit.fault(4, || {
                        format!("order {}: the ledger never shows refund {} as due", order.id, refund.id)
                    });
                }
            }
            for known in order.payments.iter().filter(|known| known.payment.state == PaymentState::RefundDue)
            {
                let owed = Owed::Payment(known.payment.id.clone());
                if order.tagged.withdrawn.contains(&owed) || order.is_suspended(&owed) {
                    continue;
                }
                let is_in_ledger = work.due.contains(&(order.id, known.payment.id.clone()));
                due += usize::from(is_in_ledger);
                if !is_in_ledger && !is_older(known.seq) {
                    let (id, payment) = (order.id, &known.payment.id);
                    audit.fault(4, || {
                        format!("order {id}: a refund of {payment} is due, but the ledger disagrees")
                    });
                }
            }
        }
        // The refunds with ids of their own that are due must be the same on both sides.
        let stored = self.orders().flat_map(|order| {
            let refunds = order.refunds().iter().filter(|refund| {
                !order.is_withdrawn(refund)
                    && !order.is_suspended(&Owed::Refund(refund.id.clone()))
                    && !order.is_uncaptured(&refund.payment)
            });
            refunds.map(|refund| (order.id, refund))
        });
        let stored = stored.filter(|(order, refund)| {
            // An older refund may have been released since.
            refund.is_due()
                && (refund.seq >= first || work.due_for_lines.contains(&(*order, refund.id.clone())))
        });
        if stored.map(|(order, refund)| (order, refund.id.clone())).collect::<BTreeSet<_>>()
            != work.due_for_lines
        {
            audit.fault(4, || {
                "the refunds that are due for cancelled units differ from the ledger".to_owned()
            });
        }
        let more = work.placed.len() - placed;
        if more > 0 {
            audit.fault(4, || format!("{more} orders await payment in the ledger but not in the state"));
        }
        let more = work.due.len() - due;
        if more > 0 {
            audit.fault(4, || format!("{more} refunds are due in the ledger but not in the state"));
        }
    }
}

fn totals<'a>(lines: impl Iterator<Item = &'a Line>) -> BTreeMap<(&'a StoreId, &'a ItemId), u128> {
    let mut totals = BTreeMap::new();
    for line in lines {
        *totals.entry((&line.store, &line.item)).or_default() += u128::from(line.qty.get());
    }
    totals
}

/// The status that the order's hold must have.
fn status_of_hold(order: &Order) -> HoldStatus {
    match order.status {
        OrderStatus::Placed | OrderStatus::Committed => HoldStatus::Held,
        OrderStatus::Paid if order.is_deferred() => HoldStatus::Held,
        OrderStatus::Paid | OrderStatus::Fulfilled => HoldStatus::Confirmed,
        OrderStatus::Cancelled => HoldStatus::Released,
        OrderStatus::Expired => HoldStatus::Expired,
    }
}

/// Whether an order's status fits its payments: it has one final payment if it was paid and none otherwise, with exceptions for revoked
/// payments and for orders committed before payment. It must also have an end time exactly if it is not open.
fn is_consistent(order: &Order) -> bool {
    let (progress, paid) = (order.progress(), order.final_payments().count());
    // An order can give back a part of its deposits before it is paid.
    let is_of_deposit = |payment| progress.deposits.contains(payment);
    // Its refunds may also all come from deposits after that, if the final payment was 0 or has been charged back.
    let was_paid = order.extension.as_ref().is_some_and(|known| known.paid_at.is_some())
        || (progress.committed_at.is_some() && paid == 1);
    #[cfg(feature = "planted-bugs")]
    let was_paid = was_paid && !crate::planted::is(crate::planted::Bug::AuditExpectsFinalRefund);
    // A payment that was due as a whole has refunds of its own once it is split.
    let is_split = |payment: &PaymentId| order.is_superseded(&Owed::Payment(payment.clone()));
    let must_be_paid = (was_paid && !order.refunds().is_empty())
        || order.status == OrderStatus::Paid
        || order.refunds().iter().any(|refund| !is_of_deposit(&refund.payment) && !is_split(&refund.payment))
        || progress.cancellations.iter().any(|known| known.was_paid);
    let rare = &order.tagged.rare;
    let fits_status = match order.status {
        OrderStatus::Placed | OrderStatus::Expired if !rare.revoked.is_empty() => paid == 0,
        OrderStatus::Committed if !rare.revoked.is_empty() || paid > 0 => paid <= 1 && !order.is_captured(),
        OrderStatus::Paid if order.is_deferred() => paid == 1 && order.is_captured(),
        // Its history shows that it was paid, but that payment may be the one that was revoked.
        _ if !rare.revoked.is_empty() => paid <= 1,
        OrderStatus::Fulfilled if !must_be_paid => {
            paid == 1 || (paid == 0 && progress.committed_at.is_some())
        }
        _ => paid == usize::from(must_be_paid),
    };
    fits_status
        && order.ended_at.is_none() == (order.status == OrderStatus::Placed || order.awaits_fulfillment())
}
