//! Measures time by a store's trading, which it infers from the store's sales.
//!
//! An hour counts as its usual share of a day's sales, so any 24 open hours are one *trading day* in every time zone. Nights and closed
//! days count as nothing.

use std::ops::Range;

use holdfast_model::UtcMillis;

use crate::sales::{Sale, Source};

pub const DAY_MS: i64 = 86_400_000;
/// A set of hours of the day that has them all.
pub const EVERY_HOUR: u32 = (1 << 24) - 1;
/// The ages at which a sale's weight has fallen to 1/e: one for the usual rate, and one that notices a promotion.
const USUAL_DECAY_DAYS: f64 = 28.0;
const RECENT_DECAY_DAYS: f64 = 3.0;
/// A store was closed if it sold nothing on days that should have had this many purchases. Chance explains under 1 % of such gaps.
const CLOSURE_PURCHASES: f64 = 5.0;
/// The imaginary till sales in each hour of the day.
const HOURS_PRIOR: f64 = 2.0;
/// The length of a trading day for sales without a time of day.
const ASSUMED_OPEN_HOURS: usize = 12;

/// Whole hours since the last midnight, in UTC, before the history.
pub type Hour = u16;

/// Converts times to days since the start of a history, and those to hours.
#[derive(Clone, Copy)]
pub struct Timeline(pub UtcMillis);

impl Timeline {
    pub fn day(self, time: UtcMillis) -> f64 {
        time.0.saturating_sub(self.0.0) as f64 / DAY_MS as f64
    }

    pub fn hour(self, day: f64) -> Hour {
        // Some days are kept as `f32`, whose rounding must not move a full hour into the one before.
        const ROUNDING_DAYS: f64 = 1e-4;
        ((day + ROUNDING_DAYS + self.0.0.rem_euclid(DAY_MS) as f64 / DAY_MS as f64) * 24.0) as Hour
    }

    /// The hours from that of `first` to that of `last`, including both.
    pub fn hours(self, first: f64, last: f64) -> Range<Hour> {
        self.hour(first)..self.hour(last).saturating_add(1)
    }
}

/// A sum in which later terms weigh more. Terms can be added in any order.
#[derive(Default, Clone, Copy)]
pub struct Decayed {
    pub usual: f64,
    pub recent: f64,
}

impl Decayed {
    pub fn weight(hour: Hour) -> Self {
        let day = f64::from(hour) / 24.0;
        Self { usual: (day / USUAL_DECAY_DAYS).exp(), recent: (day / RECENT_DECAY_DAYS).exp() }
    }

    pub fn add(&mut self, other: Self, factor: f64) {
        self.usual += other.usual * factor;
        self.recent += other.recent * factor;
    }

    /// The sum on a scale on which `weight` is 1.
    pub fn relative_to(self, weight: Self) -> Self {
        Self { usual: (self.usual / weight.usual).max(0.0), recent: (self.recent / weight.recent).max(0.0) }
    }
}

/// A number of trading days.
#[derive(Default, Clone, Copy)]
pub struct Exposure {
    pub days: f64,
    pub decayed: Decayed,
}

impl Exposure {
    pub fn less(mut self, other: Self) -> Self {
        self.days -= other.days;
        self.decayed.add(other.decayed, -1.0);
        self
    }
}

#[derive(Default, Clone, Copy)]
struct HourlySales {
    all: f32,
    at_till: f32,
}

/// When a store sold.
#[derive(Default)]
pub struct StoreHistory {
    by_hour: Vec<HourlySales>,
    /// The till sales in each hour of the day, as far as their time is known.
    till_profile: [f64; 24],
    /// When it was recorded as paused or closed. One that lasts ends at `Hour::MAX`.
    pauses: Vec<Range<Hour>>,
}

impl StoreHistory {
    pub fn add(&mut self, sale: Sale) {
        let (hour, is_at_till) = (usize::from(sale.hour), sale.source != Source::Order);
        let hours = if sale.is_timed { hour..hour + 1 } else { hour / 24 * 24..hour / 24 * 24 + 24 };
        let share = sale.units.signum() as f32 / hours.len() as f32;
        self.by_hour.resize(self.by_hour.len().max(hours.end), HourlySales::default());
        for sales in &mut self.by_hour[hours] {
            sales.all += share;
            sales.at_till += share * f32::from(is_at_till);
        }
        if is_at_till && sale.is_timed {
            self.till_profile[hour % 24] += sale.units.signum();
        }
    }

