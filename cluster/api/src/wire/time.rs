//! Formats and parses the RFC 3339 timestamps of request and response bodies, with millisecond precision.
//!
//! An offset, or the binary encoding, lets a request state a time outside the years 1 to 9999. Parsing keeps it exact, because it is
//! part of the request's fingerprint. Responses have the nearest time within those years.

use std::fmt;
use std::str::FromStr;

use chrono::{DateTime, Datelike, NaiveDateTime};
use holdfast_model::UtcMillis;
use serde::{Deserialize, Deserializer, Serialize};

const MS_PER_DAY: i64 = 86_400_000;

/// `0000-01-01T00:00:00.000Z`, the first time that a request can state in UTC.
const YEAR_ZERO: UtcMillis = UtcMillis(UtcMillis::EARLIEST.0 - 366 * MS_PER_DAY);

/// The `occurredAt` of a request: RFC 3339 with any offset, kept to the millisecond.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Timestamp(UtcMillis);

impl Timestamp {
    /// The time in UTC.
    #[must_use]
    pub const fn get(self) -> UtcMillis {
        self.0
    }
}

impl From<UtcMillis> for Timestamp {
    fn from(at: UtcMillis) -> Self {
        Self(at)
    }
}

impl FromStr for Timestamp {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        parse(text).map(Self).ok_or_else(|| {
            format!("occurredAt must be RFC 3339, such as 2026-11-24T13:05:00Z or 2026-11-24T14:05:00+01:00, got {text:?}")
        })
    }
}

impl TryFrom<String> for Timestamp {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Timestamp> for String {
    fn from(time: Timestamp) -> Self {
        unclamped(time.0.clamp(YEAR_ZERO, UtcMillis::LATEST))
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&String::from(*self))
    }
}

#[cfg(feature = "openapi")]
impl schemars::JsonSchema for Timestamp {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Timestamp".into()
    }

    fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        crate::openapi::utc(generator)
    }
}

/// Parses the time in the request member or query parameter `name`, if it is present.
///
/// # Errors
/// If the text is not RFC 3339.
pub fn parse_member(name: &str, text: Option<&str>) -> Result<Option<UtcMillis>, String> {
    let invalid = |text| format!("{name} must be RFC 3339, such as 2026-11-24T13:05:00Z, got {text:?}");
    text.map(|text| parse(text).ok_or_else(|| invalid(text))).transpose()
}

/// Formats a time in UTC, such as `2026-11-24T13:05:00.250Z`. A time outside the years 1 to 9999 becomes the nearest one within them.
#[must_use]
pub fn rfc3339(at: UtcMillis) -> String {
    #[cfg(feature = "planted-bugs")]
    if holdfast_model::planted::is(holdfast_model::planted::Bug::TimeBeyondYear9999) {
        return unclamped(at);
    }
    unclamped(at.readable())
}

/// Decodes a response's time that a request has stated. A node on release 0.3 writes it [`unclamped`].
pub(crate) fn stated<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    let text = Option::<String>::deserialize(deserializer)?;
    #[cfg(feature = "planted-bugs")]
    if holdfast_model::planted::is(holdfast_model::planted::Bug::TimeBeyondYear9999) {
        return Ok(text);
    }
    Ok(text.map(|text| exceeded_bound(&text).map_or(text, rfc3339)))
}

/// The end of the readable range beyond which the output of [`unclamped`] lies, if any.
fn exceeded_bound(text: &str) -> Option<UtcMillis> {
    let year = text.get(..text.len().checked_sub("-01-01T00:00:00.000Z".len())?)?;
    match year.parse::<i64>().ok().filter(|_| text[year.len()..].starts_with('-'))? {
        ..=0 => Some(UtcMillis::EARLIEST),
        1..=9999 => None,
        10_000.. => Some(UtcMillis::LATEST),
    }
}

