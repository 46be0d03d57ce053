//! The simulated chain, and everything that happens to it regardless of policy. Every number here is an assumption, except for the
//! shapes of baskets. `docs/promises.md` lists them. Do not change them to improve a result.

use std::collections::BTreeMap;
use std::io::read_to_string;
use std::ops::Range;
use std::sync::LazyLock;

use fastrand::Rng;
use flate2::read::GzDecoder;

use crate::setup::Setup;
use crate::world::{Goods, Mistakes};

pub const MINUTE: i64 = 60_000;
pub const HOUR: i64 = 60 * MINUTE;
pub const DAY: i64 = 24 * HOUR;
pub const STORES: usize = 3;

/// The median item's sales a day in one store, and the log-normal spread between items and between an item's stores.
const MEDIAN_SALES_PER_DAY: f64 = 0.7;
const ITEM_SPREAD: f64 = 1.2;
const STORE_SPREAD: f64 = 0.3;
const FASHION_SALES_PER_DAY: f64 = 0.08;
const FASHION_ITEM_SPREAD: f64 = 0.8;
const HARDWARE_SALES_PER_DAY: f64 = 0.15;
const HARDWARE_ITEM_SPREAD: f64 = 1.5;
/// Demand from Monday to Sunday, and in each hour from 08:00 to 22:00.
const WEEKDAYS: [f64; 7] = [0.85, 0.8, 0.85, 0.95, 1.2, 1.4, 0.95];
const OPENING_HOUR: i64 = 8;
const HOURS: [f64; 14] = [2.0, 4.0, 6.0, 8.0, 10.0, 8.0, 6.0, 7.0, 10.0, 13.0, 12.0, 7.0, 4.0, 3.0];
/// The share of items that are promoted in a week, and their demand then.
const PROMOTED_SHARE: f64 = 0.04;
const PROMOTION_LIFT: f64 = 3.0;
const ONLINE_SHARE: f64 = 0.15;
/// The log-normal spread of loss rates between items.
const LOSS_SPREAD: f64 = 0.8;
/// The share of delivery lines that are a case short or, in one of four, a case over. They are booked as ordered.
const WRONG_DELIVERY_SHARE: f64 = 0.01;
const OUTAGES_PER_DAY: f64 = 1.0 / 14.0;
const MEAN_OUTAGE: i64 = 3 * HOUR;
/// Where losses are correlated, the share of them that hit the same item in every store on the same day.
const COMMON_LOSS_SHARE: f64 = 0.5;
/// The share of stocked rows whose shelf is empty in the morning, because all units are in the back room.
pub const BACK_ROOM_ONLY_SHARE: f64 = 0.01;
/// Larger quantities in the real baskets are weights and volumes.
const MAX_PIECES: u64 = 24;

/// The quantities of each basket of the real week.
static BASKETS: LazyLock<Vec<Vec<u64>>> = LazyLock::new(|| {
    let text = read_to_string(GzDecoder::new(&include_bytes!("../../data/retail-week.csv.gz")[..]))
        .expect("the week is gzipped text");
    let mut baskets = BTreeMap::<&str, Vec<u64>>::new();
    for cells in text.lines().map(|line| Vec::from_iter(line.split(','))) {
        if let Ok(qty @ 1..=MAX_PIECES) = cells[4].parse() {
            baskets.entry(cells[1]).or_default().push(qty);
        }
    }
    baskets.into_values().collect()
});

static FASHION_BASKETS: LazyLock<Vec<Vec<u64>>> =
    LazyLock::new(|| [1, 1, 2, 3].map(|lines| vec![1; lines]).into());

static HARDWARE_BASKETS: LazyLock<Vec<Vec<u64>>> =
    LazyLock::new(|| vec![vec![1], vec![1, 1], vec![2, 1, 1], vec![1, 4], vec![1, 2, 6, 1], vec![10, 2, 24]]);

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Scenario {
    pub goods: Goods,
    pub items: usize,
    /// The whole weeks of trading before the ledger begins, in days. Their errors are in the opening stock.
    pub prior_days: i64,
    /// The first days of the ledger, in which errors build up and the planner learns.
    pub warm_up_days: i64,
    pub measured_days: i64,
    /// The time in which a store's routine counts could cover all its rows.
    pub count_cycle_days: i64,
    /// Unrecorded losses, as a share of demand.
    pub loss_share: f64,
    /// Whether the stores share some of their losses, and all of a week's wrong deliveries.
    pub has_correlated_losses: bool,
    pub mistakes: Mistakes,
    /// The mean time from an order to its pick. Each order takes from half to one and a half times as long.
    pub time_to_pick: i64,
    /// Whether any of the three stores may supply an order, or only the customer's own.
    pub is_grouped: bool,
    /// With a set-up, staff order and book the deliveries, and make mistakes in that.
    pub setup: Option<Setup>,
}

