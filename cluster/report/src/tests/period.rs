//! Compares the figures of periods with naive books and with the stock that `export rows --at` computes, and closes periods.

use holdfast_api::{StorePeriod, time};
use holdfast_model::{Action, MODEL_VERSION, PeriodAction, PeriodBounds, PeriodStep, UtcMillis};
use holdfast_planner::PastStock;
use serde_json::Value;

use super::item_flow::{periods, rows};
use super::naive_books::*;
use super::*;
use crate::books::{Averages, PeriodQuery, RowPeriod, store_period, valued_entry};

/// The signs of the columns in the sum from `opening` to `closing`.
const SIGNS: [(&str, i64); 12] = [
    ("earlierPeriods", 1),
    ("received", 1),
    ("priceVariance", -1),
    ("returned", 1),
    ("transferredIn", 1),
    ("transferredOut", -1),
    ("sold", -1),
    ("lost", -1),
    ("found", 1),
    ("toSupplier", -1),
    ("corrected", 1),
    ("revaluation", 1),
];

fn amounts_of(item: &RowPeriod) -> Amounts {
    let mut amounts = Amounts::new();
    for value in &item.values {
        for (field, amount) in json!(value).as_object().unwrap() {
            let amount = amount.as_i64().filter(|&amount| amount != 0);
            amounts.extend(amount.map(|amount| ((value.currency.to_string(), field.clone()), amount)));
        }
    }
    amounts
}

fn get(amounts: &Amounts, currency: &str, field: &str) -> i64 {
    amounts.get(&(currency.to_owned(), field.to_owned())).copied().unwrap_or(0)
}

fn check_sum(found: &Amounts, context: &str) {
    for currency in ["EUR", "GBP"] {
        let change: i64 = SIGNS.iter().map(|(field, sign)| sign * get(found, currency, field)).sum();
        assert_eq!(
            get(found, currency, "opening") + change,
            get(found, currency, "closing"),
            "{context}: {found:?}"
        );
    }
}

/// The sums of both stores. Each row must agree with the books and with the export.
fn checked_chain(trade: &Trade, first: i64, last: i64, context: &str) -> Amounts {
    let (start, end) = (utc(24 * first).0, utc(24 * last + 24).0 - 1);
    let movements = Vec::from_iter(
        trade.shop.ledger.iter().filter_map(Record::movement).map(holdfast_api::Movement::from),
    );
    let mut export = PastStock::new(UtcMillis(end));
    movements.iter().for_each(|movement| export.add(movement));
    export.rebase_on_late_counts(None);
    movements.iter().for_each(|movement| export.add_after_late_count(movement));

    let mut chain = Amounts::new();
    for store in STORES {
        let rows = periods(&trade.shop, store, first, last);
        assert_eq!(rows.len(), 1 + ITEMS.len());
        for (row, item) in rows[1..].iter().zip(ITEMS) {
            let (found, expected) = (amounts_of(row), trade.books.amounts(store, item, start, end));
            let context = format!("{context} {store} {item}");
            let exported = export.rows().find(|it| (it.store_id, it.item_id) == (store, item));
            assert_eq!(row.figures.closing, exported.map_or(0, |it| it.on_hand), "{context}");
            for (currency, field) in found.keys().chain(expected.keys()) {
                let takes_remainder =
                    ["sold", "corrected", "transferredIn", "revaluation", "inTransitRevaluation"]
                        .contains(&&**field);
                // The books' floating-point costs can round a half the other way.
                let rounding = trade.books.rounding(store, item);
                let slack = if takes_remainder { rounding } else { rounding.min(1) };
                let gap = get(&found, currency, field).abs_diff(get(&expected, currency, field));
                assert!(gap <= slack, "{context} {currency} {field}:\n{found:?}\n{expected:?}");
            }
            check_sum(&found, &context);
            for (key, amount) in found {
                *chain.entry(key).or_default() += amount;
            }
        }
    }
    chain
}

