//! Replaces an order's lines. Before payment anything may change. Afterwards, a deferred order's open units may only change stores.

use super::basket::{NewLines, compare_totals};
use crate::commands::holds::allowance::Excess;
use crate::commands::holds::basket::Basket;
use crate::commands::prelude::*;

pub struct ReplaceOrderLines<'a> {
    pub order: OrderId,
    /// The id of the new hold.
    pub hold: HoldId,
    pub basket: Basket<'a>,
    pub conditions: Conditions,
}

impl<'a> Handler<'a> for ReplaceOrderLines<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: self.basket.fixed.lines,
            effect: Effect::Grows,
            idempotent: !self.hold.uuid().is_nil(),
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.replacing(scale.lines.stores)
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.replacements().iter().any(|known| known.hold == self.hold)
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(NewLines(self.order, &self.basket).hash(LineOrder::Sorted))
    }

    fn check_limits(&self, _: &Inventory, cx: &Context<'_>) -> Result<(), Refusal> {
        cx.order(self.order)?;
        self.basket.fixed.merged().map(drop)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        let is_same = |known| state.has_content(known, &NewLines(order.id, &self.basket));
        let recorded =
            order.replacements().iter().find(|known| known.hold == self.hold && is_same(known.content));
        // A hold of this order with the same id and lines also proves a retry. Without recorded replacements, so do its current lines.
        let by_lines = !state.rules().replacements_recorded && order.status == OrderStatus::Placed;
        let slots = state.holds.find(self.hold).into_iter().chain(by_lines.then(|| state.hold_of(ix)));
        let same_hold = slots
            .map(|slot| state.holds.get(slot))
            .find(|known| known.order == Some(order.id) && is_same(known.content));
        let seq = recorded.map(|known| known.seq).or(same_hold.map(|known| Seq(known.made_seq).next()));
        Ok(seq.map(|seq| Success::unchanged(ix, seq)))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { hold, ref basket, conditions, .. } = *self;
        let ix = cx.order(self.order)?;
        let order = state.orders.get(ix);
        state.check_lines_changeable(ix, conditions, order.replacements().len())?;
        let request = (hold, &NewLines(order.id, basket));
        let launches = if order.awaits_fulfillment() {
            // A committed order must keep the total of each item, so the launch limits need no check.
            let open = state.holds.get(state.hold_of(ix)).reserved_lines();
            let open = open.map(|(row, qty)| (state.row_key(row).item, u128::from(qty)));
            compare_totals(order.id, state.stocked_units(basket.items(), &[]), open)?;
            None
        } else {
            let replaced = (Some(state.hold_of(ix)), None);
            state.plan_launches(step, replaced, basket.lines(), &basket.terms, Excess::Refuse)?
        };
        let bound = state.bind(basket, Some(state.hold_of(ix)), false)?;
        let lines = bound.as_deref().or(basket.fixed.lines).unwrap_or_default();
        let success = state.replace_and_record(step, cx.by, ix, request, lines, &basket.terms)?;
        state.update_launch_allowance(state.hold_of(ix), launches);
        // Even if the units are unchanged, the request may name more of them as kits.
        if success.repeats.is_none() || state.rules().recalls_by_unit {
            state.record_kits(ix, basket.items());
        }
        let has_ended_rerouting = state.end_rerouting_unless_covering(ix, basket.sourced);
        let is_change = has_ended_rerouting && state.rules().ending_rerouting_is_change;
        if is_change && success.repeats.is_some() {
            // The lines are the same, but the order's stores must learn that they no longer move.
            state.emit_order_event(step, cx.by, ix, OrderEventKind::LinesReplaced, None);
            // A retry must name this event, so update the replacement that was just recorded.
            let seq = state.clock.last_seq;
            state.change_order(ix, |order| {
                if let Some(last) = order.extension.as_mut().and_then(|ext| ext.replacements.last_mut()) {
                    last.seq = seq;
                }
            });
        }
        Ok(if is_change { Success::applied(ix) } else { success })
    }
}
