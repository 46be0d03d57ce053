//! Suggests transfers and deliveries for the rows whose stock covers too few days of demand.

use serde::Serialize;

use crate::Planner;
use crate::estimates::Estimate;
use crate::row_table::Key;

/// A store gives away only what it has beyond this multiple of the target, so that it does not need the goods back next week.
const SURPLUS_FACTOR: f64 = 2.0;
/// A row that has had stock for three of its store's usual weeks without a sale has no demand.
const DEAD_DAYS: f64 = 21.0;
/// If this many rows stop selling together, their store is closed. Fewer may just be dead.
const MIN_ROWS_OF_CLOSURE: usize = 10;
/// A rate is not exact enough to move another unit for less than this.
const TOLERANCE_UNITS: f64 = 0.1;

/// How many days of demand a row should have beyond its safety stock.
#[derive(Debug, Clone, Copy)]
pub struct Cover {
    /// A row with less is replenished.
    pub minimum_days: f64,
    /// It is filled up to this.
    pub target_days: f64,
}

/// Units that a row should get from one source.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Suggestion<'a> {
    /// The store that needs them.
    pub store_id: &'a str,
    /// The item.
    pub item_id: &'a str,
    /// The units to bring.
    pub qty: u64,
    /// The store that can spare them, or `None` for a delivery from a supplier.
    pub from_store_id: Option<&'a str>,
    /// The units that the row sells on a trading day with stock, net of returns.
    pub sold_per_day: f64,
    /// The days for which its available and incoming units last.
    pub days_of_cover: f64,
}

struct Position {
    key: Key,
    sold_per_day: f64,
    days_of_cover: f64,
    need: u64,
    surplus: u64,
}

impl<'a> Planner<'a> {
    /// Suggests where each short row should get its goods, the row with the least cover first. `may_transfer` says whether the first
    /// store can ship to the second.
    pub fn replenishment(
        &self,
        cover: Cover,
        may_transfer: impl Fn(&str, &str) -> bool,
    ) -> Vec<Suggestion<'a>> {
        let table = &self.history.table;
        let (mut short, mut donors) = (Vec::new(), vec![Vec::new(); table.items.len()]);
        let mut selling_rows = vec![0; self.clocks.len()];
        for (key, row) in table.rows() {
            selling_rows[key.store()] += usize::from(row.last_sale().is_some());
        }
        for estimate in self.estimates() {
            let is_dead = self.unsold_days(&estimate, selling_rows[estimate.key.store()]) >= DEAD_DAYS;
            let position =
                self.position(&estimate, if is_dead { 0.0 } else { estimate.demand_per_day }, cover);
            if position.need > 0 {
                short.push(position);
            } else if position.surplus > 0 {
                donors[position.key.item()].push((position.surplus, table.ids(position.key).0));
            }
        }
        short.sort_by(|one, other| one.days_of_cover.total_cmp(&other.days_of_cover));
        let mut suggestions = Vec::new();
        for Position { key, sold_per_day, days_of_cover, mut need, .. } in short {
            let (store_id, item_id) = table.ids(key);
            let [sold_per_day, days_of_cover] =
                [sold_per_day, days_of_cover].map(|value| (value * 100.0).round() / 100.0);
            while need > 0 {
                let donors = donors[key.item()]
                    .iter_mut()
                    .filter(|(surplus, store)| *surplus > 0 && may_transfer(store, store_id));
                let (qty, from_store_id) = donors.max().map_or((need, None), |(surplus, store)| {
                    let qty = need.min(*surplus);
                    *surplus -= qty;
                    (qty, Some(*store))
                });
                need -= qty;
                suggestions.push(Suggestion {
                    store_id,
                    item_id,
                    qty,
                    from_store_id,
                    sold_per_day,
                    days_of_cover,
                });
            }
        }
        suggestions
    }

    /// The calendar days for which a row has been on offer since its last sale, without holidays.
    fn unsold_days(&self, estimate: &Estimate<'_>, selling_rows: usize) -> f64 {
        let Estimate { key, row, stock, .. } = *estimate;
        // The units may all be reserved or blocked, or may have sold out before the ledger begins.
        let was_on_offer = stock.available > 0 || (stock.on_hand <= 0 && row.had_stock);
        let Some(last_sale) = row.last_sale().filter(|_| was_on_offer) else { return 0.0 };
        let clock = &self.clocks[key.store()];
        let days =
            row.stocked(clock, self.history.timeline.hours(last_sale, self.today)).days / clock.open_share;
        if selling_rows >= MIN_ROWS_OF_CLOSURE {
            return days;
        }
        days + row.stocked_calendar_days(clock.closed_hours.clone())
    }

    fn position(&self, estimate: &Estimate<'_>, sold_per_day: f64, cover: Cover) -> Position {
        let Estimate { key, row, stock, .. } = *estimate;
        let per_calendar_day = sold_per_day * self.clocks[key.store()].open_share;
        // Walk-in customers still buy a planned buffer, and units that the records owe are no demand.
        let on_shelf = (stock.available - stock.on_hand.min(0) * i64::from(stock.is_oversold)) as f64;
        // A row that has gone quiet needs a count. Until then its stock is neither reordered nor given away.
        let is_empty = estimate.chance_of_silence() < 0.5 && estimate.chance_of_empty_shelf() > 0.5;
        let doubtful = if is_empty { estimate.doubtful_units() as f64 } else { 0.0 };
        let units = on_shelf - stock.minimum as f64 + stock.incoming as f64;
        let is_short = units < per_calendar_day * cover.minimum_days;
        // A row that is too new to have shown its demand gives nothing away.
        let can_give = self.today - row.since >= cover.minimum_days;
        let spare = on_shelf
            - doubtful
            - stock.safety_stock as f64
            - SURPLUS_FACTOR * per_calendar_day * cover.target_days;
        Position {
            key,
            sold_per_day,
            days_of_cover: if units > 0.0 { units / per_calendar_day } else { 0.0 },
            need: if is_short {
                (per_calendar_day * cover.target_days - units - TOLERANCE_UNITS).ceil().max(1.0) as u64
            } else {
                0
            },
            surplus: if can_give { (spare + TOLERANCE_UNITS) as u64 } else { 0 },
        }
    }
}
