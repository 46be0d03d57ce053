//! Plans each row's safety stock: a quantile of what leaves its shelf unseen between a promise and its pick.
//!
//! Every row gets the same risk for its last sellable unit. That is the cheapest way to a given number of broken promises, because a
//! unit of buffer goes wherever it prevents the most. Only a capped part of the buffer is withheld from sale, and the whole of it ranks
//! the stores of a group.

use std::time::Duration;

use holdfast_api::RowPolicy;
use serde::Serialize;

use crate::Planner;
use crate::estimates::Estimate;
use crate::trading::PickWindow;

/// The risk that `holdfast plan safety-stock` takes unless it is given another. It was chosen on the simulation's tuning seeds.
pub const DEFAULT_RISK: f64 = 0.035;
/// The share of a row's stock that a plan withholds at most by default. Without counts, the doubt about a row outgrows its stock.
pub const DEFAULT_MAX_WITHHELD: f64 = 0.1;
/// A plan is made nightly, so an average promise is made this long after it.
const PLAN_AGE_DAYS: f64 = 0.5;

/// The parameters of a safety stock plan.
#[derive(Debug, Clone, Copy)]
pub struct RiskPolicy {
    /// The accepted probability that the last sellable unit of a row is not there at the pick.
    pub risk: f64,
    /// The usual time from an order to its pick.
    pub time_to_pick: Duration,
    /// The largest share of a row's available units to withhold. At 1 there is no cap.
    pub max_withheld: f64,
}

impl RiskPolicy {
    fn hours_to_pick(self) -> f64 {
        self.time_to_pick.as_secs_f64() / 3600.0
    }

    fn cap(self, available: u64) -> u64 {
        // In floating point, 29 % of 100 is just below 29.
        if self.max_withheld >= 1.0 { u64::MAX } else { (self.max_withheld * available as f64 + 1e-9) as u64 }
    }
}

/// The plan for one row.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Buffer<'a> {
    /// The row's store.
    pub store_id: &'a str,
    /// The row's item.
    pub item_id: &'a str,
    /// The safety stock now.
    pub current: u64,
    /// The buffer that the risk calls for.
    pub planned: u64,
    /// The part of it that is withheld from sale.
    pub withheld: u64,
    /// The whole of it if the safety stock is less, and otherwise 0. It ranks stores, and refuses nothing.
    pub ranking_buffer: u64,
    /// The safety stock once the plan is applied, which is never below one that a person set.
    pub safety_stock: u64,
    /// The units that the tills are expected to take before a pick.
    pub sold_before_pick: f64,
    /// The units that are expected to be missing.
    pub lost_unseen: f64,
    #[serde(skip)]
    current_ranking_buffer: u64,
    #[serde(skip)]
    available: u64,
    #[serde(skip)]
    minimum: u64,
    #[serde(skip)]
    uncounted_days: f64,
    #[serde(skip)]
    quiet_days: Option<f64>,
}

impl Buffer<'_> {
    /// Whether applying the plan changes the row.
    #[must_use]
    pub const fn is_changed(&self) -> bool {
        self.safety_stock != self.current || self.ranking_buffer != self.current_ranking_buffer
    }

    /// The row's place in a plan, greatest first: the changes of its safety stock and its ranking buffer, and its safety stock.
    #[must_use]
    pub const fn rank(&self) -> (u64, u64, u64) {
        let reranking = self.ranking_buffer.abs_diff(self.current_ranking_buffer);
        (self.safety_stock.abs_diff(self.current), reranking, self.safety_stock)
    }

    /// The request that applies the plan. It names a ranking buffer only if the row has or gets one.
    #[must_use]
    pub fn policy(&self) -> RowPolicy {
        let mut policy = RowPolicy::new();
        policy.planned_safety_stock = Some(self.withheld);
        if self.ranking_buffer > 0 || self.current_ranking_buffer > 0 {
            policy.ranking_buffer = Some(self.ranking_buffer);
        }
        policy
    }

    /// Explains the safety stock.
    #[must_use]
    pub fn reason(&self) -> String {
        let Self { sold_before_pick, lost_unseen, uncounted_days, planned, .. } = self;
        let cause = match self.quiet_days {
            _ if self.safety_stock > *planned => format!("set by a person; the plan needs only {planned}"),
            Some(days) => format!("no sale for {days:.1} trading days, so the shelf may be empty; count it"),
            None => format!(
                "on average tills take {sold_before_pick:.1} before a pick, and {lost_unseen:.1} go missing in {uncounted_days:.1} days uncounted"
            ),
        };
        match planned.saturating_sub(self.safety_stock) {
            0 => cause,
            rest if self.ranking_buffer > 0 => format!("{cause}; the {rest} over the cap only rank stores"),
            rest => format!("{cause}; the {rest} over the cap stay on sale"),
        }
    }
}

