mod shop;

use holdfast_api::ReportFigures;
use serde_json::json;

use self::shop::{ORDER, Shop, at, count, event, mugs, utc, void};
use super::*;

impl Lookup for Shop {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.ledger.iter().find(|record| record.seq() == seq)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        self.row().backorder_limit
    }
}

/// The figures from `hour` on, of a summary that begins then.
fn figures(shop: &Shop, hour: i64) -> ReportFigures {
    let (mut summary, mut sum) = (Summary::default(), ReportFigures::default());
    for record in shop.ledger.iter().filter(|record| record.at_utc() >= utc(hour)) {
        summary.add(record, shop);
    }
    for day in Day::of(utc(hour)).0..=Day::of(utc(shop.hour)).0 {
        sum += summary.totals.of(&"S1".parse().unwrap(), Day(day)).figures;
    }
    sum
}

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
