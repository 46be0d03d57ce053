//! Fulfillments, returns and receipts that arrive as requests on their document. Unlike a store's event, such a request can be
//! refused. One that says neither who reports nor when asks for a decision, and must fit the open units.

use super::booking::deliveries::expected_units;
use super::file::{DocumentSlot, IncomingReport, OpenFile};
use super::shares::returns::returned_to;
use super::shares::tally::tallied_units;
use crate::commands::booking::lines::merge_lines;
use crate::commands::booking::units::{Units, line_of, row_of};
use crate::commands::op::Timing;
use crate::commands::op::requests::{Conditions, FulfilRequest, OrderReturn};
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::recent::keys::DerivedId;
use crate::tables::reports::{Act, FiledReport, Share};
use crate::tables::{OrderSlot, TransferSlot, signed};
use crate::{
    Fulfillment, Inventory, ItemId, Line, MovementKind, OrderEventDetail, OrderEventKind, OrderPart,
    Quantity, Refusal, Reporter, Return, StoreId, TransferStatus,
};

/// A receipt on a transfer. Without `qty`, it is for all that is in transit.
#[derive(Clone, Copy)]
pub struct ReceiptRequest {
    pub qty: Option<Quantity>,
    pub allow_excess: bool,
    pub timing: Timing,
}

impl Inventory {
    pub(crate) fn report_fulfillment(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        request: FulfilRequest<'_>,
        mut conditions: Conditions,
    ) -> Decision {
        if !self.rules().filed_reports {
            return self.fulfil(step, by, ix, request, conditions);
        }
        let order = self.orders.get(ix);
        if order.awaits_fulfillment() && !order.is_cleared_to_leave() && !request.taking.timing.is_fact() {
            return Err(order.conflict());
        }
        let first = step.records.len();
        let (mut file, mut report) =
            self.begin_request(DocumentSlot::Order(ix), Act::HandOver, by, request.taking.timing);
        report.part = Some((OrderPart::Fulfillment(request.id.clone()), self.content(&request)));
        report.is_whole = request.lines.is_none();
        if report.is_stated
            && conditions.open_qty.is_some()
            && conditions.open_qty == Some(self.untold_on_rows(ix, &file, &report, request.lines))
        {
            conditions.open_qty = None;
        }
        let scope = by.is_scoped.then(|| step.scope_of(by.actor));
        let needs_tally = self.plan_fulfillment(ix, &mut file, &mut report, request.lines, scope)?
            && self.check_conditions(conditions, self.hold_of(ix), request.lines).is_ok();
        if needs_tally {
            self.check_goods(&report.goods, MovementKind::Sold)?;
            self.tally_order_request(step, ix, &mut file, report, None);
        } else {
            self.fulfil(step, by, ix, request, conditions)?;
            self.file_booked_request(step, first, &mut file, report);
            self.reconcile_if_shared(step, &mut file);
        }
        Ok(Success { last: self.close_file(step, file), ..Success::applied(OutcomeRef::Order(ix)) })
    }

    /// The units on the rows of `lines`, or on all rows, that the report's sender has not told of.
    fn untold_on_rows(
        &self,
        ix: OrderSlot,
        file: &OpenFile,
        report: &FiledReport,
        lines: Option<&[Line]>,
    ) -> u64 {
        let open = self.order_units(ix, |line| line.reserved);
        let named = lines.map(|lines| self.units_in(lines));
        let others = file.reported_by_others(report.reporter, Act::HandOver);
        let on_rows = open
            .iter()
            .chain(others.iter())
            .filter(|(row, _)| named.as_ref().is_none_or(|named| named.of(row) > 0));
        on_rows.fold(0, |sum, (_, qty)| sum.saturating_add(qty))
    }