/// Items and their quantities.
pub type Basket = Vec<(usize, u64)>;

/// An event with its time and store. The ledger begins at time 0.
pub type TimedEvent = (i64, usize, Event);

pub enum Event {
    WalkIn(Basket),
    Order {
        number: u64,
        basket: Basket,
    },
    Pick {
        number: u64,
    },
    Loss {
        item: usize,
        qty: u64,
    },
    Delivery(Vec<Supply>),
    /// Under a set-up, the night's ordering.
    Restock(Vec<Demand>),
    Count,
    Outage {
        until: i64,
    },
}

/// An item's units a day in one store, without and with this week's promotion.
pub struct Demand {
    pub usual: f64,
    pub current: f64,
}

/// How one item is replenished: whole cases, until the store's records reach `level`.
pub struct Supply {
    pub level: i64,
    pub case: i64,
    /// The cases that arrive beyond those booked.
    pub error: i64,
}

impl Scenario {
    pub fn counts_per_day(self) -> f64 {
        self.items as f64 / self.count_cycle_days as f64
    }

    /// The items whose turn it is to be counted on `day`.
    pub fn rotation(self, day: i64, rows_per_day: f64) -> Vec<usize> {
        let [first, end] = [day, day + 1].map(|day| ((day + self.prior_days) as f64 * rows_per_day) as usize);
        (first..end).map(|turn| turn % self.items).collect()
    }

    pub fn pick_delay(self, rng: &mut Rng) -> i64 {
        (self.time_to_pick as f64 * (0.5 + rng.f64())) as i64
    }

    /// All events, in order. Losses have random numbers of their own, so that varying them leaves the customers the same.
    pub fn events(self, seed: u64) -> Vec<TimedEvent> {
        let (mut rng, mut loss_rng) = (Rng::with_seed(seed), Rng::with_seed(!seed));
        let (median, spread, baskets) = match self.goods {
            Goods::Grocery => (MEDIAN_SALES_PER_DAY, ITEM_SPREAD, &*BASKETS),
            Goods::Fashion => (FASHION_SALES_PER_DAY, FASHION_ITEM_SPREAD, &*FASHION_BASKETS),
            Goods::Hardware => (HARDWARE_SALES_PER_DAY, HARDWARE_ITEM_SPREAD, &*HARDWARE_BASKETS),
        };
        let popularity = Vec::from_iter((0..self.items).map(|_| median * log_normal(&mut rng, spread)));
        let loss_factors = Vec::from_iter(
            (0..self.items).map(|_| log_normal(&mut rng, LOSS_SPREAD) / (LOSS_SPREAD.powi(2) / 2.0).exp()),
        );
        let usual: [Vec<f64>; STORES] = std::array::from_fn(|_| {
            popularity.iter().map(|rate| rate * log_normal(&mut rng, STORE_SPREAD)).collect()
        });
        let sizes = baskets.concat();
        let lines_per_basket = sizes.len() as f64 / baskets.len() as f64;
        let units_per_line = sizes.iter().sum::<u64>() as f64 / sizes.len() as f64;
        let (mut events, mut lifts, hours) = (Vec::new(), Vec::new(), Weights::new(HOURS));
        let mut common_errors = Vec::new();
        for day in -self.prior_days..self.warm_up_days + self.measured_days {
            let weekday = day.rem_euclid(7) as usize;
            if weekday == 0 {
                lifts = (0..self.items)
                    .map(|_| if rng.f64() < PROMOTED_SHARE { PROMOTION_LIFT } else { 1.0 })
                    .collect();
                if self.has_correlated_losses {
                    common_errors = (0..self.items).map(|_| delivery_error(&mut loss_rng)).collect();
                }
            }
            let trading_time =
                |rng: &mut Rng| day * DAY + (OPENING_HOUR + hours.draw(rng) as i64) * HOUR + rng.i64(0..HOUR);
            for (store, usual) in usual.iter().enumerate() {
                let rates = Vec::from_iter(usual.iter().zip(&lifts).map(|(rate, lift)| rate * lift));
                if self.setup.is_some() && day >= 0 {
                    let demands = usual.iter().zip(&rates).map(|(usual, current)| Demand {
                        usual: usual * units_per_line,
                        current: current * units_per_line,
                    });
                    events.push((day * DAY + HOUR, store, Event::Restock(demands.collect())));
                // Each store has its own two delivery days a week.
                } else if day == -self.prior_days || [store, store + 3].contains(&weekday) {
                    let supplies = rates.iter().enumerate().map(|(item, rate)| {
                        let own_error = delivery_error(&mut rng);
                        supply(
                            self.goods,
                            rate * units_per_line,
                            common_errors.get(item).copied().unwrap_or(own_error),
                        )
                    });
                    events.push((day * DAY + 5 * HOUR, store, Event::Delivery(supplies.collect())));
                }
                events.push((day * DAY + 7 * HOUR, store, Event::Count));
                if rng.f64() < OUTAGES_PER_DAY && self.setup.is_none() {
                    let start = trading_time(&mut rng);
                    events.push((
                        start,
                        store,
                        Event::Outage { until: start + (exponential(&mut rng) * MEAN_OUTAGE as f64) as i64 },
                    ));
                }
                let demand = Weights::new(rates.iter().copied());
                for _ in 0..poisson(&mut rng, demand.total() * WEEKDAYS[weekday] / lines_per_basket) {
                    let (time, mut basket) = (trading_time(&mut rng), BTreeMap::new());
                    for &qty in &baskets[rng.usize(..baskets.len())] {
                        basket.entry(demand.draw(&mut rng)).or_insert(qty);
                    }
                    let (number, basket) = (events.len() as u64, Vec::from_iter(basket));
                    if rng.f64() < ONLINE_SHARE && self.setup.is_none_or(|setup| setup.has_online_orders) {
                        events.push((time, store, Event::Order { number, basket }));
                        events.push((time + self.pick_delay(&mut rng), store, Event::Pick { number }));
                    } else {
                        events.push((time, store, Event::WalkIn(basket)));
                    }
                }
                let losses =
                    Weights::new(rates.iter().zip(&loss_factors).map(|(rate, factor)| rate * factor));
                for _ in 0..poisson(&mut loss_rng, losses.total() * WEEKDAYS[weekday] * self.loss_share) {
                    let (item, qty) = (losses.draw(&mut loss_rng), sizes[loss_rng.usize(..sizes.len())]);
                    for store in self.stores_hit(store, &mut loss_rng) {
                        events.push((trading_time(&mut loss_rng), store, Event::Loss { item, qty }));
                    }
                }
            }
        }
        events.sort_by_key(|&(time, ..)| time);
        events
    }

