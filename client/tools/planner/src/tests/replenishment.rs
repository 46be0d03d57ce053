use serde_json::json;

use super::shop::{Shop, utc, void};
use super::{assert_near, open_hours};
use crate::{Cover, Planner};

#[track_caller]
fn assert_week(shop: &Shop, may_transfer: bool, expected: &[(Option<&str>, u64)]) {
    let (mut history, cover) = (shop.history(), Cover { minimum_days: 4.0, target_days: 7.0 });
    let plan = Planner::new(&mut history, utc(shop.hour)).replenishment(cover, |_, _| may_transfer);
    assert_eq!(Vec::from_iter(plan.iter().map(|row| (row.from_store_id, row.qty))), expected);
}

#[test]
fn the_stock_of_a_quiet_row_is_reordered_only_once_a_count_finds_it_missing() {
    let mut shop = Shop::with(&[("tea", 750), ("milk", 999)]);
    shop.sell("tea", open_hours(0..25));
    shop.sell("milk", open_hours(0..30));
    assert_week(&shop, false, &[]);
    shop.count("tea", shop.hour, 0, None);
    let (mut history, cover) = (shop.history(), Cover { minimum_days: 4.0, target_days: 7.0 });
    let plan = Planner::new(&mut history, utc(shop.hour)).replenishment(cover, |_, _| false);
    assert_eq!(Vec::from_iter(plan.iter().map(|row| row.item_id)), ["tea"]);
}

#[test]
fn an_uncounted_row_that_still_sells_keeps_its_stock_in_the_cover() {
    let mut shop = Shop::with(&[("milk", 805)]);
    shop.sell("milk", open_hours(0..80));
    assert_week(&shop, false, &[(None, 65)]);
}

#[test]
fn goods_that_are_gone_every_evening_sell_at_their_daily_rate() {
    for (leftovers, is_open_all_night) in [(0, false), (2, false), (2, true)] {
        let mut shop = Shop::with(&[("bread", 0), ("fuel", 999)]);
        for day in 0..14 {
            shop.book("RECEIPT", "bread", day * 24 + 7, 10 + leftovers);
            shop.sell("bread", open_hours(day..day + 1));
            if leftovers > 0 {
                shop.book("WASTE", "bread", day * 24 + 18, leftovers);
            }
        }
        shop.sell("fuel", (0..336).filter(|_| is_open_all_night));
        assert_near(shop.history().reorder_rate("bread", 336).unwrap().unsigned_abs(), 100);
    }
}

#[test]
fn goods_that_sell_out_at_midday_have_more_demand_than_sales() {
    let mut shop = Shop::with(&[("bread", 0), ("milk", 999)]);
    for day in 0..14 {
        shop.book("RECEIPT", "bread", day * 24 + 7, 5);
        shop.sell("bread", open_hours(day..day + 1).take(5));
    }
    shop.sell("milk", open_hours(0..14));
    assert!((70..=100).contains(&shop.history().reorder_rate("bread", 336).unwrap()));
}

#[test]
fn a_row_without_a_sale_for_four_weeks_is_reordered_only_if_it_was_out_of_stock() {
    for has_other_sales in [false, true] {
        let mut shop = Shop::with(&[
            ("dead", 143),
            ("cleared", 143),
            ("out", 140),
            ("owed", 138),
            ("phantom", 143),
            ("milk", 999),
        ]);
        let items = ["dead", "cleared", "out", "owed", "phantom"];
        for item in items {
            shop.sell(item, open_hours(0..14));
        }
        shop.sell("milk", open_hours(0..42).filter(|_| has_other_sales));
        shop.book("WASTE", "cleared", 1000, 3);
        shop.count("phantom", 1000, 0, None);
        let mistake = shop.book("SALE", "dead", 1000, 1);
        shop.report("VOID", 1000, json!({"voidsEventId": mistake}));
        assert_eq!(
            items.map(|item| shop.history().reorder_rate(item, 1008)),
            [None, None, Some(100), Some(100), Some(100)]
        );
    }
}

#[test]
fn a_long_closure_kills_no_row() {
    let items = ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j"];
    let mut shop = Shop::with(&items.map(|item| (item, 99)));
    for item in items {
        shop.sell(item, open_hours(0..7));
    }
    assert_eq!(shop.history().reorder_rate("a", 960), Some(100));
    shop.sell("b", [968]);
    assert!(shop.history().reorder_rate("a", 968) > Some(90));
}

#[test]
fn the_gaps_of_a_slow_store_are_no_closures() {
    let mut shop = Shop::new(8);
    shop.sell("mug", (1..=12).map(|sale| sale * 120 - 12));
    assert_eq!(shop.history().reorder_rate("mug", 1440), Some(2));
}

#[test]
fn returns_lower_the_demand_unless_they_are_voided() {
    let mut shop = Shop::with(&[("shirt", 200)]);
    shop.sell("shirt", open_hours(0..14));
    let returns = Vec::from_iter((0..14).map(|day| shop.book("RETURN", "shirt", day * 24 + 12, 4)));
    assert_eq!(shop.history().reorder_rate("shirt", 336), Some(60));
    for id in returns {
        shop.send(&void(&format!("v{id}"), &id));
    }
    assert_eq!(shop.history().reorder_rate("shirt", 336), Some(100));
}

#[test]
fn a_week_of_cover_leaves_out_weekly_closing_days_but_not_a_holiday() {
    for (closed, need) in [(&[6, 13, 20, 27][..], 60), (&[22, 23, 24, 25], 70)] {
        let mut shop = Shop::with(&[("milk", 240)]);
        shop.sell("milk", open_hours(0..28).filter(|hour| !closed.contains(&(hour / 24))));
        assert_week(&shop, false, &[(None, need)]);
    }
}

#[test]
fn a_short_row_is_filled_above_its_minimum_from_a_surplus_and_then_a_supplier() {
    let mut shop = Shop::with(&[("milk", 190)]);
    shop.create("S2", "milk", 25);
    shop.sell("milk", open_hours(0..14));
    assert_week(&shop, true, &[]);
    shop.send(&json!({"op": "policy", "storeId": "S1", "itemId": "milk", "safetyStock": 20}));
    assert_week(&shop, true, &[(Some("S2"), 25), (None, 15)]);
    assert_week(&shop, false, &[(None, 40)]);
}

#[test]
fn a_new_row_gives_nothing_away() {
    let mut shop = Shop::with(&[("milk", 140)]);
    shop.sell("milk", open_hours(0..14));
    shop.create("S2", "milk", 25);
    assert_week(&shop, true, &[(None, 70)]);
}

#[test]
fn sales_that_are_loaded_later_make_a_row_as_old_as_its_store_unless_it_is_a_new_item() {
    let mut shop = Shop::joining_at(336);
    for (item, opening) in [("fast", 384), ("stopped", 999), ("once", 8), ("new", 999)] {
        shop.create("S1", item, opening);
    }
    shop.sell("fast", 0..336);
    shop.sell("stopped", (0..168).step_by(2));
    shop.book("SALE", "once", 326, 4);
    shop.count("stopped", 336, 915, None);
    assert_week(&shop, false, &[(None, 120)]);
    shop.sell("new", 264..336);
    assert_eq!(
        ["fast", "once", "new"].map(|item| shop.history().reorder_rate(item, 336)),
        [240, 4, 240].map(Some)
    );
}
