//! Chooses the rows that are most worth counting.

use std::cmp::Ordering;

use serde::{Deserialize, Serialize};

use crate::Planner;
use crate::estimates::Estimate;

/// A row has gone quiet if its shelf is empty with this probability, and a stocked shelf would rarely be so silent.
const QUIET_CHANCE: f64 = 0.25;
/// A row that shows no symptom is left alone for this long after a count.
const REST_DAYS: f64 = 1.0;

/// Why a row should be counted, most urgent first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum CountReason {
    /// The records have less than nothing, and backorders do not explain it.
    Negative,
    /// It has stock on record, and has stopped selling.
    GoneQuiet,
    /// A picker did not find its goods, and nobody has counted it since.
    ShortPicked,
    /// Losses have had time to add up.
    LongUncounted,
}

/// A row to count.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PlannedCount<'a> {
    /// The row's store.
    pub store_id: &'a str,
    /// The row's item.
    pub item_id: &'a str,
    /// The units on record.
    pub on_hand: i64,
    /// Why it was chosen.
    pub reason: CountReason,
    /// The whole days since its last count, or since its history begins.
    pub uncounted_days: u64,
    #[serde(skip)]
    worth: f64,
}

impl PlannedCount<'_> {
    fn by_urgency(&self, other: &Self) -> Ordering {
        self.reason.cmp(&other.reason).then(other.worth.total_cmp(&self.worth))
    }
}

impl<'a> Planner<'a> {
    /// For each store that has any, up to `per_store` rows to count, most urgent first.
    #[must_use]
    pub fn counts(&self, per_store: usize) -> Vec<Vec<PlannedCount<'a>>> {
        let mut stores = Vec::from_iter(self.history.stores.iter().map(|_| Vec::<PlannedCount<'a>>::new()));
        for estimate in self.estimates() {
            let Some((reason, worth)) = assess(&estimate) else { continue };
            let (store_id, item_id) = self.history.table.ids(estimate.key);
            let (on_hand, uncounted_days) = (estimate.stock.on_hand, estimate.uncounted_days as u64);
            let (count, best) = (
                PlannedCount { store_id, item_id, on_hand, reason, uncounted_days, worth },
                &mut stores[estimate.key.store()],
            );
            best.insert(best.partition_point(|other| other.by_urgency(&count).is_le()), count);
            best.truncate(per_store);
        }
        stores.retain(|counts| !counts.is_empty());
        stores
    }
}

fn assess(estimate: &Estimate<'_>) -> Option<(CountReason, f64)> {
    let Estimate { row, stock, .. } = estimate;
    let empty = estimate.chance_of_empty_shelf();
    if stock.on_hand < 0 && stock.is_oversold {
        Some((CountReason::Negative, -stock.on_hand as f64))
    } else if empty > QUIET_CHANCE && estimate.chance_of_silence() < QUIET_CHANCE {
        Some((CountReason::GoneQuiet, empty * estimate.purchases))
    } else if row.is_short_picked() {
        Some((CountReason::ShortPicked, estimate.purchases))
    } else if (row.counted().is_some() && estimate.uncounted_days < REST_DAYS)
        || (stock.on_hand == 0 && estimate.purchases == 0.0)
    {
        None
    } else {
        // An error grows with time and does harm for as long as it stands, so the best interval falls with the root of the loss rate.
        Some((CountReason::LongUncounted, estimate.lost_sales() * estimate.uncounted_days))
    }
}