/// What a plan takes off sale, beyond the safety stock that people set.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Withheld {
    /// The available units that it withholds.
    pub units: u64,
    /// The available units of all planned rows.
    pub of_units: u64,
    /// The rows of which it withholds any unit.
    pub rows: usize,
    /// Those of them that have nothing left to sell.
    pub emptied_rows: usize,
    /// All planned rows.
    pub of_rows: usize,
}

impl Withheld {
    /// Adds a row's plan.
    pub fn add(&mut self, row: &Buffer<'_>) {
        let units = row.withheld.min(row.available).saturating_sub(row.minimum);
        self.units = self.units.saturating_add(units);
        self.of_units = self.of_units.saturating_add(row.available);
        self.rows += usize::from(units > 0);
        self.emptied_rows += usize::from(units > 0 && row.withheld >= row.available);
        self.of_rows += 1;
    }
}

impl<'a> Planner<'a> {
    /// Plans the safety stock of every row that is not retired.
    pub fn safety_stock(&self, policy: RiskPolicy) -> impl Iterator<Item = Buffer<'a>> {
        let windows = self.pick_windows(policy);
        self.estimates().map(move |estimate| self.buffer(&estimate, policy, &windows))
    }

    fn pick_windows(&self, policy: RiskPolicy) -> Vec<PickWindow> {
        self.history.stores.iter().map(|store| store.pick_window(policy.hours_to_pick())).collect()
    }

    fn buffer(&self, estimate: &Estimate<'_>, policy: RiskPolicy, windows: &[PickWindow]) -> Buffer<'a> {
        let sold = estimate.sold_in(windows[estimate.key.store()]);
        let lost = estimate.lost_within(PLAN_AGE_DAYS + policy.hours_to_pick() / 24.0);
        let (usual, doubtful) = (sold.plus(lost).quantile(policy.risk), estimate.doubtful_units());
        let is_quiet = doubtful > usual
            && estimate.chance_of_silence() < 0.5
            && estimate.chance_of_empty_shelf() > policy.risk;
        let planned = if is_quiet { doubtful } else { usual.min(holdfast_model::MAX_TOTAL) };
        let (available, minimum) = (estimate.stock.available.max(0).unsigned_abs(), estimate.stock.minimum);
        let withheld = planned.min(policy.cap(available));
        let safety_stock = withheld.max(minimum);
        let (store_id, item_id) = self.history.table.ids(estimate.key);
        Buffer {
            store_id,
            item_id,
            current: estimate.stock.safety_stock,
            planned,
            withheld,
            ranking_buffer: if planned > safety_stock { planned } else { 0 },
            safety_stock,
            current_ranking_buffer: estimate.stock.ranking_buffer,
            available,
            minimum,
            sold_before_pick: (sold.mean * 100.0).round() / 100.0,
            lost_unseen: (lost.mean * 100.0).round() / 100.0,
            uncounted_days: estimate.uncounted_days,
            quiet_days: is_quiet.then_some(estimate.quiet_days),
        }
    }
}