    /// Sets the goods of a fulfillment. Returns false if they are simply open units, or if the order must refuse them.
    fn plan_fulfillment(
        &self,
        ix: OrderSlot,
        file: &mut OpenFile,
        report: &mut FiledReport,
        lines: Option<&[Line]>,
        scope: Option<&[StoreId]>,
    ) -> Result<bool, Refusal> {
        let order = self.orders.get(ix);
        let is_report = report.is_stated || report.is_dated;
        if !is_report || !self.is_committed(ix) {
            self.check_awaits_fulfillment(ix)?;
        }
        lines.map(merge_lines).transpose()?;
        let open = self.order_units(ix, |line| line.reserved);
        report.goods = lines.map_or_else(|| open.lines(), |lines| self.current_lines(lines));
        let is_open =
            order.awaits_fulfillment() && report.goods.iter().all(|it| it.qty.get() <= open.of(&row_of(it)));
        let is_first = file.content.reports.is_empty() && report.reporter != Reporter::Till;
        if (is_open && is_first) || !(is_open || is_report) || !self.has_room(file, report.goods.len()) {
            return Ok(false);
        }
        // The scope check covers only open units.
        let is_in_scope = |store: &StoreId| scope.is_none_or(|stores| stores.contains(store));
        let mut ordered = self.order_units(ix, |line| line.reserved + line.confirmed);
        // Goods that left before a cancellation are gone all the same.
        if report.is_dated && (lines.is_some() || !ordered.iter().any(|(row, _)| is_in_scope(&row.store))) {
            ordered = self.order_units(ix, |line| line.granted);
        }
        if lines.is_some() && (report.is_dated || order.awaits_fulfillment()) {
            for (row, qty) in self.units_in(&order.tagged.rare.moved_out).iter() {
                ordered.add(row, qty);
            }
        }
        let mut untold = ordered.less(&file.reported_by(report.reporter, Act::HandOver));
        if !report.is_stated {
            untold = untold.less(&self.unfiled_hand_overs(ix, file));
        }
        if is_open && self.added_units(file, report) == self.by_item(&self.units_in(&report.goods)) {
            return Ok(false);
        }
        let limit_of = |line: &Line| untold.of(&row_of(line)).max(open.of(&row_of(line)));
        if lines.is_none() {
            let mut rows = if is_open { open.lines() } else { untold.lines() };
            rows.retain(|line| is_in_scope(&line.store));
            report.goods = rows.iter().filter_map(|line| line_of(&row_of(line), limit_of(line))).collect();
        }
        Ok(!report.goods.is_empty() && report.goods.iter().all(|line| line.qty.get() <= limit_of(line)))
    }

    pub(crate) fn report_return(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: OrderSlot,
        returned: OrderReturn<'_>,
        timing: Timing,
    ) -> Decision {
        if !self.rules().filed_reports {
            return self.record_return(step, by, ix, returned, timing);
        }
        let first = step.records.len();
        let request = returned.request;
        let content = self.content(&returned);
        // Units that have never left with the order are refused, even if a store has reported them.
        let has_left =
            self.parts(self.hold_of(ix), Some(&merge_lines(&request.lines)?), |line| line.confirmed).is_ok()
                && !self.has_sold_units(ix);
        let (mut file, mut report) = self.begin_request(DocumentSlot::Order(ix), Act::Return, by, timing);
        let arriving =
            |line: &Line| Line { store: request.to.as_ref().unwrap_or(&line.store).clone(), ..line.clone() };
        report.goods = self.current_lines(&Vec::from_iter(request.lines.iter().map(arriving)));
        report.part = Some((OrderPart::Return(request.id.clone()), content));
        report.origins.clone_from(&request.lines);
        report.is_store_assumed = request.to.is_none();
        report.block = request.block;

        let added = self.added_units(&mut file, &report);
        let is_paired = added != self.by_item(&self.units_in(&report.goods));
        let fits = added.less(&self.by_item(&self.returnable_units(ix))).is_empty();
        if has_left && is_paired && fits && self.has_room(&file, report.goods.len()) {
            self.check_goods(&report.goods, MovementKind::Received)?;
            if let Some(block) = request.block {
                self.check_new_hold(step, block)?;
            }
            let position = file.content.reports.len();
            let located = returned_to(
                &self.tally_returns(&[&file.content.reports[..], &[report.clone()]].concat()),
                position,
            );
            self.tally_order_request(step, ix, &mut file, report, request.to.as_ref());
            if let Some(block) = request.block {
                self.block_returned(step, by, (block, content), located.lines());
            }
        } else {
            self.take_back(step, by, ix, returned, (&request.lines, &[]))?;
            self.file_booked_request(step, first, &mut file, report);
            self.reconcile_if_shared(step, &mut file);
        }
        Ok(Success { last: self.close_file(step, file), ..Success::applied(OutcomeRef::Order(ix)) })
    }

