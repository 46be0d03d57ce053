//! Sells, releases and *reacquires* (reserves again after an expiry) the units of a hold, for the commands on holds and on orders.

use super::basket::Part;
use crate::commands::prelude::*;
use crate::tables::{Hold, Row};
use crate::{ClusterTime, ShortLine};

/// The quantity to confirm or release on one line of a hold.
pub struct LinePart {
    /// The line's position in the hold.
    line: usize,
    pub row: RowSlot,
    pub qty: u64,
}

impl Inventory {
    /// Refuses a hold that has ended.
    pub(crate) fn check_open(&self, ix: HoldSlot) -> Result<(), Refusal> {
        let hold = self.holds.get(ix).id;
        match self.holds.get(ix).ended_by {
            Some(EndedBy::Expiry) => Err(Refusal::HoldExpired { hold }),
            Some(EndedBy::Release | EndedBy::Replacement) => Err(Refusal::HoldReleased { hold }),
            Some(EndedBy::Confirm) => Err(Refusal::HoldConfirmed { hold }),
            None => Ok(()),
        }
    }

    /// Refuses a hold that belongs to an order, which only the order may change so that the two always agree. Also refuses a block,
    /// which a caller with the sell role must not put back on sale.
    pub(crate) fn check_is_cart(&self, ix: HoldSlot) -> Result<(), Refusal> {
        let hold = self.holds.get(ix);
        match hold.order {
            Some(order) => Err(Refusal::HoldOfOrder { hold: hold.id, order }),
            None if hold.kind == HoldKind::Block => Err(Refusal::HoldIsBlock { hold: hold.id }),
            None => self.check_not_request_hold(hold.id),
        }
    }

    /// Matches the requested `lines` to the lines of hold `ix`, or selects the whole hold if `lines` is `None`. `open` returns how
    /// much of a hold line can be used. The refusal lists every requested line that exceeds that quantity.
    pub(crate) fn parts(
        &self,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        open: impl Fn(&HoldLine) -> u64,
    ) -> Result<Vec<LinePart>, Refusal> {
        let hold = self.holds.get(ix);
        let whole = hold.lines.iter().enumerate().map(|(line, held)| (held.row, line, open(&held)));
        let part = |(row, line, qty)| LinePart { line, row, qty };
        let Some(lines) = lines else {
            return Ok(whole.filter(|&(_, _, qty)| qty > 0).map(part).collect());
        };
        let whole: BTreeMap<RowSlot, (usize, u64)> = map_of(whole.map(|(row, line, qty)| (row, (line, qty))));
        let (mut parts, mut short) = (Vec::with_capacity(lines.len()), Vec::new());
        for merged in lines {
            let row = self.row_slot(&merged.line.store, &merged.line.item);
            let found = row.and_then(|row| Some((row, *whole.get(&row)?)));
            match found {
                Some((row, (line, open))) if open >= merged.qty => {
                    parts.push(part((row, line, merged.qty)));
                }
                _ => short.push(ShortLine {
                    row: merged.key(),
                    requested: merged.qty,
                    available: found.map_or(0, |(_, (_, open))| signed(open)),
                }),
            }
        }
        if !short.is_empty() {
            return Err(Refusal::ExceedsHold { hold: hold.id, lines: short, omitted: 0 });
        }
        Ok(parts)
    }

    /// Sells reserved units of a hold, or all of them if `lines` is `None`. Unless it is a fact, blocked or stopped stock can refuse it.
    pub(crate) fn sell_parts(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        Taking { timing, force }: Taking,
    ) -> Decision {
        let parts = self.parts(ix, lines, |line| line.reserved)?;
        self.prefetch_rows(parts.iter().map(|part| part.row));
        self.check_sold_total(&parts)?;
        let (cause, kind) = (self.cause_of_hold(ix), self.holds.get(ix).kind);
        if self.rules().blocked_units_protected && !timing.is_fact() && !force {
            self.check_not_blocked(&parts, self.holds.get(ix))?;
        }
        debug_assert!(kind != HoldKind::Block, "blocked units are not sold");
        if self.catalog.has_stop_sales() && !timing.is_fact() {
            self.check_not_stopped(&parts, self.holds.get(ix))?;
        }
        let by = Attribution { code: (kind == HoldKind::Committed).then_some(ReasonCode::HandOver), ..by };
        for part in &parts {
            self.sell(step, by, part, cause.clone(), kind);
        }
        self.settle_as_confirmed(ix, &parts);
        Ok(Success::applied(ix))
    }

