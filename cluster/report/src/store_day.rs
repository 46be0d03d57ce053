//! The figures of one store on one UTC day, by quarter of an hour. Every time zone's midnight falls between two quarters, so one
//! summary serves all zones.
//!
//! A year of 1,000 stores has 35 million quarters. Only the figures that occur are stored, in four bytes each. Lost and found units
//! are stored by item and millisecond, so that a report can value them at the cost of their time.

use std::collections::BTreeMap;

use holdfast_api::ReportFigures;
use holdfast_model::{ItemId, UtcMillis};
use serde::{Deserialize, Serialize};

use crate::Day;
use crate::day::{QUARTER_MS, QUARTERS_PER_DAY};

/// Reasons are free text, so a store's day and a report keep only this many apart.
pub const MAX_REASONS: usize = 30;
/// The reason of the losses that have none, or whose reason did not fit.
pub const OTHER: &str = "other";

/// The cells by which a list grows. Doubling would leave a quarter of the summary's memory unused.
const GROWTH_CELLS: usize = 8;

/// A time of the day: its millisecond plus [`QUARTERS_PER_DAY`]. A lower number is a quarter, as release 0.5 stored it in one byte.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct TimeOfDay(u32);

impl TimeOfDay {
    pub const fn of(at: UtcMillis) -> Self {
        Self((at.0 - Day::of(at).start().0) as u32 + QUARTERS_PER_DAY as u32)
    }

    pub fn on(self, day: Day) -> UtcMillis {
        let exact = self.0.checked_sub(QUARTERS_PER_DAY as u32);
        UtcMillis(day.start().0 + exact.map_or(i64::from(self.0) * QUARTER_MS, i64::from))
    }
}

/// A field of [`ReportFigures`], or the lost units of one of the day's reasons.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Figure(u8);

impl Figure {
    pub const KEPT: Self = Self(0);
    pub const BROKEN: Self = Self(1);
    pub const SUBSTITUTED: Self = Self(2);
    pub const MOVED: Self = Self(3);
    pub const COUNTS: Self = Self(4);
    pub const EXACT_COUNTS: Self = Self(5);
    pub const FOUND_UNITS: Self = Self(6);
    pub const SOLD_ITEMS: Self = Self(u8::MAX);
    const FIRST_REASON: u8 = 7;

    /// The position of a loss's reason for [`StoreDay::reason`]. It is [`MAX_REASONS`] for those that did not fit.
    pub fn reason(self) -> Option<usize> {
        self.0.checked_sub(Self::FIRST_REASON).map(usize::from).filter(|&position| position <= MAX_REASONS)
    }

    pub const fn add_to(self, figures: &mut ReportFigures, amount: i64) {
        let field = match self {
            Self::KEPT => &mut figures.kept,
            Self::BROKEN => &mut figures.broken,
            Self::SUBSTITUTED => &mut figures.substituted,
            Self::MOVED => &mut figures.moved,
            Self::COUNTS => &mut figures.counts,
            Self::EXACT_COUNTS => &mut figures.exact_counts,
            Self::FOUND_UNITS => &mut figures.found_units,
            Self::SOLD_ITEMS => &mut figures.sold_items,
            _ => &mut figures.lost_units,
        };
        *field = field.saturating_add(amount);
    }
}

/// Amounts, sorted by quarter and figure.
type Cells<T> = Vec<((u8, Figure), T)>;

/// The figures of one store on one day of UTC.
#[derive(Default, Serialize, Deserialize)]
pub struct StoreDay {
    cells: Cells<i16>,
    /// The amounts that did not fit into `cells`.
    overflow: Cells<i64>,
    /// The lost and the found units.
    by_item: BTreeMap<(TimeOfDay, Figure, ItemId), i64>,
    reasons: Vec<Box<str>>,
}

impl StoreDay {
    /// Adds the figures of `other`.
    pub fn merge(&mut self, other: &Self) {
        for ((quarter, figure), amount) in other.amounts().filter(|&(_, amount)| amount != 0) {
            self.add(quarter, figure, amount);
        }
        for ((time, figure), item, units) in other.item_units() {
            match figure.reason() {
                Some(reason) => self.lose(time, item, other.reason(reason), units),
                None => self.add_units(time, figure, item, units),
            }
        }
    }

    pub(crate) fn add(&mut self, quarter: u8, figure: Figure, amount: i64) {
        let small = cell(&mut self.cells, (quarter, figure));
        if let Ok(sum) = i16::try_from(amount.saturating_add(i64::from(*small))) {
            *small = sum;
        } else {
            let large = cell(&mut self.overflow, (quarter, figure));
            *large = large.saturating_add(amount);
        }
    }

    pub(crate) fn add_units(&mut self, time: TimeOfDay, figure: Figure, item: &ItemId, units: i64) {
        let sum = self.by_item.entry((time, figure, item.clone())).or_default();
        *sum = sum.saturating_add(units);
    }

    pub(crate) fn lose(&mut self, time: TimeOfDay, item: &ItemId, reason: &str, units: i64) {
        let position = self.reasons.iter().position(|known| **known == *reason).unwrap_or(self.reasons.len());
        if position == self.reasons.len() && position < MAX_REASONS {
            self.reasons.push(reason.into());
        }
        self.add_units(time, Figure(Figure::FIRST_REASON + position as u8), item, units);
    }

    pub(crate) fn reason(&self, position: usize) -> &str {
        self.reasons.get(position).map_or(OTHER, |reason| reason)
    }

    /// The lost and the found units that are not 0, by time, figure and item.
    pub(crate) fn item_units(&self) -> impl Iterator<Item = ((TimeOfDay, Figure), &ItemId, i64)> {
        let cells = self.by_item.iter().filter(|(_, units)| **units != 0);
        cells.map(|((time, figure, item), units)| ((*time, *figure), item, *units))
    }

    /// The other amounts by quarter and figure. A pair may occur twice.
    pub(crate) fn amounts(&self) -> impl Iterator<Item = ((u8, Figure), i64)> {
        self.cells.iter().map(|&(key, amount)| (key, i64::from(amount))).chain(self.overflow.iter().copied())
    }
}

fn cell<T: Default>(cells: &mut Cells<T>, key: (u8, Figure)) -> &mut T {
    let position = cells.binary_search_by_key(&key, |(key, _)| *key).unwrap_or_else(|position| {
        if cells.len() == cells.capacity() {
            cells.reserve_exact(GROWTH_CELLS);
        }
        cells.insert(position, (key, T::default()));
        position
    });
    &mut cells[position].1
}
