//! Measures time by a store's sales, so that a night, a holiday or an offline till is no silence of any one row.

use std::collections::BTreeMap;

use holdfast_model::UtcMillis;

/// Minutes since 1970.
pub type Minute = i32;

pub const HOUR: Minute = 60;
pub const DAY: Minute = 24 * HOUR;

/// How far back the store's sales are kept.
pub const MEMORY: Minute = 120 * DAY;

/// The age at which a sale has lost 63 % of its weight in a rate.
const DECAY: Minute = 21 * DAY;

pub fn minute_of(time: UtcMillis) -> Minute {
    (time.0 / 60_000).clamp(0, (Minute::MAX / 2).into()) as Minute
}

pub fn time_of(minute: Minute) -> UtcMillis {
    UtcMillis(i64::from(minute) * 60_000)
}

pub fn decay(age: Minute) -> f64 {
    (-f64::from(age) / f64::from(DECAY)).exp()
}

pub struct TradingClock {
    pub now: Minute,
    /// When the store's evidence begins.
    pub start: Minute,
    first_hour: Minute,
    /// The trading days before each hour: plain, and weighted by their age.
    before: Vec<[f64; 2]>,
}

impl TradingClock {
    pub fn new(hourly_sales: &BTreeMap<Minute, u32>, since: Option<Minute>, now: UtcMillis) -> Self {
        let now = minute_of(now);
        let start = since.unwrap_or(now).clamp(now - MEMORY, now);
        let hours = start / HOUR..=now / HOUR;
        let (mut sales, mut days, mut last_day) = (0.0, 0.0_f64, None);
        for (hour, &count) in hourly_sales.range(hours.clone()) {
            sales += f64::from(count);
            days += f64::from(last_day.replace(hour / 24) != Some(hour / 24));
        }
        let (mut sums, mut before) = ([0.0; 2], vec![[0.0; 2]]);
        for hour in hours {
            if let Some(&count) = hourly_sales.get(&hour) {
                let share = f64::from(count) * days / sales;
                sums = [sums[0] + share, sums[1] + share * decay(now - hour * HOUR)];
            }
            before.push(sums);
        }
        Self { now, start, first_hour: start / HOUR, before }
    }

    fn before_hour_of(&self, time: Minute) -> [f64; 2] {
        self.before[((time / HOUR - self.first_hour).max(0) as usize).min(self.before.len() - 1)]
    }

    /// The trading days in the whole hours after `first` and before `last`.
    pub fn days_between(&self, first: Minute, last: Minute) -> f64 {
        (self.before_hour_of(last)[0] - self.before_hour_of(first + HOUR)[0]).max(0.0)
    }

    /// The trading days from `first` to `last`, weighted like the sales of a rate.
    pub fn weighted_days(&self, first: Minute, last: Minute) -> f64 {
        (self.before_hour_of(last + HOUR)[1] - self.before_hour_of(first)[1]).max(0.0)
    }
}