#[test]
fn periods_agree_with_naive_books_with_the_export_and_with_the_report_of_losses() {
    for seed in 0..25 {
        let mut trade = Trade::new(seed, &["EUR", "EUR", "GBP"]);
        trade.run_until(DAYS);
        let mut summary = Summary::default();
        trade.shop.ledger.iter().for_each(|record| summary.add(record, &trade.shop));
        let mut previous = Amounts::new();
        for (first, last) in
            (0..DAYS / 8).map(|week| (8 * week, 8 * week + 7)).chain([(0, DAYS), (0, 0), (1, 30)])
        {
            let context = format!("seed {seed}, days {first} to {last}");
            let chain = checked_chain(&trade, first, last, &context);

            let catalog = |item: &holdfast_model::ItemId| valued_entry(&trade.shop.inventory, item);
            let mut builder =
                ReportBuilder::new(&Zone::UTC, Day::of(utc(24 * first))..=Day::of(utc(24 * last)), &catalog);
            summary.add_to(&mut builder, None);
            let losses = builder.finish().valued.lost_value;
            for currency in ["EUR", "GBP"] {
                let sum = |field| get(&chain, currency, field);
                let shipped = sum("transferredOut") - sum("transferredIn") - sum("lostInTransit");
                assert_eq!(
                    sum("inTransitOpening") + shipped + sum("inTransitRevaluation"),
                    sum("inTransitClosing"),
                    "{context}"
                );
                let lost =
                    losses.iter().find(|it| it.currency.as_str() == currency).map_or(0, |it| it.amount_minor);
                assert_eq!(lost, sum("lost") + sum("lostInTransit"), "{context}");
                assert_eq!(
                    sum("opening"),
                    if first == 0 { 0 } else { get(&previous, currency, "closing") },
                    "{context}"
                );
            }
            previous = chain;
        }
    }
}

/// Closes through `last` as the leader does, and compares each item's average with the books'. Returns the stores' totals.
fn close(trade: &mut Trade, last: i64, previous: Option<&[StorePeriod]>, context: &str) -> Vec<StorePeriod> {
    let (start, end) = (trade.closed_until + 1, utc(24 * last + 24).0 - 1);
    let bounds =
        Some(PeriodBounds { time_zone: "UTC".parse().unwrap(), end: UtcMillis(end), trimmed_until: None });
    let closed_as_of = trade.shop.inventory.books().closed().last().map(|period| period.seq);
    let query = PeriodQuery {
        times: UtcMillis(start)..=UtcMillis(end),
        as_of: Some(trade.shop.inventory.last_seq()),
        closed_as_of,
    };
    trade
        .shop
        .apply(Action::Period(PeriodAction::Close { through: last, accepts_loss: false, bounds }).into());
    trade.closed_until = end;

    // The books' average is that of everything bought since the last close, with the price of what came late for that.
    let mut expected = Vec::new();
    for item in ITEMS {
        let (mut units, mut value, mut is_invoiced) = (0, 0, false);
        for store in STORES {
            let opening = trade.books.amounts(store, item, start.max(1), end);
            let purchases = trade.books.purchases(store, item, start, end);
            units += purchases.0
                + [false, true]
                    .map(|it| trade.books.balance(store, item, it, (start - 1).max(utc(0).0)))
                    .iter()
                    .sum::<i64>();
            value += purchases.1
                + ["opening", "openingStock", "inTransitOpening"]
                    .map(|it| get(&opening, "EUR", it))
                    .iter()
                    .sum::<i64>();
            value += trade.books.late_variance(store, item, start);
            is_invoiced |= purchases.2;
        }
        let per = if item == "cheese" { 1000.0 } else { 1.0 };
        expected.extend((is_invoiced && units > 0).then(|| (item, value as f64 * per / units as f64)));
    }
    trade.books.close();

    // What arrives during the close is no part of it.
    trade.run_until(trade.shop.hour / 24 + 1);
    let mut averages = Averages::default();
    for store in STORES {
        rows(&trade.shop, store, query.clone(), &mut Averages::default())
            .iter()
            .for_each(|row| averages.add(row));
    }
    let costs = averages.finish();
    let stores = STORES.map(|store| rows(&trade.shop, store, query.clone(), &mut averages));
    for (item, cost) in &costs {
        let own = stores.iter().flatten().filter(|row| row.item == *item).map(amounts_of);
        let [variance, revaluation] = own.fold([0; 2], |[variance, revaluation], it| {
            check_sum(&it, context);
            let more = get(&it, "EUR", "revaluation") + get(&it, "EUR", "inTransitRevaluation");
            [variance + get(&it, "EUR", "priceVariance").abs(), revaluation + more]
        });
        let average = cost.amount().minor_units() as f64 / cost.per() as f64;
        let known = expected.iter().find(|(known, _)| *known == item.as_str());
        // A merge revalues its goods, and leaves the old id without stock.
        if matches!(item.as_str(), "oil" | "cheese") {
            assert_eq!([variance, revaluation], [0, 0], "{context} {item}");
            assert!(
                known.is_some_and(|(_, known)| (known - average).abs() < 0.05),
                "{context} {item}: {average} {known:?}"
            );
        }
        let history = trade.books.costs.get_mut(item.as_str()).unwrap();
        history.retain(|from, _| !(start..=end).contains(from));
        history.insert(start, (average, "EUR"));
    }
    assert!(expected.iter().all(|(item, _)| costs.iter().any(|(it, _)| it.as_str() == *item)), "{context}");

    let close = trade.shop.inventory.books().closes;
    let seal = PeriodStep::Seal { parts: 1, first_movement_at: None };
    for step in [PeriodStep::Averages(0, costs), seal, PeriodStep::Continue, PeriodStep::Continue] {
        trade.shop.apply(Action::Period(PeriodAction::Advance { close, step }).into());
    }
    let mut totals = Vec::from_iter(
        STORES.iter().zip(&stores).map(|(store, rows)| store_period(store.parse().unwrap(), rows)),
    );
    for (sums, previous) in totals.iter_mut().zip(previous.unwrap_or_default()) {
        sums.open_as(previous);
        let [it, closed] = [&sums.values[0], &previous.values[0]];
        assert_eq!(
            [it.figures.opening, it.in_transit_opening],
            [closed.figures.closing, closed.in_transit_closing],
            "{context}"
        );
        let fields = json!(it).as_object().unwrap().clone().into_iter();
        check_sum(
            &fields.filter_map(|(field, it)| Some((("EUR".to_owned(), field), it.as_i64()?))).collect(),
            context,
        );
    }
    totals
}

