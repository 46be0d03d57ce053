//! The rules of the plans, on ledgers that the real state machine writes.

mod counts;
mod head_office;
mod ledger;
mod past_sales;
mod replenishment;
mod safety_stock;
#[path = "../../../../../cluster/report/src/tests/shop.rs"]
mod shop;

use std::ops::Range;
use std::time::Duration;

use serde_json::{Value, json};

use self::shop::{Shop, event, utc};
use crate::{Cover, DEFAULT_RISK, History, Planner, RiskPolicy};

const UNCAPPED: RiskPolicy =
    RiskPolicy { risk: DEFAULT_RISK, time_to_pick: Duration::from_hours(1), max_withheld: 1.0 };

/// The ten hours in which the shop is open on each of `days`.
fn open_hours(days: Range<i64>) -> impl DoubleEndedIterator<Item = i64> {
    days.flat_map(|day| day * 24 + 8..day * 24 + 18)
}

impl Shop {
    fn with(items: &[(&str, u64)]) -> Self {
        let mut shop = Self::new(8);
        for (item, opening) in items {
            shop.create("S1", item, *opening);
        }
        shop
    }

    /// A shop whose only row is retired.
    fn joining_at(hour: i64) -> Self {
        let mut shop = Self::new(8);
        shop.book("WASTE", "mug", 0, 20);
        shop.send(&json!({"op": "retire", "storeId": "S1", "itemId": "mug"}));
        (shop.ledger, shop.hour) = (Vec::new(), hour);
        shop
    }

    fn create(&mut self, store: &str, item: &str, opening: u64) {
        self.send(&json!({"op": "createSku", "storeId": store, "itemId": item, "available": opening}));
    }

    /// Sends an event, and returns its id.
    fn report(&mut self, kind: &str, hour: i64, members: Value) -> String {
        let id = format!("{kind}{}", self.ledger.len());
        self.hour = self.hour.max(hour);
        self.send(&event(&id, kind, hour, members));
        id
    }

    fn book(&mut self, kind: &str, item: &str, hour: i64, qty: i64) -> String {
        self.report(kind, hour, json!({"itemId": item, "qty": qty}))
    }

    fn count(&mut self, item: &str, hour: i64, counted: u64, reason: Option<&str>) {
        self.report("COUNT", hour, json!({"itemId": item, "counted": counted, "reason": reason}));
    }

    /// Sells one unit in each of `hours`.
    fn sell(&mut self, item: &str, hours: impl IntoIterator<Item = i64>) {
        for hour in hours {
            self.book("SALE", item, hour, 1);
        }
    }

    fn history(&self) -> History {
        let mut history = History::new(utc(-101));
        for store in ["S1", "S2"] {
            for row in self.inventory.rows_of_store(&store.parse().unwrap(), None, 100).items {
                history.set_row(&(&row).into());
            }
        }
        self.ledger.iter().for_each(|record| history.add(&record.into()));
        history
    }
}

impl History {
    fn planned(&mut self, item: &str, hour: i64) -> u64 {
        Planner::new(self, utc(hour)).safety_stock(UNCAPPED).find(|row| row.item_id == item).unwrap().planned
    }

    /// The rate at which an item is reordered, in tenths of a unit a day.
    fn reorder_rate(&mut self, item: &str, hour: i64) -> Option<i64> {
        let plan = Planner::new(self, utc(hour))
            .replenishment(Cover { minimum_days: 1e4, target_days: 1e4 }, |_, _| false);
        plan.iter().find(|row| row.item_id == item).map(|row| (row.sold_per_day * 10.0).round() as i64)
    }
}

#[track_caller]
fn assert_near(buffer: u64, expected: u64) {
    assert!(buffer.abs_diff(expected) <= 1, "{buffer} is not about {expected}");
}