    /// The stores that suffer a loss that was drawn for `store`. On average that is one, so correlation adds no loss.
    fn stores_hit(self, store: usize, rng: &mut Rng) -> Range<usize> {
        if !self.has_correlated_losses || rng.f64() >= COMMON_LOSS_SHARE {
            store..store + 1
        } else if rng.usize(..STORES) == 0 {
            0..STORES
        } else {
            0..0
        }
    }
}

/// A store orders four days of demand and one and a half Poisson deviations more. It knows the true rate, promotions included.
fn supply(goods: Goods, units_per_day: f64, error: i64) -> Supply {
    let demand = 4.0 * units_per_day;
    let level = (demand + 1.5 * demand.sqrt()).ceil() as i64;
    match goods {
        Goods::Grocery | Goods::Hardware => {
            Supply { level: level.max(2), case: if units_per_day < 3.0 { 6 } else { 12 }, error }
        }
        Goods::Fashion => Supply { level: level.clamp(1, 3), case: 1, error },
    }
}

fn delivery_error(rng: &mut Rng) -> i64 {
    let (is_wrong, is_over) = (rng.f64() < WRONG_DELIVERY_SHARE, rng.u8(..4) == 0);
    i64::from(is_wrong) * if is_over { 1 } else { -1 }
}

/// Cumulative weights, from which a position is drawn.
pub struct Weights(Vec<f64>);

impl Weights {
    pub fn new(weights: impl IntoIterator<Item = f64>) -> Self {
        let accumulate = |sum: &mut f64, weight| {
            *sum += weight;
            Some(*sum)
        };
        Self(weights.into_iter().scan(0.0, accumulate).collect())
    }

    fn total(&self) -> f64 {
        self.0[self.0.len() - 1]
    }

    pub fn draw(&self, rng: &mut Rng) -> usize {
        let point = rng.f64() * self.total();
        self.0.partition_point(|&sum| sum < point)
    }
}

fn exponential(rng: &mut Rng) -> f64 {
    -(1.0 - rng.f64()).ln()
}

/// A factor with a median of 1, by the Box-Muller transform.
fn log_normal(rng: &mut Rng, spread: f64) -> f64 {
    (spread * (2.0 * exponential(rng)).sqrt() * (std::f64::consts::TAU * rng.f64()).cos()).exp()
}

fn poisson(rng: &mut Rng, mean: f64) -> usize {
    std::iter::successors(Some(exponential(rng)), |sum| Some(sum + exponential(rng)))
        .take_while(|&sum| sum < mean)
        .count()
}
