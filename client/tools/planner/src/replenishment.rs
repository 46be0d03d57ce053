//! Suggests transfers and deliveries for the rows whose stock covers too few days of demand, or has reached their reorder level.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Planner;
use crate::estimates::Estimate;

/// A store gives away only what it has beyond this multiple of the target, so that it does not need the goods back next week.
const SURPLUS_FACTOR: f64 = 2.0;
/// A row that has had stock for three of its store's usual weeks without a sale has no demand.
const DEAD_DAYS: f64 = 21.0;
/// If this many rows stop selling together, their store is closed. Fewer may just be dead.
const MIN_ROWS_OF_CLOSURE: usize = 10;
/// A rate is not exact enough to move another unit for less than this.
const TOLERANCE_UNITS: f64 = 0.1;
/// The cover of a row without demand is endless, which JSON has no number for.
const MAX_DAYS_OF_COVER: f64 = 365.0;

/// How many days of demand a row should have beyond its safety stock.
#[derive(Debug, Clone, Copy)]
pub struct Cover {
    /// A row with less is replenished.
    pub minimum_days: f64,
    /// It is filled up to this.
    pub target_days: f64,
}

/// Units that a row should get from one source. `Id` is the type of the ids.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Suggestion<Id> {
    /// The store that needs them.
    pub store_id: Id,
    /// The item.
    pub item_id: Id,
    /// The units to bring.
    pub qty: u64,
    /// The store that can spare them, or `None` for a delivery from a supplier.
    pub from_store_id: Option<Id>,
    /// The units that the row sells on a trading day with stock, net of returns.
    pub sold_per_day: f64,
    /// The days for which its available and incoming units last, up to 365.
    pub days_of_cover: f64,
    /// The row's reorder level, if that and not its sales decided what it needs.
    pub low_stock_at: Option<u64>,
}

/// A row's need or surplus.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Position<Id> {
    /// The row's store.
    pub store_id: Id,
    /// The row's item.
    pub item_id: Id,
    sold_per_day: f64,
    days_of_cover: f64,
    low_stock_at: Option<u64>,
    need: u64,
    surplus: u64,
}

impl Position<&str> {
    /// Copies the ids, so that the position outlives its history.
    #[must_use]
    pub fn into_owned(self) -> Position<String> {
        let Self { store_id, item_id, sold_per_day, days_of_cover, low_stock_at, need, surplus } = self;
        Position {
            store_id: store_id.to_owned(),
            item_id: item_id.to_owned(),
            sold_per_day,
            days_of_cover,
            low_stock_at,
            need,
            surplus,
        }
    }
}

/// Suggests where each short row should get its goods, the row with the least cover first. `may_transfer` says whether the first
/// store can ship to the second. Items do not affect each other, so they can be passed one at a time.
pub fn allocate<Id: AsRef<str> + Clone + Ord>(
    positions: impl IntoIterator<Item = Position<Id>>,
    may_transfer: impl Fn(&str, &str) -> bool,
) -> Vec<Suggestion<Id>> {
    let (mut short, mut donors) = (Vec::new(), BTreeMap::<Id, Vec<(u64, Id)>>::new());
    for position in positions {
        if position.need > 0 {
            short.push(position);
        } else {
            donors.entry(position.item_id).or_default().push((position.surplus, position.store_id));
        }
    }
    // Among empty rows, one that sells comes before one that has only a reorder level.
    short.sort_by(|one, other| {
        let by_level = one.low_stock_at.is_some().cmp(&other.low_stock_at.is_some());
        one.days_of_cover.total_cmp(&other.days_of_cover).then(by_level)
    });
    let mut suggestions = Vec::new();
    for Position { store_id, item_id, sold_per_day, days_of_cover, low_stock_at, mut need, .. } in short {
        let [sold_per_day, days_of_cover] =
            [sold_per_day, days_of_cover].map(|value| (value * 100.0).round() / 100.0);
        while need > 0 {
            let donors = donors.get_mut(&item_id).into_iter().flatten();
            let donors = donors
                .filter(|(surplus, store)| *surplus > 0 && may_transfer(store.as_ref(), store_id.as_ref()));
            let (qty, from_store_id) = donors.max().map_or((need, None), |(surplus, store)| {
                let qty = need.min(*surplus);
                *surplus -= qty;
                (qty, Some(store.clone()))
            });
            need -= qty;
            let (store_id, item_id) = (store_id.clone(), item_id.clone());
            suggestions.push(Suggestion {
                store_id,
                item_id,
                qty,
                from_store_id,
                sold_per_day,
                days_of_cover,
                low_stock_at,
            });
        }
    }
    suggestions
}

