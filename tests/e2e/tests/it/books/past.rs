//! A past day keeps its value through late counts, merges, new units and changes of cost.

use holdfast_kit::scenario::requests::{assert_fields, create, row};
use holdfast_kit::scenario::store::until;
use serde_json::{Value, json};

use super::{Books, pesos, read};
use crate::cli::support::{output, text_of};

/// Asserts the quantity of East's only row at the end of a day, in the report and in the export.
async fn assert_quantity(books: &Books, days_ago: i64, qty: i64) {
    let day = books.day(days_ago);
    let items = books.get(&format!("/report/items?storeId=East&from={}&to={day}", books.day(25))).await;
    assert_fields(&items, json!({"items": [{"closing": qty}]}));
    let exported = books.run(&format!("export rows --form jsonl --at {day}T23:59:59Z")).await;
    assert_eq!(serde_json::from_str::<Value>(&exported).unwrap()["onHand"], qty);
}

#[tokio::test]
async fn a_count_that_is_dated_before_the_import_is_the_stock_of_its_day() {
    let books = Books::start(1).await;
    books.set_cost("pen", pesos(100), 30).await.expect(200);
    create(&books.node, "East", "pen", 264).await;
    books.report("pen", "count", json!({"counted": 250}), 3).await;
    assert_quantity(&books, 3, 250).await;
    books.assert_value(3, 25_000).await;
    assert_fields(&books.figures(2, None).await, json!({"opening": 25_000, "closing": 25_000}));
}

#[tokio::test]
async fn a_count_that_arrives_after_a_later_one_closes_its_own_day() {
    let books = Books::start(1).await;
    books.stock("lamp", pesos(1000), 100).await;
    for days_ago in [1, 4] {
        books.report("lamp", "count", json!({"counted": 90}), days_ago).await;
    }
    assert_quantity(&books, 4, 90).await;
    assert_fields(&books.figures(25, Some(4)).await, json!({"lost": 10_000, "closing": 90_000}));
    assert_fields(&books.figures(3, None).await, json!({"opening": 90_000, "lost": 0, "closing": 90_000}));
}

#[tokio::test]
async fn adopting_a_unit_changes_no_value() {
    let books = Books::start(1).await;
    books.stock("rice", pesos(2000), 9).await;
    books.import("SKU,Name,Unit\nrice,Rice,kg\n", "--adopt-units").await;
    assert_eq!(row(&books.node, "East", "rice").await["onHand"], 9000);
    books.assert_value(3, 18_000).await;
    let since = json!({"opening": 18_000, "found": 0, "corrected": 0, "revaluation": 0, "closing": 18_000});
    assert_fields(&books.figures(2, None).await, since);
}

#[tokio::test]
async fn a_merge_revalues_today_and_not_the_past() {
    let books = Books::start(1).await;
    books.stock("cup", pesos(1000), 20).await;
    books.stock("mug", pesos(5000), 16).await;
    books.post("/catalog/cup/merge", json!({"into": "mug", "balances": "ADD"})).await;
    books.assert_value(1, 100_000).await;
    let today = json!({"opening": 100_000, "revaluation": 80_000, "closing": 180_000});
    assert_fields(&books.figures(0, None).await, today);
}

#[tokio::test]
async fn a_cost_from_a_date_starts_with_the_chains_day_in_any_machines_zone() {
    for (chain, machine) in [(None, "Europe/Madrid"), (Some("Europe/Madrid"), "Asia/Tokyo")] {
        let books = Books::start(1).await;
        if let Some(zone) = chain {
            books.set_time_zone(zone).await;
        }
        books.stock("oil", pesos(635), 100).await;
        let line = format!("catalog put oil --cost 7.90 --currency MXN --cost-from {}", books.day(3));
        output(books.command(&line).env("TZ", machine), 0).await;
        assert_fields(&books.figures(25, Some(4)).await, json!({"revaluation": 0, "closing": 63_500}));
        assert_fields(&books.figures(3, Some(3)).await, json!({"opening": 63_500, "closing": 79_000}));
    }
}

#[tokio::test]
async fn a_paper_count_zeroes_as_of_its_date_and_keeps_the_goods_that_came_since() {
    let books = Books::start(1).await;
    books.stock("pen", pesos(100), 12).await;
    books.stock("ink", pesos(1000), 5).await;
    books.report("ink", "receive", json!({"qty": 20}), 2).await;
    let stocktake = books.post("/stocktakes", json!({"storeId": "East"})).await;
    let path = format!("/stocktakes/{}", text_of(&stocktake, "stocktakeId"));
    let tally = json!({"tallyId": "sheet-1", "itemId": "pen", "qty": 10, "occurredAt": books.noon(4)});
    books.post(&format!("{path}/tallies"), json!([tally])).await;
    let ink = json!({"itemId": "ink", "countedAt": books.noon(4), "expected": 5, "variance": -5});
    assert_fields(&books.get(&format!("{path}?filter=uncounted")).await, json!({"lines": [ink]}));

    books.node.post(&format!("{path}/post"), json!({"uncounted": "ZERO"})).await;
    until(&books.node, &path, |stocktake| stocktake["status"] == "POSTED").await;
    assert_eq!(row(&books.node, "East", "ink").await["onHand"], 20);
    books.assert_value(4, 1000).await;
}

#[tokio::test]
async fn a_cost_below_one_minor_unit_is_exact() {
    let books = Books::start(1).await;
    books.stock("washer", json!({"amountMinor": 400, "currency": "MXN", "per": 1000}), 10_000).await;
    books.assert_value(3, 4000).await;
}

#[tokio::test]
async fn repairing_a_past_cost_keeps_the_later_one() {
    let books = Books::start(1).await;
    books.stock("oil", pesos(6350), 100).await;
    books.set_cost("oil", pesos(790), 2).await.expect(200);
    let from = format!("--cost-from {}", books.noon(30));
    books.run(&format!("catalog put oil --cost 6.53 --currency MXN {from}")).await;
    books.assert_value(3, 65_300).await;
    books.assert_value(1, 79_000).await;
    books.import("SKU,Cost,Currency\noil,6.35,MXN\n", &from).await;
    books.assert_value(3, 63_500).await;
    books.assert_value(1, 79_000).await;
}

#[tokio::test]
async fn days_that_are_trimmed_and_not_closed_are_refused() {
    let books = Books::start(1).await;
    books.stock("oil", pesos(635), 100).await;
    books.report("oil", "sale", json!({"qty": 30}), 5).await;
    books.trim().await;
    for path in [
        books.period(25, Some(3)),
        format!("/report/items?storeId=East&from={}&to={}", books.day(25), books.day(3)),
        format!("/report/stock-value?at={}", books.day(10)),
    ] {
        read(&books.node, &path).await.expect_problem(410, "cursor_compacted");
    }
}
