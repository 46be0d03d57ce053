//! A store's opening hours. Only time in which the store is open counts towards its silence limit, so a store that is switched off
//! overnight raises no alarm until it should have opened.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const MINUTES_PER_DAY: i64 = 24 * 60;
/// How many days ahead the next opening is looked for.
const HORIZON_DAYS: usize = 360;

/// The start and the end of an opening, in minutes after the midnight that precedes its start.
type Opening = (i64, i64);

#[derive(Debug, Clone)]
pub struct OpeningHours {
    zone: TimeZone,
    /// Monday first.
    weekdays: [Vec<Opening>; 7],
    /// The dates that differ from their weekday.
    dates: BTreeMap<Date, Vec<Opening>>,
}

/// Looks up a time zone by its IANA name.
pub fn time_zone(name: &str) -> Result<TimeZone, String> {
    TimeZone::get(name)
        .map_err(|_| format!("time_zone must be a name such as Europe/London or UTC, got {name:?}"))
}

impl OpeningHours {
    /// Parses entries that are separated by commas. Each has days or a date, and then times or `closed`.
    pub fn parse(text: &str, zone: Option<TimeZone>) -> Result<Self, String> {
        let zone = zone.unwrap_or_else(TimeZone::system);
        let mut hours = Self { zone, weekdays: Default::default(), dates: BTreeMap::new() };
        for entry in text.split(',').map(str::trim) {
            hours.add(&entry.to_ascii_lowercase()).ok_or_else(|| {
                format!("expected entries such as Mon-Sat 08:00-20:00 or 2027-12-25 closed, got {entry:?}")
            })?;
        }
        if hours.weekdays.iter().all(Vec::is_empty) {
            return Err(
                "the store is closed on every day of the week; add an entry such as Mon-Sat 08:00-20:00"
                    .into(),
            );
        }
        hours.weekdays.iter_mut().chain(hours.dates.values_mut()).for_each(|day| day.sort_unstable());
        Ok(hours)
    }

    fn add(&mut self, entry: &str) -> Option<()> {
        let (days, times) = entry.split_once(' ')?;
        let openings: Vec<Opening> = match times.trim() {
            "closed" => Vec::new(),
            times => times.split_whitespace().map(opening).collect::<Option<_>>()?,
        };
        if let Ok(date) = days.parse::<Date>() {
            self.dates.entry(date).or_default().extend(openings);
            return Some(());
        }
        let (first, last) = days.split_once('-').unwrap_or((days, days));
        let [first, last] = [first, last].map(|name| DAYS.iter().position(|day| *day == name));
        let (first, last) = (first?, last?);
        for day in first..=last + if last < first { 7 } else { 0 } {
            self.weekdays[day % 7].extend(&openings);
        }
        Some(())
    }

    /// How long it takes from `from_ms` until the store has been open for `open_time`.
    pub fn elapsed_until_open_for(&self, from_ms: i64, open_time: Duration) -> Duration {
        let Ok(from) = Timestamp::from_millisecond(from_ms) else { return open_time };
        // An opening of the day before can last beyond midnight.
        let first = self.zone.to_datetime(from).date().saturating_sub(SignedDuration::from_hours(24));
        let days = std::iter::successors(Some(first), |date| date.tomorrow().ok()).take(HORIZON_DAYS);
        let (mut counted_to, mut left_ms) =
            (from_ms, i64::try_from(open_time.as_millis()).unwrap_or(i64::MAX));
        for (start, end) in days.flat_map(|date| self.openings_on(date)) {
            let start = start.max(counted_to);
            if end - start >= left_ms {
                return Duration::from_millis((start + left_ms).abs_diff(from_ms));
            }
            (left_ms, counted_to) = (left_ms - (end - start).max(0), counted_to.max(end));
        }
        Duration::from_secs(HORIZON_DAYS as u64 * 86_400)
    }

    /// The openings that start on a date, in milliseconds since the Unix epoch.
    fn openings_on(&self, date: Date) -> impl Iterator<Item = (i64, i64)> {
        let weekday = usize::from(date.weekday().to_monday_zero_offset().unsigned_abs());
        let instant = move |minutes| {
            let local =
                date.to_datetime(Time::midnight()).checked_add(SignedDuration::from_mins(minutes)).ok()?;
            Some(self.zone.to_timestamp(local).ok()?.as_millisecond())
        };
        let openings = self.dates.get(&date).unwrap_or(&self.weekdays[weekday]);
        openings.iter().filter_map(move |&(start, end)| instant(start).zip(instant(end)))
    }
}

fn opening(text: &str) -> Option<Opening> {
    let minutes = |time: &str| {
        let (hours, minutes) = time.split_once(':')?;
        let (hours, minutes) = (i64::from(hours.parse::<u8>().ok()?), i64::from(minutes.parse::<u8>().ok()?));
        Some(hours * 60 + minutes).filter(|total| minutes < 60 && *total <= MINUTES_PER_DAY)
    };
    let (start, end) = text.split_once('-')?;
    let (start, end) = (minutes(start)?, minutes(end)?);
    Some((start, if end <= start { end + MINUTES_PER_DAY } else { end }))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// When a store in London becomes silent, if it has a limit of three minutes and last reported at `from`.
    fn deadline(hours: &str, from: &str) -> String {
        let hours = OpeningHours::parse(hours, Some(time_zone("Europe/London").unwrap())).unwrap();
        let from: Timestamp = from.parse().unwrap();
        (from + hours.elapsed_until_open_for(from.as_millisecond(), Duration::from_secs(180))).to_string()
    }

    #[test]
    fn only_opening_time_counts_towards_the_limit() {
        let week = "Mon-Sat 08:00-12:00 14:00-20:00, 2027-03-26 closed";
        for (from, expected) in [
            ("2027-03-24T10:00:00Z", "2027-03-24T10:03:00Z"),
            ("2027-03-24T11:59:00Z", "2027-03-24T14:02:00Z"),
            ("2027-03-24T20:30:00Z", "2027-03-25T08:03:00Z"),
            // A holiday.
            ("2027-03-25T20:30:00Z", "2027-03-27T08:03:00Z"),
            // A Sunday on which the clocks go forward.
            ("2027-03-27T20:30:00Z", "2027-03-29T07:03:00Z"),
        ] {
            assert_eq!(deadline(week, from), expected, "{from}");
        }
    }

    #[test]
    fn an_opening_can_last_beyond_midnight() {
        assert_eq!(deadline("Fri-Mon 18:00-02:00", "2027-01-05T01:00:00Z"), "2027-01-05T01:03:00Z");
        assert_eq!(deadline("Fri-Mon 18:00-02:00", "2027-01-05T02:00:00Z"), "2027-01-08T18:03:00Z");
    }

    #[test]
    fn malformed_hours_are_refused() {
        for text in
            ["", "Mon", "Mon 8-20", "Mon 08:60-20:00", "Mon 08:00-25:00", "Xyz 08:00-20:00", "Mon closed"]
        {
            assert!(OpeningHours::parse(text, Some(TimeZone::UTC)).is_err(), "{text}");
        }
    }
}
