//! Records when a command's movements occurred, so that the rule in `rows::facts` holds for every command that moves goods.
//!
//! A handler books its movements as usual, and they are dated afterwards. If the row's latest count already includes one, a correction
//! cancels it. For example, a count finds 7 at 10:00, and a sale of 3 from 09:00 arrives later: `Sold` 3 and `Counted` +3 leave 7.

use super::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::types::ledger::movement::ALREADY_COUNTED;
use crate::{CountTime, EventId, FactCause, MAX_CLOCK_STEP_MS};

impl Inventory {
    /// Dates the movements in `step.records[first..]` that changed on hand. A time in the future is replaced by the commit time.
    pub(crate) fn date_movements(
        &mut self,
        step: &mut Step,
        first: usize,
        event: Option<&EventId>,
        occurred_at: UtcMillis,
    ) {
        let occurred_at = Some(occurred_at).filter(|time| *time <= self.clock.utc().0);
        self.date_movements_at(step, first, event, occurred_at);
    }

    /// Like [`Self::date_movements`], for a time that was validated earlier. It is used even if the clock has stepped back since.
    pub(crate) fn date_movements_at(
        &mut self,
        step: &mut Step,
        first: usize,
        event: Option<&EventId>,
        occurred_at: Option<UtcMillis>,
    ) {
        if occurred_at.is_none() && event.is_none() {
            return;
        }
        for position in first..step.records.len() {
            let Record::Movement(movement) = &mut step.records[position] else { continue };
            let (seq, delta) = (movement.seq, movement.goods_moved());
            // Only a movement of goods gets a date here, and never one that reverses another.
            let is_datable = delta != 0 && movement.reversal().is_none();
            let Some(ix) = self.find_live_row(&movement.store, &movement.item).filter(|_| is_datable) else {
                continue;
            };
            movement.set_fact(self.fact_cause(ix.slot(), event, occurred_at));
            let Some(time) = occurred_at else { continue };
            let is_counted = self.is_counted(ix.slot(), time);
            #[cfg(feature = "planted-bugs")]
            let is_counted = is_counted
                && !(movement.kind == MovementKind::Confirmed
                    && crate::planted::is(crate::planted::Bug::LateFulfillmentSubtractedAfterCount));
            let (actor, reference) = (movement.actor.clone(), movement.reference.clone());
            self.add_change_to_timeline(ix.slot(), seq, time, delta);
            if is_counted {
                let (actor, reference) = (actor.as_ref(), reference.as_ref());
                let by = Attribution { actor, reference, ..Attribution::default() };
                self.cancel_counted_movement(step, by, (ix, seq), delta, time);
            }
        }
    }

    /// Builds the cause of a dated movement of row `ix`. It reads the row's timeline, so call it before the movement is added there.
    pub(crate) fn fact_cause(
        &self,
        ix: RowSlot,
        event: Option<&EventId>,
        occurred_at: Option<UtcMillis>,
    ) -> FactCause {
        let newest_before = occurred_at.and_then(|_| self.timeline.of_row(ix).newest_stated);
        FactCause::new(event.cloned(), occurred_at, None, newest_before)
    }

    /// Whether the row's latest count includes a change that occurred at `time`.
    pub(crate) fn is_counted(&self, ix: RowSlot, time: UtcMillis) -> bool {
        self.latest_count(ix).is_some_and(|count| time <= count.utc(self.clock.utc()))
    }

    /// Adds movement `seq`, which changed on hand by `delta` at `time`, to the row's timeline, from which a late count is placed.
    pub(crate) fn add_change_to_timeline(&mut self, ix: RowSlot, seq: Seq, time: UtcMillis, delta: i64) {
        debug_assert!(delta != 0, "the timeline has only changes of goods");
        debug_assert!(seq.0 <= self.rows.get(ix).last_seq, "a movement is booked before it is dated");
        self.undo.push(|| Undo::Timeline(self.timeline.mark(ix)));
        let row = (ix, self.row_names(ix));
        self.timeline.push_change(&mut self.sums.keys, row, seq, time, delta);
    }

