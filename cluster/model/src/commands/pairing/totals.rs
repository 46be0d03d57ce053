//! Stores a document's file of reports, and publishes each reporter's totals on the document. A client needs those totals to tell goods
//! that others have already reported from additional goods. [`super`] defines the terms.

use super::file::{DocumentSlot, OpenFile};
use crate::commands::prelude::*;
use crate::commands::reversals::documents::unused_id;
use crate::tables::reports::{Act, ROW_RECEIPTS};
use crate::types::stores::reporter::PackedReports;
use crate::{FulfillmentId, Reported};

impl OpenFile {
    /// By reporter and row, the totals that a new stated report would be paired with, that is, taken for the same goods.
    ///
    /// A report that is not stated has the reporter that its route implies, and its units add to those of others. A total that includes
    /// one is therefore left out. A till's sales are the exception: they always pair.
    fn pairable_totals(&self, act: Act) -> Vec<Reported> {
        let mut totals = Vec::new();
        let mut added = Units::default();
        for reporter in [Reporter::System, Reporter::Staff, Reporter::Till] {
            let is_sale = reporter == Reporter::Till && act == Act::HandOver;
            let own = self.reports_of(act).filter(|it| it.source() == reporter as usize);
            let unstated =
                set_of(own.filter(|it| !it.is_stated && !is_sale).flat_map(|it| &it.goods).map(row_of));
            for (row, total) in self.reported_by(reporter, act).iter() {
                // A till's sales pair with the sum of the other totals, so the units in `added` are already accounted for.
                let qty = if is_sale { total.saturating_sub(added.of(row)) } else { total };
                if unstated.contains(row) {
                    added.add(row, qty);
                } else if qty > 0 {
                    totals.push(Reported { row: row.clone(), reporter, qty: qty.min(MAX_TOTAL) });
                }
            }
        }
        totals
    }

    /// By row, the units that only others have reported, and with which the next report of `reporter` is paired.
    pub(super) fn reported_by_others(&self, reporter: Reporter, act: Act) -> Units {
        let mut largest = self.reported_from(ROW_RECEIPTS, act);
        let mut own = Units::default();
        for total in self.pairable_totals(act) {
            if total.reporter == reporter {
                own.add(&total.row, total.qty);
            }
            largest.add(&total.row, total.qty.saturating_sub(largest.of(&total.row)));
        }
        largest.less(&own)
    }
}

impl Inventory {
    /// Stores a file if it has changed. If only the totals of an open document have changed, an empty record announces that on the feed.
    pub(super) fn store_file(&mut self, step: &mut Step, file: &OpenFile) {
        match file.document {
            DocumentSlot::Order(ix) => {
                if let Some(packed) = self.pack_if_changed(self.orders.get(ix), &file.content) {
                    self.store_order_file(step, ix, file, packed);
                }
            }
            DocumentSlot::Transfer(ix) => {
                let packed = PackedReports::of(&file.content);
                if packed != self.transfers.get(ix).tagged.reports {
                    self.store_transfer_file(step, ix, file, packed);
                }
            }
        }
    }

    /// Stores an order's file and totals. If no order event announces the new totals, emits an empty one or just raises the version.
    fn store_order_file(&mut self, step: &mut Step, ix: OrderSlot, file: &OpenFile, packed: PackedReports) {
        let mut reported = file.pairable_totals(Act::HandOver);
        if !reported.is_empty() {
            let ordered = self.order_units(ix, |line| line.granted);
            reported.retain(|total| ordered.of(&total.row) > 0);
        }
        let order = self.orders.get(ix);
        let is_announced = reported == order.tagged.rare.reported
            || records_since(step, file)
                .any(|it| matches!(it, Record::Order(event) if event.order == order.id));
        self.change_order_tags(ix, |tags| {
            tags.reports = packed;
            if tags.rare.reported != reported {
                tags.rare.reported = reported;
            }
        });
        let order = self.orders.get(ix);
        if is_announced {
            return;
        }
        if !order.awaits_fulfillment() {
            return self.raise_version(ix);
        }
        // The empty event looks like a fulfillment if a report was added, and otherwise like a reversal.
        let incoming =
            file.incoming.and_then(|incoming| file.content.reports.iter().rfind(|it| it.id == incoming.id));
        let id = unused_id(incoming.and_then(|it| it.event.as_ref()), FulfillmentId::new, |id| {
            order.fulfillments().iter().any(|part| part.id == *id)
        });
        let (kind, by) = match incoming {
            Some(report) => (OrderEventKind::Fulfilled, report.by()),
            None => (OrderEventKind::Reversed, Attribution::default()),
        };
        let detail = OrderEventDetail { part: OrderPart::Fulfillment(id), lines: Vec::new() };
        self.emit_part_event(step, by, ix, kind, detail, None);
    }

    /// Stores a transfer's file and totals. If it is open and no movement announces the new totals, writes an empty one.
    fn store_transfer_file(
        &mut self,
        step: &mut Step,
        ix: TransferSlot,
        file: &OpenFile,
        packed: PackedReports,
    ) {
        let transfer = self.transfers.get(ix);
        let destination = self.row_key(transfer.to);
        let mut reported = file.pairable_totals(Act::Receipt);
        reported.retain(|total| total.row == destination);
        // Receipts that name the row instead of the transfer have a fourth total. Released clients know three reporters, so it shows as
        // the system's. The two pair like any totals, so the larger one stands for both.
        let qty = file.reported_from(ROW_RECEIPTS, Act::Receipt).of(&destination).min(MAX_TOTAL);
        match reported.iter_mut().find(|total| total.reporter == Reporter::System) {
            Some(total) => total.qty = total.qty.max(qty),
            None if qty > 0 => {
                reported.insert(0, Reported { row: destination, reporter: Reporter::System, qty });
            }
            None => {}
        }
        let cause = Cause::Transfer { transfer: transfer.id };
        let is_announced = reported == transfer.tagged.reported
            || records_since(step, file).filter_map(Record::movement).any(|it| it.cause == cause);
        if !is_announced && transfer.in_transit() > 0 {
            self.announce_report(step, Attribution::default(), ix);
        }
        self.change_transfer(ix, |transfer| {
            transfer.tagged.reports = packed;
            transfer.tagged.reported = reported;
        });
    }

    /// Writes a movement of zero units on a transfer, so that a report which books nothing still appears in the ledger.
    pub(super) fn announce_report(&mut self, step: &mut Step, by: Attribution<'_>, ix: TransferSlot) {
        let transfer = self.transfers.get(ix);
        self.book_transfer(step, by, transfer.id, transfer.to, MovementKind::Expected, 0);
        self.annotate_incoming(step, ix);
        let last = self.clock.last_seq;
        self.change_transfer(ix, |transfer| transfer.last_seq = last.0);
    }
}

/// The records that were written since `file` was opened, newest first.
fn records_since<'a>(step: &'a Step, file: &'a OpenFile) -> impl Iterator<Item = &'a Record> {
    step.records.iter().rev().take_while(|record| record.seq() > file.opened_at)
}
