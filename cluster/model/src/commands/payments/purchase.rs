//! Takes the goods of an order for its final payment, or commits them without one.

use super::pay::Pay;
use crate::RefundCause;
use crate::commands::prelude::*;
use crate::commands::refunds::whole_payments::{may_reacquire, unpayable_cause};

impl Inventory {
    /// Sells or commits an order's goods for its final payment. On failure, returns the cause for refunding that payment.
    pub(super) fn buy_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &Pay<'_>,
    ) -> Result<(), RefundCause> {
        let order = self.orders.get(ix);
        unpayable_cause(order).map_or(Ok(()), Err)?;
        let taken = match order.status {
            OrderStatus::Expired if !paying.reacquire || !may_reacquire(order) => {
                return Err(RefundCause::OrderExpired);
            }
            OrderStatus::Placed | OrderStatus::Expired if self.may_be_for_other_lines(ix, paying) => {
                return Err(RefundCause::LinesChanged);
            }
            OrderStatus::Placed => self.take_reserved_goods(step, by, ix, paying),
            OrderStatus::Expired => {
                self.take_expired_goods(step, by, ix, paying.taking.timing, paying.checks.refuses_short)
            }
            // The buyer gets committed goods whatever happens to this payment, even if they have been moved since.
            _ => Ok(()),
        };
        taken.map_err(|refusal| match refusal.launch() {
            Some(launch) => RefundCause::Launch(launch.cause),
            None if self.stopped_items_of(Target::Order(self.orders.get(ix).id)).is_empty() => {
                RefundCause::InsufficientStock
            }
            None => RefundCause::SaleStopped,
        })
    }

    /// Whether the payment may be for other lines than the order has: the report's hold or expected lines differ, or it names neither and
    /// the order has grown. Holdfast has no prices, so it cannot tell from the amount.
    fn may_be_for_other_lines(&self, ix: OrderSlot, paying: &Pay<'_>) -> bool {
        let order = self.orders.get(ix);
        let names_no_lines = paying.hold.is_none() && paying.checks.expected.is_empty();
        (order.tagged.rare.has_grown && names_no_lines)
            || paying.hold.is_some_and(|seen| seen != order.hold)
            || self.check_expected_hold(order.id, paying.checks.expected, self.hold_of(ix)).is_err()
    }

    /// Commits (deferred) or sells (immediate) a placed order's units. With `refuses_short`, first reroutes or refuses short lines.
    fn take_reserved_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        paying: &Pay<'_>,
    ) -> Result<(), Refusal> {
        let refuses_short = paying.checks.refuses_short;
        #[cfg(feature = "planted-bugs")]
        let refuses_short = refuses_short
            && !(paying.outcome == crate::PaymentOutcome::Authorized
                && crate::planted::is(crate::planted::Bug::AuthorizedForGoodsThatAreGone));
        if refuses_short {
            self.supply_short_lines(step, by, ix)?;
        }
        self.reserve_sold_units(step, ix)?;
        if self.commits_at_payment(ix) {
            self.commit(step, by, self.hold_of(ix));
        } else {
            self.sell_parts(step, by, self.hold_of(ix), None, paying.taking)?;
        }
        Ok(())
    }

    /// Reserves an expired order's goods again, and sells or commits them. With `may_move`, a deferred order may take missing goods from
    /// its rerouting group. The order goes to the back of every row's queue.
    pub(super) fn take_expired_goods(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        timing: Timing,
        may_move: bool,
    ) -> Result<(), Refusal> {
        let hold = self.hold_of(ix);
        // Goods that have already left count towards a launch's limits, but those limits cannot refuse them.
        let have_left = timing.is_fact() && !self.orders.get(ix).is_deferred() && !by.within_launches;
        let launches = self.plan_reacquisition(step, hold, None, have_left)?;
        if self.commits_at_payment(ix) {
            if let Err(refusal) = self.reopen(step, by, hold, timing)
                && !(may_move && self.reacquire_from_group(step, by, ix))
            {
                return Err(refusal);
            }
            self.commit(step, by, self.hold_of(ix));
        } else {
            self.reacquire(step, by, hold, None, timing)?;
        }
        self.update_launch_allowance(self.hold_of(ix), launches);
        self.queue_order(ix, |_| true);
        Ok(())
    }

    /// Whether a payment commits the order's units instead of selling them. Tests plant a bug here.
    pub(super) fn commits_at_payment(&self, ix: OrderSlot) -> bool {
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::DeferredSoldAtPayment) {
            return false;
        }
        self.orders.get(ix).is_deferred()
    }

    /// Sets the order's status to `Committed` and emits that event, with the `authorization` if one has caused the commit.
    pub(super) fn mark_committed(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        authorization: Option<&Payment>,
    ) {
        let seq = self.clock.last_seq.next();
        let (now, _) = self.clock.utc();
        self.change_order(ix, |order| {
            (order.status, order.status_seq, order.ended_at) = (OrderStatus::Committed, seq.0, None);
            order.progress_mut().committed_at = Some(now);
            order.clear_to_leave();
        });
        self.emit_order_event(step, by, ix, OrderEventKind::Committed, authorization);
    }
}
