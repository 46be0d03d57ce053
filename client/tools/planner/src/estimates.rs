//! Estimates each row's till rate and loss rate, per trading day of its store.
//!
//! Most rows have too few sales and counts for an estimate of their own. Each rate is therefore a gamma-Poisson posterior: the row's own
//! data, plus a few imaginary observations at the rate of its item, which in turn leans on its stores.

use holdfast_model::UtcMillis;

use crate::distribution::Units;
use crate::history::History;
use crate::row_history::{RowHistory, Stock};
use crate::row_table::Key;
use crate::sales::{Sizes, Trade};
use crate::trading::{Decayed, EVERY_HOUR, PickWindow, TradingClock};

/// The unrecorded loss that is assumed until counts show otherwise, as a share of sales.
const ASSUMED_LOSS_SHARE: f64 = 0.02;
/// The weights of the priors, in imaginary observations.
const ITEM_SALES_PRIOR: f64 = 0.5;
const ROW_SALES_PRIOR: f64 = 2.0;
const RECENT_SALES_PRIOR: f64 = 8.0;
const CHAIN_LOSS_PRIOR: f64 = 4.0;
const STORE_LOSS_PRIOR: f64 = 20.0;
const ITEM_LOSS_PRIOR: f64 = 4.0;
const ROW_LOSS_PRIOR: f64 = 8.0;
/// Goods that do not sell go missing too, as if they had this many sales a day.
const IDLE_SALES_PER_DAY: f64 = 0.05;
/// The squared coefficient of variation of a till rate, for weekdays and for promotions that have not shown yet.
const RATE_VARIATION: f64 = 0.25;
/// The variance of a loss over its mean, in sales. Losses come in lumps, such as a case that was never delivered.
const LOSS_DISPERSION: f64 = 2.5;
/// One wild count must not raise a whole chain's loss rate, so a row's loss counts only up to its sales and this many more.
const MAX_EXCESS_LOSS: f64 = 10.0;

/// Observed events, and how many were expected.
#[derive(Default, Clone, Copy)]
struct Evidence {
    observed: f64,
    expected: f64,
}

impl Evidence {
    fn add(&mut self, observed: f64, expected: f64) {
        (self.observed, self.expected) = (self.observed + observed, self.expected + expected);
    }

    /// The factor by which to correct the expectation.
    fn factor(self, prior: f64) -> f64 {
        (self.observed + prior) / (self.expected + prior)
    }
}

/// Corrects `rate` by `observed` events over `exposure`.
fn update(rate: f64, observed: f64, exposure: f64, prior: f64) -> f64 {
    rate * Evidence { observed, expected: rate * exposure }.factor(prior)
}

#[derive(Default, Clone, Copy)]
struct ItemEvidence {
    sales: Evidence,
    losses: Evidence,
    sizes: Sizes,
}

/// A row's sales and its exposure, as of its store's last trading.
struct Activity {
    till_sales: Decayed,
    stocked_days: Decayed,
    demand: f64,
    untimed_share: f64,
    sizes: Sizes,
    /// The sales a day to which the row's losses are proportional.
    turnover: f64,
}

/// Makes plans from a history.
pub struct Planner<'a> {
    pub(crate) history: &'a History,
    pub(crate) today: f64,
    pub(crate) clocks: Vec<TradingClock>,
    /// By store, an average row's till sales a day, and the share of sales that is lost.
    till_rates: Vec<f64>,
    loss_shares: Vec<f64>,
    items: Vec<ItemEvidence>,
}

/// The state and the estimated rates of one row.
pub struct Estimate<'a> {
    pub key: Key,
    pub row: &'a RowHistory,
    pub stock: Stock,
    /// The till sales a day, and the mean and the mean square of their sizes.
    sales_per_day: f64,
    size: (f64, f64),
    /// The till sales a day without the extra weight on the last days, since a promotion may just have ended.
    usual_sales_per_day: f64,
    untimed_share: f64,
    /// The number of purchases in the history.
    pub purchases: f64,
    /// The units that sell in any way on a day with stock, net of returns.
    pub demand_per_day: f64,
    lost_per_day: f64,
    /// The time since the last count, in calendar days and in trading days.
    pub uncounted_days: f64,
    uncounted_trading_days: f64,
    /// For how long the store has been selling while this row has not.
    pub quiet_days: f64,
}

impl<'a> Planner<'a> {
    /// Estimates the rates of the stores and items as of `now`.
    #[must_use]
    pub fn new(history: &'a mut History, now: UtcMillis) -> Self {
        history.backdate_opening_rows();
        let history = &*history;
        let items = vec![ItemEvidence::default(); history.table.items.len()];
        let today = history.day_of(Some(now));
        let clocks = trading_clocks(history, today);
        let mut planner =
            Self { history, today, clocks, till_rates: Vec::new(), loss_shares: Vec::new(), items };
        planner.pool_sales();
        planner.pool_losses();
        planner
    }

