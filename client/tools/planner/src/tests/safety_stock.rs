use std::time::Duration;

use serde_json::json;

use super::shop::{Shop, utc};
use super::{UNCAPPED, assert_near, open_hours};
use crate::{Planner, RiskPolicy, Withheld};

const END: i64 = 28 * 24;

/// Each item has sold 10 a day for four weeks, and has 100 left.
fn steady(items: &[&str]) -> Shop {
    let mut shop = Shop::new(8);
    items.iter().for_each(|item| shop.create("S1", item, 380));
    items.iter().for_each(|item| shop.sell(item, open_hours(0..28)));
    shop
}

#[test]
fn nights_and_closed_days_leave_a_buffer_unchanged_in_every_time_zone() {
    for items in [&["milk"][..], &["tea", "jam", "milk"]] {
        for (closed_days, offset) in [(0, 0), (1, 0), (1, 11), (4, -7), (30, 0)] {
            let mut shop = Shop::with(&Vec::from_iter(items.iter().map(|item| (*item, 380))));
            for item in items {
                shop.sell(item, open_hours(0..28).map(|hour| hour + offset));
            }
            let (before, reopening) =
                (shop.history().planned("milk", shop.hour), END + closed_days * 24 + 8 + offset);
            assert_near(before, 18);
            assert_near(shop.history().planned("milk", reopening - 1), before);
            for item in items {
                shop.sell(item, [reopening]);
                assert_near(shop.history().planned("milk", reopening), before);
            }
        }
    }
}

#[test]
fn a_stray_sale_on_a_closed_day_makes_no_row_quiet() {
    let mut shop = steady(&["milk"]);
    shop.sell("mug", [END + 17]);
    assert_near(shop.history().planned("milk", END + 24), 18);
}

#[test]
fn a_row_is_not_quiet_in_hours_in_which_it_never_sells() {
    let mut shop = Shop::with(&[("rolls", 800), ("milk", 500)]);
    shop.sell("rolls", (0..10).flat_map(|day| [day * 24 + 7; 30]));
    shop.sell("milk", open_hours(0..10).flat_map(|hour| [hour; 4]));
    assert!(shop.history().planned("rolls", 240) < 50);
}

#[test]
fn a_quiet_rows_old_units_are_doubtful_until_it_sells() {
    let mut shop = steady(&["milk", "tea"]);
    shop.sell("tea", open_hours(28..31));
    shop.book("RECEIPT", "milk", END + 72, 50);
    assert_eq!(shop.history().planned("milk", END + 72), 100);
    shop.sell("milk", [END + 80]);
    assert_near(shop.history().planned("milk", END + 80), 18);
}

#[test]
fn opening_stock_by_a_count_hides_no_loss() {
    let buffer = |version, opening| {
        let mut shop = Shop::new(version);
        shop.create("S1", "milk", opening);
        if opening == 0 {
            shop.count("milk", 0, 500, None);
        }
        shop.sell("milk", open_hours(0..14));
        shop.count("milk", 14 * 24, 330, None);
        shop.sell("milk", open_hours(14..28));
        shop.history().planned("milk", END)
    };
    assert!(buffer(8, 500) > 36);
    assert_eq!([buffer(7, 0), buffer(8, 0)], [buffer(8, 500); 2]);
}

fn buffer_of(sales: impl Iterator<Item = (i64, i64)>) -> u64 {
    let mut shop = Shop::with(&[("milk", 1_000_000)]);
    for (hour, qty) in sales {
        shop.book("SALE", "milk", hour, qty);
    }
    shop.history().planned("milk", END)
}

#[test]
fn daily_totals_give_the_buffer_of_their_purchases() {
    for week in [[10; 7], [7, 12, 9, 6, 11, 15, 10]] {
        let totals =
            (0..28).map(|day| (day * 24 + if day % 7 == 5 { 16 } else { 21 }, week[day as usize % 7]));
        assert_near(buffer_of(totals), 18);
    }
}

#[test]
fn cases_and_weighed_goods_keep_their_size() {
    assert!(buffer_of((0..28).map(|day| (day * 24 + 8 + day * 3 % 10, 10))) > 30);
    assert!(buffer_of((0..7).map(|sale| (sale * 96 + 9, 40))) > 40);
    assert_near(buffer_of(open_hours(0..28).map(|hour| (hour, 500))) / 500, 18);
}

