//! The rules for promises.

use holdfast_model::{Action, Merge};

use super::*;

/// A shop with a paid order for three mugs from S1. S2 has mugs too, and S1 has cups.
fn promised() -> Shop {
    let mut shop = Shop::new(8);
    shop.send(&json!({"op": "receive", "storeId": "S2", "itemId": "mug", "qty": 9}));
    shop.send(&json!({"op": "createSku", "storeId": "S1", "itemId": "cup", "available": 9}));
    shop.order(ORDER, "DEFERRED", 3);
    shop
}

fn count_mugs(shop: &mut Shop, store: &str, counted: u64) {
    shop.send(&json!({"op": "count", "storeId": store, "itemId": "mug", "counted": counted}));
}

fn edit(shop: &mut Shop, lines: &[(&str, &str, u64)]) {
    let lines = Vec::from_iter(
        lines.iter().map(|(store, item, qty)| json!({"storeId": store, "itemId": item, "qty": qty})),
    );
    let id = shop.ledger.len().to_string();
    shop.send(&json!({"op": "replaceOrderLines", "orderId": ORDER, "editId": id, "lines": lines}));
}

fn fulfil_one(shop: &mut Shop) {
    shop.send(&json!({"op": "fulfilOrder", "orderId": ORDER, "fulfillmentId": "one", "lines": mugs(1)}));
}

fn fulfil_rest(shop: &mut Shop) {
    shop.send(&json!({"op": "fulfilOrder", "orderId": ORDER, "fulfillmentId": "rest"}));
}

fn cancel(shop: &mut Shop, reason: &str) {
    shop.send(&json!({"op": "cancelOrder", "orderId": ORDER, "reason": reason}));
}

fn kept_broken_moved(shop: &Shop) -> Vec<[i64; 3]> {
    let stores = report(shop, 0).stores;
    stores.iter().map(|store| [store.figures.kept, store.figures.broken, store.figures.moved]).collect()
}

#[test]
fn a_merge_of_items_continues_the_promise() {
    let mut shop = promised();
    fulfil_one(&mut shop);
    shop.apply(Action::Merge(Merge::new("mug".parse().unwrap(), "beaker".parse().unwrap(), None)).into());
    fulfil_rest(&mut shop);
    let total = figures(&shop, 0);
    assert_eq!([total.kept, total.broken, total.substituted], [1, 0, 0]);
}

#[test]
fn a_substitution_without_a_reason_is_no_kept_promise_but_a_weight_is() {
    for (item, expected) in [("cup", [0, 1]), ("mug", [1, 0])] {
        let mut shop = promised();
        let goods = json!({"orderId": ORDER, "replacesItemId": "mug", "replacesQty": 3, "qty": 2});
        let mut substitution = event("s", "SUBSTITUTION", 0, goods);
        substitution["itemId"] = item.into();
        shop.send(&substitution);
        fulfil_rest(&mut shop);
        let total = figures(&shop, 0);
        assert_eq!([total.kept, total.substituted], expected);
    }
}

#[test]
fn a_lighter_weight_is_a_kept_promise() {
    for (reason, counted) in [("weighed", 2), ("substitute", 8)] {
        let mut shop = promised();
        count_mugs(&mut shop, "S1", counted);
        shop.send(&json!({"op": "replaceOrderLines", "orderId": ORDER, "editId": "w", "lines": mugs(2), "reason": reason}));
        fulfil_rest(&mut shop);
        let total = figures(&shop, 0);
        assert_eq!([total.kept, total.broken, total.substituted], [1, 0, 0], "{reason}");
    }
}

#[test]
fn a_line_is_kept_by_its_last_parcel_until_that_is_reversed() {
    let mut shop = promised();
    fulfil_one(&mut shop);
    assert_eq!(figures(&shop, 0).kept, 0);
    fulfil_rest(&mut shop);
    assert_eq!(figures(&shop, 0).kept, 1);
    reverse_last(&mut shop, MovementKind::Confirmed);
    assert_eq!(figures(&shop, 0).kept, 0);
}

