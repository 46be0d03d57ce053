//! Compares the figures of a period with naive books, which sort all that happened by time and add it up.

use std::collections::BTreeMap;

use holdfast_api::{BatchCommand, ItemMerge, time};
use holdfast_model::{Key, MODEL_VERSION, UtcMillis};
use serde_json::Value;

use super::item_flow::periods;
use super::*;

const STORES: [&str; 2] = ["S1", "S2"];
const DAYS: i64 = 6;
const OPENING: i64 = 50_000;

/// The signs of the columns in the sum from `opening` to `closing`.
const SIGNS: [(&str, i64); 10] = [
    ("received", 1),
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

#[derive(Clone, Copy)]
struct Line {
    at: i64,
    store: &'static str,
    item: &'static str,
    column: &'static str,
    /// The change of the balance, or the result of a count.
    qty: i64,
}

impl Line {
    fn is_transit(&self) -> bool {
        matches!(self.column, "transit" | "lostInTransit")
    }
}

/// The amounts that are not 0, by currency and field.
type Amounts = BTreeMap<(String, String), i64>;

#[derive(Default)]
struct Books {
    lines: Vec<Line>,
    costs: BTreeMap<&'static str, BTreeMap<i64, (i64, &'static str)>>,
}

impl Books {
    /// The lines of a row by time, with each count turned into its difference.
    fn of_row(&self, store: &str, item: &str) -> Vec<Line> {
        let mut lines =
            Vec::from_iter(self.lines.iter().copied().filter(|it| (it.store, it.item) == (store, item)));
        lines.sort_by_key(|line| line.at);
        let mut shelf = 0;
        for line in lines.iter_mut().filter(|line| !line.is_transit()) {
            if line.column == "count" {
                line.qty -= shelf;
                line.column = if line.qty < 0 { "lost" } else { "found" };
            }
            shelf += line.qty;
        }
        lines
    }

    fn balance(&self, store: &str, item: &str, in_transit: bool, until: i64) -> i64 {
        let lines = self.of_row(store, item).into_iter();
        lines.filter(|line| line.is_transit() == in_transit && line.at <= until).map(|line| line.qty).sum()
    }

    fn amounts(&self, store: &str, item: &str, start: i64, end: i64) -> Amounts {
        let (mut amounts, costs) = (Amounts::new(), &self.costs[item]);
        let mut add = |field: &str, qty: i64, at: i64| {
            let (cost, currency) = *costs.range(..=at).next_back().unwrap().1;
            let value = (qty * cost) as f64 / if item == "cheese" { 1000.0 } else { 1.0 };
            *amounts.entry((currency.to_owned(), field.to_owned())).or_default() += value.round() as i64;
        };
        for line in self.of_row(store, item).iter().filter(|line| (start..=end).contains(&line.at)) {
            match line.column {
                "transit" => continue,
                "openingStock" => add("corrected", line.qty, line.at),
                "transferCancelled" => add("transferredIn", line.qty, line.at),
                _ => {}
            }
            add(line.column, line.qty.abs(), line.at);
        }
        for (in_transit, [opening, revaluation, closing]) in [
            (false, ["opening", "revaluation", "closing"]),
            (true, ["inTransitOpening", "inTransitRevaluation", "inTransitClosing"]),
        ] {
            add(opening, self.balance(store, item, in_transit, start - 1), start - 1);
            add(closing, self.balance(store, item, in_transit, end), end);
            for &from in costs.range(start..=end).map(|(from, _)| from) {
                let held = self.balance(store, item, in_transit, from - 1);
                add(revaluation, -held, from - 1);
                add(revaluation, held, from);
            }
        }
        amounts.retain(|_, amount| *amount != 0);
        amounts
    }
}

/// Sends random commands to the shop, and notes them in the books. The item `jug` is merged into `cup` half way.
struct Trade {
    shop: Shop,
    books: Books,
    random: u64,
    /// The transfers in transit: their ids, their departures, their destinations and their open units.
    transfers: Vec<(String, Line, &'static str, i64)>,
    reversible: Vec<(Seq, usize)>,
}

impl Trade {
    fn run(seed: u64) -> Self {
        let (shop, (books, transfers, reversible)) = (Shop::new(MODEL_VERSION), Default::default());
        let mut trade = Self { shop, books, random: seed, transfers, reversible };
        for item in ["oil", "cheese", "cup", "jug"] {
            trade.put_cost(item, 635, "EUR", 0);
            for store in STORES {
                trade.shop.send(
                    &json!({"op": "createSku", "storeId": store, "itemId": item, "available": OPENING}),
                );
                trade.note(Line { at: utc(0).0, store, item, column: "openingStock", qty: OPENING });
            }
        }
        for hour in 1..24 * DAYS {
            trade.shop.hour = hour;
            trade.step();
            if hour == 12 * DAYS {
                let merge: ItemMerge =
                    serde_json::from_value(json!({"into": "cup", "balances": "ADD"})).unwrap();
                trade.shop.apply(merge.into_command("jug".parse().unwrap()));
            }
        }
        trade
    }

