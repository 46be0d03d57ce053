//! The figures of each store on each day, and their sums by the days of a time zone.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use holdfast_api::{Report, ReportFigures};
use holdfast_model::{StoreId, UtcMillis};

use crate::day::{QUARTERS_PER_DAY, quarter_of, quarter_starts};
use crate::store_day::{Figure, MAX_REASONS, OTHER, StoreDay};
use crate::{Day, Zone};

#[derive(Default)]
pub struct Totals(BTreeMap<StoreId, BTreeMap<Day, StoreDay>>);

impl Totals {
    pub fn add(&mut self, store: &StoreId, at: UtcMillis, figure: Figure, amount: i64) {
        if amount != 0 {
            self.of(store, at).add(quarter_of(at), figure, amount);
        }
    }

    /// Adds a loss, or takes one back if `units` is negative.
    pub fn lose(&mut self, store: &StoreId, at: UtcMillis, reason: &str, units: i64) {
        if units != 0 {
            self.of(store, at).lose(quarter_of(at), reason, units);
        }
    }

    fn of(&mut self, store: &StoreId, at: UtcMillis) -> &mut StoreDay {
        self.0.entry(store.clone()).or_default().entry(Day::of(at)).or_default()
    }

    pub fn into_days(self) -> impl Iterator<Item = (StoreId, Day, StoreDay)> {
        self.0
            .into_iter()
            .flat_map(|(store, days)| days.into_iter().map(move |(day, it)| (store.clone(), day, it)))
    }

    pub fn add_to(&self, builder: &mut ReportBuilder, wanted: Option<&[StoreId]>) {
        let stores: BTreeSet<&StoreId> =
            wanted.map_or_else(|| self.0.keys().collect(), |it| it.iter().collect());
        for (store, days) in stores.into_iter().filter_map(|store| self.0.get_key_value(store)) {
            days.range(builder.utc_days()).for_each(|(&day, figures)| builder.add(store, day, figures));
        }
    }

    pub fn report(&self, zone: &Zone, range: RangeInclusive<Day>, wanted: Option<&[StoreId]>) -> Report {
        let mut builder = ReportBuilder::new(zone, range);
        self.add_to(&mut builder, wanted);
        builder.finish()
    }
}

/// Adds up the figures of stores' days, in any order, by the days of a time zone.
pub struct ReportBuilder {
    range: RangeInclusive<Day>,
    days: Vec<(String, ReportFigures)>,
    /// For each quarter of the UTC days that the range can touch, its position in `days`.
    positions: BTreeMap<Day, [Option<usize>; QUARTERS_PER_DAY]>,
    stores: BTreeMap<StoreId, ReportFigures>,
    reasons: BTreeMap<Box<str>, i64>,
}

impl ReportBuilder {
    /// Starts a report on the days `range` of `zone`.
    #[must_use]
    pub fn new(zone: &Zone, range: RangeInclusive<Day>) -> Self {
        let (first, last) = (range.start().0, range.end().0);
        let position =
            |at| Some(zone.day_of(at)).filter(|day| range.contains(day)).map(|day| (day.0 - first) as usize);
        Self {
            days: (first..=last).map(|day| (Day(day).to_string(), ReportFigures::default())).collect(),
            positions: (first - 1..=last + 1)
                .map(Day)
                .map(|day| (day, quarter_starts(day).map(position)))
                .collect(),
            range,
            stores: BTreeMap::new(),
            reasons: BTreeMap::new(),
        }
    }

    /// The days of UTC that the report can touch.
    #[must_use]
    pub const fn utc_days(&self) -> RangeInclusive<Day> {
        Day(self.range.start().0 - 1)..=Day(self.range.end().0 + 1)
    }

    /// Adds figures of `store` on a day of UTC.
    pub fn add(&mut self, store: &StoreId, day: Day, figures: &StoreDay) {
        let Some(positions) = self.positions.get(&day) else { return };
        let (sum, mut lost) = (self.stores.entry(store.clone()).or_default(), [0_i64; MAX_REASONS + 1]);
        for ((quarter, figure), amount) in figures.amounts() {
            let Some(position) = positions[usize::from(quarter)] else { continue };
            figure.add_to(sum, amount);
            figure.add_to(&mut self.days[position].1, amount);
            if let Some(reason) = figure.reason() {
                lost[reason] = lost[reason].saturating_add(amount);
            }
        }
        for (reason, units) in figures.reasons().iter().zip(lost) {
            let total = self.reasons.entry(reason.clone()).or_default();
            *total = total.saturating_add(units);
        }
    }

    /// Returns the report.
    #[must_use]
    pub fn finish(self) -> Report {
        let named = self.reasons.into_iter().filter(|(reason, units)| *units > 0 && **reason != *OTHER);
        let mut losses = Vec::from_iter(named.map(|(reason, units)| (reason.into_string(), units)));
        losses.sort_by_key(|&(_, units)| Reverse(units));
        losses.truncate(MAX_REASONS);
        let lost = self.days.iter().map(|(_, figures)| figures.lost_units).fold(0, i64::saturating_add);
        let other = losses.iter().map(|(_, units)| *units).fold(lost, i64::saturating_sub);
        losses.extend((other > 0).then(|| (OTHER.to_owned(), other)));
        let stores = self.stores.into_iter().filter(|(_, sum)| *sum != ReportFigures::default());
        Report::new(self.days, stores.map(|(store, sum)| (store.to_string(), sum)).collect(), losses)
    }
}
