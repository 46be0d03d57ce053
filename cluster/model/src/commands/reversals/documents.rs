//! Books the goods of a report that no order or transfer takes, as *plain* movements. Waste may still be written off from a block.

use crate::commands::booking::lines::part_of;
use crate::commands::booking::step::ArrivalChange;
use crate::commands::prelude::*;
use crate::tables::recent::events::{EventKind, Report};
use crate::{EventId, FactCause, ReceiptKind};

impl Inventory {
    pub(crate) fn named_block(&self, block: HoldId) -> Option<HoldSlot> {
        self.holds.find(block).filter(|&ix| self.holds.get(ix).kind == HoldKind::Block)
    }

    /// Books `lines` of a report at `time`, and returns their movements. Waste is written off from its block as far as that has the units.
    /// `has_waited` means that the report was accepted by an earlier command, so it cannot be refused any more.
    pub(crate) fn book_unfiled(
        &mut self,
        step: &mut Step,
        report: &Report,
        lines: &[Line],
        time: Option<UtcMillis>,
        has_waited: bool,
    ) -> Result<Vec<Original>, Refusal> {
        let first = step.records.len();
        let block =
            if let EventKind::Waste(Some(block)) = report.what { self.named_block(block) } else { None };
        let timing = Timing::Fact { occurred_at: time.unwrap_or(self.clock.utc().0) };
        let mut rest = Vec::new();
        for line in lines {
            let on_block = block.zip(self.row_slot(&line.store, &line.item));
            let mut qty =
                on_block.map_or(0, |(ix, row)| self.holds.get(ix).reserved_on(row).min(line.qty.get()));
            if let Some(ix) = block.filter(|_| qty > 0)
                && let Err(refusal) =
                    self.write_off(step, report.by(), ix, Some(&[MergedLine { line, qty }]), timing)
            {
                // A new report can be refused only before its first record. Otherwise these units become a plain movement.
                if !has_waited && step.records.len() == first {
                    return Err(refusal);
                }
                qty = 0;
            }
            rest.extend(part_of(line, line.qty.get() - qty));
        }
        let waste = Reason::new(WASTE).ok().filter(|_| matches!(report.what, EventKind::Waste(_)));
        let by = Attribution { reason: report.reason.as_ref().or(waste.as_ref()), ..report.by() };
        self.book_plain(step, by, &report.what, rest);
        self.date_movements_at(step, first, report.event.as_ref(), time);
        Ok(self.originals_in(step, first, self.clock.last_seq))
    }

    /// Books goods without a document. Skips a line that would take its row's totals out of range, which the next count then corrects. That
    /// can happen only to a rebooking, because a report is validated when it arrives.
    pub(crate) fn book_plain(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        what: &EventKind,
        lines: Vec<Line>,
    ) {
        for Line { store, item, qty } in &self.resolve_kits_and_aliases(lines).unwrap_or_default() {
            let (kind, qty, cause) = plain_movement(what, qty.get());
            let row = self.row_or_create(step, by, RowName { store, item });
            if self.check_bookable(row.slot(), kind, qty).is_ok() {
                if matches!(what, EventKind::Adjustment { is_gain: true }) && self.rules().filed_reports {
                    step.arrival_changes
                        .push((row.slot(), ArrivalChange::Gain { record: step.records.len() }));
                }
                self.book(step, by, row, (kind, qty, cause));
                if matches!(what, EventKind::Adjustment { .. }) {
                    self.tag_last(step, |tagged| tagged.corrects_books = true);
                }
            }
        }
    }
}

/// An id for an order's fulfillment, return or edit: the event's id, unless the order has used it. Event ids are unique only within a store.
pub fn unused_id<T, E>(
    event: Option<&EventId>,
    new: impl Fn(String) -> Result<T, E>,
    is_used: impl Fn(&T) -> bool,
) -> T {
    let texts =
        event.iter().map(ToString::to_string).chain((1_u64..).map(|number| format!("event-{number}")));
    texts.filter_map(|text| new(text).ok()).find(|id| !is_used(id)).expect("the numbers do not end")
}

/// The reason of a waste event that states none.
pub const WASTE: &str = "waste";

/// The movement for units that no document covers.
pub fn plain_movement(what: &EventKind, qty: u64) -> (MovementKind, i64, Cause) {
    let receipt = |kind| {
        (MovementKind::Received, signed(qty), Cause::Fact(FactCause::new(None, None, Some(kind), None)))
    };
    match what {
        EventKind::Sale(_) | EventKind::NamedSale(_) => (MovementKind::Sold, signed(qty), Cause::Row),
        EventKind::Delivery(_) => receipt(ReceiptKind::Delivery),
        EventKind::Return(_) => receipt(ReceiptKind::Return),
        EventKind::Adjustment { is_gain: true } => (MovementKind::Adjusted, signed(qty), Cause::Row),
        EventKind::Adjustment { is_gain: false }
        | EventKind::Waste(_)
        | EventKind::Count { .. }
        | EventKind::Void(..) => (MovementKind::Adjusted, -signed(qty), Cause::Row),
    }
}