#[test]
fn closed_periods_have_the_average_costs_of_naive_books_and_open_as_the_last_one_closed() {
    for seed in 0..25 {
        let (mut trade, mut previous) = (Trade::new(seed, &["EUR"]), None);
        trade.shop.apply(Action::SetTimeZone("UTC".parse().unwrap()).into());
        for last in [11, 27, 39] {
            let context = format!("seed {seed}, through day {last}");
            trade.run_until(last + 3);
            previous = Some(close(&mut trade, last, previous.as_deref(), &context));
        }
        trade.run_until(DAYS);
        for (first, last) in [(0, 11), (12, 27), (28, 39), (40, DAYS)] {
            checked_chain(&trade, first, last, &format!("seed {seed}, days {first} to {last}"));
        }
    }
}

#[test]
fn a_past_period_survives_an_undone_run_a_removed_row_and_a_deleted_entry() {
    let mut shop = Shop::new(MODEL_VERSION);
    let adjust = |delta: i64, reason: &str| json!({"op": "adjust", "storeId": "S1", "itemId": "mug", "delta": delta, "reason": reason, "runId": ORDER.replace("O-", "RUN-")});
    shop.send(
        &json!({"op": "putCatalogItem", "itemId": "mug", "cost": {"amountMinor": 100, "currency": "EUR"}}),
    );
    shop.send(&adjust(5, "import"));
    let day = |shop: &Shop, day| amounts_of(&periods(shop, "S1", day, day)[0]);
    let before = day(&shop, 0);
    assert_eq!(
        ["openingStock", "corrected", "closing"].map(|it| get(&before, "EUR", it)),
        [2000, 2500, 2500]
    );

    shop.hour = 30;
    shop.send(&adjust(-5, "undo of the import"));
    shop.send(&json!({"op": "sale", "storeId": "S1", "itemId": "mug", "qty": 20}));
    shop.hour = 31;
    for store in STORES {
        shop.send(&json!({"op": "remove", "storeId": store, "itemId": "mug"}));
    }
    shop.send(&json!({"op": "deleteCatalogItem", "itemId": "mug"}));
    assert_eq!(day(&shop, 0), before);
    let fields = ["opening", "sold", "lost", "corrected", "revaluation", "closing"];
    assert_eq!(fields.map(|it| get(&day(&shop, 1), "EUR", it)), [2500, 2000, 0, -500, 0, 0]);
    assert_eq!(figures(&shop, 0).sold_items, 20);
}

