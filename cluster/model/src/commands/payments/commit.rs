//! Commits the units of a deferred order without a payment, as for cash on delivery. A later payment is accepted.

use crate::commands::prelude::*;
use crate::commands::refunds::whole_payments::may_reacquire;

pub struct Commit {
    pub order: OrderId,
    /// Whether to refuse lines whose goods are gone.
    pub refuses_short: bool,
    /// Whether an expired order reserves its stock again.
    pub reacquire: bool,
    pub conditions: Conditions,
}

impl<'a> Handler<'a> for Commit {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::new(Role::Sell, Target::Order(self.order)) }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { unrefusable: scale.supplying(ArchiveId::Order(self.order), None), ..scale.once() }
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.progress().committed_at.is_some()
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let was_committed = order.progress().committed_at.is_some() && order.status != OrderStatus::Cancelled;
        // An order whose units are withheld after a revoked payment needs a new commit, so this is no retry for it.
        let is_reached = if order.awaits_fulfillment() { order.is_cleared_to_leave() } else { was_committed };
        retry_if(is_reached, ix, order.status_seq)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { refuses_short, reacquire, conditions, .. } = *self;
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let hold = state.hold_of(ix);
        let status = order.status;
        let may_commit = match status {
            OrderStatus::Placed => true,
            OrderStatus::Expired => reacquire && may_reacquire(order),
            OrderStatus::Committed => order.tagged.rare.is_withheld,
            OrderStatus::Paid | OrderStatus::Fulfilled | OrderStatus::Cancelled => false,
        };
        if !may_commit || !order.is_deferred() {
            return Err(order.conflict());
        }
        state.check_conditions(conditions, hold, None)?;
        // A withheld order's units are committed already, so it only needs its mark cleared.
        if status == OrderStatus::Expired {
            state.take_expired_goods(step, cx.by, ix, Timing::Decision, refuses_short)?;
        } else if status == OrderStatus::Placed {
            if refuses_short {
                state.supply_short_lines(step, cx.by, ix)?;
            }
            state.reserve_sold_units(step, ix)?;
            state.commit(step, cx.by, state.hold_of(ix));
        }
        state.mark_committed(step, cx.by, ix, None);
        Ok(Success::applied(ix))
    }
}