    /// Makes reserved units of a hold available again, or all of them if `lines` is `None`. An emptied hold ends as `ended_by`.
    pub(crate) fn release_parts(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        ended_by: EndedBy,
    ) -> Decision {
        let parts = self.parts(ix, lines, |line| line.reserved)?;
        self.prefetch_rows(parts.iter().map(|part| part.row));
        let (cause, kind) = (self.cause_of_hold(ix), self.holds.get(ix).kind);
        let kits = self.kits_to_keep(self.holds.get(ix));
        for part in &parts {
            self.unreserve(step, by, part.row, part.qty, (MovementKind::Released, cause.clone(), kind));
        }
        self.settle(ix, &parts, ended_by, |line, qty| {
            line.reserved -= qty;
            line.released += qty;
        });
        // A replacement carries its launch allowance and its kits over to the new hold.
        if ended_by != EndedBy::Replacement {
            self.free_launch_allowance(ix);
            self.lower_loose_sets(ix, &kits);
        }
        Ok(Success::applied(ix))
    }

    /// Reserves the expired quantities of a hold again and sells them in the same step.
    pub(crate) fn reacquire(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        timing: Timing,
    ) -> Decision {
        let parts = self.reserve_expired(step, by, ix, lines, timing)?;
        let cause = self.cause_of_hold(ix);
        for part in &parts {
            self.sell(step, by, part, cause.clone(), HoldKind::Reservation);
        }
        // A line's expired quantity is derived from the others, so increasing `confirmed` reduces it.
        self.settle(ix, &parts, EndedBy::Expiry, |line, qty| line.confirmed += qty);
        if self.holds.get(ix).lines.iter().all(|line| line.expired() == 0) {
            self.change_hold(ix, |hold| hold.ended_by = Some(EndedBy::Confirm));
        }
        Ok(Success::applied(ix))
    }

    /// Reserves all expired quantities of a hold again, and reopens it. Its deadline has passed, so the caller must remove that.
    pub(crate) fn reopen(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        timing: Timing,
    ) -> Result<(), Refusal> {
        let parts = self.reserve_expired(step, by, ix, None, timing)?;
        self.change_hold(ix, |hold| {
            hold.lines.change(|lines| parts.iter().for_each(|part| lines[part.line].reserved += part.qty));
            (hold.ended_by, hold.ended_at) = (None, ClusterTime(0));
        });
        Ok(())
    }

