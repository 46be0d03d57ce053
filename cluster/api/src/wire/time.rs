//! Formats and parses the RFC 3339 timestamps of request and response bodies, with millisecond precision.
//!
//! An offset, or the binary encoding, lets a request state a time outside the years 1 to 9999. Parsing keeps it exact, because it is
//! part of the request's fingerprint. Responses have the nearest time within those years.

use std::fmt::{self, Write};
use std::str::FromStr;

use chrono::{DateTime, Datelike, NaiveDateTime};
use holdfast_model::UtcMillis;
use serde::{Deserialize, Serialize};

const MS_PER_DAY: i64 = 86_400_000;

/// The Gregorian calendar repeats every 400 years, which are 146,097 days.
const CYCLE_YEARS: i64 = 400;
const CYCLE_MS: i64 = 146_097 * MS_PER_DAY;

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

/// Like [`rfc3339`], but writes any year in full, which may not be RFC 3339. It is for input that is validated or hashed later.
#[must_use]
pub fn unclamped(at: UtcMillis) -> String {
    // chrono ends at the year 262,142 and puts a sign before years above 9999, so it formats the same date in 1970 to 2369.
    let (cycles, in_cycle_ms) = (at.0.div_euclid(CYCLE_MS), at.0.rem_euclid(CYCLE_MS));
    let second =
        DateTime::from_timestamp(in_cycle_ms / 1000, 0).expect("the time is before 2370").naive_utc();
    let mut text = String::with_capacity("1970-01-01T00:00:00.000Z".len());
    write!(text, "{second:?}.{:03}Z", in_cycle_ms % 1000).expect("a string takes any text");
    if cycles != 0 {
        text.replace_range(..4, &format!("{:04}", i64::from(second.year()) + cycles * CYCLE_YEARS));
    }
    text
}

/// Parses an RFC 3339 timestamp with any offset. Digits beyond milliseconds are dropped, and a leap second becomes the first second
/// of the next minute.
#[must_use]
pub fn parse(text: &str) -> Option<UtcMillis> {
    let strict = DateTime::parse_from_rfc3339(text).ok().map(|time| time.timestamp_millis());
    strict.or_else(|| parse_unpadded_utc(text)).map(UtcMillis)
}

/// Parses UTC timestamps such as `2026-1-5T9:05:00Z`. They are not RFC 3339, but an agent's outbox and a dead letter
/// keep an accepted event's text as it was sent, and parse it again to book it.
fn parse_unpadded_utc(text: &str) -> Option<i64> {
    let text = text.strip_suffix(['Z', 'z'])?.replacen(['t', ' '], "T", 1);
    let time = NaiveDateTime::parse_from_str(text.strip_suffix('.').unwrap_or(&text), "%Y-%m-%dT%H:%M:%S%.f")
        .ok()?;
    (0..=9999).contains(&time.year()).then(|| time.and_utc().timestamp_millis())
}

/// Formats a day that is counted from 1 January 1970, as in `2026-11-24`.
#[must_use]
pub fn date(day: i64) -> String {
    rfc3339(UtcMillis(day.saturating_mul(86_400_000))).split('T').next().unwrap_or_default().to_owned()
}

/// The inverse of [`date`].
#[must_use]
pub fn parse_date(text: &str) -> Option<i64> {
    parse(&format!("{text}T00:00:00Z")).map(|start| start.0.div_euclid(86_400_000))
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

    /// Agents hash this text, so it is storage format.
    #[test]
    fn unclamped_writes_any_year_in_full() {
        for (ms, text) in [
            (i64::MIN, "-292275055-05-16T16:47:04.192Z"),
            (-93_692_592_000_001, "-1000-12-31T23:59:59.999Z"),
            (-62_167_219_200_001, "-001-12-31T23:59:59.999Z"),
            (-62_167_219_200_000, "0000-01-01T00:00:00.000Z"),
            (CYCLE_MS - 1, "2369-12-31T23:59:59.999Z"),
            (CYCLE_MS, "2370-01-01T00:00:00.000Z"),
            (253_402_300_799_999, "9999-12-31T23:59:59.999Z"),
            (253_402_300_800_000, "10000-01-01T00:00:00.000Z"),
            (253_407_398_400_007, "10000-02-29T00:00:00.007Z"),
            (i64::MAX, "292278994-08-17T07:12:55.807Z"),
        ] {
            assert_eq!(unclamped(UtcMillis(ms)), text);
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