    fn below(&mut self, bound: usize) -> usize {
        self.random =
            self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) as usize % bound
    }

    /// Now, or a time after `earliest` that no other step has.
    fn time_after(&mut self, earliest: i64) -> i64 {
        let hour = self.shop.hour;
        let late = utc(hour - 1 - self.below(60) as i64).0 + hour;
        if late > earliest && self.below(2) == 0 { late } else { utc(hour).0 }
    }

    fn put_cost(&mut self, item: &'static str, cost: i64, currency: &'static str, from: i64) {
        let unit = (item == "cheese").then(|| json!({"name": "kg", "decimals": 3}));
        let mut put = json!({"op": "putCatalogItem", "itemId": item, "cost": {"amountMinor": cost, "currency": currency}});
        if let Some(unit) = unit {
            put["unit"] = unit;
        }
        self.send(put, "costFrom", from);
        let costs = self.books.costs.entry(item).or_default();
        costs.retain(|&since, _| since < from);
        costs.insert(from, (cost, currency));
    }

    fn send(&mut self, mut command: Value, time_member: &str, at: i64) {
        if at != utc(self.shop.hour).0 {
            command[time_member] = time::rfc3339(UtcMillis(at)).into();
        }
        send_with_key(&mut self.shop, &command);
    }

    fn note(&mut self, line: Line) {
        self.books.lines.push(Line { item: if line.item == "jug" { "cup" } else { line.item }, ..line });
    }

    fn step(&mut self) {
        let item =
            ["oil", "cheese", "cup", "jug"][self.below(if self.shop.hour > 12 * DAYS { 3 } else { 4 })];
        let side = self.below(2);
        let (store, other) = (STORES[side], STORES[1 - side]);
        let (at, now) = (self.time_after(utc(0).0), utc(self.shop.hour).0);
        let qty = 2 + self.below(500) as i64;
        let line = Line { at, store, item, column: "", qty };
        let (mut command, column, qty) = match self.below(14) {
            0 => (json!({"op": "receive", "qty": qty}), "received", qty),
            1 => (json!({"op": "receive", "qty": qty, "kind": "RETURN"}), "returned", qty),
            2 | 3 => (json!({"op": "sale", "qty": qty}), "sold", -qty),
            4 => (json!({"op": "adjust", "delta": -qty, "reason": "broken"}), "lost", -qty),
            5 => (
                json!({"op": "adjust", "delta": -qty, "reason": "faulty", "toSupplier": true}),
                "toSupplier",
                -qty,
            ),
            6 if matches!(item, "oil" | "cheese") => {
                let counted = self.books.balance(store, item, false, now) + qty - 300;
                self.shop.send(&json!({"op": "count", "storeId": store, "itemId": item, "counted": counted}));
                return self.note(Line { at: now, column: "count", qty: counted, ..line });
            }
            7 => {
                let currency = ["EUR", "EUR", "GBP"][self.below(3)];
                return self.put_cost(item, 400 + qty, currency, at);
            }
            8 if !self.reversible.is_empty() => {
                let position = self.below(self.reversible.len());
                let (seq, line) = self.reversible.swap_remove(position);
                self.shop.send(&json!({"op": "reverse", "seq": seq.0, "reason": "mistake"}));
                self.books.lines[line].qty = 0;
                return;
            }
            9..=11 if !self.transfers.is_empty() => return self.end_transfer(),
            _ => return self.ship(line, other),
        };
        (command["storeId"], command["itemId"]) = (store.into(), item.into());
        if item != "jug" {
            self.reversible.push((self.shop.inventory.last_seq().next(), self.books.lines.len()));
        }
        self.send(command, "occurredAt", at);
        self.note(Line { column, qty, ..line });
    }

    fn ship(&mut self, line: Line, to: &'static str) {
        let (id, at_once) = (format!("T-01981c50-0000-7000-8000-{:012}", self.shop.hour), self.below(4) == 0);
        let command = json!({
            "op": "transfer", "transferId": id, "itemId": line.item, "fromStoreId": line.store, "toStoreId": to,
            "qty": line.qty, "atOnce": at_once,
        });
        self.send(command, "occurredAt", line.at);
        self.note(Line { column: "transferredOut", qty: -line.qty, ..line });
        self.note(Line { store: to, column: if at_once { "transferredIn" } else { "transit" }, ..line });
        self.transfers.extend((!at_once).then_some((id, line, to, line.qty)));
    }

