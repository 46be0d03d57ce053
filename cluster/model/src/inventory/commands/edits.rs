//! Edits an order: substitutes, adds or removes open units in one step, with an optional refund. Called by `order`.

use std::collections::BTreeMap;

use super::fulfillment::replay_part;
use super::lines::merge;
use super::order_lines::ReplaceRequest;
use super::refunds::{plan_refunds, unused_refund_id};
use super::reserve::hash_of;
use super::step::{Attribution, Step};
use super::success::{Decision, OutcomeRef, Success};
use crate::inventory::state::Inventory;
use crate::{
    Edit, EditRequest, Line, MAX_RECORDED_LINES, OrderEventDetail, OrderEventKind, OrderId, OrderPart,
    Refusal, SourcedLine,
};

impl Inventory {
    pub(super) fn edit_order(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: OrderId,
        request: &EditRequest,
    ) -> Decision {
        let ix = self.known_order(step, id)?;
        let (order, old, terms) = (self.orders.get(ix), self.hold_of(ix), step.terms());
        let hash = |lines: &[SourcedLine]| terms.mix(hash_of(&(id, &request.id, lines, request.refund)));
        let (content, part) = (self.content(&request.lines, hash), OrderPart::Edit(request.id.clone()));
        if let Some(known) = order.progress().edits.iter().find(|known| known.id == request.id) {
            return replay_part(ix, part, (known.content == content).then_some(known.seq));
        }
        if !order.awaits_fulfillment() {
            self.check_placed(ix)?;
        }
        self.check_conditions(step, old, None)?;
        if order.progress().edited_lines() as u64 >= MAX_RECORDED_LINES {
            return Err(Refusal::OrderHistoryFull);
        }
        let shares = match request.refund.filter(|amount| amount.minor_units() > 0) {
            Some(amount) => plan_refunds(order, Some(amount), false)?,
            None => Vec::new(),
        };
        let refund = (!shares.is_empty()).then(|| unused_refund_id(order, content));
        let before: BTreeMap<u32, u64> = self.holds.get(old).reserved_lines().collect();
        let bound = self.source(&step.options, &request.lines, Some(old), false)?;
        let replacement = ReplaceRequest { hold: request.hold, content, as_sent: content };
        self.swap_hold(step, by, ix, replacement, merge(&bound)?)?;
        self.end_rerouting_unless(ix, |rerouting| rerouting.covers(&request.lines));

        let after: BTreeMap<u32, u64> = self.holds.get(self.hold_of(ix)).reserved_lines().collect();
        let (added, removed) = (self.excess_over(&after, &before), self.excess_over(&before, &after));
        let seq = self.clock.last_seq.next();
        let edit = Edit { id: request.id.clone(), added, removed, refund: refund.clone(), seq, content };
        self.change_order(ix, |order| order.progress_mut().edits.push(edit));
        let lines = self.excess_over(&after, &BTreeMap::new());
        self.emit_part_event(step, by, ix, OrderEventKind::Edited, OrderEventDetail { part, lines }, None);
        if let Some(refund) = refund {
            self.record_refunds(step, by, ix, (refund, content), Vec::new(), shares);
        }
        self.update_picks(step, by, ix, &[]);
        Ok(Success::applied(OutcomeRef::Order(ix)))
    }

    /// The units by which each row of `units` exceeds `base`.
    fn excess_over(&self, units: &BTreeMap<u32, u64>, base: &BTreeMap<u32, u64>) -> Vec<Line> {
        let excess =
            |(&row, qty): (&u32, &u64)| self.line_on(row, qty.saturating_sub(*base.get(&row).unwrap_or(&0)));
        units.iter().filter_map(excess).collect()
    }
}
