//! Reconciles transfers and expected deliveries with their receipts. Several deliveries to a row may share a reference, such as a delivery
//! note number. A receipt that has only that reference is divided among them, and each delivery files its own part.

use super::Unbooking;
use crate::commands::booking::step::ArrivalChange;
use crate::commands::booking::units::line_of;
use crate::commands::pairing::file::{DocumentSlot, OpenFile};
use crate::commands::pairing::notices::{TalliedLine, disagreement_in};
use crate::commands::pairing::shares::receipts::{
    DeliveryLine, Vacancy, divide, paired_costs, tally_receipts,
};
use crate::commands::pairing::shares::shares_of;
use crate::commands::pairing::shares::tally::{Tallies, Tally};
use crate::commands::prelude::*;
use crate::tables::arrivals::{Paperwork, SAME_ARRIVAL_MS};
use crate::tables::reports::{Act, FiledReport};

/// After this time, a paired receipt may as well be of the next delivery with its reference.
pub(super) const NEXT_DELIVERY_MS: u64 = 36 * 60 * 60_000;

/// The deliveries to one row that share a reference, oldest first.
pub type DeliveryFiles = Vec<(TransferSlot, OpenFile)>;

/// The units that a transfer has brought or will still bring, excluding any excess over what was shipped.
pub fn expected_units(transfer: &Transfer) -> u64 {
    (transfer.in_transit() + transfer.received).saturating_sub(transfer.excess())
}

impl Inventory {
    /// The received units for which a transfer has no report.
    pub(crate) fn unfiled_receipts(&self, ix: TransferSlot, file: &OpenFile) -> u64 {
        let transfer = self.transfers.get(ix);
        transfer.received.saturating_sub(file.covered(Act::Receipt).of(&self.row_key(transfer.to)))
    }

    pub(crate) fn tally_receipts(&self, ix: TransferSlot, file: &OpenFile) -> Tallies {
        let transfer = self.transfers.get(ix);
        // A new receipt that fits the shortfall is of the lost goods. A larger one is more likely another report of those that arrived.
        let is_new =
            |it: &&FiledReport| it.shares.is_empty() && file.incoming.is_some_and(|new| new.id == it.id);
        let destination = self.row_key(transfer.to);
        let findable = self.findable_units(transfer);
        let found = file.content.reports.iter().rfind(is_new).map_or(0, |new| {
            let qty =
                new.goods.iter().find(|line| row_of(line) == destination).map_or(0, |line| line.qty.get());
            if qty <= findable || new.allows_excess { qty.min(findable) } else { 0 }
        });
        let delivery = DeliveryLine {
            destination,
            expected: expected_units(transfer) + found,
            unfiled: self.unfiled_receipts(ix, file),
            is_blocked: transfer.blocked().is_some(),
        };
        tally_receipts(&file.content.reports, &delivery)
    }

    /// Books each receipt's share on the transfer, up to its expected units unless a receipt allows an excess. Then updates its notice.
    pub(crate) fn reconcile_transfer(&mut self, step: &mut Step, ix: TransferSlot, file: &mut OpenFile) {
        self.date_after_shipment(step, ix, file);
        let tallies = self.tally_receipts(ix, file);
        let transfer = self.transfers.get(ix);
        let destination = self.row_key(transfer.to);
        let totals = tallies.get(&destination).map_or([0; 4], |tally| tally.totals);
        let with_excess = file.content.reports.iter().filter(|it| it.allows_excess && !it.goods.is_empty());
        let shipped = expected_units(transfer) + self.findable_units(transfer);
        let expected = shipped.saturating_sub(self.unfiled_receipts(ix, file));
        let mut capacity = Units::default();
        if transfer.status != TransferStatus::Cancelled {
            capacity.add(&destination, with_excess.map(|it| totals[it.source()]).fold(expected, u64::max));
        }
        let wanted = shares_of(&file.content.reports, &tallies, &mut |row, qty| capacity.take(row, qty));
        if let Some(tally) = tallies.get(&destination).filter(|_| transfer.is_delivery()) {
            self.share_costs(step, file, tally);
        }
        self.rebook_reports(step, file, Act::Receipt, wanted);
        // Pass the result on to the arrival checks. A total of exactly twice the expected units suggests a double entry.
        let transfer = self.transfers.get(ix);
        let movements = file.content.reports.iter().flat_map(|it| &it.booked).map(|it| it.seq).collect();
        let is_doubled = totals.iter().any(|&total| total > 0 && total == 2 * expected_units(transfer));
        let paperwork = if is_doubled { Paperwork::DoubledDocument } else { Paperwork::Document };
        let totals = tallies.get(&destination).map_or([0; 3], Tally::reporters_totals);
        step.arrival_changes.push((transfer.to, ArrivalChange::Tallied { movements, totals, paperwork }));
        // Reports that are far apart may be separate arrivals if this delivery, or another with its reference, is still in transit.
        let others =
            || transfer.tagged.reference.iter().flat_map(|it| self.transfers.with_reference(transfer.to, it));
        let may_be_next = tallies.values().any(|tally| tally.apart_ms > NEXT_DELIVERY_MS);
        let is_open = transfer.in_transit() > 0
            || (may_be_next && others().any(|other| self.transfers.get(other).in_transit() > 0));
        let lines = tallies.iter().map(|(row, tally)| TalliedLine { act: Act::Receipt, row, tally, is_open });
        let document = self.document_id(file.document);
        let finding = disagreement_in(document, &Vec::from_iter(lines));
        self.schedule_review(step, document, &mut file.content.disagreement, finding);
    }

