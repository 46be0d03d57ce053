//! Takes units off sale in a *block*: a hold without a deadline, for goods that are damaged, quarantined or recalled.

use super::claims::reserved_line;
use crate::ClusterTime;
use crate::commands::prelude::*;
use crate::tables::Hold;
use crate::tables::holds::BlockReason;
use crate::tables::holds::terms::HoldTerms;

pub struct Block<'a> {
    pub hold: HoldId,
    pub lines: &'a [Line],
    pub reason: &'a Reason,
    pub reference: Option<&'a Reference>,
    pub sent_hash: SentHash,
}

impl<'a> Handler<'a> for Block<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            lines: Some(self.lines),
            effect: Effect::Creates,
            idempotent: !self.hold.uuid().is_nil(),
            allows_floor_role: true,
            corrected_rows: self.lines.len(),
            ..Properties::new(Role::Stock, Target::NewHold(self.hold))
        }
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        Work { sets_lines: true, ..scale.once() }
    }

    fn sorted_hash(&self) -> Option<u64> {
        Some(self.hash(LineOrder::Sorted))
    }

    fn retry(&self, state: &Inventory, _: &Step, cx: &Context<'_>) -> Retry {
        state.retry_of_new_hold(cx.subject, self)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let by = cx.by.with_note(self.reason, self.reference);
        let merged = merge_lines(self.lines)?;
        state.check_hold_limits(merged.len(), None)?;
        let units = state.units_on_rows(&merged)?;
        for &(row, qty) in &units {
            state.check_blockable(row, qty)?;
        }
        let content = state.content(self);
        Ok(Success::applied(state.make_block(step, by, (self.hold, content), &units, self.reason)))
    }
}

impl Content for Block<'_> {
    fn sent_hash(&self) -> SentHash {
        self.sent_hash
    }

    fn hash(&self, order: LineOrder) -> u64 {
        content_hash(&(order.of(self.lines), self.reason, self.reference))
    }
}

impl Inventory {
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
            lines: units.iter().map(|&(row, qty)| reserved_line(row, qty, qty)).collect(),
            kind: HoldKind::Block,
            is_forced: false,
            terms: HoldTerms::default(),
        })
    }

    /// Books the `Blocked` movement that takes `qty` units of a row off sale for block `id`. The caller updates the hold.
    pub(crate) fn block_on_row(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        id: HoldId,
        (row, qty): (RowSlot, u64),
    ) {
        let cause = Cause::Hold { hold: id, expires_at: None, order: None };
        let row = self.revive_row_if_removed(step, by, row);
        self.book(step, by, row, (MovementKind::Blocked, signed(qty), cause));
    }
}