    /// Checks that a hold's expired units can be reserved again, and books that on their rows. The caller updates the hold.
    fn reserve_expired(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: HoldSlot,
        lines: Option<&[MergedLine<'_>]>,
        timing: Timing,
    ) -> Result<Vec<LinePart>, Refusal> {
        debug_assert_eq!(
            self.holds.get(ix).ended_by,
            Some(EndedBy::Expiry),
            "only an expired hold is reacquired"
        );
        let parts = self.parts(ix, lines, HoldLine::expired)?;
        let removed = self.rows_where(&parts, |row| row.removed);
        if !removed.is_empty() {
            return Err(Refusal::UnknownItem { rows: removed, omitted: 0 });
        }
        if timing.is_fact() {
            // The goods have left, so a lack of stock cannot refuse. Only a balance beyond `MAX_TOTAL` can.
            parts.iter().try_for_each(|part| self.check_overflow(part.row, -signed(part.qty), 0))?;
        } else {
            // Reacquiring makes a new reservation, which a retired row refuses. Model versions 1 and 2 allowed it.
            let retired = self.rows_where(&parts, |row| row.retired && self.rules().rows_reactivate);
            if !retired.is_empty() {
                return Err(Refusal::ItemRetired { rows: retired, omitted: 0 });
            }
            if self.catalog.has_stop_sales() {
                self.check_not_stopped(&parts, self.holds.get(ix))?;
            }
            let short = self.short_parts(self.holds.get(ix).order, &parts);
            if !short.is_empty() {
                return Err(Refusal::InsufficientStock { lines: short, omitted: 0 });
            }
        }
        self.check_sold_total(&parts)?;
        if let Some(part) = parts.iter().find(|part| !self.reserved_total_fits(part.row, part.qty)) {
            return Err(out_of_range(self.row_key(part.row)));
        }
        for part in &parts {
            self.expire_due_on(step, part.row, |row| row.may_reserve(part.qty));
        }
        let cause = self.cause_of_hold(ix);
        for part in &parts {
            let row = self.revive_row_if_removed(step, by, part.row);
            self.book(step, by, row, (MovementKind::Reserved, signed(part.qty), cause.clone()));
        }
        Ok(parts)
    }

    /// Books the `Confirmed` movement for one line. `held_as` says whether the units also leave the row's committed total.
    fn sell(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        part: &LinePart,
        cause: Cause,
        held_as: HoldKind,
    ) {
        let row = self.revive_row_if_removed(step, by, part.row);
        self.book_with(step, by, row, (MovementKind::Confirmed, signed(part.qty), cause), |_, extra| {
            extra.unreserve(held_as, part.qty);
        });
    }

    /// Moves `parts` from reserved to confirmed on the lines of a hold.
    pub(super) fn settle_as_confirmed(&mut self, ix: HoldSlot, parts: &[LinePart]) {
        self.settle(ix, parts, EndedBy::Confirm, |line, qty| {
            line.reserved -= qty;
            line.confirmed += qty;
        });
    }

    /// Applies `change` to the given lines of a hold, and ends the hold if it no longer reserves anything.
    fn settle(
        &mut self,
        ix: HoldSlot,
        parts: &[LinePart],
        ended_by: EndedBy,
        change: impl Fn(&mut HoldLine, u64),
    ) {
        let (now, last_seq) = (self.clock.now, self.clock.last_seq.0);
        self.change_hold(ix, |hold| {
            hold.lines.change(|lines| {
                for part in parts {
                    change(&mut lines[part.line], part.qty);
                }
            });
            hold.last_seq = last_seq;
            if !hold.is_open() {
                hold.ended_by = Some(ended_by);
                hold.ended_at = now;
            }
        });
    }

    /// Refuses a sale that only blocked stock could supply: with 5 on hand and 3 blocked, 2 can be sold. An uncommitted hold may also use
    /// the backorder limit and pre-ordered units, because its sale takes no goods yet, whereas a fulfillment does.
    fn check_not_blocked(&self, parts: &[LinePart], hold: &Hold) -> Result<(), Refusal> {
        let short_line = |part: &LinePart| {
            let (row, extra) = (self.rows.get(part.row), self.extras.get(part.row));
            let is_committed = hold.kind == HoldKind::Committed;
            let backorders = if is_committed { 0 } else { row.backorder_limit.get() + extra.preordered };
            let available = row.on_hand() - signed(extra.blocked)
                + signed(backorders + self.handed_over_early(hold.order, None, part.row));
            let is_short = extra.blocked > 0 && available < signed(part.qty);
            is_short.then(|| self.short_line(part, available.max(0)))
        };
        let lines: Vec<ShortLine> = parts.iter().filter_map(short_line).collect();
        if lines.is_empty() { Ok(()) } else { Err(Refusal::StockBlocked { lines, omitted: 0 }) }
    }

    /// Refuses to hand over units whose sale is stopped. Unlike a block, a stop-sale cannot be overridden with `force`.
    fn check_not_stopped(&self, parts: &[LinePart], hold: &Hold) -> Result<(), Refusal> {
        let stopped = self.stopped_rows(hold);
        let short_line = |part: &LinePart| {
            let &(_, on_sale) = stopped.get(&part.row).filter(|(_, on_sale)| *on_sale < part.qty)?;
            Some(self.short_line(part, signed(on_sale)))
        };
        let lines = Vec::from_iter(parts.iter().filter_map(short_line));
        if lines.is_empty() { Ok(()) } else { Err(Refusal::StockBlocked { lines, omitted: 0 }) }
    }

    /// Refuses a sale that would take a row's lifetime total of sold units beyond `MAX_TOTAL`.
    fn check_sold_total(&self, parts: &[LinePart]) -> Result<(), Refusal> {
        let beyond = parts.iter().find(|part| self.rows.get(part.row).sold.get() + part.qty > MAX_TOTAL);
        beyond.map_or(Ok(()), |part| Err(out_of_range(self.row_key(part.row))))
    }

    /// The keys of the rows of `parts` that pass `test`.
    fn rows_where(&self, parts: &[LinePart], test: impl Fn(&Row) -> bool) -> Vec<RowKey> {
        parts.iter().filter(|part| test(self.rows.get(part.row))).map(|part| self.row_key(part.row)).collect()
    }

    pub(super) fn short_line(&self, part: &LinePart, available: i64) -> ShortLine {
        ShortLine { row: self.row_key(part.row), requested: part.qty, available }
    }

    /// The expired `parts` whose rows lack the stock to reserve them again.
    fn short_parts(&mut self, order: Option<OrderId>, parts: &[LinePart]) -> Vec<ShortLine> {
        let mut short = Vec::new();
        for part in parts {
            let sellable = self.reacquirable(order, part.row, part.qty);
            if sellable < signed(part.qty) {
                short.push(self.short_line(part, sellable));
            }
        }
        short
    }

    /// The units of a row that an expired hold can reserve again, including those already handed over for its `order`. It needs `qty`.
    pub(crate) fn reacquirable(&mut self, order: Option<OrderId>, row: RowSlot, qty: u64) -> i64 {
        let free = if self.is_off_sale(row) { 0 } else { self.sellable_for(row, qty).max(0) };
        free.saturating_add_unsigned(self.handed_over_early(order, None, row))
    }

    pub(crate) fn cause_of_hold(&self, ix: HoldSlot) -> Cause {
        let hold = self.holds.get(ix);
        Cause::Hold { hold: hold.id, expires_at: hold.deadline(), order: hold.order }
    }

    /// Refuses direct commands on the hold of a requested transfer. Only the transfer may change it, so that the two always agree.
    #[inline]
    pub(super) fn check_not_request_hold(&self, hold: HoldId) -> Result<(), Refusal> {
        if self.is_request_hold(hold) { Err(Refusal::UnknownHold { hold }) } else { Ok(()) }
    }

    /// Recognises the retry of a command that creates the hold which is its `subject`.
    #[inline]
    pub(super) fn retry_of_new_hold(&self, subject: Subject, request: &impl Content) -> Retry {
        let Subject::Hold(ix) = subject else { return Ok(None) };
        let hold = self.holds.get(ix);
        let exists = Refusal::HoldExists { hold: hold.id, state: hold.status() };
        retry_or(self.has_content(hold.content, request), ix, hold.made_seq, exists)
    }

    /// Recognises the retry of a command that ends a whole cart or block: the hold has already ended in a way that `is_same` accepts.
    #[inline]
    pub(super) fn retry_of_ending(
        &self,
        ix: HoldSlot,
        part: &Part<'_>,
        is_same: impl FnOnce(HoldKind, EndedBy) -> bool,
    ) -> Retry {
        let Hold { ended_by: Some(end), kind, order: None, last_seq, .. } = *self.holds.get(ix) else {
            return Ok(None);
        };
        retry_if(part.lines.is_none() && is_same(kind, end), ix, last_seq)
    }
}
