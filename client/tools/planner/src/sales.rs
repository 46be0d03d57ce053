//! Sums up a row's sales, and splits a till's daily totals into the purchases that they stand for.

use holdfast_model::UtcMillis;

use crate::trading::{Decayed, EVERY_HOUR, Hour};

/// A sale of this many times a row's mean size is a keying error or a trade order, unless a tenth of its sales are that large.
const OUTLIER_FACTOR: f64 = 20.0;
/// Daily totals come in at most this many hours of the day, which allows for weekends and daylight saving time.
const MAX_CLOSING_HOURS: f64 = 4.0;
/// The sales in each such hour that show a routine.
const MIN_TOTALS_PER_HOUR: f64 = 3.0;
/// More than 1, for a correction now and then.
const MAX_TOTALS_PER_DAY: f64 = 1.2;
/// The squared coefficient of variation of daily totals that weekdays explain.
const WEEKDAY_VARIATION: f64 = 0.1;
/// Keeps a total in grams from becoming thousands of purchases.
const MAX_PURCHASES_PER_TOTAL: f64 = 50.0;
/// Fewer sales do not show in which hours of the day a row sells.
const MIN_SALES_FOR_HOURS: f64 = 20.0;

/// The number of sales and the first two moments of their sizes.
#[derive(Default, Clone, Copy)]
pub struct Sizes {
    pub sales: f64,
    pub units: f64,
    pub squares: f64,
}

impl Sizes {
    pub fn add(&mut self, other: Self) {
        self.sales += other.sales;
        self.units += other.units;
        self.squares += other.squares;
    }
}

/// Where a sale is known from. Each source has its own sums, because one may have daily totals and another single purchases.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Source {
    Till,
    Order,
    File,
}

/// A sale or a return. Negative units reverse one.
#[derive(Clone, Copy)]
pub struct Sale {
    pub source: Source,
    pub day: f64,
    pub hour: Hour,
    /// False if only the date is known.
    pub is_timed: bool,
    pub units: f64,
}

#[derive(Default)]
struct Sums {
    sales: Decayed,
    /// The units net of returns, with the weights of the usual rate.
    demand: f64,
    sizes: Sizes,
    outliers: f32,
    /// One bit for each hour of the day that had a sale.
    hours: u32,
    first: f32,
    last: f32,
    /// What a reversal of the last sale restores.
    before_last: f32,
}

impl Sums {
    fn absorb(&mut self, other: &Self) {
        if self.span().is_none() {
            (self.first, self.before_last, self.last) = (other.first, other.before_last, other.last);
        } else if other.span().is_some() {
            self.before_last = self.before_last.max(other.before_last).max(self.last.min(other.last));
            (self.first, self.last) = (self.first.min(other.first), self.last.max(other.last));
        }
        self.sales.add(other.sales, 1.0);
        self.demand += other.demand;
        self.sizes.add(other.sizes);
        self.outliers += other.outliers;
        self.hours |= other.hours;
    }

    fn span(&self) -> Option<(f64, f64)> {
        (self.sizes.sales > 0.0).then(|| (self.first.into(), self.last.into()))
    }

    /// If the sales are daily totals, the size of a purchase.
    ///
    /// The variance of a compound Poisson sum over its mean is about the size of its terms. Steady totals therefore consist of small
    /// purchases, while a case that sells every few days stays a case.
    fn purchase_size(&self, selling_days: impl Fn(f64, f64) -> f64) -> Option<f64> {
        let ((first, last), Sizes { sales, units, squares }) = (self.span()?, self.sizes);
        let hours = f64::from(self.hours.count_ones().max(1));
        let are_totals = hours <= MAX_CLOSING_HOURS
            && sales >= MIN_TOTALS_PER_HOUR * hours
            && sales <= MAX_TOTALS_PER_DAY * (last - first + 1.0)
            && units > sales;
        are_totals.then(|| {
            let (per_day, mean) = (units / selling_days(first, last).max(sales), units / sales);
            let size = squares / units - (1.0 + WEEKDAY_VARIATION) * per_day;
            size.max(mean / MAX_PURCHASES_PER_TOTAL).clamp(1.0, mean)
        })
    }
}

/// A row's sales from all sources, with daily totals split up.
#[derive(Default, Clone, Copy)]
pub struct Purchases {
    /// The number of those that took no reservation.
    pub at_till: Decayed,
    /// The share of those whose time of day is unknown.
    pub untimed_share: f64,
    /// The units net of returns, with the weights of the usual rate.
    pub demand: f64,
    pub sizes: Sizes,
}

/// A row's statistics from movements of goods.
#[derive(Default)]
pub struct Trade {
    till: Sums,
    orders: Option<Box<Sums>>,
    file: Option<Box<Sums>>,
    /// When the last movement of goods occurred. A correction for a late change follows that change.
    pub changed_at: Option<UtcMillis>,
}

const _: () = assert!(size_of::<Trade>() <= 104, "the planning guide states the memory of a row");

