//! The chain's data, its rates and the phases of its day. `docs/performance/method.md` states the same figures. They describe a
//! business, so a missed target is no reason to change them.

use std::time::Duration;

use clap::ValueEnum;

pub const PHONES_PER_STORE: usize = 3;
pub const BLOCKS_PER_STORE: usize = 5;
/// The nearby stores that a product page shows, and from which a checkout is sourced.
pub const REGION_STORES: usize = 10;

/// A store's tills sell 1,200 lines an hour, which is a busy hour of a day with 10,000.
pub const BASKET_INTERVAL: Duration = Duration::from_secs(30);
pub const BASKET_LINES: usize = 10;
/// A catch-up covers this many baskets of every store, which is a quarter of an hour.
pub const MISSED_BASKETS: usize = 30;
/// The mean time between tasks on a phone. Of five tasks, three open an item, one hands over an order and one receives a delivery line.
pub const TASK_INTERVAL: Duration = Duration::from_secs(60);
/// One in this many phones has no copy at opening time.
pub const NEW_PHONE_ONE_IN: usize = 50;

/// The web shop's rates are the same at every size. 20 checkouts a second are 17 times the mean of 1,000 stores with 100 orders a day.
pub const CHECKOUT_INTERVAL: Duration = Duration::from_millis(50);
pub const ORDER_LINES: usize = 3;
pub const PRODUCT_PAGE_INTERVAL: Duration = Duration::from_millis(5);
pub const CATEGORY_PAGE_INTERVAL: Duration = Duration::from_millis(500);
pub const CATEGORY_ITEMS: usize = 24;
pub const CATEGORY_STORES: usize = 300;

/// A launch has one unit in each of these stores, and at least three buyers for each unit.
pub const LAUNCH_STORES: usize = 800;
pub const LAUNCH_BUYERS_PER_UNIT: usize = 3;
pub const LAUNCH_BUYER_INTERVAL: Duration = Duration::from_millis(5);

/// The timers of the real agent.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
pub const RECALL_INTERVAL: Duration = Duration::from_secs(20);
pub const AGENT_PROBE_INTERVAL: Duration = Duration::from_secs(30);
pub const AGENT_CONNECT_TIMEOUT: Duration = Duration::from_secs(3);

/// The amounts that depend on the number of stores or on `--quick`.
#[derive(Debug, Clone, Copy)]
pub struct Size {
    pub stores: usize,
    /// The rows of each store. This and the next three fields are per store.
    pub items: usize,
    pub orders: usize,
    pub deliveries: usize,
    /// The rows of a store that differ in the nightly file.
    pub restocked_rows: usize,
    /// The orders that share one row and may be rerouted. Four times as many pre-orders wait, and this many of them are paid at once.
    pub launch_orders: usize,
    /// The duration of a phase that has no work of its own to finish.
    pub phase: Duration,
    /// The time within which all phones are switched on in the morning.
    pub opening: Duration,
    /// The time within which devices connect between two phases.
    pub ramp: Duration,
    /// The duration of one sample of a request's CPU time.
    pub sample: Duration,
}

impl Size {
    pub fn new(stores: usize, is_quick: bool) -> Self {
        let divisor: u32 = if is_quick { 20 } else { 1 };
        let part = |full: usize| full / divisor as usize;
        Self {
            stores,
            items: part(10_000),
            orders: part(167),
            deliveries: part(667),
            restocked_rows: part(500),
            launch_orders: part(5000),
            phase: Duration::from_secs(30) / divisor,
            opening: Duration::from_millis(60) * stores as u32,
            ramp: Duration::from_millis(10) * stores as u32,
            sample: Duration::from_millis(if is_quick { 50 } else { 350 }),
        }
    }
}

/// The steps of a run, in order. The web shop trades from `import` on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Phase {
    /// The CPU time of single requests on an idle cluster
    Requests,
    /// The nightly import, while only agents are connected
    Import,
    /// `holdfast plan safety-stock --apply`
    Planning,
    /// A full backup
    Backup,
    /// Phones catch up on the night, and tills start
    Opening,
    /// Ordinary trade
    Steady,
    /// An item sells out, a row with many orders is counted short, and pre-orders are paid
    Launch,
    /// The leader is killed and restarted
    Kill,
}

impl Phase {
    /// The name on the command line and in the results.
    pub fn name(self) -> String {
        self.to_possible_value().expect("no phase is hidden").get_name().to_owned()
    }
}
