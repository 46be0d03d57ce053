//! The units of a report that its document covers, and the discard of those that a block covers.

use crate::inventory::commands::booking::step::Step;
use crate::inventory::commands::op::Timing;
use crate::inventory::commands::op::lines::MergedLine;
use crate::inventory::state::Inventory;
use crate::inventory::tables::followed::Report;
use crate::inventory::tables::slots::{HoldSlot, OrderSlot};
use crate::{Conflict, HoldId, HoldKind, Refusal};

#[derive(Default)]
pub struct Cover {
    /// The covered units of each line. Lines beyond the list have none.
    pub units: Vec<u64>,
    /// The conflict if that is not all.
    pub conflict: Option<Conflict>,
    /// The immediate order whose payment has already taken these units off the books.
    pub prepaid: Option<OrderSlot>,
}

pub const fn covering(units: Vec<u64>, conflict: Conflict) -> Cover {
    Cover { units, conflict: Some(conflict), prepaid: None }
}

impl Inventory {
    pub(crate) fn named_block(&self, block: HoldId) -> Option<HoldSlot> {
        self.holds.find(block).filter(|&ix| self.holds.get(ix).kind == HoldKind::Block)
    }

    pub(crate) fn discard(
        &mut self,
        step: &mut Step,
        report: &Report,
        block: HoldId,
        wasted: &MergedLine<'_>,
        timing: Timing,
    ) -> Result<Cover, Refusal> {
        let (found, row) = (self.named_block(block), self.row_slot(&wasted.line.store, &wasted.line.item));
        let qty = found.zip(row).map_or(0, |(ix, row)| self.holds.get(ix).reserved_on(row).min(wasted.qty));
        if let Some(ix) = found.filter(|_| qty > 0) {
            self.write_off(step, report.by(), ix, Some(&[MergedLine { qty, ..*wasted }]), timing)?;
        }
        Ok(covering(vec![qty], Conflict::ExceedsBlock))
    }
}

/// Books each line on the event's document. There are several only for a kit. Once one is booked the event cannot be refused any more,
/// so a later line that the document refuses is not covered.
pub fn cover_each(
    lines: &[MergedLine<'_>],
    mut cover: impl FnMut(&MergedLine<'_>) -> Result<Cover, Refusal>,
) -> Result<Cover, Refusal> {
    let mut all = cover(&lines[0])?;
    all.units.resize(1, 0);
    all.units.extend(lines[1..].iter().map(|line| cover(line).map_or(0, |it| it.units.iter().sum())));
    Ok(all)
}

/// An id for an order's fulfillment, return or edit: the event's id, unless the order has used it. Event ids are unique only within a store.
pub fn unused_id<T, E>(
    report: &Report,
    new: impl Fn(String) -> Result<T, E>,
    is_used: impl Fn(&T) -> bool,
) -> T {
    let texts =
        report.event.iter().map(ToString::to_string).chain((1_u64..).map(|number| format!("event-{number}")));
    texts.filter_map(|text| new(text).ok()).find(|id| !is_used(id)).expect("the numbers do not end")
}