    fn end_transfer(&mut self) {
        let position = self.below(self.transfers.len());
        let (id, departure, to, open) = self.transfers.swap_remove(position);
        let (mut command, store, column, qty) = match self.below(4) {
            0 if open == departure.qty => {
                (json!({"op": "cancelTransfer"}), departure.store, "transferCancelled", open)
            }
            1 => (json!({"op": "closeTransfer", "reason": "gone"}), to, "lostInTransit", open),
            2 if open > 1 => {
                (json!({"op": "receiveTransfer", "qty": open / 2}), to, "transferredIn", open / 2)
            }
            _ => (json!({"op": "receiveTransfer"}), to, "transferredIn", open),
        };
        let at = self.time_after(departure.at);
        command["transferId"] = id.as_str().into();
        self.send(command, "occurredAt", at);
        if column == "lostInTransit" {
            self.note(Line { at, store, column, qty: -qty, ..departure });
        } else {
            self.note(Line { at, store, column, qty, ..departure });
            self.note(Line { at, store: to, column: "transit", qty: -qty, ..departure });
        }
        self.transfers.extend((qty < open).then_some((id, departure, to, open - qty)));
    }
}

/// A partial receipt needs an idempotency key.
fn send_with_key(shop: &mut Shop, command: &Value) {
    let parsed: BatchCommand = serde_json::from_str(&command.to_string()).unwrap();
    shop.apply_with_key(
        parsed.command,
        Some(Key::new("batch", None, &format!("{} {command}", shop.hour), 0)),
    );
}

fn amounts_of(item: &ItemPeriod) -> Amounts {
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

/// The sums of both stores. Each item must agree with the books.
fn checked_chain(trade: &Trade, first: i64, last: i64, context: &str) -> Amounts {
    let mut chain = Amounts::new();
    for store in STORES {
        let items = periods(&trade.shop, store, first, last);
        assert_eq!(
            Vec::from_iter(items.iter().map(|it| it.entry.item.as_str())),
            ["mug", "oil", "cheese", "cup"]
        );
        for period in &items[1..] {
            let (item, found) = (period.entry.item.as_str(), amounts_of(period));
            let expected = trade.books.amounts(store, item, utc(24 * first).0, utc(24 * last + 24).0 - 1);
            for (currency, field) in found.keys().chain(expected.keys()) {
                let takes_remainder =
                    ["sold", "corrected", "transferredIn", "revaluation", "inTransitRevaluation"]
                        .contains(&&**field);
                // Each of the row's lines is rounded by at most half a cent.
                let slack = if item == "cheese" && takes_remainder {
                    trade.books.of_row(store, item).len() / 2
                } else {
                    0
                };
                let gap = get(&found, currency, field).abs_diff(get(&expected, currency, field));
                assert!(
                    gap <= slack as u64,
                    "{context} {store} {item} {currency} {field}:\n{found:?}\n{expected:?}"
                );
            }
            for currency in ["EUR", "GBP"] {
                let change: i64 = SIGNS.iter().map(|(field, sign)| sign * get(&found, currency, field)).sum();
                let balance = |field| get(&found, currency, field);
                assert_eq!(balance("opening") + change, balance("closing"), "{context} {store} {item}");
            }
            for (key, amount) in found {
                *chain.entry(key).or_default() += amount;
            }
        }
    }
    chain
}

#[test]
fn periods_agree_with_naive_books_and_with_the_report_of_losses() {
    for seed in 0..25 {
        let trade = Trade::run(seed);
        let mut summary = Summary::default();
        trade.shop.ledger.iter().for_each(|record| summary.add(record, &trade.shop));
        for (first, last) in (0..DAYS).map(|day| (day, day)).chain([(0, DAYS - 1), (1, 4)]) {
            let context = format!("seed {seed}, days {first} to {last}");
            let chain = checked_chain(&trade, first, last, &context);
            let catalog =
                |item: &holdfast_model::ItemId| holdfast_api::entry_or_blank(&trade.shop.inventory, item);
            let zone = Zone::UTC;
            let mut builder =
                ReportBuilder::new(&zone, Day::of(utc(24 * first))..=Day::of(utc(24 * last)), &catalog);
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
            }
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
        let found = STORES.map(|store| periods(&shop, store, day, day)[0].in_transit);
        assert_eq!(found, [0, *in_transit], "{command}");
    }
    let [from, to] = STORES.map(|store| periods(&shop, store, 0, 13)[0].figures);
    assert_eq!(
        [from.transferred_out, from.transferred_in, from.transfer_cancelled, from.lost],
        [10, 2, 2, 1]
    );
    assert_eq!([to.transferred_in, to.received, to.corrected - to.opening_stock, to.closing], [7, 7, 2, 16]);
}