impl<'a> Planner<'a> {
    /// Applies [`allocate`] to all [`Self::positions`].
    pub fn replenishment(
        &self,
        cover: Cover,
        may_transfer: impl Fn(&str, &str) -> bool,
    ) -> Vec<Suggestion<&'a str>> {
        allocate(self.positions(cover), may_transfer)
    }

    /// Returns the rows that are short or have a surplus.
    pub fn positions(&self, cover: Cover) -> impl Iterator<Item = Position<&'a str>> {
        let mut selling_rows = vec![0; self.clocks.len()];
        for (key, row) in self.history.table.rows() {
            selling_rows[key.store()] += usize::from(row.last_sale().is_some());
        }
        let positions = self.estimates().map(move |estimate| {
            let is_dead = self.unsold_days(&estimate, selling_rows[estimate.key.store()]) >= DEAD_DAYS;
            self.position(&estimate, is_dead, cover)
        });
        positions.filter(|position| position.need > 0 || position.surplus > 0)
    }

    /// The calendar days for which a row has been on offer since its last sale, or without any. Holidays do not count.
    fn unsold_days(&self, estimate: &Estimate<'_>, selling_rows: usize) -> f64 {
        let Estimate { key, row, stock, .. } = *estimate;
        // The units may all be reserved or blocked, or may have sold out before the ledger begins.
        let was_on_offer = stock.available > 0 || stock.is_requested || (stock.on_hand <= 0 && row.had_stock);
        if !was_on_offer {
            return 0.0;
        }
        let (clock, last_sale) = (&self.clocks[key.store()], row.last_sale().unwrap_or(row.since));
        let days =
            row.stocked(clock, self.history.timeline.hours(last_sale, self.today)).days / clock.open_share;
        if selling_rows >= MIN_ROWS_OF_CLOSURE {
            return days;
        }
        days + row.stocked_calendar_days(clock.closed_hours.clone())
    }

    fn position(&self, estimate: &Estimate<'_>, is_dead: bool, cover: Cover) -> Position<&'a str> {
        let Estimate { key, row, stock, .. } = *estimate;
        let (sold_per_day, above_level) =
            if is_dead { (0.0, 0) } else { (estimate.demand_per_day, stock.above_level) };
        let per_calendar_day = sold_per_day * self.clocks[key.store()].open_share;
        // Walk-in customers still buy a planned buffer, and units that the records owe are no demand.
        let on_shelf = (stock.available - stock.on_hand.min(0) * i64::from(stock.is_oversold)) as f64;
        // A row that has gone quiet needs a count. Until then its stock is neither reordered nor given away.
        let is_empty = estimate.chance_of_silence() < 0.5 && estimate.chance_of_empty_shelf() > 0.5;
        let doubtful = if is_empty { estimate.doubtful_units() as f64 } else { 0.0 };
        let units = on_shelf - stock.minimum as f64 + stock.incoming as f64;
        // An order may end that far below its target, and the next plan must not top it up by one.
        let tolerance = if units > 0.0 { TOLERANCE_UNITS } else { 0.0 };
        let is_short = units + tolerance < per_calendar_day * cover.minimum_days;
        let for_sales = if is_short {
            (per_calendar_day * cover.target_days - units - TOLERANCE_UNITS).ceil().max(1.0) as u64
        } else {
            0
        };
        let for_level = if above_level > 0 { (f64::from(above_level) - units) as u64 } else { 0 };
        // A row that is too new to have shown its demand gives nothing away.
        let can_give = self.today - row.since >= cover.minimum_days;
        let spare = on_shelf
            - doubtful
            - stock.safety_stock as f64
            - (SURPLUS_FACTOR * per_calendar_day * cover.target_days).max(above_level.into());
        let (store_id, item_id) = self.history.table.ids(key);
        Position {
            store_id,
            item_id,
            sold_per_day,
            days_of_cover: if units > 0.0 { (units / per_calendar_day).min(MAX_DAYS_OF_COVER) } else { 0.0 },
            low_stock_at: (for_level > for_sales).then(|| u64::from(above_level - 1)),
            need: for_sales.max(for_level),
            surplus: if can_give { (spare + TOLERANCE_UNITS) as u64 } else { 0 },
        }
    }
}
