//! The rules for counts and losses.

use super::*;

fn counts_lost_found(shop: &Shop, hour: i64) -> [i64; 3] {
    let ReportFigures { counts, lost_units, found_units, .. } = figures(shop, hour);
    [counts, lost_units, found_units]
}

#[test]
fn a_late_blocked_return_explains_its_count() {
    for version in [7, 8] {
        let mut shop = Shop::new(version);
        shop.order(ORDER, "IMMEDIATE", 2);
        shop.hour = 9;
        shop.send(&count("a", 3, 20));
        shop.send(&count("b", 4, 20));
        shop.send(&json!({"op": "returnOrder", "orderId": ORDER, "returnId": "r", "lines": mugs(2), "blocked": true, "occurredAt": at(2)}));
        assert_eq!(counts_lost_found(&shop, 0), [2, 0, 0]);
    }
}

#[test]
fn a_late_sale_explains_its_count_however_many_follow_and_wherever_the_summary_begins() {
    for version in [7, 8] {
        let mut shop = Shop::new(version);
        for hour in 2..30 {
            shop.hour = hour;
            shop.send(&count(&format!("c{hour}"), hour, 17));
        }
        shop.send(&event("s", "SALE", 1, json!({"itemId": "mug", "qty": 2})));
        assert_eq!([0, 24].map(|hour| counts_lost_found(&shop, hour)), [[28, 1, 0], [6, 0, 0]]);
    }
}

#[test]
fn net_loss_equals_the_ledgers_whichever_count_is_voided() {
    let counts = [count("a", 1, 18), count("b", 2, 200), count("c", 3, 15)];
    for arrival in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
        for voided in ["a", "b", "c"] {
            let mut shop = Shop::new(8);
            shop.hour = 9;
            let voids = [void("v", voided), void("w", "v")];
            for request in arrival.iter().map(|&position| &counts[position]).chain(&voids) {
                shop.send(request);
                let [_, lost, found] = counts_lost_found(&shop, 0);
                assert_eq!(lost - found, 20 - shop.row().on_hand, "{arrival:?} {voided} {request}");
            }
        }
    }
}

#[test]
fn book_entries_and_matches_add_nothing() {
    let (mut shop, block) = (Shop::new(8), ORDER.replace('O', "H"));
    shop.hour = 9;
    shop.send(&event("i", "COUNT", 3, json!({"itemId": "mug", "counted": 10, "bookEntry": true})));
    shop.send(&count("c", 4, 10));
    shop.send(&event("w", "WASTE", 1, json!({"itemId": "mug", "qty": 1, "blockId": block})));
    shop.send(&event(
        "f",
        "FULFILLMENT",
        2,
        json!({"orderId": ORDER, "lines": [{"itemId": "mug", "qty": 2}]}),
    ));
    shop.send(&json!({"op": "block", "holdId": block, "lines": mugs(1), "reason": "broken"}));
    shop.order(ORDER, "DEFERRED", 2);
    assert_eq!((counts_lost_found(&shop, 0), figures(&shop, 0).kept), ([1, 1, 0], 1));
}

#[test]
fn opening_stock_that_an_import_sets_is_not_found_and_hides_no_loss() {
    for (version, is_labelled) in [(7, false), (8, false), (8, true)] {
        let mut shop = Shop::new(version);
        shop.hour = 9;
        shop.send(&json!({"op": "createSku", "storeId": "S1", "itemId": "cup", "available": 0}));
        shop.send(&json!({"op": "policy", "storeId": "S1", "itemId": "cup", "safetyStock": 2}));
        shop.send(&event(
            "i",
            "COUNT",
            2,
            json!({"itemId": "cup", "counted": 100, "bookEntry": is_labelled}),
        ));
        shop.send(&event("s", "SALE", 1, json!({"itemId": "cup", "qty": 5})));
        assert_eq!(counts_lost_found(&shop, 0), [0, 0, 0]);
        shop.send(&event("c", "COUNT", 3, json!({"itemId": "cup", "counted": 96})));
        assert_eq!(counts_lost_found(&shop, 0), [1, 4, 0]);
    }
}

#[test]
fn a_count_is_exact_or_loses_or_finds_units_even_on_an_emptied_row() {
    let mut shop = Shop::new(8);
    shop.hour = 9;
    for (id, hour, counted) in [("a", 1, 20), ("b", 2, 0), ("c", 3, 3)] {
        shop.send(&count(id, hour, counted));
    }
    assert_eq!((counts_lost_found(&shop, 0), figures(&shop, 0).exact_counts), ([3, 20, 3], 1));
}

#[test]
fn a_late_count_has_its_difference_if_the_ledger_has_its_quantity() {
    for (version, expected) in [(7, [1, 1, 0]), (8, [2, 13, 12])] {
        let mut shop = Shop::new(version);
        shop.hour = 9;
        shop.send(&count("a", 5, 19));
        shop.send(&count("b", 2, 7));
        assert_eq!(counts_lost_found(&shop, 0), expected);
    }
}

#[test]
fn losses_are_listed_by_reason_and_exclude_sales_and_gains() {
    let (mut shop, block, transfer) = (Shop::new(8), ORDER.replace('O', "H"), ORDER.replace('O', "T"));
    for request in [
        json!({"op": "sale", "storeId": "S1", "itemId": "mug", "qty": 1}),
        json!({"op": "adjust", "storeId": "S1", "itemId": "mug", "delta": 1, "reason": "gift"}),
        json!({"op": "adjust", "storeId": "S1", "itemId": "mug", "delta": -2, "reason": "theft"}),
        json!({"op": "block", "holdId": block, "lines": mugs(3), "reason": "chipped"}),
        json!({"op": "writeOff", "holdId": block, "reason": "chipped"}),
        json!({"op": "transfer", "transferId": transfer, "itemId": "mug", "fromStoreId": "S1", "toStoreId": "S2", "qty": 4}),
        json!({"op": "closeTransfer", "transferId": transfer, "reason": "gone"}),
        json!({"op": "count", "storeId": "S1", "itemId": "mug", "counted": 10}),
    ] {
        shop.send(&request);
    }
    let expected = [("lost in transit", 4), ("chipped", 3), ("theft", 2), ("missing at a count", 1)];
    assert_eq!(reasons(&report(&shop, 0)), expected);
    assert_eq!(counts_lost_found(&shop, 0), [1, 10, 0]);
}

#[test]
fn a_loss_and_its_reversal_fall_on_the_day_on_which_it_occurred() {
    let lost = |shop: &Shop| Vec::from_iter(report(shop, 0).days.iter().map(|day| day.figures.lost_units));
    let mut shop = Shop::new(8);
    shop.hour = 30;
    shop.send(&event("w", "WASTE", 5, json!({"itemId": "mug", "qty": 2})));
    assert_eq!(lost(&shop), [2, 0]);
    shop.send(&void("v", "w"));
    assert_eq!(lost(&shop), [0, 0]);
}

#[test]
fn an_undone_delivery_is_no_loss_even_after_its_void_is_voided() {
    let mut shop = Shop::new(9);
    shop.send(&event("a", "ADJUSTMENT", 0, json!({"itemId": "mug", "delta": -24})));
    shop.send(&void("v", "a"));
    shop.send(&void("again", "v"));
    shop.send(&event("w", "WASTE", 0, json!({"itemId": "mug", "qty": 2})));
    assert_eq!(report(&shop, 0).days.iter().map(|day| day.figures.lost_units).sum::<i64>(), 2);
}
