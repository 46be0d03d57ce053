//! The figures of each store on each day, and their sums by the days of a time zone.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use holdfast_api::{Report, ReportFigures};
use holdfast_model::{StoreId, UtcMillis};

use crate::day::{quarter_of, quarter_starts};
use crate::store_day::{Figure, MAX_REASONS, StoreDay};
use crate::{Day, Zone};

const OTHER: &str = "other";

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

    pub fn report(&self, zone: &Zone, range: RangeInclusive<Day>, wanted: Option<&[StoreId]>) -> Report {
        let (first, last) = (range.start().0, range.end().0);
        let mut days =
            Vec::from_iter((first..=last).map(|day| (Day(day).to_string(), ReportFigures::default())));
        // For each quarter of the UTC days that the range can touch, its position in `days`.
        let position =
            |at| Some(zone.day_of(at)).filter(|day| range.contains(day)).map(|day| (day.0 - first) as usize);
        let positions = BTreeMap::from_iter(
            (first - 1..=last + 1).map(Day).map(|day| (day, quarter_starts(day).map(position))),
        );
        let (mut stores, mut reasons) = (Vec::new(), BTreeMap::<&str, i64>::new());
        let selected: BTreeMap<_, _> = match wanted {
            Some(wanted) => wanted.iter().filter_map(|store| self.0.get_key_value(store)).collect(),
            None => self.0.iter().collect(),
        };
        for (store, of_store) in selected {
            let mut sum = ReportFigures::default();
            for (day, of_day) in of_store.range(Day(first - 1)..=Day(last + 1)) {
                let (positions, mut lost) = (&positions[day], [0_i64; MAX_REASONS + 1]);
                for ((quarter, figure), amount) in of_day.amounts() {
                    let Some(position) = positions[usize::from(quarter)] else { continue };
                    figure.add_to(&mut sum, amount);
                    figure.add_to(&mut days[position].1, amount);
                    if let Some(reason) = figure.reason() {
                        lost[reason] = lost[reason].saturating_add(amount);
                    }
                }
                for (reason, units) in of_day.reasons().iter().zip(&lost) {
                    let total = reasons.entry(reason).or_default();
                    *total = total.saturating_add(*units);
                }
            }
            if sum != ReportFigures::default() {
                stores.push((store.to_string(), sum));
            }
        }
        reasons.retain(|reason, units| *units > 0 && *reason != OTHER);
        let mut losses =
            Vec::from_iter(reasons.into_iter().map(|(reason, units)| (reason.to_owned(), units)));
        losses.sort_by_key(|&(_, units)| Reverse(units));
        losses.truncate(MAX_REASONS);
        let lost = days.iter().map(|(_, figures)| figures.lost_units).fold(0, i64::saturating_add);
        let other = losses.iter().map(|(_, units)| *units).fold(lost, i64::saturating_sub);
        losses.extend((other > 0).then(|| (OTHER.to_owned(), other)));
        Report::new(days, stores, losses)
    }
}
