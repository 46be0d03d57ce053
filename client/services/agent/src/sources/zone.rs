//! Notices a wrong `time_zone`: the till's new rows are then dated whole half hours from the moment at which they appear.

use holdfast_api::time::rfc3339;
use holdfast_sdk::model::UtcMillis;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::app::App;
use crate::input::Input;
use crate::tills::config::Source;

/// The part of a source under which the view keeps the result. No file has this name.
const PART: &str = "/zone";
const MINUTE_MS: i64 = 60_000;
const STEP_MS: i64 = 30 * MINUTE_MS;
const MAX_OFFSET_MS: i64 = 14 * 60 * MINUTE_MS;
/// It covers a clock without NTP, and times without seconds.
const TOLERANCE_MS: i64 = 90_000;
/// A row that is further ahead than this has a wrong zone, however long ago it was written.
const MAX_AHEAD_MS: i64 = 10 * MINUTE_MS;
/// A row that may have been written longer ago than this says nothing about a zone that is behind.
const MAX_DELAY_MS: i64 = 5 * MINUTE_MS;
/// Once a row has been on time, this many must have the same offset, because one may be a parked receipt.
const ROWS_TO_DOUBT: u32 = 3;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Finding {
    /// The setting that the finding is about.
    zone: Option<String>,
    /// How far ahead the till's times are read. `None` until a row has shown it.
    offset_ms: Option<i64>,
    /// When that offset was found.
    since_ms: i64,
}

#[derive(Default)]
pub struct ZoneWatch {
    finding: Finding,
    stored: Option<Finding>,
    /// The offset of the latest rows, how many have had it, and the time of the last.
    run: (i64, u32, i64),
}

impl ZoneWatch {
    /// Takes in the times of rows that have just appeared, and were written at most `delay_ms` ago. This call blocks.
    pub fn observe(&mut self, app: &App, source: &Source, times_ms: &[i64], delay_ms: i64) {
        let zone = source.mapping.zone_name();
        if self.stored.is_none() {
            let known = app.view.lock().source_position::<Finding>(&source.name, PART).ok().flatten();
            let new = Finding { zone: zone.map(str::to_owned), ..Finding::default() };
            if let Some(known) =
                known.as_ref().filter(|it| it.zone != new.zone && it.offset_ms.is_some_and(|ms| ms != 0))
                && super::append(app, &source.name, vec![correction_notice(source, known)]).is_err()
            {
                return;
            }
            self.finding = known.filter(|known| known.zone == new.zone).unwrap_or(new);
        }
        if app.clock.is_synchronised() && source.mapping.has_clock_times() {
            for &time_ms in times_ms {
                self.note(time_ms, app.clock.now_ms(), delay_ms);
            }
        }
        if self.stored.as_ref() != Some(&self.finding) {
            app.set_warning(&format!("{}{PART}", source.name), self.warning(source));
            // If this fails, the next rows show the offset again.
            _ = app.view.lock().set_source_position(&source.name, PART, &self.finding);
            self.stored = Some(self.finding.clone());
        }
    }

    fn note(&mut self, time_ms: i64, now_ms: i64, delay_ms: i64) {
        let Some(offset_ms) = offset_ms(time_ms - now_ms, delay_ms).filter(|_| time_ms != self.run.2) else {
            return;
        };
        let rows = if offset_ms == self.run.0 { self.run.1 + 1 } else { 1 };
        self.run = (offset_ms, rows, time_ms);
        let is_shown = offset_ms == 0 || self.finding.offset_ms.is_none() || rows >= ROWS_TO_DOUBT;
        if is_shown && self.finding.offset_ms != Some(offset_ms) {
            self.finding.since_ms = now_ms;
            self.finding.offset_ms = Some(offset_ms);
        }
    }

    fn warning(&self, source: &Source) -> Option<String> {
        let offset_ms = self.finding.offset_ms.filter(|ms| *ms != 0)?;
        Some(format!("source {}: {}", source.name, describe(offset_ms, source)))
    }
}

/// The warning ends when the setting is corrected, but the rows that were booked meanwhile keep their wrong times.
fn correction_notice(source: &Source, finding: &Finding) -> Input {
    let since = rfc3339(UtcMillis(finding.since_ms));
    Input::Notice {
        cause: "rows_misdated",
        body: json!({"source": source.name, "since": since, "offsetMs": finding.offset_ms}),
        detail: format!(
            "source {}: its rows had a wrong time_zone from {since} until now, so a count in that period may have missed or \
             absorbed sales; count those items again, then delete this notice",
            source.name
        ),
    }
}

/// The offset that a row shows which is dated `ahead_ms` from now, if it shows one.
pub fn offset_ms(ahead_ms: i64, delay_ms: i64) -> Option<i64> {
    let offset_ms = (ahead_ms - TOLERANCE_MS + STEP_MS - 1).div_euclid(STEP_MS) * STEP_MS;
    let is_exact = delay_ms <= MAX_DELAY_MS && offset_ms <= ahead_ms + delay_ms + TOLERANCE_MS;
    ((is_exact || ahead_ms > MAX_AHEAD_MS) && offset_ms.abs() <= MAX_OFFSET_MS).then_some(offset_ms)
}

pub fn describe(offset_ms: i64, source: &Source) -> String {
    let minutes = offset_ms.abs() / MINUTE_MS;
    let (sign, side) = if offset_ms > 0 { ('+', "ahead of") } else { ('-', "behind") };
    format!(
        "its new rows are dated {} h {side} the present ({sign}{:02}:{:02}), so time_zone ({}) or the till's clock is wrong; \
         correct it, then count the items that were counted meanwhile",
        minutes as f64 / 60.0,
        minutes / 60,
        minutes % 60,
        source.mapping.zone_name().unwrap_or("not set")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The offset in minutes after rows that appear a second apart, each dated some minutes from then.
    fn offset_after(rows: &[i64]) -> Option<i64> {
        let mut watch = ZoneWatch::default();
        for (second, minutes) in (1..).zip(rows) {
            watch.note(second * 1000 + minutes * MINUTE_MS, second * 1000 + 400, 1000);
        }
        watch.finding.offset_ms.map(|ms| ms / MINUTE_MS)
    }

    #[test]
    fn a_wrong_zone_shows_in_the_first_row_and_a_changed_one_in_three() {
        assert_eq!([&[-300][..], &[330], &[119]].map(offset_after), [-300, 330, 120].map(Some));
        assert_eq!(offset_after(&[0, 60, 60, 60]), Some(60));
        assert_eq!(offset_after(&[-300, 0]), Some(0));
    }

    #[test]
    fn parked_and_back_dated_receipts_show_no_offset() {
        assert_eq!(offset_after(&[-17, -44, -1440, 3]), None);
        assert_eq!(offset_after(&[0, -60, -60, 0, -60, -30]), Some(0));
        assert_eq!(offset_ms(-60 * MINUTE_MS, i64::from(u32::MAX)), None);
    }
}