#[test]
fn restated_opening_stock_falls_on_the_day_when_its_row_was_created() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.hour = 30;
    shop.send(&json!({"op": "createSku", "storeId": "S3", "itemId": "mug", "available": 12}));
    shop.send(&json!({"op": "sale", "storeId": "S3", "itemId": "mug", "qty": 1}));
    for (hour, counted) in [(31, 0), (55, 10)] {
        shop.hour = hour;
        let at = "1970-01-01T00:00:00Z";
        shop.send(
            &json!({"op": "count", "storeId": "S3", "itemId": "mug", "counted": counted, "occurredAt": at}),
        );
    }
    let days = [0, 1, 2].map(|day| periods(&shop, "S3", day, day)[0].figures);
    assert_eq!(
        days.map(|it| [it.opening, it.opening_stock, it.lost, it.found, it.closing]),
        [[0; 5], [0, 10, 0, 0, 9], [9, 0, 0, 0, 9]]
    );
}

const TRANSFER: &str = "T-01981c50-0000-7000-8000-000000000001";

#[test]
fn a_late_shortfall_shows_that_its_row_had_its_opening_stock() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.hour = 72;
    shop.send(&json!({"op": "createSku", "storeId": "S3", "itemId": "mug", "available": 100}));
    shop.send(&json!({"op": "transfer", "transferId": TRANSFER, "itemId": "mug", "fromStoreId": "S1", "toStoreId": "S3", "qty": 4, "occurredAt": at(5)}));
    shop.send(
        &json!({"op": "closeTransfer", "transferId": TRANSFER, "reason": "gone", "occurredAt": at(30)}),
    );
    assert_eq!([0, 1].map(|day| periods(&shop, "S3", day, day)[0].figures.closing), [0, 100]);
}

#[test]
fn a_transfer_that_is_dated_before_a_merge_has_one_value_at_both_ends() {
    let mut shop = Shop::new(MODEL_VERSION);
    for (store, item, cost, qty) in [("S3", "p", 100, 20), ("S4", "q", 300, 0)] {
        shop.send(&json!({"op": "putCatalogItem", "itemId": item, "cost": {"amountMinor": cost, "currency": "EUR"}}));
        shop.send(&json!({"op": "createSku", "storeId": store, "itemId": item, "available": qty}));
    }
    shop.hour = 72;
    let merge: holdfast_api::ItemMerge = serde_json::from_value(json!({"into": "q"})).unwrap();
    shop.apply(merge.into_command("p".parse().unwrap()));
    shop.send(&json!({"op": "transfer", "transferId": TRANSFER, "itemId": "q", "fromStoreId": "S3", "toStoreId": "S4", "qty": 7, "atOnce": true, "occurredAt": at(30)}));
    let [from, to] = ["S3", "S4"].map(|store| amounts_of(&periods(&shop, store, 1, 1)[0]));
    assert_eq!(
        ["transferredOut", "revaluation", "closing"].map(|it| get(&from, "EUR", it)),
        [2100, 1400, 1300]
    );
    assert_eq!(["transferredIn", "revaluation", "closing"].map(|it| get(&to, "EUR", it)), [2100, 0, 2100]);
}

#[test]
fn an_item_whose_opening_stock_was_undone_needs_no_cost() {
    let mut shop = Shop::new(MODEL_VERSION);
    shop.send(&json!({"op": "createSku", "storeId": "S3", "itemId": "mug", "available": 12}));
    assert!(periods(&shop, "S3", 0, 0)[0].lacks_cost);
    let at = "1970-01-01T00:00:00Z";
    shop.send(&json!({"op": "count", "storeId": "S3", "itemId": "mug", "counted": 0, "occurredAt": at}));
    assert!(!periods(&shop, "S3", 0, 0)[0].lacks_cost);
}

