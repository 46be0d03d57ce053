//! Edits an order: substitutes, adds or removes open units in one step, with an optional refund.

use crate::commands::holds::allowance::Excess;
use crate::commands::prelude::*;
use crate::commands::refunds::records::{NewRefund, unused_refund_id};
use crate::commands::refunds::sharing::share_amount;
use crate::{Edit, EditId, EditRequest, WEIGHED};

pub struct EditOrder<'a> {
    pub order: OrderId,
    pub request: &'a EditRequest,
    pub terms: Terms<'a>,
    pub conditions: Conditions,
    pub sent_hash: SentHash,
}

impl<'a> Handler<'a> for EditOrder<'a> {
    fn properties(&self) -> Properties<'a> {
        // Pickers substitute goods, but only those who sell may give money back.
        let has_no_refund = self.request.refund.is_none();
        Properties {
            other_role: has_no_refund.then_some(Role::Stock),
            effect: Effect::Grows,
            idempotent: true,
            allows_floor_role: has_no_refund,
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { is_recorded: true, ..scale.replacing(scale.lines.stores) }
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.progress().edits.iter().any(|known| known.id == self.request.id)
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        state.retry_of_part(cx.order(self.order)?, OrderPart::Edit(self.request.id.clone()), self)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { request, ref terms, conditions, .. } = *self;
        let ix = cx.order(self.order)?;
        let by = cx.by.with_note(&request.reason, None);
        let order = state.orders.get(ix);
        let old_hold = state.hold_of(ix);
        let content = state.content(self);
        state.check_lines_changeable(ix, conditions, order.progress().edited_lines())?;
        state.check_edit_is_current(ix, conditions)?;
        // Plan the refund first, because it may be refused.
        let shares = match request.refund.filter(|amount| amount.minor_units() > 0) {
            Some(amount) if state.rules().payment_accounts => share_amount(order, amount, None)?,
            Some(amount) => state.plan_edit_refund_before_accounts(ix, amount)?,
            None => Vec::new(),
        };
        let refund = (!shares.is_empty()).then(|| unused_refund_id(order, content));
        let before = state.open_rows(ix);
        // Choose the stores for the new lines and reserve them. `swap_hold` is the last step that can refuse.
        let launches = state.plan_launches(
            step,
            (Some(old_hold), None),
            (&[], &request.lines),
            terms,
            Excess::Refuse,
        )?;
        let bound = state.source(terms, &request.lines, Some(old_hold), false)?;
        state.swap_hold(step, by, ix, (request.hold, &content), &bound, terms)?;
        state.update_launch_allowance(state.hold_of(ix), launches);
        state.end_rerouting_unless_covering(ix, &request.lines);
        state.record_kits(ix, request.lines.iter().map(|line| (&line.item, line.qty.get())));
        state.record_edit(step, by, ix, (request.id.clone(), content), &before, refund.clone());
        if let Some(id) = refund {
            state.record_refunds(step, by, ix, NewRefund { id, content, lines: Vec::new(), shares });
        }
        state.update_picks(step, by, ix, &[]);
        Ok(Success::applied(ix))
    }
}

impl Content for EditOrder<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, _: LineOrder) -> u64 {
        let EditRequest { id, lines, refund, .. } = self.request;
        self.terms.mix(content_hash(&(self.order, id, LineOrder::Sorted.of(lines), refund)))
    }
}

impl Inventory {
    /// Requires a version condition on an edit that may be stale. An edit restates all open units, so a stale one would bring back units
    /// that have since been cancelled or handed over. A condition on the hold id only detects another edit.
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

    /// Returns the open quantity of order `ix` on each row.
    pub(crate) fn open_rows(&self, ix: OrderSlot) -> BTreeMap<RowSlot, u64> {
        self.holds.get(self.hold_of(ix)).reserved_lines().collect()
    }

    /// Records an edit as the difference between the order's open units `before` and its current ones, and emits `Edited`.
    pub(crate) fn record_edit(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        (id, content): (EditId, u64),
        before: &BTreeMap<RowSlot, u64>,
        refund: Option<RefundId>,
    ) {
        let after = self.open_rows(ix);
        let part = OrderPart::Edit(id.clone());
        let added = self.excess_over(&after, before);
        let removed = self.excess_over(before, &after);
        if self.rules().edits_explained && by.reason.is_some_and(|reason| reason.as_str() == WEIGHED) {
            // The edit states what goods sold by weight really weigh, so remember the new quantity of each changed line.
            let changed = after.iter().filter(|(row, qty)| before.get(row).is_some_and(|old| old != *qty));
            let weights = changed.filter_map(|(&row, &qty)| Some((id.clone(), self.line_on(row, qty)?)));
            let weights = Vec::from_iter(weights);
            self.change_order_tags(ix, |tags| tags.rare.weights.extend(weights));
        }
        let edit = Edit { id, added, removed, refund, seq: self.clock.last_seq.next(), content };
        self.change_order(ix, |order| order.progress_mut().edits.push(edit));
        let lines = self.excess_over(&after, &BTreeMap::new());
        self.emit_part_event(step, by, ix, OrderEventKind::Edited, OrderEventDetail { part, lines }, None);
    }

    /// Returns a line for each row on which `units` exceeds `base`, with the difference as its quantity.
    fn excess_over(&self, units: &BTreeMap<RowSlot, u64>, base: &BTreeMap<RowSlot, u64>) -> Vec<Line> {
        let excess = |(&row, qty): (&RowSlot, &u64)| {
            self.line_on(row, qty.saturating_sub(*base.get(&row).unwrap_or(&0)))
        };
        units.iter().filter_map(excess).collect()
    }
}
