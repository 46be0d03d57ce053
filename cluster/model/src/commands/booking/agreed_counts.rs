//! An *agreement* records the rows that matched an import. Each has an *entry* there: a count that changed nothing and has no movement.
//!
//! > While an entry has no movement, taking it away changes no balance.
//!
//! A late change, a late count or the withdrawal of a count can end that for the first entry that follows it in time. That entry is
//! then *materialised*: it is booked as the count of 0 difference that it stands for. Readers of the ledger thus see every count that
//! explains a correction, and an undo finds it among its run's movements.

use super::live_row::LiveRow;
use crate::commands::prelude::*;
use crate::tables::agreements::AgreementPlace;

impl Inventory {
    /// Books the first agreement entry at or after `time`, because it absorbs a late fact of that time and the ledger must show why. Does
    /// nothing if the row's latest booked count lies between the two, because that count absorbs the fact instead.
    #[inline]
    pub(super) fn materialise_for_late_fact(&mut self, step: &mut Step, ix: LiveRow, time: UtcMillis) {
        let Some(agreed_at) = self.first_agreed_from(ix.slot(), time) else { return };
        // The comparison with `time` is strict, because a late count takes the place of a booked one with the same time.
        let booked_at = self.timeline.of_row(ix.slot()).latest_count.map(|count| count.utc(self.clock.utc()));
        let is_absorbed_by_booked_count = booked_at.is_some_and(|at| time < at && at < agreed_at);
        if !is_absorbed_by_booked_count {
            self.materialise_from(step, ix, time);
        }
    }

    /// Like [`Self::materialise_for_late_fact`], for a late count. It replaces an entry of its own time, so both that and the next are
    /// booked.
    pub(crate) fn materialise_for_late_count(&mut self, step: &mut Step, ix: LiveRow, time: UtcMillis) {
        if self.first_agreed_from(ix.slot(), time) == Some(time) {
            self.materialise_from(step, ix, time);
        }
        self.materialise_for_late_fact(step, ix, time);
    }

    /// Books the row's first agreement entry at or after `time`, and any others of the same time, so that the ledger keeps their order.
    pub(crate) fn materialise_from(&mut self, step: &mut Step, ix: LiveRow, time: UtcMillis) {
        let Some(agreed_at) = self.first_agreed_from(ix.slot(), time) else { return };
        #[cfg(feature = "planted-bugs")]
        if crate::planted::is(crate::planted::Bug::AgreedCountStaysUnbooked) {
            return;
        }
        let is_same_time =
            |&place: &AgreementPlace| self.agreements.get(place).terms.occurred_at == agreed_at;
        for place in Vec::from_iter(self.agreements_of_row(ix.slot()).filter(is_same_time)) {
            self.materialise(step, ix, place);
        }
    }

    /// Materialises the row's latest count, if that is an agreement's entry.
    pub(crate) fn materialise_latest(&mut self, step: &mut Step, ix: LiveRow) {
        if let Some(place) = self.latest_agreement(ix.slot()) {
            self.materialise_from(step, ix, self.agreements.get(place).terms.occurred_at);
        }
    }

    /// The time of the row's first agreement entry at or after `time`.
    #[inline]
    fn first_agreed_from(&self, ix: RowSlot, time: UtcMillis) -> Option<UtcMillis> {
        let newest = self.agreements.of_store(self.rows.get(ix).store).last()?;
        if newest.terms.occurred_at < time {
            return None;
        }
        self.agreements_of_row(ix)
            .map(|place| self.agreements.get(place).terms.occurred_at)
            .find(|&at| at >= time)
    }

    /// Replaces the row's entry in the agreement at `place` with a `Counted` movement of 0 units that has the entry's time, run and actor.
    fn materialise(&mut self, step: &mut Step, ix: LiveRow, place: AgreementPlace) {
        let agreement = self.agreements.get(place);
        let (run, time, actor) = (agreement.run, agreement.count_time(), agreement.terms.actor.clone());
        self.leave_agreement(ix.slot(), place);
        let cause = Cause::Fact(self.fact_cause(ix.slot(), None, Some(time.recorded_utc())));
        let by = Attribution { actor: actor.as_ref(), ..Attribution::default() };
        self.book(step, by, ix, (MovementKind::Counted, 0, cause));
        self.tag_last(step, |tagged| {
            tagged.run = Some(run);
            tagged.book_entry = true;
            tagged.agreed = Some(time);
        });
        self.extend_run(run, self.clock.last_seq);
        // The entry becomes the row's latest booked count, unless the row has a later one.
        let booked = self.timeline.of_row(ix.slot()).latest_count;
        let later = booked.filter(|&booked| time.is_before(booked, self.clock.utc()));
        self.set_latest_count(ix.slot(), later.or(Some(time)));
    }

    /// Takes a row that is being removed out of its agreements, because its slot is used again if it returns.
    pub(crate) fn leave_agreements(&mut self, ix: RowSlot) {
        for place in Vec::from_iter(self.agreements_of_row(ix)) {
            self.leave_agreement(ix, place);
        }
    }

    /// Removes the row's entry from the agreement at `place`, with an undo record.
    fn leave_agreement(&mut self, ix: RowSlot, place: AgreementPlace) {
        let ordinal = self.rows.ordinal(ix);
        self.undo.push(|| Undo::AgreedRow(place, ordinal));
        self.agreements.set_rows(&mut self.sums.keys, place, &[ordinal], false);
    }
}