#[test]
fn immediate_and_unpaid_orders_are_no_promises() {
    let mut shop = Shop::new(8);
    shop.order(&ORDER.replace("001", "002"), "IMMEDIATE", 1);
    shop.send(&json!({"op": "placeOrder", "orderId": ORDER, "fulfillment": "DEFERRED", "lines": mugs(1)}));
    count_mugs(&mut shop, "S1", 0);
    cancel(&mut shop, "short pick");
    assert_eq!(kept_broken_moved(&shop), [[0, 0, 0]]);
}

#[test]
fn a_cancellation_breaks_a_line_only_if_the_records_or_the_reason_show_a_shortage() {
    for (counted, reason, broken) in [(3, "unwanted", 0), (2, "unwanted", 1), (3, "Short pick: none", 1)] {
        let mut shop = promised();
        count_mugs(&mut shop, "S1", counted);
        cancel(&mut shop, reason);
        assert_eq!(kept_broken_moved(&shop), [[0, broken, 0]], "{counted} {reason}");
    }
}

#[test]
fn lines_that_are_cancelled_with_an_oversold_one_are_not_broken() {
    let mut shop = promised();
    edit(&mut shop, &[("S1", "mug", 3), ("S1", "cup", 1)]);
    count_mugs(&mut shop, "S1", 0);
    cancel(&mut shop, "short pick");
    assert_eq!(kept_broken_moved(&shop), [[0, 1, 0]]);
}

#[test]
fn a_cancelled_preorder_is_not_broken() {
    let mut shop = Shop::new(8);
    shop.send(&json!({"op": "transfer", "toStoreId": "S1", "itemId": "mug", "qty": 9, "expectedAt": at(48)}));
    shop.send(&json!({"op": "placeOrder", "orderId": ORDER, "fulfillment": "DEFERRED", "lines": mugs(25), "acceptUntil": at(72)}));
    shop.send(&json!({"op": "commitOrder", "orderId": ORDER}));
    cancel(&mut shop, "unwanted");
    assert_eq!(figures(&shop, 0).broken, 0);
}

#[test]
fn neither_a_substitute_nor_the_rest_of_a_broken_line_is_kept() {
    // S2 is listed only for its sale.
    for (rest, substituted, stores) in [(("S1", "cup", 2), 1, 1), (("S2", "mug", 1), 0, 2)] {
        let mut shop = promised();
        count_mugs(&mut shop, "S1", 1);
        edit(&mut shop, &[("S1", "mug", 1), rest]);
        fulfil_rest(&mut shop);
        assert_eq!(kept_broken_moved(&shop), [[0, 1, 0], [0, 0, 0]][..stores]);
        assert_eq!(figures(&shop, 0).substituted, substituted);
    }
}

#[test]
fn a_line_counts_as_moved_only_if_it_leaves_an_oversold_row() {
    for (counted, moved) in [(0, 1), (3, 0)] {
        let mut shop = promised();
        count_mugs(&mut shop, "S1", counted);
        edit(&mut shop, &[("S2", "mug", 3)]);
        fulfil_rest(&mut shop);
        assert_eq!(kept_broken_moved(&shop), [[0, 0, moved], [1, 0, 0]]);
    }
}

/// S1 has picked one mug, and the other two have moved to S2 one by one, on the day after the order.
fn partly_moved() -> Shop {
    let mut shop = promised();
    shop.hour = 25;
    shop.send(&json!({"op": "pickOrder", "orderId": ORDER, "lines": mugs(1)}));
    for left in [2, 1] {
        count_mugs(&mut shop, "S1", left);
        edit(&mut shop, &[("S1", "mug", left), ("S2", "mug", 3 - left)]);
    }
    shop
}

