//! The command that records that an order's committed units have left their stores. Units that another reporter has already handed over are
//! paired with that report, and not booked again. [`super`] defines the terms. *Open* units are reserved and not yet fulfilled.

use super::file::{DocumentSlot, OpenFile};
use super::shares::sum_by_row;
use crate::commands::booking::units::line_of;
use crate::commands::orders::fulfillment::FulfilRequest;
use crate::commands::prelude::*;
use crate::tables::reports::{Act, FiledReport};

pub struct Fulfil<'a> {
    pub order: OrderId,
    pub request: FulfilRequest<'a>,
    pub conditions: Conditions,
}

impl<'a> Handler<'a> for Fulfil<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: self.request.lines,
            other_role: Some(Role::Stock),
            allows_floor_role: true,
            idempotent: true,
            sequel: Sequel::Reconciled,
            ..Properties::new(Role::Sell, Target::Order(self.order))
        }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.request.id.as_str());
    }

    fn check_scope(&self, check: &mut ScopeCheck<'a>) -> InScope {
        check.open_units(self.order, self.request.lines)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.ending_units()
    }

    fn is_recorded_in(&self, order: &Order) -> bool {
        order.fulfillments().iter().any(|known| known.id == *self.request.id)
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.request.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        let ix = cx.order(self.order)?;
        state.retry_of_part(ix, OrderPart::Fulfillment(self.request.id.clone()), &self.request)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { request, mut conditions, .. } = *self;
        let ix = cx.order(self.order)?;
        if !state.rules().filed_reports {
            return state.fulfil(step, cx.by, ix, request, conditions);
        }
        let order = state.orders.get(ix);
        // A withheld order refuses permission to hand its goods over, but must accept the fact that they have left.
        let is_withheld = order.awaits_fulfillment() && !order.is_cleared_to_leave();
        if is_withheld && !request.taking.timing.is_fact() {
            return Err(order.conflict());
        }
        let first = step.records.len();
        let (mut file, mut report) =
            state.begin_request(DocumentSlot::Order(ix), Act::HandOver, cx.by, request.taking.timing);
        report.part = Some((OrderPart::Fulfillment(request.id.clone()), state.content(&request)));
        report.is_whole = request.lines.is_none();
        // A named reporter's `open_qty` condition also passes if it includes the units that only others have reported.
        let is_unreported = |qty| qty == state.unreported_units(ix, &file, &report, request.lines);
        if report.is_stated && conditions.open_qty.is_some_and(is_unreported) {
            conditions.open_qty = None;
        }
        let scope = cx.by.is_scoped.then(|| step.scope_of(cx.by.actor));
        let needs_pairing = state.plan_fulfillment(ix, &mut file, &mut report, request.lines, scope)?
            && state.check_conditions(conditions, state.hold_of(ix), request.lines).is_ok();
        if needs_pairing {
            state.check_goods(&report.goods, MovementKind::Sold)?;
            state.tally_order_request(step, ix, &mut file, report, None);
        } else {
            state.fulfil(step, cx.by, ix, request, conditions)?;
            state.file_booked_request(step, first, &mut file, report);
            state.reconcile_if_shared(step, ix, &mut file);
        }
        Ok(Success { last: state.close_file(step, file), ..Success::applied(ix) })
    }
}

impl Inventory {
    /// Counts the units that are open or that only other reporters have reported, on the rows of `lines` or else on all rows.
    fn unreported_units(
        &self,
        ix: OrderSlot,
        file: &OpenFile,
        report: &FiledReport,
        lines: Option<&[Line]>,
    ) -> u64 {
        let open = self.order_units(ix, |line| line.reserved);
        let named = lines.map(|lines| self.units_in(lines));
        let others = file.reported_by_others(report.reporter, Act::HandOver);
        let is_named = |row: &RowKey| named.as_ref().is_none_or(|named| named.of(row) > 0);
        let on_rows = open.iter().chain(others.iter()).filter(|(row, _)| is_named(row));
        on_rows.fold(0, |sum, (_, qty)| sum.saturating_add(qty))
    }

    /// Fills in `report.goods`, and returns whether the request must be booked through pairing. Returns false to leave it to the ordinary
    /// fulfillment: all its units are open and new, the file is full, or the request must be refused.
    fn plan_fulfillment(
        &self,
        ix: OrderSlot,
        file: &mut OpenFile,
        report: &mut FiledReport,
        lines: Option<&[Line]>,
        scope: Option<&[StoreId]>,
    ) -> Result<bool, Refusal> {
        let order = self.orders.get(ix);
        // A request that names its reporter or its time may describe units that someone else has already fulfilled.
        let may_be_duplicate = report.is_stated || report.is_dated;
        if !may_be_duplicate || !self.is_committed(ix) {
            self.check_awaits_fulfillment(ix)?;
        }
        lines.map(merge_lines).transpose()?;
        let open = self.order_units(ix, |line| line.reserved);
        report.goods = lines.map_or_else(|| open.lines(), |lines| self.current_lines(lines));
        let is_open =
            order.awaits_fulfillment() && report.goods.iter().all(|it| it.qty.get() <= open.of(&row_of(it)));
        let is_first = file.content.reports.is_empty() && report.reporter != Reporter::Till;
        let may_pair = if is_open { !is_first } else { may_be_duplicate };
        if !may_pair || !self.has_room(file, report.goods.len()) {
            return Ok(false);
        }
        // Find the units that this reporter may still report. The caller's scope was checked only for open units, so check it again.
        let is_in_scope = |store: &StoreId| scope.is_none_or(|stores| stores.contains(store));
        let mut ordered = self.order_units(ix, |line| line.reserved + line.confirmed);
        // Goods that left before a cancellation, or before the order moved them to another store, are gone all the same.
        if report.is_dated && (lines.is_some() || !ordered.iter().any(|(row, _)| is_in_scope(&row.store))) {
            ordered = self.order_units(ix, |line| line.granted);
        }
        if lines.is_some() && (report.is_dated || order.awaits_fulfillment()) {
            ordered = sum_by_row(ordered.iter().chain(self.units_in(&order.tagged.rare.moved_out).iter()));
        }
        let mut unreported = ordered.less(&file.reported_by(report.reporter, Act::HandOver));
        if !report.is_stated {
            unreported = unreported.less(&self.unfiled_hand_overs(ix, file));
        }
        if is_open && !self.is_paired(&self.added_units(file, report), report) {
            return Ok(false);
        }
        let limit_of = |line: &Line| unreported.of(&row_of(line)).max(open.of(&row_of(line)));
        // A request without lines stands for as much as it may report.
        if lines.is_none() {
            let mut rows = if is_open { open.lines() } else { unreported.lines() };
            rows.retain(|line| is_in_scope(&line.store));
            report.goods = rows.iter().filter_map(|line| line_of(&row_of(line), limit_of(line))).collect();
        }
        Ok(!report.goods.is_empty() && report.goods.iter().all(|line| line.qty.get() <= limit_of(line)))
    }
}