#[test]
fn a_keying_error_counts_as_a_usual_sale() {
    assert_near(buffer_of(open_hours(0..28).map(|hour| (hour, 1)).chain([(END - 7, 5000)])), 18);
}

#[test]
fn prompted_counts_change_only_their_own_rows_loss_rate() {
    let buffers = |counted, reason| {
        let mut shop = steady(&["milk", "tea"]);
        shop.count("tea", END, counted, Some(reason));
        ["milk", "tea"].map(|item| shop.history().planned(item, END))
    };
    let usual = steady(&["milk", "tea"]).history().planned("milk", END);
    let (empty, confirmed) = (buffers(0, "empty shelf"), buffers(100, "pick check"));
    assert_eq!([empty[0], confirmed[0], buffers(0, "short pick")[0]], [usual; 3]);
    assert!(confirmed[1] < empty[1] && empty[1] < usual);
    assert!(buffers(100, "shelf count")[0] < usual && usual < buffers(0, "shelf count")[0]);
}

#[test]
fn a_buffer_grows_with_a_lower_risk_and_a_later_pick() {
    let mut history = steady(&["milk"]).history();
    let planner = Planner::new(&mut history, utc(END));
    let buffer = |policy| planner.safety_stock(policy).find(|row| row.item_id == "milk").unwrap().planned;
    assert!(buffer(RiskPolicy { risk: 0.01, ..UNCAPPED }) > buffer(UNCAPPED));
    assert!(
        buffer(RiskPolicy { time_to_pick: Duration::from_hours(24), ..UNCAPPED }) >= buffer(UNCAPPED) + 9
    );
}

#[test]
fn the_buffer_over_the_cap_only_ranks() {
    let mut history = steady(&["milk"]).history();
    let planned = history.planned("milk", END);
    let planner = Planner::new(&mut history, utc(END));
    for (max_withheld, withheld, ranking) in [(0.0, 0, planned), (0.109, 10, planned), (1.0, planned, 0)] {
        let mut plan = planner.safety_stock(RiskPolicy { max_withheld, ..UNCAPPED });
        let milk = plan.find(|row| row.store_id == "S1" && row.is_changed()).unwrap();
        assert_eq!((milk.planned, milk.safety_stock, milk.ranking_buffer), (planned, withheld, ranking));
        assert_eq!(milk.policy().planned_safety_stock, Some(withheld));
        assert_eq!(milk.policy().ranking_buffer, (ranking > 0).then_some(ranking));
        assert_eq!(milk.reason().contains("only rank stores"), ranking > 0);
    }
}

#[test]
fn a_plan_takes_back_a_ranking_buffer() {
    let (mut history, mut row) = (crate::History::new(utc(0)), Shop::new(8).row());
    row.ranking_buffer = Some(3);
    history.set_row(&row);
    let planner = Planner::new(&mut history, utc(END));
    let plan = planner.safety_stock(RiskPolicy { risk: 1.0, ..UNCAPPED }).filter(crate::Buffer::is_changed);
    assert_eq!(Vec::from_iter(plan.map(|row| row.policy().ranking_buffer)), [Some(0)]);
}

#[test]
fn withheld_totals_leave_out_a_persons_minimum_and_units_that_are_not_there() {
    let mut shop = steady(&["milk", "tea"]);
    shop.book("WASTE", "tea", END, 95);
    shop.send(&json!({"op": "policy", "storeId": "S1", "itemId": "milk", "safetyStock": 30}));
    let mut history = shop.history();
    let planner = Planner::new(&mut history, utc(END));
    let plan = Vec::from_iter(planner.safety_stock(UNCAPPED).filter(|row| row.store_id == "S1"));
    let mut withheld = Withheld::default();
    plan.iter().for_each(|row| withheld.add(row));
    assert_eq!(withheld, Withheld { units: 5, of_units: 125, rows: 1, emptied_rows: 1, of_rows: 3 });
    assert!(plan.iter().any(|row| row.safety_stock == 30 && row.reason().starts_with("set by a person")));
}
