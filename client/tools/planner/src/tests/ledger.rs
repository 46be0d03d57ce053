//! Corrections in the ledger, past stock, and the order of a plan.

use std::time::Duration;

use holdfast_model::{Action, Merge};
use serde_json::{Value, json};

use super::shop::{ORDER, Shop, at, count, event, utc, void};
use crate::{History, PastStock, Planner, RiskPolicy};

fn shop() -> Shop {
    let mut shop = Shop::new(8);
    shop.hour = 96;
    shop
}

/// What plans for the mugs rest on, in thousandths.
fn evidence(shop: &Shop) -> [i64; 6] {
    let mut history = History::new(utc(0));
    shop.ledger.iter().for_each(|record| history.add(&record.into()));
    let planner = Planner::new(&mut history, utc(96));
    let (_, row) = planner.history.table.rows().next().unwrap();
    let purchases = row.purchases(|first, last| last - first);
    [
        row.counted().unwrap_or(-1.0),
        row.loss().map_or(0.0, |(_, missing)| missing),
        row.seen,
        purchases.sizes.units,
        purchases.at_till.usual,
        row.stocked(&planner.clocks[0], 0..96).days,
    ]
    .map(|value| (value * 1000.0).round() as i64)
}

/// The items of S1, each with its units on hand.
fn stock_at(shop: &Shop, hour: i64) -> Vec<(String, i64)> {
    let mut past = PastStock::new(utc(hour));
    if shop.inventory.row(&"S1".parse().unwrap(), &"mug".parse().unwrap()).is_some() {
        past.set_row(&shop.row());
    }
    let movements = || shop.ledger.iter().filter_map(|record| record.movement());
    for movement in movements() {
        past.add(&movement.into());
    }
    past.rebase_on_late_counts(None);
    for movement in movements() {
        past.add_after_late_count(&movement.into());
    }
    past.rows().filter(|row| row.store_id == "S1").map(|row| (row.item_id.to_owned(), row.on_hand)).collect()
}

fn on_hand_at(shop: &Shop, hour: i64) -> Option<i64> {
    stock_at(shop, hour).pop().map(|(_, on_hand)| on_hand)
}

fn sale(id: &str, hour: i64, qty: u64) -> Value {
    event(id, "SALE", hour, json!({"itemId": "mug", "qty": qty}))
}

#[test]
fn withdrawn_counts_and_book_entries_are_no_evidence() {
    let mut shop = shop();
    shop.send(&count("a", 24, 18));
    let before = evidence(&shop);
    assert_eq!(before[..3], [1000, 2000, 1000]);
    shop.send(&count("b", 48, 0));
    shop.send(&void("v", "b"));
    assert_eq!(evidence(&shop), before);
    shop.send(&event("i", "COUNT", 72, json!({"itemId": "mug", "counted": 5, "bookEntry": true})));
    assert_eq!(evidence(&shop), before);
    shop.send(&event("s", "SALE", 60, json!({"itemId": "mug", "qty": 3})));
    assert_eq!(evidence(&shop)[..2], before[..2]);
}

#[test]
fn a_matched_hand_over_is_one_sale_of_an_order() {
    for fulfillment in ["DEFERRED", "IMMEDIATE"] {
        let mut shop = shop();
        shop.send(&event(
            "f",
            "FULFILLMENT",
            24,
            json!({"orderId": ORDER, "lines": [{"itemId": "mug", "qty": 2}]}),
        ));
        shop.order(ORDER, fulfillment, 2);
        assert_eq!(evidence(&shop)[3..5], [2000, 0], "{fulfillment}");
        assert_eq!([23, 25, 97].map(|hour| on_hand_at(&shop, hour)), [20, 18, 18].map(Some));
    }
}

#[test]
fn past_stock_leaves_out_a_voided_count_that_a_later_one_replaced() {
    let mut shop = shop();
    for request in [count("a", 24, 200), count("b", 48, 15), void("v", "a")] {
        shop.send(&request);
    }
    assert_eq!([25, 49].map(|hour| on_hand_at(&shop, hour)), [Some(20), Some(15)]);
}

#[test]
fn past_stock_has_a_late_sale_from_its_time_and_a_loss_from_its_count() {
    let mut shop = shop();
    shop.send(&count("a", 48, 15));
    shop.send(&event("s", "SALE", 24, json!({"itemId": "mug", "qty": 3})));
    assert_eq!([23, 25, 49].map(|hour| on_hand_at(&shop, hour)), [20, 17, 15].map(Some));
    shop.send(&void("v", "s"));
    assert_eq!([23, 25, 49].map(|hour| on_hand_at(&shop, hour)), [20, 20, 15].map(Some));
}

