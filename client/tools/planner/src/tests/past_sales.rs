use super::shop::{Shop, utc};
use super::{assert_near, open_hours};
use crate::{History, PastSale};

const END: i64 = 28 * 24;

/// The history of a store that joins on `day`, and from then on sells 10 a day.
fn joined_on(day: i64) -> History {
    let mut shop = Shop::joining_at(day * 24);
    shop.create("S1", "milk", 400);
    shop.sell("milk", open_hours(day..28));
    shop.history()
}

#[test]
fn a_file_plans_like_booked_sales_in_any_form_and_with_any_overlap() {
    let unsorted = Vec::from_iter(open_hours(0..28).rev().map(|hour| (hour, 1)));
    let dated = Vec::from_iter(open_hours(0..28).map(|hour| (hour / 24 * 24, 1)));
    let totals = Vec::from_iter((0..28).map(|day| (day * 24, 10)));
    for file in [unsorted, dated, totals] {
        for day in [0, 21, 28] {
            let mut history = joined_on(day);
            for &(hour, qty) in &file {
                let expected = if hour < day * 24 { PastSale::Added } else { PastSale::AlreadyBooked };
                assert_eq!(history.add_past_sale("S1", "milk", utc(hour), qty), expected);
            }
            assert_near(history.planned("milk", END), 18);
            assert_near(history.reorder_rate("milk", END).unwrap().unsigned_abs(), 100);
        }
    }
}

#[test]
fn a_files_returns_are_netted_and_its_unusable_lines_named() {
    let mut history = joined_on(28);
    for hour in open_hours(0..28) {
        for qty in [-1, 0, 3] {
            history.add_past_sale("S1", "milk", utc(hour), qty);
        }
    }
    assert_eq!(history.add_past_sale("S1", "milk", utc(-999), 1), PastSale::TooOld);
    assert_eq!(history.add_past_sale("S2", "milk", utc(9), 1), PastSale::UnknownRow);
    assert_eq!(history.reorder_rate("milk", END), Some(200));
}

#[test]
fn one_recent_line_makes_a_slow_seller_in_a_store_with_older_rows() {
    let mut shop = Shop::with(&[("milk", 9)]);
    shop.hour = END;
    shop.create("S1", "vase", 9);
    let mut history = shop.history();
    for (item, hour) in open_hours(0..28).map(|hour| ("milk", hour)).chain([("vase", END - 9)]) {
        history.add_past_sale("S1", item, utc(hour), 1);
    }
    assert_eq!(history.reorder_rate("vase", END), Some(1));
}
