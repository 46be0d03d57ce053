//! Moves an order's unpicked units from oversold rows to other stores of its group. If none can move, it changes nothing.

use crate::admission::work::PAIR;
use crate::commands::prelude::*;

pub struct Reroute<'a> {
    pub order: OrderId,
    /// The id of the new hold.
    pub hold: HoldId,
    pub terms: Terms<'a>,
}

impl<'a> Handler<'a> for Reroute<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            effect: Effect::Grows,
            idempotent: !self.hold.uuid().is_nil(),
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        let progress = check.find_order(self.order).and_then(|order| order.detail?.progress);
        check.rerouting(progress.as_ref().and_then(|progress| progress.rerouting.as_ref()))?;
        check.whole_order(self.order)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        let (admission, lines) = (scale.admission, scale.size.lines);
        // Each line that may be short is compared with each store of the group and each line of the order.
        let pairs = admission.read_record(ArchiveId::Order(self.order), |hold, order| {
            let Some(rerouting) = order.and_then(|order| order.progress().rerouting.as_ref()) else {
                return 0;
            };
            let short = hold.reserved_lines().filter(|&(row, _)| admission.may_be_short(row)).count();
            short as u64 * (admission.group_stores(&rerouting.group) + lines)
        });
        // An order that is still in flight may have any group.
        let pairs = pairs.unwrap_or(lines * scale.state().caps().group_stores as u64);
        scale.replacing(scale.size.stores).plus(2 * pairs * PAIR)
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.replacements().iter().any(|known| known.hold == self.hold)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let earlier = state.orders.get(ix).replacements().iter().find(|known| known.hold == self.hold);
        Ok(earlier.map(|known| Success::unchanged(ix, known.seq)))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let Some(lines) = state.rerouted_lines(order, state.holds.get(state.hold_of(ix))) else {
            // Nothing can move. Refuse if units are left in a closed store, because a success would say that the order needs no move.
            state.check_rows_available(state.hold_of(ix), |row| {
                state.state_of_row(row) == crate::TradingState::Closed
            })?;
            return Ok(Success::unchanged(ix, Seq(0)));
        };
        state.move_lines(step, cx.by, ix, self.hold, lines, &self.terms)
    }
}