#[test]
fn a_partly_picked_line_whose_rest_moves_is_moved_once_and_kept_once() {
    let mut shop = partly_moved();
    fulfil_rest(&mut shop);
    assert_eq!(kept_broken_moved(&shop), [[0, 0, 1], [1, 0, 0]]);
    assert_eq!(figures(&shop, 24), figures(&shop, 0));
    reverse_last(&mut shop, MovementKind::Confirmed);
    assert_eq!(kept_broken_moved(&shop), [[0, 0, 1]]);
}

#[test]
fn a_partly_picked_line_is_not_kept_if_its_moved_rest_breaks() {
    let mut shop = partly_moved();
    fulfil_one(&mut shop);
    count_mugs(&mut shop, "S2", 0);
    cancel(&mut shop, "short pick");
    assert_eq!(kept_broken_moved(&shop), [[0, 0, 1], [0, 1, 0]]);
}

#[test]
fn a_line_whose_rest_moves_back_is_kept_in_its_first_store() {
    let mut shop = partly_moved();
    count_mugs(&mut shop, "S1", 3);
    edit(&mut shop, &[("S1", "mug", 3)]);
    fulfil_rest(&mut shop);
    assert_eq!(kept_broken_moved(&shop), [[1, 0, 1]]);
}

#[test]
fn broken_promises_depend_neither_on_a_later_policy_nor_on_where_the_summary_begins() {
    let policy =
        |limit: u64| json!({"op": "policy", "storeId": "S1", "itemId": "mug", "backorderLimit": limit});
    for (version, limit, broken) in [(7, 0, 1), (7, 9, 0), (8, 0, 1), (8, 9, 0)] {
        let mut shop = Shop::new(version);
        shop.send(&policy(limit));
        shop.order(ORDER, "DEFERRED", 5);
        shop.hour = 25;
        shop.send(&count("c", 25, 1));
        for refund in ["a", "b"] {
            shop.send(&json!({"op": "cancelOrder", "orderId": ORDER, "refundId": refund, "lines": mugs(1)}));
        }
        shop.send(&policy(9 - limit));
        assert_eq!([0, 24].map(|hour| figures(&shop, hour).broken), [broken; 2]);
    }
}

#[test]
fn a_hand_over_that_two_reporters_tell_of_is_one_kept_promise() {
    let sale =
        |hour, qty| event("s", "SALE", hour, json!({"itemId": "mug", "qty": qty, "orderReference": ORDER}));
    let hand_over = |hour| event("f", "FULFILLMENT", hour, json!({"orderId": ORDER, "lines": mugs(3)}));
    for reports in [
        vec![sale(1, 3), hand_over(2)],
        vec![sale(2, 3), hand_over(1)],
        vec![hand_over(2), sale(1, 3)],
        vec![hand_over(2), sale(1, 2)],
        vec![sale(1, 3), hand_over(2), void("v", "s")],
    ] {
        let mut shop = Shop::new(9);
        shop.order(ORDER, "DEFERRED", 3);
        shop.hour = 3;
        for report in &reports {
            shop.send(report);
        }
        let total = figures(&shop, 0);
        assert_eq!([total.kept, total.broken, total.moved], [1, 0, 0], "{reports:?}");
        assert!(report(&shop, 0).losses.is_empty());
    }
}

#[test]
fn a_line_that_is_partly_handed_over_before_its_payment_is_kept_once() {
    let mut shop = Shop::new(9);
    shop.send(&json!({"op": "placeOrder", "orderId": ORDER, "fulfillment": "DEFERRED", "lines": mugs(3)}));
    shop.send(&event("s", "SALE", 0, json!({"itemId": "mug", "qty": 1, "orderReference": ORDER})));
    shop.send(&json!({"op": "payOrder", "orderId": ORDER, "paymentId": "p", "outcome": "SUCCEEDED", "merge": false}));
    assert_eq!(figures(&shop, 0).kept, 0);
    fulfil_rest(&mut shop);
    assert_eq!(kept_broken_moved(&shop), [[1, 0, 0]]);
}
