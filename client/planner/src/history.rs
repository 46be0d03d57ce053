//! Reduces the ledger to a few sums for each row. Times are in days since the start of the history.

use holdfast_api::{Movement, OrderEvent, Record, Row, time};
use holdfast_model::{ReasonCode, UtcMillis};
use holdfast_report::{Count, CountLog};

use crate::row_table::RowTable;

const DAY_MS: f64 = 86_400_000.0;
/// The ages at which a sale's weight has fallen to 1/e: one for the usual rate, and one that notices a promotion.
const DECAY_DAYS: [f64; 2] = [28.0, 3.0];

/// A sale of this many times a row's mean size is a keying error or a trade order, unless a tenth of its sales are that large.
const OUTLIER_FACTOR: f64 = 20.0;

/// The counts of a row that late changes and withdrawals can tell apart. The oldest of them stands in for earlier ones.
const KEPT_COUNTS: usize = 4;

/// A sum in which recent days weigh more, once for each of [`DECAY_DAYS`]. Terms can be added in any order.
#[derive(Default, Clone, Copy)]
pub struct Decayed([f64; 2]);

impl Decayed {
    fn add(&mut self, day: f64, amount: f64) {
        self.0 = [0, 1].map(|scale| self.0[scale] + amount * (day / DECAY_DAYS[scale]).exp());
    }

    /// Adds the time from `start` to `end`, or subtracts it if `end` is earlier.
    fn add_days(&mut self, start: f64, end: f64) {
        let spans = DECAY_DAYS.map(|decay| decay * ((end / decay).exp() - (start / decay).exp()));
        self.0 = [0, 1].map(|scale| self.0[scale] + spans[scale]);
    }

    pub fn as_of(self, today: f64) -> [f64; 2] {
        [0, 1].map(|scale| (self.0[scale] * (-today / DECAY_DAYS[scale]).exp()).max(0.0))
    }
}

/// The number of sales and the first two moments of their sizes.
#[derive(Default, Clone, Copy)]
pub struct Sizes {
    pub sales: f64,
    pub units: f64,
    pub squares: f64,
}

impl Sizes {
    pub fn add(&mut self, other: Self) {
        *self = Self {
            sales: self.sales + other.sales,
            units: self.units + other.units,
            squares: self.squares + other.squares,
        };
    }
}

/// The current state of a row that is not retired.
#[derive(Clone, Copy)]
pub struct Stock {
    pub on_hand: i64,
    pub available: i64,
    pub incoming: u64,
    pub safety_stock: u64,
    /// The safety stock that a person set.
    pub minimum: u64,
    pub is_oversold: bool,
}

/// What the count `seq` replaced, and its withdrawal restores.
struct BeforeCount {
    seq: u64,
    seen: f64,
    added_unseen: i64,
    short_picked: Option<f64>,
}

/// A row's statistics from movements of goods.
#[derive(Default, Clone, Copy)]
pub struct Trade {
    /// The number of sales that took no reservation.
    pub till_sales: Decayed,
    /// The units that were sold in any way.
    pub demand: Decayed,
    pub sizes: Sizes,
    outliers: f64,
    /// When the last movement of goods occurred. A correction for a late change follows that change.
    changed_at: Option<UtcMillis>,
}

#[derive(Default, Clone, Copy)]
struct Stockouts {
    /// The time without stock, as a negative sum. Nothing sells then, whatever the demand.
    days: Decayed,
    since: Option<f64>,
}

/// A row's statistics from counts and short picks.
#[derive(Default)]
struct ShelfChecks {
    counted: Option<f64>,
    counts: CountLog,
    /// The last count of the shelf that `counts` has dropped.
    counted_before: Option<f64>,
    before_count: Option<Box<BeforeCount>>,
    missing: f64,
    short_picked: Option<f64>,
}