    fn trading_days(&self, key: Key, first: f64, last: f64) -> f64 {
        self.clocks[key.store()].during(self.history.timeline.hours(first, last)).days
    }

    fn activity(&self, key: Key, row: &RowHistory) -> Activity {
        let clock = &self.clocks[key.store()];
        let stocked = |first, last| row.stocked(clock, self.history.timeline.hours(first, last));
        let purchases = row.purchases(|first, last| stocked(first, last).days);
        let (exposure, sales) = (stocked(row.since, self.today), purchases.sizes.sales.max(0.0));
        let mut stocked_days = exposure.decayed.relative_to(clock.weight);
        // The sales of a first minute are no rate yet.
        if sales > 0.0 {
            stocked_days.usual = stocked_days.usual.max(1.0);
        }
        stocked_days.recent = stocked_days.recent.max(1.0);
        Activity {
            till_sales: purchases.at_till.relative_to(clock.weight),
            stocked_days,
            demand: (purchases.demand / clock.weight.usual).max(0.0),
            untimed_share: purchases.untimed_share,
            sizes: purchases.sizes,
            turnover: sales / self.trading_days(key, row.since, self.today).max(1.0) + IDLE_SALES_PER_DAY,
        }
    }

    fn pool_sales(&mut self) {
        let table = &self.history.table;
        let mut stores = vec![Evidence::default(); self.history.stores.len()];
        for (key, row) in table.rows() {
            let Activity { till_sales, stocked_days, .. } = self.activity(*key, row);
            stores[key.store()].add(till_sales.usual, stocked_days.usual);
        }
        self.till_rates = stores.iter().map(|store| store.observed / store.expected.max(1.0)).collect();
        for (key, row) in table.rows() {
            let Activity { till_sales, stocked_days, sizes, .. } = self.activity(*key, row);
            let item = &mut self.items[key.item()];
            item.sales.add(till_sales.usual, self.till_rates[key.store()] * stocked_days.usual);
            item.sizes.add(sizes);
        }
    }

    fn pool_losses(&mut self) {
        let table = &self.history.table;
        let (mut chain, mut stores) =
            (Evidence::default(), vec![Evidence::default(); self.history.stores.len()]);
        for (key, row) in table.rows() {
            let (lost, sales) = self.sampled(*key, row);
            chain.add(lost, sales);
            stores[key.store()].add(lost, sales);
        }
        let share = update(ASSUMED_LOSS_SHARE, chain.observed, chain.expected, CHAIN_LOSS_PRIOR);
        self.loss_shares = stores
            .iter()
            .map(|store| update(share, store.observed, store.expected, STORE_LOSS_PRIOR))
            .collect();
        for (key, row) in table.rows() {
            let (lost, sales) = self.sampled(*key, row);
            self.items[key.item()].losses.add(lost, self.loss_shares[key.store()] * sales);
        }
    }

    /// The part of [`Self::audited`] that other rows borrow.
    fn sampled(&self, key: Key, row: &RowHistory) -> (f64, f64) {
        row.sampled_loss().map_or((0.0, 0.0), |loss| self.audited(key, row, &self.activity(key, row), loss))
    }

    /// The loss that a row's counts found, and its sales in the time that they cover. Both are in typical sales, so that grams and
    /// pieces can be pooled.
    fn audited(
        &self,
        key: Key,
        row: &RowHistory,
        activity: &Activity,
        (counted, missing): (f64, f64),
    ) -> (f64, f64) {
        // The first count of an older row also covers an unknown time before the history.
        let before =
            if row.created().is_some() { 0.0 } else { self.trading_days(key, 0.0, self.today) / 2.0 };
        let sales = activity.turnover * (before + self.trading_days(key, row.since, counted));
        ((missing / self.size(key, activity.sizes).0).clamp(0.0, sales + MAX_EXCESS_LOSS), sales)
    }

    fn size(&self, key: Key, row: Sizes) -> (f64, f64) {
        // A few sales show their size, and another store's huge one must not change that.
        let item = if row.sales < 3.0 { self.items[key.item()].sizes } else { row };
        let moment = |own: f64, pooled: f64| {
            ((own + pooled / item.sales.max(1.0)) / (row.sales.max(0.0) + 1.0)).max(1.0)
        };
        (moment(row.units, item.units), moment(row.squares, item.squares))
    }