    /// Moves the receipts that are dated before the shipment of transfer `ix` to its time, so that the goods are never in both stores. Their
    /// bookings are taken back, for the caller to repeat. A receipt that a count has seen before the shipment's time stays, because its
    /// goods would otherwise be added to that count.
    fn date_after_shipment(&mut self, step: &mut Step, ix: TransferSlot, file: &mut OpenFile) {
        let Transfer { to, status, .. } = *self.transfers.get(ix);
        let Some(shipped_at) = self.shipped_at(ix).filter(|_| status != TransferStatus::Cancelled) else {
            return;
        };
        let destination = self.row_key(to);
        for report in file.content.reports.iter_mut().rev() {
            let time = UtcMillis(report.occurred_at_ms);
            if time >= shipped_at
                || report.goods.iter().all(|line| row_of(line) != destination)
                || report.shares.values().any(|share| share.covered > 0)
                || (self.is_counted(to, time) && !self.is_counted(to, shipped_at))
                || self.check_can_unbook(step, report).is_err()
            {
                continue;
            }
            self.unbook_report(step, file.document, report, Unbooking::Match);
            report.occurred_at_ms = shipped_at.0;
            if let Some(incoming) = file.incoming.as_mut().filter(|it| it.id == report.id) {
                incoming.occurred_at = incoming.occurred_at.and(Some(shipped_at));
            }
        }
    }

    /// Gives each receipt its [`paired_costs`]. If that changes one, its booking is taken back, for the caller to repeat.
    fn share_costs(&mut self, step: &mut Step, file: &mut OpenFile, tally: &Tally) {
        let costs = paired_costs(tally, &|position| file.content.reports[position].cost);
        for (allotment, cost) in tally.allotments.iter().zip(costs).rev() {
            let report = &mut file.content.reports[allotment.claim.report];
            // The other components of a kit must not get this one's cost.
            if report.paired_cost != cost
                && report.goods.len() == 1
                && self.check_can_unbook(step, report).is_ok()
            {
                self.unbook_report(step, file.document, report, Unbooking::Match);
                report.paired_cost = cost;
            }
        }
    }

    /// Whether a receipt that has only a reference can belong to this transfer, which must be uncancelled and have departed by then.
    pub(crate) fn may_own_receipt(&self, ix: TransferSlot, receipt: &FiledReport) -> bool {
        let transfer = self.transfers.get(ix);
        transfer.status != TransferStatus::Cancelled
            && self.recent.departure_times().get(transfer.id) <= Some(&UtcMillis(receipt.occurred_at_ms))
    }

    /// Opens the files of the deliveries to `row` with `reference`. `opened` is one of them that the caller has already.
    pub(crate) fn open_deliveries(
        &mut self,
        step: &mut Step,
        (row, reference): (RowSlot, &Reference),
        mut opened: (TransferSlot, OpenFile),
    ) -> DeliveryFiles {
        self.finish_adoption(step, &mut opened.1);
        let mut files = vec![opened];
        for ix in Vec::from_iter(self.transfers.with_reference(row, reference)) {
            if files.iter().all(|(known, _)| *known != ix) {
                let mut file = self.open_file(DocumentSlot::Transfer(ix));
                self.finish_adoption(step, &mut file);
                files.push((ix, file));
            }
        }
        files.sort_by_key(|(ix, _)| self.transfers.get(*ix).made_seq);
        files
    }

    /// Reconciles a transfer that changed at `at_ms`, and those with the same reference, because receipts may move between them.
    pub(crate) fn reconcile_delivery(
        &mut self,
        step: &mut Step,
        (ix, file): (TransferSlot, OpenFile),
        at_ms: i64,
    ) -> DeliveryFiles {
        let transfer = self.transfers.get(ix);
        let mut files = match transfer.tagged.reference.clone() {
            Some(reference) => self.open_deliveries(step, (transfer.to, &reference), (ix, file)),
            None => vec![(ix, file)],
        };
        self.reconcile_deliveries(step, &mut files, at_ms);
        files
    }

    /// Reconciles a delivery that has just been announced or changed, because its goods may have been reported already.
    pub(crate) fn review_deliveries(&mut self, step: &mut Step, ix: TransferSlot) {
        self.review_deliveries_at(step, ix, self.clock.utc().0.0);
    }