/// A chain has millions of these, so the parts that many rows lack are allocated on first use.
#[derive(Default)]
pub struct RowHistory {
    pub stock: Option<Stock>,
    /// When the row's history begins.
    pub since: f64,
    pub created: Option<f64>,
    /// The last evidence of goods on the shelf: a sale, a count or a refill.
    pub seen: f64,
    /// The units that have arrived since then on a shelf that had stock on record.
    pub added_unseen: i64,
    trade: Option<Box<Trade>>,
    stockouts: Option<Box<Stockouts>>,
    checks: Option<Box<ShelfChecks>>,
}

const _: () = assert!(size_of::<RowHistory>() <= 112, "the planning guide states the memory of a row");

impl RowHistory {
    pub fn trade(&self) -> Trade {
        self.trade.as_deref().copied().unwrap_or_default()
    }

    /// When the shelf was last counted.
    pub fn counted(&self) -> Option<f64> {
        self.checks.as_ref()?.counted
    }

    /// The net units that counts have found missing.
    pub fn missing(&self) -> f64 {
        self.checks.as_ref().map_or(0.0, |checks| checks.missing)
    }

    pub fn is_short_picked(&self) -> bool {
        self.checks.as_ref().is_some_and(|checks| checks.short_picked.is_some())
    }

    /// The time for which the row has had stock.
    pub fn stocked_days(&self, today: f64) -> [f64; 2] {
        let Stockouts { mut days, since: empty_since } =
            self.stockouts.as_deref().copied().unwrap_or_default();
        days.add_days(self.since, empty_since.unwrap_or(today));
        // The sales of a first minute are no rate yet.
        days.as_of(today).map(|days| if self.trade().sizes.sales > 0.0 { days.max(1.0) } else { days })
    }

    fn pick_short(&mut self, day: f64) {
        self.checks.get_or_insert_default().short_picked = Some(day);
    }

    fn sell(&mut self, day: f64, mut units: f64, is_at_till: bool) {
        let is_uncounted = self.counted().is_none();
        let trade = self.trade.get_or_insert_default();
        let sign = units.signum();
        let mean = trade.sizes.units / trade.sizes.sales;
        if trade.sizes.sales >= 3.0
            && units.abs() > OUTLIER_FACTOR * mean
            && (trade.outliers + sign.min(0.0)) * 10.0 < trade.sizes.sales
        {
            (units, trade.outliers) = (sign * mean, trade.outliers + sign);
        }
        (self.since, self.added_unseen) = (self.since.min(day), 0);
        // Until a row has sold, its creation stands in. That can be later than sales that are loaded afterwards.
        self.seen = if trade.sizes.sales == 0.0 && is_uncounted { day } else { self.seen.max(day) };
        trade.demand.add(day, units);
        trade.sizes.add(Sizes { sales: sign, units, squares: sign * units * units });
        if is_at_till {
            trade.till_sales.add(day, sign);
        }
    }

    fn count(&mut self, movement: &Movement, day: f64, start: UtcMillis) {
        let observed_on = |count: &Count| {
            (count.is_observation() && count.at >= start).then(|| days_between(start, count.at))
        };
        let changed_at = self.trade().changed_at;
        let checks: &mut ShelfChecks = self.checks.get_or_insert_default();
        checks.counts.add(movement, changed_at, |count, sign| {
            if observed_on(count).is_some() {
                checks.missing -= (sign * count.difference) as f64;
            }
        });
        if checks.counts.counts().len() > KEPT_COUNTS {
            checks.counted_before = observed_on(&checks.counts.forget(0)).or(checks.counted_before);
        }
        checks.counted = checks.counts.counts().iter().rev().find_map(observed_on).or(checks.counted_before);
        if let Some(before) = checks.before_count.take_if(|before| Some(before.seq) == movement.reverses_seq)
        {
            if self.seen <= day {
                self.seen = before.seen.max(checks.counted.unwrap_or(0.0));
                self.added_unseen = self.added_unseen.saturating_add(before.added_unseen);
            }
            checks.short_picked = checks.short_picked.filter(|picked| *picked > day).or(before.short_picked);
        } else if checks
            .counts
            .counts()
            .last()
            .is_some_and(|last| last.seq == movement.seq && observed_on(last).is_some())
        {
            let (seen, added_unseen, short_picked) = (self.seen, self.added_unseen, checks.short_picked);
            checks.before_count =
                Some(Box::new(BeforeCount { seq: movement.seq, seen, added_unseen, short_picked }));
            (self.since, self.seen) = (self.since.min(day), self.seen.max(day));
            self.added_unseen = 0;
            checks.short_picked.take_if(|picked| *picked <= day);
        }
    }

