//! The command that records the return of an order's goods. Units that another reporter has already returned are not booked again.

use super::file::DocumentSlot;
use super::shares::returns::returned_to;
use crate::commands::orders::returns::OrderReturn;
use crate::commands::prelude::*;
use crate::tables::reports::Act;

pub struct TakeBack<'a> {
    pub order: OrderId,
    pub returned: OrderReturn<'a>,
}

impl<'a> Handler<'a> for TakeBack<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: Some(&self.returned.request.lines),
            other_role: Some(Role::Stock),
            allows_floor_role: true,
            idempotent: true,
            sequel: Sequel::Reconciled,
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        let request = self.returned.request;
        visit(request.id.as_str());
        request.to.iter().map(StoreId::as_str).for_each(visit);
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        // A store takes back goods from any order, whichever store they left from.
        let request = self.returned.request;
        request.to.as_ref().map_or_else(|| check.lines(&request.lines), |to| check.store(to))
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { movements: 0, is_recorded: true, ..scale.once() }
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.returns().iter().any(|known| known.id == self.returned.request.id)
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.returned.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let Subject::Order(ix) = cx.subject else { return Ok(None) };
        state.retry_of_part(ix, OrderPart::Return(self.returned.request.id.clone()), &self.returned)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let returned @ OrderReturn { request, .. } = self.returned;
        request.to.iter().try_for_each(|to| state.check_store(to, None))?;
        let ix = cx.order(self.order)?;
        let by = cx.by.with_note(&request.reason, None);
        if !state.rules().filed_reports {
            return state.record_return(step, by, ix, returned, cx.timing);
        }
        let first = step.records.len();
        let content = state.content(&returned);
        // Units that have never left with the order are refused, even if a store has reported them.
        let has_left = state
            .parts(state.hold_of(ix), Some(&merge_lines(&request.lines)?), |line| line.confirmed)
            .is_ok()
            && !state.has_sold_units(ix);
        let (mut file, mut report) = state.begin_request(DocumentSlot::Order(ix), Act::Return, by, cx.timing);
        let arriving =
            |line: &Line| Line { store: request.to.as_ref().unwrap_or(&line.store).clone(), ..line.clone() };
        report.goods = state.current_lines(&Vec::from_iter(request.lines.iter().map(arriving)));
        report.part = Some((OrderPart::Return(request.id.clone()), content));
        report.origins.clone_from(&request.lines);
        report.is_store_assumed = request.to.is_none();
        report.block = request.block;

        let new_units = state.added_units(&mut file, &report);
        let is_paired = state.is_paired(&new_units, &report);
        let is_returnable = new_units.less(&state.by_item(&state.returnable_units(ix))).is_empty();
        if has_left && is_paired && is_returnable && state.has_room(&file, report.goods.len()) {
            // Other reports account for some of the units, so book only this report's share.
            state.check_goods(&report.goods, MovementKind::Received)?;
            if let Some(block) = request.block {
                state.check_new_hold(step, block)?;
            }
            let reports = [&file.content.reports[..], &[report.clone()]].concat();
            let arrived = returned_to(&state.tally_returns(&reports), file.content.reports.len());
            state.tally_order_request(step, ix, &mut file, report, request.to.as_ref());
            if let Some(block) = request.block {
                state.block_returned(step, by, (block, content), arrived.lines());
            }
        } else {
            // Book or refuse it as an ordinary return, with no paired units.
            state.take_back(step, by, ix, returned, (&request.lines, &[]))?;
            state.file_booked_request(step, first, &mut file, report);
            state.reconcile_if_shared(step, ix, &mut file);
        }
        Ok(Success { last: state.close_file(step, file), ..Success::applied(ix) })
    }
}
