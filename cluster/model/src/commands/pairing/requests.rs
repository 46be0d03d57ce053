//! The steps that the commands `Fulfil`, `TakeBack` and `ReceiveTransfer` share to add their request to a document's file of reports.
//!
//! A request whose units are all new is booked directly and then filed. One that overlaps other reports is filed first, and reconciling the
//! file books its share. [`super`] defines the terms.

use super::file::{DocumentSlot, IncomingReport, OpenFile};
use super::shares::tally::tallied_units;
use crate::commands::prelude::*;
use crate::tables::recent::keys::DerivedId;
use crate::tables::reports::{Act, FiledReport, Share};
use crate::{Fulfillment, Return};

impl Inventory {
    /// Opens the document's file and builds the request's report, still without goods. A time in the future is replaced with now.
    pub(super) fn begin_request(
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
            cost: by.cost.copied(),
            ..FiledReport::default()
        };
        let incoming = Some(IncomingReport { id, occurred_at, last: None });
        (OpenFile { incoming, ..self.open_file(document) }, report)
    }

    /// By item, how many more units would be booked if `report` were filed. Leaves the file unchanged.
    pub(super) fn added_units(&self, file: &mut OpenFile, report: &FiledReport) -> Units<ItemId> {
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

    /// Whether other reports account for some of the goods of `report`, given its [`Self::added_units`].
    pub(super) fn is_paired(&self, added: &Units<ItemId>, report: &FiledReport) -> bool {
        *added != self.by_item(&self.units_in(&report.goods))
    }

    /// Refuses goods whose booking would take a total of their row out of range.
    pub(super) fn check_goods(&self, goods: &[Line], kind: MovementKind) -> Result<(), Refusal> {
        goods.iter().try_for_each(|line| {
            let row = self.find_row(&line.store, &line.item);
            row.map_or(Ok(()), |row| self.check_bookable(row, kind, signed(line.qty.get())))
        })
    }

    /// Files a request whose goods the document has already booked in full, in `step.records[first..]`. A full file drops the report.
    pub(super) fn file_booked_request(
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

    /// Reconciles an order's file only if that can change anything. Most orders have a single report, which leaves nothing to pair.
    pub(super) fn reconcile_if_shared(&mut self, step: &mut Step, ix: OrderSlot, file: &mut OpenFile) {
        let needs_review = self.orders.get(ix).tagged.has_early_returns || self.may_owe_deposit(ix);
        if file.content.reports.len() > 1 || !file.adopted.is_empty() || needs_review {
            self.reconcile(step, file);
        }
    }

    /// Files a request and books its share. If the order covers none of it, adds an empty fulfillment or return to recognise retries.
    pub(super) fn tally_order_request(
        &mut self,
        step: &mut Step,
        ix: OrderSlot,
        file: &mut OpenFile,
        report: FiledReport,
        to: Option<&StoreId>,
    ) {
        file.content.reports.push(report.clone());
        self.reconcile(step, file);
        let Some((part, content)) = report.part.clone() else { return };
        if self.orders.get(ix).part(&part).is_some() {
            return;
        }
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
                    let to = to.cloned();
                    let block = report.block;
                    detail.returns.push(Return { id, lines: Vec::new(), to, block, seq, content });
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
