//! The stored form of an order's file whose only report is a fulfillment, as most are.
//!
//! Such a report lists each line four times: in its goods, its shares, its movements and the records by which its sender knows it. All
//! four follow from the fulfillment, so the file stores a copy of that instead. The order's own would not do, because reversals and
//! merges change it. The archive's compression reduces the copy to a reference.
//!
//! A file is condensed only if expanding it gives back the same report, and no rule sees the condensed form.

use std::mem::replace;

use crate::Fulfillment;
use crate::commands::booking::units::line_of;
use crate::commands::prelude::*;
use crate::tables::recent::keys::DerivedId;
use crate::tables::reports::{FiledReport, ReportFile, Share, Shares};
use crate::types::ledger::reversal::{Document, TaggedOriginal};
use crate::types::stores::reporter::PackedReports;

impl Inventory {
    /// Encodes an order's `file`. Returns `None` if the order already stores the same content, whether condensed or not.
    pub(super) fn pack_if_changed(&self, order: &Order, file: &ReportFile) -> Option<PackedReports> {
        let stored = &order.tagged.reports;
        let packed = PackedReports::of(self.condense(order.id, file).as_ref().unwrap_or(file));
        let expands_to_file = |packed: &PackedReports| {
            let mut known = packed.unpack();
            self.expand(order.id, &mut known);
            PackedReports::of(&known) == PackedReports::of(file)
        };
        debug_assert!(expands_to_file(&packed), "a stored file loses nothing: {file:?}");
        let may_differ_in_form =
            self.rules().orders_condensed && file.reports.len() == 1 && stored.bytes() > 0;
        (packed != *stored && !(may_differ_in_form && expands_to_file(stored))).then_some(packed)
    }

    /// Returns the condensed form of a file whose only report is a fulfillment, or `None` if that would lose information.
    fn condense(&self, order: OrderId, file: &ReportFile) -> Option<ReportFile> {
        let [report] = &file.reports[..] else { return None };
        if !self.rules().orders_condensed {
            return None;
        }
        let (OrderPart::Fulfillment(id), content) = report.part.clone()? else { return None };
        let (first, &(seq, _)) = (report.booked.first()?, report.first_booked.last()?);
        let lines = report.booked.iter().filter_map(|it| line_of(&it.row, it.delta.unsigned_abs())).collect();
        let fulfillment = Fulfillment { id, lines, seq, content };
        let mut condensed = ReportFile {
            next_row_number: self.rows.next_number().get(),
            delay_ms: first.committed_at.0.wrapping_sub(report.occurred_at_ms),
            has_dated_movements: first.occurred_at.is_some(),
            ..file.clone()
        };
        // No form stores the tagged fields of a movement.
        condensed.reports[0].booked.iter_mut().for_each(|it| it.tagged = TaggedOriginal::default());
        let derived = self.derive(order, &fulfillment, &condensed, report);
        let is_lossless = DerivedFields::default().swap_with(&mut condensed.reports[0]) == derived;
        is_lossless.then_some(ReportFile { sole_fulfillment: Some(fulfillment), ..condensed })
    }

    /// Restores the report of a condensed file, and leaves any other file as it is.
    pub(crate) fn expand(&self, order: OrderId, file: &mut ReportFile) {
        let (Some(fulfillment), [report]) = (file.sole_fulfillment.take(), &file.reports[..]) else { return };
        self.derive(order, &fulfillment, file, report).swap_with(&mut file.reports[0]);
        (file.next_row_number, file.delay_ms, file.has_dated_movements) = Default::default();
    }

    /// Reconstructs the fields that a condensed file leaves out, from its copy of the `fulfillment`.
    fn derive(
        &self,
        order: OrderId,
        fulfillment: &Fulfillment,
        file: &ReportFile,
        report: &FiledReport,
    ) -> DerivedFields {
        let Fulfillment { id, lines, seq, content } = fulfillment;
        // Each line has one movement, and the order's event follows them.
        let before = seq.0.saturating_sub(lines.len() as u64 + 1);
        let movement = |(line, offset): (&Line, u64)| Original {
            seq: Seq(before + offset),
            kind: MovementKind::Confirmed,
            row: row_of(line),
            delta: -signed(line.qty.get()),
            supplied: 0,
            committed_at: UtcMillis(report.occurred_at_ms.wrapping_add(file.delay_ms)),
            occurred_at: file.has_dated_movements.then_some(UtcMillis(report.occurred_at_ms)),
            document: Some(Document::Order(order)),
            // A row that has been removed and created again since has a higher number than all that existed then.
            row_number: self
                .row_slot(&line.store, &line.item)
                .map(|ix| self.rows.get(ix).number.get())
                .filter(|&number| number < file.next_row_number),
            is_reversed: false,
            withdrawal: None,
            tagged: TaggedOriginal::default(),
        };
        let booked = Vec::from_iter(lines.iter().zip(1..).map(movement));
        let known_by = booked.iter().map(|it| (it.seq, Some(it.row.item.clone())));
        let share = |line: &Line| (row_of(line), Share { units: line.qty.get(), covered: line.qty.get() });
        let shares = map_of(lines.iter().map(share));
        let sorted = || shares.iter().filter_map(|(row, share)| line_of(row, share.units)).collect();
        DerivedFields {
            id: DerivedId::Request(Seq(before)).get(),
            goods: if report.is_whole { sorted() } else { lines.clone() },
            first_booked: known_by.chain([(*seq, None)]).collect(),
            part: Some((OrderPart::Fulfillment(id.clone()), *content)),
            shares,
            booked,
        }
    }
}

/// The fields of a [`FiledReport`] that a condensed file leaves out.
#[derive(Default, PartialEq, Eq)]
struct DerivedFields {
    id: u128,
    goods: Vec<Line>,
    shares: Shares,
    booked: Vec<Original>,
    first_booked: Vec<(Seq, Option<ItemId>)>,
    part: Option<(OrderPart, u64)>,
}

impl DerivedFields {
    /// Puts these fields into `report`, and returns those that it had.
    fn swap_with(self, report: &mut FiledReport) -> Self {
        Self {
            id: replace(&mut report.id, self.id),
            goods: replace(&mut report.goods, self.goods),
            shares: replace(&mut report.shares, self.shares),
            booked: replace(&mut report.booked, self.booked),
            first_booked: replace(&mut report.first_booked, self.first_booked),
            part: replace(&mut report.part, self.part),
        }
    }
}