/// Like [`rfc3339`], but writes any year in full, which may not be RFC 3339. It is for input that is validated or hashed later.
#[must_use]
pub fn unclamped(at: UtcMillis) -> String {
    let (days, in_day) = (at.0.div_euclid(MS_PER_DAY), at.0.rem_euclid(MS_PER_DAY));
    let (year, month, day) = civil(days);
    let (hour, minute) = (in_day / 3_600_000, in_day / 60_000 % 60);
    let (second, milli) = (in_day / 1000 % 60, in_day % 1000);
    if !(0..=9999).contains(&year) {
        return format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{milli:03}Z");
    }
    // Timestamps are on the hot path of responses, and `format!` costs more than the rest of this function.
    let mut text = *b"0000-00-00T00:00:00.000Z";
    let ends = [(4, year), (7, month), (10, day), (13, hour), (16, minute), (19, second), (23, milli)];
    for (mut place, mut number) in ends {
        while number > 0 {
            place -= 1;
            text[place] += (number % 10) as u8;
            number /= 10;
        }
    }
    String::from_utf8(text.to_vec()).unwrap_or_default()
}

/// Parses an RFC 3339 timestamp with any offset. Digits beyond milliseconds are dropped, and a leap second becomes the first second
/// of the next minute.
#[must_use]
pub fn parse(text: &str) -> Option<UtcMillis> {
    let strict = DateTime::parse_from_rfc3339(text).ok().map(|time| time.timestamp_millis());
    strict.or_else(|| parse_unpadded_utc(text)).map(UtcMillis)
}

/// Parses UTC timestamps such as `2026-1-5T9:05:00Z`. They are not RFC 3339, but released clients may rely on them.
fn parse_unpadded_utc(text: &str) -> Option<i64> {
    let text = text.strip_suffix(['Z', 'z'])?.replacen(['t', ' '], "T", 1);
    let time = NaiveDateTime::parse_from_str(text.strip_suffix('.').unwrap_or(&text), "%Y-%m-%dT%H:%M:%S%.f")
        .ok()?;
    (0..=9999).contains(&time.year()).then(|| time.and_utc().timestamp_millis())
}

/// Converts days since 1970-01-01 to the year, month and day in the proleptic Gregorian calendar. The calculation starts each year
/// in March, so that the leap day comes last.
fn civil(days: i64) -> (i64, i64, i64) {
    let shifted = days + 719_468;
    let (era, day_of_era) = (shifted.div_euclid(146_097), shifted.rem_euclid(146_097));
    let year_of_era = (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let march_month = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * march_month + 2) / 5 + 1;
    let month = if march_month < 10 { march_month + 3 } else { march_month - 9 };
    (era * 400 + year_of_era + i64::from(month <= 2), month, day)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timestamps_round_trip_and_invalid_ones_are_rejected() {
        for (ms, text) in [
            (0, "1970-01-01T00:00:00.000Z"),
            (951_782_400_000, "2000-02-29T00:00:00.000Z"),
            (1_513_468_828_000, "2017-12-17T00:00:28.000Z"),
            (1_795_525_500_250, "2026-11-24T13:05:00.250Z"),
            (-1, "1969-12-31T23:59:59.999Z"),
        ] {
            assert_eq!(rfc3339(UtcMillis(ms)), text);
            assert_eq!(parse(text), Some(UtcMillis(ms)));
        }
        assert_eq!(parse("2017-12-17T00:00:28Z"), Some(UtcMillis(1_513_468_828_000)));
        for bad in [
            "",
            "2017-12-17",
            "2017-02-30T00:00:00Z",
            "2017-12-17T24:00:00Z",
            "2017-12-17T00:00:00",
            "2017-12-17T00:00:00+24:00",
            "2017-12-17T00:00:00+0100",
            "x",
        ] {
            assert_eq!(parse(bad), None, "{bad}");
        }
    }

    #[test]
    fn every_form_of_rfc_3339_is_accepted() {
        for (text, utc) in [
            ("2026-12-31T23:30:00+00:00", "2026-12-31T23:30:00.000Z"),
            ("2026-12-31T23:30:00-00:00", "2026-12-31T23:30:00.000Z"),
            ("2026-12-31T23:30:00-03:00", "2027-01-01T02:30:00.000Z"),
            ("2028-03-01T05:00:00.5+05:45", "2028-02-29T23:15:00.500Z"),
            ("2026-01-31t08:00:00.123999999999z", "2026-01-31T08:00:00.123Z"),
            ("2026-01-30 08:00:00+01:00", "2026-01-30T07:00:00.000Z"),
            ("1990-12-31T15:59:60-08:00", "1991-01-01T00:00:00.000Z"),
            ("2026-1-5T9:05:00Z", "2026-01-05T09:05:00.000Z"),
        ] {
            assert_eq!(parse(text).map(rfc3339).as_deref(), Some(utc), "{text}");
        }
    }
}
