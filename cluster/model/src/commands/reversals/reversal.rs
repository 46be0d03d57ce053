//! Reverses movements that never happened, for [`crate::Command::Reverse`], for a store's void, and for a *match*, which books the goods
//! again at once. The reversed movement is the *original*. `plan_reversals` validates, and `book_reversals` then cannot fail.
//!
//! A reversal is dated at the time of its original, so a later count absorbs both. The table of store events remembers which movements are
//! reversed, and which events were voided before they arrived.

use super::reopening::{Reopening, Returnable};
use crate::commands::booking::live_row::LiveRow;
use crate::commands::booking::originals::irreversible;
use crate::commands::prelude::*;
use crate::dedup::StoredOutcome;
use crate::tables::Row;
use crate::types::ledger::reversal::CountWithdrawal;
use crate::wire::key::reversal_id;
use crate::{EventId, Irreversible, Reversal};

/// How to handle the reversal of a fulfillment whose units have since been returned.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OnReturned {
    Refuse,
    /// Only the goods are put back.
    LeaveOrder,
    /// The order gets the units back as committed, although it then has more returned than fulfilled.
    Reopen,
}

/// A validated reversal of one movement.
pub struct Planned<'a> {
    pub original: &'a Original,
    pub row: LiveRow,
    pub reopening: Reopening,
}

impl Inventory {
    /// Undoes a count: books the `correction` that the leader has computed, and makes the `previous` count the row's latest again. Refuses
    /// with `StaleLookup` if the row's counts have changed since the leader read them. Returns the row.
    pub(crate) fn withdraw_count(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        count: &Original,
        &CountWithdrawal { read_with, correction, previous }: &CountWithdrawal,
        content: u64,
    ) -> Result<RowSlot, Refusal> {
        debug_assert_eq!(count.kind, MovementKind::Counted, "only a count is withdrawn");
        let ix = self.row_of_original(count)?;
        let counted = self.rows.get(ix.slot()).counted;
        let latest = self.latest_count(ix.slot());
        // An *idle* count was booked or withdrawn without changing the row's latest count, so comparing that would not reveal it.
        let idle_count = count.row_number.and_then(|row| self.recent.idle_counts().get(row).copied());
        // Late changes on both sides of the previous count can cancel out in the row's total of corrections.
        let has_earlier_change = self.rules().pending_matches
            && previous.is_some_and(|previous| {
                let time = previous.utc(self.clock.utc());
                !matches!(self.timeline.stated_since(ix.slot(), count.tagged.read_at, time), Ok(0))
            });
        if has_earlier_change || idle_count > Some(count.tagged.read_at) || read_with != (counted, latest) {
            return Err(Refusal::StaleLookup);
        }
        self.check_overflow(ix.slot(), correction, counted.saturating_add(correction).unsigned_abs())?;
        // An import entry that matched the books has no movement. It needs one, as it may become the latest count or inherit the
        // difference.
        let is_idle = previous == latest;
        let since = if is_idle { Some(count.time()) } else { previous.map(|it| it.utc(self.clock.utc())) };
        if let Some(time) = since {
            self.materialise_from(step, ix, time);
        }
        let previous = if is_idle { self.timeline.of_row(ix.slot()).latest_count } else { previous };
        self.book_with(step, by, ix, (MovementKind::Reversed, correction, Cause::Row), |row, _| {
            row.available += correction;
            row.counted += correction;
        });
        let occurred_at = count.time();
        let reversal = Reversal { of: count.seq, kind: MovementKind::Counted, occurred_at, reopened: None };
        step.change_last_movement(|movement| movement.set_reversal(reversal));
        self.tag_last(step, |tagged| tagged.corrects = Some(count.seq));
        self.set_latest_count(ix.slot(), previous);
        self.remember_event(reversal_id(count.seq), content, StoredOutcome::wrote(self.clock.last_seq));
        Ok(ix.slot())
    }

    pub(crate) fn is_reversed(&self, step: &Step, original: &Original) -> bool {
        original.is_reversed || self.known_event(step, reversal_id(original.seq)).is_some()
    }

