//! Naive books in money, which sort all that happened by time and add it up, and a shop whose random trade they follow.

use std::collections::BTreeMap;

use holdfast_api::{BatchCommand, ItemMerge, time};
use holdfast_model::{Key, MODEL_VERSION, UtcMillis};
use serde_json::Value;

use super::*;

pub const STORES: [&str; 2] = ["S1", "S2"];
/// The item `jug` is merged into `cup` half way.
pub const ITEMS: [&str; 4] = ["oil", "cheese", "cup", "jug"];
pub const DAYS: i64 = 48;
const STEP_HOURS: i64 = 6;
const OPENING: i64 = 50_000;

/// The amount in minor units for a piece or a kilogram, and its currency.
pub type Price = (f64, &'static str);

#[derive(Clone, Copy)]
struct Line {
    at: i64,
    store: &'static str,
    item: &'static str,
    column: &'static str,
    /// The change of the balance, or the result of a count.
    qty: i64,
    invoice: Option<Price>,
}

impl Line {
    fn is_transit(&self) -> bool {
        matches!(self.column, "transit" | "lostInTransit" | "mergedTransit")
    }
}

/// The amounts that are not 0, by currency and field.
pub type Amounts = BTreeMap<(String, String), i64>;

#[derive(Default)]
pub struct Books {
    lines: Vec<Line>,
    /// The lines as they were at the last close.
    closed: Vec<Line>,
    pub costs: BTreeMap<&'static str, BTreeMap<i64, Price>>,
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

    pub fn balance(&self, store: &str, item: &str, in_transit: bool, until: i64) -> i64 {
        let lines = self.of_row(store, item).into_iter();
        lines.filter(|line| line.is_transit() == in_transit && line.at <= until).map(|line| line.qty).sum()
    }

    /// The most by which the rounding of a row's lines can add up.
    pub fn rounding(&self, store: &str, item: &str) -> u64 {
        let is_whole = item != "cheese" && self.costs[item].values().all(|(cost, _)| cost.fract() == 0.0);
        if is_whole { 0 } else { self.of_row(store, item).len() as u64 / 2 + 2 }
    }

    pub fn cost(&self, item: &str, at: i64) -> Price {
        *self.costs[item].range(..=at).next_back().unwrap().1
    }

    /// The units and the value of a row's receipts in a period, and whether any had an invoice.
    pub fn purchases(&self, store: &str, item: &str, start: i64, end: i64) -> (i64, i64, bool) {
        let mut lines = self.of_row(store, item);
        lines.retain(|line| line.column == "received" && line.qty != 0 && (start..=end).contains(&line.at));
        let value =
            |line: &Line| value_of(item, line.qty, line.invoice.unwrap_or(self.cost(item, line.at)).0);
        (
            lines.iter().map(|it| it.qty).sum(),
            lines.iter().map(value).sum(),
            lines.iter().any(|it| it.invoice.is_some()),
        )
    }

    /// The variance of the invoices from before `start` that have been booked or reversed since the last close.
    pub fn late_variance(&self, store: &str, item: &str, start: i64) -> i64 {
        let sum = |lines: &[Line]| {
            let lines = lines.iter().filter(|it| (it.store, it.item) == (store, item) && it.at < start);
            let variance = |it: &Line| {
                Some(value_of(item, it.qty, it.invoice?.0) - value_of(item, it.qty, self.cost(item, it.at).0))
            };
            lines.filter_map(variance).sum::<i64>()
        };
        sum(&self.lines) - sum(&self.closed)
    }

    pub fn close(&mut self) {
        self.closed.clone_from(&self.lines);
    }

    pub fn amounts(&self, store: &str, item: &str, start: i64, end: i64) -> Amounts {
        let mut amounts = Amounts::new();
        let mut add = |field: &str, qty: i64, (cost, currency): Price| {
            *amounts.entry((currency.to_owned(), field.to_owned())).or_default() += value_of(item, qty, cost);
        };
        for line in self.of_row(store, item).iter().filter(|line| (start..=end).contains(&line.at)) {
            let cost = self.cost(item, line.at);
            match (line.column, line.invoice) {
                ("transit", _) => {}
                ("merged" | "mergedTransit", _) => {
                    let old = self.cost("jug", line.at);
                    let revaluation = if line.is_transit() { "inTransitRevaluation" } else { "revaluation" };
                    add("corrected", if line.is_transit() { 0 } else { line.qty }, old);
                    add(revaluation, -line.qty, old);
                    add(revaluation, line.qty, cost);
                }
                (_, Some(invoice)) => {
                    add("received", line.qty, invoice);
                    add("priceVariance", line.qty, invoice);
                    add("priceVariance", -line.qty, cost);
                }
                ("lostInTransit", _) => add("lostInTransit", -line.qty, cost),
                (column, None) => {
                    add(column, line.qty.abs(), cost);
                    add("corrected", line.qty * i64::from(column == "openingStock"), cost);
                    add("transferredIn", line.qty * i64::from(column == "transferCancelled"), cost);
                }
            }
        }
        add("negativeClosing", self.balance(store, item, false, end).min(0), self.cost(item, end));
        for (in_transit, [opening, revaluation, closing]) in [
            (false, ["opening", "revaluation", "closing"]),
            (true, ["inTransitOpening", "inTransitRevaluation", "inTransitClosing"]),
        ] {
            add(opening, self.balance(store, item, in_transit, start - 1), self.cost(item, start - 1));
            add(closing, self.balance(store, item, in_transit, end), self.cost(item, end));
            for (&from, &cost) in self.costs[item].range(start..=end) {
                let held = self.balance(store, item, in_transit, from - 1);
                add(revaluation, -held, self.cost(item, from - 1));
                add(revaluation, held, cost);
            }
        }
        amounts.retain(|_, amount| *amount != 0);
        amounts
    }
}

pub fn value_of(item: &str, qty: i64, cost: f64) -> i64 {
    (qty as f64 * cost / if item == "cheese" { 1000.0 } else { 1.0 }).round() as i64
}

/// Sends random commands to the shop, half of them late, and notes them in the books.
pub struct Trade {
    pub shop: Shop,
    pub books: Books,
    /// The end of the last closed period, into which no cost is dated.
    pub closed_until: i64,
    currencies: &'static [&'static str],
    random: u64,
    /// The transfers in transit: their ids, their departures, their destinations and their open units.
    transfers: Vec<(String, Line, &'static str, i64)>,
    reversible: Vec<(Seq, usize)>,
}

impl Trade {
    pub fn new(seed: u64, currencies: &'static [&'static str]) -> Self {
        let (shop, (books, transfers, reversible)) = (Shop::new(MODEL_VERSION), Default::default());
        let mut trade =
            Self { shop, books, closed_until: -1, currencies, random: seed, transfers, reversible };
        for (item, cost) in ITEMS.into_iter().zip(635..) {
            trade.put_cost(item, cost, "EUR", 0);
            for store in STORES {
                trade.shop.send(
                    &json!({"op": "createSku", "storeId": store, "itemId": item, "available": OPENING}),
                );
                trade.note(Line {
                    at: utc(0).0,
                    store,
                    item,
                    column: "openingStock",
                    qty: OPENING,
                    invoice: None,
                });
            }
        }
        trade
    }

    pub fn run_until(&mut self, day: i64) {
        while self.shop.hour < 24 * day {
            self.shop.hour += STEP_HOURS;
            self.step();
            if self.shop.hour == 12 * DAYS {
                self.merge();
            }
        }
    }

    fn merge(&mut self) {
        self.shop.hour += STEP_HOURS;
        let merge: ItemMerge = serde_json::from_value(json!({"into": "cup", "balances": "ADD"})).unwrap();
        self.shop.apply(merge.into_command("jug".parse().unwrap()));
        let at = utc(self.shop.hour).0;
        for (store, column) in
            STORES.into_iter().flat_map(|store| [(store, "merged"), (store, "mergedTransit")])
        {
            let qty = self.books.balance(store, "jug", column != "merged", at);
            let lines = [("jug", -qty), ("cup", qty)].map(|(item, qty)| Line {
                at,
                store,
                item,
                column,
                qty,
                invoice: None,
            });
            self.books.lines.extend(lines);
        }
    }

    fn below(&mut self, bound: usize) -> usize {
        self.random =
            self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) as usize % bound
    }

    /// Now, or a time after `earliest` that no other step has.
    fn time_after(&mut self, earliest: i64) -> i64 {
        let hour = self.shop.hour;
        let late = utc(hour - 1 - self.below(400) as i64).0 + hour;
        if late > earliest && self.below(2) == 0 { late } else { utc(hour).0 }
    }

    fn put_cost(&mut self, item: &'static str, cost: i64, currency: &'static str, from: i64) {
        let mut put = json!({"op": "putCatalogItem", "itemId": item, "cost": {"amountMinor": cost, "currency": currency}});
        let per = if item == "cheese" { 3 } else { 1 };
        if item == "cheese" {
            (put["unit"], put["cost"]["per"]) = (json!({"name": "kg", "decimals": 3}), per.into());
        }
        self.send(put, "costFrom", from);
        self.books.costs.entry(item).or_default().insert(from, (cost as f64 / f64::from(per), currency));
    }

    fn send(&mut self, mut command: Value, time_member: &str, at: i64) {
        if at != utc(self.shop.hour).0 {
            command[time_member] = time::rfc3339(UtcMillis(at)).into();
        }
        send_with_key(&mut self.shop, &command);
    }

    fn note(&mut self, line: Line) {
        let is_merged = line.item == "jug" && self.shop.hour > 12 * DAYS;
        self.books.lines.push(Line { item: if is_merged { "cup" } else { line.item }, ..line });
    }

    fn step(&mut self) {
        let item = ITEMS[self.below(if self.shop.hour > 12 * DAYS { 3 } else { 4 })];
        let side = self.below(2);
        let (store, other) = (STORES[side], STORES[1 - side]);
        let at = self.time_after(utc(0).0);
        let qty = 2 + self.below(500) as i64;
        let mut line = Line { at, store, item, column: "", qty, invoice: None };
        let (mut command, column, qty) = match self.below(16) {
            0 => (json!({"op": "receive", "qty": qty}), "received", qty),
            12 | 13 => {
                let (cost, (_, currency)) = (500 + qty, self.books.cost(item, i64::MAX));
                line.invoice = Some((cost as f64, currency));
                (
                    json!({"op": "receive", "qty": qty, "cost": {"amountMinor": cost, "currency": currency}}),
                    "received",
                    qty,
                )
            }
            1 => (json!({"op": "receive", "qty": qty, "kind": "RETURN"}), "returned", qty),
            2 | 3 => (json!({"op": "sale", "qty": qty}), "sold", -qty),
            4 => (json!({"op": "adjust", "delta": -qty, "reason": "broken"}), "lost", -qty),
            5 => (
                json!({"op": "adjust", "delta": -qty, "reason": "faulty", "toSupplier": true}),
                "toSupplier",
                -qty,
            ),
            6 | 14 if matches!(item, "oil" | "cheese") => {
                let counted = self.books.balance(store, item, false, at) + qty - 300;
                self.send(
                    json!({"op": "count", "storeId": store, "itemId": item, "counted": counted}),
                    "occurredAt",
                    at,
                );
                return self.note(Line { column: "count", qty: counted, ..line });
            }
            7 if at > self.closed_until => {
                let currency = self.currencies[self.below(self.currencies.len())];
                return self.put_cost(item, 1000 + self.shop.hour, currency, at);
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
pub fn send_with_key(shop: &mut Shop, command: &Value) {
    let parsed: BatchCommand = serde_json::from_str(&command.to_string()).unwrap();
    shop.apply_with_key(
        parsed.command,
        Some(Key::new("batch", None, &format!("{} {command}", shop.hour), 0)),
    );
}