    fn follow_balance(&mut self, on_hand: i64, day: f64) {
        // A row that sells below zero has goods, whatever its records say.
        if on_hand == 0 {
            self.stockouts.get_or_insert_default().since.get_or_insert(day);
        } else if let Some(stockouts) = &mut self.stockouts
            && let Some(start) = stockouts.since.take()
        {
            stockouts.days.add_days(day.max(start), start);
            (self.seen, self.added_unseen) = (self.seen.max(day), 0);
        }
    }
}

#[derive(Default, Clone)]
pub struct StoreHistory {
    /// The till sales in each hour of the day.
    pub hours: [f64; 24],
    pub last_sale: f64,
}

/// The statistics of a ledger from which plans are made.
pub struct History {
    start: UtcMillis,
    pub(crate) table: RowTable<RowHistory>,
    pub(crate) stores: Vec<StoreHistory>,
    /// The releases of the last order that had any, as store, item and units. An edit says only afterwards why they happened.
    released: (Option<String>, Vec<(String, String, u64)>),
    /// The first record of the last command that matched a fact with its document.
    rebooking: Option<u64>,
    /// Whether an immediate order's sale has been booked at another time, and its reversal at the old time is next.
    is_redating: bool,
}

impl History {
    /// The longest history, within which the weights of recent sales cannot overflow.
    pub const MAX_DAYS: u64 = 730;

    /// A history that ignores what occurred before `start`. Every record that was committed since then must be added.
    #[must_use]
    pub fn new(start: UtcMillis) -> Self {
        Self {
            start,
            table: RowTable::default(),
            stores: Vec::new(),
            released: Default::default(),
            rebooking: None,
            is_redating: false,
        }
    }

    pub(crate) fn day(&self, time: UtcMillis) -> f64 {
        days_between(self.start, time)
    }

    fn day_of(&self, time: Option<UtcMillis>) -> f64 {
        time.map_or(0.0, |time| self.day(time)).min(2.0 * Self::MAX_DAYS as f64)
    }

    /// Notes a row's current state. Only such rows are planned.
    pub fn set_row(&mut self, row: &Row) {
        let (_, known) = self.table.entry(&row.store_id, &row.item_id);
        known.stock = (!row.retired).then(|| Stock {
            on_hand: row.on_hand,
            available: row.available,
            incoming: row.incoming,
            safety_stock: row.safety_stock,
            minimum: row.safety_stock.saturating_sub(row.planned_buffer.unwrap_or(0)),
            is_oversold: row.oversold,
        });
        self.stores.resize_with(self.table.stores.len(), StoreHistory::default);
    }

    /// Adds the next record of the ledger.
    pub fn add(&mut self, record: &Record) {
        match record {
            Record::Movement(movement) => self.add_movement(movement),
            Record::Order(event) => self.add_order_event(event),
        }
    }

    /// A store's old sales may be loaded after its rows were created. The rows of its first day are then as old as its oldest sale,
    /// and not as their own first one, which would make a slow seller look fast.
    pub(crate) fn backdate_opening_rows(&mut self) {
        let mut stores = vec![(f64::MAX, f64::MAX); self.stores.len()];
        for (key, row) in self.table.rows() {
            let (opened, oldest) = &mut stores[key.store()];
            (*opened, *oldest) = (opened.min(row.created.unwrap_or(0.0)), oldest.min(row.since));
        }
        for (key, row) in self.table.rows_mut() {
            let (opened, oldest) = stores[key.store()];
            if row.created.is_some_and(|created| created < opened + 1.0) {
                row.since = oldest;
            }
        }
    }

