//! The offset to UTC, and the corrections of a wrong clock.

use holdfast_model::{ClusterTime, CountTime, MAX_CLOCK_STEP_MS, Movement, Seq, UtcMillis};

use super::Naive;

/// A count that has followed a step back of the clock.
#[derive(Debug, Clone, Copy)]
pub struct MovedCount {
    at: ClusterTime,
    from: CountTime,
    to: CountTime,
}

fn recorded(count: CountTime) -> UtcMillis {
    match count {
        CountTime::Stated(time) | CountTime::Committed { at_utc: time, .. } => time,
        other => unreachable!("{other:?}"),
    }
}

fn is_ahead(time: UtcMillis, of: UtcMillis) -> bool {
    time.0.saturating_sub(of.0) > MAX_CLOCK_STEP_MS
}

impl Naive {
    pub(super) fn set_offset(&mut self, offset_ms: i64) {
        let step_ms = offset_ms.saturating_sub(self.utc_offset_ms.replace(offset_ms).unwrap_or(0));
        self.offsets.push((self.last_seq(), offset_ms));
        for position in 0..self.rows.len() {
            let Some(count) = self.rows[position].latest_count else { continue };
            let stands =
                |it: &MovedCount| it.to == count && self.now.since(it.at) <= self.config.event_window_ms;
            let from = self.rows[position].moved_count.filter(stands).map_or(count, |it| it.from);
            let to = self.out_of_future(count, |at| UtcMillis(at.0.saturating_add(step_ms)));
            let has_returned =
                !is_ahead(recorded(from), UtcMillis(recorded(count).0.saturating_add(step_ms)))
                    && !is_ahead(recorded(from), self.utc_now());
            let row = &mut self.rows[position];
            if step_ms < -MAX_CLOCK_STEP_MS && to != count {
                row.latest_count = Some(to);
                row.moved_count = Some(MovedCount { at: self.now, from, to });
            } else if step_ms > MAX_CLOCK_STEP_MS && has_returned {
                row.latest_count = Some(from);
                row.moved_count = None;
            }
        }
    }

    /// Dates a count again if it is in the future. `correct` replaces a stated time.
    pub(super) fn out_of_future(
        &self,
        count: CountTime,
        correct: impl Fn(UtcMillis) -> UtcMillis,
    ) -> CountTime {
        match count {
            CountTime::Stated(at) if is_ahead(at, self.utc_now()) => CountTime::Stated(correct(at)),
            CountTime::Committed { seq, at, at_utc } if is_ahead(at_utc, self.utc_now()) => {
                CountTime::Committed { seq, at, at_utc: at.to_utc(self.utc_offset_ms.unwrap_or(0)) }
            }
            _ => count,
        }
    }

    /// The offsets that were in force while `seq` was the last record. A look-up does not say which of them it saw.
    pub(super) fn offsets_at(&self, seq: Seq) -> Vec<i64> {
        let first = self.offsets.iter().rfind(|(after, _)| *after < seq).map_or(0, |(_, offset)| *offset);
        let later = self.offsets.iter().filter(|(after, _)| *after == seq).map(|(_, offset)| *offset);
        std::iter::once(first).chain(later).collect()
    }
}

/// Whether a clock that was ahead of `offset_ms` has dated a movement that was really committed by `time`.
pub fn is_misdated(movement: &Movement, offset_ms: i64, time: UtcMillis) -> bool {
    let committed = movement.at.to_utc(offset_ms);
    is_ahead(movement.at_utc, committed) && committed <= time
}
