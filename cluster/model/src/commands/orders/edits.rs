//! Edits an order: substitutes, adds or removes open units in one step, with an optional refund.

use std::collections::BTreeMap;

use crate::commands::holds::allowance::Excess;
use crate::commands::op::requests::{Conditions, OrderEdit};
use crate::commands::refunds::records::{NewRefund, unused_refund_id};
use crate::commands::refunds::sharing::{PaymentShare, share_amount};
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::{HoldLine, OrderSlot, RowSlot};
use crate::{
    Amount, Edit, EditId, Inventory, Line, OrderEventDetail, OrderEventKind, OrderPart, RefundId, Refusal,
    WEIGHED,
};

impl Inventory {
    pub(crate) fn edit_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        edit @ OrderEdit { request, terms, .. }: &OrderEdit<'_>,
        conditions: Conditions,
    ) -> Decision {
        let (order, old) = (self.orders.get(ix), self.hold_of(ix));
        let content = self.content(edit);
        self.check_changeable(ix, conditions, order.progress().edited_lines())?;
        self.check_edit_is_current(ix, conditions)?;
        let shares = match request.refund.filter(|amount| amount.minor_units() > 0) {
            Some(amount) => self.plan_edit_refund(ix, amount)?,
            None => Vec::new(),
        };
        let refund = (!shares.is_empty()).then(|| unused_refund_id(order, content));
        let before = self.open_rows(ix);
        let launches =
            self.plan_launches(step, (Some(old), None), (&[], &request.lines), terms, Excess::Refuse)?;
        let bound = self.source(terms, &request.lines, Some(old), false)?;
        self.swap_hold(step, by, ix, (request.hold, &content), &bound, terms)?;
        self.count_units(self.hold_of(ix), launches);
        self.end_rerouting_unless_covering(ix, &request.lines);
        self.keep_kits(ix, request.lines.iter().map(|line| (&line.item, line.qty.get())));
        self.record_edit(step, by, ix, (request.id.clone(), content), &before, refund.clone());
        if let Some(id) = refund {
            self.record_refunds(step, by, ix, NewRefund { id, content, lines: Vec::new(), shares });
        }
        self.update_picks(step, by, ix, &[]);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// An edit restates all open units, so one that was prepared before those changed would bring back units that are gone. Another
    /// edit changes the order's hold, but a cancellation and a hand-over change only its version.
    fn check_edit_is_current(&self, ix: OrderSlot, conditions: Conditions) -> Result<(), Refusal> {
        let order = self.orders.get(ix);
        let has_ended_units =
            |line: HoldLine| line.released > 0 || (line.confirmed > 0 && order.awaits_fulfillment());
        let may_be_stale = self.holds.get(self.hold_of(ix)).lines.iter().any(has_ended_units)
            || (conditions.hold.is_none() && !order.progress().edits.is_empty());
        if may_be_stale && conditions.version.is_none() && self.rules().stale_requests_refused {
            return Err(Refusal::VersionConflict { current_version: order.version() });
        }
        Ok(())
    }

    fn plan_edit_refund(&self, ix: OrderSlot, amount: Amount) -> Result<Vec<PaymentShare>, Refusal> {
        if !self.rules().payment_accounts {
            return self.plan_edit_refund_before_accounts(ix, amount);
        }
        share_amount(self.orders.get(ix), amount, None)
    }

    /// By row, the open units of order `ix`.
    pub(crate) fn open_rows(&self, ix: OrderSlot) -> BTreeMap<RowSlot, u64> {
        self.holds.get(self.hold_of(ix)).reserved_lines().collect()
    }

    /// Records how the open units of order `ix` differ from those `before`.
    pub(crate) fn record_edit(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        (id, content): (EditId, u64),
        before: &BTreeMap<RowSlot, u64>,
        refund: Option<RefundId>,
    ) {
        let (after, part) = (self.open_rows(ix), OrderPart::Edit(id.clone()));
        let (added, removed) = (self.excess_over(&after, before), self.excess_over(before, &after));
        if self.rules().edits_explained && by.reason.is_some_and(|reason| reason.as_str() == WEIGHED) {
            let changed = after.iter().filter(|(row, qty)| before.get(row).is_some_and(|old| old != *qty));
            let weights = Vec::from_iter(
                changed.filter_map(|(&row, &qty)| Some((id.clone(), self.line_on(row, qty)?))),
            );
            self.change_order_tags(ix, |tags| tags.rare.weights.extend(weights));
        }
        let edit = Edit { id, added, removed, refund, seq: self.clock.last_seq.next(), content };
        self.change_order(ix, |order| order.progress_mut().edits.push(edit));
        let lines = self.excess_over(&after, &BTreeMap::new());
        self.emit_part_event(step, by, ix, OrderEventKind::Edited, OrderEventDetail { part, lines }, None);
    }

    /// The units by which each row of `units` exceeds `base`.
    fn excess_over(&self, units: &BTreeMap<RowSlot, u64>, base: &BTreeMap<RowSlot, u64>) -> Vec<Line> {
        let excess = |(&row, qty): (&RowSlot, &u64)| {
            self.line_on(row, qty.saturating_sub(*base.get(&row).unwrap_or(&0)))
        };
        units.iter().filter_map(excess).collect()
    }
}