#[test]
fn past_stock_rests_on_a_negative_book_entry_that_arrived_after_a_count() {
    let mut shop = Shop::new(holdfast_model::MODEL_VERSION);
    shop.hour = 96;
    shop.send(&count("b", 48, 10));
    shop.send(&json!({"op": "count", "storeId": "S1", "itemId": "mug", "counted": 0, "deficit": 5, "bookEntry": true, "occurredAt": at(24)}));
    assert_eq!([23, 25, 49].map(|hour| on_hand_at(&shop, hour)), [20, -5, 10].map(Some));
}

#[test]
fn past_stock_rests_on_a_count_that_arrived_after_a_later_one() {
    let mut shop = shop();
    for request in
        [sale("s", 12, 1), sale("t", 30, 2), count("b", 48, 10), count("a", 24, 15), sale("u", 36, 1)]
    {
        shop.send(&request);
    }
    let hours = [23, 25, 31, 37, 49];
    assert_eq!(hours.map(|hour| on_hand_at(&shop, hour)), [19, 15, 13, 12, 10].map(Some));
    shop.send(&void("v", "a"));
    assert_eq!(hours.map(|hour| on_hand_at(&shop, hour)), [19, 19, 17, 16, 10].map(Some));
}

#[test]
fn past_stock_follows_late_facts_across_renames() {
    let mut shop = Shop::new(8);
    shop.hour = 30;
    shop.send(&sale("s", 30, 2));
    for (hour, item, into) in [(40, "mug", "cup"), (50, "cup", "beaker")] {
        shop.hour = hour;
        shop.apply(Action::Merge(Merge::new(item.parse().unwrap(), into.parse().unwrap(), None)).into());
    }
    shop.hour = 96;
    for request in [count("b", 60, 10), count("a", 24, 15), sale("t", 12, 1)] {
        shop.send(&request);
    }
    for (hour, item, on_hand) in
        [(13, "mug", 19), (25, "mug", 15), (41, "cup", 13), (51, "beaker", 13), (61, "beaker", 10)]
    {
        assert_eq!(stock_at(&shop, hour), [(item.to_owned(), on_hand)], "hour {hour}");
    }
}

#[test]
fn past_stock_of_a_trimmed_ledger_starts_from_the_first_movement_or_the_row() {
    let mut shop = shop();
    shop.ledger.clear();
    assert_eq!(on_hand_at(&shop, 1), Some(20));
    shop.send(&event("s", "SALE", 24, json!({"itemId": "mug", "qty": 3})));
    assert_eq!([23, 25].map(|hour| on_hand_at(&shop, hour)), [20, 17].map(Some));
}

#[test]
fn restating_the_opening_stock_does_not_backdate_a_row() {
    let mut shop = shop();
    let opening = json!({"op": "count", "storeId": "S1", "itemId": "mug", "counted": 0, "bookEntry": true, "occurredAt": "1970-01-01T00:00:00Z"});
    let before = evidence(&shop);
    shop.send(&opening);
    assert_eq!([-1, 1].map(|hour| on_hand_at(&shop, hour)), [None, Some(0)]);
    assert_eq!(evidence(&shop), before);
}

#[test]
fn buffers_are_ranked_by_change_then_safety_stock_then_store_and_item() {
    let (mut history, mut row) = (History::new(utc(0)), shop().row());
    for (store, item, minimum, buffer) in [
        ("S2", "b", 0, 1),
        ("S2", "a", 0, 1),
        ("S1", "unchanged", 9, 0),
        ("S1", "retired", 0, 9),
        ("other", "a", 0, 9),
        ("S1", "b", 0, 1),
        ("S3", "a", 5, 1),
        ("S3", "b", 0, 2),
    ] {
        (row.store_id, row.item_id, row.retired) = (store.into(), item.into(), item == "retired");
        (row.safety_stock, row.planned_buffer) = (minimum + buffer, Some(buffer));
        history.set_row(&row);
    }
    let planner = Planner::new(&mut history, utc(96));
    let clear = RiskPolicy { risk: 1.0, time_to_pick: Duration::ZERO, max_withheld: 1.0 };
    let mut plan = Vec::from_iter(planner.safety_stock(clear).filter(|row| row.store_id != "other"));
    plan.sort_by_key(|row| (std::cmp::Reverse(row.rank()), row.store_id, row.item_id));
    let names = Vec::from_iter(plan.iter().map(|row| format!("{}/{}", row.store_id, row.item_id)));
    assert_eq!(names, ["S3/b", "S3/a", "S1/b", "S2/a", "S2/b", "S1/unchanged"]);
    assert!(plan[..5].iter().all(|row| row.is_changed() && row.safety_stock < row.current));
    assert!(!plan[5].is_changed());
}
