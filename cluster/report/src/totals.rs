//! The figures of each store on each day, and their sums by the days of a time zone.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use holdfast_api::{Report, ReportFigures};
use holdfast_model::{CatalogItem, ItemId, StoreId, UtcMillis};

use crate::day::{QUARTERS_PER_DAY, quarter_of, quarter_starts};
use crate::store_day::{Figure, MAX_REASONS, OTHER, StoreDay, TimeOfDay};
use crate::valuation::{CatalogLookup, LossTotals, Valuation};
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
    pub fn lose(&mut self, store: &StoreId, item: &ItemId, at: UtcMillis, reason: &str, units: i64) {
        if units != 0 {
            self.of(store, at).lose(TimeOfDay::of(at), item, reason, units);
        }
    }

    /// Adds units that a count has found, or takes them back.
    pub fn find(&mut self, store: &StoreId, item: &ItemId, at: UtcMillis, units: i64) {
        if units != 0 {
            self.of(store, at).add_units(TimeOfDay::of(at), Figure::FOUND_UNITS, item, units);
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

    pub fn add_to(&self, builder: &mut ReportBuilder<'_>, wanted: Option<&[StoreId]>) {
        let stores: BTreeSet<&StoreId> =
            wanted.map_or_else(|| self.0.keys().collect(), |it| it.iter().collect());
        for (store, days) in stores.into_iter().filter_map(|store| self.0.get_key_value(store)) {
            days.range(builder.utc_days()).for_each(|(&day, figures)| builder.add(store, day, figures));
        }
    }

    pub fn report(&self, zone: &Zone, range: RangeInclusive<Day>, wanted: Option<&[StoreId]>) -> Report {
        let blank = |item: &ItemId| CatalogItem::new(item.clone());
        let mut builder = ReportBuilder::new(zone, range, &blank);
        self.add_to(&mut builder, wanted);
        builder.finish()
    }
}

/// Adds up the figures of stores' days, in any order, by the days of a time zone.
pub struct ReportBuilder<'a> {
    range: RangeInclusive<Day>,
    days: Vec<(String, ReportFigures)>,
    /// For each quarter of the UTC days that the range can touch, its position in `days`.
    positions: BTreeMap<Day, [Option<usize>; QUARTERS_PER_DAY]>,
    day_losses: Vec<LossTotals>,
    stores: BTreeMap<StoreId, (ReportFigures, LossTotals)>,
    reasons: BTreeMap<Box<str>, (i64, LossTotals)>,
    valuation: Valuation<'a>,
}

impl<'a> ReportBuilder<'a> {
    /// Starts a report on the days `range` of `zone`. `catalog` returns an item's entry, after any merges.
    #[must_use]
    pub fn new(zone: &Zone, range: RangeInclusive<Day>, catalog: CatalogLookup<'a>) -> Self {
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
            day_losses: (first..=last).map(|_| LossTotals::default()).collect(),
            valuation: Valuation::new(catalog),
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
        let (sum, store_losses) = self.stores.entry(store.clone()).or_default();
        let amounts = figures.amounts().map(|(cell, amount)| (cell, None, amount));
        let item_units = figures.item_units().map(|((time, figure), item, units)| {
            let at = time.on(day);
            ((quarter_of(at), figure), Some((item, at)), units)
        });
        for ((quarter, figure), item, amount) in amounts.chain(item_units) {
            let Some(position) = positions[usize::from(quarter)] else { continue };
            figure.add_to(sum, amount);
            figure.add_to(&mut self.days[position].1, amount);
            match (item, figure.reason()) {
                (Some((item, at)), Some(reason)) => {
                    let loss = self.valuation.lose(item, at, amount);
                    let (units, of_reason) = self.reasons.entry(figures.reason(reason).into()).or_default();
                    *units = units.saturating_add(amount);
                    for totals in [of_reason, &mut *store_losses, &mut self.day_losses[position]] {
                        totals.add(&loss);
                    }
                }
                (Some((item, at)), None) => self.valuation.find(item, at, amount),
                (None, _) => {}
            }
        }
    }

    /// Returns the report.
    #[must_use]
    pub fn finish(self) -> Report {
        let losses = largest_reasons(self.reasons);
        let stores =
            Vec::from_iter(self.stores.into_iter().filter(|(_, (sum, _))| *sum != ReportFigures::default()));
        let mut report = Report::new(
            self.days,
            stores.iter().map(|(store, (sum, _))| (store.to_string(), *sum)).collect(),
            losses.iter().map(|(reason, (units, _))| (reason.to_string(), *units)).collect(),
        );
        let mut total = LossTotals::default();
        for (day, totals) in report.days.iter_mut().zip(&self.day_losses) {
            day.valued = totals.finish();
            total.merge(totals);
        }
        for (store, (_, (_, totals))) in report.stores.iter_mut().zip(&stores) {
            store.valued = totals.finish();
        }
        for (loss, (_, (_, totals))) in report.losses.iter_mut().zip(&losses) {
            loss.valued = totals.finish();
        }
        let (items, without_cost) = self.valuation.largest_losses();
        report.valued = total.finish();
        (report.found_value, report.found_by_unit) = self.valuation.found();
        (report.lost_items, report.items_without_cost) =
            (items, Some(without_cost).filter(|&items| items > 0));
        report
    }
}

/// The reasons with the largest losses, followed by [`OTHER`] with the rest.
fn largest_reasons(reasons: BTreeMap<Box<str>, (i64, LossTotals)>) -> Vec<(Box<str>, (i64, LossTotals))> {
    let (mut named, mut rest): (Vec<_>, Vec<_>) =
        reasons.into_iter().partition(|(reason, (units, _))| *units > 0 && **reason != *OTHER);
    named.sort_by_cached_key(|(_, (units, totals))| (totals.rank(), Reverse(*units)));
    rest.extend(named.drain(MAX_REASONS.min(named.len())..));
    let mut other = (0_i64, LossTotals::default());
    for (_, (units, totals)) in &rest {
        other.0 = other.0.saturating_add(*units);
        other.1.merge(totals);
    }
    named.extend((other.0 > 0).then(|| (OTHER.into(), other)));
    named
}
