//! Ends all or part of a block: its units go back on sale, or are written off.

use super::basket::Part;
use super::ending::LinePart;
use crate::commands::prelude::*;

pub struct Unblock<'a> {
    pub hold: HoldId,
    pub part: Part<'a>,
    pub write_off: bool,
    pub conditions: Conditions,
    pub reason: Option<&'a Reason>,
    pub reference: Option<&'a Reference>,
}

impl<'a> Handler<'a> for Unblock<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            allows_floor_role: true,
            lines: self.part.lines,
            idempotent: self.part.lines.is_none(),
            ..Properties::new(Role::Stock, Target::Hold(self.hold))
        }
    }

    fn check_limits(&self, _: &Inventory, cx: &Context<'_>) -> Result<(), Refusal> {
        self.part.check(cx.has_key)
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        state.retry_of_ending(cx.hold(self.hold)?, &self.part, |kind, end| {
            kind == HoldKind::Block && end == self.end()
        })
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let ix = cx.hold(self.hold)?;
        let by = cx.by.with_note(self.reason, self.reference);
        let end = self.end();
        let hold = state.holds.get(ix);
        if hold.kind != HoldKind::Block {
            return Err(Refusal::NotABlock { hold: hold.id });
        }
        // If the block has already ended in the same way, this is a partial request, which is refused below for exceeding the block.
        if hold.ended_by != Some(end) {
            state.check_open(ix)?;
            state.check_conditions(self.conditions, ix, self.part.lines)?;
        }
        if self.write_off {
            state.write_off(step, by, ix, self.part.merged()?, cx.timing)
        } else {
            state.release_parts(step, by, ix, self.part.merged()?, end)
        }
    }
}

impl Unblock<'_> {
    /// How this command ends the block. A write-off is stored as a confirm, because its units leave on hand.
    const fn end(&self) -> EndedBy {
        if self.write_off { EndedBy::Confirm } else { EndedBy::Release }
    }
}

impl Inventory {
    /// Removes blocked units from on hand. They count as an adjustment, so that a row's lifetime totals still add up to on hand.
    pub(crate) fn write_off(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        timing: Timing,
    ) -> Decision {
        debug_assert_eq!(self.holds.get(ix).kind, HoldKind::Block, "only blocked units are written off");
        let parts = self.parts(ix, lines, |line| line.reserved)?;
        if self.rules().blocked_units_protected && !timing.is_fact() {
            self.check_on_hand(&parts)?;
        }
        for part in &parts {
            let adjusted_total = self.rows.get(part.row).adjusted - signed(part.qty);
            self.check_overflow(part.row, 0, adjusted_total.unsigned_abs())?;
        }
        let cause = self.cause_of_hold(ix);
        let block_reason = self.block_reason(self.holds.get(ix)).cloned();
        let by = Attribution { reason: by.reason.or(block_reason.as_ref()), ..by };
        for part in &parts {
            let row = self.revive_row_if_removed(step, by, part.row);
            self.book(step, by, row, (MovementKind::WrittenOff, signed(part.qty), cause.clone()));
        }
        self.settle_as_confirmed(ix, &parts);
        Ok(Success::applied(ix))
    }

    /// Refuses to write off more units than a row has on hand.
    fn check_on_hand(&self, parts: &[LinePart]) -> Result<(), Refusal> {
        let short_line = |part: &LinePart| {
            let available = self.rows.get(part.row).on_hand();
            (available < signed(part.qty)).then(|| self.short_line(part, available))
        };
        let lines: Vec<_> = parts.iter().filter_map(short_line).collect();
        if lines.is_empty() { Ok(()) } else { Err(Refusal::WriteOffBelowZero { lines, omitted: 0 }) }
    }
}
