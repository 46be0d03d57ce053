//! Calendar days, and their quarters of an hour.

use std::fmt;

use holdfast_api::time;
use holdfast_model::{Movement, UtcMillis};

const DAY_MS: i64 = 86_400_000;
pub const QUARTER_MS: i64 = 900_000;
pub const QUARTERS_PER_DAY: usize = (DAY_MS / QUARTER_MS) as usize;

/// A date, counted from 1 January 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Day(pub i64);

impl Day {
    /// The day on which `time` falls in UTC.
    #[must_use]
    pub const fn of(time: UtcMillis) -> Self {
        Self(time.0.div_euclid(DAY_MS))
    }

    /// When the day begins in UTC.
    pub(crate) const fn start(self) -> UtcMillis {
        UtcMillis(self.0 * DAY_MS)
    }

    /// Parses a date such as `2026-11-24`.
    #[must_use]
    pub fn parse(date: &str) -> Option<Self> {
        time::parse_date(date).map(Self)
    }
}

impl fmt::Display for Day {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&time::date(self.0))
    }
}

/// The quarter of an hour of its UTC day in which `time` falls.
pub const fn quarter_of(time: UtcMillis) -> u8 {
    (time.0.rem_euclid(DAY_MS) / QUARTER_MS) as u8
}

/// When each quarter of a UTC day begins.
pub fn quarter_starts(day: Day) -> [UtcMillis; QUARTERS_PER_DAY] {
    std::array::from_fn(|quarter| UtcMillis(day.0 * DAY_MS + quarter as i64 * QUARTER_MS))
}

/// When a movement occurred. A reversal has the time of its original.
pub fn occurred(movement: &Movement) -> UtcMillis {
    let reversed = movement.reversal().map(|reversal| reversal.occurred_at);
    reversed.or_else(|| movement.fact()?.occurred_at).unwrap_or(movement.at_utc)
}