    pub(crate) fn review_deliveries_at(&mut self, step: &mut Step, ix: TransferSlot, at_ms: i64) {
        let file = self.open_file(DocumentSlot::Transfer(ix));
        let files = self.reconcile_delivery(step, (ix, file), at_ms);
        self.close_deliveries(step, files);
    }

    /// Redistributes the receipts near `at_ms` among deliveries that share a reference, and then books each delivery's reports.
    pub(crate) fn reconcile_deliveries(&mut self, step: &mut Step, files: &mut DeliveryFiles, at_ms: i64) {
        if files.len() > 1 {
            self.divide_receipts(step, files, at_ms);
        }
        for (_, file) in files.iter_mut().filter(|(_, file)| file.content.if_any().is_some()) {
            self.reconcile(step, file);
        }
    }

    pub(crate) fn close_deliveries(&mut self, step: &mut Step, files: DeliveryFiles) -> Option<Seq> {
        files.into_iter().filter_map(|(_, file)| self.close_file(step, file)).max()
    }

    /// Takes the goods of the reference-only receipts near `at_ms` out of `files`. Returns, in order of occurrence, each receipt with its
    /// total units and its *home*: the position of the last delivery that had a part of it. An irreversible part stays where it is.
    fn collect_receipts(
        &self,
        step: &Step,
        files: &mut DeliveryFiles,
        at_ms: i64,
    ) -> Vec<(FiledReport, u64, usize)> {
        let mut receipts = BTreeMap::new();
        for (position, (_, file)) in files.iter_mut().enumerate() {
            for part in &mut file.content.reports {
                let is_near = part.occurred_at_ms.abs_diff(at_ms) <= SAME_ARRIVAL_MS;
                let may_move = part.is_by_reference && is_near && !part.goods.is_empty();
                if may_move && self.check_can_unbook(step, part).is_ok() {
                    let (_, qty, home) = receipts.entry(part.id).or_insert_with(|| (part.clone(), 0, 0));
                    *qty += part.goods.drain(..).map(|line| line.qty.get()).sum::<u64>();
                    *home = position;
                }
            }
        }
        let mut receipts = Vec::from_iter(receipts.into_values());
        let first_seq = |it: &FiledReport| it.first_booked.first().map_or(u64::MAX, |(seq, _)| seq.0);
        receipts.sort_by_key(|(it, ..)| (it.occurred_at_ms, first_seq(it)));
        receipts
    }

    /// Redistributes the reference-only receipts near `at_ms` among the deliveries in `files`. The caller books the result.
    fn divide_receipts(&mut self, step: &mut Step, files: &mut DeliveryFiles, at_ms: i64) {
        let row = self.row_key(self.transfers.get(files[0].0).to);
        let receipts = self.collect_receipts(step, files, at_ms);
        let mut vacancies = Vec::from_iter(files.iter().map(|(ix, file)| self.vacancy(*ix, file, &row)));
        for (receipt, qty, home) in receipts {
            let is_eligible = |position: usize| {
                let (ix, file) = &files[position];
                position == home || (self.may_own_receipt(*ix, &receipt) && self.has_room(file, 1))
            };
            let parts = divide(&receipt, qty, home, &mut vacancies, &is_eligible);
            let is_split = receipt.is_split || parts[home] < qty;
            if receipt.event.is_some() && self.recent.events().get(receipt.id).is_none() {
                // A void finds the other deliveries through the reference in this record.
                let report = receipt.as_event(&row.store, self.document_id(files[home].1.document));
                let event = TrackedEvent { report: Some(report), ..TrackedEvent::default() };
                self.track_event(step, receipt.id, event);
            }
            // Give each delivery its part, in a new report if it had none of this receipt.
            for ((_, file), qty) in files.iter_mut().zip(parts) {
                if qty > 0 && file.report_mut(receipt.id).is_none() {
                    let unbooked = FiledReport {
                        goods: Vec::new(),
                        shares: BTreeMap::new(),
                        booked: Vec::new(),
                        ..receipt.clone()
                    };
                    file.content.reports.push(unbooked);
                }
                if let Some(part) =
                    file.report_mut(receipt.id).filter(|part| part.goods.is_empty() || qty > 0)
                {
                    let kept = part.goods.first().map_or(0, |line| line.qty.get());
                    part.goods = Vec::from_iter(line_of(&row, kept + qty));
                    part.is_split = is_split;
                }
            }
        }
    }

    /// Summarises what a delivery expects and has received, for [`divide`].
    fn vacancy(&self, ix: TransferSlot, file: &OpenFile, row: &RowKey) -> Vacancy {
        let tallies = self.tally_receipts(ix, file);
        let tally = tallies.get(row);
        Vacancy {
            expected: expected_units(self.transfers.get(ix)),
            findable: self.findable_units(self.transfers.get(ix)),
            booked: self.unfiled_receipts(ix, file).saturating_add(tally.map_or(0, Tally::units)),
            totals: tally.map_or([0; 4], |tally| tally.totals),
            latest_ms: tally.map(|tally| tally.latest_ms),
        }
    }
}
