//! Merges, reorder levels, requested transfers, pauses and stop-sales.

use holdfast_model::{Action, Merge, MergeBalances, StoreChange, TradingState};
use serde_json::json;

use super::open_hours;
use super::shop::{Shop, utc};
use crate::{Cover, History, Planner};

/// A week's plan, with each line as text.
fn week(mut history: History, hour: i64) -> Vec<String> {
    let cover = Cover { minimum_days: 4.0, target_days: 7.0 };
    let lines = Planner::new(&mut history, utc(hour)).replenishment(cover, |_, _| true);
    Vec::from_iter(lines.iter().map(|line| {
        format!("{} {} {}>{}", line.qty, line.item_id, line.from_store_id.unwrap_or(""), line.store_id)
    }))
}

impl Shop {
    fn stocked(model_version: u32, item: &str, opening: u64) -> Self {
        let mut shop = Self::new(model_version);
        shop.create("S1", item, opening);
        shop
    }

    fn week(&self) -> Vec<String> {
        week(self.history(), self.hour)
    }

    fn merge(&mut self, item: &str, into: &str, balances: Option<MergeBalances>) {
        self.apply(Action::Merge(Merge::new(item.parse().unwrap(), into.parse().unwrap(), balances)).into());
    }

    fn set_level(&mut self, store: &str, item: &str, level: u64) {
        self.send(&json!({"op": "policy", "storeId": store, "itemId": item, "lowStockAt": level}));
    }

    fn set_state(&mut self, hour: i64, state: TradingState) {
        let mut change = StoreChange::default();
        (change.state, self.hour) = (Some(state), hour);
        self.apply(Action::PutStore { store: "S1".parse().unwrap(), change }.into());
    }
}

#[test]
fn history_follows_an_item_through_renames() {
    for model_version in [8, 9] {
        let mut shop = Shop::stocked(model_version, "milk", 805);
        shop.sell("milk", open_hours(0..40));
        shop.merge("milk", "leche", None);
        shop.sell("milk", open_hours(40..80));
        assert_eq!(shop.week(), ["65 leche >S1"]);
        shop.merge("leche", "lait", None);
        assert_eq!(shop.week(), ["65 lait >S1"]);
    }
}

#[test]
fn a_merge_into_a_newly_imported_row_keeps_the_old_rows_rate() {
    let mut shop = Shop::stocked(9, "milk", 805);
    shop.sell("milk", open_hours(0..80));
    shop.create("S1", "leche", 5);
    shop.merge("milk", "leche", Some(MergeBalances::Keep));
    assert_eq!(shop.week(), ["65 leche >S1"]);
}

#[test]
fn merged_rows_add_their_sales_and_were_out_of_stock_only_together() {
    let mut shop = Shop::stocked(9, "milk", 70);
    shop.create("S1", "leche", 70);
    shop.create("S1", "tea", 999);
    shop.sell("milk", open_hours(0..7));
    shop.sell("leche", open_hours(7..14));
    shop.sell("tea", open_hours(0..20));
    shop.merge("milk", "leche", Some(MergeBalances::Add));
    assert_eq!(shop.week(), ["70 leche >S1"]);
}

#[test]
fn a_reorder_level_is_a_floor_at_both_ends_unless_the_row_is_dead() {
    let mut shop = Shop::stocked(9, "oats", 0);
    shop.set_level("S1", "oats", 5);
    assert_eq!(shop.week(), ["6 oats >S1"]);
    shop.create("S2", "oats", 6);
    shop.set_level("S2", "oats", 3);
    shop.hour = 5 * 24;
    assert_eq!(shop.week(), ["2 oats S2>S1", "4 oats >S1"]);
    shop.book("RECEIPT", "oats", shop.hour, 5);
    assert_eq!(shop.week(), ["1 oats S2>S1"]);
    shop.hour = 30 * 24;
    assert_eq!(shop.week(), [""; 0]);
}

#[test]
fn a_dead_row_is_not_reordered_because_a_request_reserves_all_of_it() {
    let mut shop = Shop::stocked(9, "tea", 150);
    shop.sell("tea", open_hours(0..14));
    shop.create("S2", "tea", 0);
    shop.set_level("S2", "tea", 9);
    shop.hour = 42 * 24;
    assert_eq!(shop.week(), ["10 tea S1>S2"]);
    shop.send(&json!({"op": "transfer", "requested": true, "itemId": "tea", "fromStoreId": "S1", "toStoreId": "S2", "qty": 10}));
    let mut history = shop.history();
    history.add_request_from("S1", "tea");
    history.add_request_to("S2", "tea", 10);
    assert_eq!(week(history, shop.hour), [""; 0]);
}

#[test]
fn a_pause_lowers_no_rate_of_a_slow_store_and_kills_no_row() {
    let mut shop = Shop::stocked(9, "tea", 99);
    shop.sell("tea", (1..=12).map(|sale| sale * 120 - 12));
    shop.set_state(1440, TradingState::Paused);
    assert_eq!(shop.history().reorder_rate("tea", 1440 + 24 * 25), Some(2));
    shop.set_state(1440 + 24 * 25, TradingState::Open);
    assert_eq!(shop.history().reorder_rate("tea", 1440 + 24 * 26), Some(2));
}

#[test]
fn sales_during_a_pause_count_as_usual() {
    let mut shop = Shop::stocked(9, "tea", 999);
    shop.set_state(0, TradingState::Paused);
    shop.sell("tea", open_hours(0..14));
    assert_eq!(shop.history().reorder_rate("tea", 336), Some(100));
}

#[test]
fn a_stop_sale_hides_demand_like_a_stock_out() {
    let rate = |set_off_sale: fn(&mut Shop, bool)| {
        let mut shop = Shop::stocked(9, "tea", 999);
        shop.create("S1", "milk", 999);
        shop.sell("tea", open_hours(0..14));
        set_off_sale(&mut shop, true);
        shop.sell("milk", open_hours(0..42));
        set_off_sale(&mut shop, false);
        shop.history().reorder_rate("tea", 1008)
    };
    let stopped = rate(|shop, is_off| {
        let reason = is_off.then(|| "Recall".parse().unwrap());
        shop.apply(Action::SetStopSale { item: "tea".parse().unwrap(), reason }.into());
    });
    let emptied =
        rate(|shop, is_off| _ = shop.book(if is_off { "WASTE" } else { "RECEIPT" }, "tea", shop.hour, 859));
    assert_eq!(stopped, emptied);
    assert!(stopped > rate(|_, _| {}).map(|unhidden| 2 * unhidden), "{stopped:?}");
}
