use super::open_hours;
use super::shop::{Shop, utc};
use crate::CountReason::{self, GoneQuiet, LongUncounted, Negative, ShortPicked};
use crate::Planner;

#[track_caller]
fn assert_counts(shop: &Shop, rows: usize, expected: &[(&str, CountReason)]) {
    let mut history = shop.history();
    let stores = Planner::new(&mut history, utc(shop.hour)).counts(rows);
    assert_eq!(Vec::from_iter(stores.iter().flatten().map(|row| (row.item_id, row.reason))), expected);
}

#[test]
fn rows_are_counted_by_symptom_and_then_rest() {
    let mut shop = Shop::with(&[("fast", 500), ("quiet", 74), ("owed", 0), ("short", 5), ("unused", 0)]);
    shop.sell("fast", open_hours(0..14));
    shop.sell("quiet", open_hours(0..7));
    shop.sell("owed", [330]);
    shop.count("short", 330, 0, Some("short pick"));
    let ranked = [("owed", Negative), ("quiet", GoneQuiet), ("short", ShortPicked), ("fast", LongUncounted)];
    assert_counts(&shop, 4, &ranked);
    for (item, _) in ranked {
        shop.count(item, 331, 3, Some("shelf count"));
    }
    assert_counts(&shop, 4, &[("mug", LongUncounted)]);
}

#[test]
fn no_row_has_gone_quiet_after_a_holiday() {
    let mut shop = Shop::with(&[("milk", 145)]);
    shop.sell("milk", open_hours(0..14));
    shop.sell("mug", [18 * 24 + 8]);
    assert_counts(&shop, 1, &[("milk", LongUncounted)]);
}
