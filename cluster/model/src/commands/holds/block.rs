//! Blocked stock: holds that keep damaged, quarantined or recalled units off sale until they are released or written off.

use super::ending::LinePart;
use crate::commands::booking::book::out_of_range;
use crate::commands::booking::lines::{MergedLine, merge_lines};
use crate::commands::op::Timing;
use crate::commands::op::requests::{BlockRequest, Conditions, Part};
use crate::commands::{Attribution, Decision, OutcomeRef, Step, Success};
use crate::tables::holds::BlockReason;
use crate::tables::holds::terms::HoldTerms;
use crate::tables::{EndedBy, Hold, HoldLine, HoldSlot, RowSlot, Undo, signed};
use crate::{
    Cause, ClusterTime, HoldId, HoldKind, Inventory, MAX_TOTAL, MovementKind, Reason, Refusal, ShortLine,
};

impl Inventory {
    pub(crate) fn block(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        request: &BlockRequest<'_>,
    ) -> Decision {
        let (BlockRequest { hold: id, lines, reason, .. }, content) = (*request, self.content(request));
        let merged = merge_lines(lines)?;
        self.check_hold_limits(merged.len(), None)?;
        let units = self.units_on_rows(&merged)?;
        for &(row, qty) in &units {
            self.check_blockable(row, qty)?;
        }
        Ok(Success::applied(OutcomeRef::Hold(self.make_block(step, by, (id, content), &units, reason))))
    }

    /// The row slot and quantity of each line. The refusal lists every missing row.
    pub(crate) fn units_on_rows(&self, lines: &[MergedLine<'_>]) -> Result<Vec<(RowSlot, u64)>, Refusal> {
        let (mut units, mut missing) = (Vec::with_capacity(lines.len()), Vec::new());
        for merged in lines {
            match self.find_row(&merged.line.store, &merged.line.item) {
                Some(row) => units.push((row, merged.qty)),
                None => missing.push(merged.key()),
            }
        }
        if missing.is_empty() { Ok(units) } else { Err(Refusal::UnknownItem { rows: missing, omitted: 0 }) }
    }

    /// Refuses to take a row's balances beyond [`MAX_TOTAL`]. A lack of stock is no reason to refuse: the units are unsellable anyway.
    pub(crate) fn check_blockable(&self, ix: RowSlot, qty: u64) -> Result<(), Refusal> {
        let row = self.rows.get(ix);
        let fits =
            row.reserved + qty <= MAX_TOTAL && (row.available - signed(qty)).unsigned_abs() <= MAX_TOTAL;
        if fits { Ok(()) } else { Err(out_of_range(self.row_key(ix))) }
    }

    /// Creates a block and returns its slot. `content` is the request's hash, by which retries are recognised.
    pub(crate) fn make_block(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (id, content): (HoldId, u64),
        units: &[(RowSlot, u64)],
        reason: &Reason,
    ) -> HoldSlot {
        debug_assert!(
            !units.is_empty() && units.iter().all(|&(_, qty)| qty > 0),
            "every line of a block has units"
        );
        let by = Attribution { reason: Some(reason), ..by };
        for &on_row in units {
            self.block_on_row(step, by, id, on_row);
        }
        let block = BlockReason { hold: id, reason: reason.clone() };
        self.sums.holds = self.sums.holds.wrapping_add(block.digest());
        self.blocks.insert(block);
        self.undo.push(|| Undo::BlockAdded(id));
        let line = |&(row, qty): &(RowSlot, u64)| HoldLine {
            row,
            requested: qty,
            granted: qty,
            reserved: qty,
            confirmed: 0,
            released: 0,
        };
        let seq = self.clock.last_seq.0;
        self.add_hold(Hold {
            id,
            content,
            owner: None,
            order: None,
            made_seq: seq,
            last_seq: seq,
            deadline: None.into(),
            ended_by: None,
            ended_at: ClusterTime(0),
            lines: units.iter().map(line).collect(),
            kind: HoldKind::Block,
            is_forced: false,
            terms: HoldTerms::default(),
        })
    }

    pub(crate) fn block_on_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: HoldId,
        (row, qty): (RowSlot, u64),
    ) {
        let cause = Cause::Hold { hold: id, expires_at: None, order: None };
        let row = self.kept_row(step, by, row);
        self.book(step, by, row, (MovementKind::Blocked, signed(qty), cause));
    }

    /// Releases or writes off blocked units.
    pub(crate) fn unblock(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        (part, end): (&Part<'_>, EndedBy),
        conditions: Conditions,
        timing: Timing,
    ) -> Decision {
        let hold = self.holds.get(ix);
        if hold.kind != HoldKind::Block {
            return Err(Refusal::NotABlock { hold: hold.id });
        }
        // A part of a block that has ended in the same way is refused below, for exceeding it.
        if hold.ended_by != Some(end) {
            self.check_open(ix)?;
            self.check_conditions(conditions, ix, part.lines)?;
        }
        if end == EndedBy::Confirm {
            self.write_off(step, by, ix, part.merged()?, timing)
        } else {
            self.release_parts(step, by, ix, part.merged()?, end)
        }
    }

    fn check_on_hand(&self, parts: &[LinePart]) -> Result<(), Refusal> {
        let short_line = |part: &LinePart| {
            let available = self.rows.get(part.row).on_hand();
            (available < signed(part.qty)).then(|| ShortLine {
                row: self.row_key(part.row),
                requested: part.qty,
                available,
            })
        };
        let lines: Vec<ShortLine> = parts.iter().filter_map(short_line).collect();
        if lines.is_empty() { Ok(()) } else { Err(Refusal::WriteOffBelowZero { lines, omitted: 0 }) }
    }

    /// Removes blocked units from on hand. They count as an adjustment, so that a row's released totals still add up to on hand.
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
            self.check_overflow(
                part.row,
                0,
                (self.rows.get(part.row).adjusted - signed(part.qty)).unsigned_abs(),
            )?;
        }
        let (cause, block_reason) = (self.cause_of_hold(ix), self.block_reason(self.holds.get(ix)).cloned());
        let by = Attribution { reason: by.reason.or(block_reason.as_ref()), ..by };
        for part in &parts {
            let row = self.kept_row(step, by, part.row);
            self.book(step, by, row, (MovementKind::WrittenOff, signed(part.qty), cause.clone()));
        }
        self.settle(ix, &parts, EndedBy::Confirm, |line, qty| {
            line.reserved -= qty;
            line.confirmed += qty;
        });
        Ok(Success::applied(OutcomeRef::Hold(ix)))
    }
}