    /// Notes that the store is paused or closed from `hour` on, unless it is already.
    pub fn pause(&mut self, hour: Hour) {
        if self.pauses.last().is_none_or(|last| last.end != Hour::MAX) {
            self.pauses.push(hour..Hour::MAX);
        }
    }

    /// Ends the pause. If none is known, it began before the history.
    pub fn open(&mut self, hour: Hour) {
        match self.pauses.last_mut() {
            Some(last) => last.end = last.end.min(hour),
            None => self.pauses.push(0..hour),
        }
    }

    /// Takes the pauses out of `open`, which begins with `hours`, and returns the start of one that lasts. The tills of a paused store may
    /// go on selling, so only the whole days after a pause's last sale count.
    fn close_pauses(&self, open: &mut Vec<bool>, hours: &Range<Hour>) -> Option<Hour> {
        let has_sales = |hour: &Hour| self.by_hour.get(usize::from(*hour)).is_some_and(|it| it.all > 0.0);
        for pause in &self.pauses {
            let (first, end) = (pause.start.max(hours.start), pause.end.min(hours.end));
            let first = (first..end).rfind(has_sales).map_or(first, |last| last + 1);
            let (position, days) = (usize::from(first - hours.start), (first..end).len() / 24);
            if days > 0 && pause.end == Hour::MAX {
                open.truncate(position);
                return Some(first);
            }
            open.iter_mut().skip(position).take(days * 24).for_each(|is_open| *is_open = false);
        }
        None
    }

    pub fn pick_window(&self, hours: f64) -> PickWindow {
        let assumed = std::array::from_fn(|hour| f64::from(hour < ASSUMED_OPEN_HOURS));
        PickWindow {
            timed: days_after_order(self.till_profile.map(|sales| sales.max(0.0) + HOURS_PRIOR), hours),
            untimed: days_after_order(assumed, hours),
        }
    }
}

/// The trading days between a typical order and its pick, for sales with and without a time of day.
#[derive(Clone, Copy)]
pub struct PickWindow {
    pub timed: f64,
    pub untimed: f64,
}

fn shares(profile: [f64; 24]) -> [f64; 24] {
    let total: f64 = profile.iter().sum();
    profile.map(|sales| if total > 0.0 { sales / total } else { 1.0 / 24.0 })
}

/// How many days' sales fall into `hours` after a typical order. Orders come when the tills are busy too.
fn days_after_order(profile: [f64; 24], hours: f64) -> f64 {
    let shares = shares(profile);
    let after = |first: usize| -> f64 {
        (0..24).map(|hour| shares[(first + hour) % 24] * (hours % 24.0 - hour as f64).clamp(0.0, 1.0)).sum()
    };
    (hours / 24.0).floor() + (0..24).map(|hour| shares[hour] * after(hour)).sum::<f64>()
}

/// A store's trading time up to a plan.
pub struct TradingClock {
    /// The first hour that counts.
    start: usize,
    /// The trading before each hour from `start` on. It ends where the store was last open.
    elapsed: Vec<Exposure>,
    /// For each of those hours, the till sales so far in that hour of the day.
    till_sales: Vec<f32>,
    /// The weight of the last open hour. Evidence does not age while the store stays closed.
    pub weight: Decayed,
    /// The hours since then that no pause explains.
    pub closed_hours: Range<Hour>,
    /// The trading days of a usual week, over 7.
    pub open_share: f64,
}