    /// Validates the reversal of each original that is not reversed yet, and finds its row and document. Changes nothing.
    pub(crate) fn plan_reversals<'a>(
        &self,
        step: &Step,
        originals: &'a [Original],
        on_returned: OnReturned,
    ) -> Result<Vec<Planned<'a>>, Refusal> {
        let mut planned = Vec::new();
        let mut rows = BTreeMap::new();
        let mut reopened = BTreeSet::new();
        let mut returnable = Returnable::new();
        for original in originals {
            if self.is_reversed(step, original) {
                continue;
            }
            if original.kind == MovementKind::Counted {
                return Err(irreversible(Irreversible::Count));
            }
            if original.tagged.is_prepaid {
                return Err(irreversible(Irreversible::SoldAtPayment));
            }
            // The originals must be in ledger order, which also rules out reversing one twice.
            let is_repeated =
                planned.last().is_some_and(|last: &Planned<'_>| last.original.seq >= original.seq);
            if is_repeated || !is_reversible(original) {
                return Err(irreversible(Irreversible::Kind));
            }
            let row = self.row_of_original(original)?;
            let limit = (on_returned != OnReturned::Reopen).then_some(&mut returnable);
            let reopening = match self.reopening(original, row.slot(), limit) {
                Err(Irreversible::Returned) if on_returned == OnReturned::LeaveOrder => Reopening::Nothing,
                reopening => reopening.map_err(irreversible)?,
            };
            // Each document was checked for one movement of a row, and no command books two.
            if reopening != Reopening::Nothing && !reopened.insert(row) {
                return Err(irreversible(Irreversible::Kind));
            }
            // Try the reversals on a copy of each row, to check that its totals stay in range.
            let projected = rows.entry(row).or_insert_with(|| self.rows.get(row.slot()).clone());
            take_back_movement(projected, original, reopening.reserves())
                .ok_or_else(|| out_of_range(original.row.clone()))?;
            planned.push(Planned { original, row, reopening });
        }
        Ok(planned)
    }

    /// Books planned reversals, updates their documents, and cancels the stock effect of those that a later count already includes. Marks
    /// each original as reversed with `content`, which is the hash of the caller's reason, `MATCHED`, or 0 for a void.
    pub(crate) fn book_reversals(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        planned: &[Planned<'_>],
        void: Option<&EventId>,
        content: u64,
    ) {
        let (mut booked, mut counted) = (Vec::new(), Vec::new());
        for plan in planned {
            if self.book_reversal(step, by, plan, void) {
                counted.push((plan, self.clock.last_seq));
            }
            self.reopen_document(step, by, plan);
            booked.push((plan, self.clock.last_seq));
        }
        self.reopen_orders(step, by, booked);
        for (plan, reversal) in counted {
            let before = step.records.len();
            self.cancel_already_counted(step, by, plan.row, -plan.original.delta, plan.original.time());
            if step.records.len() > before {
                self.tag_last(step, |tagged| tagged.corrects = Some(reversal));
            }
        }
        for plan in planned {
            let outcome = StoredOutcome::wrote(self.clock.last_seq);
            self.remember_event(reversal_id(plan.original.seq), content, outcome);
        }
    }

    /// Books one reversal on its row. Returns whether the row's latest count includes the original.
    pub(super) fn book_reversal(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        &Planned { original, row: ix, reopening }: &Planned<'_>,
        void: Option<&EventId>,
    ) -> bool {
        debug_assert!(is_reversible(original), "only a movement of goods is reversed: {original:?}");
        debug_assert!(!self.is_reversed(step, original), "a movement is reversed once: {original:?}");
        let delta = -original.delta;
        let qty = original.delta.unsigned_abs();
        let (cause, reopened) = self.cause_of_reversal(reopening, ix.slot(), qty);
        self.book_with(step, by, ix, (MovementKind::Reversed, delta, cause), |row, extra| {
            take_back_movement(row, original, reopened.is_some()).expect("the plan has checked the totals");
            match reopening {
                Reopening::Fulfillment { .. } => extra.committed += qty,
                Reopening::Block(_) => extra.blocked += qty,
                _ => {}
            }
        });
        let occurred_at = original.time();
        let fact = self.fact_cause(ix.slot(), void, original.occurred_at);
        step.change_last_movement(|movement| {
            movement.set_reversal(Reversal { of: original.seq, kind: original.kind, occurred_at, reopened });
            if void.is_some() || original.occurred_at.is_some() {
                movement.set_fact(fact);
            }
        });
        self.tag_last(step, |tagged| tagged.corrects = Some(original.seq));
        self.account_for_merged_reversal(step, ix, original);
        let seq = self.clock.last_seq;
        if let Some(time) = original.occurred_at {
            self.add_change_to_timeline(ix.slot(), seq, time, delta);
            // A count must absorb both the reversal and the rebooking of a match, or neither. The rebooking is judged by time alone.
            if by.code == Some(ReasonCode::Matched) {
                return self.is_counted(ix.slot(), time);
            }
        } else {
            // Only the ledger can place an undated reversal relative to a late count. A barrier makes earlier look-ups stale.
            self.undo.push(|| Undo::Timeline(self.timeline.mark(ix.slot())));
            let row = (ix.slot(), self.row_names(ix.slot()));
            self.timeline.push_barrier(&mut self.sums.keys, row, seq);
        }
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::ReversalAddedAfterCount) {
            return false;
        }
        self.was_balance_dropped(&original.row)
            || self
                .latest_count_of(ix.slot(), &original.row.item)
                .is_some_and(|count| count.includes(original, self.clock.utc()))
    }
}

/// Whether `original` is a movement of goods whose sign fits its kind. Counts and the movements of a merge are not.
fn is_reversible(original: &Original) -> bool {
    let has_its_sign = match original.kind {
        MovementKind::Received | MovementKind::TransferIn => original.delta > 0,
        MovementKind::Sold
        | MovementKind::Confirmed
        | MovementKind::TransferOut
        | MovementKind::WrittenOff => original.delta < 0,
        MovementKind::Adjusted => original.delta != 0,
        _ => false,
    };
    has_its_sign && !original.tagged.is_merge && original.delta.unsigned_abs() <= MAX_TOTAL
}

/// Takes a movement out of a row's balances and totals. With `reserves`, its units are reserved again. Returns `None` if a total
/// would leave its range.
fn take_back_movement(row: &mut Row, original: &Original, reserves: bool) -> Option<()> {
    let delta = -original.delta;
    let qty = original.delta.unsigned_abs();
    let total = match original.kind {
        // A merge has brought the units here as an adjustment.
        _ if original.row_number != Some(row.number.get()) => None,
        MovementKind::Sold | MovementKind::Confirmed => Some(&mut row.sold),
        MovementKind::Received => Some(&mut row.received),
        MovementKind::TransferIn => Some(&mut row.transferred_in),
        MovementKind::TransferOut => Some(&mut row.transferred_out),
        _ => None,
    };
    match total {
        Some(total) => *total = total.get().checked_sub(qty)?.try_into().ok()?,
        None => row.adjusted += delta,
    }
    if reserves {
        row.reserved += qty;
    } else {
        row.available += delta;
    }
    (row.can_change_by(0) && row.reserved.max(row.adjusted.unsigned_abs()) <= MAX_TOTAL).then_some(())
}