    pub(crate) fn report_receipt(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: TransferSlot,
        request: ReceiptRequest,
        mut conditions: Conditions,
    ) -> Decision {
        let ReceiptRequest { qty, allow_excess, timing } = request;
        if !self.rules().filed_reports {
            return self.receive_transfer(step, by, ix, qty, allow_excess, conditions);
        }
        let first = step.records.len();
        let (mut file, mut report) = self.begin_request(DocumentSlot::Transfer(ix), Act::Receipt, by, timing);
        let at_ms = report.occurred_at_ms;
        let open = self.transfers.get(ix).in_transit();
        let row = self.row_key(self.transfers.get(ix).to);
        let untold = open + file.reported_by_others(report.reporter, Act::Receipt).of(&row);
        if report.is_stated && conditions.open_qty == Some(untold) {
            conditions.open_qty = None;
        }
        if self.plan_receipt(ix, &mut file, &mut report, request) && conditions.check_open_qty(open).is_ok() {
            self.check_goods(&report.goods, MovementKind::Received)?;
            file.content.reports.push(report);
        } else {
            self.receive_transfer(step, by, ix, qty, allow_excess, conditions)?;
            self.file_booked_request(step, first, &mut file, report);
        }
        let mut files = self.reconcile_delivery(step, (ix, file), at_ms);
        if let Some(incoming) = files.iter_mut().find_map(|(_, file)| file.incoming.as_mut())
            && incoming.last.is_none()
        {
            // The sender needs a record that it can reverse.
            self.announce_report(step, by, ix);
            incoming.last = Some(self.clock.last_seq);
        }
        Ok(Success { last: self.close_deliveries(step, files), ..Success::applied(OutcomeRef::Transfer(ix)) })
    }

    /// Like [`Self::plan_fulfillment`].
    fn plan_receipt(
        &self,
        ix: TransferSlot,
        file: &mut OpenFile,
        report: &mut FiledReport,
        request: ReceiptRequest,
    ) -> bool {
        let transfer = self.transfers.get(ix);
        let row = self.row_key(transfer.to);
        let open = transfer.in_transit();
        let all = if open == 0 && transfer.shortfall == 0 { transfer.received } else { open };
        let qty = request.qty.map_or(all, Quantity::get);
        report.goods = Vec::from_iter(line_of(&row, qty));
        report.allows_excess = request.allow_excess;
        let is_paired = self.added_units(file, report).of(self.final_id(&row.item)) < qty;
        if !is_paired || transfer.status == TransferStatus::Cancelled || !self.has_room(file, 1) {
            return false;
        }
        let unfiled = if report.is_stated { 0 } else { self.unfiled_receipts(ix, file) };
        let told = file.reported_by(report.reporter, Act::Receipt).of(&row).saturating_add(unfiled);
        let untold = expected_units(transfer).max(transfer.received).saturating_sub(told);
        if request.qty.is_none() {
            report.goods = Vec::from_iter(line_of(&row, untold.max(open)));
        }
        qty <= open || request.allow_excess || ((report.is_stated || report.is_dated) && qty <= untold)
    }

    fn begin_request(
        &self,
        document: DocumentSlot,
        act: Act,
        by: Attribution<'_>,
        timing: Timing,
    ) -> (OpenFile, FiledReport) {
        let (now, _) = self.clock.utc();
        let occurred_at = match timing {
            Timing::Fact { occurred_at } if occurred_at <= now => Some(occurred_at),
            Timing::Fact { .. } | Timing::Decision => None,
        };
        let id = DerivedId::Request(self.clock.last_seq).get();
        let report = FiledReport {
            id,
            act,
            reporter: by.reporter.unwrap_or_default(),
            is_stated: by.reporter.is_some(),
            occurred_at_ms: occurred_at.unwrap_or(now).0,
            is_dated: timing.is_fact(),
            actor: by.actor.cloned(),
            reason: by.reason.cloned(),
            reference: by.reference.cloned(),
            ..FiledReport::default()
        };
        (
            OpenFile {
                incoming: Some(IncomingReport { id, occurred_at, last: None }),
                ..self.open_file(document)
            },
            report,
        )
    }