impl TradingClock {
    /// `hours` reach from the store's oldest row to the plan, and had `purchases` purchases.
    pub fn new(store: &StoreHistory, hours: Range<Hour>, purchases: f64) -> Self {
        let start = usize::from(hours.start);
        let mut sales = store.by_hour.get(start..).unwrap_or_default().to_vec();
        sales.resize(hours.len(), HourlySales::default());
        let mut profile = [0.0; 24];
        for (hour, sales) in sales.iter().enumerate() {
            profile[hour % 24] += f64::from(sales.all.max(0.0));
        }
        let (shares, mut open) = (shares(profile), open_hours(&sales, purchases));
        let end = store.close_pauses(&mut open, &hours).unwrap_or(hours.end);
        let (mut elapsed, mut till_sales) =
            (vec![Exposure::default(); open.len() + 1], vec![0.0; open.len()]);
        let mut weight = Decayed::weight(hours.start);
        for (hour, &is_open) in open.iter().enumerate() {
            let (mut total, share) = (elapsed[hour], shares[hour % 24] * f64::from(is_open));
            weight = Decayed::weight((start + hour) as Hour);
            total.days += share;
            total.decayed.add(weight, share);
            elapsed[hour + 1] = total;
            till_sales[hour] =
                sales[hour].at_till.max(0.0) + hour.checked_sub(24).map_or(0.0, |before| till_sales[before]);
        }
        let (closed_hours, open_share) = ((start + open.len()) as Hour..end, open_share(&elapsed));
        Self { start, elapsed, till_sales, weight, closed_hours, open_share }
    }

    fn position(&self, hour: Hour) -> usize {
        usize::from(hour).saturating_sub(self.start).min(self.till_sales.len())
    }

    pub fn during(&self, hours: Range<Hour>) -> Exposure {
        self.elapsed[self.position(hours.end.max(hours.start))].less(self.elapsed[self.position(hours.start)])
    }

    /// How many days' worth the tills have sold after `hour`, within a set of hours of the day. A slow day counts as less than one.
    pub fn till_days_after(&self, hour: Hour, hours_of_day: u32) -> f64 {
        let sold_before = |end: usize| -> f64 {
            (end.saturating_sub(24)..end)
                .filter(|position| hours_of_day & (1 << ((self.start + position) % 24)) != 0)
                .map(|position| f64::from(self.till_sales[position]))
                .sum()
        };
        let (from, end) = (self.position(hour.saturating_add(1)), self.till_sales.len());
        let (total, days) = (sold_before(end), self.elapsed[end].days);
        ((total - sold_before(from)) / total.max(1.0) * days).min(days - self.elapsed[from].days).max(0.0)
    }
}

/// Whether the store was open in each hour, up to the last in which it was. A night between two open days is open.
fn open_hours(sales: &[HourlySales], purchases: f64) -> Vec<bool> {
    let mut open = vec![true; sales.len()];
    let busy = Vec::from_iter((0..sales.len()).filter(|&hour| sales[hour].all > 0.0));
    let (Some(&first), Some(&last)) = (busy.first(), busy.last()) else { return open };
    // A few sales do not show how often a store sells.
    let per_day = (purchases - CLOSURE_PURCHASES) / ((last - first) / 24 + 1) as f64;
    let is_closure = |days: usize| days as f64 * per_day >= CLOSURE_PURCHASES;
    let mut gap_start = 0;
    for hour in busy {
        let days = (hour - gap_start) / 24;
        if is_closure(days) {
            open[gap_start..if hour == first { hour } else { gap_start + days * 24 }].fill(false);
        }
        gap_start = hour + 1;
    }
    // The sales of this hour and the one before may still be on their way.
    let days = (sales.len() - gap_start).saturating_sub(2) / 24;
    open.truncate(gap_start + if is_closure(days) { 0 } else { days * 24 });
    open
}

/// Takes the upper quartile of the whole weeks with any trading, so that holidays do not count.
fn open_share(elapsed: &[Exposure]) -> f64 {
    let ends = Vec::from_iter(
        elapsed.iter().rev().step_by(7 * 24).map(|total| total.days).take_while(|days| *days > 0.0),
    );
    let mut weeks =
        Vec::from_iter(ends.windows(2).map(|week| (week[0] - week[1]).round()).filter(|days| *days > 0.0));
    weeks.sort_by(f64::total_cmp);
    if weeks.len() < 2 { 1.0 } else { weeks[weeks.len() * 3 / 4] / 7.0 }
}