    /// Books a correction of `-delta` for the row's latest movement, which occurred at `time` and which the latest count already includes.
    /// It is too late to refuse, so a correction that would take a total beyond [`crate::MAX_TOTAL`] is skipped until the next count.
    pub(crate) fn cancel_already_counted(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        ix: LiveRow,
        delta: i64,
        time: UtcMillis,
    ) {
        self.cancel_counted_movement(step, by, (ix, Seq(self.rows.get(ix.slot()).last_seq)), delta, time);
    }

    /// Like [`Self::cancel_already_counted`], for movement `seq`, which need not be the row's latest.
    fn cancel_counted_movement(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        (ix, seq): (LiveRow, Seq),
        delta: i64,
        time: UtcMillis,
    ) {
        self.materialise_for_late_fact(step, ix, time);
        if self.check_bookable(ix.slot(), MovementKind::Counted, -delta).is_ok() {
            let reason = Reason::new(ALREADY_COUNTED).ok();
            let by = Attribution { reason: reason.as_ref(), code: Some(ReasonCode::AlreadyCounted), ..by };
            self.book(step, by, ix, (MovementKind::Counted, -delta, Cause::Row));
            self.tag_last(step, |tagged| tagged.corrects = Some(seq));
            self.restore_preorders(step, ix.slot(), seq);
        }
    }

    /// Marks units as pre-ordered again after a correction has cancelled movement `seq`. That movement seemed to supply them, but it added
    /// no stock after all, so they still wait for a delivery.
    fn restore_preorders(&mut self, step: &mut Step, row: RowSlot, seq: Seq) {
        let booked =
            step.records.iter().rev().find(|record| record.seq() <= seq).filter(|record| record.seq() == seq);
        let Some(supplied @ 1..) = booked.and_then(Record::movement).map(crate::Movement::supplied_preorders)
        else {
            return;
        };
        let mut extra = self.extras.get(row);
        // Pre-orders never exceed the dated incoming units or the row's shortage.
        let most = self.transfers.due_within(row, ..).min(self.rows.get(row).shortage());
        let preordered = (extra.preordered + supplied).min(most);
        if std::mem::replace(&mut extra.preordered, preordered) != preordered {
            self.set_extra(row, extra);
            step.change_last_movement(|movement| movement.set_promises(preordered, extra.signal_basis));
        }
    }

    /// Stores the time of the row's latest count after a count was booked or withdrawn. If that time stays the same, `idle_counts` records
    /// the current sequence number, so that a concurrent ledger look-up by the leader can be recognised as stale.
    pub(crate) fn set_latest_count(&mut self, ix: RowSlot, time: Option<CountTime>) {
        // A count in the future would absorb every sale until its time came, so it is redated to the present.
        let is_wrong = |count| self.rules().clock_corrections && self.is_in_future(count);
        let time =
            time.map(|time| if is_wrong(time) { self.redated(time, self.clock.utc().0) } else { time });
        let is_unchanged = time == self.timeline.of_row(ix).latest_count;
        if self.rules().pending_matches && is_unchanged {
            let number = self.rows.get(ix).number.get();
            let seq = self.clock.last_seq;
            let owner = self.owner_of_row(ix);
            self.recent_mut().idle_counts().set_for(owner, number, seq);
        }
        self.undo.push(|| Undo::Timeline(self.timeline.mark(ix)));
        let row = (ix, self.row_names(ix));
        self.timeline.set_latest_count(&mut self.sums.keys, row, time);
    }

    /// Whether `time` is further in the future than clock skew between leaders can explain.
    pub(crate) fn is_ahead(&self, time: UtcMillis) -> bool {
        time.0.saturating_sub(self.clock.utc().0.0) > MAX_CLOCK_STEP_MS
    }

    /// Whether a count's time is further in the future than clock skew can explain, which means that a clock was wrong.
    pub(crate) fn is_in_future(&self, count: CountTime) -> bool {
        self.is_ahead(count.recorded_utc())
    }

    /// Returns `count` with the UTC time `estimate`. A count that is dated by its commit gets its UTC time from cluster time instead.
    pub(crate) fn redated(&self, mut count: CountTime, estimate: UtcMillis) -> CountTime {
        match &mut count {
            CountTime::Committed { at, at_utc, .. } => *at_utc = at.to_utc(self.clock.utc().1),
            CountTime::Stated(at) | CountTime::Placed { at, .. } | CountTime::Seen { at, .. } => {
                *at = estimate;
            }
        }
        count
    }
}