    /// By item, how many more units the file stands for with `report`. The file stays as it is.
    fn added_units(&self, file: &mut OpenFile, report: &FiledReport) -> Units<ItemId> {
        let units = |file: &OpenFile| {
            let returns = self.tally_returns(&file.content.reports);
            self.by_item(&tallied_units(&match file.document {
                DocumentSlot::Order(_) if report.act == Act::Return => returns,
                DocumentSlot::Order(ix) => self.tally_hand_overs(ix, file, &returns),
                DocumentSlot::Transfer(ix) => self.tally_receipts(ix, file),
            }))
        };
        file.content.reports.push(report.clone());
        let with_report = units(file);
        file.content.reports.pop();
        with_report.less(&units(file))
    }

    fn check_goods(&self, goods: &[Line], kind: MovementKind) -> Result<(), Refusal> {
        goods.iter().try_for_each(|line| {
            let row = self.find_row(&line.store, &line.item);
            row.map_or(Ok(()), |row| self.check_bookable(row, kind, signed(line.qty.get())))
        })
    }

    /// Files a request whose document has booked all of its goods from position `first` on.
    fn file_booked_request(
        &mut self,
        step: &mut Step,
        first: usize,
        file: &mut OpenFile,
        mut report: FiledReport,
    ) {
        let Some(incoming) = &mut file.incoming else {
            debug_assert!(false, "a request's file has its incoming report");
            return;
        };
        self.date_report(step, first, &mut report, incoming.occurred_at);
        incoming.last = Some(self.clock.last_seq);
        for line in &report.goods {
            report.shares.insert(row_of(line), Share { units: line.qty.get(), covered: line.qty.get() });
        }
        if self.has_room(file, report.goods.len()) {
            file.content.reports.push(report);
        } else if file.content.reports.iter().any(|other| other.source() != report.source()) {
            self.notify_of_full_file(step, file.document, &report);
        }
    }

    /// Most orders have a single report, which leaves nothing to decide.
    fn reconcile_if_shared(&mut self, step: &mut Step, file: &mut OpenFile) {
        let needs_review = match file.document {
            DocumentSlot::Order(ix) => {
                self.orders.get(ix).tagged.has_early_returns || self.may_owe_deposit(ix)
            }
            DocumentSlot::Transfer(_) => false,
        };
        if file.content.reports.len() > 1 || !file.adopted.is_empty() || needs_review {
            self.reconcile(step, file);
        }
    }

    /// Books a request's share. The order lists the request even if it takes no unit of it, so that its retry is recognised.
    fn tally_order_request(
        &mut self,
        step: &mut Step,
        ix: OrderSlot,
        file: &mut OpenFile,
        report: FiledReport,
        to: Option<&StoreId>,
    ) {
        file.content.reports.push(report.clone());
        self.reconcile(step, file);
        let Some((part, content)) =
            report.part.clone().filter(|(part, _)| self.orders.get(ix).part(part).is_none())
        else {
            return;
        };
        let now = self.clock.now;
        let seq = self.clock.last_seq.next();
        self.change_order(ix, |order| {
            order.ended_at = order.ended_at.map(|_| now);
            let detail = order.detail.get_or_insert_default();
            match part.clone() {
                OrderPart::Fulfillment(id) => {
                    detail.fulfillments.push(Fulfillment { id, lines: Vec::new(), seq, content });
                }
                OrderPart::Return(id) => {
                    detail.returns.push(Return {
                        id,
                        lines: Vec::new(),
                        to: to.cloned(),
                        block: report.block,
                        seq,
                        content,
                    });
                }
                OrderPart::Refund(_) | OrderPart::Edit(_) | OrderPart::Picks => {}
            }
        });
        let kind =
            if report.act == Act::Return { OrderEventKind::Returned } else { OrderEventKind::Fulfilled };
        self.emit_part_event(step, report.by(), ix, kind, OrderEventDetail { part, lines: Vec::new() }, None);
        if let Some(incoming) = &mut file.incoming {
            incoming.last = Some(seq);
        }
    }
}