#[test]
fn a_book_entry_that_nothing_precedes_is_opening_stock() {
    // A step is a book entry or a sale with its quantity and day, or the withdrawal of the first count. The row is created on day 0,
    // and the steps are sent on day 5.
    for (steps, expected) in [
        ("count 1000 1, sale 5 2, withdraw, clear, count 100 1", [100, 100, 95]),
        ("count 1000 1, withdraw, clear, count 100 2", [100, 100, 100]),
        ("count 1000 1, count 100 1", [100, 100, 100]),
        ("count 100 5, count 100 1, withdraw", [100, 100, 100]),
        ("count 100 1, count 120 2", [100, 120, 120]),
        ("sale 5 0, count 100 1", [0, 105, 100]),
    ] {
        let mut shop = Shop::new(MODEL_VERSION);
        let first = shop.inventory.last_seq().next();
        shop.hour = 5 * 24;
        for step in steps.split(", ") {
            let words = Vec::from_iter(step.split(' '));
            let number = |position: usize| words[position].parse::<i64>().unwrap();
            let count = |counted: i64, at: String| json!({"op": "count", "storeId": "S2", "itemId": "mug", "counted": counted, "bookEntry": true, "occurredAt": at});
            shop.send(&match words[0] {
                "count" => count(number(1), at(24 * number(2))),
                "clear" => count(0, time::rfc3339(UtcMillis(0))),
                "sale" => json!({"op": "sale", "storeId": "S2", "itemId": "mug", "qty": number(1), "occurredAt": at(24 * number(2))}),
                _ => json!({"op": "reverse", "seq": first.0, "reason": "undo", "withdrawCount": true}),
            });
        }
        let it = periods(&shop, "S2", 1, 4)[0].figures;
        assert_eq!([it.opening_stock, it.corrected, it.closing], expected, "{steps}");
    }
}

#[test]
fn blocked_requested_and_surplus_goods_are_in_transit_for_as_long_as_they_were() {
    let mut shop = Shop::new(MODEL_VERSION);
    let (id, block) =
        (|number: u8| format!("T-01981c50-0000-7000-8000-{number:012}"), ORDER.replace('O', "H"));
    let ship = |number, qty: u64, member: &str, value: Value| json!({"op": "transfer", "transferId": id(number), "itemId": "mug", "fromStoreId": "S1", "toStoreId": "S2", "qty": qty, member: value});
    let end = |op: &str, number| json!({"op": op, "transferId": id(number)});
    // One command a day, with the units that are in transit after it.
    let days = [
        (json!({"op": "block", "holdId": block, "lines": mugs(6), "reason": "chipped"}), 0),
        (ship(1, 3, "fromBlockId", json!(block)), 3),
        (ship(2, 2, "fromBlockId", json!(block)), 5),
        (end("receiveTransfer", 1), 2),
        (end("cancelTransfer", 2), 0),
        (json!({"op": "writeOff", "holdId": block, "reason": "chipped"}), 0),
        (ship(3, 5, "requested", json!(true)), 0),
        (json!({"op": "shipTransfer", "transferId": id(3), "qty": 4}), 4),
        (json!({"op": "receiveTransfer", "transferId": id(3), "qty": 6, "allowExcess": true}), 0),
        (
            json!({"op": "transfer", "transferId": id(4), "itemId": "mug", "toStoreId": "S2", "qty": 7, "supplier": "Potter"}),
            0,
        ),
        (end("receiveTransfer", 4), 0),
        (ship(5, 1, "atOnce", json!(false)), 1),
        // The test reverses this receipt.
        (end("receiveTransfer", 5), 1),
    ];
    for (command, _) in &days {
        send_with_key(&mut shop, command);
        shop.hour += 24;
    }
    reverse_last(&mut shop, MovementKind::TransferIn);
    for (day, (command, in_transit)) in (0..).zip(&days) {
        let found = STORES.map(|store| periods(&shop, store, day, day)[0].in_transit[1]);
        assert_eq!(found, [0, *in_transit], "{command}");
    }
    let [from, to] = STORES.map(|store| periods(&shop, store, 0, 13)[0].figures);
    assert_eq!(
        [from.transferred_out, from.transferred_in, from.transfer_cancelled, from.lost],
        [10, 2, 2, 1]
    );
    assert_eq!([to.transferred_in, to.received, to.corrected - to.opening_stock, to.closing], [7, 7, 2, 16]);
}