    fn add_movement(&mut self, movement: &Movement) {
        let occurred = time::parse(movement.occurred_at.as_ref().unwrap_or(&movement.at));
        let (day, kind) =
            (self.day_of(occurred), movement.reversed_kind.as_ref().unwrap_or(&movement.kind).as_str());
        let (is_rebooking, is_redating) = self.follow_match(movement);
        // The balances within a rebooking last no time, and a count from before the history says nothing about the days since.
        let is_timeless = is_rebooking || (kind == "COUNTED" && day < 0.0);
        let balance_day = if is_timeless { self.day_of(time::parse(&movement.at)) } else { day };
        let (key, row) = self.table.entry(&movement.store_id, &movement.item_id);
        if key.store() == self.stores.len() {
            self.stores.push(StoreHistory::default());
        }
        if movement.goods_moved() != 0 {
            row.trade.get_or_insert_default().changed_at = occurred;
        }
        if kind == "COUNTED" {
            row.count(movement, day, self.start);
        }
        let evidence = (row.seen, row.added_unseen);
        match kind {
            _ if day < 0.0 => {}
            "CREATED" => {
                *row = RowHistory {
                    stock: row.stock,
                    since: day,
                    seen: day,
                    created: Some(day),
                    ..RowHistory::default()
                }
            }
            "SOLD" if !is_redating => {
                let (store, units) = (&mut self.stores[key.store()], -movement.goods_moved() as f64);
                row.sell(day, units, true);
                store.hours[(day * 24.0) as usize % 24] += units.signum();
                store.last_sale = store.last_sale.max(day);
            }
            "SOLD" | "CONFIRMED" => row.sell(day, -movement.goods_moved() as f64, false),
            "RECEIVED" | "TRANSFER_IN" if day >= row.seen => {
                row.added_unseen = row.added_unseen.saturating_add(movement.qty).max(0);
            }
            "RELEASED" if movement.order_id.is_some() => {
                if self.released.0 != movement.order_id {
                    self.released = (movement.order_id.clone(), Vec::new());
                }
                self.released.1.push((
                    movement.store_id.clone(),
                    movement.item_id.clone(),
                    movement.qty.unsigned_abs(),
                ));
            }
            _ => {}
        }
        if matches!(movement.kind.as_str(), "COUNTED" | "RELEASED")
            && movement.reason.as_deref().and_then(ReasonCode::of_reason) == Some(ReasonCode::ShortPick)
        {
            row.pick_short(day);
        }
        row.follow_balance(movement.on_hand, balance_day.max(0.0));
        if is_rebooking || movement.withdraws_count() {
            (row.seen, row.added_unseen) = evidence;
        }
    }

    /// Whether a movement is part of a match, which moves no goods, and whether it only changes the time of an immediate order's sale.
    fn follow_match(&mut self, movement: &Movement) -> (bool, bool) {
        let (command, mut is_redating) = (Some(movement.first_seq.unwrap_or(movement.seq)), false);
        if movement.reason_code.as_deref() == Some(ReasonCode::Matched.name()) {
            let is_sale = movement.kind == "SOLD";
            is_redating = std::mem::replace(&mut self.is_redating, is_sale) || is_sale;
            self.rebooking = command;
        }
        (self.rebooking == command, is_redating)
    }

    fn add_order_event(&mut self, event: &OrderEvent) {
        let is_substitution =
            event.reason.as_deref().and_then(ReasonCode::of_reason) == Some(ReasonCode::Substitute);
        if is_substitution && event.kind == "ORDER_LINES_REPLACED" {
            return;
        }
        let (_, released) = std::mem::take(&mut self.released);
        for (store, item, qty) in released.iter().filter(|_| is_substitution && event.kind == "ORDER_EDITED")
        {
            if !event
                .lines
                .iter()
                .any(|line| (&line.store_id, &line.item_id) == (store, item) && line.qty >= *qty)
            {
                let day = self.day_of(time::parse(&event.at));
                self.table.entry(store, item).1.pick_short(day);
            }
        }
    }
}

fn days_between(start: UtcMillis, end: UtcMillis) -> f64 {
    (end.0 - start.0) as f64 / DAY_MS
}