    /// The estimates of all rows that exist and are not retired.
    pub(crate) fn estimates(&self) -> impl Iterator<Item = Estimate<'a>> {
        self.history.table.rows().filter_map(|(key, row)| Some(self.estimate(*key, row, row.stock?)))
    }

    pub(crate) fn estimate(&self, key: Key, row: &'a RowHistory, stock: Stock) -> Estimate<'a> {
        let activity = self.activity(key, row);
        let Activity { till_sales: sales, stocked_days: days, untimed_share, sizes, .. } = activity;
        let (item, size) = (&self.items[key.item()], self.size(key, sizes));
        let counted = row.counted().unwrap_or(row.since);
        let hours = row.trade.as_deref().map_or(EVERY_HOUR, Trade::selling_hours);
        let unsold_days =
            self.clocks[key.store()].till_days_after(self.history.timeline.hour(row.seen), hours);
        let borrowed = self.till_rates[key.store()] * item.sales.factor(ITEM_SALES_PRIOR);
        let usual = update(borrowed, sales.usual, days.usual, ROW_SALES_PRIOR);
        let (lost, audited_sales) =
            row.loss().map_or((0.0, 0.0), |loss| self.audited(key, row, &activity, loss));
        let share = self.loss_shares[key.store()] * item.losses.factor(ITEM_LOSS_PRIOR);
        Estimate {
            key,
            row,
            stock,
            // Few recent sales may only mean an empty shelf.
            sales_per_day: update(usual, sales.recent, days.recent, RECENT_SALES_PRIOR).max(usual),
            size,
            usual_sales_per_day: usual,
            untimed_share,
            purchases: sizes.sales,
            demand_per_day: if sizes.sales > 0.0 { activity.demand / days.usual } else { 0.0 },
            lost_per_day: update(share, lost, audited_sales, ROW_LOSS_PRIOR) * activity.turnover * size.0,
            uncounted_days: (self.today - counted).max(0.0),
            uncounted_trading_days: self
                .trading_days(key, counted, self.today)
                .min(self.today - counted)
                .max(0.0),
            // The total of the last day may still be to come.
            quiet_days: (unsold_days - untimed_share).max(0.0),
        }
    }
}

fn trading_clocks(history: &History, today: f64) -> Vec<TradingClock> {
    let mut stores = vec![(today, 0.0); history.stores.len()];
    for (key, row) in history.table.rows() {
        let (oldest, purchases) = &mut stores[key.store()];
        *oldest = oldest.min(row.since);
        // Closed days are not known yet, so calendar days stand in.
        *purchases += row.purchases(|first, last| last - first + 1.0).sizes.sales;
    }
    std::iter::zip(&history.stores, stores)
        .map(|(store, (oldest, purchases))| {
            TradingClock::new(store, history.timeline.hours(oldest, today), purchases)
        })
        .collect()
}

impl Estimate<'_> {
    /// The units that the tills take before a pick.
    pub fn sold_in(&self, window: PickWindow) -> Units {
        let sales =
            self.sales_per_day * (window.timed + self.untimed_share * (window.untimed - window.timed));
        let mean = sales * self.size.0;
        Units { mean, variance: sales * self.size.1 + RATE_VARIATION * mean * mean }
    }

    /// The units that will have gone missing unseen in `days` from now.
    pub fn lost_within(&self, days: f64) -> Units {
        let mean = self.lost_per_day * (self.uncounted_trading_days + days);
        Units { mean, variance: mean * self.size.0 * LOSS_DISPERSION + mean * mean / ITEM_LOSS_PRIOR }
    }

    /// The expected loss since the last count, in typical sales.
    pub fn lost_sales(&self) -> f64 {
        self.lost_within(0.0).mean / self.size.0
    }

    /// The probability that a stocked shelf would have sold nothing for so long.
    pub fn chance_of_silence(&self) -> f64 {
        (1.0 + RATE_VARIATION * self.usual_sales_per_day * self.quiet_days).powf(-1.0 / RATE_VARIATION)
    }

    /// The available units that were already on record when the row last sold.
    pub fn doubtful_units(&self) -> u64 {
        self.stock.available.saturating_sub(self.row.added_unseen).max(0).unsigned_abs()
    }

    /// The probability that none of the doubtful units is there, given the loss rate and the time without a sale.
    pub fn chance_of_empty_shelf(&self) -> f64 {
        if self.doubtful_units() == 0 {
            return 0.0;
        }
        // Whatever the loss rate says, goods are sometimes misplaced as a whole.
        let before = self.lost_within(0.0).exceeds(self.doubtful_units() as f64 - 1.0).max(0.001);
        before / (before + (1.0 - before) * self.chance_of_silence())
    }
}
