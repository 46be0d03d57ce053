//! The time zone in which a report's days begin and end.

use std::ops::RangeInclusive;
use std::str::FromStr;

use holdfast_model::UtcMillis;
use jiff::Timestamp;
use jiff::tz::{TimeZone, TimeZoneDatabase};

use crate::Day;
use crate::day::quarter_starts;

/// An IANA time zone. Its rules are compiled in, so that a report does not depend on the machine that serves it.
#[derive(Debug, Clone)]
pub struct Zone(TimeZone);

impl Zone {
    /// The zone of a report that names none.
    pub const UTC: Self = Self(TimeZone::UTC);

    /// The name as the database spells it.
    #[must_use]
    pub fn name(&self) -> &str {
        self.0.iana_name().unwrap_or("UTC")
    }

    /// The local day on which `time` falls.
    #[must_use]
    pub fn day_of(&self, time: UtcMillis) -> Day {
        let offset_seconds =
            Timestamp::from_millisecond(time.0).map_or(0, |at| self.0.to_offset(at).seconds());
        Day::of(UtcMillis(time.0 + i64::from(offset_seconds) * 1000))
    }

    /// The first and the last millisecond of the local `days`. Every zone's midnight is at a quarter of an hour of UTC.
    #[must_use]
    pub fn times_of(&self, days: RangeInclusive<Day>) -> RangeInclusive<UtcMillis> {
        let start = |day: Day| {
            let mut quarters = (day.0 - 1..=day.0 + 1).map(Day).flat_map(quarter_starts);
            quarters.find(|&at| self.day_of(at) >= day).unwrap_or(day.start())
        };
        start(*days.start())..=UtcMillis(start(Day(days.end().0 + 1)).0 - 1)
    }
}

impl FromStr for Zone {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let known = TimeZoneDatabase::bundled().get(name).ok().filter(|zone| !zone.is_unknown());
        known.map(Self).ok_or_else(|| {
            format!("unknown time zone {name:?}; use an IANA name such as Europe/London or UTC")
        })
    }
}
