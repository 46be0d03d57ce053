//! Moves counts that a wrong clock has dated in the future back into the past. Until its time came, such a count would absorb every
//! sale and supersede every recount. The ledger keeps the times that were stated.

use crate::commands::booking::notices::notice_cause;
use crate::commands::prelude::*;
use crate::tables::recent::Class;
use crate::tables::recent::typed::RedatedCount;
use crate::{CountTime, MAX_CLOCK_STEP_MS, notice_id};

/// The age that a count gets if the clock's error is unknown. A recount must come after it, even by a clock that is slightly behind.
const ASSUMED_AGE_MS: i64 = 60_000;

/// The most items that a store's notice lists, which keeps it within the size of a dead letter.
const MAX_LISTED_ITEMS: usize = 200;

const NOTICE_CODE: &str = "count_in_future";

impl Inventory {
    /// Redates counts if the cluster's UTC offset has jumped from `old_offset_ms` by more than the clocks of two leaders normally differ.
    #[inline]
    pub(crate) fn redate_counts_after_clock_step(&mut self, old_offset_ms: i64) {
        let step_ms = self.clock.utc().1.saturating_sub(old_offset_ms);
        if step_ms.saturating_abs() <= MAX_CLOCK_STEP_MS || !self.rules().clock_corrections {
            return;
        }
        if step_ms < 0 {
            self.move_counts_back(step_ms);
        } else {
            self.restore_moved_counts(step_ms);
        }
    }

    /// Shifts the counts that a backward clock step has left in the future by the same (negative) `step_ms`. It keeps their original times
    /// for [`Self::restore_moved_counts`], and scans every counted row.
    #[cold]
    fn move_counts_back(&mut self, step_ms: i64) {
        self.forget_agreements_after(UtcMillis(self.clock.utc().0.0.saturating_add(MAX_CLOCK_STEP_MS)));
        let earlier = self.standing_moves();
        for (position, (ix, count)) in (0..).zip(self.future_counts()) {
            let moved = self.redated(count, UtcMillis(count.recorded_utc().0.saturating_add(step_ms)));
            self.replace_latest_count(ix, moved);
            if position < Class::Redated.limit() {
                let original = earlier.get(&ix).map_or(count, |&(original, _)| original);
                let record = RedatedCount { row: ix, original: Some(original), moved: Some(moved) };
                self.recent_mut().redated().set(ix, record);
            }
        }
    }

    /// Gives redated counts their original times if a forward step returns the clock to where it was: the step back was the mistake.
    #[cold]
    fn restore_moved_counts(&mut self, step_ms: i64) {
        for (ix, (original, moved)) in self.standing_moves() {
            let moved_ms = original.recorded_utc().0.saturating_sub(moved.recorded_utc().0);
            if step_ms >= moved_ms.saturating_sub(MAX_CLOCK_STEP_MS) && !self.is_in_future(original) {
                self.replace_latest_count(ix, original);
                self.recent_mut().redated().remove(ix);
            }
        }
    }

    /// The original and the new time of each count that was redated within the event window and is still its row's latest.
    fn standing_moves(&self) -> BTreeMap<RowSlot, (CountTime, CountTime)> {
        let standing = self.recent.redated_counts().filter(|&(at, count)| {
            !self.is_past_window(at, self.config.event_window_ms)
                && self.timeline.of_row(count.row).latest_count == count.moved
        });
        standing.filter_map(|(_, count)| Some((count.row, count.original.zip(count.moved)?))).collect()
    }

    /// Redates the future counts left by model versions below 9. Balances may be wrong already, so a notice asks each store to recount.
    pub(crate) fn repair_future_counts(&mut self, step: &mut Step) {
        let assumed = UtcMillis(self.clock.utc().0.0.saturating_sub(ASSUMED_AGE_MS));
        let mut doubtful: BTreeMap<StoreId, BTreeSet<ItemId>> = BTreeMap::new();
        for (ix, times) in self.timeline.rows() {
            let Some(count) = times.latest_count else { continue };
            let has_absorbed = self.is_in_future(count) && !matches!(count, CountTime::Committed { .. });
            // A sale that is dated in the future appears to follow a count that includes it, and is subtracted twice.
            if has_absorbed || times.newest_stated.is_some_and(|time| self.is_ahead(time)) {
                let RowKey { store, item } = self.row_key(ix);
                doubtful.entry(store).or_default().insert(item);
            }
        }
        for (ix, count) in self.future_counts() {
            self.replace_latest_count(ix, self.redated(count, assumed));
        }
        step.notices.extend(doubtful.into_iter().map(|(store, items)| recount_notice(store, &items)));
    }

    /// The latest counts that are dated in the future. They are sorted by row, because the timeline's order differs between members.
    fn future_counts(&self) -> BTreeMap<RowSlot, CountTime> {
        let latest = self.timeline.rows().filter_map(|(ix, times)| Some((ix, times.latest_count?)));
        latest.filter(|&(_, count)| self.is_in_future(count)).collect()
    }

    /// Overwrites the time of a row's latest count in the timeline. Unlike [`Self::set_latest_count`], it writes no undo record.
    pub(super) fn replace_latest_count(&mut self, ix: RowSlot, count: CountTime) {
        let row = (ix, self.row_names(ix));
        self.timeline.set_latest_count(&mut self.sums.keys, row, count);
    }
}

/// The notice that asks a store to count `items` again, because a wrong clock may have corrupted their balances.
fn recount_notice(store: StoreId, items: &BTreeSet<ItemId>) -> Notice {
    // An id has no control characters.
    let quoted = |item: &ItemId| format!("\"{}\"", item.as_str().replace('\\', "\\\\").replace('"', "\\\""));
    let listed = Vec::from_iter(items.iter().take(MAX_LISTED_ITEMS).map(quoted)).join(",");
    let body = format!(r#"{{"notice":"{NOTICE_CODE}","items":{},"itemIds":[{listed}]}}"#, items.len());
    let reason = format!(
        "{NOTICE_CODE}: a clock was ahead when these items were counted or sold, so their stock may be wrong; count them again"
    );
    let reason = Reason::new(reason).expect("the text is short enough");
    Notice::raise(notice_id(NOTICE_CODE, store.as_str()), store, notice_cause(NOTICE_CODE), reason, body)
}