impl Trade {
    fn sources(&self) -> impl Iterator<Item = (Source, &Sums)> {
        [
            (Source::Till, Some(&self.till)),
            (Source::Order, self.orders.as_deref()),
            (Source::File, self.file.as_deref()),
        ]
        .into_iter()
        .filter_map(|(source, sums)| Some((source, sums?)))
    }

    fn sums_mut(&mut self, source: Source) -> &mut Sums {
        match source {
            Source::Till => &mut self.till,
            Source::Order => self.orders.get_or_insert_default(),
            Source::File => self.file.get_or_insert_default(),
        }
    }

    /// If `sale` is an outlier, the units that stand in for it. `undoes` says that it takes an earlier sale back.
    fn usual_units(&self, sale: Sale, undoes: bool) -> Option<f64> {
        let (mut sizes, mut outliers) = (Sizes::default(), -f64::from(undoes));
        for (source, sums) in self.sources() {
            if (source == Source::File) == (sale.source == Source::File) {
                sizes.add(sums.sizes);
                outliers += f64::from(sums.outliers);
            }
        }
        let mean = sizes.units / sizes.sales;
        (sizes.sales >= 3.0 && sale.units.abs() > OUTLIER_FACTOR * mean && outliers * 10.0 < sizes.sales)
            .then(|| mean.copysign(sale.units))
    }

    pub fn sell(&mut self, sale: Sale) {
        let (sign, day, weight) = (sale.units.signum(), sale.day as f32, Decayed::weight(sale.hour));
        let usual = self.usual_units(sale, sign < 0.0);
        let (sums, units) = (self.sums_mut(sale.source), usual.unwrap_or(sale.units));
        if sums.span().is_none() {
            (sums.first, sums.before_last, sums.last) = (day, day, day);
        } else if sign > 0.0 {
            sums.before_last = sums.before_last.max(day.min(sums.last));
            (sums.first, sums.last) = (sums.first.min(day), sums.last.max(day));
        } else if day >= sums.last {
            sums.last = sums.before_last;
        }
        sums.outliers += usual.map_or(0.0, |_| sign as f32);
        sums.hours |= u32::from(sale.is_timed) << (sale.hour % 24);
        sums.sales.add(weight, sign);
        sums.demand += units * weight.usual;
        sums.sizes.add(Sizes { sales: sign, units, squares: sign * units * units });
    }

    /// Adds the sales of a row that was merged into this one.
    pub fn absorb(&mut self, other: &Self) {
        for (source, sums) in other.sources() {
            self.sums_mut(source).absorb(sums);
        }
        self.changed_at = self.changed_at.max(other.changed_at);
    }

    /// A return lowers the demand, but not what the tills take before a pick.
    pub fn take_back(&mut self, returned: Sale) {
        let units = self.usual_units(returned, true).unwrap_or(returned.units);
        self.sums_mut(returned.source).demand -= units * Decayed::weight(returned.hour).usual;
    }

    /// The times of the first and the last till sale in the ledger.
    pub fn booked_span(&self) -> Option<(f64, f64)> {
        self.till.span()
    }

    pub const fn is_in_file(&self) -> bool {
        self.file.is_some()
    }

    pub fn last_sale(&self) -> Option<f64> {
        self.sources().filter_map(|(_, sums)| Some(sums.span()?.1)).reduce(f64::max)
    }

    /// The number of sales as they were reported.
    pub fn reported_sales(&self) -> f64 {
        self.sources().map(|(_, sums)| sums.sizes.sales).sum()
    }

    /// One bit for each hour of the day in which the tills can be expected to sell the row.
    pub fn selling_hours(&self) -> u32 {
        self.sources()
            .filter(|(source, sums)| {
                *source != Source::Order && sums.hours != 0 && sums.sizes.sales >= MIN_SALES_FOR_HOURS
            })
            .map(|(_, sums)| sums.hours)
            .reduce(|one, other| one | other)
            .unwrap_or(EVERY_HOUR)
    }

    /// `selling_days` gives the days on which the row could sell, from one sale to another and including both.
    pub fn purchases(&self, selling_days: impl Fn(f64, f64) -> f64) -> Purchases {
        let (mut all, mut untimed) = (Purchases::default(), 0.0);
        for (source, sums) in self.sources() {
            all.demand += sums.demand;
            if source == Source::Order {
                all.sizes.add(sums.sizes);
                continue;
            }
            let (size, units) = (sums.purchase_size(&selling_days), sums.sizes.units);
            let per_sale = size.map_or(1.0, |size| units / size / sums.sizes.sales);
            all.sizes.add(size.map_or(sums.sizes, |size| Sizes {
                sales: units / size,
                units,
                squares: units * size,
            }));
            all.at_till.add(sums.sales, per_sale);
            if size.is_some() || sums.hours == 0 {
                untimed += sums.sales.usual * per_sale;
            }
        }
        if untimed > 0.0 {
            all.untimed_share = untimed / all.at_till.usual.max(untimed);
        }
        all
    }
}
